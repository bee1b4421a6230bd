import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { listRuns } from '../../../src/main/api/run-snapshot.ts';
import { createJournal } from '../../../src/main/store/journal/create-journal.ts';
import { verifyDatabase } from '../../../src/main/store/verify.ts';
import type { WireError } from '../../../src/shared/model/error.ts';
import type { RunEvent } from '../../../src/shared/model/event.ts';
import { type TestDatabase, testDatabase } from '../../support/database.ts';
import { sampleDescription, sampleRun, sampleRunId, sampleStepId } from '../../support/site-samples.ts';
import { thrownBy } from '../../support/thrown.ts';

let it: TestDatabase;
let received: RunEvent[];
beforeEach(() => {
  it = testDatabase({ redact: (text) => text.replaceAll('hunter2', '[redacted]') });
  it.stores.descriptions.apply(sampleDescription());
  received = [];
  it.journal.onDidAppend((events) => void received.push(...events));
});
afterEach(() => it.dispose());

const runId = sampleRunId();
const step = sampleStepId('prepare', 'server-1');
const other = sampleStepId('prepare', 'server-2');
const error: WireError = {
  code: 'sudo',
  message: 'sudo refused hunter2',
  detail: 'hunter2',
  retryable: false,
};
const log = (text: string) => ({
  type: 'log' as const,
  level: 'info' as const,
  phaseId: null,
  nodeId: null,
  text,
});
const stepRow = (stepId = step) => it.journal.steps(runId).find((row) => row.stepId === stepId);

