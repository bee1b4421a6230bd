import { MusterError } from '../../../shared/model/error.ts';
import type { RunId, StepId } from '../../../shared/model/ids.ts';
import type { CancelMode } from '../../../shared/model/run.ts';
import { PauseRequest } from '../../orchestrator/engine/pause.ts';
import { type CallContext, cancelledError, rootContext, ShutdownError } from '../../platform/call-context.ts';
import type { AppDeps } from '../deps.ts';
import { type ResumeRequest, readResume, resumeRun } from './resume.ts';
import { type RollbackRequest, readRollback, requireShownSteps, startRollback } from './rollback.ts';
import { checkTypedName, type StartedRun, type StartRequest, startRun } from './runs.ts';

/** The runs of this process. A run continues when the front end that started it disconnects. */
export interface ActiveRuns {
  /** Resolves when the run is saved in the journal. */
  start(ctx: CallContext, request: StartRequest): Promise<RunId>;
  /**
   * Resolves when this process owns the run.
   * @throws the errors of {@link readResume} and {@link resumeRun}.
   */
  resume(ctx: CallContext, request: ConfirmedResume): Promise<RunId>;
  /**
   * Starts a confirmed rollback. Resolves when the evidence is saved, just before the first step is rolled back.
   * @throws the errors of {@link readRollback}, {@link requireShownSteps} and {@link startRollback}. Nothing has been rolled back
   * then.
   */
  rollback(ctx: CallContext, request: ConfirmedRollback): Promise<RunId>;
  /**
   * Stops a run: `soon` after the steps in progress, `now` immediately. `pause` is like `soon`, but leaves the run paused.
   * @throws MusterError `not-found` if this process does not own the run.
   */
  cancel(runId: RunId, mode: CancelMode): void;
  /** Stops all runs and waits until their results are in the journal. */
  close(): Promise<void>;
}

/** `typedName` is the cluster name that the user typed. It is required if the run deletes the cluster. */
export interface ConfirmedResume extends ResumeRequest {
  readonly typedName: string;
}

/** A rollback, with the steps that were shown and the cluster name that the user typed. */
export interface ConfirmedRollback extends RollbackRequest {
  readonly steps: readonly StepId[];
  readonly typedName: string;
  /** Names of unreachable hosts to skip. */
  readonly without: readonly string[];
}

type Startable = Pick<StartedRun, 'runId'> & { readonly finished: Promise<unknown> };

/** The delay between attempts to save that a run has ended. */
const RETRY_AFTER_MS = 5000;

/** Wraps an error that the caller of `rollback` already receives, so that it is not also emitted as a warning. */
class RollbackNotStartedError extends Error {
  constructor(cause: unknown) {
    super('The rollback did not start.', { cause });
  }
}

interface ActiveRun {
  readonly soon: AbortController;
  readonly now: AbortController;
  readonly ended: Promise<void>;
}

export function createActiveRuns(deps: AppDeps): ActiveRuns {
  const { active, keep: track, close } = createRunTracker(deps);
  return {
    start: async (_ctx, request) => (await track((ctx) => startRun(ctx, deps, request))).runId,
    resume: async (_ctx, request) => {
      const { runId } = await track(async (ctx) => {
        const offer = await readResume(ctx, deps, request);
        if (offer.uninstalls !== null) checkTypedName(offer.run.plan.clusterName, request.typedName);
        return resumeRun(ctx, deps, offer);
      });
      return runId;
    },
    rollback: async (_ctx, request) => {
      const { runId, started } = await track(async (ctx) => {
        const offer = readRollback(deps, request);
        requireShownSteps(offer, request.steps);
        if (offer.touchesHosts) checkTypedName(offer.plan.clusterName, request.typedName);
        const rollback = await startRollback(ctx, deps, offer, request.without);
        return {
          ...rollback,
          finished: rollback.started.then(
            () => rollback.finished,
            (error: unknown) => {
              throw new RollbackNotStartedError(error);
            },
          ),
        };
      });
      await started;
      return runId;
    },
    cancel: (runId, mode) => {
      const run = active.get(runId);
      if (run === undefined) {
        throw new MusterError(
          'not-found',
          `Run ${runId} is not in progress in this Muster process, so there is nothing to stop.`,
        );
      }
      const { reason } = run.soon.signal;
      if (mode !== 'pause' && reason instanceof PauseRequest) reason.withdraw();
      run.soon.abort(mode === 'pause' ? new PauseRequest() : cancelledError());
      if (mode === 'now') run.now.abort(cancelledError());
    },
    close,
  };
}

/** Tracks each run until its result is in the journal. */
function createRunTracker(deps: Pick<AppDeps, 'journal' | 'clock'>) {
  const active = new Map<RunId, ActiveRun>();
  const closing = new AbortController();
  /**
   * Marks a run whose result could not be saved as interrupted, so that it can be resumed. Retries until the journal is writable,
   * and gives up if the run was started again in the meantime.
   */
  const markInterrupted = async (runId: RunId, isLatest: () => boolean): Promise<void> => {
    while (!closing.signal.aborted && isLatest()) {
      try {
        deps.journal.reap((_owner, id) => id !== runId);
        return;
      } catch {
        // The cause was reported when saving first failed. If the app closes first, the next process marks the run.
        await deps.clock.sleep(RETRY_AFTER_MS, closing.signal).catch(() => undefined);
      }
    }
  };
  const track = async <S extends Startable>(start: (ctx: CallContext) => Promise<S>): Promise<S> => {
    const [soon, now] = [new AbortController(), new AbortController()];
    const ctx = rootContext({ signal: now.signal, stopSoon: soon.signal, clock: deps.clock });
    const started = await start(ctx);
    const { runId, finished } = started;
    const ended = finished.then(
      () => undefined,
      (error: unknown) => {
        if (!(error instanceof RollbackNotStartedError)) warn(error);
        return markInterrupted(runId, isLatest);
      },
    );
    const run: ActiveRun = { soon, now, ended };
    const isLatest = () => active.get(runId) === run;
    active.set(runId, run);
    void ended.then(() => isLatest() && active.delete(runId));
    return started;
  };
  const close = async (): Promise<void> => {
    closing.abort(new ShutdownError());
    for (const { now } of active.values()) now.abort(new ShutdownError());
    await Promise.allSettled([...active.values()].map(({ ended }) => ended));
  };
  return { active, keep: track, close };
}

/** The caller may be gone. A result that could not be saved must neither crash the process nor go unnoticed. */
function warn(error: unknown): void {
  process.emitWarning(error instanceof Error ? error : String(error));
}
