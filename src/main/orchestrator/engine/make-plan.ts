import { defaultDrain } from '../../../shared/model/change.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { Finding } from '../../../shared/model/finding.ts';
import { PLAN_VERSION, type Plan, type PlannedPhase } from '../../../shared/model/plan.ts';
import { appVersion } from '../../platform/version.ts';
import { desiredSettings } from './desired-settings.ts';
import { limitedBatches } from './limit.ts';
import {
  type Desired,
  type Operation,
  type Phase,
  repeats,
  rollbackOf,
  skipReasonOf,
  timeoutMsOf,
} from './phase.ts';

/** Options that every operation has. They are saved in the plan. */
export interface RunOptions {
  /** Phase ids. */
  readonly pauseBefore: readonly string[];
  /** Pause after each batch that changed a host. */
  readonly pauseBetween: boolean;
  /** The reason for skipping, by phase id. */
  readonly skip: ReadonlyMap<string, string>;
}

export const defaultRunOptions: RunOptions = { pauseBefore: [], pauseBetween: false, skip: new Map() };

export interface PlanRequest {
  readonly operation: Operation;
  readonly desired: Desired;
  readonly findings: readonly Finding[];
  /** ISO 8601. */
  readonly madeAt: string;
  readonly options?: RunOptions;
  /** Replaces the timeout of every phase. */
  readonly deadlineMs?: number;
}

/**
 * Lists the phases and steps of an operation. Phases without steps are omitted. Pure.
 * @throws MusterError `bad-input` if an option names a phase that does not exist or cannot be skipped.
 */
export function makePlan(request: PlanRequest): Plan {
  const { operation, desired, findings, madeAt, options = defaultRunOptions } = request;
  checkOptions(operation, options);
  const phases = operation.phases.flatMap((phase): PlannedPhase[] => {
    const batches = limitedBatches(phase, desired).map((batch) => batch.map((step) => ({ ...step })));
    const stepCount = batches.flat().length;
    if (stepCount === 0) return [];
    const { id, title, purpose, undo, timeout: declared = { seconds: 600 } } = phase;
    const timeout = typeof declared === 'function' ? declared(desired) : declared;
    return [
      {
        id,
        title,
        purpose,
        undo,
        reversal: reversalOf(phase),
        skip: skipReasonOf(phase, options.skip),
        pauseBefore: options.pauseBefore.includes(id),
        deadlineMs:
          timeoutMsOf(id, desired) ??
          request.deadlineMs ??
          (timeout.seconds + (timeout.secondsPerStep ?? 0) * stepCount) * 1000,
        batches,
      },
    ];
  });
  return {
    version: PLAN_VERSION,
    operation: operation.id,
    clusterId: desired.cluster.id,
    clusterName: desired.cluster.name,
    madeAt,
    madeWith: appVersion,
    desired: desiredSettings(desired),
    stageBefore: desired.cluster.installStage,
    pauseBetween: options.pauseBetween,
    mayCreateCluster: desired.mayCreateCluster === true,
    ...(desired.limit !== undefined && { limit: desired.limit }),
    ...(desired.changes !== undefined && { changes: desired.changes }),
    ...(desired.fix === true && { fix: true }),
    drain: desired.drain ?? defaultDrain,
    phases,
    findings: [...findings],
  };
}

function reversalOf(phase: Phase): PlannedPhase['reversal'] {
  if (repeats(phase)) return 'nothing';
  return rollbackOf(phase) === undefined ? 'irreversible' : 'reversible';
}

/** @throws MusterError `bad-input`, as {@link makePlan}. */
export function checkOptions(
  { id: operationId, phases }: Operation,
  { pauseBefore, skip }: RunOptions,
): void {
  const ids = phases.map(({ id }) => id);
  const unknown = [...pauseBefore, ...skip.keys()].find((id) => !ids.includes(id));
  if (unknown !== undefined) {
    throw new MusterError('bad-input', `There is no phase "${unknown}" in ${operationId}.`, {
      fix: `Use one of: ${ids.join(', ')}.`,
    });
  }
  const skippable = phases.filter(({ skipWarning }) => skipWarning !== undefined).map(({ id }) => id);
  for (const [id, reason] of skip) {
    if (!skippable.includes(id)) {
      throw new MusterError('bad-input', `The phase "${id}" cannot be skipped: later phases depend on it.`, {
        fix: `Phases that can be skipped: ${skippable.join(', ') || 'none'}.`,
      });
    }
    if (reason.trim() === '') {
      throw new MusterError('bad-input', `Skipping "${id}" needs a reason, which is saved in the report.`, {
        fix: `Add the reason: --skip ${id}="…"`,
      });
    }
  }
}
