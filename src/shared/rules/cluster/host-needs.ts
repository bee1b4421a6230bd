import type { Cluster } from '../../model/cluster.ts';
import type { FactsScope } from '../../model/facts.ts';
import { desiredRoleOf, type Node } from '../../model/node.ts';
import { traitsOf } from './distributions.ts';
import { managedFiles } from './managed-files.ts';

type NodeSettings = Pick<Node, 'role' | 'reassignment' | 'variables'>;

/** A directory that an install writes to. */
export interface DirectoryNeed {
  readonly path: string;
  /** What it holds, as a plural noun or a phrase. */
  readonly use: string;
  readonly runsPrograms?: true;
  /** Whether it gets a copy of the bundle. */
  readonly holdsBundle?: true;
  /** Whether any file system will do. */
  readonly hasPlainFiles?: true;
  /** Used instead if `path` is read-only, or /usr/local is a mount (RKE2's install script). */
  readonly fallback?: string;
}

/** A file that the settings name and that Muster does not write. */
export interface FileNeed {
  readonly path: string;
  /** As the site file names it. */
  readonly setting: string;
}

/** Every setting of a node that has a text value, as name and value. An argument of a component is named like `kubelet-arg root-dir`. */
function settingsOf(cluster: Cluster, node: NodeSettings): readonly (readonly [string, string])[] {
  return Object.entries({ ...cluster.variables, ...node.variables }).flatMap(([name, value]) => {
    const key = name.replace(/\+$/, '');
    const texts = [value].flat().filter((each) => typeof each === 'string' || typeof each === 'boolean');
    return texts.map((text): [string, string] => {
      const [, flag, argument] = key.endsWith('-arg') ? (/^-*([^=]+)=(.*)$/.exec(String(text)) ?? []) : [];
      return argument === undefined ? [key, String(text)] : [`${key} ${flag}`, argument];
    });
  });
}

function settingOf(cluster: Cluster, node: NodeSettings, name: string): string | undefined {
  return settingsOf(cluster, node).findLast(([key]) => key === name)?.[1];
}

function isPlainPath(text: string): boolean {
  return /^\/\P{Cc}*$/u.test(text);
}

function isServer(node: NodeSettings): boolean {
  return (desiredRoleOf(node) ?? node.role) === 'server';
}

/** Sources: the install scripts of RKE2 and K3s, and their configuration references. */
export function requiredDirectories(cluster: Cluster, node: NodeSettings): readonly DirectoryNeed[] {
  const { distribution, dataDir } = cluster;
  const named = (setting: string, use: string, otherwise = ''): DirectoryNeed => ({
    path: settingOf(cluster, node, setting) ?? otherwise,
    use,
  });
  const binary = { path: '/usr/local/bin', use: 'the binary', runsPrograms: true } as const;
  const ofDistribution: readonly DirectoryNeed[] =
    distribution === 'k3s'
      ? [binary]
      : [
          { ...binary, fallback: '/opt/rke2' },
          { path: '/opt/cni/bin', use: 'the CNI plugins', runsPrograms: true },
          { path: '/tmp', use: 'the files of the install script' },
        ];
  const ofServers = [
    { path: `${dataDir}/server/db`, use: 'etcd' },
    { ...named('etcd-snapshot-dir', 'the etcd snapshots'), hasPlainFiles: true as const },
  ];
  const directories: readonly DirectoryNeed[] = [
    { path: `${dataDir}/data`, use: 'the unpacked programs', runsPrograms: true },
    { path: `${dataDir}/agent/images`, use: 'the image archives', holdsBundle: true },
    { path: `${dataDir}/agent/containerd`, use: 'the containers', runsPrograms: true },
    { path: '/var/lib/muster', use: 'the bundle', holdsBundle: true },
    { path: traitsOf(distribution).configDirectory, use: 'the configuration' },
    { path: '/etc/systemd/system', use: 'the service' },
    { path: '/run', use: 'Ansible' },
    { path: '/var/log/pods', use: 'the pod logs' },
    named('kubelet-arg root-dir', 'the pod volumes', '/var/lib/kubelet'),
    named('default-local-storage-path', 'the local volumes'),
    ...ofDistribution,
    ...(isServer(node) ? ofServers : []),
  ];
  return directories.filter(({ path }) => isPlainPath(path));
}

