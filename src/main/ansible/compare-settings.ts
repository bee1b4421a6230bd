import { parse, type Tags } from 'yaml';
import type { Cluster } from '../../shared/model/cluster.ts';
import { type Node, stayingNodes } from '../../shared/model/node.ts';
import { isSameValue, joinAddressOf, valuesOf } from '../../shared/rules/adopt/node-settings.ts';
import { imageKey, traitsOf } from '../../shared/rules/cluster/distributions.ts';
import { type Labelled, parseTaint } from '../../shared/rules/cluster/labels.ts';
import { secretVariables } from '../../shared/rules/cluster/managed-files.ts';
import { flannelInterface } from '../../shared/rules/cluster/pod-interface.ts';
import { NOT_SET, type SettingDifference } from '../../shared/rules/preflight/installed.ts';
import { protectedVariables } from '../../shared/rules/site/protected-variables.ts';
import { HIDDEN, maskSetting, maskText } from '../../shared/rules/text/mask-settings.ts';
import type { Comparison, DesiredSettings } from '../ports/installed-settings.ts';
import { compareFiles } from './compare-files.ts';
import type { JsonValue, Settings } from './variables.ts';
import { buildClusterConfig, buildNodeConfig, buildRegistries } from './variables.ts';

/** First line of each configuration file that the playbooks write (`private_file`). */
export const HEADER = '# Written by Muster.';

/** Keys that are compared separately, or depend on how the node joined. */
const specialKeys: ReadonlySet<string> = new Set([
  'tls-san',
  'node-label',
  'node-taint',
  'server',
  'cluster-init',
]);

/** Changing one of these on a running cluster breaks it or loses its data (RKE2 and K3s docs: server configuration). */
const immutableKeys: ReadonlySet<string> = new Set([
  'agent-token-file',
  'cluster-cidr',
  'cluster-dns',
  'cluster-domain',
  'cni',
  'data-dir',
  'datastore-endpoint',
  'disable-apiserver',
  'disable-etcd',
  'flannel-backend',
  'node-name',
  'secrets-encryption',
  'service-cidr',
  'token-file',
  'with-node-id',
]);

interface Files {
  /** `config.yaml`, which may have been edited by hand. */
  readonly main: Settings;
  /** Later files take precedence (RKE2 docs, configuration file). */
  readonly dropIns: readonly Settings[];
  readonly registries: Settings;
  /** Whether `registries.yaml` is from another source. Its extra entries are then ignored. */
  readonly hasForeignRegistries: boolean;
}

/**
 * Compares an installed node's configuration with the site file. Settings that change whenever a server joins or leaves, such as
 * certificate names, are ignored. So are extra keys in drop-in files, which Muster never touches.
 */
export function compareSettings(configuration: string, desired: DesiredSettings): Comparison {
  const files = readFiles(configuration, desired.cluster);
  if (typeof files === 'string') {
    const unreadable = { setting: 'configuration', actual: files, desired: '', kind: 'unreadable' } as const;
    return { differences: [unreadable], managed: desired.node };
  }
  const differences = [
    ...compareConfig(files, desired),
    ...findOverriddenSecrets(files, desired),
    ...compareTlsNames(files, desired),
    ...compareAddresses(files, desired),
    ...compareRegistries(files, desired),
    ...compareFiles(configuration, desired),
  ];
  return { differences, managed: managedLabels(files) };
}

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
    hasForeignRegistries: texts.get(registriesFile)?.startsWith(HEADER) === false,
  };
}

/** RKE2 and K3s read YAML 1.1, where `yes` is true and `0644` is octal. They have no use for its times. */
const serviceYaml = {
  version: '1.1',
  customTags: (tags: Tags) =>
    tags.filter(
      (tag) => typeof tag === 'string' || !(tag.format === 'TIME' || tag.tag.endsWith('timestamp')),
    ),
} as const;

export function parseSettings(text: string): Settings | null {
  try {
    // Checking for duplicate keys takes quadratic time, and the host chooses the text.
    const value: unknown = parse(text, { ...serviceYaml, logLevel: 'error', uniqueKeys: false });
    return value === null || value === undefined ? {} : asSettings(value);
  } catch {
    return null;
  }
}

export function asSettings(value: unknown): Settings | null {
  // YAML without custom tags contains only JSON values.
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Settings) : null;
}

function compareConfig(files: Files, desired: DesiredSettings): readonly SettingDifference[] {
  const expected = configOf(desired);
  const keys = Object.keys(expected).filter((key) => !specialKeys.has(key));
  const chosen = chosenInterface(files.main, desired);
  const extra = Object.keys(files.main).filter(
    (key) => !(key in expected || key in chosen) && !specialKeys.has(key),
  );
  return [...keys, ...extra].flatMap((key) => {
    const override = files.dropIns.findLast((dropIn) => key in dropIn);
    const actual = (override ?? files.main)[key];
    if (isSameValue(actual, expected[key])) return [];
    const found = actual === undefined ? undefined : maskSetting(key, actual);
    const kind = override === undefined ? kindOf(key, desired.node) : 'overridden';
    return [differenceOf(settingName(key, desired.cluster), { actual: found, desired: expected[key], kind })];
  });
}

