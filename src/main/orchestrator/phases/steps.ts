import type { Bundle } from '../../../shared/model/bundle.ts';
import { isRemoval, type NodeChange } from '../../../shared/model/change.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import { type StepId, stepIdSchema } from '../../../shared/model/ids.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { PlannedStep } from '../../../shared/model/plan.ts';
import { traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import { type Stage, stageOf } from '../../../shared/rules/converge/plan-changes.ts';
import { changeRows } from '../../../shared/words/changes.ts';
import { settingFixes } from '../../../shared/words/fixes.ts';
import { mapLimited } from '../../platform/concurrency.ts';
import { isSelected } from '../engine/limit.ts';
import type { ApplyResult, Batches, Desired, Preview, ReadTools, Step } from '../engine/phase.ts';

/** All that planning a step needs. The node may have been removed by the time a run is resumed. */
export type Named = Pick<Node, 'id' | 'hostname'>;

/** The id is the same in every plan of a cluster. */
export function nodeStepId(phaseId: string, node: Named): StepId {
  return stepIdSchema.parse(`${phaseId}/${node.hostname}`);
}

/** One step per node, all in one batch. */
export function inOneBatch(
  phaseId: string,
  nodes: readonly Named[],
  title: (node: Named) => string,
): Batches {
  return nodes.length === 0 ? [] : [nodes.map((node) => nodeStep(phaseId, node, title))];
}

/** One step per node, each in its own batch. */
export function oneByOne(phaseId: string, nodes: readonly Named[], title: (node: Named) => string): Batches {
  return nodes.map((node) => [nodeStep(phaseId, node, title)]);
}

export function inBatches(
  phaseId: string,
  nodes: readonly Named[],
  options: { readonly size: number; readonly title: (node: Named) => string },
): Batches {
  const batches: PlannedStep[][] = [];
  for (let start = 0; start < nodes.length; start += options.size) {
    batches.push(
      nodes.slice(start, start + options.size).map((node) => nodeStep(phaseId, node, options.title)),
    );
  }
  return batches;
}

/** A single step for the whole cluster. */
export function clusterStep(phaseId: string, title: string): Batches {
  return [[{ id: stepIdSchema.parse(phaseId), nodeId: null, title }]];
}

function nodeStep(phaseId: string, node: Named, title: (node: Named) => string): PlannedStep {
  return { id: nodeStepId(phaseId, node), nodeId: node.id, title: title(node) };
}

/** @throws MusterError `bad-input` if none was chosen, or it has left the cluster. */
export function initialServerOf(desired: Pick<Desired, 'cluster' | 'nodes'>): Node {
  const initial = desired.nodes.find((node) => node.isInitial);
  if (initial !== undefined) return initial;
  throw new MusterError('bad-input', `Cluster ${desired.cluster.name} has no initial server.`, {
    fix: [settingFixes.initialServer, commandStep('To start a new run', 'up', 'site.yaml')],
  });
}

/** The nodes that have a change in one of these stages, in the order of the plan. */
export function changedNodes({ changes = [] }: Desired, ...stages: readonly Stage[]): readonly Named[] {
  return changes.flatMap((change) =>
    stages.includes(stageOf(change)) ? [{ id: change.nodeId, hostname: change.hostname }] : [],
  );
}

export function changeOf(
  { changes = [] }: Desired,
  step: Step,
  ...actions: readonly NodeChange['action'][]
): NodeChange {
  const change = changes.find(({ nodeId, action }) => nodeId === step.nodeId && actions.includes(action));
  if (change === undefined) throw new Error(`step ${step.id} has no planned change`);
  return change;
}

/** For a dry run: what the plan says about each step. */
export function previewChanges(
  desired: Desired,
  batch: readonly Step[],
  ...actions: readonly NodeChange['action'][]
): readonly Preview[] {
  return batch.flatMap((step) =>
    changeRows([changeOf(desired, step, ...actions)]).map(({ text, details }) => ({
      nodeId: step.nodeId,
      would: 'change',
      text: details.length === 0 ? text : `${text} (${details.join('; ')})`,
      diff: null,
    })),
  );
}

/** The nodes with the roles that they have now. A run that changes a role saves the new one once the node has left. */
export function currentNodes({
  desired,
  nodeById,
}: Pick<ReadTools, 'desired' | 'nodeById'>): readonly Node[] {
  const removed = new Set(desired.changes?.filter(isRemoval).map(({ nodeId }) => nodeId));
  return desired.nodes.map((node) => {
    // This is called for each host, so reading every node from the database would take quadratic time.
    if (node.reassignment === null && !removed.has(node.id)) return node;
    const { role, reassignment } = nodeById(node.id);
    return { ...node, role, reassignment };
  });
}

/** The installed binary of RKE2 or K3s. */
export function binaryOf({ facts }: Node, { cluster }: Desired): string {
  const { binaryCandidates, binaryName } = traitsOf(cluster.distribution);
  const found = new Set(facts?.installed.flatMap(({ paths }) => paths));
  return binaryCandidates.find((path) => found.has(path)) ?? binaryCandidates[0] ?? binaryName;
}

export function serversOf(desired: Desired): readonly Node[] {
  return desired.nodes.filter((node) => node.role === 'server');
}

/** The agents that the run may change. The first one is the canary. */
export function selectedAgentsOf(desired: Desired): readonly Node[] {
  return desired.nodes.filter((node) => node.role === 'agent' && isSelected(desired, node));
}

export function nodeOf(step: Step): Node {
  if (step.node === null) throw new Error(`step ${step.id} has no node`);
  return step.node;
}

export function targetOf(desired: Desired, node: Node) {
  const target = desired.targets.get(node.id);
  if (target === undefined) throw new Error(`no SSH target for ${node.hostname}`);
  return target;
}

export function allApplied(batch: readonly Step[]): ReadonlyMap<StepId, ApplyResult> {
  return new Map(batch.map((step) => [step.id, { ok: true } as const]));
}

/** Runs `work` for each step, at most `parallel` at a time. A MusterError fails only its own step. */
export async function applyEach<S extends Step>(
  batch: readonly S[],
  parallel: number,
  work: (step: S) => Promise<void>,
): Promise<ReadonlyMap<StepId, ApplyResult>> {
  const results = await mapLimited(batch, parallel, async (step): Promise<[StepId, ApplyResult]> => {
    try {
      await work(step);
      return [step.id, { ok: true }];
    } catch (error) {
      if (error instanceof MusterError) return [step.id, { ok: false, error }];
      throw error;
    }
  });
  return new Map(results);
}

/** Preflight blocks a plan without a bundle. */
export function bundleOf(desired: Desired): Bundle {
  if (desired.bundle !== null) return desired.bundle;
  throw new MusterError('bundle-incomplete', `Cluster ${desired.cluster.name} has no bundle.`, {
    fix: settingFixes.bundle,
  });
}
