import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { ChangingPhase, ReadOnlyPhase } from '../../../src/main/orchestrator/engine/phase.ts';
import { hasChanges, planRollback } from '../../../src/main/orchestrator/engine/plan-rollback.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import type { RunId } from '../../../src/shared/model/ids.ts';
import { type RollbackPlan, rollbackItems, stepsToUndo } from '../../../src/shared/model/rollback.ts';
import { type EngineHarness, engineHarness } from '../../support/engine-harness.ts';
import { operationOf, rollback, rollbackPlanOf } from '../../support/rollback-harness.ts';
import { thrownBy } from '../../support/thrown.ts';
import { type ToyState, toyPhase, withRollback } from '../../support/toy-phase.ts';

let harness: EngineHarness;
let toys: ToyState;

beforeEach(() => {
  harness = engineHarness({ servers: 1, agents: 2 });
  toys = { done: new Set(), log: [] };
});
afterEach(() => harness.close());

const joins = { during: 'installing', after: 'active' } as const;
const all = { kind: 'all' } as const;

function prepareAnd(size: number, fails?: ReadonlySet<string>): readonly ChangingPhase[] {
  const join = toyPhase(toys, { id: 'join', size, nodeStatus: joins, ...(fails && { fails }) });
  return [withRollback(toyPhase(toys, { id: 'prepare' }), toys), withRollback(join, toys)];
}

const readOnlyPhase: ReadOnlyPhase = {
  kind: 'observe',
  id: 'observe',
  title: 'Observe',
  purpose: 'See.',
  undo: 'Nothing to roll back.',
  plan: (desired) => toyPhase({ done: new Set(), log: [] }, { id: 'observe' }).plan(desired),
  verify: async () => ({ state: 'met', evidence: 'seen' }),
};

async function ran(phases: readonly (ChangingPhase | ReadOnlyPhase)[]): Promise<RunId> {
  return (await harness.run({ phases })).run.id;
}
const reported = (plan: RollbackPlan) =>
  rollbackItems(plan).map(({ stepId, action }) => `${stepId} ${action}`);
const undone = (plan: RollbackPlan) => stepsToUndo(plan).map(({ stepId }) => stepId);

describe('a rollback plan', () => {
  it('reverses the order of phases, batches and steps', async () => {
    const phases = prepareAnd(2);
    const plan = rollbackPlanOf(harness, await ran(phases), operationOf(phases));
    expect(
      plan.phases.map(({ id, batches }) => [id, batches.map((batch) => batch.map((item) => item.stepId))]),
    ).toEqual([
      ['join', [['join/a2'], ['join/a1', 'join/s1']]],
      ['prepare', [['prepare/a2', 'prepare/a1', 'prepare/s1']]],
    ]);
    expect(stepsToUndo(plan)[0]).toMatchObject({
      title: 'Play on a2',
      description: 'Forget it.',
    });
  });

  it('omits steps that could not be checked, because they changed nothing', async () => {
    const [prepare, join] = prepareAnd(2);
    if (prepare === undefined || join === undefined) throw new Error('toys');
    const torn = new MusterError('remote-command', 'a1 does not say.');
    const verify: ChangingPhase['verify'] = (ctx, step, tools) =>
      step.id === 'prepare/a1' ? Promise.reject(torn) : prepare.verify(ctx, step, tools);
    const phases = [{ ...prepare, verify }, join];
    const plan = rollbackPlanOf(harness, await ran(phases), operationOf(phases));
    expect(reported(plan)).toEqual(['prepare/a2 undo', 'prepare/s1 undo']);
  });

  it('includes failed steps, and omits read-only steps and those that never started', async () => {
    const phases = [readOnlyPhase, ...prepareAnd(1, new Set(['a1']))];
    const plan = rollbackPlanOf(harness, await ran(phases), operationOf(phases));
    expect(undone(plan)).toEqual(['join/a1', 'join/s1', 'prepare/a2', 'prepare/a1', 'prepare/s1']);
    expect(reported(plan).join()).not.toMatch(/observe|join\/a2/);
  });

  it('says why an irreversible step stays', async () => {
    const { rollback: _none, ...irreversible } = withRollback(toyPhase(toys, { id: 'irreversible' }), toys);
    const phases = [...prepareAnd(2), { ...irreversible, undo: 'The letter is sent.' }];
    const plan = rollbackPlanOf(harness, await ran(phases), operationOf(phases));
    expect(rollbackItems(plan)[0]).toMatchObject({
      action: 'irreversible',
      description: 'The letter is sent.',
    });
    expect(undone(plan)).toHaveLength(6);
  });
});

