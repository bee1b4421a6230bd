import { execFile } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { SecretName } from '../../../src/main/ports/secrets.ts';
import { keyChangePoints, type VaultKeyOptions } from '../../../src/main/secrets/vault-key.ts';
import { openDatabase } from '../../../src/main/store/open-database.ts';
import { createSealedSecretStore } from '../../../src/main/store/repositories/sealed-secret-store.ts';
import { testDirectory } from '../../support/database.ts';
import { fakeKeychain } from '../../support/fake-keychain.ts';
import { thrownBy } from '../../support/thrown.ts';
import {
  changeProtection,
  NEW_PASSPHRASE,
  OLD_PASSPHRASE,
  openTestVault,
  type Protection,
  protections,
  type TestVault,
} from '../../support/vault-protection.ts';

const sudo: SecretName = { kind: 'credential-sudo', id: 'credential-ops' };
const token: SecretName = { kind: 'cluster-token', id: 'cluster-lab' };
const [SECRET, TOKEN] = ['correct horse battery staple', 'K10abc::server:0123456789'];

let directory: string;
let dispose: () => void;
beforeEach(() => {
  const made = testDirectory();
  directory = join(made.path, 'home');
  mkdirSync(directory, { mode: 0o700 });
  dispose = made.dispose;
});
afterEach(() => dispose());

const keyFile = () => join(directory, 'vault.key');

/** Simulates one start of the app. */
function start<T>(use: (opened: TestVault) => T, options: Partial<VaultKeyOptions> = {}): T {
  const opened = openTestVault(directory, options);
  try {
    return use(opened);
  } finally {
    opened.close();
  }
}

const keychainFor = (protection: Protection) => (protection.startsWith('keychain') ? fakeKeychain() : null);

function storeUnder(protection: Protection): void {
  start(
    ({ vault, key }) => {
      vault.seal(sudo, SECRET);
      vault.seal(token, TOKEN);
      if (key.status().keyStorage.join('+') !== protection) changeProtection(key, protection, OLD_PASSPHRASE);
    },
    { keychain: keychainFor(protection) },
  );
}

/** Whether both secrets open, with everything that this user has. */
function opensWith(passphrase: string | null): boolean {
  return start(
    ({ vault, key }) => {
      try {
        if (passphrase !== null) key.unlock(passphrase);
        return vault.open(sudo) === SECRET && vault.open(token) === TOKEN;
      } catch {
        return false;
      }
    },
    { keychain: fakeKeychain() },
  );
}

/** Everything in the data directory, as one string of bytes. */
function bytesOnDisk(): Buffer {
  return Buffer.concat(readdirSync(directory).map((name) => readFileSync(join(directory, name))));
}

describe('a key change that is killed at any point', () => {
  const node = join(import.meta.dirname, '../../../node_modules/.bin/node');
  const script = join(import.meta.dirname, '../../support/changing-key.ts');
  const change = (to: Protection, point: string, unlock: string | null) =>
    promisify(execFile)(node, [script, directory, to, point, ...(unlock === null ? [] : [unlock])]);

  const changes: readonly (readonly [from: Protection, to: Protection])[] = [
    ['key-file', 'passphrase'],
    ['key-file', 'keychain+passphrase'],
    ['passphrase', 'key-file'],
    ['passphrase', 'passphrase+key-file'],
    ['keychain', 'keychain+passphrase'],
  ];
  test.each(changes)('from %s to %s loses no secret', async (from, to) => {
    for (const point of keyChangePoints) {
      rmSync(directory, { recursive: true });
      storeUnder(from);
      const unlock = from === 'passphrase' ? OLD_PASSPHRASE : null;
      const ended = await change(to, point, unlock).then(
        () => 'completed',
        ({ signal }: { signal: string }) => signal,
      );
      const deletesFile = from === 'key-file';
      expect(ended, point).toBe(point === 'key-file-deleted' && !deletesFile ? 'completed' : 'SIGKILL');
      const opens = [null, OLD_PASSPHRASE, NEW_PASSPHRASE].filter(opensWith);
      expect(opens, `killed at ${point}`).not.toEqual([]);
      // The next start completes it: there is no key file that is not in use.
      const { keyStorage, hasOldKeyFile } = start(({ key }) => key.status());
      expect(hasOldKeyFile).toBe(false);
      if (deletesFile) expect(existsSync(keyFile()), point).toBe(keyStorage.includes('key-file'));
      // And the change can be repeated.
      const typed = keyStorage.includes('passphrase')
        ? (opens.findLast((one) => one !== null) ?? null)
        : null;
      await change(to, 'never', typed);
      expect(opensWith(to === 'key-file' ? null : NEW_PASSPHRASE)).toBe(true);
    }
  });
});

