import { useMemo, useState } from 'react';
import { useStore } from 'zustand';
import type { RunDurations } from '../../../shared/contract/runs.ts';
import type { QuickFix } from '../../../shared/rules/runs/quick-fix.ts';
import { text } from '../../../shared/words/text.ts';
import type { Live } from '../../stores/projections/live.ts';
import type { RunView } from '../../stores/projections/run-projection.ts';
import { toggleMark, type ViewStore } from '../../stores/view/view-store.ts';
import { Freshness } from '../../ui/freshness.tsx';
import type { MarkName } from '../../ui/mark.tsx';
import { Legend } from '../../ui/mark.tsx';
import { Fix, Note } from '../../ui/notes/note.tsx';
import { useNow } from '../../ui/time.ts';
import type { LogServices } from './log/log-services.ts';
import { RunLog } from './log/run-log.tsx';
import { isDone, markCounts, matrixOf } from './matrix/matrix.ts';
import { MatrixTable } from './matrix/matrix-table.tsx';
import { NoteList, notesOf } from './note-list.tsx';
import { ResultList } from './result-list.tsx';
import { RunHead } from './run-header.tsx';
import { StatusBand } from './status-band.tsx';
import './matrix/matrix.css';
import './run.css';

export interface RunScreenProps {
  readonly live: Live<RunView>;
  readonly view: ViewStore;
  readonly log: LogServices;
  readonly durations: RunDurations | null;
  /** The warning of each phase that can be skipped, by phase id. */
  readonly skipWarnings: ReadonlyMap<string, string>;
  readonly pausing: boolean;
  readonly onPause: () => void;
  readonly onCancel: () => void;
  readonly onHistory: () => void;
  readonly onReport: () => void;
  readonly onResume: () => void;
  readonly onRollBack: () => void;
  /** Opens the form for a quick fix. */
  readonly onFix: (quickFix: QuickFix) => void;
  readonly onLeave: () => void;
}

export function RunScreen(props: RunScreenProps) {
  const { live, view, log } = props;
  const now = useNow();
  const selected = useStore(view);
  const [open, setOpen] = useState<string | null>(null);
  const [isExpanded, setExpanded] = useState(false);
  const run = live.known;
  // Recomputed when the run changes, not on every clock tick.
  const { matrix, runNotes, counts } = useMemo(() => deriveRun(run), [run]);
  if (run === null || matrix === null) return <RunPlaceholder {...props} now={now} />;
  const appNow = now + live.clockOffsetMs;
  return (
    <>
      <main className={isExpanded ? 'run log-expanded' : 'run'} aria-label={text.run.nav}>
        <RunHead run={run} appNow={appNow} {...props} />
        <StatusBand run={run} columns={matrix.columns} durations={props.durations} appNow={appNow} />
        <MatrixTable
          matrix={matrix}
          findings={run.snapshot.findings}
          view={view}
          appNow={appNow}
          clusterName={run.snapshot.clusterName}
        />
        <RunLog
          run={run}
          cell={selected.cell}
          follow={selected.follow}
          view={view}
          services={log}
          appNow={appNow}
          isExpanded={isExpanded}
          onExpanded={setExpanded}
        />
        <aside className="notes-panel" data-region="margin" aria-label={text.run.notes}>
          {live.error === null ? null : (
            <Note tone="red" mark="blocks" title={live.error.message} tag={live.error.code}>
              <Fix of={live.error} />
            </Note>
          )}
          <ResultList snapshot={run.snapshot} />
          <NoteList
            run={run}
            runNotes={runNotes}
            skipWarnings={props.skipWarnings}
            open={open}
            onOpen={setOpen}
            onFix={props.onFix}
          />
          <RunSummary run={run} />
        </aside>
      </main>
      <Legend counts={counts} only={selected.mark} onToggle={(mark) => toggleMark(view, mark)}>
        <Freshness live={live} takenAt={run.snapshot.takenAt} nowMs={now} />
      </Legend>
    </>
  );
}

function RunSummary({ run: { snapshot } }: { readonly run: RunView }) {
  const { steps, run } = snapshot;
  return (
    <p className="small muted run-summary">
      <span>{text.run.stepsDone(steps.filter(isDone).length, steps.length)}</span>
      <span className="mono">{run.id}</span>
    </p>
  );
}

function deriveRun(run: RunView | null) {
  if (run === null)
    return { matrix: null, runNotes: { notes: [], findings: [] }, counts: new Map<MarkName, number>() };
  const matrix = matrixOf(run.snapshot);
  return { matrix, runNotes: notesOf(run), counts: markCounts(matrix) };
}

/** Shown while the run loads, or if loading failed. */
function RunPlaceholder({ live, now, onLeave }: RunScreenProps & { readonly now: number }) {
  return (
    <>
      <main className="run-unknown">
        {live.error === null ? null : (
          <Note tone="red" mark="blocks" title={live.error.message}>
            <Fix of={live.error} />
            <button type="button" className="btn" onClick={onLeave}>
              {text.run.toFleet}
            </button>
          </Note>
        )}
      </main>
      <Legend counts={new Map()} only={null} onToggle={() => undefined}>
        <Freshness live={live} takenAt={null} nowMs={now} />
      </Legend>
    </>
  );
}
