import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { CallContext } from '../../src/main/platform/call-context.ts';
import { createLab, type Lab, removeLab } from '../../test/lab/lab.ts';

/** The benchmark has its own lab, so that other labs are not touched. */
const LAB = 'bench';

/** Boots fresh hosts, works with them, and removes them however the work ends. */
export async function withHosts<T>(
  ctx: CallContext,
  shape: { readonly servers: number; readonly agents: number },
  work: (lab: Lab) => Promise<T>,
): Promise<T> {
  // A killed benchmark may have left used hosts behind.
  await removeLab(LAB);
  try {
    ctx.progress({ text: `booting ${shape.servers} servers and ${shape.agents} agents` });
    return await work(
      await createLab({ ...shape, name: LAB, context: { ...ctx, progress: () => undefined } }),
    );
  } finally {
    // Without the context of the work, which may have been stopped.
    await removeLab(LAB);
  }
}

export async function resetHosts(ctx: CallContext, lab: Lab): Promise<void> {
  ctx.progress({ text: 'resetting the hosts' });
  for (const { name } of lab.hosts) await lab.reset(name);
}

/** Writes the hosts' keys for OpenSSH's client. @returns the file's path. */
export async function knownHosts(lab: Lab, directory: string): Promise<string> {
  const path = join(directory, 'known_hosts');
  const lines = lab.hosts.flatMap(({ address, hostKeys }) =>
    hostKeys.map(({ publicKey }) => `${address} ${publicKey}\n`),
  );
  await writeFile(path, lines.join(''));
  return path;
}
