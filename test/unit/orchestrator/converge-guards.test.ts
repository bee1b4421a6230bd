import { describe, expect, it } from 'vitest';
import {
  type Desired,
  deadlineMsOf,
  type UndoStep,
  type WriteTools,
} from '../../../src/main/orchestrator/engine/phase.ts';
import { drain } from '../../../src/main/orchestrator/operations/converge/drain.ts';
import { joinAgents } from '../../../src/main/orchestrator/operations/converge/join-nodes.ts';
import { removeMembers } from '../../../src/main/orchestrator/operations/converge/remove-members.ts';
import {
  removeAgents,
  removeDeadNodes,
} from '../../../src/main/orchestrator/operations/converge/remove-nodes.ts';
import { restartServers } from '../../../src/main/orchestrator/operations/converge/restart-nodes.ts';
import {
  saveSnapshot,
  saveSnapshotBeforeRollback,
} from '../../../src/main/orchestrator/operations/converge/save-snapshot.ts';
import { verifyCluster } from '../../../src/main/orchestrator/operations/converge/verify-cluster.ts';
import { serverAccess } from '../../../src/main/orchestrator/phases/join-cluster.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import { type ChangeAction, defaultDrain, type NodeChange } from '../../../src/shared/model/change.ts';
import { clusterIdSchema, stepIdSchema } from '../../../src/shared/model/ids.ts';
import type { Node } from '../../../src/shared/model/node.ts';
import type { PlannedPhase } from '../../../src/shared/model/plan.ts';
import { clusterRow, nodeRow } from '../../support/descriptions.ts';
import { etcdAnswers, type MemberHealth } from '../../support/etcd-answers.ts';
import { changeOf } from '../../support/node-change.ts';

let now = 0;
const ctx = rootContext({
  clock: {
    now: () => now,
    // Deadlines never pass, and polls take no real time.
    sleep: async (ms) => {
      if (ms > 1000) await new Promise(() => undefined);
      now += ms;
    },
  },
});
const cluster = clusterRow({ installStage: 'completed' });
const s1 = nodeRow('s1', 'server', { status: 'active', isInitial: true });
const s2 = nodeRow('s2', 'server', { status: 'active' });
const a1 = nodeRow('a1', 'agent', { status: 'active' });
const spare = (node: Node): Node => ({ ...node, reassignment: 'spare' });
const change = (action: ChangeAction, { id, hostname, role }: Node, more: Partial<NodeChange> = {}) =>
  changeOf(action, hostname, { nodeId: id, role: role ?? 'agent', ...more });
const stepOf = (node: Node): UndoStep => ({
  id: stepIdSchema.parse('step'),
  nodeId: node.id,
  title: '',
  node,
  appliedAt: null,
  before: {},
});
const ofCluster = { ...stepOf(s1), nodeId: null, node: null };

interface World {
  readonly nodes?: readonly Node[];
  readonly desired?: Partial<Desired>;
  /** The Ready condition of all nodes; null if the API is unreachable. */
  readonly ready?: 'True' | 'Unknown' | null;
  readonly etcd?: Readonly<Record<string, MemberHealth>>;
  readonly api?: object;
  readonly missingNames?: readonly string[];
  /** The output of commands on hosts, by a part of the command. */
  readonly output?: Readonly<Record<string, string>>;
}

/** `done` lists the commands and requests that change something. */
function harness({ nodes = [s1, s2, a1], ready = 'True', etcd = { s1: 'up', s2: 'up' }, ...world }: World) {
  const done: string[] = [];
  const output = Object.entries({
    ...world.output,
    '/server/token': 'K10abc::server:secret',
    '--version': `rke2 version ${cluster.version}`,
    systemctl: 'ActiveState=active\nUnitFileState=enabled',
    'sh -s': 'ActiveState=active\nInvocationID=new',
  });
  const read = async (_ctx: unknown, { argv }: { argv: readonly string[] }) => ({
    exitCode: 0,
    stdout: output.find(([part]) => argv.join(' ').includes(part))?.[1] ?? '',
    stderr: '',
  });
  const exec = (_ctx: unknown, command: { argv: readonly string[] }) => {
    done.push(command.argv.slice(1).join(' '));
    return read(_ctx, command);
  };
  const registered = nodes.map(({ hostname }) => ({
    name: hostname,
    annotations: {},
    conditions: [{ type: 'Ready', status: ready, message: '', lastHeartbeatTime: '2026-03-01T00:00:00Z' }],
    kubeletVersion: cluster.version,
  }));
  const api = {
    patchNode: async (_ctx: unknown, name: string) => done.push(`patch ${name}`),
    pods: async () => [],
    budgets: async () => [],
    list: async () => null,
    localVolumes: async () => [{ claim: 'shop/db', nodeName: 'a1' }],
    apiServerAddresses: async () => [],
    ...world.api,
  };
  const targets = new Map(nodes.map(({ id, hostname }) => [id, { name: hostname }]));
  const tools = {
    desired: { site: { name: 'Mill' }, cluster, nodes, targets, changes: [], ...world.desired },
    nodeById: (id: string) => nodes.find((node) => node.id === id),
    liveCluster: async () =>
      ready === null
        ? { isReachable: false, reason: 'refused' }
        : { isReachable: true, via: s1, nodes: registered },
    clusterAccess: {
      ...etcdAnswers(etcd),
      connect: async () => api,
      namesMissingFromCertificate: async () => world.missingNames ?? [],
      removeEtcdMember: async (_ctx: unknown, { id }: { id: string }) => done.push(`remove member ${id}`),
    },
    hosts: { reader: async () => ({ read }), writer: async () => ({ exec }) },
    vault: { protect: () => undefined },
    bundles: {},
    playbooks: {
      run: async (_ctx: unknown, { playbook }: { playbook: string }) => {
        done.push(playbook);
        return { hosts: new Map() };
      },
    },
    readSecrets: async () => new Map(),
    installedSettings: { compare: () => ({ differences: [] }) },
    saveSnapshot: async ({ name }: { name: string }) => done.push(`download ${name}`),
    runData: { read: () => null },
    // Using any other tool fails the test.
  } as unknown as WriteTools;
  return { tools, done };
}

