import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { withDeadline } from '../../src/main/platform/call-context.ts';
import { endpointOf } from '../../src/shared/model/host-key.ts';
import { byKey, bySealedKey, credentialOf, errorOf, hostTarget } from '../support/remote-harness.ts';
import { logins, openRemoteLab, openSockets, type RemoteLab, startAgent } from './remote-lab.ts';

let at: RemoteLab;
beforeAll(async () => {
  at = await openRemoteLab();
});
afterEach(() => at.closeHarnesses());
afterAll(() => at.release());

describe('login methods', () => {
  it.each(['keyed', 'sealed', 'worded', 'questioned', 'asking', 'mute'] as const)('%s', async (name) => {
    const { hosts, ctx } = at.harness();
    const reader = await hosts.writer(ctx, at.jump(logins[name]));
    const { stdout } = await reader.exec(ctx, { argv: ['id', '-un'] });
    expect(stdout.trim()).toBe(logins[name].user);
    await hosts.close();
  });

  it('agent', async () => {
    const agent = await startAgent([at.lab.keyPath]);
    try {
      const { hosts, ctx } = at.harness({ agentSocket: agent.socket });
      const writer = await hosts.writer(ctx, at.jump(logins.agent));
      expect((await writer.exec(ctx, { argv: ['id', '-un'] })).stdout).toBe('keyed\n');
    } finally {
      agent.stop();
    }
  });

  it('through a jump host, each with a credential of its own', async () => {
    const { hosts, ctx, hostKeys } = at.harness();
    const target = at.server(logins.asking, logins.worded);
    const writer = await hosts.writer(ctx, target);
    const { stdout } = await writer.exec(ctx, { argv: ['hostname'], sudo: true });
    expect(stdout).toBe('server-1\n');
    expect(hostKeys.keys.map(({ endpoint }) => endpoint)).toEqual([
      endpointOf(at.jump()),
      `${endpointOf({ ...target, jump: null })} via ${endpointOf(at.jump())}`,
    ]);
  });
});

describe('reading a host key', () => {
  it('through a jump host, without a login to the host itself', async () => {
    const { hosts, ctx, hostKeys } = at.harness();
    await hosts.reader(ctx, at.jump());
    const target = at.server();
    const { verdict, offered, pinned } = await hosts.checkKey(ctx, target);
    expect({ verdict, pinned }).toEqual({ verdict: 'unknown', pinned: [] });
    const own = at.lab.host('server-1').hostKeys.map(({ fingerprint }) => fingerprint);
    expect(own).toContain(offered.fingerprint);
    expect(hostKeys.keys.map(({ endpoint }) => endpoint)).toEqual([endpointOf(at.jump())]);
    hostKeys.pin({ endpoint: endpointOf(target), ...offered, firstSeenAt: '', confirmedAt: '' });
    expect(await hosts.checkKey(ctx, target)).toMatchObject({ verdict: 'known' });
  });
});

