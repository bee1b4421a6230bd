import {
  knownValue,
  type LiveMember,
  type LiveNode,
  type LiveState,
  RENEWAL_DAYS,
  type Reading,
  type Resources,
} from '../model/live-state.ts';
import { count } from './grammar.ts';
import { formatDuration, gib, mebibytes } from './units.ts';

/** Text about the live state of a cluster. */
export const liveText = {
  help: {
    cluster: 'show only this cluster',
    live: 'connect to the hosts, and show nodes, capacity, workloads, etcd and certificates as they are now',
  },
  button: 'Show live state…',
  open: (cluster: string) => `Show the live state of ${cluster}…`,
  title: (cluster: string) => `Live state of ${cluster}`,
  refresh: 'Refresh',
  reading: 'Reading the cluster…',
  readAt: (time: string) => `Read at ${time}.`,
  age: (time: string, ageMs: number) => `Read at ${time}, ${formatDuration(ageMs)} ago.`,
  attention: 'Needs attention',
  noProblems: 'Nothing needs attention.',
  labels: 'Labels and annotations',
  notReady: 'Nodes that are not Ready report no usage.',
  noSummary: 'The kubelet has no statistics.',
  usageTimeout: 'Usage was not read before the timeout.',
  noServer: 'The cluster has no installed server.',
  noServerForMember: 'No saved server answers as this member.',
} as const;

/** One table of the live state. `note` explains missing rows or cells. */
export interface LiveSection {
  readonly title: string;
  readonly headers: readonly string[];
  readonly rows: readonly (readonly string[])[];
  readonly note: string | null;
}

/** Muster never removes a node on its own, because that could cost quorum. */
const IF_GONE = 'If its host is permanently lost, remove the node.';

const DAY_MS = 86_400_000;

function noteOf(reading: Reading<unknown>): string | null {
  return reading.status === 'unknown' ? `Unknown. ${reading.reason}` : null;
}

/** The tables that the CLI and the app show. A reason that several parts share is given once. */
export function liveSections(state: LiveState): readonly LiveSection[] {
  const nodes = knownValue(state.nodes) ?? [];
  const totals = knownValue(state.capacity);
  const members = knownValue(state.etcd);
  const sections: LiveSection[] = [
    nodeSection(state),
    {
      title: 'Requested / allocatable',
      headers: ['Node', 'CPU', 'Memory', 'Pods'],
      rows: [
        ...nodes.map((node) => [node.name, ...usageCells(node)]),
        ...(totals === null ? [] : [['Total', ...usageCells(totals)]]),
      ],
      note: noteOf(state.capacity),
    },
    {
      title: 'Workloads in kube-system',
      headers: ['Workload', 'Kind', 'Ready'],
      rows: (knownValue(state.workloads) ?? []).map((one) => [
        one.name,
        one.kind,
        `${one.ready} / ${one.desired}`,
      ]),
      note: knownValue(state.workloads)?.length === 0 ? 'None.' : noteOf(state.workloads),
    },
    {
      title: 'etcd',
      headers: ['Member', 'Role', 'Status'],
      rows: (members ?? []).map((one) => [
        one.name,
        roleOf(one),
        one.problem === null ? 'healthy' : 'no answer',
      ]),
      note: members?.length === 0 ? 'This cluster has no embedded etcd.' : noteOf(state.etcd),
    },
    certificateSection(state),
    usageSection(state),
  ];
  return sections.map((section, index) => {
    const earlier = sections.slice(0, index).find(({ note }) => note !== null && note === section.note);
    return earlier === undefined ? section : { ...section, note: `Unknown. See "${earlier.title}".` };
  });
}

function nodeSection(state: LiveState): LiveSection {
  const nodes = knownValue(state.nodes) ?? [];
  const absent = Object.entries(state.runtimeStates).filter(
    ([name]) => !nodes.some((node) => node.name === name),
  );
  return {
    title: 'Nodes',
    headers: ['Node', 'Role', 'Status', 'Address', 'Version', 'Container runtime', 'State'],
    rows: [
      ...nodes.map((node) => [
        node.name,
        node.role,
        [node.isReady ? 'Ready' : 'NotReady', ...pressuresOf(node).map(({ type }) => type)]
          .concat(node.isCordoned ? ['cordoned'] : [])
          .join(', '),
        `${node.internalIp ?? ''}${node.externalIp === null ? '' : ` (external: ${node.externalIp})`}`,
        node.kubeletVersion,
        node.containerRuntime,
        state.runtimeStates[node.name] ?? '',
      ]),
      ...absent.map(([name, runtimeState]) => [name, '', '', '', '', '', runtimeState]),
    ],
    note: noteOf(state.nodes),
  };
}

const cores = (millis: number) => String(millis / 1000);
const size = (bytes: number) => (bytes < 2 ** 30 ? mebibytes(bytes) : gib(bytes));

