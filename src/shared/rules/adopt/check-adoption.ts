import type { Cluster } from '../../model/cluster.ts';
import type { Finding } from '../../model/finding.ts';
import { commandStep, withCliHint } from '../../model/fix.ts';
import type { Node, Variables } from '../../model/node.ts';
import { dataPathsOf, traitsOf } from '../cluster/distributions.ts';
import { checkSingleCluster } from '../preflight/membership.ts';
import { block, findingOf, nodeSubject, type Violation, warn } from '../preflight/rule.ts';
import { maskSetting } from '../text/mask-settings.ts';
import { oneLine } from '../text/plain-text.ts';
import { type FoundNode, namesOf, roleOf, tlsNamesOf } from './discover.ts';
import {
  type HostConfiguration,
  type HostReading,
  isSameValue,
  joinAddressOf,
  sourcesOf,
  type Takeover,
  valuesOf,
} from './node-settings.ts';

export interface AdoptedNode {
  readonly node: Node;
  readonly host: HostReading;
  /** Null if the host was not read. */
  readonly takeover: Takeover | null;
}

export interface AdoptionInput {
  readonly cluster: Cluster;
  /** The saved nodes. */
  readonly nodes: readonly AdoptedNode[];
  /** The nodes of the running cluster. */
  readonly found: readonly FoundNode[];
  /** Names of the Plans of system-upgrade-controller. */
  readonly upgradePlans: readonly string[];
}

const rules = {
  access: { number: 'F501', why: 'To manage a cluster, Muster must log in to every node as root.' },
  outdated: { number: 'F502', why: 'Muster manages only the nodes and settings that it has saved.' },
  unsupported: { number: 'F503', why: 'Muster cannot safely change this kind of cluster.' },
  servers: { number: 'F504', why: 'A new server gets only the settings that all servers share.' },
  source: { number: 'F505', why: 'Muster keeps all settings in config.yaml, and never edits drop-in files.' },
  own: { number: 'F506', why: 'A new node gets only the settings in the site file.' },
  otherTool: { number: 'F507', why: 'Two tools that change the same nodes overwrite each other.' },
  unit: { number: 'F508', why: 'After a reboot, the host would start with the wrong role.' },
  notReady: { number: 'F520', why: 'The next change to the cluster may restart or repair this node.' },
} as const;

type Problem = readonly [(typeof rules)[keyof typeof rules], Violation];

/** Lists what full management still needs (blockers), and what the user should know first (warnings). Pure. */
export function checkAdoption(input: AdoptionInput): readonly Finding[] {
  const { cluster, nodes } = input;
  const subject = { kind: 'cluster', name: cluster.name } as const;
  return [
    ...checkCluster(input).map(([rule, violation]) => findingOf(rule, { ...violation, subject })),
    ...nodes.flatMap((adopted) =>
      checkNode(adopted, input).map(([rule, violation]) =>
        findingOf(rule, { ...violation, subject: nodeSubject(adopted.node) }),
      ),
    ),
  ];
}

function readAgain({ name }: Cluster, purpose = 'To read the cluster again') {
  return commandStep(purpose, 'adopt', name);
}

function shown(key: string, value: unknown): string {
  return oneLine(valuesOf(maskSetting(key, value ?? null)).join(', ')) || 'not set';
}

/** A server whose values differ from those of the others cannot start (K3s: CriticalControlArgs). */
const criticalKey =
  /^(?:(?:cluster|service)-cidr|cluster-d(?:ns|omain)|cni|flannel-(?:backend|ipv6-masq|external-ip)|disable-(?:cloud-controller|helm-controller|kube-proxy|network-policy)|egress-selector-mode|embedded-registry|secrets-encryption|supervisor-metrics)$/;

/** These differ by design, or are compared with the saved settings anyway. */
const individualKey =
  /^(?:node-|advertise-address$|bind-address$|tls-san|server$|cluster-init$|(?:agent-)?token|data-dir$|(?:cluster|service)-cidr$|cluster-d(?:ns|omain)$|cni$)/;

