import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { parse, stringify } from 'yaml';
import { siteFileCodec } from '../../../src/main/site-file/site-file-codec.ts';
import { importSite, trustInFile } from '../../../src/main/use-cases/sites/sites.ts';
import { startAgent } from '../../integration/remote-lab.ts';
import { openTestApp } from '../../support/app/test-app.ts';
import { testDirectory } from '../../support/database.ts';

let home: ReturnType<typeof testDirectory>;
beforeAll(() => {
  home = testDirectory();
  mkdirSync(join(home.path, '.ssh'));
  for (const [name, passphrase] of Object.entries({ field: '', sealed: 'open sesame' }))
    execFileSync('ssh-keygen', [
      '-q',
      '-t',
      'ed25519',
      '-a',
      '1',
      '-N',
      passphrase,
      '-f',
      join(home.path, '.ssh', name),
    ]);
  vi.stubEnv('HOME', home.path).stubEnv('SSH_AUTH_SOCK', '');
});
afterAll(() => {
  vi.unstubAllEnvs();
  home.dispose();
});

/** Each `;` in `config` starts a line. */
function fileWith(config: string, hosts: object, credentials: object = {}) {
  writeFileSync(join(home.path, '.ssh', 'config'), `${config};Host *;User field;`.replaceAll(';', '\n'));
  const text = stringify({ muster: 1, site: { name: 'Mill' }, credentials, hosts });
  return { text, fileName: 'site.yaml', directory: null };
}

function resolved(...site: Parameters<typeof fileWith>) {
  const reading = siteFileCodec.parse(fileWith(...site));
  return reading.ok ? parse(siteFileCodec.render(reading.description)) : reading.problems;
}

const s1 = { s1: { sshAlias: 'one' } };
const one = 'Host one;HostName 10.0.0.1';

