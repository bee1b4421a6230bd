import { MusterError } from '../../../shared/model/error.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import type { FoundLease, LeaseOwner } from '../../../shared/model/lease.ts';
import { ageWords, isOwnLeftover, leaseHolder } from '../../../shared/rules/lease.ts';
import { locksCluster } from '../../../shared/rules/lock-majority.ts';
import { isUnreachable } from '../../../shared/rules/unreachable.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import { newId } from '../../platform/ids.ts';
import { startOfProcess } from '../../platform/process-identity.ts';
import type { ClusterLock, LockOwner, LockRequest } from '../../ports/cluster-lock.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { LeaseAnswer } from './lease-answer.ts';

export interface LeaseTiming {
  /** Between two renewals of a lease. */
  readonly renewMs: number;
  /** How long a lease is valid without being renewed. */
  readonly validForSeconds: number;
  /** About how long to wait before trying again to lock a cluster that another laptop has just begun to lock. */
  readonly retryMs: number;
}

/** This user, laptop and process. */
export type LeaseTaker = Omit<LeaseOwner, 'runId' | 'operation'>;

/** Asks the script on a host. */
export type AskLease = (
  ctx: CallContext,
  server: HostTarget,
  words: readonly string[],
) => Promise<LeaseAnswer>;

export interface LockParts {
  readonly ask: AskLease;
  readonly owner: LockOwner;
  /** Asked once something is locked. */
  readonly taker: () => Promise<LeaseTaker>;
  readonly timing: LeaseTiming;
  /** Ids of the leases that belong to runs of this process. */
  readonly held: Set<string>;
}

/** Attempts to lock a cluster: another laptop that gets no majority releases its servers again. */
const ATTEMPTS = 3;
/** How long a host may take to answer a renewal or a release, milliseconds. */
const ANSWER_LIMIT_MS = 10_000;

interface LockedServer {
  readonly server: HostTarget;
  /** When the lease was taken, in the server's time. */
  readonly since: string;
  /** When its last renewal that succeeded was sent (laptop's clock, milliseconds). */
  renewedAtMs: number;
  isSilent: boolean;
}

/** The lock of one run. Nothing is locked before `acquire`. */
export class MajorityLock implements ClusterLock {
  readonly #parts: LockParts;
  readonly #id = newId('lease');
  readonly #lost = new AbortController();
  readonly #stop = new AbortController();
  /** Every server that was asked for a lease: it may have given one although no answer came. */
  readonly #asked = new Set<HostTarget>();
  readonly #locked = new Map<string, LockedServer>();
  #renewing: Promise<void> | null = null;
  #request: LockRequest | null = null;

  constructor(parts: LockParts) {
    this.#parts = parts;
  }

  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  async acquire(ctx: CallContext, request: LockRequest): Promise<void> {
    this.#request = request;
    this.#parts.held.add(this.#id);
    try {
      const owner = await this.#owner();
      for (let attempt = 1; !(await this.#tryServers(ctx, request, { owner, attempt })); attempt += 1) {
        await ctx.clock.sleep(this.#parts.timing.retryMs * (0.5 + Math.random()), ctx.signal);
      }
      this.#renewing = this.#renew(ctx, request, owner);
    } catch (error) {
      await this.release(ctx);
      throw error;
    }
  }

  /** @returns false where trying again may help; then nothing is locked. */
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
      if (!isContested || attempt === ATTEMPTS) throw error;
      await this.#unlockServers(ctx);
      return false;
    }
  }

