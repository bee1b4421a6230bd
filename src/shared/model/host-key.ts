import { z } from 'zod';

/** A pinned host key. A key that differs from the pinned one stops everything. */
export const hostKeySchema = z.object({
  /** `address:port`, or `address:port via jump` for a host behind a jump host. */
  endpoint: z.string(),
  /**
   * SSH algorithm, such as `ssh-ed25519`. If a site file gives only a fingerprint, this is the fingerprint, because a host can have
   * several keys.
   */
  algorithm: z.string(),
  /** Base64 public key, as in known_hosts. Empty if only the fingerprint is known. */
  key: z.string(),
  /** `SHA256:…` without padding, as `ssh-keygen -l` prints it. */
  fingerprint: z.string(),
  firstSeenAt: z.string(),
  /** When the user or the site file confirmed it. */
  confirmedAt: z.string(),
});
export type HostKey = z.infer<typeof hostKeySchema>;

/** The route to a host, which determines where its key is pinned. */
export interface HostRoute {
  readonly address: string;
  readonly port: number;
  readonly jump: HostRoute | null;
}

/** Formats `10.0.0.5:22` or `[fd00::5]:22`. */
export function withPort(address: string, port: number): string {
  return `${address.includes(':') ? `[${address}]` : address}:${port}`;
}

/** Where a key is pinned: `10.0.0.5:22`, `[fd00::5]:22`, `192.168.1.4:22 via 10.0.0.5:22`. */
export function endpointOf(route: HostRoute): string {
  const own = withPort(route.address, route.port);
  return route.jump === null ? own : `${own} via ${endpointOf(route.jump)}`;
}
