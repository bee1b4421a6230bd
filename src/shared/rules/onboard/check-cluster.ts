import type { ClusterHealth, HealthPart } from '../../model/cluster-health.ts';
import type { Finding } from '../../model/finding.ts';
import { commandStep } from '../../model/fix.ts';
import { knownValue } from '../../model/live-state.ts';
import { describePart } from '../../words/onboard.ts';
import type { ConvergeInput } from '../converge/plan-changes.ts';
import { block, findingOf, nodeSubject, type Violation, warn } from '../preflight/rule.ts';
import { isHealthy, NODE_KIND } from './compare-health.ts';

const rules = {
  members: { number: 'F402', why: 'A fault in the cluster would look like a fault of the new node.' },
  components: { number: 'F403', why: 'A new node depends on the pod network and DNS of the cluster.' },
  capacity: { number: 'F404', why: 'A rollback moves the pods of the new nodes to the other nodes.' },
} as const;

const coreComponent =
  /^kube-system\/(?:rke2-)?(?:coredns(?:-rke2-coredns)?|canal|cilium|flannel|kube-proxy)$|\/calico-node$/;
const BUSY_SHARE = 0.9;
const SHOWN_PARTS = 10;

/**
 * Pre-validation: whether the cluster is healthy enough for new nodes. Pure.
 * @param input its limit names the nodes to onboard, which are not judged here.
 * @param skipped names of the hosts that the run continues without.
 */
export function checkCluster(
  input: ConvergeInput,
  health: ClusterHealth,
  skipped: readonly string[],
): readonly Finding[] {
  const subject = { kind: 'cluster', name: input.cluster.name } as const;
  const faulty = health.parts.filter((part) => part.kind !== NODE_KIND && !isHealthy(part));
  const isCoreDown = ({ name, ready }: HealthPart) => ready === 0 && coreComponent.test(name);
  const components = [
    ...faulty
      .filter(isCoreDown)
      .map((part) => block(describePart(part), 'Read the events and logs of its pods, and fix it first.')),
    ...faulty
      .filter((part) => !isCoreDown(part))
      .slice(0, SHOWN_PARTS)
      .map((part) => warn(describePart(part), 'Onboarding continues, and stops only if this gets worse.')),
  ];
  return [
    ...checkMembers(input, health, skipped),
    ...components.map((violation) => findingOf(rules.components, { ...violation, subject })),
    ...checkCapacity(health).map((violation) => findingOf(rules.capacity, { ...violation, subject })),
  ];
}

function checkMembers(
  { nodes, actual, limit = [] }: ConvergeInput,
  { parts }: ClusterHealth,
  skipped: readonly string[],
) {
  const isReady = new Map(
    parts.filter(({ kind }) => kind === NODE_KIND).map((part) => [part.name, isHealthy(part)]),
  );
  const members = nodes.filter(({ status }) => status === 'active').map(({ hostname }) => hostname);
  const problemOf = (name: string) => {
    if (!isReady.has(name)) return 'it is saved as a node, but is not in the cluster';
    if (isReady.get(name) === false) return 'it is not Ready';
    const member = actual.members?.find((each) => each.name === name);
    return member !== undefined && (member.isLearner || !member.isHealthy)
      ? 'it is not a healthy etcd voter'
      : null;
  };
  return [...new Set([...members, ...isReady.keys()])].flatMap((hostname) => {
    const problem = limit.includes(hostname) ? null : problemOf(hostname);
    if (problem === null) return [];
    // A node that the site file does not list cannot be skipped.
    const violation =
      skipped.includes(hostname) || !members.includes(hostname)
        ? warn(problem, 'Onboarding continues, and does not test the network to this node.')
        : block(problem, commandStep('To repair it first', 'up', 'site.yaml', '--limit', hostname));
    return [findingOf(rules.members, { ...violation, subject: nodeSubject({ hostname }) })];
  });
}

function checkCapacity({ capacity }: ClusterHealth): readonly Violation[] {
  const totals = knownValue(capacity);
  if (totals === null) return [];
  const resources = [
    ['cpuMillis', 'CPU'],
    ['memoryBytes', 'memory'],
    ['pods', 'pod slots'],
  ] as const;
  return resources.flatMap(([field, name]) => {
    const share = totals.requested[field] / totals.allocatable[field];
    if (!Number.isFinite(share) || share < BUSY_SHARE) return [];
    return [
      warn(
        `pods request ${Math.round(share * 100)}% of the cluster's ${name} (limit: ${BUSY_SHARE * 100}%)`,
        'Expect pods to stay pending if you roll back this run.',
      ),
    ];
  });
}