function findOverriddenSecrets(
  { dropIns }: Files,
  { cluster, node }: DesiredSettings,
): readonly SettingDifference[] {
  return Object.keys(secretVariables(cluster, node))
    .filter((key) => !key.endsWith('+') && dropIns.some((dropIn) => key in dropIn))
    .map((key) => ({ setting: `variables.${key}`, actual: HIDDEN, desired: HIDDEN, kind: 'overridden' }));
}

/** The `flannel-iface` that the install chose, if the file has it. The facts may be from before the install. */
export function chosenInterface(main: Settings, { cluster, node }: DesiredSettings): Settings {
  const chosen = flannelInterface(cluster, node);
  return chosen !== null && main['flannel-iface'] === chosen ? { 'flannel-iface': chosen } : {};
}

function kindOf(key: string, { role }: Node): SettingDifference['kind'] {
  return immutableKeys.has(key) || (key === 'node-ip' && role === 'server') ? 'immutable' : 'file';
}

/** The keys of `config.yaml` that follow from the site file, as the playbooks merge them. */
export function configOf({ cluster, node, nodes }: DesiredSettings): Settings {
  const { common, servers } = buildClusterConfig(cluster, stayingNodes(nodes));
  const own = node.role === 'server' ? servers : {};
  return { 'data-dir': cluster.dataDir, ...common, ...own, ...buildNodeConfig(node) };
}

