import { describe, expect, it } from 'vitest';
import type { Desired, ReadTools, Step } from '../../../src/main/orchestrator/engine/phase.ts';
import {
  checkMonitoring,
  learnMonitoring,
} from '../../../src/main/orchestrator/operations/onboard/monitoring.ts';
import { checkStorage, learnStorage } from '../../../src/main/orchestrator/operations/onboard/storage.ts';
import {
  checkStoragePrerequisites,
  fixStorage,
} from '../../../src/main/orchestrator/operations/onboard/storage-prerequisites.ts';
import { previewReplicas, removeFromLonghorn } from '../../../src/main/orchestrator/phases/longhorn.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import type { ClusterApi } from '../../../src/main/ports/cluster-api.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import type { Profile } from '../../../src/shared/model/profile.ts';
import { clusterRow, nodeRow } from '../../support/descriptions.ts';
import { fakeLists } from '../../support/fake-objects.ts';

const ctx = rootContext();
const LONGHORN = '/apis/longhorn.io/v1beta2';
const DAEMON_SETS = '/apis/apps/v1/daemonsets';
const a1 = nodeRow('a1', 'agent');
const a2 = nodeRow('a2', 'agent');

interface World {
  readonly lists?: Record<string, readonly unknown[]>;
  readonly profile?: Profile;
  /** Changes to the Node objects, by name. */
  readonly nodes?: Record<string, object>;
  readonly draining?: string;
  readonly desired?: Partial<Desired>;
  /** The output of the host's check. */
  readonly host?: string;
  readonly answer?: string | Error;
  readonly isPrometheusDown?: boolean;
}

/** A cluster with the agents a1, which is new, and a2. */
function harness(world: World) {
  const sent: string[] = [];
  const nodes = [a1, a2].map(({ hostname: name }) => ({
    name,
    labels: {},
    taints: [],
    conditions: [{ type: 'Ready', status: 'True' }],
    ...world.nodes?.[name],
  }));
  const api = {
    ...fakeLists(world.lists ?? {}),
    nodes: async () => nodes,
    find: async () =>
      world.answer === undefined
        ? null
        : { metadata: { namespace: 'ns' }, spec: { selector: { app: 'prometheus' } } },
    pods: async () => [{ isReady: world.isPrometheusDown !== true, labels: { app: 'prometheus' } }],
    send: async (_ctx: unknown, method: string, path: string) => {
      sent.push(`${method} ${path}`);
      if (world.answer instanceof Error) throw world.answer;
      return { status: 200, body: world.answer };
    },
  } as unknown as ClusterApi;
  const saved = [a1, a2].map((node) => ({
    ...node,
    status: node.hostname === world.draining ? 'draining' : 'active',
  }));
  const tools = {
    desired: {
      cluster: { name: 'edge', onboarding: world.profile },
      nodes: saved,
      limit: ['a1'],
      targets: new Map(saved.map(({ id }) => [id, {}])),
      ...world.desired,
    },
    nodeById: (id: string) => saved.find((node) => node.id === id),
    liveCluster: async () => ({ isReachable: true, via: a2, nodes }),
    clusterAccess: { connect: async () => api },
    hosts: {
      reader: async () => ({ read: async () => ({ stdout: world.host ?? '' }) }),
      facts: async () => ({ missingPackages: [{ name: 'nfs-common', status: 'unavailable' }] }),
    },
  } as unknown as ReadTools;
  return { api, tools, sent };
}

/** The state, and the evidence, reason or error. */
async function resultOf(phase: typeof checkStorage, world: World): Promise<string> {
  const result = await phase.verify(ctx, { node: a1 } as Step, harness(world).tools);
  if (result.state === 'met') return `met: ${result.evidence}`;
  if (result.state === 'failed') return `failed: ${result.error.message}`;
  return `pending: ${result.timeout?.error.message ?? result.reason}`;
}

/** Puts the expected result first, for the name of the test. */
function named(cases: readonly (readonly [World, string])[]): [string, World][] {
  return cases.map(([world, expected]) => [expected, world]);
}

