import { randomUUID } from 'node:crypto';
import { MusterError, toWireError } from '../../shared/model/error.ts';
import { ansibleDirectories, ansibleOwner, playbookUnit } from '../../shared/rules/hosts/playbooks.ts';
import { isUnreachable } from '../../shared/rules/hosts/unreachable.ts';
import { type CallContext, ShutdownError, withDeadline } from '../platform/call-context.ts';
import { mapLimited } from '../platform/concurrency.ts';
import type { HostTarget } from '../ports/host-target.ts';
import type { HostWriter, WriteRunner } from '../ports/hosts.ts';
import type { PlaybookHostResult, PlaybookRequest, PlaybookRunner } from '../ports/playbook-runner.ts';
import { renderJobInventory } from './inventory.ts';
import { JobEvents } from './job-events.ts';
import { type AnsiblePackage, callLauncher, readPackages, removePackage } from './launcher.ts';

const PARALLEL_HOSTS = 50;
/** As long as the lock on the cluster survives without a connection. */
const RECONNECT_FOR_MS = 90_000;
/** A playbook must not start long after the engine has checked its gate. */
const RETRY_START_FOR_MS = 5000;
const CONNECT_MS = 20_000;
const RECONNECT_EVERY_MS = 1000;
/** For stopping and cleaning up, which may happen after the caller's context has ended. */
const CLEANUP_MS = 20_000;

const removals: ReadonlySet<PlaybookRequest['playbook']> = new Set([
  'uninstall',
  'uninstall_distribution',
  'restore_hosts',
]);

export interface PlaybookRunnerOptions {
  /** Holds the Ansible packages and their `packages.json`. */
  readonly packagesDirectory: string;
  readonly hosts: Pick<HostWriter, 'writer'>;
  readonly redact: (text: string) => string;
}

/** One playbook on one host. */
interface PlaybookJob {
  readonly id: string;
  readonly request: PlaybookRequest;
  readonly target: HostTarget;
  readonly inventory: string;
  readonly packages: readonly AnsiblePackage[];
  readonly events: JobEvents;
}

/** Runs each playbook on the host that it changes, over Muster's own SSH connection. */
export function createPlaybookRunner(options: PlaybookRunnerOptions): PlaybookRunner {
  const { packagesDirectory, hosts, redact } = options;
  return {
    check: async () => void (await readPackages(packagesDirectory)),
    run: async (ctx, request, onTask) => {
      const packages = await readPackages(packagesDirectory);
      const jobs = request.hosts.map(({ node, target }): PlaybookJob => {
        const events = new JobEvents({
          host: node.hostname,
          playbook: request.playbook,
          redact,
          onTask: (event) => onTask({ ...event, nodeId: node.id }),
        });
        return {
          id: randomUUID(),
          request,
          target,
          inventory: renderJobInventory(request, node),
          packages,
          events,
        };
      });
      const results = await mapLimited(
        jobs,
        PARALLEL_HOSTS,
        async (job) => [job.target.nodeId, await runOnHost(ctx, options, job)] as const,
      );
      return { hosts: new Map(results) };
    },
    cleanUp: async (ctx, targets, scope) => {
      await mapLimited(targets, PARALLEL_HOSTS, (target) =>
        tryToCleanUp(
          ctx,
          `Removing Ansible (${Object.values(ansibleDirectories).join(', ')}) from ${target.name}`,
          async (limited) => removePackage(limited, await hosts.writer(limited, target), scope),
        ),
      );
    },
  };
}

async function runOnHost(
  ctx: CallContext,
  { hosts, redact }: PlaybookRunnerOptions,
  job: PlaybookJob,
): Promise<PlaybookHostResult> {
  const { events, request } = job;
  try {
    const host = await hosts.writer(ctx, job.target);
    await followJob(ctx, host, job).finally(() => stopIfCancelled(ctx, host, job));
    if (events.error) throw events.error;
    if (request.playbook === 'uninstall' && request.check !== true)
      await removePackage(ctx, host, { fromDisk: true });
    return { ok: true, changed: events.changed, error: null };
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof MusterError)) throw error;
    const detail = error.detail === undefined ? {} : { detail: redact(error.detail) };
    return { ok: false, changed: events.changed, error: { ...toWireError(error), ...detail } };
  }
}

