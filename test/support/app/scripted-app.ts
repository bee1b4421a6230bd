import type { SnapshotSources } from '../../../src/main/api/fleet-snapshot.ts';
import {
  followSaves,
  readHandlers,
  terminalHandlers,
  vaultHandlers,
} from '../../../src/main/api/handlers.ts';
import type { Handlers } from '../../../src/main/api/router.ts';
import { followDryRun } from '../../../src/main/api/streams.ts';
import { planRollback } from '../../../src/main/orchestrator/engine/plan-rollback.ts';
import { operations } from '../../../src/main/orchestrator/operations/index.ts';
import { systemClock } from '../../../src/main/platform/clock.ts';
import { createListeners } from '../../../src/main/platform/listeners.ts';
import type { TerminalServices } from '../../../src/main/ports/terminals.ts';
import { checkTypedName, requireShownPlan, skippablePhases } from '../../../src/main/use-cases/runs/runs.ts';
import type { VaultStatus } from '../../../src/shared/contract/vault.ts';
import { removedNames } from '../../../src/shared/model/change.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import { type ClusterId, type RunId, runIdSchema } from '../../../src/shared/model/ids.ts';
import type { Plan } from '../../../src/shared/model/plan.ts';
import { reportFiles } from '../../../src/shared/model/report.ts';
import { stepsToUndo } from '../../../src/shared/model/rollback.ts';
import type { Run } from '../../../src/shared/model/run.ts';
import { type MemoryJournal, memoryJournal } from './memory-journal.ts';
import { noTerminals } from './no-terminals.ts';
import { DIED, playInstall, type Script } from './play-install.ts';
import { playRollback } from './play-rollback.ts';
import { markInstalled, sampleChanges, saveRoles } from './running-cluster.ts';
import { healthyLiveState, sampleLiveState } from './sample-live-state.ts';
import {
  type SampleNodes,
  sampleDryRun,
  sampleFindings,
  sampleNodes,
  samplePlan,
  sampleSite,
} from './sample-site.ts';
import { scriptedVaultKey } from './scripted-vault-key.ts';

/** An app with scripted runs, for previews and for tests of the front ends. */
export interface ScriptedApp {
  /** The real handlers for reading, and scripted ones for commands. Tests may replace single handlers. */
  readonly handlers: Handlers;
  readonly sources: SnapshotSources;
  readonly journal: MemoryJournal;
  /** For tests that emit their own events. */
  readonly nodes: SampleNodes;
  /** Starts an install without a front end. */
  start(): RunId;
  /** Releases the phase that is waiting. */
  releasePhase(): void;
  /** Ends a run as if its process had died. */
  kill(runId: RunId): void;
}

export interface ScriptedAppOptions {
  /** Milliseconds a step takes. */
  readonly pace: number;
  readonly script?: Script;
  /** No site at all. */
  readonly empty?: boolean;
  /** The id of a phase that waits for `releasePhase`; `rollback` for a rollback that waits and is then refused. */
  readonly holdBefore?: string;
  /** A fixed time or a clock, in milliseconds since the epoch, for screenshots. */
  readonly stillAt?: number | (() => number);
  /** Additional agents in the first cluster, in racks. */
  readonly moreAgents?: number;
  /** Whether the first cluster has an address and registries of its own. */
  readonly hasEndpoints?: boolean;
  /** Whether the first cluster is installed. Its roles can then be saved, and its plans have changes. */
  readonly isRunning?: boolean;
  readonly terminals?: TerminalServices;
  /** Answers requests for host keys. By default, no host answers. */
  readonly hostKeys?: Handlers['hosts.keys'];
  /** The id of a step whose rollback fails. */
  readonly failingUndo?: string;
  /** What protects the stored secrets. */
  readonly vault?: Partial<VaultStatus>;
}

