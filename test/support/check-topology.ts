import type { Cluster } from '../../src/shared/model/cluster.ts';
import type { Finding } from '../../src/shared/model/finding.ts';
import type { Node } from '../../src/shared/model/node.ts';
import { checkPreflight } from '../../src/shared/rules/preflight/preflight.ts';
import { topologyRules } from '../../src/shared/rules/preflight/topology.ts';

/** The preflight findings of the rules that need no connection to a host. */
export function checkTopology(cluster: Cluster, nodes: readonly Node[]): readonly Finding[] {
  const input = { cluster, nodes: nodes.map((node) => ({ node, facts: null, error: null })), bundle: null };
  return checkPreflight(input).filter(({ rule }) => topologyRules.some(({ number }) => number === rule));
}
