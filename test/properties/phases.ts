import type { Desired, Operation, Phase, PhaseRollback } from '../../src/main/orchestrator/engine/phase.ts';
import { install as installInfo } from '../../src/shared/operations/install.ts';
import type { FakeHosts } from './fake-hosts.ts';
import { stepsOf } from './layout.ts';
import type { PhaseSpec, Scenario } from './scenario.ts';

const joins = { during: 'installing', after: 'active' } as const;
const leaves = { during: 'draining', after: 'removed' } as const;

/** Real phases that act on the fake hosts. */
export function operationOf({ phases }: Pick<Scenario, 'phases'>, hosts: FakeHosts): Operation {
  return { ...installInfo, phases: phases.map((spec) => phaseOf(spec, hosts)) };
}

export function isSkippable({ kind }: PhaseSpec): boolean {
  return kind === 'change' || kind === 'observe';
}

function phaseOf(spec: PhaseSpec, hosts: FakeHosts): Phase {
  const { id, kind } = spec;
  const base = {
    id,
    title: id,
    purpose: 'Test the engine.',
    undo: 'Roll it back.',
    plan: (desired: Desired) => stepsOf(spec, desired),
    ...(isSkippable(spec) && { skipWarning: 'Sure?' }),
  };
  const verify: Phase['verify'] = (ctx, step) => hosts.check(ctx, spec, step);
  if (kind === 'observe') return { ...base, kind: 'observe', verify };
  return {
    ...base,
    kind: 'change',
    changes: spec.touches,
    verify,
    ...(kind === 'lock' && { alwaysRuns: true }),
    ...(kind === 'start' && { installStage: 'joining-servers' as const }),
    ...(joinsNodes(kind) && { nodeStatus: joins }),
    ...(spec.rollback && { rollback: rollbackOf(spec, hosts) }),
    before: async (_ctx, step) => hosts.before(step),
    gate: (ctx, batch) => hosts.gate(ctx, spec, batch),
    run: (ctx, batch) => hosts.apply(ctx, spec, batch),
  };
}

function rollbackOf(spec: PhaseSpec, hosts: FakeHosts): PhaseRollback {
  return {
    planUndo: ({ there }) =>
      there === false ? { action: 'restore' } : { action: 'keep', description: 'It was there before.' },
    isUndone: (ctx, step) => hosts.checkUndone(ctx, spec, step),
    undo: (ctx, batch) => hosts.undo(ctx, spec, batch),
    ...(joinsNodes(spec.kind) && { nodeStatus: leaves }),
    ...(spec.kind === 'start' && { installStage: 'none' as const }),
  };
}

/** Whether phases of this kind join nodes to the cluster. */
export function joinsNodes(kind: PhaseSpec['kind']): boolean {
  return kind === 'start' || kind === 'join' || kind === 'agents';
}
