import type { Finding } from '../../model/finding.ts';
import { commandStep } from '../../model/fix.ts';
import { RENEWAL_DAYS } from '../../model/live-state.ts';
import type { Node } from '../../model/node.ts';
import { findingOf, nodeSubject, warn } from '../preflight/rule.ts';
import type { HostState, NodeState } from './actual-state.ts';

export const UNKNOWN_TLS_NAMES_RULE = 'F233';

const expiryRule = {
  number: 'F228',
  why: 'A node with an expired certificate cannot reach the cluster.',
} as const;
const tlsNamesRule = {
  number: UNKNOWN_TLS_NAMES_RULE,
  why: 'Clients reject a certificate that lacks the name they connect to.',
} as const;

const DAY_MS = 86_400_000;

/** Warns about certificates that expire soon or could not be read. @param now in milliseconds. */
export function checkCertificates(
  node: Node,
  { host, certificateProblem }: NodeState & { readonly host: HostState },
  now: number,
): readonly Finding[] {
  const findings: Finding[] = [];
  const subject = nodeSubject(node);
  const expiry = host.certificateExpiresAt;
  if (expiry !== null && Date.parse(expiry) - now <= RENEWAL_DAYS * DAY_MS) {
    const fix = commandStep('To renew them', 'restart', node.hostname);
    findings.push(
      findingOf(expiryRule, { ...warn(`its certificates expire on ${expiry.slice(0, 10)}`, fix), subject }),
    );
  }
  if (certificateProblem !== undefined) {
    const fix = commandStep('If its API server does not recover', 'restart', node.hostname);
    findings.push(
      findingOf(tlsNamesRule, { ...warn(`its TLS names are unknown: ${certificateProblem}`, fix), subject }),
    );
  }
  return findings;
}