const readyStatus = { podIP: '10.0.0.1', conditions: [{ type: 'Ready', status: 'True' }] };

/** A DaemonSet, and its pod on a1 unless `status` is null. */
function daemon(name: string, status: object | null = readyStatus, spec: object = {}) {
  const pod = {
    metadata: { name: 'p', ownerReferences: [{ uid: 'u' }] },
    spec: { containers: [{}] },
    status,
  };
  return {
    [DAEMON_SETS]: [{ metadata: { namespace: 'ns', name, uid: 'u' }, spec: { template: { spec } } }],
    '/api/v1/namespaces/ns/pods': status === null ? [] : [pod],
  };
}

function longhornNode(name: string, spec: object = {}) {
  const conditions = ['Ready', 'Schedulable', 'MountPropagation'].map((type) => ({ type, status: 'True' }));
  return {
    metadata: { namespace: 'ns', name },
    spec: { allowScheduling: true, disks: { d: { path: '/data', allowScheduling: true } }, ...spec },
    status: { conditions, diskStatus: { d: { conditions, storageAvailable: 2 ** 30 } } },
  };
}

describe('the storage check with a fake API', () => {
  const withNode = (node: object) => ({ ...daemon('longhorn-manager'), [`${LONGHORN}/nodes`]: [node] });
  const healthy = withNode(longhornNode('a1'));
  const withVolume = (numberOfReplicas: number) => ({
    ...healthy,
    [`${LONGHORN}/volumes`]: [{ metadata: { name: 'db' }, spec: { numberOfReplicas } }],
  });
  const diskless = withNode(longhornNode('a1', { disks: null }));
  const selecting = daemon('longhorn-manager', null, { nodeSelector: { storage: 'yes' } });

  it.each(
    named([
      [{}, 'met: Longhorn is not installed here'],
      [{ profile: { storage: { required: true } } }, 'failed: The onboarding profile requires Longhorn'],
      [{ lists: healthy, host: 'nfs\n' }, 'met: schedulable in Longhorn; /data has 1 GiB free'],
      [
        { lists: healthy, host: 'nfs\n', profile: { storage: { nfs: true } } },
        'failed: a1 is not ready for Longhorn: the NFS',
      ],
      [{ lists: withVolume(1) }, 'free; there are enough schedulable nodes for the replicas of every volume'],
      [
        { lists: withVolume(3) },
        'free; too few schedulable nodes for the replicas of 1 volume (db can have 1 of 3)',
      ],
      [{ lists: withNode(longhornNode('a2')) }, 'pending: Longhorn has not registered it'],
      [
        { lists: withNode({ ...longhornNode('a1'), status: { conditions: null } }) },
        'pending: Ready is not reported yet',
      ],
      [
        { lists: withNode(longhornNode('a1', { allowScheduling: false })) },
        'pending: scheduling is disabled',
      ],
      [{ lists: diskless }, 'pending: it has no disk'],
      [{ lists: diskless, profile: { storage: { disks: false } } }, 'met: ready in Longhorn'],
      [{ lists: selecting, host: 'iscsiadm\n' }, 'met: longhorn-manager does not run on this node'],
      [
        { lists: selecting, nodes: { a2: { labels: { storage: 'yes' } } } },
        'pending: longhorn-manager runs on all other agents, but not on a1: it needs the node label storage=yes.',
      ],
    ]),
  )('reports %s', async (expected, world) => {
    expect(await resultOf(checkStorage, world)).toContain(expected);
  });

  it('learns nothing from leftover resource definitions, and no disk if an agent has none', async () => {
    const learn = (lists: NonNullable<World['lists']>) => {
      const { api, tools } = harness({ lists });
      return learnStorage(ctx, api, tools);
    };
    expect(await learn({ [`${LONGHORN}/nodes`]: [] })).toBeUndefined();
    const volumes = { [`${LONGHORN}/volumes`]: [{ metadata: {}, spec: { accessMode: 'rwx' } }] };
    expect(await learn({ ...diskless, ...volumes })).toEqual({ required: true, disks: false, nfs: true });
  });
});

