import type { ChangingPhase } from '../engine/phase.ts';
import { allActed, onCluster } from './steps.ts';

/** Writes what was done into a document that can be handed over. */
export const report: ChangingPhase = {
  kind: 'change',
  changes: 'laptop',
  id: 'report',
  timeout: { seconds: 60 },
  title: 'Report',
  purpose: 'Leave a document that says what was built and how it went.',
  undo: 'The report stays: it is a record.',
  skipWarning: 'Is nobody waiting for the report? One is written all the same when the run ends.',
  alwaysRuns: true,
  plan: () => onCluster('report', 'Write the report'),
  verify: async (_ctx, _step, tools) =>
    tools.reportExists()
      ? { state: 'met', evidence: 'report written' }
      : { state: 'pending', waitingFor: 'the report', reason: 'not written yet' },
  run: async (_ctx, batch, tools) => {
    await tools.writeReport();
    return allActed(batch);
  },
};
