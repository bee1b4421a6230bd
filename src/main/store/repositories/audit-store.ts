import { and, desc, eq, gte, lte, type SQL, sql } from 'drizzle-orm';
import { auditResultSchema } from '../../../shared/model/audit.ts';
import type { AuditFilter, AuditStore, NewAuditEntry } from '../../ports/stores.ts';
import { type MusterDatabase, read, transact } from '../database.ts';
import { audit } from '../tables.ts';

export interface AuditOptions {
  /** The operating system user name. */
  readonly user: string;
  readonly redact: (text: string) => string;
}

export function createAuditStore(db: MusterDatabase, options: AuditOptions): AuditStore {
  return {
    append: (entry) => transact(db, 'audit.record', () => insertAudit(db, options, entry)),
    list: (limit, filter = {}) =>
      read(db, 'audit.list', () => {
        const { id, at, who, what, subject, result, detail } = audit;
        return db.orm
          .select({ id, at, who, what, subject, result, detail })
          .from(audit)
          .where(and(...conditions(filter)))
          .orderBy(desc(audit.id))
          .limit(limit)
          .all()
          .map((row) => ({ ...row, result: auditResultSchema.parse(row.result) }));
      }),
  };
}

/** Must be called inside a transaction. */
export function insertAudit(
  { orm }: Pick<MusterDatabase, 'orm'>,
  { user, redact }: AuditOptions,
  { at, what, subject, names = [], result = 'done', detail = '' }: NewAuditEntry,
): void {
  orm
    .insert(audit)
    .values({
      at,
      who: user,
      what: redact(what),
      subject: redact(subject),
      names: JSON.stringify(names),
      result,
      detail: redact(detail),
    })
    .run();
}

/** Ignores case; unlike LIKE, it has no wildcards that a hostname could contain. */
const contains = (whole: SQL | typeof audit.what, part: string) =>
  sql`instr(lower(${whole}), lower(${part})) > 0`;

function conditions({ name, search, since, until, what, result }: AuditFilter): (SQL | undefined)[] {
  const { who, subject, names, detail } = audit;
  const allText = sql`concat_ws(' ', ${who}, ${audit.what}, ${subject}, ${names}, ${audit.result}, ${detail})`;
  const isNamed = sql`(${subject} = ${name} OR EXISTS (SELECT 1 FROM json_each(${names}) WHERE value = ${name}))`;
  return [
    name === undefined ? undefined : isNamed,
    since === undefined ? undefined : gte(audit.at, since),
    until === undefined ? undefined : lte(audit.at, until),
    what === undefined ? undefined : contains(audit.what, what),
    search === undefined ? undefined : contains(allText, search),
    result === undefined ? undefined : eq(audit.result, result),
  ];
}
