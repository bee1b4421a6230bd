import { z } from 'zod';
import { installStageSchema } from './cluster.ts';
import { wireErrorSchema } from './error.ts';
import { findingSchema } from './finding.ts';
import { clusterIdSchema, nodeIdSchema, runIdSchema, stepIdSchema } from './ids.ts';
import { nodeStatusSchema } from './node.ts';
import { phaseStatusSchema, runStatusSchema, stepStatusSchema } from './run.ts';

export const logLevelSchema = z.enum(['debug', 'info', 'warn', 'error', 'success', 'progress']);
export type LogLevel = z.infer<typeof logLevelSchema>;

/** Events are saved append-only with a sequence number. The screens and `--json` read the same rows. */
export const runEventBodySchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('run'), status: runStatusSchema, error: wireErrorSchema.nullable() }),
  z.object({ type: z.literal('phase'), phaseId: z.string(), status: phaseStatusSchema }),
  z.object({
    type: z.literal('step'),
    stepId: stepIdSchema,
    phaseId: z.string(),
    nodeId: nodeIdSchema.nullable(),
    status: stepStatusSchema,
    attempt: z.number().int(),
    waitingFor: z.string().nullable(),
    lastReason: z.string().nullable(),
    error: wireErrorSchema.nullable(),
  }),
  z.object({ type: z.literal('finding'), finding: findingSchema }),
  z.object({ type: z.literal('node'), nodeId: nodeIdSchema, status: nodeStatusSchema }),
  z.object({ type: z.literal('cluster'), clusterId: clusterIdSchema, installStage: installStageSchema }),
  z.object({
    type: z.literal('log'),
    level: logLevelSchema,
    phaseId: z.string().nullable(),
    nodeId: nodeIdSchema.nullable(),
    text: z.string(),
  }),
]);
export type RunEventBody = z.infer<typeof runEventBodySchema>;

export const runEventSchema = z.object({
  runId: runIdSchema,
  /** Counts from 1 within a run, without gaps. */
  sequence: z.number().int().positive(),
  at: z.string(),
  body: runEventBodySchema,
});
export type RunEvent = z.infer<typeof runEventSchema>;

/** Log verbosity. `main` omits debug lines and shows each wait only once. */
export const logDepthSchema = z.enum(['everything', 'main', 'warnings', 'errors']);
export type LogDepth = z.infer<typeof logDepthSchema>;

export const logFilterSchema = z.object({
  depth: logDepthSchema,
  /** Null matches all lines, including those without a node. */
  nodeId: nodeIdSchema.nullable(),
  /** Null matches all lines, including those without a phase. */
  phaseId: z.string().nullable(),
  /** Case-insensitive substring. Empty matches all lines. */
  text: z.string().max(200),
});
export type LogFilter = z.infer<typeof logFilterSchema>;

/** First and last sequence number, inclusive. */
export const sequenceRangeSchema = z.tuple([z.number().int().positive(), z.number().int().positive()]);
export type SequenceRange = z.infer<typeof sequenceRangeSchema>;
