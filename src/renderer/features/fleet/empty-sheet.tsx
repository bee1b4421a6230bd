import type { About } from '../../../shared/contract/app.ts';
import { text } from '../../../shared/words/text.ts';
import { Fresh, type FreshProps } from '../../ui/fresh.tsx';
import { Legend } from '../../ui/parts.tsx';
import { statusCounts } from './fleet-rows.ts';
import './empty-sheet.css';

export interface EmptySheetProps {
  readonly about: About | null;
  readonly live: FreshProps['live'];
  readonly nowMs: number;
  readonly onReadFile: () => void;
  readonly onAddHosts: () => void;
}

/** Nothing recorded yet: what would be here, and the ways to get it. */
export function EmptySheet({ about, live, nowMs, onReadFile, onAddHosts }: EmptySheetProps) {
  const words = text.empty;
  return (
    <>
      <main className="empty" aria-label={text.fleet.title}>
        <section className="empty-sheet">
          <h1>{words.title}</h1>
          <p className="say">{words.say}</p>
          <div className="cap">{words.way}</div>
          <div className="way">
            <span className="way-number">1</span>
            <div className="way-say">
              <b>{words.hostsTitle}</b>
              <p className="say">{words.hostsSay}</p>
            </div>
            <button type="button" className="btn primary" onClick={onAddHosts}>
              {text.addHosts.button}
            </button>
          </div>
          <div className="way">
            <span className="way-number">2</span>
            <div className="way-say">
              <b>{words.fileTitle}</b>
              <p className="say">{words.fileSay}</p>
            </div>
            <button type="button" className="btn" onClick={onReadFile}>
              {words.fileButton}
            </button>
          </div>
          <div className="cap">{words.route}</div>
          <ol className="usual-route">
            {words.stations.map(([name, say]) => (
              <li key={name}>
                <b>{name}</b>
                <span className="small quiet">{say}</span>
              </li>
            ))}
          </ol>
        </section>
        <aside className="empty-laptop" data-region="margin">
          <span className="cap">{words.laptop}</span>
          {about === null ? null : <Laptop about={about} />}
        </aside>
      </main>
      <Legend
        counts={statusCounts({ sites: [], spare: [], nodeCount: 0, cleanups: [] })}
        only={null}
        onToggle={() => undefined}
      >
        <Fresh live={live} takenAt={null} nowMs={nowMs} />
      </Legend>
    </>
  );
}

function Laptop({ about }: { about: About }) {
  const facts = [
    [text.empty.database, about.databasePath],
    [text.empty.person, about.person],
    [text.empty.version, about.version],
    [text.empty.network, text.empty.noNetwork],
  ] as const;
  return (
    <dl>
      {facts.map(([name, value]) => (
        <div key={name}>
          <dt className="small quiet">{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}
