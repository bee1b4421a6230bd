import { existsSync, renameSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { MusterError } from '../../shared/model/error.ts';
import { type CallContext, throwIfStopped } from '../platform/call-context.ts';
import { newId } from '../platform/ids.ts';
import type { MusterDatabase } from './database.ts';
import { createPrivateFile } from './private-files.ts';
import { storeError } from './store-error.ts';

/**
 * Copies the database, even while it is in use, to a new file that only this user can read. Leaves nothing behind if it fails or is
 * cancelled. The key file is not part of the backup, so the secrets stay encrypted.
 * @throws MusterError `bad-input` if the target exists or its directory does not; `disk-full`.
 */
export async function backupDatabase(ctx: CallContext, db: MusterDatabase, target: string): Promise<void> {
  checkTarget(target);
  // The name is random because another user could create a predictable file in a shared directory.
  const partial = `${target}.${newId('partial')}`;
  try {
    createPrivateFile(partial);
    await db.sqlite.backup(partial, {
      progress: ({ totalPages, remainingPages }) => {
        throwIfStopped(ctx);
        ctx.progress({ text: `Copying ${db.path}`, done: totalPages - remainingPages, total: totalPages });
        return PAGES_PER_TURN;
      },
    });
    renameSync(partial, target);
  } catch (error) {
    rmSync(partial, { force: true });
    throw storeError(error, 'backup', target);
  }
}

/** Pages to copy before yielding to the event loop: 1 MiB, which takes a few milliseconds. */
const PAGES_PER_TURN = 256;

function checkTarget(target: string): void {
  if (existsSync(target)) {
    throw new MusterError('bad-input', `${target} already exists. A backup never overwrites a file.`, {
      fix: 'Choose another file name.',
    });
  }
  if (!existsSync(dirname(target))) {
    throw new MusterError(
      'bad-input',
      `Cannot save the backup: the directory ${dirname(target)} does not exist.`,
      {
        fix: 'Create the directory, or choose another one.',
      },
    );
  }
}
