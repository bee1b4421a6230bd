import { seconds } from '../../words/units.ts';
import type { InspectedNode, PreflightInput, Rule } from './rule.ts';
import { block, clusterSubject, inspectedNodes, nodeSubject, warn } from './rule.ts';

/** At this skew, certificates and bootstrap data are rejected (K3s: bootstrap comparison). */
export const blockingSkewMs = 3000;
export const warningSkewMs = 1000;

/** The initial server's clock is the reference, because that server issues the certificates. */
function reference(input: PreflightInput): InspectedNode | undefined {
  const inspected = inspectedNodes(input);
  return inspected.find(({ node }) => node.isInitial) ?? inspected[0];
}

const amongHosts: Rule = {
  number: 'F136',
  title: 'Host clocks are in sync',
  why: 'A node with a wrong clock rejects certificates, and a server does not start if its data is dated in the future.',
  needs: 'facts',
  check: (input) => {
    const first = reference(input);
    if (first === undefined) return [];
    return inspectedNodes(input).flatMap(({ node, facts }) => {
      const skew = facts.clockSkewMs - first.facts.clockSkewMs;
      if (Math.abs(skew) < warningSkewMs) return [];
      const fact = `the clock is ${seconds(skew)} ${skew > 0 ? 'ahead of' : 'behind'} ${first.node.hostname}`;
      const fix = 'Run chrony or another time service on all hosts, with the same time source.';
      const violation = Math.abs(skew) >= blockingSkewMs ? block(fact, fix) : warn(fact, fix);
      return [{ ...violation, subject: nodeSubject(node) }];
    });
  },
};

/** At this skew, the times in the report would be misleading. */
const laptopSkewMs = 60_000;

const laptop: Rule = {
  number: 'F137',
  title: "The laptop's clock is in sync with the hosts",
  why: "Reports use the laptop's time, but the cluster's certificates use the hosts' time.",
  needs: 'facts',
  check: (input) => {
    const first = reference(input);
    if (first === undefined || Math.abs(first.facts.clockSkewMs) < laptopSkewMs) return [];
    const skew = first.facts.clockSkewMs;
    const fact = `the laptop's clock is ${seconds(skew)} ${skew > 0 ? 'behind' : 'ahead of'} ${first.node.hostname}`;
    return [{ ...warn(fact, 'Correct the clock that is wrong.'), subject: clusterSubject(input) }];
  },
};

export const clockRules: readonly Rule[] = [amongHosts, laptop];
