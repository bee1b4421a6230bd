import { describe, expect, it } from 'vitest';
import { advancesStage, revertsStage } from '../../../../src/shared/rules/cluster/lifecycle.ts';

describe('advancesStage', () => {
  it.each([
    ['none', 'joining-servers', true],
    ['joining-servers', 'agents', true],
    ['joining-servers', 'completed', true],
    ['completed', 'joining-servers', false],
    ['completed', 'agents', false],
    ['completed', 'completed', false],
    ['completed', 'none', true],
    ['none', 'none', false],
  ] as const)('from %s, reaching %s changes the stage: %s', (from, reached, moves) => {
    expect(advancesStage(from, reached)).toBe(moves);
  });
});

describe('revertsStage', () => {
  it('only moves to an earlier stage', () => {
    expect(revertsStage('completed', 'agents')).toBe(true);
    expect(revertsStage('agents', 'none')).toBe(true);
    expect(revertsStage('agents', 'agents')).toBe(false);
    expect(revertsStage('initial-server', 'agents')).toBe(false);
    expect(revertsStage('none', 'none')).toBe(false);
  });
});
