import { imageKey, replaceableImages, traitsOf } from '../../shared/rules/cluster/distributions.ts';
import { fileNameCheck } from '../../shared/rules/cluster/managed-files.ts';
import { findDuplicates } from '../../shared/rules/cluster/topology.ts';
import { versionProblem } from '../../shared/rules/cluster/versions.ts';
import { normalizeAddress } from '../../shared/rules/hosts/addresses.ts';
import { hostnameProblem, labelKeyProblem, plainNameProblem } from '../../shared/rules/hosts/names.ts';
import { variableKeyProblem } from '../../shared/rules/site/protected-variables.ts';
import { checkSecrets } from './check-secrets.ts';
import { parseHostKey } from './host-key-text.ts';
import { explainIssues } from './schema/explain-issues.ts';
import { authority } from './schema/fields.ts';
import { checkPlainValues } from './schema/plain-values.ts';
import {
  type FileCluster,
  type FileCredential,
  type FileHost,
  type SiteFile,
  siteFileSchema,
} from './schema/site-file-schema.ts';
import type { Path, SiteProblem } from './site-problem.ts';
import { formatPath, nearest, quoted } from './site-problem.ts';

export type CheckedSite =
  | { readonly ok: true; readonly site: SiteFile }
  | { readonly ok: false; readonly problems: readonly SiteProblem[] };

/**
 * Validates a site, whether it comes from a site file or from the editor: plain values, then the schema, then names and references.
 * Each stage reports all its problems, and the next runs only if there were none. Paths use the keys of the site file.
 */
export function checkSite(site: unknown): CheckedSite {
  const unsafe = checkPlainValues(site);
  if (unsafe.length > 0) return { ok: false, problems: unsafe };
  const parsed = siteFileSchema.safeParse(site);
  if (!parsed.success) return { ok: false, problems: explainIssues(parsed.error.issues, site) };
  const problems = [
    ...checkNames(parsed.data),
    ...checkSecrets(parsed.data),
    ...checkReferences(parsed.data),
  ];
  return problems.length === 0 ? { ok: true, site: parsed.data } : { ok: false, problems };
}

type NameCheck = (name: string) => string | null;

function checkKeys(map: object | undefined, path: Path, check: NameCheck): readonly SiteProblem[] {
  return Object.keys(map ?? {}).flatMap((key) => {
    const problem = check(key);
    if (problem === null) return [];
    const message = `${quoted(key)} is not a valid key in ${formatPath(path)}: ${problem}.`;
    return [{ path: [...path, key], atKey: true, message, fix: 'Use another name, or remove it.' }];
  });
}

function checkHostKeys(host: FileHost, path: Path): readonly SiteProblem[] {
  const listed = Array.isArray(host.hostKey);
  const keys = host.hostKey === undefined ? [] : [host.hostKey].flat();
  return keys.flatMap((text, index) => {
    const read = parseHostKey(text);
    if (typeof read !== 'string') return [];
    const here = [...path, 'hostKey', ...(listed ? [index] : [])];
    const fix =
      'Copy the line from /etc/ssh/ssh_host_ed25519_key.pub on the host, or the output of `ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub`.';
    return [{ path: here, message: `${formatPath(here)} is ${quoted(text)}: ${read}.`, fix }];
  });
}

function checkHostNames(name: string, host: FileHost): readonly SiteProblem[] {
  const path = ['hosts', name];
  const labels = checkKeys(host.labels, [...path, 'labels'], labelKeyProblem);
  return [
    ...labels,
    ...checkKeys(host.variables, [...path, 'variables'], variableKeyProblem),
    ...checkHostKeys(host, path),
  ];
}

function registryNameProblem(name: string): string | null {
  return name === '*' || authority.safeParse(name).success
    ? null
    : 'it is not a registry name such as registry.site:5000';
}

