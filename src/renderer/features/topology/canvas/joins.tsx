import { type RefObject, useEffect, useLayoutEffect, useRef, useState } from 'react';
import { useStore } from 'zustand';
import type { NodeId } from '../../../../shared/model/ids.ts';
import { isMoved } from '../../../../shared/rules/placement/placement.ts';
import { text } from '../../../../shared/words/text.ts';
import type { TopologyStore } from '../../../stores/view/topology-store.ts';
import { type Canvas, type Host, joinThrough } from './canvas.ts';
import type { Box } from './grid.ts';
import { type JoiningNode, type JoinKind, type JoinLines, joinLines } from './join-lines.ts';

/** With more nodes than this, only the lines of the selected ones are drawn. */
const MAX_LINES = 40;

export interface JoinsProps {
  readonly canvas: Canvas;
  readonly store: TopologyStore;
  /** The legend filter, or null. Changing it moves cards. */
  readonly only: string | null;
  readonly root: RefObject<HTMLElement | null>;
}

/** Draws the join lines, again whenever cards move. Hidden from screen readers, which get the join address as text. */
export function Joins({ canvas, store, only, root }: JoinsProps) {
  const selected = useStore(store, (state) => state.selected);
  const [layout, setLayout] = useState<JoinLines | null>(null);
  const lastKey = useRef('');
  const measure = () => {
    const lines = root.current === null ? null : measureLines(root.current, canvas, selected);
    const layoutKey = JSON.stringify(lines);
    if (layoutKey === lastKey.current) return;
    lastKey.current = layoutKey;
    setLayout(lines);
  };
  // biome-ignore lint/correctness/useExhaustiveDependencies: these values determine where the cards are.
  useLayoutEffect(measure, [canvas, selected, only]);
  useEffect(() => {
    const element = root.current;
    if (element === null) return;
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    for (const list of element.querySelectorAll('.host-cards, [data-endpoint]')) observer.observe(list);
    element.addEventListener('scroll', measure, true);
    return () => {
      observer.disconnect();
      element.removeEventListener('scroll', measure, true);
    };
  });
  if (layout === null) return null;
  return (
    <svg className="joins" width="100%" height="100%" aria-hidden="true">
      {layout.lines.map(({ kind, path }) => (
        <path key={`${kind} ${path}`} className={`join join-${kind}`} d={path} />
      ))}
      {layout.heads.map(({ kind, path }) => (
        <path key={path} className={`join-head join-${kind}`} d={path} />
      ))}
      {layout.serverLabel === null ? null : <text {...layout.serverLabel}>{serverLabel(canvas)}</text>}
      {/* The load balancer box already shows the address. */}
      {layout.agentLabel === null || canvas.cluster.apiAddress !== null ? null : (
        <text {...layout.agentLabel}>{agentLabel(canvas)}</text>
      )}
    </svg>
  );
}

function measureLines(root: HTMLElement, canvas: Canvas, selected: ReadonlySet<NodeId>): JoinLines | null {
  const frame = root.querySelector('[data-canvas]')?.getBoundingClientRect();
  const zone = (name: string) => root.querySelector(`[data-zone="${name}"]`)?.getBoundingClientRect();
  const [above, below] = [zone('server'), zone('agent')];
  if (frame === undefined || above === undefined || below === undefined) return null;
  const boxOf = ({ node }: Host): Box | null => {
    const card = root.querySelector(`[data-canvas] [data-host="${CSS.escape(node.id)}"]`);
    const view = card?.closest('.host-cards')?.getBoundingClientRect();
    if (card === null || view === undefined) return null;
    const { left, top, right, bottom } = card.getBoundingClientRect();
    // A card that is scrolled out of view gets no line.
    if (top < view.top - 1 || bottom > view.bottom + 1) return null;
    const from = { x: frame.left, y: frame.top };
    return { left: left - from.x, right: right - from.x, top: top - from.y, bottom: bottom - from.y };
  };
  const members = canvas.hosts.filter(({ desired }) => desired.role !== null);
  const shown = members.length > MAX_LINES ? members.filter(({ node }) => selected.has(node.id)) : members;
  const joiners = (role: 'server' | 'agent'): readonly JoiningNode[] =>
    shown
      .filter(({ desired }) => desired.role === role && !desired.isInitial)
      .flatMap((host) => {
        const box = boxOf(host);
        return box === null ? [] : [{ box, kind: kindOf(host) }];
      });
  const initial = members.find(({ desired }) => desired.isInitial);
  const through = canvas.cluster.apiAddress === null && initial !== undefined ? boxOf(initial) : null;
  if (through === null && canvas.cluster.apiAddress === null) return null;
  return joinLines({
    through,
    servers: joiners('server'),
    agents: joiners('agent'),
    ...lineBetween({ root, frame, above, below }),
  });
}

interface Between {
  readonly root: HTMLElement;
  readonly frame: DOMRect;
  readonly above: DOMRect;
  readonly below: DOMRect;
}

/** The start of the agents' line: between the zones, or at the load balancer if there is one. */
function lineBetween({ root, frame, above, below }: Between): {
  readonly gapY: number;
  readonly left: number;
} {
  const balancer = root.querySelector('[data-endpoint="balancer"]')?.getBoundingClientRect();
  const middle = (top: number, bottom: number) => (top + bottom) / 2 - frame.top;
  return balancer === undefined
    ? { gapY: middle(above.bottom, below.top), left: above.left - frame.left + 14 }
    : { gapY: middle(balancer.top, balancer.bottom), left: balancer.right - frame.left };
}

function kindOf(host: Host): JoinKind {
  if (isMoved(host)) return 'draft';
  return host.node.status === 'failed' ? 'broken' : 'saved';
}

function serverLabel(canvas: Canvas): string {
  const others = canvas.hosts.filter(({ desired }) => desired.role === 'server' && !desired.isInitial);
  const { server, servers } = text.topology.joiners;
  const who = others.length === 1 ? server : servers;
  return text.topology.joinThrough(who, others.length, joinThrough(canvas));
}

function agentLabel(canvas: Canvas): string {
  const { all, agents } = text.topology.joiners;
  return text.topology.joinThrough(canvas.cluster.apiAddress === null ? agents : all, 2, joinThrough(canvas));
}
