import { isDeepStrictEqual } from 'node:util';
import {
  outlineOf,
  type PlanOutline,
  type PlanRequest,
  type ShownPlan,
} from '../../../shared/contract/runs.ts';
import {
  type DrainOptions,
  installsNodes,
  type NodeChange,
  quorumOverrideOf,
  removedMembers,
  removedNames,
} from '../../../shared/model/change.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { Finding } from '../../../shared/model/finding.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import { type ClusterId, type NodeId, type RunId, runIdSchema } from '../../../shared/model/ids.ts';
import type { Plan } from '../../../shared/model/plan.ts';
import type { Run } from '../../../shared/model/run.ts';
import type { OperationId } from '../../../shared/operations/index.ts';
import { requireStartable } from '../../../shared/rules/adopt/management.ts';
import { MISSING_BUNDLE_RULE } from '../../../shared/rules/preflight/bundle.ts';
import { checkLimit } from '../../../shared/rules/preflight/limit.ts';
import { checkPreflight } from '../../../shared/rules/preflight/preflight.ts';
import { executeRun, type RunResult } from '../../orchestrator/engine/execute.ts';
import { resolveLimit } from '../../orchestrator/engine/limit.ts';
import { defaultRunOptions, makePlan, type RunOptions } from '../../orchestrator/engine/make-plan.ts';
import type { Desired, Operation } from '../../orchestrator/engine/phase.ts';
import { type ReviewedPlan, reviewPlan } from '../../orchestrator/engine/review-plan.ts';
import { operations, phaseIds } from '../../orchestrator/operations/index.ts';
import { blockedError } from '../../orchestrator/phases/preflight.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { isoNow } from '../../platform/clock.ts';
import { newId } from '../../platform/ids.ts';
import { type DesiredReading, readDesired, withBundle } from '../clusters/desired.ts';
import { saveLearnedProfile } from '../clusters/learned-profile.ts';
import type { AppDeps } from '../deps.ts';
import { clusterById } from '../sites/sites.ts';
import { nodesToClean } from './cleanups.ts';
import { previewTools, withRunTools } from './run-tools.ts';
import { withoutHosts } from './skipped-hosts.ts';

export interface StartedRun {
  readonly runId: RunId;
  readonly plan: Plan;
  /** Resolves however the run ends. A failed step does not reject it. */
  readonly finished: Promise<RunResult>;
}

export interface StartRequest {
  readonly clusterId: ClusterId;
  readonly operation: OperationId;
  /** Phases to skip and points to pause at. */
  readonly options?: RunOptions;
  /** The only hosts to change: host names, `servers` or `agents`. All hosts when absent. */
  readonly limit?: readonly string[] | undefined;
  /** Names of unreachable hosts to skip. */
  readonly without?: readonly string[];
  /** The cluster name, typed to confirm creating the cluster although a skipped host may already run it. */
  readonly newCluster?: string;
  /** Names of the nodes that may be removed. A plan that removes any other is refused. */
  readonly remove?: readonly string[];
  /** Names of etcd members without a node to remove. */
  readonly removeMembers?: readonly string[] | undefined;
  readonly drain?: DrainOptions | undefined;
  /** Restart the nodes although no setting requires it. */
  readonly restart?: boolean | undefined;
  /** The user's reason for restarting servers although etcd loses quorum meanwhile. */
  readonly quorumOverride?: string | undefined;
  /** Other tooling joins the new nodes. */
  readonly watchJoin?: boolean | undefined;
  /** Fix the missing prerequisites of the cluster's components on new hosts. */
  readonly fix?: boolean | undefined;
  /** The plan that the user confirmed. If absent, the current plan is started without a comparison. */
  readonly shown?: PlanOutline;
  /** The cluster's name, typed to confirm the removals or the quorum override in `shown`. */
  readonly typedName?: string;
}

