import { useEffect, useRef } from 'react';
import { useStore } from 'zustand';
import { visible } from '../../../../shared/rules/text/plain-text.ts';
import { text } from '../../../../shared/words/text.ts';
import type { TopologyStore } from '../../../stores/view/topology-store.ts';
import { ConfirmDialog } from '../../../ui/dialog.tsx';
import { Mark } from '../../../ui/mark.tsx';
import { Message } from '../../../ui/notes/message.tsx';
import { Note } from '../../../ui/notes/note.tsx';
import { areRemovable, type Canvas, type Card, type Host } from '../canvas/canvas.ts';
import { clearPreview, hostActions } from '../editing/host-actions.ts';
import { openSquare } from '../editing/selection.ts';
import { focusAfter } from '../focus-after.ts';
import {
  commonReason,
  exceptionOf,
  exceptionsIn,
  type Group,
  type Grouping,
  selectedGroup,
  squareWith,
} from '../groups/groups.ts';
import type { TopologyRequests } from '../requests.ts';
import { VirtualList } from '../virtual-list.tsx';
import { BulkEdit } from './bulk-edit.tsx';
import { HostProperties } from './host-properties.tsx';

export interface PropertiesProps {
  readonly canvas: Canvas;
  readonly store: TopologyStore;
  readonly grouping: Grouping;
  readonly requests: TopologyRequests;
  readonly nowMs: number;
}

/** The side panel for the selected hosts. */
export function Properties({ canvas, store, grouping, requests, nowMs }: PropertiesProps) {
  const selected = useStore(store, (state) => state.selected);
  const hosts = canvas.hosts.filter(({ node }) => selected.has(node.id));
  const [only, second] = hosts;
  if (only === undefined) return <HowTo />;
  const group = second === undefined ? null : selectedGroup(grouping, selected);
  return (
    <>
      {second === undefined ? (
        <HostProperties
          {...{ canvas, store, requests, nowMs }}
          host={only}
          group={squareWith(grouping, only)}
        />
      ) : group !== null ? (
        <SquarePanel group={group} store={store} />
      ) : (
        <SelectionHeader hosts={hosts} />
      )}
      {second === undefined ? null : (
        <BulkEdit canvas={canvas} store={store} hosts={hosts} requests={requests} />
      )}
      <MoveMenu store={store} canvas={canvas} hosts={hosts} />
      {areRemovable(hosts) ? (
        <RemoveHosts
          key={hosts.map(({ node }) => node.id).join()}
          hosts={hosts}
          store={store}
          requests={requests}
        />
      ) : null}
    </>
  );
}

const MAX_NAMES = 60;

function SelectionHeader({ hosts }: { hosts: readonly Host[] }) {
  const names = hosts.slice(0, MAX_NAMES).map(({ node }) => node.hostname);
  const more = hosts.length - names.length;
  return (
    <header className="prop-head">
      <b>{text.topology.hosts(hosts.length)}</b>
      <div className="mono muted prop-names">
        {names.join(', ')} {more > 0 ? text.topology.andMore(more) : ''}
      </div>
    </header>
  );
}

function HowTo() {
  return (
    <div className="prop-part">
      <p className="muted">{text.topology.noSelection}</p>
      <dl className="how-to">
        {text.topology.howTo.map(([key, what]) => (
          <div key={key}>
            <dt>
              <kbd>{key}</kbd>
            </dt>
            <dd>{what}</dd>
          </div>
        ))}
      </dl>
    </div>
  );
}

/** Buttons as an alternative to dragging. Hover or focus previews the result. */
function MoveMenu({
  canvas,
  store,
  hosts,
}: Pick<PropertiesProps, 'canvas' | 'store'> & { hosts: readonly Host[] }) {
  const menu = useRef<HTMLDivElement>(null);
  const hide = () => clearPreview(store);
  const press = (act: () => void) => {
    act();
    // The pressed button is now disabled, because the host has that role.
    focusAfter(() => menu.current?.querySelector<HTMLElement>('button:not(:disabled)'));
  };
  return (
    // biome-ignore lint/a11y/useSemanticElements: a fieldset cannot be laid out as a row with its own caption.
    <div className="prop-part move-menu" ref={menu} role="group" aria-label={text.topology.moveTo}>
      <span className="caption">{text.topology.moveTo}</span>
      <div className="row move-row">
        {hostActions(canvas, store, hosts).map(({ key, label, hint, disabled, preview, run }) => (
          <button
            type="button"
            key={key}
            className="btn slim"
            disabled={disabled}
            onMouseEnter={preview}
            onMouseLeave={hide}
            onFocus={preview}
            onBlur={hide}
            onClick={() => press(run)}
          >
            {label} {hint === null ? null : <kbd>{hint}</kbd>}
          </button>
        ))}
      </div>
    </div>
  );
}