describe('a host with an SSH alias', () => {
  it('gets its address, port, user and first existing key from ssh', () => {
    expect(resolved(`${one};Port 2222;IdentityFile ~/.ssh/gone;IdentityFile %d/.ssh/%r`, s1)).toMatchObject({
      hosts: { s1: { address: '10.0.0.1', port: 2222, credential: 'ssh-field-field' } },
      credentials: { 'ssh-field-field': { user: 'field', key: { file: '~/.ssh/field' } } },
    });
  });

  it('looks up a HostName that is a DNS name', () => {
    expect(resolved('Host one;HostName localhost', s1).hosts.s1.address).toBe('127.0.0.1');
  });

  it('keeps the settings of the file, and uses the HostName only for SSH', () => {
    const host = { sshAlias: 'one', address: '192.168.0.1', port: 23, credential: 'own' };
    const { hosts, credentials } = resolved(one, { s1: host }, { own: { user: 'ops', password: 'ask' } });
    expect(hosts.s1).toEqual({
      ...host,
      sshAlias: undefined,
      externalAddress: '10.0.0.1',
      useExternalAddress: true,
    });
    expect(Object.keys(credentials)).toEqual(['own']);
  });

  it('keeps the login that its cluster sets', () => {
    const site = fileWith(
      `${one};Host two;HostName 10.0.0.2`,
      { ...s1, spare: { sshAlias: 'two' } },
      { own: { user: 'ops', password: 'ask' } },
    );
    const edge = {
      distribution: 'k3s',
      version: 'v1.36.4+k3s1',
      credential: 'own',
      servers: { s1: { initial: true } },
    };
    const reading = siteFileCodec.parse({ ...site, text: site.text + stringify({ clusters: { edge } }) });
    const { hosts } = reading.ok ? parse(siteFileCodec.render(reading.description)) : reading;
    expect([hosts.s1.credential, hosts.spare.credential]).toEqual([
      undefined,
      expect.stringMatching(/^ssh-/),
    ]);
  });

  it('asks for the passphrase of an encrypted key, unless ssh-agent has that key', async () => {
    const login = () => Object.values(resolved(`${one};IdentityFile ~/.ssh/sealed`, s1).credentials);
    expect(login()).toEqual([{ user: 'field', key: { file: '~/.ssh/sealed' }, passphrase: 'ask' }]);
    const open = join(home.path, 'open');
    execFileSync('cp', [join(home.path, '.ssh', 'sealed'), open]);
    execFileSync('ssh-keygen', ['-p', '-P', 'open sesame', '-N', '', '-f', open]);
    const agent = await startAgent([open]);
    vi.stubEnv('SSH_AUTH_SOCK', agent.socket);
    try {
      expect(login()).toEqual([{ user: 'field', agent: true }]);
    } finally {
      agent.stop();
    }
  });

  it('adds each jump host of a chain once', () => {
    const config = `${one};Host two;HostName 10.0.0.2;Host one two;ProxyJump Gate_1,ops@10.9.0.2:2200;Host Gate_1;HostName fd00::1`;
    const { hosts } = resolved(config, { ...s1, s2: { sshAlias: 'two' } });
    expect(hosts).toEqual({
      s1: { address: '10.0.0.1', jump: 'jump-10-9-0-2', credential: 'ssh-field-agent' },
      s2: { address: '10.0.0.2', jump: 'jump-10-9-0-2', credential: 'ssh-field-agent' },
      'gate-1': { address: 'fd00::1', credential: 'ssh-field-agent' },
      'jump-10-9-0-2': { address: '10.9.0.2', port: 2200, jump: 'gate-1', credential: 'ssh-ops-agent' },
    });
  });

  it.each(['ProxyJump gate', 'ProxyCommand ssh -q -W %h:%p gate'])(
    'uses a host of the file for %s',
    (proxy) => {
      const { hosts } = resolved(`${one};${proxy};Host gate;HostName 10.9.0.1`, {
        ...s1,
        j1: { sshAlias: 'gate' },
      });
      expect(Object.keys(hosts)).toEqual(['s1', 'j1']);
      expect(hosts.s1.jump).toBe('j1');
    },
  );

  it('does not let the file stand in for a jump host or a login by using its name', () => {
    const gate = { address: '203.0.113.6', credential: 'ssh-field-agent' };
    const planted = { 'ssh-field-agent': { user: 'root', password: 'ask' } };
    const { hosts } = resolved(`${one};ProxyJump gate;Host gate;HostName 10.9.0.1`, { ...s1, gate }, planted);
    expect(hosts.s1).toMatchObject({ jump: 'gate-2', credential: 'ssh-field-agent-2' });
  });

  it.each([
    ['Host other;Port 23', 'has no settings for "one"'],
    [`${one};ProxyCommand nc %h %p`, 'uses a ProxyCommand'],
    [`${one};ProxyJump two;Host two;ProxyJump one`, 'form a loop: one → two → one'],
    ['Host one;HostName localhost;ProxyJump 10.9.0.1', 'the IP address of "localhost" is unknown'],
    ['Host one;Nonsense yes', 'Bad configuration option'],
  ])('explains why it cannot use %j', (config, expected) => {
    expect(resolved(config, s1)).toEqual([
      expect.objectContaining({
        line: 7,
        message: expect.stringContaining(expected),
        fix: expect.stringMatching(/^[A-Z].*\.$/),
      }),
    ]);
  });

  it.each([['-oProxyCommand=touch ran'], ['$(touch ran)'], ['a;touch ran'], ['root@one'], [7], [null]])(
    'never passes %j to ssh',
    (sshAlias) => {
      expect(resolved('Match exec "touch ran"', { s1: { sshAlias } })[0].message).toContain(
        'not a valid alias',
      );
      expect(existsSync(join(home.path, 'ran'))).toBe(false);
    },
  );

  it('needs the resolved address and login to be accepted, and again when they change', async () => {
    const { app, close } = await openTestApp();
    try {
      const file = fileWith(one, s1);
      expect(() => importSite(app.deps, file, [])).toThrow('new or changed hosts and logins');
      const accepted = [...trustInFile(app.deps, file).accept.values()];
      importSite(app.deps, file, accepted);
      expect(() => importSite(app.deps, fileWith('Host one;HostName 10.6.6.6', s1), accepted)).toThrow(
        'changed hosts',
      );
      expect(() => importSite(app.deps, fileWith(`${one};User root`, s1), accepted)).toThrow('logins');
    } finally {
      await close();
    }
  });
});
