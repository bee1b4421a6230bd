import type { RunDurations } from '../../../shared/contract/runs.ts';
import { MusterError, UnreadableRowError, type WireError } from '../../../shared/model/error.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import type { ClusterId, NodeId, RunId } from '../../../shared/model/ids.ts';
import {
  isBusy,
  type PhaseStatus,
  type Run,
  type RunPhase,
  type RunStatus,
  type RunStep,
  type StepStatus,
} from '../../../shared/model/run.ts';
import type { OperationId } from '../../../shared/operations/index.ts';
import type { OwnerState, PastRun, SavedRunHeader } from '../../ports/journal.ts';
import type { AppDeps } from '../deps.ts';
import { clusterById } from '../sites/sites.ts';

type HistoryDeps = Pick<AppDeps, 'journal' | 'stores' | 'ownerState'>;

/** A run in a list, even if its row is partly unreadable. */
export interface RunSummary {
  readonly id: RunId;
  readonly clusterName: string;
  readonly operation: string;
  /** The effective status. A run whose process is gone is not in progress, even if a full disk prevented saving that. */
  readonly status: string;
  /** The state of the process that owns the run; null unless the run is saved as in progress. */
  readonly owner: OwnerState | null;
  readonly startedAt: string;
  readonly finishedAt: string | null;
  /** Never negative; null while the run is in progress. */
  readonly tookMs: number | null;
  /** The title of the failed, current or next phase; null if there is none. */
  readonly stoppedAt: string | null;
  readonly error: WireError | null;
  /** Why the row cannot be read; null if it can. */
  readonly unreadable: string | null;
}

export interface TimelineStep {
  readonly stepId: string;
  /** Hostname; null for a step on the cluster. */
  readonly node: string | null;
  readonly title: string;
  readonly status: StepStatus;
  readonly attempt: number;
  readonly tookMs: number | null;
  /** Null if no rollback was attempted. */
  readonly undoTookMs: number | null;
  readonly waitingFor: string | null;
  readonly lastReason: string | null;
  readonly error: WireError | null;
}

export interface TimelinePhase {
  readonly phaseId: string;
  readonly title: string;
  readonly status: PhaseStatus;
  /** Null for a rolled-back phase, because its times also span all later phases. */
  readonly tookMs: number | null;
  /** The user's reason for skipping the phase. */
  readonly skip: string | null;
  readonly steps: readonly TimelineStep[];
}

export interface Timeline {
  readonly run: RunSummary;
  /** Null if it cannot be read. */
  readonly startedBy: Run['owner'] | null;
  readonly phases: readonly TimelinePhase[];
  /** The location of each unreadable row, and the reason. These rows are missing from `phases`. */
  readonly unreadable: readonly string[];
}

/** The runs of one cluster or of all clusters, newest first. */
export function runHistory(
  deps: HistoryDeps,
  clusterId: ClusterId | null,
  limit: number,
): readonly RunSummary[] {
  return deps.journal.headers({ clusterId, limit }).map((header) => summaryOf(deps, loadRun(deps, header)));
}

/** A run with its plan, if its row can be read. */
export interface LoadedRun extends SavedRunHeader {
  /** Null if the row cannot be read; `reason` says why. */
  readonly run: Run | null;
  readonly reason: string | null;
}

export function loadRun({ journal }: Pick<AppDeps, 'journal'>, header: SavedRunHeader): LoadedRun {
  try {
    return { ...header, run: journal.run(header.id), reason: null };
  } catch (error) {
    if (error instanceof UnreadableRowError) return { ...header, run: null, reason: error.reason };
    throw error;
  }
}

/**
 * Finds a run by its id. A cluster name gives that cluster's newest run, and null gives the newest of all.
 * @throws MusterError `not-found`.
 */
export function runNamed({ journal, stores }: HistoryDeps, name: string | null): LoadedRun {
  const all = journal.headers();
  const cluster = stores.clusters.list().find((candidate) => candidate.name === name);
  const matches = ({ id, clusterId }: SavedRunHeader) =>
    name === null || id === name || clusterId === cluster?.id;
  const found = all.find(matches);
  if (found !== undefined) return loadRun({ journal }, found);
  if (all.length === 0) {
    throw new MusterError('not-found', 'There are no runs in the database yet.', {
      fix: [commandStep('To install a cluster from a site file', 'up', 'site.yaml')],
    });
  }
  const message =
    cluster === undefined
      ? `There is no run or cluster named "${name}".`
      : `Cluster ${cluster.name} has no runs yet.`;
  throw new MusterError('not-found', message, { fix: [commandStep('To list all runs', 'runs')] });
}

export function runTimeline(deps: HistoryDeps, saved: LoadedRun): Timeline {
  const { journal, stores } = deps;
  const { id } = saved;
  const planned = new Map((saved.run?.plan.phases ?? []).map((phase) => [phase.id, phase]));
  const steps = Map.groupBy(journal.steps(id), ({ phaseId }) => phaseId);
  const phases = journal.phases(id).map((phase): TimelinePhase => {
    const plan = planned.get(phase.phaseId);
    return {
      phaseId: phase.phaseId,
      title: plan?.title ?? phase.phaseId,
      status: phase.status,
      tookMs: isRolledBack(phase) ? null : elapsedMs(phase.startedAt, phase.finishedAt),
      skip: plan?.skip ?? null,
      steps: (steps.get(phase.phaseId) ?? []).map((step) => timelineStep(step, hostnameOf(stores))),
    };
  });
  return {
    run: summaryOf(deps, saved),
    startedBy: saved.owner,
    phases,
    unreadable: journal.unreadableRows(id),
  };
}

