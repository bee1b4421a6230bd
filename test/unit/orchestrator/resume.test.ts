import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { CrashPoint } from '../../../src/main/orchestrator/engine/crash-points.ts';
import { PauseRequest } from '../../../src/main/orchestrator/engine/pause.ts';
import type { ChangingPhase, ReadOnlyPhase } from '../../../src/main/orchestrator/engine/phase.ts';
import { inOneBatch } from '../../../src/main/orchestrator/phases/steps.ts';
import { cancelledError, rootContext } from '../../../src/main/platform/call-context.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import type { RunId } from '../../../src/shared/model/ids.ts';
import { type EngineHarness, engineHarness } from '../../support/engine-harness.ts';
import { operationOf, rollback, rollbackPlanOf } from '../../support/rollback-harness.ts';
import { type ToyState, toyPhase, withRollback } from '../../support/toy-phase.ts';

let harness: EngineHarness;
let toys: ToyState;

beforeEach(() => {
  harness = engineHarness({ servers: 3, agents: 2 });
  toys = { done: new Set(), log: [] };
});
afterEach(() => harness.close());

const installing = { during: 'installing', after: 'active' } as const;

/** The saved steps with their status and attempts. */
function rows(runId: RunId): readonly string[] {
  return harness.journal.steps(runId).map(({ stepId, status, attempt }) => `${stepId} ${status} ${attempt}`);
}
const phaseRows = (runId: RunId) => harness.journal.phases(runId).map(({ status }) => status);
const statuses = () => harness.stores.nodes.ofCluster(harness.desired.cluster.id).map(({ status }) => status);

/** A read-only phase that logs each check. */
function readOnlyPhase(): ReadOnlyPhase {
  return {
    kind: 'observe',
    id: 'observe',
    title: 'Observe',
    purpose: 'See.',
    undo: 'Nothing was changed.',
    plan: ({ nodes }) => inOneBatch('observe', nodes.slice(0, 1), ({ hostname }) => `Observe ${hostname}`),
    verify: async () => {
      toys.log.push('observe');
      return { state: 'met', evidence: 'seen' };
    },
  };
}

