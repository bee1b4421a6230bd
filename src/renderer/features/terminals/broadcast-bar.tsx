import type { FleetNode } from '../../../shared/contract/fleet.ts';
import type { Terminal } from '../../../shared/contract/terminals.ts';
import type { NodeId, TerminalId } from '../../../shared/model/ids.ts';
import { text } from '../../../shared/words/text.ts';
import { exclude, include, stopBroadcast, type TerminalsStore } from '../../stores/view/terminals-store.ts';
import { Mark } from '../../ui/mark.tsx';

const words = text.terminals;

export interface BroadcastBarProps {
  readonly layout: TerminalsStore;
  readonly panes: readonly Terminal[];
  readonly receivers: readonly TerminalId[];
  readonly excluded: ReadonlyMap<TerminalId, string | null>;
  readonly nodeOf: (id: NodeId) => FleetNode | undefined;
  /** The host that shows a password prompt, if any. Input then goes only to the active pane. */
  readonly promptingHost: string | null;
  readonly onExcludePane: () => void;
}

/** Shows which panes receive input. Always visible during a broadcast. */
export function BroadcastBar(props: BroadcastBarProps) {
  const { layout, panes, receivers, excluded, promptingHost } = props;
  const status = receivers.length === 0 ? words.noReceivers : words.broadcasting(receivers.length);
  return (
    <section className="broadcast" data-region="broadcast" aria-label={words.broadcast}>
      <Mark name="warns" size={22} label="" />
      <b className="broadcast-text" role="status">
        {promptingHost === null ? status : words.asksPassword(promptingHost)}
      </b>
      <div className="targets">
        {panes.map(({ id, hostname, nodeId }) =>
          excluded.has(id) ? (
            <button
              type="button"
              key={id}
              className="target excluded"
              aria-label={words.include(hostname)}
              onClick={() => include(layout, id)}
            >
              <s>{hostname}</s> <span className="small">{excludedText(excluded.get(id) ?? null)}</span>
            </button>
          ) : (
            <button
              type="button"
              key={id}
              className="target"
              aria-label={words.exclude(hostname)}
              onClick={() => exclude(layout, id, null)}
            >
              <Mark name={props.nodeOf(nodeId)?.status ?? 'unchecked'} size={16} label="" />
              {hostname} <span aria-hidden="true">✕</span>
            </button>
          ),
        )}
      </div>
      <span className="push" />
      <button type="button" className="btn" onClick={props.onExcludePane}>
        {words.excludePane} <kbd>{words.excludeKeys}</kbd>
      </button>
      <button type="button" className="btn primary" onClick={() => stopBroadcast(layout)}>
        {words.stopBroadcast} <kbd>{words.stopKeys}</kbd>
      </button>
    </section>
  );
}

function excludedText(why: string | null): string {
  return why === null ? words.excluded : words.excludedFor(why);
}
