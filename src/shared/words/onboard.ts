import { type ClusterHealth, type HealthPart, PRESSURE_KIND } from '../model/cluster-health.ts';
import { knownValue, type Resources } from '../model/live-state.ts';
import { gib } from './units.ts';

const NO_CHANGE = 'Nothing was changed.';

export const onboardPhaseText = {
  preValidate: {
    title: 'Pre-validation',
    purpose: 'Check the health of the cluster, the new hosts, and the network between them.',
    undo: NO_CHANGE,
  },
  saveHealth: {
    title: 'Save cluster health',
    purpose: 'Save which nodes and workloads are healthy before anything is changed.',
    undo: NO_CHANGE,
  },
  network: {
    title: 'Check network',
    purpose:
      'Start a test pod on every node. Check that each new node reaches them, a Service and DNS, and that its NodePort answers.',
    undo: 'Deletes any test pods that are left.',
    skipWarning: 'If you skip this phase, pods may be scheduled on a node whose network does not work.',
  },
  recheckNetwork: {
    title: 'Check network again',
    purpose: 'Repeat the network test, now that the DaemonSets and scripts have run on the new nodes.',
  },
  security: {
    title: 'Check security',
    purpose: 'Check RBAC, Pod Security, network policies and SOPS decryption, as the profile requires.',
    undo: NO_CHANGE,
    skipWarning: 'If you skip this phase, the security requirements of the profile are not checked.',
  },
  postValidate: {
    title: 'Post-validation',
    purpose: 'Check that every node and workload that was healthy before is still healthy.',
    undo: NO_CHANGE,
    skipWarning: 'If you skip this phase, Muster does not notice a workload that stops working.',
  },
  compareHealth: {
    title: 'Compare health',
    purpose:
      'Wait until the new nodes are healthy, monitored and run their DaemonSets. Compare the cluster before and after.',
    undo: NO_CHANGE,
    skipWarning: 'If you skip this phase, Muster does not wait for the DaemonSets on the new nodes.',
  },
  onCanary: (title: string) => ({
    title: `${title} on canary`,
    purpose: `Run "${title}" on the first agent, before the other nodes join.`,
  }),
  watchJoin: {
    title: 'Watch join',
    purpose: 'Wait until cloud-init or other tooling has joined the new agents, and they are Ready.',
    undo: 'Drains the agents that joined, stops their service and removes them from the cluster. Nothing is uninstalled.',
  },
  nodesReady: {
    title: 'Wait for Ready',
    purpose: 'Wait until every new node is Ready.',
    undo: NO_CHANGE,
  },
} as const;

export const watchJoinText = {
  option: 'Other tooling joins the nodes',
  optionHint:
    'Muster waits for cloud-init or a similar tool, then takes over the configuration of the agents.',
  preview: 'wait until other tooling has joined it',
  kept: 'It was in the cluster before this run, so it stays.',
  removed: 'it is not in the cluster; make sure that the other tooling does not join it again',
  leftAlone: 'the node with this name is a server or another machine, so it stays in the cluster',
  fixes: {
    host: (host: string) =>
      `Check that ${host} is switched on, has its address, and accepts the login in the site file.`,
    start: (host: string) => `Start the tooling that joins ${host}, or read its log.`,
    cloudInit: (host: string) => `Read /var/log/cloud-init-output.log on ${host}.`,
    register: (host: string, unit: string) =>
      `Check the join address and the token that ${unit} uses on ${host}. It may have joined another cluster.`,
    tooling: 'Correct this in the tooling that joins the host, and join it again.',
    settings:
      'Give the host the same settings in the site file, usually under "variables", or correct the host\'s configuration.',
  },
} as const;

