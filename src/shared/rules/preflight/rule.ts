import type { Bundle } from '../../model/bundle.ts';
import type { Cluster } from '../../model/cluster.ts';
import type { WireError } from '../../model/error.ts';
import type { HostFacts, InstalledDistribution } from '../../model/facts.ts';
import type { Finding, FindingSubject, Severity } from '../../model/finding.ts';
import type { Fix } from '../../model/fix.ts';
import type { Node } from '../../model/node.ts';
import { phaseText } from '../../words/phases.ts';

export interface PreflightNode {
  readonly node: Node;
  readonly facts: HostFacts | null;
  /** Why the host could not be inspected. */
  readonly error: WireError | null;
}

export interface PreflightInput {
  readonly cluster: Cluster;
  readonly nodes: readonly PreflightNode[];
  /** Null if no bundle is set or it could not be read. */
  readonly bundle: Bundle | null;
}

export interface InspectedNode {
  readonly node: Node;
  readonly facts: HostFacts;
}

/** The result of a failed check. */
export interface Violation {
  readonly severity: Exclude<Severity, 'ok'>;
  /** What was found, as one clause that includes the value. */
  readonly fact: string;
  readonly fix: Fix;
}

export interface SubjectViolation extends Violation {
  readonly subject: FindingSubject;
}

/** One numbered check. It must be pure. */
export interface Rule {
  /** Never reused for another rule. */
  readonly number: `F${number}`;
  readonly title: string;
  /** Why it matters, in full sentences. */
  readonly why: string;
  /** The input that the rule needs: host facts, only the cluster's configuration, or the bundle. */
  readonly needs: 'facts' | 'config' | 'bundle';
  check(input: PreflightInput): readonly SubjectViolation[];
}

export interface HostRule {
  readonly number: Rule['number'];
  readonly title: string;
  readonly why: string;
  /** The program whose output the rule depends on. */
  readonly source?: NonNullable<HostFacts['unreadable']>[number];
  checkHost(host: InspectedNode, input: PreflightInput): Violation | null;
}

/** Creates a rule that checks each inspected host separately. */
export function hostRule(rule: HostRule): Rule {
  return {
    number: rule.number,
    title: rule.title,
    why: rule.why,
    needs: 'facts',
    check: (input) =>
      inspectedNodes(input).flatMap((host) => {
        const violation = rule.checkHost(host, input) ?? notChecked(rule, host);
        return violation === null ? [] : [{ ...violation, subject: nodeSubject(host.node) }];
      }),
  };
}

function notChecked({ title, source }: HostRule, { facts }: InspectedNode): Violation | null {
  if (source === undefined || facts.unreadable?.includes(source) !== true) return null;
  return warn(
    `"${title}" was not checked, because ${source} failed or printed unexpected output`,
    `Check that \`sudo ${source}\` works on the host.`,
  );
}

export function inspectedNodes(input: PreflightInput): readonly InspectedNode[] {
  return input.nodes.flatMap(({ node, facts }) => (facts === null ? [] : [{ node, facts }]));
}

export function nodeSubject(node: Pick<Node, 'hostname'>): FindingSubject {
  return { kind: 'node', name: node.hostname };
}

export function clusterSubject(input: PreflightInput): FindingSubject {
  return { kind: 'cluster', name: input.cluster.name };
}

export function block(fact: string, ...fix: Fix): Violation {
  return { severity: 'block', fact, fix };
}

export function warn(fact: string, ...fix: Fix): Violation {
  return { severity: 'warn', fact, fix };
}

/** @param action what the phase does, as a clause without its subject. */
export function fixedByPlan(action: string): string {
  return `No action is needed: "${phaseText.prepareHosts.title}" ${action}.`;
}

/**
 * Whether the installation on a host belongs to this cluster. Once Muster has started to install a node, its binary, ports and
 * files are not leftovers.
 */
export function isOwnInstall({ node, facts }: InspectedNode, input: PreflightInput): boolean {
  const touched = node.status !== 'pending' && node.status !== 'removed';
  const foreign = facts.installed.some(
    (found) => found.distribution !== input.cluster.distribution && !isResidue(found),
  );
  return touched && !foreign;
}

/** Whether a run would install the node: it is new, has failed, gets another role, or its host was rebuilt. */
export function isJoining({ node, facts }: InspectedNode): boolean {
  const isRebuilt = facts.sudo !== 'denied' && facts.installed.every(isResidue);
  return node.status !== 'active' || node.reassignment !== null || isRebuilt;
}

/** Every distribution leaves these paths behind, and they are harmless on their own. */
const harmlessPaths = ['/etc/rancher/node', '/var/lib/kubelet', '/run/k3s'];

/**
 * Whether only files remain that an uninstall leaves behind. One example is the K3s node password, which is correct for rejoining
 * under the same name but wrong on a cloned disk.
 */
export function isResidue({ version, units, paths }: InstalledDistribution): boolean {
  const harmless = (path: string) =>
    harmlessPaths.some((root) => path === root || path.startsWith(`${root}/`));
  return version === null && units.length === 0 && paths.every(harmless);
}

export function findingOf(rule: Pick<Rule, 'number' | 'why'>, violation: SubjectViolation): Finding {
  const { severity, subject, fact, fix } = violation;
  return { rule: rule.number, severity, subject, fact: fact, why: rule.why, fix };
}
