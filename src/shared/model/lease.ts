import { z } from 'zod';

/** Identifies a process despite PID reuse, reboots and containers. Fields are empty if the system does not provide them. */
export const processIdentitySchema = z.object({
  pid: z.number().int(),
  /** Start time in clock ticks since boot (proc(5)). */
  start: z.string(),
  /** The kernel's boot ID. */
  boot: z.string(),
  /** The PID namespace. */
  space: z.string(),
});
export type ProcessIdentity = z.infer<typeof processIdentitySchema>;

export const leaseOwnerSchema = z.object({
  person: z.string(),
  /** The ID distinguishes laptops with the same name. It is empty if unavailable. */
  laptop: z.object({ name: z.string(), id: z.string() }),
  process: processIdentitySchema,
  runId: z.string(),
  operation: z.string(),
});
export type LeaseOwner = z.infer<typeof leaseOwnerSchema>;

/** A host's clocks. The age of a lease is always measured on the host, never on a laptop. */
export const hostTimeSchema = z.object({
  boot: z.string(),
  uptimeSeconds: z.number(),
  epochSeconds: z.number(),
});
export type HostTime = z.infer<typeof hostTimeSchema>;

/** The file on each server that records who has locked the cluster. */
export const leaseSchema = z.object({
  id: z.string(),
  owner: leaseOwnerSchema,
  /** Both in the host's time, ISO 8601. */
  since: z.string(),
  renewedAt: z.string(),
  renewed: hostTimeSchema,
  /** The lease is stale if it is not renewed for this long. */
  validForSeconds: z.number().int().positive(),
});
export type Lease = z.infer<typeof leaseSchema>;

/** A lease file read from a host. */
export interface FoundLease extends LeaseAge {
  /** Set even if the rest of the file is unreadable. Empty if the file has no ID. */
  readonly id: string;
}

export interface LeaseAge {
  /** Null if the file is not a valid lease, so its owner is unknown. */
  readonly lease: Lease | null;
  /** Time since the last renewal. */
  readonly ageSeconds: number;
  readonly stale: boolean;
}
