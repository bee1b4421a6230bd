import { describe, expect, it } from 'vitest';
import type {
  CheckResult,
  LiveCluster,
  UndoStep,
  WriteTools,
} from '../../../src/main/orchestrator/engine/phase.ts';
import {
  agentsRollback,
  initialServerRollback,
  joiningServersRollback,
} from '../../../src/main/orchestrator/phases/roll-back-nodes.ts';
import {
  isLastNode,
  nodeDeleted,
  readMembers,
  serverMayLeave,
} from '../../../src/main/orchestrator/waits/etcd.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import type { ClusterNode, EtcdMember } from '../../../src/main/ports/cluster-api.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import { commandStep } from '../../../src/shared/model/fix.ts';
import { nodeIdSchema, stepIdSchema } from '../../../src/shared/model/ids.ts';
import type { Node } from '../../../src/shared/model/node.ts';
import { clusterRow, nodeRow } from '../../support/descriptions.ts';
import { etcdAnswers, etcdMember, type MemberHealth } from '../../support/etcd-answers.ts';

const cluster = clusterRow();
const ctx = rootContext();
const s1 = nodeRow('s1', 'server', { status: 'installing' });
const s2 = nodeRow('s2', 'server', { status: 'installing' });
const s3 = nodeRow('s3', 'server', { status: 'installing' });
const a1 = nodeRow('a1', 'agent');

type Health = 'up' | 'unhealthy' | 'silent' | 'learner' | 'agent' | 'deleting';

/** A node as the API shows it. A `silent` voter's conditions are no longer updated. */
function shown(name: string, health: Health): ClusterNode {
  const [voter, reason] =
    health === 'unhealthy'
      ? ['False', 'Unhealthy']
      : health === 'learner'
        ? ['False', 'MemberIsLearner']
        : ['True', 'MemberNotLearner'];
  const condition = (type: string, status: string, why: string) => ({
    type,
    status: status === 'True' ? ('True' as const) : ('False' as const),
    reason: why,
    message: '',
    lastHeartbeatTime: null,
  });
  const ready = condition(
    'Ready',
    health === 'unhealthy' || health === 'silent' ? 'False' : 'True',
    'Because',
  );
  return {
    name,
    labels: {},
    annotations: {},
    taints: [],
    conditions: health === 'agent' ? [ready] : [ready, condition('EtcdIsVoter', voter ?? '', reason ?? '')],
    unschedulable: false,
    deleting: health === 'deleting',
    kubeletVersion: cluster.version,
    bootId: 'boot',
    uid: 'u1',
    resourceVersion: '1',
    internalIp: null,
  };
}

function live(nodes: Readonly<Record<string, Health>>): LiveCluster {
  return {
    isReachable: true,
    via: s1,
    nodes: Object.entries(nodes).map(([name, health]) => shown(name, health)),
  };
}
const unreachable: LiveCluster = { isReachable: false, reason: 'connection refused' };

/** Why a condition is not met; null if it is. */
function reason(result: CheckResult): string | null {
  return result.state === 'pending' ? result.reason : null;
}

