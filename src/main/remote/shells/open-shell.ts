import type { ClientChannel } from 'ssh2';
import { MusterError } from '../../../shared/model/error.ts';
import type { CallContext } from '../../platform/call-context.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { RemoteShell, ShellEnd, ShellSize } from '../../ports/hosts.ts';
import { isRequestRefusal, LostBeforeStart, type SshConnection } from '../ssh/connection.ts';
import { describeTarget } from '../ssh/errors.ts';
import type { ConnectionPool } from '../ssh/pool.ts';

export interface ShellRequest {
  readonly target: HostTarget;
  readonly size: ShellSize;
}

/**
 * Opens a login shell on a new PTY. If the connection turns out to be dead, it reconnects once.
 * @throws MusterError `host-unreachable` if the host refuses the shell, and login errors.
 */
export async function openShell(
  ctx: CallContext,
  pool: ConnectionPool,
  { target, size }: ShellRequest,
): Promise<RemoteShell> {
  const attempt = async () => {
    const connection = await pool.get(ctx, target);
    return wrapShell(connection, await connection.shell(ctx, size));
  };
  try {
    return await attempt();
  } catch (error) {
    if (error instanceof LostBeforeStart) return attempt();
    if (!isRequestRefusal(error)) throw error;
    throw new MusterError(
      'host-unreachable',
      `sshd on ${describeTarget(target)} refused to open a terminal.`,
      {
        host: target.name,
        fix: `Check PermitTTY and ForceCommand in the host's sshd_config, and the login shell of ${target.credential.user}.`,
        detail: error.message,
        cause: error,
      },
    );
  }
}

function wrapShell(connection: SshConnection, channel: ClientChannel): RemoteShell {
  let code: number | null = null;
  let signal: string | null = null;
  let exited = false;
  channel.on('exit', (exitCode: number | null, exitSignal?: string) => {
    exited = true;
    code = exitCode;
    signal = exitSignal ?? null;
  });
  channel.on('error', () => undefined);
  // Pause until there is a listener, so that the first output is not lost.
  channel.pause();
  const ended = new Promise<ShellEnd>((resolve) => {
    // The shell must also end when its output is no longer being read.
    channel.once('close', () => {
      const lost = !exited && connection.isLost;
      resolve(
        lost
          ? { kind: 'lost', error: connection.lostError('a terminal was open') }
          : { kind: 'exited', code, signal },
      );
    });
  });
  void connection.closed.then(() => channel.destroy());
  return {
    onOutput: (listener) => {
      channel.on('data', listener);
      channel.stderr.on('data', listener);
      channel.resume();
    },
    pause: () => {
      channel.pause();
    },
    resume: () => {
      channel.resume();
    },
    write: (data) =>
      new Promise((resolve) => {
        if (!channel.writable) return resolve();
        channel.once('close', resolve);
        channel.write(data, () => {
          channel.off('close', resolve);
          resolve();
        });
      }),
    resize: ({ columns, rows }) => {
      if (channel.writable) channel.setWindow(rows, columns, 0, 0);
    },
    close: () => {
      channel.close();
      // A paused channel does not notice that it was closed.
      channel.resume();
    },
    ended,
  };
}
