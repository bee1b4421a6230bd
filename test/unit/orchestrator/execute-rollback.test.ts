import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { crashPoints } from '../../../src/main/orchestrator/engine/crash-points.ts';
import type { ChangingPhase } from '../../../src/main/orchestrator/engine/phase.ts';
import { cancelledError, rootContext } from '../../../src/main/platform/call-context.ts';
import { systemClock } from '../../../src/main/platform/clock.ts';
import { createJournal } from '../../../src/main/store/journal/create-journal.ts';
import { openDatabase } from '../../../src/main/store/open-database.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import type { RunId } from '../../../src/shared/model/ids.ts';
import { type EngineHarness, engineHarness } from '../../support/engine-harness.ts';
import { operationOf, rollBackUntilKilled, rollback } from '../../support/rollback-harness.ts';
import { type ToyRollbackOptions, type ToyState, toyPhase, withRollback } from '../../support/toy-phase.ts';

let harness: EngineHarness;
let toys: ToyState;

beforeEach(() => {
  harness = engineHarness({ servers: 2, agents: 2 });
  toys = { done: new Set(), log: [] };
});
afterEach(() => harness.close());

const joins = { during: 'installing', after: 'active' } as const;
const leaves = { during: 'draining', after: 'removed' } as const;

/** Prepares all hosts, then joins servers one at a time and agents in pairs. */
function phasesWith(
  join: ToyRollbackOptions = {},
  prepare: ToyRollbackOptions = {},
): readonly ChangingPhase[] {
  const of = (role: string) => (desired: EngineHarness['desired']) =>
    desired.nodes.filter((node) => node.role === role);
  const rollbackOptions = { nodeStatus: leaves, ...join };
  const servers = toyPhase(toys, { id: 'servers', size: 1, nodes: of('server'), nodeStatus: joins });
  const agents = toyPhase(toys, { id: 'agents', nodes: of('agent'), nodeStatus: joins });
  return [
    withRollback(toyPhase(toys, { id: 'prepare' }), toys, prepare),
    withRollback({ ...servers, installStage: 'agents' }, toys, { ...rollbackOptions, installStage: 'none' }),
    withRollback({ ...agents, installStage: 'completed' }, toys, {
      ...rollbackOptions,
      installStage: 'agents',
    }),
  ];
}

async function installed(phases: readonly ChangingPhase[]): Promise<RunId> {
  const { run, status } = await harness.run({ phases });
  expect(status).toBe('done');
  toys.log.length = 0;
  return run.id;
}

function statuses(runId: RunId): Record<string, string> {
  return Object.fromEntries(harness.journal.steps(runId).map(({ stepId, status }) => [stepId, status]));
}
const nodeStatuses = () => harness.desired.nodes.map(({ id }) => harness.nodeById(id).status);
const stage = () => harness.stores.clusters.byId(harness.desired.cluster.id)?.installStage;

const reverse = ['undo agents: a2 a1', 'undo servers: s2', 'undo servers: s1', 'undo prepare: a2 a1 s2 s1'];