function checkClusterNames(name: string, cluster: FileCluster, { hosts }: SiteFile): readonly SiteProblem[] {
  const path = ['clusters', name];
  const known = replaceableImages[cluster.distribution].join(', ');
  const isImage = (text: string) =>
    imageKey(cluster.distribution, text) === null ? `it is not one of ${known}` : null;
  return [
    ...checkKeys(cluster.variables, [...path, 'variables'], variableKeyProblem),
    ...checkKeys(cluster.secrets, [...path, 'secrets'], plainNameProblem),
    ...checkKeys(cluster.registry?.mirrors, [...path, 'registry', 'mirrors'], registryNameProblem),
    ...checkKeys(cluster.registry?.configs, [...path, 'registry', 'configs'], registryNameProblem),
    ...checkKeys(cluster.files, [...path, 'files'], fileNameCheck(cluster, hosts)),
    ...checkKeys(cluster.imageOverrides, [...path, 'imageOverrides'], isImage),
  ];
}

/** Checks the names of hosts, clusters, logins, labels, variables and registries. */
function checkNames(file: SiteFile): readonly SiteProblem[] {
  return [
    ...checkKeys(file.hosts, ['hosts'], hostnameProblem),
    ...checkKeys(file.credentials, ['credentials'], plainNameProblem),
    ...checkKeys(file.clusters, ['clusters'], plainNameProblem),
    ...Object.entries(file.hosts).flatMap(([name, host]) => checkHostNames(name, host)),
    ...Object.entries(file.clusters ?? {}).flatMap((entry) => checkClusterNames(...entry, file)),
  ];
}

/** An entry for a host under a cluster's servers or agents. */
interface Membership {
  readonly host: string;
  readonly path: Path;
  readonly atKey: boolean;
}

/** A top-level section of the file, in which names are looked up. */
interface Section {
  readonly what: string;
  readonly entries: Readonly<Record<string, unknown>>;
}

function unknownName(path: Path, name: string, section: Section): SiteProblem {
  const names = Object.keys(section.entries);
  const near = nearest(name, names);
  const known = names.slice(0, 10).join(', ') || 'none';
  const fix =
    near === null
      ? `Add it under ${section.what}, or use one of: ${known}.`
      : `Use ${near}, or add ${quoted(name)} under ${section.what}.`;
  return {
    path,
    message: `${formatPath(path)} refers to ${quoted(name)}, which is not defined under ${section.what}.`,
    fix,
  };
}

function checkReference(path: Path, name: string | undefined, section: Section): readonly SiteProblem[] {
  return name === undefined || Object.hasOwn(section.entries, name) ? [] : [unknownName(path, name, section)];
}

function memberships(name: string, cluster: FileCluster): readonly Membership[] {
  const path = ['clusters', name];
  const servers = Object.keys(cluster.servers).map((host) => ({
    host,
    path: [...path, 'servers', host],
    atKey: true,
  }));
  const agents = (cluster.agents ?? []).map((host, index) => ({
    host,
    path: [...path, 'agents', index],
    atKey: false,
  }));
  return [...servers, ...agents];
}

function checkMembers(file: SiteFile): readonly SiteProblem[] {
  const hosts = { what: 'hosts', entries: file.hosts };
  const all = Object.entries(file.clusters ?? {}).flatMap(([name, cluster]) => memberships(name, cluster));
  const first = new Map<string, Membership>();
  return all.flatMap((member) => {
    const { host, path, atKey } = member;
    if (!Object.hasOwn(file.hosts, host)) return [{ ...unknownName(path, host, hosts), atKey }];
    const before = first.get(host);
    if (before === undefined) {
      first.set(host, member);
      return [];
    }
    const message = `${host} is already listed at ${formatPath(before.path)}.`;
    return [
      {
        path,
        atKey,
        message,
        fix: 'Remove one of the entries. A host can have only one role, in one cluster.',
      },
    ];
  });
}

function checkInitial(name: string, cluster: FileCluster): readonly SiteProblem[] {
  const path = ['clusters', name, 'servers'];
  const initial = Object.entries(cluster.servers).filter(([, server]) => server?.initial === true);
  const isEmpty = Object.keys(cluster.servers).length + (cluster.agents ?? []).length === 0;
  // An empty cluster is valid, so that its hosts can be added later. It cannot be installed yet.
  if (initial.length === 1 || isEmpty) return [];
  const names = initial.map(([server]) => server).join(', ');
  const message =
    initial.length === 0
      ? `${formatPath(path)} has no initial server.`
      : `${formatPath(path)} has ${initial.length} initial servers: ${names}.`;
  const fix = 'Set "initial: true" on exactly one server: the one that bootstraps the cluster.';
  return [{ path, atKey: true, message, fix }];
}

