import { expect, it } from 'vitest';
import { nodeInRun } from '../../../../src/shared/rules/runs/node-in-run.ts';
import { nodeRow } from '../../../support/descriptions.ts';
import { changeOf } from '../../../support/node-change.ts';
import { planOf } from '../../../support/plans.ts';

it('shows a host that has become a spare host with the role that it had in the run', () => {
  const spare = nodeRow('s2', 'agent', { clusterId: null, role: null, status: 'pending' });
  const removal = {
    ...planOf([]),
    changes: [changeOf('remove', 's2', { nodeId: spare.id, role: 'server' })],
  };
  const install = { ...planOf([]), desired: { 'nodes.s2.role': 'server' } };
  for (const plan of [removal, install])
    expect(nodeInRun(plan, spare)).toMatchObject({ hostname: 's2', role: 'server', status: 'removed' });
});
