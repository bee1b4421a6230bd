import type { Step } from '../../src/main/orchestrator/engine/phase.ts';
import type { RunId } from '../../src/shared/model/ids.ts';
import type { DatabaseReader, StepRow } from './database-reader.ts';
import type { Effect } from './fake-hosts.ts';
import type { Layout } from './layout.ts';
import type { Process } from './process.ts';
import type { PhaseSpec, Scenario } from './scenario.ts';
import type { Trace } from './trace.ts';

/** The result of a check: met, unmet, a wrong answer, or an error. */
export type CheckOutcome = boolean | 'wrong' | 'failed';

/** Checks that each change to the fake hosts is allowed, at the moment it happens. */
export interface Monitor {
  /** Called when a process starts on a run. `answered` holds the phases whose pause was passed. */
  enter(work: {
    readonly process: Process;
    readonly runId: RunId;
    readonly answered: ReadonlySet<string>;
    readonly isRollback: boolean;
    readonly isPartial: boolean;
  }): void;
  onCheck(call: 'check' | 'check-undone', stepId: string, seen: CheckOutcome): void;
  onApply(spec: PhaseSpec, batch: readonly Step[], effects: ReadonlyMap<string, Effect>): void;
  onCreate(stepId: string, there: Effect | undefined): void;
  onUndo(spec: PhaseSpec, batch: readonly Step[], effects: ReadonlyMap<string, Effect>): void;
  onRemove(stepId: string, there: Effect | undefined): void;
}

export interface MonitorDeps {
  readonly scenario: Scenario;
  readonly layout: Layout;
  readonly reader: DatabaseReader;
  readonly trace: Trace;
}

const complete = ['done', 'unchanged', 'skipped'];
const activeStatuses = [
  'running',
  'waiting',
  'done',
  'failed',
  'interrupted',
  'rolling-back',
  'rollback-failed',
];

/** Changed by this run, and still to be rolled back. */
function needsRollback({ status, found }: StepRow): boolean {
  return activeStatuses.includes(status) && found === 0;
}

