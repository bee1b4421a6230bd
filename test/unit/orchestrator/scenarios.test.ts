import { describe, it } from 'vitest';
import { scenarios } from '../../properties/arbitraries.ts';
import { checkProperty, checkScenario } from '../../properties/check-property.ts';
import type { Command, PhaseSpec, Scenario } from '../../properties/scenario.ts';
import { plain } from '../../properties/scenario.ts';

const up: Command = { do: 'up', limit: 'all', to: 0, interruption: { kind: 'none', at: { moment: 1 } } };
const resume: Command = { ...up, do: 'resume' };
const rollback: Command = { ...up, do: 'rollback' };
const change: PhaseSpec = { ...plain, id: 'change0', kind: 'change' };
const start: PhaseSpec = { ...plain, id: 'start0', kind: 'start', group: 'one-by-one' };
const join: PhaseSpec = { ...plain, id: 'join1', kind: 'join', group: 'one-by-one' };

const simple: Scenario = {
  servers: 1,
  agents: 0,
  phases: [change],
  pauseBetween: false,
  before: [],
  faults: [],
  commands: [up],
  ending: 'forward',
};

/** Regression cases, by subject. */
const known: readonly (readonly [string, Scenario])[] = [
  [
    'a change that an earlier run could not roll back counts as existing before a later run',
    {
      ...simple,
      phases: [start, join],
      faults: [{ call: 'undo', phase: 0, step: 0, nth: 1, kind: 'fails' }],
      commands: [up, up, rollback, { ...rollback, limit: 'to' }],
    },
  ],
  [
    'an existing effect whose check failed still counts as existing after a resume',
    {
      ...simple,
      before: [{ phase: 0, step: 0 }],
      faults: [{ call: 'check', phase: 0, step: 0, nth: 1, kind: 'fails' }],
    },
  ],
  [
    'a step whose check failed never started, so earlier steps can be rolled back',
    {
      ...simple,
      servers: 2,
      phases: [start, join],
      faults: [{ call: 'check', phase: 1, step: 0, nth: 1, kind: 'fails' }],
      commands: [up, resume],
      ending: 'rollback',
    },
  ],
];

describe('a scenario that once broke a rule', () => {
  it.each(known)('%s', async (_about, scenario) => {
    await checkScenario(scenario);
  });
});

describe('any scenario', () => {
  it('keeps every rule when run and resumed', async () => {
    await checkProperty(scenarios(['up', 'resume'], ['forward']), { cases: 40 });
  });

  it('keeps every rule when run, resumed and rolled back', async () => {
    await checkProperty(scenarios(['up', 'resume', 'rollback', 'rollback'], ['forward', 'rollback']), {
      cases: 40,
    });
  });
});