export function startRequest({ clusterId, operation, options }: PlanRequest): StartRequest {
  const { pauseBefore, pauseBetween, skip, limit, drain, restart, quorumOverride, fix } = options;
  const reasons = new Map(skip.map(({ phaseId, reason }) => [phaseId, reason]));
  return {
    clusterId,
    operation,
    limit,
    drain,
    restart,
    quorumOverride,
    watchJoin: options.watchJoin,
    fix,
    options: { pauseBefore, pauseBetween, skip: reasons },
  };
}

/**
 * An operation that deletes a cluster starts, and is resumed, only after the cluster's name was typed.
 * @throws MusterError `bad-input`, `not-found`.
 */
export function requireTypedName(
  deps: Pick<AppDeps, 'stores'>,
  { clusterId, operation }: Pick<StartRequest, 'clusterId' | 'operation'>,
  typed: string,
): void {
  if (operations[operation].confirmation !== null) checkTypedName(clusterById(deps, clusterId).name, typed);
}

/** @throws MusterError `bad-input` unless `typed` is the cluster's name. */
export function checkTypedName(clusterName: string, typed: string): void {
  if (typed.trim() === clusterName) return;
  throw new MusterError(
    'bad-input',
    `You did not confirm with the cluster name, ${clusterName}. Nothing was changed.`,
    {
      fix: 'Review what will be deleted, then type the cluster name.',
    },
  );
}

/** The phases that can be skipped, each with the warning that the user must confirm. */
export function skippablePhases(
  operation: OperationId,
): readonly { readonly phaseId: string; readonly warning: string }[] {
  return operations[operation].phases.flatMap(({ id, skipWarning }) =>
    skipWarning === undefined ? [] : [{ phaseId: id, warning: skipWarning }],
  );
}

export interface PlannedReading extends DesiredReading, ReviewedPlan {
  readonly operation: Operation;
  /** Removed nodes that the plan includes again. */
  readonly returning: readonly NodeId[];
}

/** Adds the planned changes. The run continues without the hosts that it removes as dead. */
export function withChanges(desired: Desired, changes: readonly NodeChange[] | undefined): Desired {
  const dead = (changes ?? []).flatMap(({ action, nodeId }) => (action === 'remove-dead' ? [nodeId] : []));
  const skippedHosts = new Set([...(desired.skippedHosts ?? []), ...dead]);
  return {
    ...desired,
    changes,
    quorumOverride: quorumOverrideOf(changes),
    removeMembers: removedMembers(changes),
    ...(dead.length > 0 && { skippedHosts }),
  };
}

/** Plans an operation from the current desired state. The hosts of a running cluster are read, but not changed. */
export async function planRun(
  ctx: CallContext,
  deps: AppDeps,
  request: StartRequest,
): Promise<PlannedReading> {
  const operation = operations[request.operation];
  requireStartable(clusterById(deps, request.clusterId), operation);
  const returning = operation.deletesCluster ? await nodesToClean(ctx, deps, request.clusterId) : [];
  const read = await readDesired(ctx, deps, request.clusterId, { withoutBundle: true, returning });
  checkTimeouts(read.desired);
  const limit = request.limit && resolveLimit(operation, read.desired, request.limit);
  const desired = await withoutHosts(ctx, deps, read.desired, {
    names: request.without ?? [],
    before: new Set(),
    removesCluster: operation.deletesCluster,
  });
  const { newCluster } = request;
  if (newCluster !== undefined) checkTypedName(desired.cluster.name, newCluster);
  const { drain, restart, quorumOverride, removeMembers, fix, options = defaultRunOptions } = request;
  const requested = {
    ...desired,
    limit,
    drain,
    restart,
    quorumOverride,
    removeMembers,
    watchJoin: request.watchJoin,
    fix,
    skippedPhases: new Set(options.skip.keys()),
    mayCreateCluster: newCluster !== undefined,
  };
  const found = await operation.observe?.(ctx, previewTools(deps, { ...read, desired: requested }).tools);
  const { changes, actual, findings = [], ...observed } = found ?? {};
  requireMembers(requested, changes);
  const planned = { ...withChanges(requested, changes), actual, ...observed };
  const withoutBundle = !operation.needsBundle || !installsNodes(changes);
  const reading = withoutBundle ? { ...read, desired: planned } : await withBundle(ctx, deps, planned);
  const unchecked = desired.nodes.map((node) => ({ node, facts: null, error: null }));
  const plan = makePlan({
    operation,
    desired: reading.desired,
    findings: [
      ...reading.bundleFindings,
      ...missingBundle(reading, withoutBundle),
      ...checkLimit({ ...desired, nodes: unchecked }, planned.limit),
      ...findings,
    ],
    madeAt: isoNow(deps.clock),
    options,
  });
  const reviewed = await reviewPlan(ctx, plan, operation, previewTools(deps, reading).tools);
  return { ...reading, ...reviewed, operation, returning };
}

