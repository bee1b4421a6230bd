import { MusterError } from '../../../shared/model/error.ts';
import { playbookUnit, stuckPlaybookFix } from '../../../shared/rules/hosts/playbooks.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { existsCommand, unitActivityCommand } from '../../ports/commands.ts';
import type { ReadRunner } from '../../ports/hosts.ts';
import type { CheckResult } from '../engine/phase.ts';
import { parseProperties } from './distribution-running.ts';

/** A playbook outlives the run that started it. Until it has finished, anything observed on its host may be out of date a moment later. */
export async function playbookFinished(ctx: CallContext, runner: ReadRunner): Promise<CheckResult> {
  const unit = await readUnit(ctx, runner);
  if (unit === null || ['inactive', 'failed'].includes(unit.get('ActiveState') ?? ''))
    return { state: 'met', evidence: 'no playbook is running' };
  const { name } = runner.target;
  return {
    state: 'pending',
    waitingFor: `a playbook on ${name} to finish`,
    reason: unit.has('ActiveState')
      ? `${unit.get('Description')} is still running`
      : 'systemd does not respond',
    fix: stuckPlaybookFix(name),
  };
}

/** Null if Muster cannot run playbooks on the host at all, which preflight reports. sudo comes second: each wrong password may count towards a lockout. */
async function readUnit(ctx: CallContext, runner: ReadRunner): Promise<ReadonlyMap<string, string> | null> {
  const read = async (sudo: boolean) =>
    parseProperties((await runner.read(ctx, unitActivityCommand(playbookUnit, { sudo }))).stdout);
  const unit = await read(false);
  if (unit.has('ActiveState')) return unit;
  try {
    const hasSystemd = (await runner.read(ctx, existsCommand('/run/systemd/system'))).exitCode === 0;
    return hasSystemd ? await read(true) : null;
  } catch (error) {
    if (error instanceof MusterError && error.code === 'sudo') return null;
    throw error;
  }
}
