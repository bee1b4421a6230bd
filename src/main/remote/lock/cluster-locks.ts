import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { hostname, userInfo } from 'node:os';
import { MusterError } from '../../../shared/model/error.ts';
import { ownIdentity } from '../../platform/process-identity.ts';
import type { ClusterLocks } from '../../ports/cluster-lock.ts';
import type { HostWriter } from '../../ports/hosts.ts';
import { LEASE_DIRECTORY, LEASE_SCRIPT, leaseBusyExit, parseLeaseResponse } from './lease-script.ts';
import {
  isLeftover,
  type LeaseIdentity,
  type LeaseTiming,
  lockedError,
  MajorityLock,
  type RunLeaseScript,
} from './majority-lock.ts';

export interface ClusterLocksOptions {
  readonly hosts: Pick<HostWriter, 'writer'>;
  /** Defaults to this user, laptop and process. */
  readonly identity?: LeaseIdentity;
  readonly timing?: LeaseTiming;
  /** The directory on the servers. Defaults to {@link LEASE_DIRECTORY}. */
  readonly directory?: string;
}

/** The network can be down for 90 seconds before the run stops. */
const defaultTiming: LeaseTiming = { renewMs: 20_000, validForSeconds: 120, retryMs: 1000 };

export function createClusterLocks(options: ClusterLocksOptions): ClusterLocks {
  const { hosts, timing = defaultTiming, directory = LEASE_DIRECTORY } = options;
  const runScript: RunLeaseScript = async (ctx, server, args) => {
    const writer = await hosts.writer(ctx, server);
    const { exitCode, stdout } = await writer.exec(ctx, {
      argv: ['sh', '-c', LEASE_SCRIPT, 'sh', directory, ...args],
      sudo: true,
      allowExit: [leaseBusyExit],
    });
    if (exitCode === 0) return parseLeaseResponse(stdout);
    throw new MusterError(
      'remote-command',
      `The lock on ${server.name} is busy: another process keeps changing it.`,
      {
        fix: `Find the process that has ${directory} open on that host, then try again.`,
        retryable: true,
      },
    );
  };
  const identity = async () => options.identity ?? (await currentIdentity());
  const ownLeaseIds = new Set<string>();
  const read: ClusterLocks['read'] = async (ctx, server) => {
    const response = await runScript(ctx, server, ['look', '']);
    return response.kind === 'held' ? response.found : null;
  };
  return {
    forRun: (owner) => new MajorityLock({ runScript, owner, identity, timing, ownLeaseIds }),
    read,
    findConflict: async (ctx, clusterName, servers) => {
      const results = await Promise.allSettled(servers.map((server) => read(ctx, server)));
      ctx.signal.throwIfAborted();
      for (const each of results) {
        const found = each.status === 'fulfilled' ? each.value : null;
        if (found?.stale === false && !(await isLeftover({ identity, ownLeaseIds }, found)))
          return lockedError(clusterName, found);
      }
      return null;
    },
    break: async (ctx, server, { id }) => (await runScript(ctx, server, ['break', id])).kind === 'broken',
  };
}

async function currentIdentity(): Promise<LeaseIdentity> {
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
