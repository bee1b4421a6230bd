import type { Cluster } from '../../model/cluster.ts';
import type { HostFacts } from '../../model/facts.ts';
import { bundleBytes } from '../bundle-needs.ts';
import { dataDirProblem } from '../data-dir.ts';
import { minimumFreeDiskBytes, traitsOf, wishedDiskBytes } from '../distributions.ts';
import { hardwareShortfalls } from '../hardware.ts';
import { block, hostRule, isOwnInstall, type Rule, warn } from './rule.ts';
import { gib } from './units.ts';

type Mount = HostFacts['mounts'][number];

/** The file system a path lies on: the mount with the longest path above it. */
export function mountOf(facts: HostFacts, path: string): Mount | null {
  const above = facts.mounts.filter((mount) => {
    const root = mount.path.endsWith('/') ? mount.path : `${mount.path}/`;
    return path === mount.path || path.startsWith(root);
  });
  return above.toSorted((a, b) => b.path.length - a.path.length)[0] ?? null;
}

/** The file system of the data directory, which may be a link. */
function dataMountOf(facts: HostFacts, { dataDir }: Cluster): Mount | null {
  return mountOf(facts, facts.dataDirectory?.path ?? dataDir);
}

const processors = hostRule({
  number: 'F120',
  title: 'Enough processors',
  why: 'Fewer than the documented minimum make etcd and the API slow enough to fail under load.',
  judgeHost: ({ node, facts }, { cluster }) => {
    const role = node.role ?? 'agent';
    const short = hardwareShortfalls(cluster.distribution, role, facts).find(({ of }) => of === 'processors');
    if (short === undefined) return null;
    const { title } = traitsOf(cluster.distribution);
    return warn(
      `${short.has} of ${short.wants} processors`,
      `${title} asks for ${short.wants} on a ${role}.`,
    );
  },
});

const memory = hostRule({
  number: 'F121',
  title: 'Enough memory',
  why: 'Below the documented minimum the kernel kills etcd or the API first.',
  judgeHost: ({ node, facts }, { cluster }) => {
    const role = node.role ?? 'agent';
    const short = hardwareShortfalls(cluster.distribution, role, facts).find(({ of }) => of === 'memory');
    if (short === undefined) return null;
    const { title } = traitsOf(cluster.distribution);
    const wanted = gib(short.wants);
    return warn(`${gib(short.has)} of ${wanted} memory`, `${title} asks for ${wanted} on a ${role}.`);
  },
});

const disk = hostRule({
  number: 'F122',
  title: 'Enough disk space',
  why: 'Images, their unpacked layers and etcd fill the data directory; a full disk stops the node.',
  judgeHost: (seen, input) => {
    const mount = dataMountOf(seen.facts, input.cluster);
    if (mount === null || isOwnInstall(seen, input)) return null;
    const { architecture } = seen.facts;
    const bundle = input.bundle === null ? 0 : bundleBytes(input.bundle, architecture);
    const free = `${gib(mount.freeBytes)} free on ${mount.path}`;
    if (mount.freeBytes < bundle) {
      return block(
        `${free}, the bundle alone has ${gib(bundle)}`,
        `Make room on ${mount.path}, or set dataDir to a larger disk.`,
      );
    }
    if (mount.freeBytes >= minimumFreeDiskBytes) return null;
    const fix = `Give ${input.cluster.dataDir} at least ${gib(minimumFreeDiskBytes)}; ${gib(wishedDiskBytes)} is a good size.`;
    return warn(free, fix);
  },
});

const executable = hostRule({
  number: 'F123',
  title: 'Programs can run from the data directory',
  why: 'The distribution unpacks its programs there and runs them.',
  judgeHost: ({ facts }, { cluster }) => {
    const mount = dataMountOf(facts, cluster);
    return mount?.options.includes('noexec')
      ? block(
          `${mount.path} is mounted noexec`,
          `Mount ${mount.path} without noexec, or set dataDir to another file system.`,
        )
      : null;
  },
});

const networkFileSystems = ['nfs', 'nfs4', 'cifs', 'smb3', '9p', 'fuse.sshfs'];

const localDisk = hostRule({
  number: 'F124',
  title: 'The data directory is a local disk',
  why: 'etcd needs writes that are on disk within milliseconds.',
  judgeHost: ({ facts }, { cluster }) => {
    const mount = dataMountOf(facts, cluster);
    if (mount === null) return null;
    if (networkFileSystems.includes(mount.type)) {
      return block(`${mount.path} is ${mount.type}`, 'Set dataDir to a file system on a local disk.');
    }
    return /^\/dev\/mmcblk/.test(mount.source)
      ? warn(
          `${mount.path} is on ${mount.source}, an SD card or eMMC`,
          'Put the data directory on an SSD where servers run etcd.',
        )
      : null;
  },
});

const ownDirectory = hostRule({
  number: 'F125',
  title: 'The data directory has no other files',
  why: 'The distribution writes to the whole directory. Other files there could be overwritten or deleted.',
  judgeHost: (seen, input) => {
    const found = seen.facts.dataDirectory;
    if (found === undefined || found.owned || isOwnInstall(seen, input)) return null;
    const { dataDir } = input.cluster;
    const problem = dataDirProblem(found.path);
    if (problem !== null && found.path !== dataDir) {
      return block(
        `${dataDir} is a link to ${found.path}: ${problem}`,
        'Set dataDir to a directory of its own.',
      );
    }
    if (found.otherFile === null) return null;
    return block(
      `${dataDir} already holds other files, such as ${found.otherFile}`,
      'Set dataDir to an empty directory, or move these files away.',
    );
  },
});

const rootOnly = hostRule({
  number: 'F126',
  title: 'Only root can change the data directory',
  why: 'A user who can write there can add manifests and replace programs that run as root.',
  judgeHost: (seen, input) => {
    const found = seen.facts.dataDirectory;
    if (found === undefined || found.writablePath === null || found.owned || isOwnInstall(seen, input))
      return null;
    return block(
      `other users can change ${found.writablePath}`,
      'Make root its owner and remove write access for other users (chown root, chmod go-w), or set dataDir to another directory.',
    );
  },
});

/** What a host has to offer. */
export const resourceRules: readonly Rule[] = [
  processors,
  memory,
  disk,
  executable,
  localDisk,
  ownDirectory,
  rootOnly,
];
