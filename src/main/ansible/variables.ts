import type { Cluster, RegistrySettings } from '../../shared/model/cluster.ts';
import { MusterError } from '../../shared/model/error.ts';
import type { Node, Variables } from '../../shared/model/node.ts';
import { imageKey, isAgentKey, replaceableImages } from '../../shared/rules/cluster/distributions.ts';
import { type Labelled, taintText } from '../../shared/rules/cluster/labels.ts';
import { variableKeyProblem } from '../../shared/rules/site/protected-variables.ts';
import { withoutReferences } from '../../shared/rules/site/secret-references.ts';
import { mapValues, omitUndefined } from '../platform/records.ts';

export type JsonValue = Variables[string];

/** RKE2 or K3s configuration keys, or playbook variables. */
export type Settings = Readonly<Record<string, JsonValue>>;

export interface ClusterVariablesRequest {
  readonly cluster: Cluster;
  readonly siteName?: string | undefined;
  /** Removed nodes are ignored. */
  readonly nodes: readonly Node[];
  readonly bundleDirectory: string;
  /** If absent, the playbooks use all archives in the bundle directory. */
  readonly imageArchives?: readonly string[];
}

/**
 * Variables for all hosts, as named in `playbooks/roles/cluster/meta/argument_specs.yml`. None is secret.
 * @throws MusterError `bad-input` if a variable overrides a key that Muster sets, or there is no join address.
 */
export function buildClusterVariables(request: ClusterVariablesRequest): Settings {
  const { cluster, imageArchives } = request;
  const nodes = request.nodes.filter((node) => node.status !== 'removed');
  const { common, servers } = buildClusterConfig(cluster, nodes);
  return {
    ...buildBaseVariables(request),
    cluster_registration_address: registrationAddress(cluster, nodes),
    cluster_config: common,
    cluster_server_config: servers,
    cluster_hosts: nodes.map(({ hostname, internalIp }) => ({ name: hostname, address: internalIp })),
    ...(imageArchives !== undefined && { bundle_images: [...imageArchives] }),
  };
}

/**
 * The cluster's configuration keys: those for all nodes, and those for servers only.
 * @throws MusterError `bad-input` as {@link buildClusterVariables}.
 */
export function buildClusterConfig(
  cluster: Cluster,
  nodes: readonly Node[],
): { readonly common: Settings; readonly servers: Settings } {
  const custom = {
    ...imageSettings(cluster),
    ...checkVariables(`cluster ${cluster.name}`, cluster.variables),
  };
  return {
    common: pick(custom, (key) => isAgentKey(key)),
    servers: {
      ...networkSettings(cluster),
      'tls-san': certificateNames(cluster, nodes),
      ...(cluster.registry.systemDefault !== null && {
        'system-default-registry': cluster.registry.systemDefault,
      }),
      ...pick(custom, (key) => !isAgentKey(key)),
    },
  };
}

/**
 * The variables that every playbook needs. Rollbacks get only these, because the cluster may no longer have an initial server to
 * join.
 */
export function buildBaseVariables({
  cluster,
  siteName,
  bundleDirectory,
}: Pick<ClusterVariablesRequest, 'cluster' | 'siteName' | 'bundleDirectory'>): Settings {
  return {
    cluster_name: cluster.name,
    ...(siteName !== undefined && { cluster_site: siteName }),
    cluster_distribution: cluster.distribution,
    cluster_version: cluster.version,
    cluster_data_dir: cluster.dataDir,
    bundle_dir: bundleDirectory,
  };
}

/**
 * The join address: the cluster's API address, or else the initial server's internal IP.
 * @throws MusterError `bad-input` if there is neither.
 */
export function registrationAddress(cluster: Cluster, nodes: readonly Node[]): string {
  const initial = nodes.find((node) => node.role === 'server' && node.isInitial);
  const address = cluster.apiAddress ?? initial?.internalIp;
  if (address === undefined) {
    throw new MusterError('bad-input', `Cluster ${cluster.name} has no join address.`, {
      fix: "Set the cluster's API address, or mark one server as the initial server.",
    });
  }
  return address;
}

/** The API certificate names every server, so that clients can switch to another when one is lost. */
function certificateNames(cluster: Cluster, nodes: readonly Node[]): string[] {
  const servers = nodes.filter((node) => node.role === 'server');
  const ofServers = servers.flatMap(({ internalIp, externalIp, hostname }) =>
    externalIp === null ? [internalIp, hostname] : [internalIp, externalIp, hostname],
  );
  return [...new Set([registrationAddress(cluster, nodes), ...cluster.tlsSans, ...ofServers])];
}

