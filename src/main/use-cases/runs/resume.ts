import { isDeepStrictEqual } from 'node:util';
import type { TimeoutEdits } from '../../../shared/contract/run-settings.ts';
import type { ResumePreview } from '../../../shared/contract/runs.ts';
import { installsNodes } from '../../../shared/model/change.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { commandStep, type FixStep } from '../../../shared/model/fix.ts';
import { type NodeId, type RunId, runIdSchema } from '../../../shared/model/ids.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { ResumeChangeName, Run, RunStatus, SavedStep } from '../../../shared/model/run.ts';
import { operationTitle } from '../../../shared/operations/index.ts';
import { requireApplicable } from '../../../shared/rules/adopt/management.ts';
import { restartStep } from '../../../shared/words/limit.ts';
import { describeRunStatus } from '../../../shared/words/status.ts';
import { statusBeforeRollback } from '../../orchestrator/engine/execute.ts';
import { checkOptions, defaultRunOptions } from '../../orchestrator/engine/make-plan.ts';
import { phaseOf, repeats, skipReasonOf, timeoutMsOf } from '../../orchestrator/engine/phase.ts';
import {
  checkAccepted,
  type ResumeChange,
  type ResumePoint,
  resumeChanges,
  resumePoint,
} from '../../orchestrator/engine/resume-check.ts';
import {
  hostsSkippedBefore,
  isComplete,
  pausedBefore,
  type RunState,
  readRunState,
} from '../../orchestrator/engine/run-state.ts';
import { operations } from '../../orchestrator/operations/index.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { appVersion } from '../../platform/version.ts';
import { addAuditEntry, auditedRun } from '../audit.ts';
import { type DesiredReading, readDesired } from '../clusters/desired.ts';
import { editTimeouts, withTimeouts } from '../clusters/run-settings.ts';
import type { AppDeps } from '../deps.ts';
import { requireCurrentDatabase } from '../run-files/outdated-database.ts';
import { editedSiteFile, siteSavedAt } from '../sites/site-file-state.ts';
import { clusterById, clusterNamed } from '../sites/sites.ts';
import {
  checkTypedName,
  continueRun,
  reopenNodes,
  requireSecrets,
  type StartedRun,
  withChanges,
} from './runs.ts';
import { withoutHosts } from './skipped-hosts.ts';

export { isComplete } from '../../orchestrator/engine/run-state.ts';

export interface ResumeRequest {
  /** A run id or a cluster name; null for the only resumable run. */
  readonly target: string | null;
  /** The changes since the plan was made that the user accepts. */
  readonly accept: readonly ResumeChangeName[];
  /** Names of unreachable hosts to skip from now on. */
  readonly without?: readonly string[];
  /** More phases to skip: the reason, by phase id. */
  readonly skip?: ReadonlyMap<string, string>;
  /** They are saved with the cluster when the run resumes. */
  readonly timeouts?: TimeoutEdits;
  /** The cluster name, typed to confirm creating the cluster although a skipped host may already run it. */
  readonly newCluster?: string | undefined;
  /** The preview that the user confirmed; null if none was shown. */
  readonly shown: ResumePreview | null;
}

/** A resumable run: where it continues and what has changed since it stopped. */
export interface ResumeOffer {
  /** Its status is interrupted, cancelled, stopped or paused. */
  readonly run: Run;
  /** Null if all steps are complete and only the result was not saved. */
  readonly point: ResumePoint | null;
  /** Changes since the plan was made. {@link readResume} returns only if all are accepted. */
  readonly changes: readonly ResumeChange[];
  readonly reading: DesiredReading;
  readonly state: RunState;
  /** Nodes that were rolled back and will be installed again. */
  readonly returning: readonly NodeId[];
  /** Hosts that remain to be uninstalled; null if the run does not delete the cluster. */
  readonly uninstalls: readonly string[] | null;
  /** The revision of the site when it was read. */
  readonly revision: number;
  readonly timeouts?: TimeoutEdits;
}

/**
 * Finds the run and checks that it can be resumed as requested. Changes nothing.
 * @throws MusterError `not-found`; `database-corrupt` if the database is older than the run's files; `run-mismatch` if the run
 * cannot be resumed, a change was not accepted, or the preview is stale; errors from verifying the bundle.
 */
