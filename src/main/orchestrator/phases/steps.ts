import type { Bundle } from '../../../shared/model/bundle.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import { type StepId, stepIdSchema } from '../../../shared/model/ids.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { PlannedStep } from '../../../shared/model/plan.ts';
import { settingFixes } from '../../../shared/words/fixes.ts';
import { mapLimited } from '../../platform/concurrency.ts';
import { isSelected } from '../engine/limit.ts';
import type { ApplyResult, Batches, Desired, Step } from '../engine/phase.ts';

/** The id is the same in every plan of a cluster. */
export function nodeStepId(phaseId: string, node: Node): StepId {
  return stepIdSchema.parse(`${phaseId}/${node.hostname}`);
}

/** One step per node, all in one batch. */
export function inOneBatch(phaseId: string, nodes: readonly Node[], title: (node: Node) => string): Batches {
  return nodes.length === 0 ? [] : [nodes.map((node) => nodeStep(phaseId, node, title))];
}

/** One step per node, each in its own batch. */
export function oneByOne(phaseId: string, nodes: readonly Node[], title: (node: Node) => string): Batches {
  return nodes.map((node) => [nodeStep(phaseId, node, title)]);
}

export function inBatches(
  phaseId: string,
  nodes: readonly Node[],
  options: { readonly size: number; readonly title: (node: Node) => string },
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

function nodeStep(phaseId: string, node: Node, title: (node: Node) => string): PlannedStep {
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

export function joiningServersOf(desired: Desired): readonly Node[] {
  return desired.nodes.filter((node) => node.role === 'server' && !node.isInitial);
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
export async function applyEach(
  batch: readonly Step[],
  parallel: number,
  work: (step: Step) => Promise<void>,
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
