import { useVirtualizer } from '@tanstack/react-virtual';
import { type ReactNode, useRef, useState } from 'react';
import type { FleetNode } from '../../../shared/contract/fleet.ts';
import type { NodeId } from '../../../shared/model/ids.ts';
import { isSpare } from '../../../shared/rules/cluster/lifecycle.ts';
import { text } from '../../../shared/words/text.ts';
import { HostName } from '../../ui/hosts/host-name.tsx';
import { Mark } from '../../ui/mark.tsx';
import type { Scope } from './scope.ts';

const words = text.terminals;

/** With more hosts than this, the list gets a search field and is virtualized. */
const LONG_LIST_HOSTS = 40;
/** Used until a row is measured. */
const ROW_PX = 33;

export interface HostListProps {
  readonly scope: Scope;
  /** The legend filter, or null. */
  readonly only: string | null;
  /** The numbers of each host's visible panes. */
  readonly panes: ReadonlyMap<NodeId, readonly number[]>;
  /** How many of each host's open terminals have no pane in this window. */
  readonly hidden: ReadonlyMap<NodeId, number>;
  readonly broadcasting: boolean;
  /** @param inNewTab open a new tab even if the host already has a terminal. */
  readonly onOpen: (host: FleetNode, inNewTab: boolean) => void;
  readonly onShow: (host: FleetNode) => void;
}

/** Lists hosts of any status: a terminal can be opened on all of them. */
export function HostList(props: HostListProps) {
  const { scope, only } = props;
  const [query, setQuery] = useState('');
  const scroller = useRef<HTMLElement>(null);
  const all = scope.nodes.length + scope.others.length;
  const isLong = all > LONG_LIST_HOSTS;
  const hosts = filterHosts(scope, only, isLong ? query : '');
  const entries: readonly (FleetNode | null)[] =
    hosts.others.length === 0 ? hosts.nodes : [...hosts.nodes, null, ...hosts.others];
  const row = (entry: FleetNode | null) =>
    entry === null ? (
      <h3 key="others" className="caption hosts-head">
        {words.others}
      </h3>
    ) : (
      <HostRow key={entry.id} host={entry} {...props} />
    );
  return (
    <aside className="hosts" data-region="hosts" aria-label={words.hostsOf(scope.name)} ref={scroller}>
      <h2 className="caption hosts-head">{words.hostsOf(scope.name)}</h2>
      {isLong ? (
        <div className="hosts-search">
          <input
            type="search"
            aria-label={words.searchHosts}
            placeholder={words.searchHosts}
            value={query}
            onChange={({ target }) => setQuery(target.value)}
          />
          <span className="small muted" role="status">
            {query === '' ? '' : words.hostsFound(hosts.nodes.length + hosts.others.length, all)}
          </span>
        </div>
      ) : null}
      {all === 0 ? <p className="small muted hosts-none">{words.noHosts}</p> : null}
      {isLong ? <LongList scroller={scroller} entries={entries} row={row} /> : entries.map(row)}
      {props.broadcasting ? (
        <div className="hosts-note">
          <h3 className="caption">{words.whileBroadcasting}</h3>
          <p className="prose">{words.broadcastRule}</p>
        </div>
      ) : null}
    </aside>
  );
}

/** The hosts that match the legend filter and have every search word in their name. */
export function filterHosts(scope: Scope, only: string | null, query: string): Omit<Scope, 'name'> {
  const parts = query.toLowerCase().split(/\s+/);
  const fits = ({ hostname }: FleetNode) => parts.every((part) => hostname.toLowerCase().includes(part));
  return {
    nodes: scope.nodes.filter((node) => (only === null || node.status === only) && fits(node)),
    others: only === null ? scope.others.filter(fits) : [],
  };
}

interface LongListProps {
  readonly scroller: { readonly current: HTMLElement | null };
  readonly entries: readonly (FleetNode | null)[];
  readonly row: (entry: FleetNode | null) => ReactNode;
}

function LongList({ scroller, entries, row }: LongListProps) {
  const rows = useVirtualizer({
    count: entries.length,
    getScrollElement: () => scroller.current,
    estimateSize: () => ROW_PX,
    getItemKey: (index) => entries[index]?.id ?? 'others',
    overscan: 12,
  });
  return (
    <div className="hosts-long" style={{ height: rows.getTotalSize() }}>
      {rows.getVirtualItems().map(({ index, key, start }) => (
        <div
          key={key}
          ref={rows.measureElement}
          data-index={index}
          style={{ transform: `translateY(${start}px)` }}
        >
          {row(entries[index] ?? null)}
        </div>
      ))}
    </div>
  );
}

function HostRow({ host, panes, hidden, onOpen, onShow }: HostListProps & { readonly host: FleetNode }) {
  const shown = panes.get(host.id) ?? [];
  const others = hidden.get(host.id) ?? 0;
  return (
    <div className={shown.length > 0 ? 'host-row has-terminal' : 'host-row'}>
      <button
        type="button"
        aria-label={words.openOn(host.hostname)}
        title={words.openHint}
        onClick={(event) => onOpen(host, event.shiftKey || event.ctrlKey || event.metaKey)}
      >
        {isSpare(host) ? <span className="no-mark" /> : <Mark name={host.status} label="" />}
        <HostName name={host.hostname} />
        <span className="small muted host-pane">{shown.map(words.pane).join(', ')}</span>
      </button>
      {others === 0 ? null : (
        <button
          type="button"
          className="tag host-hidden"
          aria-label={words.showHidden(host.hostname)}
          onClick={() => onShow(host)}
        >
          {words.hidden(others)}
        </button>
      )}
    </div>
  );
}
