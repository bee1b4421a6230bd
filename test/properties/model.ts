import { executeRollback, executeRun } from '../../src/main/orchestrator/engine/execute.ts';
import { createNodeStatuses } from '../../src/main/orchestrator/engine/node-statuses.ts';
import type { Operation } from '../../src/main/orchestrator/engine/phase.ts';
import { planRollback } from '../../src/main/orchestrator/engine/plan-rollback.ts';
import { resumeChanges } from '../../src/main/orchestrator/engine/resume-check.ts';
import type { EngineDeps } from '../../src/main/orchestrator/engine/run-batch.ts';
import { pausedBefore, readRunState } from '../../src/main/orchestrator/engine/run-state.ts';
import { appVersion } from '../../src/main/platform/version.ts';
import { rolledBackSince } from '../../src/main/use-cases/runs/resume.ts';
import { MusterError } from '../../src/shared/model/error.ts';
import type { NodeId, RunId } from '../../src/shared/model/ids.ts';
import { type RollbackLimit, type RollbackPlan, stepsToUndo } from '../../src/shared/model/rollback.ts';
import type { Run, RunStatus } from '../../src/shared/model/run.ts';
import { noCleanups } from '../support/engine-harness.ts';
import type { CaseDatabase, OpenedDatabase } from './case-database.ts';
import { type CheckContext, checkIdle, checkRestored, checkUndone } from './checks.ts';
import { openDatabaseReader } from './database-reader.ts';
import { createFakeHosts } from './fake-hosts.ts';
import { createFaults } from './faults.ts';
import { canResume, desiredOf, killableJournal, nodesOf, owner, runOf, toolsOf } from './fixtures.ts';
import { checkHistory } from './history.ts';
import { layoutOf } from './layout.ts';
import { createMonitor } from './monitor.ts';
import { operationOf } from './phases.ts';
import { createProcess, type Process } from './process.ts';
import type { Command, Interruption, Scenario } from './scenario.ts';
import { fakeClock, runTimersUntil } from './time.ts';
import { createTrace, type Trace } from './trace.ts';

export interface ScenarioResult {
  readonly trace: Trace;
  /** Crash points and `host-call` at which a process died. */
  readonly deaths: readonly string[];
}

interface ProcessMode {
  /** The phase whose pause the user has passed. */
  readonly passedPause: string | null;
  readonly isRollback: boolean;
  /** Whether the rollback is partial. */
  readonly isPartial: boolean;
}

type Work = (
  process: Process,
  deps: EngineDeps,
) => Promise<{ readonly status: RunStatus; readonly error: MusterError | null }>;

const forward: ProcessMode = { passedPause: null, isRollback: false, isPartial: false };
const noInterruption: Interruption = { kind: 'none', at: { moment: 1 } };
const POLL_MS = 50;

