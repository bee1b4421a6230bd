import { useVirtualizer } from '@tanstack/react-virtual';
import { type FormEvent, useRef, useState } from 'react';
import type { HostLine } from '../../../shared/rules/hosts/host-lines.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import { text } from '../../../shared/words/text.ts';
import { Mark } from '../../ui/mark.tsx';
import { withLine } from './draft.ts';

export interface TypedHostsProps {
  readonly value: string;
  readonly onType: (value: string) => void;
  readonly onImportFiles: () => void;
  readonly onScan: () => void;
}

/** Single hosts and CSV files are also added as lines of text, so the user can review and edit everything. */
export function TypedHosts({ value, onType, onImportFiles, onScan }: TypedHostsProps) {
  const labels = text.addHosts;
  const [address, setAddress] = useState('');
  const [name, setName] = useState('');
  const addToList = (event: FormEvent) => {
    event.preventDefault();
    if (address.trim() === '') return;
    onType(withLine(value, { address, name }));
    setAddress('');
    setName('');
  };
  return (
    <div className="typed-hosts">
      <label>
        <span className="caption">{labels.paste}</span>
        <span className="small muted">{labels.pasteHint}</span>
        <textarea
          className="mono"
          data-first
          value={value}
          placeholder={labels.placeholder}
          spellCheck={false}
          onChange={(event) => onType(event.target.value)}
        />
      </label>
      <form className="row" onSubmit={addToList}>
        <input
          className="mono"
          aria-label={labels.address}
          placeholder={labels.address}
          value={address}
          onChange={(event) => setAddress(event.target.value)}
        />
        <input
          className="mono"
          aria-label={labels.name}
          placeholder={labels.name}
          value={name}
          onChange={(event) => setName(event.target.value)}
        />
        <button type="submit" className="btn slim" disabled={address.trim() === ''}>
          {labels.addToList}
        </button>
      </form>
      <div className="row">
        <button type="button" className="btn slim" onClick={onImportFiles}>
          {labels.importFiles}
        </button>
        <button type="button" className="btn slim" onClick={onScan}>
          {text.scan.button}
        </button>
      </div>
    </div>
  );
}

/** The minimum height in pixels. A row with an error grows to fit it. */
const ROW = 30;

/** Shows how each line was parsed. Only visible rows are rendered. */
export function HostList({ lines }: { lines: readonly HostLine[] }) {
  const scroller = useRef<HTMLDivElement>(null);
  const rows = useVirtualizer({
    count: lines.length,
    getScrollElement: () => scroller.current,
    estimateSize: () => ROW,
    overscan: 8,
  });
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users must be able to scroll it.
    <section className="host-list" ref={scroller} aria-label={text.addHosts.list} tabIndex={0}>
      {lines.length === 0 ? <p className="prose muted">{text.addHosts.none}</p> : null}
      <ul style={{ height: rows.getTotalSize() }}>
        {rows.getVirtualItems().map(({ index, start }) => {
          const line = lines[index];
          return line === undefined ? null : (
            <Row key={line.line} line={line} top={start} index={index} measure={rows.measureElement} />
          );
        })}
      </ul>
    </section>
  );
}

interface RowProps {
  readonly line: HostLine;
  readonly top: number;
  readonly index: number;
  readonly measure: (row: HTMLLIElement | null) => void;
}

function Row({ line, top, index, measure }: RowProps) {
  const { host, problem } = line;
  const labels = text.addHosts;
  const message = problem ?? '';
  return (
    <li
      ref={measure}
      data-index={index}
      className={host === null ? 'invalid' : ''}
      style={{ transform: `translateY(${top}px)` }}
      data-line={line.line}
      title={host === null ? `${oneLine(line.typed).slice(0, 300)}: ${message}` : undefined}
    >
      <span className="mono muted">{line.line}</span>
      <Mark name={host === null ? 'blocks' : 'adds'} size={16} label="" />
      {host === null ? (
        <span className="prose">{message}</span>
      ) : (
        <>
          <span className="host">{host.hostname}</span>
          <span className="mono">{host.port === null ? host.address : `${host.address} :${host.port}`}</span>
          <span className="small muted">
            {host.jump === null ? (host.isNamed ? '' : labels.noName) : labels.via(host.jump)}
          </span>
        </>
      )}
    </li>
  );
}
