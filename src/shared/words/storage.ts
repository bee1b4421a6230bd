import { withCliHint } from '../model/fix.ts';
import { count } from './grammar.ts';
import { planText } from './plan.ts';

const FIX_TITLE = 'Fix storage prerequisites';
const SHOWN_VOLUMES = 3;

/** Text about Longhorn. */
export const longhornText = {
  phase: {
    title: 'Check storage',
    purpose: "Check Longhorn's prerequisites on each new host, and that its node and disks are schedulable.",
    undo: 'Nothing was changed.',
    skipWarning: 'Pods on the new nodes may be unable to use Longhorn volumes.',
  },
  fixPhase: {
    title: FIX_TITLE,
    purpose:
      'Install open-iscsi and the NFS client, and start iscsid, on the new hosts where Longhorn needs them.',
    undo: 'Removes the new packages, and restores iscsid and its kernel modules.',
  },
  startIscsid: 'load iscsi_tcp and enable iscsid',
  useFix: withCliHint(`Or start a new onboarding with "${planText.fix}"`, '`muster onboard site.yaml --fix`'),
  fixedByPlan: (fixes: readonly string[]) => `No action is needed: "${FIX_TITLE}" will ${fixes.join(', ')}.`,
  checkRepositories:
    'Check that `sudo apt-get update` works on the host, or install the package from a file.',
  notChecked: (reason: string) => `Longhorn's prerequisites were not checked: ${reason.replace(/\.$/, '')}`,
  checkedLater: 'Onboarding checks them again after the node has joined.',
  moduleStays: (name: string, node: string) =>
    `Cannot unload kernel module ${name} on ${node}: it may be in use. To unload it, reboot the host.`,
  redundancy: (short: readonly { name: string; possible: number; replicaCount: number }[]) => {
    if (short.length === 0) return 'there are enough schedulable nodes for the replicas of every volume';
    const shown = short
      .slice(0, SHOWN_VOLUMES)
      .map(({ name, possible, replicaCount }) => `${name} can have ${possible} of ${replicaCount}`);
    const more = short.length > SHOWN_VOLUMES ? ', …' : '';
    return `too few schedulable nodes for the replicas of ${count(short.length, 'volume', 'volumes')} (${shown.join(', ')}${more})`;
  },
  volume: (name: string, claim: string | null) =>
    `Longhorn volume ${name}${claim === null ? '' : ` (claim ${claim})`}`,
  lastReplica: (volume: string, node: string) => `${volume} has its last healthy replica on ${node}`,
  fewerReplicas: (volume: string, left: number) => `${volume} drops to ${count(left, 'replica', 'replicas')}`,
  movesReplica: (volume: string) =>
    `${volume} has a replica on it, which Muster tries to move before the drain`,
  allowTime:
    'For a large volume, raise the drain timeout. If the last healthy replica does not move in time, the removal stops, even if it is forced.',
  moving: (left: number, node: string) =>
    `${count(left, 'Longhorn replica', 'Longhorn replicas')} to move off ${node}`,
  rebuilding: (volume: string, target: string | undefined) =>
    target === undefined
      ? `Longhorn has not started a new replica of volume ${volume}`
      : `volume ${volume} is being rebuilt on ${target}`,
  notMoved: [
    'In Longhorn, check that the volume can be scheduled on another node. If the move is only slow, raise the drain timeout, or evict the node in Longhorn first.',
    'A forced drain does not skip this move. If the replica cannot move, back up the volume and delete it.',
  ],
  leavesUnmoved: (node: string) =>
    `Continuing, because no volume that was moving has its last healthy replica on ${node}.`,
  unknownReplicas: (node: string, reason: string) =>
    `the Longhorn replicas are unknown (${reason.replace(/\.$/, '')}), so ${node} may have the last replica of a volume`,
  notDisabled: (node: string, reason: string) =>
    `Cannot disable scheduling on ${node} in Longhorn: ${reason}`,
  notRestored: (node: string, reason: string) =>
    `${node} may still be unschedulable in Longhorn: ${reason} Cancel its eviction there, and enable scheduling.`,
  notAdded: (node: string) =>
    `${node} and its replicas stay in Longhorn, because they may be older than this run. If the host will not rejoin, delete them in Longhorn.`,
  stillListed: 'it is still in Longhorn: delete it there',
  dataStays: (node: string, paths: readonly string[]) =>
    `Longhorn's replica data stays in ${paths.join(', ')} on ${node}. Delete it when you no longer need it.`,
  moveReplicas:
    'Add a Ready node that allows scheduling in Longhorn, has enough free space, and has no replica of this volume. Muster then moves the replica.',
  deletingReplica: (volume: string, node: string) =>
    `Deleting the replica of Longhorn volume ${volume} on ${node}`,
  kept: (node: string, volume: string) =>
    `${node} stays in Longhorn, because it has the last replica of volume ${volume}. Recover the volume from the host's disk or delete it, then delete the Longhorn node.`,
  removeByHand: (node: string) =>
    `Check that longhorn-manager is running, or delete node ${node} and its replicas in Longhorn.`,
  hostNotReady: (node: string, facts: readonly string[]) =>
    `${node} is not ready for Longhorn: ${facts.join('; ')}.`,
  /** By the word that the host prints. */
  prerequisites: {
    iscsiadm: {
      fact: 'iscsiadm is not installed',
      fix: 'Install open-iscsi (on RHEL: iscsi-initiator-utils), and run `systemctl enable --now iscsid`.',
    },
    iscsid: { fact: 'iscsid is not running', fix: 'Run `systemctl enable --now iscsid` on the host.' },
    initiator: {
      fact: '/etc/iscsi/initiatorname.iscsi has no initiator name',
      fix: 'Write "InitiatorName=" and the output of `iscsi-iname` to that file, and restart iscsid.',
    },
    module: {
      fact: 'the kernel has no module iscsi_tcp',
      fix: 'Install the package with the extra modules of this kernel, and run `modprobe iscsi_tcp`.',
    },
    nfs: {
      fact: 'the NFS client is not installed, which ReadWriteMany volumes need',
      fix: 'Install nfs-common (on RHEL: nfs-utils).',
    },
    multipath: {
      fact: "multipathd is running and may claim Longhorn's devices",
      fix: 'If the host has no multipath disks, disable multipathd. Otherwise, add a `device` section to the blacklist in /etc/multipath.conf, with the lines `vendor "IET"` and `product "VIRTUAL-DISK"`.',
    },
    tools: {
      fact: 'at least one of bash, curl, findmnt, blkid and lsblk is not installed',
      fix: 'Install bash, curl and util-linux.',
    },
  },
  checkManager: (node: string) => `Read the log of the longhorn-manager pod on ${node}.`,
  checkDisks: (node: string) =>
    `In Longhorn, give ${node} a disk with free space and allow scheduling. If new nodes store no replicas, set "onboarding.storage.disks" of the cluster to false.`,
} as const;