const nodeFiles =
  /^(?:resolv-conf|flannel-(?:cni-)?conf|kubelet-path|image-credential-provider-(?:config|bin-dir)|kubelet-arg (?:config|resolv-conf))$/;
const serverFiles =
  /^(?:kube-apiserver-arg )?(?:audit-(?:policy|webhook-config)-file|(?:pod-security-)?admission(?:-control)?-config-file|authentication-config|authorization-config|oidc-ca-file|cloud-provider-config|etcd-s3-endpoint-ca)$/;

/** The service does not start without these, or cannot pull images. */
export function requiredFiles(cluster: Cluster, node: NodeSettings): readonly FileNeed[] {
  const ofRegistries = Object.entries(cluster.registry.configs).flatMap(([host, config]) =>
    (['caFile', 'certFile', 'keyFile'] as const).flatMap((key) => {
      const path = config[key];
      return path === undefined ? [] : [{ path, setting: `${key} of ${host}` }];
    }),
  );
  const ofVariables = settingsOf(cluster, node)
    .filter(([setting]) => nodeFiles.test(setting) || (isServer(node) && serverFiles.test(setting)))
    .map(([setting, path]) => ({ path, setting }));
  const byPath = new Map([...ofRegistries, ...ofVariables].map((file) => [file.path, file]));
  for (const { path } of managedFiles(cluster, { role: isServer(node) ? 'server' : 'agent', variables: {} }))
    byPath.delete(path);
  return [...byPath.values()].filter(({ path }) => isPlainPath(path));
}

/** With a profile, etcd runs as its own user (RKE2 docs: CIS hardening guide). */
export function requiredAccounts(cluster: Cluster, node: NodeSettings): readonly string[] {
  const hasProfile = ['cis', 'etcd'].includes(settingOf(cluster, node, 'profile') ?? '');
  return cluster.distribution === 'rke2' && hasProfile && isServer(node) ? ['etcd'] : [];
}

/** The values that RKE2's CIS profile and the kubelet's `protect-kernel-defaults` insist on, instead of setting them. */
export function requiredKernelParameters(
  cluster: Cluster,
  node: NodeSettings,
): Readonly<Record<string, string>> {
  const isProtected =
    (cluster.distribution === 'rke2' && settingOf(cluster, node, 'profile') === 'cis') ||
    ['protect-kernel-defaults', 'kubelet-arg protect-kernel-defaults'].some(
      (name) => settingOf(cluster, node, name) === 'true',
    );
  return isProtected
    ? {
        'vm.overcommit_memory': '1',
        'vm.panic_on_oom': '0',
        'kernel.panic': '10',
        'kernel.panic_on_oops': '1',
      }
    : {};
}

/** The files in the configuration directory that an install would overwrite. An existing `config.yaml` counts as an installation. */
export function writtenFiles(cluster: Cluster): readonly string[] {
  const { mirrors, configs } = cluster.registry;
  const hasRegistries = Object.keys({ ...mirrors, ...configs }).length > 0;
  const files = managedFiles(cluster, { role: 'agent', variables: {} }).filter(({ setting }) =>
    setting.startsWith('files.'),
  );
  return [
    ...(hasRegistries ? [traitsOf(cluster.distribution).registriesFile] : []),
    ...files.map(({ path }) => path),
  ];
}

export function factsScopeOf(cluster: Cluster, node: NodeSettings): FactsScope {
  const directories = requiredDirectories(cluster, node).flatMap(({ path, fallback }) =>
    [path, fallback ?? []].flat(),
  );
  return {
    dataDirectory: cluster.dataDir,
    paths: [
      ...directories,
      ...writtenFiles(cluster),
      ...requiredFiles(cluster, node).map(({ path }) => path),
    ],
    accounts: requiredAccounts(cluster, node),
    kernelParameters: Object.keys(requiredKernelParameters(cluster, node)),
    packages: cluster.packages ?? [],
  };
}