describe('a server may leave etcd', () => {
  // The tools have no Kubernetes API: the conditions of a Node stay True for a while after its server has died.
  const toolsFor = (clusterAccess: object) =>
    ({ ...harness(unreachable).tools, liveCluster: null, clusterAccess }) as unknown as WriteTools;
  const mayLeave = (health: Record<string, MemberHealth>) =>
    serverMayLeave(ctx, s3, toolsFor(etcdAnswers(health)));
  const tooFew = 'only 1 of the remaining 2 voters would be healthy, and quorum needs 2';

  it.each<[string, Record<string, MemberHealth>, string | null]>([
    ['when all three are healthy', { s1: 'up', s2: 'up', s3: 'up' }, null],
    ['when it is the only unhealthy one', { s1: 'up', s2: 'up', s3: 'down' }, null],
    ['as a learner', { s1: 'up', s2: 'up', s3: 'learner' }, null],
    ['when it never joined', { s1: 'up' }, null],
    ['when an unknown member is only a learner', { s1: 'up', s3: 'up', s9: 'learner' }, null],
    ['not when another one is down', { s1: 'up', s2: 'down', s3: 'up' }, `${tooFew} (unhealthy: s2)`],
    [
      'not when an unknown voter cannot be asked',
      { s1: 'up', s3: 'up', s9: 'up' },
      `${tooFew} (unhealthy: s9)`,
    ],
    [
      'not without quorum',
      { s1: 'up', s2: 'down', s3: 'down' },
      'only 1 of 3 voters are healthy, and quorum needs 2 (unhealthy: s2)',
    ],
    [
      'not as a learner without quorum',
      { s1: 'up', s2: 'down', s3: 'learner' },
      'only 1 of 2 voters are healthy, and quorum needs 2 (unhealthy: s2)',
    ],
    ['not when no server answers', {}, 'etcd does not respond on any server'],
  ])('%s', async (_name, health, why) => {
    expect(await mayLeave(health)).toMatchObject(
      why === null ? { state: 'met' } : { state: 'pending', reason: why },
    );
  });

  it('never as the last one, which fails at once', async () => {
    expect(await mayLeave({ s3: 'up' })).toMatchObject({ state: 'failed' });
  });

  it('or the fix names the server that prevents it', async () => {
    expect(await mayLeave({ s1: 'up', s2: 'down', s3: 'up' })).toMatchObject({
      fix: ['Start s2 again.', commandStep('If a server is permanently lost', 'remove', 's2')],
    });
  });

  it('counting a server that answers from an empty cluster of its own as unhealthy', async () => {
    const { etcdMembers } = etcdAnswers({ s1: 'up', s2: 'up', s3: 'up' });
    const tools = toolsFor({
      etcdMembers: async (_ctx: unknown, target: { name: string }) =>
        target.name === 's1' ? [{ ...etcdMember('s1'), id: 'new' }] : etcdMembers(ctx, target),
    });
    expect((await readMembers(ctx, tools))?.map(({ isHealthy }) => isHealthy)).toEqual([false, true, true]);
  });
});

describe('the last server', () => {
  it('is removed when no other node is Ready, or the API is unreachable', () => {
    expect(reason(isLastNode(live({ s1: 'up' }), s1))).toBeNull();
    expect(reason(isLastNode(live({ s1: 'up', s2: 'silent' }), s1))).toBeNull();
    expect(reason(isLastNode(unreachable, s1))).toBeNull();
  });
  it('is not removed while another node would be left without a cluster', () => {
    expect(reason(isLastNode(live({ s1: 'up', a9: 'agent', a8: 'agent' }), s1))).toBe(
      'a9 and 1 more would be left without a cluster',
    );
  });
});

it('a node counts as deleted only when its Node object is gone', () => {
  expect(reason(nodeDeleted(live({ s1: 'up' }), s3))).toBeNull();
  expect(reason(nodeDeleted(live({ s1: 'up', s3: 'deleting' }), s3))).toBe('it is being removed');
  expect(reason(nodeDeleted(unreachable, s3))).toBe('connection refused');
});

/** An in-memory cluster and hosts that log the order of all changes. */
function harness(start: LiveCluster, secrets: readonly string[] = [], strays: readonly EtcdMember[] = []) {
  const done: string[] = [];
  let state = start;
  const members = new Map(
    [...(start.isReachable ? start.nodes.map(({ name }) => etcdMember(name)) : []), ...strays].map((one) => [
      one.id,
      one,
    ]),
  );
  const kept = new Set(secrets);
  const nodes = [s1, s2, s3, a1];
  const tools = {
    desired: {
      site: { name: 'Mill' },
      cluster,
      targets: new Map(nodes.map((node) => [node.id, { name: node.hostname }])),
      nodes,
    },
    nodeById: (id: string) => nodes.find((node) => node.id === id),
    liveCluster: () => Promise.resolve(state),
    clusterAccess: {
      connect: () =>
        Promise.resolve({
          deleteSecret: () => Promise.resolve(),
          hasSecret: () => Promise.resolve(false),
          deleteNode: (_ctx: unknown, name: string) => {
            done.push(`delete ${name}`);
            members.delete(name);
            if (state.isReachable)
              state = { ...state, nodes: state.nodes.filter((node) => node.name !== name) };
            return Promise.resolve();
          },
        }),
      etcdMembers: async (_ctx: unknown, { name }: { name: string }) => {
        const node = start.isReachable ? start.nodes.find((each) => each.name === name) : undefined;
        if (node?.conditions[0]?.status === 'True') return [...members.values()];
        throw new MusterError('cluster-api', `etcd on ${name} does not answer.`, { retryable: true });
      },
      removeEtcdMember: (_ctx: unknown, { id }: { id: string }) => {
        done.push(`remove member ${id}`);
        members.delete(id);
        return Promise.resolve();
      },
    },
    hosts: {
      writer: (_ctx: unknown, target: { name: string }) =>
        Promise.resolve({
          exec: (__ctx: unknown, { argv }: { argv: readonly string[] }) => {
            done.push(`${argv.slice(0, 3).join(' ')} ${argv.at(-1)} on ${target.name}`);
            return Promise.resolve({ exitCode: 0, stdout: '', stderr: '' });
          },
        }),
    },
    crash: () => undefined,
    bundles: { stagingDirectory: '/staged' },
    vault: {
      has: (secret: { kind: string }) => kept.has(secret.kind),
      forget: (secret: { kind: string }) => kept.delete(secret.kind),
    },
    playbooks: {
      run: (_ctx: unknown, request: { playbook: string; hosts: readonly { node: Node }[] }) => {
        done.push(`${request.playbook} ${request.hosts.map(({ node }) => node.hostname).join(' ')}`);
        return Promise.resolve({
          hosts: new Map(request.hosts.map(({ node }) => [node.id, { ok: true, changed: 1, error: null }])),
        });
      },
    },
    // Using any other tool fails the test.
  } as unknown as WriteTools;
  return { tools, done, kept };
}

