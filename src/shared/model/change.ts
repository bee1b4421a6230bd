import { z } from 'zod';
import { nodeIdSchema } from './ids.ts';
import { nodeRoleSchema } from './node.ts';

/**
 * - `join`: install the host and join it. It may be new, rebuilt, or returning with another role.
 * - `repair`: an installed node is stopped, incomplete or cannot be checked. It is started again if necessary.
 * - `prepare`: update the kernel settings or /etc/hosts of an installed node.
 * - `relabel`: set labels and taints, or uncordon, through the API.
 * - `restart`: write the configuration and restart the service.
 * - `remove`: drain the node, remove it from the cluster and uninstall it.
 * - `remove-dead`: remove the node without touching its host.
 * - `remove-member`: remove an etcd member that has no node. Its `nodeId` is that of no saved node.
 */
export const changeActionSchema = z.enum([
  'join',
  'repair',
  'prepare',
  'relabel',
  'restart',
  'remove',
  'remove-dead',
  'remove-member',
]);
export type ChangeAction = z.infer<typeof changeActionSchema>;

/** A null label is deleted. Taints are written `key=value:Effect`; `false` deletes one. */
export const labelPatchSchema = z.object({
  labels: z.record(z.string(), z.string().nullable()),
  taints: z.record(z.string(), z.boolean()),
});
export type LabelPatch = z.infer<typeof labelPatchSchema>;

/** One planned change to one node. It is saved with the plan and contains no secrets. */
export const nodeChangeSchema = z.object({
  action: changeActionSchema,
  nodeId: nodeIdSchema,
  hostname: z.string(),
  /** For a removal, the role that the node has now. Otherwise the desired one. */
  role: nodeRoleSchema,
  /** What differs, or which workloads are affected. One line each. */
  details: z.array(z.string()),
  /** etcd after this change; null if it is not affected or cannot be reached. */
  etcd: z.object({ voters: z.number().int(), healthy: z.number().int() }).nullable(),
  /** For a removal: the role that the host joins with afterwards. */
  nextRole: nodeRoleSchema.optional(),
  /** For a removal: the Longhorn volumes whose replicas the plan moves. Even a forced drain must not lose them. */
  movedVolumes: z.array(z.string()).optional(),
  /** For the changes that bring a removed server back as an agent. They come last. */
  wasServer: z.boolean().optional(),
  /** For a join that other tooling does: whether the node was already a member when the plan was made. */
  watch: z.enum(['new', 'member']).optional(),
  /** For `relabel`. */
  patch: labelPatchSchema.optional(),
  /** For a restart that no setting requires: systemd's id of the start that must end. */
  invocationId: z.string().optional(),
  /** For a restart that the quorum gate would refuse: the user's reason for doing it anyway. */
  quorumOverride: z.string().optional(),
});
export type NodeChange = z.infer<typeof nodeChangeSchema>;

export function isRemoval({ action }: Pick<NodeChange, 'action'>): boolean {
  return action === 'remove' || action === 'remove-dead';
}

/** Names of the nodes that a plan removes. The user must confirm each. */
export function removedNames(changes: readonly NodeChange[] = []): readonly string[] {
  return changes.filter(isRemoval).map(({ hostname }) => hostname);
}

/** Names of the etcd members without a node that a plan removes. */
export function removedMembers(changes: readonly NodeChange[] = []): readonly string[] {
  return changes.filter(({ action }) => action === 'remove-member').map(({ hostname }) => hostname);
}

/** Whether a plan installs on any host, and so needs the bundle. Without changes there was no cluster, and every node is installed. */
export function installsNodes(changes: readonly NodeChange[] | undefined): boolean {
  return (
    changes?.some(({ action, watch }) => (action === 'join' && watch === undefined) || action === 'repair') ??
    true
  );
}

/** The reason for overriding the quorum gate, if any change does. */
export function quorumOverrideOf(changes: readonly NodeChange[] = []): string | undefined {
  return changes.find(({ quorumOverride }) => quorumOverride !== undefined)?.quorumOverride;
}

export const DEFAULT_DRAIN_SECONDS = 600;

export const drainOptionsSchema = z.object({
  /** Per node. */
  timeoutSeconds: z.number().int().min(1).max(86_400).default(DEFAULT_DRAIN_SECONDS),
  /** Also evict pods that lose data, and delete the pods that are left when the time is up. */
  force: z.boolean().default(false),
});
export type DrainOptions = z.infer<typeof drainOptionsSchema>;

export const defaultDrain: DrainOptions = drainOptionsSchema.parse({});
