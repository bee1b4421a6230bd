import { MusterError } from '../../../shared/model/error.ts';
import {
  type ClusterData,
  type HostFacts,
  hostFactsSchema,
  type InstalledDistribution,
} from '../../../shared/model/facts.ts';
import {
  parseAddresses,
  parseDefaultRoute,
  parseListeners,
  parseMacAddresses,
  parseNameservers,
  parseRoutes,
} from './parse-network.ts';
import { parseMounts, parsePaths } from './parse-storage.ts';
import { Sections, sharedPaths, traceOf, watchedUnits } from './probe.ts';

export interface ProbeInfo {
  readonly marker: string;
  /** The paths of the scope; absent if there was none. */
  readonly paths?: readonly string[] | undefined;
  readonly sudo: HostFacts['sudo'];
  /** Milliseconds since the epoch, on the laptop's clock. */
  readonly startedAt: number;
  readonly endedAt: number;
  /** The host's name in error messages. */
  readonly host: string;
}

/**
 * Parses the probe's output. Facts that depend on a missing program are null, zero or empty.
 * @throws MusterError `remote-command` if the output is incomplete.
 */
export function parseFacts(stdout: string, info: ProbeInfo): HostFacts {
  const sections = new Sections(stdout, info.marker);
  if (!sections.has('begin') || !sections.has('done')) {
    throw new MusterError(
      'remote-command',
      `Cannot gather facts from ${info.host}: the output is incomplete.`,
      {
        fix: 'Try again. If it keeps failing, check that /bin/sh on the host is a POSIX shell.',
        detail: stdout.slice(-500),
        retryable: true,
      },
    );
  }
  const modules = sections.lines('modules');
  return hostFactsSchema.parse({
    observedAt: new Date(info.endedAt).toISOString(),
    hostname: sections.text('hostname'),
    machineId: sections.text('machine-id'),
    os: parseOs(sections),
    kernel: sections.text('kernel'),
    architecture: parseArchitecture(sections),
    cpus: Math.trunc(numberOrZero(sections.lines('cpus')[0])),
    memoryBytes: parseMemory(sections, 'MemTotal'),
    swapBytes: parseMemory(sections, 'SwapTotal'),
    ...parseSwap(sections),
    addresses: parseAddresses(sections),
    routes: parseRoutes(sections),
    macAddresses: parseMacAddresses(sections),
    defaultRoute: parseDefaultRoute(sections),
    nameservers: parseNameservers(sections),
    mounts: parseMounts(sections),
    listeners: parseListeners(sections),
    python: parsePython(sections),
    sudo: info.sudo,
    systemd: sections.text('systemd') === 'yes',
    cgroupControllers: parseControllers(sections),
    kernelModules: { overlay: modules.includes('overlay'), brNetfilter: modules.includes('br_netfilter') },
    selinux: parseSelinux(sections),
    activeServices: parseServices(sections),
    ...findUnreadable(sections),
    missingCommands: sections.lines('missing'),
    installed: parseInstalled(sections),
    clusterData: parseClusterData(sections),
    ...(sections.text('calico') !== '' && { calicoNodeName: sections.text('calico') }),
    ...parseDataDirectory(sections),
    ...(sections.text('flannel') !== '' && { flannelInterface: sections.text('flannel') }),
    ...(info.paths !== undefined && parseScope(sections, info.paths)),
    bootId: sections.text('boot-id'),
    uptimeSeconds: numberOrZero(sections.text('uptime').split(' ')[0]),
    clockSkewMs: clockSkew(sections, info),
  } satisfies HostFacts);
}

function parseScope(sections: Sections, paths: readonly string[]): Partial<HostFacts> {
  const parameters = sections.lines('parameters').map((line) => line.replaceAll('/', '.').split(' ', 2));
  return {
    paths: parsePaths(sections, paths),
    missingAccounts: sections.lines('accounts'),
    kernelParameters: Object.fromEntries(parameters.map(([name, value = '']) => [name, value])),
    bootParameters: Object.fromEntries(
      sections
        .lines('boot-parameters')
        .map((line) => line.replace(/^-/, '').split(' = ', 2))
        .map(([name, value = '']) => [name, value]),
    ),
    readOnlyParameters: sections.lines('read-only').map((line) => line.replaceAll('/', '.')),
    missingPackages: sections.lines('packages').map((line) => {
      const [name = '', status] = line.split(' ');
      return { name, status: status === 'available' || status === 'unavailable' ? status : 'unknown' };
    }),
  };
}

