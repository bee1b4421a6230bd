import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { withDeadline } from '../../src/main/platform/call-context.ts';
import { existsCommand, versionCommand } from '../../src/main/ports/commands.ts';
import { toWireError } from '../../src/shared/model/error.ts';
import { faults } from '../lab/faults.ts';
import { errorOf } from '../support/remote-harness.ts';
import { logins, openRemoteLab, openSockets, type RemoteLab, until } from './remote-lab.ts';

let at: RemoteLab;
beforeAll(async () => {
  at = await openRemoteLab();
});
afterEach(() => at.closeHarnesses());
afterAll(() => at.release());

/** Whether a process with this text in its arguments runs on a host. */
async function runs(host: string, text: string): Promise<boolean> {
  const { code } = await at.lab.exec(host, ['pgrep', '-f', `[${text[0]}]${text.slice(1)}`]);
  return code === 0;
}

/** A writer with a direct connection, to the jump host. */
async function open(login: keyof typeof logins = 'keyed', options: Parameters<RemoteLab['harness']>[0] = {}) {
  const harness = at.harness(options);
  const writer = await harness.hosts.writer(harness.ctx, at.jump(logins[login]));
  return { ...harness, writer };
}

describe('commands', () => {
  const hostile = ["it's", '$(touch /tmp/pwned)', '`id`', '-rf', '', 'a\nb', '"; rm -rf /; "', 'ünï'];

  it.each(['keyed', 'asking'] as const)(
    'pass hostile arguments unchanged, with and without sudo: %s',
    async (login) => {
      const { writer, ctx } = await open(login);
      for (const sudo of [false, true]) {
        const { stdout } = await writer.exec(ctx, { argv: ['printf', '%s\\0', ...hostile], sudo });
        expect(stdout.split('\0').slice(0, -1)).toEqual(hostile);
      }
      expect((await writer.exec(ctx, { argv: ['test', '-e', '/tmp/pwned'], allowExit: [1] })).exitCode).toBe(
        1,
      );
    },
  );

  it.each(['keyed', 'asking'] as const)('receive exactly their input: %s', async (login) => {
    const { writer, ctx } = await open(login);
    const stdin = 'secret\n'.repeat(100_000);
    const result = await writer.exec(ctx, { argv: ['wc', '-c'], stdin, sudo: true });
    expect(result.stdout.trim()).toBe(String(stdin.length));
    expect((await writer.exec(ctx, { argv: ['cat'], sudo: true })).stdout).toBe('');
  });

  it.each(['strict-umask', 'short-path', 'small-file-limit', 'strict-environment'] as const)(
    'give the same result with the fault %s',
    async (fault) => {
      const { writer, ctx } = await open();
      const script =
        'd=$(mktemp -d); head -c 9000 /dev/zero >$d/f; tar -cf $d/t -C $d f; stat -c "%a %s" $d/f; rm -r $d; command -v sysctl';
      await at.lab.sh('jump', faults[fault].apply);
      onTestFinished(async () => void (await at.lab.sh('jump', faults[fault].repair)));
      const { stdout } = await writer.exec(ctx, { argv: ['sh', '-ec', script], sudo: true });
      expect(stdout).toBe('644 9000\n/usr/sbin/sysctl\n');
    },
  );

  it('omit the output of the login profile and sudo', async () => {
    await at.lab.sh('jump', 'echo "echo noise; echo more noise >&2" >/home/asking/.bashrc');
    const { writer, ctx } = await open('asking');
    const result = await writer.exec(ctx, { argv: ['sh', '-c', 'echo out; echo err >&2'], sudo: true });
    expect(result).toEqual({ exitCode: 0, stdout: 'out\n', stderr: 'err\n' });
    await at.lab.sh('jump', 'rm /home/asking/.bashrc');
  });

  it('end with their exit code, or with an error that names them', async () => {
    const { writer, ctx } = await open();
    expect((await writer.exec(ctx, { argv: ['sh', '-c', 'exit 7'], allowExit: [7] })).exitCode).toBe(7);
    const error = await errorOf(writer.exec(ctx, { argv: ['sh', '-c', 'echo because >&2; exit 7'] }));
    expect(error).toMatchObject({ code: 'remote-command', detail: 'because' });
    expect(error.message).toMatch(/^A script on jump \(.*\) failed with exit code 7\.$/);
    const killed = await errorOf(writer.exec(ctx, { argv: ['sh', '-c', 'kill -9 $$'] }));
    expect(killed.message).toContain('signal 9');
  });

  it('that are read-only run through the reader', async () => {
    const { hosts, ctx } = at.harness();
    const reader = await hosts.reader(ctx, at.jump());
    expect((await reader.read(ctx, existsCommand('/etc/shadow'))).exitCode).toBe(0);
    expect((await reader.read(ctx, existsCommand('/nonexistent'))).exitCode).toBe(1);
    expect((await reader.read(ctx, versionCommand('/usr/local/bin/no-such'))).exitCode).toBe(127);
  });

  it('keep the start and end of long output', async () => {
    const { writer, ctx } = await open();
    const { stdout } = await writer.exec(ctx, { argv: ['seq', '1', '3000000'] });
    expect(stdout.length).toBeLessThan(8.1 * 2 ** 20);
    expect(stdout.startsWith('1\n2\n')).toBe(true);
    expect(stdout.endsWith('2999999\n3000000\n')).toBe(true);
    expect(stdout).toContain('bytes omitted');
  });

  it('run twenty at a time over one connection', async () => {
    const { writer, ctx } = await open();
    const numbers = Array.from({ length: 20 }, (_, index) => String(index));
    // A connection allows eight sessions. None of the first eight ends before the eighth has started.
    const barrier =
      'mkdir -p /tmp/met; touch "/tmp/met/$1"; until [ "$(ls /tmp/met | wc -l)" -ge 8 ]; do sleep 0.1; done; echo "$1"';
    const results = await Promise.all(
      numbers.map((number) => writer.exec(ctx, { argv: ['sh', '-c', barrier, 'sh', number] })),
    );
    expect(results.map(({ stdout }) => stdout.trim())).toEqual(numbers);
    expect(await openSockets(at.lab.host('jump').address)).toBe(1);
  });

  it('use fewer sessions if the server allows fewer', async () => {
    await at.configureSshd('jump', 'MaxSessions 2');
    try {
      const { writer, ctx } = await open();
      const results = await Promise.all(
        Array.from({ length: 8 }, () => writer.exec(ctx, { argv: ['sh', '-c', 'sleep 0.1; echo ok'] })),
      );
      expect(results.every(({ stdout }) => stdout === 'ok\n')).toBe(true);
    } finally {
      await at.configureSshd('jump');
    }
  });

  it('fail clearly if the server allows no session', async () => {
    await at.configureSshd('jump', 'MaxSessions 0');
    try {
      const { writer, ctx } = await open();
      expect(await errorOf(writer.exec(ctx, { argv: ['true'] }))).toMatchObject({
        code: 'host-unreachable',
        message: expect.stringContaining('refuses to open a session'),
        fix: [expect.stringContaining('MaxSessions')],
      });
    } finally {
      await at.configureSshd('jump');
    }
  });
});

