import { z } from 'zod';
import { type Cluster, cniSchema, type Distribution, type RegistrySettings } from '../../model/cluster.ts';
import { type Node, type NodeRole, taintSchema, type Variables } from '../../model/node.ts';
import { dnsAddressIn, isAgentKey, networkDefaults, traitsOf } from '../cluster/distributions.ts';
import type { Labelled } from '../cluster/labels.ts';
import { isSecretName, variableKeyProblem } from '../site/protected-variables.ts';
import { hasReference } from '../site/secret-references.ts';
import { maskSetting } from '../text/mask-settings.ts';
import { isSameValue, joinAddressOf, valuesOf } from './node-settings.ts';

/** A node of a running cluster, with its live labels and taints. */
export interface FoundNode extends Labelled {
  readonly name: string;
  readonly internalIp: string;
  /** The addresses that the service and its etcd member use. A cloud controller may report another as `internalIp`. */
  readonly serviceAddresses: readonly string[];
  readonly version: string;
  readonly isReady: boolean;
  /** The effective settings: from its host if that was read, otherwise as the node reports them. */
  readonly settings: Variables;
}

export type DiscoveredSettings = Pick<
  Cluster,
  | 'version'
  | 'apiAddress'
  | 'cni'
  | 'dataDir'
  | 'clusterCidr'
  | 'serviceCidr'
  | 'clusterDns'
  | 'clusterDomain'
  | 'tlsSans'
  | 'variables'
> & { readonly systemDefault: string | null };

export type DiscoveredNode = Pick<
  Node,
  'hostname' | 'internalIp' | 'externalIp' | 'isInitial' | 'labels' | 'taints' | 'variables'
> & { readonly role: NodeRole };

/** Releases before 1.34 also set `master`, and a server without the control plane has only `etcd`. */
export function roleOf({ labels }: Pick<Labelled, 'labels'>): NodeRole {
  const has = (role: string) => Object.hasOwn(labels, `node-role.kubernetes.io/${role}`);
  return ['control-plane', 'master', 'etcd'].some(has) ? 'server' : 'agent';
}

/** Whether a setting can be saved as a variable: Muster does not derive it, and it cannot contain a secret. */
export function isPlainVariable(key: string, value: unknown): boolean {
  return (
    variableKeyProblem(key) === null &&
    !isSecretName(key) &&
    !hasReference(value) &&
    !valuesOf(value).some((text) => text.includes('********')) &&
    isSameValue(maskSetting(key, value), value)
  );
}

/** The value that most of them have. */
function mostCommon<T>(values: readonly T[]): T | undefined {
  const groups = [...Map.groupBy(values, (value) => value).values()];
  return groups.toSorted((one, other) => other.length - one.length)[0]?.[0];
}

/** The first value of a setting. A dual-stack cluster has two, separated by a comma. */
function firstOf(value: unknown): string | undefined {
  return valuesOf(value)[0]?.split(',')[0];
}

/**
 * Describes a running cluster in the terms of a site file. The result does not depend on the order of the nodes, and contains no
 * secret. Pure. `check-adoption.ts` reports what it cannot express.
 */
export function discoverCluster(
  distribution: Distribution,
  found: readonly FoundNode[],
): { readonly settings: DiscoveredSettings; readonly nodes: readonly DiscoveredNode[] } {
  const nodes = found.toSorted((one, other) => (one.name < other.name ? -1 : 1));
  const servers = nodes.filter((node) => roleOf(node) === 'server');
  const { cni, impliedKeys } = podNetworkOf(distribution, servers);
  const variablesOf = ({ settings }: FoundNode) =>
    Object.entries(settings).filter(
      ([key, value]) => isPlainVariable(key, value) && !impliedKeys.includes(key),
    );
  const variables = Object.fromEntries(
    servers
      .flatMap(variablesOf)
      .filter(([key, value]) =>
        (isAgentKey(key) ? nodes : servers).every(({ settings }) => isSameValue(settings[key], value)),
      ),
  );
  const initial = initialServerOf(servers, nodes);
  return {
    settings: { ...clusterSettings(distribution, servers), ...addressesOf(servers, nodes), cni, variables },
    nodes: nodes.map((node) => {
      const role = roleOf(node);
      const isInherited = (key: string) =>
        Object.hasOwn(variables, key) && (role === 'server' || isAgentKey(key));
      return {
        hostname: node.name,
        internalIp: node.internalIp,
        externalIp: firstOf(node.settings['node-external-ip']) ?? null,
        role,
        isInitial: node === initial,
        ...configuredLabels(node),
        variables: Object.fromEntries(variablesOf(node).filter(([key]) => !isInherited(key))),
      };
    }),
  };
}

function clusterSettings(distribution: Distribution, servers: readonly FoundNode[]) {
  const setting = (key: string) => mostCommon(servers.map(({ settings }) => firstOf(settings[key])));
  const serviceCidr = setting('service-cidr') ?? networkDefaults.serviceCidr;
  return {
    version: mostCommon(servers.map(({ version }) => version)) ?? '',
    dataDir: setting('data-dir') ?? traitsOf(distribution).defaultDataDir,
    clusterCidr: setting('cluster-cidr') ?? networkDefaults.clusterCidr,
    serviceCidr,
    clusterDns: setting('cluster-dns') ?? dnsAddressIn(serviceCidr),
    clusterDomain: setting('cluster-domain') ?? networkDefaults.clusterDomain,
    systemDefault: setting('system-default-registry') ?? null,
  };
}

