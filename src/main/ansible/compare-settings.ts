import { parse } from 'yaml';
import type { Cluster } from '../../shared/model/cluster.ts';
import type { Node } from '../../shared/model/node.ts';
import { imageKey, traitsOf } from '../../shared/rules/cluster/distributions.ts';
import { NOT_SET, type SettingDifference } from '../../shared/rules/preflight/installed.ts';
import { protectedVariables } from '../../shared/rules/site/protected-variables.ts';
import { HIDDEN, maskSetting, maskText } from '../../shared/rules/text/mask-settings.ts';
import type { CompareSettings, DesiredSettings, InstalledNode } from '../ports/installed-settings.ts';
import type { JsonValue, Settings } from './variables.ts';
import { buildClusterConfig, buildNodeConfig, buildRegistries } from './variables.ts';

/** First line of each configuration file that the playbooks write (`private_file`). */
const HEADER = '# Written by Muster.';

/** Keys that are compared separately, or depend on how the node joined. */
const specialKeys: ReadonlySet<string> = new Set([
  'tls-san',
  'node-label',
  'node-taint',
  'server',
  'cluster-init',
]);

interface Files {
  /** `config.yaml`, which may have been edited by hand. */
  readonly main: Settings;
  /** Later files take precedence (RKE2 docs, configuration file). */
  readonly dropIns: readonly Settings[];
  readonly registries: Settings;
  /** Whether Muster wrote `registries.yaml`. If not, extra entries are ignored. */
  readonly ownsRegistries: boolean;
}

/**
 * Compares an installed node's configuration with the site file. Settings that change whenever a server joins or leaves, such as
 * certificate names, are ignored. So are extra keys in drop-in files, which Muster never touches.
 */
export const compareSettings: CompareSettings = (installed, desired) => {
  const files = readFiles(installed.configuration, desired.cluster);
  if (typeof files === 'string') {
    return [{ setting: 'configuration', actual: files, desired: '', kind: 'unreadable' }];
  }
  return [
    ...compareConfig(files, installed.node, desired),
    ...compareTlsNames(files, installed.node, desired),
    ...compareApiAddress(files, installed.node, desired),
    ...compareRegistries(files, installed, desired),
    ...compareLabels(files, installed),
    ...compareTaints(files, installed),
  ];
};

/** @returns the files, or why they cannot be read. The YAML error is not used, because it quotes the file and its secrets. */
function readFiles(text: string, { distribution }: Cluster): Files | string {
  const { configFile, registriesFile } = traitsOf(distribution);
  const texts = new Map<string, string>();
  for (const line of text.split('\n')) {
    const [, path, content] = /^(\/.*?\.ya?ml):(.*)$/s.exec(line) ?? [];
    if (path !== undefined) texts.set(path, `${texts.get(path) ?? ''}${content}\n`);
  }
  const parsed = new Map<string, Settings>();
  for (const [path, content] of texts) {
    const settings = parseSettings(content);
    if (settings === null) return `${path} is not valid YAML`;
    parsed.set(path, settings);
  }
  if (!parsed.has(configFile)) return `${configFile} is missing`;
  const paths = [...parsed.keys()].filter((path) => path.startsWith(`${configFile}.d/`)).toSorted();
  return {
    main: parsed.get(configFile) ?? {},
    dropIns: paths.map((path) => parsed.get(path) ?? {}),
    registries: parsed.get(registriesFile) ?? {},
    ownsRegistries: texts.get(registriesFile)?.startsWith(HEADER) ?? false,
  };
}

function parseSettings(text: string): Settings | null {
  try {
    // Checking for duplicate keys takes quadratic time, and the host chooses the text.
    const value: unknown = parse(text, { logLevel: 'error', uniqueKeys: false });
    return value === null || value === undefined ? {} : asSettings(value);
  } catch {
    return null;
  }
}

function asSettings(value: unknown): Settings | null {
  // YAML without custom tags contains only JSON values.
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Settings) : null;
}

function compareConfig(files: Files, node: Node, desired: DesiredSettings): readonly SettingDifference[] {
  const expected = configOf(node, desired);
  const keys = Object.keys(expected).filter((key) => !specialKeys.has(key));
  const extra = Object.keys(files.main).filter((key) => !(key in expected) && !specialKeys.has(key));
  return [...keys, ...extra].flatMap((key) => {
    const override = files.dropIns.findLast((dropIn) => key in dropIn);
    const actual = (override ?? files.main)[key];
    if (sameValue(actual, expected[key])) return [];
    const found = actual === undefined ? undefined : maskSetting(key, actual);
    const kind = kindOf(key, files, expected);
    return [differenceOf(settingName(key, desired.cluster), { actual: found, desired: expected[key], kind })];
  });
}

