import { afterAll, afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { type CallContext, rootContext } from '../../../src/main/platform/call-context.ts';
import type { ClusterApi } from '../../../src/main/ports/cluster-api.ts';
import { readLiveState } from '../../../src/main/use-cases/clusters/live-state.ts';
import { clusterNamed } from '../../../src/main/use-cases/sites/sites.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import type { ClusterId } from '../../../src/shared/model/ids.ts';
import { liveProblems, liveSections } from '../../../src/shared/words/live-state.ts';
import { importAccepted } from '../../support/accepted-site.ts';
import { connectClient } from '../../support/app/scripted-client.ts';
import { openTestApp, type TestApp } from '../../support/app/test-app.ts';
import { etcdAnswers } from '../../support/etcd-answers.ts';
import { fakeLists } from '../../support/fake-objects.ts';
import { siteText } from '../../support/site-text.ts';
import { createAuthority } from '../kube/certificates.ts';

const names = ['s1', 's2', 'a1'];
const hosts = Object.fromEntries(names.map((name, index) => [name, [`address: 10.0.0.${index + 1}`]]));
/** Expires in two days. */
const authority = createAuthority();
const apps = '/apis/apps/v1/namespaces/kube-system';

function node(name: string, roles: readonly string[] = [], conditions: readonly object[] = []) {
  const labels = Object.fromEntries(roles.map((role) => [`node-role.kubernetes.io/${role}`, 'true']));
  const allocatable = { cpu: '4', memory: '8Gi', pods: '110' };
  return {
    metadata: { name, labels },
    status: { allocatable, conditions: [{ type: 'Ready', status: 'True' }, ...conditions] },
  };
}

let opened: TestApp;
let clusterId: ClusterId;
let lists: Record<string, readonly unknown[] | Error>;
let objects: Record<string, unknown>;
let logins: CallContext[];

beforeEach(async () => {
  opened = await openTestApp();
  const { deps } = opened.app;
  const text = siteText({ hosts, servers: ['s1', 's2'], agents: ['a1'] });
  importAccepted(deps, { text, fileName: 'site.yaml', directory: null });
  clusterId = clusterNamed(deps, null).id;
  setStatuses('active');
  const resources = { requests: { cpu: '1450m', memory: '2Gi' } };
  lists = {
    '/api/v1/nodes': [
      node('s1', ['control-plane', 'etcd']),
      node('s2', ['control-plane', 'etcd']),
      node('a1'),
    ],
    '/api/v1/pods': [
      { spec: { nodeName: 'a1', containers: [{ resources }] } },
      { spec: { containers: [{ resources }] } },
    ],
    [`${apps}/deployments`]: [{ metadata: { name: 'coredns' }, spec: { replicas: 2 }, status: {} }],
    [`${apps}/daemonsets`]: [],
    [`${apps}/statefulsets`]: [],
  };
  logins = [];
  const stdout = `agent/broken.crt\nnoise\0agent/client-kubelet.crt\n${authority.certificate}\0`;
  deps.hosts.reader = async (ctx, target) => {
    logins.push(ctx);
    return { target, read: async () => ({ exitCode: 0, stdout, stderr: '' }) };
  };
  objects = {};
  const find: ClusterApi['find'] = async (_ctx, path, schema) =>
    path in objects ? schema.parse(objects[path]) : null;
  const api = { ...fakeLists(lists), find, send: async () => ({ status: 200, body: '' }) };
  Object.assign(deps.clusterAccess, etcdAnswers({ s1: 'up', s2: 'up' }), {
    connect: async (): Promise<Partial<ClusterApi>> => api,
    etcdLeader: async () => 's2',
  });
});
afterEach(async () => {
  vi.useRealTimers();
  await opened.close();
});
afterAll(() => authority.dispose());

function setStatuses(status: 'active' | 'pending') {
  const { nodes } = opened.app.deps.stores;
  for (const { id, role } of nodes.ofCluster(clusterId))
    nodes.place(id, { clusterId, role, status, reassignment: null });
}

const read = () => connectClient(opened.app.handlers).call('clusters.live', { clusterId });

function hang({ signal }: CallContext): Promise<never> {
  return new Promise((_resolve, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
}

describe('the live state of a cluster', () => {
  it('shows requests of scheduled pods, the leader and expiring certificates, and never prompts', async () => {
    const state = await read();
    const [, capacity, , etcd] = liveSections(state);
    expect(capacity?.rows.slice(-2)).toEqual([
      ['a1', '1.45 / 4', '2 GiB / 8 GiB', '1 / 110'],
      ['Total', '1.45 / 12', '2 GiB / 24 GiB', '1 / 330'],
    ]);
    expect(etcd?.rows).toEqual([
      ['s1', 'voter', 'healthy'],
      ['s2', 'voter, leader', 'healthy'],
    ]);
    expect(liveProblems(state).slice(0, 2)).toEqual([
      'Deployment coredns has 0 of 2 pods ready.',
      expect.stringMatching(/^The certificate agent\/client-kubelet.crt on s1 expires on /),
    ]);
    expect(logins.every(({ isUnattended }) => isUnattended)).toBe(true);
  });

  it('names pressure, and nodes that are only saved or only in the cluster', async () => {
    const pressure = { type: 'DiskPressure', status: 'True', message: 'full\n\u001b[2J' };
    lists['/api/v1/nodes'] = [node('s1', [], [pressure]), node('s2'), node('stranger')];
    expect(liveProblems(await read()).slice(0, 3)).toEqual([
      's1 has the condition DiskPressure: full [U+001B][2J',
      'a1 is saved as a node, but is not in the cluster. If its host is permanently lost, remove the node.',
      'stranger is in the cluster, but is not saved as one of its nodes.',
    ]);
  });

  it('tells active, registering, unavailable and missing nodes apart', async () => {
    const notReady = (name: string, status: string, ageMs: number) => ({
      metadata: { name, creationTimestamp: new Date(Date.now() - ageMs).toISOString() },
      status: { conditions: [{ type: 'Ready', status }] },
    });
    lists['/api/v1/nodes'] = [
      node('s1'),
      notReady('s2', 'False', 3_600_000),
      notReady('new', 'False', 5000),
      notReady('dead', 'Unknown', 5000),
    ];
    const state = await read();
    expect(state.runtimeStates).toEqual({
      s1: 'active',
      s2: 'unavailable',
      new: 'registering',
      dead: 'unavailable',
      a1: 'missing',
    });
    expect(liveSections(state)[0]?.rows.at(-1)?.filter(Boolean)).toEqual(['a1', 'missing']);
  });

  it('shows the external address, the runtime and the annotations without their secrets', async () => {
    const annotations = {
      'k3s.io/node-args': '["agent","--token","hunter2","--node-label","zone=a"]',
      'k3s.io/node-env': '{"HTTP_PROXY":"http://field:hunter2@proxy"}',
      'site/rack': '7',
    };
    const status = {
      addresses: [{ type: 'ExternalIP', address: '192.0.2.7' }],
      nodeInfo: { containerRuntimeVersion: 'containerd://2.1' },
    };
    lists['/api/v1/nodes'] = [{ metadata: { name: 'a1', annotations }, status }];
    const state = await read();
    expect(state.nodes).toMatchObject({
      value: [
        {
          externalIp: '192.0.2.7',
          containerRuntime: 'containerd://2.1',
          annotations: { 'site/rack': '7', 'k3s.io/node-args': expect.stringContaining('zone=a') },
        },
      ],
    });
    expect(JSON.stringify(state)).not.toContain('hunter2');
  });

  it.each([
    ['an object as a name', '{"name":{"toString":1},"value":1}'],
    ['deep nesting', `${'['.repeat(50_000)}${']'.repeat(50_000)}`],
  ])('hides an annotation with %s, and still shows the node', async (_what, hostile) => {
    lists['/api/v1/nodes'] = [{ metadata: { name: 'a1', annotations: { hostile, rack: '7' } } }];
    expect((await read()).nodes).toMatchObject({
      value: [{ annotations: { hostile: '(hidden)', rack: '7' } }],
    });
  });

  it('takes the usage from the metrics API or the kubelet, and otherwise calls it unknown', async () => {
    objects['/apis/metrics.k8s.io/v1beta1/nodes'] = {
      items: [{ metadata: { name: 's1' }, usage: { cpu: '2000000000n', memory: '4Gi' } }],
    };
    objects['/api/v1/nodes/s2/proxy/stats/summary'] = {
      node: {
        cpu: { usageNanoCores: 1e9 },
        memory: { workingSetBytes: 2 ** 31 },
        fs: { usedBytes: 2 ** 30, capacityBytes: 10 * 2 ** 30 },
      },
    };
    expect(liveSections(await read()).find(({ title }) => title === 'Usage')?.rows).toEqual([
      ['s1', '2 (50%)', '4 GiB (50%)', 'unknown'],
      ['s2', '1 (25%)', '2 GiB (25%)', '1 GiB (10%)'],
      ['a1', 'unknown', 'unknown', 'unknown'],
    ]);
  });

  it('keeps the nodes if the pods cannot be listed, and does not report their requests as 0', async () => {
    lists['/api/v1/pods'] = new MusterError('cluster-api', 'Denied.');
    const [nodes, capacity] = liveSections(await read());
    expect(nodes?.rows).toHaveLength(3);
    expect(capacity).toMatchObject({ note: 'Unknown. Denied.' });
    expect(capacity?.rows[0]?.[1]).toBe('unknown / 4');
  });

  it('uses another server while the first one hangs', async () => {
    const { deps } = opened.app;
    const { reader } = deps.hosts;
    deps.hosts.reader = (ctx, target) => (target.name === 's1' ? hang(ctx) : reader(ctx, target));
    vi.useFakeTimers();
    const reading = readLiveState({ ...rootContext(), isUnattended: true }, deps, clusterId);
    await vi.advanceTimersByTimeAsync(30_000);
    const state = await reading;
    expect(state.nodes.status).toBe('read');
    expect(liveProblems(state)).toContain(
      'etcd member s1 did not answer. Connecting to s1 took longer than 30 s.',
    );
  });

  it('still shows certificates if the API and etcd hang, and calls no node missing', async () => {
    const { deps } = opened.app;
    Object.assign(deps.clusterAccess, { connect: hang, etcdMembers: hang });
    vi.useFakeTimers();
    const reading = readLiveState(rootContext(), deps, clusterId);
    await vi.advanceTimersByTimeAsync(10_000);
    expect(await reading).toMatchObject({
      nodes: { reason: expect.stringContaining('Querying the Kubernetes API on s2 took longer than 10 s.') },
      etcd: { status: 'unknown' },
      missingNodes: [],
      certificates: names.map(() => ({ files: { status: 'read' } })),
    });
  });

  it('does not report a cluster without etcd as broken', async () => {
    lists['/api/v1/nodes'] = [node('s1', ['control-plane'])];
    Object.assign(opened.app.deps.clusterAccess, etcdAnswers({}));
    expect(liveSections(await read())[3]?.note).toBe('This cluster has no embedded etcd.');
  });

  it('tries a rejected login only once per host', async () => {
    const reader = vi.fn(() => Promise.reject(new MusterError('host-login', 'Rejected.')));
    opened.app.deps.hosts.reader = reader;
    expect((await read()).nodes).toEqual({ status: 'unknown', reason: 'Rejected.' });
    expect(reader).toHaveBeenCalledTimes(3);
  });

  it('gives a missing login as the reason', async () => {
    opened.app.deps.stores.credentials.ofSite = () => [];
    expect((await read()).etcd).toEqual({ status: 'unknown', reason: 's1 has no login. s2 has no login.' });
  });

  it('contacts no host that is not installed', async () => {
    setStatuses('pending');
    expect((await read()).nodes).toEqual({
      status: 'unknown',
      reason: 'The cluster has no installed server.',
    });
    expect(logins).toEqual([]);
  });
});