describe('a run', () => {
  test('starts with all phases and steps pending, in order', () => {
    it.journal.begin(sampleRun());
    expect(it.journal.run(runId)).toEqual(sampleRun());
    expect(it.journal.phases(runId).map(({ phaseId, status }) => [phaseId, status])).toEqual([
      ['prepare', 'pending'],
      ['report', 'pending'],
    ]);
    expect(it.journal.steps(runId).map(({ stepId, status, attempt }) => [stepId, status, attempt])).toEqual([
      [step, 'pending', 0],
      [other, 'pending', 0],
      ['report', 'pending', 0],
    ]);
  });

  test('has events from start to end that match its rows', () => {
    const { journal, clock } = it;
    journal.begin(sampleRun());
    journal.setPhase(runId, 'prepare', 'running');
    journal.setStep(runId, step, { status: 'running' });
    clock.advance(1000);
    journal.setStep(runId, step, { status: 'waiting', waitingFor: 'the node', lastReason: 'not Ready' });
    clock.advance(1000);
    journal.setStep(runId, step, { status: 'done', output: 'Ready' });
    journal.setStep(runId, other, { status: 'unchanged', output: 'was Ready' });
    journal.setPhase(runId, 'prepare', 'done');
    journal.finishRun(runId, 'done', null);
    expect(stepRow()).toMatchObject({
      status: 'done',
      attempt: 1,
      startedAt: '2026-03-01T08:00:00.000Z',
      finishedAt: '2026-03-01T08:00:02.000Z',
      waitingFor: null,
      lastReason: null,
      output: 'Ready',
    });
    expect(stepRow(other)).toMatchObject({
      status: 'unchanged',
      attempt: 0,
      startedAt: '2026-03-01T08:00:02.000Z',
    });
    expect(journal.run(runId)).toMatchObject({ status: 'done', finishedAt: '2026-03-01T08:00:02.000Z' });
    expect(journal.phases(runId)[0]).toMatchObject({ status: 'done', startedAt: '2026-03-01T08:00:00.000Z' });
    expect(
      received.map(({ body }) => ('status' in body ? `${body.type} ${body.status}` : body.type)),
    ).toEqual([
      'run running',
      'phase running',
      'step running',
      'step waiting',
      'step done',
      'step unchanged',
      'phase done',
      'run done',
    ]);
    expect(journal.events(runId, 0, 100)).toEqual(received);
    expect(verifyDatabase(it.db)).toEqual([]);
  });

  test('keeps the error of a step without secrets, and clears it when the step starts again', () => {
    it.journal.begin(sampleRun());
    it.journal.setStep(runId, step, { status: 'running' });
    it.journal.setStep(runId, step, {
      status: 'waiting',
      waitingFor: 'sudo hunter2',
      lastReason: 'hunter2?',
    });
    it.journal.setStep(runId, step, { status: 'failed', error });
    const kept = { ...error, message: 'sudo refused [redacted]', detail: '[redacted]' };
    expect(stepRow()).toMatchObject({
      status: 'failed',
      waitingFor: null,
      lastReason: '[redacted]?',
      error: kept,
    });
    expect(JSON.stringify(received)).not.toContain('hunter2');
    it.journal.setStep(runId, step, { status: 'running' });
    expect(stepRow()).toMatchObject({
      status: 'running',
      attempt: 2,
      lastReason: null,
      finishedAt: null,
      error: null,
    });
  });

  test('are listed newest first', () => {
    it.journal.begin(sampleRun('run-1'));
    it.journal.finishRun(sampleRunId('run-1'), 'stopped', error);
    it.journal.begin(sampleRun('run-2', { startedAt: '2026-03-02T08:00:00.000Z' }));
    expect(it.journal.runsOf(null).map(({ id }) => id)).toEqual(['run-2', 'run-1']);
    expect(it.journal.runsOf(sampleRun().clusterId)).toHaveLength(2);
    expect(it.journal.run(sampleRunId('run-9'))).toBeNull();
  });

  test('are listed without reading their plans', () => {
    const { journal } = it;
    journal.begin(sampleRun('run-1'));
    journal.finishRun(sampleRunId('run-1'), 'stopped', error);
    journal.begin(sampleRun('run-2'));
    const { plan, owner: _owner, ...second } = sampleRun('run-2');
    it.db.sqlite.exec("UPDATE runs SET plan = '{}'");
    const [newest, older, ...others] = journal.headers().map(({ parsed }) => parsed);
    expect(newest).toEqual({ ...second, clusterName: plan.clusterName });
    expect(older).toMatchObject({ id: 'run-1', status: 'stopped' });
    expect(older?.error?.message).toBe('sudo refused [redacted]');
    expect(others).toEqual([]);
    it.db.sqlite.exec(`UPDATE runs SET error = '{"code":"levitate"}' WHERE id = 'run-2'`);
    expect(journal.headers().map(({ parsed }) => parsed?.id)).toEqual([undefined, 'run-1']);
    expect(it.notices).toContainEqual(
      expect.objectContaining({ kind: 'parked', table: 'runs', key: 'run-2' }),
    );
  });

  test('are listed up to a limit, with a flag for older ones', () => {
    const { journal } = it;
    for (const id of ['run-1', 'run-2', 'run-3']) {
      journal.begin(sampleRun(id));
      journal.finishRun(sampleRunId(id), 'done', null);
    }
    const listed = (limit: number) => {
      const { runs, more } = listRuns({ journal }, sampleRun().clusterId, limit);
      return { ids: runs.map(({ id }) => id), more };
    };
    expect(listed(2)).toEqual({ ids: ['run-3', 'run-2'], more: true });
    expect(listed(3)).toEqual({ ids: ['run-3', 'run-2', 'run-1'], more: false });
    it.db.sqlite.exec(`UPDATE runs SET error = '{"code":"levitate"}' WHERE id = 'run-3'`);
    expect(listed(2)).toEqual({ ids: ['run-2'], more: true });
  });

  test('report their timestamps without reading their plans', () => {
    const { journal, clock } = it;
    const { clusterId } = sampleRun();
    const request = { operation: 'install', clusterIds: [clusterId], limit: 1 } as const;
    expect(journal.pastRuns(request)).toEqual([]);
    for (const id of ['run-1', 'run-2']) {
      journal.begin(sampleRun(id, { startedAt: new Date(clock.now()).toISOString() }));
      journal.setPhase(sampleRunId(id), 'prepare', 'running');
      for (const stepId of [step, other]) {
        journal.setStep(sampleRunId(id), stepId, { status: 'running' });
        journal.setStep(sampleRunId(id), stepId, { status: 'done', output: 'x' });
      }
      clock.advance(5000);
      journal.setPhase(sampleRunId(id), 'prepare', 'done');
      journal.finishRun(sampleRunId(id), 'done', null);
    }
    it.db.sqlite.exec("UPDATE runs SET plan = '{}'");
    const [past, ...more] = journal.pastRuns(request);
    expect(more).toEqual([]);
    expect(past?.run.startedAt).toBe('2026-03-01T08:00:05.000Z');
    expect(past?.phases[0]).toMatchObject({ phaseId: 'prepare', finishedAt: '2026-03-01T08:00:10.000Z' });
    // Two hosts with identical steps.
    expect(past?.steps).toEqual([
      { phaseId: 'prepare', status: 'done', attempt: 1 },
      { phaseId: 'report', status: 'pending', attempt: 0 },
    ]);
    expect(journal.pastRuns({ ...request, limit: 9 })).toHaveLength(2);
    expect(journal.pastRuns({ ...request, operation: 'uninstall' })).toEqual([]);
    expect(journal.pastRuns({ ...request, clusterIds: [] })).toEqual([]);
  });

  test('the current run is the one in progress, or else the newest readable one', () => {
    const current = () => it.journal.currentRun(sampleRun().clusterId)?.id ?? null;
    expect(current()).toBeNull();
    it.journal.begin(sampleRun('run-1'));
    it.journal.finishRun(sampleRunId('run-1'), 'stopped', error);
    it.journal.begin(sampleRun('run-2'));
    it.journal.finishRun(sampleRunId('run-2'), 'stopped', error);
    expect(current()).toBe('run-2');
    it.journal.claim(sampleRunId('run-1'), 'rolling-back', sampleRun().owner);
    expect(current()).toBe('run-1');
    it.journal.finishRun(sampleRunId('run-1'), 'rolled-back', null);
    it.db.sqlite.exec(`UPDATE runs SET plan = '{}' WHERE id = 'run-2'`);
    expect(current()).toBe('run-1');
  });
});