function checkCluster({ cluster, nodes, found, upgradePlans }: AdoptionInput): readonly Problem[] {
  const problems: Problem[] = [...compareServers(found.filter((node) => roleOf(node) === 'server'))];
  const hosts = nodes.map(({ node, host }) => ({
    hostname: node.hostname,
    facts: host.status === 'read' ? host.facts : null,
  }));
  const split = checkSingleCluster(cluster.distribution, hosts);
  if (split !== null) problems.push([rules.outdated, block(split.fact, 'Check the address of each host.')]);
  const added = found.filter(({ name }) => !nodes.some(({ node }) => node.hostname === name));
  if (added.length > 0) {
    const fact = `these nodes have joined since the cluster was read: ${added.map(({ name }) => name).join(', ')}`;
    problems.push([rules.outdated, block(fact, readAgain(cluster))]);
  }
  if (upgradePlans.length > 0) {
    const fact = `system-upgrade-controller upgrades this cluster with these Plans: ${upgradePlans.join(', ')}`;
    problems.push([
      rules.otherTool,
      warn(fact, 'Delete the Plans, unless the controller should keep upgrading it.'),
    ]);
  }
  return problems;
}

function compareServers(servers: readonly FoundNode[]): readonly Problem[] {
  const keys = new Set(servers.flatMap(({ settings }) => Object.keys(settings)));
  return [...keys].flatMap((key): Problem[] => {
    const [first] = servers;
    if (
      individualKey.test(key) ||
      servers.every(({ settings }) => isSameValue(settings[key], first?.settings[key]))
    )
      return [];
    const values = servers.map(({ name, settings }) => `${shown(key, settings[key])} on ${name}`);
    const fact = `${oneLine(key)} differs between the servers: ${values.join('; ')}`;
    const violation = criticalKey.test(key)
      ? block(fact, 'Give it the same value on all servers, and restart them one at a time.')
      : warn(
          fact,
          'Each server keeps its value. If they should agree, move it to the variables of the cluster.',
        );
    return [[rules.servers, violation]];
  });
}

function checkNode(
  { node, host, takeover }: AdoptedNode,
  { cluster, found }: AdoptionInput,
): readonly Problem[] {
  const live = found.find(({ name }) => name === node.hostname);
  if (live === undefined || roleOf(live) !== node.role || node.reassignment !== null) {
    const fact =
      live === undefined ? 'it is not in the cluster' : 'its saved role differs from its role in the cluster';
    return [[rules.outdated, block(fact, readAgain(cluster))]];
  }
  const problems = [
    ...checkReady(live),
    ...checkSupport(live, cluster),
    ...checkTlsNames(live, cluster),
    ...checkAddresses(live, found, cluster),
  ];
  if (host.status === 'unread' || takeover === null)
    return [...problems, [rules.access, accessProblem(node, host)]];
  return [
    ...problems,
    ...checkHost(node, host, cluster),
    ...checkOtherTools(host.configuration, cluster),
    ...checkSources(host.configuration, cluster),
    ...checkTakeover(takeover, cluster),
  ];
}

function checkReady({ isReady }: FoundNode): readonly Problem[] {
  return isReady
    ? []
    : [[rules.notReady, warn('it is not Ready', 'Check its host and the log of its service.')]];
}

/** The saved names are those of all servers together. */
function checkTlsNames(live: FoundNode, { apiAddress, tlsSans }: Cluster): readonly Problem[] {
  const missing = [apiAddress ?? [], tlsSans]
    .flat()
    .filter((name) => !tlsNamesOf(live.settings).includes(name));
  if (roleOf(live) !== 'server' || missing.length === 0) return [];
  const fix = 'Muster adds the names. If its certificate lacks them, the next plan restarts this server.';
  return [
    [rules.servers, warn(`its tls-san lacks ${oneLine(missing.join(', '))}, which another server has`, fix)],
  ];
}

const KEEP_READ_ONLY = 'Keep the cluster read-only, and change it with the tools that installed it.';

