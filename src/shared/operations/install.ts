import type { OperationDeclaration } from './operation.ts';

export const install: OperationDeclaration<'install'> = {
  id: 'install',
  title: 'Apply',
  command: 'up',
  argument: 'site-file',
  options: ['limit', 'new-cluster', 'remove', 'force', 'drain-timeout', 'override-quorum'],
  confirmation: null,
  deletesCluster: false,
  needsBundle: true,
  needsSecrets: true,
  isOffered: () => true,
  words: {
    help: 'install the cluster that a site file describes, or change a running cluster to match it',
    resumeTitle: (cluster) => `Resume applying changes to ${cluster}`,
    done: (cluster) => `Cluster ${cluster} is up.`,
    unchanged: (cluster) => `No changes: cluster ${cluster} matches the site file.`,
    nextSteps: [
      'To get the admin kubeconfig, run `muster kubeconfig`. Keep it secret.',
      'To see the saved status of the cluster, run `muster status`.',
      "To back up Muster's database, run `muster db backup`. Keep the copy on another device.",
      "File this report with the site's documentation.",
    ],
  },
};
