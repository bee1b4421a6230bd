import type { ReactNode } from 'react';
import { useStore } from 'zustand';
import type { NodeId } from '../../../../shared/model/ids.ts';
import { describeFaultTolerance, type Statement } from '../../../../shared/rules/placement/drop-outcome.ts';
import type { Refusal } from '../../../../shared/rules/placement/refusal.ts';
import { text } from '../../../../shared/words/text.ts';
import {
  type Drag,
  type Refused,
  selectHost,
  selectRange,
  type TopologyStore,
  type Zone,
} from '../../../stores/view/topology-store.ts';
import { Mark, Stamp } from '../../../ui/mark.tsx';
import { timeOfDay } from '../../../ui/time.ts';
import { dropHosts, makeInitial, previewDrop, previewInitial } from '../editing/draft-edits.ts';
import { hostIdsOf, selectAll } from '../editing/selection.ts';
import { focusAfter } from '../focus-after.ts';
import type { Group } from '../groups/groups.ts';
import { VirtualList } from '../virtual-list.tsx';
import { type Canvas, type Card, matchesFilter } from './canvas.ts';
import { HostCard } from './host-card.tsx';

/** With more spare hosts than this, the list is virtualized and uses compact rows. */
const VIRTUALIZE_ABOVE = 100;
/** In touch mode, the same height as other list rows. */
const LIST_ROW_PX = { fine: 48, touch: 70 };

export interface ZoneProps {
  readonly canvas: Canvas;
  readonly store: TopologyStore;
  readonly zone: Zone;
  readonly touch: boolean;
  /** The legend filter, or null. */
  readonly only: string | null;
  readonly head: ReactNode;
  /** Replaces the list of cards. */
  readonly body?: ReactNode;
  readonly children?: ReactNode;
}

/** The drop zone for one role. */
export function ZoneBox({ canvas, store, zone, touch, only, head, body, children }: ZoneProps) {
  const drag = useStore(store, (state) => state.drag);
  const over = drag?.over === zone;
  return (
    <section
      className={`role-zone zone-${zone} ${drag === null ? '' : 'open'} ${over ? 'over' : ''}`}
      data-zone={zone}
      data-region={zone}
      aria-label={text.topology.zones[zone]}
    >
      {head}
      {body ?? (
        <Cards
          canvas={canvas}
          store={store}
          zone={zone}
          rowHeight={touch ? LIST_ROW_PX.touch : LIST_ROW_PX.fine}
          cards={canvas.zones[zone].filter((card) => matchesFilter(card, only))}
        />
      )}
      <RuleBox canvas={canvas} store={store} zone={zone} />
      {children}
    </section>
  );
}

export interface CardsProps {
  readonly canvas: Canvas;
  readonly store: TopologyStore;
  readonly zone: Zone;
  readonly cards: readonly Card[];
  /** For the virtualized list, in CSS pixels. */
  readonly rowHeight?: number;
  /** The same cards in groups, each with a heading. */
  readonly groups?: readonly Group[];
}

export function Cards({ canvas, store, zone, cards, rowHeight = LIST_ROW_PX.fine, groups = [] }: CardsProps) {
  const selected = useStore(store, (state) => state.selected);
  const at = useStore(store, (state) => state.at);
  const dragged = useStore(store, (state) => (state.drag?.by === 'menu' ? null : state.drag?.ids));
  const marked = useStore(store, (state) => state.flagDrag?.over ?? null);
  // The tab stop is the last used host, or else the first.
  const own = hostIdsOf(cards);
  const isTabStop = own.find((id) => id === at) ?? own[0];
  const row = (card: Card) => {
    const { id } = card.host.node;
    return (
      <HostCard
        key={`${card.kind === 'ghost' ? 'ghost' : 'host'}/${id}`}
        card={card}
        zone={text.topology.zones[zone]}
        selected={selected.has(id)}
        dragged={dragged?.has(id) ?? false}
        marked={id === marked}
        isTabStop={id === isTabStop}
        onSelect={(one, how) =>
          how === 'up-to' ? selectRange(store, one, own) : selectHost(store, one, how === 'beside')
        }
        onSelectAll={() => selectAll(store, cards)}
        onInitial={(one) => makeInitial(store, canvas, one)}
      />
    );
  };
  if (zone === 'unassigned' && cards.length > VIRTUALIZE_ABOVE)
    return <VirtualList className="host-cards" items={cards} rowHeight={rowHeight} row={row} />;
  const heads = new Map(groups.map((group) => [group.cards[0], group.name]));
  return (
    <ul className="host-cards">
      {cards.map((card) => {
        const name = heads.get(card);
        if (name === undefined) return row(card);
        return [
          <li key={name} className="group-name">
            {name}
          </li>,
          row(card),
        ];
      })}
    </ul>
  );
}