/** @throws MusterError `not-found` for a requested etcd member that the plan does not remove. */
function requireMembers(
  { cluster, removeMembers }: Desired,
  changes: readonly NodeChange[] | undefined,
): void {
  const unknown = removeMembers?.find((name) => !removedMembers(changes).includes(name));
  if (unknown === undefined) return;
  throw new MusterError('not-found', `Found no etcd member "${unknown}" without a node in ${cluster.name}.`, {
    fix: [
      'Check that a majority of the servers is running.',
      commandStep('To list such members', 'up', 'site.yaml', '--dry-run'),
    ],
  });
}

/** @throws MusterError `bad-input` for a timeout of a phase that no operation has. */
export function checkTimeouts({ cluster }: Desired): void {
  const unknown = Object.keys(cluster.timeouts ?? {}).find((id) => !phaseIds.has(id));
  if (unknown === undefined) return;
  throw new MusterError(
    'bad-input',
    `clusters.${cluster.name}.timeouts has "${unknown}", which is not a phase.`,
    {
      fix: `Use one of: ${[...phaseIds].join(', ')}.`,
    },
  );
}

/** Makes a plan for the user to confirm. */
export async function previewRun(ctx: CallContext, deps: AppDeps, request: StartRequest): Promise<ShownPlan> {
  // Read first: an edit that is saved while the bundle is verified must make this plan stale.
  const revision = revisionOf(deps, request.clusterId);
  return { ...(await planRun(ctx, deps, request)).plan, revision };
}

function revisionOf(deps: Pick<AppDeps, 'stores'>, clusterId: ClusterId): number {
  return deps.stores.sites.revision(clusterById(deps, clusterId).siteId);
}

/** @throws MusterError `run-mismatch` if the current plan differs from the one that the user confirmed. */
export function requireShownPlan(current: ShownPlan, shown: PlanOutline): void {
  if (isDeepStrictEqual(outlineOf(current), shown)) return;
  throw new MusterError(
    'run-mismatch',
    `The site or the plan for ${current.clusterName} has changed since the plan was shown. Nothing was started.`,
    { fix: 'Review the new plan, then start it.' },
  );
}

/** Reports a missing bundle before any host is contacted. */
function missingBundle(
  { desired: { cluster, bundle } }: DesiredReading,
  withoutBundle: boolean,
): readonly Finding[] {
  if (withoutBundle || cluster.bundlePath !== null) return [];
  return checkPreflight({ cluster, nodes: [], bundle }).filter(
    ({ rule, severity }) => rule === MISSING_BUNDLE_RULE && severity === 'block',
  );
}

/**
 * Makes a plan, saves it in the journal and starts the run.
 * @throws MusterError `run-mismatch` if the plan differs from the one shown, and the errors of {@link planRun} and
 * {@link startPlannedRun}. Nothing has been changed then.
 */
export async function startRun(ctx: CallContext, deps: AppDeps, request: StartRequest): Promise<StartedRun> {
  await requireSecrets(ctx, deps, request.operation);
  const reading = await planRun(ctx, deps, request);
  if (request.shown === undefined) return startPlannedRun(ctx, deps, reading, request.remove);
  requireShownPlan({ ...reading.plan, revision: revisionOf(deps, request.clusterId) }, request.shown);
  const removed = removedNames(reading.plan.changes);
  if (removed.length > 0 || quorumOverrideOf(reading.plan.changes) !== undefined)
    checkTypedName(reading.plan.clusterName, request.typedName ?? '');
  return startPlannedRun(ctx, deps, reading, removed);
}

