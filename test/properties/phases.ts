import type { Desired, Operation, Phase, PhaseRollback } from '../../src/main/orchestrator/engine/phase.ts';
import { install as installInfo } from '../../src/shared/operations/install.ts';
import { stepsOf } from './layout.ts';
import type { PhaseSpec, Scenario } from './scenario.ts';
import type { World } from './world.ts';

const joins = { during: 'installing', after: 'active' } as const;
const leaves = { during: 'draining', after: 'removed' } as const;

/** Real phases that act on the fake world. */
export function operationOf({ phases }: Pick<Scenario, 'phases'>, world: World): Operation {
  return { ...installInfo, phases: phases.map((spec) => phaseOf(spec, world)) };
}

export function isSkippable({ kind }: PhaseSpec): boolean {
  return kind === 'change' || kind === 'look';
}

function phaseOf(spec: PhaseSpec, world: World): Phase {
  const { id, kind } = spec;
  const base = {
    id,
    title: id,
    purpose: 'Be tried.',
    undo: 'Take it back.',
    plan: (desired: Desired) => stepsOf(spec, desired),
    ...(isSkippable(spec) && { skipWarning: 'Sure?' }),
  };
  const verify: Phase['verify'] = (ctx, step) => world.look(ctx, spec, step);
  if (kind === 'look') return { ...base, kind: 'observe', verify };
  return {
    ...base,
    kind: 'change',
    changes: spec.touches,
    verify,
    ...(kind === 'hold' && { alwaysRuns: true }),
    ...(kind === 'start' && { installStage: 'joining-servers' as const }),
    ...(joinsNodes(kind) && { nodeStatus: joins }),
    ...(spec.rollback && { rollback: rollbackOf(spec, world) }),
    before: async (_ctx, step) => world.before(step),
    gate: (ctx, batch) => world.gate(ctx, spec, batch),
    run: (ctx, batch) => world.act(ctx, spec, batch),
  };
}

function rollbackOf(spec: PhaseSpec, world: World): PhaseRollback {
  return {
    planUndo: ({ there }) =>
      there === false ? { action: 'restore' } : { action: 'keep', description: 'It was there before.' },
    isUndone: (ctx, step) => world.lookBack(ctx, spec, step),
    undo: (ctx, batch) => world.undo(ctx, spec, batch),
    ...(joinsNodes(spec.kind) && { nodeStatus: leaves }),
    ...(spec.kind === 'start' && { installStage: 'none' as const }),
  };
}

/** Whether phases of this kind join nodes to the cluster. */
export function joinsNodes(kind: PhaseSpec['kind']): boolean {
  return kind === 'start' || kind === 'join' || kind === 'agents';
}