describe('the journal refuses', () => {
  test('a second run on a cluster, names the first, and saves nothing', () => {
    it.journal.begin(sampleRun('run-1'));
    expect(thrownBy(() => it.journal.begin(sampleRun('run-2')))).toMatchObject({
      code: 'run-locked',
      message: expect.stringMatching(
        /^Cluster lab is locked by run run-1 .*started 2026-03-01.*process 4242 on laptop/,
      ),
    });
    expect(it.journal.run(sampleRunId('run-2'))).toBeNull();
    it.journal.finishRun(runId, 'cancelled', null);
    expect(() => it.journal.begin(sampleRun('run-2'))).not.toThrow();
  });

  test('a step or phase that is not in the plan', () => {
    it.journal.begin(sampleRun());
    const unknown = sampleStepId('prepare', 'server-7');
    for (const call of [
      () => it.journal.setStep(runId, unknown, { status: 'running' }),
      () => it.journal.setStep(runId, unknown, { status: 'done', output: null }),
      () => it.journal.setPhase(runId, 'polish', 'running'),
    ]) {
      expect(thrownBy(call)).toMatchObject({ code: 'run-mismatch' });
    }
    expect(it.journal.lastSequence(runId)).toBe(1);
  });

  test('writes to a finished run, except late log lines', () => {
    it.journal.begin(sampleRun());
    it.journal.finishRun(runId, 'stopped', error);
    expect(thrownBy(() => it.journal.setStep(runId, step, { status: 'running' }))).toMatchObject({
      code: 'run-locked',
    });
    expect(thrownBy(() => it.journal.finishRun(runId, 'done', null))).toMatchObject({ code: 'run-locked' });
    it.journal.append(runId, [log('late')]);
    expect(it.journal.run(runId)?.status).toBe('stopped');
    expect(it.journal.lastSequence(runId)).toBe(3);
  });

  test('a run that does not exist', () => {
    expect(thrownBy(() => it.journal.setStep(runId, step, { status: 'running' }))).toMatchObject({
      code: 'not-found',
    });
  });
});

describe('events', () => {
  beforeEach(() => it.journal.begin(sampleRun()));

  test('are numbered from 1 without gaps across transactions, and can be read from any number', () => {
    it.journal.append(runId, [log('a'), log('b')]);
    it.journal.append(runId, []);
    it.journal.append(runId, [log('c')]);
    expect(it.journal.events(runId, 0, 10).map(({ sequence }) => sequence)).toEqual([1, 2, 3, 4]);
    expect(it.journal.events(runId, 2, 1).map(({ sequence }) => sequence)).toEqual([3]);
    expect(it.journal.events(runId, 4, 10)).toEqual([]);
    expect(it.journal.lastSequence(runId)).toBe(4);
    expect(it.journal.lastSequence(sampleRunId('run-9'))).toBe(0);
  });

  test('are emitted after the commit, so a listener finds the rows', () => {
    const seen: unknown[] = [];
    const stop = it.journal.onDidAppend(([event]) => {
      seen.push([
        it.journal.steps(runId)[0]?.status,
        it.journal.lastSequence(runId) === event?.sequence,
        it.db.sqlite.inTransaction,
      ]);
    });
    it.journal.setStep(runId, step, { status: 'running' });
    stop();
    it.journal.setStep(runId, step, { status: 'done', output: null });
    expect(seen).toEqual([['running', true, false]]);
  });

  test('are not emitted if the transaction is rolled back', () => {
    received = [];
    thrownBy(() => it.journal.setPhase(runId, 'polish', 'running'));
    expect(received).toEqual([]);
  });

  test('a listener that throws is reported and does not affect others', () => {
    const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
    const after: number[] = [];
    it.journal.onDidAppend(() => {
      throw new Error('screen gone');
    });
    it.journal.onDidAppend((events) => void after.push(events.length));
    it.journal.append(runId, [log('a')]);
    expect(after).toEqual([1]);
    expect(warn).toHaveBeenCalledExactlyOnceWith(expect.objectContaining({ message: 'screen gone' }));
    warn.mockRestore();
  });

  test('are redacted before they are saved or emitted', () => {
    const cluster = sampleRun().clusterId;
    it.journal.append(runId, [
      log('got hunter2'),
      { type: 'cluster', clusterId: cluster, installStage: 'agents' },
    ]);
    it.journal.append(runId, [
      {
        type: 'finding',
        finding: {
          rule: 'F101',
          severity: 'ok',
          subject: { kind: 'site', name: 'n' },
          fact: 'hunter2',
          why: 'w',
          fix: ['hunter2'],
        },
      },
    ]);
    const raw = it.db.sqlite.prepare('SELECT body FROM run_events').pluck().all().join('\n');
    expect(raw).toContain('got [redacted]');
    expect(raw + JSON.stringify(received)).not.toContain('hunter2');
  });

  test('are saved in one transaction, even a thousand at once', () => {
    const transactions = vi.spyOn(it.db.sqlite, 'transaction');
    it.journal.append(
      runId,
      Array.from({ length: 1000 }, (_, index) => log(`line ${index}`)),
    );
    expect(it.journal.lastSequence(runId)).toBe(1001);
    expect(transactions).toHaveBeenCalledTimes(1);
  });
});