export function scriptedApp(options: ScriptedAppOptions): ScriptedApp {
  const { site } = sampleSite;
  const clusters = clustersOf(options);
  const { stillAt } = options;
  const nowMs = () => (typeof stillAt === 'function' ? stillAt() : (stillAt ?? Date.now()));
  const nodes = sampleNodes(nowMs(), options.moreAgents);
  const isRunning = options.isRunning === true;
  if (isRunning) markInstalled(nodes, clusters[0]);
  const saves = createListeners<string>();
  let revision = 1;
  const withFixedTime = (plan: Plan): Plan => ({ ...plan, madeAt: new Date(nowMs()).toISOString() });
  const journal = memoryJournal(nowMs);
  const stops = new Map<RunId, AbortController>();
  const { promise: opened, resolve: releasePhase } = Promise.withResolvers<void>();
  const gate = options.holdBefore === undefined ? {} : { gate: { phaseId: options.holdBefore, opened } };
  const sites = options.empty === true ? [] : [site];
  const start = (clusterId: ClusterId = clusters[0].id, plan?: Plan): RunId => {
    const cluster = clusters.find(({ id }) => id === clusterId) ?? clusters[0];
    const run: Run = {
      id: runIdSchema.parse(`run-01kx${String(journal.runsOf(null).length + 1).padStart(4, '0')}t7m`),
      clusterId,
      operation: 'install',
      status: 'running',
      plan: plan ?? withFixedTime(samplePlan(cluster, nodes.ofCluster(clusterId))),
      owner: { pid: process.pid, startedAt: '', host: 'laptop' },
      startedAt: new Date(nowMs()).toISOString(),
      finishedAt: null,
      error: null,
    };
    journal.begin(run);
    const stop = new AbortController();
    stops.set(run.id, stop);
    void playInstall({
      run,
      cluster,
      journal,
      nodes,
      pace: options.pace,
      script: options.script ?? 'good',
      signal: stop.signal,
      ...gate,
    });
    return run.id;
  };
  const runNamed = (runId: RunId): Run => {
    const run = journal.run(runId);
    if (run === null) throw new MusterError('not-found', `There is no run ${runId} in the database.`);
    return run;
  };
  const sources: SnapshotSources = {
    stores: {
      sites: { list: () => sites, revision: () => revision },
      clusters: {
        list: () =>
          options.empty === true
            ? []
            : clusters.map((cluster) => ({ ...cluster, installStage: nodes.stageOf(cluster) })),
        byId: (id) => clusters.find((cluster) => cluster.id === id) ?? null,
      },
      nodes: {
        ofSite: () => nodes.all(),
        ofCluster: (id) => nodes.ofCluster(id),
        byId: (id) => nodes.all().find((node) => node.id === id) ?? null,
      },
      findings: { ofRun: (runId) => journal.findings(runId) },
      audit: { list: () => [] },
      cleanups: { list: () => [] },
    },
    journal,
    clock: { ...systemClock, now: nowMs },
    connectionStatuses: () => () => 'known',
  };
  const handlers: Handlers = {
    ...readHandlers(sources),
    ...terminalHandlers(options.terminals ?? noTerminals),
    ...vaultHandlers(scriptedVaultKey(options.vault)),
    ...readOnlySite,
    'sites.saved': ({ ctx }) => followSaves(saves, ctx.signal),
    'topology.save': ({ input }) => {
      if (!isRunning) refuseEdit();
      saveRoles(nodes, input);
      revision += 1;
      saves.emit(new Date(nowMs()).toISOString());
      return { revision };
    },
    'hosts.keys': options.hostKeys ?? noItems,
    'app.licenses': () => ({ text: 'react 19 (MIT)\n' }),
    'app.about': () => ({
      version: '0.1.0',
      databasePath: '/home/mika/.local/share/muster/muster.db',
      user: 'mika',
    }),
    'runs.plan': ({ input: { clusterId, operation, options } }) => {
      const cluster = clusters.find(({ id }) => id === clusterId);
      if (cluster === undefined)
        throw new MusterError('not-found', `There is no cluster ${clusterId} in the database.`);
      const members = nodes.ofCluster(clusterId);
      const changes = isRunning && operation === 'install' ? sampleChanges(members, options) : undefined;
      return { ...withFixedTime(samplePlan(cluster, members, { operation, options, changes })), revision };
    },
    'runs.start': async ({ ctx, input: { typedName, shown, ...request } }) => {
      const { clusterId, operation } = request;
      if (options.holdBefore === 'start') {
        await opened;
        throw new MusterError('run-locked', 'Cluster km7 has a run in progress.', {
          fix: 'Wait until it has ended.',
        });
      }
      const cluster = clusters.find(({ id }) => id === clusterId);
      if (operation === 'uninstall' && typedName !== cluster?.name)
        throw new MusterError('bad-input', 'The name of the cluster was not typed.');
      const plan = await handlers['runs.plan']({ ctx, input: request });
      requireShownPlan(plan, shown);
      if (removedNames(plan.changes).length > 0) checkTypedName(plan.clusterName, typedName);
      return { runId: start(clusterId, plan.changes === undefined ? undefined : plan) };
    },
    'runs.skippable': ({ input }) => [...skippablePhases(input.operation)],
    'runs.durations': () => ({
      runs: 3,
      total: { minMs: 18 * 60_000, maxMs: 26 * 60_000 },
      phases: [
        { phaseId: 'connect', minMs: 2000, maxMs: 5000 },
        { phaseId: 'join-servers', minMs: 20_000, maxMs: 55_000 },
      ],
    }),
    'runs.dryRun': ({ ctx, input: { clusterId } }) =>
      followDryRun(ctx, async (onLine) => {
        for (const line of sampleDryRun(nodes.ofCluster(clusterId))) onLine(line);
        const findings = options.script === 'fails' ? sampleFindings : [];
        return { summary: { unchanged: 1, wouldChange: 1, unknown: 1 }, findings, error: null };
      }),
    'runs.resumePlan': () => ({
      point: {
        phase: 'Join first agent',
        number: 9,
        phases: 13,
        step: 'Join agent km7-a1',
        completedSteps: 37,
        totalSteps: 45,
      },
      changes:
        options.script === 'pauses'
          ? [
              {
                name: 'site-file',
                what: "The site's settings have changed.",
                details: ['cluster.cni: canal -> cilium'],
              },
            ]
          : [],
      uninstalls: null,
      phases: [
        {
          id: 'join-agents',
          title: 'Join other agents',
          timeoutMs: 900_000,
          skipWarning: null,
          hasFailed: true,
        },
        {
          id: 'verify',
          title: 'Verify',
          timeoutMs: 600_000,
          skipWarning: 'Nothing is verified.',
          hasFailed: false,
        },
      ],
      revision: 1,
    }),
    'runs.resume': ({ input: { runId } }) => {
      throw new MusterError('run-mismatch', `Run ${runId} follows a script: it cannot be resumed.`);
    },
    'runs.rollbackPlan': ({ input: { runId, limit } }) => {
      const run = runNamed(runId);
      const past = { run, steps: journal.steps(runId) };
      const initialServer = nodes.ofCluster(run.clusterId).find(({ isInitial }) => isInitial)?.id ?? null;
      const plan = planRollback({ past, operation: operations[run.operation], limit, initialServer });
      const isOpen = stepsToUndo(plan).length > 0 || run.status === 'needs-attention';
      return { plan, touchesHosts: stepsToUndo(plan).length > 0, isOpen };
    },
    'runs.rollback': async ({ ctx, input: { runId, limit, steps } }) => {
      const { plan } = await handlers['runs.rollbackPlan']({ ctx, input: { runId, limit } });
      if (
        stepsToUndo(plan)
          .map(({ stepId }) => stepId)
          .join() !== steps.join()
      )
        throw new MusterError(
          'run-mismatch',
          `Run ${runId} has changed since the rollback steps were shown.`,
        );
      if (options.holdBefore === 'rollback') {
        await opened;
        throw new MusterError('cluster-locked', 'Cluster km7 is locked by mika@other.');
      }
      const stop = new AbortController();
      stops.set(runId, stop);
      const { pace, failingUndo = null } = options;
      void playRollback({
        run: runNamed(runId),
        plan,
        journal,
        nodes,
        pace,
        failingUndo,
        signal: stop.signal,
      });
      return { runId };
    },
    'runs.cancel': ({ input: { runId } }) => {
      const stop = stops.get(runId);
      if (stop === undefined) throw new MusterError('not-found', `Run ${runId} is not running.`);
      stop.abort();
      return {};
    },
    'log.nodeJournal': ({ input: { nodeId, lines } }) => ({
      host: nodes.all().find(({ id }) => id === nodeId)?.hostname ?? nodeId,
      unit: 'rke2-agent',
      readAt: new Date().toISOString(),
      lines: Array.from({ length: Math.min(lines, 60) }, (_, index) => `rke2[4127]: line ${index}`),
    }),
    'clusters.live': ({ input: { clusterId } }) =>
      isRunning && clusterId === clusters[0].id
        ? sampleLiveState()
        : healthyLiveState(nodes.ofCluster(clusterId).map(({ hostname }) => hostname)),
    'log.hostSources': () => ({ units: ['rke2-agent'], pods: ['kube-system/coredns-1'] }),
    'log.host': async function* ({ ctx, input: { source } }) {
      for (let line = 1; !ctx.signal.aborted; line += 1) {
        yield [`${'name' in source ? source.name : source.kind}: <b>line ${line}</b>`];
        await new Promise((resolve) => setTimeout(resolve, 50));
      }
    },
    'runs.report': ({ input: { runId, format } }) => ({
      fileName: `km7-${runId}.${reportFiles[format].extension}`,
      mediaType: reportFiles[format].mediaType,
      content: Buffer.from(`${format} of ${runId}`).toString('base64'),
    }),
  };
  return {
    handlers,
    sources,
    journal,
    nodes,
    start,
    releasePhase,
    kill: (runId) => stops.get(runId)?.abort(DIED),
  };
}

