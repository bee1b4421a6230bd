import type { ChangeAction } from '../../../shared/model/change.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import type { NodeId, StepId } from '../../../shared/model/ids.ts';
import {
  type RollbackItem,
  type RollbackLimit,
  type RollbackPlan,
  stepsToUndo,
} from '../../../shared/model/rollback.ts';
import type { Run, StepBefore } from '../../../shared/model/run.ts';
import { requireApplicable } from '../../../shared/rules/adopt/management.ts';
import { isUnreachable } from '../../../shared/rules/hosts/unreachable.ts';
import { checkSingleCluster } from '../../../shared/rules/preflight/membership.ts';
import { type PrecheckResult, precheck, waitUntilMet } from '../../orchestrator/engine/checks.ts';
import { executeRollback, type Rollback, statusBeforeRollback } from '../../orchestrator/engine/execute.ts';
import { isSelected } from '../../orchestrator/engine/limit.ts';
import type {
  ChangingPhase,
  Desired,
  Phase,
  ReadTools,
  UndoStep,
  WriteTools,
} from '../../orchestrator/engine/phase.ts';
import { nodesRemovedBy } from '../../orchestrator/engine/plan-rollback.ts';
import { isSkipped } from '../../orchestrator/engine/run-state.ts';
import { operations } from '../../orchestrator/operations/index.ts';
import { refreshKubeconfig } from '../../orchestrator/phases/fetch-kubeconfig.ts';
import { serversOf, targetOf } from '../../orchestrator/phases/steps.ts';
import { playbookFinished } from '../../orchestrator/waits/playbook-finished.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import { isoNow } from '../../platform/clock.ts';
import { mapLimited } from '../../platform/concurrency.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import { addAuditEntry, auditedRun } from '../audit.ts';
import { type DesiredReading, readDesired } from '../clusters/desired.ts';
import type { AppDeps } from '../deps.ts';
import { requireCurrentDatabase } from '../run-files/outdated-database.ts';
import { clusterById } from '../sites/sites.ts';
import { type ChosenRollback, chooseRollback, rollbackPlan } from './choose-rollback.ts';
import { removeDoneCleanups } from './cleanups.ts';
import { collectEvidence, evidenceDirectory } from './evidence.ts';
import { POLL_MS, toolsFor, withRunTools } from './run-tools.ts';
import { type StartedRun, withChanges } from './runs.ts';
import { withoutHosts } from './skipped-hosts.ts';

const PARALLEL_HOSTS = 10;
const PLAYBOOK_WAIT_MS = 5 * 60_000;

export interface RollbackRequest {
  /** A run id or a cluster name; null for the only cluster. */
  readonly target: string | null;
  readonly limit: RollbackLimit;
  /** Whether drains may delete data. Never taken from the run: its force was meant for other nodes. */
  readonly force?: boolean;
}

/** A planned rollback, for the user to confirm. */
export interface RollbackOffer extends ChosenRollback {
  readonly touchesHosts: boolean;
  /** Whether it may uninstall nodes of a running cluster: those that joined, or rejoined after an interrupted removal. */
  readonly drains: boolean;
  readonly force: boolean;
  /** Whether there is anything to do: steps to roll back, or a result that was not saved. */
  readonly isOpen: boolean;
}

/**
 * Finds the run and plans its rollback. Contacts no host and changes nothing.
 * @throws the errors of {@link chooseRollback}.
 */
export function readRollback(
  deps: Pick<AppDeps, 'stores' | 'journal'>,
  request: RollbackRequest,
): RollbackOffer {
  const chosen = chooseRollback(deps, request);
  const undo = stepsToUndo(chosen.plan);
  const touchesHosts = undo.some(({ phaseId }) => {
    const phase = phaseNamed(chosen.run, phaseId);
    return phase?.kind === 'change' && phase.changes === 'hosts';
  });
  const touched = touchedNodes(chosen.plan);
  const drains = (chosen.run.plan.changes ?? []).some(
    ({ action, nodeId }) => (action === 'join' || action === 'remove') && touched.has(nodeId),
  );
  const isOpen = undo.length > 0 || chosen.run.status === 'needs-attention';
  return { ...chosen, touchesHosts, drains, force: request.force === true, isOpen };
}