function kindOf(key: string, { main }: Files, expected: Settings): SettingDifference['kind'] {
  if (!(key in expected)) return 'extra';
  return sameValue(main[key], expected[key]) ? 'overridden' : 'file';
}

/** The keys of `config.yaml` that follow from the site file, as the playbooks merge them. */
function configOf(node: Node, { cluster, nodes }: DesiredSettings): Settings {
  const { common, servers } = buildClusterConfig(cluster, nodes);
  const own = node.role === 'server' ? servers : {};
  return { 'data-dir': cluster.dataDir, ...common, ...own, ...buildNodeConfig(node) };
}

/** Ignores list order, and treats a value like a list of one, and 9 like "9". */
function sameValue(one: JsonValue | undefined, other: JsonValue | undefined): boolean {
  return JSON.stringify(listOf(one).toSorted()) === JSON.stringify(listOf(other).toSorted());
}

function listOf(value: unknown): readonly string[] {
  if (value === undefined || value === null) return [];
  return (Array.isArray(value) ? value : [value]).map((item) =>
    typeof item === 'object' ? JSON.stringify(item) : String(item),
  );
}

/** If both texts are equal, the difference is in a masked part. */
function differenceOf(
  setting: string,
  { actual, desired, kind }: Compared & Pick<SettingDifference, 'kind'>,
): SettingDifference {
  const texts = { actual: formatValues(listOf(actual)), desired: formatValues(listOf(desired)) };
  const isMasked = kind !== 'secret' && texts.actual === texts.desired;
  return { setting, ...texts, kind: isMasked ? 'masked' : kind };
}

interface Compared {
  readonly actual: unknown;
  readonly desired: JsonValue | undefined;
}

function formatValues(values: readonly string[]): string {
  return values.length === 0 ? NOT_SET : values.map((value) => maskText(value)).join(', ');
}

/** The key's name in the site file. */
function settingName(key: string, { distribution }: Cluster): string {
  if (key === 'flannel-backend' || key === 'disable-network-policy') return `cni (${key})`;
  const own = Object.hasOwn(protectedVariables, key) ? protectedVariables[key] : undefined;
  if (own !== undefined) return /^[\w.]+$/.test(own) ? own : key;
  return imageKey(distribution, key) === key ? `imageOverrides.${key}` : `variables.${key}`;
}

/** Compares only the names from the site file; the servers' own names change whenever one joins. */
function compareTlsNames(files: Files, node: Node, desired: DesiredSettings): readonly SettingDifference[] {
  if (node.role !== 'server') return [];
  const expected = desired.cluster.tlsSans;
  const present = tlsNames(files);
  const former = desired
    .earlier()
    .flatMap((settings) => listOf(parseSettings(`names: ${settings['cluster.tlsSans']}`)?.names));
  const removed = [...new Set(former)].filter((name) => isLeftOver(name, files, node, desired));
  const actual = [...expected.filter((name) => present.has(name)), ...removed];
  if (removed.length === 0 && actual.length === expected.length) return [];
  return [
    { setting: 'tlsSans', actual: formatValues(actual), desired: formatValues(expected), kind: 'file' },
  ];
}

/** Nodes join through this address, and servers have it in their certificate. Without one, nodes join through any server. */
function compareApiAddress(files: Files, node: Node, desired: DesiredSettings): readonly SettingDifference[] {
  const { apiAddress } = desired.cluster;
  const actual =
    node.role === 'server' ? addressOnServer(files, node, desired) : addressOnAgent(files, desired);
  if (actual === apiAddress) return [];
  return [differenceOf('apiAddress', { actual, desired: apiAddress, kind: 'file' })];
}

function addressOnServer(files: Files, node: Node, desired: DesiredSettings): string | null {
  const joined = joinAddress(files);
  if (joined !== null && !serverAddresses(desired).has(joined)) return joined;
  const former = desired
    .earlier()
    .flatMap((settings) => settings['cluster.apiAddress'] ?? [])
    .find((name) => isLeftOver(name, files, node, desired));
  const { apiAddress } = desired.cluster;
  return former ?? (apiAddress !== null && tlsNames(files).has(apiAddress) ? apiAddress : null);
}

function addressOnAgent(files: Files, desired: DesiredSettings): string | null {
  const joined = joinAddress(files);
  const isAnyServer = joined !== null && serverAddresses(desired).has(joined);
  return desired.cluster.apiAddress === null && isAnyServer ? null : joined;
}

/** Does not use a URL parser, which would normalize the spelling. */
function joinAddress({ main }: Files): string | null {
  return /^https:\/\/\[?(.+?)\]?:\d+$/.exec(listOf(main.server).join())?.[1] ?? null;
}

