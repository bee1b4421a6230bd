import { existsSync } from 'node:fs';
import { MusterError } from '../../../shared/model/error.ts';
import type { HostFacts } from '../../../shared/model/facts.ts';
import type { Finding } from '../../../shared/model/finding.ts';
import { type NodeId, runIdSchema } from '../../../shared/model/ids.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { Plan } from '../../../shared/model/plan.ts';
import type { Run } from '../../../shared/model/run.ts';
import { createNodeStatuses } from '../../orchestrator/engine/node-statuses.ts';
import type { Desired, PreviewTools, WriteTools } from '../../orchestrator/engine/phase.ts';
import type { EngineDeps } from '../../orchestrator/engine/run-batch.ts';
import { createLiveCluster } from '../../orchestrator/waits/live-cluster.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { isoNow } from '../../platform/clock.ts';
import { newId } from '../../platform/ids.ts';
import { createLogger } from '../../platform/log.ts';
import type { ClusterLock } from '../../ports/cluster-lock.ts';
import type { DesiredReading } from '../clusters/desired.ts';
import type { AppDeps } from '../deps.ts';
import { targetOfNode } from '../hosts/terminal-hosts.ts';
import { saveSnapshotFile, snapshotPath } from '../run-files/snapshot-file.ts';
import { createSecretsReader } from '../secrets/cluster-secrets.ts';
import { cleanupsOf } from './cleanups.ts';
import { reportExists, writeRunReport } from './reports.ts';
import { runDataOf } from './run-data.ts';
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
  const { journal, stores, vault } = deps;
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
  const tools = toolsFor(deps, { run, reading, rollsBack }, lock);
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
        tools,
        nodeStatuses: tools.nodeStatuses,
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
  { run, reading, rollsBack = false }: RunReading,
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
    git: gitFor(deps, reading.desired),
    siteHosts: () => stores.nodes.ofSite(reading.desired.site.id),
    vault: deps.vault,
    readSecrets: createSecretsReader(deps, reading.desired.cluster),
    stores,
    nodeById: (id) => requireNode(deps, id),
    isManaged: () => stores.clusters.byId(run.clusterId)?.isManaged === true,
    saveFacts: (id, facts) => stores.nodes.setFacts(id, facts),
    reportFindings: (findings) => {
      stores.findings.replace(run.id, findings);
      journal.append(
        run.id,
        findings.map((finding) => ({ type: 'finding' as const, finding })),
      );
    },
    runData: runDataOf(deps, run.id),
    reportExists: () => reportExists(deps, run.id),
    writeReport: () => writeRunReport(deps, run.id),
    lock,
    locks: deps.locks,
    installedSettings: deps.installedSettings,
    earlierSettings: earlierSettings(deps, reading.desired),
    hasSnapshot: () => existsSync(snapshotPath(deps, run.id)),
    saveSnapshot: (snapshot) =>
      saveSnapshotFile(deps, run, snapshot, rollsBack ? isoNow(deps.clock) : undefined),
    crash: deps.crash,
    reportWait: (stepId, wait) => journal.setStep(run.id, stepId, { status: 'waiting', ...wait }),
    nodeStatuses: createNodeStatuses({
      nodes: stores.nodes,
      cleanups: cleanupsOf(deps, { run, rollsBack }, reading.desired),
      journal,
      runId: run.id,
      clock: deps.clock,
    }),
    portableKubeconfig: deps.portableKubeconfig,
  };
}

/** Read-only tools for planning and for a dry run, and the findings so far. Collected facts stay in memory. */
export function previewTools(
  deps: AppDeps,
  reading: DesiredReading,
): { readonly tools: PreviewTools; readonly findings: () => readonly Finding[] } {
  const { hosts, bundles, clusterAccess, vault, clock, playbooks } = deps;
  const { desired, bundleFindings } = reading;
  const facts = new Map<NodeId, HostFacts>();
  const { readBranch, checkWritable, checkSigningKey } = gitFor(deps, desired);
  const data = new Map<string, string>();
  let findings: readonly Finding[] = bundleFindings;
  const nodeById = (id: NodeId) => {
    const node = requireNode(deps, id);
    return { ...node, facts: facts.get(id) ?? node.facts };
  };
  const tools: PreviewTools = {
    // This run is never saved, but phases use its id to name things.
    runId: runIdSchema.parse(newId('run', clock.now())),
    startedAt: isoNow(clock),
    desired,
    bundleFindings,
    // Methods are copied one by one, so that the writing ones are absent at runtime and not just hidden by a type.
    hosts: {
      reader: (ctx, target) => hosts.reader(ctx, target),
      facts: (ctx, target, scope) => hosts.facts(ctx, target, scope),
      tunnel: (ctx, target, port) => hosts.tunnel(ctx, target, port),
    },
    bundles: {
      verify: (ctx, directory, use) => bundles.verify(ctx, directory, use),
      filesFor: (bundle, cluster, architecture) => bundles.filesFor(bundle, cluster, architecture),
      findGaps: (ctx, node, files) => bundles.findGaps(ctx, node, files),
      stagingDirectory: bundles.stagingDirectory,
    },
    vault: {
      open: (name) => vault.open(name),
      has: (name) => vault.has(name),
      protect: (value) => vault.protect(value),
      redact: (text) => vault.redact(text),
    },
    readSecrets: createSecretsReader(deps, desired.cluster),
    clusterAccess,
    git: { readBranch, checkWritable, checkSigningKey },
    siteHosts: () => deps.stores.nodes.ofSite(desired.site.id),
    liveCluster: createLiveCluster({ desired, clusterAccess, nodeById }),
    nodeById,
    isManaged: () => desired.cluster.isManaged === true,
    saveFacts: (id, collected) => void facts.set(id, collected),
    reportFindings: (found) => {
      findings = found;
    },
    runData: { read: (name) => data.get(name) ?? null, save: (name, text) => void data.set(name, text) },
    reportExists: () => false,
    // A dry run changes nothing, so it needs no lock.
    lock: { verify: () => Promise.resolve(null) },
    locks: { findConflict: (ctx, cluster, servers) => deps.locks.findConflict(ctx, cluster, servers) },
    installedSettings: deps.installedSettings,
    earlierSettings: earlierSettings(deps, desired),
    hasSnapshot: () => false,
    portableKubeconfig: deps.portableKubeconfig,
    checkPlaybook: (ctx, request, onTask) => playbooks.run(ctx, { ...request, check: true }, onTask),
  };
  return { tools, findings: () => findings };
}

/** The desired state of this laptop's earlier runs. It is read when it is first needed. */
function earlierSettings(
  { journal }: Pick<AppDeps, 'journal'>,
  { cluster }: Pick<Desired, 'cluster'>,
): WriteTools['earlierSettings'] {
  let known: readonly Plan['desired'][] | undefined;
  return () => {
    known ??= journal.runsOf(cluster.id).map(({ plan }) => plan.desired);
    return known;
  };
}

function gitFor(deps: AppDeps, { site }: Desired): WriteTools['git'] {
  return deps.createGit((name) => {
    const host = deps.stores.nodes.ofSite(site.id).find(({ hostname }) => hostname === name);
    if (host !== undefined) return targetOfNode(deps, host.id);
    throw new MusterError('git', `The Git server ${name} is not a host of site ${site.name}.`, {
      fix: 'Add it under "hosts" in the site file, with its address and login.',
    });
  });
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
