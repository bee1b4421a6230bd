import type { Cluster } from '../../model/cluster.ts';
import type { Credential } from '../../model/credential.ts';
import type { Node } from '../../model/node.ts';

/** The contents of a site, from a site file or from the database. */
export interface SiteParts {
  readonly credentials: readonly Credential[];
  readonly clusters: readonly Cluster[];
  readonly nodes: readonly Node[];
}

/** One change that an import would make. */
export interface PartChange {
  readonly kind: 'adds' | 'changes' | 'leaves' | 'stays';
  readonly what: 'host' | 'cluster' | 'credential';
  readonly name: string;
  readonly details: readonly string[];
}

/** Fields that are not compared, because they identify a row or hold runtime state. */
const ignoredFields: ReadonlySet<string> = new Set([
  'id',
  'siteId',
  'name',
  'hostname',
  'origin',
  'isManaged',
  'installStage',
  'status',
  'reassignment',
  'facts',
  'installationStartedAt',
  'installationFinishedAt',
  'installationError',
]);

/**
 * Lists the changes from the saved site (`before`) to the imported one (`after`), hosts first. `named` is what the file itself
 * lists.
 */
export function siteChanges(before: SiteParts, after: SiteParts, named: SiteParts): readonly PartChange[] {
  const hosts = {
    what: 'host',
    nameOf: (node: Node) => node.hostname,
    read: (node: Node, site: SiteParts) => readNode(node, site),
  } as const;
  const clusters = {
    what: 'cluster',
    nameOf: (cluster: Cluster) => cluster.name,
    read: (cluster: Cluster, site: SiteParts) => readCluster(cluster, site),
  } as const;
  const logins = {
    what: 'credential',
    nameOf: (credential: Credential) => credential.name,
    read: (credential: Credential) => settingsOf(credential),
  } as const;
  return [
    ...compare(hosts, { before, after, named, of: (site) => site.nodes }),
    ...compare(clusters, { before, after, named, of: (site) => site.clusters }),
    ...compare(logins, { before, after, named, of: (site) => site.credentials }),
  ];
}

interface Kind<T> {
  readonly what: PartChange['what'];
  readonly nameOf: (item: T) => string;
  readonly read: (item: T, site: SiteParts) => Readonly<Record<string, unknown>>;
}

interface Sides<T> {
  readonly before: SiteParts;
  readonly after: SiteParts;
  readonly named: SiteParts;
  readonly of: (site: SiteParts) => readonly T[];
}

function compare<T>(kind: Kind<T>, { before, after, named, of }: Sides<T>): PartChange[] {
  const { what, nameOf, read } = kind;
  const previous = new Map(of(before).map((item) => [nameOf(item), item]));
  const next = new Map(of(after).map((item) => [nameOf(item), item]));
  const inFile = new Set(of(named).map(nameOf));
  const leaving = [...previous.keys()].filter((name) => !next.has(name));
  const coming = [...next].flatMap(([name, item]): PartChange[] => {
    const old = previous.get(name);
    if (old === undefined) return [{ kind: 'adds', what, name, details: [] }];
    const details = differences(read(old, before), read(item, after));
    const stays: PartChange[] = inFile.has(name) ? [] : [{ kind: 'stays', what, name, details: [] }];
    return details.length === 0 ? stays : [...stays, { kind: 'changes', what, name, details }];
  });
  return [...coming, ...leaving.map((name): PartChange => ({ kind: 'leaves', what, name, details: [] }))];
}

/** Replaces IDs with names. IDs mean nothing to the user, and differ between a file and the database. */
function readNode(node: Node, site: SiteParts): Readonly<Record<string, unknown>> {
  const { clusterId, credentialId, jumpHostId, ...own } = node;
  return {
    ...settingsOf(own),
    cluster: site.clusters.find(({ id }) => id === clusterId)?.name ?? null,
    credential: site.credentials.find(({ id }) => id === credentialId)?.name ?? null,
    jump: site.nodes.find(({ id }) => id === jumpHostId)?.hostname ?? null,
  };
}

function readCluster(cluster: Cluster, site: SiteParts): Readonly<Record<string, unknown>> {
  const { credentialId, ...own } = cluster;
  return {
    ...settingsOf(own),
    credential: site.credentials.find(({ id }) => id === credentialId)?.name ?? null,
  };
}

function settingsOf(row: object): Readonly<Record<string, unknown>> {
  return Object.fromEntries(Object.entries(row).filter(([name]) => !ignoredFields.has(name)));
}

function differences(
  before: Readonly<Record<string, unknown>>,
  after: Readonly<Record<string, unknown>>,
): string[] {
  const names = [...new Set([...Object.keys(before), ...Object.keys(after)])];
  return names.flatMap((name) => {
    const [old, desired] = [JSON.stringify(before[name]) ?? '', JSON.stringify(after[name]) ?? ''];
    if (old === desired) return [];
    const [from, to] = [plain(before[name]), plain(after[name])];
    return [from === null || to === null ? `${name} changed` : `${name}: ${from} → ${to}`];
  });
}

/** Returns null for values that are too complex to show inline. */
function plain(value: unknown): string | null {
  if (value === undefined || value === null) return 'none';
  if (typeof value === 'string') return value;
  return typeof value === 'number' || typeof value === 'boolean' ? `${value}` : null;
}