/** These must be the same on all servers. K3s has no `cni` key; using another CNI means disabling flannel. */
function networkSettings(cluster: Cluster): Settings {
  const ranges = {
    'cluster-cidr': cluster.clusterCidr,
    'service-cidr': cluster.serviceCidr,
    'cluster-dns': cluster.clusterDns,
    'cluster-domain': cluster.clusterDomain,
  };
  if (cluster.distribution === 'rke2') return { cni: cluster.cni, ...ranges };
  if (cluster.cni === 'flannel') return ranges;
  return { ...ranges, 'flannel-backend': 'none', 'disable-network-policy': true };
}

function pick(settings: Settings, predicate: (key: string) => boolean): Record<string, JsonValue> {
  return Object.fromEntries(Object.entries(settings).filter(([key]) => predicate(key)));
}

/** @throws MusterError `bad-input` for an image that cannot be overridden. */
export function imageSettings(cluster: Pick<Cluster, 'name' | 'distribution' | 'imageOverrides'>): Settings {
  const entries = Object.entries(cluster.imageOverrides).map(([name, image]) => {
    const key = imageKey(cluster.distribution, name);
    if (key === null) {
      throw new MusterError(
        'bad-input',
        `Cluster ${cluster.name} overrides the image "${name}", which ${cluster.distribution} does not support.`,
        { fix: `Override only these images: ${replaceableImages[cluster.distribution].join(', ')}.` },
      );
    }
    return [key, image] as const;
  });
  return Object.fromEntries(entries);
}

/**
 * Returns the user's variables for `config.yaml`, if none overrides a key that Muster sets. The site file check has the same rule,
 * but saved rows may predate it. Variables with secrets go to a file of their own (`managed-files.ts`).
 * @throws MusterError `bad-input`.
 */
export function checkVariables(of: string, variables: Settings): Settings {
  for (const key of Object.keys(variables)) {
    const problem = variableKeyProblem(key);
    if (problem === null) continue;
    throw new MusterError(
      'bad-input',
      `Cannot set the variable ${JSON.stringify(key)} for ${of}: ${problem}.`,
      {
        fix: 'Fix the site file. Variables are keys of the RKE2 or K3s configuration file, such as "kubelet-arg".',
      },
    );
  }
  return withoutReferences(variables);
}

export function buildLabelConfig({ labels, taints }: Labelled): Settings {
  const pairs = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
  return {
    ...(pairs.length > 0 && { 'node-label': pairs.toSorted() }),
    ...(taints.length > 0 && { 'node-taint': taints.map(taintText).toSorted() }),
  };
}

export function buildNodeConfig(node: Node): Settings {
  return {
    'node-name': node.hostname,
    'node-ip': node.internalIp,
    ...(node.externalIp !== null && { 'node-external-ip': node.externalIp }),
    ...buildLabelConfig(node),
    ...checkVariables(`node ${node.hostname}`, node.variables),
  };
}

/**
 * The content of `registries.yaml` (RKE2 and K3s docs, private registry configuration), or an empty object. It contains passwords,
 * so treat it as a secret.
 */
export function buildRegistries(
  registry: RegistrySettings,
  passwords: Readonly<Record<string, string>> = {},
): Settings {
  const mirrors = mapValues(registry.mirrors, ({ endpoints, rewrite }) => ({
    endpoint: [...endpoints],
    ...(rewrite !== undefined && { rewrite }),
  }));
  const hosts = new Set([...Object.keys(registry.configs), ...Object.keys(passwords)]);
  const configs: Record<string, JsonValue> = {};
  for (const host of hosts) {
    const { username, caFile, certFile, keyFile, insecureSkipVerify } = registry.configs[host] ?? {};
    const auth = omitUndefined({ username, password: passwords[host] });
    const tls = omitUndefined({
      ca_file: caFile,
      cert_file: certFile,
      key_file: keyFile,
      insecure_skip_verify: insecureSkipVerify,
    });
    configs[host] = { ...(hasKeys(auth) && { auth }), ...(hasKeys(tls) && { tls }) };
  }
  return { ...(hasKeys(mirrors) && { mirrors }), ...(hasKeys(configs) && { configs }) };
}

function hasKeys(value: object): boolean {
  return Object.keys(value).length > 0;
}
