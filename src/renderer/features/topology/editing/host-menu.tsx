import { type KeyboardEvent, type RefObject, useEffect, useLayoutEffect, useRef, useState } from 'react';
import { useStore } from 'zustand';
import type { FleetNode } from '../../../../shared/contract/fleet.ts';
import { type NodeId, nodeIdSchema } from '../../../../shared/model/ids.ts';
import { text } from '../../../../shared/words/text.ts';
import { selectHost, type TopologyStore } from '../../../stores/view/topology-store.ts';
import { type Canvas, describeHosts, type Host } from '../canvas/canvas.ts';
import { focusAfter } from '../focus-after.ts';
import { clearPreview, type HostAction, hostActions } from './host-actions.ts';

export interface HostMenuProps {
  readonly canvas: Canvas;
  readonly store: TopologyStore;
  readonly root: RefObject<HTMLElement | null>;
  readonly onTerminal: (node: FleetNode) => void;
}

/** The context menu for the selected hosts. Focusing an item previews its result. */
export function HostMenu({ canvas, store, root, onTerminal }: HostMenuProps) {
  const [at, setAt] = useState<{ readonly x: number; readonly y: number } | null>(null);
  const selected = useStore(store, (state) => state.selected);
  const opener = useRef<NodeId | null>(null);
  useEffect(() => {
    const element = root.current;
    if (element === null) return;
    const onMenu = (event: MouseEvent) => {
      const card = event.target instanceof Element ? event.target.closest('[data-host]') : null;
      const id = nodeIdSchema.safeParse(card?.getAttribute('data-host'));
      const { drag, flagDrag, selected: before } = store.getState();
      // During a drag, a right-click cancels the drag.
      if (card === null || !id.success || drag !== null || flagDrag !== null) return;
      event.preventDefault();
      if (!before.has(id.data)) selectHost(store, id.data, false);
      opener.current = id.data;
      const { left, bottom } = card.getBoundingClientRect();
      // The menu key reports no coordinates.
      setAt(event.clientX === 0 && event.clientY === 0 ? { x: left, y: bottom } : pointerPosition(event));
    };
    element.addEventListener('contextmenu', onMenu);
    return () => element.removeEventListener('contextmenu', onMenu);
  }, [root, store]);
  if (at === null) return null;
  const hosts = canvas.hosts.filter(({ node }) => selected.has(node.id));
  const close = (restoreFocus: boolean) => {
    clearPreview(store);
    setAt(null);
    // The action may have moved the card to another zone, where it is a new element.
    const card = `[data-host="${CSS.escape(opener.current ?? '')}"] [data-card]`;
    if (restoreFocus) focusAfter(() => root.current?.querySelector<HTMLElement>(card));
  };
  return (
    <Menu
      at={at}
      label={text.topology.menuOf(describeHosts(hosts))}
      actions={[...hostActions(canvas, store, hosts), ...terminalAction(store, hosts, onTerminal)]}
      onClose={close}
    />
  );
}

/** Only offered for a single host. The terminals screen handles several. */
function terminalAction(
  store: TopologyStore,
  [only, second]: readonly Host[],
  onTerminal: (node: FleetNode) => void,
): readonly HostAction[] {
  if (only === undefined || second !== undefined) return [];
  const { node } = only;
  const label = text.fleetTools.terminalOn(node.hostname);
  const show = () => clearPreview(store);
  return [
    { key: 'terminal', label, hint: null, disabled: false, preview: show, run: () => onTerminal(node) },
  ];
}

function pointerPosition({ clientX: x, clientY: y }: MouseEvent): { readonly x: number; readonly y: number } {
  return { x, y };
}

interface MenuProps {
  readonly at: { readonly x: number; readonly y: number };
  readonly label: string;
  readonly actions: readonly HostAction[];
  readonly onClose: (restoreFocus: boolean) => void;
}

function Menu({ at, label, actions, onClose }: MenuProps) {
  const menu = useRef<HTMLDivElement>(null);
  const items = () => [...(menu.current?.querySelectorAll<HTMLButtonElement>('button:not(:disabled)') ?? [])];
  // biome-ignore lint/correctness/useExhaustiveDependencies: runs only when the menu opens.
  useLayoutEffect(() => {
    const box = menu.current?.getBoundingClientRect();
    if (box !== undefined) {
      const x = Math.min(at.x, innerWidth - box.width - 8);
      const y = Math.min(at.y, innerHeight - box.height - 8);
      menu.current?.style.setProperty('translate', `${x}px ${y}px`);
    }
    items()[0]?.focus();
  }, [at]);
  const onKeyDown = (event: KeyboardEvent) => {
    event.stopPropagation();
    const all = items();
    const now = all.findIndex((item) => item.matches(':focus'));
    const step = event.key === 'ArrowDown' ? 1 : event.key === 'ArrowUp' ? -1 : 0;
    if (step !== 0) all[(now + step + all.length) % all.length]?.focus();
    else if (event.key === 'Escape' || event.key === 'Tab') onClose(true);
    else return;
    event.preventDefault();
  };
  return (
    <div
      className="host-menu"
      role="menu"
      aria-label={label}
      ref={menu}
      onKeyDown={onKeyDown}
      onBlur={({ relatedTarget }) => {
        if (!(relatedTarget instanceof Node && menu.current?.contains(relatedTarget) === true))
          onClose(false);
      }}
    >
      <span className="caption">{label}</span>
      {actions.map(({ key, label: title, hint, disabled, preview, run }) => (
        <button
          type="button"
          role="menuitem"
          key={key}
          disabled={disabled}
          onFocus={preview}
          onMouseEnter={({ currentTarget }) => currentTarget.focus()}
          onClick={() => {
            run();
            onClose(true);
          }}
        >
          {title} {hint === null ? null : <kbd>{hint}</kbd>}
        </button>
      ))}
    </div>
  );
}
