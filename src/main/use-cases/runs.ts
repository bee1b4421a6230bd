import { isDeepStrictEqual } from 'node:util';
import { outlineOf, type PlanOutline, type PlanRequest, type ShownPlan } from '../../shared/contract/runs.ts';
import { MusterError } from '../../shared/model/error.ts';
import type { Finding } from '../../shared/model/finding.ts';
import { type ClusterId, type NodeId, type RunId, runIdSchema } from '../../shared/model/ids.ts';
import type { Plan } from '../../shared/model/plan.ts';
import type { Run } from '../../shared/model/run.ts';
import type { OperationId } from '../../shared/operations/index.ts';
import { judgePreflight } from '../../shared/rules/preflight/judge.ts';
import { judgeLimit } from '../../shared/rules/preflight/limit.ts';
import { executeRun, type RunResult } from '../orchestrator/engine/execute.ts';
import { resolveLimit } from '../orchestrator/engine/limit.ts';
import { defaultRunOptions, makePlan, type RunOptions } from '../orchestrator/engine/make-plan.ts';
import type { Operation } from '../orchestrator/engine/phase.ts';
import { operations } from '../orchestrator/operations/index.ts';
import type { CallContext } from '../platform/call-context.ts';
import { isoNow } from '../platform/clock.ts';
import { newId } from '../platform/ids.ts';
import { nodesToClean } from './cleanups.ts';
import type { AppDeps } from './deps.ts';
import { type DesiredReading, readDesired } from './desired.ts';
import { withRunTools } from './run-tools.ts';
import { clusterById } from './sites.ts';
import { withoutHosts } from './skipped-hosts.ts';

/** A run that is under way. */
export interface StartedRun {
  readonly runId: RunId;
  readonly plan: Plan;
  /** Resolves when the run has ended in any way; never rejects for a failed step. */
  readonly finished: Promise<RunResult>;
}

export interface StartRequest {
  readonly clusterId: ClusterId;
  readonly operation: OperationId;
  /** Phases to leave out and places to stand still at; none when absent. */
  readonly wishes?: RunOptions;
  /** The only hosts to change: host names, `servers` or `agents`. All hosts when absent. */
  readonly limit?: readonly string[] | undefined;
  /** Names of hosts that do not answer and are skipped. */
  readonly without?: readonly string[];
  /** Name of the cluster, typed to create it although hosts that may run it are skipped; nothing was typed when absent. */
  readonly newCluster?: string;
  /** The plan that the user confirmed. If absent, the current plan is started without a comparison. */
  readonly shown?: PlanOutline;
}

/** What a face asks for, in the engine's words. */
export function startRequest({ clusterId, operation, wishes }: PlanRequest): StartRequest {
  const { pauseBefore, pauseBetween, skip, limit } = wishes;
  const reasons = new Map(skip.map(({ phaseId, reason }) => [phaseId, reason]));
  return { clusterId, operation, limit, wishes: { pauseBefore, pauseBetween, skip: reasons } };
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
  if (operations[operation].confirmation === 'cluster-name')
    checkTypedName(clusterById(deps, clusterId).name, typed);
}

/** @throws MusterError `bad-input` unless what was typed is the name of the cluster. */
export function checkTypedName(clusterName: string, typed: string): void {
  if (typed.trim() === clusterName) return;
  throw new MusterError(
    'bad-input',
    `Nothing was changed: the cluster's name, ${clusterName}, was not typed.`,
    {
      fix: 'Read what will be deleted, then type the name where it is asked for.',
    },
  );
}

/** Phases of an operation that may be left out, and what a person is asked then. */
export function skippablePhases(
  operation: OperationId,
): readonly { readonly phaseId: string; readonly question: string }[] {
  return operations[operation].phases.flatMap(({ id, skipWarning }) =>
    skipWarning === undefined ? [] : [{ phaseId: id, question: skipWarning }],
  );
}

/** A plan, and what was read for it. */
export interface PlannedReading extends DesiredReading {
  readonly plan: Plan;
  readonly operation: Operation;
  /** Removed nodes that are part of it again. */
  readonly returning: readonly NodeId[];
}

