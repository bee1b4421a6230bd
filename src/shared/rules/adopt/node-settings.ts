import type { Distribution } from '../../model/cluster.ts';
import type { WireError } from '../../model/error.ts';
import type { HostFacts } from '../../model/facts.ts';
import type { Variables } from '../../model/node.ts';

/** Everything that configures the service on a host. It contains secrets. */
export interface HostConfiguration {
  /** The binary and the role from the unit's ExecStart. */
  readonly command: readonly string[];
  readonly flags: Variables;
  /** The unit's environment variables, by name. */
  readonly environment: Readonly<Record<string, string>>;
  /** `config.yaml`, and {@link ADOPTED_DROP_IN} if it exists. */
  readonly main: Variables;
  /** In the order that the service reads them. */
  readonly dropIns: readonly { readonly path: string; readonly settings: Variables }[];
  /** Empty if there is no `registries.yaml`. */
  readonly registries: Variables;
  /** The password of the server token; null on an agent, or if it is missing. */
  readonly serverToken: string | null;
  /** Whether Muster has delivered files from a site file to this host. */
  readonly hasManagedFiles: boolean;
  /** Names in the data directory. */
  readonly dataEntries: readonly string[];
  /** The parts that cannot be read, each as a clause. */
  readonly problems: readonly string[];
}

/** What a login on a node's host showed. `error` is null if the node has no login. */
export type HostReading =
  | { readonly status: 'read'; readonly facts: HostFacts; readonly configuration: HostConfiguration }
  | { readonly status: 'unread'; readonly error: WireError | null };

/** The files that make a node's configuration Muster's, without changing what the service starts with. They contain secrets. */
export interface Takeover {
  readonly config: string;
  /** Null if the file stays as it is, or is not needed. */
  readonly registries: string | null;
  readonly dropIn: string | null;
  readonly unitDropIn: string | null;
  /** The keys that only this node has, because a site file cannot express them. */
  readonly keptKeys: readonly string[];
  /** The settings that these files would change. A takeover with any of them is refused. */
  readonly changed: readonly { readonly key: string; readonly actual: unknown; readonly saved: unknown }[];
  /** `own`: the node has a `registries.yaml`, but the cluster has no saved registries. `changed`: it has other ones. */
  readonly registriesStatus: 'saved' | 'own' | 'changed';
}

/** Has the settings that a site file cannot express. Muster never edits drop-in files, so they survive every change. */
export const ADOPTED_DROP_IN = '00-adopted.yaml';

/** Resets the flags and variables of the unit, once they are in `config.yaml`. */
export const ADOPTED_UNIT_DROP_IN = '90-adopted.conf';

/** RKE2 and K3s docs: server and agent configuration. */
const shortFlags: Readonly<Record<string, string>> = {
  c: 'config',
  d: 'data-dir',
  i: 'node-ip',
  l: 'log',
  o: 'write-kubeconfig',
  s: 'server',
  t: 'token',
};

function typed(text: string): string | boolean {
  return text === 'true' || text === 'false' ? text === 'true' : text;
}

/** The value of an argument for another program, or of a secret, may start with a dash. */
function isValueOf(key: string, next = '-'): boolean {
  return !next.startsWith('-') || /(?:-arg|token|-key|password)$/.test(key);
}

/** A flag without a value is `true`, and a repeated one is a list. */
export function parseFlags(words: readonly string[]): Variables {
  const values = new Map<string, (string | boolean)[]>();
  const rest = [...words];
  while (rest.length > 0) {
    const [, name, inline] = /^--?([^=]+)(?:=(.*))?$/s.exec(rest.shift() ?? '') ?? [];
    if (name === undefined) continue;
    const key = (name.length === 1 && shortFlags[name]) || name;
    const value = inline ?? (isValueOf(key, rest[0]) ? rest.shift() : undefined) ?? 'true';
    values.set(key, [...(values.get(key) ?? []), typed(value)]);
  }
  return Object.fromEntries([...values].map(([key, all]) => [key, all.length === 1 ? (all[0] ?? '') : all]));
}

