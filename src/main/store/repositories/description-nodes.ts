import { eq, getTableColumns, inArray, sql } from 'drizzle-orm';
import { MusterError } from '../../../shared/model/error.ts';
import { type NodeId, nodeIdSchema, type SiteId } from '../../../shared/model/ids.ts';
import { type Node, type NodeStatus, nodeStatusSchema } from '../../../shared/model/node.ts';
import { isOccupied } from '../../../shared/rules/cluster/lifecycle.ts';
import { newId } from '../../platform/ids.ts';
import type { MusterDatabase } from '../database.ts';
import { nodeRow } from '../rows/model-rows.ts';
import { isUniqueViolation } from '../store-error.ts';
import { nodes } from '../tables.ts';

/** A desired node and its existing row. */
interface Pairing {
  readonly desired: Node;
  readonly existing: ExistingNode | null;
  readonly position: number;
}

type NodeRow = typeof nodes.$inferInsert;

/** A full row for a new node, or only the editable columns for an existing one. */
type Change = { readonly desired: Node } & (
  | { readonly existing: null; readonly row: NodeRow }
  | { readonly existing: ExistingNode; readonly row: Partial<NodeRow> }
);

/**
 * Updates the nodes of a site to match `described`, whose cluster and credential ids must already be the saved ones. A removed node
 * that is added again reuses its row and becomes `pending`. An installed node keeps its cluster and role, and gets a reassignment.
 * @param running ids of the described clusters that are bootstrapped. Only their nodes can be reassigned.
 */
export function applyNodes(
  db: MusterDatabase,
  siteId: SiteId,
  {
    described,
    running,
  }: { readonly described: readonly Node[]; readonly running: ReadonlySet<string | null> },
): void {
  const existing = existingNodes(db, siteId);
  checkInitialServer(
    existing.filter(({ clusterId }) => !running.has(clusterId)),
    described,
  );
  const pairings = withStoredIds(db, pair(described, existing));
  const changes = pairings.flatMap((pairing) => changeOf(pairing, running) ?? []);
  clearUniqueColumns(db, changes);
  const desiredIds = new Set(pairings.map(({ desired }) => String(desired.id)));
  const absent = existing.filter(({ id }) => !desiredIds.has(id));
  dropAbsent(db, absent);
  // A spare host that was once installed keeps its row for the run history, but must no longer be listed.
  const leaving = absent.filter(({ status, clusterId, reassignment, installationStartedAt }) =>
    isOccupied(status)
      ? running.has(clusterId)
      : reassignment !== null || (clusterId === null && installationStartedAt !== null),
  );
  for (const { id } of leaving)
    db.orm.update(nodes).set({ reassignment: 'absent', isInitial: false }).where(eq(nodes.id, id)).run();
  write(db, changes);
}

function existingNodes(db: MusterDatabase, siteId: SiteId): readonly ExistingNode[] {
  const rows = db.orm.select().from(nodes).where(eq(nodes.siteId, siteId)).all();
  return rows.map((row) => ({ ...row, status: nodeStatusSchema.parse(row.status) }));
}

/** Matches by host name. If several rows have the name, prefers one that is not removed, then one in the same cluster. */
function pair(described: readonly Node[], existing: readonly ExistingNode[]): readonly Pairing[] {
  const taken = new Set<string>();
  const sameName = Map.groupBy(existing, ({ hostname }) => hostname);
  const score = (row: ExistingNode, desired: Node) =>
    (row.status === 'removed' ? 0 : 2) + (row.clusterId === desired.clusterId ? 1 : 0);
  return described.map((desired, position) => {
    const [best] = (sameName.get(desired.hostname) ?? [])
      .filter((row) => !taken.has(row.id))
      .sort((one, other) => score(other, desired) - score(one, desired));
    if (best !== undefined) taken.add(best.id);
    return { desired: desired, existing: best ?? null, position };
  });
}

/** Replaces each node's id with the id of its row, also in jump host references. */
function withStoredIds(db: MusterDatabase, pairings: readonly Pairing[]): readonly Pairing[] {
  const ids = new Map<NodeId, NodeId>();
  const taken = new Set(
    db.orm
      .select({ id: nodes.id })
      .from(nodes)
      .all()
      .map(({ id }) => id),
  );
  for (const { desired, existing } of pairings) {
    const id = existing?.id ?? (taken.has(desired.id) ? newId('node') : desired.id);
    ids.set(desired.id, nodeIdSchema.parse(id));
  }
  const stored = (id: NodeId) => ids.get(id) ?? id;
  return pairings.map((pairing) => {
    const { desired } = pairing;
    const jumpHostId = desired.jumpHostId === null ? null : stored(desired.jumpHostId);
    return { ...pairing, desired: { ...desired, id: stored(desired.id), jumpHostId } };
  });
}

/** Avoids unique violations while rows are updated: two hosts may swap addresses, and the initial server may change. */
function clearUniqueColumns(db: MusterDatabase, changes: readonly Change[]): void {
  const clear = db.sqlite.prepare(`UPDATE nodes SET internal_ip = '~' || id, is_initial = 0 WHERE id = ?`);
  for (const { existing } of changes) if (existing !== null) clear.run(existing.id);
}

/**
 * Deletes nodes that were never installed, and marks uninstalled ones as removed. Installed nodes stay, because editing a site does
 * not uninstall anything.
 */
