import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { type Document, parseDocument } from 'yaml';
import { defaultVersions } from '../lab/distribution/pack.ts';
import { acquireLab, type Lab } from '../lab/lab.ts';
import { acceptOptions } from '../support/accepted-site.ts';
import { standInBundle } from '../support/cli-lab.ts';
import { runCliInProcess } from '../support/in-process-cli.ts';
import { labSiteFile } from '../support/lab-site.ts';

const HOSTS = ['jump', 'server-1'];
const FILE = '/home/worded/.ssh/authorized_keys';
const OTHER_KEYS = String.raw`install -d -o worded -m 700 /home/worded/.ssh; printf '# caf\351\r\nssh-ed25519 AAAA other' >${FILE}; chown worded ${FILE}`;

let lab: Lab;
let release: () => Promise<void>;
let home: string;

const onServer = (script: string) => lab.sh('server-1', script);
const snapshot = (host = 'server-1') =>
  lab.sh(host, `cd /home/worded; find . -printf '%p %y %m %u\\n' | sort; cat ${FILE} 2>/dev/null | od -c`);
const configureSshd = (host: string, setting: string) =>
  lab.sh(
    host,
    `echo '${setting}' >/etc/ssh/sshd_config.d/00-test.conf; systemctl reset-failed ssh; systemctl restart ssh`,
  );
const unattended = (...words: string[]) => runCliInProcess(home, words);
/** Fails if the password is asked for more than once. */
const withPassword = (...words: string[]) => runCliInProcess(home, words, undefined, [lab.passwords.worded]);

/** Writes a site file with `password: ask`. @returns the arguments that import it. */
function siteFile(edit: (file: Document) => void = () => undefined): string[] {
  const site = { distribution: 'k3s', version: 'v1.36.4+k3s1', bundle: home, user: 'worded' } as const;
  const file = parseDocument(labSiteFile(lab, site));
  file.setIn(['credentials', 'engineer', 'password'], 'ask');
  edit(file);
  writeFileSync(join(home, 'site.yaml'), file.toString());
  return [join(home, 'site.yaml'), ...acceptOptions(file.toString())];
}

beforeAll(async () => {
  ({ lab, release } = await acquireLab({ name: 'login-key', servers: 1, agents: 0, jump: true }));
});
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'muster-key-'));
});
afterEach(async () => {
  rmSync(home, { recursive: true, force: true });
  await onServer('umount /home/worded/.ssh || true; rm -rf /home/worded/keys; chmod go-w /home/worded');
  await Promise.all(HOSTS.map((host) => lab.sh(host, 'rm -rf /home/worded/.ssh')));
  await configureSshd('server-1', '');
});
afterAll(() => release());

