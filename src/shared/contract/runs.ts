import { z } from 'zod';
import { drainOptionsSchema } from '../model/change.ts';
import { dryRunLineSchema, dryRunSummarySchema } from '../model/dry-run.ts';
import { wireErrorSchema } from '../model/error.ts';
import { runEventSchema } from '../model/event.ts';
import { findingSchema } from '../model/finding.ts';
import { clusterIdSchema, runIdSchema, stepIdSchema } from '../model/ids.ts';
import { nodeSchema } from '../model/node.ts';
import { operationIdSchema, planSchema } from '../model/plan.ts';
import { reportFormatSchema } from '../model/report.ts';
import { rollbackLimitSchema, rollbackPlanSchema } from '../model/rollback.ts';
import {
  cancelModeSchema,
  resumeChangeNameSchema,
  runPhaseSchema,
  runSchema,
  runStepSchema,
} from '../model/run.ts';
import { revisionSchema } from '../model/site.ts';
import { defaultOperation } from '../operations/index.ts';
import { command, query, stream } from './entry.ts';
import { timeoutEditsSchema } from './run-settings.ts';

export const runHeaderSchema = runSchema.omit({ plan: true, owner: true });
export type RunHeader = z.infer<typeof runHeaderSchema>;

export const runNodeSchema = nodeSchema.pick({
  id: true,
  hostname: true,
  role: true,
  isInitial: true,
  status: true,
  internalIp: true,
});
export type RunNode = z.infer<typeof runNodeSchema>;

/** The state of a run after event `lastSequence`. */
export const runSnapshotSchema = z.object({
  takenAt: z.string(),
  siteName: z.string(),
  clusterName: z.string(),
  run: runSchema.omit({ owner: true }),
  phases: z.array(runPhaseSchema),
  steps: z.array(runStepSchema),
  /** When each waiting step started its current wait. */
  waits: z.array(z.object({ stepId: stepIdSchema, since: z.string() })),
  findings: z.array(findingSchema),
  /** The initial server, other servers, then agents, each by hostname. */
  nodes: z.array(runNodeSchema),
  lastSequence: z.number().int().nonnegative(),
});
export type RunSnapshot = z.infer<typeof runSnapshotSchema>;

/** A run's events after `after`, up to and including `lastSequence`, without log lines. */
export const runUpdateSchema = z.object({
  after: z.number().int().nonnegative(),
  events: z.array(runEventSchema),
  lastSequence: z.number().int().nonnegative(),
});
export type RunUpdate = z.infer<typeof runUpdateSchema>;

/** Where a run would resume, and what has changed since its plan was made. */
export const resumePreviewSchema = z.object({
  /** Null if all steps are complete and only the result was not saved. */
  point: z
    .object({
      phase: z.string(),
      /** The phase's number in the plan, from 1. */
      number: z.number().int(),
      phases: z.number().int(),
      step: z.string(),
      completedSteps: z.number().int(),
      totalSteps: z.number().int(),
    })
    .nullable(),
  /** Each has to be accepted by name. */
  changes: z.array(
    z.object({ name: resumeChangeNameSchema, what: z.string(), details: z.array(z.string()) }),
  ),
  /**
   * Hosts that remain to be uninstalled; null if the run does not delete the cluster. Otherwise the user must type the cluster
   * name.
   */
  uninstalls: z.array(z.string()).nullable(),
  /** The phases that will run. One without `skipWarning` cannot be skipped. */
  phases: z.array(
    z.object({
      id: z.string(),
      title: z.string(),
      timeoutMs: z.number(),
      skipWarning: z.string().nullable(),
      hasFailed: z.boolean(),
    }),
  ),
  revision: revisionSchema,
});
export type ResumePreview = z.infer<typeof resumePreviewSchema>;

/** The cluster name, typed to confirm an irreversible action. */
const typedNameSchema = z.string().max(300).default('');

const limitSchema = rollbackLimitSchema.default({ kind: 'all' });

/** Names of unreachable hosts to skip. */
const withoutSchema = z.array(z.string().max(300)).max(2000).default([]);

export const rollbackPreviewSchema = z.object({
  plan: rollbackPlanSchema,
  /** Whether the rollback changes hosts. If so, the user must type the cluster name. */
  touchesHosts: z.boolean(),
  /** Whether it may drain nodes that joined a running cluster. */
  drains: z.boolean().optional(),
  /** Whether there is anything to do: steps to roll back, or a result that was not saved. */
  isOpen: z.boolean(),
});
export type RollbackPreview = z.infer<typeof rollbackPreviewSchema>;