function timelineStep(step: RunStep, hostname: (id: NodeId) => string): TimelineStep {
  const { stepId, nodeId, title, status, attempt, waitingFor, lastReason, error } = step;
  return {
    stepId,
    node: nodeId === null ? null : hostname(nodeId),
    title,
    status,
    attempt,
    tookMs: elapsedMs(step.startedAt, step.finishedAt),
    undoTookMs: elapsedMs(step.undoStartedAt, step.undoFinishedAt),
    waitingFor,
    lastReason,
    error,
  };
}

/** Returns a cached hostname lookup. It falls back to the id if the node is deleted or unreadable. */
export function hostnameOf(stores: Pick<AppDeps['stores'], 'nodes'>): (id: NodeId) => string {
  const names = new Map<NodeId, string>();
  const lookUp = (id: NodeId) => {
    try {
      return stores.nodes.byId(id)?.hostname ?? id;
    } catch {
      // The history must be readable even if this row is not. `db verify` reports the row.
      return id;
    }
  };
  return (id) => {
    const name = names.get(id) ?? lookUp(id);
    names.set(id, name);
    return name;
  };
}

function summaryOf(deps: HistoryDeps, saved: LoadedRun): RunSummary {
  const { journal, stores } = deps;
  const { id, clusterId, operation, status, startedAt, finishedAt, run, reason } = saved;
  const owner = isBusy(saved) ? ownerOf(deps, saved) : null;
  return {
    id,
    clusterName: run?.plan.clusterName ?? nameOf(stores, clusterId),
    operation,
    status: owner === 'gone' ? statusWithoutOwner(status) : status,
    owner,
    startedAt,
    finishedAt,
    tookMs: elapsedMs(startedAt, finishedAt),
    stoppedAt: currentPhaseTitle(journal.phases(id), run),
    error: run?.error ?? null,
    unreadable: reason,
  };
}

function ownerOf({ ownerState }: HistoryDeps, { owner }: SavedRunHeader): OwnerState {
  return owner === null ? 'gone' : ownerState(owner);
}

/** The status that the next writing process will give a run whose process is gone. */
function statusWithoutOwner(status: string): RunStatus {
  return status === 'rolling-back' ? 'needs-attention' : 'interrupted';
}

function nameOf(stores: HistoryDeps['stores'], clusterId: ClusterId): string {
  try {
    return stores.clusters.byId(clusterId)?.name ?? clusterId;
  } catch {
    // The history must be readable even if this row is not. `db verify` reports the row.
    return clusterId;
  }
}

/** The title of the failed, current or next phase. */
function currentPhaseTitle(phases: readonly RunPhase[], run: Run | null): string | null {
  const at =
    phases.find(({ status }) => status === 'failed' || status === 'running' || status === 'rolling-back') ??
    phases.find(({ status }) => status === 'pending');
  if (at === undefined) return null;
  return run?.plan.phases.find(({ id }) => id === at.phaseId)?.title ?? at.phaseId;
}

function isRolledBack({ status }: { readonly status: PhaseStatus }): boolean {
  return status === 'rolling-back' || status === 'rolled-back';
}

/** Milliseconds between two timestamps: 0 if the clock went back, null if one is missing. */
function elapsedMs(startedAt: string | null, finishedAt: string | null): number | null {
  const ms = Date.parse(finishedAt ?? '') - Date.parse(startedAt ?? '');
  return Number.isNaN(ms) ? null : Math.max(0, ms);
}

/** Only the newest runs count, because older hosts and bundles predict less. */
const MAX_MEASURED_RUNS = 20;

/**
 * Durations of earlier successful runs of an operation, on clusters with the same distribution.
 * @throws MusterError `not-found`.
 */
export function runDurations(
  { journal, stores }: Pick<AppDeps, 'journal' | 'stores'>,
  clusterId: ClusterId,
  operation: OperationId,
): RunDurations {
  const { distribution } = clusterById({ stores }, clusterId);
  const clusterIds = stores.clusters
    .list()
    .flatMap((cluster) => (cluster.distribution === distribution ? [cluster.id] : []));
  return durationsOf(journal.pastRuns({ operation, clusterIds, limit: MAX_MEASURED_RUNS }));
}

/** The shortest and longest duration of whole runs, and of each phase that changed something on its first attempt. */
export function durationsOf(past: readonly PastRun[]): RunDurations {
  const phases = new Map<string, number[]>();
  for (const { phases: rows, steps } of past) {
    for (const { phaseId, status, startedAt, finishedAt } of rows) {
      const own = steps.filter((step) => step.phaseId === phaseId);
      const ms = elapsedMs(startedAt, finishedAt);
      if (status !== 'done' || ms === null || !own.some((step) => step.status === 'done')) continue;
      // The duration of a retried phase includes the time until the user resumed it.
      if (own.some(({ attempt }) => attempt > 1)) continue;
      phases.set(phaseId, [...(phases.get(phaseId) ?? []), ms]);
    }
  }
  const totals = past
    .filter(({ steps }) => steps.every(({ attempt }) => attempt < 2))
    .flatMap(({ run }) => elapsedMs(run.startedAt, run.finishedAt) ?? []);
  return {
    runs: past.length,
    total: rangeOf(totals),
    phases: [...phases].flatMap(([phaseId, all]) => {
      const range = rangeOf(all);
      return range === null ? [] : [{ phaseId, ...range }];
    }),
  };
}

function rangeOf(all: readonly number[]): { readonly minMs: number; readonly maxMs: number } | null {
  return all.length === 0 ? null : { minMs: Math.min(...all), maxMs: Math.max(...all) };
}
