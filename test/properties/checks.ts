import type { Journal } from '../../src/main/ports/journal.ts';
import { type NodeId, nodeIdSchema, type RunId } from '../../src/shared/model/ids.ts';
import type { DatabaseReader, StepRow } from './database-reader.ts';
import type { FakeHosts } from './fake-hosts.ts';
import type { Layout } from './layout.ts';
import { joinsNodes } from './phases.ts';
import type { Trace } from './trace.ts';

/** The state that is checked when a process has ended. */
export interface CheckContext {
  readonly journal: Journal;
  readonly reader: DatabaseReader;
  readonly layout: Layout;
  readonly hosts: FakeHosts;
  readonly trace: Trace;
  /** Oldest first. */
  readonly runIds: readonly RunId[];
  readonly nodeIds: readonly NodeId[];
}

const inProgress: readonly string[] = ['running', 'waiting', 'rolling-back', 'rolling-back'];

/** After a process ends, nothing may be in progress, and a run that is done must really be done. */
export function checkIdle(context: CheckContext, runId: RunId): void {
  const { reader, trace } = context;
  const run = reader.runStatus(runId);
  if (inProgress.includes(run)) trace.violation('idle', `the run is ${run}`);
  for (const { phaseId, status } of reader.phases(runId)) {
    if (inProgress.includes(status)) trace.violation('idle', `phase ${phaseId} is ${status}`);
  }
  for (const { stepId, status } of reader.steps(runId)) {
    if (inProgress.includes(status)) trace.violation('idle', `step ${stepId} is ${status}`);
  }
  if (run === 'done' || run === 'unchanged') checkDone(context, runId);
}

/** A rolled back step must have no visible effect. */
export function checkUndone({ reader, hosts, trace }: CheckContext, runId: RunId): void {
  for (const { stepId, status } of reader.steps(runId)) {
    const isVisible = hosts.effects.has(stepId) || (hosts.lingering.get(stepId) ?? 0) > 0;
    if (status === 'rolled-back' && isVisible) trace.violation('rolled-back', `${stepId} is still visible`);
  }
}

/** Every step is complete, its effect is visible, and its node is active. */
function checkDone(context: CheckContext, runId: RunId): void {
  const { reader, layout, trace } = context;
  for (const { phaseId, status } of reader.phases(runId)) {
    if (status !== 'done' && status !== 'skipped') trace.violation('done', `phase ${phaseId} is ${status}`);
  }
  for (const { stepId, status, nodeId } of reader.steps(runId)) {
    const { spec } = layout.locate(stepId);
    const expected: readonly string[] = spec.skip ? ['skipped'] : ['done', 'unchanged'];
    if (!expected.includes(status)) trace.violation('done', `step ${stepId} is ${status}`);
    // A lock lasts only as long as its process; the monitor checks it.
    const stays = spec.kind !== 'observe' && spec.kind !== 'lock';
    if (!spec.skip && stays) checkApplied(context, { stepId, nodeId });
  }
}

function checkApplied(
  { reader, layout, hosts, trace }: CheckContext,
  { stepId, nodeId }: Pick<StepRow, 'stepId' | 'nodeId'>,
): void {
  if (hosts.effects.get(stepId)?.checksLeft !== 0) trace.violation('done', `${stepId} has no visible effect`);
  if (nodeId === null || !joinsNodes(layout.locate(stepId).spec.kind)) return;
  const node = reader.nodeStatus(nodeIdSchema.parse(nodeId));
  if (node !== 'active') trace.violation('done', `${nodeId} is ${node}`);
}

/** All reversible effects are gone, and all that existed before the run remain. */
export function checkRestored({ layout, hosts, trace }: CheckContext, before: ReadonlySet<string>): void {
  for (const [stepId, { by }] of hosts.effects) {
    const { spec } = layout.locate(stepId);
    if (by !== 'before' && spec.rollback) trace.violation('restored', `${stepId} is still there`);
  }
  for (const stepId of before) {
    if (!hosts.effects.has(stepId)) trace.violation('keeps-existing', `${stepId} is gone`);
  }
}
