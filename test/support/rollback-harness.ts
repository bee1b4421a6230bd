import { type CrashHook, noCrash } from '../../src/main/orchestrator/engine/crash-points.ts';
import { executeRollback, type RollbackResult } from '../../src/main/orchestrator/engine/execute.ts';
import { type Cleanups, createNodeStatuses } from '../../src/main/orchestrator/engine/node-statuses.ts';
import type { Operation, Phase } from '../../src/main/orchestrator/engine/phase.ts';
import { planRollback } from '../../src/main/orchestrator/engine/plan-rollback.ts';
import { type CallContext, rootContext } from '../../src/main/platform/call-context.ts';
import { systemClock } from '../../src/main/platform/clock.ts';
import type { Journal } from '../../src/main/ports/journal.ts';
import type { NodeId, RunId } from '../../src/shared/model/ids.ts';
import type { RollbackLimit, RollbackPlan } from '../../src/shared/model/rollback.ts';
import { install as installInfo } from '../../src/shared/operations/install.ts';
import { type EngineHarness, noCleanups } from './engine-harness.ts';

export interface RollbackOptions {
  readonly ctx?: CallContext;
  readonly crash?: CrashHook;
  readonly limit?: RollbackLimit;
  readonly journal?: Journal;
  readonly before?: () => Promise<void>;
  readonly releaseLock?: () => Promise<void>;
  readonly skippedHosts?: ReadonlySet<NodeId>;
  readonly cleanups?: Cleanups;
}

export function operationOf(phases: readonly Phase[]): Operation {
  return { ...installInfo, phases };
}

export function rollbackPlanOf(
  harness: Pick<EngineHarness, 'journal' | 'desired'>,
  runId: RunId,
  operation: Operation,
  limit: RollbackLimit = { kind: 'all' },
): RollbackPlan {
  const { journal, desired } = harness;
  const run = journal.run(runId);
  if (run === null) throw new Error(`no run ${runId}`);
  const past = { run, steps: journal.steps(runId) };
  const initialServer = desired.nodes.find(({ isInitial }) => isInitial)?.id ?? null;
  return planRollback({ past, operation, limit, initialServer });
}

/** Rolls a run back with the real engine and journal. */
export async function rollback(
  harness: EngineHarness,
  runId: RunId,
  operation: Operation,
  options: RollbackOptions = {},
): Promise<RollbackResult> {
  const { stores } = harness;
  const journal = options.journal ?? harness.journal;
  const plan = rollbackPlanOf(harness, runId, operation, options.limit);
  const run = harness.journal.run(runId);
  if (run === null) throw new Error(`no run ${runId}`);
  journal.claim(runId, 'rolling-back', run.owner);
  return executeRollback(
    options.ctx ?? rootContext(),
    { run, plan, operation, ...(options.before && { before: options.before }) },
    {
      journal,
      clusters: stores.clusters,
      tools: harness.toolsFor(run, options.skippedHosts, options.crash),
      nodeStatuses: createNodeStatuses({
        nodes: stores.nodes,
        cleanups: options.cleanups ?? noCleanups,
        journal,
        runId,
        clock: systemClock,
      }),
      crash: options.crash ?? noCrash,
      ...(options.releaseLock && { releaseLock: options.releaseLock }),
      pollMs: 5,
      parallel: 10,
    },
  );
}

/** Kills a rollback's process the first time `dies` returns true. The run is then reaped as needing attention. */
export async function rollBackUntilKilled(
  harness: EngineHarness,
  runId: RunId,
  operation: Operation,
  options: RollbackOptions & { readonly dies: (...args: Parameters<CrashHook>) => boolean },
): Promise<void> {
  let dead = false;
  const journal = new Proxy(harness.journal, {
    get: (target, name) => {
      if (dead) throw new Error('dead processes do not write');
      return Reflect.get(target, name);
    },
  });
  const crash: CrashHook = (...args) => {
    if (!dead && options.dies(...args)) dead = true;
    if (dead) throw new Error('dead');
  };
  await rollback(harness, runId, operation, { ...options, journal, crash }).catch(() => undefined);
  if (!dead) throw new Error('the process did not die');
  harness.journal.reap(() => false);
}
