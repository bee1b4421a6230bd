import type { Journal } from '../../src/main/ports/journal.ts';
import { type NodeId, nodeIdSchema, type RunId } from '../../src/shared/model/ids.ts';
import type { Layout } from './layout.ts';
import { joinsNodes } from './phases.ts';
import type { Trace } from './trace.ts';
import type { Witness, WitnessedStep } from './witness.ts';
import type { World } from './world.ts';

/** The state that is checked when a process has ended. */
export interface Scene {
  readonly journal: Journal;
  readonly witness: Witness;
  readonly layout: Layout;
  readonly world: World;
  readonly trace: Trace;
  /** Oldest first. */
  readonly runIds: readonly RunId[];
  readonly nodeIds: readonly NodeId[];
}

const inProgress: readonly string[] = ['running', 'waiting', 'rolling-back', 'rolling-back'];

/** After a process ends, nothing may be in progress, and a run that is done must really be done. */
export function checkRest(scene: Scene, runId: RunId): void {
  const { witness, trace } = scene;
  const run = witness.runStatus(runId);
  if (inProgress.includes(run)) trace.violation('rest', `the run is ${run}`);
  for (const { phaseId, status } of witness.phases(runId)) {
    if (inProgress.includes(status)) trace.violation('rest', `phase ${phaseId} is ${status}`);
  }
  for (const { stepId, status } of witness.steps(runId)) {
    if (inProgress.includes(status)) trace.violation('rest', `step ${stepId} is ${status}`);
  }
  if (run === 'done' || run === 'unchanged') checkDone(scene, runId);
}

/** A rolled back step must have no visible effect. */
export function checkUndone({ witness, world, trace }: Scene, runId: RunId): void {
  for (const { stepId, status } of witness.steps(runId)) {
    const isSeen = world.effects.has(stepId) || (world.ghosts.get(stepId) ?? 0) > 0;
    if (status === 'rolled-back' && isSeen) trace.violation('rolled-back', `${stepId} is still visible`);
  }
}

/** Every step is complete, its effect is visible, and its node is active. */
function checkDone(scene: Scene, runId: RunId): void {
  const { witness, layout, trace } = scene;
  for (const { phaseId, status } of witness.phases(runId)) {
    if (status !== 'done' && status !== 'skipped') trace.violation('done', `phase ${phaseId} is ${status}`);
  }
  for (const { stepId, status, nodeId } of witness.steps(runId)) {
    const { spec } = layout.place(stepId);
    const expected: readonly string[] = spec.skip ? ['skipped'] : ['done', 'unchanged'];
    if (!expected.includes(status)) trace.violation('done', `step ${stepId} is ${status}`);
    // A lock lasts only as long as its process; the monitor checks it.
    const stays = spec.kind !== 'look' && spec.kind !== 'hold';
    if (!spec.skip && stays) checkMade(scene, { stepId, nodeId });
  }
}

function checkMade(
  { witness, layout, world, trace }: Scene,
  { stepId, nodeId }: Pick<WitnessedStep, 'stepId' | 'nodeId'>,
): void {
  if (world.effects.get(stepId)?.checksLeft !== 0) trace.violation('done', `${stepId} has no visible effect`);
  if (nodeId === null || !joinsNodes(layout.place(stepId).spec.kind)) return;
  const node = witness.nodeStatus(nodeIdSchema.parse(nodeId));
  if (node !== 'active') trace.violation('done', `${nodeId} is ${node}`);
}

/** All reversible effects are gone, and all that existed before the run remain. */
export function checkAsBefore({ layout, world, trace }: Scene, before: ReadonlySet<string>): void {
  for (const [stepId, { by }] of world.effects) {
    const { spec } = layout.place(stepId);
    if (by !== 'before' && spec.rollback) trace.violation('as-before', `${stepId} is still there`);
  }
  for (const stepId of before) {
    if (!world.effects.has(stepId)) trace.violation('before-stays', `${stepId} is gone`);
  }
}
