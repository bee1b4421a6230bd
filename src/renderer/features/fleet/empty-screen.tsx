import type { About } from '../../../shared/contract/app.ts';
import { adoptText } from '../../../shared/words/adopt.ts';
import { text } from '../../../shared/words/text.ts';
import { Freshness, type FreshnessProps } from '../../ui/freshness.tsx';
import { Legend } from '../../ui/mark.tsx';
import { statusCounts } from './fleet-rows.ts';
import './empty-screen.css';

export interface EmptyScreenProps {
  readonly about: About | null;
  readonly live: FreshnessProps['live'];
  readonly nowMs: number;
  readonly onImportFile: () => void;
  readonly onAddHosts: () => void;
  readonly onAdopt: () => void;
}

export function EmptyScreen({ about, live, nowMs, onImportFile, onAddHosts, onAdopt }: EmptyScreenProps) {
  const labels = text.empty;
  return (
    <>
      <main className="empty" aria-label={text.fleet.title}>
        <section className="empty-panel">
          <h1>{labels.title}</h1>
          <p className="prose">{labels.intro}</p>
          <div className="caption">{labels.getStarted}</div>
          <div className="start-option">
            <div className="start-option-text">
              <b>{labels.hostsTitle}</b>
              <p className="prose">{labels.hostsHint}</p>
            </div>
            <button type="button" className="btn primary" onClick={onAddHosts}>
              {text.addHosts.button}
            </button>
          </div>
          <div className="start-option">
            <div className="start-option-text">
              <b>{labels.fileTitle}</b>
              <p className="prose">{labels.fileHint}</p>
            </div>
            <button type="button" className="btn" onClick={onImportFile}>
              {labels.fileButton}
            </button>
          </div>
          <div className="start-option">
            <div className="start-option-text">
              <b>{adoptText.emptyTitle}</b>
              <p className="prose">{adoptText.emptyHint}</p>
            </div>
            <button type="button" className="btn" onClick={onAdopt}>
              {adoptText.open}
            </button>
          </div>
          <div className="caption">{labels.workflow}</div>
          <ol className="workflow">
            {labels.steps.map(([name, hint]) => (
              <li key={name}>
                <b>{name}</b>
                <span className="small muted">{hint}</span>
              </li>
            ))}
          </ol>
        </section>
        <aside className="empty-laptop" data-region="margin">
          <span className="caption">{labels.laptop}</span>
          {about === null ? null : <Laptop about={about} />}
        </aside>
      </main>
      <Legend
        counts={statusCounts({ sites: [], spare: [], nodeCount: 0, cleanups: [] })}
        only={null}
        onToggle={() => undefined}
      >
        <Freshness live={live} takenAt={null} nowMs={nowMs} />
      </Legend>
    </>
  );
}

function Laptop({ about }: { about: About }) {
  const facts = [
    [text.empty.database, about.databasePath],
    [text.empty.user, about.user],
    [text.empty.version, about.version],
    [text.empty.network, text.empty.noNetwork],
  ] as const;
  return (
    <dl>
      {facts.map(([name, value]) => (
        <div key={name}>
          <dt className="small muted">{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}
