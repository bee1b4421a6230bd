import type { CallContext } from '../../platform/call-context.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { SecretVault } from '../../ports/secrets.ts';
import { resolveSudoPassword } from '../ssh/auth.ts';
import { LostBeforeStart } from '../ssh/connection.ts';
import type { ConnectionPool } from '../ssh/pool.ts';
import type { RejectedLogins } from '../ssh/rejected-logins.ts';
import type { Killers } from './group-killer.ts';
import { type Job, type JobResult, runJob } from './run-job.ts';

/** Runs commands on one host, over whichever connection is open. */
export interface Remote {
  readonly target: HostTarget;
  readonly redact: (text: string) => string;
  /**
   * Resolves for any exit code.
   * @throws the errors of `runJob`, and login errors.
   */
  run(ctx: CallContext, job: Job): Promise<JobResult>;
}

export interface RemoteDeps {
  readonly pool: Pick<ConnectionPool, 'get'>;
  readonly vault: SecretVault;
  readonly killers: Killers;
  readonly rejected: RejectedLogins;
}

/** If the connection turns out to be dead before a command starts, it reconnects once. */
export function createRemote({ pool, vault, killers, rejected }: RemoteDeps, target: HostTarget): Remote {
  const attempt = async (ctx: CallContext, job: Job): Promise<JobResult> => {
    const connection = await pool.get(ctx, target);
    const needed = job.root && target.credential.user !== 'root';
    const sudoPassword = needed ? await resolveSudoPassword(ctx, target, vault) : null;
    const run = () => runJob(ctx, { connection, sudoPassword, killer: killers(connection) }, job);
    return needed ? rejected.attempt(ctx, target, 'sudo', run) : run();
  };
  return {
    target,
    redact: (text) => vault.redact(text),
    run: async (ctx, job) => {
      try {
        return await attempt(ctx, job);
      } catch (error) {
        if (!(error instanceof LostBeforeStart)) throw error;
        return attempt(ctx, job);
      }
    },
  };
}