export interface StartedRollback extends StartedRun {
  /** The directory where evidence is saved before anything is rolled back. */
  readonly evidence: string;
  /**
   * Resolves when the evidence is saved, just before the first step is rolled back. An earlier error rejects both this and
   * `finished`.
   */
  readonly started: Promise<void>;
}

/**
 * Saves the evidence, then rolls back the steps of the offer.
 * @throws MusterError `run-locked` while another run has locked the cluster; `run-mismatch` if the offer is stale;
 * `database-corrupt` if the database is older than the run's files; `preflight-blocked` if the servers belong to different
 * clusters; `ansible-missing`. Nothing has been rolled back then, or when `finished` rejects.
 */
export async function startRollback(
  ctx: CallContext,
  deps: AppDeps,
  offer: RollbackOffer,
  without: readonly string[] = [],
): Promise<StartedRollback> {
  const { run, plan, touchesHosts } = offer;
  if (touchesHosts) await deps.playbooks.check();
  const reading = await readWithout(ctx, deps, offer, without);
  if (touchesHosts) await requireOneCluster(ctx, deps, reading.desired);
  await requireCurrentDatabase(deps, run.id);
  deps.journal.claim(run.id, 'rolling-back', deps.owner);
  const at = isoNow(deps.clock);
  try {
    requireOfferCurrent(deps, offer);
    addAuditEntry(deps, { what: 'roll back run', ...auditedRun(run), at });
  } catch (error) {
    deps.journal.finishRun(run.id, statusBeforeRollback(run), run.error);
    throw error;
  }
  const evidence = evidenceDirectory(deps, run.id, at);
  const { promise: ready, resolve: markReady } = Promise.withResolvers<void>();
  const { desired } = reading;
  const reached = desired.nodes.filter(({ id }) => !isSkipped(desired, id));
  const targets = reached.map((node) => targetOf(desired, node));
  const selected = reached
    .filter((node) => isSelected(run.plan, node))
    .map((node) => targetOf(desired, node));
  const workWith = (tools: WriteTools): Rollback => ({
    run,
    plan,
    operation: operations[run.operation],
    after: (working) => deps.playbooks.cleanUp(working, selected, { fromDisk: true }),
    before: async (working) => {
      if (touchesHosts) await waitForPlaybooks(working, deps, targets);
      const nodes = reading.desired.nodes.filter(
        ({ id }) => touchedNodes(plan).has(id) && !isSkipped(reading.desired, id),
      );
      if (nodes.length > 0) {
        const request = { runId: run.id, desired: reading.desired, nodes, directory: evidence };
        await collectEvidence(working, deps, request);
        working.log.info(`Evidence saved in ${evidence}`);
      }
      await operations[run.operation].beforeRollback?.(working, touchedNodes(plan), tools);
      markReady();
    },
  });
  const finished = withRunTools(ctx, deps, { run, reading, rollsBack: true }, async (working, execution) => {
    const result = await executeRollback(working, workWith(execution.tools), execution);
    removeDoneCleanups(deps, run.id);
    if (result.status === 'rolled-back' && run.plan.changes?.some(({ role }) => role === 'server')) {
      keepInitialServer(deps, run);
      await refreshKubeconfig(ctx, execution.tools);
    }
    return result;
  });
  const started = Promise.race([ready, finished.then(() => undefined)]);
  // A caller may await only `finished`, so this must not become an unhandled rejection.
  started.catch(() => undefined);
  return { runId: run.id, plan: run.plan, finished, evidence, started };
}

/**
 * Waits for playbooks that are still running on the hosts. Otherwise a step could look rolled back just before its playbook makes
 * the change.
 */
async function waitForPlaybooks(
  ctx: CallContext,
  { hosts }: AppDeps,
  targets: readonly HostTarget[],
): Promise<void> {
  const stoppable = { ...ctx, signal: AbortSignal.any([ctx.signal, ctx.stopSoon]) };
  await withDeadline(stoppable, { ms: PLAYBOOK_WAIT_MS, what: 'Starting the rollback' }, (limited) =>
    mapLimited(targets, PARALLEL_HOSTS, async (target) => {
      const runner = await hosts.reader(limited, target).catch((error: unknown) => {
        limited.signal.throwIfAborted();
        // If the rollback needs this host, its steps try to connect again.
        if (error instanceof MusterError) return null;
        throw error;
      });
      if (runner === null) return;
      await waitUntilMet(limited, {
        check: (checking) => playbookFinished(checking, runner),
        pollMs: POLL_MS,
        onWait: ({ waitingFor, lastReason }) => ctx.log.warn(`Waiting for ${waitingFor}: ${lastReason}`),
      });
    }),
  );
}

