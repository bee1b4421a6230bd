import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Desired, LiveCluster, Step, WriteTools } from '../../../src/main/orchestrator/engine/phase.ts';
import { apiIsReady, serverMayJoin } from '../../../src/main/orchestrator/phases/distribution-node.ts';
import { lockCluster, lockRemainingCluster } from '../../../src/main/orchestrator/phases/lock-cluster.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import type { ClusterNode } from '../../../src/main/ports/cluster-api.ts';
import type { LockRequest } from '../../../src/main/ports/cluster-lock.ts';
import type { HostTarget } from '../../../src/main/ports/host-target.ts';
import type { AppDeps } from '../../../src/main/use-cases/deps.ts';
import { type SkipRequest, withoutHosts } from '../../../src/main/use-cases/runs/skipped-hosts.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import { clusterRow, nodeRow } from '../../support/descriptions.ts';
import { type EngineHarness, engineHarness } from '../../support/engine-harness.ts';
import { etcdAnswers } from '../../support/etcd-answers.ts';
import { errorOf } from '../../support/remote-harness.ts';

const ctx = rootContext();
let harness: EngineHarness;
beforeEach(() => {
  harness = engineHarness({ servers: 3, agents: 1 });
});
afterEach(() => harness.close());

const dead = new MusterError('host-unreachable', 'No answer.', { retryable: true });
const key = new MusterError('host-key-changed', 's3 shows another host key.', { host: 's3' });

/** Nodes as the cluster reports them: those that are Ready, and those that are not. */
function clusterNode(name: string, ready: boolean): ClusterNode {
  const status = ready ? 'True' : 'Unknown';
  const condition = { reason: ready ? 'Fine' : 'Unhealthy', message: '', lastHeartbeatTime: null };
  const isServer = name.startsWith('s');
  return {
    name,
    labels: isServer ? { 'node-role.kubernetes.io/control-plane': 'true' } : {},
    annotations: {},
    conditions: [
      { type: 'Ready', status, ...condition },
      ...(isServer ? [{ type: 'EtcdIsVoter', status, ...condition } as const] : []),
    ],
    taints: [],
    unschedulable: false,
    deleting: false,
    kubeletVersion: clusterRow().version,
    bootId: '',
    uid: 'u1',
    resourceVersion: '1',
    internalIp: null,
  };
}

function desired(changes: Partial<Desired> = {}): Desired {
  const targets = new Map(
    // A fake host is identified only by its name.
    harness.desired.nodes.map(({ id, hostname }) => [id, { name: hostname } as HostTarget]),
  );
  return { ...harness.desired, targets, ...changes };
}

interface Site {
  /** The login error of each host. Hosts without one are reachable. */
  readonly down: Readonly<Record<string, MusterError>>;
  /** Nodes that the API reports. If absent, the API is unreachable. */
  readonly reported?: readonly ClusterNode[];
}

async function without(names: readonly string[], site: Site, request: Partial<SkipRequest> = {}) {
  const deps = {
    stores: harness.stores,
    hosts: {
      reader: async (_ctx: unknown, { name }: HostTarget) => {
        const error = site.down[name];
        if (error !== undefined) throw error;
      },
    },
    clusterAccess: {
      connect: async () => {
        if (site.reported === undefined) throw new MusterError('cluster-api', 'The API is down.');
        return { readiness: async () => ({ ready: true, reason: '' }), nodes: async () => site.reported };
      },
    },
  } as unknown as AppDeps;
  for (const { id } of harness.desired.nodes) {
    harness.stores.nodes.setStatus(id, { status: 'installing' });
    harness.stores.nodes.setStatus(id, { status: 'active' });
  }
  return withoutHosts(ctx, deps, desired(), { names, before: new Set(), removesCluster: false, ...request });
}

