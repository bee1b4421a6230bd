import type { RunEvent } from '../../src/shared/model/event.ts';
import type { RunId } from '../../src/shared/model/ids.ts';
import type { NodeStatus } from '../../src/shared/model/node.ts';
import type { PhaseStatus, RunStatus, StepStatus } from '../../src/shared/model/run.ts';
import { nodeStatusTransitions } from '../../src/shared/rules/cluster/lifecycle.ts';
import type { CheckContext } from './checks.ts';

/** The allowed transitions. Only steps may repeat a status, for example to report a new wait reason. */
type Graph<S extends string> = Readonly<Record<S, readonly S[]>>;

/** How a forward run can end. */
const forwardEndings = ['interrupted', 'paused', 'cancelled', 'stopped', 'done', 'unchanged'] as const;

const runTransitions: Graph<RunStatus> = {
  running: forwardEndings,
  interrupted: ['running', 'rolling-back'],
  paused: ['running', 'rolling-back'],
  cancelled: ['running', 'rolling-back'],
  stopped: ['running', 'rolling-back'],
  done: ['rolling-back'],
  unchanged: ['rolling-back'],
  // A rollback that cannot start leaves the status unchanged. A partial rollback ends as `stopped`.
  'rolling-back': ['rolled-back', 'needs-attention', ...forwardEndings],
  'needs-attention': ['rolling-back'],
  'rolled-back': [],
};

/** For phases that make a change once. */
const phaseTransitions: Graph<PhaseStatus> = {
  // A partly rolled back phase can be set to `pending` more than once.
  pending: ['running', 'done', 'skipped', 'rolling-back', 'rolled-back', 'pending'],
  running: ['done', 'failed', 'pending'],
  done: ['rolling-back', 'rolled-back'],
  // `pending`: only the failed nodes were rolled back.
  failed: ['running', 'done', 'rolling-back', 'rolled-back', 'pending'],
  // A skipped phase may have effects from an earlier run.
  skipped: ['rolling-back', 'rolled-back'],
  'rolling-back': ['rolled-back', 'failed', 'pending'],
  'rolled-back': ['running', 'done', 'skipped', 'rolling-back'],
};

/** For steps that make a change once. */
const stepTransitions: Graph<StepStatus> = {
  // A step fails without running if it cannot be checked.
  pending: ['running', 'failed', 'unchanged', 'skipped', 'rolling-back', 'rolled-back', 'rollback-failed'],
  running: ['waiting', 'done', 'failed', 'interrupted', 'rolling-back', 'rolled-back', 'rollback-failed'],
  waiting: ['waiting', 'done', 'failed', 'interrupted'],
  unchanged: ['rolling-back', 'rolled-back', 'rollback-failed'],
  done: ['rolling-back', 'rolled-back', 'rollback-failed'],
  failed: ['running', 'unchanged', 'done', 'failed', 'rolling-back', 'rolled-back', 'rollback-failed'],
  interrupted: ['running', 'done', 'failed', 'rolling-back', 'rolled-back', 'rollback-failed'],
  skipped: ['rolling-back', 'rolled-back', 'rollback-failed'],
  'rolling-back': ['rolling-back', 'rolled-back', 'rollback-failed'],
  'rolled-back': ['running', 'unchanged', 'skipped', 'rolling-back', 'rolled-back', 'rollback-failed'],
  'rollback-failed': ['running', 'unchanged', 'done', 'rolling-back', 'rolled-back', 'rollback-failed'],
};

/** Phases that always run may start again after they are done. */
const repeatedPhaseTransitions: Graph<PhaseStatus> = {
  ...phaseTransitions,
  done: ['running', 'rolling-back'],
};
const repeatedStepTransitions: Graph<StepStatus> = {
  ...stepTransitions,
  done: ['running', 'done', 'failed'],
  unchanged: ['running', 'unchanged', 'failed'],
};

/** The state according to the events so far. */
interface EventState {
  run: RunStatus | null;
  readonly phases: Map<string, PhaseStatus>;
  readonly steps: Map<string, { readonly status: StepStatus; readonly attempt: number }>;
}

type Body<T extends RunEvent['body']['type']> = Extract<RunEvent['body'], { type: T }>;

/** Events must have no gaps, follow the allowed transitions, and end in the state that the rows have. */
export function checkHistory(context: CheckContext): void {
  for (const runId of context.runIds) checkRun(context, runId);
  checkNodes(context);
}

function eventsOf({ journal }: CheckContext, runId: RunId): readonly RunEvent[] {
  return journal.events(runId, 0, 100_000);
}