/** Returns when the playbook has ended. Reconnects if the connection drops. */
async function followJob(ctx: CallContext, host: WriteRunner, job: PlaybookJob): Promise<void> {
  const { events, request, target } = job;
  for (;;) {
    try {
      return await attach(ctx, host, job);
    } catch (error) {
      if (events.error !== undefined) return;
      if (ctx.signal.aborted || !isUnreachable(error)) throw error;
      ctx.log.warn(`Lost the connection to ${target.name} during playbook ${request.playbook}.`);
      await reconnect(ctx, host, events.count === 0 ? RETRY_START_FOR_MS : RECONNECT_FOR_MS);
    }
  }
}

/** @throws the error of the last attempt. */
async function reconnect(ctx: CallContext, host: WriteRunner, forMs: number): Promise<void> {
  const until = ctx.clock.now() + forMs;
  const what = `Reconnecting to ${host.target.name}`;
  for (;;) {
    ctx.progress({ text: what });
    await ctx.clock.sleep(RECONNECT_EVERY_MS, ctx.signal);
    try {
      await withDeadline(ctx, { ms: CONNECT_MS, what }, (limited) => host.exec(limited, { argv: ['true'] }));
      return;
    } catch (error) {
      if (!isUnreachable(error) || ctx.clock.now() > until) throw error;
    }
  }
}

/** Until the first event arrives, it is unknown whether the job has started. The launcher starts an id only once. */
async function attach(ctx: CallContext, host: WriteRunner, job: PlaybookJob): Promise<void> {
  const { id, events, packages, inventory } = job;
  const { playbook, check = false } = job.request;
  // Check mode changes nothing, so it neither waits for other playbooks nor blocks them.
  const unit = check ? `muster-check-${id}.scope` : playbookUnit;
  // A removal's diff names what it deletes.
  const diff = check || removals.has(playbook);
  const save = !check && !removals.has(playbook);
  const call =
    events.count === 0
      ? { args: ['start', id], stdin: JSON.stringify({ playbook, inventory, check, diff, unit }) }
      : { args: ['follow', id, String(events.count)] };
  await callLauncher(ctx, host, {
    ...call,
    packages,
    ...(save && { saveFor: ansibleOwner(job.request.cluster) }),
    onStdout: events.reader(),
  });
  if (events.error === undefined)
    throw new MusterError('ansible-failed', `Ansible on ${job.target.name} ended without a result.`, {
      fix: 'Try again. Completed steps are not repeated.',
      retryable: true,
    });
}

/** Only the user stops a playbook that changes a host. After a deadline, a lost lock or a shutdown it finishes, and the next run waits for it. */
async function stopIfCancelled(ctx: CallContext, host: WriteRunner, job: PlaybookJob): Promise<void> {
  const { id, packages, request, target, events } = job;
  if (!ctx.signal.aborted || events.error !== undefined) return;
  const reason: unknown = ctx.signal.reason;
  const isCancelled =
    reason instanceof MusterError && reason.code === 'cancelled' && !(reason instanceof ShutdownError);
  if (request.check === true || isCancelled) {
    await tryToCleanUp(ctx, `Stopping playbook ${request.playbook} on ${target.name}`, (limited) =>
      callLauncher(limited, host, { packages, args: ['stop', id] }),
    );
  } else ctx.log.warn(`Playbook ${request.playbook} may still be running on ${target.name}.`);
}

async function tryToCleanUp(
  ctx: CallContext,
  what: string,
  work: (ctx: CallContext) => Promise<void>,
): Promise<void> {
  try {
    await withDeadline({ ...ctx, signal: new AbortController().signal }, { ms: CLEANUP_MS, what }, work);
  } catch (error) {
    if (!(error instanceof MusterError)) throw error;
    ctx.log.warn(`${what} failed: ${error.message}`);
  }
}
