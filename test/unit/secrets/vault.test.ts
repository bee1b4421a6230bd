import { readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import type { SealedSecretStore, SecretName, SecretVault } from '../../../src/main/ports/secrets.ts';
import { createVault, type VaultOptions } from '../../../src/main/secrets/create-vault.ts';
import { createRedactor } from '../../../src/main/secrets/redactor.ts';
import { createVaultKey } from '../../../src/main/secrets/vault-key.ts';
import { createSealedSecretStore } from '../../../src/main/store/repositories/sealed-secret-store.ts';
import type { SecretSource } from '../../../src/shared/model/credential.ts';
import { type TestDatabase, testDatabase } from '../../support/database.ts';
import { sampleDescription } from '../../support/site-samples.ts';
import { thrownBy } from '../../support/thrown.ts';
import { CHEAP_SCRYPT } from '../../support/vault-protection.ts';

const SECRET = 'correct horse battery staple';
const sudo: SecretName = { kind: 'credential-sudo', id: 'credential-ops' };
const token: SecretName = { kind: 'cluster-token', id: 'cluster-lab' };
const ctx = rootContext();

let it: TestDatabase;
let store: SealedSecretStore;
beforeEach(() => {
  it = testDatabase();
  it.stores.descriptions.apply(sampleDescription());
  store = createSealedSecretStore(it.db);
});
afterEach(() => it.dispose());

const keyPath = () => join(it.directory, 'vault.key');
const vaultKey = () =>
  createVaultKey({ store, redactor: createRedactor(), keyFile: keyPath(), scryptCost: CHEAP_SCRYPT });
const vault = (options: Partial<VaultOptions> = {}): SecretVault =>
  createVault({ store, key: vaultKey(), env: {}, ...options });

describe('a secret entered in advance', () => {
  test('answers an `ask` source in this process only, and is redacted', async () => {
    const here = vault();
    expect(here.isAnswered(sudo)).toBe(false);
    here.answer(sudo, SECRET);
    expect(here.isAnswered(sudo)).toBe(true);
    expect(await here.resolve(ctx, { from: 'ask' }, sudo)).toBe(SECRET);
    expect(here.redact(`it is ${SECRET}`)).not.toContain(SECRET);
    expect(here.has(sudo)).toBe(false);
    expect(vault().isAnswered(sudo)).toBe(false);
    here.forget(sudo);
    expect(here.isAnswered(sudo)).toBe(false);
  });
});

describe('sealing', () => {
  test('decrypts a stored secret, also in another vault on the same database', () => {
    vault().seal(sudo, SECRET);
    expect(vault().open(sudo)).toBe(SECRET);
    expect(vault().open(token)).toBeNull();
  });

  test('requires the key up front only when secrets are stored, and does not create one', async () => {
    await vault().requireKey(ctx);
    expect(statSync(keyPath(), { throwIfNoEntry: false })).toBeUndefined();
    vault().seal(sudo, SECRET);
    await vault().requireKey(ctx);
    rmSync(keyPath());
    await expect(vault().requireKey(ctx)).rejects.toMatchObject({
      code: 'secret-sealed',
      message: `The key file ${keyPath()} is missing.`,
      fix: [expect.stringContaining('Copy it from the computer that this database came from')],
    });
  });

  test('writes no plaintext to the database, its WAL or the key file', () => {
    vault().seal(sudo, SECRET);
    it.db.sqlite.pragma('wal_checkpoint(TRUNCATE)');
    for (const file of [it.db.path, `${it.db.path}-wal`, keyPath()]) {
      const bytes = readFileSync(file);
      expect(bytes.includes(SECRET)).toBe(false);
      expect(bytes.includes(Buffer.from(SECRET).toString('base64').slice(0, 20))).toBe(false);
    }
  });

  test('encrypts the same value differently each time', () => {
    const one = vault();
    one.seal(sudo, SECRET);
    one.seal(token, SECRET);
    const [first, second] = [sudo, token].map((name) => Buffer.from(store.get(name) ?? []).subarray(-28));
    expect(first?.equals(second ?? Buffer.alloc(0))).toBe(false);
    one.seal(sudo, 'another');
    expect(one.open(sudo)).toBe('another');
  });

  test('cannot decrypt a row that was moved to another name', () => {
    vault().seal(sudo, SECRET);
    store.put(token, store.get(sudo) ?? new Uint8Array());
    expect(thrownBy(() => vault().open(token))).toMatchObject({
      code: 'secret-sealed',
      message: expect.stringContaining('join token of cluster "lab"'),
    });
    expect(vault().has(token)).toBe(true);
    vault().forget(token);
    expect(vault().has(token)).toBe(false);
  });

  test.each([0, 5, 20, 40])('cannot decrypt a row when byte %i was changed', (at) => {
    vault().seal(sudo, SECRET);
    const bytes = Buffer.from(store.get(sudo) ?? []);
    bytes[at] = (bytes[at] ?? 0) ^ 1;
    store.put(sudo, bytes);
    expect(thrownBy(() => vault().open(sudo))).toMatchObject({ code: 'secret-sealed' });
  });

  test('deletes a forgotten secret', () => {
    const one = vault();
    one.seal(sudo, SECRET);
    one.forget(sudo);
    expect(one.open(sudo)).toBeNull();
  });

  test('redacts every secret that passes through it', async () => {
    const one = vault();
    one.seal(sudo, SECRET);
    expect(one.redact(`sudo: ${SECRET}`)).toBe('sudo: [redacted]');
    const two = vault({ env: { PW: 'from-the-environment' } });
    expect(two.redact(SECRET)).toBe(SECRET);
    two.open(sudo);
    await two.resolve(ctx, { from: 'env', name: 'PW' }, token);
    expect(two.redact(`${SECRET} from-the-environment`)).toBe('[redacted] [redacted]');
  });

  test('keeps the non-secret words of a kubeconfig readable in logs', () => {
    const one = vault();
    one.seal(
      { kind: 'cluster-kubeconfig', id: 'cluster-lab' },
      'kind: Config\ntoken: abcdefghij0123456789abcdefghij0123\n',
    );
    expect(one.redact('kind: Config, abcdefghij0123456789abcdefghij0123')).toBe('kind: Config, [redacted]');
  });
});

describe('a passphrase', () => {
  const PASSPHRASE = 'four random words here';
  /** A vault in a new process, with a user who answers prompts. */
  const asking = (...answers: string[]) => {
    const questions: string[] = [];
    const prompt: VaultOptions['prompt'] = async (_ctx, question) => {
      questions.push(question);
      return answers.shift() ?? 'nothing more to type';
    };
    return { one: vault({ prompt }), questions };
  };
  beforeEach(() => {
    vault().seal(sudo, SECRET);
    vaultKey().setPassphrase({ passphrase: PASSPHRASE, keepKeyFile: false });
  });

  test('is asked for once, however many hosts need a stored secret at the same time', async () => {
    const { one, questions } = asking(PASSPHRASE);
    const resolved = await Promise.all([1, 2, 3].map(() => one.resolve(ctx, { from: 'stored' }, sudo)));
    expect(resolved).toEqual([SECRET, SECRET, SECRET]);
    await one.requireKey(ctx);
    expect(questions).toEqual(['Passphrase for the stored secrets: ']);
  });

  test('can be mistyped twice', async () => {
    const { one, questions } = asking('wrong', 'wrong again', PASSPHRASE);
    await one.requireKey(ctx);
    expect(one.open(sudo)).toBe(SECRET);
    expect(questions.slice(1)).toEqual(Array(2).fill('Wrong passphrase. Try again: '));
    await expect(asking().one.requireKey(ctx)).rejects.toMatchObject({ code: 'secret-sealed' });
  });

  test('is still required when Muster cannot prompt for it', async () => {
    await expect(vault().requireKey(ctx)).rejects.toMatchObject({
      code: 'secret-sealed',
      message: 'The stored secrets are locked with a passphrase.',
    });
    expect(() => vault().seal(token, 'K10')).toThrow('locked with a passphrase');
  });
});

describe('secret sources', () => {
  const resolve = (source: SecretSource, options: Partial<VaultOptions> = {}, name = sudo) =>
    vault(options).resolve(ctx, source, name);
  const path = () => join(it.directory, 'secret.txt');

  test('reads a secret from the database', async () => {
    vault().seal(sudo, SECRET);
    await expect(resolve({ from: 'stored' })).resolves.toBe(SECRET);
  });

  test('reads a secret from the environment', async () => {
    await expect(resolve({ from: 'env', name: 'PW' }, { env: { PW: ' as it is ' } })).resolves.toBe(
      ' as it is ',
    );
  });

  test.each([
    ['hunter2\n', 'hunter2'],
    ['hunter2\r\n', 'hunter2'],
    ['two lines\nof it', 'two lines\nof it'],
    ['-----BEGIN KEY-----\nabc\n-----END KEY-----\n', '-----BEGIN KEY-----\nabc\n-----END KEY-----\n'],
  ])('reads a secret from a file with %j', async (content, expected) => {
    writeFileSync(path(), content);
    await expect(resolve({ from: 'file', path: path() })).resolves.toBe(expected);
  });

  test('prompts once, however many hosts need the secret', async () => {
    const questions: string[] = [];
    const one = vault({
      prompt: async (_ctx, question) => {
        questions.push(question);
        return 'typed';
      },
    });
    const answers = await Promise.all([1, 2, 3].map(() => one.resolve(ctx, { from: 'ask' }, sudo)));
    expect(answers).toEqual(['typed', 'typed', 'typed']);
    expect(questions).toEqual(['The sudo password of login "ops": ']);
    expect(one.redact('typed')).toBe('[redacted]');
  });

  test('does not prompt in an unattended call', async () => {
    const one = vault({ prompt: async () => 'typed' });
    await expect(one.resolve({ ...ctx, isUnattended: true }, { from: 'ask' }, sudo)).rejects.toThrow(
      'cannot prompt',
    );
  });

  test('prompts again after an interrupted prompt', async () => {
    let asked = 0;
    const one = vault({
      prompt: async () => {
        asked += 1;
        if (asked === 1) throw new Error('interrupted');
        return 'typed';
      },
    });
    await expect(one.resolve(ctx, { from: 'ask' }, sudo)).rejects.toThrow('interrupted');
    await expect(one.resolve(ctx, { from: 'ask' }, sudo)).resolves.toBe('typed');
  });

  test.each<[string, SecretSource, Partial<VaultOptions>, RegExp]>([
    ['not stored', { from: 'stored' }, {}, /not stored in the database/],
    ['not set', { from: 'env', name: 'PW' }, {}, /PW is not set/],
    ['set to nothing', { from: 'env', name: 'PW' }, { env: { PW: '' } }, /PW is empty/],
    ['no file', { from: 'file', path: '/nowhere/at-all' }, {}, /\/nowhere\/at-all does not exist/],
    ['a directory', { from: 'file', path: '/' }, {}, /cannot be read \(EISDIR\)/],
    ['no prompt', { from: 'ask' }, {}, /cannot prompt/],
    ['nothing typed', { from: 'ask' }, { prompt: async () => '' }, /nothing was entered/],
  ])('reports which secret is missing and for which login: %s', async (_what, source, options, expected) => {
    await expect(resolve(source, options)).rejects.toMatchObject({
      code: 'not-found',
      message: expect.stringMatching(expected),
      fix: expect.arrayContaining([expect.any(String)]),
    });
    await expect(resolve(source, options)).rejects.toThrow(/^The sudo password of login "ops" is missing/);
  });

  test('stops reading a file when the call is cancelled', async () => {
    writeFileSync(path(), 'x');
    const stopped = rootContext({ signal: AbortSignal.abort(new Error('stopped')) });
    await expect(vault().resolve(stopped, { from: 'file', path: path() }, sudo)).rejects.toThrow('stopped');
  });
});
