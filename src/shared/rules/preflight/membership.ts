import type { Cluster, Distribution } from '../../model/cluster.ts';
import type { HostFacts } from '../../model/facts.ts';
import type { Finding } from '../../model/finding.ts';
import { commandStep, type Fix } from '../../model/fix.ts';
import { traitsOf } from '../distributions.ts';
import { type AskedHost, clusterDataOf, existingClusters, type FoundCluster } from '../existing-cluster.ts';
import type { PreflightInput, Rule, SeenNode, Verdict } from './rule.ts';
import { block, clusterSubject, findingOf, seenNodes, warn } from './rule.ts';

/** The finding that is answered by typing the cluster's name. */
export const NEW_CLUSTER_RULE = 'F147';

/** `server-2, server-3 and agent-1`. */
function membersText({ servers, agents }: FoundCluster): string {
  return [servers, agents]
    .filter(({ length }) => length > 0)
    .map((names) => names.join(', '))
    .join(' and ');
}

/** Whether the unit of a server is up or comes up at boot. */
function runsServer(distribution: Distribution, facts: HostFacts): boolean {
  const unit = traitsOf(distribution).units.server;
  return facts.installed.some(({ units }) =>
    units.some(({ name, active }) => name === unit && (active === 'active' || active === 'activating')),
  );
}

/** Blocks if the hosts belong to more than one cluster; null otherwise. */
export function severalClusters(distribution: Distribution, hosts: readonly AskedHost[]): Verdict | null {
  const clusters = existingClusters(distribution, hosts).clusters.filter(({ id }) => id !== null);
  if (clusters.length < 2) return null;
  const { uninstallScripts } = traitsOf(distribution);
  const scripts = [...new Set(Object.values(uninstallScripts))].join(' or ');
  return block(
    `the hosts belong to ${clusters.length} different clusters: ${clusters.map(membersText).join('; ')}`,
    'Find out which cluster is in use: run "kubectl get nodes" on a server of each.',
    `On the hosts of the other cluster, run ${scripts}. This deletes its data.`,
    commandStep('To join these hosts to the remaining cluster', 'up', 'site.yaml'),
  );
}

/** The initial server has no data, although other hosts belong to a cluster. */
function initialServerIsNew(initial: SeenNode, found: FoundCluster, input: PreflightInput): Verdict {
  const { distribution, name } = input.cluster;
  const { hostname } = initial.node;
  if (found.servers.length === 0) {
    return block(
      `${membersText(found)} ${found.agents.length === 1 ? 'belongs' : 'belong'} to a cluster, but no server has its data`,
      'If the disk of a server is not mounted, mount it and start again.',
      ...replaceClusterFix(name),
    );
  }
  const isRunning = seenNodes(input).some(
    ({ node, facts }) => found.servers.includes(node.hostname) && runsServer(distribution, facts),
  );
  const servers = found.servers.join(', ');
  if (!isRunning) {
    return block(
      `${hostname} has no cluster data, and the cluster is stopped on ${servers}`,
      `Start the cluster on ${servers}: systemctl start ${traitsOf(distribution).units.server}`,
    );
  }
  return warn(
    `${hostname} has no cluster data, but the cluster is running on ${servers}`,
    `${hostname} will join this cluster again: its old node is removed first. Nothing else changes.`,
    `If ${hostname} should still have its data, check its disks first.`,
  );
}

/** A new server writes its certificates first. Its datastore follows after the images are imported, which can take minutes. */
function isBootstrapping({ node: initial }: SeenNode, { cluster, nodes }: PreflightInput): boolean {
  const others = nodes.filter(({ node }) => node.id !== initial.id);
  return (
    cluster.installStage === 'none' &&
    (initial.status === 'installing' || initial.status === 'failed') &&
    others.every(({ facts }) => facts === null || clusterDataOf(cluster.distribution, facts) === null)
  );
}

function replaceClusterFix(cluster: string): Fix {
  return [
    commandStep('To remove the old cluster instead', 'down', cluster),
    'Then start again to install a new one.',
  ];
}

function judgeMembership(input: PreflightInput): Verdict | null {
  const { cluster } = input;
  const seen = seenNodes(input);
  const hosts = input.nodes.map(({ node, facts }) => ({ hostname: node.hostname, facts }));
  const split = severalClusters(cluster.distribution, hosts);
  if (split !== null) return split;
  const { clusters, unknown } = existingClusters(cluster.distribution, hosts);
  const initial = seen.find(({ node }) => node.isInitial);
  if (initial === undefined || clusterDataOf(cluster.distribution, initial.facts)?.hasDatastore) return null;
  const [found] = clusters;
  if (found !== undefined)
    return isBootstrapping(initial, input) ? null : initialServerIsNew(initial, found, input);
  if (cluster.installStage === 'none' || unknown.length > 0) return null;
  return block(
    `${cluster.name} was installed here, but no server has its data`,
    'If a disk is not mounted, mount it and start again.',
    ...replaceClusterFix(cluster.name),
  );
}

