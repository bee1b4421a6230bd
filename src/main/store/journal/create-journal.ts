import { eq, inArray, type SQL } from 'drizzle-orm';
import { type RunEvent, type RunEventBody, runEventBodySchema } from '../../../shared/model/event.ts';
import { type RunId, runIdSchema } from '../../../shared/model/ids.ts';
import { redactBody } from '../../../shared/rules/runs/redact-event.ts';
import { type Clock, isoNow } from '../../platform/clock.ts';
import { createListeners } from '../../platform/listeners.ts';
import type { Journal } from '../../ports/journal.ts';
import { type MusterDatabase, read, transact } from '../database.ts';
import { runEventReader, runPhaseReader, runReader, runStepReader } from '../rows/model-rows.ts';
import { park, readAll, readOne } from '../rows/row-reader.ts';
import { runPhases, runSteps, runs } from '../tables.ts';
import { beginRollback, beginRun, finishRun, reapRun, resumeRun } from './run-changes.ts';
import { currentRun, newestFirst, pastRuns, runHeaders, unreadableRows } from './run-queries.ts';
import { busyRuns, type ChangeDeps, prepareRows, setPhase, setStep } from './run-rows.ts';

export interface JournalOptions {
  /** Removes secrets from text before it is saved. */
  readonly redact?: (text: string) => string;
  /** The user's login name, for the audit trail. */
  readonly user?: string;
}

/** Saves each change and its event in one transaction, and notifies listeners after the commit. */
export function createJournal(db: MusterDatabase, clock: Clock, options: JournalOptions = {}): Journal {
  const { redact = (text: string) => text, user = 'operator' } = options;
  const log = createEventLog(db, redact);
  const rows = prepareRows(db);
  const listeners = createListeners<readonly RunEvent[]>();
  const change = (call: string, runId: RunId, work: (deps: ChangeDeps) => readonly RunEventBody[]): void => {
    const events = transact(db, `journal.${call}`, () => {
      const at = isoNow(clock);
      return log.append(runId, at, work({ db, rows, at, redact, user }));
    });
    if (events.length > 0) listeners.emit(events);
  };
  return {
    begin: (run) => change('begin', run.id, (deps) => beginRun(deps, run)),
    claim: (runId, status, owner, plan) =>
      change('claim', runId, (deps) =>
        status === 'running' ? resumeRun(deps, { runId, owner, plan }) : beginRollback(deps, runId, owner),
      ),
    setStep: (runId, stepId, next) =>
      change('setStep', runId, (deps) => [setStep(deps, runId, stepId, next)]),
    setPhase: (runId, phaseId, status) =>
      change('setPhase', runId, (deps) => setPhase(deps, { runId, phaseId, status })),
    finishRun: (runId, status, error) =>
      change('finishRun', runId, (deps) => finishRun(deps, { runId, status, error })),
    reap: (isAlive) => {
      const busy = read(db, 'journal.busy', () => busyRuns(db));
      const dead = busy.filter(({ id, owner }) => owner === null || !isAlive(owner, id));
      for (const { id } of dead) change('reap', id, (deps) => reapRun(deps, id, log.last(id)?.at ?? null));
      const reaped = inArray(
        runs.id,
        dead.map(({ id }) => id),
      );
      return dead.length === 0 ? [] : read(db, 'journal.reaped', () => readRuns(db, reaped));
    },
    append: (runId, bodies) => change('append', runId, () => bodies),
    ...createQueries(db, log),
    onDidAppend: (listener) => listeners.add(listener),
  };
}

type JournalQueries = Pick<
  Journal,
  | 'run'
  | 'runsOf'
  | 'currentRun'
  | 'headers'
  | 'pastRuns'
  | 'unreadableRows'
  | 'phases'
  | 'steps'
  | 'events'
  | 'lastSequence'
>;

