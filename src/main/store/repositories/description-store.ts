import { and, asc, eq, ne, or } from 'drizzle-orm';
import type { Cluster, InstallStage } from '../../../shared/model/cluster.ts';
import type { Credential } from '../../../shared/model/credential.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import type { HostKey } from '../../../shared/model/host-key.ts';
import {
  type ClusterId,
  type CredentialId,
  clusterIdSchema,
  credentialIdSchema,
  type SiteId,
  siteIdSchema,
} from '../../../shared/model/ids.ts';
import { desiredRoleOf, type Node, type NodeStatus } from '../../../shared/model/node.ts';
import { type Site, siteSchema } from '../../../shared/model/site.ts';
import { isBootstrapped } from '../../../shared/rules/cluster/lifecycle.ts';
import { newId } from '../../platform/ids.ts';
import type { SiteDescription, SiteDescriptionStore } from '../../ports/stores.ts';
import { type MusterDatabase, read, transact } from '../database.ts';
import {
  clusterReader,
  clusterRow,
  credentialReader,
  credentialRow,
  hostKeyReader,
  hostKeyRow,
  nodeReader,
  siteReader,
} from '../rows/model-rows.ts';
import { readAll, readOne } from '../rows/row-reader.ts';
import { clusters, credentials, hostKeys, nodes, sites } from '../tables.ts';
import { applyNodes } from './description-nodes.ts';

/**
 * Rows are matched by name, so a site file needs no ids. `position` keeps the order of the file for export. Installed nodes that
 * are no longer in the file keep their rows until a run removes them.
 */
export function createDescriptionStore(db: MusterDatabase): SiteDescriptionStore {
  const apply = (description: SiteDescription) => {
    const siteId = applyDescription(db, description);
    const stored = load(db, siteId);
    if (stored !== null) return stored;
    throw new MusterError('internal', `Site ${description.site.name} disappeared while it was being saved.`);
  };
  return {
    apply: (description) => transact(db, 'descriptions.apply', () => apply(description)),
    applyAdoption: (description, name) =>
      transact(db, 'descriptions.applyAdoption', () => {
        const setStatus = (installStage: InstallStage, status: NodeStatus) => {
          const site = db.orm.select().from(sites).where(eq(sites.name, description.site.name)).get();
          const named = and(eq(clusters.siteId, site?.id ?? ''), eq(clusters.name, name));
          const cluster = db.orm
            .update(clusters)
            .set({ installStage, isManaged: null })
            .where(named)
            .returning()
            .get();
          const members = and(eq(nodes.clusterId, cluster?.id ?? ''), ne(nodes.status, 'removed'));
          db.orm
            .update(nodes)
            .set({ status, reassignment: null, installationError: null })
            .where(members)
            .run();
        };
        // The roles of pending nodes can change without a run.
        setStatus('none', 'pending');
        const { site } = apply(description);
        if (description.clusters.some((cluster) => cluster.name === name)) setStatus('completed', 'active');
        return load(db, site.id) ?? description;
      }),
    preview: (description) =>
      withRollback((keep) => transact(db, 'descriptions.preview', () => keep(apply(description)))),
    load: (siteId) => read(db, 'descriptions.load', () => load(db, siteId)),
  };
}

/** Thrown to roll back a transaction and still return its result. */
class RolledBack<T> extends Error {
  readonly outcome: T;

  constructor(outcome: T) {
    super('rolled back on purpose');
    this.outcome = outcome;
  }
}

/** Returns the value that `work` passes to `keep`, after the transaction has been rolled back. */
function withRollback<T>(work: (keep: (outcome: T) => never) => never): T {
  try {
    return work((outcome) => {
      throw new RolledBack(outcome);
    });
  } catch (error) {
    // The cast is safe: only `keep` throws this error.
    if (error instanceof RolledBack) return error.outcome as T;
    throw error;
  }
}

function applyDescription(db: MusterDatabase, description: SiteDescription): SiteId {
  const siteId = applySite(db, description.site);
  const credentialIds = applyCredentials(db, siteId, description.credentials);
  const credentialOf = (id: CredentialId | null) => (id === null ? null : (credentialIds.get(id) ?? id));
  const clusterIds = applyClusters(
    db,
    siteId,
    description.clusters.map((cluster) => ({ ...cluster, credentialId: credentialOf(cluster.credentialId) })),
  );
  const clusterOf = (id: ClusterId | null) => (id === null ? null : (clusterIds.get(id) ?? id));
  const inSite = new Set<string>(clusterIds.values());
  const bootstrapped = db.orm.select().from(clusters).all().filter(isBootstrapped);
  requireAdoptedClusters(
    bootstrapped.filter((cluster) => cluster.siteId === siteId && !inSite.has(cluster.id)),
    description.site.name,
  );
  applyNodes(db, siteId, {
    described: description.nodes.map((node) => ({
      ...node,
      siteId,
      clusterId: clusterOf(node.clusterId),
      credentialId: credentialOf(node.credentialId),
    })),
    running: new Set(bootstrapped.flatMap(({ id }) => (inSite.has(id) ? [id] : []))),
  });
  applyHostKeys(db, siteId, description.hostKeys);
  dropUnusedClusters(db, siteId, new Set(clusterIds.values()));
  dropUnusedCredentials(db, siteId, new Set(credentialIds.values()));
  return siteId;
}

