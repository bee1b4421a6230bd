import { z } from 'zod';
import { hostFactsSchema } from './facts.ts';
import { clusterIdSchema, credentialIdSchema, nodeIdSchema, siteIdSchema } from './ids.ts';

/** `server` runs the control plane and etcd, `agent` runs workloads only. */
export const nodeRoleSchema = z.enum(['server', 'agent']);
export type NodeRole = z.infer<typeof nodeRoleSchema>;

/** Only the engine changes the status of a node. */
export const nodeStatusSchema = z.enum(['pending', 'installing', 'active', 'failed', 'draining', 'removed']);
export type NodeStatus = z.infer<typeof nodeStatusSchema>;

/**
 * What an installed node becomes once a run has removed it: a node with this role, a spare host, or `absent` from the site.
 * Its own role means that it is reinstalled.
 */
export const reassignmentSchema = z.enum(['server', 'agent', 'spare', 'absent']);
export type Reassignment = z.infer<typeof reassignmentSchema>;

export const taintSchema = z.object({
  key: z.string().min(1),
  value: z.string(),
  effect: z.enum(['NoSchedule', 'PreferNoSchedule', 'NoExecute']),
});
export type Taint = z.infer<typeof taintSchema>;

/** Free-form settings: YAML scalars, lists and maps. */
export const variablesSchema = z.record(z.string(), z.json());
export type Variables = z.infer<typeof variablesSchema>;

/** A host reachable over SSH. With a cluster and a role, it is a node of that cluster. */
export const nodeSchema = z.object({
  id: nodeIdSchema,
  siteId: siteIdSchema,
  clusterId: clusterIdSchema.nullable(),
  /** Also the Kubernetes node name: lowercase, RFC 1123. */
  hostname: z.string(),
  internalIp: z.string(),
  externalIp: z.string().nullable(),
  /** Whether SSH connects to the external address. */
  useExternalIp: z.boolean(),
  sshPort: z.number().int().min(1).max(65535),
  /** Another host of the same site, which can have a jump host of its own. */
  jumpHostId: nodeIdSchema.nullable(),
  credentialId: credentialIdSchema.nullable(),
  /** Null for a host outside any cluster, such as a jump host or a spare. */
  role: nodeRoleSchema.nullable(),
  /** Null if the node stays as it is. `role` and `clusterId` keep their installed values until the node is removed. */
  reassignment: reassignmentSchema.nullable(),
  /** Whether this server bootstraps the cluster. There is one per cluster. */
  isInitial: z.boolean(),
  status: nodeStatusSchema,
  labels: z.record(z.string(), z.string()),
  taints: z.array(taintSchema),
  variables: variablesSchema,
  facts: hostFactsSchema.nullable(),
  installationStartedAt: z.string().nullable(),
  installationFinishedAt: z.string().nullable(),
  installationError: z.string().nullable(),
});
export type Node = z.infer<typeof nodeSchema>;

/** The address SSH, terminals and file transfers use for a node. */
export function sshAddressOf(node: Pick<Node, 'internalIp' | 'externalIp' | 'useExternalIp'>): string {
  return node.useExternalIp && node.externalIp !== null ? node.externalIp : node.internalIp;
}

/** The role that a host should have; null if it should be in no cluster. */
export function desiredRoleOf({ role, reassignment }: Pick<Node, 'role' | 'reassignment'>): NodeRole | null {
  if (reassignment === null) return role;
  return reassignment === 'server' || reassignment === 'agent' ? reassignment : null;
}

/** The nodes that stay in their cluster, each with its desired role. */
export function stayingNodes(nodes: readonly Node[]): readonly Node[] {
  return nodes.flatMap((node) => {
    const role = desiredRoleOf(node);
    return role === null ? [] : [{ ...node, role }];
  });
}
