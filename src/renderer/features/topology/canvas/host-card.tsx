import { type MouseEvent, memo, useContext } from 'react';
import type { NodeId } from '../../../../shared/model/ids.ts';
import { nodeFaults } from '../../../../shared/model/last-reading.ts';
import { sshAddressOf } from '../../../../shared/model/node.ts';
import { summaryText } from '../../../../shared/words/live-summary.ts';
import { text } from '../../../../shared/words/text.ts';
import { HostName } from '../../../ui/hosts/host-name.tsx';
import { hostSize } from '../../../ui/hosts/host-size.ts';
import { LiveStatesContext } from '../../../ui/live-summary.tsx';
import { InitialFlag, Mark } from '../../../ui/mark.tsx';
import { type Card, pendingChangeOf, roleText } from './canvas.ts';

/** A click selects only this host, toggles it, or selects the range up to it. */
export type SelectMode = 'one' | 'beside' | 'up-to';

export interface HostCardProps {
  readonly card: Card;
  readonly zone: string;
  readonly selected: boolean;
  readonly dragged: boolean;
  /** Whether the flag is being dragged over it. */
  readonly marked: boolean;
  /** Whether this card is the tab stop. Arrow keys reach the others. */
  readonly isTabStop: boolean;
  readonly onSelect: (id: NodeId, how: SelectMode) => void;
  /** Selects all hosts in the same list. */
  readonly onSelectAll: () => void;
  readonly onInitial: (id: NodeId) => void;
}

export const HostCard = memo(function HostCard(props: HostCardProps) {
  const { card, zone, selected, dragged, marked, isTabStop, onSelect, onSelectAll, onInitial } = props;
  const { host, kind, statements } = card;
  const { mark, caption: statusText } = useStatus(card);
  const { node } = host;
  if (kind === 'ghost') return <Ghost card={card} />;
  const caption = dragged ? text.topology.dragging(1) : statusText;
  const isChanging = dragged || willChange(card);
  const classes = [
    'host-card',
    `is-${kind}`,
    `node-${node.status}`,
    dragged ? 'dragged' : '',
    selected ? 'selected' : '',
    marked ? 'marked' : '',
  ];
  return (
    <li className={classes.join(' ')} data-host={node.id} data-hostname={node.hostname} data-kind={kind}>
      <button
        type="button"
        className="host-body"
        data-card
        tabIndex={isTabStop ? 0 : -1}
        aria-pressed={selected}
        onClick={(event) => onSelect(node.id, selectModeOf(event))}
        onKeyDown={(event) => {
          if (!(event.ctrlKey || event.metaKey) || event.key.toLowerCase() !== 'a') return;
          event.preventDefault();
          onSelectAll();
        }}
      >
        <span className="row">
          <Mark name={mark} label="" />
          <HostName name={node.hostname} />
          <span className="hidden">{zone}</span>
        </span>
        <span className="mono">{sshAddressOf(node)}</span>
        <span className="mono host-size">{hostSize(node.facts)}</span>
        <span className="host-caption">
          <span className={isChanging ? 'plum' : ''}>{caption}</span>
          {statements.length > 0 ? (
            <Mark name={worst(card)} size={16} label={statements[0]?.message ?? ''} />
          ) : null}
        </span>
      </button>
      <FlagTag host={host} onInitial={onInitial} />
    </li>
  );
});

/** The live state overrides "active". A planned change is shown instead of either. */
function useStatus(card: Card): Pick<Card, 'mark' | 'caption'> {
  const { readings } = useContext(LiveStatesContext);
  const { clusterId, hostname, status } = card.host.node;
  const last =
    clusterId === null || status !== 'active' || willChange(card) ? undefined : readings.get(clusterId);
  const fault = last && nodeFaults(last.state).get(hostname);
  return fault === undefined ? card : { mark: 'warns', caption: summaryText.faults[fault] };
}

function willChange({ kind, host }: Card): boolean {
  return kind === 'draft' || pendingChangeOf(host) !== null;
}

function selectModeOf({ shiftKey, ctrlKey, metaKey }: MouseEvent): SelectMode {
  if (shiftKey) return 'up-to';
  return ctrlKey || metaKey ? 'beside' : 'one';
}

/** The flag on the initial server; on other servers, a button that moves it there. */
function FlagTag({ host, onInitial }: { host: Card['host']; onInitial: HostCardProps['onInitial'] }) {
  const { node, desired } = host;
  if (desired.isInitial) {
    return (
      <span className="flag-tag" data-flag title={text.topology.dragFlag}>
        <InitialFlag /> {text.topology.initial}
      </span>
    );
  }
  if (desired.role !== 'server') return null;
  const label = text.topology.makeInitial(node.hostname);
  return (
    <button
      type="button"
      className="flag-tag flag-button"
      data-no-drag
      tabIndex={-1}
      aria-label={label}
      title={label}
      onClick={() => onInitial(node.id)}
    >
      <InitialFlag label="" />
    </button>
  );
}

function worst({ statements }: Card): 'blocks' | 'warns' {
  return statements.some(({ severity }) => severity === 'block') ? 'blocks' : 'warns';
}

/** Marks the saved role of a host that the draft moves elsewhere. */
function Ghost({ card }: { card: Card }) {
  const { node, desired } = card.host;
  return (
    <li className="host-card is-ghost" data-ghost={node.hostname}>
      <div className="host-body">
        <span className="row">
          <Mark name="leaves" label="" />
          <s className="host" title={node.hostname}>
            {node.hostname}
          </s>
        </span>
        <span className="host-caption muted">{text.topology.savedAs(card.caption)}</span>
        <span className="host-caption plum">{text.topology.desiredAs(roleText(desired))}</span>
      </div>
    </li>
  );
}