export interface RemoveHostsProps {
  readonly hosts: readonly Host[];
  readonly store: TopologyStore;
  readonly requests: Pick<TopologyRequests, 'removeHosts'>;
}

/** Removes spare hosts from the site. Changes nothing on the hosts. */
function RemoveHosts({ hosts, store, requests }: RemoveHostsProps) {
  const confirming = useStore(store, (state) => state.dialog === 'removal');
  // The confirmation must not carry over to another selection.
  useEffect(() => () => setConfirming(store, false), [store]);
  const words = text.topology.removeHosts;
  const names = hosts.map(({ node }) => node.hostname);
  const remove = () => {
    setConfirming(store, false);
    // The selection may change before the response arrives. Then it is kept, and an error appears in the draft box.
    const { selected } = store.getState();
    store.setState({ error: null });
    void requests.removeHosts(hosts.map(({ node }) => node.id)).then((error) => {
      if (error !== null) store.setState({ error });
      else if (store.getState().selected === selected) store.setState({ selected: new Set(), at: null });
    });
  };
  return (
    <div className="prop-part">
      <button type="button" className="btn slim" onClick={() => setConfirming(store, true)}>
        {words.remove(names.length)}
      </button>
      {confirming ? (
        <ConfirmDialog
          title={words.title(names)}
          cancelLabel={words.cancelRemove}
          answers={[{ label: words.confirm, tone: 'danger', onAnswer: remove }]}
          onClose={() => setConfirming(store, false)}
        >
          <p className="prose dialog-text">{words.body}</p>
        </ConfirmDialog>
      ) : null}
    </div>
  );
}

function setConfirming(store: TopologyStore, confirming: boolean): void {
  const isConfirming = store.getState().dialog === 'removal';
  if (confirming !== isConfirming) store.setState({ dialog: confirming ? 'removal' : null });
}

/** More rows than this scroll. */
const VISIBLE_ROWS = 10;
const ROW_PX = 34;

/** The exceptions of the selected group, worst first, and their common error if there is one. */
export function SquarePanel({ group, store }: { group: Group; store: TopologyStore }) {
  const open = useStore(store, (state) => state.square === group.name);
  const words = text.topology.groups;
  const rows = exceptionsIn(group);
  const common = commonReason(group);
  const rest = group.cards.length - rows.length;
  return (
    <>
      <header className="prop-head">
        <div className="row">
          <h2>{group.name}</h2>
          <span className="push" />
          <span className="small muted">{text.topology.nodes(group.cards.length)}</span>
        </div>
        <div className="small muted">{words.exceptions(rows.length)}</div>
      </header>
      <div style={{ height: Math.min(rows.length, VISIBLE_ROWS) * ROW_PX, display: 'grid' }}>
        <VirtualList
          items={rows}
          rowHeight={ROW_PX}
          row={(card) => <Exception key={card.host.node.id} card={card} store={store} />}
        />
      </div>
      <div className="prop-part row">
        <span className="small muted">{words.rest(rest)}</span>
        <span className="push" />
        <button
          type="button"
          className="btn slim"
          onClick={() => openSquare(store, open ? null : group.name)}
        >
          {open ? words.back : words.showHosts} <kbd>{open ? 'Esc' : 'Enter'}</kbd>
        </button>
      </div>
      {common === null ? null : (
        <div className="prop-part">
          <Note tone="red" mark="failed" title={words.commonError(common.count)}>
            <p className="prose">
              <Message text={common.reason} />
            </p>
          </Note>
        </div>
      )}
    </>
  );
}

function Exception({ card, store }: { card: Card; store: TopologyStore }) {
  const { node } = card.host;
  const mark = exceptionOf(card) ?? card.mark;
  const error = visible(node.installationError ?? '');
  return (
    <li>
      <button
        type="button"
        className="exception"
        onClick={() => store.setState({ selected: new Set([node.id]), at: node.id })}
      >
        <Mark name={mark} label={text.marks[mark]} />
        <span className="host" title={node.hostname}>
          {node.hostname}
        </span>
        <span className="small" title={error}>
          {error === '' ? (card.statements[0]?.message ?? card.caption) : <Message text={error} />}
        </span>
      </button>
    </li>
  );
}
