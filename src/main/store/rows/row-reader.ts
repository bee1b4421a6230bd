import { getTableName } from 'drizzle-orm';
import type { SQLiteTable } from 'drizzle-orm/sqlite-core';
import { z } from 'zod';
import { UnreadableRowError } from '../../../shared/model/error.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import type { MusterDatabase } from '../database.ts';
import { parkedRows } from '../tables.ts';

export type RawRow = Readonly<Record<string, unknown>>;

export type RowReading<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly reason: string };

/** Parses the rows of one table into model values. */
export interface RowReader<T> {
  readonly table: SQLiteTable;
  readonly tableName: string;
  /** Identifies a row in reports. */
  key(row: RawRow): string;
  read(row: RawRow): RowReading<T>;
}

export interface RowReaderOptions<T> {
  readonly table: SQLiteTable;
  readonly schema: z.ZodType<T>;
  readonly key: readonly string[];
  /** Columns that contain JSON. */
  readonly json?: readonly string[];
  /** Columns whose NULL means that the property is absent. */
  readonly absentWhenNull?: readonly string[];
}

/** Columns that the model does not have (position, timestamps) are dropped. */
export function rowReader<T>(options: RowReaderOptions<T>): RowReader<T> {
  const { table, schema, key, json = [], absentWhenNull = [] } = options;
  return {
    table,
    tableName: getTableName(table),
    key: (row) => key.map((column) => String(row[column])).join(' '),
    read: (row) => {
      const candidate: Record<string, unknown> = { ...row };
      for (const column of absentWhenNull) if (candidate[column] === null) delete candidate[column];
      for (const column of json) {
        const problem = parseColumn(candidate, column);
        if (problem !== null) return { ok: false, reason: problem };
      }
      const result = schema.safeParse(candidate);
      return result.success
        ? { ok: true, value: result.data }
        : { ok: false, reason: describeZodError(result.error) };
    },
  };
}

/** Replaces the text of a JSON column with its value, and leaves other types to the schema. Returns the problem, or null. */
function parseColumn(candidate: Record<string, unknown>, column: string): string | null {
  const text = candidate[column];
  if (typeof text !== 'string') return null;
  try {
    candidate[column] = JSON.parse(text);
    return null;
  } catch (error) {
    return `${column}: ${error instanceof Error ? error.message : String(error)}`;
  }
}

function describeZodError(error: z.ZodError): string {
  const [first] = error.issues;
  if (first === undefined) return error.message;
  const more = error.issues.length === 1 ? '' : ` (and ${error.issues.length - 1} more)`;
  return `${first.path.join('.') || 'row'}: ${first.message}${more}`;
}

/** Returns the valid rows. Invalid rows are parked and reported. */
export function readAll<T>(db: MusterDatabase, reader: RowReader<T>, rows: readonly RawRow[]): T[] {
  return rows.flatMap((row) => {
    const reading = reader.read(row);
    if (reading.ok) return [reading.value];
    park(db, reader, { row, reason: reading.reason });
    return [];
  });
}

/**
 * Returns null if there is no row.
 * @throws MusterError `database-corrupt` if the row exists but is invalid.
 */
export function readOne<T>(db: MusterDatabase, reader: RowReader<T>, row: RawRow | undefined): T | null {
  if (row === undefined) return null;
  const reading = reader.read(row);
  if (reading.ok) return reading.value;
  park(db, reader, { row, reason: reading.reason });
  const where = `${reader.tableName} ${reader.key(row)}`;
  throw new UnreadableRowError(`Cannot read a database row: ${where}, ${reading.reason}.`, reading.reason, {
    fix: [
      commandStep('To list all damaged rows', 'db verify'),
      'Restore a backup, or import the site file again to rewrite the row.',
    ],
  });
}

/** Saves a copy of an invalid row, so that its data is not lost when the row is overwritten. */
export function park<T>(
  db: MusterDatabase,
  reader: RowReader<T>,
  found: { readonly row: RawRow; readonly reason: string },
): void {
  const key = reader.key(found.row);
  db.notify({ kind: 'parked', table: reader.tableName, key, reason: found.reason });
  if (db.readOnly) return;
  db.orm
    .insert(parkedRows)
    .values({
      tableName: reader.tableName,
      rowKey: key,
      reason: found.reason,
      content: JSON.stringify(found.row),
    })
    .onConflictDoNothing()
    .run();
}

/** Parses a JSON column. Invalid JSON becomes a zod issue instead of an exception. */
export const jsonText = z.string().transform((text, context): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    context.addIssue('not JSON');
    return z.NEVER;
  }
});
