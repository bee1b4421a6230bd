import { describe, expect, it } from 'vitest';
import { describeFaultTolerance, ordinal } from '../../../../src/shared/rules/placement/drop-outcome.ts';

describe('describeFaultTolerance', () => {
  it.each([
    [0, 1, 'warn', 'The cluster will have no servers.', 'A cluster needs at least one server.'],
    [1, 0, 'ok', '1 server tolerates no failures.', '3 servers tolerate 1 failure.'],
    [1, 3, 'ok', '1 server tolerates no failures.', '3 servers tolerate 1 failure.'],
    [2, 1, 'warn', '2 servers tolerate no failures, the same as 1 server.', '3 servers tolerate 1 failure.'],
    [3, 2, 'ok', '3 servers tolerate 1 failure.', null],
    [3, 5, 'ok', '3 servers tolerate 1 failure.', '5 servers tolerate 2 failures.'],
    [4, 3, 'warn', '4 servers tolerate 1 failure, the same as 3 servers.', '5 servers tolerate 2 failures.'],
    [5, 4, 'ok', '5 servers tolerate 2 failures.', null],
    [6, 5, 'warn', '6 servers tolerate 2 failures, the same as 5 servers.', '7 servers tolerate 3 failures.'],
    [7, 6, 'ok', '7 servers tolerate 3 failures.', null],
    [8, 7, 'warn', '8 servers slow etcd down unnecessarily.', '7 servers tolerate 3 failures.'],
  ])('%i, %i before: %s, %s', (...[servers, before, severity, message, detail]) => {
    expect(describeFaultTolerance(servers, before)).toEqual({ severity, message, detail });
  });

  it.each([
    [1, '1st'],
    [2, '2nd'],
    [3, '3rd'],
    [4, '4th'],
    [11, '11th'],
    [12, '12th'],
    [21, '21st'],
    [113, '113th'],
  ])('formats %i as %s', (number, text) => expect(ordinal(number)).toBe(text));
});
