import { MusterError } from '../../../shared/model/error.ts';
import type { Finding } from '../../../shared/model/finding.ts';
import type { Node } from '../../../shared/model/node.ts';
import { clusterDataOf } from '../../../shared/rules/existing-cluster.ts';
import { lockedNodes } from '../../../shared/rules/lock-majority.ts';
import { judgePreflight } from '../../../shared/rules/preflight/judge.ts';
import { judgeLimit } from '../../../shared/rules/preflight/limit.ts';
import { judgeNewCluster, judgeSpareHosts } from '../../../shared/rules/preflight/membership.ts';
import { type PreflightInput, seenNodes } from '../../../shared/rules/preflight/rule.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import { mapLimited } from '../../platform/limited.ts';
import type { ReadOnlyPhase, ReadTools, SpareHost } from '../engine/phase.ts';
import { isSkipped } from '../engine/run-state.ts';
import { judgeInstalledNodes } from './installed-nodes.ts';
import { onCluster, targetOf } from './steps.ts';

const PARALLEL_HOSTS = 20;
/** For all spare hosts together: a site can have thousands that are switched off. */
const SPARE_HOSTS_MS = 30_000;

/** Judges what was seen, before anything is changed. A finding that blocks ends the run here. */
export const preflight: ReadOnlyPhase = {
  kind: 'observe',
  id: 'preflight',
  timeout: { seconds: 60 },
  title: 'Preflight',
  purpose: 'Judge hosts, topology and artifacts before anything is changed.',
  undo: 'Nothing was changed.',
  plan: (desired) => onCluster('preflight', `Check ${desired.cluster.name} against the rules`),
  verify: async (ctx, _step, tools) => {
    const { cluster, nodes, bundle } = tools.desired;
    const isReached = ({ id }: Node) => !isSkipped(tools.desired, id);
    const seen = nodes.map((node) => {
      const now = tools.nodeById(node.id);
      return { node: now, facts: isReached(node) ? now.facts : null, error: null };
    });
    const skipped = new Set(nodes.flatMap((node) => (isReached(node) ? [] : [node.hostname])));
    const reached = seen.flatMap(({ node }) => (isReached(node) ? [node] : []));
    const seenNow = { cluster, nodes: seen, bundle };
    const isSecond = tools.desired.mayCreateCluster === true ? null : judgeNewCluster(seenNow);
    const findings = [
      ...tools.bundleFindings,
      ...judgePreflight(seenNow),
      ...judgeLimit(seenNow, tools.desired.limit),
      ...(isSecond === null ? [] : [isSecond]),
      ...(await checkSpareHosts(ctx, seenNow, tools)),
      ...(await judgeInstalledNodes(ctx, reached, tools)),
    ].filter(({ subject }) => subject.kind !== 'node' || !skipped.has(subject.name));
    const blocking = findings.filter(({ severity }) => severity === 'block');
    const locked = blocking.length === 0 ? null : await findOtherRun(ctx, seenNow, tools);
    if (locked !== null) return { state: 'failed', error: locked };
    tools.reportFindings(findings);
    if (blocking.length > 0) return { state: 'failed', error: blockedError(blocking) };
    const warnings = findings.filter(({ severity }) => severity === 'warn').length;
    return {
      state: 'met',
      evidence: warnings === 0 ? 'nothing stands in the way' : `${warnings} warnings`,
    };
  },
};

/**
 * Hosts that another run is changing look half installed, and the fix for that finding is to uninstall them. Report its lock instead.
 * @returns the error `cluster-locked`, or null if no other run is active.
 */
export function findOtherRun(
  ctx: CallContext,
  input: PreflightInput,
  { desired, locks }: Pick<ReadTools, 'desired' | 'locks'>,
): Promise<MusterError | null> {
  // Each rejected sudo password may count towards a lockout.
  const readable = seenNodes(input).flatMap(({ node, facts }) => (facts.sudo === 'denied' ? [] : [node]));
  const servers = lockedNodes(readable).map((node) => targetOf(desired, node));
  return locks.findConflict(ctx, desired.cluster.name, servers);
}

/** If the cluster would be created, asks the hosts without a role whether they run it already. */
export async function checkSpareHosts(
  ctx: CallContext,
  input: PreflightInput,
  { desired, hosts }: Pick<ReadTools, 'desired' | 'hosts'>,
): Promise<readonly Finding[]> {
  const { cluster, spareHosts = [], mayCreateCluster = false } = desired;
  const exists = seenNodes(input).some(({ facts }) => clusterDataOf(cluster.distribution, facts) !== null);
  if (exists || mayCreateCluster || spareHosts.length === 0) return [];
  const what = `Asking hosts without a role whether they run ${cluster.name}`;
  ctx.progress({ text: what });
  const ask = async (limited: CallContext, { node, target }: SpareHost) => {
    const unknown = { hostname: node.hostname, facts: node.facts, answered: false };
    if (target === null || limited.signal.aborted) return unknown;
    try {
      return { ...unknown, facts: await hosts.facts(limited, target), answered: true };
    } catch (error) {
      ctx.signal.throwIfAborted();
      if (!(error instanceof MusterError)) throw error;
      return unknown;
    }
  };
  const asked = await withDeadline(ctx, { ms: SPARE_HOSTS_MS, what }, (limited) =>
    mapLimited(spareHosts, PARALLEL_HOSTS, (host) => ask(limited, host)),
  );
  const finding = judgeSpareHosts(input, asked);
  return finding === null ? [] : [finding];
}

function blockedError(blocking: readonly Finding[]): MusterError {
  const [first] = blocking;
  const count = blocking.length === 1 ? 'One finding blocks' : `${blocking.length} findings block`;
  const example = first === undefined ? '' : `: ${first.rule} ${first.subject.name}: ${first.fact}`;
  return new MusterError('preflight-blocked', `${count} the install${example}`, {
    fix: 'Mend what the findings name; nothing has been changed on any host.',
  });
}