/**
 * An initial server that lost its data starts an empty cluster. That cluster does not know the other servers, so its quorum would allow
 * uninstalling all of them, with the only copies of the data.
 */
async function requireOneCluster(
  ctx: CallContext,
  { hosts, stores }: AppDeps,
  desired: Desired,
): Promise<void> {
  const servers = serversOf(desired).filter(
    ({ id }) => !isSkipped(desired, id) && stores.nodes.byId(id)?.status !== 'removed',
  );
  if (servers.length < 2) return;
  const serverFacts = await mapLimited(servers, PARALLEL_HOSTS, async (server) => {
    const facts = await hosts.facts(ctx, targetOf(desired, server)).catch((error: unknown) => {
      // The rollback stops at this host later, and offers to continue without it.
      if (isUnreachable(error)) return null;
      throw error;
    });
    return { hostname: server.hostname, facts };
  });
  const split = checkSingleCluster(desired.cluster.distribution, serverFacts);
  if (split === null) return;
  throw new MusterError('preflight-blocked', `Nothing was rolled back, because ${split.fact}.`, {
    fix: split.fix,
  });
}

/** What a rollback would do with one step. */
export interface RollbackCheck {
  readonly item: RollbackItem;
  readonly status: 'would-roll-back' | 'unchanged' | 'unknown';
  readonly text: string;
}

/** Checks every step that would be rolled back, in rollback order. Changes nothing and takes no lock. */
export async function dryRunRollback(
  ctx: CallContext,
  deps: AppDeps,
  offer: RollbackOffer,
): Promise<readonly RollbackCheck[]> {
  const { run, plan } = offer;
  const tools: ReadTools = toolsFor(deps, { run, reading: await readForRollback(ctx, deps, offer) });
  const rows = new Map(deps.journal.steps(run.id).map((row) => [row.stepId, row]));
  return mapLimited(stepsToUndo(plan), PARALLEL_HOSTS, async (item): Promise<RollbackCheck> => {
    ctx.stopSoon.throwIfAborted();
    const phase = phaseNamed(run, item.phaseId);
    if (phase?.kind !== 'change') throw new Error(`phase ${item.phaseId} changes nothing`);
    const before = rows.get(item.stepId)?.before ?? {};
    const verdict = await checkStep(ctx, phase, item, { tools, before });
    switch (verdict.state) {
      case 'met':
        return { item, status: 'unchanged', text: verdict.evidence };
      case 'pending':
        return { item, status: 'would-roll-back', text: verdict.reason };
      case 'failed':
      case 'unknown':
        return { item, status: 'unknown', text: verdict.error.message };
    }
  });
}

async function checkStep(
  ctx: CallContext,
  { rollback }: ChangingPhase,
  item: RollbackItem,
  { tools, before }: { readonly tools: ReadTools; readonly before: StepBefore },
): Promise<PrecheckResult> {
  if (rollback === undefined) throw new Error(`phase ${item.phaseId} cannot be rolled back`);
  const { stepId: id, nodeId, title } = item;
  const step: UndoStep = {
    id,
    nodeId,
    title,
    node: nodeId === null ? null : tools.nodeById(nodeId),
    appliedAt: null,
    before,
  };
  return precheck(ctx, (checking) => rollback.isUndone(checking, step, tools), POLL_MS);
}

/**
 * Includes removed nodes of the plan: they may be only partly rolled back, rejoin, or be jump hosts for other nodes. Those that were
 * removed as dead are left alone.
 * @throws MusterError `bundle-incomplete` if a node must be installed again and the bundle is not usable.
 */
