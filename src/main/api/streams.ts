import type { LogMatches } from '../../shared/contract/log.ts';
import type { DryRunUpdate, RunUpdate } from '../../shared/contract/runs.ts';
import type { DryRunLine } from '../../shared/model/dry-run.ts';
import { MusterError } from '../../shared/model/error.ts';
import type { LogFilter, RunEvent, SequenceRange } from '../../shared/model/event.ts';
import type { RunId } from '../../shared/model/ids.ts';
import { createLogFilter } from '../../shared/rules/runs/log-filter.ts';
import type { CallContext } from '../platform/call-context.ts';
import type { Clock } from '../platform/clock.ts';
import type { ReadJournal } from './fleet-snapshot.ts';
import { runNotFound } from './run-snapshot.ts';

/** Events per stream item. A screen redraws once per item. */
const EVENTS_PER_ITEM = 200;

type Followable = Pick<ReadJournal, 'events' | 'lastSequence' | 'onDidAppend'>;

/**
 * Streams a run's events after a sequence number, then new ones, until `signal` aborts. Each batch is read from the journal on
 * demand, so a slow reader uses no memory and misses nothing.
 * @throws MusterError `not-found`.
 */
export async function* followRun(
  journal: Followable,
  from: { readonly runId: RunId; readonly after: number },
  signal: AbortSignal,
): AsyncGenerator<RunEvent[]> {
  requireRun(journal, from.runId);
  const notifier = createNotifier(signal);
  const stop = journal.onDidAppend((events) => {
    if (events.some(({ runId }) => runId === from.runId)) notifier.notify();
  });
  let last = from.after;
  try {
    while (!signal.aborted) {
      const events = journal.events(from.runId, last, EVENTS_PER_ITEM);
      const newest = events.at(-1);
      if (newest === undefined) {
        await notifier.wait();
        continue;
      }
      last = newest.sequence;
      yield [...events];
    }
  } finally {
    stop();
  }
}

/** Streams new events of all runs, without log lines, until `signal` aborts. */
export async function* followAllRuns(journal: Followable, signal: AbortSignal): AsyncGenerator<RunEvent[]> {
  const notifier = createNotifier(signal);
  /** Runs with unsent events, and the last sequence number sent for each. */
  const behind = new Map<RunId, number>();
  const known = new Map<RunId, number>();
  const stop = journal.onDidAppend((events) => {
    const [first] = events;
    const last = events.at(-1);
    if (first === undefined || last === undefined) return;
    const { runId, sequence } = first;
    const before = known.get(runId) ?? sequence - 1;
    // Log lines are not sent, so they need not be read.
    const onlyLogLines = !behind.has(runId) && before === sequence - 1 && events.every(isLogLine);
    if (onlyLogLines) return void known.set(runId, last.sequence);
    if (!behind.has(runId)) behind.set(runId, before);
    notifier.notify();
  });
  try {
    while (!signal.aborted) {
      const [next] = behind;
      if (next === undefined) {
        await notifier.wait();
        continue;
      }
      const [runId, after] = next;
      const events = journal.events(runId, after, EVENTS_PER_ITEM);
      behind.delete(runId);
      const last = events.at(-1)?.sequence ?? after;
      known.set(runId, last);
      if (events.length === EVENTS_PER_ITEM) behind.set(runId, last);
      const notable = events.filter((event) => !isLogLine(event));
      if (notable.length > 0) yield notable;
    }
  } finally {
    stop();
  }
}

function isLogLine({ body }: RunEvent): boolean {
  return body.type === 'log';
}

/** Events read before other work gets a turn. A batch takes about 10 ms. */
const BATCH_SIZE = 1000;

/** The most ranges buffered for a slow reader. Later events are read from the journal again. */
const MAX_BUFFERED_RANGES = 1000;
/** The minimum time between two updates. The app does not redraw more often. */
const PAUSE_MS = 30;

interface From {
  readonly runId: RunId;
  readonly after: number;
}

/**
 * Streams a run's events after a sequence number, without log lines. Events are read on demand, so a slow reader uses no memory.
 * Log lines that arrive while the stream is up to date are not read at all.
 * @throws MusterError `not-found`.
 */
export async function* followUpdates(
  journal: Followable,
  { runId, after }: From,
  signal: AbortSignal,
): AsyncGenerator<RunUpdate> {
  requireRun(journal, runId);
  const notifier = createNotifier(signal);
  let sent = after;
  let read = after;
  let isAtEnd = false;
  const stop = journal.onDidAppend((events) => {
    const [first] = events;
    if (first?.runId !== runId) return;
    const isNext = isAtEnd && first.sequence === read + 1;
    if (isNext && events.every(({ body }) => body.type === 'log')) {
      read += events.length;
      return;
    }
    isAtEnd = false;
    notifier.notify();
  });
  try {
    while (!signal.aborted) {
      const batch = journal.events(runId, read, BATCH_SIZE);
      const [first] = batch;
      isAtEnd = first === undefined;
      if (first === undefined) {
        await notifier.wait();
        continue;
      }
      // Pass on a gap in the journal: the reader sees that `after` is greater than its own last number.
      if (first.sequence > read + 1) sent = first.sequence - 1;
      read = batch.at(-1)?.sequence ?? read;
      const events = batch.filter(({ body }) => body.type !== 'log');
      if (events.length === 0) continue;
      const lastSequence = read;
      yield { after: sent, events, lastSequence };
      sent = lastSequence;
    }
  } finally {
    stop();
  }
}

