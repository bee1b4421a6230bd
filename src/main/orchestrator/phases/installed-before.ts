import type { StepBefore } from '../../../shared/model/run.ts';
import { dataPathsOf, traitsOf } from '../../../shared/rules/distributions.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { existsCommand, unitsCommand } from '../../ports/commands.ts';
import type { ReadTools, Step, UndoPlan } from '../engine/phase.ts';
import { nodeOf, targetOf } from './steps.ts';

/**
 * Whether a host was a node before this run. A member that was not Ready for a moment is installed once more by a run that adds another
 * one; rolling that run back must never uninstall it.
 */
export async function installedBefore(ctx: CallContext, step: Step, tools: ReadTools): Promise<StepBefore> {
  const { cluster } = tools.desired;
  const runner = await tools.hosts.reader(ctx, targetOf(tools.desired, nodeOf(step)));
  const units = Object.values(traitsOf(cluster.distribution).units).map((unit) => `${unit}.service`);
  const { stdout } = await runner.read(ctx, unitsCommand(units));
  if (/^LoadState=loaded$/m.test(stdout)) return { installed: true };
  const { etcd } = dataPathsOf(cluster.distribution, cluster.dataDir);
  return { installed: (await runner.read(ctx, existsCommand(etcd))).exitCode === 0 };
}

/** Only a node that this run installed is uninstalled. */
export function planNodeUndo({ installed }: StepBefore): UndoPlan {
  if (installed === false) return { action: 'restore' };
  return { action: 'keep', description: 'Installed before this run.' };
}
