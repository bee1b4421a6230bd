import type { NodeId } from '../../model/ids.ts';
import type { Plan } from '../../model/plan.ts';
import type { StepStatus } from '../../model/run.ts';
import { quorumOf, toleranceOf } from './quorum.ts';

/** The fault tolerance of etcd after a step that adds a voter. */
export interface VotersRow {
  /** Null for the current state. */
  readonly host: string | null;
  /** Position of the phase in the plan, from 1; null for the current state. */
  readonly phase: number | null;
  readonly votes: number;
  readonly quorum: number;
  readonly mayFail: number;
  /** True with exactly two voters: the failure of either one stops the cluster. */
  readonly isDangerous: boolean;
}

/** Each step of these phases adds one server to etcd, and is done only when that server votes. */
const joinPhases: ReadonlySet<string> = new Set(['install-initial-server', 'join-servers']);

/**
 * Returns one row for the current state and one for each step that adds a voter. Empty if no server joins or there will be only
 * one.
 * @param voting the servers that are saved as active.
 */
export function plannedVoters(
  { phases }: Pick<Plan, 'phases'>,
  voting: ReadonlySet<NodeId>,
  hostOf: (id: NodeId) => string,
): readonly VotersRow[] {
  const joins = phases.flatMap(({ id, batches }, index) =>
    joinPhases.has(id) ? batches.flat().map(({ nodeId }) => ({ nodeId, phase: index + 1 })) : [],
  );
  const newVoters = joins.flatMap(({ nodeId, phase }) =>
    nodeId === null || voting.has(nodeId) ? [] : [{ nodeId, phase }],
  );
  if (voting.size + newVoters.length < 2 || newVoters.length === 0) return [];
  const row = (votes: number, more: Pick<VotersRow, 'host' | 'phase'>): VotersRow => {
    const mayFail = toleranceOf(votes);
    const isDangerous = votes > 1 && mayFail === 0;
    return { ...more, votes, quorum: votes === 0 ? 0 : quorumOf(votes), mayFail, isDangerous };
  };
  return [
    row(voting.size, { host: null, phase: null }),
    ...newVoters.map(({ nodeId, phase }, index) =>
      row(voting.size + index + 1, { host: hostOf(nodeId), phase }),
    ),
  ];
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

/** Updates the known voters after a step changes status. A server with an unfinished step is not known to vote. */
export function votersAfter(before: KnownVoters | null, step: VoterStep, at: string): KnownVoters | null {
  const { phaseId, nodeId, status } = step;
  const isDone = status === 'done' || status === 'unchanged';
  if (phaseId === VERIFY_PHASE) return isDone && before !== null ? { ...before, at } : before;
  if (!joinPhases.has(phaseId) || nodeId === null) return before;
  const others = before?.nodeIds.filter((id) => id !== nodeId) ?? [];
  if (isDone) return { nodeIds: [...others, nodeId], at };
  return before === null || others.length === 0 ? null : { ...before, nodeIds: others };
}

/** Derives the known voters from a run's steps, which can be in any order. */
export function knownVoters(
  steps: readonly (VoterStep & { readonly finishedAt: string | null })[],
): KnownVoters | null {
  const finished = steps.filter(({ finishedAt }) => finishedAt !== null);
  const inOrder = finished.toSorted((a, b) => ((a.finishedAt ?? '') < (b.finishedAt ?? '') ? -1 : 1));
  return inOrder.reduce<KnownVoters | null>(
    (known, step) => votersAfter(known, step, step.finishedAt ?? ''),
    null,
  );
}
