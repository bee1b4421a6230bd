import { z } from 'zod';
import { clusterSchema } from '../model/cluster.ts';
import { hostFactsSchema } from '../model/facts.ts';
import { clusterIdSchema, nodeIdSchema } from '../model/ids.ts';
import { liveStateSchema } from '../model/live-state.ts';
import { nodeSchema } from '../model/node.ts';
import { cleanupSchema, runPhaseSchema, runStepSchema, type StepStatus } from '../model/run.ts';
import { revisionSchema, siteSchema } from '../model/site.ts';
import { query } from './entry.ts';
import { runHeaderSchema } from './runs.ts';

/** Omits registry credentials, variables and anything else that could contain a secret. */
export const fleetClusterSchema = clusterSchema
  .pick({
    id: true,
    siteId: true,
    name: true,
    distribution: true,
    version: true,
    origin: true,
    isManaged: true,
    apiAddress: true,
    cni: true,
    dataDir: true,
    bundlePath: true,
    installStage: true,
    timeouts: true,
  })
  .extend({
    /** Registries that supply images besides the bundle, as `host:port` without path or user. */
    registries: z.array(z.string()),
  });
export type FleetCluster = z.infer<typeof fleetClusterSchema>;

export const factsSummarySchema = hostFactsSchema.pick({
  observedAt: true,
  architecture: true,
  cpus: true,
  memoryBytes: true,
  clockSkewMs: true,
});

/**
 * `unverified`: the host key is not confirmed. `known`: it is pinned. The others are the last failure since Muster started: `changed` (a
 * different key), `unreachable` and `refused` (login failed).
 */
export const connectionStatusSchema = z.enum(['unverified', 'known', 'changed', 'unreachable', 'refused']);
export type ConnectionStatus = z.infer<typeof connectionStatusSchema>;

/** Omits the credential and the variables. */
export const fleetNodeSchema = nodeSchema
  .pick({
    id: true,
    siteId: true,
    clusterId: true,
    hostname: true,
    internalIp: true,
    externalIp: true,
    useExternalIp: true,
    sshPort: true,
    jumpHostId: true,
    role: true,
    reassignment: true,
    isInitial: true,
    status: true,
    labels: true,
    taints: true,
    installationError: true,
  })
  .extend({ facts: factsSummarySchema.nullable(), connection: connectionStatusSchema });
export type FleetNode = z.infer<typeof fleetNodeSchema>;

const notableStatuses: ReadonlySet<StepStatus> = new Set([
  'running',
  'waiting',
  'failed',
  'interrupted',
  'rolling-back',
  'rollback-failed',
]);

/** Whether a step is in progress or has a problem. The fleet snapshot omits other steps, or it would be too large for 2,000 nodes. */
export function isNotableStep({ status }: { readonly status: StepStatus }): boolean {
  return notableStatuses.has(status);
}

/** The cluster's run in progress, or else its newest run. */
export const fleetRunSchema = z.object({
  run: runHeaderSchema,
  phases: z.array(runPhaseSchema.extend({ title: z.string() })),
  /** Only steps that match `isNotableStep`. */
  steps: z.array(runStepSchema.omit({ output: true })),
  /** The servers that the run last saw voting in etcd, and when; null if it has not checked. */
  votes: z.object({ nodeIds: z.array(nodeIdSchema), at: z.string() }).nullable(),
  /** Sequence number of the last event that is in here. */
  lastSequence: z.number().int().nonnegative(),
});
export type FleetRun = z.infer<typeof fleetRunSchema>;

export const fleetSnapshotSchema = z.object({
  takenAt: z.string(),
  sites: z.array(siteSchema.extend({ revision: revisionSchema })),
  clusters: z.array(fleetClusterSchema),
  nodes: z.array(fleetNodeSchema),
  /** At most one for each cluster. */
  runs: z.array(fleetRunSchema),
  /** Hosts that were unreachable when their nodes were removed. */
  cleanups: z.array(cleanupSchema),
});
export type FleetSnapshot = z.infer<typeof fleetSnapshotSchema>;

export const fleetEntries = {
  /** Connects to the hosts of the cluster, without prompts. A part that cannot be read has its reason. */
  'clusters.live': query(
    z.object({
      clusterId: clusterIdSchema,
      /** For automatic refresh: contacts only servers, and repeats no rejected login. */
      isBackground: z.boolean().default(false),
    }),
    liveStateSchema,
  ),
  'fleet.snapshot': query(z.object({ clusterId: clusterIdSchema.optional() }), fleetSnapshotSchema),
} as const;