describe('failed logins have their own message', () => {
  const failing = (
    options: Parameters<RemoteLab['harness']>[0],
    target: () => ReturnType<RemoteLab['jump']>,
  ) => {
    const { hosts, ctx } = at.harness(options);
    return errorOf(hosts.reader(ctx, target()));
  };

  it('wrong password, also with keyboard-interactive', async () => {
    const secrets = { 'credential-password/worded': 'wrong' };
    for (const login of [logins.worded, logins.questioned]) {
      expect(await failing({ secrets }, () => at.jump(login))).toMatchObject({
        code: 'host-login',
        message: expect.stringMatching(
          /^Cannot log in to jump \(.*:22\) as worded \(login "worded"\): password rejected\.$/,
        ),
        retryable: false,
      });
    }
  });

  it('a key that is not accepted', async () => {
    const stranger = at.jump(credentialOf({ id: 'keyed', user: 'worded', auth: byKey }));
    expect(await failing({}, () => stranger)).toMatchObject({
      code: 'host-login',
      message: expect.stringContaining('key rejected'),
      detail: expect.stringContaining('password'),
    });
  });

  it('a wrong passphrase, and none', async () => {
    const wrong = { 'credential-passphrase/sealed': 'wrong' };
    expect(await failing({ secrets: wrong }, () => at.jump(logins.sealed))).toMatchObject({
      code: 'host-login',
      message: expect.stringContaining('wrong passphrase for the private key'),
    });
    const none = credentialOf({ id: 'sealed', user: 'keyed', auth: byKey });
    expect(await failing({}, () => at.jump(none))).toMatchObject({
      message: expect.stringContaining('encrypted and no passphrase'),
    });
    const needless = credentialOf({ id: 'keyed', user: 'keyed', auth: bySealedKey });
    const secrets = { 'credential-passphrase/keyed': 'not needed' };
    const { hosts, ctx } = at.harness({ secrets });
    await hosts.reader(ctx, at.jump(needless));
  });

  it('an agent that is not there, and one without the key', async () => {
    expect(await failing({}, () => at.jump(logins.agent))).toMatchObject({
      message: expect.stringContaining('SSH_AUTH_SOCK is not set'),
    });
    expect(await failing({ agentSocket: '/nonexistent/agent' }, () => at.jump(logins.agent))).toMatchObject({
      message: expect.stringContaining('no ssh-agent at /nonexistent/agent'),
    });
    const empty = await startAgent([]);
    const keyless = await failing({ agentSocket: empty.socket }, () => at.jump(logins.agent));
    empty.stop();
    expect(keyless).toMatchObject({
      code: 'host-login',
      message: expect.stringContaining('no key from the ssh-agent'),
    });
  });

  it('an unused address', async () => {
    const { hosts, ctx } = at.harness();
    const { address } = at.lab.host('jump');
    const unconfirmed = hostTarget(
      { name: 'ghost', address: address.replace(/\d+$/, '250'), port: 22 },
      logins.keyed,
    );
    const outcome = await errorOf(
      withDeadline(ctx, { ms: 4_000, what: 'Connect' }, (limited) => hosts.reader(limited, unconfirmed)),
    );
    expect(outcome).toMatchObject({
      code: 'host-unreachable',
      message: expect.stringMatching(/^ghost \(.*:22\) (did not respond|timed out|cannot be reached)/),
      retryable: true,
    });
  });

  it('an account that may not run commands', async () => {
    await at.lab.sh('jump', 'usermod -s /usr/sbin/nologin worded');
    try {
      const { hosts, ctx } = at.harness();
      const reader = await hosts.writer(ctx, at.jump(logins.worded));
      expect(await errorOf(reader.exec(ctx, { argv: ['true'] }))).toMatchObject({
        code: 'host-login',
        message: expect.stringContaining('cannot run commands'),
        detail: expect.stringContaining('not available'),
      });
    } finally {
      await at.lab.sh('jump', 'usermod -s /bin/bash worded');
    }
  });

  it('a server that takes no passwords', async () => {
    await at.configureSshd('jump', 'PasswordAuthentication no', 'KbdInteractiveAuthentication no');
    try {
      expect(await failing({}, () => at.jump(logins.worded))).toMatchObject({
        code: 'host-login',
        message: expect.stringContaining('does not allow password authentication (allowed: publickey)'),
      });
    } finally {
      await at.configureSshd('jump');
    }
  });
});

describe('host keys', () => {
  it('asks once for concurrent connections, and pins the confirmed key', async () => {
    const { hosts, ctx, asked, hostKeys } = at.harness();
    await Promise.all([
      hosts.reader(ctx, at.jump()),
      hosts.reader(ctx, at.jump()),
      hosts.reader(ctx, at.jump(logins.asking)),
    ]);
    const known = at.lab.host('jump').hostKeys.map(({ fingerprint }) => fingerprint);
    expect(asked).toHaveLength(1);
    expect(known).toContain(asked[0]);
    expect(hostKeys.keys).toMatchObject([{ fingerprint: asked[0], algorithm: 'ssh-ed25519' }]);
  });

  it('does not connect without confirmation', async () => {
    const { hosts, ctx, hostKeys } = at.harness({ confirm: false });
    expect(await errorOf(hosts.reader(ctx, at.jump()))).toMatchObject({
      code: 'host-key-unknown',
      message: expect.stringContaining('SHA256:'),
    });
    expect(hostKeys.keys).toEqual([]);
  });

  it('finds and pins the key that matches a fingerprint in the site file', async () => {
    const { hosts, ctx, hostKeys, asked } = at.harness();
    const pinned = at.lab.host('jump').hostKeys.find(({ type }) => type.startsWith('ecdsa'));
    const fingerprint = pinned?.fingerprint ?? 'none';
    const now = new Date().toISOString();
    const pin = { algorithm: '', key: '', firstSeenAt: now, confirmedAt: now };
    hostKeys.pin({ endpoint: endpointOf(at.jump()), fingerprint, ...pin });
    await hosts.reader(ctx, at.jump());
    expect(asked).toEqual([]);
    expect(hostKeys.keys).toMatchObject([{ fingerprint, key: pinned?.publicKey.split(' ')[1] }]);
  });

  it('blocks a changed key without asking, and shows both fingerprints', async () => {
    const before = at.harness();
    await before.hosts.reader(before.ctx, at.server());
    await before.hosts.close();
    const old = before.hostKeys.byEndpoint(endpointOf(at.server()))[0]?.fingerprint ?? '';
    await at.lab.sh(
      'server-1',
      'cd /etc/ssh && mkdir /root/old && mv ssh_host_ed25519_key* /root/old/ && ssh-keygen -q -t ed25519 -N "" -f ssh_host_ed25519_key && systemctl restart ssh',
    );
    try {
      const after = at.harness();
      for (const key of before.hostKeys.keys) after.hostKeys.pin(key);
      const error = await errorOf(after.hosts.reader(after.ctx, at.server()));
      expect(error).toMatchObject({ code: 'host-key-changed', retryable: false });
      const [known, shown, ...more] = error.message.match(/SHA256:[\w+/·]+/g) ?? [];
      expect([known, more]).toEqual([old, []]);
      expect(shown).toMatch(/^SHA256:(?=.{43}$)·{14,}[\w+/]+$/);
      expect(old).not.toContain(shown);
      expect(after.asked).toEqual([]);
      const journal = await at.lab.sh('server-1', 'journalctl --sync; journalctl -u ssh -o cat');
      const sinceRestart = journal.slice(journal.lastIndexOf('Server listening'));
      expect(sinceRestart).toContain('Connection from');
      expect(sinceRestart).not.toContain('Accepted');
    } finally {
      await at.lab.sh('server-1', 'mv -f /root/old/* /etc/ssh/ && rmdir /root/old && systemctl restart ssh');
    }
  });
});

