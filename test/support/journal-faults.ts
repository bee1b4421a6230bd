import { repeats } from '../../src/main/orchestrator/engine/phase.ts';
import { install } from '../../src/main/orchestrator/operations/converge/index.ts';
import { systemClock } from '../../src/main/platform/clock.ts';
import { createJournal } from '../../src/main/store/journal/create-journal.ts';
import { openDatabase } from '../../src/main/store/open-database.ts';
import type { RunEvent } from '../../src/shared/model/event.ts';
import type { RunId } from '../../src/shared/model/ids.ts';
import type { Run, RunStep, StepStatus } from '../../src/shared/model/run.ts';

export interface SavedRun {
  readonly run: Run;
  readonly steps: readonly RunStep[];
  readonly events: readonly RunEvent[];
}

const afterCheck: readonly StepStatus[] = [
  'running',
  'failed',
  'unchanged',
  'done',
  'skipped',
  'rolling-back',
  'rolled-back',
  'rollback-failed',
];
const outcomes: readonly StepStatus[] = ['done', 'failed', 'interrupted'];
const undoOutcomes: readonly StepStatus[] = ['rolled-back', 'rollback-failed'];

/**
 * The allowed transitions. The check before a change can fail or complete any incomplete step, and read-only steps are checked
 * again.
 */
const transitions: Readonly<Record<StepStatus, readonly StepStatus[]>> = {
  pending: afterCheck,
  running: ['waiting', ...outcomes],
  waiting: ['waiting', ...outcomes],
  unchanged: afterCheck,
  done: afterCheck,
  failed: afterCheck,
  interrupted: afterCheck,
  skipped: ['running', 'skipped'],
  'rolling-back': ['rolling-back', ...undoOutcomes],
  'rolled-back': ['running', 'unchanged', 'done', 'skipped', 'rolled-back'],
  'rollback-failed': afterCheck,
};

/** The inconsistencies in the journal of a finished run, one sentence each. */
export function journalFaults(saved: SavedRun): readonly string[] {
  return [...gaps(saved), ...invalidTransitions(saved), ...rowMismatches(saved), ...effectsWithoutRow(saved)];
}

function gaps({ events }: SavedRun): readonly string[] {
  return events.flatMap(({ sequence }, index) =>
    sequence === index + 1 ? [] : [`event ${index + 1} has number ${sequence}`],
  );
}

function invalidTransitions({ events }: SavedRun): readonly string[] {
  const last = new Map<string, StepStatus>();
  return events.flatMap(({ sequence, body }) => {
    if (body.type !== 'step') return [];
    const before = last.get(body.stepId) ?? 'pending';
    last.set(body.stepId, body.status);
    return transitions[before].includes(body.status)
      ? []
      : [`event ${sequence}: ${body.stepId} goes from ${before} to ${body.status}`];
  });
}

function rowMismatches({ run, steps, events }: SavedRun): readonly string[] {
  const planned = run.plan.phases.flatMap(({ batches }) => batches.flat());
  const missing = planned.filter(({ id }) => !steps.some(({ stepId }) => stepId === id));
  const faults = steps.flatMap((step) => {
    const own = events.flatMap(({ body }) =>
      body.type === 'step' && body.stepId === step.stepId ? [body] : [],
    );
    const starts = own.filter(({ status }) => status === 'running').length;
    const reported = own.at(-1)?.status ?? 'pending';
    return [
      ...(reported === step.status
        ? []
        : [`${step.stepId} is ${step.status}, its last event says ${reported}`]),
      ...(starts === step.attempt
        ? []
        : [`${step.stepId} has ${step.attempt} attempts, begun ${starts} times`]),
      ...(step.finishedAt === null && step.status !== 'pending' ? [`${step.stepId} has no end`] : []),
    ];
  });
  return [...missing.map(({ id }) => `${id} has no row`), ...faults];
}

/** A step must be saved as in progress before Ansible changes its host. */
function effectsWithoutRow({ events }: SavedRun): readonly string[] {
  const inProgress = new Set<string>();
  return events.flatMap(({ sequence, body }) => {
    if (body.type === 'step') {
      const place = `${body.phaseId} ${body.nodeId}`;
      if (body.status === 'running' || body.status === 'rolling-back') inProgress.add(place);
      else if (body.status !== 'waiting') inProgress.delete(place);
    }
    if (body.type !== 'log' || body.nodeId === null || !body.text.startsWith('changed: ')) return [];
    return inProgress.has(`${body.phaseId} ${body.nodeId}`)
      ? []
      : [`event ${sequence}: ${body.text} in ${body.phaseId}, but no step is in progress`];
  });
}

/** The runs in a data directory, oldest first. Opens the database read-only. */
export function readSavedRuns(home: string): readonly SavedRun[] {
  const database = openDatabase({ directory: home, readOnly: true });
  try {
    const journal = createJournal(database, systemClock, {});
    const events = (id: RunId) => journal.events(id, 0, journal.lastSequence(id) + 1);
    return journal
      .runsOf(null)
      .map((run) => ({ run, steps: journal.steps(run.id), events: events(run.id) }))
      .toReversed();
  } finally {
    database.close();
  }
}

/** The completed install steps that a resume does not repeat, each with its row as JSON. */
export function completedSteps({ steps }: SavedRun): ReadonlyMap<string, string> {
  const again = new Set(install.phases.filter(repeats).map(({ id }) => id));
  const completed = steps.filter(
    ({ phaseId, status }) => !again.has(phaseId) && (status === 'done' || status === 'unchanged'),
  );
  return new Map(completed.map((step) => [step.stepId, JSON.stringify(step)]));
}
