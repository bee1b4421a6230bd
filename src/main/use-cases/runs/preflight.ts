import { MusterError, toWireError } from '../../../shared/model/error.ts';
import type { Finding } from '../../../shared/model/finding.ts';
import type { Node } from '../../../shared/model/node.ts';
import { factsScopeOf } from '../../../shared/rules/cluster/host-needs.ts';
import type { PreflightNode } from '../../../shared/rules/preflight/rule.ts';
import type { Desired } from '../../orchestrator/engine/phase.ts';
import { checkHosts } from '../../orchestrator/phases/preflight.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { isoNow } from '../../platform/clock.ts';
import { mapLimited } from '../../platform/concurrency.ts';
import type { Document } from '../../ports/reports.ts';
import type { DesiredReading } from '../clusters/desired.ts';
import type { AppDeps } from '../deps.ts';
import { previewTools } from './run-tools.ts';
import { checkTimeouts } from './runs.ts';

const PARALLEL_HOSTS = 20;

/**
 * Collects facts from every host once and checks them. An unreachable host is a finding, and the other hosts are still checked. A
 * changed host key is an error.
 * @throws MusterError `cluster-locked` instead of returning blockers while another run is changing the cluster.
 */
export async function runPreflight(
  ctx: CallContext,
  deps: AppDeps,
  reading: DesiredReading,
): Promise<readonly Finding[]> {
  const { desired } = reading;
  checkTimeouts(desired);
  const nodes = await mapLimited(desired.nodes, PARALLEL_HOSTS, (node) =>
    collectFacts(ctx, deps, desired, node),
  );
  const factsByNode = nodes.flatMap(({ node, facts }) => (facts === null ? [] : [[node.id, facts] as const]));
  deps.stores.nodes.setFactsOfAll(new Map(factsByNode));
  const { cluster, bundle } = desired;
  const { tools } = previewTools(deps, reading);
  const { findings, locked } = await checkHosts(ctx, { cluster, nodes, bundle }, tools);
  if (locked !== null) throw locked;
  return findings;
}

async function collectFacts(
  ctx: CallContext,
  { hosts }: Pick<AppDeps, 'hosts'>,
  desired: Desired,
  node: Node,
): Promise<PreflightNode> {
  const target = desired.targets.get(node.id);
  if (target === undefined) throw new Error(`no route to ${node.hostname} is known`);
  try {
    const facts = await hosts.facts(ctx, target, factsScopeOf(desired.cluster, node));
    return { node, facts, error: null };
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof MusterError) || error.code === 'host-key-changed') throw error;
    return { node, facts: null, error: toWireError(error) };
  }
}

export function preflightReport(
  { reports, clock, vault }: Pick<AppDeps, 'reports' | 'clock' | 'vault'>,
  { site, cluster, nodes, bundle }: Desired,
  findings: readonly Finding[],
): Document {
  const input = { site, cluster, nodes, bundle, findings, madeAt: isoNow(clock) };
  return reports.preflight(input, (text) => vault.redact(text));
}
