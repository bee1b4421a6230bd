import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { z } from 'zod';
import type { UndoStep, WriteTools } from '../../../src/main/orchestrator/engine/phase.ts';
import { drain, uncordonAfterFailure } from '../../../src/main/orchestrator/operations/converge/drain.ts';
import { joinAgents } from '../../../src/main/orchestrator/operations/converge/join-nodes.ts';
import { installedBefore } from '../../../src/main/orchestrator/phases/roll-back-nodes.ts';
import { type CallContext, rootContext } from '../../../src/main/platform/call-context.ts';
import type { NodePatch } from '../../../src/main/ports/cluster-api.ts';
import { defaultDrain } from '../../../src/shared/model/change.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import { clusterRow, nodeRow } from '../../support/descriptions.ts';
import { fakeLists } from '../../support/fake-objects.ts';

const LONGHORN = '/apis/longhorn.io/v1beta2';
const cluster = clusterRow();
const s1 = nodeRow('s1', 'server');
const a1 = nodeRow('a1', 'agent');
const a2 = nodeRow('a2', 'agent', { status: 'failed' });
const stepOf = (before: object) => ({ id: 'step', nodeId: a1.id, node: a1, before }) as UndoStep;
const added = stepOf({ installed: false, inLonghorn: false });
const refusal = new MusterError('cluster-api', 'HTTP 500.', { detail: 'webhook denied', retryable: true });

interface World {
  readonly force?: boolean;
  readonly fault?: 'refuses' | 'fails' | 'hangs';
  /** The user has done this before the run. */
  readonly isCordoned?: boolean;
  readonly isDisabled?: boolean;
  readonly isAbsent?: boolean;
  /** a1 has the only replica, and s1 can take it. */
  readonly move?: 'succeeds' | 'stalls' | 'fails';
  /** Another agent, which has a replica too. */
  readonly a2?: 'stays' | 'leaves';
  readonly kubeletVersion?: string;
  /** The volumes that the plan of a removal moves. */
  readonly movedVolumes?: readonly string[];
}

function replicaNodes({ a2: other, move }: World): readonly string[] {
  if (other !== undefined) return ['a2', 'a1'];
  return move === undefined ? ['s1', 'a1'] : ['a1'];
}