/** The file that was used to adopt a cluster does not have it yet, and lists its hosts as spare hosts. */
function requireAdoptedClusters(
  missing: readonly { name: string; origin: string }[],
  siteName: string,
): void {
  const adopted = missing.find(({ origin }) => origin === 'registered');
  if (adopted === undefined) return;
  throw new MusterError(
    'bad-input',
    `The site file lacks the adopted cluster ${adopted.name} of ${siteName}. Nothing was changed.`,
    { fix: [commandStep('To get a site file that has it', 'export')] },
  );
}

function applySite(db: MusterDatabase, site: Site): SiteId {
  const { name, notes, loginKey = null } = siteSchema.parse(site);
  const existing = db.orm.select().from(sites).where(eq(sites.name, name)).get();
  if (existing === undefined) {
    const id = freeId(db, sites, { desired: site.id, prefix: 'site' });
    db.orm.insert(sites).values({ id, name, notes, loginKey, revision: 1 }).run();
    return siteIdSchema.parse(id);
  }
  db.orm
    .update(sites)
    .set({ notes, loginKey, revision: existing.revision + 1 })
    .where(eq(sites.id, existing.id))
    .run();
  return siteIdSchema.parse(existing.id);
}

/** @returns a map from the ids in the description to the saved ids. */
function applyCredentials(
  db: MusterDatabase,
  siteId: SiteId,
  described: readonly Credential[],
): ReadonlyMap<CredentialId, CredentialId> {
  const ids = new Map<CredentialId, CredentialId>();
  described.forEach((credential, position) => {
    const sameName = and(eq(credentials.siteId, siteId), eq(credentials.name, credential.name));
    const existing = db.orm.select({ id: credentials.id }).from(credentials).where(sameName).get();
    const id = credentialIdSchema.parse(
      existing?.id ?? freeId(db, credentials, { desired: credential.id, prefix: 'credential' }),
    );
    const row = credentialRow({ ...credential, id, siteId }, position);
    db.orm.insert(credentials).values(row).onConflictDoUpdate({ target: credentials.id, set: row }).run();
    ids.set(credential.id, id);
  });
  return ids;
}

function applyClusters(
  db: MusterDatabase,
  siteId: SiteId,
  described: readonly Cluster[],
): ReadonlyMap<ClusterId, ClusterId> {
  const ids = new Map<ClusterId, ClusterId>();
  described.forEach((cluster, position) => {
    const sameName = and(eq(clusters.siteId, siteId), eq(clusters.name, cluster.name));
    const existing = db.orm.select().from(clusters).where(sameName).get();
    if (existing !== undefined) checkClusterEdit(existing, cluster);
    const id = clusterIdSchema.parse(
      existing?.id ?? freeId(db, clusters, { desired: cluster.id, prefix: 'cluster' }),
    );
    const row = clusterRow({ ...cluster, id, siteId }, position);
    const { installStage: _installStage, isManaged: _isManaged, origin, ...settings } = row;
    // A site file must not make a read-only cluster writable.
    const changes = { ...settings, ...(existing?.installStage === 'none' && { origin }) };
    db.orm.insert(clusters).values(row).onConflictDoUpdate({ target: clusters.id, set: changes }).run();
    ids.set(cluster.id, id);
  });
  return ids;
}

interface ExistingCluster {
  readonly id: string;
  readonly name: string;
  readonly distribution: string;
  readonly installStage: string;
}

/** @throws MusterError `bad-input` if the distribution of an installed cluster changes. */
function checkClusterEdit(existing: ExistingCluster, desired: Cluster): void {
  if (existing.installStage === 'none' || existing.distribution === desired.distribution) return;
  throw new MusterError(
    'bad-input',
    `Cluster ${existing.name} runs ${existing.distribution}, but the site file has ${desired.distribution}. Muster cannot convert a cluster.`,
    {
      fix: [
        `To keep the cluster, set "distribution: ${existing.distribution}" in the site file.`,
        commandStep('To remove it so that you can install a new one', 'down', existing.name),
      ],
    },
  );
}

/**
 * A key that is not pinned yet replaces all keys of its endpoint, because an old key would let another machine impersonate the
 * host. The caller must have asked the user to confirm this.
 */
