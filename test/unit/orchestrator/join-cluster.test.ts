import { describe, expect, it } from 'vitest';
import type { Desired, LiveCluster, Step, WriteTools } from '../../../src/main/orchestrator/engine/phase.ts';
import { installInitialServer } from '../../../src/main/orchestrator/operations/converge/join-nodes.ts';
import {
  agentAccess,
  initialServerPlaybook,
  removeReplacedNodes,
  serverAccess,
} from '../../../src/main/orchestrator/phases/join-cluster.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import type { ClusterNode } from '../../../src/main/ports/cluster-api.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import type { HostFacts } from '../../../src/shared/model/facts.ts';
import { stepIdSchema } from '../../../src/shared/model/ids.ts';
import type { Node } from '../../../src/shared/model/node.ts';
import { clusterRow, nodeRow } from '../../support/descriptions.ts';
import { sampleFacts } from '../../support/site-samples.ts';

const ctx = rootContext();
const cluster = clusterRow();
const s1 = nodeRow('s1', 'server', { isInitial: true });
const s2 = nodeRow('s2', 'server');
const s3 = nodeRow('s3', 'server', { status: 'active' });
const nodes = [s1, s2, s3];
const token = `K10${'a'.repeat(64)}::server:secret`;

/** Facts of a server that has the data of a cluster. */
const member = sampleFacts({
  clusterData: [
    {
      distribution: cluster.distribution,
      directory: '/data',
      clusterId: 'a'.repeat(64),
      hasDatastore: true,
    },
  ],
});

function shown({ hostname, internalIp }: Node, ready: boolean): ClusterNode {
  const status = ready ? ('True' as const) : ('False' as const);
  return {
    name: hostname,
    labels: {},
    annotations: {},
    taints: [],
    conditions: [{ type: 'Ready', status, reason: '', message: '', lastHeartbeatTime: null }],
    unschedulable: false,
    deleting: false,
    kubeletVersion: cluster.version,
    bootId: 'boot',
    uid: 'u1',
    resourceVersion: '1',
    internalIp,
  };
}

/** The current facts of each host, or an error for an unreachable one. */
function toolsFor(
  now: ReadonlyMap<Node, HostFacts | MusterError>,
  live: LiveCluster,
  changes: Partial<Desired> = {},
): WriteTools {
  const byName = new Map([...now].map(([node, facts]) => [node.hostname, facts]));
  return {
    desired: {
      cluster,
      nodes,
      targets: new Map(nodes.map(({ id, hostname }) => [id, { nodeId: id, name: hostname }])),
      ...changes,
    },
    nodeById: (id: string) => {
      const node = nodes.find((each) => each.id === id) ?? s1;
      const facts = now.get(node) ?? sampleFacts();
      return { ...node, facts: facts instanceof MusterError ? node.facts : facts };
    },
    liveCluster: () => Promise.resolve(live),
    vault: { protect: () => undefined },
    hosts: {
      facts: (_ctx: unknown, { name }: { name: string }) => {
        const facts = byName.get(name) ?? sampleFacts();
        return facts instanceof MusterError ? Promise.reject(facts) : Promise.resolve(facts);
      },
      reader: (_ctx: unknown, { name }: { name: string }) =>
        Promise.resolve({ read: () => Promise.resolve({ stdout: name === 's1' ? '' : `${token}\n` }) }),
    },
    // Using any other tool fails the test.
  } as unknown as WriteTools;
}

const unreachable: LiveCluster = { isReachable: false, reason: 'connection refused' };
const running: LiveCluster = {
  isReachable: true,
  via: s2,
  nodes: [shown(s1, false), shown(s2, true), shown(s3, true)],
};
const stepOf = (node: Node): Step => ({
  id: stepIdSchema.parse(`x/${node.hostname}`),
  nodeId: node.id,
  title: '',
  node,
  appliedAt: null,
});
const useOf = (tools: WriteTools) => initialServerPlaybook(ctx, [stepOf(s1)], tools);