function tlsNames({ main, dropIns }: Files): ReadonlySet<string> {
  const settings = [main, ...dropIns];
  return new Set(settings.flatMap((each) => [...listOf(each['tls-san']), ...listOf(each['tls-san+'])]));
}

/** Whether a name is in a server's certificate but no longer in the site file. */
function isLeftOver(name: string, files: Files, node: Node, desired: DesiredSettings): boolean {
  return tlsNames(files).has(name) && !listOf(configOf(node, desired)['tls-san']).includes(name);
}

/** Addresses and names of all servers, those that have left the site file included. */
function serverAddresses({ nodes, earlier }: DesiredSettings): ReadonlySet<string> {
  const present = nodes.flatMap(({ internalIp, externalIp, hostname }) =>
    [internalIp, externalIp ?? [], hostname].flat(),
  );
  const former = earlier().flatMap((settings) =>
    Object.entries(settings).flatMap(([name, value]) =>
      /^nodes\..*\.(internal|external)Ip$/.test(name) ? [value] : [],
    ),
  );
  return new Set([...present, ...former]);
}

function compareRegistries(
  { registries, ownsRegistries }: Files,
  { registryPasswords }: InstalledNode,
  desired: DesiredSettings,
): readonly SettingDifference[] {
  const expected = flatten(buildRegistries(desired.cluster.registry, registryPasswords));
  const present = flatten(registries);
  // A password that this laptop does not have is ignored.
  const removed = [...present.keys()].filter(
    (name) => ownsRegistries && !expected.has(name) && !isRegistrySecret(name),
  );
  return [...expected.keys(), ...removed].flatMap((name): SettingDifference[] => {
    const [actual, desiredValue] = [present.get(name), expected.get(name)];
    if (sameValue(actual, desiredValue)) return [];
    const setting = `registry.${name.replace(/\.(auth|tls)\./, '.')}`;
    const kind = isRegistrySecret(name) ? 'secret' : 'file';
    const values =
      kind === 'secret' ? { actual: HIDDEN, desired: HIDDEN } : { actual, desired: desiredValue };
    return [differenceOf(setting, { ...values, kind })];
  });
}

function isRegistrySecret(name: string): boolean {
  return /\.auth\.(?!username$)/.test(name);
}

/** Flattens nested maps to dotted paths. */
function flatten(settings: Settings, path = ''): ReadonlyMap<string, JsonValue> {
  const entries = Object.entries(settings).flatMap(([name, value]): (readonly [string, JsonValue])[] => {
    const inner = asSettings(value);
    return inner === null ? [[`${path}${name}`, value]] : [...flatten(inner, `${path}${name}.`)];
  });
  return new Map(entries);
}

/** Labels in the file apply only at registration, so the API is used. Labels that Muster did not set are ignored. */
function compareLabels({ main }: Files, { node, live }: InstalledNode): readonly SettingDifference[] {
  if (live === null) return [];
  const registered = new Map(listOf(main['node-label']).map((text) => splitOnce(text, '=')));
  const removed = [...registered].filter(
    ([key, value]) => !(key in node.labels) && live.labels[key] === value,
  );
  const changed = Object.entries(node.labels).filter(([key, value]) => live.labels[key] !== value);
  return [...changed, ...removed].map(([key]) => ({
    setting: `labels.${key}`,
    actual: quoted(live.labels[key]),
    desired: quoted(node.labels[key]),
    kind: 'api',
  }));
}

function compareTaints({ main }: Files, { node, live }: InstalledNode): readonly SettingDifference[] {
  if (live === null) return [];
  const textOf = ({ key, value, effect }: { key: string; value: string; effect: string }) =>
    `${key}${value === '' ? '' : `=${value}`}:${effect}`;
  const present = new Set(live.taints.map(textOf));
  const expected = new Set(node.taints.map(textOf));
  const missing = [...expected].filter((taint) => !present.has(taint));
  const removed = listOf(main['node-taint']).filter((taint) => present.has(taint) && !expected.has(taint));
  return [
    ...missing.map(
      (taint) => ({ setting: `taints ${taint}`, actual: NOT_SET, desired: 'set', kind: 'api' }) as const,
    ),
    ...removed.map(
      (taint) => ({ setting: `taints ${taint}`, actual: 'set', desired: NOT_SET, kind: 'api' }) as const,
    ),
  ];
}

function quoted(value: string | undefined): string {
  return value === undefined ? NOT_SET : JSON.stringify(value);
}

function splitOnce(text: string, mark: string): readonly [string, string] {
  const at = text.indexOf(mark);
  return at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at + 1)];
}
