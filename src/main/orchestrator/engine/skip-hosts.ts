import type { NodeId } from '../../../shared/model/ids.ts';
import type { Plan, PlannedPhase, PlannedStep } from '../../../shared/model/plan.ts';
import type { RunStep } from '../../../shared/model/run.ts';
import type { Desired, Phase } from './phase.ts';
import type { BatchDeps } from './run-batch.ts';
import { isSettled, readRunState } from './standing.ts';

/** Why a step was skipped. */
export const HOST_SILENT = 'The host does not answer.';

/** Whether a run continues without the host of a node. */
export function isSkipped({ skippedHosts }: Pick<Desired, 'skippedHosts'>, nodeId: NodeId | null): boolean {
  return nodeId !== null && skippedHosts?.has(nodeId) === true;
}

/** Hosts that a run has continued without. Steps of a phase that was skipped as a whole say nothing of their hosts. */
export function hostsSkippedBefore(
  { phases }: Pick<Plan, 'phases'>,
  steps: Iterable<Pick<RunStep, 'phaseId' | 'nodeId' | 'status'>>,
): ReadonlySet<NodeId> {
  const whole = new Set(phases.flatMap(({ id, skip }) => (skip === null ? [] : [id])));
  return new Set(
    [...steps].flatMap(({ phaseId, nodeId, status }) =>
      status === 'skipped' && nodeId !== null && !whole.has(phaseId) ? [nodeId] : [],
    ),
  );
}

/** Skips everything that is left to do on hosts that do not answer, before anything else is done. */
export function skipHosts(
  { phases }: Pick<Plan, 'phases'>,
  { journal, tools }: Pick<BatchDeps, 'journal' | 'tools'>,
): void {
  const standing = readRunState(journal, { id: tools.runId });
  const isOpen = ({ id, nodeId }: PlannedStep) =>
    isSkipped(tools.desired, nodeId) && !isSettled(standing, id);
  const steps = phases.flatMap(({ batches, skip }) => (skip === null ? batches.flat() : []));
  for (const { id } of steps.filter(isOpen)) {
    journal.settleStep(tools.runId, id, { status: 'skipped', output: HOST_SILENT });
  }
}

/**
 * Gives up the skipped nodes of a phase that removes nodes, and remembers what is left on their hosts. Not before the run reaches that phase: if
 * it stops earlier, they are still members.
 */
export function abandonSkippedNodes(
  { planned, phase }: { readonly planned: PlannedPhase; readonly phase: Phase },
  { tools, life }: Pick<BatchDeps, 'tools' | 'life'>,
): void {
  if (planned.skip !== null || phase.kind !== 'change' || phase.nodeStatus?.after !== 'removed') return;
  for (const { nodeId } of planned.batches.flat()) {
    if (nodeId !== null && isSkipped(tools.desired, nodeId) && tools.nodeById(nodeId).status !== 'removed')
      life.abandon(nodeId);
  }
}