describe('a resumed run', () => {
  it('repeats read-only phases, but not completed changes', async () => {
    const broken = toyPhase(toys, { size: 1, fails: new Set(['s3']) });
    const first = await harness.run({ phases: [readOnlyPhase(), broken] });
    expect(first.status).toBe('stopped');
    toys.log.length = 0;
    // Completed steps are not checked again: s1 is gone from the fake state, but still done in the journal.
    toys.done.delete('toy/s1');
    const second = await harness.resume(first.run.id, {
      phases: [readOnlyPhase(), toyPhase(toys, { size: 1 })],
    });
    expect(second.status).toBe('done');
    expect(toys.log).toEqual(['observe', 'toy: s3', 'toy: a1', 'toy: a2']);
    expect(rows(first.run.id)).toEqual([
      'observe/s1 done 2',
      'toy/s1 done 1',
      'toy/s2 done 1',
      'toy/s3 done 2',
      'toy/a1 done 1',
      'toy/a2 done 1',
    ]);
    expect(phaseRows(first.run.id)).toEqual(['done', 'done']);
  });

  it('releases its lock before its end is saved, on success or failure', async () => {
    const ends: string[] = [];
    const newest = () => harness.journal.runsOf(harness.desired.cluster.id)[0]?.status;
    const releaseLock = async () => void ends.push(`${newest()}`);
    const stopped = await harness.run(
      { phases: [toyPhase(toys, { fails: new Set(['s3']) })] },
      { releaseLock },
    );
    const done = await harness.resume(stopped.run.id, { phases: [toyPhase(toys)] }, { releaseLock });
    expect([stopped.status, done.status]).toEqual(['stopped', 'done']);
    expect(ends).toEqual(['running', 'running']);
  });

  it('skips a phase whose steps are all complete', async () => {
    const phases = (fails: readonly string[]) => [
      toyPhase(toys, { id: 'one' }),
      toyPhase(toys, { id: 'two', fails: new Set(fails) }),
    ];
    const first = await harness.run({ phases: phases(['a2']) });
    const [before] = harness.journal.phases(first.run.id);
    toys.log.length = 0;
    await harness.resume(first.run.id, { phases: phases([]) });
    expect(toys.log).toEqual(['two: a2']);
    expect(harness.journal.phases(first.run.id)[0]).toEqual(before);
  });

  it('repeats the phases that always run', async () => {
    const phases = (fails: readonly string[]) => [
      { ...toyPhase(toys, { id: 'lock', nodes: ({ nodes }) => nodes.slice(0, 1) }), alwaysRuns: true },
      toyPhase(toys, { id: 'two', fails: new Set(fails) }),
    ];
    const first = await harness.run({ phases: phases(['a2']) });
    toys.log.length = 0;
    toys.done.delete('lock/s1');
    await harness.resume(first.run.id, { phases: phases([]) });
    expect(toys.log).toEqual(['lock: s1', 'two: a2']);
  });

  it('repeats steps that were rolled back', async () => {
    const phases = [toyPhase(toys, { id: 'one' }), toyPhase(toys, { id: 'two' })];
    const first = await harness.run({ phases });
    const { journal } = harness;
    journal.claim(first.run.id, 'rolling-back', first.run.owner);
    journal.setPhase(first.run.id, 'two', 'rolling-back');
    const [step] = journal.steps(first.run.id).filter(({ stepId }) => stepId === 'two/a2');
    if (step === undefined) throw new Error('no such step');
    journal.setStep(first.run.id, step.stepId, { status: 'rolling-back' });
    journal.setStep(first.run.id, step.stepId, { status: 'rolled-back', output: null });
    journal.setPhase(first.run.id, 'two', 'rolled-back');
    journal.finishRun(first.run.id, 'stopped', null);
    toys.done.delete('two/a2');
    toys.log.length = 0;
    expect((await harness.resume(first.run.id, { phases })).status).toBe('done');
    expect(toys.log).toEqual(['two: a2']);
    expect(phaseRows(first.run.id)).toEqual(['done', 'done']);
  });

  it('is not unchanged when only its earlier part changed a host', async () => {
    const phases = [toyPhase(toys, { id: 'one' }), toyPhase(toys, { id: 'two' })];
    const id = await harness.runUntilKilled(
      { phases },
      (point, at) => point === 'phase-finished' && at.phaseId === 'two',
    );
    expect((await harness.resume(id, { phases })).status).toBe('done');
  });

  it('marks a step as unchanged only if this run never started it', async () => {
    const phases = [toyPhase(toys, { size: 1 })];
    const id = await harness.runUntilKilled(
      { phases },
      (point, at) => point === 'step-applied' && at.stepId === 'toy/s2',
    );
    toys.done.add('toy/s3');
    toys.log.length = 0;
    expect((await harness.resume(id, { phases })).status).toBe('done');
    expect(toys.log).toEqual(['toy: a1', 'toy: a2']);
    expect(rows(id).slice(1, 3)).toEqual(['toy/s2 done 1', 'toy/s3 unchanged 0']);
  });

  it('applies a step that it had started again, even if it can no longer be checked', async () => {
    const toy = toyPhase(toys, { nodes: ({ nodes }) => nodes.slice(0, 1) });
    const id = await harness.runUntilKilled({ phases: [toy] }, (point) => point === 'step-applied');
    toys.done.clear();
    const torn = new MusterError('remote-command', 'half a program');
    const verify: ChangingPhase['verify'] = (ctx, step, tools) =>
      step.appliedAt === null ? Promise.reject(torn) : toy.verify(ctx, step, tools);
    expect((await harness.resume(id, { phases: [{ ...toy, verify }] })).status).toBe('done');
    expect(rows(id)).toEqual(['toy/s1 done 2']);
  });

  it('keeps the saved state of a rolled back step that cannot be checked', async () => {
    const toy = withRollback(toyPhase(toys, { nodes: ({ nodes }) => nodes.slice(0, 1) }), toys);
    const first = toyPhase(toys, { id: 'first', nodes: ({ nodes }) => nodes.slice(0, 1) });
    const { run } = await harness.run({ phases: [first, toy] });
    await rollback(harness, run.id, operationOf([first, toy]), { limit: { kind: 'to', phaseId: 'first' } });
    const torn = new MusterError('remote-command', 's1 does not say.');
    const uncheckable = { ...toy, verify: () => Promise.reject(torn) };
    expect(await harness.resume(run.id, { phases: [first, uncheckable] })).toMatchObject({
      status: 'stopped',
      error: { message: 's1 does not say.' },
    });
    expect(rows(run.id)).toEqual(['first/s1 done 1', 'toy/s1 rolled-back 1']);
    expect(rollbackPlanOf(harness, run.id, operationOf([first, toy])).phases).toMatchObject([
      { id: 'toy', batches: [[{ action: 'nothing' }]] },
      { id: 'first' },
    ]);
  });

  const points: readonly CrashPoint[] = [
    'run-started',
    'phase-started',
    'step-started',
    'step-applied',
    'step-verified',
    'step-finished',
    'stage-reached',
    'phase-finished',
  ];
  it.each(points)('ends like an uninterrupted run after dying repeatedly at %s', async (point) => {
    const phases = [
      {
        ...toyPhase(toys, { id: 'one', size: 2, nodeStatus: installing }),
        installStage: 'joining-servers' as const,
      },
      { ...toyPhase(toys, { id: 'two', size: 3 }), installStage: 'completed' as const },
    ];
    const times = { seen: 0 };
    const second = (at: CrashPoint) => {
      if (at !== point) return false;
      times.seen += 1;
      return times.seen === 2 || point === 'run-started';
    };
    const id = await harness.runUntilKilled({ phases }, (at) => second(at));
    expect(harness.journal.run(id)?.status).toBe('interrupted');
    expect(phaseRows(id)).not.toContain('running');
    times.seen = 1;
    if (point !== 'stage-reached' && point !== 'phase-finished') {
      await harness.runUntilKilled({ phases }, (at) => second(at), { resume: id });
    }
    expect((await harness.resume(id, { phases })).status).toBe('done');
    expect(new Set(harness.journal.steps(id).map(({ status }) => status))).toEqual(new Set(['done']));
    expect(phaseRows(id)).toEqual(['done', 'done']);
    expect(statuses()).toEqual(Array(5).fill('active'));
    expect(harness.stores.clusters.byId(harness.desired.cluster.id)?.installStage).toBe('completed');
  });
});