function checkRun(context: CheckContext, runId: RunId): void {
  const events = eventsOf(context, runId);
  const gap = events.findIndex(({ sequence }, index) => sequence !== index + 1);
  if (gap !== -1) context.trace.violation('no-gaps', `event ${events[gap]?.sequence} is number ${gap + 1}`);
  if (events.length !== context.journal.lastSequence(runId))
    context.trace.violation('no-gaps', 'events are missing');
  const state: EventState = { run: null, phases: new Map(), steps: new Map() };
  for (const { body } of events) {
    if (body.type === 'run') moveRun(context, state, body);
    if (body.type === 'phase') movePhase(context, state, body);
    if (body.type === 'step') moveStep(context, state, body);
  }
  compare(context, runId, state);
}

function moveRun({ trace }: CheckContext, state: EventState, { status }: Body<'run'>): void {
  const fits = state.run === null ? status === 'running' : runTransitions[state.run].includes(status);
  if (!fits) trace.violation('graph', `the run went from ${state.run} to ${status}`);
  state.run = status;
}

function movePhase(
  { layout, trace }: CheckContext,
  state: EventState,
  { phaseId, status }: Body<'phase'>,
): void {
  const from = state.phases.get(phaseId) ?? 'pending';
  const graph = layout.repeats(phaseId) ? repeatedPhaseTransitions : phaseTransitions;
  if (!graph[from].includes(status))
    trace.violation('graph', `phase ${phaseId} went from ${from} to ${status}`);
  state.phases.set(phaseId, status);
}

function moveStep({ layout, trace }: CheckContext, state: EventState, body: Body<'step'>): void {
  const { stepId, status, attempt } = body;
  const from = state.steps.get(stepId) ?? { status: 'pending', attempt: 0 };
  const graph = layout.repeats(body.phaseId) ? repeatedStepTransitions : stepTransitions;
  if (!graph[from.status].includes(status)) {
    trace.violation('graph', `step ${stepId} went from ${from.status} to ${status}`);
  }
  // A step can be `unchanged` only if the run has not started it, or has rolled it back.
  const mayBeUnchanged = attempt === 0 || from.status === 'rolled-back' || layout.repeats(body.phaseId);
  if (status === 'unchanged' && !mayBeUnchanged)
    trace.violation('graph', `step ${stepId} was started, but is unchanged`);
  const right = from.attempt + (status === 'running' ? 1 : 0);
  if (attempt !== right) trace.violation('attempts', `${stepId} is at attempt ${attempt}, not ${right}`);
  state.steps.set(stepId, { status, attempt });
}

function compare({ reader, trace }: CheckContext, runId: RunId, state: EventState): void {
  const run = reader.runStatus(runId);
  if (run !== state.run) trace.violation('rows-and-events', `the run is ${run}, its events say ${state.run}`);
  for (const { phaseId, status } of reader.phases(runId)) {
    const reported = state.phases.get(phaseId) ?? 'pending';
    if (reported !== status)
      trace.violation('rows-and-events', `phase ${phaseId} is ${status}, events say ${reported}`);
  }
  for (const { stepId, status, attempt } of reader.steps(runId)) {
    const reported = state.steps.get(stepId) ?? { status: 'pending', attempt: 0 };
    if (reported.status === status && reported.attempt === attempt) continue;
    trace.violation('rows-and-events', `step ${stepId} is ${status}, events say ${reported.status}`);
  }
}

/** Node statuses must follow the allowed transitions across all runs. A removed node may be added again between runs. */
function checkNodes(context: CheckContext): void {
  const { reader, trace, runIds, nodeIds } = context;
  const moves = runIds
    .flatMap((runId) => eventsOf(context, runId))
    .toSorted((a, b) => (a.at < b.at ? -1 : 1))
    .flatMap(({ body }) => (body.type === 'node' ? [body] : []));
  for (const nodeId of nodeIds) {
    let from: NodeStatus = 'pending';
    for (const { status } of moves.filter((move) => move.nodeId === nodeId)) {
      const allowed: readonly NodeStatus[] = [
        ...nodeStatusTransitions[from],
        ...(from === 'removed' ? nodeStatusTransitions.pending : []),
      ];
      if (!allowed.includes(status)) trace.violation('graph', `${nodeId} went from ${from} to ${status}`);
      from = status;
    }
    const is = reader.nodeStatus(nodeId);
    const addedAgain = from === 'removed' && is === 'pending';
    if (is !== from && !addedAgain)
      trace.violation('rows-and-events', `${nodeId} is ${is}, events say ${from}`);
  }
}
