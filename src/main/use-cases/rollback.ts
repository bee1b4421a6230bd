import { MusterError } from '../../shared/model/error.ts';
import type { NodeId, StepId } from '../../shared/model/ids.ts';
import {
  type RollbackItem,
  type RollbackLimit,
  type RollbackPlan,
  stepsToUndo,
} from '../../shared/model/rollback.ts';
import type { Run, StepBefore } from '../../shared/model/run.ts';
import { severalClusters } from '../../shared/rules/preflight/membership.ts';
import { isUnreachable } from '../../shared/rules/unreachable.ts';
import { type PrecheckResult, precheck, waitUntilMet } from '../orchestrator/engine/checks.ts';
import { executeRollback, type Rollback, statusBeforeRollback } from '../orchestrator/engine/execute.ts';
import { isSelected } from '../orchestrator/engine/limit.ts';
import type { ChangingPhase, Desired, Phase, ReadTools, UndoStep } from '../orchestrator/engine/phase.ts';
import { isSkipped } from '../orchestrator/engine/run-state.ts';
import { operations } from '../orchestrator/operations/index.ts';
import { serversOf, targetOf } from '../orchestrator/phases/steps.ts';
import { playbookFinished } from '../orchestrator/waits/playbook-finished.ts';
import { type CallContext, withDeadline } from '../platform/call-context.ts';
import { isoNow } from '../platform/clock.ts';
import { mapLimited } from '../platform/limited.ts';
import type { HostTarget } from '../ports/host-target.ts';
import { auditedRun, recordAct } from './audit.ts';
import { type ChosenRollback, chooseRollback, rollbackPlan } from './choose-rollback.ts';
import { removeDoneCleanups } from './cleanups.ts';
import type { AppDeps } from './deps.ts';
import { type DesiredReading, readDesired } from './desired.ts';
import { collectEvidence, evidenceDirectory } from './evidence.ts';
import { requireNewest } from './run-files/older-database.ts';
import { POLL_MS, toolsFor, withRunTools } from './run-tools.ts';
import type { StartedRun } from './runs.ts';
import { withoutHosts } from './skipped-hosts.ts';

/** Hosts looked at at once. */
const PARALLEL_LOOKS = 10;
const PLAYBOOK_WAIT_MS = 5 * 60_000;

export interface RollbackRequest {
  /** Id of a run or name of a cluster; null for the only cluster. */
  readonly what: string | null;
  readonly limit: RollbackLimit;
}

/** What would be taken back, to be shown before anything is. */
export interface RollbackOffer extends ChosenRollback {
  /** Whether something on a host would be taken away. */
  readonly touchesHosts: boolean;
  /** Whether there is anything to do: steps, or an end that was not written. */
  readonly isOpen: boolean;
}

/**
 * Finds the run and works out the list. Asks no host and changes nothing.
 * @throws what {@link chooseRollback} throws.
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
  return { ...chosen, touchesHosts, isOpen: undo.length > 0 || chosen.run.status === 'needs-attention' };
}

/** A way back under way. */
export interface StartedRollback extends StartedRun {
  /** Where the evidence goes, before anything is taken away. */
  readonly evidence: string;
  /** Resolves when the evidence is kept and the first step is about to be taken back; rejects with what kept it from that, as `finished` does. */
  readonly began: Promise<void>;
}

