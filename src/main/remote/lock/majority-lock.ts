import { MusterError } from '../../../shared/model/error.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import type { FoundLease, LeaseOwner } from '../../../shared/model/lease.ts';
import { isUnreachable } from '../../../shared/rules/hosts/unreachable.ts';
import {
  describeLockOwner,
  formatAge,
  isOwnAbandonedLease,
  locksCluster,
} from '../../../shared/rules/runs/lock.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import { newId } from '../../platform/ids.ts';
import { startOfProcess } from '../../platform/process-identity.ts';
import type { ClusterLock, LockOwner, LockRequest } from '../../ports/cluster-lock.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import { messageOf } from '../ssh/errors.ts';
import type { LeaseResponse } from './lease-script.ts';

export interface LeaseTiming {
  readonly renewMs: number;
  readonly validForSeconds: number;
  /** Roughly how long to wait before retrying when another laptop has just started to lock the cluster. */
  readonly retryMs: number;
}

/** This user, laptop and process. */
export type LeaseIdentity = Omit<LeaseOwner, 'runId' | 'operation'>;

export type RunLeaseScript = (
  ctx: CallContext,
  server: HostTarget,
  args: readonly string[],
) => Promise<LeaseResponse>;

export interface LockDeps {
  readonly runScript: RunLeaseScript;
  readonly owner: LockOwner;
  /** Called only when needed. */
  readonly identity: () => Promise<LeaseIdentity>;
  readonly timing: LeaseTiming;
  /** Ids of the leases that belong to runs of this process. */
  readonly ownLeaseIds: Set<string>;
}

/** Retrying can help, because another laptop that gets no majority releases its servers. */
const MAX_ATTEMPTS = 3;
/** The time limit for a renewal or a release. */
const RESPONSE_LIMIT_MS = 10_000;

interface LockedServer {
  readonly server: HostTarget;
  /** When the lease was taken, in the server's time. */
  readonly since: string;
  /** When the last successful renewal was sent, on the laptop's clock. */
  renewedAtMs: number;
  isRenewalFailing: boolean;
}

/** The lock of one run. Nothing is locked before `acquire`. */
export class MajorityLock implements ClusterLock {
  readonly #deps: LockDeps;
  readonly #id = newId('lease');
  readonly #lost = new AbortController();
  readonly #stop = new AbortController();
  /** Every server that was asked for a lease. It may have granted one even if no response arrived. */
  readonly #contacted = new Set<HostTarget>();
  readonly #locked = new Map<string, LockedServer>();
  #renewing: Promise<void> | null = null;
  #request: LockRequest | null = null;