describe('a rollback', () => {
  it('rolls back and verifies the batches in reverse order, and leaves nothing behind', async () => {
    const phases = phasesWith({ checksUntilMet: 2 });
    const id = await installed(phases);
    const result = await rollback(harness, id, operationOf(phases));
    expect(result).toEqual({ status: 'rolled-back', error: null, rolledBack: 8 });
    expect(toys.log).toEqual(reverse);
    expect(toys.done.size).toBe(0);
    expect(new Set(Object.values(statuses(id)))).toEqual(new Set(['rolled-back']));
    expect(new Set(harness.journal.phases(id).map(({ status }) => status))).toEqual(new Set(['rolled-back']));
    expect(harness.journal.run(id)).toMatchObject({ status: 'rolled-back', error: null });
    expect(nodeStatuses()).toEqual(['removed', 'removed', 'removed', 'removed']);
    expect(stage()).toBe('none');
  });

  it('passes all batches at once to a phase that orders them itself', async () => {
    const phases = phasesWith({ singleBatch: true });
    const id = await installed(phases);
    expect(await rollback(harness, id, operationOf(phases))).toMatchObject({
      status: 'rolled-back',
      rolledBack: 8,
    });
    expect(toys.log).toEqual(['undo agents: a2 a1', 'undo servers: s2 s1', 'undo prepare: a2 a1 s2 s1']);
  });

  it('saves a step as rolling back before it changes the host', async () => {
    const phases = phasesWith();
    const id = await installed(phases);
    const [prepare, servers, agents] = phases;
    if (prepare?.rollback === undefined || servers === undefined || agents === undefined)
      throw new Error('toys');
    const rows: string[][] = [];
    const { undo } = prepare.rollback;
    const watched: ChangingPhase = {
      ...prepare,
      rollback: {
        ...prepare.rollback,
        undo: (ctx, batch, tools) => {
          const ids = new Set<string>(batch.map((step) => step.id));
          const steps = harness.journal.steps(id).filter(({ stepId }) => ids.has(stepId));
          rows.push(steps.map(({ status }) => status));
          return undo(ctx, batch, tools);
        },
      },
    };
    await rollback(harness, id, operationOf([watched, servers, agents]));
    expect(rows).toEqual([['rolling-back', 'rolling-back', 'rolling-back', 'rolling-back']]);
  });

  it('releases its lock after the last step, before it saves the run as rolled back', async () => {
    const phases = phasesWith();
    const id = await installed(phases);
    const seen: unknown[] = [];
    const releaseLock = async () =>
      void seen.push(harness.journal.run(id)?.status, new Set(Object.values(statuses(id))));
    await rollback(harness, id, operationOf(phases), { releaseLock });
    expect(seen).toEqual(['rolling-back', new Set(['rolled-back'])]);
  });

  it('does not roll back a step that is already rolled back', async () => {
    const phases = phasesWith();
    const id = await installed(phases);
    toys.done.delete('agents/a1');
    toys.done.delete('servers/s2');
    expect((await rollback(harness, id, operationOf(phases))).status).toBe('rolled-back');
    expect(toys.log).toEqual(['undo agents: a2', 'undo servers: s1', 'undo prepare: a2 a1 s2 s1']);
    expect(statuses(id)).toMatchObject({ 'agents/a1': 'rolled-back', 'servers/s2': 'rolled-back' });
    expect(nodeStatuses()).toEqual(['removed', 'removed', 'removed', 'removed']);
  });

  it('waits for the gate of a batch and reports why', async () => {
    let checks = 0;
    const gate: ToyRollbackOptions['gate'] = async () => {
      checks += 1;
      return checks > 2
        ? { state: 'met', evidence: 'open' }
        : { state: 'pending', waitingFor: 'the gate', reason: `check ${checks}` };
    };
    const phases = phasesWith({}, { gate });
    const id = await installed(phases);
    expect((await rollback(harness, id, operationOf(phases))).status).toBe('rolled-back');
    const waits = harness.journal
      .events(id, 0, 1000)
      .flatMap(({ body }) =>
        body.type === 'step' && body.status === 'rolling-back' ? [body.lastReason] : [],
      );
    expect(waits).toContain('check 2');
  });
});

