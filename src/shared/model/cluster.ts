import { z } from 'zod';
import { secretSourceSchema } from './credential.ts';
import { clusterIdSchema, credentialIdSchema, siteIdSchema } from './ids.ts';
import { variablesSchema } from './node.ts';
import { profileSchema } from './profile.ts';

export const distributionSchema = z.enum(['rke2', 'k3s']);
export type Distribution = z.infer<typeof distributionSchema>;

/** `flannel` is the K3s default and `canal` the RKE2 default. With `none`, the site provides the pod network. */
export const cniSchema = z.enum(['canal', 'cilium', 'calico', 'flannel', 'none']);
export type Cni = z.infer<typeof cniSchema>;

/** Progress of the install. Adopting a running cluster also sets `completed`. */
export const installStageSchema = z.enum([
  'none',
  'initial-server',
  'joining-servers',
  'agents',
  'completed',
]);
export type InstallStage = z.infer<typeof installStageSchema>;

/** Mirrors and private registries, in the shape of `registries.yaml`. */
export const registrySettingsSchema = z.object({
  /** `system-default-registry`: an authority such as `registry.site:5000`, no scheme, no path. */
  systemDefault: z.string().nullable(),
  mirrors: z.record(
    z.string(),
    z.object({ endpoints: z.array(z.string()), rewrite: z.record(z.string(), z.string()).optional() }),
  ),
  configs: z.record(
    z.string(),
    z.object({
      username: z.string().optional(),
      /** A reference to a secret. Without it, the password is a stored secret. */
      password: z.string().optional(),
      caFile: z.string().optional(),
      certFile: z.string().optional(),
      keyFile: z.string().optional(),
      insecureSkipVerify: z.boolean().optional(),
    }),
  ),
});
export type RegistrySettings = z.infer<typeof registrySettingsSchema>;

/** A web proxy for the service and its image pulls. */
export const proxySettingsSchema = z.object({
  url: z.string(),
  /** In addition to the cluster's own addresses. */
  noProxy: z.array(z.string()),
});
export type ProxySettings = z.infer<typeof proxySettingsSchema>;

/** The desired state of one RKE2 or K3s cluster. */
export const clusterSchema = z.object({
  id: clusterIdSchema,
  siteId: siteIdSchema,
  name: z.string(),
  distribution: distributionSchema,
  /** The release name, such as `v1.36.4+rke2r1`. */
  version: z.string(),
  /** `created`: installed by Muster. `registered`: installed with other tools, then adopted. */
  origin: z.enum(['created', 'registered']),
  /** Set while the user allows Muster to change an adopted cluster. A site file cannot set it. */
  isManaged: z.literal(true).optional(),
  /** VIP, DNS name or address that nodes join through; null means the initial server's internal address. */
  apiAddress: z.string().nullable(),
  cni: cniSchema,
  dataDir: z.string(),
  clusterCidr: z.string(),
  serviceCidr: z.string(),
  clusterDns: z.string(),
  clusterDomain: z.string(),
  tlsSans: z.array(z.string()),
  registry: registrySettingsSchema,
  /** Image name → image name, for sites that rebuild images. */
  imageOverrides: z.record(z.string(), z.string()),
  /** Additional RKE2 or K3s configuration keys for all nodes. */
  variables: variablesSchema,
  /** Name → content; see `rules/cluster/managed-files.ts`. */
  files: z.record(z.string(), z.string()).optional(),
  proxy: proxySettingsSchema.optional(),
  /** Name → source; see `rules/site/secret-references.ts`. */
  secrets: z.record(z.string(), secretSourceSchema).optional(),
  /** Operating system packages that every node needs. */
  packages: z.array(z.string()).optional(),
  /** Otherwise swap is disabled on a host before it joins. */
  keepSwap: z.boolean().optional(),
  /** Phase id → minutes. Overrides the phase's own timeout. */
  timeouts: z.record(z.string(), z.number()).optional(),
  /** Overrides fields of the profile that was learned from the cluster. */
  onboarding: profileSchema.optional(),
  /** Default credential for the nodes. */
  credentialId: credentialIdSchema.nullable(),
  /** Bundle directory on the laptop. */
  bundlePath: z.string().nullable(),
  /** File name → sha256 for files in the bundle. These come from a source other than the bundle itself. */
  bundleChecksums: z.record(z.string(), z.string()),
  /** How many agents are installed at once after the canary. */
  agentBatchSize: z.number().int().min(1).max(50),
  installStage: installStageSchema,
});
export type Cluster = z.infer<typeof clusterSchema>;

export function isReadOnly({ origin, isManaged }: Pick<Cluster, 'origin' | 'isManaged'>): boolean {
  return origin === 'registered' && isManaged !== true;
}

/** A reusable cluster layout: the number of servers and agents. */
export const templateSchema = z.object({
  /** A single line. */
  name: z
    .string()
    .min(1)
    .max(60)
    .regex(/^\P{C}+$/u),
  servers: z.number().int().min(1).max(99),
  /** Null means all remaining hosts. */
  agents: z.number().int().min(0).max(5000).nullable(),
});
export type Template = z.infer<typeof templateSchema>;
