import type { ClusterId } from '../../../shared/model/ids.ts';
import type { Run } from '../../../shared/model/run.ts';
import type { OperationId } from '../../../shared/operations/index.ts';
import type { AppDeps } from '../deps.ts';
import { readLog } from './read-log.ts';
import { loadRun } from './run-history.ts';

type StatisticsDeps = Pick<AppDeps, 'journal'>;

/** Only the newest runs count, because all their events are read. */
const MAX_RUNS = 200;

export interface PhaseStatistics {
  readonly phaseId: string;
  /** Includes failures that were resumed or rolled back. */
  readonly failures: number;
  readonly lastError: string | null;
  /** Of the attempts that completed the phase and had work to do. Null if there was none. */
  readonly medianMs: number | null;
  readonly longestMs: number | null;
  /** In the newest plan that has the phase. */
  readonly timeoutMs: number;
}

export interface OperationStatistics {
  readonly operation: OperationId;
  /** Those that succeeded or had a failure. A run that was only paused, cancelled or interrupted does not count. */
  readonly runs: number;
  /** Includes runs that were rolled back after they had succeeded. */
  readonly succeeded: number;
  readonly succeededFirstTime: number;
  /** The most failures first, then in the order of the plan. */
  readonly phases: readonly PhaseStatistics[];
}

interface Attempt {
  readonly phaseId: string;
  readonly ms: number;
  /** Null if it completed the phase. */
  readonly error: string | null;
}

interface Measured {
  readonly run: Run;
  readonly hasSucceeded: boolean;
  readonly attempts: readonly Attempt[];
}

/** Summarizes the newest runs of one cluster or of all clusters, by operation. Unreadable runs are omitted. */
export function runStatistics(
  deps: StatisticsDeps,
  clusterId: ClusterId | null,
): readonly OperationStatistics[] {
  const measured = deps.journal
    .headers({ clusterId, limit: MAX_RUNS })
    .flatMap((header) => loadRun(deps, header).run ?? [])
    .map((run) => measure(deps, run))
    .filter((one) => one.hasSucceeded || hasFailure(one));
  return [...Map.groupBy(measured, ({ run }) => run.operation)].map(([operation, runs]) => {
    const succeeded = runs.filter(({ hasSucceeded }) => hasSucceeded);
    return {
      operation,
      runs: runs.length,
      succeeded: succeeded.length,
      succeededFirstTime: succeeded.filter((one) => !hasFailure(one)).length,
      phases: phasesOf(runs),
    };
  });
}

function hasFailure({ attempts }: Measured): boolean {
  return attempts.some(({ error }) => error !== null);
}

/** Uses the events, because a resume or a rollback overwrites the status and times of a phase. */
function measure(deps: StatisticsDeps, run: Run): Measured {
  const attempts: Attempt[] = [];
  let hasSucceeded = false;
  let open: { readonly startedAt: number; hasWork: boolean } | null = null;
  let failed: Omit<Attempt, 'error'> | null = null;
  readLog(deps, { runId: run.id, after: 0 }, ({ at, body }) => {
    if (body.type === 'run') {
      hasSucceeded ||= body.status === 'done' || body.status === 'unchanged';
      // Only the end of the run tells a failure from a cancellation.
      if (failed !== null && body.status === 'stopped')
        attempts.push({ ...failed, error: body.error?.message ?? '' });
      failed = null;
    } else if (body.type === 'step' && open !== null) open.hasWork ||= body.status === 'done';
    else if (body.type === 'phase') onPhase(body, Date.parse(at));
  });
  return { run, hasSucceeded, attempts };

  function onPhase({ phaseId, status }: { phaseId: string; status: string }, now: number): void {
    const ms = Math.max(0, now - (open?.startedAt ?? now));
    if (open !== null && status === 'failed') failed = { phaseId, ms };
    if (open?.hasWork === true && status === 'done') attempts.push({ phaseId, ms, error: null });
    open = status === 'running' ? { startedAt: now, hasWork: false } : null;
  }
}

/** @param runs newest first. */
function phasesOf(runs: readonly Measured[]): readonly PhaseStatistics[] {
  const planned = Map.groupBy(
    runs.flatMap(({ run }) => run.plan.phases),
    ({ id }) => id,
  );
  const attempts = runs.flatMap((one) => one.attempts.toReversed());
  const phases = [...planned].flatMap(([phaseId, [newest]]) => {
    const own = attempts.filter((attempt) => attempt.phaseId === phaseId);
    if (own.length === 0 || newest === undefined) return [];
    const errors = own.flatMap(({ error }) => error ?? []);
    const times = own.flatMap(({ error, ms }) => (error === null ? [ms] : [])).toSorted((a, b) => a - b);
    return {
      phaseId,
      failures: errors.length,
      lastError: errors[0] ?? null,
      medianMs: medianOf(times),
      longestMs: times.at(-1) ?? null,
      timeoutMs: newest.deadlineMs,
    };
  });
  return phases.toSorted((one, other) => other.failures - one.failures);
}

function medianOf(sorted: readonly number[]): number | null {
  const middle = (sorted.length - 1) / 2;
  const [low, high] = [sorted[Math.floor(middle)], sorted[Math.ceil(middle)]];
  return low === undefined || high === undefined ? null : (low + high) / 2;
}
