import type { OperationDeclaration } from './operation.ts';

export const uninstall: OperationDeclaration<'uninstall'> = {
  id: 'uninstall',
  title: 'Uninstall',
  options: [],
  confirmation: 'cluster-name',
  deletesCluster: true,
  needsBundle: false,
  // It must work on a laptop that does not have the key of the secrets.
  needsSecrets: false,
  command: ({ clusterName }) => ['down', clusterName],
  words: {
    resumeTitle: (cluster) => `Resume UNINSTALLING ${cluster}`,
    done: (cluster) => `Cluster ${cluster} is uninstalled.`,
    unchanged: (cluster) => `No changes: cluster ${cluster} is not installed on its hosts.`,
    nextSteps: ['The hosts are clean. You can reinstall them or use them for something else.'],
  },
};
