import type { OperationDeclaration } from './operation.ts';

const common = {
  argument: 'cluster',
  options: [],
  deletesCluster: false,
  needsBundle: false,
  isForAdopted: true,
} as const;

export const manage: OperationDeclaration<'manage'> = {
  ...common,
  id: 'manage',
  title: 'Manage',
  command: 'manage',
  confirmation: {
    warning: (cluster) =>
      `Muster may then change and remove the nodes of ${cluster}, although it did not install them.`,
    heading: ({ name }, hosts) => `This lets Muster take over ${hosts} of cluster ${name}:`,
    details: ({ dataDir }) => [
      'Their settings move into one config.yaml. The original files are backed up, and no service restarts.',
      `When you later remove one of these nodes, Muster uninstalls it, and deletes ${dataDir} and its files in /etc/rancher.`,
      'Stop using other tools that configure these nodes.',
    ],
  },
  needsSecrets: true,
  isOffered: ({ isManaged }) => isManaged !== true,
  words: {
    help: 'let Muster change an adopted cluster; asks for confirmation',
    resumeTitle: (cluster) => `Resume taking over ${cluster}`,
    done: (cluster) => `Muster now manages cluster ${cluster}.`,
    unchanged: (cluster) => `Muster manages cluster ${cluster}. No host was changed.`,
    nextSteps: [
      'To get the site file, run `muster export`. To add nodes, set "bundle" in it.',
      'To make the cluster read-only again, run `muster unmanage`.',
    ],
  },
};

export const unmanage: OperationDeclaration<'unmanage'> = {
  ...common,
  id: 'unmanage',
  title: 'Stop managing',
  command: 'unmanage',
  confirmation: {
    warning: (cluster) => `${cluster} becomes read-only, and its earlier runs can no longer be rolled back.`,
    heading: ({ name }, hosts) =>
      `This makes cluster ${name} read-only, and removes Muster's files from ${hosts}:`,
    details: () => [
      'The cluster keeps running, and no service restarts.',
      'A node gets its original configuration back, unless its settings have changed since.',
      'A changed node keeps its config.yaml, and the drop-in 90-adopted.conf, which overrides the flags of its unit.',
      'Nodes that Muster added keep their kernel settings and their names in /etc/hosts, because they need them.',
    ],
  },
  needsSecrets: false,
  resultPhases: ['release-nodes'],
  isOffered: ({ isManaged }) => isManaged === true,
  words: {
    help: "make an adopted cluster read-only again, and remove Muster's files from its hosts",
    resumeTitle: (cluster) => `Resume releasing ${cluster}`,
    done: (cluster) => `Cluster ${cluster} is read-only.`,
    unchanged: (cluster) => `Cluster ${cluster} is read-only. No host was changed.`,
    nextSteps: ['To remove the cluster from Muster too, run `muster forget`.'],
  },
};