/**
 * Streams the sequence numbers of events that match a filter, until `signal` aborts. Past events are read in batches, and new ones
 * are matched as they are written.
 * @throws MusterError `not-found`.
 */
export async function* followMatches(
  { journal, clock }: { readonly journal: Followable; readonly clock: Clock },
  { runId, filter }: { readonly runId: RunId; readonly filter: LogFilter },
  signal: AbortSignal,
): AsyncGenerator<LogMatches> {
  requireRun(journal, runId);
  const notifier = createNotifier(signal);
  const isMatch = createLogFilter(filter);
  let ranges: SequenceRange[] = [];
  let scannedTo = 0;
  let sent = -1;
  let isAtEnd = false;
  const take = (events: readonly RunEvent[]) => {
    for (const event of events) if (isMatch(event)) addTo(ranges, event.sequence);
    scannedTo = events.at(-1)?.sequence ?? scannedTo;
  };
  const stop = journal.onDidAppend((events) => {
    if (events[0]?.runId !== runId) return;
    // A stalled reader must not fill the memory. Events that it missed are read from the journal later.
    if (isAtEnd && ranges.length < MAX_BUFFERED_RANGES && events[0].sequence === scannedTo + 1) take(events);
    else isAtEnd = false;
    notifier.notify();
  });
  try {
    while (!signal.aborted) {
      if (!isAtEnd) {
        const batch = journal.events(runId, scannedTo, BATCH_SIZE);
        isAtEnd = batch.length === 0;
        take(batch);
      }
      if (sent === scannedTo) {
        if (isAtEnd) await notifier.wait();
        continue;
      }
      const found = { ranges, scannedTo, lastSequence: journal.lastSequence(runId) };
      sent = scannedTo;
      ranges = [];
      yield found;
      // Past events only yield to other work between batches. New events are collected for a moment.
      await clock.sleep(isAtEnd ? PAUSE_MS : 0, signal).catch(() => undefined);
    }
  } finally {
    stop();
  }
}

/** A run and its first event are saved together. */
function requireRun(journal: Followable, runId: RunId): void {
  if (journal.lastSequence(runId) === 0) throw runNotFound(runId);
}

export function eventsAt(
  journal: Pick<ReadJournal, 'events'>,
  runId: RunId,
  ranges: readonly SequenceRange[],
): readonly RunEvent[] {
  return ranges.flatMap(([from, to]) => journal.events(runId, from - 1, to - from + 1));
}

function addTo(ranges: SequenceRange[], sequence: number): void {
  const last = ranges.at(-1);
  if (last !== undefined && last[1] === sequence - 1) last[1] = sequence;
  else ranges.push([sequence, sequence]);
}

/**
 * Streams a dry run: its lines in batches, then its result. Closing the stream cancels the dry run.
 * @throws the errors of the dry run.
 */
export async function* followDryRun(
  ctx: CallContext,
  dryRun: (onLine: (line: DryRunLine) => void) => Promise<NonNullable<DryRunUpdate['end']>>,
): AsyncGenerator<DryRunUpdate> {
  const notifier = createNotifier(ctx.signal);
  let lines: DryRunLine[] = [];
  let end: DryRunUpdate['end'] = null;
  let failure: unknown = null;
  const running = dryRun((line) => {
    lines.push(line);
    notifier.notify();
  }).then(
    (ended) => {
      end = ended;
    },
    (error: unknown) => {
      failure = error ?? new MusterError('internal', 'The dry run failed for an unknown reason.');
    },
  );
  void running.then(notifier.notify);
  while (!ctx.signal.aborted) {
    await notifier.wait();
    if (failure !== null) throw failure;
    const update: DryRunUpdate = { lines, end };
    lines = [];
    yield update;
    if (update.end !== null) return;
  }
}

/** Wakes a single waiter, also when `signal` aborts. A notification without a waiter is remembered. */
export function createNotifier(signal: AbortSignal) {
  let isNotified = false;
  let wake: (() => void) | null = null;
  const notify = () => {
    isNotified = true;
    wake?.();
  };
  signal.addEventListener('abort', notify, { once: true });
  const wait = async () => {
    if (!isNotified) {
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
    isNotified = false;
    wake = null;
  };
  return { notify, wait };
}
