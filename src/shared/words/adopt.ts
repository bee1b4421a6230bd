import type { AdoptionChange } from '../model/adoption.ts';

const NO_CHANGE = 'Nothing was changed.';

export const managePhaseText = {
  check: {
    title: 'Check adoption',
    purpose: 'Check that Muster can manage every node, and that the saved settings match the hosts.',
    undo: NO_CHANGE,
  },
  takeOver: {
    title: 'Take over nodes',
    purpose:
      "Back up each node's configuration, and write the same settings to its config.yaml. No service restarts.",
    undo: 'Restores the original configuration.',
  },
  enable: {
    title: 'Enable management',
    purpose: 'Save that Muster may change this cluster.',
    undo: 'Makes the cluster read-only again.',
  },
  disable: {
    title: 'Disable management',
    purpose: 'Save that this cluster is read-only.',
    undo: 'Cannot be rolled back. Manage the cluster again instead.',
  },
  release: {
    title: 'Release nodes',
    purpose:
      "Restore each configuration that you have not changed, and delete Muster's files. No service restarts.",
    undo: 'Cannot be rolled back. Manage the cluster again instead.',
  },
} as const;

export const adoptHelp = {
  command: 'read a running RKE2 or K3s cluster and save it as read-only; changes nothing on its hosts',
  kubeconfig: 'read the cluster with this kubeconfig',
  context: 'the context in the kubeconfig (default: the current one)',
  server: 'read the cluster over SSH through this server: a saved host or an IP address',
  port: 'the SSH port of hosts that are not saved yet',
  site: 'the site: a name or a site file (default: the only site, or a new one named after the cluster)',
  login: 'a saved login for the nodes',
  user: 'the SSH user for a new login',
  key: 'the private key for a new login (default: ssh-agent)',
  forget: 'remove a read-only cluster from Muster; no host is contacted',
  force: "forget it even if an unfinished run has left Muster's files on its hosts",
} as const;

export const adoptText = {
  open: 'Adopt cluster…',
  readOnlyNote: 'This adopted cluster is read-only. Muster changes nothing until you select "Manage…".',
  readAgain: 'Read again…',
  noQuorum: (address?: string) =>
    `The Kubernetes API${address === undefined ? '' : ` at ${address}`} does not list the nodes: etcd may have lost quorum.`,
  manage: 'Manage…',
  title: 'Adopt cluster',
  titleAgain: (name: string) => `Read ${name} again`,
  resultTitle: 'Cluster adopted',
  intro:
    'Muster reads the nodes and settings of a running RKE2 or K3s cluster. It stays read-only until you let Muster manage it.',
  introAgain: "The cluster's saved nodes and settings are replaced with its actual ones.",
  emptyTitle: 'Or adopt a running cluster',
  emptyHint: 'Read a cluster that was installed with other tools.',
  newSite: 'New site, named after the cluster',
  source: 'Read it through',
  sources: {
    saved: 'Its saved servers or kubeconfig',
    kubeconfig: 'A kubeconfig',
    server: 'SSH to a server',
  },
  path: 'Kubeconfig file',
  context: 'Context (optional)',
  server: 'Server',
  serverHint: 'If the server is not listed, add it with "Add hosts…" and verify its host key first.',
  login: 'Login for the nodes',
  noLogin: 'None yet',
  sameLogin: 'The same as for the server',
  chooseServer: 'Choose a server.',
  enterPath: 'Enter the absolute path of the kubeconfig.',
  safetyNote: 'Nothing is changed in the cluster or on its hosts.',
  reading: 'Reading the cluster and its hosts…',
  submit: 'Adopt',
  submitAgain: 'Read again',
  forget: 'Forget cluster',
  forgetAnyway: 'Forget anyway',
  leftovers: (hosts: readonly string[]) =>
    `An unfinished run may have left Muster's config.yaml on ${hosts.join(', ')}, with the original files in /var/lib/muster/adopted.`,
  notReady: (node: string, reason: string) =>
    `${node} was not Ready when the cluster was read: ${reason || 'it has not reported its status.'}`,
  blocked: 'To manage it, fix the blockers and read it again.',
  ready: 'Muster can manage it.',
  adopted: (name: string, version: string, nodes: string) =>
    `Cluster ${name} is adopted read-only: ${version}, ${nodes}.`,
  needs: 'Before Muster can manage it:',
  notes: 'Before you let Muster manage it:',
  fixFirst: (name: string) => `Fix the blockers, then run \`muster adopt ${name}\` again.`,
  next: (name: string) => `To let Muster change it, run \`muster manage ${name}\`.`,
  historyStays: 'It stays listed without nodes, because its run history is saved with it.',
  forgotten: (name: string) => `Muster has forgotten cluster ${name}. Its hosts were not changed.`,
} as const;

/** One line for each difference from the previous reading. Empty for the first reading. */
export function adoptionChangeLines(changes: readonly AdoptionChange[] | undefined): readonly string[] {
  if (changes === undefined) return [];
  if (changes.length === 0) return ['No change since the last reading.'];
  const lineOf = ({ kind, name, details }: AdoptionChange) =>
    ({
      added: `Added: ${name}.`,
      changed: `Changed: ${name} (${details.join('; ')}).`,
      missing: `Missing: ${name}. It has left the cluster, and is no longer saved as a node.`,
    })[kind];
  return changes.map(lineOf);
}
