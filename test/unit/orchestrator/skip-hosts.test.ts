import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ChangingPhase, ReadOnlyPhase } from '../../../src/main/orchestrator/engine/phase.ts';
import { hostsSkippedBefore } from '../../../src/main/orchestrator/engine/run-state.ts';
import { inOneBatch, nodeOf } from '../../../src/main/orchestrator/phases/steps.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import type { NodeId, RunId } from '../../../src/shared/model/ids.ts';
import { type EngineHarness, engineHarness } from '../../support/engine-harness.ts';
import { operationOf, rollback } from '../../support/rollback-harness.ts';
import { type ToyState, toyPhase, withRollback } from '../../support/toy-phase.ts';

let harness: EngineHarness;
let toys: ToyState;

beforeEach(() => {
  harness = engineHarness({ servers: 3, agents: 2 });
  toys = { done: new Set(), log: [] };
});
afterEach(() => harness.close());

const idOf = (hostname: string): NodeId => {
  const node = harness.desired.nodes.find((one) => one.hostname === hostname);
  if (node === undefined) throw new Error(`no ${hostname}`);
  return node.id;
};
const only = (...hostnames: readonly string[]) => new Set(hostnames.map(idOf));
const statusOf = (runId: RunId, stepId: string) =>
  harness.journal.steps(runId).find((step) => step.stepId === stepId)?.status;

/** Checks every host, and fails for the dead ones. */
function connecting(dead: ReadonlySet<string>, asked: string[]): ReadOnlyPhase {
  return {
    kind: 'observe',
    id: 'connect',
    title: 'Connect',
    purpose: 'Reach the hosts.',
    undo: 'Nothing was changed.',
    plan: ({ nodes }) => inOneBatch('connect', nodes, ({ hostname }) => `Log in to ${hostname}`),
    verify: async (_ctx, step) => {
      const { hostname } = nodeOf(step);
      asked.push(hostname);
      if (!dead.has(hostname)) return { state: 'met', evidence: 'logged in' };
      return { state: 'failed', error: new MusterError('host-unreachable', `${hostname} does not answer.`) };
    },
  };
}

describe('a run without a host', () => {
  it('never contacts it, skips its steps in every phase, and finishes the others', async () => {
    const asked: string[] = [];
    const phases = [connecting(new Set(['a1']), asked), toyPhase(toys), toyPhase(toys, { id: 'later' })];
    const { run, status } = await harness.run({ phases }, { skippedHosts: only('a1') });
    expect(status).toBe('done');
    expect(asked.toSorted()).toEqual(['a2', 's1', 's2', 's3']);
    expect(toys.log).toEqual(['toy: s1 s2 s3 a2', 'later: s1 s2 s3 a2']);
    expect(['connect/a1', 'toy/a1', 'later/a1'].map((id) => statusOf(run.id, id))).toEqual(
      Array(3).fill('skipped'),
    );
  });

  it('continues after it stopped at that host, and repeats nothing', async () => {
    const phases = [toyPhase(toys, { size: 1, fails: new Set(['s3']) }), toyPhase(toys, { id: 'later' })];
    const stopped = await harness.run({ phases });
    expect(stopped.status).toBe('stopped');
    toys.log.length = 0;
    const resumed = await harness.resume(stopped.run.id, { phases }, { skippedHosts: only('s3') });
    expect(resumed.status).toBe('done');
    expect(toys.log).toEqual(['toy: a1', 'toy: a2', 'later: s1 s2 a1 a2']);
    expect(hostsSkippedBefore(resumed.run.plan, harness.journal.steps(resumed.run.id))).toEqual(only('s3'));
  });

  it('is not confused with one that skipped a phase', async () => {
    const phases: ChangingPhase[] = [{ ...toyPhase(toys), skipWarning: 'Sure?' }];
    const { run } = await harness.run({ phases }, { runOptions: { skip: new Map([['toy', 'not needed']]) } });
    expect(hostsSkippedBefore(run.plan, harness.journal.steps(run.id))).toEqual(new Set());
  });

  it('keeps the node if it stops before the phase that removes it', async () => {
    const nodeStatus = { during: 'draining', after: 'removed' } as const;
    const phases = [connecting(new Set(['s1']), []), toyPhase(toys, { nodeStatus })];
    expect((await harness.run({ phases }, { skippedHosts: only('s3') })).status).toBe('stopped');
    expect(harness.nodeById(idOf('s3')).status).not.toBe('removed');
  });

  it('that removes nodes remembers the host, until a later run has cleaned it', async () => {
    const saved = new Set<NodeId>();
    const cleanups = { save: (id: NodeId) => saved.add(id), remove: (id: NodeId) => saved.delete(id) };
    const nodeStatus = { during: 'draining', after: 'removed' } as const;
    await harness.run({ phases: [toyPhase(toys, { nodeStatus })] }, { cleanups, skippedHosts: only('a2') });
    expect(saved).toEqual(only('a2'));
    expect(harness.nodeById(idOf('a2')).status).toBe('removed');
    expect(toys.log).toEqual(['toy: s1 s2 s3 a1']);

    await harness.run({ phases: [toyPhase(toys, { nodeStatus })] }, { cleanups });
    expect(toys.log.at(-1)).toBe('toy: a2');
    expect(saved).toEqual(new Set());
  });
});

describe('a rollback without a host', () => {
  const leaves = { during: 'draining', after: 'removed' } as const;
  const saved = new Set<NodeId>();
  const cleanups = { save: (id: NodeId) => saved.add(id), remove: (id: NodeId) => saved.delete(id) };
  const phases = (leave: (hostname: string) => void) => [
    withRollback(toyPhase(toys, { id: 'prepare' }), toys),
    withRollback(toyPhase(toys, { id: 'join' }), toys, {
      singleBatch: true,
      nodeStatus: leaves,
      removeFromCluster: async (_ctx, step) => leave(nodeOf(step).hostname),
    }),
  ];
  beforeEach(() => saved.clear());

  it('removes its node from the cluster before others leave, and cleans the host when it is back', async () => {
    const all = phases((hostname) => toys.log.push(`leave: ${hostname}`));
    const { run } = await harness.run({ phases: all });
    toys.log.length = 0;
    const skippedHosts = only('s3');
    const back = await rollback(harness, run.id, operationOf(all), { skippedHosts, cleanups });
    expect(back).toMatchObject({ status: 'rolled-back', error: null });
    expect(toys.log).toEqual(['leave: s3', 'undo join: a2 a1 s2 s1', 'undo prepare: a2 a1 s2 s1']);
    expect(saved).toEqual(only('s3'));
    expect(harness.nodeById(idOf('s3')).status).toBe('removed');
    expect([...toys.done]).toEqual(['prepare/s3', 'join/s3']);

    toys.log.length = 0;
    const again = await rollback(harness, run.id, operationOf(all), { cleanups });
    expect(again.status).toBe('rolled-back');
    expect(toys.log).toEqual(['undo join: s3', 'undo prepare: s3']);
    expect(toys.done.size).toBe(0);
  });

  it('removes no other server while the dead one cannot leave: etcd could lose its quorum', async () => {
    const all = phases(() => {
      throw new MusterError('cluster-api', 'only 1 of 3 voters are healthy, and quorum needs 2.');
    });
    const { run } = await harness.run({ phases: all });
    toys.log.length = 0;
    const back = await rollback(harness, run.id, operationOf(all), { skippedHosts: only('s3'), cleanups });
    expect(back).toMatchObject({ status: 'needs-attention', error: { code: 'cluster-api' } });
    expect(toys.log).toEqual([]);
  });
});
