import { open, rm } from 'node:fs/promises';
import { resolve } from 'node:path';
import { MusterError } from '../../../shared/model/error.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import { restrictToOwner } from '../../platform/own-directory.ts';
import { clusterNamed } from '../../use-cases/sites.ts';
import type { CommandContext } from '../command-context.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';

/** `muster kubeconfig`: prints or writes (0600) the sealed admin kubeconfig; the one way it leaves the database. */
export async function kubeconfig(
  command: CommandContext,
  args: { readonly cluster: string | null; readonly out: string | null },
): Promise<ExitCode> {
  const { app } = command;
  const cluster = clusterNamed(app.deps, args.cluster);
  await app.deps.vault.requireKey(command.ctx);
  const sealed = app.deps.vault.open({ kind: 'cluster-kubeconfig', id: cluster.id });
  if (sealed === null) {
    throw new MusterError('not-found', `No kubeconfig of cluster ${cluster.name} is kept yet.`, {
      fix: [
        'Muster fetches it at the end of an install.',
        commandStep('To install the cluster', 'up', 'site.yaml'),
      ],
    });
  }
  // Older versions sealed the file as the host had written it, with whatever was in it.
  const text = app.deps.portableKubeconfig(sealed, cluster, null);
  if (args.out === null) {
    command.print('kubeconfig', text);
    return exitCodes.ok;
  }
  const path = resolve(args.out);
  const file = await open(path, 'wx', 0o600).catch((error: unknown) => {
    throw new MusterError('bad-input', `The kubeconfig cannot be written to ${path}.`, {
      fix: 'Name a file that does not exist yet, in a directory that does.',
      cause: error,
    });
  });
  try {
    // Windows ignores the mode.
    if (process.platform === 'win32') restrictToOwner(path);
    await file.writeFile(text);
  } catch (error) {
    await rm(path, { force: true });
    throw error;
  } finally {
    await file.close();
  }
  command.say(`Written to ${path}, readable by you alone.`);
  command.json({ type: 'kubeconfig', path });
  return exitCodes.ok;
}