describe('a run continues without a host', () => {
  it('that is unreachable and not Ready in the cluster', async () => {
    const reported = [clusterNode('s1', true), clusterNode('s2', true), clusterNode('s3', false)];
    const reduced = await without(['s3'], { down: { s3: dead }, reported });
    expect([...(reduced.skippedHosts ?? [])]).toEqual([harness.desired.nodes[2]?.id]);
  });

  it('whose address belongs to another machine now, if it is not Ready in the cluster', async () => {
    const reported = [clusterNode('s1', true), clusterNode('s2', true), clusterNode('s3', false)];
    expect((await without(['s3'], { down: { s3: key }, reported })).skippedHosts?.size).toBe(1);
  });

  it('that is the initial server, if another server answers', async () => {
    const reported = [clusterNode('s1', false), clusterNode('s2', true), clusterNode('s3', true)];
    const reduced = await without(['s1'], { down: { s1: dead }, reported });
    expect(reduced.skippedHosts?.size).toBe(1);
  });

  it('that never joined, even if most servers of the site file are such hosts', async () => {
    const site = { down: { s2: dead, s3: dead }, reported: [clusterNode('s1', true)] };
    expect((await without(['s2', 's3'], site)).skippedHosts?.size).toBe(2);
  });

  it('even without most servers, if the cluster is being removed', async () => {
    const down = { s1: dead, s2: dead };
    const reduced = await without(['s1', 's2'], { down }, { removesCluster: true });
    expect(reduced.skippedHosts?.size).toBe(2);
  });
});

describe('a run is refused without a host', () => {
  const refused = new MusterError('host-unreachable', 's3 closed the connection.', { retryable: false });
  it.each<[string, readonly string[], Site, RegExp]>([
    ['that answers', ['s3'], { down: {} }, /^s3 is reachable, so it cannot be skipped\.$/],
    [
      'that shows another key while the cluster does not answer',
      ['s3'],
      { down: { s3: key } },
      /^s3 cannot be skipped, .* s3 shows another host key\.$/,
    ],
    [
      'that shows another key and is Ready',
      ['s3'],
      { down: { s3: key }, reported: ['s1', 's2', 's3'].map((name) => clusterNode(name, true)) },
      /reports it as Ready/,
    ],
    [
      'whose jump host shows another key',
      ['a1'],
      { down: { a1: key }, reported: [] },
      /^a1 cannot be skipped/,
    ],
    [
      'that closes the connection',
      ['s3'],
      { down: { s3: refused } },
      /^s3 cannot be skipped, because it may still be running/,
    ],
    ['that is unknown', ['s9'], { down: {} }, /^Cluster edge has no host "s9"\.$/],
    [
      'where that leaves no majority of the servers',
      ['s2', 's3'],
      { down: { s2: dead, s3: dead } },
      /^Cannot skip s2, s3: cluster edge needs 2 of its 3 servers for any change\.$/,
    ],
    [
      'that would create the cluster',
      ['s1'],
      { down: { s1: dead } },
      /^Cannot skip the initial server s1, because no other server of cluster edge answers/,
    ],
  ])('%s', async (_, names, site, message) => {
    const error = await errorOf(without(names, site));
    expect(error.message).toMatch(message);
    expect(error.code).toBe('bad-input');
    expect(error.fix?.length).toBeGreaterThan(0);
  });

  it('that only this laptop cannot reach, even if the cluster is being removed', async () => {
    const reported = [clusterNode('s1', true), clusterNode('s2', true), clusterNode('s3', true)];
    for (const removesCluster of [true, false]) {
      const site = { down: { s3: dead }, reported };
      const error = await errorOf(without(['s3'], site, { removesCluster }));
      expect(error.message).toMatch(
        /^s3 is unreachable from this laptop, but cluster edge reports it as Ready/,
      );
      harness.close();
      harness = engineHarness({ servers: 3, agents: 1 });
    }
  });
});

/** Tools of a run that continues without some hosts. */
function toolsWithout(names: readonly string[], live: LiveCluster, locks: LockRequest[] = []): WriteTools {
  const skippedHosts = new Set(
    harness.desired.nodes.filter(({ hostname }) => names.includes(hostname)).map(({ id }) => id),
  );
  return {
    desired: desired({ skippedHosts }),
    liveCluster: async () => live,
    nodeById: harness.nodeById,
    lock: { acquire: async (_ctx: unknown, request: LockRequest) => void locks.push(request) },
  } as unknown as WriteTools;
}

