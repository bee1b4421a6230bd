import { MusterError } from '../../../shared/model/error.ts';
import type { NodeId } from '../../../shared/model/ids.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { Plan } from '../../../shared/model/plan.ts';
import type { Run } from '../../../shared/model/run.ts';
import { createNodeStatuses } from '../../orchestrator/engine/node-statuses.ts';
import type { Desired, WriteTools } from '../../orchestrator/engine/phase.ts';
import type { EngineDeps } from '../../orchestrator/engine/run-batch.ts';
import { createLiveCluster } from '../../orchestrator/waits/live-cluster.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { isoNow } from '../../platform/clock.ts';
import { createLogger } from '../../platform/log.ts';
import type { ClusterLock } from '../../ports/cluster-lock.ts';
import type { DesiredReading } from '../clusters/desired.ts';
import type { AppDeps } from '../deps.ts';
import { cleanupsOf } from './cleanups.ts';
import { reportExists, writeRunReport } from './reports.ts';
import { createRunLog, loggedProgress } from './run-log.ts';

/** The interval between two checks of a condition. */
export const POLL_MS = 1000;
/** sshd and a laptop with two cores handle this many hosts at once without queueing. */
export const PARALLEL_HOSTS = 20;

export interface RunReading {
  readonly run: Run;
  readonly reading: DesiredReading;
  readonly rollsBack?: boolean;
}

/**
 * Calls `work` with the tools of a run and a logger that writes to its journal. Afterwards it always releases the cluster lock and
 * rewrites the report. A lost lock aborts the work. If the journal becomes unwritable, steps in progress finish and no new ones
 * start.
 */
export async function withRunTools<T>(
  ctx: CallContext,
  deps: AppDeps,
  { run, reading, rollsBack = false }: RunReading,
  work: (ctx: CallContext, execution: EngineDeps) => Promise<T>,
): Promise<T> {
  const { journal, stores, clock, vault } = deps;
  const unwritable = new AbortController();
  const runLog = createRunLog({
    journal,
    runId: run.id,
    nodeIdOf: nodeIdsByName(reading.desired.nodes),
    onFailure: (error) => {
      if (unwritable.signal.aborted) return;
      ctx.progress({ text: `${error instanceof Error ? error.message : String(error)} Stopping the run.` });
      unwritable.abort(error);
    },
  });
  const log = createLogger({
    sink: (record) => {
      runLog.sink(record);
      deps.logSink(record);
    },
    redact: (text) => vault.redact(text),
    fields: { run: run.id },
  });
  const lock = lockFor(deps, run, reading);
  try {
    return await work(
      {
        ...ctx,
        log,
        progress: loggedProgress(log, ctx),
        signal: AbortSignal.any([ctx.signal, lock.lost]),
        stopSoon: AbortSignal.any([ctx.stopSoon, unwritable.signal]),
      },
      {
        journal,
        clusters: stores.clusters,
        tools: toolsFor(deps, run, reading, lock),
        nodeStatuses: createNodeStatuses({
          nodes: stores.nodes,
          cleanups: cleanupsOf(deps, { run, rollsBack }, reading.desired),
          journal,
          runId: run.id,
          clock,
        }),
        crash: deps.crash,
        releaseLock: (working) => lock.release(working),
        pollMs: POLL_MS,
        parallel: PARALLEL_HOSTS,
      },
    );
  } finally {
    await lock.release({ ...ctx, log });
    runLog.flush();
    await writeRunReport(deps, run.id);
  }
}

export function toolsFor(
  deps: AppDeps,
  run: Run,
  reading: DesiredReading,
  lock: ClusterLock = lockFor(deps, run, reading),
): WriteTools {
  const { journal, stores } = deps;
  return {
    runId: run.id,
    startedAt: isoNow(deps.clock),
    desired: reading.desired,
    bundleFindings: reading.bundleFindings,
    hosts: deps.hosts,
    clusterAccess: deps.clusterAccess,
    liveCluster: createLiveCluster({
      desired: reading.desired,
      clusterAccess: deps.clusterAccess,
      nodeById: (id) => requireNode(deps, id),
    }),
    bundles: deps.bundles,
    playbooks: deps.playbooks,
    vault: deps.vault,
    stores,
    nodeById: (id) => requireNode(deps, id),
    saveFacts: (id, facts) => stores.nodes.setFacts(id, facts),
    reportFindings: (findings) => {
      stores.findings.replace(run.id, findings);
      journal.append(
        run.id,
        findings.map((finding) => ({ type: 'finding' as const, finding })),
      );
    },
    reportExists: () => reportExists(deps, run.id),
    writeReport: () => writeRunReport(deps, run.id),
    lock,
    locks: deps.locks,
    compareSettings: settingsComparer(deps, reading.desired),
    portableKubeconfig: deps.portableKubeconfig,
  };
}

/** Compares installed settings with the desired state, and with that of earlier runs from this laptop. */
export function settingsComparer(
  { journal, compareSettings }: Pick<AppDeps, 'journal' | 'compareSettings'>,
  { cluster, nodes }: Pick<Desired, 'cluster' | 'nodes'>,
): WriteTools['compareSettings'] {
  let known: readonly Plan['desired'][] | undefined;
  const earlier = () => {
    known ??= journal.runsOf(cluster.id).map(({ plan }) => plan.desired);
    return known;
  };
  return (installed) => compareSettings(installed, { cluster, nodes, earlier });
}

/** The lock of a run, not acquired yet. */
function lockFor(deps: AppDeps, run: Run, { desired }: DesiredReading): ClusterLock {
  return deps.locks.forRun({
    clusterName: desired.cluster.name,
    runId: run.id,
    operation: run.operation,
  });
}

/** @throws MusterError `not-found`. */
export function requireNode({ stores }: Pick<AppDeps, 'stores'>, id: NodeId): Node {
  const node = stores.nodes.byId(id);
  if (node !== null) return node;
  throw new MusterError('not-found', `Node ${id} is no longer in the database.`, {
    fix: 'Import the site file again and start a new run.',
  });
}

function nodeIdsByName(nodes: readonly Node[]): (hostname: string) => NodeId | null {
  const ids = new Map(nodes.map((node) => [node.hostname, node.id]));
  return (hostname) => ids.get(hostname) ?? null;
}
