import { useState } from 'react';
import type { FleetNode } from '../../../shared/contract/fleet.ts';
import type { WireError } from '../../../shared/model/error.ts';
import type { RunId } from '../../../shared/model/ids.ts';
import type { Cleanup } from '../../../shared/model/run.ts';
import { needsAttention } from '../../../shared/model/run.ts';
import { cleanupMessage } from '../../../shared/rules/runs/cleanup.ts';
import { liveText } from '../../../shared/words/live-state.ts';
import { knownProblems, summaryText } from '../../../shared/words/live-summary.ts';
import { text } from '../../../shared/words/text.ts';
import { Mark, type MarkName } from '../../ui/mark.tsx';
import { Message } from '../../ui/notes/message.tsx';
import { FixSteps, Note, ShownRunContext } from '../../ui/notes/note.tsx';
import type { ClusterRow, FleetRows } from './fleet-rows.ts';
import './problem-list.css';

/** Worst first. */
const problemKinds = [
  'needs-attention',
  'stopped',
  'node-failed',
  'key-changed',
  'degraded',
  'partly-installed',
  'interrupted',
  'paused',
  'cleanup',
] as const;
export type ProblemKind = (typeof problemKinds)[number];

/** Something that needs attention. */
export interface Problem {
  readonly id: string;
  readonly kind: ProblemKind;
  /** For changed host keys, this is the name of the site. */
  readonly clusterName: string;
  readonly hostname: string | null;
  readonly runId: RunId | null;
  /** The hosts whose keys changed. */
  readonly nodes: readonly FleetNode[];
  readonly error: Pick<WireError, 'message' | 'fix'> | null;
  /** Set if the live state shows the problem. */
  readonly live?: { readonly cluster: ClusterRow['cluster']; readonly receivedAtMs: number };
}

/** Everything that needs attention, worst first. A failed node is not listed if its run is. */
export function problemsOf(rows: FleetRows): readonly Problem[] {
  const all = rows.sites.flatMap(({ clusters }) => clusters);
  const nodes = [...all.flatMap(({ servers, agents }) => [...servers, ...agents]), ...rows.spare];
  const changed = Map.groupBy(
    nodes.filter(({ connection }) => connection === 'changed'),
    ({ siteId }) => siteId,
  );
  const keys = [...changed].map(([siteId, changedNodes]) =>
    keyProblem(changedNodes, rows.sites.find(({ site }) => site.id === siteId)?.site.name ?? ''),
  );
  return [
    ...keys,
    ...all.flatMap(clusterProblems),
    ...all.flatMap(liveProblem),
    ...rows.cleanups.map(cleanupProblem),
  ].toSorted((a, b) => problemKinds.indexOf(a.kind) - problemKinds.indexOf(b.kind));
}

/** Keys that change together usually have one cause, so each site gets one entry. */
function keyProblem(nodes: readonly FleetNode[], siteName: string): Problem {
  const [first, second] = nodes;
  return {
    id: `key ${first?.siteId}`,
    kind: 'key-changed',
    clusterName: siteName,
    hostname: second === undefined ? (first?.hostname ?? null) : null,
    runId: null,
    nodes,
    error: null,
  };
}

function liveProblem({ cluster, live }: ClusterRow): Problem[] {
  const [first, ...others] = live === null ? [] : knownProblems(live.state);
  if (live === null || first === undefined) return [];
  const message = others.length === 0 ? first : `${first} (${summaryText.more(others.length)})`;
  return [
    {
      id: `live ${cluster.id}`,
      kind: 'degraded',
      clusterName: cluster.name,
      hostname: null,
      runId: null,
      nodes: [],
      error: { message },
      live: { cluster, receivedAtMs: live.receivedAtMs },
    },
  ];
}

function cleanupProblem(cleanup: Cleanup): Problem {
  const { nodeId, hostname, clusterName, runId } = cleanup;
  const error = { message: cleanupMessage(cleanup), fix: cleanup.fix };
  return { id: `cleanup ${nodeId}`, kind: 'cleanup', clusterName, hostname, runId, nodes: [], error };
}

function clusterProblems({ cluster, servers, agents, run, health }: ClusterRow): Problem[] {
  const clusterName = cluster.name;
  if (run !== null && needsAttention(run.run.status)) {
    const { id, error, status: kind } = run.run;
    return [{ id, kind, clusterName, hostname: null, runId: id, nodes: [], error }];
  }
  const runId = run?.run.id ?? null;
  if (health === 'partial') {
    const id = `partial ${cluster.id}`;
    return [{ id, kind: 'partly-installed', clusterName, hostname: null, runId, nodes: [], error: null }];
  }
  return [...servers, ...agents]
    .filter(({ status }) => status === 'failed')
    .map(({ id, hostname, installationError }) => ({
      id,
      kind: 'node-failed' as const,
      clusterName,
      hostname,
      runId,
      nodes: [],
      error: installationError === null ? null : { message: installationError },
    }));
}

