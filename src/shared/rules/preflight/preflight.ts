import type { Finding } from '../../model/finding.ts';
import { bundleRules } from './bundle.ts';
import { clockRules } from './clocks.ts';
import { directoryRules } from './directories.ts';
import { identityRules } from './identity.ts';
import { leftoverRules } from './installed.ts';
import { membershipRules } from './membership.ts';
import { networkRules } from './network.ts';
import { prerequisiteRules } from './prerequisites.ts';
import { resourceRules } from './resources.ts';
import { routingRules } from './routing.ts';
import { clusterSubject, findingOf, inspectedNodes, type PreflightInput, type Rule } from './rule.ts';
import { accessRules, systemRules } from './system.ts';
import { topologyRules } from './topology.ts';

/** In the order in which their findings are shown. */
export const preflightRules: readonly Rule[] = [
  ...accessRules,
  ...systemRules,
  ...resourceRules,
  ...directoryRules,
  ...networkRules,
  ...routingRules,
  ...prerequisiteRules,
  ...clockRules,
  ...identityRules,
  ...leftoverRules,
  ...membershipRules,
  ...topologyRules,
  ...bundleRules,
];

/**
 * Runs all rules. A rule that passes gives one `ok` finding for the cluster. A rule that fails gives one finding per subject. A
 * rule without input (no reachable host, no bundle) gives none.
 */
export function checkPreflight(input: PreflightInput): readonly Finding[] {
  return preflightRules.flatMap((rule) => checkRule(rule, input));
}

export function isBlocked(findings: readonly Finding[]): boolean {
  return findings.some(({ severity }) => severity === 'block');
}

function checkRule(rule: Rule, input: PreflightInput): readonly Finding[] {
  const violations = rule.check(input);
  if (violations.length > 0) return violations.map((violation) => findingOf(rule, violation));
  const fact = passedFact(rule, input);
  return fact === null
    ? []
    : [
        {
          rule: rule.number,
          severity: 'ok',
          subject: clusterSubject(input),
          fact,
          why: rule.why,
          fix: [],
        },
      ];
}

/** The fact of an `ok` finding, or null if the rule had no input. */
function passedFact(rule: Rule, input: PreflightInput): string | null {
  if (rule.needs === 'config') return rule.title;
  if (rule.needs === 'bundle') return input.bundle === null ? null : rule.title;
  const hosts = inspectedNodes(input).length;
  return hosts === 0 ? null : `${rule.title}: ${hosts === 1 ? '1 host' : `${hosts} hosts`}`;
}
