import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { SecretVault } from '../../../src/main/ports/secrets.ts';
import { createVault } from '../../../src/main/secrets/create-vault.ts';
import { createRedactor } from '../../../src/main/secrets/redactor.ts';
import { createVaultKey } from '../../../src/main/secrets/vault-key.ts';
import { createSealedSecretStore } from '../../../src/main/store/repositories/sealed-secret-store.ts';
import { requiredSecrets, setSecret } from '../../../src/main/use-cases/secrets/required-secrets.ts';
import { credentialIdSchema, siteIdSchema } from '../../../src/shared/model/ids.ts';
import { type TestDatabase, testDatabase } from '../../support/database.ts';
import { sampleCluster, sampleCredential, sampleDescription } from '../../support/site-samples.ts';
import { thrownBy } from '../../support/thrown.ts';

const siteId = siteIdSchema.parse('site-north');
const credential = (name: string, auth: Parameters<typeof sampleCredential>[0]) =>
  sampleCredential({ id: credentialIdSchema.parse(`credential-${name}`), name, ...auth });

let database: TestDatabase;
let vault: SecretVault;
beforeEach(() => {
  database = testDatabase();
  const store = createSealedSecretStore(database.db);
  const redactor = createRedactor();
  const key = createVaultKey({ store, redactor, keyFile: `${database.directory}/vault.key` });
  vault = createVault({ store, redactor, key, env: {} });
  database.stores.descriptions.apply({
    ...sampleDescription(),
    credentials: [
      credential('ops', { auth: { method: 'key', key: { from: 'stored' }, passphrase: { from: 'ask' } } }),
      credential('words', {
        auth: { method: 'password', password: { from: 'env', name: 'WORD' } },
        sudoPassword: { from: 'stored' },
      }),
    ],
    clusters: [sampleCluster()],
  });
});
afterEach(() => database.dispose());

const deps = () => ({ stores: database.stores, clock: database.clock, vault });
const listed = () =>
  requiredSecrets(deps(), siteId).map(
    ({ kind, of, isStored, isGiven }) =>
      `${kind} of ${of}${isStored ? '' : ', once'}${isGiven ? ', given' : ''}`,
  );

describe('the required secrets of a site', () => {
  it('are those without another source, and never include a value', () => {
    expect(listed()).toEqual([
      'credential-key of ops',
      'credential-passphrase of ops, once',
      'credential-sudo of words',
      'registry-password of registry.site:5000',
    ]);
  });

  it('are stored encrypted, or kept in memory if their source is "ask"', () => {
    const [key, passphrase, sudo, registry] = requiredSecrets(deps(), siteId);
    if (!key || !passphrase || !sudo || !registry) throw new Error('one is missing');
    setSecret(deps(), { siteId, kind: key.kind, id: key.id, value: '-----BEGIN X\n-----END X\n\n' });
    setSecret(deps(), { siteId, kind: passphrase.kind, id: passphrase.id, value: 'hunter2 3\n' });
    setSecret(deps(), { siteId, kind: registry.kind, id: registry.id, value: ' blanks are part of it ' });
    expect(listed().filter((one) => one.endsWith('given'))).toHaveLength(3);
    expect(vault.open({ kind: 'credential-key', id: key.id })).toBe('-----BEGIN X\n-----END X\n');
    expect(vault.open({ kind: 'registry-password', id: registry.id })).toBe(' blanks are part of it ');
    expect(vault.has({ kind: 'credential-passphrase', id: passphrase.id })).toBe(false);
    const written = JSON.stringify(database.db.sqlite.prepare('SELECT * FROM audit').all());
    expect(written).toContain('credential-passphrase of ops');
    expect(written).not.toContain('hunter2');
  });

  it('are refused if they are not needed or empty', () => {
    expect(
      thrownBy(() =>
        setSecret(deps(), { siteId, kind: 'credential-password', id: 'credential-words', value: 'x' }),
      ),
    ).toMatchObject({ code: 'not-found' });
    const [key] = requiredSecrets(deps(), siteId);
    expect(
      thrownBy(() => setSecret(deps(), { siteId, kind: 'credential-key', id: key?.id ?? '', value: '\n' })),
    ).toMatchObject({ code: 'bad-input' });
  });
});
