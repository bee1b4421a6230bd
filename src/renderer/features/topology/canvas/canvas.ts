import type { FleetCluster, FleetNode, FleetSnapshot } from '../../../../shared/contract/fleet.ts';
import type { TopologyDraft } from '../../../../shared/contract/topology.ts';
import { withPort } from '../../../../shared/model/host-key.ts';
import type { ClusterId, NodeId } from '../../../../shared/model/ids.ts';
import { isBusy } from '../../../../shared/model/run.ts';
import type { Site } from '../../../../shared/model/site.ts';
import { traitsOf } from '../../../../shared/rules/cluster/distributions.ts';
import { isBootstrapped, isOccupied } from '../../../../shared/rules/cluster/lifecycle.ts';
import { hostStatements, ordinal, type Statement } from '../../../../shared/rules/placement/drop-outcome.ts';
import {
  type HostPlacement,
  isMoved,
  isSamePlacement,
  joinOrder,
  type PlacedHost,
  type PlacementCluster,
  placedHosts,
  unassigned,
} from '../../../../shared/rules/placement/placement.ts';
import {
  effectiveEdit,
  isSameSetting,
  settingNames,
  withSettings,
} from '../../../../shared/rules/placement/settings.ts';
import { describeReassignment, reassignmentText } from '../../../../shared/words/status.ts';
import { text } from '../../../../shared/words/text.ts';
import type { DraftState, Edit, Zone } from '../../../stores/view/topology-store.ts';
import type { MarkName } from '../../../ui/mark.tsx';

export type Host = PlacedHost<FleetNode>;

/** One host on the canvas. A `saved` card has no unsaved changes; a `ghost` marks a saved role that the draft changes. */
export interface Card {
  readonly host: Host;
  readonly kind: 'saved' | 'draft' | 'ghost';
  readonly mark: MarkName;
  /** Its status, or what will happen to it. */
  readonly caption: string;
  readonly statements: readonly Statement[];
}

/** A cluster with the draft applied. */
export interface Canvas {
  readonly cluster: FleetCluster;
  readonly site: Site | null;
  /** The revision of the site in the snapshot. */
  readonly revision: number;
  readonly placement: PlacementCluster;
  readonly hosts: readonly Host[];
  readonly zones: Readonly<Record<Zone, readonly Card[]>>;
  /** Without the draft. */
  readonly nodes: readonly FleetNode[];
  /** Edited settings, without those that now equal the saved value. */
  readonly edits: ReadonlyMap<NodeId, Edit>;
}

/** Applies the draft to the saved cluster; null if the cluster does not exist. */
export function buildCanvas(
  fleet: FleetSnapshot,
  clusterId: ClusterId,
  draft: Pick<DraftState, 'placements' | 'edits'>,
): Canvas | null {
  const cluster = fleet.clusters.find(({ id }) => id === clusterId);
  if (cluster === undefined) return null;
  const busy = fleet.runs.some(({ run }) => run.clusterId === clusterId && isBusy(run));
  const placement: PlacementCluster = { ...cluster, busy };
  const edits = realEdits(fleet.nodes, draft.edits);
  const nodes = fleet.nodes.map((node) => withSettings(node, edits.get(node.id)?.desired ?? {}));
  const hosts = placedHosts(nodes, placement, draft.placements);
  const site = fleet.sites.find(({ id }) => id === cluster.siteId) ?? null;
  return {
    cluster,
    site,
    revision: site?.revision ?? 0,
    placement,
    hosts,
    zones: zonesOf({ cluster: placement, hosts, nodes: fleet.nodes, edits }),
    nodes: fleet.nodes,
    edits,
  };
}

/** The fleet snapshot has no variables, so an edit of them counts as a change until it is saved. */
function realEdits(nodes: readonly FleetNode[], edits: DraftState['edits']): DraftState['edits'] {
  if (edits.size === 0) return edits;
  return new Map(
    nodes.flatMap((node) => {
      const edit = edits.get(node.id);
      const desired = edit === undefined ? {} : effectiveEdit({ ...edit.base, ...node }, edit.desired);
      return edit === undefined || Object.keys(desired).length === 0 ? [] : [[node.id, { ...edit, desired }]];
    }),
  );
}

interface ZonesInput {
  readonly cluster: PlacementCluster;
  readonly hosts: readonly Host[];
  readonly nodes: readonly FleetNode[];
  readonly edits: DraftState['edits'];
}