describe('a step that cannot be rolled back', () => {
  it('stops the rollback after its batch, gives a fix, and is retried by the same command', async () => {
    const fails = new Set(['a1']);
    const phases = phasesWith({ fails });
    const id = await installed(phases);
    const result = await rollback(harness, id, operationOf(phases));
    expect(result).toMatchObject({ status: 'needs-attention', rolledBack: 1 });
    expect(result.error?.message).toBe('a1: the toy is stuck');
    expect(result.error?.fix).toEqual(['Pull harder.', { action: 'resume-rollback', target: id, args: [] }]);
    expect(statuses(id)).toMatchObject({
      'agents/a1': 'rollback-failed',
      'agents/a2': 'rolled-back',
      'servers/s1': 'done',
    });
    expect(harness.journal.run(id)?.status).toBe('needs-attention');
    expect(nodeStatuses()).toEqual(['active', 'active', 'failed', 'removed']);

    fails.clear();
    toys.log.length = 0;
    expect((await rollback(harness, id, operationOf(phases))).status).toBe('rolled-back');
    expect(toys.log).toEqual(['undo agents: a1', ...reverse.slice(1)]);
    expect(nodeStatuses()).toEqual(['removed', 'removed', 'removed', 'removed']);
    expect(stage()).toBe('none');
  });

  it('is not rolled back while its host is unreachable', async () => {
    const lost = new Set(['a2']);
    const phases = phasesWith({ lost });
    const id = await installed(phases);
    const result = await rollback(harness, id, operationOf(phases));
    expect(result.error).toMatchObject({ code: 'host-unreachable', message: 'a2 does not answer.' });
    expect(toys.log).toEqual(['undo agents: a1']);
    expect(statuses(id)).toMatchObject({ 'agents/a1': 'rolled-back', 'agents/a2': 'rollback-failed' });
    lost.clear();
    expect((await rollback(harness, id, operationOf(phases))).status).toBe('rolled-back');
  });

  it('is awaited with its batch even if the journal rejects one outcome', async () => {
    const phases = phasesWith({}, { checksUntilMet: 5 });
    const id = await installed(phases);
    const full = new MusterError('disk-full', "The laptop's disk is full.");
    const result = await rollback(harness, id, operationOf(phases), {
      crash: (point, { stepId }) => {
        if (point === 'undo-applied' && stepId === 'prepare/s1') throw full;
      },
    });
    expect(result).toMatchObject({ status: 'needs-attention', error: { code: 'disk-full' } });
    const left = Object.entries(statuses(id)).filter(([, status]) => status !== 'rolled-back');
    expect(left).toEqual([['prepare/s1', 'rolling-back']]);
  });

  it('says what it was waiting for when it times out', async () => {
    const phases = phasesWith({ checksUntilMet: 1_000_000 });
    const { run } = await harness.run({ phases }, { deadlineMs: 300 });
    const result = await rollback(harness, run.id, operationOf(phases));
    expect(result).toMatchObject({ status: 'needs-attention', error: { code: 'deadline' } });
    expect(result.error?.message).toContain('Rolling back "Toy agents"');
    expect(result.error?.message).toMatch(/a[12] to be quiet/);
  });
});

describe('stopping a rollback', () => {
  it('takes effect between batches, and the rest can be rolled back later', async () => {
    const stop = new AbortController();
    const phases = phasesWith();
    const id = await installed(phases);
    const result = await rollback(harness, id, operationOf(phases), {
      ctx: rootContext({ stopSoon: stop.signal }),
      crash: (point, { stepId }) => {
        if (point === 'undo-finished' && stepId === 'servers/s2') stop.abort(cancelledError());
      },
    });
    expect(result).toMatchObject({ status: 'needs-attention', error: { code: 'cancelled' } });
    expect(result.error?.message).toBe('Rollback stopped as requested: 3 of 8 steps are rolled back.');
    expect(result.error?.fix).toMatchObject([{ action: 'resume-rollback', target: id }]);
    expect(statuses(id)).toMatchObject({ 'servers/s1': 'done', 'servers/s2': 'rolled-back' });
    expect((await rollback(harness, id, operationOf(phases))).status).toBe('rolled-back');
    expect(toys.log).toEqual(reverse);
  });

  it('takes effect while waiting for a gate', async () => {
    const stop = new AbortController();
    const gate: ToyRollbackOptions['gate'] = async () => {
      stop.abort(cancelledError());
      return { state: 'pending', waitingFor: 'the gate', reason: 'shut' };
    };
    const phases = phasesWith({ gate });
    const id = await installed(phases);
    const ctx = rootContext({ stopSoon: stop.signal });
    const result = await rollback(harness, id, operationOf(phases), { ctx });
    expect(result).toMatchObject({ status: 'needs-attention', error: { code: 'cancelled' } });
    expect(toys.log).toEqual([]);
  });

  it('can interrupt steps in progress', async () => {
    const stop = new AbortController();
    const phases = phasesWith({ checksUntilMet: 1_000_000 });
    const id = await installed(phases);
    const result = await rollback(harness, id, operationOf(phases), {
      ctx: rootContext({ signal: stop.signal }),
      crash: (point) => point === 'undo-applied' && stop.abort(cancelledError()),
    });
    expect(result).toMatchObject({ status: 'needs-attention', error: { code: 'cancelled' } });
    expect(statuses(id)).toMatchObject({ 'agents/a1': 'rollback-failed', 'servers/s1': 'done' });
  });
});