/** @throws MusterError `bad-input` if the plan removes a node that is not named. */
export function requireNamedRemovals(removed: readonly string[], named: readonly string[]): void {
  const unnamed = removed.filter((name) => !named.includes(name));
  if (unnamed.length === 0) return;
  throw new MusterError(
    'bad-input',
    `This would remove nodes that you did not name: ${unnamed.join(', ')}. No host was changed.`,
    {
      fix: [
        'If that is a mistake, give them their roles again in the site file.',
        commandStep('To drain and remove them', 'up', 'site.yaml', '--remove', removed.join(',')),
      ],
    },
  );
}

/** After this time, for example at a prompt, a run reads the hosts again instead of using what planning found. */
const ACTUAL_STATE_MS = 5000;

/**
 * Saves a plan in the journal and starts the run.
 * @param remove names of the nodes that the user has confirmed to remove.
 * @throws MusterError `bad-input` for other removals, `preflight-blocked`, `run-locked` while another run has locked the cluster,
 * `ansible-missing`. Nothing has been changed then.
 */
export async function startPlannedRun(
  ctx: CallContext,
  deps: AppDeps,
  planned: PlannedReading,
  remove: readonly string[] = [],
): Promise<StartedRun> {
  const { plan, desired } = planned;
  requireNamedRemovals(removedNames(plan.changes), remove);
  if (planned.blockers.length > 0) throw blockedError(planned.blockers);
  await deps.playbooks.check();
  const isRecent = deps.clock.now() - (desired.actual?.readAt ?? 0) < ACTUAL_STATE_MS;
  const reading = isRecent ? planned : { ...planned, desired: { ...desired, actual: undefined } };
  const run: Run = {
    id: runIdSchema.parse(newId('run', deps.clock.now())),
    clusterId: plan.clusterId,
    operation: plan.operation,
    status: 'running',
    plan: reading.plan,
    owner: deps.owner,
    startedAt: isoNow(deps.clock),
    finishedAt: null,
    error: null,
  };
  if (desired.learnedProfile !== undefined) saveLearnedProfile(deps, plan.clusterId, desired.learnedProfile);
  deps.journal.begin(run);
  reopenNodes(deps, run, reading.returning);
  return { runId: run.id, plan: run.plan, finished: continueRun(ctx, deps, { run, reading }) };
}

/**
 * An install saves and reads the join token, so a missing vault key is reported before any host is changed. An uninstall must work
 * without the key.
 * @throws MusterError `secret-sealed`.
 */
export async function requireSecrets(
  ctx: CallContext,
  { vault }: { readonly vault: Pick<AppDeps['vault'], 'requireKey'> },
  operation: OperationId,
): Promise<void> {
  if (operations[operation].needsSecrets) await vault.requireKey(ctx);
}

/** Sets removed nodes that the run includes again to pending. */
export function reopenNodes(
  { stores, journal }: Pick<AppDeps, 'stores' | 'journal'>,
  { id }: Pick<Run, 'id'>,
  returning: readonly NodeId[],
): void {
  for (const nodeId of returning) {
    stores.nodes.setStatus(nodeId, { status: 'pending', error: null });
    journal.append(id, [{ type: 'node', nodeId, status: 'pending' }]);
  }
}

export interface RunToExecute {
  readonly run: Run;
  readonly reading: DesiredReading & { readonly operation: Operation };
  /** The id of the phase that the run was paused before. */
  readonly resumesAfterPause?: string | null;
}

/** Executes the remaining steps of a run that is saved as running. A failed step does not reject. */
export async function continueRun(
  ctx: CallContext,
  deps: AppDeps,
  { run, reading, resumesAfterPause = null }: RunToExecute,
): Promise<RunResult> {
  return withRunTools(ctx, deps, { run, reading }, (working, execution) =>
    executeRun(working, run, reading.operation, { ...execution, resumesAfterPause }),
  );
}
