import { describe, expect, it } from 'vitest';
import { createDryRunFormatter, summaryLine } from '../../../src/main/cli/output/dry-run.ts';
import type { DryRunLine } from '../../../src/shared/model/dry-run.ts';
import { nodeIdSchema, stepIdSchema } from '../../../src/shared/model/ids.ts';

type StepLine = Extract<DryRunLine, { type: 'step' }>;

function step(host: string | null, changes: Partial<StepLine> = {}): StepLine {
  return {
    type: 'step',
    phaseId: 'prepare-hosts',
    stepId: stepIdSchema.parse(`prepare-hosts/${host ?? ''}`),
    nodeId: host === null ? null : nodeIdSchema.parse(`node-${host}`),
    host,
    title: 'Prepare',
    status: 'would-change',
    text: 'Keep kernel modules',
    diff: null,
    ...changes,
  };
}

const phase: DryRunLine = {
  type: 'phase',
  phaseId: 'prepare-hosts',
  title: 'Prepare hosts',
  number: 2,
  of: 5,
};

describe('the output of a dry run', () => {
  it('groups steps under their phase, each with its status', () => {
    const format = createDryRunFormatter();
    const lines = [
      phase,
      step('s1'),
      step('s2', { status: 'unchanged', text: 'in place' }),
      step(null, { status: 'unknown', text: 'until "Stage bundle" is done' }),
    ].flatMap(format);
    expect(lines).toEqual([
      '',
      '[2/5] Prepare hosts',
      '      s1  would change: Keep kernel modules',
      '      s2  no change: in place',
      '      cluster  unknown until "Stage bundle" is done',
    ]);
  });

  it('prints the same diff only once per phase', () => {
    const format = createDryRunFormatter();
    const diff = '--- before\n+++ after\n+net.ipv4.ip_forward = 1\n';
    expect([phase, step('s1', { diff }), step('s2', { diff })].flatMap(format).slice(2)).toEqual([
      '      s1  would change: Keep kernel modules',
      '          --- before',
      '          +++ after',
      '          +net.ipv4.ip_forward = 1',
      '      s2  would change: Keep kernel modules',
      '          (same diff as on s1)',
    ]);
    expect([phase, step('s3', { diff })].flatMap(format)).toHaveLength(6);
  });

  it('escapes control characters from hosts', () => {
    const lines = createDryRunFormatter()(
      step('s1', { text: 'a\u001b[2Jb\nc', diff: '+\u001b]0;x\u0007\n' }),
    );
    expect(lines.every((line) => !line.includes('\u001b') && !line.includes('\u0007'))).toBe(true);
    expect(lines).toHaveLength(2);
  });

  it('does not report a match if a finding lists a difference', () => {
    const summary = { unchanged: 4, wouldChange: 0, unknown: 0 };
    expect(summaryLine(summary, [{ rule: 'F227', severity: 'warn' }])).toContain(
      'findings above list differences',
    );
  });

  it('counts the steps, or reports that there is nothing to do', () => {
    expect(summaryLine({ unchanged: 4, wouldChange: 0, unknown: 0 }, [])).toBe(
      'Nothing to do: no change in 4 steps.',
    );
    expect(summaryLine({ unchanged: 0, wouldChange: 3, unknown: 2 }, [])).toBe(
      '5 steps: 3 would change, 2 unknown.',
    );
  });
});
