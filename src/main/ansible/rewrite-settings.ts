import { MusterError } from '../../shared/model/error.ts';
import { joinAddressOf } from '../../shared/rules/adopt/node-settings.ts';
import { traitsOf } from '../../shared/rules/cluster/distributions.ts';
import type { DesiredSettings, InstalledSettings } from '../ports/installed-settings.ts';
import { planTakeover, readConfiguration } from './adopted-settings.ts';
import {
  addressesOf,
  asSettings,
  chosenInterface,
  compareSettings,
  configOf,
  HEADER,
  parseSettings,
  stayingServers,
} from './compare-settings.ts';
import { renderSettings } from './render-settings.ts';
import { buildLabelConfig, buildRegistries, type Settings } from './variables.ts';

/** Keys that only the install or the labels' own step may change. */
const keptKeys = ['token', 'agent-token', 'cluster-init', 'node-label', 'node-taint'];

export const installedSettings: InstalledSettings = {
  compare: compareSettings,
  readConfiguration,
  planTakeover,
  rewrite: (present, desired) => {
    const main = parseConfig(present.config);
    const { 'node-label': _labels, 'node-taint': _taints, ...settings } = configOf(desired);
    const kept = Object.fromEntries(Object.entries(main).filter(([key]) => keptKeys.includes(key)));
    return {
      config: renderSettings({
        ...settings,
        ...kept,
        ...chosenInterface(main, desired),
        ...joinSettings(main, desired),
      }),
      registries: rewriteRegistries(present.registries, desired),
    };
  },
  relabel: (config, labelled) => {
    const { 'node-label': _labels, 'node-taint': _taints, ...settings } = parseConfig(config);
    return renderSettings({ ...settings, ...buildLabelConfig(labelled) });
  },
};

/** The YAML error is not used, because it quotes the file and its secrets. */
function parseConfig(text: string): Settings {
  const settings = parseSettings(text);
  if (settings !== null && Object.keys(settings).length > 0) return settings;
  throw new MusterError('node-failed', 'config.yaml is empty or is not valid YAML.', {
    fix: 'Restore the file, then try again.',
  });
}

function joinSettings(main: Settings, desired: DesiredSettings): Settings {
  const { cluster, node } = desired;
  if (node.role === 'server' && main.server === undefined) return {};
  const address = chooseJoinAddress(joinAddressOf(main), desired);
  if (address !== null) {
    const host = address.includes(':') ? `[${address}]` : address;
    return { server: `https://${host}:${traitsOf(cluster.distribution).supervisorPort}` };
  }
  if (node.role === 'agent') return { server: main.server ?? null };
  // The only server left is configured like an initial server. Both keys are ignored while it has its data.
  return cluster.distribution === 'k3s' ? { 'cluster-init': true } : {};
}

/** Null if there is no other server to join through. */
function chooseJoinAddress(present: string | null, desired: DesiredSettings): string | null {
  const { cluster, node, unavailable } = desired;
  const servers = stayingServers(desired);
  const isServer = present !== null && servers.some((each) => addressesOf(each).includes(present));
  if (isServer && (node.role === 'server' || cluster.apiAddress === null)) return present;
  const others = servers.filter(({ id }) => id !== node.id && unavailable?.has(id) !== true);
  const other = others.find(({ isInitial }) => isInitial) ?? others[0];
  return cluster.apiAddress ?? other?.internalIp ?? null;
}

/** A file from another source is never changed. */
function rewriteRegistries(
  present: string | null,
  { cluster, registryPasswords }: DesiredSettings,
): string | null {
  if (present !== null && !present.startsWith(HEADER)) return present;
  const configs = asSettings(parseSettings(present ?? '')?.configs) ?? {};
  const kept = Object.keys(cluster.registry.configs).flatMap((host): [string, string][] => {
    const password = asSettings(asSettings(configs[host])?.auth)?.password;
    return typeof password === 'string' ? [[host, password]] : [];
  });
  const registries = buildRegistries(cluster.registry, { ...Object.fromEntries(kept), ...registryPasswords });
  return Object.keys(registries).length === 0 ? null : renderSettings(registries);
}
