import type { HostFacts } from '../../model/facts.ts';
import { mebibytes } from '../../words/units.ts';
import { bundleBytes } from '../cluster/bundle-needs.ts';
import { type DirectoryNeed, requiredDirectories } from '../cluster/host-needs.ts';
import {
  block,
  type HostRule,
  hostRule,
  type InspectedNode,
  isJoining,
  isOwnInstall,
  type PreflightInput,
  type Rule,
  type Violation,
  warn,
} from './rule.ts';

type Mount = HostFacts['mounts'][number];

/** The mount that contains a path: the one with the longest matching prefix. */
export function mountOf(facts: HostFacts, path: string): Mount | null {
  const above = facts.mounts.filter((mount) => {
    const root = mount.path.endsWith('/') ? mount.path : `${mount.path}/`;
    return path === mount.path || path.startsWith(root);
  });
  return above.toSorted((a, b) => b.path.length - a.path.length)[0] ?? null;
}

/** A file system with the directories that the install would put on it. */
interface Placement {
  readonly mount: Mount;
  readonly needs: readonly DirectoryNeed[];
}

/** Follows symbolic links. Null if the host has not said where the directory is. */
function locate(
  facts: HostFacts,
  { path, fallback }: Pick<DirectoryNeed, 'path' | 'fallback'>,
): Mount | null {
  const realPath = facts.paths?.find((each) => each.path === path)?.realPath;
  const mount = realPath === undefined ? null : mountOf(facts, realPath);
  return (mount?.options.includes('ro') || mount?.path === '/usr/local') && fallback !== undefined
    ? locate(facts, { path: fallback })
    : mount;
}

/** Creates a rule that checks each file system of a host that is yet to be installed. All its problems make one finding. */
function placementRule(
  heading: Omit<HostRule, 'checkHost'>,
  check: (placement: Placement, host: InspectedNode, input: PreflightInput) => Violation | null,
): Rule {
  return hostRule({
    ...heading,
    checkHost: (host, input) => {
      if (!isJoining(host)) return null;
      const needs = requiredDirectories(input.cluster, host.node);
      const violations = [...Map.groupBy(needs, (need) => locate(host.facts, need))].flatMap(
        ([mount, onMount]) => (mount === null ? [] : (check({ mount, needs: onMount }, host, input) ?? [])),
      );
      if (violations.length === 0) return null;
      const combine = violations.some(({ severity }) => severity === 'block') ? block : warn;
      return combine(violations.map(({ fact }) => fact).join('; '), ...violations.flatMap(({ fix }) => fix));
    },
  });
}

/** Names the first directory only: one is enough to see why the mount matters. */
function needed([first]: readonly DirectoryNeed[]): string {
  return first === undefined ? '' : `${first.path} is needed for ${first.use}`;
}

const executable = placementRule(
  {
    number: 'F123',
    title: 'Programs can run where they are installed',
    why: 'RKE2 and K3s unpack their programs and run them in place.',
  },
  ({ mount, needs }) => {
    const running = needs.filter(({ runsPrograms }) => runsPrograms);
    if (running.length === 0 || !mount.options.includes('noexec')) return null;
    return block(
      `${mount.path} is mounted noexec, but ${needed(running)}`,
      `Mount ${mount.path} without noexec, or move the directory to another file system.`,
    );
  },
);

/** These have no file owners or no symbolic links. */
const unsuitableTypes = ['vfat', 'exfat', 'ntfs', 'ntfs3', 'fuseblk', 'cifs', 'smb3'];

const writable = placementRule(
  { number: 'F127', title: 'All directories are writable', why: 'The install would fail halfway.' },
  ({ mount, needs }) => {
    if (mount.options.includes('ro'))
      return block(
        `${mount.path} is read-only, but ${needed(needs)}`,
        `Mount ${mount.path} read-write. If the kernel made it read-only, check the disk first.`,
      );
    const strict = needs.filter(({ hasPlainFiles }) => !hasPlainFiles);
    return unsuitableTypes.includes(mount.type) && strict.length > 0
      ? block(
          `${mount.path} is a ${mount.type} file system, but ${needed(strict)}`,
          `Use ext4 or XFS for ${mount.path}.`,
        )
      : null;
  },
);

/** Ansible takes about this much in /run, and nothing else works with less. */
const MINIMUM_BYTES = 30 * 1024 ** 2;
/** Ansible alone has about this many files. */
const MINIMUM_INODES = 2000;
/** The unpacked system images have tens of thousands of files. */
const CONTAINER_INODES = 100_000;

const room = placementRule(
  {
    number: 'F128',
    title: 'All directories have free space and inodes',
    why: 'A full file system stops the install, or the node later.',
  },
  ({ mount, needs }, host, input) => {
    const [{ facts }, { bundle }] = [host, input];
    if (mount.options.includes('ro')) return null;
    // An earlier attempt may have made the copies.
    const copies = needs.filter(({ holdsBundle }) => holdsBundle && !isOwnInstall(host, input));
    const bytes =
      MINIMUM_BYTES + copies.length * (bundle === null ? 0 : bundleBytes(bundle, facts.architecture));
    if (mount.freeBytes < bytes) {
      const paths = (copies.length > 0 ? copies : needs.slice(0, 1)).map(({ path }) => path).join(' and ');
      return block(
        `${mount.path} has ${mebibytes(mount.freeBytes)} free, but the install needs ${mebibytes(bytes)} for ${paths}`,
        `Free up space on ${mount.path}, or make it larger.`,
      );
    }
    const { freeInodes = Number.POSITIVE_INFINITY } = mount;
    const enough = needs.some(({ path }) => path.endsWith('/agent/containerd'))
      ? CONTAINER_INODES
      : MINIMUM_INODES;
    if (freeInodes >= enough) return null;
    return (freeInodes < MINIMUM_INODES ? block : warn)(
      `${mount.path} has ${freeInodes} free inodes (minimum: ${enough})`,
      `Delete files on ${mount.path}, or create it with more inodes.`,
    );
  },
);

const located = hostRule({
  number: 'F129',
  title: 'The file system of each directory is known',
  why: 'Otherwise, space and mount options cannot be checked.',
  checkHost: (host, input) => {
    // Facts that were gathered without a cluster have no paths.
    if (host.facts.paths === undefined || !isJoining(host)) return null;
    const unknown = requiredDirectories(input.cluster, host.node).find(
      (need) => locate(host.facts, need) === null,
    );
    if (unknown === undefined) return null;
    return warn(
      `${unknown.path} was not checked, because the host did not report its file system`,
      'Check that `df` and `realpath` work on the host.',
    );
  },
});

export const directoryRules: readonly Rule[] = [executable, writable, room, located];
