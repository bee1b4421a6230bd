import { describe, expect, it } from 'vitest';
import { createRunProgress } from '../../../src/main/cli/output/run-progress.ts';
import type { RunEventBody } from '../../../src/shared/model/event.ts';
import { nodeIdSchema, runIdSchema, type StepId, stepIdSchema } from '../../../src/shared/model/ids.ts';
import type { PlannedPhase } from '../../../src/shared/model/plan.ts';
import type { PhaseStatus } from '../../../src/shared/model/run.ts';
import { phaseOn, planOf } from '../../support/plans.ts';

function render(
  phases: readonly PlannedPhase[],
  completed: readonly string[],
  bodies: readonly RunEventBody[],
): string {
  let written = '';
  const progress = createRunProgress({
    plan: planOf(phases),
    isComplete: (id: StepId) => completed.includes(id),
    nodeName: (id) => id,
    write: (text) => {
      written += text;
    },
    redraws: false,
    columns: 100,
    now: () => 0,
    verbose: false,
  });
  bodies.forEach((body, index) => {
    progress.onEvent({ runId: runIdSchema.parse('r'), sequence: index + 1, at: '', body });
  });
  return written;
}

const step = (id: string, status: 'done' | 'skipped' | 'rolled-back' | 'rollback-failed'): RunEventBody => ({
  type: 'step',
  stepId: stepIdSchema.parse(id),
  phaseId: id.slice(0, id.indexOf('/')),
  nodeId: nodeIdSchema.parse(id.slice(id.indexOf('/') + 1)),
  status,
  attempt: 1,
  waitingFor: null,
  lastReason: null,
  error: null,
});

const phaseIs = (phaseId: string, status: PhaseStatus): RunEventBody => ({ type: 'phase', phaseId, status });

describe('the progress of a resumed run', () => {
  const phases = [phaseOn('one', ['a', 'b']), phaseOn('two', ['a', 'b']), phaseOn('three', ['a', 'b'])];

  it('keeps the phase numbers of the plan, and counts the remaining steps', () => {
    const text = render(
      phases,
      ['one/a', 'one/b', 'two/a'],
      [phaseIs('two', 'running'), step('two/b', 'done'), phaseIs('two', 'done'), phaseIs('three', 'running')],
    );
    expect(text.split('\n')).toEqual([
      '[2/3] TWO (1 of 2 left)',
      '      b  done',
      '      0.0 s',
      '[3/3] THREE (2)',
      '',
    ]);
  });

  it('counts all steps of a phase that is checked again', () => {
    const text = render(phases, ['one/a', 'one/b'], [phaseIs('one', 'running')]);
    expect(text).toBe('[1/3] ONE (2)\n');
  });

  it('prints nothing for a phase that is only marked as done', () => {
    expect(render(phases, [], [phaseIs('one', 'done')])).toBe('');
  });
});

it('prints one line with the reason for a skipped phase', () => {
  const phases = [phaseOn('one', ['a', 'b'], { skip: 'by hand' })];
  const text = render(
    phases,
    [],
    [step('one/a', 'skipped'), step('one/b', 'skipped'), phaseIs('one', 'skipped')],
  );
  expect(text).toBe('[1/1] ONE  skipped: by hand\n');
});

it('prints no line for the steps of a skipped host', () => {
  expect(render([phaseOn('one', ['a', 'b'])], [], [step('one/a', 'skipped')])).toBe('');
});

it('prints phases in the order they are rolled back', () => {
  const phases = [phaseOn('one', ['a']), phaseOn('two', ['a'])];
  const text = render(
    phases,
    [],
    [
      phaseIs('two', 'rolling-back'),
      step('two/a', 'rolled-back'),
      phaseIs('two', 'rolled-back'),
      phaseIs('one', 'rolling-back'),
    ],
  );
  expect(text.split('\n')).toEqual([
    '[2/2] Rolling back: TWO',
    '      a  rolled back',
    '      0.0 s',
    '[1/2] Rolling back: ONE',
    '',
  ]);
});

it('prints the rolled-back steps of a phase that this run skipped', () => {
  const phases = [phaseOn('one', ['a', 'b'], { skip: 'by hand' })];
  const bodies = [
    phaseIs('one', 'rolling-back'),
    step('one/a', 'rolled-back'),
    step('one/b', 'rollback-failed'),
  ];
  expect(render(phases, [], bodies).split('\n')).toEqual([
    '[1/1] Rolling back: ONE',
    '      a  rolled back',
    '      b  ROLLBACK FAILED',
    '',
  ]);
});
