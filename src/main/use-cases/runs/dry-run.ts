import type { DryRunLine } from '../../../shared/model/dry-run.ts';
import type { Finding } from '../../../shared/model/finding.ts';
import type { NodeId } from '../../../shared/model/ids.ts';
import type { Plan } from '../../../shared/model/plan.ts';
import { type DryRunOutcome, executeDryRun } from '../../orchestrator/engine/dry-run.ts';
import type { PreviewTools } from '../../orchestrator/engine/phase.ts';
import { blockedError } from '../../orchestrator/phases/preflight.ts';
import type { CallContext } from '../../platform/call-context.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { AppDeps } from '../deps.ts';
import { PARALLEL_HOSTS, POLL_MS, previewTools } from './run-tools.ts';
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
  await requireSecrets(ctx, deps, request.operation);
  const reading = await planRun(ctx, deps, request);
  const { plan, operation, blockers } = reading;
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
    const error = outcome.error ?? (blockers.length > 0 ? blockedError(blockers) : null);
    return { ...outcome, error, plan, findings: [...findings(), ...blockers] };
  } finally {
    await deps.playbooks.cleanUp(ctx, [...checked.values()], { fromDisk: false });
  }
}
