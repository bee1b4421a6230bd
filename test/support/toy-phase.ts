import type {
  ChangingPhase,
  Desired,
  PhaseRollback,
  Step,
} from '../../src/main/orchestrator/engine/phase.ts';
import { allApplied, inBatches, nodeOf } from '../../src/main/orchestrator/phases/steps.ts';
import { MusterError } from '../../src/shared/model/error.ts';
import type { Node } from '../../src/shared/model/node.ts';

/** The effects of toy phases, and a log of their changes in order. */
export interface ToyState {
  readonly done: Set<string>;
  readonly log: string[];
}

export interface ToyOptions {
  readonly id?: string;
  readonly size?: number;
  readonly nodes?: (desired: Desired) => readonly Node[];
  /** Hostnames whose step fails. */
  readonly fails?: ReadonlySet<string>;
  /** Hostnames whose check is never met after the step is applied. */
  readonly stuck?: ReadonlySet<string>;
  /** The number of checks until an applied step is met. */
  readonly checksUntilMet?: number;
  readonly nodeStatus?: ChangingPhase['nodeStatus'];
  readonly gate?: ChangingPhase['gate'];
}

/** A phase over an in-memory state: `run` adds the host to a set, and `verify` checks the set. */
export function toyPhase(state: ToyState, options: ToyOptions = {}): ChangingPhase {
  const { id = 'toy', size = 50, checksUntilMet = 0 } = options;
  const seen = new Map<string, number>();
  const key = (step: Step) => `${id}/${nodeOf(step).hostname}`;
  return {
    kind: 'change',
    changes: 'hosts',
    id,
    title: `Toy ${id}`,
    purpose: 'Play.',
    undo: 'Forget it.',
    ...(options.nodeStatus && { nodeStatus: options.nodeStatus }),
    ...(options.gate && { gate: options.gate }),
    plan: (desired) =>
      inBatches(id, (options.nodes ?? ((all) => all.nodes))(desired), {
        size,
        title: ({ hostname }) => `Play on ${hostname}`,
      }),
    verify: async (_ctx, step) => {
      const { hostname } = nodeOf(step);
      const count = seen.get(key(step)) ?? 0;
      if (step.appliedAt !== null) seen.set(key(step), count + 1);
      const ready = state.done.has(key(step)) && count >= checksUntilMet && !options.stuck?.has(hostname);
      return ready
        ? { state: 'met', evidence: `${hostname} plays` }
        : { state: 'pending', waitingFor: `${hostname} to play`, reason: `check ${count}` };
    },
    run: async (_ctx, batch) => {
      state.log.push(`${id}: ${batch.map((step) => nodeOf(step).hostname).join(' ')}`);
      for (const step of batch) {
        if (!options.fails?.has(nodeOf(step).hostname)) state.done.add(key(step));
      }
      const results = new Map(allApplied(batch));
      for (const step of batch) {
        if (options.fails?.has(nodeOf(step).hostname)) {
          const error = new MusterError('ansible-failed', 'the toy broke', { fix: 'Get another.' });
          results.set(step.id, { ok: false, error });
        }
      }
      return results;
    },
  };
}

export interface ToyRollbackOptions
  extends Pick<PhaseRollback, 'singleBatch' | 'gate' | 'removeFromCluster' | 'nodeStatus' | 'installStage'> {
  /** Hostnames whose rollback fails. A test can change the set later. */
  readonly fails?: ReadonlySet<string>;
  /** Unreachable hostnames. */
  readonly lost?: ReadonlySet<string>;
  /** The number of checks for which an undone step is still visible. */
  readonly checksUntilMet?: number;
}

/** Adds a rollback to a toy phase: `undo` removes the host from the set. */
export function withRollback(
  phase: ChangingPhase,
  state: ToyState,
  options: ToyRollbackOptions = {},
): ChangingPhase {
  const {
    fails,
    lost,
    checksUntilMet = 0,
    singleBatch = false,
    gate,
    removeFromCluster,
    nodeStatus,
    installStage,
  } = options;
  const seen = new Map<string, number>();
  const key = (step: Step) => `${phase.id}/${nodeOf(step).hostname}`;
  const rollback: PhaseRollback = {
    singleBatch,
    ...(gate && { gate }),
    ...(removeFromCluster && { removeFromCluster }),
    ...(nodeStatus && { nodeStatus }),
    ...(installStage && { installStage }),
    isUndone: async (_ctx, step) => {
      const { hostname } = nodeOf(step);
      if (lost?.has(hostname)) throw new MusterError('host-unreachable', `${hostname} does not answer.`);
      const count = seen.get(key(step)) ?? 0;
      if (step.appliedAt !== null) seen.set(key(step), count + 1);
      const gone = !state.done.has(key(step)) && (step.appliedAt === null || count >= checksUntilMet);
      return gone
        ? { state: 'met', evidence: `${hostname} is quiet` }
        : { state: 'pending', waitingFor: `${hostname} to be quiet`, reason: `check ${count}` };
    },
    undo: async (_ctx, batch) => {
      state.log.push(`undo ${phase.id}: ${batch.map((step) => nodeOf(step).hostname).join(' ')}`);
      const results = new Map(allApplied(batch));
      for (const step of batch) {
        if (!fails?.has(nodeOf(step).hostname)) state.done.delete(key(step));
        else {
          const error = new MusterError('ansible-failed', 'the toy is stuck', { fix: 'Pull harder.' });
          results.set(step.id, { ok: false, error });
        }
      }
      return results;
    },
  };
  return { ...phase, rollback };
}
