import type { RunEvent } from '../../../shared/model/event.ts';
import type { RunId } from '../../../shared/model/ids.ts';
import { isBusy } from '../../../shared/model/run.ts';
import type { CallContext } from '../../platform/call-context.ts';
import type { AppDeps } from '../deps.ts';

const BATCH_SIZE = 500;
/** Changes made by another process can only be found by polling. */
const POLL_MS = 250;

type LogDeps = Pick<AppDeps, 'journal' | 'ownerState'>;

/** `at-rest`: the run ended or paused. `owner-gone`: its process exited without saving a result. */
export type FollowEnd = 'at-rest' | 'owner-gone';

/**
 * Emits the saved events of a run.
 * @returns the sequence number of the last event.
 */
export function readLog(
  { journal }: Pick<LogDeps, 'journal'>,
  from: { readonly runId: RunId; readonly after: number },
  onEvent: (event: RunEvent) => void,
): number {
  let last = from.after;
  for (;;) {
    const events = journal.events(from.runId, last, BATCH_SIZE);
    for (const event of events) onEvent(event);
    last = events.at(-1)?.sequence ?? last;
    if (events.length < BATCH_SIZE) return last;
  }
}

/**
 * Emits all events of a run, then polls for new ones while the run is in progress in any process.
 * @throws the signal's reason when aborted.
 */
export async function followLog(
  ctx: CallContext,
  deps: LogDeps,
  runId: RunId,
  onEvent: (event: RunEvent) => void,
): Promise<FollowEnd> {
  let last = readLog(deps, { runId, after: 0 }, onEvent);
  for (;;) {
    const state = stateOf(deps, runId);
    await ctx.clock.sleep(POLL_MS, ctx.signal);
    // Read after the state and a pause, to include log lines that were still buffered when the run ended.
    last = readLog(deps, { runId, after: last }, onEvent);
    if (state !== 'in-progress' && stateOf(deps, runId) === state) return state;
  }
}

function stateOf({ journal, ownerState }: LogDeps, runId: RunId): FollowEnd | 'in-progress' {
  const [header] = journal.headers({ runId });
  if (header === undefined || !isBusy(header)) return 'at-rest';
  const { owner } = header;
  return owner === null || ownerState(owner) === 'gone' ? 'owner-gone' : 'in-progress';
}
