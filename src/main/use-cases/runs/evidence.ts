import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { MusterError, toWireError } from '../../../shared/model/error.ts';
import type { RunId } from '../../../shared/model/ids.ts';
import type { Node } from '../../../shared/model/node.ts';
import { traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import { maskLogLine } from '../../../shared/rules/text/mask-log.ts';
import { maskSettings } from '../../../shared/rules/text/mask-settings.ts';
import type { Desired } from '../../orchestrator/engine/phase.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import { mapLimited } from '../../platform/concurrency.ts';
import { catCommand, journalCommand } from '../../ports/commands.ts';
import type { ReadRunner } from '../../ports/hosts.ts';
import type { AppDeps } from '../deps.ts';
import { runDirectory } from '../run-files/run-directory.ts';
import { protectClusterSecrets } from '../secrets/cluster-secrets.ts';

/** Enough for a long failed start, and at most a few megabytes per host. */
const JOURNAL_LINES = 5000;
const PARALLEL_HOSTS = 10;
/** A timeout is noted in the host's evidence. */
const HOST_DEADLINE_MS = 60_000;
const EVENT_BATCH_SIZE = 1000;

type EvidenceDeps = Pick<AppDeps, 'journal' | 'hosts' | 'stores' | 'vault' | 'runsDirectory'>;

export interface EvidenceRequest {
  readonly runId: RunId;
  readonly desired: Desired;
  readonly nodes: readonly Node[];
  /** From {@link evidenceDirectory}. */
  readonly directory: string;
}

/** Each rollback attempt has its own directory, named after its start time `at` (ISO 8601). */
export function evidenceDirectory(deps: Pick<AppDeps, 'runsDirectory'>, runId: RunId, at: string): string {
  return join(runDirectory(deps, runId), 'evidence', at.replaceAll(':', '-'));
}

/**
 * Saves what a rollback will delete: each node's systemd journal and configuration, with secrets masked. Also saves the run's
 * events. An unreachable host is noted, not an error. Only the current user can read the files.
 * @throws MusterError `disk-full` or `bad-input` if the files cannot be written; the abort reason if the run is stopped.
 */
export async function collectEvidence(
  ctx: CallContext,
  deps: EvidenceDeps,
  request: EvidenceRequest,
): Promise<void> {
  const { directory, nodes } = request;
  await protectClusterSecrets(ctx, deps, request.desired.cluster);
  await withWriteErrors(directory, async () => {
    await mkdir(directory, { recursive: true, mode: 0o700 });
    await write(deps, join(directory, 'events.jsonl'), eventsOf(deps, request.runId));
  });
  await mapLimited(nodes, PARALLEL_HOSTS, async (node) => {
    ctx.stopSoon.throwIfAborted();
    const files = await filesOf(ctx, deps, request.desired, node);
    await withWriteErrors(directory, async () => {
      const own = join(directory, node.hostname.replaceAll(/[^\w.-]/g, '_'));
      await mkdir(own, { recursive: true, mode: 0o700 });
      for (const [name, text] of files) await write(deps, join(own, name), text);
    });
  });
}

/** File contents by name. If the host cannot be read, one file gives the reason. */
async function filesOf(
  ctx: CallContext,
  deps: EvidenceDeps,
  desired: Desired,
  node: Node,
): Promise<ReadonlyMap<string, string>> {
  const files = new Map<string, string>();
  try {
    const target = desired.targets.get(node.id);
    if (target === undefined)
      throw new MusterError('host-unreachable', `No route to ${node.hostname} is known.`);
    const limit = { ms: HOST_DEADLINE_MS, what: `Saving evidence from ${node.hostname}` };
    await withDeadline(ctx, limit, async (limited) => {
      const runner = await deps.hosts.reader(limited, target);
      await readInto(limited, files, { runner, desired, node });
    });
  } catch (error) {
    ctx.signal.throwIfAborted();
    const { message } = toWireError(error);
    ctx.log.warn(`The evidence from ${node.hostname} is missing or incomplete: ${message}`);
    files.set('not-kept.txt', `${message}\n`);
  }
  return files;
}

async function readInto(
  ctx: CallContext,
  files: Map<string, string>,
  from: { readonly runner: ReadRunner; readonly desired: Desired; readonly node: Node },
): Promise<void> {
  const { runner, desired, node } = from;
  const { units, configFile, registriesFile } = traitsOf(desired.cluster.distribution);
  const unit = units[node.role ?? 'agent'];
  const journal = await runner.read(ctx, journalCommand({ unit, lines: JOURNAL_LINES, dated: true }));
  files.set(`${unit}.journal.txt`, journal.stdout.split('\n').map(maskLogLine).join('\n'));
  for (const path of [configFile, registriesFile]) {
    const { exitCode, stdout } = await runner.read(ctx, catCommand(path));
    const name = path.slice(path.lastIndexOf('/') + 1);
    files.set(name, exitCode === 0 ? maskSettings(stdout) : `# ${path} did not exist.\n`);
  }
}

function eventsOf({ journal }: EvidenceDeps, runId: RunId): string {
  const lines: string[] = [];
  for (let last = 0; ; ) {
    const events = journal.events(runId, last, EVENT_BATCH_SIZE);
    for (const event of events) lines.push(`${JSON.stringify(event)}\n`);
    const newest = events.at(-1);
    if (newest === undefined) return lines.join('');
    last = newest.sequence;
  }
}

function write({ vault }: EvidenceDeps, path: string, text: string): Promise<void> {
  return writeFile(path, vault.redact(text), { mode: 0o600, flag: 'wx' });
}

async function withWriteErrors(directory: string, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : null;
    throw new MusterError(
      code === 'ENOSPC' || code === 'EDQUOT' ? 'disk-full' : 'bad-input',
      `The evidence cannot be written to ${directory}, so the rollback did not start.`,
      {
        fix: 'Free up disk space on this laptop or fix the permissions of that directory, then try again.',
        detail: error instanceof Error ? error.message : String(error),
        cause: error,
      },
    );
  }
}
