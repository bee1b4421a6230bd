import type { NodeId } from '../../../../shared/model/ids.ts';
import { text } from '../../../../shared/words/text.ts';
import type { TopologyStore, Zone } from '../../../stores/view/topology-store.ts';
import type { Canvas, Host } from '../canvas/canvas.ts';
import { dropHosts, makeInitial, showJoinAddress } from './draft-edits.ts';

/** A menu item that does the same as a drag. */
export interface HostAction {
  readonly key: string;
  readonly label: string;
  readonly hint: string | null;
  readonly disabled: boolean;
  /** Previews the result in the zones. */
  preview(): void;
  run(): void;
}

const order: readonly Zone[] = ['server', 'agent', 'unassigned'];

export function hostActions(
  canvas: Canvas,
  store: TopologyStore,
  hosts: readonly Host[],
): readonly HostAction[] {
  const ids: ReadonlySet<NodeId> = new Set(hosts.map(({ node }) => node.id));
  const show = (over: Zone) => store.setState({ drag: { ids, by: 'menu', over } });
  const zoneMoves = order.map((zone) => ({
    key: zone,
    label: text.topology.zones[zone],
    hint: null,
    disabled: hosts.every(({ desired }) => (desired.role ?? 'unassigned') === zone),
    preview: () => show(zone),
    run: () => {
      show(zone);
      dropHosts(store, canvas);
    },
  }));
  const [only, second] = hosts;
  if (only === undefined || second !== undefined || only.desired.role === null) return zoneMoves;
  const joins: HostAction = {
    key: 'joins',
    label: text.topology.showJoinAddress,
    hint: 'J',
    disabled: false,
    preview: () => clearPreview(store),
    run: () => showJoinAddress(store, canvas, only.node.id),
  };
  if (only.desired.role !== 'server' || only.desired.isInitial) return [...zoneMoves, joins];
  const initial: HostAction = {
    key: 'initial',
    label: text.topology.makeInitialHere,
    hint: 'I',
    disabled: false,
    preview: () => clearPreview(store),
    run: () => makeInitial(store, canvas, only.node.id),
  };
  return [...zoneMoves, initial, joins];
}

export function clearPreview(store: TopologyStore): void {
  store.setState(({ drag }) => (drag?.by === 'menu' ? { drag: null } : {}));
}
