import { and, asc, desc, eq, ne, type SQL, sql } from 'drizzle-orm';
import { clusterSchema, installStageSchema } from '../../../shared/model/cluster.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { type HostFacts, hostFactsSchema } from '../../../shared/model/facts.ts';
import type { NodeId } from '../../../shared/model/ids.ts';
import { type NodeStatus, nodeStatusSchema } from '../../../shared/model/node.ts';
import { canTransition } from '../../../shared/rules/cluster/lifecycle.ts';
import type {
  CleanupStore,
  ClusterStore,
  CredentialStore,
  HostKeyStore,
  NodeStatusChange,
  NodeStore,
  SiteStore,
} from '../../ports/stores.ts';
import { type MusterDatabase, read, transact } from '../database.ts';
import {
  cleanupReader,
  clusterReader,
  credentialReader,
  hostKeyReader,
  hostKeyRow,
  jsonOrNull,
  nodeReader,
  siteReader,
} from '../rows/model-rows.ts';
import { readAll, readOne } from '../rows/row-reader.ts';
import { cleanups, clusters, credentials, hostKeys, nodes, sites } from '../tables.ts';

export function createSiteStore(db: MusterDatabase): SiteStore {
  return {
    list: () =>
      read(db, 'sites.list', () =>
        readAll(db, siteReader, db.orm.select().from(sites).orderBy(asc(sites.name)).all()),
      ),
    byName: (name) =>
      read(db, 'sites.byName', () =>
        readOne(db, siteReader, db.orm.select().from(sites).where(eq(sites.name, name)).get()),
      ),
    revision: (id) =>
      read(
        db,
        'sites.revision',
        () => db.orm.select().from(sites).where(eq(sites.id, id)).get()?.revision ?? 0,
      ),
  };
}

export function createClusterStore(db: MusterDatabase): ClusterStore {
  return {
    list: () =>
      read(db, 'clusters.list', () =>
        readAll(
          db,
          clusterReader,
          db.orm.select().from(clusters).orderBy(asc(clusters.siteId), asc(clusters.position)).all(),
        ),
      ),
    byId: (id) =>
      read(db, 'clusters.byId', () =>
        readOne(db, clusterReader, db.orm.select().from(clusters).where(eq(clusters.id, id)).get()),
      ),
    byName: (siteId, name) =>
      read(db, 'clusters.byName', () => {
        const named = and(eq(clusters.siteId, siteId), eq(clusters.name, name));
        return readOne(db, clusterReader, db.orm.select().from(clusters).where(named).get());
      }),
    setInstallStage: (id, stage) =>
      transact(db, 'clusters.setInstallStage', () => {
        const installStage = installStageSchema.parse(stage);
        // Muster installs whatever runs there next.
        const origin = installStage === 'none' && { origin: 'created', isManaged: null };
        const { changes } = db.orm
          .update(clusters)
          .set({ installStage, ...origin })
          .where(eq(clusters.id, id))
          .run();
        if (changes === 0) throw new MusterError('not-found', `There is no cluster ${id} in the database.`);
      }),
    setRunSettings: ({ id, siteId, timeouts, onboarding }) =>
      transact(db, 'clusters.setRunSettings', () => {
        db.orm
          .update(clusters)
          .set({
            timeouts: jsonOrNull(clusterSchema.shape.timeouts, timeouts ?? null),
            onboarding: jsonOrNull(clusterSchema.shape.onboarding, onboarding ?? null),
          })
          .where(eq(clusters.id, id))
          .run();
        db.orm
          .update(sites)
          .set({ revision: sql`${sites.revision} + 1` })
          .where(eq(sites.id, siteId))
          .run();
      }),
    setManaged: (id, isManaged) =>
      transact(db, 'clusters.setManaged', () => {
        db.orm
          .update(clusters)
          .set({ isManaged: isManaged ? 'true' : null })
          .where(eq(clusters.id, id))
          .run();
      }),
  };
}

export function createCredentialStore(db: MusterDatabase): CredentialStore {
  return {
    ofSite: (siteId) =>
      read(db, 'credentials.ofSite', () => {
        const ofSite = db.orm.select().from(credentials).where(eq(credentials.siteId, siteId));
        return readAll(db, credentialReader, ofSite.orderBy(asc(credentials.position)).all());
      }),
    byId: (id) =>
      read(db, 'credentials.byId', () =>
        readOne(db, credentialReader, db.orm.select().from(credentials).where(eq(credentials.id, id)).get()),
      ),
  };
}

export interface NodeStoreOptions {
  readonly redact: (text: string) => string;
}

