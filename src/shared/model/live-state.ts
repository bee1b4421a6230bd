import { z } from 'zod';

/** A part of a cluster's state, or the reason why it cannot be read. */
export type Reading<T> =
  | { readonly status: 'read'; readonly value: T }
  | { readonly status: 'unknown'; readonly reason: string };

function readingSchema<T extends z.ZodType>(value: T) {
  return z.discriminatedUnion('status', [
    z.object({ status: z.literal('read'), value }),
    z.object({ status: z.literal('unknown'), reason: z.string() }),
  ]);
}

/** The value of a reading, or null if it is unknown. */
export function knownValue<T>(reading: Reading<T>): T | null {
  return reading.status === 'read' ? reading.value : null;
}

const resourcesSchema = z.object({ cpuMillis: z.number(), memoryBytes: z.number(), pods: z.number() });
export type Resources = z.infer<typeof resourcesSchema>;

const liveNodeSchema = z.object({
  name: z.string(),
  role: z.enum(['server', 'agent']),
  internalIp: z.string().nullable(),
  externalIp: z.string().nullable(),
  /** ISO 8601, by the cluster's clock. Empty if unknown. */
  createdAt: z.string(),
  isReady: z.boolean(),
  isCordoned: z.boolean(),
  conditions: z.array(
    z.object({ type: z.string(), status: z.string(), reason: z.string(), message: z.string() }),
  ),
  kubeletVersion: z.string(),
  containerRuntime: z.string(),
  osImage: z.string(),
  kernelVersion: z.string(),
  labels: z.record(z.string(), z.string()),
  /** Secrets are masked. */
  annotations: z.record(z.string(), z.string()),
  allocatable: resourcesSchema,
  /** Null if the pods cannot be read. `capacity` has the reason. */
  requested: resourcesSchema.nullable(),
});
export type LiveNode = z.infer<typeof liveNodeSchema>;

const liveWorkloadSchema = z.object({
  kind: z.enum(['Deployment', 'DaemonSet', 'StatefulSet']),
  name: z.string(),
  desired: z.number(),
  ready: z.number(),
});
export type LiveWorkload = z.infer<typeof liveWorkloadSchema>;

/** The part of the live state that the Kubernetes API reports. */
export const clusterStateSchema = z.object({
  nodes: readingSchema(z.array(liveNodeSchema)),
  /** The totals of all nodes, Ready or not. */
  capacity: readingSchema(z.object({ requested: resourcesSchema, allocatable: resourcesSchema })),
  /** Those in kube-system. */
  workloads: readingSchema(z.array(liveWorkloadSchema)),
});
export type ClusterState = z.infer<typeof clusterStateSchema>;

const liveMemberSchema = z.object({
  name: z.string(),
  isLearner: z.boolean(),
  /** Null if no member names a leader. */
  isLeader: z.boolean().nullable(),
  /** Why the member did not answer itself, or null if it did. */
  problem: z.string().nullable(),
});
export type LiveMember = z.infer<typeof liveMemberSchema>;

/** RKE2 and K3s renew a certificate at a start within this time of its expiry. Newer releases allow 120 days. */
export const RENEWAL_DAYS = 90;

/** `file` is relative to the data directory. */
const certificateSchema = z.object({ file: z.string(), expiresAt: z.string() });
export type LiveCertificate = z.infer<typeof certificateSchema>;

/** `registering`: it is joining. `unavailable`: it is not Ready. `missing`: it is saved as installed, but the cluster does not have it. */
const runtimeStateSchema = z.enum(['active', 'registering', 'unavailable', 'missing']);
export type RuntimeState = z.infer<typeof runtimeStateSchema>;

/** The resources that a node uses now. Null is unknown. */
const nodeUsageSchema = z.object({
  node: z.string(),
  cpuMillis: z.number().nullable(),
  /** The working set, as in `kubectl top`. */
  memoryBytes: z.number().nullable(),
  /** The file system of the kubelet's directory. */
  storage: z.object({ usedBytes: z.number(), capacityBytes: z.number() }).nullable(),
  /** Why its kubelet gave no statistics, or null if it did. */
  problem: z.string().nullable(),
});
export type NodeUsage = z.infer<typeof nodeUsageSchema>;

/** A cluster as it was at `readAt`. It is never saved. */
export const liveStateSchema = clusterStateSchema.extend({
  readAt: z.string(),
  /** Installed nodes that the cluster does not have. Empty if `nodes` is unknown. */
  missingNodes: z.array(z.string()),
  /** By node name, including the missing nodes. Empty if `nodes` is unknown. */
  runtimeStates: z.record(z.string(), runtimeStateSchema),
  /** One entry for each of `nodes`. Empty after an automatic refresh. */
  usage: z.array(nodeUsageSchema),
  /** Nodes of the cluster that are not saved. */
  unsavedNodes: z.array(z.string()),
  /** Empty for a cluster with another datastore, such as K3s with SQLite. */
  etcd: readingSchema(z.array(liveMemberSchema)),
  /** Per installed node, the earliest expiry first. */
  certificates: z.array(z.object({ node: z.string(), files: readingSchema(z.array(certificateSchema)) })),
});
export type LiveState = z.infer<typeof liveStateSchema>;