const failure = (text: string) => [{ ok: false, error: { message: expect.stringContaining(text) } }];

describe('rolling back a join', () => {
  async function undo(world: World) {
    const { tools, done } = harness(world);
    const results = await joinAgents.rollback?.undo(ctx, [stepOf(a1)], tools);
    return { results: [...(results?.values() ?? [])], isWiped: done.includes('uninstall_distribution') };
  }

  it.each<[string, World, string]>([
    ['is Ready', {}, 'volume claim shop/db'],
    ['is NotReady', { ready: 'Unknown' }, 'volume claim shop/db'],
    ['cannot be checked', { ready: null }, 'its volumes are unknown'],
  ])('keeps the volumes of a node that %s, and says how to force it', async (_, world, text) => {
    const { results, isWiped } = await undo(world);
    expect(results).toMatchObject(failure(text));
    expect(JSON.stringify(results.map((each) => each.ok || each.error.fix))).toContain('roll back again');
    expect(isWiped).toBe(false);
  });

  it.each<[string, World]>([
    ['has no volumes', { ready: 'Unknown', api: { localVolumes: async () => [] } }],
    ['is forced', { ready: 'Unknown', desired: { drain: { ...defaultDrain, force: true } } }],
    ['was part of a first install', { ready: null, desired: { changes: undefined } }],
  ])('uninstalls a NotReady node that %s', async (_, world) => {
    expect((await undo(world)).isWiped).toBe(true);
  });
});

describe('a removal stops', () => {
  const nodes = [s1, s2, spare(a1)];

  it('if a volume arrived just before the cordon', async () => {
    const localVolumes = async () =>
      done.includes('patch a1') ? [{ claim: 'shop/new', nodeName: 'a1' }] : [];
    const { tools, done }: ReturnType<typeof harness> = harness({ api: { localVolumes } });
    await expect(drain(ctx, stepOf(a1), tools)).rejects.toThrow('volume claim shop/new');
  });

  it('if a dead host is running again', async () => {
    const desired = { changes: [change('remove-dead', a1)], skippedHosts: new Set([a1.id]) };
    const results = await removeDeadNodes.run(ctx, [stepOf(a1)], harness({ nodes, desired }).tools);
    expect([...results.values()]).toMatchObject(failure('it is running again'));
  });

  it.each<[Node['reassignment'], string]>([
    ['spare', 'met'],
    [null, 'failed'],
    ['server', 'failed'],
  ])('unless the desired role is still the planned one: %s', async (reassignment, state) => {
    const { tools } = harness({
      nodes: [s1, { ...a1, reassignment }],
      desired: { changes: [change('remove', a1)] },
    });
    expect(await removeAgents.gate?.(ctx, [stepOf(a1)], tools)).toMatchObject({ state });
  });
});

it('a rollback does not take a host from another cluster', async () => {
  const moved = { ...a1, clusterId: clusterIdSchema.parse('other') };
  const { tools, done } = harness({ nodes: [s1, moved], desired: { changes: [change('remove', a1)] } });
  const results = await removeAgents.rollback.undo(ctx, [stepOf(a1)], tools);
  expect([...results.values()]).toMatchObject(failure('now in another cluster'));
  expect(done).toEqual([]);
});

