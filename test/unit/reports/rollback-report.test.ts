import { describe, expect, it } from 'vitest';
import type { RunReportInput } from '../../../src/main/ports/reports.ts';
import { createReportRenderer } from '../../../src/main/reports/report-renderer.ts';
import type { Run } from '../../../src/shared/model/run.ts';
import { doneRun, noRedaction } from './sample-run.ts';

function rolledBackRun(status: Run['status']): RunReportInput {
  const input = doneRun();
  return {
    ...input,
    run: { ...input.run, status, error: null },
    steps: input.steps.map((step, index) => ({
      ...step,
      status: 'rolled-back' as const,
      output: 'all files removed',
      undoStartedAt: `2026-03-04T12:00:${String(59 - index).padStart(2, '0')}.000Z`,
      undoFinishedAt: `2026-03-04T12:01:${String(59 - index).padStart(2, '0')}.000Z`,
    })),
  };
}

describe('the report of a rolled-back run', () => {
  it('lists the steps in rollback order, with evidence', () => {
    const { markdown } = createReportRenderer().run(rolledBackRun('rolled-back'), noRedaction);
    expect(markdown).toContain('Rolled back');
    const section = markdown.slice(markdown.indexOf('## Rolled back'));
    const times = [...section.slice(0, section.indexOf('\n## ', 5)).matchAll(/12:01:(\d\d)/g)].map(
      ([, at]) => at,
    );
    expect(times.length).toBe(rolledBackRun('rolled-back').steps.length);
    expect(times).toEqual(times.toSorted((a = '', b = '') => a.localeCompare(b)));
    expect(section).toContain('all files removed');
  });

  it('shows no duration for a rolled-back phase', () => {
    const input = rolledBackRun('rolled-back');
    const phases = input.phases.map((phase) => ({ ...phase, status: 'rolled-back' as const }));
    const { markdown } = createReportRenderer().run({ ...input, phases }, noRedaction);
    expect(markdown).toMatch(/\| 1 \| Connect \| rolled back \| *\|/);
  });

  it('does not call a partial rollback a failure, and says how to continue', () => {
    const { markdown } = createReportRenderer().run(rolledBackRun('stopped'), noRedaction);
    expect(markdown).toContain('Partly rolled back');
    expect(markdown).toContain('muster resume');
    expect(markdown).not.toContain('**Failed');
  });

  it('has no rollback section if nothing was rolled back', () => {
    expect(createReportRenderer().run(doneRun(), noRedaction).markdown).not.toContain('## Rolled back');
  });
});
