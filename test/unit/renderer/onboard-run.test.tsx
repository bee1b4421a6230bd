import { renderToStaticMarkup } from 'react-dom/server';
import { expect, it } from 'vitest';
import { matrixOf } from '../../../src/renderer/features/run/matrix/matrix.ts';
import { ResultList } from '../../../src/renderer/features/run/result-list.tsx';
import type { RunSnapshot } from '../../../src/shared/contract/runs.ts';
import type { RunStatus } from '../../../src/shared/model/run.ts';
import { freshRun } from './samples.ts';

/** An onboarding whose only phase is the storage check. */
function storageRun(status: RunStatus): RunSnapshot {
  const fresh = freshRun();
  const phases = fresh.run.plan.phases
    .slice(0, 1)
    .map((phase) => ({ ...phase, id: 'check-storage', title: 'Check storage' }));
  const result = {
    phaseId: 'check-storage',
    status: 'done',
    output: 'Longhorn is not installed here',
  } as const;
  return {
    ...fresh,
    run: {
      ...fresh.run,
      operation: 'onboard',
      status,
      plan: { ...fresh.run.plan, operation: 'onboard', phases },
    },
    steps: fresh.steps.slice(0, 2).map((step) => ({ ...step, ...result })),
  };
}

it('shows the results of a completed onboarding, with one entry for nodes that have the same', () => {
  const render = (status: RunStatus) => renderToStaticMarkup(<ResultList snapshot={storageRun(status)} />);
  expect(render('done')).toMatch(/Check storage \(\S+, \S+\):.* Longhorn is not installed here/);
  expect(render('stopped')).toBe('');
});

it('names the group of each column, if the operation has groups', () => {
  expect(matrixOf(storageRun('done')).columns[0]?.group).toBe('Storage');
  expect(matrixOf(freshRun()).columns[0]?.group).toBeNull();
});
