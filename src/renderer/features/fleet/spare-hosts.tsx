import { type RefObject, useLayoutEffect, useRef, useState } from 'react';
import type { FleetNode } from '../../../shared/contract/fleet.ts';
import { sshAddressOf } from '../../../shared/model/node.ts';
import { text } from '../../../shared/words/text.ts';
import { HostName } from '../../ui/hosts/host-name.tsx';
import { hostSize } from '../../ui/hosts/host-size.ts';
import { TerminalButton } from '../../ui/hosts/terminal-button.tsx';
import { Mark, type MarkName } from '../../ui/mark.tsx';
import { useVirtualRows } from './use-virtual-rows.ts';
import './spare-hosts.css';

/** Row heights in pixels. */
const ROW = 34;
const TOUCH_ROW = 64;
/** The minimum column width in pixels. */
const COLUMN = 420;

export interface SpareHostsProps {
  readonly hosts: readonly FleetNode[];
  readonly scroller: RefObject<HTMLElement | null>;
  readonly touch: boolean;
  readonly onVerifyKeys: (nodes: readonly FleetNode[]) => void;
  readonly onTerminal: (node: FleetNode) => void;
}

/** Only visible rows are rendered. */
export function SpareHosts({ hosts, scroller, touch, onVerifyKeys, onTerminal }: SpareHostsProps) {
  const body = useRef<HTMLUListElement>(null);
  const columns = useColumns(body);
  const { rows, margin } = useVirtualRows({
    scroller,
    body,
    count: Math.ceil(hosts.length / columns),
    size: () => (touch ? TOUCH_ROW : ROW),
  });
  return (
    <section className="spare" aria-label={text.fleet.spareTitle}>
      <header>
        <h2 className="spare-name">{text.fleet.spareTitle}</h2>{' '}
        <span className="small muted">{text.fleet.spareCount(hosts.length)}</span>
        <button type="button" className="btn slim site-action" onClick={() => onVerifyKeys(hosts)}>
          {text.hostKeys.button}
        </button>
      </header>
      <ul className="spare-hosts" ref={body} style={{ height: rows.getTotalSize() }}>
        {rows.getVirtualItems().flatMap(({ index, start, size }) =>
          hosts.slice(index * columns, (index + 1) * columns).map((host, column) => (
            <li
              key={host.id}
              className="spare-host"
              style={{
                height: size,
                width: `${100 / columns}%`,
                left: `${(100 / columns) * column}%`,
                transform: `translateY(${start - margin}px)`,
              }}
            >
              <SpareHost host={host} onTerminal={onTerminal} />
            </li>
          )),
        )}
      </ul>
    </section>
  );
}

function SpareHost({ host, onTerminal }: { host: FleetNode } & Pick<SpareHostsProps, 'onTerminal'>) {
  const [mark, hint] = statusOf(host);
  return (
    <>
      <Mark name={mark} label="" />
      <HostName name={host.hostname} />
      <span className="mono muted">{sshAddressOf(host)}</span>
      <span className="small muted">{hint}</span>
      <span className="push" />
      <TerminalButton hostname={host.hostname} onOpen={() => onTerminal(host)} />
    </>
  );
}

/** The last connection problem, or else the host's size, or else that it has not been checked. */
function statusOf({ connection, facts }: FleetNode): readonly [MarkName, string] {
  const hint = text.hostStatus[connection];
  if (connection === 'changed') return ['blocks', hint];
  if (connection === 'unreachable') return ['failed', hint];
  if (connection === 'refused') return ['warns', hint];
  if (facts === null) return [connection === 'known' ? 'done' : 'unchecked', hint];
  return ['pending', hostSize(facts)];
}

function useColumns(body: RefObject<HTMLElement | null>): number {
  const [columns, setColumns] = useState(2);
  useLayoutEffect(() => {
    const element = body.current;
    if (element === null) return;
    const measure = () => setColumns(Math.max(1, Math.min(4, Math.floor(element.clientWidth / COLUMN))));
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    return () => observer.disconnect();
  }, [body]);
  return columns;
}
