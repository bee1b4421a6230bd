import { MusterError } from '../../../shared/model/error.ts';
import type { Finding } from '../../../shared/model/finding.ts';
import type { Plan, PlannedDiff } from '../../../shared/model/plan.ts';
import { block, findingOf, nodeSubject } from '../../../shared/rules/preflight/rule.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import { mapLimited } from '../../platform/concurrency.ts';
import { type Operation, type PhaseReview, phaseOf, type ReadTools, type Step, toStep } from './phase.ts';

const PARALLEL_STEPS = 10;

export interface ReviewedPlan {
  readonly plan: Plan;
  /** Findings about steps whose diff could not be shown. Such a plan must not be started. */
  readonly blockers: readonly Finding[];
}

/** Adds the diffs of the phases that have a review and are not skipped, or the reasons why they would fail. Changes nothing. */
export async function reviewPlan(
  ctx: CallContext,
  plan: Plan,
  operation: Operation,
  tools: ReadTools,
): Promise<ReviewedPlan> {
  const results: (PlannedDiff | Finding | null)[] = [];
  for (const { id, title, skip, batches, deadlineMs } of plan.phases) {
    const phase = phaseOf(operation, id);
    const review = phase.kind === 'change' ? phase.review : undefined;
    if (review === undefined || skip !== null) continue;
    const found = await withDeadline(ctx, { ms: deadlineMs, what: `Planning "${title}"` }, (limited) =>
      mapLimited(batches.flat(), PARALLEL_STEPS, (step) =>
        reviewStep(limited, review, toStep(step, tools), tools),
      ),
    );
    ctx.signal.throwIfAborted();
    results.push(...found);
  }
  const diffs = results.filter((result) => result !== null && 'diff' in result);
  const blockers = results.filter((result) => result !== null && 'rule' in result);
  return {
    plan: { ...plan, ...(diffs.length > 0 && { diffs }), findings: [...plan.findings, ...blockers] },
    blockers,
  };
}

async function reviewStep(
  ctx: CallContext,
  review: PhaseReview,
  step: Step,
  tools: ReadTools,
): Promise<PlannedDiff | Finding | null> {
  try {
    const diff = await review.diffOf(ctx, step, tools);
    const { vault } = tools;
    return diff && { stepId: step.id, title: vault.redact(diff.title), diff: vault.redact(diff.diff) };
  } catch (error) {
    if (!(error instanceof MusterError) || error.code === 'cancelled') throw error;
    const cluster = { kind: 'cluster', name: tools.desired.cluster.name } as const;
    const violation = block(error.message.replace(/\.$/, ''), ...(error.fix ?? []));
    return findingOf(review.rule, { ...violation, subject: step.node ? nodeSubject(step.node) : cluster });
  }
}
