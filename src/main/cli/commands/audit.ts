import { oneLine } from '../../../shared/rules/plain-text.ts';
import type { AuditFilter } from '../../ports/stores.ts';
import type { CommandContext } from '../command-context.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import { table } from '../output/table.ts';

export interface AuditArguments {
  readonly filter: AuditFilter;
  readonly limit: number;
}

/** `muster audit`: who did what, when, and with which result; newest first. */
export async function audit(command: CommandContext, { filter, limit }: AuditArguments): Promise<ExitCode> {
  const entries = command.app.deps.stores.audit.list(limit, filter);
  for (const { what: action, ...entry } of entries) command.json({ type: 'audit', action, ...entry });
  if (entries.length === 0) command.say('No results.');
  const rows = entries.map(({ at, who, what, subject, result, detail }) =>
    [at, who, what, subject, result, detail].map(oneLine),
  );
  command.say(...table(['time', 'user', 'action', 'target', 'result', 'detail'], rows));
  if (entries.length === limit) command.say(`These are the newest ${limit}. For more, use --limit.`);
  return exitCodes.ok;
}