function checkDistribution(name: string, cluster: FileCluster): readonly SiteProblem[] {
  const path = ['clusters', name];
  const { title, cnis, exampleVersion } = traitsOf(cluster.distribution);
  const problem = versionProblem(cluster.distribution, cluster.version);
  const version = {
    path: [...path, 'version'],
    message: `${formatPath([...path, 'version'])} is ${quoted(cluster.version)}: ${problem}.`,
    fix: `Use a version such as ${exampleVersion}.`,
  };
  const { cni } = cluster;
  const network = {
    path: [...path, 'cni'],
    message: `${formatPath([...path, 'cni'])} is "${cni}", which ${title} does not include.`,
    fix: `Use one of: ${cnis.join(', ')}.`,
  };
  return [
    ...(problem === null ? [] : [version]),
    ...(cni === undefined || cnis.includes(cni) ? [] : [network]),
  ];
}

function checkAddresses(name: string, cluster: FileCluster, file: SiteFile): readonly SiteProblem[] {
  const members = memberships(name, cluster).filter(({ host }) => Object.hasOwn(file.hosts, host));
  const shared = findDuplicates(members, {
    value: ({ host }) => normalizeAddress(file.hosts[host]?.address ?? ''),
    name: ({ host }) => host,
  });
  return [...shared].flatMap(([address, hosts]) => {
    const [first = '', ...others] = new Set(hosts);
    return others.map((host) => ({
      path: ['hosts', host, 'address'],
      message: `${host} and ${first} both have the address ${address}.`,
      fix: 'Give each host of a cluster its own address.',
    }));
  });
}

/** Host keys are pinned per SSH address, so a second host at the same address could replace the key of the first. */
function checkSshAddresses(file: SiteFile): readonly SiteProblem[] {
  const shared = findDuplicates(Object.entries(file.hosts), {
    value: ([, host]) => {
      const address = host.useExternalAddress === true ? host.externalAddress : host.address;
      return JSON.stringify([normalizeAddress(address ?? '') ?? address, host.port ?? 22, host.jump]);
    },
    name: ([name]) => name,
  });
  return [...shared.values()].flatMap((hosts) => {
    const [first = '', ...others] = hosts;
    return others.map((host) => ({
      path: ['hosts', host, 'address'],
      message: `${host} and ${first} have the same SSH address.`,
      fix: 'Remove one of them, or correct its address or port.',
    }));
  });
}

function checkCluster(name: string, cluster: FileCluster, file: SiteFile): readonly SiteProblem[] {
  const credentials = { what: 'credentials', entries: file.credentials ?? {} };
  return [
    ...checkDistribution(name, cluster),
    ...checkReference(['clusters', name, 'credential'], cluster.credential, credentials),
    ...checkReference(
      ['clusters', name, 'onboarding', 'gitops', 'repository', 'host'],
      cluster.onboarding?.gitops?.repository?.host,
      { what: 'hosts', entries: file.hosts },
    ),
    ...checkInitial(name, cluster),
    ...checkAddresses(name, cluster, file),
  ];
}

/** Returns the host followed by its jump hosts. In a loop, the last entry is the first host that repeats. */
function routeTo(file: SiteFile, name: string): readonly string[] {
  const route: string[] = [];
  let here: string | undefined = name;
  while (here !== undefined && !route.includes(here) && Object.hasOwn(file.hosts, here)) {
    route.push(here);
    here = file.hosts[here]?.jump;
  }
  return here !== undefined && route.includes(here) ? [...route, here] : route;
}

function checkJump(file: SiteFile, name: string): readonly SiteProblem[] {
  const route = routeTo(file, name);
  if (route.length < 2 || route.at(-1) !== name) return [];
  const path = ['hosts', name, 'jump'];
  return [
    {
      path,
      message: `The jump hosts for ${name} form a loop: ${route.join(' → ')}.`,
      fix: 'Remove "jump" from one of these hosts.',
    },
  ];
}