describe('a pause', () => {
  it('stops before the phase, and resuming passes it', async () => {
    const phases = [toyPhase(toys, { id: 'one' }), toyPhase(toys, { id: 'two' })];
    const first = await harness.run({ phases }, { runOptions: { pauseBefore: ['two'] } });
    expect(first).toMatchObject({ status: 'paused', error: null, pause: 'before "Toy two"' });
    expect(harness.journal.run(first.run.id)).toMatchObject({ status: 'paused', error: null });
    expect(phaseRows(first.run.id)).toEqual(['done', 'pending']);
    expect((await harness.resume(first.run.id, { phases })).status).toBe('done');
    expect(toys.log).toEqual(['one: s1 s2 s3 a1 a2', 'two: s1 s2 s3 a1 a2']);
  });

  it('is passed without passing the next one', async () => {
    const phases = [toyPhase(toys, { id: 'one' }), toyPhase(toys, { id: 'two' })];
    const first = await harness.run({ phases }, { runOptions: { pauseBefore: ['one', 'two'] } });
    expect(first).toMatchObject({ status: 'paused', pause: 'before "Toy one"' });
    expect(await harness.resume(first.run.id, { phases })).toMatchObject({ pause: 'before "Toy two"' });
    expect((await harness.resume(first.run.id, { phases })).status).toBe('done');
  });

  it('still applies if the run stopped for another reason before reaching it', async () => {
    const phases = (fails: readonly string[]) => [
      toyPhase(toys, { id: 'one', fails: new Set(fails) }),
      toyPhase(toys, { id: 'two' }),
    ];
    const first = await harness.run({ phases: phases(['s1']) }, { runOptions: { pauseBefore: ['two'] } });
    expect(first.status).toBe('stopped');
    expect(await harness.resume(first.run.id, { phases: phases([]) })).toMatchObject({ status: 'paused' });
  });

  it('does not apply again to a phase that has started', async () => {
    const phases = (fails: readonly string[]) => [toyPhase(toys, { size: 1, fails: new Set(fails) })];
    const runOptions = { pauseBefore: ['toy'] };
    const first = await harness.run({ phases: phases(['s2']) }, { runOptions });
    expect((await harness.resume(first.run.id, { phases: phases(['s2']) })).status).toBe('stopped');
    expect((await harness.resume(first.run.id, { phases: phases([]) })).status).toBe('done');
  });

  it('follows each batch that changed a host, while more hosts remain', async () => {
    toys.done.add('one/s2');
    const phases = [
      toyPhase(toys, { id: 'one', size: 1, nodes: ({ nodes }) => nodes.slice(0, 3) }),
      toyPhase(toys, { id: 'two', nodes: ({ nodes }) => nodes.slice(3) }),
      { ...toyPhase(toys, { id: 'home' }), changes: 'laptop' as const },
    ];
    const first = await harness.run({ phases }, { runOptions: { pauseBetween: true } });
    expect(first).toMatchObject({ status: 'paused', pause: 'after s1 in "Toy one"' });
    expect(phaseRows(first.run.id)).toEqual(['pending', 'pending', 'pending']);
    expect(await harness.resume(first.run.id, { phases })).toMatchObject({ pause: 'after s3 in "Toy one"' });
    expect(phaseRows(first.run.id)).toEqual(['done', 'pending', 'pending']);
    const last = await harness.resume(first.run.id, { phases });
    expect(last.status).toBe('done');
    expect(toys.log).toEqual(['one: s1', 'one: s3', 'two: a1 a2', 'home: s1 s2 s3 a1 a2']);
  });
});

