const NO_CHANGE = 'Nothing was changed.';

export const onboardPhaseText = {
  nodesReady: {
    title: 'Wait for Ready',
    purpose: 'Wait until every new node is Ready.',
    undo: NO_CHANGE,
  },
} as const;

export const onboardText = {
  notInstalled: (component: string) => `${component} is not installed here`,
  missing: (component: string, cluster: string) =>
    `The onboarding profile requires ${component}, but it is not installed in ${cluster}.`,
  installOrEdit: (component: string, setting: string) =>
    `Install ${component}, or set "onboarding.${setting}" of the cluster to false in the site file.`,
} as const;