function refuseEdit(): never {
  throw new MusterError('unsupported', 'A scripted app saves nothing.');
}

async function* noItems(): AsyncGenerator<never> {
  yield* [];
}

/** The sample site cannot be edited, and its hosts do not answer. */
const readOnlySite = {
  'sites.offered': () => null,
  'sites.preview': refuseEdit,
  'sites.import': refuseEdit,
  'sites.secrets': () => [],
  'sites.setSecret': refuseEdit,
  'loginKey.status': () => ({ isAllowed: true, hasKey: false, hosts: [], sudoLogins: [] }),
  'loginKey.install': refuseEdit,
  'loginKey.remove': refuseEdit,
  'hosts.add': refuseEdit,
  'hosts.logins': () => [],
  'hosts.remove': refuseEdit,
  'hosts.scan': noItems,
  'hosts.test': noItems,
  'hosts.confirmKey': refuseEdit,
  'hosts.replaceKey': refuseEdit,
  'hosts.confirmList': refuseEdit,
  'clusters.add': refuseEdit,
  async *'clusters.adopt'({ input: { name } }) {
    yield { clusterId: sampleSite.clusters[0].id, findings: name === 'blocked' ? sampleFindings : [] };
  },
  'clusters.forget': refuseEdit,
  'clusters.edit': refuseEdit,
  'clusters.editTimeouts': refuseEdit,
  'clusters.profile': () => ({ learned: null, edited: {}, revision: 1 }),
  'clusters.editProfile': refuseEdit,
  'clusters.remove': refuseEdit,
  'topology.siteFile': () => {
    throw new MusterError('unsupported', 'A script has no site file.');
  },
  'topology.templates': () => ({ templates: [] }),
  'topology.saveTemplate': () => ({}),
  'topology.deleteTemplate': () => ({}),
} satisfies Partial<Handlers>;

function clustersOf({ hasEndpoints = false }: ScriptedAppOptions) {
  const [first, second] = sampleSite.clusters;
  if (!hasEndpoints) return sampleSite.clusters;
  const mirrors = { 'docker.io': { endpoints: ['https://eng:secret@10.47.7.9/v2'] } };
  const registry = { systemDefault: 'registry.km7.site:5000', mirrors, configs: {} };
  return [{ ...first, apiAddress: 'k8s.km7.site', registry }, second] as const;
}