describe('the lock of a run without a host', () => {
  const silent: LiveCluster = { isReachable: false, reason: 'no quorum' };
  const lockedBy = async (
    phase: typeof lockCluster,
    names: readonly string[],
    live: LiveCluster = silent,
  ) => {
    const locks: LockRequest[] = [];
    await phase.run(ctx, [], toolsWithout(names, live, locks));
    return locks.map(({ targets, servers }) => ({ asks: targets.map(({ name }) => name), servers }))[0];
  };

  it('still counts all servers, and does not contact the dead one', async () => {
    const expected = { asks: ['s2', 's3'], servers: ['s1', 's2', 's3'] };
    expect(await lockedBy(lockCluster, ['s1'])).toEqual(expected);
    expect(await lockedBy(lockRemainingCluster, ['s1'])).toEqual(expected);
  });

  it('does not count dead servers that never joined', async () => {
    const live = {
      isReachable: true,
      via: nodeRow('s1', 'server'),
      nodes: [clusterNode('s1', true)],
    } as const;
    expect(await lockedBy(lockCluster, ['s2', 's3'], live)).toEqual({ asks: ['s1'], servers: ['s1'] });
  });

  it('counts dead servers that joined, even if an empty cluster does not list them', async () => {
    const live = {
      isReachable: true,
      via: nodeRow('s1', 'server'),
      nodes: [clusterNode('s1', true)],
    } as const;
    const locks: LockRequest[] = [];
    const tools = toolsWithout(['s2', 's3'], live, locks);
    const nodes = tools.desired.nodes.map((node) => ({ ...node, status: 'active' as const }));
    await lockCluster.run(ctx, [], { ...tools, desired: { ...tools.desired, nodes } });
    expect(locks).toMatchObject([{ servers: ['s1', 's2', 's3'] }]);
  });

  it('is not needed to remove a cluster whose hosts are all dead', async () => {
    const tools = toolsWithout(['s1', 's2', 's3', 'a1'], silent);
    expect(await lockRemainingCluster.verify(ctx, {} as Step, tools)).toMatchObject({ state: 'met' });
  });

  it('is taken on all remaining servers when removing a cluster that lost its majority', async () => {
    expect(await lockedBy(lockRemainingCluster, ['s1', 's2'])).toEqual({ asks: ['s3'], servers: ['s3'] });
    const onAgent = { asks: ['a1'], servers: ['a1'] };
    expect(await lockedBy(lockRemainingCluster, ['s1', 's2', 's3'])).toEqual(onAgent);
  });
});

describe('while a dead server is skipped', () => {
  const joining = (hostname: string): readonly Step[] =>
    harness.desired.nodes
      .filter((node) => node.hostname === hostname)
      .map((node) => ({ id: 'x', nodeId: node.id, title: '', node, appliedAt: null }) as unknown as Step);

  it('agents join, and servers do not: etcd accepts no member while it lists a dead one', async () => {
    harness.close();
    harness = engineHarness({ servers: 4, agents: 1 });
    const [via] = harness.desired.nodes;
    if (via === undefined) throw new Error('no nodes');
    for (const { id } of harness.desired.nodes.slice(0, 3)) {
      harness.stores.nodes.setStatus(id, { status: 'installing' });
      harness.stores.nodes.setStatus(id, { status: 'active' });
    }
    const nodes = ['s1', 's2', 's3'].map((name) => clusterNode(name, name !== 's3'));
    const tools = {
      ...toolsWithout(['s3'], { isReachable: true, via, nodes }),
      clusterAccess: etcdAnswers({ s1: 'up', s2: 'up', s3: 'down' }),
    } as unknown as WriteTools;
    expect(await apiIsReady(ctx, joining('a1'), tools)).toMatchObject({ state: 'met' });
    const verdict = await serverMayJoin(ctx, joining('s4'), tools);
    expect(verdict.state === 'failed' ? verdict.error.message : '').toBe(
      's4 cannot safely join etcd: etcd accepts no new member while a voter is unhealthy: s3.',
    );
  });
});
