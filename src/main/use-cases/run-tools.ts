import { MusterError } from '../../shared/model/error.ts';
import type { NodeId } from '../../shared/model/ids.ts';
import type { Node } from '../../shared/model/node.ts';
import type { Plan } from '../../shared/model/plan.ts';
import type { Run } from '../../shared/model/run.ts';
import { createNodeStatuses } from '../orchestrator/engine/node-statuses.ts';
import type { Desired, WriteTools } from '../orchestrator/engine/phase.ts';
import type { EngineDeps } from '../orchestrator/engine/run-batch.ts';
import { createLiveCluster } from '../orchestrator/waits/live-cluster.ts';
import type { CallContext } from '../platform/call-context.ts';
import { isoNow } from '../platform/clock.ts';
import { createLogger } from '../platform/log.ts';
import type { ClusterLock } from '../ports/cluster-lock.ts';
import { cleanupsOf } from './cleanups.ts';
import type { AppDeps } from './deps.ts';
import type { DesiredReading } from './desired.ts';
import { loggedProgress } from './logged-progress.ts';
import { reportWritten, writeRunReport } from './reports.ts';
import { createRunLog } from './run-log.ts';

/** Between two looks at a post-condition, milliseconds. */
export const POLL_MS = 1000;
/** Hosts looked at at once; sshd and two cores take this many without queueing. */
export const PARALLEL_HOSTS = 20;

/** A run and what was read for it. */
export interface RunReading {
  readonly run: Run;
  readonly reading: DesiredReading;
  /** Whether it is rolled back. */
  readonly rollsBack?: boolean;
}

/**
 * Gives work on a run what it needs: tools, node statuses, and a log whose lines become events of the run. At the end, however it came, the
 * lock on the cluster is released and the report written again. A lost lock stops the work; a journal that takes nothing
 * more (a full disk) lets what is under way on hosts come to its end, and nothing new begin.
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
      ctx.progress({ text: `${error instanceof Error ? error.message : String(error)} The run stops.` });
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

/** What the phases of a run work with. */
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
      nodeById: (id) => nodeKnown(deps, id),
    }),
    bundles: deps.bundles,
    playbooks: deps.playbooks,
    vault: deps.vault,
    stores,
    nodeById: (id) => nodeKnown(deps, id),
    saveFacts: (id, facts) => stores.nodes.setFacts(id, facts),
    reportFindings: (findings) => {
      stores.findings.replace(run.id, findings);
      journal.append(
        run.id,
        findings.map((finding) => ({ type: 'finding' as const, finding })),
      );
    },
    reportExists: () => reportWritten(deps, run.id),
    writeReport: () => writeRunReport(deps, run.id),
    lock,
    locks: deps.locks,
    compareSettings: settingsComparer(deps, reading.desired),
    portableKubeconfig: deps.portableKubeconfig,
  };
}

/** Compares with what is wanted now, and knows what was wanted at earlier installs from this laptop. */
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

/** A node as the database has it now. @throws MusterError `not-found`. */
export function nodeKnown({ stores }: Pick<AppDeps, 'stores'>, id: NodeId): Node {
  const node = stores.nodes.byId(id);
  if (node !== null) return node;
  throw new MusterError('not-found', `Node ${id} is no longer in the database.`, {
    fix: 'Read the site file again and start anew.',
  });
}

function nodeIdsByName(nodes: readonly Node[]): (hostname: string) => NodeId | null {
  const ids = new Map(nodes.map((node) => [node.hostname, node.id]));
  return (hostname) => ids.get(hostname) ?? null;
}
