import type { Cluster, Distribution } from '../../model/cluster.ts';
import type { HostFacts } from '../../model/facts.ts';
import type { Finding } from '../../model/finding.ts';
import { commandStep, type Fix } from '../../model/fix.ts';
import { traitsOf } from '../cluster/distributions.ts';
import {
  clusterDataOf,
  existingClusters,
  type FoundCluster,
  type InspectedHost,
} from '../cluster/existing-cluster.ts';
import type { InspectedNode, PreflightInput, Rule, Violation } from './rule.ts';
import { block, clusterSubject, findingOf, inspectedNodes, warn } from './rule.ts';

/** The user overrides this finding by typing the cluster's name. */
export const NEW_CLUSTER_RULE = 'F147';

/** `server-2, server-3 and agent-1`. */
function membersText({ servers, agents }: FoundCluster): string {
  return [servers, agents]
    .filter(({ length }) => length > 0)
    .map((names) => names.join(', '))
    .join(' and ');
}

/** Whether the server unit is active or starting. */
function runsServer(distribution: Distribution, facts: HostFacts): boolean {
  const unit = traitsOf(distribution).units.server;
  return facts.installed.some(({ units }) =>
    units.some(({ name, active }) => name === unit && (active === 'active' || active === 'activating')),
  );
}

/** Blocks if the hosts belong to more than one cluster; null otherwise. */
export function checkSingleCluster(
  distribution: Distribution,
  hosts: readonly InspectedHost[],
): Violation | null {
  const clusters = existingClusters(distribution, hosts).clusters.filter(({ id }) => id !== null);
  if (clusters.length < 2) return null;
  const { uninstallScripts } = traitsOf(distribution);
  const scripts = [...new Set(Object.values(uninstallScripts))].join(' or ');
  return block(
    `the hosts belong to ${clusters.length} different clusters: ${clusters.map(membersText).join('; ')}`,
    'Find out which cluster is in use: run `kubectl get nodes` on one server of each cluster.',
    `On the hosts of the other cluster, run ${scripts}. This deletes its data.`,
    commandStep('To join these hosts to the remaining cluster', 'up', 'site.yaml'),
  );
}

/** The initial server has no data, although other hosts belong to a cluster. */
function initialServerIsNew(initial: InspectedNode, found: FoundCluster, input: PreflightInput): Violation {
  const { distribution, name } = input.cluster;
  const { hostname } = initial.node;
  if (found.servers.length === 0) {
    return block(
      `${membersText(found)} ${found.agents.length === 1 ? 'belongs' : 'belong'} to a cluster, but no server has its data`,
      "If a server's disk is not mounted, mount it and try again.",
      ...replaceClusterFix(name),
    );
  }
  const isRunning = inspectedNodes(input).some(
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
function isBootstrapping({ node: initial }: InspectedNode, { cluster, nodes }: PreflightInput): boolean {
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
    'Then install the cluster again.',
  ];
}

function checkMembership(input: PreflightInput): Violation | null {
  const { cluster } = input;
  const inspected = inspectedNodes(input);
  const hosts = input.nodes.map(({ node, facts }) => ({ hostname: node.hostname, facts }));
  const split = checkSingleCluster(cluster.distribution, hosts);
  if (split !== null) return split;
  const { clusters, unknown } = existingClusters(cluster.distribution, hosts);
  const initial = inspected.find(({ node }) => node.isInitial);
  if (initial === undefined || clusterDataOf(cluster.distribution, initial.facts)?.hasDatastore) return null;
  const [found] = clusters;
  if (found !== undefined)
    return isBootstrapping(initial, input) ? null : initialServerIsNew(initial, found, input);
  if (cluster.installStage === 'none' || unknown.length > 0) return null;
  return block(
    `${cluster.name} was installed on these hosts, but no server has its data`,
    'If a disk is not mounted, mount it and try again.',
    ...replaceClusterFix(cluster.name),
  );
}

/**
 * Blocks creating a cluster that unreachable hosts may already run.
 * @param input hosts without facts are those that the run continues without.
 * @returns null if all hosts were inspected, or if the cluster exists.
 */
export function checkNewCluster(input: PreflightInput): Finding | null {
  const { distribution, name } = input.cluster;
  const hosts = input.nodes.map(({ node, facts }) => ({ hostname: node.hostname, facts }));
  const { clusters, unknown } = existingClusters(distribution, hosts);
  if (clusters.length > 0 || unknown.length === 0) return null;
  return findingOf(newCluster, { ...mayExist(name, unknown), subject: clusterSubject(input) });
}

/** A host without a role. If it is unreachable, `facts` are the last known ones. */
export interface SpareHost extends InspectedHost {
  readonly answered: boolean;
}

/**
 * A site file that lost its servers must not lead to a second cluster. Spare hosts are often switched off, so an unreachable one
 * blocks only if it was a server when it was last inspected.
 */
export function spareHostsFinding(input: PreflightInput, hosts: readonly SpareHost[]): Finding | null {
  const { distribution, name } = input.cluster;
  const subject = clusterSubject(input);
  // The data directory is visible to root only; the service is visible to every user.
  const servers = hosts.filter(
    ({ facts }) =>
      facts !== null && (clusterDataOf(distribution, facts)?.hasDatastore || runsServer(distribution, facts)),
  );
  if (servers.length > 0) {
    const violation = block(
      `${name} would be created, but a cluster exists on spare hosts: ${someNames(servers)}`,
      `If that cluster is ${name}, add these hosts to it as servers.`,
      commandStep('If it is another cluster', 'up', 'site.yaml', '--new-cluster', name),
    );
    return findingOf(newCluster, { ...violation, subject });
  }
  const unknown = hosts.filter(({ answered }) => !answered);
  if (unknown.length === 0) return null;
  const violation = warn(
    `${name} will be created, but these spare hosts could not be checked for an existing cluster: ${someNames(unknown)}`,
    `If ${name} exists on one of them, add that host to the cluster as a server.`,
  );
  return findingOf(newCluster, { ...violation, subject });
}

function someNames(hosts: readonly InspectedHost[]): string {
  const names = hosts.slice(0, 5).map(({ hostname }) => hostname);
  return names.join(', ') + (hosts.length > names.length ? ` and ${hosts.length - names.length} more` : '');
}

/** Blocks creating a cluster while some hosts cannot be inspected. */
export function mayExist(name: string, hosts: readonly string[]): Violation {
  return block(
    `${name} would be created, but ${hosts.join(', ')} cannot be checked and may already run it`,
    `If ${name} exists, start one of its servers, then try again.`,
    {
      action: 'resume',
      target: name,
      args: ['--new-cluster', name],
      purpose: 'To create the cluster if it does not exist yet',
    },
  );
}

/** Reports that the servers have a different certificate authority than the installed cluster. */
export function replacedCluster({ name, dataDir }: Cluster, server: string): Finding {
  const rule = {
    number: 'F148',
    why: 'A server that starts without its data creates a new, empty cluster.',
  } as const;
  const violation = block(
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
  return findingOf(rule, { ...violation, subject: { kind: 'cluster', name } });
}

const newCluster = {
  number: NEW_CLUSTER_RULE,
  why: 'A second cluster at the same join address takes over the nodes of the first one, and their data is lost.',
} as const;

const membership: Rule = {
  number: 'F144',
  title: 'The hosts belong to at most one cluster',
  why: newCluster.why,
  needs: 'facts',
  check: (input) => {
    const violation = checkMembership(input);
    return violation === null ? [] : [{ ...violation, subject: clusterSubject(input) }];
  },
};

export const membershipRules: readonly Rule[] = [membership];
