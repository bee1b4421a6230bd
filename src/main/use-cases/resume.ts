import { isDeepStrictEqual } from 'node:util';
import type { ResumePreview } from '../../shared/contract/runs.ts';
import { MusterError } from '../../shared/model/error.ts';
import type { NodeId } from '../../shared/model/ids.ts';
import type { Node } from '../../shared/model/node.ts';
import type { ResumeChangeName, Run } from '../../shared/model/run.ts';
import { statusBeforeRollback } from '../orchestrator/engine/execute.ts';
import { repeats } from '../orchestrator/engine/phase.ts';
import {
  checkAccepted,
  type ResumeChange,
  type ResumePoint,
  resumeChanges,
  resumePoint,
} from '../orchestrator/engine/resume-check.ts';
import {
  hostsSkippedBefore,
  isComplete,
  pausedBefore,
  type RunState,
  readRunState,
} from '../orchestrator/engine/run-state.ts';
import { operations } from '../orchestrator/operations/index.ts';
import type { CallContext } from '../platform/call-context.ts';
import { appVersion } from '../platform/version.ts';
import { auditedRun, recordAct } from './audit.ts';
import { chooseRun } from './choose-run.ts';
import type { AppDeps } from './deps.ts';
import { type DesiredReading, readDesired } from './desired.ts';
import { requireNewest } from './run-files/older-database.ts';
import { checkTypedName, reopenNodes, requireSecrets, type StartedRun, walkRun } from './runs.ts';
import { editedSiteFile, siteFileReadAt } from './site-file-read.ts';
import { clusterById } from './sites.ts';
import { withoutHosts } from './skipped-hosts.ts';

export { isComplete as isSettled } from '../orchestrator/engine/run-state.ts';

export interface ResumeRequest {
  /** Id of a run or name of a cluster; null for the only run that can go on. */
  readonly what: string | null;
  /** What has changed since and is accepted, by name. */
  readonly accept: readonly ResumeChangeName[];
  /** Names of hosts that do not answer and are skipped from now on. */
  readonly without?: readonly string[];
  /** Name of the cluster, typed to create it although hosts that may run it are skipped; nothing was typed when absent. */
  readonly newCluster?: string | undefined;
  /** The preview that the user confirmed; null if none was shown. */
  readonly shown: ResumePreview | null;
}

/** A run that may go on: where, why it stopped, and what is not as it was. */
export interface ResumeOffer {
  /** As it stands: interrupted, cancelled, stopped or paused. */
  readonly run: Run;
  /** Null where only the end was not written. */
  readonly point: ResumePoint | null;
  /** What is not as it was when the plan was made; from {@link readResume} all of it is accepted. */
  readonly changes: readonly ResumeChange[];
  readonly reading: DesiredReading;
  readonly state: RunState;
  /** Nodes that were taken back and come back in. */
  readonly returning: readonly NodeId[];
  /** Hosts that it will still uninstall; null for a run that deletes no cluster. */
  readonly uninstalls: readonly string[] | null;
  /** The revision of the site when it was read. */
  readonly revision: number;
}

/**
 * Finds the run and says where it would go on. Changes nothing.
 * @throws MusterError `not-found`; `database-corrupt` for a journal that lacks what the run's files know; `run-mismatch` for one that cannot
 * go on, where something has changed that was not accepted, or where the offer is not the one that was read; what reading the artifacts throws.
 */
export async function readResume(
  ctx: CallContext,
  deps: AppDeps,
  { what, accept, without = [], newCluster, shown }: ResumeRequest,
): Promise<ResumeOffer> {
  const offer = await lookAtResume(ctx, deps, what);
  if (shown !== null) requireShownOffer(offer, shown);
  const { run, changes, state, reading } = offer;
  checkAccepted(run.plan, changes, accept);
  const desired = await withoutHosts(ctx, deps, reading.desired, {
    names: without,
    before: hostsSkippedBefore(run.plan, state.steps.values()),
    removesCluster: operations[run.operation].deletesCluster,
  });
  if (newCluster !== undefined) checkTypedName(run.plan.clusterName, newCluster);
  const mayCreateCluster = newCluster !== undefined || run.plan.mayCreateCluster;
  return { ...offer, reading: { ...reading, desired: { ...desired, mayCreateCluster } } };
}

/**
 * Where a run would go on, and all that has changed since, for a person to decide. Changes nothing.
 * @throws what {@link readResume} throws, but for changes that can be accepted.
 */
export async function lookAtResume(
  ctx: CallContext,
  deps: AppDeps,
  what: string | null,
): Promise<ResumeOffer> {
  const run = chooseRun(deps, what);
  await requireNewest(deps, run.id);
  const standing = readRunState(deps.journal, run);
  const { siteId } = clusterById(deps, run.clusterId);
  const revision = deps.stores.sites.revision(siteId);
  const returning = returningNodes(deps, run, siteFileReadAt(deps, siteId));
  const read = await readDesired(ctx, deps, run.clusterId, {
    withoutBundle: !operations[run.operation].needsBundle,
    returning,
  });
  const reading = { ...read, desired: { ...read.desired, limit: run.plan.limit } };
  const changes = resumeChanges({
    run,
    operation: operations[run.operation],
    state: standing,
    desired: reading.desired,
    removedNodes: removedNodes(deps, run).filter(({ id }) => !returning.includes(id)),
    here: {
      version: appVersion,
      host: deps.owner.host,
      editedSiteFile: await editedSiteFile(deps, siteId),
    },
  });
  const uninstalls = hostsToUninstall(deps, run, standing);
  return {
    run,
    point: resumePoint(run, standing),
    changes,
    reading,
    state: standing,
    returning,
    uninstalls,
    revision,
  };
}