/** Runs a scenario through the real engine and journal, and checks all rules. */
export async function runScenario(scenario: Scenario, database: CaseDatabase): Promise<ScenarioResult> {
  const clock = fakeClock();
  const trace = createTrace();
  let opened: OpenedDatabase = database.open(clock);
  const reader = openDatabaseReader(database.directory);
  const all = nodesOf(scenario, opened);
  const fullDesired = desiredOf(opened, all);
  const layout = layoutOf(scenario, fullDesired);
  const faults = createFaults(scenario.faults, layout, trace);
  const monitor = createMonitor({ scenario, layout, reader, trace });
  const hosts = createFakeHosts({ scenario, layout, faults, monitor, trace });
  const before = new Set(hosts.effects.keys());
  const operation: Operation = operationOf(scenario, hosts);
  const runIds: RunId[] = [];
  const answered = new Map<RunId, Set<string>>();
  const deaths: string[] = [];
  const context = (): CheckContext => ({
    journal: opened.journal,
    reader,
    layout,
    hosts,
    trace,
    runIds,
    nodeIds: all.map(({ id }) => id),
  });

  /** One process works on a run until it ends or dies. */
  async function work(run: Run, interruption: Interruption, execute: Work, mode: ProcessMode): Promise<void> {
    const process = createProcess(interruption, { clock, trace, newestEvent: () => reader.now(run.id) });
    monitor.enter({ process, runId: run.id, answered: answered.get(run.id) ?? new Set(), ...mode });
    hosts.enter(process, run.id);
    const journal = killableJournal(opened.journal, process);
    const deps: EngineDeps = {
      journal,
      clusters: opened.stores.clusters,
      tools: toolsOf(
        run,
        mode.isRollback ? fullDesired : { ...fullDesired, nodes: all.filter(({ id }) => isInCluster(id)) },
        opened,
      ),
      nodeStatuses: createNodeStatuses({
        nodes: opened.stores.nodes,
        cleanups: noCleanups,
        journal,
        runId: run.id,
        clock,
      }),
      crash: process.crash,
      resumesAfterPause: mode.passedPause,
      pollMs: POLL_MS,
      parallel: 10,
    };
    await awaitProcess(run.id, process, { execution: execute(process, deps), isRollback: mode.isRollback });
    const killedAt = process.killedAt();
    if (killedAt !== null) {
      deaths.push(killedAt);
      opened.close();
      opened = database.open(clock);
      opened.journal.reap(() => false);
      trace.log(`  = ${reader.runStatus(run.id)}, as the next process finds`);
    }
    afterProcess(run.id);
    if (mode.isRollback) checkUndone(context(), run.id);
  }

  /** Waits until the process has ended or died, and checks its result. */
  async function awaitProcess(
    runId: RunId,
    process: Process,
    { execution, isRollback }: { readonly execution: ReturnType<Work>; readonly isRollback: boolean },
  ): Promise<void> {
    execution.catch(() => undefined);
    try {
      const { status, error } = await runTimersUntil(Promise.race([execution, process.death]));
      trace.log(`  = ${status}${error === null ? '' : `: ${error.message}`}`);
      if (reader.runStatus(runId) !== status)
        trace.violation('idle', `the result is ${status}, the row says something else`);
      if (error !== null && !isExpected(error)) trace.violation('defect', error.message);
    } catch (error) {
      if (process.isDead()) trace.log('  = dead');
      else if (isRollback && isExpected(error)) trace.log(`  = could not start: ${String(error)}`);
      else trace.violation('defect', `it threw ${String(error)}`);
    }
  }

  function afterProcess(runId: RunId): void {
    checkIdle(context(), runId);
    const status = reader.runStatus(runId);
    const asked = answered.get(runId) ?? new Set<string>();
    answered.set(runId, asked);
    for (const phase of reader.phases(runId)) if (phase.status === 'rolled-back') asked.delete(phase.phaseId);
    if (status !== 'paused') return;
    // Resuming passes the pause before the first phase with an incomplete step.
    const complete = ['done', 'unchanged', 'skipped'];
    const open = reader.steps(runId).find((step) => !complete.includes(step.status));
    if (open !== undefined) asked.add(open.phaseId);
  }

  const newest = (): RunId => {
    const runId = runIds.at(-1);
    if (runId === undefined) throw new Error('there is no run yet');
    return runId;
  };

  function read(runId: RunId): Run {
    const run = opened.journal.run(runId);
    if (run === null) throw new Error(`run ${runId} is lost`);
    return run;
  }

  function isInCluster(nodeId: NodeId): boolean {
    return reader.nodeStatus(nodeId) !== 'removed';
  }

  async function up(interruption: Interruption): Promise<void> {
    trace.log('up');
    // Importing the site file again adds removed nodes back.
    for (const { id } of all) if (!isInCluster(id)) opened.stores.nodes.setStatus(id, { status: 'pending' });
    const run = runOf(scenario, operation, fullDesired, clock.now());
    opened.journal.begin(run);
    runIds.push(run.id);
    await work(run, interruption, ({ ctx }, deps) => executeRun(ctx, run, operation, deps), forward);
  }

  /** @returns whether it was accepted. */
  async function resume(interruption: Interruption): Promise<boolean> {
    const run = read(newest());
    trace.log(`resume of a run that is ${run.status}`);
    if (rolledBackSince(opened.journal, run) !== null) return false;
    if (canResume(run.status) && !passesResumeCheck(run)) return false;
    const passedPause = pausedBefore(run, readRunState(opened.journal, run));
    if (!accepts(() => opened.journal.claim(run.id, 'running', owner), canResume(run.status))) return false;
    await work(run, interruption, ({ ctx }, deps) => executeRun(ctx, run, operation, deps), {
      ...forward,
      passedPause,
    });
    return true;
  }

  /** The site file never changes, so nothing needs accepting. But a run cannot be resumed after another run has removed its nodes. */
  function passesResumeCheck(run: Run): boolean {
    const activeStatuses = readRunState(opened.journal, run);
    const left = all.filter(({ id }) => !isInCluster(id));
    const desired = { ...fullDesired, nodes: all.filter(({ id }) => isInCluster(id)) };
    const here = { version: appVersion, host: owner.host, editedSiteFile: null };
    const ask = () => {
      const changes = resumeChanges({
        run,
        operation,
        state: activeStatuses,
        desired,
        removedNodes: left,
        here,
      });
      for (const { what } of changes) trace.violation('can-finish', `resuming needs acceptance: ${what}`);
    };
    return accepts(ask, left.length > 0 ? 'perhaps' : true);
  }

  function rollbackPlanOf(runId: RunId, limit: RollbackLimit): RollbackPlan {
    return planRollback({
      past: { run: read(runId), steps: opened.journal.steps(runId) },
      operation,
      limit,
      initialServer: all.find(({ isInitial }) => isInitial)?.id ?? null,
    });
  }

  /** The newest run with changes left, which a user would roll back next. */
  function newestToRollBack(): RunId | undefined {
    return runIds.toReversed().find((runId) => {
      const status = reader.runStatus(runId);
      if (status === 'rolled-back' || reader.steps(runId).every((step) => step.status === 'pending'))
        return false;
      return status === 'needs-attention' || stepsToUndo(rollbackPlanOf(runId, { kind: 'all' })).length > 0;
    });
  }

  async function rollBack(limit: RollbackLimit, interruption: Interruption): Promise<void> {
    const runId = newestToRollBack();
    if (runId === undefined) return trace.log('rollback: there is nothing to roll back');
    const run = read(runId);
    trace.log(`rollback ${JSON.stringify(limit)} of run ${runIds.indexOf(runId) + 1} that is ${run.status}`);
    let plan: RollbackPlan;
    try {
      plan = rollbackPlanOf(runId, limit);
    } catch (error) {
      const named = error instanceof MusterError && error.code === 'bad-input' && error.fix !== undefined;
      if (!named || limit.kind === 'all') trace.violation('can-finish', `refused with ${String(error)}`);
      return trace.log(`  refused: ${String(error)}`);
    }
    opened.journal.claim(runId, 'rolling-back', owner);
    const mode = { ...forward, isRollback: true, isPartial: limit.kind !== 'all' };
    await work(
      run,
      interruption,
      ({ ctx }, deps) => executeRollback(ctx, { run, plan, operation }, deps),
      mode,
    );
  }

  function limitOf({ limit, to }: Command): RollbackLimit {
    if (limit !== 'to') return { kind: limit };
    const phase = layout.phases[to % Math.max(1, layout.phases.length)];
    return phase === undefined ? { kind: 'all' } : { kind: 'to', phaseId: phase.spec.id };
  }

  /** A refusal must have the right code and a fix. @returns whether it was accepted. */
  function accepts(ask: () => void, expected: boolean | 'perhaps'): boolean {
    try {
      ask();
    } catch (error) {
      trace.log(`  refused: ${String(error)}`);
      const named = error instanceof MusterError && error.code === 'run-mismatch' && error.fix !== undefined;
      if (expected === true || !named) trace.violation('can-finish', `refused with ${String(error)}`);
      return false;
    }
    if (expected === false) trace.violation('can-finish', 'accepted an invalid command');
    return true;
  }

  async function follow(command: Command): Promise<void> {
    const { do: what, interruption } = command;
    if (what === 'up') return up(interruption);
    if (what === 'resume') {
      await resume(interruption);
      return;
    }
    return rollBack(limitOf(command), interruption);
  }

  /** Without further faults a bounded number of commands reaches the end. */
  async function finishRun(): Promise<void> {
    const bound = 4 + 2 * reader.steps(newest()).length + 2 * scenario.phases.length;
    for (let tries = 0; tries < bound; tries += 1) {
      const status = reader.runStatus(newest());
      if (status === 'done' || status === 'unchanged') return;
      if (tries > 0 && status !== 'paused' && status !== 'rolled-back')
        trace.violation('can-finish', `there are no faults, but the run is ${status}`);
      const isResumed = canResume(status) && (await resume(noInterruption));
      if (!isResumed) await up(noInterruption);
    }
    trace.violation('can-finish', `the run is not done after ${bound} commands`);
  }

  /** Rolls back all runs, each at the first attempt. */
  async function rollBackAll(): Promise<void> {
    for (const _ of runIds) {
      const runId = newestToRollBack();
      if (runId === undefined) break;
      await rollBack({ kind: 'all' }, noInterruption);
      const status = reader.runStatus(runId);
      if (status !== 'rolled-back')
        trace.violation('can-finish', `there are no faults, but the run is ${status}`);
    }
    if (newestToRollBack() !== undefined)
      trace.violation('can-finish', 'there is still something to roll back');
    checkRestored(context(), before);
  }

  try {
    for (const command of scenario.commands) await follow(command);
    trace.log('no faults from here on');
    hosts.heal();
    await (scenario.ending === 'rollback' ? rollBackAll() : finishRun());
    checkHistory(context());
  } finally {
    reader.close();
    opened.close();
  }
  return { trace, deaths };
}

/** A MusterError or an injected defect. */
function isExpected(error: unknown): boolean {
  if (error instanceof MusterError)
    return error.code !== 'internal' || error.message.includes('an injected defect');
  return error instanceof Error && error.message.includes('an injected defect');
}