describe('after the change from the key file to a passphrase', () => {
  test('leaves no key file, and no old key in the database or its WAL', () => {
    storeUnder('key-file');
    const stolen = readFileSync(keyFile());
    const database = readFileSync(join(directory, 'muster.db'));
    start(({ key }) => key.setPassphrase({ passphrase: NEW_PASSPHRASE, keepKeyFile: false }));
    expect(readdirSync(directory).filter((name) => name.startsWith('vault.key'))).toEqual([]);
    const [, secret = ''] = stolen.toString().trim().split(' ');
    expect(bytesOnDisk().includes(secret)).toBe(false);

    // A copy of the old key file opens the old copy of the database, and nothing that is there now.
    writeFileSync(keyFile(), stolen, { mode: 0o600 });
    expect(thrownBy(() => start(({ vault }) => vault.open(sudo)))).toMatchObject({ code: 'secret-sealed' });
    const old = Buffer.from(database.toString('latin1').match(/[\w+/]{60,}={0,2}/)?.[0] ?? 'none', 'latin1');
    expect(old.length).toBeGreaterThan(60);
    expect(bytesOnDisk().includes(old)).toBe(false);
  });

  test('reports in the status when the old key file cannot be deleted', () => {
    storeUnder('key-file');
    const elsewhere = join(directory, '..', 'stick.key');
    copyFileSync(keyFile(), elsewhere);
    rmSync(keyFile());
    symlinkSync(elsewhere, keyFile());
    const set = () =>
      start(({ key }) => {
        key.setPassphrase({ passphrase: NEW_PASSPHRASE, keepKeyFile: false });
        return key.status();
      });
    expect(set()).toMatchObject({ keyStorage: ['passphrase'], hasOldKeyFile: true });
    expect(existsSync(elsewhere)).toBe(true);
    rmSync(keyFile());
    expect(start(({ key }) => key.status().hasOldKeyFile)).toBe(false);
    expect(opensWith(NEW_PASSPHRASE)).toBe(true);
  });

  test('does not delete the key file of another database', () => {
    storeUnder('passphrase');
    const other = `muster-vault-key-1 ${Buffer.alloc(32, 7).toString('base64')}\n`;
    writeFileSync(keyFile(), other, { mode: 0o600 });
    start(({ key }) => {
      key.unlock(OLD_PASSPHRASE);
      key.setPassphrase({ passphrase: NEW_PASSPHRASE, keepKeyFile: false });
    });
    expect(readFileSync(keyFile(), 'utf8')).toBe(other);
  });
});

describe('a change that fails', () => {
  test.each<[string, Protection, (opened: TestVault) => void, object]>([
    [
      'with a short passphrase',
      'key-file',
      ({ key }) => key.setPassphrase({ passphrase: 'short', keepKeyFile: false }),
      { code: 'bad-input' },
    ],
    [
      'while the secrets are locked',
      'passphrase',
      ({ key }) => key.setPassphrase({ passphrase: NEW_PASSPHRASE, keepKeyFile: false }),
      { code: 'secret-sealed' },
    ],
    [
      'without a passphrase to remove',
      'key-file',
      ({ key }) => key.removePassphrase(),
      { code: 'bad-input' },
    ],
  ])('%s changes nothing', (_what, protection, change, expected) => {
    storeUnder(protection);
    const before = start(({ key }) => key.status());
    expect(thrownBy(() => start(change))).toMatchObject(expected);
    expect(start(({ key }) => key.status())).toEqual(before);
    expect(opensWith(protection === 'key-file' ? null : OLD_PASSPHRASE)).toBe(true);
  });

  test('changes nothing when the keychain returns a different key', () => {
    storeUnder('key-file');
    const broken = { ...fakeKeychain(), decrypt: () => 'bm90IHRoZSBrZXk=' };
    const set = () =>
      start(({ key }) => key.setPassphrase({ passphrase: NEW_PASSPHRASE, keepKeyFile: false }), {
        keychain: broken,
      });
    expect(thrownBy(set)).toMatchObject({
      message: expect.stringContaining('read back from the system keychain'),
    });
    expect(opensWith(null)).toBe(true);
  });

  test('changes nothing when another process owns the database', () => {
    storeUnder('key-file');
    start(() => expect(thrownBy(() => start(() => undefined))).toMatchObject({ code: 'database-busy' }));
    expect(opensWith(null)).toBe(true);
  });
});

