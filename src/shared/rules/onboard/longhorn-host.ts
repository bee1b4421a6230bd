import type { Finding } from '../../model/finding.ts';
import { longhornText } from '../../words/storage.ts';
import { block, findingOf, nodeSubject, type Violation, warn } from '../preflight/rule.ts';

export type Prerequisite = keyof typeof longhornText.prerequisites;

/** What a host lacks for Longhorn. */
export interface LonghornHost {
  readonly missing: readonly Prerequisite[];
  /** The package that provides a prerequisite on this host. */
  readonly packageOf: Readonly<Partial<Record<Prerequisite, string>>>;
}

const rules = {
  host: { number: 'F420', why: 'Pods on the node could not use Longhorn volumes.' },
  health: { number: 'F421', why: 'A fault in Longhorn would look like a fault of the new node.' },
} as const;

const packageNames = {
  apt: { iscsiadm: 'open-iscsi', nfs: 'nfs-common' },
  zypper: { iscsiadm: 'open-iscsi', nfs: 'nfs-client' },
  dnf: { iscsiadm: 'iscsi-initiator-utils', nfs: 'nfs-utils' },
} as const;

/** The others are left to the user. A multipath blacklist, for example, could hide the boot disk of a host on a SAN. */
const fixable: readonly Prerequisite[] = ['iscsiadm', 'iscsid', 'nfs'];

/** @param output of `longhornHostCommand`. */
export function parseLonghornHost(output: string, needsNfs: boolean): LonghornHost {
  const words = output.split('\n');
  const manager = (['apt', 'zypper'] as const).find((name) => words.includes(name)) ?? 'dnf';
  return {
    missing: words
      .filter((word): word is Prerequisite => Object.hasOwn(longhornText.prerequisites, word))
      .filter((word, index, all) => all.indexOf(word) === index && (word !== 'nfs' || needsNfs)),
    packageOf: packageNames[manager],
  };
}

/** What the option `fix` changes on a host. */
export interface StorageFixes {
  readonly packages: readonly string[];
  readonly startsIscsid: boolean;
}

export function storageFixes({ missing, packageOf }: LonghornHost): StorageFixes {
  return {
    packages: missing.flatMap((word) => packageOf[word] ?? []),
    startsIscsid: missing.includes('iscsiadm') || missing.includes('iscsid'),
  };
}

/** One clause per fix; empty if there is none. */
export function describeStorageFixes({ packages, startsIscsid }: StorageFixes): readonly string[] {
  return [...packages.map((name) => `install ${name}`), ...(startsIscsid ? [longhornText.startIscsid] : [])];
}

export interface HostCheckInput extends LonghornHost {
  readonly hostname: string;
  readonly fix: boolean;
  /** The packages of the site file, which "Prepare hosts" installs. */
  readonly listed: readonly string[];
  /** The packages that the host cannot download. */
  readonly unavailable: readonly string[];
}

/** Pre-validation of a new host. One finding per prerequisite. */
export function checkLonghornHost(input: HostCheckInput): readonly Finding[] {
  return input.missing
    .filter((word) => !input.listed.includes(input.packageOf[word] ?? ''))
    .map((word) => findingOf(rules.host, { ...violationOf(word, input), subject: nodeSubject(input) }));
}

function violationOf(word: Prerequisite, input: HostCheckInput): Violation {
  const { fact, fix } = longhornText.prerequisites[word];
  // "Prepare hosts" may still install curl.
  if (word === 'tools') return warn(fact, fix);
  if (!fixable.includes(word)) return block(fact, fix);
  if (!input.fix) return block(fact, fix, longhornText.useFix);
  const fixes = storageFixes({ ...input, missing: [word] });
  const unavailable = fixes.packages.find((name) => input.unavailable.includes(name));
  return unavailable === undefined
    ? warn(fact, longhornText.fixedByPlan(describeStorageFixes(fixes)))
    : block(`${fact}, and apt cannot find or download ${unavailable}`, longhornText.checkRepositories);
}

export function hostNotChecked(hostname: string, reason: string): Finding {
  const violation = warn(longhornText.notChecked(reason), longhornText.checkedLater);
  return findingOf(rules.host, { ...violation, subject: nodeSubject({ hostname }) });
}

/** @param problem the condition that is not met, as a clause. */
export function unhealthyInLonghorn(hostname: string, problem: string): Finding {
  const violation = warn(`it is not healthy in Longhorn: ${problem}`, longhornText.checkManager(hostname));
  return findingOf(rules.health, { ...violation, subject: nodeSubject({ hostname }) });
}