function parseSwap(sections: Sections): Pick<HostFacts, 'swap'> {
  const active = sections.lines('swap');
  const paths = active.length > 0 ? active : sections.lines('boot-swap');
  const usedBytes = parseMemory(sections, 'SwapTotal') - parseMemory(sections, 'SwapFree');
  const fitsInMemory = active.length === 0 || usedBytes <= parseMemory(sections, 'MemAvailable');
  return paths.length === 0 ? {} : { swap: { paths, fitsInMemory } };
}

/** Three lines: the path, `yes` if Muster created it, and the first file in it. A file name is cut at a line break. */
function parseDataDirectory(sections: Sections): Pick<HostFacts, 'dataDirectory'> {
  const [path, owned, otherFile = null] = sections.lines('data-directory');
  const [writablePath = null] = sections.lines('data-writable');
  return path === undefined
    ? {}
    : { dataDirectory: { path, owned: owned === 'yes', otherFile, writablePath } };
}

/** Averages both differences as NTP does, so that the network delay cancels out. 0 if the host reports no time. */
function clockSkew(sections: Sections, { startedAt, endedAt }: ProbeInfo): number {
  const started = parseDate(sections.text('begin'));
  const ended = parseDate(sections.text('end'));
  if (started === null || ended === null) return 0;
  return Math.round((started - startedAt + (ended - endedAt)) / 2);
}

