import type { OutputOf } from '../../../shared/contract/contract.ts';
import type { AuditResult } from '../../../shared/model/audit.ts';
import type { WireError } from '../../../shared/model/error.ts';
import { visible } from '../../../shared/rules/plain-text.ts';
import { text } from '../../../shared/words/text.ts';
import { ErrorNote } from '../../ui/error-note.tsx';
import { Mark, type MarkName } from '../../ui/mark.tsx';
import { moment } from '../../ui/time.ts';
import './history.css';

export interface AuditScreenProps {
  /** Null before the first answer. */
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
  const words = text.audit;
  const entries = audit?.entries ?? [];
  return (
    <>
      <main className="history" aria-label={words.title}>
        <header className="screen-head history-head" data-region="head">
          <h1>{words.title}</h1>
          <span className="push" />
          <input
            type="search"
            aria-label={words.search}
            placeholder={words.search}
            value={search}
            onChange={({ target }) => onSearch(target.value)}
          />
        </header>
        <section className="history-list" data-region="audit" aria-label={words.list}>
          <ErrorNote error={error} />
          {entries.length === 0 ? null : <Entries entries={entries} nowMs={nowMs} />}
          {audit?.more === true ? <p className="say quiet">{words.newest(entries.length)}</p> : null}
          {audit !== null && entries.length === 0 ? <p className="say quiet">{words.none}</p> : null}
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
              <time dateTime={at}>{moment(at, nowMs)}</time>
            </td>
            <td>{visible(who)}</td>
            <td className="why">{visible(what)}</td>
            <td className="host why">{visible(subject)}</td>
            <td>
              <span className="row">
                <Mark name={marks[result]} size={16} label="" /> {text.audit.results[result]}
              </span>
            </td>
            <td className="quiet why">{visible(detail)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
