import { formatDuration } from '../../../../shared/words/units.ts';
import './log.css';
import { useEffect, useMemo, useState } from 'react';
import type { NodeJournal } from '../../../../shared/contract/log.ts';
import type { RunSnapshot } from '../../../../shared/contract/runs.ts';
import { toWireError, type WireError } from '../../../../shared/model/error.ts';
import type { LogFilter } from '../../../../shared/model/event.ts';
import type { NodeId } from '../../../../shared/model/ids.ts';
import type { PlannedPhase } from '../../../../shared/model/plan.ts';
import type { RunStep } from '../../../../shared/model/run.ts';
import { visible } from '../../../../shared/rules/text/plain-text.ts';
import { capitalizeFact } from '../../../../shared/words/grammar.ts';
import { text } from '../../../../shared/words/text.ts';
import type { RunView } from '../../../stores/projections/run-projection.ts';
import type { SelectedCell, ViewStore } from '../../../stores/view/view-store.ts';
import { useSearchKey } from '../../../ui/keyboard.ts';
import { Mark } from '../../../ui/mark.tsx';
import { Message } from '../../../ui/notes/message.tsx';
import { ErrorBody, Fix, Note } from '../../../ui/notes/note.tsx';
import { timeOfDay, useNow } from '../../../ui/time.ts';
import { shownStep, stepDurationMs, stepMark } from '../matrix/matrix.ts';
import { LogBox } from './log-box.tsx';
import { LogHead, type LogTab } from './log-header.tsx';
import { namesOf } from './log-line.ts';
import type { LogServices } from './log-services.ts';
import { LogTools } from './log-tools.tsx';
import { useFollowedLog, useLogState } from './use-log.ts';
import { useSearch } from './use-search.ts';

export interface RunLogProps {
  readonly run: RunView;
  readonly cell: SelectedCell | null;
  readonly follow: boolean;
  readonly view: ViewStore;
  readonly services: LogServices;
  /** The clock of the main process, in milliseconds. */
  readonly appNow: number;
  readonly isExpanded: boolean;
  readonly onExpanded: (isExpanded: boolean) => void;
}

const whole: LogFilter = { depth: 'main', nodeId: null, phaseId: null, text: '' };

/** The log of the whole run or of the selected step. A step also has tabs for its details and the node's journal. */
export function RunLog(props: RunLogProps) {
  const { run, cell, services, appNow } = props;
  const { snapshot } = run;
  const [tab, setTab] = useState<LogTab>('log');
  const [tools, setTools] = useState(false);
  const [searchRequests, setSearchRequests] = useState(0);
  const [filter, setFilter] = useState<LogFilter>(whole);
  const nodeId = cell?.nodeId ?? null;
  const phaseId = cell?.phaseId ?? null;
  useEffect(() => {
    setFilter((before) => ({ ...before, nodeId, phaseId }));
    if (phaseId === null) setTab('log');
  }, [nodeId, phaseId]);
  useSearchKey(() => {
    setTab('log');
    setTools(true);
    setSearchRequests((before) => before + 1);
  });
  const step = snapshot.steps
    .filter((one) => one.nodeId === nodeId && one.phaseId === phaseId)
    .reduce<RunStep | undefined>(shownStep, undefined);
  const phase = snapshot.run.plan.phases.find(({ id }) => id === phaseId);
  const head = { ...props, step, tab, onTab: setTab, tools, onTools: setTools };
  return (
    <section className="log" data-region="log" aria-label={text.log.title}>
      <LogHead {...head} />
      {tab === 'about' && step !== undefined && phase !== undefined ? (
        <StepDetails snapshot={snapshot} step={step} phase={phase} appNow={appNow} />
      ) : tab === 'journal' && nodeId !== null ? (
        <HostJournal key={nodeId} run={run} nodeId={nodeId} services={services} />
      ) : (
        <LogPane
          {...props}
          filter={filter}
          onFilter={setFilter}
          tools={tools}
          searchRequests={searchRequests}
        />
      )}
    </section>
  );
}

interface LogPaneProps extends RunLogProps {
  readonly filter: LogFilter;
  readonly onFilter: (filter: LogFilter) => void;
  readonly tools: boolean;
  /** Increases each time the user opens the search. */
  readonly searchRequests: number;
}

function LogPane({
  run,
  cell,
  view,
  services,
  follow,
  filter,
  onFilter,
  tools,
  searchRequests,
}: LogPaneProps) {
  const { snapshot } = run;
  const { nodes } = snapshot;
  const { plan } = snapshot.run;
  // Step updates do not change any name.
  // biome-ignore lint/correctness/useExhaustiveDependencies: the plan is frozen, and nodes only change their status.
  const names = useMemo(() => namesOf(snapshot), [plan, nodes.length]);
  const log = useFollowedLog(services.openLog, filter);
  const state = useLogState(log);
  const search = useSearch({
    openLog: services.openLog,
    filter,
    open: tools,
    onJump: () => view.setState({ follow: false }),
  });
  return (
    <>
      {tools ? (
        <LogTools
          snapshot={snapshot}
          filter={filter}
          onFilter={onFilter}
          search={search}
          searchRequests={searchRequests}
          log={log}
          state={state}
          names={names}
          onSave={services.onSave}
        />
      ) : null}
      <LogBox
        log={log}
        state={state}
        isFiltered={isFiltered(filter, cell)}
        names={names}
        follow={follow}
        view={view}
        query={tools ? search.query : ''}
        currentMatch={search.currentMatch}
      />
    </>
  );
}

