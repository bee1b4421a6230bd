import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { hostname, userInfo } from 'node:os';
import { MusterError } from '../../../shared/model/error.ts';
import { ownIdentity } from '../../platform/process-identity.ts';
import type { ClusterLocks } from '../../ports/cluster-lock.ts';
import type { HostWriter } from '../../ports/hosts.ts';
import {
  type AskLease,
  isLeftover,
  type LeaseTaker,
  type LeaseTiming,
  lockedError,
  MajorityLock,
} from './cluster-lock.ts';
import { parseLeaseAnswer } from './lease-answer.ts';
import { LEASE_DIRECTORY, LEASE_SCRIPT, leaseBusyExit } from './lease-script.ts';

export interface ClusterLocksOptions {
  readonly hosts: Pick<HostWriter, 'writer'>;
  /** This user, laptop and process where absent. */
  readonly taker?: LeaseTaker;
  readonly timing?: LeaseTiming;
  /** On the server; {@link LEASE_DIRECTORY} where absent. */
  readonly directory?: string;
}

/** A cable may be out for a minute and a half before the run stops. */
const usual: LeaseTiming = { renewMs: 20_000, validForSeconds: 120, retryMs: 1000 };

/** Locks over SSH. */
export function createClusterLocks(options: ClusterLocksOptions): ClusterLocks {
  const { hosts, timing = usual, directory = LEASE_DIRECTORY } = options;
  const ask: AskLease = async (ctx, server, words) => {
    const writer = await hosts.writer(ctx, server);
    const { exitCode, stdout } = await writer.exec(ctx, {
      argv: ['sh', '-c', LEASE_SCRIPT, 'sh', directory, ...words],
      sudo: true,
      allowExit: [leaseBusyExit],
    });
    if (exitCode === 0) return parseLeaseAnswer(stdout);
    throw new MusterError(
      'remote-command',
      `The lock on ${server.name} is busy: another process keeps changing it.`,
      {
        fix: `Find the process that has ${directory} open on that host, then start again.`,
        retryable: true,
      },
    );
  };
  const taker = async () => options.taker ?? (await thisTaker());
  const held = new Set<string>();
  const look: ClusterLocks['look'] = async (ctx, server) => {
    const answer = await ask(ctx, server, ['look', '']);
    return answer.is === 'held' ? answer.found : null;
  };
  return {
    forRun: (owner) => new MajorityLock({ ask, owner, taker, timing, held }),
    look,
    findConflict: async (ctx, clusterName, servers) => {
      const looks = await Promise.allSettled(servers.map((server) => look(ctx, server)));
      ctx.signal.throwIfAborted();
      for (const each of looks) {
        const found = each.status === 'fulfilled' ? each.value : null;
        if (found?.stale === false && !(await isLeftover({ taker, held }, found)))
          return lockedError(clusterName, found);
      }
      return null;
    },
    break: async (ctx, server, { id }) => (await ask(ctx, server, ['break', id])).is === 'broken',
  };
}

async function thisTaker(): Promise<LeaseTaker> {
  const machine = await readFile('/etc/machine-id', 'utf8').catch(() => '');
  // The id itself is confidential (machine-id(5)).
  const id =
    machine.trim() === '' ? '' : createHash('sha256').update(`muster/${machine.trim()}`).digest('hex');
  return {
    person: userInfo().username,
    laptop: { name: hostname(), id: id.slice(0, 16) },
    process: await ownIdentity(),
  };
}
