import { defaultDrain } from '../../src/shared/model/change.ts';
import { clusterIdSchema, nodeIdSchema, stepIdSchema } from '../../src/shared/model/ids.ts';
import { PLAN_VERSION, type Plan, type PlannedPhase } from '../../src/shared/model/plan.ts';

/** A phase with one batch. The hosts' ids are their names. */
export function phaseOn(
  id: string,
  hosts: readonly string[],
  changes: Partial<PlannedPhase> = {},
): PlannedPhase {
  const steps = hosts.map((host) => ({
    id: stepIdSchema.parse(`${id}/${host}`),
    nodeId: nodeIdSchema.parse(host),
    title: `${id} ${host}`,
  }));
  return {
    id,
    title: id.toUpperCase(),
    purpose: '',
    deadlineMs: 1000,
    undo: '',
    reversal: 'nothing',
    skip: null,
    pauseBefore: false,
    batches: [steps],
    ...changes,
  };
}

/** An install plan with only these phases. */
export function planOf(phases: readonly PlannedPhase[]): Plan {
  return {
    version: PLAN_VERSION,
    operation: 'install',
    clusterId: clusterIdSchema.parse('c'),
    clusterName: 'c',
    madeAt: '',
    madeWith: '0.1.0',
    desired: {},
    stageBefore: 'none',
    pauseBetween: false,
    mayCreateCluster: false,
    drain: defaultDrain,
    phases: [...phases],
    findings: [],
  };
}
