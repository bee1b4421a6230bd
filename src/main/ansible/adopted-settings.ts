import { isDeepStrictEqual } from 'node:util';
import type { Cluster, Distribution } from '../../shared/model/cluster.ts';
import { discoverRegistries, isPlainVariable, tlsNamesOf } from '../../shared/rules/adopt/discover.ts';
import type { Takeover } from '../../shared/rules/adopt/node-settings.ts';
import {
  ADOPTED_DROP_IN,
  effectiveSettings,
  environmentSettings,
  type HostConfiguration,
  isSameValue,
  parseFlags,
  valuesOf,
} from '../../shared/rules/adopt/node-settings.ts';
import { dnsAddressIn, networkDefaults, traitsOf } from '../../shared/rules/cluster/distributions.ts';
import { SECRETS_DROP_IN } from '../../shared/rules/cluster/managed-files.ts';
import type { DesiredSettings } from '../ports/installed-settings.ts';
import { configOf, parseSettings } from './compare-settings.ts';
import { renderSettings, yamlLines } from './render-settings.ts';
import { buildRegistries, type Settings } from './variables.ts';

/** @param output of `hostConfigurationCommand`. */
export function readConfiguration(output: string, distribution: Distribution): HostConfiguration {
  const [unit = '', variables = '', variableFiles = '', token = '', fileList = '', entries = '', ...files] =
    output.split('\0');
  const service = readService(unit, environmentOf(unit, variables, variableFiles), distribution);
  const settings = readFiles(files, distribution);
  return {
    ...service,
    ...settings,
    serverToken: /^K10\w*::server:(\S+)/.exec(token)?.[1] ?? null,
    hasManagedFiles: fileList.trim() !== '',
    dataEntries: entries.split('\n').filter((name) => name !== ''),
    problems: [...settings.problems, ...service.problems],
  };
}

/** @param sections the path and the content of each file. */
function readFiles(sections: readonly string[], distribution: Distribution) {
  const { configFile, registriesFile } = traitsOf(distribution);
  const problems: string[] = [];
  const parsed = new Map<string, Settings>();
  for (let index = 0; index + 1 < sections.length; index += 2) {
    const [path = '', text = ''] = sections.slice(index, index + 2);
    const settings = parseSettings(text);
    if (settings === null) problems.push(`${path} is not valid YAML`);
    else parsed.set(path, settings);
    for (const [key, value] of Object.entries(settings ?? {}))
      if (Number.isInteger(value) && !Number.isSafeInteger(value))
        problems.push(`${key} in ${path} is a long number without quotes`);
  }
  const ownDropIn = `${configFile}.d/${ADOPTED_DROP_IN}`;
  const dropIns = [...parsed.keys()]
    .filter(
      (path) => path.startsWith(`${configFile}.d/`) && path !== ownDropIn && !path.endsWith(SECRETS_DROP_IN),
    )
    .toSorted();
  return {
    main: { ...parsed.get(configFile), ...parsed.get(ownDropIn) },
    dropIns: dropIns.map((path) => ({ path, settings: parsed.get(path) ?? {} })),
    registries: parsed.get(registriesFile) ?? {},
    problems,
  };
}

function readService(
  unit: string,
  environment: HostConfiguration['environment'],
  distribution: Distribution,
) {
  const [binary = '', role = '', ...words] = wordsOf(execStartOf(unit));
  const flags = parseFlags(words);
  const expanded = Object.keys(flags).filter((key) => isExpanded(flags[key]));
  const movable = environmentSettings(distribution, environment).filter(
    ({ value }) => !String(value).includes('\\'),
  );
  const unmovable = Object.keys(environment)
    .filter((name) => name.startsWith(`${distribution.toUpperCase()}_`) && environment[name] !== '')
    .filter((name) => !movable.some((each) => each.name === name));
  const problems = [
    ...expanded.map((key) => `the flag --${key} in its unit contains a variable or an escape`),
    ...unmovable.map((name) => `Muster cannot move the variable ${name} from its unit to config.yaml`),
  ];
  if (!binary.endsWith(`/${distribution}`) || !/^(?:server|agent)$/.test(role))
    problems.push(`its unit is missing, or does not start ${distribution} directly`);
  if (expanded.length === 0 && isExpanded(words)) problems.push('the flags in its unit contain a variable');
  return { command: [binary, role], flags, environment, problems };
}

/** Whether systemd replaces a part of a word before the service sees it. */
function isExpanded(value: unknown): boolean {
  return valuesOf(value).some((word) => /[$\\]|%[\w%]/.test(word));
}

