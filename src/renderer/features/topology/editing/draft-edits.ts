import type { Template } from '../../../../shared/model/cluster.ts';
import type { NodeId } from '../../../../shared/model/ids.ts';
import { type DropOutcome, dropOutcome } from '../../../../shared/rules/placement/drop-outcome.ts';
import {
  changedPlacements,
  type HostPlacement,
  withInitial,
} from '../../../../shared/rules/placement/placement.ts';
import { clusterRefusal, moveRefusal, type Refusal } from '../../../../shared/rules/placement/refusal.ts';
import { effectiveEdit, type HostEdit, settingNames } from '../../../../shared/rules/placement/settings.ts';
import { applyTemplate } from '../../../../shared/rules/placement/template.ts';
import { text } from '../../../../shared/words/text.ts';
import {
  draftStateOf,
  roleOf,
  type TopologyStore,
  updateDraft,
  type Zone,
  zoneOf,
} from '../../../stores/view/topology-store.ts';
import { type Canvas, describeHosts, type Host, joinThrough } from '../canvas/canvas.ts';

type Outcome = DropOutcome<Host['node']>;

/** Several components need the same outcome during a drag. With 5,000 hosts it is worth computing only once. */
const outcomeCache = new WeakMap<Canvas, { ids: ReadonlySet<NodeId>; readonly over: Map<Zone, Outcome> }>();

/** The result of dropping these hosts on a zone. Changes nothing. */
export function previewDrop(canvas: Canvas, ids: ReadonlySet<NodeId>, zone: Zone): Outcome {
  const before = outcomeCache.get(canvas);
  const cached = before?.ids === ids ? before : { ids, over: new Map<Zone, Outcome>() };
  const outcome =
    cached.over.get(zone) ?? dropOutcome(canvas.placement, canvas.hosts, { ids, role: roleOf(zone) });
  cached.over.set(zone, outcome);
  outcomeCache.set(canvas, cached);
  return outcome;
}

/** Drops the dragged hosts on the zone they are over. @returns whether any host moved. */
export function dropHosts(store: TopologyStore, canvas: Canvas): boolean {
  const { drag } = store.getState();
  store.setState({ drag: null });
  if (drag === null || drag.over === null) return false;
  const { refusal, moving, hosts } = previewDrop(canvas, drag.ids, drag.over);
  if (moving === 0) return false;
  if (refusal !== null) {
    refuse(store, { zone: drag.over, who: describeHostIds(canvas, drag.ids), refusal });
    return false;
  }
  draftRoles(store, hosts);
  return true;
}

/** Adds roles to the draft as one undo step. Hosts already in the draft keep their original base value. */
export function draftRoles(store: TopologyStore, hosts: readonly Host[]): void {
  const { base, edits } = store.getState();
  const placements = changedPlacements(hosts);
  const over = hosts.flatMap(({ node: { id }, saved }): readonly (readonly [NodeId, HostPlacement])[] =>
    placements.has(id) ? [[id, base.get(id) ?? saved]] : [],
  );
  updateDraft(store, { placements, base: new Map(over), edits });
}

/** Adds settings to the draft as one undo step. A value equal to the saved one is not a change. */
export function draftSettings(
  store: TopologyStore,
  changes: ReadonlyMap<NodeId, { readonly saved: HostEdit; readonly edit: HostEdit }>,
): void {
  const state = store.getState();
  const edits = new Map(state.edits);
  for (const [id, { saved, edit }] of changes) {
    const before = edits.get(id);
    const merged = effectiveEdit({ ...saved, ...before?.base }, { ...before?.desired, ...edit });
    const names = settingNames.filter((name) => merged[name] !== undefined);
    const base = Object.fromEntries(names.map((name) => [name, before?.base[name] ?? saved[name]]));
    if (names.length === 0) edits.delete(id);
    else edits.set(id, { base, desired: merged });
  }
  updateDraft(store, { ...draftStateOf(state), edits });
}

/** Applies the template as one undo step, or shows why it cannot be applied. */
export function draftTemplate(store: TopologyStore, canvas: Canvas, template: Template): void {
  const refusal = clusterRefusal(canvas.placement);
  const layout =
    refusal === null ? applyTemplate(canvas.placement, canvas.hosts, template) : { hosts: null, refusal };
  if (layout.hosts !== null) draftRoles(store, layout.hosts);
  else refuse(store, { zone: 'server', who: template.name, refusal: layout.refusal });
}

/** The result of making this host the initial server; null if it is not a server or is already the initial one. */
export function previewInitial(canvas: Canvas, id: NodeId | null): InitialPreview | null {
  const host = canvas.hosts.find(({ node }) => node.id === id);
  if (host?.desired.role !== 'server' || host.desired.isInitial) return null;
  const after = withInitial(canvas.hosts, host.node.id);
  const refusal = moveRefusal(canvas.placement, { before: canvas.hosts, after });
  return { who: host.node.hostname, refusal, hosts: after };
}

export interface InitialPreview {
  readonly who: string;
  readonly refusal: Refusal | null;
  readonly hosts: readonly Host[];
}

export function makeInitial(store: TopologyStore, canvas: Canvas, id: NodeId | null): void {
  const outcome = previewInitial(canvas, id);
  if (outcome === null) return;
  const { who, refusal, hosts } = outcome;
  if (refusal === null) draftRoles(store, hosts);
  else refuse(store, { zone: 'server', who, refusal });
}

/** Shows the join address and how to change it. It cannot be set per host: all nodes use the same one. */
export function showJoinAddress(store: TopologyStore, canvas: Canvas, id: NodeId): void {
  const host = canvas.hosts.find(({ node }) => node.id === id);
  if (host === undefined) return;
  const { hostname } = host.node;
  const { role } = host.desired;
  const zone = zoneOf(role);
  const at = new Date().toISOString();
  store.setState({ refused: { zone, who: hostname, at, isInfo: true, refusal: describeJoin(canvas, host) } });
}

function describeJoin(canvas: Canvas, { node, desired }: Host): Refusal {
  const words = text.topology.joinInfo;
  const { why } = words;
  if (desired.role === null) return { message: words.spare(node.hostname), why, fix: words.fixSpare };
  const fix = canvas.cluster.apiAddress === null ? words.fixInitial : words.fixAddress;
  if (desired.isInitial) return { message: words.bootstraps(node.hostname), why, fix };
  return { message: words.through(node.hostname, joinThrough(canvas)), why, fix };
}

export function dropFlag(store: TopologyStore, canvas: Canvas): void {
  const { flagDrag } = store.getState();
  store.setState({ flagDrag: null });
  makeInitial(store, canvas, flagDrag?.over ?? null);
}

function refuse(
  store: TopologyStore,
  refused: { readonly zone: Zone; readonly who: string; readonly refusal: Refusal },
): void {
  store.setState({ refused: { ...refused, isInfo: false, at: new Date().toISOString() } });
}

export function describeHostIds(canvas: Canvas, ids: ReadonlySet<NodeId>): string {
  return describeHosts(canvas.hosts.filter(({ node }) => ids.has(node.id)));
}
