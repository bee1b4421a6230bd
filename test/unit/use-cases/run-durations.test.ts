import { describe, expect, it } from 'vitest';
import type { PastRun } from '../../../src/main/ports/journal.ts';
import { durationsOf } from '../../../src/main/use-cases/runs/run-history.ts';
import type { StepStatus } from '../../../src/shared/model/run.ts';

const at = (second: number) => new Date(Date.UTC(2026, 2, 1, 8, 0, second)).toISOString();

function past(seconds: number, status: StepStatus = 'done', attempt = 1): PastRun {
  return {
    run: { startedAt: at(0), finishedAt: at(seconds + 1) },
    phases: [
      { phaseId: 'join', status: 'done', startedAt: at(0), finishedAt: at(seconds) },
      { phaseId: 'later', status: 'skipped', startedAt: null, finishedAt: at(seconds) },
    ],
    steps: [
      { phaseId: 'join', status, attempt },
      { phaseId: 'join', status: 'unchanged', attempt: 0 },
    ],
  };
}

describe('durations of earlier runs', () => {
  it('range from the shortest to the longest', () => {
    expect(durationsOf([past(20), past(55), past(30)])).toEqual({
      runs: 3,
      total: { minMs: 21_000, maxMs: 56_000 },
      phases: [{ phaseId: 'join', minMs: 20_000, maxMs: 55_000 }],
    });
  });

  it('ignore a phase that changed nothing or was retried', () => {
    expect(durationsOf([past(1, 'unchanged')]).phases).toEqual([]);
    expect(durationsOf([past(900, 'done', 2)])).toEqual({ runs: 1, total: null, phases: [] });
  });

  it('are unknown without an earlier run', () => {
    expect(durationsOf([])).toEqual({ runs: 0, total: null, phases: [] });
  });
});