function zonesOf({ cluster, hosts, nodes, edits }: ZonesInput): Canvas['zones'] {
  const { servers, agents } = joinOrder(hosts);
  const hasInitial = servers[0]?.desired.isInitial === true;
  const jumps = new Set(nodes.map(({ jumpHostId }) => jumpHostId));
  const ghosts = (zone: Zone) =>
    hosts.filter(({ saved, desired }) => saved.role === zone && desired.role !== saved.role).map(ghostCard);
  const members = (list: readonly Host[], caption: (host: Host, index: number) => string) =>
    list.map((host, index) => withEdits(memberCard(cluster, host, caption(host, index)), edits));
  return {
    unassigned: hosts
      .filter(({ desired }) => desired.role === null)
      .map((host) => withEdits(unassignedCard(host, jumps), edits)),
    server: [
      ...members(servers, (host, index) => serverCaption(cluster, host, index + (hasInitial ? 0 : 1))),
      ...ghosts('server'),
    ],
    agent: [...members(agents, agentCaption), ...ghosts('agent')],
  };
}

/** A host with edited settings stays in its zone but is shown as a draft. */
function withEdits(card: Card, edits: DraftState['edits']): Card {
  const edit = edits.get(card.host.node.id);
  if (edit === undefined || card.kind !== 'saved') return card;
  const names = settingNames.filter((name) => edit.desired[name] !== undefined);
  return { ...card, kind: 'draft', caption: text.topology.edited(names) };
}

/** The initial server is not counted: the next one "joins 1st". */
function serverCaption(cluster: PlacementCluster, { node, desired }: Host, position: number): string {
  if (isOccupied(node.status)) return text.nodeStatus[node.status];
  if (!desired.isInitial) return text.topology.joins(ordinal(position));
  return isBootstrapped(cluster) ? text.topology.roles.initial : text.topology.isInitial;
}

/** What a run will do to an installed node to give it its desired role; null if it stays as it is. */
export function pendingChangeOf({ node, saved, desired }: Host): string | null {
  if (!isOccupied(node.status)) return null;
  if (desired.role !== node.role) return reassignmentText[desired.role ?? 'spare'];
  return saved.role === desired.role ? describeReassignment(node) : null;
}

function agentCaption({ node }: Host, index: number): string {
  if (isOccupied(node.status)) return text.nodeStatus[node.status];
  return index === 0 ? text.topology.canary : text.topology.joinsInBatch;
}

function memberCard(cluster: PlacementCluster, host: Host, caption: string): Card {
  const moved = isMoved(host);
  const { status } = host.node;
  const pending = pendingChangeOf(host);
  const draftMark = isOccupied(status) ? 'changes' : 'adds';
  return {
    host,
    kind: moved ? 'draft' : 'saved',
    mark: moved || pending !== null ? draftMark : status,
    caption: pending ?? caption,
    statements: hostStatements(cluster, host),
  };
}

function unassignedCard(host: Host, jumps: ReadonlySet<NodeId | null>): Card {
  const { node } = host;
  const moved = isMoved(host);
  const kind = moved ? 'draft' : 'saved';
  const pending = pendingChangeOf(host);
  if (pending !== null) return { host, kind, mark: 'leaves', caption: pending, statements: [] };
  const removed = node.status === 'removed';
  const caption = removed ? text.topology.wasRemoved : jumps.has(node.id) ? text.topology.jump : '';
  return {
    host,
    kind,
    mark: moved ? 'leaves' : removed ? 'removed' : node.facts === null ? 'unchecked' : 'pending',
    caption: moved ? text.topology.savedAs(roleText(host.saved)) : caption,
    statements: [],
  };
}

function ghostCard(host: Host): Card {
  return { host, kind: 'ghost', mark: 'leaves', caption: roleText(host.saved), statements: [] };
}

export function roleText({ role, isInitial }: HostPlacement): string {
  const { roles } = text.topology;
  return role === null ? roles.none : isInitial ? roles.initial : roles[role];
}

export interface Changes {
  readonly adds: number;
  readonly moves: number;
  readonly leaves: number;
  /** Hosts with edited settings. */
  readonly sets: number;
}

export function changesOf({ hosts, edits }: Pick<Canvas, 'hosts' | 'edits'>): Changes {
  const moved = hosts.filter(isMoved);
  const adds = moved.filter(({ saved }) => saved.role === null).length;
  const leaves = moved.filter(({ desired }) => desired.role === null).length;
  return { adds, leaves, moves: moved.length - adds - leaves, sets: edits.size };
}

export function hasChanges(canvas: Pick<Canvas, 'hosts' | 'edits'>): boolean {
  return Object.values(changesOf(canvas)).some((count) => count > 0);
}

/**
 * Builds the request that saves the draft. Check {@link conflictingHosts} first: the revision claims that the draft has no conflict
 * with this canvas.
 */