async function readForRollback(
  ctx: CallContext,
  deps: AppDeps,
  { run, plan: rollback, force }: RollbackOffer,
): Promise<DesiredReading> {
  const { plan, clusterId } = run;
  requireApplicable(clusterById(deps, clusterId), operations[run.operation]);
  const withAction = (action: ChangeAction) =>
    (plan.changes ?? []).filter((change) => change.action === action).map(({ nodeId }) => nodeId);
  const [dead, removed] = [withAction('remove-dead'), withAction('remove')];
  const ids = plan.phases.flatMap(({ batches }) => batches.flat()).flatMap(({ nodeId }) => nodeId ?? []);
  const returning = [...new Set(ids)].filter((id) => {
    const node = deps.stores.nodes.byId(id);
    return (
      !dead.includes(id) && (node?.status === 'removed' || (node?.clusterId === null && removed.includes(id)))
    );
  });
  const rejoins = removed.some((id) => touchedNodes(rollback).has(id));
  const reading = await readDesired(ctx, deps, clusterId, { withoutBundle: !rejoins, returning });
  const blocker = reading.bundleFindings.find(({ severity }) => severity === 'block');
  if (blocker !== undefined) {
    const message = `Nothing was rolled back, because a removed node needs the bundle to rejoin: ${blocker.fact}.`;
    throw new MusterError('bundle-incomplete', message, { fix: blocker.fix });
  }
  const drain = { ...plan.drain, force };
  const removedByRollback = nodesRemovedBy(rollback, operations[run.operation], plan.changes);
  return { ...reading, desired: withChanges({ ...reading.desired, drain, removedByRollback }, plan.changes) };
}

/** Rolling back the join of a new initial server leaves the cluster without one. */
function keepInitialServer({ stores }: AppDeps, { clusterId }: Run): void {
  const servers = stores.nodes.ofCluster(clusterId).filter(({ role }) => role === 'server');
  const next = servers.find(({ status, reassignment }) => status === 'active' && reassignment === null);
  if (next !== undefined && !servers.some(({ isInitial }) => isInitial)) stores.nodes.setInitial(next.id);
}

/** @throws MusterError `bad-input` for a host that cannot be skipped. */
async function readWithout(
  ctx: CallContext,
  deps: AppDeps,
  offer: RollbackOffer,
  names: readonly string[],
): Promise<DesiredReading> {
  const { plan } = offer;
  const reading = await readForRollback(ctx, deps, offer);
  const initial = reading.desired.nodes.find(({ isInitial }) => isInitial);
  if (plan.removesCluster && initial !== undefined && names.includes(initial.hostname)) {
    const { clusterName } = plan;
    throw new MusterError(
      'bad-input',
      `This run created cluster ${clusterName} on ${initial.hostname}, so the run cannot be rolled back without that host.`,
      { fix: [commandStep('To remove the cluster', 'down', clusterName, '--without', initial.hostname)] },
    );
  }
  const request = { names, before: reading.desired.skippedHosts ?? new Set<NodeId>(), removesCluster: false };
  return { ...reading, desired: await withoutHosts(ctx, deps, reading.desired, request) };
}

function touchedNodes(plan: RollbackPlan): ReadonlySet<NodeId> {
  return new Set(stepsToUndo(plan).flatMap(({ nodeId }) => (nodeId === null ? [] : [nodeId])));
}

function phaseNamed(run: Run, phaseId: string): Phase | undefined {
  return operations[run.operation].phases.find(({ id }) => id === phaseId);
}

/** Another process may have resumed the run since the offer was shown. */
function requireOfferCurrent(deps: AppDeps, { run, plan }: RollbackOffer): void {
  requireShownSteps({ run, plan: rollbackPlan(deps, run, plan.limit) }, idsToUndo(plan));
}

/** @throws MusterError `run-mismatch` unless the steps to roll back are those that the user saw. */
export function requireShownSteps(
  { run, plan }: Pick<RollbackOffer, 'run' | 'plan'>,
  shown: readonly StepId[],
): void {
  if (idsToUndo(plan).join() === shown.join()) return;
  throw new MusterError('run-mismatch', `Run ${run.id} has changed since the rollback steps were shown.`, {
    fix: 'Review the new list of steps, then roll back.',
  });
}

function idsToUndo(plan: RollbackPlan): readonly StepId[] {
  return stepsToUndo(plan).map(({ stepId }) => stepId);
}
