import { createStore, type StoreApi } from 'zustand/vanilla';
import { MusterError } from '../../../shared/model/error.ts';
import type { RunId } from '../../../shared/model/ids.ts';
import { isBusy } from '../../../shared/model/run.ts';
import { operationInfo } from '../../../shared/operations/index.ts';
import { type Client, isConnectionLost, type OpenStream } from '../../api/client.ts';
import type { Connection } from '../../api/connection.ts';
import { disconnected, type Later, type Live, loadedLive, notLoaded, retryLater } from './live.ts';
import { applyRunUpdate, type RunView, runViewOf } from './run-projection.ts';

export type RunStore = StoreApi<Live<RunView>>;

export interface FollowedRun {
  readonly store: RunStore;
  stop(): void;
}

/** Follows a run until `stop` is called. Loads a new snapshot after a gap in the events or a reconnect. */
export function followRun(
  connection: Connection,
  runId: RunId,
  nowMs: () => number,
  later: Later = retryLater,
): FollowedRun {
  const store: RunStore = createStore<Live<RunView>>(() => notLoaded());
  let stopped = false;
  let open: OpenStream | null = null;

  const start = async (client: Client) => {
    try {
      const snapshot = await client.call('runs.snapshot', { runId });
      if (stopped) return;
      store.setState(loadedLive(runViewOf(snapshot), snapshot.takenAt, nowMs()));
      open = client.stream(
        'runs.follow',
        { runId, afterSequence: snapshot.lastSequence },
        {
          onItem: (update) => {
            const { known } = store.getState();
            const next = known === null ? null : applyRunUpdate(known, update);
            if (next !== null && !isResumed(known, next) && !hasNewResults(known, next))
              return store.setState({ known: next, updatedAtMs: nowMs() });
            open?.close();
            void start(client);
          },
          onEnd: (error) => {
            store.setState((live) => disconnected(live, error));
            if (error !== null) later(() => retry(client));
          },
        },
      );
    } catch (error) {
      store.setState((live) => disconnected(live, error));
      if (!isFinal(error)) later(() => retry(client));
    }
  };
  /** A reconnect restarts the stream automatically. A stream that failed on a working connection needs this retry. */
  const retry = (client: Client) => {
    const state = connection.state();
    if (!stopped && state.status === 'open' && state.client === client) void start(client);
  };
  const onState = () => {
    const state = connection.state();
    if (state.status === 'open') void start(state.client);
    else store.setState((live) => ({ ...live, connected: false }));
  };
  const unlisten = connection.onDidChange(onState);
  onState();
  return {
    store,
    stop: () => {
      stopped = true;
      unlisten();
      open?.close();
    },
  };
}

/** A resume can skip phases and edit timeouts, and no event has the changed plan. */
function isResumed(before: RunView | null, after: RunView): boolean {
  return before !== null && !isBusy(before.snapshot.run) && after.snapshot.run.status === 'running';
}

/** No event has the evidence of a step. */
function hasNewResults(before: RunView | null, { snapshot: { run } }: RunView): boolean {
  const isComplete = run.status === 'done' || run.status === 'unchanged';
  return (
    isComplete &&
    before?.snapshot.run.status !== run.status &&
    operationInfo(run.operation).resultPhases !== undefined
  );
}

/** Retrying does not help for a missing run, and a reconnect restarts the stream anyway. */
function isFinal(error: unknown): boolean {
  return isConnectionLost(error) || (error instanceof MusterError && error.code === 'not-found');
}
