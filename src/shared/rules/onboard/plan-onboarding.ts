import type { NodeChange } from '../../model/change.ts';
import { MusterError } from '../../model/error.ts';
import type { Finding } from '../../model/finding.ts';
import { commandStep } from '../../model/fix.ts';
import type { Node } from '../../model/node.ts';
import { isOccupied } from '../cluster/lifecycle.ts';
import { type ConvergeInput, planChanges } from '../converge/plan-changes.ts';
import { normalizeAddress } from '../hosts/addresses.ts';
import { findingOf, nodeSubject, warn } from '../preflight/rule.ts';

const otherChangesRule = { number: 'F401', why: 'Onboarding changes only the new nodes.' } as const;

/**
 * The names of the nodes to onboard: the new ones within the limit. If the limit names only members, those are checked again.
 * @param watchesJoin other tooling joins them, and may have done so already.
 * @throws MusterError `bad-input` if there is none, or joining one would replace a member.
 */
export function selectNodes(
  { cluster, nodes, actual, limit }: ConvergeInput,
  watchesJoin = false,
): readonly string[] {
  const selected = nodes.filter(({ hostname }) => limit?.includes(hostname) ?? true);
  const isRegistered = ({ hostname }: Node) => actual.registered.includes(hostname);
  const added = selected.filter(({ status }) => !isOccupied(status));
  const server = added.find(({ role }) => role === 'server');
  if (watchesJoin && server !== undefined)
    throw new MusterError(
      'bad-input',
      `Other tooling cannot join the server ${server.hostname}, because Muster must check the quorum of etcd first.`,
      { fix: [commandStep('To let Muster join it', 'onboard', 'site.yaml', '--limit', server.hostname)] },
    );
  const taken = added.find(isRegistered);
  if (!watchesJoin && taken !== undefined)
    throw new MusterError('bad-input', `Cluster ${cluster.name} already has a node ${taken.hostname}.`, {
      fix: [
        'If this is another machine, give it another name.',
        commandStep('If other tooling has joined this host', 'onboard', 'site.yaml', '--watch-join'),
      ],
    });
  const initial = nodes.find(({ isInitial, status }) => isInitial && !isOccupied(status));
  if (initial !== undefined)
    throw new MusterError('bad-input', `The new node ${initial.hostname} cannot be the initial server.`, {
      fix: 'Make a running server the initial server ("initial: true" in a site file).',
    });
  if (added.length > 0) return added.map(({ hostname }) => hostname);
  if (limit !== undefined) return limit;
  throw new MusterError('bad-input', `Cluster ${cluster.name} has no new nodes to onboard.`, {
    fix: [
      'Add a host to the cluster as an agent or a server.',
      { action: 'resume', target: cluster.name, purpose: 'To continue an onboarding that stopped' },
      commandStep('To check a node again', 'onboard', 'site.yaml', '--limit', 'NODE'),
    ],
  });
}

/** Only a host that was never installed joins. A member with a new disk would lose its Node object. */
export function isNewJoin({ action, nodeId }: NodeChange, { actual }: ConvergeInput): boolean {
  return action === 'join' && !actual.nodes.has(nodeId);
}

/** Marks a join as one that other tooling does. */
export function asWatched(change: NodeChange, { actual }: ConvergeInput): NodeChange {
  return { ...change, watch: actual.registered.includes(change.hostname) ? 'member' : 'new' };
}

export function isSameAddress(one: string | null, other: string): boolean {
  return one !== null && (normalizeAddress(one) ?? one) === (normalizeAddress(other) ?? other);
}

const leftOut: Readonly<Partial<Record<NodeChange['action'], string>>> = {
  join: 'reinstall',
  repair: 'repair',
  relabel: 'change of labels or taints',
  restart: 'restart',
  remove: 'removal',
  'remove-dead': 'removal',
};

/** Warns about the differences on the nodes outside the limit, which onboarding leaves alone. */
export function checkOtherChanges(input: ConvergeInput): readonly Finding[] {
  return planChanges({ ...input, limit: undefined }).changes.flatMap((change) => {
    const name = leftOut[change.action];
    if (name === undefined || isNewJoin(change, input) || input.limit?.includes(change.hostname)) return [];
    const details = change.details.length === 0 ? '' : ` (${change.details.join('; ')})`;
    const violation = warn(
      `its pending ${name} is not part of this onboarding${details}`,
      commandStep('To apply it', 'up', 'site.yaml'),
    );
    return [findingOf(otherChangesRule, { ...violation, subject: nodeSubject(change) })];
  });
}