/** An environment file has no comments at the end of a line (systemd.exec(5)). An earlier takeover may have unset some variables. */
function environmentOf(unit: string, variables: string, files: string): HostConfiguration['environment'] {
  const unset = [...unit.matchAll(/^UnsetEnvironment=(.*)/gm)].flatMap(([, names = '']) => wordsOf(names));
  const lines = files.split('\n').map((line) => line.trim().replace(/^(\w+=)(['"])(.*)\2$/, '$1$3'));
  const entries = [...wordsOf(variables), ...lines].flatMap((text) => {
    const [, name, value = ''] = /^(\w+)=(.*)$/s.exec(text) ?? [];
    return name === undefined || unset.includes(name) ? [] : [[name, value] as const];
  });
  return Object.fromEntries(entries);
}

/** The last assignment counts, because a drop-in must clear the earlier one (systemd.service(5)). */
function execStartOf(unit: string): string {
  const lines = unit
    .split('\n')
    .filter((line) => !/^\s*[#;]/.test(line))
    .join('\n')
    .replaceAll('\\\n', ' ')
    .split('\n');
  return lines.findLast((line) => /^\s*ExecStart\s*=/.test(line))?.replace(/^[^=]*=/, '') ?? '';
}

/** Splits at spaces outside of quotes, and removes the quotes (systemd.syntax(7)). */
function wordsOf(line: string): readonly string[] {
  return [...line.matchAll(/(?:'[^']*'|"[^"]*"|[^\s'"])+/g)].map(([word]) =>
    word.replace(/'([^']*)'|"([^"]*)"/g, '$1$2'),
  );
}

/** These say how the node joined. They stay as they are, and a later plan moves the join address if it must. */
const joinKeys = ['server', 'cluster-init', 'token', 'agent-token'];

/** A plan changes labels and taints without a restart. Muster only adds TLS names. */
const uncomparedKeys = [...joinKeys, 'node-label', 'node-taint', 'tls-san'];

/** The keys that the site file has its own setting for. */
const clusterKeys = [
  'cni',
  'cluster-cidr',
  'service-cidr',
  'cluster-dns',
  'cluster-domain',
  'system-default-registry',
];
const nodeKeys = ['data-dir', 'node-name', 'node-ip', 'node-external-ip'];

export function planTakeover(configuration: HostConfiguration, desired: DesiredSettings): Takeover {
  const { cluster, node } = desired;
  const actual = effectiveSettings(cluster.distribution, configuration);
  const saved = configOf(desired);
  const ownKeys = [...nodeKeys, ...(node.role === 'server' ? clusterKeys : [])];
  const isKept = (key: string) =>
    !Object.hasOwn(saved, key) &&
    ![...uncomparedKeys, ...ownKeys].includes(key) &&
    !isPlainVariable(key, actual[key]);
  const kept = Object.keys(actual).filter(isKept);
  const running: Settings = { ...defaultsOf(actual, desired), ...actual };
  const changed = [...new Set([...Object.keys(actual), ...Object.keys(saved)])]
    .filter(
      (key) => !kept.includes(key) && !uncomparedKeys.includes(key) && !isSameValue(running[key], saved[key]),
    )
    .map((key) => ({ key, actual: running[key], saved: saved[key] }));
  const pick = (keys: readonly string[], from: Settings) =>
    Object.fromEntries(Object.entries(from).filter(([key]) => keys.includes(key)));
  const moved = pick(kept, effectiveSettings(cluster.distribution, { ...configuration, dropIns: [] }));
  const lostNames =
    node.role === 'server' && tlsNamesOf(actual).some((name) => !tlsNamesOf(saved).includes(name));
  return {
    config: renderSettings({
      ...saved,
      // Without it, repairing the only server would give it a new token, which cannot open its data.
      token: configuration.serverToken,
      ...pick(joinKeys, actual),
    }),
    ...takeOverRegistries(configuration, desired),
    dropIn: Object.keys(moved).length === 0 ? null : `${yamlLines(moved, '').join('\n')}\n`,
    unitDropIn: unitDropInOf(configuration, cluster),
    // An agent ignores the keys of a server.
    keptKeys: kept.filter((key) => !clusterKeys.includes(key) && !key.endsWith('token-file')),
    changed: [
      ...changed,
      ...(lostNames ? [{ key: 'tls-san', actual: actual['tls-san'], saved: saved['tls-san'] }] : []),
    ],
  };
}

/** What the service chooses without a setting (RKE2 and K3s docs: server configuration). */
function defaultsOf(actual: Settings, { cluster, node }: DesiredSettings): Settings {
  const { defaultDataDir, defaultCni } = traitsOf(cluster.distribution);
  return {
    'data-dir': defaultDataDir,
    'node-name': node.facts?.hostname.toLowerCase() ?? null,
    'node-ip': node.facts?.addresses.some(({ address }) => address === node.internalIp)
      ? node.internalIp
      : null,
    'cluster-cidr': networkDefaults.clusterCidr,
    'service-cidr': networkDefaults.serviceCidr,
    'cluster-dns': dnsAddressIn(valuesOf(actual['service-cidr'])[0] ?? networkDefaults.serviceCidr),
    'cluster-domain': networkDefaults.clusterDomain,
    cni: defaultCni,
  };
}

/** The file becomes Muster's only if the saved settings have exactly its content. */
function takeOverRegistries(
  { registries }: HostConfiguration,
  { cluster, registryPasswords }: DesiredSettings,
) {
  const saved = buildRegistries(cluster.registry, registryPasswords);
  const [actualEntries, savedEntries] = [registries, saved].map(discoverRegistries);
  const isEmpty = Object.keys(saved).length === 0;
  if (isDeepStrictEqual(actualEntries, savedEntries))
    return { registries: isEmpty ? null : renderSettings(saved), registriesStatus: 'saved' } as const;
  return { registries: null, registriesStatus: isEmpty ? 'own' : 'changed' } as const;
}

/** Flags would override `config.yaml`. The original unit is not edited, so that giving up management can restore it. */
function unitDropInOf(
  { command, flags, environment }: HostConfiguration,
  { distribution }: Cluster,
): string | null {
  const names = environmentSettings(distribution, environment).map(({ name }) => name);
  if (names.length === 0 && Object.keys(flags).length === 0) return null;
  return [
    '# The flags and variables of this unit are now in config.yaml.',
    '[Service]',
    'ExecStart=',
    `ExecStart=${command.join(' ')}`,
    ...(names.length === 0 ? [] : [`UnsetEnvironment=${names.join(' ')}`]),
    '',
  ].join('\n');
}