export const runOptionsInputSchema = z.object({
  /** Phase ids. */
  pauseBefore: z.array(z.string()).max(100).default([]),
  /** Whether to pause after each batch that changed hosts. */
  pauseBetween: z.boolean().default(false),
  /** The only hosts to change: host names, `servers` or `agents`. All hosts when absent. */
  limit: z.array(z.string().max(253)).optional(),
  /** Restart the nodes although no setting requires it. */
  restart: z.boolean().optional(),
  /** Fix the missing prerequisites of the cluster's components on new hosts. */
  fix: z.boolean().optional(),
  drain: drainOptionsSchema.optional(),
  /** Other tooling joins the new nodes. */
  watchJoin: z.boolean().optional(),
  /** The reason for restarting servers although etcd loses quorum meanwhile. */
  quorumOverride: z.string().trim().min(1).max(500).optional(),
  skip: z
    .array(z.object({ phaseId: z.string(), reason: z.string().max(500) }))
    .max(100)
    .default([]),
});
export type RunOptionsInput = z.infer<typeof runOptionsInputSchema>;

export const planRequestSchema = z.object({
  clusterId: clusterIdSchema,
  operation: operationIdSchema.default(defaultOperation),
  options: runOptionsInputSchema.prefault({}),
});
export type PlanRequest = z.infer<typeof planRequestSchema>;

/** A plan, with the revision of the site that it was made from. */
export const shownPlanSchema = planSchema.extend({ revision: revisionSchema });
export type ShownPlan = z.infer<typeof shownPlanSchema>;

/**
 * The parts of a plan that the user confirms. The revision covers all settings. Steps and findings are listed because they also depend
 * on the run's options, on node statuses and on the bundle's files. The whole plan of a large cluster would not fit in a message.
 */
export const planOutlineSchema = shownPlanSchema
  .pick({ revision: true, clusterId: true, operation: true, madeWith: true, pauseBetween: true, drain: true })
  .extend({
    phases: z.array(
      z.object({
        id: z.string(),
        skip: z.string().nullable(),
        pauseBefore: z.boolean(),
        batches: z.array(z.array(stepIdSchema)),
      }),
    ),
    /** Rule, severity and subject of each warning or blocker. The text is omitted because it may contain times. */
    findings: z.array(z.string()),
    /** The steps whose diff was shown. */
    diffs: z.array(stepIdSchema).optional(),
  });
export type PlanOutline = z.infer<typeof planOutlineSchema>;

export function outlineOf(plan: ShownPlan): PlanOutline {
  const { revision, clusterId, operation, madeWith, pauseBetween, drain } = plan;
  const phases = plan.phases.map(({ id, skip, pauseBefore, batches }) => ({
    id,
    skip,
    pauseBefore,
    batches: batches.map((batch) => batch.map((step) => step.id)),
  }));
  const findings = plan.findings
    .filter(({ severity }) => severity !== 'ok')
    .map(({ rule, severity, subject }) => `${rule} ${severity} ${subject.kind} ${subject.name}`)
    .toSorted();
  const diffs = plan.diffs && { diffs: plan.diffs.map(({ stepId }) => stepId) };
  return { revision, clusterId, operation, madeWith, pauseBetween, drain, phases, findings, ...diffs };
}

const rangeSchema = z.object({ minMs: z.number().nonnegative(), maxMs: z.number().nonnegative() });

/** Durations of earlier successful runs. */
export const runDurationsSchema = z.object({
  /** The number of runs measured. */
  runs: z.number().int().nonnegative(),
  total: rangeSchema.nullable(),
  /** Only phases that changed something, because the others do not predict the next run. */
  phases: z.array(rangeSchema.extend({ phaseId: z.string() })),
});
export type RunDurations = z.infer<typeof runDurationsSchema>;

/** The output of a dry run since the previous item. */
export const dryRunUpdateSchema = z.object({
  lines: z.array(dryRunLineSchema),
  /** The result; null while the dry run is in progress. */
  end: z
    .object({
      summary: dryRunSummarySchema,
      findings: z.array(findingSchema),
      error: wireErrorSchema.nullable(),
    })
    .nullable(),
});
export type DryRunUpdate = z.infer<typeof dryRunUpdateSchema>;

