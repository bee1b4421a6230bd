import type { Cluster } from '../../../../src/shared/model/cluster.ts';
import type { Node } from '../../../../src/shared/model/node.ts';
import { isOccupied } from '../../../../src/shared/rules/cluster/lifecycle.ts';
import type {
  ActualState,
  ApiState,
  HostState,
  NodeState,
  UnreadHost,
} from '../../../../src/shared/rules/converge/actual-state.ts';
import type { ChangeCheckInput } from '../../../../src/shared/rules/converge/check-changes.ts';
import type { SettingDifference } from '../../../../src/shared/rules/preflight/installed.ts';
import { clusterRow, nodeRow, sampleFacts } from '../../../support/descriptions.ts';

/** How a node differs from an installed, healthy one that matches the site file. */
export interface NodeSample {
  readonly node?: Partial<Node>;
  readonly host?: Partial<HostState>;
  readonly unread?: UnreadHost['status'];
  readonly api?: Partial<ApiState> | null;
  readonly drain?: Partial<NonNullable<NodeState['drain']>>;
  readonly missingTlsNames?: readonly string[];
  /** Only for servers. */
  readonly member?: 'unhealthy' | 'learner' | 'none';
}

export interface Sample
  extends Partial<
    Pick<ChangeCheckInput, 'limit' | 'restart' | 'quorumOverride' | 'force' | 'unwiped' | 'removeMembers'>
  > {
  /** The nodes of the cluster; `s1 s2 s3 a1 a2` by default. A name with `s` is a server. */
  readonly names?: string;
  /** Nodes that are not in `names` are added. */
  readonly nodes?: Readonly<Record<string, NodeSample>>;
  readonly cluster?: Partial<Cluster>;
  readonly actual?: Partial<ActualState>;
}

const { distribution, version } = clusterRow();

export function factsWith(installed: string, isServer = true) {
  const units = [{ name: isServer ? 'rke2-server' : 'rke2-agent', active: 'active', enabled: 'enabled' }];
  return sampleFacts({
    installed: [{ distribution, version: installed, paths: [], units }],
    clusterData: [{ distribution, directory: '/data', clusterId: 'a'.repeat(64), hasDatastore: isServer }],
  });
}

export function differing(setting: string, kind: SettingDifference['kind'] = 'file'): NodeSample {
  return { host: { differences: [{ setting, actual: 'a', desired: 'b', kind }] } };
}

export const added: NodeSample = { node: { status: 'pending' } };
export const leaving: NodeSample = { node: { reassignment: 'spare' } };
export const down: NodeSample = { unread: 'down', api: { ready: 'Unknown' }, member: 'unhealthy' };
export const dead: NodeSample = { ...down, ...leaving };
export const rebuilt: NodeSample = {
  host: { facts: sampleFacts(), isUnitActive: false },
  api: { ready: 'Unknown' },
  member: 'unhealthy',
};
export const edited = differing('tlsSans');
export const becoming = (reassignment: Node['reassignment']): NodeSample => ({ node: { reassignment } });

function stateOf(node: Node, sample: NodeSample, hostsFile: string): NodeState {
  const { labels, taints } = node;
  const host: HostState = {
    status: 'read',
    facts: factsWith(version, node.role === 'server'),
    isUnitActive: true,
    startedAt: 0,
    invocationId: `start-${node.hostname}`,
    changedFiles: [],
    missingFiles: [],
    differences: [],
    managed: { labels, taints },
    isPrepared: true,
    hostsFile,
    certificateExpiresAt: null,
    ...sample.host,
  };
  const api: ApiState = {
    labels,
    taints,
    ready: 'True',
    isServer: node.role === 'server',
    runningVersion: version,
    isCordoned: false,
    isCordonedByMuster: false,
    ...sample.api,
  };
  return {
    host: sample.unread === undefined ? host : { status: sample.unread, reason: 'no answer' },
    api: sample.api === null ? null : api,
    missingTlsNames: sample.missingTlsNames ?? [],
    drain:
      sample.drain === undefined ? null : { workloads: [], losses: [], blockingBudgets: [], ...sample.drain },
  };
}

/** Each hosts file lists all nodes outside Muster's section, so that only a test about it plans an update. */
export function inputOf({
  names = 's1 s2 s3 a1 a2',
  nodes: samples = {},
  cluster,
  actual,
  ...options
}: Sample): ChangeCheckInput {
  const nodes = [...new Set([...names.split(' '), ...Object.keys(samples)])].map((name) =>
    nodeRow(name, name.startsWith('s') ? 'server' : 'agent', {
      status: 'active',
      isInitial: name === 's1',
      ...samples[name]?.node,
    }),
  );
  const hostsFile = nodes.map(({ internalIp, hostname }) => `${internalIp} ${hostname}`).join('\n');
  const installed = nodes.filter(({ status }) => isOccupied(status));
  const members = installed.flatMap(({ hostname: name, role }) => {
    const member = samples[name]?.member;
    return role === 'agent' || member === 'none'
      ? []
      : [{ name, isLearner: member === 'learner', isHealthy: member === undefined }];
  });
  return {
    cluster: clusterRow({ installStage: 'completed', ...cluster }),
    nodes,
    actual: {
      readAt: Date.parse('2026-03-01T00:00:00Z'),
      nodes: new Map(
        installed.map((node) => [node.id, stateOf(node, samples[node.hostname] ?? {}, hostsFile)]),
      ),
      apiProblem: null,
      registered: installed.map(({ hostname }) => hostname),
      members,
      ...actual,
    },
    force: false,
    unwiped: [],
    ...options,
  };
}