describe('the state before a run', () => {
  it('stays: only steps that this run changed are rolled back', async () => {
    const phases = prepareAnd(2);
    await ran(phases);
    for (const step of ['prepare/a2', 'join/a2']) toys.done.delete(step);
    const plan = rollbackPlanOf(harness, await ran(phases), operationOf(phases));
    expect(undone(plan)).toEqual(['join/a2', 'prepare/a2']);
    expect(reported(plan)).toContain('join/s1 nothing');
    expect(rollbackItems(plan).at(-1)?.description).toBe('This run did not change it.');
    expect(plan.removesCluster).toBe(false);
  });

  it('leaves nothing to roll back if the run changed nothing', async () => {
    const phases = prepareAnd(2);
    await ran(phases);
    const plan = rollbackPlanOf(harness, await ran(phases), operationOf(phases));
    expect(undone(plan)).toEqual([]);
    expect(hasChanges(plan, operationOf(phases))).toBe(false);
  });

  it.each([
    ['hosts', true],
    ['laptop', false],
  ] as const)('of a reversible change to the %s blocks older rollbacks: %s', async (changes, blocks) => {
    const phases = [{ ...withRollback(toyPhase(toys, { id: 'test' }), toys), changes }];
    const plan = rollbackPlanOf(harness, await ran(phases), operationOf(phases));
    expect(hasChanges(plan, operationOf(phases))).toBe(blocks);
  });

  it('is saved before the first change, and kept across a crash and a retry', async () => {
    const [prepare, join] = prepareAnd(2);
    if (prepare === undefined || join === undefined) throw new Error('toys');
    const state = { names: ['old'] };
    const before: ChangingPhase['before'] = async () => structuredClone(state);
    const phases = [{ ...prepare, before }, join];
    const id = await harness.runUntilKilled({ phases }, (point) => point === 'step-applied');
    state.names = ['new'];
    toys.done.delete('prepare/s1');
    await harness.resume(id, { phases });
    const rows = harness.journal.steps(id).filter(({ phaseId }) => phaseId === 'prepare');
    expect(rows.map(({ stepId, status, before: found }) => [stepId, status, found])).toEqual(
      ['s1', 'a1', 'a2'].map((host) => [`prepare/${host}`, 'done', { names: ['old'] }]),
    );
    expect(undone(rollbackPlanOf(harness, id, operationOf(phases)))).toContain('prepare/a1');
  });

  it('is read again for a step that was rolled back and runs again', async () => {
    const [prepare] = prepareAnd(2);
    if (prepare === undefined) throw new Error('toys');
    const state = { round: 1 };
    const phases: readonly ChangingPhase[] = [{ ...prepare, before: async () => ({ ...state }) }];
    const id = await ran([...phases, toyPhase(toys, { id: 'late', fails: new Set(['a2']) })]);
    const all = [...phases, toyPhase(toys, { id: 'late' })];
    await rollback(harness, id, operationOf(all), { limit: { kind: 'only-failed' } });
    state.round = 2;
    await harness.resume(id, { phases: all });
    const found = new Map(harness.journal.steps(id).map(({ stepId, before }) => [String(stepId), before]));
    expect(found.get('prepare/a2')).toEqual({ round: 2 });
    expect(found.get('prepare/s1')).toEqual({ round: 1 });
  });

  it('decides how a step is rolled back, and whether it stays', async () => {
    const [prepare, join] = prepareAnd(2);
    if (prepare?.rollback === undefined || join === undefined) throw new Error('toys');
    const before: ChangingPhase['before'] = async (_ctx, { node }) => ({ was: node?.hostname ?? '' });
    const localRollback: ChangingPhase['rollback'] = {
      ...prepare.rollback,
      planUndo: ({ was }) =>
        was === 's1'
          ? { action: 'keep', description: 'It was there.' }
          : { action: 'restore', ...(was === 'a1' && { description: 'Restores the names.' }) },
    };
    const phases = [{ ...prepare, before, rollback: localRollback }, join];
    const plan = rollbackPlanOf(harness, await ran(phases), operationOf(phases));
    const words = rollbackItems(plan).flatMap((item) =>
      item.phaseId === 'prepare' ? [item.description] : [],
    );
    expect(words).toEqual(['Forget it.', 'Restores the names.', 'It was there.']);
    expect(undone(plan)).not.toContain('prepare/s1');
  });

  it('must be readable before a step is applied', async () => {
    const [prepare] = prepareAnd(2);
    if (prepare === undefined) throw new Error('toys');
    const torn = new MusterError('remote-command', 'a1 does not say.');
    const before: ChangingPhase['before'] = (_ctx, { id }) =>
      id === 'prepare/a1' ? Promise.reject(torn) : Promise.resolve({});
    const phases = [{ ...prepare, before }];
    const plan = rollbackPlanOf(harness, await ran(phases), operationOf(phases));
    expect(reported(plan)).toEqual(['prepare/a2 undo', 'prepare/s1 undo']);
    expect(toys.done.has('prepare/a1')).toBe(false);
  });
});

