import { count } from '../../words/grammar.ts';

/** How many etcd voters must be healthy for the cluster to accept writes. */
export function quorumOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/** How many servers can fail at once without losing quorum. */
export function toleranceOf(voters: number): number {
  return voters < 1 ? 0 : Math.floor((voters - 1) / 2);
}

/** More voters slow down every write for little benefit (etcd FAQ). */
export const MAX_RECOMMENDED_SERVERS = 7;

/** Returns a warning about the number of servers, or null. A single server is a valid choice. */
export function serverCountAdvice(servers: number): string | null {
  if (servers <= 1) return null;
  const tolerance = toleranceOf(servers);
  if (servers % 2 === 0) {
    const tolerated = tolerance === 0 ? 'no failures' : count(tolerance, 'failure', 'failures');
    return `${servers} servers tolerate ${tolerated}, the same as ${servers - 1}; use ${servers - 1} or ${servers + 1}`;
  }
  return servers > MAX_RECOMMENDED_SERVERS
    ? `${servers} servers slow etcd down unnecessarily; ${MAX_RECOMMENDED_SERVERS} already tolerate ${toleranceOf(MAX_RECOMMENDED_SERVERS)} failures`
    : null;
}

/** Counts of live etcd members. */
export interface Voters {
  readonly voting: number;
  readonly healthy: number;
}

/**
 * Checks whether one voter can be removed. etcd needs quorum both now and afterwards. The counts must come from live etcd, never
 * from the database.
 * @returns why it cannot be removed, or null.
 */
export function removalProblem(now: Voters, leaving: { readonly healthy: boolean }): string | null {
  if (now.voting <= 1) return 'it is the last server; uninstall the cluster instead';
  if (now.healthy < quorumOf(now.voting)) {
    return `only ${now.healthy} of ${now.voting} voters are healthy, and quorum needs ${quorumOf(now.voting)}`;
  }
  const healthyAfter = now.healthy - (leaving.healthy ? 1 : 0);
  const needed = quorumOf(now.voting - 1);
  return healthyAfter >= needed
    ? null
    : `only ${healthyAfter} of the remaining ${now.voting - 1} voters would be healthy, and quorum needs ${needed}`;
}