/**
 * A new cluster that hosts may run already, although they cannot be asked.
 * @param input hosts without facts are those that the run continues without.
 * @returns null where every host was asked, or where the cluster exists.
 */
export function judgeNewCluster(input: PreflightInput): Finding | null {
  const { distribution, name } = input.cluster;
  const hosts = input.nodes.map(({ node, facts }) => ({ hostname: node.hostname, facts }));
  const { clusters, unknown } = existingClusters(distribution, hosts);
  if (clusters.length > 0 || unknown.length === 0) return null;
  return findingOf(newCluster, { ...mayExist(name, unknown), subject: clusterSubject(input) });
}

/** A host without a role. If it could not be asked now, `facts` are the last known ones. */
export interface AskedSpareHost extends AskedHost {
  readonly answered: boolean;
}

/**
 * A site file that lost its servers must not lead to a second cluster. Spare hosts are often switched off, so one that cannot be asked blocks
 * only if it was a server when it was last seen.
 */
export function judgeSpareHosts(input: PreflightInput, hosts: readonly AskedSpareHost[]): Finding | null {
  const { distribution, name } = input.cluster;
  const subject = clusterSubject(input);
  // The data directory is visible to root only; the service is visible to every user.
  const servers = hosts.filter(
    ({ facts }) =>
      facts !== null && (clusterDataOf(distribution, facts)?.hasDatastore || runsServer(distribution, facts)),
  );
  if (servers.length > 0) {
    const verdict = block(
      `${name} would be created, but a cluster exists on hosts without a role: ${someNames(servers)}`,
      `If that cluster is ${name}, add these hosts to its servers.`,
      commandStep('If it is another cluster', 'up', 'site.yaml', '--new-cluster', name),
    );
    return findingOf(newCluster, { ...verdict, subject });
  }
  const unknown = hosts.filter(({ answered }) => !answered);
  if (unknown.length === 0) return null;
  const verdict = warn(
    `${name} will be created; these hosts without a role could not be asked whether they run it: ${someNames(unknown)}`,
    `If ${name} exists on one of them, add that host to its servers.`,
  );
  return findingOf(newCluster, { ...verdict, subject });
}

function someNames(hosts: readonly AskedHost[]): string {
  const names = hosts.slice(0, 5).map(({ hostname }) => hostname);
  return names.join(', ') + (hosts.length > names.length ? ` and ${hosts.length - names.length} more` : '');
}

/** What speaks against creating a cluster while hosts cannot be asked. */
export function mayExist(name: string, hosts: readonly string[]): Verdict {
  return block(
    `${name} would be created, but ${hosts.join(', ')} cannot be asked and may run it already`,
    `If ${name} exists, start one of its servers, then start again.`,
    {
      action: 'resume',
      target: name,
      args: ['--new-cluster', name],
      purpose: 'To create it if it does not exist',
    },
  );
}

/** The servers have another certificate authority than the cluster that was installed. */
export function replacedCluster({ name, dataDir }: Cluster, server: string): Finding {
  const rule = {
    number: 'F148',
    why: 'A server that starts without its data creates a new, empty cluster.',
  } as const;
  const verdict = block(
    `${server} no longer runs the installed cluster ${name}: its certificate authority has changed`,
    `Check that the disk with ${dataDir} is mounted on ${server}. If it is not, stop the service, mount the disk and start the service again.`,
    commandStep(
      'If you replaced the cluster or its certificate authority on purpose',
      'up',
      'site.yaml',
      '--new-cluster',
      name,
    ),
  );
  return findingOf(rule, { ...verdict, subject: { kind: 'cluster', name } });
}

const newCluster = {
  number: NEW_CLUSTER_RULE,
  why: 'A second cluster at the address that all nodes join through takes the nodes of the first one, and their data is lost.',
} as const;

const membership: Rule = {
  number: 'F144',
  title: 'The hosts belong to one cluster at most',
  why: newCluster.why,
  looksAt: 'facts',
  judge: (input) => {
    const verdict = judgeMembership(input);
    return verdict === null ? [] : [{ ...verdict, subject: clusterSubject(input) }];
  },
};

/** Which cluster the hosts belong to. */
export const membershipRules: readonly Rule[] = [membership];