describe('a pause between batches', () => {
  it('does not follow a phase that always runs, because the run would never get past it', async () => {
    const lock = {
      ...toyPhase(toys, { id: 'lock', nodes: ({ nodes }) => nodes.slice(0, 1) }),
      alwaysRuns: true,
    };
    const forgetful: ChangingPhase = {
      ...lock,
      verify: async (...args) => {
        const result = await lock.verify(...args);
        if (result.state === 'met') toys.done.delete('lock/s1');
        return result;
      },
    };
    const phases = [forgetful, toyPhase(toys, { id: 'two' })];
    const result = await harness.run({ phases }, { runOptions: { pauseBetween: true } });
    expect(result.status).toBe('done');
    expect(toys.log).toEqual(['lock: s1', 'two: s1 s2 s3 a1 a2']);
  });
});

describe('a skipped phase', () => {
  it('changes nothing, says why, and does not advance the install stage', async () => {
    const optional = {
      ...toyPhase(toys, { id: 'one' }),
      skipWarning: 'Sure?',
      installStage: 'completed' as const,
    };
    const phases = [optional, toyPhase(toys, { id: 'two' })];
    const skip = new Map([['one', 'done by hand']]);
    const first = await harness.run({ phases }, { runOptions: { skip } });
    expect(first.status).toBe('done');
    expect(toys.log).toEqual(['two: s1 s2 s3 a1 a2']);
    const [step] = harness.journal.steps(first.run.id);
    expect(step).toMatchObject({ status: 'skipped', output: 'done by hand', attempt: 0 });
    expect(phaseRows(first.run.id)).toEqual(['skipped', 'done']);
    expect(harness.stores.clusters.byId(harness.desired.cluster.id)?.installStage).toBe('none');
  });

  it('stays skipped when the run is resumed', async () => {
    const phases = (fails: readonly string[]) => [
      { ...readOnlyPhase(), skipWarning: 'Sure?' },
      toyPhase(toys, { fails: new Set(fails) }),
    ];
    const skip = new Map([['observe', 'blind']]);
    const first = await harness.run({ phases: phases(['s1']) }, { runOptions: { skip } });
    await harness.resume(first.run.id, { phases: phases([]) });
    expect(toys.log).not.toContain('observe');
    expect(phaseRows(first.run.id)).toEqual(['skipped', 'done']);
  });
});