function applyHostKeys(db: MusterDatabase, siteId: SiteId, described: readonly HostKey[]): void {
  db.orm.update(hostKeys).set({ siteId: null, position: 0 }).where(eq(hostKeys.siteId, siteId)).run();
  const positions = new Map(described.map((key, position) => [key, position]));
  for (const [endpoint, keys] of Map.groupBy(described, (key) => key.endpoint)) {
    const ofEndpoint = eq(hostKeys.endpoint, endpoint);
    const pinned = new Set(
      db.orm
        .select()
        .from(hostKeys)
        .where(ofEndpoint)
        .all()
        .map(({ fingerprint }) => fingerprint),
    );
    if (keys.some(({ fingerprint }) => !pinned.has(fingerprint))) {
      db.orm.delete(hostKeys).where(ofEndpoint).run();
    }
    for (const key of keys) {
      const row = { ...hostKeyRow(key, positions.get(key) ?? 0), siteId };
      // A known key keeps its timestamps.
      const { firstSeenAt: _firstSeenAt, confirmedAt: _confirmedAt, ...set } = row;
      db.orm
        .insert(hostKeys)
        .values(row)
        .onConflictDoUpdate({ target: [hostKeys.endpoint, hostKeys.algorithm], set })
        .run();
    }
  }
}

function load(db: MusterDatabase, siteId: SiteId): SiteDescription | null {
  const site = readOne(db, siteReader, db.orm.select().from(sites).where(eq(sites.id, siteId)).get());
  if (site === null) return null;
  const { orm } = db;
  const inSite = and(
    eq(nodes.siteId, siteId),
    or(ne(nodes.status, 'removed'), eq(nodes.reassignment, 'spare')),
  );
  const siteClusters = readAll(
    db,
    clusterReader,
    orm.select().from(clusters).where(eq(clusters.siteId, siteId)).orderBy(asc(clusters.position)).all(),
  );
  return {
    site,
    credentials: readAll(
      db,
      credentialReader,
      orm
        .select()
        .from(credentials)
        .where(eq(credentials.siteId, siteId))
        .orderBy(asc(credentials.position))
        .all(),
    ),
    clusters: siteClusters,
    nodes: readAll(
      db,
      nodeReader,
      orm.select().from(nodes).where(inSite).orderBy(asc(nodes.position)).all(),
    ).flatMap((node) => asDesired(node, siteClusters)),
    hostKeys: readAll(
      db,
      hostKeyReader,
      orm.select().from(hostKeys).where(eq(hostKeys.siteId, siteId)).orderBy(asc(hostKeys.position)).all(),
    ),
  };
}

/** A node as it will be after its reassignment. A spare host keeps the cluster's login, because it has no other. */
function asDesired(node: Node, siteClusters: readonly Cluster[]): readonly Node[] {
  if (node.reassignment === 'absent') return [];
  if (node.reassignment !== 'spare') return [{ ...node, role: desiredRoleOf(node) }];
  const credentialId =
    node.credentialId ?? siteClusters.find(({ id }) => id === node.clusterId)?.credentialId ?? null;
  return [{ ...node, clusterId: null, role: null, isInitial: false, credentialId }];
}

/** Deletes clusters that are no longer in the site, if they are not installed and have no nodes or runs. */
function dropUnusedClusters(db: MusterDatabase, siteId: SiteId, described: ReadonlySet<ClusterId>): void {
  const unused = db.sqlite.prepare<[string], { id: string }>(
    `SELECT id FROM clusters WHERE site_id = ? AND install_stage = 'none'
       AND NOT EXISTS (SELECT 1 FROM nodes WHERE cluster_id = clusters.id)
       AND NOT EXISTS (SELECT 1 FROM runs WHERE cluster_id = clusters.id)`,
  );
  const desiredIds = new Set<string>(described);
  for (const { id } of unused.all(siteId)) {
    if (!desiredIds.has(id)) db.orm.delete(clusters).where(eq(clusters.id, id)).run();
  }
}

/** Deletes credentials that are no longer in the site and are unused, together with their stored secrets. */
function dropUnusedCredentials(
  db: MusterDatabase,
  siteId: SiteId,
  described: ReadonlySet<CredentialId>,
): void {
  const unused = db.sqlite.prepare<[string], { id: string }>(
    `SELECT id FROM credentials WHERE site_id = ?
       AND NOT EXISTS (SELECT 1 FROM nodes WHERE credential_id = credentials.id)
       AND NOT EXISTS (SELECT 1 FROM clusters WHERE credential_id = credentials.id)`,
  );
  const forget = db.sqlite.prepare(`DELETE FROM sealed_secrets WHERE id = ? AND kind LIKE 'credential-%'`);
  const desiredIds = new Set<string>(described);
  for (const { id } of unused.all(siteId)) {
    if (desiredIds.has(id)) continue;
    db.orm.delete(credentials).where(eq(credentials.id, id)).run();
    forget.run(id);
  }
}

/** Returns the desired id, or a new one if that is taken. */
function freeId(
  db: MusterDatabase,
  table: typeof sites | typeof credentials | typeof clusters,
  id: { readonly desired: string; readonly prefix: string },
): string {
  const taken = db.orm.select({ id: table.id }).from(table).where(eq(table.id, id.desired)).get();
  return taken === undefined ? id.desired : newId(id.prefix);
}
