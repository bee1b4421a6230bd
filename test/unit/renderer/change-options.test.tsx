import { renderToStaticMarkup } from 'react-dom/server';
import { expect, it } from 'vitest';
import { startRequest } from '../../../src/main/use-cases/runs/runs.ts';
import { ChangeOptions } from '../../../src/renderer/features/plan/change-options.tsx';
import { planRequestSchema, runOptionsInputSchema } from '../../../src/shared/contract/runs.ts';
import type { Finding } from '../../../src/shared/model/finding.ts';
import { changeOf } from '../../support/node-change.ts';
import { planOf } from '../../support/plans.ts';

const refusal: Finding = {
  rule: 'F220',
  severity: 'block',
  subject: { kind: 'node', name: 's1' },
  fact: '',
  why: '',
  fix: [],
};

it.each([
  ['a restart that would lose quorum', 'restart', [refusal], true],
  ['a safe restart', 'restart', [], false],
  ['a removal that would lose quorum', 'remove', [refusal], false],
] as const)('asks for a reason to override the quorum check: %s', (_, action, findings, asks) => {
  const plan = { ...planOf([]), changes: [changeOf(action, 's1')], findings: [...findings] };
  const html = renderToStaticMarkup(
    <ChangeOptions plan={plan} options={runOptionsInputSchema.parse({})} onOptions={() => undefined} />,
  );
  expect(html.includes('Reason for overriding')).toBe(asks);
});

it('passes the reason to the plan, and refuses an empty one', () => {
  const request = (quorumOverride: string) =>
    startRequest(planRequestSchema.parse({ clusterId: 'c', options: { quorumOverride } }));
  expect(request('s2 is gone').quorumOverride).toBe('s2 is gone');
  expect(() => request(' ')).toThrow('quorumOverride');
});
