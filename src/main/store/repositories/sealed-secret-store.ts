import { and, eq } from 'drizzle-orm';
import { keyStorageKindSchema } from '../../../shared/contract/vault.ts';
import {
  type KeyReplacement,
  type SealedSecretStore,
  type SecretName,
  secretLabel,
} from '../../ports/secrets.ts';
import { type MusterDatabase, read, transact } from '../database.ts';
import { clusters, credentials, sealedSecrets, settings, sites, vaultKeys } from '../tables.ts';

const OLD_KEY_FILE = 'vault/old-key-file';

/** Stores encrypted bytes. Only the vault can decrypt them. */
export function createSealedSecretStore(db: MusterDatabase): SealedSecretStore {
  const named = (name: SecretName) => and(eq(sealedSecrets.kind, name.kind), eq(sealedSecrets.id, name.id));
  return {
    get: (name) =>
      read(
        db,
        'sealedSecrets.get',
        () => db.orm.select().from(sealedSecrets).where(named(name)).get()?.sealed ?? null,
      ),
    put: (name, sealed) =>
      transact(db, 'sealedSecrets.put', () => {
        const bytes = Buffer.from(sealed);
        db.orm
          .insert(sealedSecrets)
          .values({ kind: name.kind, id: name.id, sealed: bytes })
          .onConflictDoUpdate({ target: [sealedSecrets.kind, sealedSecrets.id], set: { sealed: bytes } })
          .run();
      }),
    remove: (name) =>
      transact(db, 'sealedSecrets.remove', () => {
        db.orm.delete(sealedSecrets).where(named(name)).run();
      }),
    wrappedKeys: () =>
      read(db, 'sealedSecrets.wrappedKeys', () => {
        const rows = db.orm.select().from(vaultKeys).all();
        return new Map(rows.map((row) => [keyStorageKindSchema.parse(row.keeper), row.wrapped]));
      }),
    putWrappedKey: (keeper, wrapped) =>
      transact(db, 'sealedSecrets.putWrappedKey', () => {
        db.orm
          .insert(vaultKeys)
          .values({ keeper, wrapped })
          .onConflictDoUpdate({ target: vaultKeys.keeper, set: { wrapped } })
          .run();
      }),
    replaceKey: (replacement) => {
      transact(db, 'sealedSecrets.replaceKey', () => replaceKey(db, replacement));
      emptyWal(db);
    },
    oldKeyFile: () =>
      read(db, 'sealedSecrets.oldKeyFile', () => {
        const row = db.orm.select().from(settings).where(eq(settings.key, OLD_KEY_FILE)).get();
        return row === undefined ? null : String(JSON.parse(row.value));
      }),
    setOldKeyFile: (fingerprint) =>
      transact(db, 'sealedSecrets.setOldKeyFile', () => setOldKeyFile(db, fingerprint)),
    ownerName: (name) => read(db, 'sealedSecrets.ownerName', () => ownerName(db, name)),
  };
}

function ownerName(db: MusterDatabase, { kind, id }: SecretName): string | null {
  if (kind === 'registry-password' || kind === 'setting-secret') return id.slice(id.indexOf('/') + 1);
  const table = kind.startsWith('site-') ? sites : kind.startsWith('cluster-') ? clusters : credentials;
  return db.orm.select({ name: table.name }).from(table).where(eq(table.id, id)).get()?.name ?? null;
}

function replaceKey(db: MusterDatabase, { wrapped, reseal, oldKeyFile }: KeyReplacement): void {
  for (const { kind, id, sealed } of db.orm.select().from(sealedSecrets).all()) {
    db.orm
      .update(sealedSecrets)
      .set({ sealed: Buffer.from(reseal(secretLabel({ kind, id }), sealed)) })
      .where(and(eq(sealedSecrets.kind, kind), eq(sealedSecrets.id, id)))
      .run();
  }
  db.orm.delete(vaultKeys).run();
  for (const [keeper, text] of wrapped) db.orm.insert(vaultKeys).values({ keeper, wrapped: text }).run();
  setOldKeyFile(db, oldKeyFile);
}

function setOldKeyFile(db: MusterDatabase, fingerprint: string | null): void {
  db.orm.delete(settings).where(eq(settings.key, OLD_KEY_FILE)).run();
  if (fingerprint === null) return;
  db.orm
    .insert(settings)
    .values({ key: OLD_KEY_FILE, value: JSON.stringify(fingerprint) })
    .run();
}

/** `secure_delete` clears old rows in the database, but older versions of its pages are still in the WAL. */
function emptyWal({ sqlite }: MusterDatabase): void {
  try {
    sqlite.pragma('wal_checkpoint(TRUNCATE)');
  } catch {
    // On a full disk, or while another process reads: the WAL is deleted when the last process closes the database.
  }
}