  /**
   * In the same order on every laptop, and stopping at the first server that a live run has locked: of two laptops that start at the same
   * time, one gets through.
   */
  async #lockServers(ctx: CallContext, request: LockRequest, owner: string): Promise<void> {
    const stale = new Map<HostTarget, FoundLease>();
    const silent: MusterError[] = [];
    for (const server of request.targets.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
      try {
        const found = await this.#lockServer(ctx, server, { owner, instead: '' });
        if (found?.stale === false) throw lockedError(this.#parts.owner.clusterName, found);
        if (found !== null) stale.set(server, found);
      } catch (error) {
        ctx.signal.throwIfAborted();
        if (!isUnreachable(error)) throw error;
        ctx.log.warn(`${server.name} is not locked: ${error.message}`);
        silent.push(error);
      }
    }
    if (!this.#isEnough(request))
      throw tooFew(this.#parts.owner, request, { stale: [...stale.values()], silent });
    // Their owners have no majority, so no run depends on them.
    for (const [server, { id }] of stale) await this.#lockServer(ctx, server, { owner, instead: id });
  }

  /** @returns the lease that is in the way, or null once the server is locked. */
  async #lockServer(
    ctx: CallContext,
    server: HostTarget,
    { owner, instead }: { readonly owner: string; readonly instead: string },
  ): Promise<FoundLease | null> {
    const ask = (other: string) => {
      const words = ['take', this.#id, other, owner, String(this.#parts.timing.validForSeconds)];
      return this.#parts.ask(ctx, server, words);
    };
    this.#asked.add(server);
    const renewedAtMs = ctx.clock.now();
    let answer = await ask(instead);
    if (answer.is === 'held' && (await isLeftover(this.#parts, answer.found))) {
      ctx.log.warn(
        `${server.name} was locked by a process of this laptop that has ended: ${leaseHolder(answer.found)}. Taking over.`,
      );
      answer = await ask(answer.found.id);
    }
    if (answer.is === 'held') return answer.found;
    if (answer.is !== 'taken') throw notTaken(server, answer.is);
    this.#locked.set(server.name, { server, since: answer.lease?.since ?? '', renewedAtMs, isSilent: false });
    return null;
  }

  async look(ctx: CallContext): Promise<string | null> {
    const request = this.#request;
    if (request === null) return null;
    const looks = await Promise.all(
      [...this.#locked.values()].map(async ({ server }) => {
        try {
          const answer = await this.#ask(ctx, server, ['look', '']);
          return answer.is === 'held' && answer.found.id === this.#id ? [server.name] : [];
        } catch (error) {
          ctx.signal.throwIfAborted();
          if (isUnreachable(error)) return [];
          throw error;
        }
      }),
    );
    const names = looks.flat().toSorted();
    return names.length > 0 && locksCluster(request, names) ? `locked on ${names.join(', ')}` : null;
  }

  async release(ctx: CallContext): Promise<void> {
    this.#stop.abort(new Error('the run has ended'));
    await this.#renewing;
    await this.#unlockServers(ctx);
    this.#parts.held.delete(this.#id);
  }

  async #unlockServers(ctx: CallContext): Promise<void> {
    const asked = [...this.#asked];
    this.#asked.clear();
    await Promise.all(
      asked.map(async (server) => {
        try {
          await this.#ask(unstopped(ctx), server, ['give', this.#id]);
        } catch (error) {
          if (!this.#locked.has(server.name)) return;
          ctx.log.warn(
            `${server.name} could not be unlocked: ${messageOf(error)} Its lock becomes stale after ${this.#parts.timing.validForSeconds} s.`,
          );
        }
      }),
    );
    this.#locked.clear();
  }

  async #owner(): Promise<string> {
    const { runId, operation } = this.#parts.owner;
    return JSON.stringify({ ...(await this.#parts.taker()), runId, operation });
  }

  #isEnough(request: LockRequest): boolean {
    return locksCluster(request, [...this.#locked.keys()]);
  }

  /** Whether the leases on a majority stay valid until after the next renewal: once they are stale, others may remove them. */
  #isCurrent(request: LockRequest, nowMs: number): boolean {
    const { validForSeconds, renewMs } = this.#parts.timing;
    const patienceMs = validForSeconds * 1000 - renewMs - ANSWER_LIMIT_MS;
    const current = [...this.#locked.values()].filter(({ renewedAtMs }) => nowMs - renewedAtMs < patienceMs);
    return locksCluster(
      request,
      current.map(({ server }) => server.name),
    );
  }

  /**
   * Until the run has ended or the majority is lost. A server that does not answer is asked again, and counts as long as its lease is valid;
   * one that was reset, or that someone else has locked, no longer counts.
   */
  async #renew(ctx: CallContext, request: LockRequest, owner: string): Promise<void> {
    const renewing = { ...unstopped(ctx), signal: this.#stop.signal };
    for (;;) {
      try {
        await ctx.clock.sleep(this.#parts.timing.renewMs, this.#stop.signal);
      } catch {
        return;
      }
      const answers = await Promise.all(
        [...this.#locked.values()].map((one) => this.#renewOn(renewing, one, owner)),
      );
      if (this.#stop.signal.aborted) return;
      const losses = answers.filter((answer) => answer !== null);
      if (losses.length > 0 && !this.#isEnough(request)) {
        this.#lost.abort(broken(this.#parts.owner, losses));
        return;
      }
      if (!this.#isCurrent(request, ctx.clock.now())) {
        const silent = [...this.#locked.values()].filter(({ isSilent }) => isSilent);
        this.#lost.abort(
          outOfReach(
            this.#parts.owner,
            silent.map(({ server }) => server.name),
          ),
        );
        return;
      }
    }
  }

  /** @returns what is on the server instead, where the lease is gone. */
  async #renewOn(ctx: CallContext, one: LockedServer, owner: string): Promise<LeaseAnswer | null> {
    const { server, since } = one;
    const words = ['renew', this.#id, owner, String(this.#parts.timing.validForSeconds), since];
    const sentAtMs = ctx.clock.now();
    try {
      const answer = await this.#ask(ctx, server, words);
      if (answer.is !== 'renewed') {
        ctx.log.warn(`${server.name} is no longer locked by this run.`);
        this.#locked.delete(server.name);
        return answer;
      }
      if (one.isSilent) ctx.log.info(`The lock on ${server.name} is renewed again.`);
      one.isSilent = false;
      one.renewedAtMs = sentAtMs;
    } catch (error) {
      if (this.#stop.signal.aborted) return null;
      if (!one.isSilent)
        ctx.log.warn(`The lock on ${server.name} could not be renewed: ${messageOf(error)} Trying again.`);
      one.isSilent = true;
    }
    return null;
  }

  #ask(ctx: CallContext, server: HostTarget, words: readonly string[]): Promise<LeaseAnswer> {
    const limit = { ms: ANSWER_LIMIT_MS, what: `The lock on ${server.name}` };
    return withDeadline(ctx, limit, (limited) => this.#parts.ask(limited, server, words));
  }
}

/** Whether a process of this laptop left the lease behind when it died. */
export async function isLeftover(
  { taker, held }: Pick<LockParts, 'taker' | 'held'>,
  found: FoundLease,
): Promise<boolean> {
  const { lease } = found;
  if (lease === null) return false;
  const { laptop, process } = await taker();
  const startOfHolder = (await startOfProcess(lease.owner.process.pid)) ?? '';
  return isOwnLeftover(found, { laptop, process, startOfHolder, heldHere: held.has(lease.id) });
}

/** A lock outlives the phase that acquired it, and is released after a cancel too. */
function unstopped(ctx: CallContext): CallContext {
  return { ...ctx, signal: new AbortController().signal };
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Only the host's own word makes a lease: an answer that says neither yes nor no is a no. */
function notTaken(server: HostTarget, answer: string): MusterError {
  const message = `${server.name} could not be locked: its answer was "${answer}".`;
  return new MusterError('remote-command', message, { fix: 'Start again.', retryable: true });
}

export function lockedError(clusterName: string, found: FoundLease): MusterError {
  const message = `Cluster ${clusterName} is locked by ${leaseHolder(found)}.`;
  const fix = found.stale
    ? [
        `Its owner has not renewed it for ${ageWords(found.ageSeconds)}. Make sure that no run is active there.`,
        commandStep('To release the lock', 'unlock', clusterName),
      ]
    : [
        'Wait until that run has ended.',
        commandStep('Only if you are sure that it will never end', 'unlock', clusterName),
      ];
  return new MusterError('cluster-locked', message, { fix, retryable: !found.stale });
}

interface Obstacles {
  readonly stale: readonly FoundLease[];
  readonly silent: readonly MusterError[];
}

/** Too few servers could be locked: stale locks, no answer, or servers that only the cluster knows. */
function tooFew(owner: LockOwner, request: LockRequest, { stale, silent }: Obstacles): MusterError {
  const [staleLock] = stale;
  if (staleLock !== undefined) return lockedError(owner.clusterName, staleLock);
  const problem = `Cluster ${owner.clusterName} cannot be locked, because that takes a majority of its servers.`;
  const unnamed = request.members.filter((name) => !request.servers.includes(name));
  if (unnamed.length > 0) {
    return new MusterError('bad-input', `${problem} The site file does not name ${unnamed.join(', ')}.`, {
      fix: 'Add all servers of the cluster to the site file, then start again.',
    });
  }
  const [cause] = silent;
  const message = `${problem} ${cause?.message ?? ''}`.trim();
  return new MusterError('host-unreachable', message, { fix: cause?.fix, retryable: true, cause });
}

function outOfReach({ clusterName }: LockOwner, silent: readonly string[]): MusterError {
  const message = `This run cannot renew its lock on cluster ${clusterName}: ${silent.join(', ')} did not answer in time.`;
  return new MusterError('lock-lost', message, {
    fix: [
      'Check the network. The run was stopped because another laptop could lock the cluster now.',
      { action: 'resume', target: clusterName },
    ],
  });
}

function broken({ clusterName }: LockOwner, losses: readonly LeaseAnswer[]): MusterError {
  const other = losses.find((answer) => answer.is === 'held');
  const now =
    other === undefined ? 'It is not locked now.' : `It is now locked by ${leaseHolder(other.found)}.`;
  return new MusterError('lock-lost', `This run lost its lock on cluster ${clusterName}. ${now}`, {
    fix: 'The run was stopped. Find out who unlocked the cluster before you start again.',
  });
}
