import { z } from 'zod';
import { fixSchema } from './fix.ts';

/** A listening socket, as `ss` shows it. */
export const listenerSchema = z.object({
  protocol: z.enum(['tcp', 'udp']),
  address: z.string(),
  port: z.number().int(),
  process: z.string().nullable(),
});

/** A Kubernetes distribution that is running on a host, or left files there. */
export const installedDistributionSchema = z.object({
  distribution: z.enum(['rke2', 'k3s', 'kubeadm', 'other']),
  /** As reported by the binary; null if there is no working binary. */
  version: z.string().nullable(),
  /** Absolute paths that were found. */
  paths: z.array(z.string()),
  /** Units that are active or enabled, by name. */
  units: z.array(z.object({ name: z.string(), active: z.string(), enabled: z.string() })),
});
export type InstalledDistribution = z.infer<typeof installedDistributionSchema>;

/**
 * The cluster that a host belongs to, according to its data directory. The directory is found through the host's configuration,
 * because the site file may have changed since the install.
 */
const clusterDataSchema = z.object({
  distribution: z.enum(['rke2', 'k3s']),
  /** Absolute path of the data directory. */
  directory: z.string(),
  /** SHA-256 of the cluster's CA certificate, hex: the same on every node of a cluster, different for every other cluster. */
  clusterId: z.string().nullable(),
  /** Whether it contains a datastore (etcd or SQLite), which means that the host is or was a server. */
  hasDatastore: z.boolean(),
});
export type ClusterData = z.infer<typeof clusterDataSchema>;

/** A mounted file system that is relevant to the install. */
export const mountSchema = z.object({
  path: z.string(),
  source: z.string(),
  type: z.string(),
  options: z.array(z.string()),
  totalBytes: z.number(),
  freeBytes: z.number(),
  /** Absent if the file system has no limit. */
  freeInodes: z.number().optional(),
});

/** The actual state of the cluster's data directory on a host. */
const dataDirectorySchema = z.object({
  /** With symbolic links resolved. */
  path: z.string(),
  /** Whether it is listed in Muster's install record on the host. */
  owned: z.boolean(),
  /** An unrelated file in the directory, or null. */
  otherFile: z.string().nullable(),
  /** A path in or above the directory that a user other than root can change, or null. */
  writablePath: z.string().nullable().default(null),
});

/** The result of inspecting a host, gathered in one round trip. It is saved with the node and checked by the preflight rules. */
export const hostFactsSchema = z.object({
  /** By the laptop's clock (ISO 8601, UTC). */
  observedAt: z.string(),
  hostname: z.string(),
  machineId: z.string(),
  os: z.object({ id: z.string(), version: z.string(), name: z.string(), family: z.array(z.string()) }),
  kernel: z.string(),
  /** As in release file names: `amd64`, `arm64` and so on. */
  architecture: z.string(),
  cpus: z.number().int(),
  memoryBytes: z.number(),
  swapBytes: z.number(),
  /** Absent if no file or device of this host is used for swap, now or at boot. A container sees the swap of its machine, but cannot change it. */
  swap: z.object({ paths: z.array(z.string()), fitsInMemory: z.boolean() }).optional(),
  addresses: z.array(
    z.object({
      interface: z.string(),
      address: z.string(),
      prefix: z.number().int(),
      mtu: z.number().int().optional(),
    }),
  ),
  /** Routes to other networks, without default routes and those of pod networks. */
  routes: z.array(z.object({ network: z.string(), interface: z.string() })).optional(),
  macAddresses: z.array(z.string()),
  defaultRoute: z.string().nullable(),
  nameservers: z.array(z.string()),
  mounts: z.array(mountSchema),
  listeners: z.array(listenerSchema),
  /** The interpreter's path and version (such as `3.11.2`); null if Python is not installed. */
  python: z.object({ path: z.string(), version: z.string() }).nullable(),
  sudo: z.enum(['passwordless', 'with-password', 'denied', 'is-root']),
  /** Why `sudo` is `denied`, with the host's own message. */
  sudoProblem: z.object({ message: z.string(), fix: fixSchema }).optional(),
  systemd: z.boolean(),
  cgroupControllers: z.array(z.string()),
  kernelModules: z.object({ overlay: z.boolean(), brNetfilter: z.boolean() }),
  selinux: z.string().nullable(),
  /** The active units among firewalld, ufw, nftables, fapolicyd, NetworkManager, nm-cloud-setup, chrony and similar. */
  activeServices: z.array(z.string()),
  /** The programs that failed, or whose output could not be parsed. Their facts are incomplete. */
  unreadable: z.array(z.enum(['ss', 'systemctl'])).optional(),
  missingCommands: z.array(z.string()),
  installed: z.array(installedDistributionSchema),
  /** Absent in facts saved by earlier versions. */
  clusterData: z.array(clusterDataSchema).default([]),
  /** The content of /var/lib/calico/nodename. */
  calicoNodeName: z.string().optional(),
  /** Absent if the host was inspected without a cluster. */
  dataDirectory: dataDirectorySchema.optional(),
  /** `flannel-iface` in the configuration of K3s, or the interface in Muster's HelmChartConfig for RKE2. */
  flannelInterface: z.string().optional(),
  /** The paths of the {@link FactsScope}. `realPath` has symbolic links resolved. */
  paths: z.array(z.object({ path: z.string(), realPath: z.string(), exists: z.boolean() })).optional(),
  /** The accounts of the scope that lack their user or their group. */
  missingAccounts: z.array(z.string()).optional(),
  /** The values of the kernel parameters of the scope, by name. */
  kernelParameters: z.record(z.string(), z.string()).optional(),
  /** The values that Muster's file in /etc/sysctl.d gives them at boot. */
  bootParameters: z.record(z.string(), z.string()).optional(),
  readOnlyParameters: z.array(z.string()).optional(),
  /** The packages of the scope that are not installed. Only apt is asked whether it can download them. */
  missingPackages: z
    .array(z.object({ name: z.string(), status: z.enum(['available', 'unavailable', 'unknown']) }))
    .optional(),
  bootId: z.string(),
  uptimeSeconds: z.number(),
  /** The host's clock minus the laptop's, corrected by half the round-trip time. */
  clockSkewMs: z.number(),
});
export type HostFacts = z.infer<typeof hostFactsSchema>;

/** What a cluster's settings need on a host, so that the facts can cover it. */
export interface FactsScope {
  readonly dataDirectory: string;
  /** Absolute paths of directories and files. */
  readonly paths: readonly string[];
  /** Each needs a user and a group of that name. */
  readonly accounts: readonly string[];
  readonly kernelParameters: readonly string[];
  readonly packages: readonly string[];
}
