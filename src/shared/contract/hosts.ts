import { z } from 'zod';
import { clusterSchema, distributionSchema } from '../model/cluster.ts';
import { clusterIdSchema, nodeIdSchema, siteIdSchema } from '../model/ids.ts';
import { nodeRoleSchema, taintSchema, variablesSchema } from '../model/node.ts';
import { revisionSchema } from '../model/site.ts';
import { command, query } from './entry.ts';

/** The most hosts in one call. */
export const MAX_HOSTS = 5000;

const nameSchema = z.string().min(1).max(100);

export const siteSelectionSchema = z.union([
  z.strictObject({ siteId: siteIdSchema }),
  z.strictObject({ newSite: nameSchema }),
]);
export type SiteSelection = z.infer<typeof siteSelectionSchema>;

/** The secret is not included. It goes to the vault in a separate call. */
export const loginMethodSchema = z.discriminatedUnion('method', [
  z.object({ method: z.literal('agent') }),
  /** A private key file on the machine that runs Muster. */
  z.object({ method: z.literal('key-file'), path: z.string().min(1).max(1024) }),
  z.object({ method: z.literal('key') }),
  z.object({ method: z.literal('password') }),
]);
export type LoginMethod = z.infer<typeof loginMethodSchema>;

const newLoginSchema = z.strictObject({
  newCredential: nameSchema,
  user: z.string().min(1).max(65),
  login: loginMethodSchema,
  /** Whether sudo needs a password, which is then stored encrypted. */
  sudoNeedsPassword: z.boolean(),
});
export type NewLogin = z.infer<typeof newLoginSchema>;

/** An existing login of the site, by name, or a new one. */
export const loginSelectionSchema = z.union([z.strictObject({ credential: nameSchema }), newLoginSchema]);
export type LoginSelection = z.infer<typeof loginSelectionSchema>;

export const addedHostSchema = z.object({
  hostname: nameSchema,
  address: z.string().min(1).max(64),
  port: z.number().int().min(1).max(65535),
  /** The name of the jump host: a saved host, or one that is added in the same call. */
  jump: nameSchema.nullable(),
  /** The following come from an import. The login gets another name if its name is taken. */
  login: newLoginSchema.optional(),
  role: nodeRoleSchema.nullable().optional(),
  externalAddress: z.string().min(1).max(64).nullable().optional(),
  useExternalAddress: z.boolean().optional(),
  labels: z.record(z.string(), z.string()).optional(),
  taints: z.array(taintSchema).optional(),
  variables: variablesSchema.optional(),
});
export type AddedHost = z.infer<typeof addedHostSchema>;

export const addHostsSchema = z.object({
  site: siteSelectionSchema,
  /** For the hosts that have no login of their own. It is ignored if there are none. */
  login: loginSelectionSchema,
  hosts: z.array(addedHostSchema).min(1).max(MAX_HOSTS),
  /** A new cluster for the hosts that have a role. The first server is the initial one. */
  cluster: z
    .object({
      name: nameSchema,
      distribution: distributionSchema,
      version: z.string().min(1).max(100),
      settings: clusterSchema
        .pick({
          apiAddress: true,
          cni: true,
          dataDir: true,
          clusterCidr: true,
          serviceCidr: true,
          clusterDns: true,
          clusterDomain: true,
          tlsSans: true,
          variables: true,
        })
        .partial(),
    })
    .optional(),
});
export type AddHosts = z.infer<typeof addHostsSchema>;

/** The settings that a site file requires for a cluster. All others get their defaults. */
export const newClusterSchema = z.object({
  site: siteSelectionSchema,
  name: nameSchema,
  distribution: distributionSchema,
  version: z.string().min(1).max(100),
  /** The bundle directory on the machine that runs Muster; null if it is not known yet. */
  bundle: z.string().min(1).max(1024).nullable(),
  /** The name of the default login for its hosts; null if each host has its own. */
  credential: nameSchema.nullable(),
});
export type NewCluster = z.infer<typeof newClusterSchema>;

/** A new version or bundle for a cluster. */
export const clusterEditSchema = z.object({
  clusterId: clusterIdSchema,
  revision: revisionSchema,
  version: z.string().min(1).max(100),
  /** The bundle directory, or null. */
  bundle: z.string().min(1).max(1024).nullable(),
});
export type ClusterEdit = z.infer<typeof clusterEditSchema>;

export const loginChoiceSchema = z.object({
  name: z.string(),
  user: z.string(),
  method: z.enum(['key', 'password', 'keyboard-interactive', 'agent']),
});
export type LoginChoice = z.infer<typeof loginChoiceSchema>;

export const hostsEntries = {
  /** Saves hosts, all or none, and creates the site if it is new. No host is contacted. */
  'hosts.add': command(addHostsSchema, z.object({ siteId: siteIdSchema })),
  'hosts.logins': query(z.object({ siteId: siteIdSchema }), z.array(loginChoiceSchema)),
  /** Saves a cluster without hosts. Roles are assigned with `topology.save`. */
  'clusters.add': command(newClusterSchema, z.object({ siteId: siteIdSchema, clusterId: clusterIdSchema })),
  /** Deletes spare hosts, all or none. No host is contacted. */
  'hosts.remove': command(z.object({ nodeIds: z.array(nodeIdSchema).min(1).max(MAX_HOSTS) }), z.object({})),
  'clusters.edit': command(clusterEditSchema, z.object({})),
  /** Deletes a cluster that was never installed. Its hosts become spare hosts. */
  'clusters.remove': command(z.object({ clusterId: clusterIdSchema }), z.object({})),
} as const;