/** With `cni: none`, Muster sets two keys of K3s. They are not variables then. */
function podNetworkOf(
  distribution: Distribution,
  servers: readonly FoundNode[],
): { cni: Cluster['cni']; impliedKeys: readonly string[] } {
  const { defaultCni } = traitsOf(distribution);
  if (distribution === 'rke2') {
    const named = mostCommon(servers.map(({ settings }) => valuesOf(settings.cni).join().split(',').at(-1)));
    return { cni: cniSchema.safeParse(named).data ?? defaultCni, impliedKeys: [] };
  }
  const isOff = servers.every(
    ({ settings }) => settings['flannel-backend'] === 'none' && settings['disable-network-policy'] === true,
  );
  return isOff
    ? { cni: 'none', impliedKeys: ['flannel-backend', 'disable-network-policy'] }
    : { cni: defaultCni, impliedKeys: [] };
}

export function namesOf({ name, internalIp, settings }: FoundNode): readonly string[] {
  return [name, internalIp, ...valuesOf(settings['node-external-ip'])];
}

export function tlsNamesOf(settings: Readonly<Variables>): readonly string[] {
  return valuesOf(settings['tls-san']).flatMap((names) => names.split(','));
}

/** A join address that belongs to no server is a VIP, a load balancer or a DNS name. */
function addressesOf(servers: readonly FoundNode[], nodes: readonly FoundNode[]) {
  const own = new Set(servers.flatMap(namesOf));
  const joined = nodes.flatMap(({ settings }) => joinAddressOf(settings) ?? []);
  const listed = new Set(servers.flatMap(({ settings }) => tlsNamesOf(settings)));
  // Otherwise it is the address of a server that has left, which no certificate needs.
  const apiAddress = mostCommon(joined.filter((name) => !own.has(name) && listed.has(name))) ?? null;
  return { apiAddress, tlsSans: [...listed].filter((name) => name !== apiAddress && !own.has(name)) };
}

/** The server that joined no other. If it has left, the one that most nodes join through. */
function initialServerOf(servers: readonly FoundNode[], nodes: readonly FoundNode[]): FoundNode | undefined {
  const rank = (server: FoundNode) =>
    (joinAddressOf(server.settings) === null ? nodes.length : 0) +
    nodes.filter(({ settings }) => namesOf(server).includes(joinAddressOf(settings) ?? '')).length;
  return servers.toSorted((one, other) => rank(other) - rank(one))[0];
}

/** Those that the configuration sets, with their live values. A taint that was removed by hand must not come back. */
function configuredLabels({ settings, labels, taints }: FoundNode): Pick<Node, 'labels' | 'taints'> {
  const keysOf = (setting: string) =>
    valuesOf(settings[setting]).flatMap((texts) => texts.split(',').map((text) => text.split(/[=:]/)[0]));
  const [labelKeys, taintKeys] = [keysOf('node-label'), keysOf('node-taint')];
  return {
    labels: Object.fromEntries(Object.entries(labels).filter(([key]) => labelKeys.includes(key))),
    taints: taints.flatMap(
      (taint) => (taintKeys.includes(taint.key) && taintSchema.safeParse(taint).data) || [],
    ),
  };
}

const registriesFileSchema = z.strictObject({
  mirrors: z
    .record(
      z.string(),
      z
        .strictObject({
          endpoint: z.array(z.string()).default([]),
          rewrite: z.record(z.string(), z.string()).optional(),
        })
        .nullable(),
    )
    .default({}),
  configs: z
    .record(
      z.string(),
      z.strictObject({
        auth: z.strictObject({ username: z.string(), password: z.string() }).optional(),
        tls: z
          .strictObject({
            ca_file: z.string().optional(),
            cert_file: z.string().optional(),
            key_file: z.string().optional(),
            insecure_skip_verify: z.boolean().optional(),
          })
          .optional(),
      }),
    )
    .default({}),
});

export interface DiscoveredRegistries extends Omit<RegistrySettings, 'systemDefault'> {
  /** By registry. */
  readonly passwords: Readonly<Record<string, string>>;
}

/** The content of `registries.yaml` in the terms of a site file. Null if a site file cannot express it. */
export function discoverRegistries(file: Variables): DiscoveredRegistries | null {
  const { data } = registriesFileSchema.safeParse(file);
  if (data === undefined) return null;
  const mirrors = Object.entries(data.mirrors).map(([name, mirror]) => [
    name,
    { endpoints: mirror?.endpoint ?? [], ...(mirror?.rewrite !== undefined && { rewrite: mirror.rewrite }) },
  ]);
  if (!isSameValue(maskSetting('mirrors', data.mirrors), data.mirrors)) return null;
  const configs = Object.entries(data.configs).map(([name, { auth, tls = {} }]) => {
    const config = {
      username: auth?.username,
      caFile: tls.ca_file,
      certFile: tls.cert_file,
      keyFile: tls.key_file,
      insecureSkipVerify: tls.insecure_skip_verify,
    };
    return [name, Object.fromEntries(Object.entries(config).filter(([, value]) => value !== undefined))];
  });
  const passwords = Object.entries(data.configs).flatMap(([name, { auth }]) =>
    auth === undefined ? [] : [[name, auth.password]],
  );
  return {
    mirrors: Object.fromEntries(mirrors),
    configs: Object.fromEntries(configs),
    passwords: Object.fromEntries(passwords),
  };
}