  constructor(deps: LockDeps) {
    this.#deps = deps;
  }

  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  async acquire(ctx: CallContext, request: LockRequest): Promise<void> {
    this.#request = request;
    this.#deps.ownLeaseIds.add(this.#id);
    try {
      const owner = await this.#owner();
      for (let attempt = 1; !(await this.#tryServers(ctx, request, { owner, attempt })); attempt += 1) {
        await ctx.clock.sleep(this.#deps.timing.retryMs * (0.5 + Math.random()), ctx.signal);
      }
      this.#renewing = this.#renew(ctx, request, owner);
    } catch (error) {
      await this.release(ctx);
      throw error;
    }
  }

  /** @returns false if a retry may help. Nothing is locked in that case. */
  async #tryServers(
    ctx: CallContext,
    request: LockRequest,
    { owner, attempt }: { readonly owner: string; readonly attempt: number },
  ): Promise<boolean> {
    try {
      await this.#lockServers(ctx, request, owner);
      return true;
    } catch (error) {
      const isContested = error instanceof MusterError && error.code === 'cluster-locked' && error.retryable;
      if (!isContested || attempt === MAX_ATTEMPTS) throw error;
      await this.#unlockServers(ctx);
      return false;
    }
  }

  /**
   * Every laptop locks in the same order and stops at the first server that an active run has locked. If two laptops start at the
   * same time, one of them succeeds.
   */
  async #lockServers(ctx: CallContext, request: LockRequest, owner: string): Promise<void> {
    const stale = new Map<HostTarget, FoundLease>();
    const unreachable: MusterError[] = [];
    for (const server of request.targets.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
      try {
        const found = await this.#lockServer(ctx, server, { owner, replaces: '' });
        if (found?.stale === false) throw lockedError(this.#deps.owner.clusterName, found);
        if (found !== null) stale.set(server, found);
      } catch (error) {
        ctx.signal.throwIfAborted();
        if (!isUnreachable(error)) throw error;
        ctx.log.warn(`Cannot lock ${server.name}: ${error.message}`);
        unreachable.push(error);
      }
    }
    if (!this.#hasMajority(request))
      throw noMajorityError(this.#deps.owner, request, { stale: [...stale.values()], unreachable });
    // Their owners have no majority, so no run depends on them.
    for (const [server, { id }] of stale) await this.#lockServer(ctx, server, { owner, replaces: id });
  }

  /** @returns the conflicting lease, or null once the server is locked. */
  async #lockServer(
    ctx: CallContext,
    server: HostTarget,
    { owner, replaces }: { readonly owner: string; readonly replaces: string },
  ): Promise<FoundLease | null> {
    const take = (other: string) => {
      const args = ['take', this.#id, other, owner, String(this.#deps.timing.validForSeconds)];
      return this.#deps.runScript(ctx, server, args);
    };
    this.#contacted.add(server);
    const renewedAtMs = ctx.clock.now();
    let response = await take(replaces);
    if (response.kind === 'held' && (await isLeftover(this.#deps, response.found))) {
      ctx.log.warn(
        `${server.name} was locked by ${describeLockOwner(response.found)}. That process ran on this laptop and has exited. Taking over the lock.`,
      );
      response = await take(response.found.id);
    }
    if (response.kind === 'held') return response.found;
    if (response.kind !== 'taken') throw notTakenError(server, response.kind);
    this.#locked.set(server.name, {
      server,
      since: response.lease?.since ?? '',
      renewedAtMs,
      isRenewalFailing: false,
    });
    return null;
  }

  async verify(ctx: CallContext): Promise<string | null> {
    const request = this.#request;
    if (request === null) return null;
    const results = await Promise.all(
      [...this.#locked.values()].map(async ({ server }) => {
        try {
          const response = await this.#runWithDeadline(ctx, server, ['look', '']);
          return response.kind === 'held' && response.found.id === this.#id ? [server.name] : [];
        } catch (error) {
          ctx.signal.throwIfAborted();
          if (isUnreachable(error)) return [];
          throw error;
        }
      }),
    );
    const names = results.flat().toSorted();
    return names.length > 0 && locksCluster(request, names) ? `locked on ${names.join(', ')}` : null;
  }

  async release(ctx: CallContext): Promise<void> {
    this.#stop.abort(new Error('the run has ended'));
    await this.#renewing;
    await this.#unlockServers(ctx);
    this.#deps.ownLeaseIds.delete(this.#id);
  }

  async #unlockServers(ctx: CallContext): Promise<void> {
    const contacted = [...this.#contacted];
    this.#contacted.clear();
    await Promise.all(
      contacted.map(async (server) => {
        try {
          await this.#runWithDeadline(withoutAbort(ctx), server, ['give', this.#id]);
        } catch (error) {
          if (!this.#locked.has(server.name)) return;
          ctx.log.warn(
            `Cannot unlock ${server.name}: ${messageOf(error)} Its lock becomes stale after ${this.#deps.timing.validForSeconds} s.`,
          );
        }
      }),
    );
    this.#locked.clear();
  }

  async #owner(): Promise<string> {
    const { runId, operation } = this.#deps.owner;
    return JSON.stringify({ ...(await this.#deps.identity()), runId, operation });
  }

  #hasMajority(request: LockRequest): boolean {
    return locksCluster(request, [...this.#locked.keys()]);
  }

  /** Whether a majority of the leases stay valid until after the next renewal. Others may remove stale leases. */
  #isCurrent(request: LockRequest, nowMs: number): boolean {
    const { validForSeconds, renewMs } = this.#deps.timing;
    const maxAgeMs = validForSeconds * 1000 - renewMs - RESPONSE_LIMIT_MS;
    const current = [...this.#locked.values()].filter(({ renewedAtMs }) => nowMs - renewedAtMs < maxAgeMs);
    return locksCluster(
      request,
      current.map(({ server }) => server.name),
    );
  }

  /**
   * Renews until the run ends or the majority is lost. An unreachable server is retried, and counts as long as its lease is valid.
   * A server that was reset or locked by another run no longer counts.
   */
  async #renew(ctx: CallContext, request: LockRequest, owner: string): Promise<void> {
    const renewing = { ...withoutAbort(ctx), signal: this.#stop.signal };
    for (;;) {
      try {
        await ctx.clock.sleep(this.#deps.timing.renewMs, this.#stop.signal);
      } catch {
        return;
      }
      const responses = await Promise.all(
        [...this.#locked.values()].map((locked) => this.#renewOn(renewing, locked, owner)),
      );
      if (this.#stop.signal.aborted) return;
      const losses = responses.filter((response) => response !== null);
      if (losses.length > 0 && !this.#hasMajority(request)) {
        this.#lost.abort(lockLostError(this.#deps.owner, losses));
        return;
      }
      if (!this.#isCurrent(request, ctx.clock.now())) {
        const unreachable = [...this.#locked.values()].filter(({ isRenewalFailing }) => isRenewalFailing);
        this.#lost.abort(
          renewalError(
            this.#deps.owner,
            unreachable.map(({ server }) => server.name),
          ),
        );
        return;
      }
    }
  }

  /** @returns the server's response if the lease is gone, otherwise null. */
  async #renewOn(ctx: CallContext, locked: LockedServer, owner: string): Promise<LeaseResponse | null> {
    const { server, since } = locked;
    const args = ['renew', this.#id, owner, String(this.#deps.timing.validForSeconds), since];
    const sentAtMs = ctx.clock.now();
    try {
      const response = await this.#runWithDeadline(ctx, server, args);
      if (response.kind !== 'renewed') {
        ctx.log.warn(`${server.name} is no longer locked by this run.`);
        this.#locked.delete(server.name);
        return response;
      }
      if (locked.isRenewalFailing) ctx.log.info(`The lock on ${server.name} is being renewed again.`);
      locked.isRenewalFailing = false;
      locked.renewedAtMs = sentAtMs;
    } catch (error) {
      if (this.#stop.signal.aborted) return null;
      if (!locked.isRenewalFailing)
        ctx.log.warn(`Cannot renew the lock on ${server.name}: ${messageOf(error)} Retrying.`);
      locked.isRenewalFailing = true;
    }
    return null;
  }

  #runWithDeadline(ctx: CallContext, server: HostTarget, args: readonly string[]): Promise<LeaseResponse> {
    const limit = { ms: RESPONSE_LIMIT_MS, what: `The lock on ${server.name}` };
    return withDeadline(ctx, limit, (limited) => this.#deps.runScript(limited, server, args));
  }
}

/** Whether a dead process on this laptop left the lease behind. */
export async function isLeftover(
  { identity, ownLeaseIds }: Pick<LockDeps, 'identity' | 'ownLeaseIds'>,
  found: FoundLease,
): Promise<boolean> {
  const { lease } = found;
  if (lease === null) return false;
  const { laptop, process } = await identity();
  const startOfHolder = (await startOfProcess(lease.owner.process.pid)) ?? '';
  return isOwnAbandonedLease(found, { laptop, process, startOfHolder, heldHere: ownLeaseIds.has(lease.id) });
}

/** A lock outlives the phase that acquired it, and must also be released after a cancellation. */
function withoutAbort(ctx: CallContext): CallContext {
  return { ...ctx, signal: new AbortController().signal };
}

/** Only an explicit `taken` grants the lease. Any other response counts as a failure. */
function notTakenError(server: HostTarget, response: string): MusterError {
  const message = `Cannot lock ${server.name}: unexpected response "${response}".`;
  return new MusterError('remote-command', message, { fix: 'Try again.', retryable: true });
}

export function lockedError(clusterName: string, found: FoundLease): MusterError {
  const message = `Cluster ${clusterName} is locked by ${describeLockOwner(found)}.`;
  const fix = found.stale
    ? [
        `The lock has not been renewed for ${formatAge(found.ageSeconds)}. Make sure that no run is active on that laptop.`,
        commandStep('To release the lock', 'unlock', clusterName),
      ]
    : [
        'Wait for that run to finish.',
        commandStep(
          'To release the lock (only if you are sure that the run will never finish)',
          'unlock',
          clusterName,
        ),
      ];
  return new MusterError('cluster-locked', message, { fix, retryable: !found.stale });
}

interface Obstacles {
  readonly stale: readonly FoundLease[];
  readonly unreachable: readonly MusterError[];
}

/** The cause is a stale lock, an unreachable server, or servers that are missing from the site file. */
function noMajorityError(
  owner: LockOwner,
  request: LockRequest,
  { stale, unreachable }: Obstacles,
): MusterError {
  const [staleLock] = stale;
  if (staleLock !== undefined) return lockedError(owner.clusterName, staleLock);
  const problem = `Cannot lock cluster ${owner.clusterName}: a majority of its servers is required.`;
  const unlisted = request.members.filter((name) => !request.servers.includes(name));
  if (unlisted.length > 0) {
    return new MusterError('bad-input', `${problem} The site file does not list ${unlisted.join(', ')}.`, {
      fix: 'Add all servers of the cluster to the site file, then try again.',
    });
  }
  const [cause] = unreachable;
  const message = `${problem} ${cause?.message ?? ''}`.trim();
  return new MusterError('host-unreachable', message, { fix: cause?.fix, retryable: true, cause });
}

function renewalError({ clusterName }: LockOwner, unreachable: readonly string[]): MusterError {
  const message = `This run cannot renew its lock on cluster ${clusterName}: ${unreachable.join(', ')} did not respond in time.`;
  return new MusterError('lock-lost', message, {
    fix: [
      'Check the network. The run was stopped because another laptop could lock the cluster now.',
      { action: 'resume', target: clusterName },
    ],
  });
}

function lockLostError({ clusterName }: LockOwner, losses: readonly LeaseResponse[]): MusterError {
  const other = losses.find((response) => response.kind === 'held');
  const now =
    other === undefined ? 'It is not locked now.' : `It is now locked by ${describeLockOwner(other.found)}.`;
  return new MusterError('lock-lost', `This run lost its lock on cluster ${clusterName}. ${now}`, {
    fix: 'The run was stopped. Find out who unlocked the cluster before you try again.',
  });
}
