import { asc, eq } from 'drizzle-orm';
import { z } from 'zod';
import { type Bundle, bundleSchema } from '../../shared/model/bundle.ts';
import { MusterError } from '../../shared/model/error.ts';
import { findingSchema } from '../../shared/model/finding.ts';
import { redactFix } from '../../shared/rules/runs/redact-event.ts';
import type { BundleStore, FindingStore, SettingStore, Stores } from '../ports/stores.ts';
import { type MusterDatabase, read, transact } from './database.ts';
import { createAuditStore } from './repositories/audit-store.ts';
import { createDescriptionStore } from './repositories/description-store.ts';
import {
  createCleanupStore,
  createClusterStore,
  createCredentialStore,
  createHostKeyStore,
  createNodeStore,
  createSiteStore,
} from './repositories/site-stores.ts';
import { bundleFileReader, bundleReader, bundleRow, findingReader } from './rows/model-rows.ts';
import { readAll, readOne } from './rows/row-reader.ts';
import { bundleFiles, bundles, findings, settings } from './tables.ts';

export interface StoresOptions {
  /** Removes secrets from host output before it is saved. */
  readonly redact?: (text: string) => string;
  /** The operating system user name, for the audit log. */
  readonly user?: string;
}

export function createStores(db: MusterDatabase, options: StoresOptions = {}): Stores {
  const { redact = (text: string) => text, user = 'operator' } = options;
  return {
    sites: createSiteStore(db),
    clusters: createClusterStore(db),
    nodes: createNodeStore(db, { redact }),
    credentials: createCredentialStore(db),
    hostKeys: createHostKeyStore(db),
    cleanups: createCleanupStore(db),
    bundles: createBundleStore(db),
    findings: createFindingStore(db, { redact }),
    audit: createAuditStore(db, { redact, user }),
    settings: createSettingStore(db),
    descriptions: createDescriptionStore(db),
  };
}

function createBundleStore(db: MusterDatabase): BundleStore {
  return {
    byPath: (path) =>
      read(db, 'bundles.byPath', () => {
        const row = db.orm.select().from(bundles).where(eq(bundles.path, path)).get();
        const bundle = readOne(db, bundleReader, row);
        return bundle === null ? null : bundleSchema.parse({ ...bundle, files: filesOf(db, bundle.id) });
      }),
    save: (bundle) => transact(db, 'bundles.save', () => saveBundle(db, bundle)),
  };
}

/** Throws for an invalid row instead of skipping it, because the bundle would look complete without that file. */
function filesOf(db: MusterDatabase, bundleId: string): Bundle['files'] {
  const rows = db.orm
    .select()
    .from(bundleFiles)
    .where(eq(bundleFiles.bundleId, bundleId))
    .orderBy(asc(bundleFiles.position))
    .all();
  return rows.map((row) => {
    const file = readOne(db, bundleFileReader, row);
    if (file === null)
      throw new MusterError('internal', `A file of bundle ${bundleId} disappeared while it was being read.`);
    return file;
  });
}

/** Replaces the bundle that was saved for the same directory. */
function saveBundle(db: MusterDatabase, bundle: Bundle): void {
  db.orm.delete(bundles).where(eq(bundles.path, bundle.path)).run();
  db.orm.insert(bundles).values(bundleRow(bundle)).run();
  const insert = db.sqlite.prepare(
    `INSERT INTO bundle_files (bundle_id, position, name, size_bytes, sha256, role, architecture)
     VALUES (@bundleId, @position, @name, @sizeBytes, @sha256, @role, @architecture)`,
  );
  bundle.files.forEach((file, position) => {
    insert.run({ bundleId: bundle.id, position, ...file });
  });
}

export interface FindingStoreOptions {
  readonly redact: (text: string) => string;
}

function createFindingStore(db: MusterDatabase, options: FindingStoreOptions): FindingStore {
  return {
    replace: (runId, list) =>
      transact(db, 'findings.replace', () => {
        db.orm.delete(findings).where(eq(findings.runId, runId)).run();
        list.forEach((finding, position) => {
          const { subject, fact, fix, matrix, ...columns } = findingSchema.parse(finding);
          db.orm
            .insert(findings)
            .values({
              ...columns,
              runId,
              position,
              fact: options.redact(fact),
              subject: JSON.stringify(subject),
              matrix: matrix === undefined ? null : JSON.stringify(matrix),
              fix: JSON.stringify(redactFix(fix, options.redact)),
            })
            .run();
        });
      }),
    ofRun: (runId) =>
      read(db, 'findings.ofRun', () => {
        const ofRun = db.orm.select().from(findings).where(eq(findings.runId, runId));
        return readAll(db, findingReader, ofRun.orderBy(asc(findings.position)).all());
      }),
  };
}

const textSchema = z.preprocess((value) => JSON.parse(String(value)), z.string());

function createSettingStore(db: MusterDatabase): SettingStore {
  return {
    text: (key) =>
      read(db, 'settings.text', () => {
        const row = db.orm.select().from(settings).where(eq(settings.key, key)).get();
        return row === undefined ? null : textSchema.parse(row.value);
      }),
    setText: (key, text) =>
      transact(db, 'settings.setText', () => {
        const value = JSON.stringify(text);
        db.orm
          .insert(settings)
          .values({ key, value })
          .onConflictDoUpdate({ target: settings.key, set: { value } })
          .run();
      }),
  };
}
