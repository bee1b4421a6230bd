import { z } from 'zod';
import { clusterStateSchema } from './live-state.ts';

/** Anything that can work or not. A workload counts its pods; everything else is 1 of 1, or 0 of 1. */
const partSchema = z.object({
  kind: z.string(),
  /** With its namespace, if it has one. */
  name: z.string(),
  ready: z.number(),
  desired: z.number(),
});
export type HealthPart = z.infer<typeof partSchema>;

/** The kind of the part that says whether a node has enough memory, disk space and process ids. */
export const PRESSURE_KIND = 'Pressure';

/** A cluster before or after an onboarding. It is saved with the run. */
export const clusterHealthSchema = z.object({
  readAt: z.string(),
  capacity: clusterStateSchema.shape.capacity,
  parts: z.array(partSchema),
});
export type ClusterHealth = z.infer<typeof clusterHealthSchema>;

export const healthNames = { before: 'health-before', after: 'health-after' } as const;

/** Null if the text is missing or damaged. */
export function parseHealth(text: string | null): ClusterHealth | null {
  try {
    return clusterHealthSchema.parse(JSON.parse(text ?? ''));
  } catch {
    return null;
  }
}
