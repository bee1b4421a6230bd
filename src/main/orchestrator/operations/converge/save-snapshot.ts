import { posix } from 'node:path';
import { MusterError } from '../../../../shared/model/error.ts';
import type { NodeId } from '../../../../shared/model/ids.ts';
import type { Node } from '../../../../shared/model/node.ts';
import { dataPathsOf } from '../../../../shared/rules/cluster/distributions.ts';
import { phaseText } from '../../../../shared/words/phases.ts';
import { type CallContext, withDeadline } from '../../../platform/call-context.ts';
import type { ChangingPhase, Desired, WriteTools } from '../../engine/phase.ts';
import { apiIsReady } from '../../phases/distribution-node.ts';
import { readTokens } from '../../phases/join-cluster.ts';
import { connectApi } from '../../phases/leave-cluster.ts';
import { applyEach, binaryOf, clusterStep, targetOf } from '../../phases/steps.ts';

/** The server adds its name and the time. Each prefix is pruned separately, so a repeated rollback keeps the snapshot of its run. */
const prefixes = { run: 'before-muster-run', rollback: 'before-muster-rollback' } as const;
/** On each server. The distribution prunes only its scheduled snapshots. */
const KEPT_SNAPSHOTS = 3;

export const saveSnapshot: ChangingPhase = {
  ...phaseText.saveSnapshot,
  kind: 'change',
  // A snapshot alone is no change to the cluster.
  changes: 'laptop',
  id: 'save-snapshot',
  plan: (desired) =>
    changesControlPlane(desired) ? clusterStep('save-snapshot', 'Save an etcd snapshot') : [],
  gate: apiIsReady,
  verify: async (_ctx, _step, tools) =>
    tools.hasSnapshot()
      ? { state: 'met', evidence: 'saved on a server, and encrypted on this laptop' }
      : { state: 'pending', waitingFor: 'the snapshot', reason: 'not saved yet' },
  run: (ctx, batch, tools) => applyEach(batch, 1, () => takeSnapshot(ctx, tools, prefixes.run)),
  rollback: {
    planUndo: () => ({ action: 'keep', description: phaseText.saveSnapshot.undo }),
    isUndone: async () => ({ state: 'met', evidence: 'the snapshot is kept' }),
    undo: async () => new Map(),
  },
};

const ROLLBACK_SNAPSHOT_MS = 300_000;

/** The run's own snapshot may be weeks old. A failure is only a warning, because the rollback may be what repairs the cluster. */
export async function saveSnapshotBeforeRollback(
  ctx: CallContext,
  nodes: ReadonlySet<NodeId>,
  tools: WriteTools,
): Promise<void> {
  const changes = tools.desired.changes?.filter(({ nodeId }) => nodes.has(nodeId));
  if (!changesControlPlane({ ...tools.desired, changes })) return;
  try {
    await withDeadline(
      ctx,
      { ms: ROLLBACK_SNAPSHOT_MS, what: 'Saving an etcd snapshot' },
      async (limited) => {
        await connectApi(limited, tools);
        await takeSnapshot(limited, tools, prefixes.rollback);
      },
    );
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof MusterError)) throw error;
    ctx.log.warn(`Rolling back without a new etcd snapshot. ${error.message}`);
  }
}

/** A cluster whose install never finished has nothing to save. */
function changesControlPlane({ cluster, changes = [] }: Desired): boolean {
  return (
    cluster.installStage === 'completed' &&
    changes.some(({ action, etcd }) => action !== 'repair' && etcd !== null)
  );
}

async function takeSnapshot(ctx: CallContext, tools: WriteTools, prefix: string): Promise<void> {
  const { desired } = tools;
  const { via, server: token } = await readTokens(ctx, tools);
  const writer = await tools.hosts.writer(ctx, targetOf(desired, via));
  const run = (...argv: readonly string[]) => writer.exec(ctx, { argv, sudo: true });
  const binary = binaryOf(tools.nodeById(via.id), desired);
  const { stdout, stderr } = await run(binary, 'etcd-snapshot', 'save', '--name', prefix);
  const name = /Snapshot ([\w.-]+) saved/.exec(stdout + stderr)?.[1];
  if (name === undefined) {
    throw new MusterError('node-failed', `${via.hostname} did not report the name of its snapshot.`, {
      fix: `To see why, run \`sudo ${binary} etcd-snapshot save\` on ${via.hostname}.`,
      detail: stderr,
    });
  }
  const directory = snapshotDirectory(via, desired);
  ctx.log.info(`Saved snapshot ${posix.join(directory, name)} on ${via.hostname}`);
  const argv = ['cat', '--', posix.join(directory, name)];
  await tools.saveSnapshot({
    name,
    token,
    read: async (onStdout) => void (await writer.exec(ctx, { argv, sudo: true, onStdout })),
  });
  const listed = await run('find', directory, '-maxdepth', '1', '-name', `${prefix}-*`, '-printf', '%f\\n');
  const others = listed.stdout.split('\n').filter((each) => each !== '' && each !== name);
  const old = others.toSorted().slice(0, 1 - KEPT_SNAPSHOTS);
  if (old.length > 0) await run(binary, 'etcd-snapshot', 'delete', ...old);
}

function snapshotDirectory(server: Node, { cluster }: Desired): string {
  const custom = { ...cluster.variables, ...server.variables }['etcd-snapshot-dir'];
  return typeof custom === 'string' ? custom : dataPathsOf(cluster.distribution, cluster.dataDir).snapshots;
}