export interface ProblemListProps {
  readonly problems: readonly Problem[];
  /** Until the fleet is loaded, an empty list does not mean that all is well. */
  readonly isLoaded: boolean;
  readonly now: number;
  readonly onLiveState: (cluster: ClusterRow['cluster']) => void;
  readonly onOpenRun: (runId: RunId) => void;
  readonly onVerifyKeys: (nodes: readonly FleetNode[]) => void;
}

/** Further notes are shown on request. */
const MAX_NOTES = 20;

/** Each note has a button for the next step. */
export function ProblemList({ problems, isLoaded, ...props }: ProblemListProps) {
  const [showsAll, setShowsAll] = useState(false);
  const more = showsAll ? 0 : problems.length - MAX_NOTES;
  return (
    <aside className="problems" data-region="margin" aria-label={text.fleet.problemsTitle}>
      <div className="row">
        <span className="caption">{text.fleet.problemsTitle}</span>
        <span className="push" />
        <b>{isLoaded ? problems.length : ''}</b>
      </div>
      {isLoaded && problems.length === 0 ? (
        <p className="prose">
          <Mark name="done" label="" /> <b>{text.fleet.noProblems}</b> {text.fleet.noProblemsHint}
        </p>
      ) : null}
      {problems.slice(0, showsAll ? problems.length : MAX_NOTES).map((problem) => (
        <ProblemNote key={problem.id} problem={problem} {...props} />
      ))}
      {more > 0 ? (
        <button type="button" className="btn" data-more-problems onClick={() => setShowsAll(true)}>
          {text.fleetTools.showMore(more)}
        </button>
      ) : null}
    </aside>
  );
}

/** Red for failures, ochre for things that only wait for the user. */
const appearance: Readonly<Record<ProblemKind, readonly ['red' | 'ochre', MarkName]>> = {
  stopped: ['red', 'failed'],
  'needs-attention': ['red', 'blocks'],
  'node-failed': ['red', 'failed'],
  'key-changed': ['red', 'blocks'],
  'partly-installed': ['ochre', 'interrupted'],
  interrupted: ['ochre', 'interrupted'],
  paused: ['ochre', 'waiting'],
  degraded: ['ochre', 'warns'],
  cleanup: ['ochre', 'warns'],
};

/** Text for problems that have no error message. */
const hint: Readonly<Partial<Record<ProblemKind, string>>> = {
  interrupted: text.problems.interruptedHint,
  paused: text.problems.pausedHint,
  'key-changed': text.fleetTools.keyChangedHint,
  'partly-installed': text.fleetTools.partlyInstalledHint,
};

function ProblemNote({
  problem,
  onOpenRun,
  onVerifyKeys,
  onLiveState,
  now,
}: { problem: Problem } & Omit<ProblemListProps, 'problems' | 'isLoaded'>) {
  const { kind, runId, nodes, error, live } = problem;
  const [tone, mark] = appearance[kind];
  return (
    <Note tone={tone} mark={mark} title={titleOf(problem)}>
      <p className="prose">
        <Message text={hint[kind] ?? error?.message ?? ''} />
      </p>
      <ShownRunContext value={runId ?? undefined}>
        <FixSteps steps={error?.fix} />
      </ShownRunContext>
      {nodes.length === 0 ? null : (
        <button type="button" className="btn" onClick={() => onVerifyKeys(nodes)}>
          {text.fleetTools.compare}
        </button>
      )}
      {live === undefined ? null : (
        <>
          <p className="small muted">{summaryText.age(now - live.receivedAtMs)}</p>
          <button type="button" className="btn" onClick={() => onLiveState(live.cluster)}>
            {liveText.button}
          </button>
        </>
      )}
      {runId === null ? null : (
        <button type="button" className="btn" onClick={() => onOpenRun(runId)}>
          {text.fleet.openRun}
        </button>
      )}
    </Note>
  );
}

function titleOf({ kind, clusterName, hostname, nodes }: Problem): string {
  const labels = text.fleetTools;
  switch (kind) {
    case 'node-failed':
      return text.problems.nodeFailed(hostname ?? '');
    case 'degraded':
      return summaryText.problem(clusterName);
    case 'cleanup':
      return text.problems.cleanup(hostname ?? '');
    case 'partly-installed':
      return labels.partlyInstalled(clusterName);
    case 'key-changed':
      return hostname === null ? labels.keysChanged(nodes.length, clusterName) : labels.keyChanged(hostname);
    default:
      return text.problems[kind](clusterName);
  }
}
