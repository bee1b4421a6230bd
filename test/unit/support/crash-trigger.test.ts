import { describe, expect, test } from 'vitest';
import { crashTrigger } from '../../support/crash-trigger.ts';

const step = { phaseId: 'join-servers', stepId: 'join-servers/server-2' };

describe('a crash trigger', () => {
  test.each([
    ['step-applied', true],
    ['step-applied@join-servers', true],
    ['step-applied@join-servers/server-2', true],
    ['step-applied@join-servers/server-3', false],
    ['step-applied@join-agents', false],
    ['step-verified', false],
  ])('%s fires there: %s', (text, fires) => {
    expect(crashTrigger(text)('step-applied', step)).toBe(fires);
  });

  test('fires only at the requested occurrence', () => {
    const fires = crashTrigger('step-applied@join-servers#2');
    const passed = [1, 2, 3].map(() => fires('step-applied', step));
    expect(passed).toEqual([false, true, false]);
  });

  test.each(['', 'step-actd', 'step-applied@', 'step-applied#x'])('"%s" is refused', (text) => {
    expect(() => crashTrigger(text)).toThrow('is no place to crash at');
  });
});
