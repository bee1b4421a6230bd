import type { OutputOf } from '../../shared/contract/contract.ts';
import { type RunSnapshot, runSnapshotSchema } from '../../shared/contract/runs.ts';
import { MusterError } from '../../shared/model/error.ts';
import type { RunEvent } from '../../shared/model/event.ts';
import type { ClusterId, RunId, StepId } from '../../shared/model/ids.ts';
import type { Node } from '../../shared/model/node.ts';
import type { Run, RunStep } from '../../shared/model/run.ts';
import { nodeInRun } from '../../shared/rules/runs/node-in-run.ts';
import { isoNow } from '../platform/clock.ts';
import type { ReadJournal, SnapshotSources } from './fleet-snapshot.ts';

/** @throws MusterError `not-found`. */
export function runSnapshot(sources: SnapshotSources, runId: RunId): RunSnapshot {
  const { stores, journal, clock } = sources;
  const run = journal.run(runId);
  if (run === null) throw runNotFound(runId);
  const site = siteOf(sources, run);
  const steps = journal.steps(runId);
  return runSnapshotSchema.parse({
    takenAt: isoNow(clock),
    siteName: site?.name ?? '',
    clusterName: run.plan.clusterName,
    run,
    phases: journal.phases(runId),
    steps,
    waits: waitsSince(journal, runId, steps),
    findings: stores.findings.ofRun(runId),
    nodes: site === undefined ? [] : nodesOf(run, stores.nodes.ofSite(site.id)),
    lastSequence: journal.lastSequence(runId),
  });
}

/** Runs of a cluster, or all, newest first, and whether there are older ones. */
export function listRuns(
  sources: Pick<SnapshotSources, 'journal'>,
  clusterId: ClusterId | null,
  limit: number,
): OutputOf<'runs.list'> {
  // The extra row shows whether there are older runs. Unreadable runs are omitted, but count towards the limit.
  const headers = sources.journal.headers({ clusterId, limit: limit + 1 });
  return {
    runs: headers.slice(0, limit).flatMap(({ parsed }) => parsed ?? []),
    more: headers.length > limit,
  };
}

function siteOf({ stores }: SnapshotSources, run: Run) {
  const siteId = stores.clusters.byId(run.clusterId)?.siteId;
  return stores.sites.list().find(({ id }) => id === siteId);
}

/** The nodes in the plan, including removed ones: the initial server, other servers, then agents, each by hostname. */
function nodesOf(run: Run, nodes: readonly Node[]): readonly Node[] {
  const steps = run.plan.phases.flatMap(({ batches }) => batches.flat());
  const planned = new Set(steps.map(({ nodeId }) => nodeId));
  const rank = (node: Node) => (node.isInitial ? 0 : node.role === 'server' ? 1 : 2);
  return nodes
    .filter(({ id }) => planned.has(id))
    .map((node) => nodeInRun(run.plan, node))
    .toSorted((a, b) => rank(a) - rank(b) || a.hostname.localeCompare(b.hostname, 'en', { numeric: true }));
}

const BATCH_SIZE = 1000;
/** Limits the search, because it blocks the process. A waiting step logs its wait repeatedly. */
const MAX_EVENTS = 5_000;

export interface WaitSince {
  readonly stepId: StepId;
  readonly since: string;
}

/**
 * When each waiting step started its current wait. That is later than the step's start if it waited for something else first. If
 * the search limit is reached, the result is the oldest matching event, or else the step's start.
 */
function waitsSince(
  journal: Pick<ReadJournal, 'events' | 'lastSequence'>,
  runId: RunId,
  steps: readonly RunStep[],
): readonly WaitSince[] {
  const open = new Map(steps.filter(({ status }) => status === 'waiting').map((step) => [step.stepId, step]));
  const waits = [...open.values()];
  const since = new Map<StepId, string>();
  let end = journal.lastSequence(runId);
  const oldest = Math.max(0, end - MAX_EVENTS);
  while (open.size > 0 && end > oldest) {
    const from = Math.max(0, end - BATCH_SIZE);
    for (const event of journal.events(runId, from, end - from).toReversed()) applyEvent(event, open, since);
    end = from;
  }
  return waits.flatMap(({ stepId, startedAt }) => {
    const at = since.get(stepId) ?? startedAt;
    return at === null ? [] : [{ stepId, since: at }];
  });
}

/** An event of the same wait moves its start back. Any other event of the step ends the search for that step. */
function applyEvent({ at, body }: RunEvent, open: Map<StepId, RunStep>, since: Map<StepId, string>): void {
  if (body.type !== 'step') return;
  const step = open.get(body.stepId);
  if (step === undefined) return;
  if (body.status === 'waiting' && body.waitingFor === step.waitingFor) since.set(step.stepId, at);
  else open.delete(step.stepId);
}

export function runNotFound(runId: RunId): MusterError {
  return new MusterError('not-found', `There is no run ${runId} in the database.`, {
    fix: 'Go back to the fleet and open a run from there.',
  });
}