describe('sudo', () => {
  it('with a wrong password is tried once', async () => {
    const { writer, ctx } = await open('asking', { secrets: { 'credential-sudo/asking': 'wrong' } });
    const journal = 'journalctl --sync; journalctl -t sudo -o cat --cursor-file=/run/read-until';
    await at.lab.sh('jump', journal);
    expect(await errorOf(writer.exec(ctx, { argv: ['true'], sudo: true }))).toMatchObject({
      code: 'sudo',
      message: expect.stringMatching(
        /^The sudo password for asking on jump \(.*\) is wrong \(login "asking"\)\. The host says: "Sorry, try again\."$/,
      ),
    });
    expect((await at.lab.sh('jump', journal)).match(/authentication failure/g)).toHaveLength(1);
  });

  it('fails if it needs an unknown password, or is denied', async () => {
    const silent = await open('askingSilently');
    expect(await errorOf(silent.writer.exec(silent.ctx, { argv: ['true'], sudo: true }))).toMatchObject({
      code: 'sudo',
      message: expect.stringContaining('requires a password for asking'),
    });
    const mute = await open('mute');
    expect(await errorOf(mute.writer.exec(mute.ctx, { argv: ['true'], sudo: true }))).toMatchObject({
      code: 'sudo',
    });
  });

  it('never shows the password in a process list, log or error', async () => {
    const { writer, ctx, log } = await open('asking');
    const password = at.lab.passwords.asking;
    const inspectCommand =
      'touch /run/looking; while [ -e /run/looking ]; do cat /proc/[0-9]*/cmdline /proc/[0-9]*/environ 2>/dev/null; sleep 0.05; done';
    const watching = at.lab.exec('jump', ['sh', '-c', `${inspectCommand} | tr "\\0" "\\n"`]);
    await until(async () => (await at.lab.exec('jump', ['test', '-e', '/run/looking'])).code === 0);
    const working = Array.from({ length: 6 }, () => writer.exec(ctx, { argv: ['sleep', '1.3'], sudo: true }));
    const error = errorOf(
      writer.exec(ctx, { argv: ['sh', '-c', 'cat >&2; exit 1'], sudo: true, stdin: password }),
    );
    await Promise.all([error, ...working]);
    await at.lab.sh('jump', 'rm /run/looking');
    const seen = await watching;
    expect(seen.stdout).toContain('sleep\n1.3');
    expect(seen.stdout).not.toContain(password);
    expect(JSON.stringify([toWireError(await error), log])).not.toContain(password);
  });
});