describe('a partial rollback', () => {
  it('of the failed nodes keeps the others, and resuming installs them again', async () => {
    const phases = phasesWith();
    const fails = new Set(['a1']);
    const breaking = toyPhase(toys, {
      id: 'agents',
      nodes: ({ nodes }) => nodes.filter(({ role }) => role === 'agent'),
      nodeStatus: joins,
      fails,
    });
    const failing = [
      ...phases.slice(0, 2),
      withRollback(breaking, toys, { nodeStatus: leaves, installStage: 'agents' }),
    ];
    const { run, status } = await harness.run({ phases: failing });
    expect(status).toBe('stopped');
    toys.log.length = 0;
    const result = await rollback(harness, run.id, operationOf(failing), { limit: { kind: 'only-failed' } });
    expect(result).toMatchObject({ status: 'stopped', error: null, rolledBack: 2 });
    expect(toys.log).toEqual(['undo prepare: a1']);
    expect(statuses(run.id)).toMatchObject({
      'agents/a1': 'rolled-back',
      'agents/a2': 'done',
      'prepare/a1': 'rolled-back',
      'prepare/a2': 'done',
    });
    expect(nodeStatuses()).toEqual(['active', 'active', 'pending', 'active']);
    expect(stage()).toBe('agents');

    fails.clear();
    toys.log.length = 0;
    expect((await harness.resume(run.id, { phases: failing })).status).toBe('done');
    expect(toys.log).toEqual(['prepare: a1', 'agents: a1']);
    expect(nodeStatuses()).toEqual(['active', 'active', 'active', 'active']);
  });

  it('to a phase keeps that phase', async () => {
    const phases = phasesWith();
    const id = await installed(phases);
    const limit = { kind: 'to', phaseId: 'servers' } as const;
    const result = await rollback(harness, id, operationOf(phases), { limit });
    expect(result).toMatchObject({ status: 'stopped', error: null, rolledBack: 2 });
    expect(toys.log).toEqual(['undo agents: a2 a1']);
    expect(stage()).toBe('agents');
    expect(nodeStatuses()).toEqual(['active', 'active', 'pending', 'pending']);
    expect((await harness.resume(id, { phases })).status).toBe('done');
    expect(stage()).toBe('completed');
  });
});

