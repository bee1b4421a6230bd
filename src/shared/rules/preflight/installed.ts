import type { Cluster } from '../../model/cluster.ts';
import type { Finding } from '../../model/finding.ts';
import { commandStep, type Fix } from '../../model/fix.ts';
import type { Node } from '../../model/node.ts';
import { traitsOf } from '../distributions.ts';
import { block, findingOf, nodeSubject, type Rule, type Verdict, warn } from './rule.ts';

/** A setting that an installed node has otherwise than the site file says. Values are texts to show; a secret is never one. */
export interface SettingDifference {
  /** As the site file names it, such as `tlsSans` or `labels.zone`. */
  readonly setting: string;
  readonly actual: string;
  readonly desired: string;
  /**
   * `api`: kubectl can change it at once. `overridden`: Muster's own file is right, but a drop-in file says otherwise. `extra`: the site file does
   * not set it. `secret`: the values are not shown. `unreadable`: there is nothing to compare, and `actual` says why.
   */
  readonly kind: 'file' | 'api' | 'overridden' | 'extra' | 'secret' | 'unreadable';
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
  why: 'Muster cannot change the settings of installed nodes yet.',
};

/**
 * Whether a node was in its cluster before, as the database tells. The initial server also counts once others could join: a later run may have
 * found it down and marked it failed.
 */
export function isInstalled(node: Node, { installStage }: Pick<Cluster, 'installStage'>): boolean {
  const isBootstrapped = installStage !== 'none' && installStage !== 'initial-server';
  return node.status === 'active' || (node.isInitial && node.status !== 'pending' && isBootstrapped);
}

/**
 * A node whose service was started once and that has, or runs, another version than the site file names. Null where all are the same.
 * @param running version of its kubelet; null where the Kubernetes API does not tell.
 */
export function judgeInstalledVersion(node: Node, cluster: Cluster, running: string | null): Finding | null {
  const own = node.facts?.installed.find(({ distribution }) => distribution === cluster.distribution);
  const isTouched = node.status !== 'pending' && node.status !== 'removed';
  if (!isTouched || own === undefined || own.version === null || own.units.length === 0) return null;
  const { version } = own;
  if (version === cluster.version && (running ?? version) === version) return null;
  const title = traitsOf(cluster.distribution).title;
  const seen = `${title} ${version} is installed${runningText(version, running)}; the site file says ${cluster.version}`;
  const verdict = block(seen, ...versionFixes(version, cluster, running));
  return findingOf(versionRule, { ...verdict, subject: nodeSubject(node) });
}

function runningText(installed: string, running: string | null): string {
  if (running === null) return '';
  return running === installed ? ' and running' : `, but ${running} is running`;
}

function versionFixes(installed: string, cluster: Cluster, running: string | null): Fix {
  const present = running ?? installed;
  const back = `To keep this version, set "version: ${present}" in the site file.`;
  if (present === installed) {
    const purpose = 'To roll back an unfinished installation before you install the new version';
    return [back, { action: 'rollback', purpose }];
  }
  return [
    `The next restart starts ${installed} on this node alone. Reinstall the ${present} binary, or finish the upgrade by hand: servers first, one at a time.`,
    ...(cluster.version === present ? [] : [back]),
  ];
}

/** One finding for each difference of a node. */
export function judgeSettings(
  node: Node,
  cluster: Cluster,
  differences: readonly SettingDifference[],
): readonly Finding[] {
  const subject = nodeSubject(node);
  return differences.map((difference) =>
    findingOf(settingsRule, { ...verdictOn(difference, cluster), subject }),
  );
}

/** That labels, taints and running versions could not be read. */
export function unknownSettings(cluster: Cluster, reason: string): Finding {
  const verdict = warn(
    `labels, taints and running versions are unknown: ${reason.replace(/\.$/, '')}`,
    'Check that the Kubernetes API answers, then run the command again.',
  );
  return findingOf(settingsRule, { ...verdict, subject: { kind: 'cluster', name: cluster.name } });
}

/** That the files of an installed node could not be read. */
export function unreadableSettings(node: Node, reason: string): Finding {
  const verdict = block(
    `its settings cannot be read: ${reason}`,
    'Fix the login or sudo on this host, then run the command again.',
  );
  return findingOf(settingsRule, { ...verdict, subject: nodeSubject(node) });
}

function verdictOn({ setting, actual, desired, kind }: SettingDifference, cluster: Cluster): Verdict {
  const { configDirectory } = traitsOf(cluster.distribution);
  const dropIns = `${configDirectory}/config.yaml.d`;
  const wanted =
    desired === NOT_SET ? 'but the site file does not set it' : `but the site file says ${desired}`;
  const accept = 'To keep the current value, put it in the site file.';
  const change = `To change it, edit the files in ${configDirectory} on every host named here and restart the service, one server at a time.`;
  switch (kind) {
    case 'file':
      return block(`${setting} is ${actual} on the host, ${wanted}`, accept, change);
    case 'extra':
      return block(
        `${setting} is ${actual} on the host, ${wanted}`,
        `${accept} Or move it to a file in ${dropIns}: Muster does not change those.`,
        change,
      );
    case 'overridden':
      return block(`${setting} is ${actual} in ${dropIns} on the host, ${wanted}`, accept, change);
    case 'api':
      return block(
        `${setting} is ${actual} on the node, ${wanted}`,
        accept,
        'To change it, use kubectl label or kubectl taint.',
      );
    case 'secret':
      return block(
        `${setting} on the host differs from the one saved in Muster (values are not shown)`,
        commandStep('To keep the value on the host and save it in Muster', 'secret set', 'KIND', 'NAME'),
        change,
      );
    case 'unreadable':
      return block(
        actual,
        'Restore the file before the service restarts: without it, the node leaves its cluster.',
      );
  }
}
