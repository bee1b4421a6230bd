import { copyFileSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createJournal } from '../../../src/main/store/journal/create-journal.ts';
import { currentHolder } from '../../../src/main/store/lock.ts';
import { openDatabase } from '../../../src/main/store/open-database.ts';
import { loadRun } from '../../../src/main/use-cases/runs/run-history.ts';
import { type TestDatabase, testDatabase, testDirectory } from '../../support/database.ts';
import { type CliOutput, runCliInProcess } from '../../support/in-process-cli.ts';
import { sampleDescription, sampleRun, sampleRunId, sampleStepId } from '../../support/site-samples.ts';

let database: TestDatabase;
beforeEach(() => {
  database = testDatabase();
  database.stores.descriptions.apply(sampleDescription());
});
afterEach(() => database.dispose());

const muster = (...words: string[]): Promise<CliOutput> => runCliInProcess(database.directory, words);
const second = sampleRunId('run-2');

/** Two finished runs; the second has a failed step. */
function twoRuns() {
  const { journal } = database;
  journal.begin(sampleRun('run-1', { owner: currentHolder() }));
  journal.finishRun(sampleRunId(), 'done', null);
  journal.begin(sampleRun('run-2', { owner: currentHolder() }));
  journal.setPhase(second, 'prepare', 'running');
  for (const host of ['server-1', 'server-2'])
    journal.setStep(second, sampleStepId('prepare', host), { status: 'running' });
  const error = { code: 'node-failed' as const, message: 'It broke.', retryable: false };
  journal.setStep(second, sampleStepId('prepare', 'server-1'), { status: 'failed', error });
  journal.setStep(second, sampleStepId('prepare', 'server-2'), { status: 'done', output: null });
  journal.setPhase(second, 'prepare', 'failed');
  journal.finishRun(second, 'stopped', error);
}

/** A stopped run that can be resumed. */
function third() {
  const id = sampleRunId('run-3');
  database.journal.begin(sampleRun('run-3', { owner: currentHolder() }));
  database.journal.finishRun(id, 'stopped', null);
  return id;
}

/** Damages a row as a bad disk or a manual edit would, bypassing all checks. */
function damage(sql: string) {
  database.db.sqlite.pragma('ignore_check_constraints = ON');
  database.db.sqlite.exec(sql);
}

const count = (tableName: string) =>
  database.db.sqlite.prepare(`SELECT count(*) FROM ${tableName}`).pluck().get();

describe('a damaged row of the journal', () => {
  beforeEach(twoRuns);

  it('is not read for a finished run when dead runs are reaped', () => {
    damage(`UPDATE runs SET plan = '{' WHERE id = 'run-2'`);
    database.journal.claim(third(), 'running', currentHolder());
    const reaped = database.journal.reap(() => false);
    expect(reaped.map(({ id, status }) => [id, status])).toEqual([['run-3', 'interrupted']]);
    expect(database.notices.filter(({ kind }) => kind === 'parked')).toEqual([]);
  });

  it.each([
    ['no JSON', `'{"phases":[{'`],
    ['another shape', `'{"version":99,"stages":{}}'`],
  ])('with a bad plan (%s) shows the run as unreadable instead of hiding it', async (_what, plan) => {
    const before = count('run_steps');
    damage(`UPDATE runs SET plan = ${plan} WHERE id = 'run-2'`);
    const runs = await muster('runs');
    expect(runs.code).toBe(0);
    expect(runs.out).toMatch(/run-2 +lab +Apply +failed .*unreadable: /);
    expect(runs.out).toMatch(/run-1 +lab +Apply +done/);
    const show = await muster('show', 'run-2');
    expect(show.out).toMatch(/1\. prepare +failed/);
    expect(show.out).toMatch(/server-1 +failed .*It broke\./);
    expect(show.out).toMatch(/run: plan[\s\S]*-> .*`muster db verify`/);
    expect((await muster('show', 'run-1')).out).not.toContain('cannot be read');
    expect((await muster('logs', 'run-2')).out).toContain('step failed: It broke.');
    expect((await muster('status')).out).toContain('last run: Apply, failed');
    const verify = await muster('db', 'verify');
    expect(verify).toMatchObject({ code: 6, out: expect.stringContaining('runs run-2') });
    expect(count('runs')).toBe(2);
    expect(count('run_steps')).toBe(before);
  });

  it('with a bad step error is named, and the other steps are shown', async () => {
    damage(`UPDATE run_steps SET error = '{"code":' WHERE run_id = 'run-2' AND step_id = 'prepare/server-1'`);
    const { out } = await muster('show');
    expect(out).toMatch(/server-2 +done/);
    expect(out).toMatch(/cannot be read[\s\S]*step prepare\/server-1: error: [\s\S]*muster db verify/);
    expect((await muster('runs')).code).toBe(0);
    expect((await muster('db', 'verify')).out).toContain('run_steps run-2 prepare/server-1');
    expect(count('run_steps')).toBe(6);
  });

  it('with a bad event is replaced by a notice, and the other events are shown', async () => {
    const total = Number(count('run_events'));
    damage(`DROP TRIGGER run_events_append_only;
      UPDATE run_events SET body = '{"type":"st' WHERE run_id = 'run-2' AND sequence = 3`);
    const { code, out } = await muster('logs', 'run-2');
    expect(code).toBe(0);
    expect(out).toMatch(/error +- +- +Event 3 of this run cannot be read/);
    expect(out).toContain('run failed');
    expect((await muster('show', 'run-2')).code).toBe(0);
    expect((await muster('db', 'verify')).out).toContain('run_events run-2 3');
    expect(count('run_events')).toBe(total);
  });

  it('with a bad owner does not block the database, and the run is interrupted', async () => {
    database.journal.begin(sampleRun('run-3', { owner: currentHolder() }));
    damage(`UPDATE runs SET owner = '{"pid":' WHERE id = 'run-3'`);
    expect((await muster('runs')).out).toMatch(/run-3 .*interrupted, its process has exited/);
    expect(database.journal.reap(() => true)).toEqual([]);
    expect(database.journal.headers({ runId: sampleRunId('run-3') })).toMatchObject([
      { status: 'interrupted', owner: null },
    ]);
    expect((await muster('runs')).out).toMatch(/run-3 +lab +Apply +interrupted .*unreadable: owner/);
  });

  it('is copied aside if the database is writable', () => {
    damage(`UPDATE runs SET plan = '{' WHERE id = 'run-2'`);
    const runs = database.journal.headers().map((header) => loadRun(database, header));
    expect(runs.map(({ id, run }) => [id, run === null])).toEqual([
      ['run-2', true],
      ['run-1', false],
    ]);
    expect(database.db.sqlite.prepare('SELECT row_key FROM parked_rows').pluck().all()).toEqual(['run-2']);
  });
});