describe('the prerequisites of a rollback', () => {
  it('leave the run unchanged if they fail', async () => {
    const phases = phasesWith();
    const id = await installed(phases);
    const before = () => Promise.reject(new MusterError('disk-full', 'No room for evidence.'));
    await expect(rollback(harness, id, operationOf(phases), { before })).rejects.toMatchObject({
      code: 'disk-full',
    });
    expect(toys.log).toEqual([]);
    expect(harness.journal.run(id)).toMatchObject({ status: 'done', error: null });
  });

  it('release the lock if they fail, before the run is saved as unchanged', async () => {
    const phases = phasesWith();
    const id = await installed(phases);
    const before = () => Promise.reject(new MusterError('disk-full', 'No room for evidence.'));
    const seen: unknown[] = [];
    const releaseLock = async () => void seen.push(harness.journal.run(id)?.status);
    await expect(rollback(harness, id, operationOf(phases), { before, releaseLock })).rejects.toThrow(
      'No room',
    );
    expect(seen).toEqual(['rolling-back']);
  });

  it('have a timeout', async () => {
    const lock = toyPhase(toys, { id: 'lock', nodes: ({ nodes }) => nodes.slice(0, 1) });
    const forwardPhases = [{ ...lock, alwaysRuns: true }, ...phasesWith()];
    const { run } = await harness.run({ phases: forwardPhases }, { deadlineMs: 300 });
    toys.done.delete('lock/s1');
    const never = toyPhase(toys, {
      id: 'lock',
      nodes: ({ nodes }) => nodes.slice(0, 1),
      stuck: new Set(['s1']),
    });
    const phases = [{ ...never, alwaysRuns: true }, ...phasesWith()];
    await expect(rollback(harness, run.id, operationOf(phases))).rejects.toMatchObject({ code: 'deadline' });
    expect(harness.journal.run(run.id)).toMatchObject({ status: 'done', error: null });
  });

  it('repeat the phases that always run, before anything else', async () => {
    const lock = toyPhase(toys, { id: 'lock', nodes: ({ nodes }) => nodes.slice(0, 1) });
    const phases = [{ ...lock, alwaysRuns: true }, ...phasesWith()];
    const id = await installed(phases);
    const before = async () => void toys.log.push('evidence');
    expect((await rollback(harness, id, operationOf(phases), { before })).status).toBe('rolled-back');
    expect(toys.log).toEqual(['lock: s1', 'evidence', ...reverse]);
    expect(statuses(id)['lock/s1']).toBe('done');
  });
});

describe('a run that another run has partly rolled back', () => {
  it('is rolled back completely, with no phase left pending', async () => {
    const phases = [withRollback(toyPhase(toys, { id: 'one', size: 1 }), toys)];
    const first = await installed(phases);
    await rollBackUntilKilled(harness, first, operationOf(phases), {
      dies: (point) => point === 'undo-finished',
    });
    const second = await installed(phases);
    expect((await rollback(harness, second, operationOf(phases))).status).toBe('rolled-back');
    expect((await rollback(harness, first, operationOf(phases))).status).toBe('rolled-back');
    expect(harness.journal.phases(first).map(({ status }) => status)).toEqual(['rolled-back']);
  });
});

describe('a process that dies during a rollback', () => {
  const points = crashPoints.filter((point) => point.startsWith('undo-') || point === 'rollback-started');
  it('has crash points', () => expect(points.length).toBe(5));

  it.each(points)(
    'at %s leaves a run that needs attention, and the same command finishes it',
    async (point) => {
      for (const nth of [1, 3, 5]) {
        const phases = phasesWith();
        const id = await installed(phases);
        let passed = 0;
        const dies = (at: string) => {
          if (at === point) passed += 1;
          return passed === (point === 'rollback-started' ? 1 : nth);
        };
        await rollBackUntilKilled(harness, id, operationOf(phases), { dies });
        expect(harness.journal.run(id)?.status).toBe('needs-attention');
        expect(Object.values(statuses(id))).not.toContain('rolling-back');
        expect((await rollback(harness, id, operationOf(phases))).status).toBe('rolled-back');
        expect(toys.done.size).toBe(0);
        expect(new Set(Object.values(statuses(id)))).toEqual(new Set(['rolled-back']));
        expect(new Set(harness.journal.phases(id).map(({ status }) => status))).toEqual(
          new Set(['rolled-back']),
        );
        expect(nodeStatuses()).toEqual(['removed', 'removed', 'removed', 'removed']);
        expect(stage()).toBe('none');
        for (const { id: nodeId } of harness.desired.nodes) {
          harness.stores.nodes.setStatus(nodeId, { status: 'pending' });
        }
      }
    },
  );

  it('leaves rows that another database connection reads identically', async () => {
    const phases = phasesWith();
    const id = await installed(phases);
    await rollBackUntilKilled(harness, id, operationOf(phases), {
      dies: (point) => point === 'undo-applied',
    });
    const reader = openDatabase({ directory: harness.directory, readOnly: true });
    try {
      const journal = createJournal(reader, systemClock);
      expect(journal.steps(id)).toEqual(harness.journal.steps(id));
      expect(journal.run(id)).toMatchObject({ status: 'needs-attention' });
    } finally {
      reader.close();
    }
  });
});
