interface PhaseText {
  readonly title: string;
  readonly purpose: string;
  /** What a rollback does, or why there is none. */
  readonly undo: string;
  /** Shown to a user who wants to skip the phase. Without it, the phase cannot be skipped. */
  readonly skipWarning?: string;
}

const NO_CHANGE = 'Nothing was changed.';
const DATA_IS_DELETED = "Cannot be rolled back: the node's data is deleted.";
const REJOINS =
  'Installs the node again with the current settings, and restores its labels and taints. Its local data is not restored.';
const RESTORES_SETTINGS = 'Restores the previous configuration and restarts the service.';
const RESTORES_LABELS = 'Restores the previous labels and taints.';
const REMOVES_AGENTS = 'Removes the agents from the cluster and uninstalls them.';

const phases = {
  connect: {
    title: 'Connect',
    purpose: 'Connect to every host over SSH and verify its host key.',
    undo: NO_CHANGE,
  },
  gatherFacts: {
    title: 'Gather facts',
    purpose: "Read each host's operating system, hardware and installed software.",
    undo: 'Nothing was changed on the hosts. The saved facts stay.',
  },
  preflight: {
    title: 'Preflight',
    purpose: 'Check the hosts, topology and bundle before anything is changed.',
    undo: NO_CHANGE,
  },
  lockCluster: {
    title: 'Lock cluster',
    purpose: 'Prevent other laptops from changing this cluster at the same time.',
    undo: 'The lock is released at the end of every run.',
  },
  saveSnapshot: {
    title: 'Save snapshot',
    purpose:
      'Save an etcd snapshot on a server. Save an encrypted copy of the snapshot and the server token on this laptop.',
    undo: 'The snapshot is kept.',
    skipWarning: 'No snapshot is saved. If etcd loses data, you will need an older snapshot.',
  },
  removeMembers: {
    title: 'Remove etcd members',
    purpose: 'Removes the named etcd members that have no node, if etcd keeps its quorum.',
    undo: 'Cannot be rolled back. The host must be wiped before it can rejoin.',
  },
  removeDeadNodes: {
    title: 'Remove dead nodes',
    purpose: 'Delete each node and its etcd member without touching its host.',
    undo: 'Cannot be rolled back: the host must be wiped before it can rejoin.',
  },
  removeToReinstall: {
    title: 'Remove nodes to reinstall',
    purpose: 'Drain and uninstall the nodes that join again later in this run.',
    undo: REJOINS,
  },
  backUpSettings: {
    title: 'Back up settings',
    purpose: 'Back up the settings of unhealthy nodes before the repair overwrites them.',
    undo: RESTORES_SETTINGS,
  },
  stageBundle: {
    title: 'Stage bundle',
    purpose: 'Upload the bundle to every node and verify its checksums there.',
    undo: 'Removes the uploaded bundle.',
  },
  prepareHosts: {
    title: 'Prepare hosts',
    purpose:
      'Install missing packages, disable swap, apply kernel settings, and add the nodes to /etc/hosts.',
    undo: 'Removes the new packages, and restores swap, the kernel settings and /etc/hosts.',
    skipWarning:
      'Skip this phase only if packages, swap, kernel settings and /etc/hosts are already set up on all hosts.',
  },
  installInitialServer: {
    title: 'Install initial server',
    purpose: 'Create the cluster on the initial server. If the cluster already exists, this server joins it.',
    undo: 'Uninstalls the initial server. If no other server has joined, this deletes the cluster.',
  },
  joinServers: {
    title: 'Join servers',
    purpose: 'Join the other servers one at a time. Each must be an etcd voter before the next starts.',
    undo: 'Removes the servers in reverse order. Each leaves etcd before its data is deleted.',
  },
  joinFirstAgent: {
    title: 'Join first agent',
    purpose: 'Join one agent as a canary before the others.',
    undo: 'Removes the agent from the cluster and uninstalls it.',
  },
  joinAgents: {
    title: 'Join other agents',
    purpose: 'Join the remaining agents in batches.',
    undo: REMOVES_AGENTS,
  },
  relabelNodes: {
    title: 'Update labels and taints',
    purpose: 'Set labels and taints through the API. Nothing restarts.',
    undo: RESTORES_LABELS,
  },
  restartServers: {
    title: 'Restart servers',
    purpose:
      'Apply the settings and restart one server at a time, checking etcd quorum before each. Pods keep running.',
    undo: RESTORES_SETTINGS,
  },
  restartAgents: {
    title: 'Restart agents',
    purpose:
      'Apply the settings and restart one agent as a canary, then the others in batches. Pods keep running.',
    undo: RESTORES_SETTINGS,
  },
  removeAgents: {
    title: 'Remove agents',
    purpose: 'Drain one agent at a time, remove it from the cluster and uninstall it.',
    undo: REJOINS,
  },
  removeServers: {
    title: 'Remove servers',
    purpose:
      'Drain one server at a time, remove it from etcd and uninstall it. Stop if etcd would lose quorum.',
    undo: REJOINS,
  },
  joinFormerServers: {
    title: 'Join former servers',
    purpose: 'Join the former servers again, as agents.',
    undo: REMOVES_AGENTS,
  },
  relabelFormerServers: {
    title: 'Label former servers',
    purpose: 'Give the new agents the labels and taints that they had as servers.',
    undo: RESTORES_LABELS,
  },
  fetchKubeconfig: {
    title: 'Fetch kubeconfig',
    purpose: 'Save the admin kubeconfig encrypted, with an address that works from other machines.',
    undo: 'Deletes the saved kubeconfig.',
    skipWarning: 'If you skip this phase, this run does not save the kubeconfig. The next run fetches it.',
  },
  verifyCluster: {
    title: 'Verify cluster',
    purpose: 'Wait until every node is Ready and every server is an etcd voter.',
    undo: NO_CHANGE,
    skipWarning:
      'If you skip this phase, Muster does not wait for the nodes to be Ready, and the install is not marked as complete.',
  },
  report: {
    title: 'Write report',
    purpose: 'Write a report of the run and its result.',
    undo: 'The report is kept.',
    skipWarning: 'Skipping this phase has no effect: the report is always written when the run ends.',
  },
  uninstallAgents: {
    title: 'Uninstall agents',
    purpose: "Stop the agents and remove the cluster's files from them.",
    undo: DATA_IS_DELETED,
  },
  uninstallServers: {
    title: 'Uninstall servers',
    purpose: 'Stop the servers one at a time, the initial one last, and delete their data.',
    undo: DATA_IS_DELETED,
  },
  deleteSecrets: {
    title: 'Delete secrets',
    purpose: "Delete the cluster's saved join token and kubeconfig.",
    undo: 'Cannot be rolled back: the secrets belonged to the deleted cluster.',
  },
} satisfies Record<string, PhaseText>;

/** Saved with each plan, so the history keeps the text that the user confirmed. */
export const phaseText: Readonly<Record<keyof typeof phases, PhaseText>> = phases;
