import { describe, expect, it } from 'vitest';
import { crashPoints } from '../../src/main/orchestrator/engine/crash-points.ts';
import { scenarios } from './arbitraries.ts';
import { checkEveryMoment, checkProperty } from './check-property.ts';
import type { Command } from './scenario.ts';
import { fullScenario } from './scenario.ts';

const SOAK_MS = 3_600_000;
const up: Command = { do: 'up', limit: 'all', to: 0, interruption: { kind: 'none', at: { moment: 1 } } };

describe('a rollback', () => {
  it(
    'keeps every rule in any order of resuming and rolling back, and ends in the original or the desired state',
    async () => {
      await checkProperty(scenarios(['up', 'resume', 'rollback', 'rollback'], ['forward', 'rollback']), {
        cases: 1000,
      });
    },
    SOAK_MS,
  );

  it('restores the original state after its process dies at any moment', async () => {
    const deaths = await checkEveryMoment((at) => ({
      ...fullScenario,
      commands: [up, { ...up, do: 'rollback', interruption: { kind: 'kill', at } }],
      ending: 'rollback',
    }));
    const backward = crashPoints.filter((point) => /undo|rollback|run-finished/.test(point));
    expect(new Set(deaths)).toEqual(new Set([...backward, 'host-call']));
  });
});