describe('the system keychain', () => {
  test('is used from the first secret on, and no key file is created', () => {
    start(({ vault }) => vault.seal(sudo, SECRET), { keychain: fakeKeychain() });
    expect(existsSync(keyFile())).toBe(false);
    expect(start(({ vault }) => vault.open(sudo), { keychain: fakeKeychain() })).toBe(SECRET);
  });

  test('gets the key again after the recovery passphrase is entered, if it was reset or is on another laptop', () => {
    storeUnder('keychain+passphrase');
    const other = { keychain: fakeKeychain('another laptop') };
    expect(start(({ key }) => key.status(), other)).toMatchObject({
      state: 'locked',
      problem: { message: 'The stored secrets are locked with a passphrase.' },
    });
    start(({ key }) => key.unlock(OLD_PASSPHRASE), other);
    expect(start(({ vault }) => vault.open(sudo), other)).toBe(SECRET);
  });

  test('does not cause a new key to be created while it is locked', () => {
    storeUnder('keychain');
    expect(thrownBy(() => start(({ vault }) => vault.seal(token, 'new')))).toMatchObject({
      code: 'secret-sealed',
      message: 'The stored secrets can only be unlocked with the system keychain.',
    });
    expect(start(({ vault }) => vault.open(token), { keychain: fakeKeychain() })).toBe(TOKEN);
  });

  test('does not replace a key file automatically, because scripts may use the file', () => {
    storeUnder('key-file');
    start(({ vault }) => vault.seal(sudo, SECRET), { keychain: fakeKeychain() });
    expect(start(({ key }) => key.status().keyStorage)).toEqual(['key-file']);
  });
});

describe('a passphrase', () => {
  test('opens the secrets however its accents were typed, and is not stored', () => {
    start(({ key, vault }) => {
      vault.seal(sudo, SECRET);
      key.setPassphrase({ passphrase: 'Grüße aus dem Rack', keepKeyFile: false });
      expect(vault.redact('typed: Grüße aus dem Rack')).toBe('typed: [redacted]');
    });
    start(({ key, vault }) => {
      key.unlock('Gru\u0308ße aus dem Rack');
      expect(vault.open(sudo)).toBe(SECRET);
    });
    expect(thrownBy(() => start(({ key }) => key.unlock('grüße aus dem rack')))).toMatchObject({
      code: 'secret-sealed',
      message: 'Wrong passphrase for the stored secrets.',
    });
    expect(bytesOnDisk().includes('Grüße')).toBe(false);
  });

  test('is changed together with the key, so that the old one opens nothing new', () => {
    storeUnder('passphrase');
    start(({ key }) => {
      key.unlock(OLD_PASSPHRASE);
      key.setPassphrase({ passphrase: NEW_PASSPHRASE, keepKeyFile: false });
    });
    expect([OLD_PASSPHRASE, NEW_PASSPHRASE].map(opensWith)).toEqual([false, true]);
  });
});

