import type { WireError } from '../../shared/model/error.ts';
import type { RunEvent, RunEventBody } from '../../shared/model/event.ts';
import type { ClusterId, RunId, StepId } from '../../shared/model/ids.ts';
import type {
  BusyRunStatus,
  PhaseStatus,
  RestingRunStatus,
  Run,
  RunPhase,
  RunStep,
  SavedStep,
  StepBefore,
} from '../../shared/model/run.ts';
import type { OperationId } from '../../shared/operations/index.ts';

/** The next status of a step, with the data that belongs to it. */
export type StepChange =
  /** `before` is the state before the first attempt. When it is null or absent, the saved one stays. */
  | { readonly status: 'running' | 'rolling-back'; readonly before?: StepBefore | null }
  /** During a rollback the status stays `rolling-back`. */
  | { readonly status: 'waiting'; readonly waitingFor: string; readonly lastReason: string }
  | { readonly status: 'done' | 'unchanged' | 'skipped' | 'rolled-back'; readonly output: string | null }
  /** `failed` does not replace the result of a rollback; the error becomes a log line then. */
  | { readonly status: 'failed' | 'interrupted' | 'rollback-failed'; readonly error: WireError };

/** A run as far as its row can be read. */
export interface RecordedRun {
  readonly id: RunId;
  readonly clusterId: ClusterId;
  /** As it stands in the row; of a later version it may be a word that this one does not know. */
  readonly operation: string;
  readonly status: string;
  readonly startedAt: string;
  readonly finishedAt: string | null;
  /** Null where it cannot be read; then `reason` says why. */
  readonly run: Run | null;
  readonly reason: string | null;
}

/** Which runs are asked for their times. */
export interface PastRunsRequest {
  readonly operation: OperationId;
  readonly clusterIds: readonly ClusterId[];
  readonly limit: number;
}

/** The times of a run that came to its end. */
export interface PastRun {
  readonly run: Pick<Run, 'startedAt' | 'finishedAt'>;
  readonly phases: readonly Pick<RunPhase, 'phaseId' | 'status' | 'startedAt' | 'finishedAt'>[];
  /** Steps that went alike stand here once. */
  readonly steps: readonly Pick<RunStep, 'phaseId' | 'status' | 'attempt'>[];
}

/** A run as a list has it: neither its plan nor the process that owns it. */
export type ListedRun = Omit<Run, 'plan' | 'owner'> & { readonly clusterName: string };

/** The newest runs, newest first. */
export interface ListedRuns {
  readonly runs: readonly ListedRun[];
  /** Whether there are older ones. */
  readonly more: boolean;
}

/** How a run stands, whatever else of its row can be read. */
export interface RunStanding {
  readonly status: string;
  /** Null for an owner that cannot be read. */
  readonly owner: Run['owner'] | null;
}

/** What can be said of the process that has a run: on another machine it cannot be looked at. */
export type OwnerState = 'alive' | 'gone' | 'elsewhere';

/**
 * The journal of runs. Each write is one transaction that is on disk when it returns. A row and its event are saved together, so a reader
 * never sees one without the other. Only a run in progress can be changed; otherwise writes throw MusterError `run-locked`.
 */
export interface Journal {
  /** Saves a new run with all phases and steps as `pending`. @throws MusterError `run-locked` while another run has the cluster. */
  begin(run: Run): void;
  /**
   * Makes this process the owner of a run, to resume it (`running`) or to roll it back.
   * @param mayCreateCluster whether the user has typed the cluster's name to create it; saved in the plan.
   * @throws MusterError `run-mismatch` if there is nothing left to do; `run-locked` while another run has the cluster.
   */
  claim(runId: RunId, status: BusyRunStatus, owner: Run['owner'], mayCreateCluster?: boolean): void;
  /** `running` counts an attempt. */
  setStep(runId: RunId, stepId: StepId, change: StepChange): void;
  setPhase(runId: RunId, phaseId: string, status: PhaseStatus): void;
  finishRun(runId: RunId, status: RestingRunStatus, error: WireError | null): void;
  /** Ends the runs whose process has died: `running` becomes `interrupted`, and `rolling-back` becomes `needs-attention`. @returns those runs. */
  reap(isAlive: (owner: Run['owner'], runId: RunId) => boolean): readonly Run[];
  /** For events without a row of their own: log lines, findings, node statuses. */
  append(runId: RunId, bodies: readonly RunEventBody[]): void;

  run(runId: RunId): Run | null;
  /** Newest first, as they began: the laptop's clock may have gone back in between. Runs that cannot be read are missing. */
  runsOf(clusterId: ClusterId | null): readonly Run[];
  /** The run of a cluster that is under way, an older one too, else its newest; null where none can be read. Quick also where there are many. */
  currentRun(clusterId: ClusterId): Run | null;
  /** The newest runs for a list; quick whatever the size of their plans. Those that cannot be read are missing, and count towards the limit. */
  listed(clusterId: ClusterId | null, limit: number): ListedRuns;
  /** The times of runs that came to their end, newest first; quick whatever the size of their plans. */
  pastRuns(request: PastRunsRequest): readonly PastRun[];
  /** The same as `runsOf`, with the runs that cannot be read in their places. */
  history(clusterId: ClusterId | null): readonly RecordedRun[];
  /** How a run stands, from two columns of its row; null where there is no such run. */
  standing(runId: RunId): RunStanding | null;
  /** How every run of a cluster stands, from one column: also those that cannot be read are in it. */
  standings(clusterId: ClusterId): readonly string[];
  /** Rows of the phases and steps of a run that cannot be read, and are missing from `phases` and `steps`: where and why. */
  unreadableRows(runId: RunId): readonly string[];
  phases(runId: RunId): readonly RunPhase[];
  steps(runId: RunId): readonly SavedStep[];
  /** Events after `afterSequence`, oldest first, at most `limit`. */
  events(runId: RunId, afterSequence: number, limit: number): readonly RunEvent[];
  /** Number of the newest event of a run; 0 where there is none. */
  lastSequence(runId: RunId): number;
  /** Called after each commit with what was written. @returns how to stop listening. */
  onDidAppend(listener: (events: readonly RunEvent[]) => void): () => void;
}
