import { createCipheriv, randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { mkdir, open, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { MusterError } from '../../../shared/model/error.ts';
import type { RunId } from '../../../shared/model/ids.ts';
import type { Run } from '../../../shared/model/run.ts';
import type { Snapshot } from '../../orchestrator/engine/phase.ts';
import type { AppDeps } from '../deps.ts';
import { runDirectory } from './run-directory.ts';

const FORMAT_VERSION = 1;

/** @param rollbackAt when a rollback of the run started (ISO 8601). Its snapshot must not replace an earlier one. */
export function snapshotPath(
  deps: Pick<AppDeps, 'runsDirectory'>,
  runId: RunId,
  rollbackAt?: string,
): string {
  const suffix = rollbackAt === undefined ? '' : `-rollback-${rollbackAt.replace(/[^\dTZ]/g, '')}`;
  return join(runDirectory(deps, runId), `etcd-snapshot${suffix}.sealed`);
}

/**
 * Saves a snapshot with AES-256-GCM. Layout: 1 byte format, 12 bytes nonce, ciphertext, 16 bytes tag. The plain text is a line of JSON
 * with the name and the server token, then the snapshot. Its key is in the vault, so changing the passphrase does not affect the file.
 * @throws MusterError `disk-full` if the file cannot be written; the errors of `read`. No file is left then.
 */
export async function saveSnapshotFile(
  deps: Pick<AppDeps, 'runsDirectory' | 'vault'>,
  run: Pick<Run, 'id' | 'clusterId'>,
  { read, ...header }: Snapshot,
  rollbackAt?: string,
): Promise<void> {
  const name = { kind: 'cluster-snapshot-key', id: run.clusterId } as const;
  const key = deps.vault.open(name) ?? randomBytes(32).toString('hex');
  if (!deps.vault.has(name)) deps.vault.seal(name, key);
  const nonce = randomBytes(12);
  const cipher = createCipheriv('aes-256-gcm', Buffer.from(key, 'hex'), nonce);
  const path = snapshotPath(deps, run.id, rollbackAt);
  const part = `${path}.part`;
  try {
    await mkdir(dirname(path), { recursive: true, mode: 0o700 });
    const file = await open(part, 'w', 0o600);
    try {
      const write = (...chunks: readonly Uint8Array[]) => writeFileSync(file.fd, Buffer.concat(chunks));
      write(Buffer.of(FORMAT_VERSION), nonce, cipher.update(`${JSON.stringify(header)}\n`));
      await read((chunk) => write(cipher.update(chunk)));
      write(cipher.final(), cipher.getAuthTag());
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(part, path);
  } catch (error) {
    // Deleting fails too if the directory is unusable, and must not hide the cause.
    await rm(part, { force: true }).catch(() => undefined);
    if (error instanceof MusterError || !(error instanceof Error && 'code' in error)) throw error;
    throw new MusterError(
      'disk-full',
      `Cannot save the snapshot in ${dirname(path)}: ${String(error.code)}.`,
      {
        fix: 'Free space on this laptop and check that the directory is writable, then try again.',
        cause: error,
      },
    );
  }
}
