import { count } from './grammar.ts';
import { runStatusText } from './status.ts';

export const fleetText = {
  title: 'Fleet',
  allSites: 'All sites',
  noSite: 'No sites',
  summary: (n: { sites: number; clusters: number; nodes: number; spare: number }) =>
    [
      count(n.sites, 'site', 'sites'),
      count(n.clusters, 'cluster', 'clusters'),
      count(n.nodes, 'node', 'nodes'),
      ...(n.spare === 0 ? [] : [count(n.spare, 'spare host', 'spare hosts')]),
    ].join(' · '),
  clustersIn: (n: number, health: string) => `${count(n, 'cluster', 'clusters')}: ${health}`,
  columns: {
    cluster: 'Cluster',
    version: 'Version',
    servers: 'Servers',
    agents: 'Agents',
    tolerance: 'Fault tolerance',
    run: 'Run',
    checked: 'Last checked',
  },
  initial: 'initial server',
  neverChecked: 'never',
  justNow: 'just now',
  noRun: 'none',
  runsInProgress: (n: number) => `${count(n, 'run', 'runs')} in progress`,
  spareTitle: 'Spare hosts',
  spareCount: (n: number) => `${count(n, 'host', 'hosts')} not in a cluster`,
  problemsTitle: 'Needs attention',
  noProblems: 'Nothing needs attention.',
  noProblemsHint: 'Problems and questions appear here.',
  install: 'Install…',
  continueInstall: 'Finish install…',
  installPending: 'Install pending hosts…',
  reviewChanges: 'Review changes',
  reviewPlan: 'Review plan',
  openRun: 'Open run',
  serversZone: 'Servers',
  serversHint: 'control plane and etcd',
  agentsZone: 'Agents',
  agentsHint: 'workloads',
  noAgents: 'No agents: workloads run on the servers.',
  via: 'behind a jump host',
  more: (n: number) => `and ${n} more`,
  noHosts: 'This cluster has no hosts.',
  noHostsHint: 'Open its topology to assign hosts.',
  joinAddress: 'Join address',
  cni: 'CNI',
  lastChecked: 'Last checked',
  tolerates: (n: number) => `tolerates ${n === 0 ? 'no failures' : count(n, 'failure', 'failures')}`,
  activeNow: (active: number) => `${active} active now`,
  ofServers: (n: number) => (n === 1 ? 'server' : 'servers'),
  toleranceNow: (now: number, full: number) => (now === full ? `${now}` : `${now} now, normally ${full}`),
  noTolerance: '0 (too few servers)',
  toleranceWhenInstalled: (full: number) => `${full} when installed`,
  runPhase: (n: number, of: number) => `phase ${n} of ${of}`,
  ago: (duration: string) => `${duration} ago`,
} as const;

export const distributionText = { rke2: 'RKE2', k3s: 'K3s' } as const;

export const originText = { created: 'created', registered: 'adopted', readOnly: 'read-only' } as const;

/** Titles of the notes in the list of what needs attention. */
export const problemsText = {
  stopped: (cluster: string) => `The run on ${cluster} failed`,
  interrupted: (cluster: string) => `The run on ${cluster} was interrupted`,
  interruptedHint:
    'Its process ended unexpectedly. Resume the run to continue. Completed steps are not repeated.',
  'needs-attention': (cluster: string) => `The rollback on ${cluster} stopped`,
  paused: (cluster: string) => `The run on ${cluster} is paused`,
  pausedHint: 'It paused as requested. Resume the run to continue. Completed steps are not repeated.',
  nodeFailed: (host: string) => `${host} failed`,
  cleanup: (host: string) => `${host} needs cleanup`,
} as const;

/** The first screen, before anything is saved. */
export const emptyText = {
  title: 'No hosts yet',
  intro:
    'Nothing is saved on this laptop yet. Muster does not change any host until you review a plan and start it.',
  getStarted: 'Get started',
  hostsTitle: 'Add hosts',
  hostsHint: 'Type or paste addresses. They are saved as spare hosts. Muster does not connect to them yet.',
  fileTitle: 'Or import a site file',
  fileHint:
    'A site file describes hosts, logins and clusters. Drop one anywhere in this window, or choose one.',
  fileButton: 'Choose a file…',
  workflow: 'Typical workflow',
  steps: [
    ['Hosts', 'verify host keys'],
    ['Topology', 'assign roles'],
    ['Plan', 'review changes'],
    ['Run', 'install the cluster'],
    ['Report', 'hand over to the site'],
  ],
  laptop: 'This laptop',
  database: 'Database',
  user: 'User',
  version: 'Version',
  network: 'Network',
  noNetwork: 'connects only to your hosts',
} as const;

/** The health of a cluster, in one term. */
export const healthText = {
  attention: runStatusText['needs-attention'],
  partial: 'partly installed',
  degraded: 'degraded',
  running: 'run in progress',
  planned: 'not installed',
  healthy: 'healthy',
} as const;

/** The result of the last connection to a host. */
export const hostStatusText = {
  unverified: 'key not verified',
  known: 'not checked yet',
  changed: 'key changed',
  unreachable: 'unreachable',
  refused: 'login failed',
} as const;

export const fleetToolsText = {
  title: 'Search the fleet',
  search: 'Search',
  example: 'name, address, rack=2',
  state: 'Status',
  role: 'Role',
  site: 'Site',
  rack: 'Rack',
  any: 'any',
  roles: { server: 'servers', agent: 'agents', none: 'spare hosts' },
  found: (found: number, all: number) => `${found} of ${count(all, 'host', 'hosts')}`,
  showAll: 'Show all',
  noResults: 'No results.',
  noResultsHint: 'Try fewer search terms, or select "Show all".',
  terminalOn: (host: string) => `Open a terminal on ${host}`,
  keyChanged: (host: string) => `The host key of ${host} changed`,
  keysChanged: (n: number, site: string) =>
    `The host keys of ${count(n, 'host', 'hosts')} at ${site} changed`,
  keyChangedHint: 'New connections and logins are blocked until you compare the old and the new key.',
  partlyInstalled: (cluster: string) => `${cluster} is partly installed`,
  partlyInstalledHint:
    'Its last run ended before the install was complete. The install will not continue automatically. Run the install again, or uninstall the cluster.',
  compare: 'Compare keys…',
  showMore: (n: number) => `Show ${n} more`,
} as const;