/** Whether the user has filtered the log beyond the selected step. */
function isFiltered({ depth, nodeId, phaseId }: LogFilter, cell: SelectedCell | null): boolean {
  if (depth === 'warnings' || depth === 'errors') return true;
  return nodeId !== (cell?.nodeId ?? null) || phaseId !== (cell?.phaseId ?? null);
}

function HostJournal({
  run,
  nodeId,
  services,
}: Pick<RunLogProps, 'run' | 'services'> & { readonly nodeId: NodeId }) {
  const host = run.snapshot.nodes.find(({ id }) => id === nodeId)?.hostname ?? nodeId;
  const { readJournal } = services;
  const read = useMemo(() => () => readJournal(nodeId), [readJournal, nodeId]);
  return <NodeJournalView host={host} read={read} />;
}

export interface StepDetailsProps {
  readonly snapshot: RunSnapshot;
  readonly step: RunStep;
  readonly phase: PlannedPhase;
  /** The clock of the main process, in milliseconds. */
  readonly appNow: number;
}

export function StepDetails({ snapshot, step, phase, appNow }: StepDetailsProps) {
  const words = text.log.about;
  const host = snapshot.nodes.find(({ id }) => id === step.nodeId)?.hostname;
  const found = snapshot.findings.filter(
    ({ subject, severity }) => subject.name === host && severity !== 'ok',
  );
  return (
    <div className="log-panel step-details">
      <section>
        <h2 className="caption">{words.step}</h2>
        <p className="prose">
          <b>{step.title}.</b> {phase.purpose}
        </p>
        <StepDuration step={step} appNow={appNow} />
        {phase.skip === null ? null : <p className="prose">{visible(words.skip(phase.skip))}</p>}
      </section>
      <section>
        <h2 className="caption">{words.result}</h2>
        <StepResult step={step} />
      </section>
      <section>
        <h2 className="caption">{words.rollback}</h2>
        <p className="prose">
          <b className={phase.reversal === 'irreversible' ? 'tone-red' : ''}>
            {words.reversal[phase.reversal]}
          </b>{' '}
          {phase.undo}
        </p>
      </section>
      {found.length === 0 ? null : (
        <section>
          <h2 className="caption">{words.findings}</h2>
          {found.map((finding) => (
            <p className="prose" key={finding.rule}>
              <Mark name={finding.severity === 'block' ? 'blocks' : 'warns'} size={16} label="" />{' '}
              <b>
                <Message text={capitalizeFact(finding.fact)} />
              </b>{' '}
              <Message text={finding.why} />
            </p>
          ))}
        </section>
      )}
    </div>
  );
}

function StepDuration({ step, appNow }: Pick<StepDetailsProps, 'step' | 'appNow'>) {
  const ms = stepDurationMs(step, appNow);
  const words = text.log.about;
  const state = text.marks[stepMark(step, 'running')];
  if (ms === null) return <p className="muted">{state}</p>;
  const duration = formatDuration(ms);
  return (
    <p className="muted">
      {state}. {step.finishedAt === null ? words.runs(duration) : words.took(duration, step.attempt)}
    </p>
  );
}

function StepResult({ step }: Pick<StepDetailsProps, 'step'>) {
  const words = text.log.about;
  const { output, error, waitingFor, lastReason, startedAt } = step;
  const waits = waitingFor === null ? null : words.waits(waitingFor, lastReason ?? '');
  return (
    <>
      {output === null ? null : (
        <p className="prose">
          <Message text={output} />
        </p>
      )}
      {waits === null ? null : (
        <p className="prose">
          <Message text={waits} />
        </p>
      )}
      <ErrorBody error={error} />
      {startedAt === null && output === null && error === null ? (
        <p className="muted">{words.notStarted}</p>
      ) : null}
    </>
  );
}

export interface NodeJournalViewProps {
  readonly host: string;
  readonly read: () => Promise<NodeJournal>;
}

/** The systemd journal of a node's service. Loads when shown and on Refresh. */
function NodeJournalView({ host, read }: NodeJournalViewProps) {
  const [journal, setJournal] = useState<NodeJournal | null>(null);
  const [error, setError] = useState<WireError | null>(null);
  const [requestedAt, setRequestedAt] = useState(() => Date.now());
  const [loading, setLoading] = useState(true);
  const now = useNow();
  // biome-ignore lint/correctness/useExhaustiveDependencies: Refresh changes the timestamp to load again.
  useEffect(() => {
    let isStale = false;
    setLoading(true);
    read()
      .then(
        (result) => {
          if (isStale) return;
          setJournal(result);
          setError(null);
        },
        (failure: unknown) => isStale || setError(toWireError(failure)),
      )
      .finally(() => isStale || setLoading(false));
    return () => {
      isStale = true;
    };
  }, [read, requestedAt]);
  const words = text.log.journal;
  const waitedMs = now - requestedAt;
  return (
    <div className="log-panel">
      <p className="row small muted">
        {journal === null ? '' : words.read(journal.unit, journal.host, timeOfDay(journal.readAt))}
        {loading && waitedMs > 1000 ? ` ${words.reading(host, formatDuration(waitedMs))}` : ''}
        <span className="push" />
        <button
          type="button"
          className="btn slim"
          disabled={loading}
          onClick={() => setRequestedAt(Date.now())}
        >
          {words.refresh}
        </button>
      </p>
      {error === null ? null : (
        <Note tone="red" mark="failed" title={error.message} tag={error.code}>
          <Fix of={error} />
        </Note>
      )}
      {journal === null ? null : (
        <pre className="mono">
          {journal.lines.length === 0 ? words.empty : visible(journal.lines.join('\n'))}
        </pre>
      )}
    </div>
  );
}
