import type { NodeJournal } from '../../../shared/contract/log.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { NodeId, RunId } from '../../../shared/model/ids.ts';
import { traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import { isoNow } from '../../platform/clock.ts';
import { journalCommand } from '../../ports/commands.ts';
import { targetsOf } from '../clusters/desired.ts';
import type { AppDeps } from '../deps.ts';
import { clusterById } from '../sites/sites.ts';

/** Short, because the user is waiting for the result. */
const DEADLINE_MS = 20_000;

export interface NodeJournalRequest {
  readonly runId: RunId;
  readonly nodeId: NodeId;
  readonly lines: number;
}

/**
 * Reads the last lines of a node's systemd journal, with secrets redacted. Changes nothing on the host.
 * @throws MusterError `not-found`, `host-unreachable`, `deadline`, and login errors.
 */
export async function readNodeJournal(
  ctx: CallContext,
  deps: Pick<AppDeps, 'journal' | 'stores' | 'hosts' | 'vault' | 'clock'>,
  { runId, nodeId, lines }: NodeJournalRequest,
): Promise<NodeJournal> {
  const run = deps.journal.run(runId);
  if (run === null) throw new MusterError('not-found', `There is no run ${runId}.`);
  const cluster = clusterById(deps, run.clusterId);
  const node = deps.stores.nodes.byId(nodeId);
  const target = targetsOf(deps, cluster).get(nodeId);
  if (node === null || target === undefined) {
    throw new MusterError(
      'not-found',
      `${node?.hostname ?? nodeId} is no longer in cluster ${cluster.name}.`,
      { fix: 'Check the evidence of the run: it may contain a saved copy of the journal.' },
    );
  }
  const unit = traitsOf(cluster.distribution).units[node.role ?? 'agent'];
  const limit = { ms: DEADLINE_MS, what: `Reading the journal of ${node.hostname}` };
  const { stdout } = await withDeadline(ctx, limit, async (limited) => {
    const runner = await deps.hosts.reader(limited, target);
    return runner.read(limited, journalCommand({ unit, lines, dated: true }));
  });
  const output = deps.vault.redact(stdout).trimEnd();
  return {
    host: node.hostname,
    unit,
    readAt: isoNow(deps.clock),
    lines: output === '' ? [] : output.split('\n'),
  };
}
