import type { ChangingPhase } from '../engine/phase.ts';
import { allApplied, clusterStep } from './steps.ts';

export const report: ChangingPhase = {
  kind: 'change',
  changes: 'laptop',
  id: 'report',
  timeout: { seconds: 60 },
  title: 'Write report',
  purpose: 'Write a report of the run and its result.',
  undo: 'The report is kept.',
  skipWarning: 'If you skip this phase, the report is still written when the run ends.',
  alwaysRuns: true,
  plan: () => clusterStep('report', 'Write the report'),
  verify: async (_ctx, _step, tools) =>
    tools.reportExists()
      ? { state: 'met', evidence: 'report written' }
      : { state: 'pending', waitingFor: 'the report', reason: 'not written yet' },
  run: async (_ctx, batch, tools) => {
    await tools.writeReport();
    return allApplied(batch);
  },
};
