import type { OutputOf } from '../../../shared/contract/contract.ts';
import type { AuditResult } from '../../../shared/model/audit.ts';
import type { WireError } from '../../../shared/model/error.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { text } from '../../../shared/words/text.ts';
import { Mark, type MarkName } from '../../ui/mark.tsx';
import { Message } from '../../ui/notes/message.tsx';
import { ErrorNote } from '../../ui/notes/note.tsx';
import { formatTime } from '../../ui/time.ts';
import './history.css';

export interface AuditScreenProps {
  /** Null until loaded. */
  readonly audit: OutputOf<'app.audit'> | null;
  readonly error: WireError | null;
  readonly nowMs: number;
  readonly search: string;
  readonly onSearch: (search: string) => void;
}

const marks: Readonly<Record<AuditResult, MarkName>> = {
  started: 'running',
  done: 'done',
  paused: 'waiting',
  failed: 'failed',
  cancelled: 'skipped',
};

/** Who did what, when, and with which result. */
export function AuditScreen({ audit, error, nowMs, search, onSearch }: AuditScreenProps) {
  const labels = text.audit;
  const entries = audit?.entries ?? [];
  return (
    <>
      <main className="history" aria-label={labels.title}>
        <header className="screen-head history-head" data-region="head">
          <h1>{labels.title}</h1>
          <span className="push" />
          <input
            type="search"
            aria-label={labels.search}
            placeholder={labels.search}
            value={search}
            onChange={({ target }) => onSearch(target.value)}
          />
        </header>
        <section className="history-list" data-region="audit" aria-label={labels.list}>
          <ErrorNote error={error} />
          {entries.length === 0 ? null : <Entries entries={entries} nowMs={nowMs} />}
          {audit?.more === true ? (
            <p className="prose muted">
              <Message text={labels.newest(entries.length)} />
            </p>
          ) : null}
          {audit !== null && entries.length === 0 ? <p className="prose muted">{labels.none}</p> : null}
        </section>
      </main>
      <footer className="legend" />
    </>
  );
}

function Entries({
  entries,
  nowMs,
}: Pick<OutputOf<'app.audit'>, 'entries'> & Pick<AuditScreenProps, 'nowMs'>) {
  return (
    <table>
      <thead>
        <tr>
          {Object.entries(text.audit.columns).map(([name, title]) => (
            <th key={name} scope="col">
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {entries.map(({ id, at, who, what, subject, result, detail }) => (
          <tr key={id} data-audit={id}>
            <td className="mono">
              <time dateTime={at}>{formatTime(at, nowMs)}</time>
            </td>
            <td>{visible(who)}</td>
            <td className="detail">{visible(what)}</td>
            <td className="host detail">{visible(subject)}</td>
            <td>
              <span className="row">
                <Mark name={marks[result]} size={16} label="" /> {text.audit.results[result]}
              </span>
            </td>
            <td className="muted detail">{visible(detail)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
