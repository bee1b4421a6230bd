import { type MusterDatabase, read } from './database.ts';
import { allReaders } from './rows/model-rows.ts';
import type { RawRow, RowReader } from './rows/row-reader.ts';

export interface DatabaseProblem {
  readonly kind: 'integrity' | 'reference' | 'row' | 'sequence' | 'setting';
  /** A table, a row or a run. */
  readonly where: string;
  readonly what: string;
}

/** Checks pages, indexes, foreign keys, every row against its schema, and event numbering. Changes nothing. */
export function verifyDatabase(db: MusterDatabase): readonly DatabaseProblem[] {
  return read(db, 'verify', () => [
    ...checkIntegrity(db),
    ...checkForeignKeys(db),
    ...allReaders.flatMap((reader) => checkRows(db, reader)),
    ...checkSettings(db),
    ...checkEventNumbers(db),
  ]);
}

function checkIntegrity(db: MusterDatabase): DatabaseProblem[] {
  const lines = db.sqlite
    .prepare('SELECT integrity_check FROM pragma_integrity_check')
    .pluck()
    .all()
    .map(String);
  return lines.filter((line) => line !== 'ok').map((what) => ({ kind: 'integrity', where: 'file', what }));
}

function checkForeignKeys(db: MusterDatabase): DatabaseProblem[] {
  const broken = db.sqlite.prepare<[], { table: string; rowid: number | null; parent: string }>(
    'SELECT "table", rowid, parent FROM pragma_foreign_key_check',
  );
  return broken.all().map(({ table, rowid, parent }) => ({
    kind: 'reference',
    where: rowid === null ? table : `${table} row ${rowid}`,
    what: `refers to a row in ${parent} that does not exist`,
  }));
}

function checkRows(db: MusterDatabase, reader: RowReader<unknown>): DatabaseProblem[] {
  const rows: readonly RawRow[] = db.orm.select().from(reader.table).all();
  return rows.flatMap((row) => {
    const reading = reader.read(row);
    if (reading.ok) return [];
    return [{ kind: 'row' as const, where: `${reader.tableName} ${reader.key(row)}`, what: reading.reason }];
  });
}

function checkSettings(db: MusterDatabase): DatabaseProblem[] {
  const invalid = db.sqlite.prepare('SELECT key FROM settings WHERE NOT json_valid(value)').pluck().all();
  return invalid.map((key) => ({
    kind: 'setting',
    where: `settings ${String(key)}`,
    what: 'the value is not valid JSON',
  }));
}

function checkEventNumbers(db: MusterDatabase): DatabaseProblem[] {
  const counted = db.sqlite.prepare<[], { run: string; first: number; last: number; count: number }>(
    `SELECT run_id AS run, min(sequence) AS first, max(sequence) AS last, count(*) AS count
     FROM run_events GROUP BY run_id HAVING first <> 1 OR last <> count`,
  );
  return counted.all().map(({ run, first, last, count }) => ({
    kind: 'sequence',
    where: `run_events of ${run}`,
    what: `${count} events are numbered from ${first} to ${last}, but must start at 1 and have no gaps`,
  }));
}
