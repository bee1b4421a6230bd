import { renderToStaticMarkup } from 'react-dom/server';
import { describe, expect, it } from 'vitest';
import { filterRuns, HistoryScreen } from '../../../src/renderer/features/history/history-screen.tsx';
import { ComparisonView, compareRuns } from '../../../src/renderer/features/history/run-comparison.tsx';
import type { RunSnapshot } from '../../../src/shared/contract/runs.ts';
import { runIdSchema } from '../../../src/shared/model/ids.ts';
import { endedRun } from './samples.ts';

/** The same run, started on another day. */
function startedOn(run: RunSnapshot, day: number, more: Partial<RunSnapshot['run']> = {}): RunSnapshot {
  const startedAt = new Date(Date.UTC(2026, 2, day)).toISOString();
  return { ...run, run: { ...run.run, startedAt, ...more } };
}

describe('run comparison', () => {
  it('puts the older run first, whichever was selected first', async () => {
    const { run: failed } = await endedRun('fails');
    const { run: good } = await endedRun('good');
    const [older, newer] = [startedOn(failed, 1), startedOn(good, 2)];
    expect(compareRuns(newer, older)).toEqual(compareRuns(older, newer));
    const { steps, phases } = compareRuns(older, newer);
    expect(steps).toContainEqual(
      expect.objectContaining({
        id: 'join-agents/km7-a3',
        status: { older: 'failed', newer: 'done' },
      }),
    );
    expect(phases.find(({ id }) => id === 'join-agents')?.status).toEqual({ older: 'failed', newer: 'done' });
  });

  it('lists different settings and findings, and nothing for identical runs', async () => {
    const { run } = await endedRun('good');
    const same = compareRuns(startedOn(run, 1), startedOn(run, 2));
    expect([same.steps, same.findings, same.settings]).toEqual([[], [], []]);
    const plan = {
      ...run.run.plan,
      madeWith: '0.2.0',
      desired: { ...run.run.plan.desired, 'cluster.cni': 'x' },
    };
    const other = compareRuns({ ...startedOn(run, 1), findings: [] }, startedOn(run, 2, { plan }));
    expect(other.settings.map(({ name }) => name)).toEqual(['madeWith', 'cluster.cni']);
    expect(other.findings.map(({ only }) => only)).toEqual(['newer']);
    expect(renderToStaticMarkup(<ComparisonView comparison={other} nowMs={0} />)).toContain('newer run only');
  });
});

describe('text from hosts', () => {
  it('has its control characters made visible in the comparison', async () => {
    const { run } = await endedRun('good');
    const finding = run.findings.find(({ severity }) => severity !== 'ok');
    if (finding === undefined) throw new Error('the script has no finding');
    const hostile = { ...finding, fact: 'kernel \u202e6.1\u001b[31m' };
    const plan = {
      ...run.run.plan,
      desired: { ...run.run.plan.desired, 'cluster.apiAddress': '10.0.0.\u200b1' },
    };
    const other = startedOn({ ...run, findings: [...run.findings, hostile] }, 2, { plan });
    const html = renderToStaticMarkup(
      <ComparisonView comparison={compareRuns(startedOn(run, 1), other)} nowMs={0} />,
    );
    expect(html).toContain('kernel [U+202E]6.1[U+001B][31m');
    expect(html).toContain('10.0.0.[U+200B]1');
    for (const hidden of ['\u200b', '\u202e', '\u001b']) expect(html).not.toContain(hidden);
  });
});

describe('the run list', () => {
  it('filters by part of a name or status', async () => {
    const { run } = await endedRun('fails');
    const listed = [{ ...run.run, clusterName: 'km7' }];
    expect(filterRuns(listed, 'KM')).toHaveLength(1);
    expect(filterRuns(listed, 'fail')).toHaveLength(1);
    expect(filterRuns(listed, 'rolled back')).toEqual([]);
  });

  it.each([
    ['mentions older runs if there are any', true],
    ['does not mention older runs if there are none', false],
  ])('%s', async (_what, more) => {
    const { run } = await endedRun('good');
    const second = { ...run.run, id: runIdSchema.parse('run-second'), clusterName: 'km7' };
    const page = renderToStaticMarkup(
      <HistoryScreen
        runs={[{ ...run.run, clusterName: 'km7' }, second]}
        more={more}
        error={null}
        nowMs={0}
        selected={[]}
        onSelect={() => undefined}
        comparison={null}
        hrefOf={String}
      />,
    );
    const end = page.slice(page.indexOf('</table>'));
    expect(end.includes('the newest 2 runs.')).toBe(more);
    expect(end).toContain('Select two runs');
  });
});