/** The plan of an operation as it would be run now, and what was read for it. */
export async function planRun(
  ctx: CallContext,
  deps: AppDeps,
  request: StartRequest,
): Promise<PlannedReading> {
  const operation = operations[request.operation];
  const withoutBundle = !operation.needsBundle;
  const returning = operation.deletesCluster ? await nodesToClean(ctx, deps, request.clusterId) : [];
  const read = await readDesired(ctx, deps, request.clusterId, { withoutBundle, returning });
  const limit = request.limit && resolveLimit(operation, read.desired, request.limit);
  const desired = await withoutHosts(ctx, deps, read.desired, {
    names: request.without ?? [],
    before: new Set(),
    removesCluster: operation.deletesCluster,
  });
  const { newCluster } = request;
  if (newCluster !== undefined) checkTypedName(desired.cluster.name, newCluster);
  const reading = { ...read, desired: { ...desired, limit, mayCreateCluster: newCluster !== undefined } };
  const unchecked = desired.nodes.map((node) => ({ node, facts: null, error: null }));
  const plan = makePlan({
    operation,
    desired: reading.desired,
    findings: [
      ...reading.bundleFindings,
      ...missingBundle(reading, withoutBundle),
      ...judgeLimit({ ...desired, nodes: unchecked }, limit),
    ],
    madeAt: isoNow(deps.clock),
    options: request.wishes ?? defaultRunOptions,
  });
  return { ...reading, plan, operation, returning };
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

/** That nothing to install from is named is known before any host is looked at. */
function missingBundle(
  { desired: { cluster, bundle } }: DesiredReading,
  withoutBundle: boolean,
): readonly Finding[] {
  if (withoutBundle || cluster.bundlePath !== null) return [];
  return judgePreflight({ cluster, nodes: [], bundle }).filter(
    ({ rule, severity }) => rule === 'F350' && severity === 'block',
  );
}

/**
 * Makes a plan, writes it to the journal and begins to walk it.
 * @throws MusterError `run-mismatch` where it is not the plan that was read, `run-locked` while another run has the cluster, `ansible-missing`, `secret-sealed`, and what
 * making the plan throws. Nothing has been changed then.
 */
export async function startRun(ctx: CallContext, deps: AppDeps, request: StartRequest): Promise<StartedRun> {
  await deps.playbooks.check();
  const reading = await planRun(ctx, deps, request);
  if (request.shown !== undefined) {
    requireShownPlan({ ...reading.plan, revision: revisionOf(deps, request.clusterId) }, request.shown);
  }
  await requireSecrets(ctx, deps, request.operation);
  const run: Run = {
    id: runIdSchema.parse(newId('run', deps.clock.now())),
    clusterId: request.clusterId,
    operation: request.operation,
    status: 'running',
    plan: reading.plan,
    owner: deps.owner,
    startedAt: isoNow(deps.clock),
    finishedAt: null,
    error: null,
  };
  deps.journal.begin(run);
  reopenNodes(deps, run, reading.returning);
  return { runId: run.id, plan: run.plan, finished: walkRun(ctx, deps, { run, reading }) };
}

/**
 * An install keeps the token and opens it again; that their key stayed on another laptop is said before a host is touched. Taking a cluster
 * away needs none of it, and must be possible without.
 * @throws MusterError `secret-sealed`.
 */
export async function requireSecrets(
  ctx: CallContext,
  { vault }: { readonly vault: Pick<AppDeps['vault'], 'requireKey'> },
  operation: OperationId,
): Promise<void> {
  if (operations[operation].needsSecrets) await vault.requireKey(ctx);
}

/** Removed nodes that a run works on again wait for it. */
export function reopenNodes(
  { stores, journal }: Pick<AppDeps, 'stores' | 'journal'>,
  { id }: Pick<Run, 'id'>,
  returning: readonly NodeId[],
): void {
  for (const nodeId of returning) {
    stores.nodes.moveStatus(nodeId, { status: 'pending', error: null });
    journal.append(id, [{ type: 'node', nodeId, status: 'pending' }]);
  }
}

/** A run that the journal has as running, and what walking it takes. */
export interface RunToWalk {
  readonly run: Run;
  readonly reading: DesiredReading & { readonly operation: Operation };
  /** Id of the phase whose pause was answered. */
  readonly resumesAfterPause?: string | null;
}

/** Walks a run from where it stands. Never rejects for a failed step. */
export async function walkRun(
  ctx: CallContext,
  deps: AppDeps,
  { run, reading, resumesAfterPause = null }: RunToWalk,
): Promise<RunResult> {
  return withRunTools(ctx, deps, { run, reading }, (working, execution) =>
    executeRun(working, run, reading.operation, { ...execution, resumesAfterPause }),
  );
}
