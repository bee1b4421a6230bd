import { existsSync } from 'node:fs';
import type Database from 'better-sqlite3';
import { MusterError } from '../../shared/model/error.ts';
import { commandStep } from '../../shared/model/fix.ts';
import { createPrivateFile } from './private-files.ts';

/** Never change the SQL of a released migration. Add a new one. */
export interface Migration {
  /** Starts at 1 and has no gaps. The last one applied is saved in `user_version`. */
  readonly number: number;
  readonly name: string;
  readonly statements: readonly string[];
}

export interface MigrateOptions {
  readonly path: string;
  readonly migrations: readonly Migration[];
  readonly now: Date;
  /** Receives the path of the backup made before each migration. Null means no backup, for a database that is already a copy. */
  readonly onBackup: ((path: string) => void) | null;
}

/** Returns the number of the last migration applied, or 0 for a new file. */
export function versionOf(sqlite: Database.Database): number {
  return Number(sqlite.pragma('user_version', { simple: true }));
}

/** @throws MusterError `database-from-future` for a newer schema; `unsupported` for an older schema that must be current. */
export function checkVersion(
  sqlite: Database.Database,
  path: string,
  migrations: readonly Migration[],
  mode: 'must-be-current' | 'may-be-older',
): void {
  const found = versionOf(sqlite);
  const known = migrations.length;
  if (found > known) {
    throw new MusterError(
      'database-from-future',
      `The database ${path} has schema version ${found}, but this version of Muster supports only up to ${known}.`,
      {
        fix: `Use a newer version of Muster, or restore the backup in the same directory (…before-${known + 1}.…).`,
      },
    );
  }
  if (found === known || mode === 'may-be-older') return;
  throw new MusterError(
    'unsupported',
    `The database ${path} has schema version ${found}, but this version of Muster needs ${known}.`,
    {
      fix: [
        commandStep('To back up the database and update it', 'serve'),
        'Or start the desktop app, or run any command that writes to the database.',
      ],
    },
  );
}

/**
 * Applies the pending migrations, each in its own transaction and after a backup (except for a new file). If one fails, the
 * database stays at the last successful one.
 */
export function migrate(sqlite: Database.Database, options: MigrateOptions): void {
  checkOrder(options.migrations);
  const found = versionOf(sqlite);
  for (const migration of options.migrations.slice(found)) {
    if (found > 0 && options.onBackup !== null) options.onBackup(backUpBefore(sqlite, migration, options));
    applyOne(sqlite, migration);
  }
}

function checkOrder(migrations: readonly Migration[]): void {
  const wrong = migrations.find((migration, index) => migration.number !== index + 1);
  if (wrong === undefined) return;
  throw new MusterError('internal', `Migration ${wrong.number} (${wrong.name}) is out of order.`);
}

function backUpBefore(sqlite: Database.Database, migration: Migration, options: MigrateOptions): string {
  const time = options.now.toISOString().replaceAll(/[-:]|\.\d+/g, '');
  const base = `${options.path}.before-${migration.number}.${time}`;
  let backup = base;
  for (let copy = 2; existsSync(backup); copy += 1) backup = `${base}-${copy}`;
  // SQLite accepts an existing empty file as the target, so the backup is private from the start.
  createPrivateFile(backup);
  sqlite.prepare('VACUUM INTO ?').run(backup);
  return backup;
}

function applyOne(sqlite: Database.Database, migration: Migration): void {
  // Rebuilding a table drops it for a moment, so foreign keys are checked once before the commit instead.
  sqlite.pragma('foreign_keys = OFF');
  const apply = sqlite.transaction(() => {
    for (const statement of migration.statements) sqlite.exec(statement);
    const broken = sqlite.prepare('SELECT "table" FROM pragma_foreign_key_check').pluck().all();
    if (broken.length > 0) {
      const tables = [...new Set(broken.map(String))].join(', ');
      throw new MusterError(
        'internal',
        `Migration ${migration.number} would break foreign keys in ${tables}.`,
      );
    }
    sqlite.pragma(`user_version = ${migration.number}`);
  });
  apply.exclusive();
}