export interface RuleBoxProps {
  readonly canvas: Canvas;
  readonly store: TopologyStore;
  readonly zone: Zone;
}

/** Describes a zone. During a drag it previews the drop; after a refused drop it shows the reason. */
function RuleBox({ canvas, store, zone }: RuleBoxProps) {
  const drag = useStore(store, (state) => state.drag);
  const refused = useStore(store, (state) => state.refused);
  const flagDrag = useStore(store, (state) => state.flagDrag);
  if (flagDrag !== null && zone === 'server') return <FlagPreview canvas={canvas} over={flagDrag.over} />;
  if (drag !== null) return <DropPreview canvas={canvas} store={store} zone={zone} drag={drag} />;
  if (refused?.zone === zone) return <RefusalNote refused={refused} store={store} />;
  return (
    <div className="rule-box">
      <Statements statements={zoneSummary(canvas, zone)} />
    </div>
  );
}

function DropPreview({ canvas, store, zone, drag }: RuleBoxProps & { readonly drag: Drag }) {
  const outcome = previewDrop(canvas, drag.ids, zone);
  const over = drag.over === zone;
  const drop = () => {
    dropHosts(store, canvas);
    // This button disappears with the drop, and the moved host gets a new card.
    focusAfter(() => document.querySelector<HTMLElement>('[data-card][aria-pressed="true"]'));
  };
  const classes = ['rule-box', 'has-preview', over ? 'over' : '', outcome.refusal === null ? '' : 'refused'];
  return (
    <div className={classes.join(' ')} data-rule={outcome.refusal === null ? 'allowed' : 'refused'}>
      {outcome.refusal === null ? null : <RefusalReason refusal={outcome.refusal} />}
      {outcome.moving === 0 ? <p className="prose muted">{text.topology.alreadyHere}</p> : null}
      {over || outcome.moving === 0 || outcome.refusal !== null ? null : (
        <p className="small muted">{text.topology.ifDropped}</p>
      )}
      {outcome.refusal === null ? <Statements statements={outcome.statements} /> : null}
      {over && drag.by === 'touch' ? (
        <button type="button" className="btn primary" onClick={drop}>
          {text.topology.dropHere}
        </button>
      ) : null}
    </div>
  );
}

function FlagPreview({ canvas, over }: { canvas: Canvas; over: NodeId | null }) {
  const outcome = previewInitial(canvas, over);
  const refusal = outcome?.refusal ?? null;
  const message = outcome === null ? text.topology.flagNowhere : text.topology.flagTo(outcome.who);
  return (
    <div
      className={`rule-box has-preview ${refusal === null ? '' : 'refused'} ${over === null ? '' : 'over'}`}
    >
      {refusal === null ? (
        <p className="prose">
          {outcome === null ? message : <b>{message}</b>} {outcome === null ? '' : text.topology.flagHint}
        </p>
      ) : (
        <RefusalReason refusal={refusal} />
      )}
    </div>
  );
}

function RefusalReason({ refusal }: { refusal: Refusal }) {
  return (
    <p className="prose">
      <b>{refusal.message}</b> {refusal.why}
    </p>
  );
}

/** Stays until it is dismissed or the draft changes. */
function RefusalNote({ refused, store }: { refused: Refused; store: TopologyStore }) {
  const { who, at, refusal, isInfo } = refused;
  return (
    <div
      className={isInfo ? 'rule-box persistent' : 'rule-box refused persistent'}
      role={isInfo ? 'status' : 'alert'}
    >
      <div className="refused-head">
        {isInfo ? null : <Stamp tone="red">{text.topology.refused}</Stamp>}
        <span className="small">
          {who} · {timeOfDay(at)}
        </span>
      </div>
      <RefusalReason refusal={refusal} />
      <p className="prose">{refusal.fix}</p>
      <button type="button" className="btn slim" onClick={() => store.setState({ refused: null })}>
        {text.topology.dismiss}
      </button>
    </div>
  );
}

function Statements({ statements }: { statements: readonly Statement[] }) {
  return statements.map(({ severity, message, detail }) => (
    <p className="prose" key={message} data-severity={severity}>
      {severity === 'ok' ? null : (
        <Mark name={severity === 'block' ? 'blocks' : 'warns'} size={16} label="" />
      )}{' '}
      <b>{message}</b> {detail}
    </p>
  ));
}

function zoneSummary({ zones }: Canvas, zone: Zone): readonly Statement[] {
  const count = zones[zone].filter(({ kind }) => kind !== 'ghost').length;
  const words = text.topology.zoneSummary;
  if (zone === 'server') return [describeFaultTolerance(count, count)];
  if (zone === 'agent') return [{ severity: 'ok', message: words.agent(count), detail: words.agentHint }];
  return [{ severity: 'ok', message: '', detail: words.unassigned }];
}