/** Parses os-release(5), which uses shell quoting. */
function parseOsRelease(lines: readonly string[]): ReadonlyMap<string, string> {
  const pairs = lines.flatMap((line): [string, string][] => {
    const [, key, raw = ''] = /^([A-Z_0-9]+)=(.*)$/.exec(line) ?? [];
    if (key === undefined) return [];
    const quoted = /^"(.*)"$|^'(.*)'$/.exec(raw.trim());
    return [[key, (quoted?.[1] ?? quoted?.[2] ?? raw.trim()).replace(/\\(["$`\\])/g, '$1')]];
  });
  return new Map(pairs);
}

function parseOs(sections: Sections): HostFacts['os'] {
  const values = parseOsRelease(sections.lines('os'));
  const id = values.get('ID') ?? 'unknown';
  return {
    id,
    version: values.get('VERSION_ID') ?? '',
    name: values.get('PRETTY_NAME') ?? values.get('NAME') ?? id,
    family: (values.get('ID_LIKE') ?? '').split(/\s+/).filter((name) => name !== ''),
  };
}

/**
 * Maps machine names of uname(1) to the architectures of bundles. `armv8l` is a 64-bit kernel in 32-bit mode. `armv6l` is missing
 * on purpose: the 32-bit K3s binary needs ARMv7.
 */
const architectures: Readonly<Record<string, string>> = {
  x86_64: 'amd64',
  amd64: 'amd64',
  aarch64: 'arm64',
  arm64: 'arm64',
  armv7l: 'armhf',
  armv8l: 'armhf',
};

export function parseArchitecture(sections: Sections): string {
  const machine = sections.text('machine');
  return architectures[machine] ?? (machine === '' ? 'unknown' : machine);
}

/** A value of /proc/meminfo in bytes. */
function parseMemory(
  sections: Sections,
  name: 'MemTotal' | 'MemAvailable' | 'SwapTotal' | 'SwapFree',
): number {
  const line = sections.lines('memory').find((candidate) => candidate.startsWith(`${name}:`));
  return numberOrZero(line?.replace(/\D+/g, '')) * 1024;
}

/** Accepts only a plain path, because output from the host is untrusted. */
function parsePython(sections: Sections): HostFacts['python'] {
  const [, path, version] = /^(\/[\w./+-]+) Python (\d+\.\d+\S*)/m.exec(sections.text('python')) ?? [];
  if (path === undefined || version === undefined || !version.startsWith('3.')) return null;
  return { path, version };
}

/** The root controllers of cgroup v2, or else those enabled in /proc/cgroups (v1: name, hierarchy, count, enabled). */
function parseControllers(sections: Sections): string[] {
  const unified = sections.text('controllers');
  if (unified !== '') return unified.split(/\s+/);
  return sections
    .lines('cgroups')
    .map((line) => line.split(/\s+/))
    .flatMap(([name, , , enabled]) =>
      name !== undefined && !name.startsWith('#') && enabled === '1' ? [name] : [],
    );
}

function parseSelinux(sections: Sections): string | null {
  const text = sections.text('selinux').toLowerCase();
  if (text === '') return null;
  if (text === '1') return 'enforcing';
  return text === '0' ? 'permissive' : text;
}

/** Returns the active units. systemctl prints one line per unit, in the order of its arguments. */
function findUnreadable(sections: Sections): Pick<HostFacts, 'unreadable'> {
  const states = sections.lines('services').filter((line) => /^[a-z-]+$/.test(line));
  const unreadable = [
    ...(sections.lines('listeners').every((line) => /^[a-z?]+ .*:\d+\s/.test(line)) ? [] : ['ss' as const]),
    ...(states.length === sections.lines('watched').length ? [] : ['systemctl' as const]),
  ];
  return unreadable.length === 0 ? {} : { unreadable };
}

function parseServices(sections: Sections): string[] {
  const states = sections.text('services').split('\n');
  const units = sections.lines('watched');
  return watchedUnits.filter((unit) => states[units.indexOf(unit)]?.trim() === 'active');
}

/** Converts the output of `date +%s%N` to milliseconds. Without support for %N, it returns the middle of the second. */
export function parseDate(text: string): number | null {
  if (/^\d{16,}$/.test(text)) return Number(BigInt(text) / 1_000n) / 1_000;
  const seconds = /^(\d{9,11})(%?N)?$/.exec(text)?.[1];
  return seconds === undefined ? null : Number(seconds) * 1000 + 500;
}

function numberOrZero(text: string | undefined): number {
  const value = Number(text === undefined || text === '' ? 0 : text);
  return Number.isFinite(value) ? value : 0;
}

type DistributionName = InstalledDistribution['distribution'];
type UnitState = InstalledDistribution['units'][number];

const distributionNames: readonly DistributionName[] = ['rke2', 'k3s', 'kubeadm', 'other'];

/** Finds running or leftover Kubernetes installations. Shared paths are assigned to the first one found, or else to `other`. */
function parseInstalled(sections: Sections): InstalledDistribution[] {
  const paths = new Set(sections.lines('paths'));
  const units = parseUnits(sections.text('units'));
  const found = distributionNames.map((distribution): InstalledDistribution => {
    const trace = traceOf[distribution];
    return {
      distribution,
      version: versionOf(sections, distribution),
      paths: trace.paths.filter((path) => paths.has(path)),
      units: units.filter(({ name }) => trace.units.includes(name)),
    };
  });
  const shared = sharedPaths.filter((path) => paths.has(path));
  const present = found.filter((one) => one.paths.length > 0 || one.units.length > 0);
  const [first, ...rest] = present;
  if (first !== undefined) return [{ ...first, paths: [...first.paths, ...shared] }, ...rest];
  return shared.length === 0 ? [] : [{ distribution: 'other', version: null, paths: shared, units: [] }];
}

/**
 * One block of `Key=value` lines per unit, separated by empty lines (systemctl(1), show). Omits units that are inactive and not
 * enabled.
 */
function parseUnits(text: string): UnitState[] {
  return text.split(/\n\s*\n/).flatMap((block) => {
    const values = new Map(
      block.split('\n').map((line): [string, string] => {
        const equals = line.indexOf('=');
        return [line.slice(0, equals), line.slice(equals + 1).trim()];
      }),
    );
    const id = values.get('Id');
    const active = values.get('ActiveState') ?? '';
    const enabled = values.get('UnitFileState') ?? '';
    const isIdle = (active === 'inactive' || active === '') && !enabled.startsWith('enabled');
    if (id === undefined || id === '' || isIdle) return [];
    return [{ name: id.replace(/\.service$/, ''), active, enabled }];
  });
}

/** Parses the first line of `--version`: `rke2 version v1.36.4+rke2r1 (…)`. */
function versionOf(sections: Sections, distribution: DistributionName): string | null {
  for (const line of sections.lines('versions')) {
    const [path = '', text = ''] = line.split('\t');
    if (!path.endsWith(`/${distribution}`)) continue;
    const version = /\bv\d+\.\d+\.\d+\S*/.exec(text)?.[0];
    if (version !== undefined) return version;
  }
  return null;
}

/** Tab-separated fields: distribution, cluster id, `yes` if there is a datastore, directory. Only root can read this data. */
function parseClusterData(sections: Sections): ClusterData[] {
  return sections.lines('cluster-data').flatMap((line) => {
    const [distribution, clusterId = '', datastore, directory = ''] = line.split('\t');
    if ((distribution !== 'rke2' && distribution !== 'k3s') || !directory.startsWith('/')) return [];
    return [
      {
        distribution,
        directory,
        clusterId: /^[0-9a-f]{64}$/.test(clusterId) ? clusterId : null,
        hasDatastore: datastore === 'yes',
      },
    ];
  });
}