describe('installing the initial server', () => {
  it('creates the cluster if no host belongs to one', async () => {
    expect(await useOf(toolsFor(new Map(), unreachable))).toEqual({ playbook: 'install_initial_server' });
  });

  const installed = clusterRow({ installStage: 'completed' });
  it.each<[string, LiveCluster, Partial<Desired>, boolean]>([
    ['a first install', unreachable, {}, false],
    ['a cluster that answers', running, {}, true],
    ['an installed cluster that does not answer', unreachable, { cluster: installed }, true],
    [
      'a cluster that is confirmed as new',
      unreachable,
      { cluster: installed, mayCreateCluster: true },
      false,
    ],
  ])('saves for the rollback whether the cluster existed: %s', async (_, live, changes, clusterExisted) => {
    const before = await installInitialServer.before?.(ctx, stepOf(s1), toolsFor(new Map(), live, changes));
    expect(before).toMatchObject({ clusterExisted });
  });

  it('continues with its own cluster if it already has the data', async () => {
    const tools = toolsFor(new Map([[s1, member]]), unreachable);
    expect(await useOf(tools)).toEqual({ playbook: 'install_initial_server' });
  });

  it('joins through a running server if the cluster exists', async () => {
    const tools = toolsFor(new Map([[s2, member]]), running);
    expect(await useOf(tools)).toEqual({
      playbook: 'install_joining_servers',
      token,
      joinAddress: s2.internalIp,
    });
  });

  it('creates nothing while the cluster exists but is unreachable', async () => {
    const tools = toolsFor(new Map([[s3, member]]), unreachable);
    await expect(useOf(tools)).rejects.toMatchObject({
      code: 'preflight-blocked',
      message: expect.stringContaining('exists on s3 but is unreachable'),
    });
  });

  it('creates nothing while a host that may belong to the cluster cannot be checked', async () => {
    const gone = new MusterError('host-unreachable', 's3 did not answer.', { retryable: true });
    await expect(useOf(toolsFor(new Map([[s3, gone]]), unreachable))).rejects.toMatchObject({
      message: expect.stringContaining('s3'),
    });
  });

  it('creates nothing while a host is skipped that may run the cluster, until its name is typed', async () => {
    const skippedHosts = new Set([s3.id]);
    const gone = new MusterError('internal', 'A skipped host was asked.');
    const tools = (changes: Partial<Desired>) =>
      toolsFor(new Map([[s3, gone]]), unreachable, { skippedHosts, ...changes });
    await expect(useOf(tools({}))).rejects.toMatchObject({
      code: 'preflight-blocked',
      message: `${cluster.name} would be created, but s3 cannot be checked and may already run it.`,
      fix: [
        expect.any(String),
        { action: 'resume', target: cluster.name, args: ['--new-cluster', cluster.name] },
      ],
    });
    expect(await useOf(tools({ mayCreateCluster: true }))).toEqual({ playbook: 'install_initial_server' });
  });

  it('joins the existing cluster even if the user confirmed creating a new one', async () => {
    const changes = { skippedHosts: new Set([s3.id]), mayCreateCluster: true };
    const tools = toolsFor(new Map([[s2, member]]), running, changes);
    expect(await useOf(tools)).toMatchObject({ playbook: 'install_joining_servers' });
  });
});

it('a server joins through another active one, not through itself', async () => {
  const live: LiveCluster = { ...running, via: s2 };
  const access = await serverAccess(ctx, [stepOf(s2)], toolsFor(new Map(), live));
  expect(access.joinAddress).toBe(cluster.apiAddress ?? s3.internalIp);
});

it('keeps the node of a host that has joined since the facts were gathered', async () => {
  const agent = { ...s2, role: 'agent', facts: sampleFacts() } as const;
  const live: LiveCluster = { isReachable: true, via: s1, nodes: [shown(s1, true), shown(s2, false)] };
  // These tools cannot reach the cluster's API, so deleting the node would throw.
  const tools = (now: HostFacts) => ({ ...toolsFor(new Map([[s2, now]]), live), nodeById: () => agent });
  await expect(removeReplacedNodes(ctx, [stepOf(agent)], tools(member))).resolves.toBeUndefined();
  await expect(removeReplacedNodes(ctx, [stepOf(agent)], tools(sampleFacts()))).rejects.toThrow('connect');
});

describe('an agent never gets the server token', () => {
  const secure = (rest: string) => `K10${'a'.repeat(64)}::${rest}`;
  const accessWith = async (agentFile: string, { isDryRun = false } = {}) => {
    const commands: string[] = [];
    const hidden: string[] = [];
    const exec = async (_ctx: unknown, { argv }: { argv: readonly string[] }) => {
      commands.push(argv.slice(1).join(' '));
      return { stdout: `${secure('abcdef.short')}\n` };
    };
    const hosts = {
      reader: async () => ({ read: async () => ({ stdout: `${token}\n\0${agentFile}\n` }) }),
      writer: async () => ({ exec }),
    };
    const vault = { protect: (secret: string) => hidden.push(secret) };
    const runData = { read: () => null, save: () => undefined };
    const tools = { ...toolsFor(new Map(), running), hosts, vault, runData } as unknown as WriteTools;
    const access = await agentAccess(ctx, [], tools, isDryRun ? null : tools.hosts);
    return { access, commands, hidden };
  };

  it('when the cluster has an agent token', async () => {
    expect(await accessWith(secure('node:other'))).toEqual({
      access: { token: secure('node:other'), joinAddress: s2.internalIp },
      commands: [],
      hidden: ['secret', 'other'],
    });
  });

  it.each([
    ['is missing', ''],
    ['is a link to the server token', token],
  ])('but a short-lived one when the agent token %s', async (_, agentFile) => {
    expect(await accessWith(agentFile)).toEqual({
      access: { token: secure('abcdef.short'), joinAddress: s2.internalIp },
      commands: ['token create --ttl 1h'],
      hidden: ['secret', 'abcdef.short'],
    });
  });

  it('in a dry run, which creates no token either', async () => {
    const { access, commands } = await accessWith(token, { isDryRun: true });
    expect(access.token).not.toContain('K10');
    expect(commands).toEqual([]);
  });
});