/**
 * Keeps the evidence, then walks back as the offer says.
 * @throws MusterError `run-locked` while another run has the cluster, `run-mismatch` where the journal no longer says what the offer showed,
 * `database-corrupt` where it lacks what the run's files know, `preflight-blocked` if the servers belong to different clusters,
 * `ansible-missing`. Nothing has been rolled back then, or when `finished` rejects.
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
  await requireNewest(deps, run.id);
  deps.journal.claim(run.id, 'rolling-back', deps.owner);
  const at = isoNow(deps.clock);
  try {
    checkStillSo(deps, offer);
    recordAct(deps, { what: 'roll back run', ...auditedRun(run), at });
  } catch (error) {
    deps.journal.finishRun(run.id, statusBeforeRollback(run), run.error);
    throw error;
  }
  const evidence = evidenceDirectory(deps, run.id, at);
  const { promise: readyToGo, resolve: goes } = Promise.withResolvers<void>();
  const { desired } = reading;
  const reached = desired.nodes.filter(({ id }) => !isSkipped(desired, id));
  const targets = reached.map((node) => targetOf(desired, node));
  const selected = reached
    .filter((node) => isSelected(run.plan, node))
    .map((node) => targetOf(desired, node));
  const work: Rollback = {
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
        working.log.info(`Evidence is kept in ${evidence}`);
      }
      goes();
    },
  };
  const finished = withRunTools(ctx, deps, { run, reading, rollsBack: true }, async (working, execution) => {
    const result = await executeRollback(working, work, execution);
    removeDoneCleanups(deps, run.id);
    return result;
  });
  const began = Promise.race([readyToGo, finished.then(() => undefined)]);
  // Who follows the end need not listen to the beginning.
  began.catch(() => undefined);
  return { runId: run.id, plan: run.plan, finished, evidence, began };
}

/** Otherwise a step could be found rolled back just before its playbook makes the change. */
async function waitForPlaybooks(
  ctx: CallContext,
  { hosts }: AppDeps,
  targets: readonly HostTarget[],
): Promise<void> {
  const stoppable = { ...ctx, signal: AbortSignal.any([ctx.signal, ctx.stopSoon]) };
  await withDeadline(stoppable, { ms: PLAYBOOK_WAIT_MS, what: 'Starting the rollback' }, (limited) =>
    mapLimited(targets, PARALLEL_LOOKS, async (target) => {
      const runner = await hosts.reader(limited, target).catch((error: unknown) => {
        limited.signal.throwIfAborted();
        // If the rollback needs this host, its steps ask again.
        if (error instanceof MusterError) return null;
        throw error;
      });
      if (runner === null) return;
      await waitUntilMet(limited, {
        check: (looking) => playbookFinished(looking, runner),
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
  const asked = await mapLimited(servers, PARALLEL_LOOKS, async (server) => {
    const facts = await hosts.facts(ctx, targetOf(desired, server)).catch((error: unknown) => {
      // The rollback stops at this host later, and offers to continue without it.
      if (isUnreachable(error)) return null;
      throw error;
    });
    return { hostname: server.hostname, facts };
  });
  const split = severalClusters(desired.cluster.distribution, asked);
  if (split === null) return;
  throw new MusterError('preflight-blocked', `Nothing was rolled back, because ${split.seen}.`, {
    fix: split.fix,
  });
}

/** What one look says of a step that would be taken back. */
export interface RollbackLook {
  readonly item: RollbackItem;
  readonly look: 'would-be-taken-back' | 'already-gone' | 'cannot-tell';
  readonly text: string;
}

/** Looks at every step that would be taken back, in the order of the list. Changes nothing: no journal, no row, no lease. */
export async function lookBack(
  ctx: CallContext,
  deps: AppDeps,
  offer: RollbackOffer,
): Promise<readonly RollbackLook[]> {
  const { run, plan } = offer;
  const tools: ReadTools = toolsFor(deps, run, await readForRollback(ctx, deps, run));
  const rows = new Map(deps.journal.steps(run.id).map((row) => [row.stepId, row]));
  return mapLimited(stepsToUndo(plan), PARALLEL_LOOKS, async (item): Promise<RollbackLook> => {
    ctx.stopSoon.throwIfAborted();
    const phase = phaseNamed(run, item.phaseId);
    if (phase?.kind !== 'change') throw new Error(`phase ${item.phaseId} changes nothing`);
    const before = rows.get(item.stepId)?.before ?? {};
    const verdict = await oneLook(ctx, phase, item, { tools, before });
    switch (verdict.state) {
      case 'met':
        return { item, look: 'already-gone', text: verdict.evidence };
      case 'pending':
        return { item, look: 'would-be-taken-back', text: verdict.reason };
      case 'failed':
      case 'unknown':
        return { item, look: 'cannot-tell', text: verdict.error.message };
    }
  });
}

async function oneLook(
  ctx: CallContext,
  { rollback }: ChangingPhase,
  item: RollbackItem,
  { tools, before }: { readonly tools: ReadTools; readonly before: StepBefore },
): Promise<PrecheckResult> {
  if (rollback === undefined) throw new Error(`phase ${item.phaseId} has no way back`);
  const { stepId: id, nodeId, title } = item;
  const step: UndoStep = {
    id,
    nodeId,
    title,
    node: nodeId === null ? null : tools.nodeById(nodeId),
    appliedAt: null,
    before,
  };
  return precheck(ctx, (looking) => rollback.isUndone(looking, step, tools), POLL_MS);
}

/** Nodes that were taken out half-way are still part of the way back, and of how the others are reached. */
function readForRollback(ctx: CallContext, deps: AppDeps, { plan, clusterId }: Run): Promise<DesiredReading> {
  const ids = plan.phases.flatMap(({ batches }) => batches.flat()).map(({ nodeId }) => nodeId);
  const returning = [...new Set(ids)].filter(
    (id): id is NodeId => id !== null && deps.stores.nodes.byId(id)?.status === 'removed',
  );
  return readDesired(ctx, deps, clusterId, { withoutBundle: true, returning });
}

/** @throws MusterError `bad-input` for a host that cannot be skipped. */
async function readWithout(
  ctx: CallContext,
  deps: AppDeps,
  { run, plan }: RollbackOffer,
  names: readonly string[],
): Promise<DesiredReading> {
  const reading = await readForRollback(ctx, deps, run);
  const initial = reading.desired.nodes.find(({ isInitial }) => isInitial);
  if (plan.removesCluster && initial !== undefined && names.includes(initial.hostname)) {
    const { clusterName } = plan;
    throw new MusterError(
      'bad-input',
      `This run created cluster ${clusterName} on ${initial.hostname}, so it cannot be rolled back without this host.`,
      { fix: `To remove the cluster, run: muster down ${clusterName} --without ${initial.hostname}` },
    );
  }
  const request = { names, before: new Set<NodeId>(), removesCluster: false };
  return { ...reading, desired: await withoutHosts(ctx, deps, reading.desired, request) };
}

function touchedNodes(plan: RollbackPlan): ReadonlySet<NodeId> {
  return new Set(stepsToUndo(plan).flatMap(({ nodeId }) => (nodeId === null ? [] : [nodeId])));
}

function phaseNamed(run: Run, phaseId: string): Phase | undefined {
  return operations[run.operation].phases.find(({ id }) => id === phaseId);
}

/** Between showing and beginning, another process may have gone on. */
function checkStillSo(deps: AppDeps, { run, plan }: RollbackOffer): void {
  checkShown({ run, plan: rollbackPlan(deps, run, plan.limit) }, idsToUndo(plan));
}

/** Whether a list is the one that a person saw. @throws MusterError `run-mismatch` where it is not. */
export function checkShown(
  { run, plan }: Pick<RollbackOffer, 'run' | 'plan'>,
  shown: readonly StepId[],
): void {
  if (idsToUndo(plan).join() === shown.join()) return;
  throw new MusterError('run-mismatch', `Run ${run.id} has gone on since the list was made.`, {
    fix: 'Look at the list again: it is made anew each time it is asked for.',
  });
}

function idsToUndo(plan: RollbackPlan): readonly StepId[] {
  return stepsToUndo(plan).map(({ stepId }) => stepId);
}
