import { and, desc, eq, inArray, notInArray, sql } from 'drizzle-orm';
import { z } from 'zod';
import { wireErrorSchema } from '../../../shared/model/error.ts';
import { type ClusterId, clusterIdSchema, type RunId, runIdSchema } from '../../../shared/model/ids.ts';
import {
  busyRunStatuses,
  type Run,
  runPhaseSchema,
  runSchema,
  runStepSchema,
} from '../../../shared/model/run.ts';
import type { PastRun, PastRunsRequest, RunFilter, SavedRunHeader } from '../../ports/journal.ts';
import type { MusterDatabase } from '../database.ts';
import { runPhaseReader, runReader, runStepReader } from '../rows/model-rows.ts';
import { jsonText, readAll } from '../rows/row-reader.ts';
import { clusters, runPhases, runSteps, runs } from '../tables.ts';

/** Insertion order. Timestamps would be wrong if the laptop's clock was set back. */
export const newestFirst = sql`rowid DESC`;

/** The run in progress, or else the newest readable one. Plans are large, so only that run's plan is read. */
export function currentRun(db: MusterDatabase, clusterId: ClusterId): Run | null {
  const isResting = notInArray(runs.status, [...busyRunStatuses]);
  const ids = db.orm
    .select({ id: runs.id })
    .from(runs)
    .where(eq(runs.clusterId, clusterId))
    .orderBy(isResting, newestFirst)
    .all();
  for (const { id } of ids) {
    const [run] = readAll(db, runReader, db.orm.select().from(runs).where(eq(runs.id, id)).all());
    if (run !== undefined) return run;
  }
  return null;
}

const ownerSchema = jsonText.pipe(runSchema.shape.owner);

/** Null if the column cannot be parsed. */
export function parseOwner(text: string): Run['owner'] | null {
  const owner = ownerSchema.safeParse(text);
  return owner.success ? owner.data : null;
}

export function unreadableRows(db: MusterDatabase, runId: RunId): readonly string[] {
  const phases = db.orm.select().from(runPhases).where(eq(runPhases.runId, runId)).all();
  const steps = db.orm.select().from(runSteps).where(eq(runSteps.runId, runId)).all();
  return [
    ...phases.flatMap((row) => {
      const result = runPhaseReader.read(row);
      return result.ok ? [] : [`phase ${row.phaseId}: ${result.reason}`];
    }),
    ...steps.flatMap((row) => {
      const result = runStepReader.read(row);
      return result.ok ? [] : [`step ${row.stepId}: ${result.reason}`];
    }),
  ];
}

const phasesSchema = z.array(
  runPhaseSchema.pick({ phaseId: true, status: true, startedAt: true, finishedAt: true }),
);
const stepsSchema = z.array(runStepSchema.pick({ phaseId: true, status: true, attempt: true }));

const headerSchema = runSchema.omit({ plan: true, owner: true }).extend({
  clusterName: z.string(),
  error: jsonText.nullable().pipe(wireErrorSchema.nullable()),
});

/** A plan is read only for the name of a cluster that no longer exists. */
export function runHeaders(db: MusterDatabase, filter: RunFilter): readonly SavedRunHeader[] {
  const { clusterId = null, runId, limit = Number.MAX_SAFE_INTEGER } = filter;
  const { id, operation, status, startedAt, finishedAt, owner, error, plan } = runs;
  const plannedName = sql`CASE WHEN json_valid(${plan}) THEN json_extract(${plan}, '$.clusterName') END`;
  const rows = db.orm
    .select({
      ...{ id, operation, status, startedAt, finishedAt, owner, error },
      clusterId: runs.clusterId,
      clusterName: sql<string | null>`coalesce(${clusters.name}, ${plannedName})`,
    })
    .from(runs)
    .leftJoin(clusters, eq(clusters.id, runs.clusterId))
    .where(
      and(
        clusterId === null ? undefined : eq(runs.clusterId, clusterId),
        runId === undefined ? undefined : eq(runs.id, runId),
      ),
    )
    .orderBy(desc(sql`${runs}.rowid`))
    .limit(limit)
    .all();
  return rows.map((row) => {
    const parsed = headerSchema.safeParse(row);
    if (!parsed.success) {
      // The row is incomplete without its plan, so it is only reported here. Reading the whole run saves a copy.
      const problems = parsed.error.issues.map(({ path, message }) => `${path.join('.')}: ${message}`);
      db.notify({ kind: 'parked', table: 'runs', key: row.id, reason: problems.join('; ') });
    }
    return {
      id: runIdSchema.parse(row.id),
      clusterId: clusterIdSchema.parse(row.clusterId),
      operation: row.operation,
      status: row.status,
      startedAt: row.startedAt,
      finishedAt: row.finishedAt,
      owner: parseOwner(row.owner),
      parsed: parsed.data ?? null,
    };
  });
}

/**
 * Reads neither plans nor step output, and merges identical steps, because a cluster of 2,000 nodes has 26,000 of them. Runs with
 * an unreadable row are omitted; the problem is reported when the run is opened.
 */
export function pastRuns({ orm }: MusterDatabase, request: PastRunsRequest): readonly PastRun[] {
  const { operation, clusterIds, limit } = request;
  const found = orm
    .select({ id: runs.id, startedAt: runs.startedAt, finishedAt: runs.finishedAt })
    .from(runs)
    .where(
      and(
        eq(runs.status, 'done'),
        eq(runs.operation, operation),
        inArray(runs.clusterId, [...clusterIds]),
        // A change to a running cluster says nothing about how long the next run takes.
        sql`json_extract(${runs.plan}, '$.changes') IS NULL`,
      ),
    )
    .orderBy(newestFirst)
    .limit(limit)
    .all();
  return found.flatMap(({ id, ...run }): readonly PastRun[] => {
    const { phaseId, status, startedAt, finishedAt } = runPhases;
    const phases = phasesSchema.safeParse(
      orm
        .select({ phaseId, status, startedAt, finishedAt })
        .from(runPhases)
        .where(eq(runPhases.runId, id))
        .all(),
    );
    const steps = stepsSchema.safeParse(
      orm
        .selectDistinct({ phaseId: runSteps.phaseId, status: runSteps.status, attempt: runSteps.attempt })
        .from(runSteps)
        .where(eq(runSteps.runId, id))
        .all(),
    );
    return phases.success && steps.success ? [{ run, phases: phases.data, steps: steps.data }] : [];
  });
}
