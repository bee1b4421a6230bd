import type { CallContext } from '../../platform/call-context.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { GitService, GitSession } from '../../ports/hosts.ts';
import { LostBeforeStart } from '../ssh/connection.ts';
import { abortError } from '../ssh/errors.ts';
import type { ConnectionPool } from '../ssh/pool.ts';
import { quoteLine } from './command-line.ts';

const MAX_STDERR_LENGTH = 4096;
const DOING = 'waiting for Git';

/** Starts a Git service exactly as `git` does, without Muster's wrapper: git-shell, Gitea and GitLab accept nothing else. */
export async function openGit(
  ctx: CallContext,
  pool: ConnectionPool,
  {
    target,
    service,
    path,
  }: { readonly target: HostTarget; readonly service: GitService; readonly path: string },
): Promise<GitSession> {
  const start = async () => {
    const connection = await pool.get(ctx, target);
    return { connection, ...(await connection.session(ctx, `${service} ${quoteLine([path])}`)) };
  };
  const { connection, channel } = await start().catch((error: unknown) => {
    if (error instanceof LostBeforeStart) return start();
    throw error;
  });
  let stderr = '';
  channel.stderr.on('data', (chunk: Buffer) => {
    stderr = `${stderr}${chunk.toString()}`.slice(0, MAX_STDERR_LENGTH);
  });
  const chunks: AsyncIterator<Buffer> = channel.iterator({ destroyOnReturn: false });
  const closed = new Promise<void>((resolve) => channel.once('close', resolve));
  const next = async () => {
    const { done, value } = await chunks.next();
    if (done !== true) return value;
    // The error message can arrive after the end of the output.
    await closed;
    if (connection.isLost) throw connection.lostError(DOING);
    return null;
  };
  return {
    read: () =>
      new Promise((resolve, reject) => {
        const abort = () => reject(abortError(ctx.signal, target, DOING));
        if (ctx.signal.aborted) return abort();
        ctx.signal.addEventListener('abort', abort, { once: true });
        void next()
          .then(resolve, reject)
          .finally(() => ctx.signal.removeEventListener('abort', abort));
      }),
    send: (request) => void (channel.writable && channel.end(request)),
    stderr: () => stderr,
    close: () => {
      // ssh2 frees the session only after its output has been read.
      void chunks.return?.().finally(() => channel.resume());
      channel.close();
    },
  };
}
