import type { Cluster } from '../../model/cluster.ts';
import type { HostFacts } from '../../model/facts.ts';
import { count } from '../../words/grammar.ts';
import { gib } from '../../words/units.ts';
import {
  hardwareShortfalls,
  minimumFreeDiskBytes,
  recommendedDiskBytes,
  traitsOf,
} from '../cluster/distributions.ts';
import { dataDirProblem } from '../site/data-dir.ts';
import { mountOf } from './directories.ts';
import { block, hostRule, isOwnInstall, type Rule, warn } from './rule.ts';

type Mount = HostFacts['mounts'][number];

/** The data directory may be a symbolic link to another file system. */
function dataMountOf(facts: HostFacts, { dataDir }: Cluster): Mount | null {
  return mountOf(facts, facts.dataDirectory?.path ?? dataDir);
}

const cpus = hostRule({
  number: 'F120',
  title: 'Enough CPUs',
  why: 'Below the documented minimum, etcd and the API server can fail under load.',
  checkHost: ({ node, facts }, { cluster }) => {
    const role = node.role ?? 'agent';
    const short = hardwareShortfalls(cluster.distribution, role, facts).find(
      ({ resource }) => resource === 'cpus',
    );
    if (short === undefined) return null;
    const { title } = traitsOf(cluster.distribution);
    return warn(
      `the host has ${count(short.actual, 'CPU', 'CPUs')} (minimum: ${short.required})`,
      `Add CPUs: ${title} requires ${short.required} per ${role}.`,
    );
  },
});

const memory = hostRule({
  number: 'F121',
  title: 'Enough memory',
  why: 'Below the documented minimum, the kernel may kill etcd or the API server when memory runs out.',
  checkHost: ({ node, facts }, { cluster }) => {
    const role = node.role ?? 'agent';
    const short = hardwareShortfalls(cluster.distribution, role, facts).find(
      ({ resource }) => resource === 'memory',
    );
    if (short === undefined) return null;
    const { title } = traitsOf(cluster.distribution);
    const desired = gib(short.required);
    return warn(
      `the host has ${gib(short.actual)} of memory (minimum: ${desired})`,
      `Add memory: ${title} requires ${desired} per ${role}.`,
    );
  },
});

const disk = hostRule({
  number: 'F122',
  title: 'Enough disk space',
  why: 'The data directory holds images, unpacked layers and etcd. A full disk stops the node.',
  checkHost: (host, input) => {
    const mount = dataMountOf(host.facts, input.cluster);
    if (mount === null || isOwnInstall(host, input)) return null;
    const free = `only ${gib(mount.freeBytes)} is free on ${mount.path}`;
    // Disks are sold in decimal units, and the boot partition and the file system take their share.
    const isSmall = mount.totalBytes < 0.85 * recommendedDiskBytes;
    const isFull = mount.freeBytes < minimumFreeDiskBytes;
    if (!isFull && !isSmall) return null;
    const fix = `Provide at least ${gib(minimumFreeDiskBytes)} for ${input.cluster.dataDir} (recommended: ${gib(recommendedDiskBytes)}).`;
    if (isFull) return warn(free, fix);
    return warn(
      `${mount.path} has a size of ${gib(mount.totalBytes)} (recommended: ${gib(recommendedDiskBytes)})`,
      'Use a larger disk if the node will run many different images.',
    );
  },
});

const networkFileSystems = ['nfs', 'nfs4', 'cifs', 'smb3', '9p', 'fuse.sshfs'];

const localDisk = hostRule({
  number: 'F124',
  title: 'The data directory is on a local disk',
  why: 'etcd needs writes to reach the disk within milliseconds.',
  checkHost: ({ facts }, { cluster }) => {
    const mount = dataMountOf(facts, cluster);
    if (mount === null) return null;
    if (networkFileSystems.includes(mount.type)) {
      return block(
        `${mount.path} is a network file system (${mount.type})`,
        'Set dataDir to a file system on a local disk.',
      );
    }
    return /^\/dev\/mmcblk/.test(mount.source)
      ? warn(
          `${mount.path} is on ${mount.source}, an SD card or eMMC`,
          'On servers, put the data directory on an SSD.',
        )
      : null;
  },
});

const ownDirectory = hostRule({
  number: 'F125',
  title: 'The data directory has no other files',
  why: 'RKE2 and K3s use the whole directory. Other files there could be overwritten or deleted.',
  checkHost: (host, input) => {
    const found = host.facts.dataDirectory;
    if (found === undefined || found.owned || isOwnInstall(host, input)) return null;
    const { dataDir } = input.cluster;
    const problem = dataDirProblem(found.path);
    if (problem !== null && found.path !== dataDir) {
      return block(
        `${dataDir} is a link to ${found.path}: ${problem}`,
        'Set dataDir to a dedicated directory.',
      );
    }
    if (found.otherFile === null) return null;
    return block(
      `${dataDir} already contains other files, such as ${found.otherFile}`,
      'Set dataDir to an empty directory, or move these files away.',
    );
  },
});

const rootOnly = hostRule({
  number: 'F126',
  title: 'Only root can change the data directory',
  why: 'A user who can write there can add manifests and replace programs that run as root.',
  checkHost: (host, input) => {
    const found = host.facts.dataDirectory;
    if (found === undefined || found.writablePath === null || found.owned || isOwnInstall(host, input))
      return null;
    return block(
      `other users can change ${found.writablePath}`,
      'Make root the owner and remove write access for other users (`chown root`, `chmod go-w`), or set dataDir to another directory.',
    );
  },
});

export const resourceRules: readonly Rule[] = [cpus, memory, disk, localDisk, ownDirectory, rootOnly];