/** If both texts are equal, the difference is in a masked part. */
function differenceOf(
  setting: string,
  { actual, desired, kind }: Compared & Pick<SettingDifference, 'kind'>,
): SettingDifference {
  const texts = { actual: formatValues(valuesOf(actual)), desired: formatValues(valuesOf(desired)) };
  const isMasked = kind === 'file' && texts.actual === texts.desired;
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

/** Ignores the servers' own names, which change whenever one joins. */
function compareTlsNames(files: Files, desired: DesiredSettings): readonly SettingDifference[] {
  if (desired.node.role !== 'server') return [];
  const expected = desired.cluster.tlsSans;
  const present = tlsNames(files);
  if (files.dropIns.some((dropIn) => 'tls-san' in dropIn)) return compareOverriddenNames(present, desired);
  const extra = valuesOf(files.main['tls-san']).filter((name) => isLeftOver(name, files, desired));
  const known = extra.length === 0 ? new Set() : automaticNames(desired);
  const removed = extra.filter((name) => !known.has(name) || wasInTlsSans(name, desired));
  const actual = [...expected.filter((name) => present.has(name)), ...removed];
  if (removed.length === 0 && actual.length === expected.length) return [];
  return [
    { setting: 'tlsSans', actual: formatValues(actual), desired: formatValues(expected), kind: 'file' },
  ];
}

/** A drop-in file with `tls-san` replaces Muster's names, so rewriting `config.yaml` would not help. */
function compareOverriddenNames(
  present: ReadonlySet<string>,
  desired: DesiredSettings,
): readonly SettingDifference[] {
  const expected = [desired.cluster.apiAddress ?? [], desired.cluster.tlsSans].flat();
  const isRemoved = (name: string) => !expected.includes(name) && wasInTlsSans(name, desired);
  if (expected.every((name) => present.has(name)) && ![...present].some(isRemoved)) return [];
  return [differenceOf('tls-san', { actual: [...present], desired: expected, kind: 'overridden' })];
}

/** Compares the join address that the service uses, which may be from a drop-in file. */
function compareAddresses(files: Files, desired: DesiredSettings): readonly SettingDifference[] {
  const override = files.dropIns.findLast((dropIn) => 'server' in dropIn);
  const main = override === undefined ? files.main : { ...files.main, server: override.server ?? null };
  const effective = { ...files, main };
  return [...compareApiAddress(effective, desired), ...compareJoinAddress(effective, desired)].map((each) =>
    override !== undefined && each.actual === formatValues(valuesOf(joinAddressOf(main)))
      ? { ...each, setting: 'server', kind: 'overridden' }
      : each,
  );
}

function wasInTlsSans(name: string, { earlier }: DesiredSettings): boolean {
  return earlier().some((settings) => settings['cluster.tlsSans']?.includes(JSON.stringify(name)));
}

/** The names that Muster itself has put into `tls-san`, now or earlier: those of the nodes, and the API address. */
function automaticNames(desired: DesiredSettings): ReadonlySet<string> {
  const former = desired
    .earlier()
    .flatMap((settings) => [
      settings['cluster.apiAddress'] ?? [],
      Object.keys(settings).flatMap((name) => /^nodes\.(.*)\.internalIp$/.exec(name)?.[1] ?? []),
    ]);
  return new Set([...serverAddresses(desired), ...former.flat()]);
}

/** Nodes join through this address, and servers have it in their certificate. Without one, nodes join through any server. */
function compareApiAddress(files: Files, desired: DesiredSettings): readonly SettingDifference[] {
  const { apiAddress } = desired.cluster;
  const actual =
    desired.node.role === 'server' ? addressOnServer(files, desired) : addressOnAgent(files, desired);
  if (actual === apiAddress) return [];
  return [differenceOf('apiAddress', { actual, desired: apiAddress, kind: 'file' })];
}

function addressOnServer(files: Files, desired: DesiredSettings): string | null {
  const joined = joinAddressOf(files.main);
  if (joined !== null && !serverAddresses(desired).has(joined)) return joined;
  const former = desired
    .earlier()
    .flatMap((settings) => settings['cluster.apiAddress'] ?? [])
    .find((name) => valuesOf(files.main['tls-san']).includes(name) && isLeftOver(name, files, desired));
  const { apiAddress } = desired.cluster;
  return former ?? (apiAddress !== null && tlsNames(files).has(apiAddress) ? apiAddress : null);
}

function addressOnAgent(files: Files, desired: DesiredSettings): string | null {
  const joined = joinAddressOf(files.main);
  const isAnyServer = joined !== null && serverAddresses(desired).has(joined);
  return desired.cluster.apiAddress === null && isAnyServer ? null : joined;
}

/** A node that joined through a server must not keep its address once that server leaves. */
function compareJoinAddress({ main }: Files, desired: DesiredSettings): readonly SettingDifference[] {
  const actual = joinAddressOf(main);
  if (actual === null || actual === desired.cluster.apiAddress || !serverAddresses(desired).has(actual))
    return [];
  if (stayingServers(desired).some((server) => addressesOf(server).includes(actual))) return [];
  return [{ setting: 'join address', actual, desired: 'a remaining server', kind: 'file' }];
}

export function stayingServers({ nodes }: DesiredSettings): readonly Node[] {
  return stayingNodes(nodes).filter(({ role }) => role === 'server');
}

export function addressesOf({ internalIp, externalIp, hostname }: Node): readonly string[] {
  return [internalIp, externalIp ?? [], hostname].flat();
}

/** `tls-san` replaces the names of earlier files, and `tls-san+` adds to them. */
function tlsNames({ main, dropIns }: Files): ReadonlySet<string> {
  const settings = [main, ...dropIns].slice(dropIns.findLastIndex((dropIn) => 'tls-san' in dropIn) + 1);
  return new Set(settings.flatMap((each) => [...valuesOf(each['tls-san']), ...valuesOf(each['tls-san+'])]));
}

/** Whether a name is in a server's certificate but no longer in the site file. */
function isLeftOver(name: string, files: Files, desired: DesiredSettings): boolean {
  return tlsNames(files).has(name) && !valuesOf(configOf(desired)['tls-san']).includes(name);
}

/** Every node is compared with the same history, which grows with each run. */
const formerAddresses = new WeakMap<object, ReadonlySet<string>>();

/** Addresses and names of all servers, those that have left the site file included. */
function serverAddresses({ nodes, earlier }: DesiredSettings): ReadonlySet<string> {
  const history = earlier();
  const former =
    formerAddresses.get(history) ??
    new Set(
      history.flatMap((settings) =>
        Object.entries(settings).flatMap(([name, value]) =>
          /^nodes\..*\.(internal|external)Ip$/.test(name) ? [value] : [],
        ),
      ),
    );
  formerAddresses.set(history, former);
  return new Set([...nodes.flatMap(addressesOf), ...former]);
}

function compareRegistries(
  { registries, hasForeignRegistries }: Files,
  { cluster, registryPasswords }: DesiredSettings,
): readonly SettingDifference[] {
  const expected = flatten(buildRegistries(cluster.registry, registryPasswords));
  const present = flatten(registries);
  // A password that this laptop does not have is ignored.
  const removed = [...present.keys()].filter(
    (name) => !hasForeignRegistries && !expected.has(name) && !isRegistrySecret(name),
  );
  return [...expected.keys(), ...removed].flatMap((name): SettingDifference[] => {
    // A mirror without endpoints is not the same as no mirror: the embedded registry serves it.
    const [actual, desiredValue] = [present.get(name), expected.get(name)].map((value) =>
      Array.isArray(value) && value.length === 0 && !hasForeignRegistries ? 'no endpoints' : value,
    );
    // Endpoints are tried in order.
    if (JSON.stringify(valuesOf(actual)) === JSON.stringify(valuesOf(desiredValue))) return [];
    const setting = `registry.${name.replace(/\.(auth|tls)\./, '.')}`;
    if (hasForeignRegistries)
      return [
        { setting, actual: traitsOf(cluster.distribution).registriesFile, desired: '', kind: 'foreign' },
      ];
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

function managedLabels({ main }: Files): Labelled {
  return {
    labels: Object.fromEntries(valuesOf(main['node-label']).map((text) => splitOnce(text, '='))),
    taints: valuesOf(main['node-taint']).map(parseTaint),
  };
}

function splitOnce(text: string, mark: string): readonly [string, string] {
  const at = text.indexOf(mark);
  return at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at + 1)];
}
