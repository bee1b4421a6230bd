import type { Bundle } from '../../shared/model/bundle.ts';
import type { Cluster } from '../../shared/model/cluster.ts';
import type { Node, NodeStatus } from '../../shared/model/node.ts';
import { traitsOf } from '../../shared/rules/cluster/distributions.ts';
import { reportText } from '../../shared/words/report.ts';
import { nodeStatusText } from '../../shared/words/status.ts';
import { formatGibibytes, formatTime } from './format.ts';
import type { Block, Cell, Tone } from './page.ts';
import { heading } from './page.ts';

export interface ClusterDescription {
  readonly cluster: Cluster;
  readonly nodes: readonly Node[];
  readonly bundle: Bundle | null;
}

const networks: Readonly<Record<Cluster['cni'], string>> = {
  canal: 'Canal',
  cilium: 'Cilium',
  calico: 'Calico',
  flannel: 'Flannel',
  none: 'none (provided by the site)',
};

const statusTones: Readonly<Record<NodeStatus, Tone>> = {
  pending: 'quiet',
  installing: 'moving',
  active: 'good',
  failed: 'bad',
  draining: 'moving',
  removed: 'quiet',
};

export function clusterSection({ cluster, nodes, bundle }: ClusterDescription): readonly Block[] {
  const initial = nodes.find(({ isInitial }) => isInitial);
  const { title, supervisorPort, apiPort } = traitsOf(cluster.distribution);
  const address = cluster.apiAddress ?? initial?.internalIp ?? 'not set';
  const rows: (readonly [string, Cell])[] = [
    [reportText.cluster.distribution, title],
    [reportText.cluster.version, { machine: cluster.version }],
    [
      reportText.cluster.address,
      `${address}, ports ${[...new Set([supervisorPort, apiPort])].join(' and ')}`,
    ],
    [reportText.cluster.cni, networks[cluster.cni]],
    [reportText.cluster.clusterCidr, { machine: cluster.clusterCidr }],
    [reportText.cluster.serviceCidr, { machine: cluster.serviceCidr }],
    [reportText.cluster.dns, `${cluster.clusterDns}, ${cluster.clusterDomain}`],
    [reportText.cluster.dataDir, { machine: cluster.dataDir }],
  ];
  if (cluster.tlsSans.length > 0) rows.push([reportText.cluster.tlsSans, cluster.tlsSans.join(', ')]);
  const { systemDefault } = cluster.registry;
  if (systemDefault !== null) rows.push([reportText.cluster.registry, { machine: systemDefault }]);
  if (bundle !== null) {
    rows.push([reportText.cluster.bundle, { machine: bundle.path }]);
    rows.push([reportText.cluster.verified, formatTime(bundle.verifiedAt)]);
  }
  return [heading(reportText.headings.cluster), { kind: 'facts', rows }];
}

export function topologySection({ nodes }: Pick<ClusterDescription, 'nodes'>): readonly Block[] {
  const columns = reportText.columns.hosts;
  return [heading(reportText.headings.topology), { kind: 'table', columns, rows: nodes.map(topologyRow) }];
}

function topologyRow(node: Node): readonly Cell[] {
  const { facts } = node;
  const external = node.externalIp === null ? '' : ` (external ${node.externalIp})`;
  return [
    { machine: node.hostname },
    roleOf(node),
    { machine: `${node.internalIp}${external}` },
    facts === null ? 'unknown' : `${facts.os.name}, ${facts.architecture}, kernel ${facts.kernel}`,
    facts === null ? '–' : String(facts.cpus),
    facts === null ? '–' : formatGibibytes(facts.memoryBytes),
    { state: nodeStatusText[node.status], tone: statusTones[node.status] },
  ];
}

function roleOf(node: Pick<Node, 'role' | 'isInitial'>): string {
  if (node.role === null) return 'none';
  return node.isInitial ? 'server, initial' : node.role;
}
