import { rmSync } from 'node:fs';
import { type CrashHook, noCrash } from '../../src/main/orchestrator/engine/crash-points.ts';
import { executeRun, type RunResult } from '../../src/main/orchestrator/engine/execute.ts';
import {
  defaultRunOptions,
  makePlan,
  type RunOptions,
} from '../../src/main/orchestrator/engine/make-plan.ts';
import { type Cleanups, createNodeStatuses } from '../../src/main/orchestrator/engine/node-statuses.ts';
import type { Desired, Operation, WriteTools } from '../../src/main/orchestrator/engine/phase.ts';
import { pausedBefore, readRunState } from '../../src/main/orchestrator/engine/run-state.ts';
import { type CallContext, rootContext } from '../../src/main/platform/call-context.ts';
import { systemClock } from '../../src/main/platform/clock.ts';
import { newId } from '../../src/main/platform/ids.ts';
import type { Journal } from '../../src/main/ports/journal.ts';
import { createStores } from '../../src/main/store/create-stores.ts';
import { createJournal } from '../../src/main/store/journal/create-journal.ts';
import { openDatabase } from '../../src/main/store/open-database.ts';
import { type NodeId, type RunId, runIdSchema } from '../../src/shared/model/ids.ts';
import type { Node } from '../../src/shared/model/node.ts';
import type { Run } from '../../src/shared/model/run.ts';
import { install as installInfo } from '../../src/shared/operations/install.ts';
import { migratedDirectory } from './database.ts';
import { siteWith } from './descriptions.ts';

/** For runs that remove no node without its host. */
export const noCleanups = { save: () => undefined, remove: () => undefined };

export interface HarnessOptions {
  readonly ctx?: CallContext;
  readonly crash?: CrashHook;
  readonly releaseLock?: () => Promise<void>;
  readonly deadlineMs?: number;
  readonly runOptions?: Partial<RunOptions>;
  /** Hosts that the run continues without. */
  readonly skippedHosts?: ReadonlySet<NodeId>;
  readonly cleanups?: Cleanups;
}

interface ExecuteOptions extends HarnessOptions {
  readonly resumesAfterPause?: string | null;
  readonly journal?: Journal;
}

/** The result of a run, with its row from when it started or resumed. */
export type ExecutedRun = RunResult & { readonly run: Run };

/** The real engine, journal and database, for phases that a test defines. */
export function engineHarness(shape: { readonly servers: number; readonly agents: number }) {
  const directory = migratedDirectory().path;
  const database = openDatabase({ directory });
  const stores = createStores(database);
  const journal = createJournal(database, systemClock);
  const { site, nodes, clusters } = stores.descriptions.apply(siteWith(shape));
  const [cluster] = clusters;
  if (cluster === undefined) throw new Error('the description has no cluster');
  const desired: Desired = { site, cluster, nodes, bundle: null, targets: new Map() };

  const addedTools = {};
  const owner = { pid: process.pid, startedAt: new Date().toISOString(), host: 'test' };
  const whole = ({ phases }: Pick<Operation, 'phases'>): Operation => ({
    ...installInfo,
    phases,
  });

  function begin(operation: Pick<Operation, 'phases'>, options: HarnessOptions): Run {
    const plan = makePlan({
      operation: whole(operation),
      desired,
      findings: [],
      deadlineMs: options.deadlineMs ?? 5000,
      madeAt: new Date().toISOString(),
      options: { ...defaultRunOptions, ...options.runOptions },
    });
    const row: Run = {
      id: runIdSchema.parse(newId('run')),
      clusterId: desired.cluster.id,
      operation: 'install',
      status: 'running',
      plan,
      owner,
      startedAt: new Date().toISOString(),
      finishedAt: null,
      error: null,
    };
    journal.begin(row);
    return row;
  }

  async function execute(row: Run, operation: Pick<Operation, 'phases'>, options: ExecuteOptions) {
    const written = options.journal ?? journal;
    const result = await executeRun(options.ctx ?? rootContext(), row, whole(operation), {
      journal: written,
      clusters: stores.clusters,
      tools: toolsFor(row, options.skippedHosts, options.crash),
      nodeStatuses: createNodeStatuses({
        nodes: stores.nodes,
        cleanups: options.cleanups ?? noCleanups,
        journal: written,
        runId: row.id,
        clock: systemClock,
      }),
      crash: options.crash ?? noCrash,
      ...(options.releaseLock && { releaseLock: options.releaseLock }),
      resumesAfterPause: options.resumesAfterPause ?? null,
      pollMs: 5,
      parallel: 10,
    });
    return { ...result, run: row };
  }

  const run = async (
    operation: Pick<Operation, 'phases'>,
    options: HarnessOptions = {},
  ): Promise<ExecutedRun> => execute(begin(operation, options), operation, options);

  async function resume(
    id: RunId,
    operation: Pick<Operation, 'phases'>,
    options: HarnessOptions = {},
  ): Promise<ExecutedRun> {
    const row = journal.run(id);
    if (row === null) throw new Error(`no run ${id}`);
    const resumesAfterPause = pausedBefore(row, readRunState(journal, row));
    journal.claim(id, 'running', owner);
    return execute(row, operation, { ...options, resumesAfterPause });
  }

  /**
   * Starts or resumes a run, and kills its process the first time `dies` returns true. The run is then reaped as interrupted.
   * @returns its id.
   */
  async function runUntilKilled(
    operation: Pick<Operation, 'phases'>,
    dies: (...args: Parameters<CrashHook>) => boolean,
    options: HarnessOptions & { readonly resume?: RunId } = {},
  ): Promise<RunId> {
    let dead = false;
    const killable = new Proxy(journal, {
      get: (target, name) => {
        if (dead) throw new Error('dead processes do not write');
        return Reflect.get(target, name);
      },
    });
    const crash: CrashHook = (...args) => {
      if (!dead && dies(...args)) dead = true;
      if (dead) throw new Error('dead');
    };
    const row = options.resume === undefined ? begin(operation, options) : journal.run(options.resume);
    if (row === null) throw new Error('no such run');
    if (options.resume !== undefined) journal.claim(row.id, 'running', owner);
    await execute(row, operation, { ...options, crash, journal: killable }).catch(() => undefined);
    if (!dead) throw new Error('the process did not die');
    journal.reap(() => false);
    return row.id;
  }

  function toolsFor(row: Run, skippedHosts: ReadonlySet<NodeId> = new Set(), crash = noCrash): WriteTools {
    const untouched = new Proxy({}, { get: (_, name) => failTool(String(name)) });
    const tools = {
      runId: row.id,
      startedAt: row.startedAt,
      desired: { ...desired, skippedHosts },
      nodeById: (id: NodeId) => nodeById(id),
      stores,
      crash,
      ...addedTools,
    };
    // These phases touch no host, so all other tools throw.
    return new Proxy(tools, {
      get: (target, name) => Reflect.get(target, name) ?? untouched,
    }) as unknown as WriteTools;
  }

  function nodeById(id: NodeId): Node {
    const node = stores.nodes.byId(id);
    if (node === null) throw new Error(`no node ${id}`);
    return node;
  }

  const close = () => {
    database.close();
    rmSync(directory, { recursive: true, force: true });
  };
  return {
    directory,
    desired,
    journal,
    stores,
    run,
    resume,
    runUntilKilled,
    toolsFor,
    addTools: (tools: object) => void Object.assign(addedTools, tools),
    nodeById,
    close,
  };
}

export type EngineHarness = ReturnType<typeof engineHarness>;

function failTool(name: string): never {
  throw new Error(`a test phase used ${name}`);
}