export const runsEntries = {
  /** Newest first. `more` is true if there are older runs beyond the limit. */
  'runs.list': query(
    z.object({
      clusterId: clusterIdSchema.nullable(),
      limit: z.number().int().min(1).max(500).default(100),
    }),
    z.object({
      runs: z.array(runHeaderSchema.extend({ clusterName: z.string() })),
      more: z.boolean(),
    }),
  ),
  'runs.snapshot': query(z.object({ runId: runIdSchema }), runSnapshotSchema),
  /** The plan that a run would follow if it started now. Reads the hosts of a running cluster. */
  'runs.plan': query(planRequestSchema, shownPlanSchema),
  /** The phases that can be skipped, each with the warning that is shown next to the option. */
  'runs.skippable': query(
    z.object({ operation: operationIdSchema }),
    z.array(z.object({ phaseId: z.string(), warning: z.string() })),
  ),
  /** Durations of earlier runs of the same operation, on clusters with the same distribution. */
  'runs.durations': query(
    z.object({ clusterId: clusterIdSchema, operation: operationIdSchema }),
    runDurationsSchema,
  ),
  /** Checks the hosts and reports what a run would do. Changes nothing. Closing the stream cancels it. */
  'runs.dryRun': stream(planRequestSchema, dryRunUpdateSchema),
  /** Starts the plan that was shown, and fails if that plan is stale. An irreversible operation, or a plan that removes a node, requires the typed cluster name. */
  'runs.start': command(
    planRequestSchema.extend({ shown: planOutlineSchema, typedName: typedNameSchema }),
    z.object({ runId: runIdSchema }),
  ),
  'runs.cancel': command(
    z.object({ runId: runIdSchema, mode: cancelModeSchema.default('soon') }),
    z.object({}),
  ),
  /** Contacts no host. Fails if the run cannot be resumed even with all changes accepted. */
  'runs.resumePlan': query(z.object({ runId: runIdSchema }), resumePreviewSchema),
  /**
   * Resumes a run. Fails if a change since the plan is not accepted by name, or if the preview is stale. An operation that deletes
   * a cluster requires the typed cluster name again.
   */
  'runs.resume': command(
    z.object({
      runId: runIdSchema,
      accept: z.array(resumeChangeNameSchema).default([]),
      without: withoutSchema,
      /** The cluster name, typed to confirm creating the cluster although a skipped host may already run it. */
      newCluster: z.string().max(300).optional(),
      skip: runOptionsInputSchema.shape.skip,
      /** They are saved with the cluster. */
      timeouts: timeoutEditsSchema.default({}),
      shown: resumePreviewSchema,
      typedName: typedNameSchema,
    }),
    z.object({ runId: runIdSchema }),
  ),
  /** The steps that a rollback would undo. Contacts no host. */
  'runs.rollbackPlan': query(z.object({ runId: runIdSchema, limit: limitSchema }), rollbackPreviewSchema),
  /**
   * Rolls back a run. `steps` are the confirmed steps in order, and the call fails if they are stale. A rollback that changes hosts
   * requires the typed cluster name. Returns when the evidence is saved, just before the first step is rolled back.
   */
  'runs.rollback': command(
    z.object({
      runId: runIdSchema,
      limit: limitSchema,
      steps: z.array(stepIdSchema),
      without: withoutSchema,
      /** Whether drains may delete data. */
      force: z.boolean().default(false),
      typedName: typedNameSchema,
    }),
    z.object({ runId: runIdSchema }),
  ),
  /** The report as a self-contained file, without scripts or external resources. */
  'runs.report': query(
    z.object({ runId: runIdSchema, format: reportFormatSchema }),
    z.object({ fileName: z.string(), mediaType: z.string(), content: z.base64() }),
  ),
  /**
   * Updates after a snapshot. If `after` is greater than the reader's last number, the reader missed events and takes a new
   * snapshot.
   */
  'runs.follow': stream(
    z.object({ runId: runIdSchema, afterSequence: z.number().int().nonnegative() }),
    runUpdateSchema,
  ),
  /**
   * Events in batches. With a run id: its events after `afterSequence`, then new ones. Without: new events of all runs except log
   * lines, so sequence numbers have gaps.
   */
  'runs.events': stream(
    z.object({ runId: runIdSchema.nullable(), afterSequence: z.number().int().nonnegative() }),
    z.array(runEventSchema),
  ),
} as const;