export const podNetworkText = {
  preview: 'start a test pod on every node, test the network, and delete the pods',
  notDeleted: (reason: string) =>
    `The test pods were not deleted. Resume or roll back the run to delete them. ${reason}`,
  podFix: (node: string) =>
    `Check the CNI and the kubelet's log on ${node}. If the image is missing, name one under "onboarding.network.image" in the site file.`,
  outcomes: {
    refused: 'connection refused',
    timeout: 'no answer',
    unreachable: 'unreachable',
    stalled: 'it connects, but large packets are lost',
    'no-name': 'the Service name does not resolve',
    unexpected: 'the test printed unexpected output',
  },
  fixes: {
    pods: 'Check that no firewall blocks the ports of the CNI between these nodes, and that the CNI uses the right interface.',
    mtu: 'Check that the nodes and the switches between them use the same MTU.',
    service: 'Check kube-proxy on the new node.',
    dns: 'Check the CoreDNS pods. If the cluster has no DNS, set "onboarding.network.dns" to false in the site file.',
    nodePort:
      'Open the NodePort range on the new node. If it is closed on purpose, set "onboarding.network.nodePort" to false in the site file.',
    room: 'Check that another node is Ready and has room for one more pod.',
  },
} as const;

export const profileText = {
  help: "show a cluster's onboarding profile: what a new node must work with",
  resetHelp: 'delete the learned profile, so that the next onboarding learns it again',
  notLearned: (cluster: string) =>
    `# Muster learns the profile of ${cluster} at the next \`muster onboard\`.`,
  edit: (cluster: string) =>
    `# To edit a field, set it under clusters.${cluster}.onboarding in the site file.`,
} as const;

export const onboardReportText = {
  summary: 'Summary',
  summaryColumns: ['#', 'Phase', 'Status', 'Duration'],
  health: 'Cluster before and after',
  columns: ['Measure', 'Before', 'After'],
  readAt: (before: string, after: string | null) =>
    `Read at ${before}${after === null ? '. The run did not reach the second reading' : ` and ${after}`}.`,
  recommendations: 'Recommendations',
  noRecommendations: 'None. All nodes and workloads are healthy, and no phase was skipped.',
  fixPart: (fact: string) => `${fact}. Read its events and logs.`,
  moreParts: (more: number) => `Check the other unhealthy objects too (${more} in total).`,
  skipped: (phase: string, reason: string) => `"${phase}" was skipped (${reason}). Check this yourself.`,
} as const;

/** A clause about a part that is not healthy. */
export function describePart({ kind, name, ready, desired }: HealthPart): string {
  if (kind === PRESSURE_KIND) return `Node ${name} reports memory, disk or PID pressure`;
  return `${kind} ${name} ${/^Deployment$|Set$/.test(kind) ? `has ${ready} of ${desired} pods ready` : 'is not healthy'}`;
}

/** One row for each kind of object and each resource: its name, before, and after. */
export function healthRows(
  before: ClusterHealth,
  after: ClusterHealth | null,
): readonly (readonly [string, string, string])[] {
  const row = (name: string, cell: (health: ClusterHealth) => string) =>
    [name, cell(before), after === null ? 'unknown' : cell(after)] as const;
  const healthy = (kind: string) =>
    row(kind === PRESSURE_KIND ? 'Nodes without pressure' : `Healthy ${kind}s`, ({ parts }) => {
      const all = parts.filter((part) => part.kind === kind);
      return `${all.filter(({ ready, desired }) => ready >= desired).length} of ${all.length}`;
    });
  const requested = (name: string, field: keyof Resources, format: (value: number) => string) =>
    row(name, ({ capacity }) => {
      const totals = knownValue(capacity);
      return totals === null
        ? 'unknown'
        : `${format(totals.requested[field])} of ${format(totals.allocatable[field])}`;
    });
  return [
    ...[...new Set([...before.parts, ...(after?.parts ?? [])].map(({ kind }) => kind))].map(healthy),
    requested('Requested CPUs', 'cpuMillis', (millis) => String(millis / 1000)),
    requested('Requested memory', 'memoryBytes', gib),
    requested('Pods', 'pods', String),
  ];
}

export const onboardText = {
  results: 'Results:',
  list: (items: readonly string[], shown: number) =>
    `${items.slice(0, shown).join('; ')}${items.length > shown ? `; and ${items.length - shown} more` : ''}`,
  notInstalled: (component: string) => `${component} is not installed here`,
  missing: (component: string, cluster: string) =>
    `The onboarding profile requires ${component}, but it is not installed in ${cluster}.`,
  installOrEdit: (component: string, setting: string) =>
    `Install ${component}, or set "onboarding.${setting}" of the cluster to false in the site file.`,
} as const;