export function draftOf({ cluster, revision, hosts, edits }: Canvas): TopologyDraft {
  const changes = hosts.filter(isMoved).map(({ node, desired }) => ({ nodeId: node.id, desired }));
  const edited = [...edits].map(([nodeId, { base, desired }]) => ({
    nodeId,
    desired,
    previousVariables: base.variables,
  }));
  return { clusterId: cluster.id, revision, changes, ...(edited.length > 0 && { hosts: edited }) };
}

/** Hosts whose saved values have changed since the draft edited them. */
export function conflictingHosts(canvas: Canvas, base: DraftState['base']): readonly Host[] {
  return canvas.hosts.filter((host) => {
    const before = base.get(host.node.id);
    const moved = isMoved(host) && before !== undefined && !isSamePlacement(before, host.saved);
    const edit = canvas.edits.get(host.node.id);
    return moved || (edit !== undefined && hasSettingsConflict(canvas, host.node.id, edit));
  });
}

function hasSettingsConflict({ nodes }: Canvas, id: NodeId, { base, desired }: Edit): boolean {
  const node: Partial<Record<string, unknown>> | undefined = nodes.find((one) => one.id === id);
  return settingNames.some(
    (name) =>
      desired[name] !== undefined &&
      node !== undefined &&
      name in node &&
      !isSameSetting(node[name], base[name]),
  );
}

/** The same draft, based on the current saved values. */
export function rebaseDraft(canvas: Canvas, draft: DraftState): DraftState {
  const now = new Map(canvas.hosts.map(({ node, saved }) => [node.id, saved]));
  const nodes = new Map(canvas.nodes.map((node) => [node.id, node]));
  return {
    placements: draft.placements,
    base: new Map(
      [...draft.placements.keys()].flatMap((id) => (now.has(id) ? [[id, now.get(id) ?? unassigned]] : [])),
    ),
    edits: new Map(
      [...draft.edits].map(([id, edit]) => [
        id,
        { ...edit, base: withSettings(edit.base, nodes.get(id) ?? {}) },
      ]),
    ),
  };
}

/** Counts for the legend. A ghost and its card count as one change each. */
export function markCounts({ zones }: Canvas): ReadonlyMap<MarkName, number> {
  const usual: MarkName[] = [
    'active',
    'failed',
    'pending',
    'adds',
    'leaves',
    'warns',
    'unchecked',
    'installing',
  ];
  const counts = new Map<MarkName, number>(usual.map((mark) => [mark, 0]));
  for (const { mark, statements } of Object.values(zones).flat()) {
    counts.set(mark, (counts.get(mark) ?? 0) + 1);
    if (statements.length > 0) counts.set('warns', (counts.get('warns') ?? 0) + 1);
  }
  return counts;
}

export function matchesFilter({ mark, statements }: Card, only: string | null): boolean {
  return only === null || mark === only || (only === 'warns' && statements.length > 0);
}

/** The name of a single host, or the number of hosts. */
export function describeHosts(hosts: readonly Host[]): string {
  const [first, second] = hosts;
  return second === undefined ? (first?.node.hostname ?? '') : text.topology.hosts(hosts.length);
}

/** Hosts can be removed only if they have no role, saved or in the draft, and are not installed. */
export function areRemovable(hosts: readonly Host[]): boolean {
  return hosts.every(
    ({ node, saved, desired }) => saved.role === null && desired.role === null && !isOccupied(node.status),
  );
}

/** The last three characters, which usually tell hosts apart. A number alone does not: `server-2` and `agent-2` become `s2` and `a2`. */
export function shortName(hostname: string): string {
  const [last = hostname, previous = ''] = hostname.split(/[-.]/).toReversed();
  return (/^\d+$/.test(last) ? previous.slice(0, 1) + last : last).slice(-3);
}

/** The join address with the supervisor port; null if there is no API address and no initial server yet. */
export function joinAddress({ cluster, hosts }: Canvas): string | null {
  const initial = hosts.find(({ desired }) => desired.isInitial);
  const address = cluster.apiAddress ?? initial?.node.internalIp ?? null;
  return address === null ? null : withPort(address, traitsOf(cluster.distribution).supervisorPort);
}

/** Like {@link joinAddress}, but uses the initial server's name instead of its IP address. */
export function joinThrough(canvas: Canvas): string {
  const initial = canvas.hosts.find(({ desired }) => desired.isInitial);
  const { supervisorPort } = traitsOf(canvas.cluster.distribution);
  return canvas.cluster.apiAddress === null && initial !== undefined
    ? `${initial.node.hostname}:${supervisorPort}`
    : (joinAddress(canvas) ?? '');
}