/** Muster writes `node-ip`, and joins nodes through the default port. */
function checkAddresses(live: FoundNode, found: readonly FoundNode[], cluster: Cluster): readonly Problem[] {
  const other = live.serviceAddresses.find((addresses) => addresses.split(',')[0] !== live.internalIp);
  if (other !== undefined)
    return [
      [
        rules.unsupported,
        block(`its service uses ${oneLine(other)}, but its node reports ${live.internalIp}`, KEEP_READ_ONLY),
      ],
    ];
  const [url] = valuesOf(live.settings.server);
  if (url === undefined) return [];
  const { supervisorPort } = traitsOf(cluster.distribution);
  const address = joinAddressOf(live.settings);
  if (address === null || !url.replace(/\/$/, '').endsWith(`:${supervisorPort}`))
    return [
      [
        rules.unsupported,
        block(
          `it joins through ${shown('server', url)}, which is not port ${supervisorPort}`,
          KEEP_READ_ONLY,
        ),
      ],
    ];
  const isServer = found.some((node) => roleOf(node) === 'server' && namesOf(node).includes(address));
  if (
    address === cluster.apiAddress ||
    (isServer && (cluster.apiAddress === null || roleOf(live) === 'server'))
  )
    return [];
  const fact = `it joins through ${oneLine(address)}, but the cluster's join address is ${cluster.apiAddress ?? 'that of a server'}`;
  return [
    [
      rules.outdated,
      warn(
        fact,
        'The next plan changes it and restarts the node. To keep it, set "apiAddress" in the site file.',
      ),
    ],
  ];
}

function accessProblem({ hostname }: Node, host: HostReading): Violation {
  const error = host.status === 'unread' ? host.error : null;
  if (error === null)
    return block(
      'it has no login',
      withCliHint('Adopt the cluster again with a login', '`--user` or `--login`'),
    );
  const gone = `If the host is gone for good, run \`kubectl delete node ${hostname}\` and read the cluster again.`;
  return block(
    error.message.replace(/\.$/, ''),
    ...(error.fix ?? []),
    ...(error.code === 'host-unreachable' ? [gone] : []),
  );
}

const unsupportedKeys = [
  'cluster-reset',
  'config',
  'datastore-endpoint',
  'disable-agent',
  'disable-apiserver',
  'disable-etcd',
  'https-listen-port',
  'private-registry',
  'rootless',
  'with-node-id',
];

function checkSupport(live: FoundNode, cluster: Cluster): readonly Problem[] {
  const keys = unsupportedKeys.filter((key) => (live.settings[key] ?? false) !== false);
  const violations = keys.map((key) => block(`it uses the setting ${key}`, KEEP_READ_ONLY));
  const hasSeveral = (key: string) => valuesOf(live.settings[key]).join().includes(',');
  if (['cluster-cidr', 'service-cidr', 'node-ip'].some(hasSeveral))
    violations.push(block('it has a dual-stack network', KEEP_READ_ONLY));
  if (hasSeveral('cni')) violations.push(block('it has more than one network plugin', KEEP_READ_ONLY));
  const hasEtcd = Object.hasOwn(live.labels, 'node-role.kubernetes.io/etcd');
  if (roleOf(live) === 'server' && !hasEtcd && keys.length === 0) {
    const fix = `To move the data from SQLite to etcd, back up ${cluster.dataDir}/server, add "cluster-init: true" to its config.yaml, and restart the service.`;
    violations.push(block('it does not run embedded etcd', fix));
  }
  if (live.version !== cluster.version) {
    const fact = `it runs ${oneLine(live.version)}, but the cluster's version is ${cluster.version}`;
    violations.push(
      block(fact, 'Finish the upgrade with the tools that started it.', readAgain(cluster, 'After that')),
    );
  }
  return violations.map((violation) => [rules.unsupported, violation]);
}

function checkHost(
  node: Node,
  { facts, configuration }: Extract<HostReading, { status: 'read' }>,
  cluster: Cluster,
): readonly Problem[] {
  const { distribution, dataDir } = cluster;
  const { units } = traitsOf(distribution);
  const problems: Problem[] = configuration.problems.map((problem) => [
    rules.source,
    block(oneLine(problem), 'Put the setting in config.yaml as a quoted value, and delete it elsewhere.'),
  ]);
  const add = (isFound: boolean, ...problem: Problem) => isFound && problems.push(problem);
  add(
    node.role === 'server' && configuration.serverToken === null,
    rules.access,
    block(
      `it has no join token in ${dataPathsOf(distribution, dataDir).serverToken}`,
      `Start ${units.server} on it.`,
    ),
  );
  // The same entries as in `install_record.py`, which refuses the uninstall otherwise.
  const foreign = configuration.dataEntries.find(
    (name) => !/^(?:agent|bin|data|server|storage|lost\+found)$/.test(name),
  );
  add(
    foreign !== undefined && dataDir !== traitsOf(distribution).defaultDataDir,
    rules.unsupported,
    block(
      `its data directory ${dataDir} also contains ${oneLine(foreign ?? '')}`,
      'Move that elsewhere, so that the node can be uninstalled.',
    ),
  );
  const other = units[node.role === 'server' ? 'agent' : 'server'];
  const installed = facts.installed.find((each) => each.distribution === distribution);
  add(
    installed?.units.some(({ name, enabled }) => name === other && enabled === 'enabled') === true,
    rules.unit,
    block(
      `it is ${node.role === 'server' ? 'a server' : 'an agent'}, but ${other} is enabled too`,
      `Run \`sudo systemctl disable --now ${other}\` on it.`,
    ),
  );
  return problems;
}

