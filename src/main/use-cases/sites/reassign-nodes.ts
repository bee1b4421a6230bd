import type { Cluster } from '../../../shared/model/cluster.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import type { Node } from '../../../shared/model/node.ts';
import { requireApplicable } from '../../../shared/rules/adopt/management.ts';
import { isBootstrapped, isOccupied } from '../../../shared/rules/cluster/lifecycle.ts';
import { addAuditEntry } from '../audit.ts';
import type { AppDeps } from '../deps.ts';
import { abandonedHosts } from '../runs/cleanups.ts';
import { requireIdleCluster } from './edit-saved.ts';
import { descriptionOf, saveSite } from './edit-site.ts';

type EditDeps = Pick<AppDeps, 'stores' | 'journal' | 'siteFile' | 'clock'>;

/** Restores the desired state from before an edit. For a run that was refused or not confirmed. */
export type Revert = () => void;

/**
 * Makes nodes spare hosts in the desired state. No host is contacted. A host that was removed while it was down can be named again,
 * so that the next run wipes it.
 * @throws MusterError `not-found`; `run-locked` during a run; `bad-input` for the last server.
 */
export function removeNodes(deps: EditDeps, cluster: Cluster, names: readonly string[]): Revert {
  const unwiped = abandonedHosts(deps, cluster.id)
    .filter(({ hostname }) => names.includes(hostname))
    .flatMap(({ nodeId }) => deps.stores.nodes.byId(nodeId) ?? []);
  const members = names.filter((name) => !unwiped.some(({ hostname }) => hostname === name));
  const leaving = new Set(members.map((name) => memberNamed(deps, cluster, name).id));
  const revert = editNodes(deps, cluster, (nodes) =>
    nodes.map((node) => (leaving.has(node.id) ? asSpare(node, cluster) : node)),
  );
  for (const { id, role } of unwiped)
    deps.stores.nodes.place(id, {
      clusterId: cluster.id,
      role: role ?? 'agent',
      reassignment: 'spare',
      status: 'failed',
    });
  addAuditEntry(deps, { what: 'remove nodes', subject: cluster.name, names });
  return () => {
    for (const { id, clusterId, role, reassignment, status } of unwiped)
      deps.stores.nodes.place(id, { clusterId, role, reassignment, status });
    revert();
  };
}

/**
 * Gives a node's role, labels, taints and variables to a spare host, and makes the node a spare host. Without a spare host, the node
 * is reinstalled. No host is contacted.
 * @throws the errors of {@link removeNodes}.
 */
export function replaceNode(
  deps: EditDeps,
  cluster: Cluster,
  name: string,
  spareName: string | null,
): Revert {
  const old = memberNamed(deps, cluster, name);
  const { role, labels, taints, variables } = old;
  const revert = editNodes(deps, cluster, (nodes) => {
    if (spareName === null) return nodes;
    const spare = spareNamed(nodes, spareName);
    const replacement = {
      ...spare,
      clusterId: cluster.id,
      role,
      labels: { ...labels, ...spare.labels },
      taints,
    };
    return nodes.map((node) => {
      if (node === spare) return { ...replacement, variables: { ...variables, ...spare.variables } };
      return node.id === old.id ? asSpare(node, cluster) : node;
    });
  });
  if (spareName === null && isOccupied(old.status))
    deps.stores.nodes.place(old.id, { clusterId: cluster.id, role, reassignment: role, status: old.status });
  addAuditEntry(deps, { what: 'replace node', subject: cluster.name, names: [name, spareName ?? name] });
  return revert;
}

function editNodes(
  deps: EditDeps,
  cluster: Cluster,
  edit: (nodes: readonly Node[]) => readonly Node[],
): Revert {
  requireApplicable(requireIdleCluster(deps, cluster.id), {});
  if (!isBootstrapped(cluster)) {
    throw new MusterError('bad-input', `Cluster ${cluster.name} is not installed.`, {
      fix: [commandStep('Edit the site file instead. Then, to install the cluster', 'up', 'site.yaml')],
    });
  }
  const before = descriptionOf(deps, cluster.siteId);
  saveSite(deps, { ...before, nodes: withInitialServer(edit(before.nodes), cluster) });
  return () => void saveSite(deps, before);
}

/** A running server takes over from an initial server that leaves. */
function withInitialServer(nodes: readonly Node[], cluster: Cluster): readonly Node[] {
  const servers = nodes.filter(({ clusterId, role }) => clusterId === cluster.id && role === 'server');
  if (servers.some(({ isInitial }) => isInitial)) return nodes;
  const next =
    servers.find(({ status, reassignment }) => status === 'active' && reassignment === null) ?? servers[0];
  if (next !== undefined) return nodes.map((node) => (node === next ? { ...node, isInitial: true } : node));
  throw new MusterError('bad-input', `The last server of ${cluster.name} cannot be removed.`, {
    fix: [commandStep('To remove the whole cluster', 'down', cluster.name)],
  });
}

function asSpare(node: Node, cluster: Cluster): Node {
  const credentialId = node.credentialId ?? cluster.credentialId;
  return { ...node, clusterId: null, role: null, isInitial: false, credentialId };
}

function memberNamed({ stores }: EditDeps, cluster: Cluster, name: string): Node {
  const nodes = stores.nodes.ofCluster(cluster.id);
  const node = nodes.find(({ hostname }) => hostname === name);
  if (node !== undefined) return node;
  throw new MusterError('not-found', `Cluster ${cluster.name} has no node "${name}".`, {
    fix: [
      `Use one of: ${nodes.map(({ hostname }) => hostname).join(', ')}.`,
      commandStep('To remove an etcd member that has no node', 'remove', name, '--etcd-member'),
    ],
  });
}

function spareNamed(nodes: readonly Node[], name: string): Node {
  const spares = nodes.filter(({ clusterId, status }) => clusterId === null && !isOccupied(status));
  const spare = spares.find(({ hostname }) => hostname === name);
  if (spare !== undefined) return spare;
  const names = spares.slice(0, 10).map(({ hostname }) => hostname);
  throw new MusterError('not-found', `The site has no spare host "${name}".`, {
    fix:
      names.length > 0
        ? `Use one of: ${names.join(', ')}.`
        : [
            commandStep(
              'Add the host to the site file without a role. Then, to import the file',
              'plan',
              'site.yaml',
            ),
          ],
  });
}