export async function readResume(
  ctx: CallContext,
  deps: AppDeps,
  { target, accept, without = [], skip = new Map(), timeouts = {}, newCluster, shown }: ResumeRequest,
): Promise<ResumeOffer> {
  const offer = await inspectResume(ctx, deps, target);
  if (shown !== null) requireShownOffer(offer, shown);
  const { run, changes, state, reading } = offer;
  checkAccepted(run.plan, changes, accept);
  const desired = await withoutHosts(ctx, deps, reading.desired, {
    names: without,
    before: new Set([
      ...(reading.desired.skippedHosts ?? []),
      ...hostsSkippedBefore(run.plan, state.steps.values()),
    ]),
    removesCluster: operations[run.operation].deletesCluster,
  });
  if (newCluster !== undefined) checkTypedName(run.plan.clusterName, newCluster);
  const mayCreateCluster = newCluster !== undefined || run.plan.mayCreateCluster;
  const cluster = withTimeouts(desired.cluster, timeouts);
  // The Run screen shows the timeouts of the plan.
  const phases = withSkippedPhases(run, skip, state).phases.map((phase) => ({
    ...phase,
    deadlineMs: timeoutMsOf(phase.id, { cluster }) ?? phase.deadlineMs,
  }));
  const skippedPhases = new Set(phases.filter((phase) => phase.skip !== null).map(({ id }) => id));
  return {
    ...offer,
    timeouts,
    run: { ...run, plan: { ...run.plan, phases, mayCreateCluster } },
    reading: { ...reading, desired: { ...desired, cluster, mayCreateCluster, skippedPhases } },
  };
}

/** A phase that is done stays done, unless it runs again at every resume. */
function isOpen({ operation }: Run, state: RunState, phaseId: string): boolean {
  return state.phases.get(phaseId)?.status !== 'done' || repeats(phaseOf(operations[operation], phaseId));
}

function withSkippedPhases(run: Run, skip: ReadonlyMap<string, string>, state: RunState): Run['plan'] {
  const { plan, operation } = run;
  checkOptions(operations[operation], { ...defaultRunOptions, skip });
  const phases = plan.phases.map((phase) => ({
    ...phase,
    skip:
      (isOpen(run, state, phase.id) && skipReasonOf(phaseOf(operations[operation], phase.id), skip)) ||
      phase.skip,
  }));
  return { ...plan, phases };
}

/**
 * Finds where a run would resume and what has changed since, for the user to review. Changes nothing.
 * @throws the errors of {@link readResume}, except those for changes that can be accepted.
 */
export async function inspectResume(
  ctx: CallContext,
  deps: AppDeps,
  target: string | null,
): Promise<ResumeOffer> {
  const run = chooseRunToResume(deps, target);
  await requireCurrentDatabase(deps, run.id);
  const state = readRunState(deps.journal, run);
  const cluster = clusterById(deps, run.clusterId);
  requireApplicable(cluster, operations[run.operation]);
  const { siteId } = cluster;
  const revision = deps.stores.sites.revision(siteId);
  const returning = returningNodes(deps, run, siteSavedAt(deps, siteId));
  const read = await readDesired(ctx, deps, run.clusterId, {
    withoutBundle: !operations[run.operation].needsBundle || !installsNodes(run.plan.changes),
    returning,
  });
  const { limit, drain, fix } = run.plan;
  const reading = { ...read, desired: withChanges({ ...read.desired, limit, drain, fix }, run.plan.changes) };
  const changes = resumeChanges({
    run,
    operation: operations[run.operation],
    state: state,
    desired: reading.desired,
    removedNodes: removedNodes(deps, run).filter(({ id }) => !returning.includes(id)),
    here: {
      version: appVersion,
      host: deps.owner.host,
      editedSiteFile: await editedSiteFile(deps, siteId),
    },
  });
  const uninstalls = hostsToUninstall(deps, run, state);
  return {
    run,
    point: resumePoint(run, state),
    changes,
    reading,
    state: state,
    returning,
    uninstalls,
    revision,
  };
}