function checkOtherTools(configuration: HostConfiguration, cluster: Cluster): readonly Problem[] {
  const problems: Problem[] = [];
  const add = (isFound: boolean, ...problem: Problem) => isFound && problems.push(problem);
  add(
    configuration.dropIns.some(({ path }) => path.endsWith('/50-rancher.yaml')),
    rules.otherTool,
    block('Rancher manages its configuration', 'Keep the cluster read-only, and change it in Rancher.'),
  );
  add(
    configuration.hasManagedFiles &&
      [cluster.files, cluster.proxy, cluster.secrets].every((each) => each === undefined),
    rules.otherTool,
    block(
      'it has files or secrets from a site file on another laptop',
      'Import that site file here.',
      readAgain(cluster, 'After that'),
    ),
  );
  add(
    configuration.command[0]?.startsWith('/usr/bin/') === true,
    rules.otherTool,
    warn(
      `a package installed ${cluster.distribution} on it`,
      'Removing this node leaves the package installed. Remove it by hand afterwards.',
    ),
  );
  add(
    cluster.proxy === undefined &&
      Object.keys(configuration.environment).some((name) => /https?_proxy$/i.test(name)),
    rules.own,
    warn('its service uses a web proxy', 'If new nodes need it, set "proxy" in the site file.'),
  );
  return problems;
}

/** A drop-in file wins over `config.yaml`. Flags and variables move into that file, where they could lose against another source. */
function checkSources(configuration: HostConfiguration, { distribution }: Cluster): readonly Problem[] {
  const sources = sourcesOf(distribution, configuration);
  const keys = new Set(sources.flatMap(({ settings }) => Object.keys(settings)));
  const valueIn = (key: string, { source, settings }: { source: string; settings: Variables }) =>
    `${shown(key, settings[key])} in ${oneLine(source)}`;
  return [...keys].flatMap((key): Problem[] => {
    const setting = sources.filter(({ settings }) => Object.hasOwn(settings, key));
    const last = setting.at(-1);
    const lost = setting.find(({ settings }) => !isSameValue(settings[key], last?.settings[key]));
    // A token has a short and a secure form.
    if (last === undefined || lost === undefined || key.endsWith('+') || key.endsWith('token')) return [];
    const fact = `${oneLine(key)} is ${valueIn(key, last)}, but ${valueIn(key, lost)}`;
    const violation =
      last.isDropIn && lost !== sources[0]
        ? warn(fact, 'The drop-in file wins. To change the setting with Muster, delete it from that file.')
        : block(fact, 'Set it in one place only.');
    return [[rules.source, violation]];
  });
}

function checkTakeover(
  { changed, keptKeys, registriesStatus }: Takeover,
  cluster: Cluster,
): readonly Problem[] {
  const problems = changed.map(({ key, actual, saved }): Problem => {
    const fact = `${oneLine(key)} is ${shown(key, actual)} on the host, but ${shown(key, saved)} in the saved settings`;
    const fix = [readAgain(cluster), "If this finding stays, Muster does not support the host's value."];
    return [rules.outdated, block(fact, ...fix)];
  });
  if (keptKeys.length > 0) {
    const fact = `Muster does not save these settings, which stay on the host: ${oneLine(keptKeys.join(', '))}`;
    const fix =
      'New and reinstalled nodes will lack them. If they need them, set them in the site file, with references for secrets.';
    problems.push([rules.own, warn(fact, fix)]);
  }
  if (registriesStatus === 'changed')
    problems.push([
      rules.outdated,
      block('its registries.yaml differs from the saved settings', readAgain(cluster)),
    ]);
  if (registriesStatus === 'own') {
    const fact = 'Muster does not save its registries.yaml, which stays on the host';
    problems.push([
      rules.own,
      warn(fact, 'New and reinstalled nodes will lack it. Keep a copy, and put it on each host that joins.'),
    ]);
  }
  return problems;
}
