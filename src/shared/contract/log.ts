import { z } from 'zod';
import { logFilterSchema, runEventSchema, sequenceRangeSchema } from '../model/event.ts';
import { nodeIdSchema, runIdSchema } from '../model/ids.ts';
import { query, stream } from './entry.ts';

/** The most lines in one call. The app requests only the lines that it shows. */
export const MAX_LOG_LINES = 2000;

const rangesSchema = z
  .array(sequenceRangeSchema)
  .max(MAX_LOG_LINES)
  .refine((ranges) => ranges.every(([from, to]) => from <= to), 'a range ends before it starts')
  .refine(
    (ranges) => ranges.reduce((sum, [from, to]) => sum + to - from + 1, 0) <= MAX_LOG_LINES,
    `more than ${MAX_LOG_LINES} lines`,
  );

/** The sequence numbers of events that match a filter, and how far the search got. */
export const logMatchesSchema = z.object({
  /** In order, continuing from the previous item. */
  ranges: z.array(sequenceRangeSchema),
  scannedTo: z.number().int().nonnegative(),
  /** The newest event at that time. The search continues while `scannedTo` is less. */
  lastSequence: z.number().int().nonnegative(),
});
export type LogMatches = z.infer<typeof logMatchesSchema>;

/** The last lines of a node's systemd journal. */
export const nodeJournalSchema = z.object({
  host: z.string(),
  unit: z.string(),
  readAt: z.string(),
  /** Oldest first, with timestamps. Secrets are redacted. */
  lines: z.array(z.string()),
});
export type NodeJournal = z.infer<typeof nodeJournalSchema>;

export const MAX_HOST_LOG_LINES = 100_000;
export const unitNamePattern = /^[\w@:.\\-]{1,255}$/;
/** `NAMESPACE/NAME`. */
export const podNamePattern = /^[a-z0-9-]{1,63}\/[a-z0-9.-]{1,253}$/;

const hostLogSourceSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.enum(['system', 'boot', 'previous-boot']) }),
  z.object({ kind: z.enum(['unit', 'pod']), name: z.string().max(320) }),
]);
export type HostLogSource = z.infer<typeof hostLogSourceSchema>;

/** The boot log is longer, because its start matters. */
export function defaultLogLines({ kind }: HostLogSource): number {
  return kind === 'boot' ? 5000 : 200;
}

const hostLogRequestSchema = z.object({
  nodeId: nodeIdSchema,
  source: hostLogSourceSchema,
  /** The number of existing lines to start with. For a pod, it applies to each container. */
  lines: z.number().int().min(0).max(MAX_HOST_LOG_LINES),
  follow: z.boolean(),
});
export type HostLogRequest = z.infer<typeof hostLogRequestSchema>;

const hostLogSourcesSchema = z.object({ units: z.array(z.string()), pods: z.array(z.string()) });
export type HostLogSources = z.infer<typeof hostLogSourcesSchema>;

/** The app keeps only sequence numbers and requests the lines that it shows, so a log can be of any length. */
export const logEntries = {
  /** The events of a run that match a filter: existing ones first, then new ones. */
  'log.matches': stream(z.object({ runId: runIdSchema, filter: logFilterSchema }), logMatchesSchema),
  /** Events by sequence number, in order. */
  'log.lines': query(z.object({ runId: runIdSchema, ranges: rangesSchema }), z.array(runEventSchema)),
  /** Reads the journal from the host. Changes nothing there. */
  'log.nodeJournal': query(
    z.object({ runId: runIdSchema, nodeId: nodeIdSchema, lines: z.number().int().min(1).max(1000) }),
    nodeJournalSchema,
  ),
  /** The units and pods that have a log on a host. */
  'log.hostSources': query(z.object({ nodeId: nodeIdSchema }), hostLogSourcesSchema),
  /** Batches of lines from a host, without secrets and control characters. The first batch is empty. */
  'log.host': stream(hostLogRequestSchema, z.array(z.string())),
} as const;