describe('muster key install', () => {
  it('asks for the password once, also behind a jump host, and leaves nothing after a removal', async () => {
    const before = await Promise.all(HOSTS.map(snapshot));
    const installed = await withPassword('key', 'install', ...siteFile());
    expect(installed).toMatchObject({ code: 0, out: expect.stringContaining('installed on 2 of 2 hosts') });
    expect(await onServer(`stat -c '%a %U' /home/worded/.ssh ${FILE}`)).toMatch(/700 worded\n600 worded/);
    for (const file of readdirSync(home, { withFileTypes: true }).filter((entry) => entry.isFile()))
      expect(readFileSync(join(home, file.name), 'latin1')).not.toContain('PRIVATE KEY');

    const again = await unattended('key', 'install', ...siteFile());
    expect(again.out).toMatch(/server-1 +worded +no change \(installed\)/);
    expect(await unattended('logs', 'server-1')).toMatchObject({ code: 0, err: '' });

    expect(await withPassword('key', 'remove')).toMatchObject({
      code: 0,
      out: expect.stringContaining('has no login key'),
    });
    expect(await Promise.all(HOSTS.map(snapshot))).toEqual(before);
    const { out } = await unattended('audit');
    expect(out).toMatch(/install login key +server-1/);
    expect(out).toMatch(/remove login key +server-1/);
  });

  it('lets an unchanged site file work without the password', async () => {
    const bundle = await standInBundle('k3s');
    const site = siteFile((file) => {
      file.setIn(['clusters', 'edge', 'bundle'], bundle);
      file.setIn(['clusters', 'edge', 'version'], defaultVersions.k3s);
    });
    await withPassword('key', 'install', ...site);
    expect(await unattended('up', '--dry-run', ...site)).toMatchObject({ code: 0, err: '' });
  });

  it('keeps the other lines, the mode and a symlink', async () => {
    await onServer(
      `${OTHER_KEYS}; mv ${FILE} /home/worded/keys; chmod 640 /home/worded/keys; ln -s ../keys ${FILE}`,
    );
    expect((await withPassword('key', 'install', ...siteFile())).code).toBe(0);
    expect(await onServer(`tail -n 2 ${FILE}`)).toMatch(/^ssh-ed25519 AAAA other\necdsa\S+ \S+ muster\n?$/);
    await onServer(`printf later >>${FILE}`);
    expect((await withPassword('key', 'remove')).code).toBe(0);
    await onServer(String.raw`printf '# caf\351\r\nssh-ed25519 AAAA other\nlater' | cmp - ${FILE}`);
    expect(await snapshot()).toMatch(/authorized_keys l[\s\S]*keys f 640 worded/);
  });

  it.each([
    ['keys are disabled', () => configureSshd('server-1', 'PubkeyAuthentication no'), /does not allow key/],
    [
      'sshd reads another file',
      () => configureSshd('server-1', 'AuthorizedKeysFile /etc/keys/%u'),
      /AuthorizedKeysFile/,
    ],
    [
      'others can write to the home directory',
      () => onServer(`${OTHER_KEYS}; echo >>${FILE}; chmod o+w /home/worded`),
      /only worded can write/,
    ],
    ['the file is read-only', () => onServer(`${OTHER_KEYS}; chmod 400 ${FILE}`), /Permission denied/],
    [
      'the disk is full after half the line',
      () =>
        onServer(
          `mkdir /home/worded/.ssh; mount -t tmpfs -o size=4k,mode=700 none /home/worded/.ssh; head -c 4050 /dev/zero | tr '\\0' '#' >${FILE}; chown -R worded /home/worded/.ssh`,
        ),
      /No space left/,
    ],
  ])('leaves the host as it was and keeps using the password if %s', async (_, prepare, reason) => {
    await prepare();
    const before = await snapshot();
    const { code, out, err } = await withPassword('key', 'install', ...siteFile());
    expect(code).not.toBe(0);
    expect(err).toMatch(reason);
    expect(out).toMatch(/jump +worded +installed and tested\nserver-1 +worded +failed \(not installed\)/);
    expect(await snapshot()).toBe(before);
    expect((await withPassword('logs', 'server-1')).code).toBe(0);
  });

  it('sends nothing to an unverified host, and completes the install later', async () => {
    const before = await snapshot();
    const unverified = siteFile((file) => file.deleteIn(['hosts', 'server-1', 'hostKey']));
    const first = await runCliInProcess(home, ['key', 'install', ...unverified], undefined, [
      lab.passwords.worded,
      '',
    ]);
    expect(first).toMatchObject({ code: 5, err: expect.stringContaining('has not been verified') });
    expect(await snapshot()).toBe(before);
    const second = await unattended('key', 'install', ...siteFile());
    expect(second.err).toContain('server-1 does not accept the login key. The password');
    expect((await withPassword('key', 'install')).out).toContain('installed on 2 of 2 hosts');
  });

  it('is refused if the site file turns it off, but an installed key can still be removed', async () => {
    await withPassword('key', 'install', ...siteFile());
    const refused = await unattended(
      'key',
      'install',
      ...siteFile((file) => file.setIn(['site', 'loginKey'], false)),
    );
    expect(refused).toMatchObject({ code: 2, err: expect.stringContaining('turned off') });
    expect((await withPassword('key', 'remove')).code).toBe(0);
    expect((await withPassword('key', 'install')).code).toBe(2);
    expect(await snapshot()).not.toContain('.ssh');
  });
});

describe('muster key remove', () => {
  it('keeps the key where it is the only way to log in', async () => {
    await withPassword('key', 'install', ...siteFile());
    await configureSshd('server-1', 'AuthenticationMethods publickey');
    const { code, err } = await withPassword('key', 'remove');
    expect({ code, err }).toEqual({ code: 5, err: expect.stringContaining('was kept on server-1') });
    expect((await withPassword('logs', 'server-1')).code).toBe(0);
  });

  it('keeps the private key until a host that was down has been cleaned', async () => {
    await withPassword('key', 'install', ...siteFile());
    await onServer('systemctl stop ssh.socket; systemctl stop ssh');
    expect(await withPassword('key', 'remove')).toMatchObject({
      code: 5,
      out: expect.stringContaining('installed on 1 of 2'),
    });
    await configureSshd('server-1', '');
    expect((await withPassword('key', 'remove')).out).toContain('has no login key');
    expect(await snapshot()).not.toContain('.ssh');
  });

  it('reports a copy of the key that the host still accepts', async () => {
    await withPassword('key', 'install', ...siteFile());
    await onServer(`cp -p ${FILE} ${FILE}2`);
    expect((await withPassword('key', 'remove')).err).toContain('server-1 still accepts the login key');
  });
});
