import { z } from 'zod';
import { wireErrorSchema } from '../model/error.ts';
import { hostFactsSchema } from '../model/facts.ts';
import { nodeIdSchema } from '../model/ids.ts';
import { command, stream } from './entry.ts';

export const MAX_VERIFIED_HOSTS = 5000;

const nodeIdsSchema = z.array(nodeIdSchema).min(1).max(MAX_VERIFIED_HOSTS);

/** The result of fetching a host key. It omits the characters that the user must read at the host. */
export const fetchedKeySchema = z.object({
  nodeId: nodeIdSchema,
  state: z.enum(['known', 'unknown', 'changed', 'unreachable']),
  askedAt: z.string(),
  algorithm: z.string(),
  /** The fingerprint as ssh-keygen prints it, with its first characters replaced by dots. */
  masked: z.string(),
  pinned: z.array(z.object({ fingerprint: z.string(), confirmedAt: z.string() })),
  /** Why the key could not be fetched. */
  error: wireErrorSchema.nullable(),
});
export type FetchedKey = z.infer<typeof fetchedKeySchema>;

/** The fingerprint that the user read at the host. `masked` identifies the key that was shown. */
export const keyConfirmationSchema = z.object({
  nodeId: nodeIdSchema,
  masked: z.string().max(100),
  /**
   * The start of the fingerprint, or all of it. Fewer characters never give 80 bits. The exact minimum for the key is checked when
   * it is pinned.
   */
  typed: z.string().min(14).max(300),
});
export type KeyConfirmation = z.infer<typeof keyConfirmationSchema>;

export const keyReplacementSchema = keyConfirmationSchema.extend({
  hostname: z.string().min(1).max(100),
  reason: z.string().trim().min(3).max(500),
});
export type KeyReplacement = z.infer<typeof keyReplacementSchema>;

/** The result of logging in, using sudo and collecting facts. */
export const connectionTestSchema = z.object({
  nodeId: nodeIdSchema,
  error: wireErrorSchema.nullable(),
  facts: hostFactsSchema
    .pick({ architecture: true, cpus: true, memoryBytes: true, sudo: true })
    .extend({ os: z.string() })
    .nullable(),
});
export type ConnectionTest = z.infer<typeof connectionTestSchema>;

/** The result of comparing one host's key with a list of fingerprints. */
export const listedKeySchema = z.object({
  nodeId: nodeIdSchema,
  outcome: z.enum(['confirmed', 'not-listed', 'differs', 'not-asked']),
});
export type ListedKey = z.infer<typeof listedKeySchema>;

/** Muster scans only addresses that the user typed. */
export const scanRequestSchema = z.object({
  /** For example `10.0.0.0/24` or `10.0.0.5-90`. The handler validates it. */
  range: z.string().max(100),
  port: z.number().int().min(1).max(65535),
  /** Whether the user allowed scanning public addresses. */
  mayBePublic: z.boolean(),
});
export type ScanRequest = z.infer<typeof scanRequestSchema>;

/** The progress of a scan, and the host that was just found, if any. */
export const scanItemSchema = z.object({
  asked: z.number().int(),
  of: z.number().int(),
  /** `index` is the position in the range. `greeting` is the host's SSH banner, on one line. */
  found: z.object({ index: z.number().int(), address: z.string(), greeting: z.string() }).nullable(),
});
export type ScanItem = z.infer<typeof scanItemSchema>;

/** Finding hosts, verifying their keys and testing the login. */
export const hostVerificationEntries = {
  /** Finds the SSH servers in an address range without sending them any data. Closing the stream stops the scan. */
  'hosts.scan': stream(scanRequestSchema, scanItemSchema),
  /** Fetches host keys without logging in. One item per host, in order of completion. */
  'hosts.keys': stream(z.object({ nodeIds: nodeIdsSchema }), fetchedKeySchema),
  /** Pins a fetched key. Fails if the typed characters are wrong or too few, or if the host already has a pinned key. */
  'hosts.confirmKey': command(keyConfirmationSchema, z.object({ fingerprint: z.string() })),
  /** Replaces a pinned key, and adds the reason to the audit trail. */
  'hosts.replaceKey': command(keyReplacementSchema, z.object({ fingerprint: z.string() })),
  /** Pins the fetched keys that match a list of fingerprints from a separate, trusted source. */
  'hosts.confirmList': command(
    z.object({ nodeIds: nodeIdsSchema, text: z.string().max(1024 * 1024) }),
    z.array(listedKeySchema),
  ),
  /** Logs in to hosts with pinned keys, tests sudo and saves their facts. One item per host, in order of completion. */
  'hosts.test': stream(z.object({ nodeIds: nodeIdsSchema }), connectionTestSchema),
} as const;
