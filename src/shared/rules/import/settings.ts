import type { Cluster, Distribution } from '../../model/cluster.ts';
import { distributionSchema } from '../../model/cluster.ts';
import { type Node, type NodeRole, variablesSchema } from '../../model/node.ts';
import { traitsOf } from '../cluster/distributions.ts';
import { parseVersion } from '../cluster/versions.ts';
import { normalizeAddress, parseNetworks } from '../hosts/addresses.ts';
import {
  isDnsSubdomain,
  labelKeyProblem,
  labelValueProblem,
  parseTaint,
  plainNameProblem,
} from '../hosts/names.ts';
import { dataDirProblem } from '../site/data-dir.ts';
import { isSecretName, variableKeyProblem } from '../site/protected-variables.ts';
import { maskSetting } from '../text/mask-settings.ts';
import {
  entriesOf,
  isRecord,
  listOf,
  parseData,
  splitAssignment,
  splitWords,
  textOf,
  UNRESOLVED,
} from './source.ts';
import type { VariableReader } from './variables.ts';

export type NodeSettings = Pick<Node, 'labels' | 'taints' | 'variables'>;

type TextSetting =
  | 'apiAddress'
  | 'cni'
  | 'dataDir'
  | 'clusterCidr'
  | 'serviceCidr'
  | 'clusterDns'
  | 'clusterDomain';
export type ClusterSettings = { [Key in TextSetting]?: NonNullable<Cluster[Key]> } & { tlsSans?: string[] };

export interface HostSettings {
  readonly node: NodeSettings;
  readonly nodeIp: string | null;
  readonly externalIp: string | null;
  readonly cluster: ClusterSettings & { readonly name?: string; readonly version?: string };
}

const isAddress = (text: string) => normalizeAddress(text) !== null;
const isNameOrAddress = (text: string) => isAddress(text) || (isDnsSubdomain(text) && !/^[\d.]+$/.test(text));
const isNetworks = (text: string) => parseNetworks(text) !== null;
const isDataDir = (text: string) => /^(?:\/\w[\w.-]*)+$/.test(text) && dataDirProblem(text) === null;

export function distributionOf(version: string): Distribution | null {
  return distributionSchema.options.find((one) => parseVersion(one, version) !== null) ?? null;
}

/** Setting, its check, its key in the configuration file, and its names in k3s-ansible, rke2-ansible, kubespray, techno-tim and Muster. */
const clusterSettings: readonly (readonly [string, (text: string) => boolean, string, ...string[]])[] = [
  ['name', (text) => plainNameProblem(text) === null, '', 'cluster_name', 'cluster_context'],
  [
    'version',
    (text) => distributionOf(text) !== null,
    '',
    'k3s_version',
    'k3s_release_version',
    'rke2_install_version',
    'rke2_version',
    'cluster_version',
  ],
  [
    'apiAddress',
    isNameOrAddress,
    '',
    'api_endpoint',
    'apiserver_endpoint',
    'rke2_kubernetes_api_server_host',
    'rke2_api_ip',
    'kube_vip_address',
    'cluster_registration_address',
  ],
  [
    'cni',
    (text) => traitsOf('rke2').cnis.some((cni) => cni === text),
    'cni',
    'rke2_cni',
    'kube_network_plugin',
  ],
  ['dataDir', isDataDir, 'data-dir', 'k3s_server_location', 'cluster_data_dir'],
  ['clusterCidr', isNetworks, 'cluster-cidr', 'cluster_cidr', 'kube_pods_subnet'],
  ['serviceCidr', isNetworks, 'service-cidr', 'service_cidr', 'kube_service_addresses'],
  ['clusterDns', (text) => text.split(',').every(isAddress), 'cluster-dns'],
  ['clusterDomain', isDnsSubdomain, 'cluster-domain'],
];

/** The variables that hold a configuration file or its flags, from the lowest precedence to the highest. */
const commonConfig = ['cluster_config', 'cluster_rke2_config', 'rke2_config', 'group_rke2_config'];
const configVariables: Readonly<Record<NodeRole, readonly string[]>> = {
  server: [
    ...commonConfig,
    'cluster_server_config',
    'server_config_yaml',
    'host_rke2_config',
    'node_config',
    'extra_server_args',
  ],
  agent: [...commonConfig, 'agent_config_yaml', 'host_rke2_config', 'node_config', 'extra_agent_args'],
};

type Config = Map<string, unknown>;

