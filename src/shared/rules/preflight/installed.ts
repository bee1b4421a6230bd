import type { Cluster } from '../../model/cluster.ts';
import type { InstalledDistribution } from '../../model/facts.ts';
import type { Finding } from '../../model/finding.ts';
import { commandStep, type Fix, type FixStep } from '../../model/fix.ts';
import type { Node } from '../../model/node.ts';
import { traitsOf } from '../cluster/distributions.ts';
import { isBootstrapped } from '../cluster/lifecycle.ts';
import { oneLine } from '../text/plain-text.ts';
import {
  block,
  findingOf,
  hostRule,
  type InspectedNode,
  isOwnInstall,
  isResidue,
  nodeSubject,
  type PreflightInput,
  type Rule,
  type Violation,
  warn,
} from './rule.ts';

/** A setting of an installed node that differs from the site file. The values are for display and never contain a secret. */
export interface SettingDifference {
  /** As the site file names it, such as `tlsSans` or `labels.zone`. */
  readonly setting: string;
  readonly actual: string;
  readonly desired: string;
  /**
   * A restart applies these. `file`: the value differs. `secret`: it differs from a secret in the vault. `masked`: it differs in a
   * part that is not shown.
   * Muster cannot apply these. `immutable`: it is fixed at the install. `overridden`: a drop-in file overrides Muster's file.
   * `foreign`: the file belongs to another tool. `unreadable`: it cannot be compared, and `actual` says why.
   */
  readonly kind: 'file' | 'secret' | 'masked' | 'immutable' | 'overridden' | 'foreign' | 'unreadable';
}

/** Value of a setting that one side does not have. */
export const NOT_SET = 'not set';

type Heading = Pick<Rule, 'number' | 'why'>;

const versionRule: Heading = {
  number: 'F146',
  why: 'Muster cannot upgrade clusters yet. A node that is upgraded alone can take the cluster down.',
};

const settingsRule: Heading = {
  number: 'F145',
  why: 'The settings of an installed node must match the site file, or be safe to change.',
};

/**
 * Whether the database says that a node has joined its cluster. The initial server also counts once others could join, because a
 * later run may have found it down and marked it failed.
 */
export function isInstalled(node: Node, cluster: Pick<Cluster, 'installStage'>): boolean {
  return node.status === 'active' || (node.isInitial && node.status !== 'pending' && isBootstrapped(cluster));
}

/**
 * Reports a previously started node whose installed or running version differs from the site file. Returns null if all match.
 * @param running the kubelet's version; null if the Kubernetes API does not report it.
 */
export function checkInstalledVersion(node: Node, cluster: Cluster, running: string | null): Finding | null {
  const own = node.facts?.installed.find(({ distribution }) => distribution === cluster.distribution);
  const isTouched = node.status !== 'pending' && node.status !== 'removed';
  if (!isTouched || own === undefined || own.version === null || own.units.length === 0) return null;
  const { version } = own;
  if (version === cluster.version && (running ?? version) === version) return null;
  const title = traitsOf(cluster.distribution).title;
  const fact = `${title} ${version} is installed${runningText(version, running)}; the site file says ${cluster.version}`;
  const violation = block(fact, ...versionFixes(version, cluster, running));
  return findingOf(versionRule, { ...violation, subject: nodeSubject(node) });
}

function runningText(installed: string, running: string | null): string {
  if (running === null) return '';
  return running === installed ? ' and running' : `, but ${running} is running`;
}

function versionFixes(installed: string, cluster: Cluster, running: string | null): Fix {
  const present = running ?? installed;
  const back = `To keep this version, set "version: ${present}" in the site file.`;
  if (present === installed) {
    const purpose = 'To change the version (only if the install never finished)';
    return [back, { action: 'rollback', purpose }, 'After that rollback, install the new version.'];
  }
  return [
    `After the next restart, only this node would run ${installed}. Reinstall the ${present} binary, or finish the upgrade by hand: servers first, one at a time.`,
    ...(cluster.version === present ? [] : [back]),
  ];
}

/** Whether writing the configuration and restarting the service removes the difference. */
export function isApplicable({ kind }: SettingDifference): boolean {
  return kind === 'file' || kind === 'secret' || kind === 'masked';
}

/** For example `tlsSans: a → a, b`. */
export function describeDifference({ setting, actual, desired, kind }: SettingDifference): string {
  return kind === 'file'
    ? `${setting}: ${actual} → ${desired}`
    : `${setting}: changed (values are not shown)`;
}

/** Returns one blocker for each difference that Muster cannot apply. */
export function checkSettings(
  node: Node,
  cluster: Cluster,
  differences: readonly SettingDifference[],
): readonly Finding[] {
  const subject = nodeSubject(node);
  return differences
    .filter((difference) => !isApplicable(difference))
    .map((difference) =>
      findingOf(settingsRule, { ...settingViolation(difference, node, cluster), subject }),
    );
}

/** Warns that labels, taints and running versions could not be read. */
export function unknownSettings(cluster: Cluster, reason: string): Finding {
  const violation = warn(
    `labels, taints and running versions are unknown: ${reason.replace(/\.$/, '')}`,
    'Check that the Kubernetes API is reachable, then try again.',
  );
  return findingOf(settingsRule, { ...violation, subject: { kind: 'cluster', name: cluster.name } });
}