describe('after a process dies', () => {
  beforeEach(() => {
    it.journal.begin(sampleRun());
    it.journal.setPhase(runId, 'prepare', 'running');
    it.journal.setStep(runId, step, { status: 'running' });
    it.journal.setStep(runId, other, { status: 'running' });
    it.journal.setStep(runId, other, { status: 'waiting', waitingFor: 'Ready', lastReason: 'booting' });
    it.clock.advance(3_600_000);
  });

  test('a run whose owner is alive is left alone', () => {
    expect(it.journal.reap(() => true)).toEqual([]);
    expect(it.journal.run(runId)?.status).toBe('running');
  });

  test('a run whose owner is dead is interrupted with its active steps, at the time of its last event', () => {
    const asked: number[] = [];
    const reaped = it.journal.reap((owner) => {
      asked.push(owner.pid);
      return false;
    });
    expect(asked).toEqual([4242]);
    expect(reaped).toMatchObject([
      { id: runId, status: 'interrupted', finishedAt: '2026-03-01T08:00:00.000Z' },
    ]);
    expect(it.journal.steps(runId).map(({ status }) => status)).toEqual([
      'interrupted',
      'interrupted',
      'pending',
    ]);
    expect(stepRow(other)).toMatchObject({
      waitingFor: null,
      lastReason: 'booting',
      error: {
        retryable: true,
        fix: [{ action: 'resume', target: 'run-1' }, expect.stringContaining('checks the hosts first')],
      },
    });
    expect(it.journal.phases(runId).map(({ status }) => status)).toEqual(['failed', 'pending']);
    expect(it.journal.reap(() => false)).toEqual([]);
    expect(() => it.journal.begin(sampleRun('run-2'))).not.toThrow();
    expect(verifyDatabase(it.db)).toEqual([]);
  });

  test('a run with a damaged row does not lock its cluster forever', () => {
    it.db.sqlite.exec(`UPDATE runs SET owner = '{"pid":"many"}'`);
    expect(it.journal.reap(() => true)).toEqual([]);
    expect(it.db.sqlite.prepare('SELECT status FROM runs').pluck().get()).toBe('interrupted');
  });

  test('an interrupted run can be resumed, but a completed one cannot', () => {
    const owner = { pid: 7, startedAt: 't', host: 'laptop' };
    expect(thrownBy(() => it.journal.claim(runId, 'running', owner))).toMatchObject({ code: 'run-locked' });
    it.journal.reap(() => false);
    it.journal.claim(runId, 'running', owner);
    expect(it.journal.run(runId)).toMatchObject({ status: 'running', owner, finishedAt: null, error: null });
    it.journal.setStep(runId, step, { status: 'running' });
    expect(stepRow()).toMatchObject({ attempt: 2, status: 'running' });
    it.journal.finishRun(runId, 'done', null);
    expect(thrownBy(() => it.journal.claim(runId, 'running', owner))).toMatchObject({ code: 'run-mismatch' });
  });

  test('a run cannot be resumed while another run locks the cluster', () => {
    it.journal.reap(() => false);
    it.journal.begin(sampleRun('run-2'));
    const adopt = () => it.journal.claim(runId, 'running', sampleRun().owner);
    expect(thrownBy(adopt)).toMatchObject({ code: 'run-locked', message: expect.stringContaining('run-2') });
  });
});

test('two journals on one database share the event sequence', () => {
  const second = createJournal(it.db, it.clock);
  it.journal.begin(sampleRun());
  second.append(runId, [log('from the second')]);
  it.journal.append(runId, [log('from the first')]);
  expect(it.journal.events(runId, 0, 10).map(({ sequence }) => sequence)).toEqual([1, 2, 3]);
});