/** s1 and a1 each have a replica of volume db. `done` lists the changes in order. */
function harness(world: World = {}) {
  const done: string[] = [];
  const warnings: string[] = [];
  const ctx = rootContext({ log: { ...rootContext().log, warn: (line) => void warnings.push(line) } });
  let nodes = [s1, a1, a2].map(({ hostname: name }) => ({
    name,
    labels: {},
    annotations: {},
    unschedulable: world.isCordoned === true,
    conditions: [{ type: 'Ready', status: 'True' }],
    kubeletVersion: world.kubeletVersion ?? cluster.version,
  }));
  const own = {
    metadata: { namespace: 'ns', name: 'a1', annotations: {} },
    spec: {
      allowScheduling: world.isDisabled !== true,
      evictionRequested: false,
      disks: { d: { path: '/var/lib/longhorn/' } },
    },
  };
  const replicas = replicaNodes(world).map((nodeID) => ({
    metadata: { namespace: 'ns', name: nodeID },
    spec: { volumeName: 'db', nodeID, healthyAt: 'then' },
  }));
  const conditions = ['Ready', 'Schedulable'].map((type) => ({ type, status: 'True' }));
  const target = {
    metadata: { name: 's1' },
    spec: { allowScheduling: true, disks: { d: { allowScheduling: true } } },
    status: { conditions, diskStatus: { d: { conditions, storageAvailable: 1 } } },
  };
  const longhornNodes = world.isAbsent ? [] : [target, own];
  const { list } = fakeLists({
    [`${LONGHORN}/nodes`]: longhornNodes,
    [`${LONGHORN}/replicas`]: replicas,
    [`${LONGHORN}/volumes`]: [{ metadata: { name: 'db' }, spec: { numberOfReplicas: 2 } }],
  });
  const evict = () => {
    if (world.move === 'fails') target.spec.allowScheduling = false;
    if (world.move === 'succeeds') for (const { spec } of replicas) spec.nodeID = 's1';
  };
  const api = {
    list: async (listing: CallContext, path: string, item: z.ZodType) => {
      if (world.fault === 'fails') throw refusal;
      const { signal } = listing;
      if (world.fault === 'hangs')
        await new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
      return list(listing, path, item);
    },
    send: async (_ctx: unknown, method: string, path: string, body: typeof own) => {
      if (world.fault === 'refuses') throw refusal;
      if (method === 'DELETE') {
        done.push(`delete ${path.split('/').slice(-2).join('/')}`);
        return (path.includes('replicas') ? replicas : longhornNodes).pop();
      }
      const entries = Object.entries({ ...own.metadata.annotations, ...body.metadata.annotations });
      own.metadata.annotations = Object.fromEntries(entries.filter(([, value]) => value !== null));
      Object.assign(own.spec, body.spec);
      if (body.spec.evictionRequested) setTimeout(evict, 5000);
      if (Object.hasOwn(body.spec, 'evictionRequested'))
        return done.push(body.spec.evictionRequested ? 'evict' : 'cancel eviction');
      return done.push(body.spec.allowScheduling ? 'enable' : 'disable');
    },
    nodes: async () => nodes,
    pods: async () => [],
    budgets: async () => [],
    localVolumes: async () => [],
    patchNode: async (_ctx: unknown, name: string, patch: NodePatch) => {
      done.push(patch.unschedulable ? 'cordon' : 'uncordon');
      Object.assign(nodes.find((node) => node.name === name) ?? {}, patch);
    },
    deleteNode: async (_ctx: unknown, name: string) => {
      done.push('delete Node');
      nodes = nodes.filter((node) => node.name !== name);
    },
    deleteSecret: async () => undefined,
    hasSecret: async () => false,
  };
  const tools = {
    runId: 'run',
    desired: {
      site: { name: 'Mill' },
      cluster,
      nodes: [s1, a1, a2],
      targets: new Map([s1, a1].map(({ id, hostname }) => [id, { name: hostname }])),
      changes: [{ nodeId: a1.id, movedVolumes: world.movedVolumes }],
      ...(world.a2 === 'leaves' && { removedByRollback: new Set([a1.id, a2.id]) }),
      drain: { ...defaultDrain, force: world.force === true },
    },
    nodeById: (id: string) => [s1, a1, a2].find((node) => node.id === id),
    liveCluster: async () => ({ isReachable: true, via: s1, nodes }),
    clusterAccess: { connect: async () => api },
    hosts: { reader: async () => ({ read: async () => ({ exitCode: 1, stdout: '' }) }) },
    bundles: { stagingDirectory: '/staged' },
    playbooks: {
      run: async () => {
        done.push('uninstall');
        return { hosts: new Map([[a1.id, { ok: true, changed: 1, error: null }]]) };
      },
    },
    reportWait: () => undefined,
  } as unknown as WriteTools;
  return { ctx, tools, done, warnings, target };
}