describe('after a server was removed, the run', () => {
  const verify = (api: object) => {
    const desired = { changes: [change('remove', s2)] };
    return verifyCluster.verify(ctx, ofCluster, harness({ nodes: [s1, spare(s2), a1], desired, api }).tools);
  };
  const leaseRenewals = async () => new Map([['a1', String(Math.floor(now / 10_000))]]);

  it('waits while the kubernetes Service lists it', async () => {
    expect(await verify({ leaseRenewals, apiServerAddresses: async () => [s2.internalIp] })).toMatchObject({
      reason: `it still lists ${s2.internalIp}`,
    });
  });

  it('waits for an agent that is Ready but does not renew its Lease', async () => {
    expect(await verify({ leaseRenewals: async () => new Map([['a1', 'old']]) })).toMatchObject({
      reason: 'no heartbeat from a1 since a server was removed',
      fix: [{ args: ['a1'] }],
      timeout: { error: { fix: [{ args: ['a1'] }] } },
    });
  });

  it('ends once every agent has renewed its Lease', async () => {
    expect(await verify({ leaseRenewals })).toMatchObject({ state: 'met' });
  });
});

it.each([
  [[], { state: 'met' }],
  [['api.site'], { reason: 'it is not valid for api.site' }],
])('a restart is done only if the certificate lacks no name: %j', async (missingNames, result) => {
  const desired = { cluster: { ...cluster, tlsSans: ['api.site'] }, changes: [change('restart', s1)] };
  expect(
    await restartServers.verify(ctx, stepOf(s1), harness({ desired, missingNames }).tools),
  ).toMatchObject(result);
});

it('a rollback does not wipe the volumes of a node that rejoined after an interrupted removal', async () => {
  const { tools, done } = harness({ nodes: [s1, spare(a1)], desired: { changes: [change('remove', a1)] } });
  const results = await removeAgents.rollback.undo(
    ctx,
    [{ ...stepOf(a1), before: { uid: 'earlier' } }],
    tools,
  );
  expect([...results.values()]).toMatchObject(failure('volume claim shop/db'));
  expect(done).toEqual([]);
});

it('a rollback of a join has time for a whole drain', () => {
  const desired = { ...harness({}).tools.desired, changes: [], drain: { timeoutSeconds: 1800, force: true } };
  const planned = { id: 'join-agents', deadlineMs: 0, batches: [[stepOf(a1)]] } as unknown as PlannedPhase;
  expect(deadlineMsOf(planned, desired, joinAgents.rollback)).toBeGreaterThan(1_800_000);
});

it.each([
  ['its own address', s2.internalIp, '', s1.internalIp],
  ['its own name', 's2', '', s1.internalIp],
  ['a name that resolves to it', 'api.site', `${s2.internalIp} STREAM api.site`, s1.internalIp],
  ['a load balancer', 'api.site', '10.9.9.9 STREAM api.site', 'api.site'],
])('a server never joins through itself if apiAddress is %s', async (_, apiAddress, getent, joinAddress) => {
  const { tools } = harness({ desired: { cluster: { ...cluster, apiAddress } }, output: { getent } });
  expect(await serverAccess(ctx, [stepOf(s2)], tools)).toMatchObject({ joinAddress });
});

describe('a snapshot', () => {
  const name = (time: number) => `before-muster-run-s1-${time}`;
  const output = { save: `Snapshot ${name(5)} saved.`, find: [3, 5, 1, 4, 2].map(name).join('\n') };
  const desired = { changes: [change('join', s2, { etcd: { voters: 2, healthy: 2 } }), change('join', a1)] };

  it('replaces all but the two newest earlier ones', async () => {
    const { tools, done } = harness({ output });
    await saveSnapshot.run(ctx, [ofCluster], tools);
    expect(done.at(-1)).toBe(`etcd-snapshot delete ${name(1)} ${name(2)}`);
  });

  it.each<[string, Node, World, boolean]>([
    ['is saved before a server is rolled back', s2, {}, true],
    ['is not saved before an agent is rolled back', a1, {}, false],
    ['does not prevent a rollback while the API is down', s2, { ready: null }, false],
  ])('%s', async (_, { id }, world, isSaved) => {
    const { tools, done } = harness({ output, desired, ...world });
    await saveSnapshotBeforeRollback(ctx, new Set([id]), tools);
    expect(done.includes(`download ${name(5)}`)).toBe(isSaved);
    expect(done.join()).not.toContain('--name before-muster-run');
  });
});

describe('removing etcd members by name', () => {
  const changes = ['lost', 's2'].map((name) => changeOf('remove-member', name));

  it('removes neither a server of the site nor a member that was not named', async () => {
    const { tools, done } = harness({
      desired: { changes },
      etcd: { s1: 'up', s2: 'up', lost: 'down', other: 'learner' },
    });
    await removeMembers.run(ctx, [ofCluster], tools);
    expect(done).toEqual(['remove member lost']);
  });

  it('waits for quorum', async () => {
    const { tools } = harness({ desired: { changes }, etcd: { s1: 'up', s2: 'down', lost: 'down' } });
    expect(await removeMembers.gate?.(ctx, [ofCluster], tools)).toMatchObject({ state: 'pending' });
  });
});