const stopped = (host: string) => `systemctl disable --now rke2-server.service on ${host}`;

function stepsOf(...nodes: readonly Node[]): readonly UndoStep[] {
  return nodes.map((node) => ({
    id: stepIdSchema.parse(`x/${node.hostname}`),
    nodeId: node.id,
    title: '',
    node,
    appliedAt: 1,
    before: { installed: false },
  }));
}

describe('rolling back nodes', () => {
  it('removes servers from etcd one at a time, stops each immediately, and only then deletes their data', async () => {
    const { tools, done } = harness(live({ s1: 'up', s2: 'up', s3: 'up' }));
    await joiningServersRollback.undo(ctx, stepsOf(s3, s2), tools);
    expect(done).toEqual([
      'delete s3',
      stopped('s3'),
      'delete s2',
      stopped('s2'),
      'uninstall_distribution s3 s2',
    ]);
  });

  it('removes the unhealthy server first, because it blocks the others', async () => {
    const { tools, done } = harness(live({ s1: 'up', s2: 'silent', s3: 'up' }));
    expect(await joiningServersRollback.gate?.(ctx, stepsOf(s3, s2), tools)).toMatchObject({
      state: 'met',
    });
    await joiningServersRollback.undo(ctx, stepsOf(s3, s2), tools);
    expect(done.slice(0, 3)).toEqual(['delete s2', stopped('s2'), 'delete s3']);
  });

  it('removes the member of a server that joined etcd and never became a node', async () => {
    const learner = { ...etcdMember('s3', true), name: '', peerUrls: [`https://${s3.internalIp}:2380`] };
    const { tools, done } = harness(live({ s1: 'up', s2: 'up' }), [], [learner]);
    await joiningServersRollback.undo(ctx, stepsOf(s3), tools);
    expect(done).toEqual(['remove member s3', stopped('s3'), 'uninstall_distribution s3']);
  });

  it('stops a server that has already left etcd, without changing etcd', async () => {
    const { tools, done } = harness(live({ s1: 'up', s2: 'up' }));
    await joiningServersRollback.undo(ctx, stepsOf(s3), tools);
    expect(done).toEqual([stopped('s3'), 'uninstall_distribution s3']);
  });

  it('retries if etcd is briefly unreachable after the Node is deleted, and still stops the server', async () => {
    const { tools, done } = harness(live({ s1: 'up', s2: 'up', s3: 'up' }));
    const { etcdMembers } = tools.clusterAccess;
    let refused = 0;
    Object.assign(tools.clusterAccess, {
      etcdMembers: (...asked: Parameters<typeof etcdMembers>) => {
        if (!done.includes('delete s3') || refused > 0) return etcdMembers(...asked);
        refused += 1;
        return Promise.reject(new MusterError('cluster-api', 'No leader.', { retryable: true }));
      },
    });
    await joiningServersRollback.undo(ctx, stepsOf(s3), tools);
    expect(refused).toBe(1);
    expect(done).toEqual(['delete s3', stopped('s3'), 'uninstall_distribution s3']);
  });

  it('keeps the servers that have not left yet after a stop request', async () => {
    const { tools, done } = harness(live({ s1: 'up', s2: 'up', s3: 'up' }));
    const soon = new AbortController();
    const { exec } = await tools.hosts.writer(ctx, tools.desired.targets.get(s3.id) as never);
    Object.assign(tools.hosts, {
      writer: () =>
        Promise.resolve({
          exec: (...asked: Parameters<typeof exec>) => {
            soon.abort(new MusterError('cancelled', 'Stopped.'));
            return exec(...asked);
          },
        }),
    });
    const results = await joiningServersRollback.undo(
      { ...ctx, stopSoon: soon.signal },
      stepsOf(s3, s2),
      tools,
    );
    const resultOf = (node: Node) => results.get(stepIdSchema.parse(`x/${node.hostname}`));
    expect(resultOf(s3)).toEqual({ ok: true });
    expect(resultOf(s2)).toMatchObject({ ok: false, error: { code: 'cancelled' } });
    expect(done).toEqual(['delete s3', stopped('s3'), 'uninstall_distribution s3']);
  });

  it('never wipes a server whose etcd member could not be removed', async () => {
    const { tools, done } = harness(unreachable);
    const stop = new AbortController();
    const clock = { ...ctx.clock, sleep: () => Promise.reject(new MusterError('deadline', 'Late.')) };
    const limited = { ...ctx, clock, signal: stop.signal };
    const results = await joiningServersRollback.undo(limited, stepsOf(s3), tools);
    expect([...results.values()]).toMatchObject([
      {
        ok: false,
        error: {
          code: 'deadline',
          message: expect.stringContaining('etcd does not respond on any server'),
        },
      },
    ]);
    expect(done).toEqual([]);
  });

  it('uninstalls an agent first, even if the cluster is unreachable', async () => {
    const there = harness(live({ s1: 'up', a1: 'agent' }));
    await agentsRollback.undo(ctx, stepsOf(a1), there.tools);
    expect(there.done).toEqual(['uninstall_distribution a1', 'delete a1']);
    const alone = harness(unreachable);
    expect([...(await agentsRollback.undo(ctx, stepsOf(a1), alone.tools)).values()]).toEqual([{ ok: true }]);
    expect(alone.done).toEqual(['uninstall_distribution a1']);
  });

  it('uninstalls the initial server without changing etcd, and deletes the token', async () => {
    const { tools, done, kept } = harness(unreachable, ['cluster-token']);
    await initialServerRollback.undo(ctx, stepsOf(s1), tools);
    expect(done).toEqual(['uninstall_distribution s1']);
    expect([...kept]).toEqual([]);
  });
  it('removes the initial server like any other while other servers run the cluster, and keeps the token', async () => {
    const { tools, done, kept } = harness(live({ s1: 'up', s2: 'up', s3: 'up' }), ['cluster-token']);
    await initialServerRollback.undo(ctx, stepsOf(s1), tools);
    expect(done).toEqual(['delete s1', stopped('s1'), 'uninstall_distribution s1']);
    expect([...kept]).toEqual(['cluster-token']);
  });
  it.each([
    ['answers', live({ s1: 'up' }), 'failed'],
    ['does not answer', unreachable, 'pending'],
  ])('keeps the last server of a cluster that is older than the run and %s', async (_, state, verdict) => {
    const { tools } = harness(state, ['cluster-token']);
    const rejoined = stepsOf(s1).map((step) => ({
      ...step,
      before: { installed: false, clusterExisted: true },
    }));
    expect(await initialServerRollback.gate?.(ctx, stepsOf(s1), tools)).toMatchObject({ state: 'met' });
    expect(await initialServerRollback.gate?.(ctx, rejoined, tools)).toMatchObject({ state: verdict });
  });
  it('never uninstalls the initial server while other servers run the cluster and its API is unreachable', async () => {
    const { tools } = harness(unreachable, ['cluster-token']);
    const nodeById = (id: string) => ({
      ...tools.nodeById(nodeIdSchema.parse(id)),
      status: 'active' as const,
    });
    const others = { ...tools, nodeById };
    const result = await initialServerRollback.gate?.(ctx, stepsOf(s1), others);
    expect(result).toMatchObject({ state: 'pending' });
  });
});
