import type { Cluster } from '../../../shared/model/cluster.ts';
import type { Credential } from '../../../shared/model/credential.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { ClusterId, NodeId } from '../../../shared/model/ids.ts';
import { type Node, sshAddressOf } from '../../../shared/model/node.ts';
import type { HostTarget } from '../../ports/host-target.ts';

export interface TargetSources {
  /** All hosts of the site, because jump hosts can be outside the cluster. */
  readonly nodes: readonly Node[];
  readonly credentials: readonly Credential[];
  /** A jump host can belong to a different cluster than the host behind it. */
  readonly clusters: readonly Pick<Cluster, 'id' | 'credentialId'>[];
}

/**
 * The SSH target of each node of a cluster, jump hosts first. Removed nodes and hosts of other clusters are ignored, so their
 * problems do not block this cluster.
 * @throws MusterError `bad-input` for a node without a login (root is never assumed) or a loop of jump hosts.
 */
export function hostTargets(cluster: ClusterId, sources: TargetSources): ReadonlyMap<NodeId, HostTarget> {
  const resolved = new Map<NodeId, HostTarget>();
  const target = createTargetResolver(sources, resolved);
  const isMember = ({ clusterId, status }: Node) => clusterId === cluster && status !== 'removed';
  for (const node of sources.nodes.filter(isMember)) target(node);
  return resolved;
}

/**
 * The SSH target of any host, whatever its role and status.
 * @throws the errors of {@link hostTargets}.
 */
export function hostTarget(node: Node, sources: TargetSources): HostTarget {
  return createTargetResolver(sources, new Map())(node);
}

function createTargetResolver(
  sources: TargetSources,
  resolved: Map<NodeId, HostTarget>,
): (node: Node) => HostTarget {
  const target = (node: Node, visited: readonly NodeId[]): HostTarget => {
    const known = resolved.get(node.id);
    if (known !== undefined) return known;
    if (visited.includes(node.id)) throw jumpLoopError(node);
    const jump = jumpHostOf(node, sources.nodes);
    const result: HostTarget = {
      nodeId: node.id,
      name: node.hostname,
      address: sshAddressOf(node),
      port: node.sshPort,
      credential: credentialOf(node, sources),
      jump: jump === null ? null : target(jump, [...visited, node.id]),
    };
    resolved.set(node.id, result);
    return result;
  };
  return (node) => target(node, []);
}

function jumpHostOf(node: Node, nodes: readonly Node[]): Node | null {
  if (node.jumpHostId === null) return null;
  const jump = nodes.find(({ id }) => id === node.jumpHostId);
  if (jump !== undefined) return jump;
  throw new MusterError('not-found', `The jump host of ${node.hostname} is not in the database.`, {
    fix: 'Set hosts.*.jump in the site file to an existing host.',
  });
}

function credentialOf(node: Node, { credentials, clusters }: TargetSources): Credential {
  const credentialId = node.credentialId ?? clusters.find(({ id }) => id === node.clusterId)?.credentialId;
  const credential = credentials.find(({ id }) => id === credentialId);
  if (credential !== undefined) return credential;
  throw new MusterError('bad-input', `${node.hostname} has no login.`, {
    fix: `Add "credential:" to host ${node.hostname} or to its cluster in the site file.`,
  });
}

function jumpLoopError(node: Node): MusterError {
  return new MusterError('bad-input', `The jump hosts for ${node.hostname} form a loop.`, {
    fix: 'Remove the loop from hosts.*.jump in the site file.',
  });
}