function hostsToUninstall(
  { stores }: Pick<AppDeps, 'stores'>,
  { operation, plan }: Run,
  state: RunState,
): ResumeOffer['uninstalls'] {
  const { deletesCluster, phases } = operations[operation];
  if (!deletesCluster) return null;
  const changing = new Set(phases.filter((phase) => !repeats(phase)).map(({ id }) => id));
  const remaining = plan.phases
    .filter(({ id }) => changing.has(id))
    .flatMap(({ batches }) => batches.flat())
    .filter(({ id }) => !isComplete(state, id));
  return remaining.flatMap(({ nodeId }) =>
    nodeId === null ? [] : [stores.nodes.byId(nodeId)?.hostname ?? nodeId],
  );
}

export function resumePreview(offer: ResumeOffer): ResumePreview {
  const { run, point, changes, revision } = offer;
  const uninstalls = offer.uninstalls === null ? null : [...offer.uninstalls];
  const phases = run.plan.phases.length;
  const shownChanges = changes.map(({ name, what, details }) => ({ name, what, details: [...details] }));
  if (point === null) return { point, changes: shownChanges, uninstalls, revision, phases: [] };
  const { phase, number, step, completedSteps, totalSteps } = point;
  return {
    point: {
      phase: phase.title,
      number,
      phases,
      step: step.title,
      completedSteps,
      totalSteps,
    },
    changes: shownChanges,
    uninstalls,
    revision,
    phases: remainingPhases(offer),
  };
}