describe("the pre-validation of Longhorn's prerequisites", () => {
  const lists = daemon('longhorn-manager', null);
  const cluster = clusterRow({ onboarding: { storage: { nfs: true } } });
  const newHost = (host: string, desired: Partial<Desired> = {}): World => ({
    lists,
    host,
    desired: { cluster, nodes: [{ ...a1, status: 'pending' }], ...desired },
  });
  const findingsOf = async (world: World) =>
    (await checkStoragePrerequisites(ctx, harness(world).tools)).map(
      ({ severity, subject, fact, fix }) => `${severity} ${subject.name}: ${fact}. ${JSON.stringify(fix)}`,
    );
  const fix = { fix: true };

  it.each<[RegExp, World]>([
    [/^block a1: iscsiadm is not installed.*--fix/, newHost('iscsiadm\napt')],
    [/^warn a1: .*will install open-iscsi, load iscsi_tcp/, newHost('iscsiadm\napt', fix)],
    [/^warn a1: .*will install iscsi-initiator-utils/, newHost('iscsiadm', fix)],
    [/^warn a1: .*will install nfs-client\./, newHost('nfs\nzypper', fix)],
    [/^block a1: .*cannot find or download nfs-common/, newHost('nfs\napt', fix)],
    [/^block a1: multipathd/, newHost('multipath', fix)],
    [/^block a1: the kernel has no module/, newHost('module', fix)],
    [/^warn a1: at least one of bash/, newHost('tools\ntools')],
    [
      /^warn a2: it is not healthy in Longhorn/,
      { lists: { ...lists, [`${LONGHORN}/nodes`]: [{ ...longhornNode('a2'), status: {} }] } },
    ],
  ])('finds %s', async (expected, world) => {
    expect(await findingsOf(world)).toEqual([expect.stringMatching(expected)]);
  });

  it.each<[string, World]>([
    ['Longhorn is not installed', { ...newHost('iscsiadm'), lists: {} }],
    ['the storage check is skipped', newHost('iscsiadm', { skippedPhases: new Set(['check-storage']) })],
    ['the node is a member', { lists, host: 'iscsiadm' }],
    [
      'the site file lists the package',
      newHost('iscsiadm\napt', { cluster: { ...cluster, packages: ['open-iscsi'] } }),
    ],
    [
      'longhorn-manager will not run on the node',
      {
        ...newHost('iscsiadm'),
        lists: daemon('longhorn-manager', null, { nodeSelector: { storage: 'yes' } }),
      },
    ],
  ])('finds nothing if %s', async (_name, world) => {
    expect(await findingsOf(world)).toEqual([]);
  });

  it('plans fixes only with the option, and only for nodes that join', () => {
    const changes = [{ action: 'join', role: 'agent', nodeId: a1.id, hostname: 'a1' }];
    const planned = (desired: object) =>
      fixStorage.plan({ nodes: [a1, a2], limit: ['a1', 'a2'], changes, ...desired } as unknown as Desired);
    expect(planned({})).toEqual([]);
    expect(planned(fix)).toMatchObject([[{ nodeId: a1.id }]]);
  });
});