it('a run with an unknown plan version is shown like any other', async () => {
  twoRuns();
  damage(`UPDATE runs SET plan = json_set(plan, '$.version', 99) WHERE id = 'run-2'`);
  expect((await muster('runs')).out).toMatch(/run-2 .*failed .*Do prepare: It broke/);
  expect((await muster('show', 'run-2')).out).toContain('1. Do prepare');
  expect((await muster('logs', 'run-2')).out).toContain('run failed');
});

it('setting the clock back does not reorder runs or make durations negative', async () => {
  const { journal, clock } = database;
  const at = () => new Date(clock.now()).toISOString();
  journal.begin(sampleRun('run-b', { startedAt: at(), owner: currentHolder() }));
  journal.setPhase(sampleRunId('run-b'), 'prepare', 'running');
  clock.advance(-3_600_000);
  journal.setPhase(sampleRunId('run-b'), 'prepare', 'done');
  journal.finishRun(sampleRunId('run-b'), 'done', null);
  journal.begin(sampleRun('run-a', { startedAt: at(), owner: currentHolder() }));
  expect(journal.runsOf(null).map(({ id }) => id)).toEqual(['run-a', 'run-b']);
  expect(journal.headers().map(({ id }) => id)).toEqual(['run-a', 'run-b']);
  expect((await muster('status')).out).toContain('last run: Apply, running');
  const { out } = await muster('show', 'run-b');
  expect(out).not.toMatch(/-\d+(?:\.\d)? (?:s|min|h)\b/);
  expect(out).toContain("took 0.0 s (the laptop's clock was set back during the run)");
  const logs = (await muster('logs', 'run-b')).out.trimEnd().split('\n');
  expect(logs.map((line) => line.split('  ').at(-1))).toEqual([
    'run running',
    'phase running',
    'phase done',
    'run done',
  ]);
  expect((await muster('db', 'verify')).out).toContain('No problems found');
});

describe('a database copied while in use', () => {
  it('with a torn WAL opens with the complete transactions, and passes verification', async () => {
    twoRuns();
    const copy = testDirectory();
    try {
      const target = join(copy.path, 'muster.db');
      copyFileSync(database.db.path, target);
      copyFileSync(`${database.db.path}-wal`, `${target}-wal`);
      truncateSync(`${target}-wal`, readFileSync(`${target}-wal`).length - 5000);
      const opened = openDatabase({ directory: copy.path });
      const events = createJournal(opened, database.clock).events(second, 0, 1000);
      opened.close();
      expect(events.map(({ sequence }) => sequence)).toEqual(events.map((_, index) => index + 1));
      expect(await runCliInProcess(copy.path, ['db', 'verify'])).toMatchObject({ code: 0 });
    } finally {
      copy.dispose();
    }
  });

  it('with inconsistent pages is reported as damaged, with a fix for making a valid copy', async () => {
    twoRuns();
    database.db.sqlite.pragma('wal_checkpoint(TRUNCATE)');
    const early = readFileSync(database.db.path);
    for (let n = 0; n < 200; n += 1) {
      const line = { type: 'log' as const, level: 'info' as const, phaseId: null, nodeId: null };
      database.journal.append(second, [{ ...line, text: `${n} ${'x'.repeat(900)}` }]);
    }
    database.db.sqlite.pragma('wal_checkpoint(TRUNCATE)');
    const late = readFileSync(database.db.path);
    const copy = testDirectory();
    try {
      writeFileSync(
        join(copy.path, 'muster.db'),
        Buffer.concat([late.subarray(0, 4096), early.subarray(4096)]),
      );
      const verify = await runCliInProcess(copy.path, ['db', 'verify']);
      expect(verify.code).toBe(6);
      expect(verify.out + verify.err).toContain('muster db backup');
    } finally {
      copy.dispose();
    }
  });
});
