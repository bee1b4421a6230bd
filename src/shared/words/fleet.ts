import { count } from './count.ts';
import { runStatusText } from './status.ts';

export const fleetText = {
  title: 'Fleet',
  allSites: 'All sites',
  noSite: 'No site yet',
  summary: (n: { sites: number; clusters: number; nodes: number; spare: number }) =>
    [
      count(n.sites, 'site', 'sites'),
      count(n.clusters, 'cluster', 'clusters'),
      count(n.nodes, 'node', 'nodes'),
      ...(n.spare === 0 ? [] : [`${count(n.spare, 'host', 'hosts')} without cluster`]),
    ].join(' · '),
  columns: {
    cluster: 'Cluster',
    what: 'What it is',
    servers: 'Servers',
    agents: 'Agents',
    survives: 'Failures survived',
    run: 'Run',
    seen: 'Last seen',
  },
  initial: 'initial server',
  neverSeen: 'never',
  noRun: 'none',
  spareTitle: 'Hosts without a cluster',
  spareSay: (n: number) => count(n, 'host', 'hosts'),
  needsTitle: 'Needs a person now',
  needsNobody: 'Nothing needs a person.',
  needsNobodySay: 'What stops, blocks or waits for you is written here, next to what it concerns.',
  install: 'Install…',
  carryOn: 'Carry on…',
  installPending: 'Install pending hosts…',
  checkAgain: 'Check again…',
  openRun: 'Open run',
  serversZone: 'Servers',
  serversSay: 'control plane and etcd',
  agentsZone: 'Agents',
  agentsSay: 'workloads',
  noAgents: 'No agents: workloads run on the servers.',
  via: 'behind a jump host',
  more: (n: number) => `and ${n} more`,
  bare: 'No host belongs to this cluster now.',
  bareSay: 'Open its topology and give hosts of the site a role.',
  joinAddress: 'Join address',
  cni: 'Network',
  recorded: 'Recorded',
  survives: (n: number) => `survives ${n === 0 ? 'no failure' : count(n, 'failure', 'failures')}`,
  survivesToday: (active: number) => `${active} active now`,
  ofServers: (n: number) => (n === 1 ? 'server' : 'servers'),
  survivesNow: (now: number, whole: number) => (now === whole ? `${now}` : `${now} now, ${whole} when whole`),
  survivesByDesign: '0 by design',
  survivesLater: (whole: number) => `${whole} when installed`,
  runPhase: (n: number, of: number) => `phase ${n} of ${of}`,
  ago: (span: string) => `${span} ago`,
} as const;

export const distributionText = { rke2: 'RKE2', k3s: 'K3s' } as const;

export const originText = { created: 'created', registered: 'adopted' } as const;

/** Titles of the notes in the list of what needs attention. */
export const needsText = {
  stopped: (cluster: string) => `The run on ${cluster} stopped`,
  interrupted: (cluster: string) => `The run on ${cluster} was cut off`,
  interruptedSay:
    'The process that walked it is gone. What is proved stays proved; carrying on begins at the first step that is not.',
  'needs-attention': (cluster: string) => `The rollback on ${cluster} stopped`,
  paused: (cluster: string) => `The run on ${cluster} stands still`,
  pausedSay: 'Its plan asked for a pause here. What is proved stays proved; it goes on when you say so.',
  nodeFailed: (host: string) => `${host} failed`,
  cleanup: (host: string) => `${host} has to be cleaned up`,
} as const;

/** The first screen, before anything is saved. */
export const emptyText = {
  title: 'An empty sheet',
  say: 'Nothing has been recorded on this laptop. Muster changes no host before you have read a plan and started it.',
  way: 'Ways to begin',
  hostsTitle: 'Add hosts',
  hostsSay: 'Type or paste addresses. Each is recorded as a host without a cluster; no host is asked yet.',
  fileTitle: 'Read a site file',
  fileSay: 'It describes hosts, logins and clusters. Drop it anywhere on this sheet, or choose it.',
  fileButton: 'Choose a file…',
  route: 'The usual route',
  stations: [
    ['Hosts', 'seen and pinned'],
    ['Topology', 'who has which role'],
    ['Plan', 'read before anything'],
    ['Run', 'stage by stage'],
    ['Report', 'left at the site'],
  ],
  laptop: 'This laptop',
  database: 'Database',
  person: 'User',
  version: 'Version',
  network: 'Network',
  noNetwork: 'only the hosts you name',
} as const;

/** A cluster's state in a word. */
export const glanceText = {
  needs: runStatusText['needs-attention'],
  half: 'half installed',
  degraded: 'degraded',
  running: 'running',
  planned: 'not installed',
  healthy: 'healthy',
} as const;

/** How a host and Muster stand to each other, where a row has to speak of it. */
export const meetingText = {
  unmet: 'never met',
  known: 'not looked at yet',
  changed: 'shows another key',
  silent: 'no answer',
  refused: 'login failed',
} as const;

export const fleetToolsText = {
  title: 'Search the fleet',
  search: 'Search',
  example: 'name, address, rack=2',
  state: 'State',
  role: 'Role',
  site: 'Site',
  rack: 'Rack',
  any: 'any',
  roles: { server: 'servers', agent: 'agents', none: 'without a cluster' },
  found: (found: number, all: number) => `${found} of ${count(all, 'host', 'hosts')}`,
  whole: 'Show all',
  nothing: 'Nothing in the fleet is like that.',
  nothingSay: 'Take a word out of the search, or show all.',
  terminalOn: (host: string) => `Open a terminal on ${host}`,
  keyChanged: (host: string) => `${host} shows another host key`,
  keysChanged: (n: number, site: string) => `${count(n, 'host', 'hosts')} of ${site} show another host key`,
  keyChangedSay: 'No new connection is made there. Nobody logs in until a person has compared both keys.',
  half: (cluster: string) => `${cluster} is half installed`,
  halfSay:
    'Its last run ended before the cluster was whole, and nothing goes on by itself. Install it once more, or uninstall it.',
  compare: 'Compare keys',
  moreNeeds: (n: number) => `Show ${n} more`,
} as const;
