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

/** A member as etcd itself reports it. */
export interface Member {
  /** The name of its node, or its address if it never started. */
  readonly name: string;
  readonly isLearner: boolean;
  /** Whether it has just answered a request that needs quorum. */
  readonly isHealthy: boolean;
  /** Its peer address, if that is not the address of its node. */
  readonly formerAddress?: string;
}

export interface Voters {
  readonly voters: number;
  readonly healthy: number;
}

export function votersOf(members: readonly Member[]): Voters {
  const voters = members.filter(({ isLearner }) => !isLearner);
  return { voters: voters.length, healthy: voters.filter(({ isHealthy }) => isHealthy).length };
}

/** What is about to happen to the server with this name. It need not be a member. */
export interface QuorumRequest {
  readonly action: 'add' | 'remove' | 'restart';
  readonly name: string;
}

/**
 * The quorum gate. The members must come from live etcd, never from the database.
 * @returns why the request is unsafe, as a clause with the arithmetic, or null.
 */
export function quorumProblem(members: readonly Member[], { action, name }: QuorumRequest): string | null {
  const { voters, healthy } = votersOf(members);
  const others = members.filter((member) => member.name !== name);
  const down = others.filter(({ isLearner, isHealthy }) => !isLearner && !isHealthy).map(({ name }) => name);
  const unhealthy = down.length === 0 ? '' : ` (unhealthy: ${down.join(', ')})`;
  if (healthy < quorumOf(voters))
    return `only ${healthy} of ${voters} voters are healthy, and quorum needs ${quorumOf(voters)}${unhealthy}`;
  if (action === 'add') return additionProblem(others, down);
  const rest = votersOf(others);
  if (action === 'remove') {
    if (rest.voters === 0) return 'it is the last server';
    return rest.healthy >= quorumOf(rest.voters)
      ? null
      : `only ${rest.healthy} of the remaining ${rest.voters} voters would be healthy, and quorum needs ${quorumOf(rest.voters)}${unhealthy}`;
  }
  // One or two voters cannot restart without a short outage. The plan says so.
  return voters <= 2 || rest.healthy >= quorumOf(voters)
    ? null
    : `only ${rest.healthy} of ${voters} voters would be healthy during the restart, and quorum needs ${quorumOf(voters)}${unhealthy}`;
}

/** etcd refuses both cases itself ("too many learner members", "unhealthy cluster"), and the new server would keep restarting. */
function additionProblem(others: readonly Member[], down: readonly string[]): string | null {
  const learner = others.find(({ isLearner }) => isLearner);
  if (learner !== undefined) return `${learner.name} is still a learner, and etcd allows only one`;
  return down.length === 0
    ? null
    : `etcd accepts no new member while a voter is unhealthy: ${down.join(', ')}`;
}