async function rollBack(world: World, step = added) {
  const { ctx, tools, done, warnings } = harness(world);
  const results = joinAgents.rollback?.undo(ctx, [step], tools);
  await vi.advanceTimersByTimeAsync(700_000);
  return { result: (await results)?.get(step.id), done, warnings: warnings.join('\n') };
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe('a rollback of a node in Longhorn', () => {
  it('disables scheduling before the node leaves, and names the lost replica and the data that stays', async () => {
    const { done, warnings } = await rollBack({});
    expect(done).toEqual([
      'cordon',
      'disable',
      'uninstall',
      'delete Node',
      'delete replicas/a1',
      'delete nodes/a1',
    ]);
    expect(warnings).toContain('Longhorn volume db drops to 1 replica');
    expect(warnings).toContain('replica data stays in /var/lib/longhorn/ on a1');
  });

  it('moves a last replica before the host is uninstalled', async () => {
    const { done } = await rollBack({ move: 'succeeds' });
    expect(done).toEqual(['cordon', 'disable', 'evict', 'uninstall', 'delete Node', 'delete nodes/a1']);
  });

  it.each([
    ['stalls', 'waiting for 1 Longhorn replica to move off a1'],
    ['fails', 'has its last healthy replica on a1'],
  ] as const)('keeps the node and cancels the eviction if the move %s', async (move, message) => {
    expect(await rollBack({ move })).toMatchObject({
      result: { error: { message: expect.stringContaining(message) } },
      done: ['cordon', 'disable', 'evict', 'cancel eviction', 'enable', 'uncordon'],
    });
  });

  it.each(['stalls', 'fails'] as const)('keeps a last replica despite force if its move %s', async (move) => {
    expect(await rollBack({ move, force: true })).toMatchObject({
      result: { error: { message: expect.stringContaining('has its last healthy replica on a1') } },
      done: ['cordon', 'disable', 'evict', 'cancel eviction', 'enable', 'uncordon'],
    });
  });

  it('warns and continues if the move times out, but another node has a healthy replica', async () => {
    const { result, warnings } = await rollBack({ move: 'stalls', a2: 'stays' });
    expect(result).toEqual({ ok: true });
    expect(warnings).toMatch(/to move off a1.*Continuing/);
  });

  it('does not count a replica on a failed node that the rollback removes too', async () => {
    const { result, done } = await rollBack({ move: 'stalls', a2: 'leaves' });
    expect(result).toMatchObject({
      error: { message: expect.stringContaining('last healthy replica on a1') },
    });
    expect(done).not.toContain('uninstall');
  });

  it('drains a Ready node that runs another version', async () => {
    const { done } = await rollBack({ kubeletVersion: 'v1.0.0' });
    expect(done.slice(0, 3)).toEqual(['cordon', 'disable', 'uninstall']);
  });

  it('cancels only the eviction if the user had disabled scheduling', async () => {
    const { done } = await rollBack({ move: 'fails', isDisabled: true });
    expect(done).toEqual(['cordon', 'evict', 'cancel eviction', 'uncordon']);
  });

  it('deletes the Longhorn node again after an interruption, but not after a refusal', async () => {
    const { ctx, tools } = harness({ fault: 'refuses' });
    const undone = joinAgents.rollback?.undo(ctx, [added], tools);
    await vi.advanceTimersByTimeAsync(180_000);
    await undone;
    const stateOf = async (appliedAt: number | null) =>
      (await joinAgents.rollback?.isUndone(ctx, { ...added, appliedAt }, tools))?.state;
    expect([await stateOf(null), await stateOf(1)]).toEqual(['pending', 'met']);
  });

  it('only warns if Longhorn refuses', async () => {
    const { result, warnings } = await rollBack({ fault: 'refuses' });
    expect(result).toEqual({ ok: true });
    expect(warnings).toContain('webhook denied');
  });

  it.each([true, null])(
    'changes nothing in Longhorn if inLonghorn was %s before the run',
    async (inLonghorn) => {
      const { done, warnings } = await rollBack({}, stepOf({ installed: false, inLonghorn }));
      expect(done).toEqual(['cordon', 'uninstall', 'delete Node']);
      expect(warnings).toContain('a1 and its replicas stay in Longhorn');
    },
  );

  it.each<[World, boolean | null]>([
    [{}, true],
    [{ isAbsent: true }, false],
    [{ fault: 'fails' }, null],
  ])('saves whether the Longhorn node existed: %j', async (world, inLonghorn) => {
    const { ctx, tools } = harness(world);
    expect(await installedBefore(ctx, added, tools)).toEqual({ installed: false, inLonghorn });
  });

  it.each(['fails', 'hangs'] as const)('needs force if Longhorn %s', async (fault) => {
    expect(await rollBack({ fault })).toMatchObject({
      result: { error: { message: expect.stringContaining('the Longhorn replicas are unknown') } },
      done: ['cordon', 'uncordon'],
    });
    expect((await rollBack({ fault, force: true })).result).toEqual({ ok: true });
  });
});

it.each<[string, World, string[]]>([
  ['restores scheduling in Longhorn', {}, ['cordon', 'disable', 'enable', 'uncordon']],
  ['restores it on a node that the user cordoned', { isCordoned: true }, ['disable', 'enable']],
  ['does not enable scheduling that the user disabled', { isDisabled: true }, ['cordon', 'uncordon']],
])('a removal that fails after the drain %s', async (_name, world, expected) => {
  const { ctx, tools, done } = harness(world);
  await drain(ctx, added, tools, { leavesLonghorn: true });
  await uncordonAfterFailure(ctx, a1, tools);
  expect(done).toEqual(expected);
});

describe('a forced removal of a last replica that no node can take', () => {
  const remove = (movedVolumes: readonly string[]) => {
    const { ctx, tools, target } = harness({ move: 'fails', force: true, movedVolumes });
    target.spec.allowScheduling = false;
    return drain(ctx, added, tools, { leavesLonghorn: true });
  };

  it('stops if the plan said that it would move', async () => {
    await expect(remove(['db'])).rejects.toThrow('has its last healthy replica on a1');
  });

  it('continues if the plan named it as a loss', async () => {
    await expect(remove([])).resolves.toBeUndefined();
  });
});
