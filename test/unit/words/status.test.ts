import { expect, it } from 'vitest';
import { describeRunStatus } from '../../../src/shared/words/status.ts';

it.each([
  ['stopped', { message: 'It broke.' }, 'failed'],
  ['stopped', null, 'partly rolled back'],
  ['needs-attention', { message: 'It broke.' }, 'needs attention'],
  ['unchanged', null, 'no change'],
] as const)('describes a run with status %s and error %j as "%s"', (status, error, expected) => {
  expect(describeRunStatus({ status, error })).toBe(expected);
});