describe('a stop request', () => {
  function stopRequests() {
    const soon = new AbortController();
    const ctx = rootContext({ stopSoon: soon.signal });
    const pauseRequest = new PauseRequest();
    return {
      ctx,
      pauseRequest,
      ask: () => soon.abort(cancelledError()),
      pause: () => soon.abort(pauseRequest),
    };
  }

  it.each(['stays', 'is withdrawn', 'is cancelled'] as const)(
    'pauses the run only while the pause is still requested: it %s',
    async (then) => {
      const { ctx, pauseRequest, pause } = stopRequests();
      const stop = new AbortController();
      const toy = toyPhase(toys, { size: 1 });
      const phase = {
        ...toy,
        run: async (...args: Parameters<typeof toy.run>) => {
          pause();
          const ran = await toy.run(...args);
          if (then === 'is withdrawn') pauseRequest.withdraw();
          if (then === 'is cancelled') stop.abort(cancelledError());
          return ran;
        },
      };
      const result = await harness.run({ phases: [phase] }, { ctx: { ...ctx, signal: stop.signal } });
      expect(result.status).toBe(then === 'stays' ? 'paused' : 'cancelled');
      if (then !== 'stays') return;
      expect(result.error).toBeNull();
      expect(rows(result.run.id).slice(0, 2)).toEqual(['toy/s1 done 1', 'toy/s2 pending 0']);
      expect((await harness.resume(result.run.id, { phases: [toy] })).status).toBe('done');
    },
  );

  it('takes effect after the steps in progress have finished', async () => {
    const { ctx, ask } = stopRequests();
    const toy = toyPhase(toys, { size: 2 });
    const phases = [
      {
        ...toy,
        run: (...args: Parameters<typeof toy.run>) => {
          ask();
          return toy.run(...args);
        },
      },
    ];
    const result = await harness.run({ phases }, { ctx });
    expect(result.status).toBe('cancelled');
    expect(toys.log).toEqual(['toy: s1 s2']);
    expect(rows(result.run.id)).toEqual([
      'toy/s1 done 1',
      'toy/s2 done 1',
      'toy/s3 pending 0',
      'toy/a1 pending 0',
      'toy/a2 pending 0',
    ]);
    expect(phaseRows(result.run.id)).toEqual(['pending']);
    expect((await harness.resume(result.run.id, { phases: [toy] })).status).toBe('done');
  });

  it('takes effect between phases', async () => {
    const { ctx, ask } = stopRequests();
    const crash = (point: CrashPoint) => point === 'phase-finished' && ask();
    const phases = [toyPhase(toys, { id: 'one' }), toyPhase(toys, { id: 'two' })];
    const result = await harness.run({ phases }, { ctx, crash: (point) => void crash(point) });
    expect(result.status).toBe('cancelled');
    expect(phaseRows(result.run.id)).toEqual(['done', 'pending']);
  });

  it('does not wait for a gate or a check', async () => {
    const gated = stopRequests();
    const gate = async () => {
      gated.ask();
      return { state: 'pending', waitingFor: 'the gate', reason: 'shut' } as const;
    };
    const first = await harness.run({ phases: [toyPhase(toys, { gate })] }, { ctx: gated.ctx });
    expect(first.status).toBe('cancelled');
    expect(toys.log).toEqual([]);
    const stopped = stopRequests();
    const verify: ReadOnlyPhase['verify'] = async () => {
      stopped.ask();
      return { state: 'pending', waitingFor: 'a sight', reason: 'fog' };
    };
    const second = await harness.run({ phases: [{ ...readOnlyPhase(), verify }] }, { ctx: stopped.ctx });
    expect(second.status).toBe('cancelled');
  });

  it('takes effect before a batch is applied, while it is being checked', async () => {
    const { ctx, ask } = stopRequests();
    const toy = toyPhase(toys, { size: 1 });
    const phases = [
      {
        ...toy,
        verify: (...args: Parameters<typeof toy.verify>) => {
          ask();
          return toy.verify(...args);
        },
      },
    ];
    const result = await harness.run({ phases }, { ctx });
    expect(result.status).toBe('cancelled');
    expect(toys.log).toEqual([]);
    expect(new Set(rows(result.run.id).map((row) => row.split(' ')[1]))).toEqual(new Set(['pending']));
  });
});
