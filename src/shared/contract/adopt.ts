import { z } from 'zod';
import { adoptionChangeSchema } from '../model/adoption.ts';
import { findingSchema } from '../model/finding.ts';
import { clusterIdSchema } from '../model/ids.ts';
import { command, stream } from './entry.ts';
import { loginSelectionSchema, siteSelectionSchema } from './hosts.ts';

const nameSchema = z.string().min(1).max(100);

export const adoptRequestSchema = z.object({
  site: siteSelectionSchema,
  /** The cluster's name in Muster. A read-only or uninstalled cluster of that name is updated. */
  name: nameSchema,
  source: z.discriminatedUnion('from', [
    /** A file on the machine that runs Muster. A null context is the current one. */
    z.object({
      from: z.literal('kubeconfig'),
      path: z.string().min(1).max(1024),
      context: z.string().max(300).nullable(),
    }),
    /** The name of a saved host, or an address. */
    z.object({
      from: z.literal('server'),
      host: nameSchema,
      port: z.number().int().min(1).max(65535).optional(),
    }),
    /** The saved servers of the cluster, or else its saved kubeconfig. */
    z.object({ from: z.literal('saved') }),
  ]),
  /** For the nodes that have no login of their own. Null for that of the server, or none. */
  login: loginSelectionSchema.nullable(),
});
export type AdoptRequest = z.infer<typeof adoptRequestSchema>;

export const adoptionSchema = z.object({
  clusterId: clusterIdSchema,
  /** What full management still needs. */
  findings: z.array(findingSchema).readonly(),
  /** Absent if the cluster was read for the first time. */
  changes: z.array(adoptionChangeSchema).readonly().optional(),
});
export type Adoption = z.infer<typeof adoptionSchema>;

export const adoptEntries = {
  /** Reads a running cluster and saves it as read-only. No host is changed. It has one item; closing the stream cancels it. */
  'clusters.adopt': stream(adoptRequestSchema, adoptionSchema),
  /** Removes a read-only cluster from the database. No host is contacted. Without `force`, it fails with `run-mismatch` if hosts may still have Muster's files. */
  'clusters.forget': command(
    z.object({ clusterId: clusterIdSchema, force: z.boolean().optional() }),
    z.object({}),
  ),
} as const;
