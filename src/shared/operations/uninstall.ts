import type { OperationDeclaration } from './operation.ts';

export const uninstall: OperationDeclaration<'uninstall'> = {
  id: 'uninstall',
  title: 'Uninstall',
  command: 'down',
  argument: 'cluster',
  options: [],
  confirmation: {
    warning: (cluster) => `This deletes the data of ${cluster}.`,
    heading: ({ name, distribution }, hosts) =>
      `This uninstalls ${distribution} from ${hosts} and deletes the data of cluster ${name}:`,
    details: ({ name, dataDir }) => [
      `The data includes etcd and local volumes in ${dataDir}. To list every path first, run \`muster down ${name} --dry-run\`.`,
      'This cannot be rolled back.',
    ],
  },
  deletesCluster: true,
  needsBundle: false,
  // It must work on a laptop that does not have the key of the secrets.
  needsSecrets: false,
  isOffered: ({ installStage }) => installStage !== 'none',
  words: {
    help: 'uninstall a cluster and delete its data; asks for confirmation and cannot be rolled back',
    resumeTitle: (cluster) => `Resume UNINSTALLING ${cluster}`,
    done: (cluster) => `Cluster ${cluster} is uninstalled.`,
    unchanged: (cluster) => `No changes: cluster ${cluster} is not installed on its hosts.`,
    nextSteps: ['The hosts are clean. You can reinstall them or use them for something else.'],
  },
};
