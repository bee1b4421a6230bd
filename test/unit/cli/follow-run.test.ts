import { expect, it } from 'vitest';
import { skipPhaseLines } from '../../../src/main/cli/follow-run.ts';
import { phaseText } from '../../../src/shared/words/phases.ts';
import { sampleNodes, samplePlan, sampleSite } from '../../support/app/sample-site.ts';

const [cluster] = sampleSite.clusters;
const plan = samplePlan(cluster, sampleNodes().ofCluster(cluster.id));

it('states the command and the impact only for a failed phase that can be skipped', () => {
  const linesOf = (
    phaseId: string,
    status: 'failed' | 'done',
    runStatus: 'stopped' | 'cancelled' = 'stopped',
  ) => skipPhaseLines({ plan, status: runStatus }, [{ phaseId, status }], 'muster resume km7');
  expect(linesOf('verify-cluster', 'failed')).toEqual([
    'To skip "Verify cluster", run `muster resume km7 --skip verify-cluster=REASON`.',
    phaseText.verifyCluster.skipWarning,
  ]);
  expect(linesOf('verify-cluster', 'done')).toEqual([]);
  expect(linesOf('verify-cluster', 'failed', 'cancelled')).toEqual([]);
  expect(linesOf('connect', 'failed')).toEqual([]);
});