describe('a limited rollback plan', () => {
  it('with --only-failed has all steps of the failed nodes, and no cluster steps', async () => {
    const phases = prepareAnd(5, new Set(['a2']));
    const plan = rollbackPlanOf(harness, await ran(phases), operationOf(phases), { kind: 'only-failed' });
    expect(undone(plan)).toEqual(['join/a2', 'prepare/a2']);
  });

  it('with --only-failed includes a partly rolled back node', async () => {
    const phases = prepareAnd(5, new Set(['a2']));
    const id = await ran(phases);
    const { journal } = harness;
    const run = journal.run(id);
    if (run === null) throw new Error('no run');
    journal.claim(id, 'rolling-back', run.owner);
    const joined = journal.steps(id).find(({ stepId }) => stepId === 'join/a2');
    if (joined === undefined) throw new Error('no step');
    journal.setStep(id, joined.stepId, { status: 'rolled-back', output: null });
    journal.reap(() => false);
    const plan = rollbackPlanOf(harness, id, operationOf(phases), { kind: 'only-failed' });
    expect(undone(plan)).toEqual(['prepare/a2']);
  });

  it('with --only-failed refuses to remove the initial server while others have joined it', async () => {
    const phases = prepareAnd(5, new Set(['s1']));
    const id = await ran(phases);
    const error = thrownBy(() => rollbackPlanOf(harness, id, operationOf(phases), { kind: 'only-failed' }));
    expect(error).toMatchObject({ code: 'bad-input' });
    expect(String(error)).toContain('other nodes of edge have joined it (2 in total)');
  });

  it('with --to has only the later phases', async () => {
    const phases = prepareAnd(2);
    const id = await ran(phases);
    const plan = rollbackPlanOf(harness, id, operationOf(phases), { kind: 'to', phaseId: 'prepare' });
    expect(plan.phases.map(({ id: phaseId }) => phaseId)).toEqual(['join']);
    const error = thrownBy(() =>
      rollbackPlanOf(harness, id, operationOf(phases), { kind: 'to', phaseId: 'moon' }),
    );
    expect(error).toMatchObject({
      code: 'bad-input',
      fix: ['Name the last phase to keep, one of: prepare, join.'],
    });
  });
});

describe('a rollback is refused', () => {
  async function past(phases: readonly ChangingPhase[]) {
    const id = await ran(phases);
    const run = harness.journal.run(id);
    if (run === null) throw new Error('no run');
    return { run, steps: harness.journal.steps(id) };
  }

  it.each([1, 99])('with a fix for a plan of version %i', async (version) => {
    const phases = prepareAnd(5);
    const { run, steps } = await past(phases);
    const strange = { run: { ...run, plan: { ...run.plan, version } }, steps };
    const request = {
      operation: operationOf(phases),
      limit: all,
      initialServer: null,
    };
    const error = thrownBy(() => planRollback({ past: strange, ...request }));
    expect(error).toMatchObject({
      code: 'run-mismatch',
      fix: [expect.stringContaining('Roll it back with Muster'), { command: 'down', args: ['edge'] }],
    });
  });

  it('for an unknown phase', async () => {
    const phases = prepareAnd(5);
    const id = await ran(phases);
    const error = thrownBy(() => rollbackPlanOf(harness, id, operationOf(phases.slice(0, 1))));
    expect(error).toMatchObject({ code: 'run-mismatch', message: expect.stringContaining('"join"') });
  });

  it('for an unreadable row', async () => {
    const phases = prepareAnd(5);
    const { run, steps } = await past(phases);
    const request = {
      operation: operationOf(phases),
      limit: all,
      initialServer: null,
    };
    const error = thrownBy(() => planRollback({ past: { run, steps: steps.slice(2) }, ...request }));
    expect(error).toMatchObject({
      code: 'database-corrupt',
      message: expect.stringContaining('prepare/s1 and 1 more'),
    });
  });
});
