import { describe, expect, it } from 'vitest';
import { requireShownPlan } from '../../../src/main/use-cases/runs/runs.ts';
import { outlineOf, type ShownPlan } from '../../../src/shared/contract/runs.ts';
import type { Finding } from '../../../src/shared/model/finding.ts';
import { sampleNodes, samplePlan, sampleSite } from '../../support/app/sample-site.ts';
import { thrownBy } from '../../support/thrown.ts';

const [cluster] = sampleSite.clusters;
const plan = { ...samplePlan(cluster, sampleNodes(0).ofCluster(cluster.id)), revision: 1 };
const finding: Finding = {
  rule: 'F301',
  severity: 'warn',
  subject: { kind: 'bundle', name: '/bundle' },
  fact: 'read 3 s ago',
  why: '',
  fix: [],
};

describe('the outline of a plan', () => {
  it.each<[string, Partial<ShownPlan>]>([
    ['the time it was made', { madeAt: '2031-01-01T00:00:00.000Z' }],
    ['the order of its settings', { desired: Object.fromEntries(Object.entries(plan.desired).reverse()) }],
    ['a check that passed', { findings: [...plan.findings, { ...finding, severity: 'ok' }] }],
  ])('is the same regardless of %s', (_what, change) => {
    expect(() => requireShownPlan({ ...plan, ...change }, outlineOf(plan))).not.toThrow();
  });

  it.each<[string, Partial<ShownPlan>]>([
    [
      'a skipped phase',
      { phases: plan.phases.map((phase, index) => ({ ...phase, skip: index === 0 ? 'why' : null })) },
    ],
    ['a step more', { phases: plan.phases.map((phase) => ({ ...phase, batches: [...phase.batches, []] })) }],
    ['a newer revision of the site', { revision: 2 }],
    ['something that speaks against it', { findings: [finding] }],
    ['another operation', { operation: 'uninstall' }],
    ['a pause', { pauseBetween: true }],
  ])('differs with %s, and nothing is started', (_what, change) => {
    expect(thrownBy(() => requireShownPlan({ ...plan, ...change }, outlineOf(plan)))).toMatchObject({
      code: 'run-mismatch',
      message: expect.stringContaining('Nothing was started'),
    });
  });

  it('is the same for a warning with different wording', () => {
    const worded = { ...finding, fact: 'read 9 s ago' };
    expect(outlineOf({ ...plan, findings: [worded] })).toEqual(outlineOf({ ...plan, findings: [finding] }));
  });
});
