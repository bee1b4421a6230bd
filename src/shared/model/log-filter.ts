import { z } from 'zod';
import { nodeIdSchema } from './ids.ts';

/** Log verbosity. `story` omits debug lines and shows each wait only once. */
export const logDepthSchema = z.enum(['everything', 'story', 'warnings', 'errors']);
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
