import type { Batches, Desired } from '../../src/main/orchestrator/engine/phase.ts';
import {
  clusterStep,
  inBatches,
  initialServerOf,
  inOneBatch,
  type Named,
  oneByOne,
  selectedAgentsOf,
  serversOf,
} from '../../src/main/orchestrator/phases/steps.ts';
import type { Node } from '../../src/shared/model/node.ts';
import type { PhaseSpec, Scenario } from './scenario.ts';

/** A step's position in the plan. */
export interface StepPosition {
  readonly spec: PhaseSpec;
  /** The number of its batch in the whole plan. */
  readonly group: number;
  /** The number of the step in the whole plan. */
  readonly position: number;
  readonly host: string | null;
}

export interface Layout {
  /** Phases that have a step, in order, with the ids of their steps. */
  readonly phases: readonly { readonly spec: PhaseSpec; readonly stepIds: readonly string[] }[];
  readonly locate: (stepId: string) => StepPosition;
  /** Whether a phase runs again on every resume. */
  readonly repeats: (phaseId: string) => boolean;
  /** Looks up a step by its numbers, which wrap around. */
  readonly stepAt: (numbers: { readonly phase: number; readonly step: number }) => string;
}

export function stepsOf({ id, kind, group }: PhaseSpec, desired: Desired): Batches {
  if (group === 'cluster') return clusterStep(id, `Do ${id}`);
  const nodes = nodesOf(kind, desired);
  const title = ({ hostname }: Named) => `Do ${id} on ${hostname}`;
  if (group === 'together') return inOneBatch(id, nodes, title);
  if (group === 'one-by-one') return oneByOne(id, nodes, title);
  return inBatches(id, nodes, { size: 2, title });
}

function nodesOf(kind: PhaseSpec['kind'], desired: Desired): readonly Node[] {
  if (kind === 'start') return [initialServerOf(desired)];
  if (kind === 'join') return serversOf(desired).filter(({ isInitial }) => !isInitial);
  return kind === 'agents' ? selectedAgentsOf(desired) : desired.nodes;
}

export function layoutOf({ phases }: Scenario, desired: Desired): Layout {
  const places = new Map<string, StepPosition>();
  let group = 0;
  const laidOut = phases.map((spec) => {
    const batches = stepsOf(spec, desired);
    for (const batch of batches) {
      group += 1;
      for (const { id, nodeId } of batch) {
        const host = desired.nodes.find((node) => node.id === nodeId)?.hostname ?? null;
        places.set(id, { spec, group, position: places.size, host });
      }
    }
    return { spec, stepIds: batches.flat().map(({ id }): string => id) };
  });
  const filled = laidOut.filter(({ stepIds }) => stepIds.length > 0);
  return {
    phases: filled,
    locate: (stepId) => {
      const place = places.get(stepId);
      if (place === undefined) throw new Error(`no step ${stepId} in the scenario`);
      return place;
    },
    repeats: (phaseId) => {
      const kind = phases.find(({ id }) => id === phaseId)?.kind;
      return kind === 'observe' || kind === 'lock';
    },
    stepAt: ({ phase, step }) => {
      const ids = filled[phase % Math.max(1, filled.length)]?.stepIds ?? [];
      return ids[step % Math.max(1, ids.length)] ?? '';
    },
  };
}