describe('a restored backup', () => {
  const database = () => join(directory, 'muster.db');

  test('from before the passphrase was set opens with the passphrase, although the key file is gone', () => {
    storeUnder('key-file');
    const backup = readFileSync(database());
    start(({ key }) => key.setPassphrase({ passphrase: NEW_PASSPHRASE, keepKeyFile: false }));
    writeFileSync(database(), backup);
    expect(start(({ key }) => key.status())).toMatchObject({
      state: 'locked',
      opensWithPassphrase: true,
      problem: {
        fix: [expect.stringContaining('backup from before you set a passphrase'), expect.any(String)],
      },
    });
    expect([null, OLD_PASSPHRASE, NEW_PASSPHRASE].map(opensWith)).toEqual([false, false, true]);
  });

  test('stays readable after later changes, with the passphrase that replaced its key file', () => {
    storeUnder('key-file');
    const first = readFileSync(database());
    start(({ key }) => {
      key.setPassphrase({ passphrase: OLD_PASSPHRASE, keepKeyFile: false });
      key.removePassphrase();
    });
    const second = readFileSync(database());
    start(({ key }) => key.setPassphrase({ passphrase: NEW_PASSPHRASE, keepKeyFile: false }));
    writeFileSync(database(), first);
    expect([OLD_PASSPHRASE, NEW_PASSPHRASE].map(opensWith)).toEqual([true, false]);
    rmSync(database());
    writeFileSync(database(), second);
    expect([OLD_PASSPHRASE, NEW_PASSPHRASE].map(opensWith)).toEqual([false, true]);
  });
});

describe('the key file', () => {
  test('from an earlier version decrypts the secrets that were stored with it', () => {
    const opened = openDatabase({ directory });
    const store = createSealedSecretStore(opened);
    store.putWrappedKey(
      'key-file',
      'AdngYIAS3dAfgMLyn9zurt3sN3hxLKVgUCxZF38rwf/Son7Gm5lZF1oJ7SutiGQ3WKtCz+WvWZ/Sgy8DSQ==',
    );
    store.put(
      sudo,
      Buffer.from('ARqEWprK08PACbCa+AYdjmTt/Fk82azIKeLQ7dAkxIdYUVt6wJfcC362yFFvJZyeq1VwX/0jQ9fy', 'base64'),
    );
    opened.close();
    writeFileSync(keyFile(), `muster-vault-key-1 ${Buffer.alloc(32, 1).toString('base64')}\n`, {
      mode: 0o600,
    });
    expect(start(({ vault }) => vault.open(sudo))).toBe(SECRET);
    start(({ key }) => key.setPassphrase({ passphrase: NEW_PASSPHRASE, keepKeyFile: false }));
    start(({ key, vault }) => {
      key.unlock(NEW_PASSPHRASE);
      expect(vault.open(sudo)).toBe(SECRET);
    });
  });

  test('is created on first use, readable only by this user', () => {
    start(({ vault }) => vault.open(sudo));
    expect(existsSync(keyFile())).toBe(false);
    start(({ vault }) => vault.seal(sudo, SECRET));
    expect((statSync(keyFile()).mode & 0o777).toString(8)).toBe('600');
    expect(readdirSync(directory).filter((name) => name.startsWith('vault.key'))).toEqual(['vault.key']);
  });

  test('is not used when other users can read it', () => {
    storeUnder('key-file');
    chmodSync(keyFile(), 0o644);
    expect(start(({ key }) => key.status().problem)).toMatchObject({
      fix: [expect.stringContaining('chmod 600')],
    });
  });

  test.each([
    ['missing', () => rmSync(keyFile()), /is missing/],
    [
      'of another database',
      () => writeFileSync(keyFile(), `muster-vault-key-1 ${Buffer.alloc(32, 7).toString('base64')}\n`),
      /another database/,
    ],
    ['something else', () => writeFileSync(keyFile(), 'shopping list'), /not a Muster key file/],
  ])('is reported when it is %s, and the stored secrets are kept', (_what, spoil, expected) => {
    storeUnder('key-file');
    const key = readFileSync(keyFile());
    spoil();
    expect(start((opened) => opened.key.status().problem)).toMatchObject({
      message: expect.stringMatching(expected),
    });
    expect(thrownBy(() => start(({ vault }) => vault.seal(token, 'x')))).toMatchObject({
      code: 'secret-sealed',
    });
    writeFileSync(keyFile(), key, { mode: 0o600 });
    expect(opensWith(null)).toBe(true);
  });
});

test('decrypts stored secrets with every kind of protection', () => {
  for (const protection of protections) {
    rmSync(directory, { recursive: true });
    storeUnder(protection);
    expect(opensWith(protection === 'passphrase' ? OLD_PASSPHRASE : null), protection).toBe(true);
  }
});
