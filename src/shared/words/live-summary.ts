import { knownValue, type LiveState, type Resources } from '../model/live-state.ts';
import { count } from './grammar.ts';
import { liveProblems } from './live-state.ts';
import { formatDuration } from './units.ts';

/** Text for the live state on the Fleet and Topology screens. */
export const summaryText = {
  title: 'Live state',
  automatic: 'Refresh automatically',
  toggle: (isOn: boolean) => `Turn automatic refresh of the live state ${isOn ? 'off' : 'on'}`,
  notRead: 'Live state not read yet',
  noAnswer: 'cannot be read',
  duringRun: 'Refreshes when the run ends.',
  age: (ageMs: number) => `read ${formatDuration(ageMs < 60_000 ? ageMs : ageMs - (ageMs % 60_000))} ago`,
  more: (n: number) => `and ${n} more`,
  problem: (cluster: string) => `${cluster} is degraded`,
  faults: { missing: 'missing from the cluster', NotReady: 'NotReady' },
} as const;

/** Missing nodes count as not Ready. */
export function describeReady({ nodes, missingNodes }: LiveState): string {
  if (nodes.status === 'unknown') return 'Live state unknown';
  const ready = nodes.value.filter(({ isReady }) => isReady).length;
  return `${ready} of ${count(nodes.value.length + missingNodes.length, 'node', 'nodes')} Ready`;
}

/** Null if the requests are unknown. */
export function describeRequests({ capacity }: LiveState): string | null {
  if (capacity.status === 'unknown') return null;
  const { requested, allocatable } = capacity.value;
  const share = (name: keyof Resources, unit: number) =>
    [requested, allocatable].map((of) => Math.round((of[name] / unit) * 10) / 10).join(' / ');
  return `Requested: ${share('cpuMillis', 1000)} CPUs · ${share('memoryBytes', 2 ** 30)} GiB · ${share('pods', 1)} pods`;
}

/** Omits the parts that cannot be read: a cluster is not degraded because the laptop is at another site. */
export function knownProblems(state: LiveState): readonly string[] {
  const none = { cpuMillis: 0, memoryBytes: 0, pods: 0 };
  return liveProblems({
    ...state,
    nodes: { status: 'read', value: knownValue(state.nodes) ?? [] },
    capacity: { status: 'read', value: { requested: none, allocatable: none } },
    workloads: { status: 'read', value: knownValue(state.workloads) ?? [] },
    etcd: { status: 'read', value: knownValue(state.etcd) ?? [] },
    certificates: state.certificates.filter(({ files }) => files.status === 'read'),
  });
}

/** Null if every part was read. */
export function describeUnknown({
  nodes,
  capacity,
  workloads,
  etcd,
  certificates,
}: LiveState): string | null {
  if (nodes.status === 'unknown') return nodes.reason;
  const parts = [
    ['requests', capacity] as const,
    ['workloads', workloads] as const,
    ['etcd', etcd] as const,
    ...certificates.map(({ files }) => ['some certificates', files] as const),
  ].flatMap(([name, { status }]) => (status === 'unknown' ? [name] : []));
  return parts.length === 0 ? null : `Unknown: ${[...new Set(parts)].join(', ')}.`;
}