describe('stopping a command', () => {
  it.each([
    ['keyed', false],
    ['keyed', true],
    ['asking', true],
  ] as const)('ends it on the host with its children: %s, as root %s', async (login, sudo) => {
    const { writer, ctx } = await open(login);
    const mark = `4${String(Math.random()).slice(2, 8)}`;
    const stop = new AbortController();
    const work = writer.exec(
      { ...ctx, signal: stop.signal },
      { argv: ['sh', '-c', 'trap "" TERM; sleep "$1" & sleep "$1"', 'sh', mark], sudo },
    );
    await until(() => runs('jump', `sleep ${mark}`));
    const why = new Error('stopped');
    stop.abort(why);
    await expect(work).rejects.toBe(why);
    expect(await runs('jump', mark)).toBe(false);
  });

  it('works for all commands while every channel is in use', async () => {
    const { writer, ctx } = await open();
    const stop = new AbortController();
    const limited = { ...ctx, signal: stop.signal };
    const work = Array.from({ length: 12 }, () => writer.exec(limited, { argv: ['sleep', '4711'] }));
    const settled = Promise.allSettled(work);
    await until(() => runs('jump', 'sleep 4711'));
    stop.abort(new Error('stopped'));
    expect((await settled).every(({ status }) => status === 'rejected')).toBe(true);
    expect(await runs('jump', 'sleep 4711')).toBe(false);
    expect((await writer.exec(ctx, { argv: ['echo', 'free'] })).stdout).toBe('free\n');
  });

  it('by a deadline names the command and the host', async () => {
    const { writer, ctx } = await open();
    const error = await errorOf(
      withDeadline(ctx, { ms: 300, what: 'Waiting' }, (limited) =>
        writer.exec(limited, { argv: ['sleep', '60'] }),
      ),
    );
    expect(error.message).toMatch(/^jump \(.*\) timed out while running `sleep 60`\.$/);
  });
});

describe('a connection that breaks', () => {
  it('ends a command with a retryable error', async () => {
    const { writer, ctx } = await open();
    const work = errorOf(writer.exec(ctx, { argv: ['sleep', '77'] }));
    await until(() => runs('jump', 'sleep 77'));
    await at.dropSessions('jump');
    expect(await work).toMatchObject({
      code: 'host-unreachable',
      message: expect.stringContaining('was lost while running `sleep 77`'),
      retryable: true,
    });
  });

  it('is detected when the network goes down', async () => {
    const { writer, ctx } = await open();
    const work = errorOf(writer.exec(ctx, { argv: ['sleep', '78'] }));
    await until(() => runs('jump', 'sleep 78'));
    await at.lab.cut('jump');
    const cutAt = performance.now();
    try {
      expect(await work).toMatchObject({ code: 'host-unreachable', retryable: true });
      // It takes 20 s, not the 15 minutes of the kernel's retries.
      expect(performance.now() - cutAt).toBeLessThan(90_000);
    } finally {
      await at.lab.heal('jump');
    }
    expect((await writer.exec(ctx, { argv: ['echo', 'back'] })).stdout).toBe('back\n');
  });
});

describe('streamed output', () => {
  it('arrives while the command runs, and ends it if the receiver throws', async () => {
    const { hosts, ctx } = at.harness();
    const writer = await hosts.writer(ctx, at.server());
    const onStdout = (chunk: Buffer) => {
      throw new Error(`received ${chunk.toString()}`);
    };
    await expect(writer.exec(ctx, { argv: ['yes'], onStdout })).rejects.toThrow('received y');
  });
});
