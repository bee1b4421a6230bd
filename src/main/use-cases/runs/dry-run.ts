import type { DryRunLine } from '../../../shared/model/dry-run.ts';
import type { HostFacts } from '../../../shared/model/facts.ts';
import type { Finding } from '../../../shared/model/finding.ts';
import { type NodeId, runIdSchema } from '../../../shared/model/ids.ts';
import type { Plan } from '../../../shared/model/plan.ts';
import { type DryRunOutcome, executeDryRun } from '../../orchestrator/engine/dry-run.ts';
import type { PreviewTools } from '../../orchestrator/engine/phase.ts';
import { createLiveCluster } from '../../orchestrator/waits/live-cluster.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { isoNow } from '../../platform/clock.ts';
import { newId } from '../../platform/ids.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { DesiredReading } from '../clusters/desired.ts';
import type { AppDeps } from '../deps.ts';
import { PARALLEL_HOSTS, POLL_MS, requireNode, settingsComparer } from './run-tools.ts';
import { planRun, requireSecrets, type StartRequest } from './runs.ts';

export interface DryRunResult extends DryRunOutcome {
  readonly plan: Plan;
  /** Includes the preflight findings if the dry run got that far. */
  readonly findings: readonly Finding[];
}

/**
 * Plans an operation and reports what a run would do, with real connections and playbooks in check mode. It changes no host and no
 * saved node, and creates no run, lock or report. A host without Ansible gets a temporary copy in /run.
 * @throws MusterError `ansible-missing`, and the errors of {@link planRun}.
 */
export async function dryRun(
  ctx: CallContext,
  deps: AppDeps,
  request: StartRequest,
  onLine: (line: DryRunLine) => void,
): Promise<DryRunResult> {
  await deps.playbooks.check();
  const reading = await planRun(ctx, deps, request);
  await requireSecrets(ctx, deps, request.operation);
  const { plan, operation } = reading;
  const { tools, findings } = previewTools(deps, reading);
  const checked = new Map<NodeId, HostTarget>();
  const checkPlaybook: PreviewTools['checkPlaybook'] = (checking, playbook, onTask) => {
    for (const { node, target } of playbook.hosts) checked.set(node.id, target);
    return tools.checkPlaybook(checking, playbook, onTask);
  };
  try {
    const outcome = await executeDryRun(ctx, plan, operation, {
      tools: { ...tools, checkPlaybook },
      pollMs: POLL_MS,
      parallel: PARALLEL_HOSTS,
      onLine,
    });
    return { ...outcome, plan, findings: findings() };
  } finally {
    await deps.playbooks.cleanUp(ctx, [...checked.values()], { fromDisk: false });
  }
}

/** Read-only tools for a dry run, and its findings so far. Collected facts stay in memory. */
export function previewTools(
  deps: AppDeps,
  reading: DesiredReading,
): { readonly tools: PreviewTools; readonly findings: () => readonly Finding[] } {
  const { hosts, bundles, clusterAccess, vault, clock, playbooks } = deps;
  const { desired, bundleFindings } = reading;
  const facts = new Map<NodeId, HostFacts>();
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
      facts: (ctx, target, dataDirectory) => hosts.facts(ctx, target, dataDirectory),
      tunnel: (ctx, target, port) => hosts.tunnel(ctx, target, port),
    },
    bundles: {
      verify: (ctx, directory, use) => bundles.verify(ctx, directory, use),
      filesFor: (bundle, cluster, architecture) => bundles.filesFor(bundle, cluster, architecture),
      findGaps: (ctx, node, files) => bundles.findGaps(ctx, node, files),
      stagingDirectory: bundles.stagingDirectory,
    },
    vault: { open: (name) => vault.open(name), has: (name) => vault.has(name) },
    clusterAccess,
    liveCluster: createLiveCluster({ desired, clusterAccess, nodeById }),
    nodeById,
    saveFacts: (id, collected) => void facts.set(id, collected),
    reportFindings: (found) => {
      findings = found;
    },
    reportExists: () => false,
    // A dry run changes nothing, so it needs no lock.
    lock: { verify: () => Promise.resolve(null) },
    locks: { findConflict: (ctx, cluster, servers) => deps.locks.findConflict(ctx, cluster, servers) },
    compareSettings: settingsComparer(deps, desired),
    portableKubeconfig: deps.portableKubeconfig,
    checkPlaybook: (ctx, request, onTask) => playbooks.run(ctx, { ...request, check: true }, onTask),
  };
  return { tools, findings: () => findings };
}