/** Maps the variables of a host to Muster's settings. Every value that is dropped is reported to the reader. */
export function readSettings(reader: VariableReader, role: NodeRole | null): HostSettings {
  const config = readConfig(reader, role);
  const take = (key: string, isValid: (text: string) => boolean) => {
    const values = listOf(config.get(key)).map(textOf);
    config.delete(key);
    const valid = values.filter((text) => !text.includes(UNRESOLVED) && isValid(text));
    if (valid.length < values.length) reader.reject(key);
    return valid;
  };
  const append = (key: string, more: readonly unknown[]) =>
    config.set(key, [...listOf(config.get(key)), ...more]);
  const cluster = clusterSettings.flatMap(([setting, isValid, key, ...names]) => {
    const fromVariable = reader.text(names, isValid);
    const [value = fromVariable, second] = take(key, isValid);
    if (second !== undefined) reader.reject(key);
    return value === null ? [] : [[setting, value] as const];
  });
  const labels = reader.value('node_labels', 'k8s_node_label');
  append(
    'node-label',
    isRecord(labels) ? entriesOf(labels).map(([key, value]) => `${key}=${textOf(value)}`) : listOf(labels),
  );
  append('node-taint', listOf(reader.value('node_taints')));
  append('tls-san', listOf(reader.value('supplementary_addresses_in_ssl_keys', 'rke2_additional_sans')));
  const tlsSans = take('tls-san', (text) => isNameOrAddress(text.replace(/^\*\./, '')));
  const ip = reader.text(['ip', 'node_ip', 'k3s_node_ip'], isAddress);
  const [nodeIp = ip] = take('node-ip', isAddress);
  const [externalIp = null] = take('node-external-ip', isAddress);
  const node = {
    labels: Object.fromEntries(
      take('node-label', isLabel)
        .map(splitAssignment)
        .map(([key, value = '']) => [key, value]),
    ),
    taints: take('node-taint', (text) => typeof parseTaint(text) !== 'string')
      .map(parseTaint)
      .filter((taint) => typeof taint !== 'string'),
    variables: safeVariables(config, reader),
  };
  return {
    node,
    nodeIp,
    externalIp,
    cluster: { ...Object.fromEntries(cluster), ...(tlsSans.length > 0 && { tlsSans }) },
  };
}

function isLabel(text: string): boolean {
  const [key, value = ''] = splitAssignment(text);
  return labelKeyProblem(key) === null && labelValueProblem(value) === null;
}

function safeVariables(config: Config, reader: VariableReader): Node['variables'] {
  const safe = [...config].filter(([key, value]) => {
    const json = JSON.stringify(value);
    const hasSecret = JSON.stringify(maskSetting(key, value)) !== json;
    const isSafe =
      variableKeyProblem(key) === null && !isSecretName(key) && !hasSecret && !json.includes(UNRESOLVED);
    if (!isSafe) reader.reject(key);
    return isSafe;
  });
  return variablesSchema.parse(Object.fromEntries(safe));
}

function readConfig(reader: VariableReader, role: NodeRole | null): Config {
  const config: Config = new Map();
  if (role === null) return config;
  const iface = reader.text(['flannel_iface']);
  if (iface !== null) config.set('flannel-iface', iface);
  for (const name of configVariables[role]) {
    const value = reader.value(name);
    const entries = configEntries(name, value, () => reader.reject(name));
    for (const [key, item] of entries) {
      const next = key === 'write-kubeconfig-mode' ? modeText(item) : item;
      const differs = config.has(key) && flagText(config.get(key)) !== flagText(next);
      if (name.endsWith('_args') && differs) reader.override(key);
      config.set(key, next);
    }
  }
  return config;
}

/** A flag has no types, so only its text can be compared. */
function flagText(value: unknown): string {
  return listOf(value).map(textOf).join();
}

/** YAML 1.1 reads `0644` as the number 420. Unlike 644 or 600, none of these numbers is a plausible mode when read as text. */
function modeText(mode: unknown): unknown {
  const usual = [0o400, 0o440, 0o444, 0o600, 0o640, 0o644, 0o660, 0o664, 0o666];
  return typeof mode === 'number' && usual.includes(mode) ? `0${mode.toString(8)}` : mode;
}

function configEntries(
  name: string,
  value: unknown,
  reject: () => void,
): Iterable<readonly [string, unknown]> {
  if (value === undefined) return [];
  if (name.endsWith('_args') && typeof value === 'string') return parseFlags(value, reject);
  // A marker at the start of a YAML value would be read as a map.
  const data =
    typeof value === 'string' && !value.includes(UNRESOLVED)
      ? parseData({ name, text: value }, reject)
      : value;
  if (!isRecord(data)) reject();
  return entriesOf(data);
}

/** Reads `--a=1 --b 2 --c` as configuration keys. A repeated flag becomes a list. */
function parseFlags(text: string, reject: () => void): Config {
  const flags = new Map<string, unknown[]>();
  const words = [...(splitWords(text) ?? [UNRESOLVED])];
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const [flag, assigned] = splitAssignment(word);
    if (!/^--[a-z][a-z0-9-]*$/.test(flag)) {
      reject();
      continue;
    }
    const value = assigned ?? (words[0]?.startsWith('--') === false ? words.shift() : 'true');
    flags.set(flag.slice(2), [
      ...(flags.get(flag.slice(2)) ?? []),
      /^(?:true|false)$/.test(value ?? '') ? value === 'true' : value,
    ]);
  }
  return new Map([...flags].map(([key, values]) => [key, values.length === 1 ? values[0] : values]));
}