/** The variables that stand for a configuration key, without their prefix (K3s docs: environment variables). */
const environmentKeys: Readonly<Record<string, string>> = {
  AGENT_TOKEN: 'agent-token',
  AGENT_TOKEN_FILE: 'agent-token-file',
  CLUSTER_INIT: 'cluster-init',
  CLUSTER_RESET: 'cluster-reset',
  CNI: 'cni',
  CONFIG_FILE: 'config',
  DATASTORE_ENDPOINT: 'datastore-endpoint',
  DATA_DIR: 'data-dir',
  DEBUG: 'debug',
  KUBECONFIG_GROUP: 'write-kubeconfig-group',
  KUBECONFIG_MODE: 'write-kubeconfig-mode',
  KUBECONFIG_OUTPUT: 'write-kubeconfig',
  NODE_NAME: 'node-name',
  RESOLV_CONF: 'resolv-conf',
  SELINUX: 'selinux',
  SYSTEM_DEFAULT_REGISTRY: 'system-default-registry',
  TOKEN: 'token',
  TOKEN_FILE: 'token-file',
  URL: 'server',
};

/** The configuration keys that an environment sets, each with the name of its variable. */
export function environmentSettings(
  distribution: Distribution,
  environment: HostConfiguration['environment'],
): readonly { readonly name: string; readonly key: string; readonly value: string | boolean }[] {
  return Object.entries(environmentKeys).flatMap(([suffix, key]) => {
    const name = `${distribution.toUpperCase()}_${suffix}`;
    const value = environment[name] ?? '';
    return value === '' ? [] : [{ name, key, value: typed(value) }];
  });
}

/** Where a host's settings come from. Later sources take precedence. */
export function sourcesOf(
  distribution: Distribution,
  {
    environment,
    main,
    dropIns,
    flags,
  }: Pick<HostConfiguration, 'environment' | 'main' | 'dropIns' | 'flags'>,
): readonly { readonly source: string; readonly isDropIn: boolean; readonly settings: Variables }[] {
  const variables = environmentSettings(distribution, environment).map(({ key, value }) => [key, value]);
  return [
    { source: "the unit's environment", isDropIn: false, settings: Object.fromEntries(variables) },
    { source: 'config.yaml', isDropIn: false, settings: main },
    ...dropIns.map(({ path, settings }) => ({ source: path, isDropIn: true, settings })),
    { source: "the unit's flags", isDropIn: false, settings: flags },
  ];
}

/**
 * The settings that the service starts with. Values that a drop-in file appends with `key+` are omitted, because they stay in that
 * file. TLS names are included, because they identify the cluster's API address.
 */
export function effectiveSettings(...args: Parameters<typeof sourcesOf>): Variables {
  const effective: Variables = {};
  for (const { settings, isDropIn } of sourcesOf(...args))
    for (const [key, value] of Object.entries(settings)) {
      if (key === 'tls-san+') effective['tls-san'] = [...valuesOf(effective['tls-san']), ...valuesOf(value)];
      else if (value !== null && key !== '__proto__' && !(isDropIn && key.endsWith('+')))
        effective[key] = value;
    }
  return effective;
}

/** The settings that a node reported when it last started. The service masks secrets there (k3s: pkg/nodeconfig). */
export function reportedSettings(
  distribution: Distribution,
  annotations: Readonly<Record<string, string>>,
): Variables {
  const read = (name: string): readonly [string, string][] => {
    try {
      const entries = Object.entries(JSON.parse(annotations[`${distribution}.io/${name}`] ?? '{}') ?? {});
      return entries.map(([key, value]) => [key, String(value)]);
    } catch {
      return [];
    }
  };
  const flags = parseFlags(read('node-args').map(([, word]) => word));
  const environment = Object.fromEntries(read('node-env'));
  return effectiveSettings(distribution, { flags, environment, main: {}, dropIns: [] });
}

/** The values of a setting as text. A single value is a list of one. */
export function valuesOf(value: unknown): readonly string[] {
  if (value === undefined || value === null) return [];
  return [value].flat().map((item) => (typeof item === 'string' ? item : JSON.stringify(item)));
}

/** Ignores the order of a list. */
export function isSameValue(one: unknown, other: unknown): boolean {
  return JSON.stringify(valuesOf(one).toSorted()) === JSON.stringify(valuesOf(other).toSorted());
}

/** The host in the `server` setting, or null. A URL parser would normalize its spelling. */
export function joinAddressOf({ server }: Readonly<Variables>): string | null {
  return /^https:\/\/\[?(.+?)\]?:\d+\/?$/.exec(valuesOf(server).join())?.[1] ?? null;
}