describe('the monitoring check with a fake API', () => {
  const lists = daemon('node-exporter');
  const profile = { monitoring: { required: true, prometheus: 'ns/prometheus:9090' } };
  const answering = (answer: string | Error): World => ({ lists, profile, answer });
  const target = (address: string, health: string) =>
    answering(
      JSON.stringify({ data: { activeTargets: [{ scrapeUrl: `http://${address}/metrics`, health }] } }),
    );
  const status = (detail: string) => answering(new MusterError('cluster-api', 'The API failed.', { detail }));
  const dropped = answering(new MusterError('deadline', 'No answer.'));
  const refused = status('HTTP 503: error trying to reach service: connection refused');
  const withPolicy = (
    world: World,
    spec: object = { podSelector: { matchLabels: { app: 'prometheus' } } },
  ) => ({
    ...world,
    lists: {
      ...lists,
      '/apis/networking.k8s.io/v1/namespaces/ns/networkpolicies': [
        { metadata: { namespace: 'ns', name: 'np' }, spec },
      ],
    },
  });
  const notChecked =
    'met: node-exporter is ready; its Prometheus target was not checked, because NetworkPolicy ns/np';
  const pulling = { containerStatuses: [{ state: { waiting: { reason: 'ImagePullBackOff' } } }] };
  const taints = [{ key: 'gpu', value: '', effect: 'NoSchedule' }];
  const tainted = (spec: object) => ({
    lists: daemon('node-exporter', null, spec),
    nodes: { a1: { taints } },
  });

  it.each(
    named([
      [{}, 'met: node-exporter is not installed here'],
      [{ lists }, 'met: Prometheus is not installed here'],
      [{ lists, profile }, 'failed: The onboarding profile requires Prometheus (ns/prometheus:9090)'],
      [{ lists: daemon('node-exporter', pulling) }, 'pending: pod ns/p is not ready (ImagePullBackOff)'],
      [tainted({}), 'but not on a1: it does not tolerate the taint gpu.'],
      [tainted({ tolerations: [{ operator: 'Exists' }] }), 'pending: its pod has not been created'],
      [target('10.0.0.1:9100', 'up'), 'met: node-exporter is ready, and Prometheus scrapes 10.0.0.1:9100'],
      [target('a1.site:9100', 'up'), 'met: '],
      [target('10.0.0.1:10250', 'up'), 'pending: it has no target'],
      [target('10.0.0.11:9100', 'up'), 'pending: it has no target'],
      [target('10.0.0.1:9100', 'unknown'), 'pending: 10.0.0.1:9100 has not been scraped yet'],
      [answering('<html>'), 'failed: Service ns/prometheus:9090 does not answer like Prometheus.'],
      [status('HTTP 401'), 'failed: Prometheus (ns/prometheus:9090) requires a login'],
      [status('HTTP 503: no endpoints'), 'pending: Prometheus does not answer: HTTP 503: no endpoints'],
      [withPolicy(dropped), notChecked],
      [withPolicy(refused, { podSelector: {} }), notChecked],
      [dropped, 'pending: Prometheus does not answer'],
      [withPolicy({ ...dropped, isPrometheusDown: true }), 'pending: Prometheus does not answer'],
      [withPolicy(dropped, { podSelector: { matchLabels: { app: 'grafana' } } }), 'pending: '],
      [withPolicy(dropped, { policyTypes: ['Egress'] }), 'pending: '],
      [withPolicy(status('HTTP 503: starting')), 'pending: '],
    ]),
  )('reports %s', async (expected, world) => {
    expect(await resultOf(checkMonitoring, world)).toContain(expected);
  });

  it('finds Prometheus among the services of its chart', async () => {
    const service = (name: string, port: number, clusterIP = '10.43.0.5') => ({
      metadata: { namespace: 'ns', name },
      spec: { clusterIP, ports: [{ port }] },
    });
    const services = [
      service('kube-prometheus-alertmanager', 9093),
      service('prometheus-operated', 9090, 'None'),
      service('stack-prometheus', 9090),
    ];
    const { api, tools } = harness({ lists: { ...lists, '/api/v1/services': services } });
    expect(await learnMonitoring(ctx, api, tools)).toEqual({
      required: true,
      nodeExporter: 'ns/node-exporter',
      prometheus: 'ns/stack-prometheus:9090',
    });
  });
});

