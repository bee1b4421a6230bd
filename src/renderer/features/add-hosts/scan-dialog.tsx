import { useVirtualizer } from '@tanstack/react-virtual';
import { type FormEvent, useEffect, useMemo, useRef, useState } from 'react';
import { text } from '../../../shared/words/text.ts';
import { Dialog, DialogFooter } from '../../ui/dialog.tsx';
import { Field } from '../../ui/forms/field.tsx';
import { Mark } from '../../ui/mark.tsx';
import { ErrorNote } from '../../ui/notes/note.tsx';
import { toggled } from '../../ui/toggled.ts';
import {
  type FoundHost,
  notScanning,
  readFields,
  type Scan,
  type Scanning,
  scanEnded,
  scanStarted,
  withItem,
} from './scan-state.ts';
import './scan.css';

export interface ScanDialogProps {
  readonly scan: Scan;
  /** Addresses that the site already has. */
  readonly taken: ReadonlySet<string>;
  readonly onAdd: (addresses: readonly string[], port: number) => void;
  readonly onClose: () => void;
}

export function ScanDialog({ scan, taken, onAdd, onClose }: ScanDialogProps) {
  const [typed, setTyped] = useState('');
  const [portTyped, setPortTyped] = useState('22');
  const [mayBePublic, setMayBePublic] = useState(false);
  const [excluded, setExcluded] = useState<ReadonlySet<string>>(new Set());
  const { scanning, startScan, stop } = useScan(scan);
  const labels = text.scan;
  const fields = useMemo(() => readFields(typed, portTyped), [typed, portTyped]);
  const { range, port } = fields;
  const isPublic = range?.isPublic === true;
  const ready = range !== null && port !== null && (!isPublic || mayBePublic);
  const isScanning = scanning.state === 'scanning';
  const typeRange = (next: string) => {
    setTyped(next);
    // The confirmation applied to the previous range.
    setMayBePublic(false);
  };
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (!ready || isScanning) return;
    setExcluded(new Set());
    startScan({ range: typed.trim(), port, mayBePublic });
  };
  const selected = scanning.found
    .map(({ address }) => address)
    .filter((address) => !taken.has(address) && !excluded.has(address));
  return (
    <Dialog
      label={labels.title}
      onClose={onClose}
      head={<h1>{labels.title}</h1>}
      foot={
        <DialogFooter
          message={labels.safetyNote}
          cancelLabel={text.addHosts.cancel}
          onCancel={onClose}
          submitLabel={labels.add(selected.length)}
          disabled={selected.length === 0 || isScanning}
          onSubmit={() => onAdd(selected, scanning.port)}
        />
      }
    >
      <form className="scan" onSubmit={submit}>
        <div className="scan-range">
          <Field label={labels.range} value={typed} onType={typeRange} placeholder="10.0.0.0/24" mono first />
          <Field label={text.addHosts.port} value={portTyped} onType={setPortTyped} mono />
          {/* Separate keys: if React reused the button, a click on Stop would submit the form. */}
          {isScanning ? (
            <button key="stop" type="button" className="btn" onClick={stop}>
              {labels.stop}
            </button>
          ) : (
            <button key="scan" type="submit" className="btn" disabled={!ready}>
              {labels.start}
            </button>
          )}
        </div>
        <p className="small muted" data-scan-hint>
          {fields.hint}
        </p>
        {isPublic ? (
          <label className="checkbox">
            <input
              type="checkbox"
              checked={mayBePublic}
              onChange={(event) => setMayBePublic(event.target.checked)}
            />
            <Mark name="warns" size={16} label="" /> {labels.mayBePublic}
          </label>
        ) : null}
      </form>
      <ErrorNote error={scanning.error} />
      <Progress scanning={scanning} />
      {scanning.found.length === 0 ? null : (
        <FoundList
          found={scanning.found}
          taken={taken}
          excluded={excluded}
          onToggle={(address) => setExcluded((before) => toggled(before, address))}
        />
      )}
    </Dialog>
  );
}

function Progress({ scanning }: { scanning: Scanning }) {
  const { state, asked, of, found } = scanning;
  if (state === 'idle') return null;
  const labels = text.scan;
  return (
    <p className="row scan-progress" role="status">
      <Mark name={state === 'scanning' ? 'running' : state === 'done' ? 'done' : 'interrupted'} label="" />
      {labels.progress(asked, of)} <b>{labels.found(found.length)}</b>
      {state === 'stopped' ? labels.stopped : ''}
    </p>
  );
}

function useScan(scan: Scan) {
  const [scanning, setScanning] = useState(notScanning);
  const end = useRef<(() => void) | null>(null);
  useEffect(() => () => end.current?.(), []);
  const startScan = (request: Parameters<Scan>[0]) => {
    end.current?.();
    setScanning(scanStarted(request));
    end.current = scan(request, {
      onItem: (item) => setScanning((before) => withItem(before, item)),
      onEnd: (error) =>
        setScanning((before) => scanEnded(before, error === null ? 'done' : 'stopped', error)),
    });
  };
  const stop = () => {
    end.current?.();
    setScanning((before) => scanEnded(before, 'stopped', null));
  };
  return { scanning, startScan, stop };
}

/** In pixels. */
const ROW = 32;

interface FoundListProps {
  readonly found: readonly FoundHost[];
  /** Addresses that the site already has. */
  readonly taken: ReadonlySet<string>;
  readonly excluded: ReadonlySet<string>;
  readonly onToggle: (address: string) => void;
}

/** Only visible rows are rendered. */
function FoundList({ found, taken, excluded, onToggle }: FoundListProps) {
  const scroller = useRef<HTMLElement>(null);
  const rows = useVirtualizer({
    count: found.length,
    getScrollElement: () => scroller.current,
    estimateSize: () => ROW,
    overscan: 8,
  });
  const labels = text.scan;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: keyboard users must be able to scroll it.
    <section className="found-list" ref={scroller} aria-label={labels.list} tabIndex={0}>
      <ul style={{ height: rows.getTotalSize() }}>
        {rows.getVirtualItems().map(({ index, start }) => {
          const host = found[index];
          if (host === undefined) return null;
          const { address, greeting } = host;
          const isTaken = taken.has(address);
          return (
            <li key={address} style={{ transform: `translateY(${start}px)` }} data-found={address}>
              <label>
                <input
                  type="checkbox"
                  checked={!isTaken && !excluded.has(address)}
                  disabled={isTaken}
                  onChange={() => onToggle(address)}
                />
                <span className="host">{address}</span>
                <span className="mono muted" title={greeting}>
                  {greeting}
                </span>
                <span className="small muted">{isTaken ? labels.alreadyAdded : ''}</span>
              </label>
            </li>
          );
        })}
      </ul>
    </section>
  );
}
