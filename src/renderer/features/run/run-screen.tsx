import { useMemo, useState } from 'react';
import { useStore } from 'zustand';
import type { RunSpans } from '../../../shared/contract/runs.ts';
import type { QuickFix } from '../../../shared/rules/fix.ts';
import { text } from '../../../shared/words/text.ts';
import type { Live } from '../../stores/projections/live.ts';
import type { RunView } from '../../stores/projections/run-projection.ts';
import { toggleMark, type ViewStore } from '../../stores/view/view-store.ts';
import { Fresh } from '../../ui/fresh.tsx';
import type { MarkName } from '../../ui/mark.tsx';
import { Fix, Legend, Note } from '../../ui/parts.tsx';
import { useNow } from '../../ui/time.ts';
import type { LogServices } from './log/log-services.ts';
import { RunLog } from './log/run-log.tsx';
import { marginOf } from './margin.ts';
import { MarginNotes } from './margin-notes.tsx';
import { isProved, markCounts, matrixOf } from './matrix.ts';
import { MatrixTable } from './matrix-table.tsx';
import { RunHead } from './run-head.tsx';
import { WaitBand } from './wait-band.tsx';
import './matrix.css';
import './run.css';

export interface RunScreenProps {
  readonly live: Live<RunView>;
  readonly view: ViewStore;
  readonly log: LogServices;
  readonly spans: RunSpans | null;
  readonly pausing: boolean;
  readonly onPause: () => void;
  readonly onCancel: () => void;
  readonly onHistory: () => void;
  readonly onReport: () => void;
  readonly onResume: () => void;
  readonly onRollBack: () => void;
  /** Opens the form that fixes what a note says. */
  readonly onFix: (quickFix: QuickFix) => void;
  readonly onLeave: () => void;
}

/** A run as a route with milestones: phases by nodes, what it waits for, what was found, and what was said. */
export function RunScreen(props: RunScreenProps) {
  const { live, view, log } = props;
  const now = useNow();
  const chosen = useStore(view);
  const [open, setOpen] = useState<string | null>(null);
  const [tall, setTall] = useState(false);
  const run = live.known;
  // Worked out when something has happened, and not at every second.
  const { matrix, margin, counts } = useMemo(() => sheetOf(run), [run]);
  if (run === null || matrix === null) return <RunUnknown {...props} now={now} />;
  const appNow = now + live.clockOffsetMs;
  return (
    <>
      <main className={tall ? 'run tall' : 'run'} aria-label={text.run.nav}>
        <RunHead run={run} appNow={appNow} {...props} />
        <WaitBand run={run} columns={matrix.columns} spans={props.spans} appNow={appNow} />
        <MatrixTable
          matrix={matrix}
          findings={run.snapshot.findings}
          view={view}
          appNow={appNow}
          clusterName={run.snapshot.clusterName}
        />
        <RunLog
          run={run}
          cell={chosen.cell}
          follow={chosen.follow}
          view={view}
          services={log}
          appNow={appNow}
          tall={tall}
          onTall={setTall}
        />
        <aside className="margin" data-region="margin" aria-label={text.run.notes}>
          {live.error === null ? null : (
            <Note tone="red" mark="blocks" title={live.error.message} tag={live.error.code}>
              <Fix of={live.error} />
            </Note>
          )}
          <MarginNotes run={run} margin={margin} open={open} onOpen={setOpen} onFix={props.onFix} />
          <RunSummary run={run} />
        </aside>
      </main>
      <Legend counts={counts} only={chosen.mark} onToggle={(mark) => toggleMark(view, mark)}>
        <Fresh live={live} takenAt={run.snapshot.takenAt} nowMs={now} />
      </Legend>
    </>
  );
}

function RunSummary({ run: { snapshot } }: { readonly run: RunView }) {
  const { steps, run } = snapshot;
  return (
    <p className="small quiet run-summary">
      <span>{text.run.stepsDone(steps.filter(isProved).length, steps.length)}</span>
      <span className="mono">{run.id}</span>
    </p>
  );
}

/** What the sheet shows of a run, however long that takes. */
function sheetOf(run: RunView | null) {
  if (run === null)
    return { matrix: null, margin: { notes: [], held: 0 }, counts: new Map<MarkName, number>() };
  const matrix = matrixOf(run.snapshot);
  return { matrix, margin: marginOf(run), counts: markCounts(matrix) };
}

/** Before the first answer, and where there is none. */
function RunUnknown({ live, now, onLeave }: RunScreenProps & { readonly now: number }) {
  return (
    <>
      <main className="run-unknown">
        {live.error === null ? null : (
          <Note tone="red" mark="blocks" title={live.error.message}>
            <Fix of={live.error} />
            <button type="button" className="btn" onClick={onLeave}>
              {text.run.notFound}
            </button>
          </Note>
        )}
      </main>
      <Legend counts={new Map()} only={null} onToggle={() => undefined}>
        <Fresh live={live} takenAt={null} nowMs={now} />
      </Legend>
    </>
  );
}
