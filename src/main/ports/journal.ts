import type { WireError } from '../../shared/model/error.ts';
import type { RunEvent, RunEventBody } from '../../shared/model/event.ts';
import type { ClusterId, RunId, StepId } from '../../shared/model/ids.ts';
import type {
  BusyRunStatus,
  IdleRunStatus,
  PhaseStatus,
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

export interface RunFilter {
  /** Null or absent for all clusters. */
  readonly clusterId?: ClusterId | null;
  readonly runId?: RunId;
  readonly limit?: number;
}

/** A run without its plan. Every row has a header, even if it is damaged. */
export interface SavedRunHeader {
  readonly id: RunId;
  readonly clusterId: ClusterId;
  /** The operation and the status are not validated: a newer version may have saved values that this one does not know. */
  readonly operation: string;
  readonly status: string;
  readonly startedAt: string;
  readonly finishedAt: string | null;
  /** Null if it cannot be read. */
  readonly owner: Run['owner'] | null;
  /** The validated fields, for lists. Null if one of them cannot be read. */
  readonly parsed: (Omit<Run, 'plan' | 'owner'> & { readonly clusterName: string }) | null;
}

export interface PastRunsRequest {
  readonly operation: OperationId;
  readonly clusterIds: readonly ClusterId[];
  readonly limit: number;
}

/** The timestamps of a completed run. */
export interface PastRun {
  readonly run: Pick<Run, 'startedAt' | 'finishedAt'>;
  readonly phases: readonly Pick<RunPhase, 'phaseId' | 'status' | 'startedAt' | 'finishedAt'>[];
  /** Steps with identical values appear once. */
  readonly steps: readonly Pick<RunStep, 'phaseId' | 'status' | 'attempt'>[];
}

/** The process that owns a run. One on another machine (`elsewhere`) cannot be checked. */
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
   * @param plan replaces the saved one, if the user has changed its options for a resume. It must have the same steps.
   * @throws MusterError `run-mismatch` if there is nothing left to do; `run-locked` while another run has the cluster.
   */
  claim(runId: RunId, status: BusyRunStatus, owner: Run['owner'], plan?: Run['plan']): void;
  /** `running` counts an attempt. */
  setStep(runId: RunId, stepId: StepId, change: StepChange): void;
  setPhase(runId: RunId, phaseId: string, status: PhaseStatus): void;
  finishRun(runId: RunId, status: IdleRunStatus, error: WireError | null): void;
  /** Ends the runs whose process has died: `running` becomes `interrupted`, and `rolling-back` becomes `needs-attention`. @returns those runs. */
  reap(isAlive: (owner: Run['owner'], runId: RunId) => boolean): readonly Run[];
  /** For events without a row of their own: log lines, findings, node statuses. */
  append(runId: RunId, bodies: readonly RunEventBody[]): void;

  /** @throws UnreadableRowError if the row is damaged. */
  run(runId: RunId): Run | null;
  /** Newest first by insertion order, because the laptop's clock may have been set back. Unreadable runs are omitted. */
  runsOf(clusterId: ClusterId | null): readonly Run[];
  /** The run in progress, or else the newest readable one. Fast even if the cluster has many runs. */
  currentRun(clusterId: ClusterId): Run | null;
  /** Newest first, including runs that cannot be read. Fast, because plans are not read. */
  headers(filter?: RunFilter): readonly SavedRunHeader[];
  /** The timestamps of completed runs, newest first, without those that changed a running cluster. */
  pastRuns(request: PastRunsRequest): readonly PastRun[];
  /** One line for each damaged row that `phases` and `steps` leave out. */
  unreadableRows(runId: RunId): readonly string[];
  phases(runId: RunId): readonly RunPhase[];
  steps(runId: RunId): readonly SavedStep[];
  /** Events after `afterSequence`, oldest first, at most `limit`. */
  events(runId: RunId, afterSequence: number, limit: number): readonly RunEvent[];
  /** The sequence number of the newest event, or 0. */
  lastSequence(runId: RunId): number;
  /** Calls the listener after each commit. @returns a function that unsubscribes. */
  onDidAppend(listener: (events: readonly RunEvent[]) => void): () => void;
}
