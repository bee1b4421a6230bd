import { isRemoval, type NodeChange } from '../../model/change.ts';
import type { NodeId } from '../../model/ids.ts';
import type { Node } from '../../model/node.ts';
import type { Plan } from '../../model/plan.ts';
import type { StepStatus } from '../../model/run.ts';
import { quorumOf } from './quorum.ts';

/** The fault tolerance of etcd after a step that adds or removes a voter. */
export interface VotersRow {
  /** Null for the current state. */
  readonly host: string | null;
  /** Whether the host leaves etcd. Otherwise it joins. */
  readonly leaves: boolean;
  readonly votes: number;
  readonly quorum: number;
  readonly mayFail: number;
  /** There are several voters, and the failure of any healthy one stops the cluster. */
  readonly isDangerous: boolean;
}

/** Each step of these phases adds one server to etcd, and is done only when that server votes. */
const joinPhases: ReadonlySet<string> = new Set(['install-initial-server', 'join-servers']);

/** Each step of these phases removes one node, which may be a voter. */
const removalPhases: ReadonlySet<string> = new Set(['remove-dead', 'remove-to-reinstall', 'remove-servers']);

/**
 * For a running cluster, returns one row for each server that joins or leaves, as planned from the live members. For an install,
 * returns one row for the current state and one for each step that adds a voter, or nothing if there will be only one.
 * @param voting the servers that are saved as active.
 */
export function plannedVoters(
  { phases, changes }: Pick<Plan, 'phases' | 'changes'>,
  voting: ReadonlySet<NodeId>,
  hostOf: (id: NodeId) => string,
): readonly VotersRow[] {
  if (changes !== undefined) return changes.flatMap(rowsOfChange);
  const newVoters = phases
    .flatMap(({ id, batches }) => (joinPhases.has(id) ? batches.flat() : []))
    .flatMap(({ nodeId }) => (nodeId === null || voting.has(nodeId) ? [] : [hostOf(nodeId)]));
  if (voting.size + newVoters.length < 2 || newVoters.length === 0) return [];
  return [null, ...newVoters].map((host, index) => {
    const voters = voting.size + index;
    return { host, leaves: false, ...toleranceWith({ voters, healthy: voters }) };
  });
}

function rowsOfChange(change: NodeChange): readonly VotersRow[] {
  const leaves = isRemoval(change) || change.action === 'remove-member';
  if (change.etcd === null || !(leaves || change.action === 'join')) return [];
  return [{ host: change.hostname, leaves, ...toleranceWith(change.etcd) }];
}

function toleranceWith({ voters, healthy }: NonNullable<NodeChange['etcd']>) {
  const quorum = voters === 0 ? 0 : quorumOf(voters);
  const mayFail = Math.max(0, healthy - quorum);
  return { votes: voters, quorum, mayFail, isDangerous: voters > 1 && mayFail === 0 };
}

/** The servers that are known to be etcd voters, and when that was last checked. */
export interface KnownVoters {
  readonly nodeIds: readonly NodeId[];
  /** ISO 8601, by the laptop's clock. */
  readonly at: string;
}

/** This phase is done only when all servers are voters. */
const VERIFY_PHASE = 'verify-cluster';

export interface VoterStep {
  readonly phaseId: string;
  readonly nodeId: NodeId | null;
  readonly status: StepStatus;
}

/**
 * The voters that planning found in a running cluster. A run has no join step for them. Null for an install.
 * @param nodes the cluster's saved nodes.
 */
export function votersAtStart(
  { changes, madeAt }: Pick<Plan, 'changes' | 'madeAt'>,
  nodes: readonly Pick<Node, 'id' | 'role' | 'status'>[],
): KnownVoters | null {
  if (changes === undefined) return null;
  const wasVoter = (id: NodeId) => {
    const first = changes.find(({ nodeId, role }) => nodeId === id && role === 'server');
    return first === undefined || !['join', 'repair', 'remove-dead'].includes(first.action);
  };
  const nodeIds = nodes
    .filter(({ id, role, status }) => role === 'server' && status !== 'pending' && wasVoter(id))
    .map(({ id }) => id);
  return nodeIds.length === 0 ? null : { nodeIds, at: madeAt };
}

/** Updates the known voters after a step changes status. A server with an unfinished step is not known to vote. */
export function votersAfter(before: KnownVoters | null, step: VoterStep, at: string): KnownVoters | null {
  const { phaseId, nodeId, status } = step;
  const isDone = status === 'done' || status === 'unchanged';
  if (phaseId === VERIFY_PHASE) return isDone && before !== null ? { ...before, at } : before;
  if (nodeId === null) return before;
  if (removalPhases.has(phaseId)) return isDone ? withoutVoter(before, nodeId) : before;
  if (!joinPhases.has(phaseId)) return before;
  const others = withoutVoter(before, nodeId);
  return isDone ? { nodeIds: [...(others?.nodeIds ?? []), nodeId], at } : others;
}

function withoutVoter(voters: KnownVoters | null, nodeId: NodeId): KnownVoters | null {
  const nodeIds = voters?.nodeIds.filter((id) => id !== nodeId) ?? [];
  return voters === null || nodeIds.length === 0 ? null : { ...voters, nodeIds };
}

/** Derives the known voters from a run's steps, which can be in any order. */
export function knownVoters(
  steps: readonly (VoterStep & { readonly finishedAt: string | null })[],
  atStart: KnownVoters | null = null,
): KnownVoters | null {
  const finished = steps.filter(({ finishedAt }) => finishedAt !== null);
  const inOrder = finished.toSorted((a, b) => ((a.finishedAt ?? '') < (b.finishedAt ?? '') ? -1 : 1));
  return inOrder.reduce<KnownVoters | null>(
    (known, step) => votersAfter(known, step, step.finishedAt ?? ''),
    atStart,
  );
}
