export const siteScriptText = {
  preValidation: {
    title: 'Pre-validation scripts',
    purpose: "Run the site's own checks before anything is changed.",
    undo: 'Muster does not roll back anything that a script has changed.',
    skipWarning: "If you skip this phase, the nodes join without the site's own checks.",
  },
  postValidation: {
    title: 'Post-validation scripts',
    purpose: "Run the site's own checks after the nodes have joined.",
    undo: 'The results are discarded. Muster does not roll back anything that a script has changed.',
    skipWarning: "If you skip this phase, the site's own checks do not run after the join.",
  },
  step: (name: string, host: string) => `Run the script ${name} on ${host}`,
  anyServer: 'a server',
  preview: (name: string, host: string) => `run the script ${name} as root on ${host}`,
  passed: (name: string, lastLine: string) =>
    `script ${name} passed${lastLine === '' ? '' : `: ${lastLine}`}`,
  failed: (name: string, host: string, exitCode: number) =>
    `The script ${name} failed on ${host} with exit code ${exitCode}.`,
  failedFix: (phaseTitle: string) =>
    `Fix the problem that the script reports. To continue without the scripts, skip "${phaseTitle}"`,
  timedOut: (name: string, host: string) =>
    `The script ${name} did not finish on ${host} before the timeout.`,
  timeoutFix: (phaseId: string) => `If it is only slow, raise "timeouts.${phaseId}" in the site file.`,
} as const;
