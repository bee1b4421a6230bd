import { describe, expect, it } from 'vitest';
import { crashPoints } from '../../src/main/orchestrator/engine/crash-points.ts';
import { scenarios } from './arbitraries.ts';
import { checkEveryMoment, checkProperty } from './check-property.ts';
import { fullScenario } from './scenario.ts';

const SOAK_MS = 3_600_000;

describe('a run', () => {
  it(
    'keeps every rule and finishes, whatever fails, dies or is stopped',
    async () => {
      await checkProperty(scenarios(['up', 'resume'], ['forward']), { cases: 1000 });
    },
    SOAK_MS,
  );

  it('finishes after its process dies at any moment', async () => {
    const deaths = await checkEveryMoment((at) => ({
      ...fullScenario,
      commands: [{ do: 'up', limit: 'all', to: 0, interruption: { kind: 'kill', at } }],
    }));
    const forward = crashPoints.filter((point) => !/undo|rollback/.test(point));
    expect(new Set(deaths)).toEqual(new Set([...forward, 'host-call']));
  });
});