export function createNodeStore(db: MusterDatabase, options: NodeStoreOptions): NodeStore {
  const list = (where: SQL | undefined, order: 'as-described' | 'as-installed') => {
    const by =
      order === 'as-described'
        ? [asc(nodes.position)]
        : [desc(nodes.role), desc(nodes.isInitial), asc(nodes.hostname)];
    return readAll(
      db,
      nodeReader,
      db.orm
        .select()
        .from(nodes)
        .where(where)
        .orderBy(...by)
        .all(),
    );
  };
  const byId = db.orm
    .select()
    .from(nodes)
    .where(eq(nodes.id, sql.placeholder('id')))
    .prepare();
  return {
    ofSite: (siteId) => read(db, 'nodes.ofSite', () => list(eq(nodes.siteId, siteId), 'as-described')),
    ofCluster: (clusterId) =>
      read(db, 'nodes.ofCluster', () =>
        list(and(eq(nodes.clusterId, clusterId), ne(nodes.status, 'removed')), 'as-installed'),
      ),
    byId: (id) => read(db, 'nodes.byId', () => readOne(db, nodeReader, byId.get({ id }))),
    setFacts: (id, facts) => transact(db, 'nodes.setFacts', () => setFacts(db, id, facts)),
    setFactsOfAll: (facts) =>
      transact(db, 'nodes.setFactsOfAll', () => {
        for (const [id, hostFacts] of facts) setFacts(db, id, hostFacts);
      }),
    setStatus: (id, change) =>
      transact(db, 'nodes.moveStatus', () => moveStatus(db, options, { id, change })),
    setInitial: (id) =>
      transact(
        db,
        'nodes.setInitial',
        () => void db.orm.update(nodes).set({ isInitial: true }).where(eq(nodes.id, id)).run(),
      ),
    place: (id, placement) =>
      transact(db, 'nodes.place', () => {
        const columns = { ...placement, ...(placement.role !== 'server' && { isInitial: false }) };
        if (db.orm.update(nodes).set(columns).where(eq(nodes.id, id)).run().changes === 0) throw noNode(id);
      }),
  };
}

function setFacts(db: MusterDatabase, id: NodeId, facts: HostFacts): void {
  const column = jsonOrNull(hostFactsSchema, facts);
  const { changes } = db.orm.update(nodes).set({ facts: column }).where(eq(nodes.id, id)).run();
  if (changes === 0) throw noNode(id);
}

function moveStatus(
  db: MusterDatabase,
  options: NodeStoreOptions,
  move: { readonly id: NodeId; readonly change: NodeStatusChange },
): void {
  const { id, change } = move;
  const found = db.orm
    .select({ status: nodes.status, hostname: nodes.hostname })
    .from(nodes)
    .where(eq(nodes.id, id))
    .get();
  if (found === undefined) throw noNode(id);
  checkMove(found.hostname, nodeStatusSchema.parse(found.status), change.status);
  const { startedAt, finishedAt, error } = change;
  db.orm
    .update(nodes)
    .set({
      status: change.status,
      // A new attempt clears the finish time of the previous one.
      ...(startedAt !== undefined && { installationStartedAt: startedAt, installationFinishedAt: null }),
      ...(finishedAt !== undefined && { installationFinishedAt: finishedAt }),
      ...(error !== undefined && { installationError: error === null ? null : options.redact(error) }),
    })
    .where(eq(nodes.id, id))
    .run();
}

function checkMove(hostname: string, from: NodeStatus, to: NodeStatus): void {
  if (canTransition(from, to)) return;
  throw new MusterError('internal', `${hostname} is ${from} and cannot become ${to}.`);
}

function noNode(id: NodeId): MusterError {
  return new MusterError('not-found', `There is no node ${id} in the database.`);
}

/** Keeps one key per endpoint and algorithm. Pinning another key replaces it, so the caller must ask the user first. */
export function createHostKeyStore(db: MusterDatabase): HostKeyStore {
  const order = [asc(hostKeys.endpoint), asc(hostKeys.algorithm)] as const;
  return {
    byEndpoint: (endpoint) =>
      read(db, 'hostKeys.byEndpoint', () => {
        const ofEndpoint = db.orm.select().from(hostKeys).where(eq(hostKeys.endpoint, endpoint));
        return readAll(db, hostKeyReader, ofEndpoint.orderBy(...order).all());
      }),
    pin: (key) =>
      transact(db, 'hostKeys.pin', () => {
        const {
          endpoint: _endpoint,
          algorithm: _algorithm,
          position: _position,
          ...columns
        } = hostKeyRow(key, 0);
        db.orm
          .insert(hostKeys)
          .values(hostKeyRow(key, 0))
          .onConflictDoUpdate({ target: [hostKeys.endpoint, hostKeys.algorithm], set: columns })
          .run();
      }),
    replace: (key) =>
      transact(db, 'hostKeys.replace', () => {
        const here = eq(hostKeys.endpoint, key.endpoint);
        const before = db.orm.select().from(hostKeys).where(here).all();
        const fromSiteFile = before.find(({ siteId }) => siteId !== null);
        db.orm.delete(hostKeys).where(here).run();
        const row = { ...hostKeyRow(key, fromSiteFile?.position ?? 0), siteId: fromSiteFile?.siteId ?? null };
        db.orm.insert(hostKeys).values(row).run();
      }),
    all: () =>
      read(db, 'hostKeys.all', () =>
        readAll(
          db,
          hostKeyReader,
          db.orm
            .select()
            .from(hostKeys)
            .orderBy(...order)
            .all(),
        ),
      ),
  };
}

export function createCleanupStore(db: MusterDatabase): CleanupStore {
  return {
    list: () =>
      read(db, 'cleanups.list', () =>
        readAll(db, cleanupReader, db.orm.select().from(cleanups).orderBy(asc(cleanups.hostname)).all()),
      ),
    save: (cleanup) =>
      transact(db, 'cleanups.save', () => {
        db.orm
          .insert(cleanups)
          .values(cleanup)
          .onConflictDoUpdate({ target: cleanups.nodeId, set: cleanup })
          .run();
      }),
    remove: (nodeId) =>
      transact(db, 'cleanups.remove', () => {
        db.orm.delete(cleanups).where(eq(cleanups.nodeId, nodeId)).run();
      }),
  };
}
