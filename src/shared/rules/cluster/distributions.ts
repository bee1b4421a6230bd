import type { Cni, Distribution } from '../../model/cluster.ts';
import type { HostFacts } from '../../model/facts.ts';
import type { NodeRole } from '../../model/node.ts';
import { formatAddress, parseNetworks } from '../hosts/addresses.ts';

/** The minimum hardware according to the RKE2 or K3s documentation. */
export interface HardwareMinimum {
  readonly cpus: number;
  readonly memoryBytes: number;
}

/** The fixed names, paths and numbers of a distribution. Other code reads them only from here. */
export interface DistributionTraits {
  readonly id: Distribution;
  /** Display name. */
  readonly title: string;
  /** Port that nodes join through. */
  readonly supervisorPort: number;
  readonly apiPort: number;
  /** First part of the supervisor's paths, such as `/v1-rke2`. */
  readonly urlPrefix: string;
  /** systemd unit per role, without `.service`. */
  readonly units: Readonly<Record<NodeRole, string>>;
  readonly binaryName: string;
  /** Possible locations of the binary. Muster installs it to the first. */
  readonly binaryCandidates: readonly string[];
  readonly configDirectory: string;
  readonly configFile: string;
  readonly registriesFile: string;
  /** Admin kubeconfig that a server writes. */
  readonly kubeconfigFile: string;
  readonly defaultDataDir: string;
  readonly killallScript: string;
  /** Uninstall script per role; it deletes itself when it is done. */
  readonly uninstallScripts: Readonly<Record<NodeRole, string>>;
  /** Environment variable that passes a custom data directory to the killall and uninstall scripts. */
  readonly dataDirVariable: string;
  /** Prefix of the annotations that tie a Node to its etcd member, without a slash. */
  readonly etcdAnnotationPrefix: string;
  /** A node's password is in the kube-system secret named `<node>` plus this suffix. */
  readonly nodePasswordSecretSuffix: string;
  readonly minimum: Readonly<Record<NodeRole, HardwareMinimum>>;
  readonly defaultCni: Cni;
  readonly cnis: readonly Cni[];
  /** Released architectures, as in release file names. */
  readonly architectures: readonly string[];
  /** Capture groups: major, minor, patch, release. */
  readonly versionPattern: RegExp;
  /** Used in error messages. */
  readonly exampleVersion: string;
}

const GIB = 1024 ** 3;

/** Sources: RKE2 docs: requirements, air-gap install, server configuration; unit and script names: RKE2 tar bundle. */
const rke2: DistributionTraits = {
  id: 'rke2',
  title: 'RKE2',
  supervisorPort: 9345,
  apiPort: 6443,
  urlPrefix: '/v1-rke2',
  units: { server: 'rke2-server', agent: 'rke2-agent' },
  binaryName: 'rke2',
  binaryCandidates: ['/usr/local/bin/rke2', '/usr/bin/rke2', '/opt/rke2/bin/rke2'],
  configDirectory: '/etc/rancher/rke2',
  configFile: '/etc/rancher/rke2/config.yaml',
  registriesFile: '/etc/rancher/rke2/registries.yaml',
  kubeconfigFile: '/etc/rancher/rke2/rke2.yaml',
  defaultDataDir: '/var/lib/rancher/rke2',
  killallScript: 'rke2-killall.sh',
  uninstallScripts: { server: 'rke2-uninstall.sh', agent: 'rke2-uninstall.sh' },
  dataDirVariable: 'RKE2_DATA_DIR',
  etcdAnnotationPrefix: 'etcd.rke2.cattle.io',
  nodePasswordSecretSuffix: '.node-password.rke2',
  minimum: { server: { cpus: 2, memoryBytes: 4 * GIB }, agent: { cpus: 2, memoryBytes: 4 * GIB } },
  defaultCni: 'canal',
  cnis: ['canal', 'cilium', 'calico', 'flannel', 'none'],
  architectures: ['amd64', 'arm64'],
  versionPattern: /^v(\d+)\.(\d+)\.(\d+)\+rke2r(\d+)$/,
  exampleVersion: 'v1.36.4+rke2r1',
};

/** Sources: K3s docs: requirements, air-gap install, uninstalling; unit and script names: K3s install script. */
const k3s: DistributionTraits = {
  id: 'k3s',
  title: 'K3s',
  supervisorPort: 6443,
  apiPort: 6443,
  urlPrefix: '/v1-k3s',
  units: { server: 'k3s', agent: 'k3s-agent' },
  binaryName: 'k3s',
  binaryCandidates: ['/usr/local/bin/k3s', '/opt/bin/k3s', '/usr/bin/k3s'],
  configDirectory: '/etc/rancher/k3s',
  configFile: '/etc/rancher/k3s/config.yaml',
  registriesFile: '/etc/rancher/k3s/registries.yaml',
  kubeconfigFile: '/etc/rancher/k3s/k3s.yaml',
  defaultDataDir: '/var/lib/rancher/k3s',
  killallScript: 'k3s-killall.sh',
  uninstallScripts: { server: 'k3s-uninstall.sh', agent: 'k3s-agent-uninstall.sh' },
  dataDirVariable: 'K3S_DATA_DIR',
  etcdAnnotationPrefix: 'etcd.k3s.cattle.io',
  nodePasswordSecretSuffix: '.node-password.k3s',
  minimum: { server: { cpus: 2, memoryBytes: 2 * GIB }, agent: { cpus: 1, memoryBytes: GIB / 2 } },
  defaultCni: 'flannel',
  cnis: ['flannel', 'none'],
  architectures: ['amd64', 'arm64', 'armhf'],
  versionPattern: /^v(\d+)\.(\d+)\.(\d+)\+k3s(\d+)$/,
  exampleVersion: 'v1.36.4+k3s1',
};