function remainingPhases({ run, state, reading }: ResumeOffer): ResumePreview['phases'] {
  return run.plan.phases
    .filter(({ id, skip }) => skip === null && isOpen(run, state, id))
    .map(({ id, title, deadlineMs }) => ({
      id,
      title,
      timeoutMs: timeoutMsOf(id, reading.desired) ?? deadlineMs,
      skipWarning: phaseOf(operations[run.operation], id).skipWarning ?? null,
      hasFailed: state.phases.get(id)?.status === 'failed',
    }));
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
 * Takes ownership of the run and resumes it.
 * @throws MusterError `run-locked` while another run has locked the cluster, `ansible-missing`, `secret-sealed`. Nothing has been
 * changed then.
 */
export async function resumeRun(ctx: CallContext, deps: AppDeps, offer: ResumeOffer): Promise<StartedRun> {
  const { run, state, returning, changes, timeouts = {} } = offer;
  await deps.playbooks.check();
  await requireSecrets(ctx, deps, run.operation);
  if (Object.keys(timeouts).length > 0) editTimeouts(deps, run.clusterId, timeouts);
  deps.journal.claim(run.id, 'running', deps.owner, run.plan);
  try {
    logResume(deps, run, changes);
    reopenNodes(deps, run, returning);
  } catch (error) {
    deps.journal.finishRun(run.id, statusBeforeRollback(run), run.error);
    throw error;
  }
  const reading = { ...offer.reading, operation: operations[run.operation] };
  const pausedPhase = pausedBefore(run, state);
  return {
    runId: run.id,
    plan: run.plan,
    finished: continueRun(ctx, deps, { run, reading, resumesAfterPause: pausedPhase }),
  };
}

/** Logs the accepted changes, so that later readers of the log can see them. */
function logResume(deps: AppDeps, run: Run, changes: readonly ResumeChange[]): void {
  const accepted = changes.map(({ name, what }) => `${name}: ${what}`).join(' ');
  const text = accepted === '' ? 'Run resumed.' : `Run resumed. Accepted changes: ${accepted}`;
  deps.journal.append(run.id, [{ type: 'log', level: 'info', phaseId: null, nodeId: null, text }]);
  addAuditEntry(deps, { what: 'resume run', ...auditedRun(run) });
}

function removedNodes({ stores }: Pick<AppDeps, 'stores'>, { plan, clusterId }: Run): readonly Node[] {
  const ids = plan.phases.flatMap(({ batches }) => batches.flat()).flatMap(({ nodeId }) => nodeId ?? []);
  const nodes = [...new Set(ids)].flatMap((id) => stores.nodes.byId(id) ?? []);
  return nodes.filter((node) => node.status === 'removed' && node.clusterId === clusterId);
}

/** Nodes that this run rolled back after the site was last saved. */
function returningNodes(deps: AppDeps, run: Run, readAt: string | null): readonly NodeId[] {
  const undone = deps.journal.steps(run.id).filter(({ status }) => status === 'rolled-back');
  const isNamed = (id: NodeId) =>
    undone.some(({ nodeId, undoFinishedAt }) => nodeId === id && (readAt ?? '') < (undoFinishedAt ?? ''));
  return removedNodes(deps, run).flatMap(({ id, reassignment }) =>
    reassignment === null && isNamed(id) ? [id] : [],
  );
}

type ChooseDeps = Pick<AppDeps, 'stores' | 'journal'>;

const resumableStatuses: readonly RunStatus[] = ['interrupted', 'cancelled', 'stopped', 'paused'];

/**
 * Finds the run to resume: by its id, by its cluster's name, or the only resumable one. It must be the newest run of its cluster,
 * because the completed steps of an older run may no longer be valid.
 * @throws MusterError `not-found`; `run-mismatch` if the run cannot be resumed.
 */
function chooseRunToResume(deps: ChooseDeps, target: string | null): Run {
  const run = target === null ? findOnlyResumable(deps) : findByName(deps, target);
  const [newest] = deps.journal.runsOf(run.clusterId);
  if (newest !== undefined && newest.id !== run.id) {
    throw new MusterError(
      'run-mismatch',
      `Run ${run.id} is not the newest run of cluster ${run.plan.clusterName}: ${newest.id} (${operationTitle(newest.operation)}) came after it.`,
      { fix: ['Its completed steps may no longer be valid.', nextStep(newest)] },
    );
  }
  const rolledBackRun = rolledBackSince(deps.journal, run);
  if (rolledBackRun !== null) {
    throw new MusterError(
      'run-mismatch',
      `Run ${rolledBackRun} was rolled back after run ${run.id} started.`,
      {
        fix: ['Its completed steps may no longer be valid.', restartStep(run.plan)],
      },
    );
  }
  if (resumableStatuses.includes(run.status)) return run;
  throw new MusterError(
    'run-mismatch',
    `Run ${run.id} cannot be resumed: its status is "${describeRunStatus(run)}".`,
    {
      fix: [nextStep(run)],
    },
  );
}

/**
 * Another run of the cluster that was rolled back, even partly, after this one started. This run's completed steps may then be
 * invalid.
 */
export function rolledBackSince(
  journal: Pick<AppDeps['journal'], 'runsOf' | 'steps'>,
  { id, clusterId, startedAt }: Run,
): RunId | null {
  const isSince = ({ undoStartedAt }: SavedStep) => undoStartedAt !== null && undoStartedAt > startedAt;
  const others = journal.runsOf(clusterId).filter((other) => other.id !== id);
  return others.find((other) => journal.steps(other.id).some(isSince))?.id ?? null;
}

function findByName({ stores, journal }: ChooseDeps, target: string): Run {
  const run = journal.run(runIdSchema.parse(target));
  if (run !== null) return run;
  const cluster = clusterNamed({ stores }, target);
  const [newest] = journal.runsOf(cluster.id);
  if (newest !== undefined) return newest;
  throw new MusterError('not-found', `Cluster ${cluster.name} has no runs yet.`, {
    fix: [commandStep('To start a run', 'up', 'site.yaml')],
  });
}

function findOnlyResumable(deps: ChooseDeps): Run {
  const clusters = deps.stores.clusters.list();
  const newest = clusters.flatMap(({ id }) => deps.journal.runsOf(id).slice(0, 1));
  const resumable = newest.filter(({ status }) => resumableStatuses.includes(status));
  const [only, second] = resumable;
  if (only !== undefined && second === undefined) return only;
  if (second !== undefined) {
    throw new MusterError('not-found', 'More than one run can be resumed.', {
      fix: `Specify a cluster or a run: ${resumable.map(({ id, plan }) => `${plan.clusterName} (${id})`).join(', ')}.`,
    });
  }
  const [known] = newest;
  if (known !== undefined && newest.length === 1) return known;
  throw new MusterError('not-found', 'There is no run to resume.', {
    fix: [commandStep('To start a run', 'up', 'site.yaml')],
  });
}

function nextStep({ id, status, plan }: Run): FixStep {
  const target = plan.clusterName;
  if (status === 'running' || status === 'rolling-back') return 'Wait for it to finish, or cancel it.';
  if (status === 'needs-attention') return { action: 'resume-rollback', target: id };
  if (resumableStatuses.includes(status))
    return { action: 'resume', target, purpose: 'To resume the newest run' };
  return restartStep(plan);
}
