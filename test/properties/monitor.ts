import type { Step } from '../../src/main/orchestrator/engine/phase.ts';
import type { RunId } from '../../src/shared/model/ids.ts';
import type { Layout } from './layout.ts';
import type { Process } from './process.ts';
import type { PhaseSpec, Scenario } from './scenario.ts';
import type { Trace } from './trace.ts';
import type { Witness, WitnessedStep } from './witness.ts';
import type { Effect } from './world.ts';

/** The result of a check: met, unmet, a wrong answer, or an error. */
export type Seen = boolean | 'wrong' | 'failed';

/** Checks that each change to the world is allowed, at the moment it happens. */
export interface Monitor {
  /** Called when a process starts on a run. `answered` holds the phases whose pause was passed. */
  enter(work: {
    readonly process: Process;
    readonly runId: RunId;
    readonly answered: ReadonlySet<string>;
    readonly isRollback: boolean;
    readonly isPartial: boolean;
  }): void;
  looked(call: 'look' | 'look-back', stepId: string, seen: Seen): void;
  acts(spec: PhaseSpec, batch: readonly Step[], effects: ReadonlyMap<string, Effect>): void;
  makes(stepId: string, there: Effect | undefined): void;
  undoes(spec: PhaseSpec, batch: readonly Step[], effects: ReadonlyMap<string, Effect>): void;
  unmakes(stepId: string, there: Effect | undefined): void;
}

export interface MonitorParts {
  readonly scenario: Scenario;
  readonly layout: Layout;
  readonly witness: Witness;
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
function needsRollback({ status, found }: WitnessedStep): boolean {
  return activeStatuses.includes(status) && found === 0;
}

export function createMonitor({ scenario, layout, witness, trace }: MonitorParts): Monitor {
  let work: Parameters<Monitor['enter']>[0];
  const looks = new Map<string, Seen>();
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
    const rows = witness.steps(work.runId);
    const run = witness.runStatus(work.runId);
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

  function checkLooked(call: 'look' | 'look-back', batch: readonly Step[]): void {
    for (const { id } of batch) {
      const seen = looks.get(`${call} ${id}`);
      if (seen === undefined) violation('look-first', `${id} was not checked by this process`);
      if (seen === true) violation('look-first', `${id} was already met`);
      if (seen === 'failed' && call === 'look' && !started.has(id))
        violation('look-first', `${id} is applied although its check failed`);
    }
  }

  /** All earlier batches must be complete. */
  function checkOrder(batch: readonly Step[], rows: readonly WitnessedStep[]): void {
    const [first] = batch;
    if (first === undefined) return;
    const { group } = layout.place(first.id);
    const open = rows.filter(
      ({ stepId, status }) => layout.place(stepId).group < group && !complete.includes(status),
    );
    for (const { stepId, status } of open)
      violation('in-order', `${names(batch)} acts while ${stepId} is ${status}`);
    if (batch.some(({ id }) => layout.place(id).group !== group))
      violation('in-order', `${names(batch)} are from two batches`);
  }

  function checkPauses(spec: PhaseSpec, batch: readonly Step[]): void {
    for (const { spec: earlier } of layout.phases) {
      if (earlier.pauseBefore && !earlier.skip && !work.answered.has(earlier.id)) {
        violation('pause', `${names(batch)} is applied without passing the pause before ${earlier.id}`);
      }
      if (earlier.id === spec.id) break;
    }
    if (spec.touches === 'laptop' || spec.kind === 'hold') return;
    hostGroups += 1;
    if (scenario.pauseBetween && hostGroups > 1)
      violation('pause', `${names(batch)} is applied after another batch, without a pause`);
  }

  function checkStop(batch: readonly Step[]): void {
    const stoppedAt = work.process.stoppedAt();
    if (stoppedAt === null) return;
    const started = witness.startedAfter(work.runId, stoppedAt);
    if (batch.every(({ id }) => started.has(id)))
      violation('stop', `${names(batch)} started after a stop request`);
  }

  function checkJoin(spec: PhaseSpec, batch: readonly Step[], effects: ReadonlyMap<string, Effect>): void {
    if (spec.kind !== 'start' && spec.kind !== 'join') return;
    if (batch.length > 1) violation('one-join', `${names(batch)} join at once`);
    const members = layout.phases.filter((one) => one.spec.kind === 'start' || one.spec.kind === 'join');
    const own = Math.min(...batch.map(({ id }) => layout.place(id).position));
    for (const stepId of members.flatMap(({ stepIds }) => stepIds)) {
      if (batch.some(({ id }) => id === stepId)) continue;
      const effect = effects.get(stepId);
      const votes = effect !== undefined && effect.checksLeft === 0;
      if (layout.place(stepId).position < own && !votes)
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
    const holds = phases.filter(({ spec }) => spec.kind === 'hold').flatMap(({ stepIds }) => stepIds);
    for (const stepId of holds) {
      if (effects.get(stepId)?.checksLeft !== 0)
        violation('relock', `${names(batch)} is touched without ${stepId}`);
    }
  }

  /** Later steps must already be rolled back, in reverse order. */
  function checkReverse(batch: readonly Step[], rows: readonly WitnessedStep[]): void {
    const places = batch.map(({ id }) => layout.place(id));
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
      const { spec, group } = layout.place(row.stepId);
      if (group > first.group && spec.rollback && needsRollback(row))
        violation('reverse', `${names(batch)} is rolled back while ${row.stepId} is ${row.status}`);
    }
  }

  return {
    enter: (next) => {
      work = next;
      const own = witness
        .steps(next.runId)
        .filter(({ attempt, status }) => attempt > 0 && status !== 'rolled-back');
      started = new Set(own.map(({ stepId }) => stepId));
      looks.clear();
      hostGroups = 0;
      lastUndone = Number.POSITIVE_INFINITY;
    },
    looked: (call, stepId, seen) => void looks.set(`${call} ${stepId}`, seen),
    acts: (spec, batch, effects) => {
      if (work.isRollback) {
        if (spec.kind !== 'hold') violation('left-out', `${names(batch)} is applied during a rollback`);
        return;
      }
      const rows = checkRows(batch, { run: 'running', step: ['running', 'waiting'] });
      if (spec.skip) violation('left-out', `${names(batch)} acts`);
      if (spec.kind === 'look') violation('left-out', `${names(batch)} is read-only`);
      checkLooked('look', batch);
      checkOrder(batch, rows);
      checkPauses(spec, batch);
      checkStop(batch);
      const at = layout.phases.findIndex((one) => one.spec.id === spec.id);
      checkLocks(batch, layout.phases.slice(0, at), effects);
      checkJoin(spec, batch, effects);
    },
    makes: (stepId, there) => {
      const seen = looks.get(`look ${stepId}`) === false;
      if (seen && there?.checksLeft === 0) violation('once', `${stepId} is made twice`);
    },
    undoes: (spec, batch, effects) => {
      checkLocks(batch, layout.phases, effects);
      const rows = checkRows(batch, { run: 'rolling-back', step: ['rolling-back'] });
      if (!spec.rollback) violation('left-out', `${names(batch)} is irreversible`);
      checkLooked('look-back', batch);
      checkReverse(batch, rows);
    },
    unmakes: (stepId, there) => {
      if (there !== undefined && there.by !== work.runId)
        violation('before-stays', `${stepId} was there before this run`);
    },
  };
}