describe('Longhorn replicas on a node that leaves', () => {
  const replica = (nodeID: string, spec: object = {}) => ({
    metadata: { namespace: 'ns', name: `r-${nodeID}` },
    spec: { volumeName: 'pvc-1', nodeID, healthyAt: 'then', failedAt: '', ...spec },
  });
  const volume = {
    metadata: { name: 'pvc-1' },
    status: { kubernetesStatus: { namespace: 'shop', pvcName: 'db' } },
  };
  const having = (...replicas: object[]) => ({
    lists: {
      [`${LONGHORN}/replicas`]: replicas,
      [`${LONGHORN}/volumes`]: [volume],
      [`${LONGHORN}/nodes`]: [longhornNode('a1')],
    },
  });
  const both = having(replica('a1'), replica('a2'));
  const lossOn = (node: string) => ({
    losses: [`Longhorn volume pvc-1 (claim shop/db) has its last healthy replica on ${node}`],
    degraded: [],
    moves: [],
  });

  it.each<[string, World]>([
    ['it is the only one', having(replica('a1'))],
    ['it has failed, but can be salvaged', having(replica('a1', { failedAt: 'now' }))],
    ['the other node no longer exists', having(replica('a1'), replica('gone'))],
    ['the other one has failed', having(replica('a1'), replica('a2', { failedAt: 'now' }))],
    ['the other one is being rebuilt', having(replica('a1'), replica('a2', { healthyAt: '' }))],
    ['the other node is not Ready', { ...both, nodes: { a2: { conditions: [] } } }],
    ['the other node is being removed', { ...both, draining: 'a2' }],
  ])('names a loss if %s', async (_name, world) => {
    expect((await previewReplicas(ctx, [a1], harness(world).tools)).get('a1')).toEqual(lossOn('a1'));
  });

  it('names a loss on both nodes if they leave together', async () => {
    expect([...(await previewReplicas(ctx, [a1, a2], harness(both).tools)).values()]).toEqual([
      lossOn('a1'),
      lossOn('a2'),
    ]);
  });

  it.each<[string, World]>([
    ['another node has a healthy replica', both],
    ['the volume was never used', having(replica('a1', { healthyAt: '' }))],
  ])('names no loss if %s', async (_name, world) => {
    expect((await previewReplicas(ctx, [a1], harness(world).tools)).get('a1')?.losses).toEqual([]);
  });

  const withTarget = (node: object, spec: object = {}, ...replicas: object[]) => ({
    lists: {
      ...having(replica('a1'), ...replicas).lists,
      [`${LONGHORN}/nodes`]: [longhornNode('a1'), node],
      [`${LONGHORN}/volumes`]: [{ ...volume, spec, status: { ...volume.status, actualSize: 2 ** 20 } }],
    },
  });
  const spare = longhornNode('a2');
  const full = {
    ...spare,
    status: { ...spare.status, diskStatus: { d: { ...spare.status.diskStatus.d, storageAvailable: 1 } } },
  };
  const evicting = async (world: World) =>
    (await previewReplicas(ctx, [a1], harness(world).tools, [a1])).get('a1');

  it.each<[string, World]>([
    ['another node can take it', withTarget(spare)],
    ['its rebuild has filled the other disk', withTarget(full, {}, replica('a2', { healthyAt: '' }))],
  ])('plans to move a last replica if %s', async (_name, world) => {
    expect(await evicting(world)).toEqual({
      losses: [],
      degraded: [],
      moves: [{ volume: 'pvc-1', line: expect.stringContaining('pvc-1') }],
    });
  });

  it.each<[string, World]>([
    ['allows no scheduling', withTarget(longhornNode('a2', { allowScheduling: false }))],
    ['has no room', withTarget(full)],
    ['lacks a tag', withTarget(spare, { diskSelector: ['ssd'] })],
    ['is not where the volume is pinned', withTarget(spare, { dataLocality: 'strict-local' })],
    ['is not Ready', { ...withTarget(spare), nodes: { a2: { conditions: [] } } }],
    ['is being removed', { ...withTarget(spare), draining: 'a2' }],
    ['cannot copy from a node that is down', { ...withTarget(spare), nodes: { a1: { conditions: [] } } }],
  ])('names a loss instead of a move if the other node %s', async (_name, world) => {
    expect(await evicting(world)).toEqual(lossOn('a1'));
  });

  it('never deletes a last replica or its Longhorn node', async () => {
    const { tools, sent } = harness(having(replica('a1')));
    await removeFromLonghorn(ctx, a1, tools);
    expect(sent).toEqual([`PATCH ${LONGHORN}/namespaces/ns/nodes/a1`]);
  });
});
