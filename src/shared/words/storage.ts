import { count } from './grammar.ts';

/** Text about Longhorn. */
export const longhornText = {
  phase: {
    title: 'Check storage',
    purpose: "Check Longhorn's prerequisites on each new host, and that its node and disks are schedulable.",
    undo: 'Nothing was changed.',
    skipWarning: 'Pods on the new nodes may be unable to use Longhorn volumes.',
  },
  volume: (name: string, claim: string | null) =>
    `Longhorn volume ${name}${claim === null ? '' : ` (claim ${claim})`}`,
  lastReplica: (volume: string, node: string) => `${volume} has its last healthy replica on ${node}`,
  fewerReplicas: (volume: string, left: number) => `${volume} drops to ${count(left, 'replica', 'replicas')}`,
  unknownReplicas: (node: string, reason: string) =>
    `the Longhorn replicas are unknown (${reason.replace(/\.$/, '')}), so ${node} may have the last replica of a volume`,
  notDisabled: (node: string, reason: string) =>
    `Cannot disable scheduling on ${node} in Longhorn: ${reason}`,
  notRestored: (node: string, reason: string) =>
    `Scheduling on ${node} may still be disabled in Longhorn: ${reason} Enable it there.`,
  notAdded: (node: string) =>
    `${node} and its replicas stay in Longhorn, because they may be older than this run. If the host will not rejoin, delete them in Longhorn.`,
  stillListed: 'it is still in Longhorn: delete it there',
  dataStays: (node: string, paths: readonly string[]) =>
    `Longhorn's replica data stays in ${paths.join(', ')} on ${node}. Delete it when you no longer need it.`,
  moveReplicas:
    'In Longhorn, disable scheduling on the node and request eviction. Wait until its replicas have moved.',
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
      fix: 'Stop and disable multipathd, or add `devnode "^sd[a-z0-9]+"` to the blacklist in /etc/multipath.conf.',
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