function createQueries(db: MusterDatabase, log: EventLog): JournalQueries {
  const { orm } = db;
  return {
    run: (runId) =>
      read(db, 'journal.run', () =>
        readOne(db, runReader, orm.select().from(runs).where(eq(runs.id, runId)).get()),
      ),
    runsOf: (clusterId) => {
      const where = clusterId === null ? undefined : eq(runs.clusterId, clusterId);
      return read(db, 'journal.runsOf', () => readRuns(db, where));
    },
    currentRun: (clusterId) => read(db, 'journal.currentRun', () => currentRun(db, clusterId)),
    headers: (filter = {}) => read(db, 'journal.headers', () => runHeaders(db, filter)),
    pastRuns: (request) => read(db, 'journal.pastRuns', () => pastRuns(db, request)),
    unreadableRows: (runId) => read(db, 'journal.unreadableRows', () => unreadableRows(db, runId)),
    phases: (runId) =>
      read(db, 'journal.phases', () => {
        const ofRun = orm.select().from(runPhases).where(eq(runPhases.runId, runId));
        return readAll(db, runPhaseReader, ofRun.orderBy(runPhases.position).all());
      }),
    steps: (runId) =>
      read(db, 'journal.steps', () => {
        const ofRun = orm.select().from(runSteps).where(eq(runSteps.runId, runId));
        return readAll(db, runStepReader, ofRun.orderBy(runSteps.position).all());
      }),
    events: (runId, sequence, limit) => read(db, 'journal.events', () => log.after(runId, sequence, limit)),
    lastSequence: (runId) => read(db, 'journal.lastSequence', () => log.last(runId)?.sequence ?? 0),
  };
}

function readRuns(db: MusterDatabase, where?: SQL) {
  const rows = db.orm.select().from(runs).where(where).orderBy(newestFirst).all();
  return readAll(db, runReader, rows);
}

/** Append-only. It uses prepared statements because events are written at a high rate. */
interface EventLog {
  /** Must be called inside a transaction. @returns the events with their sequence numbers. */
  append(runId: RunId, at: string, bodies: readonly RunEventBody[]): readonly RunEvent[];
  after(runId: RunId, sequence: number, limit: number): readonly RunEvent[];
  last(runId: RunId): Pick<RunEvent, 'sequence' | 'at'> | undefined;
}

interface EventRow {
  readonly runId: string;
  readonly sequence: number;
  readonly at: string;
  readonly body: string;
}

/** Exported so that a test can check its query plan. */
export const EVENTS_AFTER = `SELECT run_id AS runId, sequence, at, body FROM run_events
  WHERE run_id = ? AND sequence > ? ORDER BY sequence LIMIT ?`;

const LAST_EVENT = 'SELECT sequence, at FROM run_events WHERE run_id = ? ORDER BY sequence DESC LIMIT 1';

function createEventLog(db: MusterDatabase, redact: (text: string) => string): EventLog {
  const last = db.sqlite.prepare<[string], { sequence: number; at: string }>(LAST_EVENT);
  const insert = db.sqlite.prepare<[string, number, string, string]>(
    'INSERT INTO run_events (run_id, sequence, at, body) VALUES (?, ?, ?, ?)',
  );
  const after = db.sqlite.prepare<[string, number, number], EventRow>(EVENTS_AFTER);
  return {
    append: (runId, at, bodies) => {
      let sequence = last.get(runId)?.sequence ?? 0;
      return bodies.map((unredacted) => {
        const body = redactBody(runEventBodySchema.parse(unredacted), redact);
        sequence += 1;
        insert.run(runId, sequence, at, JSON.stringify(body));
        return { runId, sequence, at, body };
      });
    },
    after: (runId, sequence, limit) => after.all(runId, sequence, limit).map((row) => parseEvent(db, row)),
    last: (runId) => last.get(runId),
  };
}

/** An unreadable event becomes a log line, because readers rely on sequence numbers without gaps. */
function parseEvent(db: MusterDatabase, row: EventRow): RunEvent {
  const result = runEventReader.read({ ...row });
  if (result.ok) return result.value;
  park(db, runEventReader, { row: { ...row }, reason: result.reason });
  const text = `Event ${row.sequence} of this run cannot be read (${result.reason}).`;
  return {
    runId: runIdSchema.parse(row.runId),
    sequence: row.sequence,
    at: row.at,
    body: { type: 'log', level: 'error', phaseId: null, nodeId: null, text },
  };
}