/** CPU and memory are shown as a share of the allocatable resources, as in `kubectl top`. */
function usageSection({ nodes, usage }: LiveState): LiveSection {
  const cell = (used: number | null, total: number | undefined, format: (value: number) => string) => {
    if (used === null) return 'unknown';
    return total ? `${format(used)} (${Math.round((used / total) * 100)}%)` : format(used);
  };
  const [problem] = usage.flatMap((one) => (one.problem === null ? [] : [`${one.node}: ${one.problem}`]));
  return {
    title: 'Usage',
    headers: ['Node', 'CPU', 'Memory', 'Storage'],
    rows: usage.map(({ node, cpuMillis, memoryBytes, storage }) => {
      const allocatable = knownValue(nodes)?.find(({ name }) => name === node)?.allocatable;
      return [
        node,
        cell(cpuMillis, allocatable?.cpuMillis, cores),
        cell(memoryBytes, allocatable?.memoryBytes, size),
        cell(storage?.usedBytes ?? null, storage?.capacityBytes, size),
      ];
    }),
    note: noteOf(nodes) ?? problem ?? null,
  };
}

function certificateSection(state: LiveState): LiveSection {
  return {
    title: 'Certificates',
    headers: ['Node', 'Certificates', 'First expiry', 'File'],
    rows: state.certificates.map(({ node, files }) => {
      const all = knownValue(files) ?? [];
      const [first] = all;
      if (first === undefined) return [node, 'unknown', '', ''];
      return [node, String(all.length), first.expiresAt.slice(0, 10), first.file];
    }),
    note: state.certificates.length === 0 ? 'The cluster has no installed nodes.' : null,
  };
}

function roleOf({ isLeader, isLearner }: LiveMember): string {
  if (isLearner) return 'learner';
  return isLeader === true ? 'voter, leader' : 'voter';
}

function usageCells({ requested, allocatable }: { requested: Resources | null; allocatable: Resources }) {
  const cell = (name: keyof Resources, format: (value: number) => string) =>
    `${requested === null ? 'unknown' : format(requested[name])} / ${format(allocatable[name])}`;
  return [cell('cpuMillis', cores), cell('memoryBytes', size), cell('pods', String)];
}

/** Other conditions, such as EtcdIsVoter, are good when they are `True`. */
function pressuresOf({ conditions }: LiveNode): LiveNode['conditions'] {
  return conditions.filter(
    ({ type, status }) => status === 'True' && /Pressure$|^NetworkUnavailable$/.test(type),
  );
}

/** One sentence for each thing that is wrong or unknown. */
export function liveProblems(state: LiveState): readonly string[] {
  const parts = {
    Nodes: state.nodes,
    Requests: state.capacity,
    Workloads: state.workloads,
    'etcd members': state.etcd,
  };
  return [
    ...(knownValue(state.nodes) ?? []).flatMap(nodeProblems),
    ...state.missingNodes.map((name) => `${name} is saved as a node, but is not in the cluster. ${IF_GONE}`),
    ...state.unsavedNodes.map((name) => `${name} is in the cluster, but is not saved as one of its nodes.`),
    ...(knownValue(state.workloads) ?? [])
      .filter(({ ready, desired }) => ready < desired)
      .map(
        ({ kind, name, ready, desired }) =>
          `${kind} ${name} has ${ready} of ${count(desired, 'pod', 'pods')} ready.`,
      ),
    ...(knownValue(state.etcd) ?? []).flatMap(({ name, problem }) =>
      problem === null ? [] : [`etcd member ${name} did not answer. ${problem}`],
    ),
    ...state.certificates.flatMap((one) => certificateProblems(one, Date.parse(state.readAt))),
    ...Object.entries(parts).flatMap(([name, { status }]) =>
      status === 'unknown' ? [`${name} are unknown.`] : [],
    ),
  ];
}

function nodeProblems(node: LiveNode): readonly string[] {
  const ready = node.conditions.find(({ type }) => type === 'Ready');
  const hint = ready?.status === 'Unknown' ? ` ${IF_GONE}` : '';
  return [
    ...(node.isReady
      ? []
      : [`${node.name} is not Ready: ${ready?.message || 'it has not reported its status.'}${hint}`]),
    ...pressuresOf(node).map(({ type, message }) => `${node.name} has the condition ${type}: ${message}`),
  ];
}

function certificateProblems(
  { node, files }: LiveState['certificates'][number],
  now: number,
): readonly string[] {
  if (files.status === 'unknown') return [`The certificates of ${node} are unknown. ${files.reason}`];
  const due = files.value.filter(({ expiresAt }) => Date.parse(expiresAt) - now <= RENEWAL_DAYS * DAY_MS);
  const [first] = due;
  if (first === undefined) return [];
  const verb = Date.parse(first.expiresAt) < now ? 'expired' : 'expires';
  const fix = first.file.endsWith('-ca.crt')
    ? 'A restart does not renew a CA: rotate it.'
    : 'To renew it, restart the node.';
  return [`The certificate ${first.file} on ${node} ${verb} on ${first.expiresAt.slice(0, 10)}. ${fix}`];
}

/** In the notation of `kubectl describe`. */
export function metadataText(labels: LiveNode['labels'], annotations: LiveNode['annotations']): string {
  return [
    'Labels:',
    ...Object.entries(labels).map(([key, value]) => `  ${key}=${value}`),
    'Annotations:',
    ...Object.entries(annotations).map(([key, value]) => `  ${key}: ${value}`),
  ].join('\n');
}