const traits: Readonly<Record<Distribution, DistributionTraits>> = { rke2, k3s };

export function traitsOf(distribution: Distribution): DistributionTraits {
  return traits[distribution];
}

/** Fast enough, and well within the supervisor's limits (RKE2 docs: at most 50). */
export const defaultAgentBatchSize = 10;

/** The defaults of both distributions (RKE2 docs and K3s docs: server configuration). */
export const networkDefaults = {
  clusterCidr: '10.42.0.0/16',
  serviceCidr: '10.43.0.0/16',
  clusterDns: '10.43.0.10',
  clusterDomain: 'cluster.local',
} as const;

/** The tenth address of the service network, as RKE2 and K3s choose it. */
export function dnsAddressIn(serviceCidr: string): string {
  const [network] = parseNetworks(serviceCidr) ?? [];
  return network === undefined
    ? networkDefaults.clusterDns
    : formatAddress({ ...network, value: network.value + 10n });
}

/** Records what was on a host before the install, and therefore which files belong to it (`playbooks/library/install_record.py`). */
export const installRecordFile = '/var/lib/muster/install.json';

/** Free space in the data directory needed for images, unpacked layers and the etcd database. */
export const minimumFreeDiskBytes = 20 * GIB;

/** Recommended size of the system volume. Less is acceptable for an edge site on SD cards. */
export const recommendedDiskBytes = 64 * GIB;

export interface DataPaths {
  readonly serverToken: string;
  readonly nodeToken: string;
  readonly agentToken: string;
  readonly kubeletCertificate: string;
  readonly containerdConfig: string;
  readonly images: string;
  readonly etcd: string;
  /** etcd certificates, including server-ca.crt, client.crt and client.key. */
  readonly etcdTls: string;
  readonly snapshots: string;
  readonly kubectl: string;
}

export function dataPathsOf(distribution: Distribution, dataDir: string): DataPaths {
  const root = dataDir.replace(/\/+$/, '');
  return {
    serverToken: `${root}/server/token`,
    nodeToken: `${root}/server/node-token`,
    agentToken: `${root}/server/agent-token`,
    kubeletCertificate: `${root}/agent/client-kubelet.crt`,
    containerdConfig: `${root}/agent/etc/containerd/config.toml`,
    images: `${root}/agent/images`,
    etcd: `${root}/server/db/etcd`,
    etcdTls: `${root}/server/tls/etcd`,
    snapshots: `${root}/server/db/snapshots`,
    kubectl: distribution === 'rke2' ? `${root}/bin/kubectl` : `${root}/data/current/bin/kubectl`,
  };
}

/** The firmware and the kernel reserve some memory, so a "4 GB" host reports a little less. */
const memoryTolerance = 0.9;

/** CPUs are a count, memory is in bytes. */
export interface Shortfall {
  readonly resource: 'cpus' | 'memory';
  readonly actual: number;
  readonly required: number;
}

/** Lists the resources that are below the documented minimum for a role. */
export function hardwareShortfalls(
  distribution: Distribution,
  role: NodeRole,
  { cpus, memoryBytes }: Pick<HostFacts, 'cpus' | 'memoryBytes'>,
): readonly Shortfall[] {
  const minimum = traitsOf(distribution).minimum[role];
  const shortfalls: Shortfall[] = [];
  if (cpus < minimum.cpus) shortfalls.push({ resource: 'cpus', actual: cpus, required: minimum.cpus });
  if (memoryBytes < minimum.memoryBytes * memoryTolerance)
    shortfalls.push({ resource: 'memory', actual: memoryBytes, required: minimum.memoryBytes });
  return shortfalls;
}

/** Configuration keys of the images that a site can override (RKE2 and K3s docs: server configuration reference). */
export const replaceableImages: Readonly<Record<Distribution, readonly string[]>> = {
  rke2: [
    'etcd-image',
    'kube-apiserver-image',
    'kube-controller-manager-image',
    'kube-proxy-image',
    'kube-scheduler-image',
    'pause-image',
    'runtime-image',
  ],
  k3s: ['pause-image'],
};

/** Accepts `pause`, `pause-image` or `pause_image`. Returns null if the image cannot be overridden. */
export function imageKey(distribution: Distribution, name: string): string | null {
  const key = `${name.replaceAll('_', '-').replace(/-image$/, '')}-image`;
  return replaceableImages[distribution].includes(key) ? key : null;
}

/**
 * Configuration keys that agents support as well as servers (RKE2 docs, "Linux agent configuration reference"; K3s docs, "k3s
 * agent"). An agent would log a warning for any other key at each start.
 */
const agentKeys: ReadonlySet<string> = new Set([
  'bind-address',
  'container-runtime-endpoint',
  'containerd-arg',
  'debug',
  'default-runtime',
  'disable-apiserver-lb',
  'disable-default-registry-endpoint',
  'docker',
  'enable-pprof',
  'flannel-conf',
  'flannel-cni-conf',
  'flannel-iface',
  'image-credential-provider-bin-dir',
  'image-credential-provider-config',
  'image-service-endpoint',
  'kube-proxy-arg',
  'kube-proxy-image',
  'kubelet-arg',
  'kubelet-path',
  'lb-server-port',
  'log',
  'node-external-dns',
  'node-internal-dns',
  'nonroot-devices',
  'pause-image',
  'prefer-bundled-bin',
  'profile',
  'protect-kernel-defaults',
  'resolv-conf',
  'rootless',
  'runtime-image',
  'selinux',
  'snapshotter',
  'v',
  'vmodule',
  'vpn-auth',
  'vpn-auth-file',
]);

export function isAgentKey(key: string): boolean {
  return agentKeys.has(key.replace(/\+$/, ''));
}
