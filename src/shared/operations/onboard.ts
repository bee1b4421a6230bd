import type { OperationDeclaration } from './operation.ts';

export const onboard: OperationDeclaration<'onboard'> = {
  id: 'onboard',
  title: 'Onboard',
  command: 'onboard',
  argument: 'site-file',
  options: ['limit'],
  confirmation: null,
  deletesCluster: false,
  needsBundle: true,
  needsSecrets: true,
  usesProfile: true,
  resultPhases: [
    'activate-gitops',
    'check-storage',
    'check-network',
    'check-monitoring',
    'check-security',
    'post-validate',
    'compare-health',
  ],
  isOffered: ({ installStage }) => installStage === 'completed',
  words: {
    help: 'join the new nodes of a site file to a running cluster, and check that they work with its components',
    resumeTitle: (cluster) => `Resume onboarding nodes into ${cluster}`,
    done: (cluster) => `The nodes are onboarded into cluster ${cluster}.`,
    unchanged: (cluster) => `No changes: the selected nodes are already in cluster ${cluster}.`,
    nextSteps: [
      'To remove everything that this run added, run `muster rollback`.',
      "File this report with the site's documentation.",
    ],
  },
};