describe('jump hosts', () => {
  it('that fail are named, with the host behind them', async () => {
    const { hosts, ctx } = at.harness({ secrets: { 'credential-password/worded': 'wrong' } });
    expect(await errorOf(hosts.reader(ctx, at.server(logins.keyed, logins.worded)))).toMatchObject({
      code: 'jump-host',
      message: expect.stringMatching(
        /^server-1 cannot be reached because its jump host jump failed: Cannot log in to jump .* password rejected\.$/,
      ),
    });
  });

  it('that are off are named', async () => {
    const { hosts, ctx } = at.harness();
    await at.lab.kill('jump');
    try {
      const error = await errorOf(
        withDeadline(ctx, { ms: 4_000, what: 'Connect' }, (limited) => hosts.reader(limited, at.server())),
      );
      expect(error).toMatchObject({
        code: 'jump-host',
        message: expect.stringContaining('its jump host jump failed: jump ('),
        retryable: true,
      });
    } finally {
      await at.lab.boot('jump');
    }
  });

  it('are not blamed if only the host behind them fails', async () => {
    const { hosts, ctx } = at.harness();
    const closed = { ...at.server(), port: 2222 };
    expect(await errorOf(hosts.reader(ctx, closed))).toMatchObject({
      code: 'host-unreachable',
      message: expect.stringMatching(
        /^server-1 \(.*:2222 through jump\) cannot be reached from its jump host jump: connection refused\.$/,
      ),
    });
  });

  it('are named if they forbid forwarding', async () => {
    await at.configureSshd('jump', 'AllowTcpForwarding no');
    try {
      const { hosts, ctx } = at.harness();
      expect(await errorOf(hosts.reader(ctx, at.server()))).toMatchObject({
        code: 'jump-host',
        message: 'Jump host jump does not allow forwarding to server-1.',
        fix: [expect.stringContaining('AllowTcpForwarding')],
      });
    } finally {
      await at.configureSshd('jump');
    }
  });
});

describe('connections', () => {
  it('are shared, reconnected after a loss, and closed at the end', async () => {
    const { hosts, ctx } = at.harness();
    const { address } = at.lab.host('jump');
    const before = await openSockets(address);
    const [first, second] = await Promise.all([hosts.writer(ctx, at.jump()), hosts.writer(ctx, at.server())]);
    expect(await openSockets(address)).toBe(before + 1);
    await at.dropSessions('jump');
    expect((await first.exec(ctx, { argv: ['echo', 'again'] })).stdout).toBe('again\n');
    expect((await second.exec(ctx, { argv: ['hostname'] })).stdout).toBe('server-1\n');
    await hosts.close();
    expect(await openSockets(address)).toBe(before);
  });

  it('stay connected while a caller is waiting', async () => {
    const { hosts, ctx } = at.harness();
    const stop = new AbortController();
    const impatient = hosts.reader({ ...ctx, signal: stop.signal }, at.server());
    const patient = hosts.reader(ctx, at.server());
    stop.abort(new Error('too slow'));
    await expect(impatient).rejects.toThrow('too slow');
    await expect(patient).resolves.toMatchObject({ target: { name: 'server-1' } });
  });
});
