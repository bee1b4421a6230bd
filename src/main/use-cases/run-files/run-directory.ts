import { join } from 'node:path';
import { MusterError } from '../../../shared/model/error.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import type { RunId } from '../../../shared/model/ids.ts';
import type { AppDeps } from '../deps.ts';

/**
 * The directory for a run's log, events, report and evidence. It may not exist yet: writers create it with mode 0700.
 * @throws MusterError `database-corrupt` for an id that is not a plain name, so that an untrusted database cannot point outside the
 * directory.
 */
export function runDirectory({ runsDirectory }: Pick<AppDeps, 'runsDirectory'>, runId: RunId): string {
  if (/^[A-Za-z0-9][\w-]*$/.test(runId)) return join(runsDirectory, runId);
  throw new MusterError('database-corrupt', `"${runId}" is not a valid run id.`, {
    fix: [commandStep('To find the damage', 'db verify'), 'Restore a backup of the database.'],
  });
}
