import { z } from 'zod';
import { templateSchema } from '../model/cluster.ts';
import { hostFactsSchema } from '../model/facts.ts';
import { findingSchema } from '../model/finding.ts';
import { clusterIdSchema, nodeIdSchema, siteIdSchema } from '../model/ids.ts';
import { nodeRoleSchema, nodeSchema } from '../model/node.ts';
import { revisionSchema } from '../model/site.ts';
import { command, query, stream } from './entry.ts';

/** A host's role in one cluster. A null role means that it is not in the cluster. */
export const roleAssignmentSchema = z.object({ role: nodeRoleSchema.nullable(), isInitial: z.boolean() });

export const roleChangeSchema = z.object({
  nodeId: nodeIdSchema,
  desired: roleAssignmentSchema,
});
export type RoleChange = z.infer<typeof roleChangeSchema>;

/** Only the settings that change. */
export const hostEditSchema = nodeSchema
  .pick({
    internalIp: true,
    externalIp: true,
    useExternalIp: true,
    sshPort: true,
    labels: true,
    taints: true,
    variables: true,
  })
  .partial();

export const hostChangeSchema = z.object({
  nodeId: nodeIdSchema,
  desired: hostEditSchema,
  /**
   * The variables that `desired.variables` replaces. The fleet snapshot has no variables, so a window cannot see that they were
   * changed while its draft was open, even at the latest revision.
   */
  previousVariables: hostEditSchema.shape.variables,
});
export type HostChange = z.infer<typeof hostChangeSchema>;

/** Contains only the changes. */
export const topologyDraftSchema = z
  .object({
    clusterId: clusterIdSchema,
    /** The revision of the snapshot in which the window found no conflict with this draft. */
    revision: revisionSchema,
    changes: z.array(roleChangeSchema).max(5000),
    hosts: z.array(hostChangeSchema).max(5000).optional(),
  })
  .refine(({ changes, hosts = [] }) => changes.length + hosts.length > 0, {
    error: 'the draft has no changes',
  });
export type TopologyDraft = z.infer<typeof topologyDraftSchema>;

/** Details that the fleet snapshot omits. They are loaded when the user selects the host. */
export const hostDetailsSchema = z.object({
  variables: nodeSchema.shape.variables,
  /** Null if the host has not been checked yet. */
  facts: hostFactsSchema
    .pick({ os: true, kernel: true, clockSkewMs: true, swapBytes: true, mounts: true })
    .nullable(),
  /** Warnings and blockers for this host from the cluster's newest run. */
  findings: z.array(findingSchema),
});
export type HostDetails = z.infer<typeof hostDetailsSchema>;

export const topologyEntries = {
  /** Saves the whole draft or nothing. No host is contacted. */
  'topology.save': command(topologyDraftSchema, z.object({ revision: revisionSchema })),
  /** Exports the site as a site file. */
  'topology.siteFile': query(
    z.object({ siteId: siteIdSchema }),
    z.object({ fileName: z.string(), text: z.string() }),
  ),
  'topology.host': query(z.object({ nodeId: nodeIdSchema }), hostDetailsSchema),
  /** The saved templates, sorted by name. */
  'topology.templates': query(z.object({}), z.object({ templates: z.array(templateSchema) })),
  /** Replaces a saved template of the same name. */
  'topology.saveTemplate': command(templateSchema, z.object({})),
  'topology.deleteTemplate': command(templateSchema.pick({ name: true }), z.object({})),
  /** Notifies that a site was saved, so that screens reload it. */
  'sites.saved': stream(z.object({}), z.object({ at: z.string() })),
} as const;