/** Blocks because the files of an installed node could not be read. */
export function unreadableSettings(node: Node, reason: string): Finding {
  const violation = block(
    `its settings cannot be read: ${reason}`,
    'Fix the login or sudo on this host, then try again.',
  );
  return findingOf(settingsRule, { ...violation, subject: nodeSubject(node) });
}

export function newAddressFix({ hostname }: Node): FixStep {
  return commandStep('To remove the server from etcd and join it with the new address', 'replace', hostname);
}

function settingViolation(
  { setting, actual, desired, kind }: SettingDifference,
  node: Node,
  cluster: Cluster,
): Violation {
  const { configDirectory } = traitsOf(cluster.distribution);
  const dropIns = `${configDirectory}/config.yaml.d`;
  const expected =
    desired === NOT_SET ? 'but the site file does not set it' : `but the site file says ${desired}`;
  const accept = 'To keep the current value, put it in the site file.';
  if (kind === 'unreadable')
    return block(
      actual,
      'Restore the file before the service restarts: without it, the node leaves its cluster.',
    );
  if (kind === 'overridden') {
    const fix = `To change it, delete it from the file in ${dropIns}. Muster does not edit the files there.`;
    return block(`${setting} is ${actual} in ${dropIns} on the host, ${expected}`, accept, fix);
  }
  if (kind === 'foreign') {
    return block(
      `${setting} differs from the site file, but Muster did not write ${actual}`,
      'If Rancher or another tool manages the file, change it there. Otherwise move the file away, and Muster writes its own.',
    );
  }
  const change =
    setting === 'address'
      ? newAddressFix(node)
      : commandStep(
          'To change it, you need a new cluster. To delete this cluster and its data',
          'down',
          cluster.name,
        );
  return block(
    `${setting} cannot change after the install: it is ${actual} on the host, ${expected}`,
    accept,
    change,
  );
}

function nameOf({ distribution, version }: InstalledDistribution): string {
  const known =
    distribution === 'rke2' || distribution === 'k3s' ? traitsOf(distribution).title : distribution;
  return version === null ? known : `${known} ${version}`;
}

/** Formats `RKE2 v1.36.4+rke2r1 (/usr/local/bin/rke2; rke2-server active)`. */
function describe(found: InstalledDistribution): string {
  const units = found.units.map(({ name, active }) => `${name} ${active}`);
  const evidence = [...found.paths.slice(0, 4), ...units].join('; ');
  return evidence === '' ? nameOf(found) : `${nameOf(found)} (${evidence})`;
}

function fixFor({ distribution, version, paths }: InstalledDistribution): string {
  if (distribution !== 'rke2' && distribution !== 'k3s') {
    return 'Remove the other Kubernetes installation (run `kubeadm reset`, then remove its packages), or use another host.';
  }
  const { uninstallScripts } = traitsOf(distribution);
  const scripts = [...new Set(Object.values(uninstallScripts))].join(' or ');
  return version === null
    ? `If it is no longer needed, run ${scripts} (if present), then delete these paths: ${paths.join(' ')}`
    : `If it is no longer needed, run ${scripts} on the host. This deletes that cluster's data on the host.`;
}

function checkLeftovers(host: InspectedNode, input: PreflightInput): Violation | null {
  if (isOwnInstall(host, input)) return null;
  const found = host.facts.installed;
  const installations = found.filter((entry) => !isResidue(entry));
  if (
    installations.length > 0 &&
    host.facts.dataDirectory?.owned === true &&
    host.node.installationStartedAt === null
  ) {
    return block(
      `Muster installed ${installations.map(describe).join(', ')}, but from another laptop or database`,
      'If the cluster is in use, work from the laptop that installed it, or restore a backup of its database here.',
      commandStep('To make that backup on the other laptop', 'db backup', 'FILE'),
      ...installations.map(fixFor),
    );
  }
  if (installations.length > 0)
    return block(
      `an earlier installation exists: ${installations.map(describe).join(', ')}`,
      ...(host.node.installationStartedAt === null
        ? []
        : [
            commandStep(
              'If the host was removed while it was down, wipe it first',
              'remove',
              host.node.hostname,
            ),
          ]),
      ...installations.map(fixFor),
    );
  return checkCalicoName(host, input) ?? checkResidue(found);
}

/** Calico books the first pod addresses under the old name, and later hands them out again (projectcalico/calico#12257). */
function checkCalicoName({ node, facts }: InspectedNode, { cluster }: PreflightInput): Violation | null {
  const name = facts.calicoNodeName ?? node.hostname;
  if (name === node.hostname || cluster.cni === 'cilium' || cluster.cni === 'flannel') return null;
  return block(
    `/var/lib/calico/nodename names another node, ${oneLine(name)}, so two pods could get the same address`,
    'The host is a clone or was renamed. Delete /var/lib/calico and /var/lib/cni on it.',
  );
}

function checkResidue(found: readonly InstalledDistribution[]): Violation | null {
  const paths = found.flatMap((entry) => entry.paths);
  return paths.length === 0
    ? null
    : warn(
        `files from an earlier cluster remain: ${paths.join(', ')}`,
        'Check these files. Delete them if the host is a clone or was in another cluster before.',
      );
}

const leftovers = hostRule({
  number: 'F143',
  title: 'No earlier installation',
  why: 'Old data, certificates and units can make a new node join the wrong cluster or fail to start.',
  checkHost: checkLeftovers,
});

export const leftoverRules: readonly Rule[] = [leftovers];
