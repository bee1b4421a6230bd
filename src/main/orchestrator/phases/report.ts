import { phaseText } from '../../../shared/words/phases.ts';
import type { ChangingPhase } from '../engine/phase.ts';
import { allApplied, clusterStep } from './steps.ts';

export const report: ChangingPhase = {
  kind: 'change',
  changes: 'laptop',
  ...phaseText.report,
  id: 'report',
  timeout: { seconds: 60 },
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
