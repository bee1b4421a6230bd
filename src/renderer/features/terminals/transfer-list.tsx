import { useState } from 'react';
import { useStore } from 'zustand';
import type { WireError } from '../../../shared/model/error.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { describeFix } from '../../../shared/words/fixes.ts';
import { text } from '../../../shared/words/text.ts';
import { Mark } from '../../ui/mark.tsx';
import { Message } from '../../ui/notes/message.tsx';
import type { Transfer, Transfers } from './transfers.ts';
import { sizeText } from './transfers.ts';

const words = text.terminals;

export function TransferList({ transfers }: { transfers: Transfers }) {
  const all = useStore(transfers.state);
  if (all.length === 0) return null;
  return (
    <section className="files" data-region="files" aria-label={words.send}>
      {all.map((transfer) =>
        transfer.status === 'asking' ? (
          <DestinationForm key={transfer.key} transfer={transfer} transfers={transfers} />
        ) : (
          <TransferRow key={transfer.key} transfer={transfer} transfers={transfers} />
        ),
      )}
    </section>
  );
}

interface RowProps {
  readonly transfer: Transfer;
  readonly transfers: Transfers;
}

function Name({ transfer }: { transfer: Transfer }) {
  return (
    <span className="file-name">
      <b className="mono">{visible(transfer.file.name)}</b>{' '}
      <span className="small muted">{sizeText(transfer.file.size)}</span>
    </span>
  );
}

function DestinationForm({ transfer, transfers }: RowProps) {
  const [directory, setDirectory] = useState('');
  const [replace, setReplace] = useState(false);
  return (
    <form
      className="file"
      onSubmit={(event) => {
        event.preventDefault();
        void transfers.start(transfer.key, { directory, replace });
      }}
    >
      <Name transfer={transfer} />
      <label className="file-destination">
        {words.sendTo} <span className="host">{transfer.hostname}</span>
        <input
          className="inline-field mono"
          value={directory}
          placeholder={words.sendHome}
          aria-label={words.sendDirectory}
          // biome-ignore lint/a11y/noAutofocus: the form appears because the user just dropped a file.
          autoFocus
          onChange={(event) => setDirectory(event.target.value)}
        />
      </label>
      <label>
        <input type="checkbox" checked={replace} onChange={(event) => setReplace(event.target.checked)} />{' '}
        {words.replace}
      </label>
      {transfer.error === null ? null : (
        <span className="small" role="alert">
          {errorText(transfer.error)}
        </span>
      )}
      <span className="push" />
      <button type="button" className="btn slim" onClick={() => transfers.dismiss(transfer.key)}>
        {words.doNotSend}
      </button>
      <button type="submit" className="btn slim primary">
        {words.send}
      </button>
    </form>
  );
}

const marks = {
  sending: 'running',
  whole: 'done',
  off: 'rolled-back',
  failed: 'failed',
  asking: 'pending',
} as const;

function TransferRow({ transfer, transfers }: RowProps) {
  const { status, file, error } = transfer;
  return (
    <div className="file" data-file-status={status}>
      <Mark name={marks[status]} label="" />
      <Name transfer={transfer} />
      <span className="mono file-path">
        → {transfer.hostname}
        {transfer.path === null ? '' : visible(`:${transfer.path}`)}
      </span>
      {status === 'sending' ? (
        <progress value={transfer.done} max={Math.max(1, file.size)} aria-label={visible(file.name)} />
      ) : null}
      <span className="small muted">
        {error === null ? progressText(transfer) : <Message text={errorText(error)} />}
      </span>
      <span className="push" />
      {status === 'sending' ? (
        <button type="button" className="btn slim" onClick={() => transfers.cancel(transfer.key)}>
          {words.cancelSend}
        </button>
      ) : (
        <button type="button" className="btn slim" onClick={() => transfers.dismiss(transfer.key)}>
          {words.dismiss}
        </button>
      )}
    </div>
  );
}

function errorText({ message, fix }: WireError): string {
  return `${message} ${describeFix(fix, 'app')}`;
}

function progressText({ status, done, file, startedMs, nowMs }: Transfer): string {
  if (status === 'whole') return words.sendDone;
  if (status === 'off') return words.sendCancelled;
  const progress = words.sent(sizeText(done), sizeText(file.size));
  const seconds = (nowMs - startedMs) / 1000;
  if (done === 0 || seconds < 1) return `${progress} · ${words.sendTemporary}`;
  const rate = done / seconds;
  return `${progress} · ${words.sentRate(sizeText(rate), Math.ceil((file.size - done) / rate))}`;
}