/** Computed once, because a site can have 5,000 hosts. */
interface MemberIndex {
  readonly clusterOf: ReadonlyMap<string, readonly [string, FileCluster]>;
  readonly hasUnknownHosts: boolean;
}

function indexMembers(file: SiteFile): MemberIndex {
  const clusterOf = new Map<string, readonly [string, FileCluster]>();
  for (const [key, cluster] of Object.entries(file.clusters ?? {}))
    for (const { host } of memberships(key, cluster))
      if (!clusterOf.has(host)) clusterOf.set(host, [key, cluster]);
  const hasUnknownHosts = [...clusterOf.keys()].some((host) => !Object.hasOwn(file.hosts, host));
  return { clusterOf, hasUnknownHosts };
}

/**
 * Every host outside an adopted cluster needs a login, its own or its cluster's; there is no default of root. A spare host is not reported while a cluster
 * refers to an unknown host, because that may be a misspelling of its name.
 */
function checkLogin(
  file: SiteFile,
  name: string,
  { clusterOf, hasUnknownHosts }: MemberIndex,
): readonly SiteProblem[] {
  const cluster = clusterOf.get(name);
  if (cluster === undefined && hasUnknownHosts) return [];
  const { credential = file.hosts[name]?.credential, adopted } = cluster?.[1] ?? {};
  if (credential !== undefined || adopted === true) return [];
  const fix =
    cluster === undefined
      ? 'Add "credential:" to the host.'
      : `Add "credential:" to the host or to clusters.${cluster[0]}.`;
  return [{ path: ['hosts', name], atKey: true, message: `${name} has no login.`, fix }];
}

function checkHost(file: SiteFile, name: string, members: MemberIndex): readonly SiteProblem[] {
  const host = file.hosts[name];
  const path = ['hosts', name];
  const external =
    host?.useExternalAddress === true && host.externalAddress === undefined
      ? [
          {
            path: [...path, 'useExternalAddress'],
            message: `${name} has useExternalAddress set, but has no externalAddress.`,
            fix: 'Add externalAddress, or remove useExternalAddress.',
          },
        ]
      : [];
  return [
    ...checkReference([...path, 'jump'], host?.jump, { what: 'hosts', entries: file.hosts }),
    ...checkReference([...path, 'credential'], host?.credential, {
      what: 'credentials',
      entries: file.credentials ?? {},
    }),
    ...checkJump(file, name),
    ...checkLogin(file, name, members),
    ...external,
  ];
}

const methods = ['key', 'password', 'keyboardInteractive', 'agent'] as const;

function checkCredential(name: string, credential: FileCredential): readonly SiteProblem[] {
  const path = ['credentials', name];
  const used = methods.filter((method) => credential[method] !== undefined && credential[method] !== false);
  const one = `exactly one of ${methods.join(', ')}`;
  if (used.length !== 1) {
    const found = used.length === 0 ? 'no login method' : `${used.length} login methods: ${used.join(', ')}`;
    return [{ path, atKey: true, message: `${formatPath(path)} has ${found}.`, fix: `Set ${one}.` }];
  }
  return credential.passphrase !== undefined && used[0] !== 'key'
    ? [
        {
          path: [...path, 'passphrase'],
          atKey: true,
          message: `${formatPath(path)} has a passphrase but no key.`,
          fix: 'Remove the passphrase.',
        },
      ]
    : [];
}

/** Checks the rules that involve more than one part of the site. */
function checkReferences(file: SiteFile): readonly SiteProblem[] {
  const members = indexMembers(file);
  const clusters = Object.entries(file.clusters ?? {}).flatMap(([name, cluster]) =>
    checkCluster(name, cluster, file),
  );
  const reported = new Set(clusters.map(({ path }) => path.join('\n')));
  return [
    ...Object.entries(file.credentials ?? {}).flatMap(([name, credential]) =>
      checkCredential(name, credential),
    ),
    ...Object.keys(file.hosts).flatMap((name) => checkHost(file, name, members)),
    ...checkMembers(file),
    ...clusters,
    ...checkSshAddresses(file).filter(({ path }) => !reported.has(path.join('\n'))),
  ];
}