function hostsToUninstall(
  { stores }: Pick<AppDeps, 'stores'>,
  { operation, plan }: Run,
  standing: RunState,
): ResumeOffer['uninstalls'] {
  const { deletesCluster, phases } = operations[operation];
  if (!deletesCluster) return null;
  const changing = new Set(phases.filter((phase) => !repeats(phase)).map(({ id }) => id));
  const left = plan.phases
    .filter(({ id }) => changing.has(id))
    .flatMap(({ batches }) => batches.flat())
    .filter(({ id }) => !isComplete(standing, id));
  return left.flatMap(({ nodeId }) =>
    nodeId === null ? [] : [stores.nodes.byId(nodeId)?.hostname ?? nodeId],
  );
}

/** The offer in the words of the contract. */
export function resumePreview(offer: ResumeOffer): ResumePreview {
  const { run, point, changes, revision } = offer;
  const uninstalls = offer.uninstalls === null ? null : [...offer.uninstalls];
  const phases = run.plan.phases.length;
  const told = changes.map(({ name, what, details }) => ({ name, what, details: [...details] }));
  if (point === null) return { point, changes: told, uninstalls, revision };
  const { phase, number, step, completedSteps, totalSteps } = point;
  return {
    point: {
      phase: phase.title,
      number,
      phases,
      step: step.title,
      completedSteps: completedSteps,
      totalSteps: totalSteps,
    },
    changes: told,
    uninstalls,
    revision,
  };
}

/** Compares the whole preview, because the revision covers neither the run's progress nor the site file on disk. */
function requireShownOffer(offer: ResumeOffer, shown: ResumePreview): void {
  if (isDeepStrictEqual(resumePreview(offer), shown)) return;
  throw new MusterError(
    'run-mismatch',
    `The site or the run on ${offer.run.plan.clusterName} has changed since the preview was shown. Nothing was started.`,
    { fix: 'Review the changes, then resume.' },
  );
}

/**
 * Takes the run over and goes on with it.
 * @throws MusterError `run-locked` while another run has the cluster, `ansible-missing`, `secret-sealed`. Nothing has been changed then.
 */
export async function resumeRun(ctx: CallContext, deps: AppDeps, offer: ResumeOffer): Promise<StartedRun> {
  const { run, state, returning, changes } = offer;
  await deps.playbooks.check();
  await requireSecrets(ctx, deps, run.operation);
  deps.journal.claim(run.id, 'running', deps.owner, offer.reading.desired.mayCreateCluster);
  try {
    recordResume(deps, run, changes);
    reopenNodes(deps, run, returning);
  } catch (error) {
    deps.journal.finishRun(run.id, statusBeforeRollback(run), run.error);
    throw error;
  }
  const reading = { ...offer.reading, operation: operations[run.operation] };
  const goesPast = pausedBefore(run, state);
  return {
    runId: run.id,
    plan: run.plan,
    finished: walkRun(ctx, deps, { run, reading, resumesAfterPause: goesPast }),
  };
}

/** What was accepted is kept with the run: whoever reads its log later sees on what it went on. */
function recordResume(deps: AppDeps, run: Run, changes: readonly ResumeChange[]): void {
  const accepted = changes.map(({ name, what }) => `${name}: ${what}`).join(' ');
  const text = accepted === '' ? 'The run goes on.' : `The run goes on; accepted: ${accepted}`;
  deps.journal.append(run.id, [{ type: 'log', level: 'info', phaseId: null, nodeId: null, text }]);
  recordAct(deps, { what: 'resume run', ...auditedRun(run) });
}

function removedNodes({ stores }: Pick<AppDeps, 'stores'>, { plan, clusterId }: Run): readonly Node[] {
  const ids = plan.phases.flatMap(({ batches }) => batches.flat()).flatMap(({ nodeId }) => nodeId ?? []);
  const nodes = [...new Set(ids)].flatMap((id) => stores.nodes.byId(id) ?? []);
  return nodes.filter((node) => node.status === 'removed' && node.clusterId === clusterId);
}

/** Nodes this run has taken back, and that nobody has taken out of the site file since. */
function returningNodes(deps: AppDeps, run: Run, readAt: string | null): readonly NodeId[] {
  const undone = deps.journal.steps(run.id).filter(({ status }) => status === 'rolled-back');
  const isNamed = (id: NodeId) =>
    undone.some(({ nodeId, undoFinishedAt }) => nodeId === id && (readAt ?? '') < (undoFinishedAt ?? ''));
  return removedNodes(deps, run).flatMap(({ id }) => (isNamed(id) ? [id] : []));
}
