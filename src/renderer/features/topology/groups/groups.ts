import { useMemo } from 'react';
import { useStore } from 'zustand';
import type { FleetNode } from '../../../../shared/contract/fleet.ts';
import type { NodeId } from '../../../../shared/model/ids.ts';
import { text } from '../../../../shared/words/text.ts';
import type { TopologyStore } from '../../../stores/view/topology-store.ts';
import type { MarkName } from '../../../ui/mark.tsx';
import { type Canvas, type Card, type Host, matchesFilter } from '../canvas/canvas.ts';
import { isExactlySelected } from '../editing/selection.ts';

/** Above this count, agents are shown as squares of dots, because cards would give no overview. */
const COLLAPSE_ABOVE = 120;
/** Hosts per group when no label is used. */
const BATCH_SIZE = 84;
/** A label with more values than this is not offered for grouping. */
const MAX_GROUPS = 260;

/** Cannot collide with a label key, because those never start with a space. */
export const byBatch = ' batch';

export interface Group {
  readonly name: string;
  readonly cards: readonly Card[];
  /** Counts of the marks other than active and pending, worst first. */
  readonly exceptions: readonly (readonly [MarkName, number])[];
}

const worstFirst: readonly MarkName[] = [
  'failed',
  'blocks',
  'warns',
  'interrupted',
  'waiting',
  'leaves',
  'changes',
  'draining',
  'installing',
  'running',
  'removed',
  'unchecked',
  'adds',
];

/** The label keys that are useful for grouping these hosts, racks and zones first. */
export function groupingsOf(nodes: readonly FleetNode[]): readonly string[] {
  const values = new Map<string, Set<string>>();
  for (const { labels } of nodes) {
    for (const [key, value] of Object.entries(labels)) {
      const known = values.get(key) ?? new Set();
      values.set(key, known.add(value));
    }
  }
  const usual = (key: string) => (/rack|zone/.test(key) ? 0 : 1);
  return [...values]
    .filter(([, { size }]) => size > 1 && size <= MAX_GROUPS)
    .map(([key]) => key)
    .toSorted((a, b) => usual(a) - usual(b) || (a < b ? -1 : 1));
}

const byNumber = new Intl.Collator('en', { numeric: true });

/** Groups cards by a label (keeping their order), or into batches by name. */
export function groupsOf(cards: readonly Card[], by: string): readonly Group[] {
  return by === byBatch ? batches(cards) : byLabel(cards, by);
}

function byLabel(cards: readonly Card[], key: string): readonly Group[] {
  const groups = new Map<string, Card[]>();
  for (const card of cards) {
    const value = card.host.node.labels[key];
    const name = value === undefined ? text.topology.groups.none(shortKey(key)) : `${shortKey(key)} ${value}`;
    const group = groups.get(name);
    if (group === undefined) groups.set(name, [card]);
    else group.push(card);
  }
  return [...groups]
    .toSorted(([a], [b]) => byNumber.compare(a, b))
    .map(([name, members]) => groupOf(name, members));
}

function batches(cards: readonly Card[]): readonly Group[] {
  const sorted = cards.toSorted((a, b) => byNumber.compare(a.host.node.hostname, b.host.node.hostname));
  const count = Math.ceil(sorted.length / BATCH_SIZE);
  return Array.from({ length: count }, (_, index) => {
    const members = sorted.slice(index * BATCH_SIZE, (index + 1) * BATCH_SIZE);
    return groupOf(text.topology.groups.batch(index + 1), members);
  });
}

function groupOf(name: string, cards: readonly Card[]): Group {
  const counts = new Map<MarkName, number>();
  for (const card of cards) {
    const mark = exceptionOf(card);
    if (mark !== null) counts.set(mark, (counts.get(mark) ?? 0) + 1);
  }
  const rank = (mark: MarkName) => {
    const at = worstFirst.indexOf(mark);
    return at === -1 ? worstFirst.length : at;
  };
  return { name, cards, exceptions: [...counts].toSorted(([a], [b]) => rank(a) - rank(b)) };
}

/** The mark to highlight; null for an active or pending host without warnings. */
export function exceptionOf({ mark, statements }: Card): MarkName | null {
  if (mark !== 'active' && mark !== 'pending') return mark;
  return statements.length > 0 ? 'warns' : null;
}

/** The cards that have an exception, worst first. */
export function exceptionsIn({ cards, exceptions }: Group): readonly Card[] {
  const order = exceptions.map(([mark]) => mark);
  const rank = (card: Card) => order.indexOf(exceptionOf(card) ?? 'active');
  return cards.filter((card) => exceptionOf(card) !== null).toSorted((a, b) => rank(a) - rank(b));
}

/** The most frequent error among the failed hosts, if at least two share it. */
export function commonReason({ cards }: Group): { readonly reason: string; readonly count: number } | null {
  const counts = new Map<string, number>();
  for (const { host } of cards) {
    const reason = host.node.installationError;
    if (host.node.status === 'failed' && reason !== null) counts.set(reason, (counts.get(reason) ?? 0) + 1);
  }
  const [most] = [...counts].toSorted(([, a], [, b]) => b - a);
  return most === undefined || most[1] < 2 ? null : { reason: most[0], count: most[1] };
}

/** A label key without its prefix. */
export function shortKey(key: string): string {
  return key.slice(key.lastIndexOf('/') + 1);
}

/** How the agents are shown: ungrouped, under group headings, or as squares of which one may be open. */
export interface Grouping {
  /** Label keys that can be grouped by. */
  readonly labelKeys: readonly string[];
  /** Null if ungrouped. */
  readonly by: string | null;
  readonly groups: readonly Group[];
  /** Whether the groups are shown as squares. */
  readonly collapsed: boolean;
  /** The group that is shown as cards. */
  readonly open: Group | null;
}

/** Many agents are always grouped: by a label if one fits, otherwise in batches by name. */
export function useGroups(canvas: Canvas, store: TopologyStore, only: string | null): Grouping {
  const requested = useStore(store, (state) => state.grouping);
  const square = useStore(store, (state) => state.square);
  return useMemo(() => {
    const all = canvas.zones.agent;
    const collapsed = all.length > COLLAPSE_ABOVE;
    const labelKeys = groupingsOf(all.map(({ host }) => host.node));
    const known =
      requested !== null && (labelKeys.includes(requested) || requested === byBatch) ? requested : null;
    const by = known ?? (collapsed ? (labelKeys[0] ?? byBatch) : null);
    const cards = all.filter((card) => matchesFilter(card, only));
    const groups = by === null ? [] : groupsOf(cards, by);
    const open = collapsed ? (groups.find(({ name }) => name === square) ?? null) : null;
    return { labelKeys, by, groups, collapsed, open };
  }, [canvas, requested, square, only]);
}

/** The group that exactly matches the selection. */
export function selectedGroup({ groups }: Grouping, selected: ReadonlySet<NodeId>): Group | null {
  return groups.find(({ cards }) => isExactlySelected(cards, selected)) ?? null;
}

/** Null if hosts are shown as cards. */
export function squareWith({ collapsed, groups }: Grouping, { node }: Host): string | null {
  if (!collapsed) return null;
  return groups.find(({ cards }) => cards.some(({ host }) => host.node.id === node.id))?.name ?? null;
}
