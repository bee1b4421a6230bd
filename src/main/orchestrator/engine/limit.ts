import { MusterError } from '../../../shared/model/error.ts';
import type { Node } from '../../../shared/model/node.ts';
import { isInstalled } from '../../../shared/rules/preflight/installed.ts';
import type { Batches, Desired, Operation, Phase } from './phase.ts';

/** Whether the run may change the host. */
export function isSelected({ limit }: Pick<Desired, 'limit'>, { hostname }: Node): boolean {
  return limit === undefined || limit.includes(hostname);
}

/** The steps of a phase, without changes to hosts outside the limit. */
export function limitedBatches(phase: Phase, desired: Desired): Batches {
  const batches = phase.plan(desired);
  if (phase.kind === 'observe' || desired.limit === undefined) return batches;
  const selected = new Set(desired.nodes.filter((node) => isSelected(desired, node)).map(({ id }) => id));
  return batches
    .map((batch) => batch.filter(({ nodeId }) => nodeId === null || selected.has(nodeId)))
    .filter((batch) => batch.length > 0);
}

/**
 * Expands host names and the groups `servers` and `agents` to host names, in the cluster's order. A host named like a group takes precedence.
 * @throws MusterError `bad-input` for a name that matches no host, or a limit that cannot result in a working cluster.
 */
export function resolveLimit(
  operation: Operation,
  { cluster, nodes }: Desired,
  names: readonly string[],
): readonly string[] {
  if (!operation.options.includes('limit')) {
    throw new MusterError(
      'bad-input',
      `${operation.title} ${operation.deletesCluster ? 'deletes' : 'applies to'} the whole cluster and cannot be limited to some hosts.`,
      {
        fix: operation.deletesCluster
          ? 'Start it without a limit only if you want to delete the whole cluster.'
          : 'If you want to include every host, start it without a limit.',
      },
    );
  }
  if (names.length === 0)
    throw new MusterError('bad-input', 'No host is selected.', { fix: 'Select at least one host.' });
  const matching = (name: string) => {
    const host = nodes.find(({ hostname }) => hostname === name);
    const matches = host === undefined ? nodes.filter(({ role }) => `${role}s` === name) : [host];
    if (matches.length > 0) return matches;
    throw new MusterError('bad-input', `The limit "${name}" matches no host of cluster ${cluster.name}.`, {
      fix: 'Use host names from the site file, "servers" or "agents", separated by commas.',
    });
  };
  const selected = new Set(names.flatMap(matching));
  const initial = nodes.find(({ isInitial }) => isInitial);
  if (initial !== undefined && !isInstalled(initial, cluster) && !selected.has(initial)) {
    throw new MusterError(
      'bad-input',
      `The initial server ${initial.hostname} is not installed, so no host can join it.`,
      {
        fix: `Add ${initial.hostname} to the selected hosts.`,
      },
    );
  }
  return nodes.filter((node) => selected.has(node)).map(({ hostname }) => hostname);
}