export function createMonitor({ scenario, layout, reader, trace }: MonitorDeps): Monitor {
  let work: Parameters<Monitor['enter']>[0];
  const checkResults = new Map<string, CheckOutcome>();
  /** Steps that earlier processes of this run started and did not roll back. */
  let started: ReadonlySet<string> = new Set();
  let hostGroups = 0;
  let lastUndone = Number.POSITIVE_INFINITY;

  const violation = trace.violation;
  const names = (batch: readonly { readonly id: string }[]) => batch.map(({ id }) => id).join(' ');

  function checkRows(
    batch: readonly Step[],
    allowed: { readonly run: string; readonly step: readonly string[] },
  ) {
    const rows = reader.steps(work.runId);
    const run = reader.runStatus(work.runId);
    if (run !== allowed.run) violation('journal-first', `${names(batch)} is touched while the run is ${run}`);
    for (const { id } of batch) {
      const row = rows.find(({ stepId }) => stepId === id);
      if (
        row === undefined ||
        !allowed.step.includes(row.status) ||
        (row.attempt === 0 && allowed.run === 'running')
      ) {
        violation(
          'journal-first',
          `${id} is touched while its row is ${row?.status} (attempt ${row?.attempt})`,
        );
      }
    }
    return rows;
  }

  function requireChecked(call: 'check' | 'check-undone', batch: readonly Step[]): void {
    for (const { id } of batch) {
      const seen = checkResults.get(`${call} ${id}`);
      if (seen === undefined) violation('check-first', `${id} was not checked by this process`);
      if (seen === true) violation('check-first', `${id} was already met`);
      if (seen === 'failed' && call === 'check' && !started.has(id))
        violation('check-first', `${id} is applied although its check failed`);
    }
  }

  /** All earlier batches must be complete. */
  function checkOrder(batch: readonly Step[], rows: readonly StepRow[]): void {
    const [first] = batch;
    if (first === undefined) return;
    const { group } = layout.locate(first.id);
    const open = rows.filter(
      ({ stepId, status }) => layout.locate(stepId).group < group && !complete.includes(status),
    );
    for (const { stepId, status } of open)
      violation('in-order', `${names(batch)} is applied while ${stepId} is ${status}`);
    if (batch.some(({ id }) => layout.locate(id).group !== group))
      violation('in-order', `${names(batch)} are from two batches`);
  }

  function checkPauses(spec: PhaseSpec, batch: readonly Step[]): void {
    for (const { spec: earlier } of layout.phases) {
      if (earlier.pauseBefore && !earlier.skip && !work.answered.has(earlier.id)) {
        violation('pause', `${names(batch)} is applied without passing the pause before ${earlier.id}`);
      }
      if (earlier.id === spec.id) break;
    }
    if (spec.touches === 'laptop' || spec.kind === 'lock') return;
    hostGroups += 1;
    if (scenario.pauseBetween && hostGroups > 1)
      violation('pause', `${names(batch)} is applied after another batch, without a pause`);
  }

  function checkStop(batch: readonly Step[]): void {
    const stoppedAt = work.process.stoppedAt();
    if (stoppedAt === null) return;
    const started = reader.startedAfter(work.runId, stoppedAt);
    if (batch.every(({ id }) => started.has(id)))
      violation('stop', `${names(batch)} started after a stop request`);
  }

  function checkJoin(spec: PhaseSpec, batch: readonly Step[], effects: ReadonlyMap<string, Effect>): void {
    if (spec.kind !== 'start' && spec.kind !== 'join') return;
    if (batch.length > 1) violation('one-join', `${names(batch)} join at once`);
    const members = layout.phases.filter((one) => one.spec.kind === 'start' || one.spec.kind === 'join');
    const own = Math.min(...batch.map(({ id }) => layout.locate(id).position));
    for (const stepId of members.flatMap(({ stepIds }) => stepIds)) {
      if (batch.some(({ id }) => id === stepId)) continue;
      const effect = effects.get(stepId);
      const votes = effect !== undefined && effect.checksLeft === 0;
      if (layout.locate(stepId).position < own && !votes)
        violation('earlier-vote', `${names(batch)} joins and ${stepId} does not vote`);
      if (effect !== undefined && !votes)
        violation('one-join', `${names(batch)} joins while ${stepId} is joining`);
    }
  }

  /** This process must have acquired its own locks. */
  function checkLocks(
    batch: readonly Step[],
    phases: Layout['phases'],
    effects: ReadonlyMap<string, Effect>,
  ): void {
    const locks = phases.filter(({ spec }) => spec.kind === 'lock').flatMap(({ stepIds }) => stepIds);
    for (const stepId of locks) {
      if (effects.get(stepId)?.checksLeft !== 0)
        violation('relock', `${names(batch)} is touched without ${stepId}`);
    }
  }

  /** Later steps must already be rolled back, in reverse order. */
  function checkReverse(batch: readonly Step[], rows: readonly StepRow[]): void {
    const places = batch.map(({ id }) => layout.locate(id));
    const [first] = places;
    if (first === undefined) return;
    if (first.group >= lastUndone)
      violation('reverse', `${names(batch)} is rolled back after an earlier batch`);
    lastUndone = first.group;
    for (const [index, place] of places.entries()) {
      const before = places[index - 1];
      if (before !== undefined && before.position <= place.position)
        violation('reverse', `${names(batch)} is not in reverse order`);
    }
    if (work.isPartial) return;
    for (const row of rows) {
      const { spec, group } = layout.locate(row.stepId);
      if (group > first.group && spec.rollback && needsRollback(row))
        violation('reverse', `${names(batch)} is rolled back while ${row.stepId} is ${row.status}`);
    }
  }

  return {
    enter: (next) => {
      work = next;
      const own = reader
        .steps(next.runId)
        .filter(({ attempt, status }) => attempt > 0 && status !== 'rolled-back');
      started = new Set(own.map(({ stepId }) => stepId));
      checkResults.clear();
      hostGroups = 0;
      lastUndone = Number.POSITIVE_INFINITY;
    },
    onCheck: (call, stepId, seen) => void checkResults.set(`${call} ${stepId}`, seen),
    onApply: (spec, batch, effects) => {
      if (work.isRollback) {
        if (spec.kind !== 'lock') violation('skipped', `${names(batch)} is applied during a rollback`);
        return;
      }
      const rows = checkRows(batch, { run: 'running', step: ['running', 'waiting'] });
      if (spec.skip) violation('skipped', `${names(batch)} is applied`);
      if (spec.kind === 'observe') violation('skipped', `${names(batch)} is read-only`);
      requireChecked('check', batch);
      checkOrder(batch, rows);
      checkPauses(spec, batch);
      checkStop(batch);
      const at = layout.phases.findIndex((one) => one.spec.id === spec.id);
      checkLocks(batch, layout.phases.slice(0, at), effects);
      checkJoin(spec, batch, effects);
    },
    onCreate: (stepId, there) => {
      const seen = checkResults.get(`check ${stepId}`) === false;
      if (seen && there?.checksLeft === 0) violation('once', `${stepId} is made twice`);
    },
    onUndo: (spec, batch, effects) => {
      checkLocks(batch, layout.phases, effects);
      const rows = checkRows(batch, { run: 'rolling-back', step: ['rolling-back'] });
      if (!spec.rollback) violation('skipped', `${names(batch)} is irreversible`);
      requireChecked('check-undone', batch);
      checkReverse(batch, rows);
    },
    onRemove: (stepId, there) => {
      if (there !== undefined && there.by !== work.runId)
        violation('keeps-existing', `${stepId} was there before this run`);
    },
  };
}