function dropAbsent(db: MusterDatabase, absent: readonly ExistingNode[]): void {
  const isNeverInstalled = ({ status, installationStartedAt }: ExistingNode) =>
    status === 'pending' && installationStartedAt === null;
  const needed = jumpHostsOf(
    absent.filter((node) => !isNeverInstalled(node)),
    absent,
  );
  const deleted = absent.filter((node) => isNeverInstalled(node) && !needed.has(node.id)).map(({ id }) => id);
  const uninstalled = absent
    .filter(({ status, installationStartedAt }) => status === 'pending' && installationStartedAt !== null)
    .map(({ id }) => id);
  if (uninstalled.length > 0)
    db.orm.update(nodes).set({ status: 'removed' }).where(inArray(nodes.id, uninstalled)).run();
  if (deleted.length > 0) db.orm.delete(nodes).where(inArray(nodes.id, deleted)).run();
}

/** Includes indirect jump hosts. */
function jumpHostsOf(starts: readonly ExistingNode[], all: readonly ExistingNode[]): ReadonlySet<string> {
  const needed = new Set<string>();
  const queue = starts.map(({ jumpHostId }) => jumpHostId);
  for (const id of queue) {
    if (id === null || needed.has(id)) continue;
    needed.add(id);
    queue.push(all.find((node) => node.id === id)?.jumpHostId ?? null);
  }
  return needed;
}

/** Returns null if the row is up to date, so that editing one host writes only one row. */
function changeOf(
  { desired, existing, position }: Pairing,
  running: ReadonlySet<string | null>,
): Change | null {
  const row = nodeRow(desired, position);
  if (existing === null) return { desired, row, existing };
  const described = { ...describedColumns(row, existing), ...placementColumns(existing, desired, running) };
  const differs = Object.entries(described).some(
    ([column, value]) => Reflect.get(existing, column) !== value,
  );
  return differs ? { desired, row: described, existing } : null;
}

function write(db: MusterDatabase, changes: readonly Change[]): void {
  const placeholders = Object.fromEntries(
    Object.keys(getTableColumns(nodes)).map((column) => [column, sql.placeholder(column)]),
  );
  // The placeholders cover every column of the table, but TypeScript cannot infer that.
  const insert = db.orm
    .insert(nodes)
    .values(placeholders as unknown as NodeRow)
    .prepare();
  for (const { desired, row, existing } of changes) {
    try {
      if (existing === null) insert.run(row);
      else db.orm.update(nodes).set(row).where(eq(nodes.id, existing.id)).run();
    } catch (error) {
      throw isUniqueViolation(error) ? duplicateNode(desired) : error;
    }
  }
}

/** Omits the columns that runs maintain: status, facts and install results. */
function describedColumns(row: NodeRow, existing: ExistingNode): Partial<NodeRow> {
  const {
    id: _id,
    status: _status,
    facts: _facts,
    installationStartedAt: _startedAt,
    installationFinishedAt: _finishedAt,
    installationError: _error,
    ...described
  } = row;
  return existing.status === 'removed'
    ? { ...described, status: 'pending', installationError: null }
    : described;
}

/** Has no JSON columns, so that a damaged row can still be overwritten. */
interface ExistingNode {
  readonly id: string;
  readonly hostname: string;
  readonly clusterId: string | null;
  readonly role: string | null;
  readonly reassignment: string | null;
  readonly isInitial: boolean;
  readonly status: NodeStatus;
  readonly installationStartedAt: string | null;
  readonly jumpHostId: string | null;
}

/**
 * Changing the cluster or role of an installed host needs a run, so an edit only saves what it should become.
 * @throws MusterError `bad-input` for a move to another cluster, and for any move before the cluster is bootstrapped.
 */
function placementColumns(
  existing: ExistingNode,
  desired: Node,
  running: ReadonlySet<string | null>,
): Partial<NodeRow> {
  const { hostname, clusterId, role } = existing;
  if (!isOccupied(existing.status) || (clusterId === desired.clusterId && role === desired.role))
    return { reassignment: null };
  if (desired.clusterId !== null && desired.clusterId !== clusterId)
    throw editRefused(`${hostname} is ${existing.status} in another cluster.`, hostname);
  if (!running.has(clusterId)) {
    throw new MusterError(
      'bad-input',
      `The role of ${hostname} cannot change, because the install of its cluster has not finished.`,
      { fix: [`Restore the previous settings for ${hostname}.`, { action: 'rollback' }] },
    );
  }
  if (desired.isInitial) {
    throw new MusterError('bad-input', `${hostname} cannot become the initial server while it is an agent.`, {
      fix: 'Make another server the initial server.',
    });
  }
  return { clusterId, role, reassignment: desired.role ?? 'spare' };
}

/**
 * The initial server cannot change while it bootstraps the cluster, because a second bootstrap would create a second cluster.
 * @throws MusterError `bad-input`.
 */
function checkInitialServer(existing: readonly ExistingNode[], desired: readonly Node[]): void {
  for (const node of existing) {
    if (!node.isInitial || !isOccupied(node.status)) continue;
    const other = desired.find(({ clusterId, isInitial }) => isInitial && clusterId === node.clusterId);
    if (other === undefined || other.hostname === node.hostname) continue;
    throw editRefused(
      `${other.hostname} cannot become the initial server: ${node.hostname} is the initial server and is ${node.status}.`,
      node.hostname,
    );
  }
}

function duplicateNode(node: Node): MusterError {
  return new MusterError(
    'bad-input',
    `${node.hostname} (${node.internalIp}) conflicts with another host in its cluster: same name, same address, or a second initial server.`,
    {
      fix: 'Give each host of a cluster its own name and internal address, and mark one server as initial. To reuse the address of a node, remove that node first.',
    },
  );
}

function editRefused(message: string, hostname: string): MusterError {
  return new MusterError('bad-input', message, {
    fix: `Restore the previous settings for ${hostname}, or remove the host from its cluster first.`,
  });
}
