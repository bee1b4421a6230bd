import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { unzipSync } from 'fflate';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { currentHolder } from '../../../src/main/store/lock.ts';
import { type TestDatabase, testDatabase } from '../../support/database.ts';
import { type CliOutput, runCliInProcess } from '../../support/in-process-cli.ts';
import { sampleDescription, sampleRun, sampleRunId, sampleStepId } from '../../support/site-samples.ts';

let database: TestDatabase;
beforeEach(() => {
  database = testDatabase();
  database.stores.descriptions.apply(sampleDescription());
});
afterEach(() => database.dispose());

const muster = (...words: string[]): Promise<CliOutput> => runCliInProcess(database.directory, words);
const runId = sampleRunId();
const one = sampleStepId('prepare', 'server-1');
const two = sampleStepId('prepare', 'server-2');

/** A run in which the second node fails at its second attempt. */
function stoppedRun() {
  const { journal, clock } = database;
  const error = {
    code: 'node-failed' as const,
    message: 'server-2 broke \u001b[2J',
    fix: ['Fix it.'],
    retryable: false,
  };
  journal.begin(sampleRun('run-1', { owner: currentHolder() }));
  journal.setPhase(runId, 'prepare', 'running');
  journal.setStep(runId, one, { status: 'running' });
  journal.setStep(runId, two, { status: 'running' });
  clock.advance(400);
  journal.setStep(runId, one, { status: 'done', output: 'seen' });
  clock.advance(1000);
  journal.setStep(runId, two, { status: 'waiting', waitingFor: 'the unit', lastReason: 'starting' });
  journal.setStep(runId, two, { status: 'running' });
  clock.advance(12_000);
  journal.append(runId, [
    {
      type: 'log',
      level: 'debug',
      phaseId: 'prepare',
      nodeId: sampleNodeId('server-2'),
      text: 'unit says no',
    },
  ]);
  journal.setStep(runId, two, { status: 'failed', error });
  journal.setPhase(runId, 'prepare', 'failed');
  journal.finishRun(runId, 'stopped', error);
}

function sampleNodeId(hostname: string) {
  const node = sampleDescription().nodes.find((candidate) => candidate.hostname === hostname);
  if (node === undefined) throw new Error(`there is no ${hostname}`);
  return node.id;
}

describe('muster support-bundle --offline', () => {
  it('contains the log and the report of the latest run', async () => {
    stoppedRun();
    const path = join(database.directory, 'support.zip');
    const { out } = await muster('support-bundle', '--offline', '--out', path);
    expect(out).not.toMatch(/Not included|hosts\//);
    const files = unzipSync(await readFile(path));
    expect(String(Buffer.from(files['runs/run-1/log.txt'] ?? []))).toContain('unit says no');
    expect(String(Buffer.from(files['runs/run-1/report.md'] ?? []))).toContain('server-2 broke');
    expect((await stat(path)).mode & 0o777).toBe(0o600);
  });
});

describe('muster audit', () => {
  it('shows each line of a script on its own line', async () => {
    const at = '2026-01-01T00:00:00.000Z';
    database.stores.audit.append({ at, what: 'edit', subject: 'lab', detail: '| # never\n| reboot' });
    expect((await muster('audit')).out).toContain('done\n    | # never\n    | reboot\n');
  });

  it('lists entries newest first, as a table and as JSON', async () => {
    stoppedRun();
    const { code, out } = await muster('audit');
    expect(code).toBe(0);
    const [heads, newest, oldest] = out.split('\n');
    expect(heads).toMatch(/^time +user +action +target +result +detail$/);
    expect(newest).toMatch(/ operator +install cluster +lab +failed +server-2 broke/);
    expect(newest).not.toContain('\u001b');
    expect(oldest).toMatch(/ operator +install cluster +lab +started +run-1$/);
    const result = await muster('--json', 'audit', 'server-2', '--result', 'failed', '--limit', '1');
    expect(JSON.parse(result.out)).toMatchObject({
      type: 'audit',
      who: 'operator',
      action: 'install cluster',
      subject: 'lab',
      result: 'failed',
    });
  });

  it.each([
    [['edge'], 0],
    [['--action', 'terminal'], 0],
    [['--since', '2099-01-01'], 0],
    [['--until', '1999-12-31'], 0],
    [['lab', '--action', 'install', '--since', '1970-01-01', '--until', '2099-01-01T10:00'], 2],
  ])('with %j finds %i entries', async (words, count) => {
    stoppedRun();
    const { out } = await muster('--json', 'audit', ...words);
    expect(out.split('\n').filter((line) => line !== '')).toHaveLength(count);
  });

  it.each(['yesterday', '2026-13-01', '5w', '7', 'x-1'])(
    'refuses the time "%s" and shows the expected format',
    async (time) => {
      const { code, err } = await muster('audit', '--since', time);
      expect(code).not.toBe(0);
      expect(err).toContain('Expected 2026-12-24');
    },
  );
});

describe('muster report', () => {
  it.each([
    ['html', 'html', '<!doctype html>'],
    ['markdown', 'md', '# Apply lab'],
    ['pdf', 'pdf', '%PDF-1.7'],
  ])('writes the latest run as %s, readable only by the user', async (format, ending, begin) => {
    stoppedRun();
    const out = join(database.directory, `output.${ending}`);
    const result = await muster('--json', 'report', '--format', format, '--out', out);
    expect(result).toMatchObject({ code: 0, out: `${JSON.stringify({ type: 'report', path: out })}\n` });
    expect((await readFile(out, 'latin1')).startsWith(begin)).toBe(true);
    expect((await stat(out)).mode & 0o777).toBe(0o600);
  });

  it('names a path that cannot be written, and lists the formats for an unknown one', async () => {
    stoppedRun();
    expect((await muster('report', '--out', '/dev/null/there')).err).toContain('/dev/null/there');
    expect((await muster('report', '--format', 'docx')).err).toContain('html, markdown, pdf');
  });
});

describe('muster runs', () => {
  it('lists runs newest first, with the phase where each stopped', async () => {
    stoppedRun();
    database.clock.advance(60_000);
    const again = { startedAt: new Date(database.clock.now()).toISOString() };
    database.journal.begin(sampleRun('run-2', { ...again, owner: currentHolder() }));
    database.journal.setPhase(sampleRunId('run-2'), 'prepare', 'running');
    expect((await muster('runs')).out.split('\n')).toEqual([
      'run    cluster  operation  status   started                   took  stopped at',
      'run-2  lab      Apply      running  2026-03-01T08:01:13.400Z  -     Do prepare',
      'run-1  lab      Apply      failed   2026-03-01T08:00:00.000Z  13 s  Do prepare: server-2 broke [U+001B][2J',
      '',
    ]);
    expect((await muster('runs', 'lab', '--limit', '1')).out).not.toContain('run-1');
    const lines = (await muster('--json', 'runs')).out
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(lines).toMatchObject([
      { type: 'run', run: { id: 'run-2', status: 'running', owner: 'alive', tookMs: null } },
      {
        type: 'run',
        run: { id: 'run-1', status: 'stopped', owner: null, tookMs: 13_400, stoppedAt: 'Do prepare' },
      },
    ]);
  });

  it('explains that there are no runs, and refuses an unknown cluster', async () => {
    expect(await muster('runs')).toMatchObject({
      code: 0,
      out: 'No runs yet. To start one, run `muster up site.yaml`.\n',
    });
    expect(await muster('runs', 'nowhere')).toMatchObject({
      code: 2,
      err: expect.stringContaining('Use one of: lab'),
    });
    expect(await muster('show')).toMatchObject({
      code: 2,
      err: expect.stringContaining('no runs in the database yet'),
    });
  });
});

describe('muster show', () => {
  it('shows phases and nodes, with attempts and errors', async () => {
    stoppedRun();
    const owner = currentHolder();
    expect((await muster('show', 'run-1')).out.split('\n')).toEqual([
      'Run run-1: Apply lab, failed',
      `  started 2026-03-01T08:00:00.000Z, by process ${owner.pid} on ${owner.host}; took 13 s`,
      '  server-2 broke [U+001B][2J',
      '  -> Fix it.',
      '',
      '  phase         node      status   took   attempts',
      ' 1. Do prepare            failed   13 s',
      '                server-1  done     0.4 s  1',
      '                server-2  failed   12 s   2         server-2 broke [U+001B][2J',
      ' 2. Do report             pending  -',
      '',
    ]);
    expect((await muster('show', 'lab')).out).toBe((await muster('show')).out);
    expect(JSON.parse((await muster('--json', 'show')).out)).toMatchObject({
      type: 'timeline',
      phases: [
        { phaseId: 'prepare', steps: [{ attempt: 1 }, { attempt: 2, tookMs: 12_000 }] },
        { phaseId: 'report' },
      ],
      unreadable: [],
    });
  });

  it('shows successful and failed rollback steps', async () => {
    stoppedRun();
    const { journal, clock } = database;
    journal.claim(runId, 'rolling-back', currentHolder());
    journal.setPhase(runId, 'prepare', 'rolling-back');
    journal.setStep(runId, two, { status: 'rolling-back' });
    journal.setStep(runId, one, { status: 'rolling-back' });
    clock.advance(2000);
    journal.setStep(runId, one, { status: 'rolled-back', output: 'gone' });
    const error = { code: 'sudo' as const, message: 'sudo refused', retryable: false };
    journal.setStep(runId, two, { status: 'rollback-failed', error });
    journal.finishRun(runId, 'needs-attention', error);
    const { out } = await muster('show');
    expect(out).toMatch(/server-1 +rolled back +0\.4 s \+ 2\.0 s rollback/);
    expect(out).toMatch(/server-2 +rollback failed +12 s \+ 2\.0 s rollback +2 +sudo refused/);
  });

  it('refuses an unknown run', async () => {
    stoppedRun();
    expect(await muster('show', 'run-9')).toMatchObject({
      code: 2,
      err: 'muster: There is no run or cluster named "run-9".\n  -> To list all runs, run `muster runs`.\n',
    });
  });
});

describe('muster logs', () => {
  it('prints all events except debug lines', async () => {
    stoppedRun();
    const { out } = await muster('logs');
    expect(out.split('\n').map((line) => line.replace(/^2026-03-01T/, ''))).toEqual([
      '08:00:00.000Z  info      -  -  run running',
      '08:00:00.000Z  info      prepare  -  phase running',
      '08:00:00.000Z  info      prepare  server-1  step running',
      '08:00:00.000Z  info      prepare  server-2  step running',
      '08:00:00.400Z  success   prepare  server-1  step done',
      '08:00:01.400Z  progress  prepare  server-2  waiting for the unit: starting',
      '08:00:01.400Z  info      prepare  server-2  step running, attempt 2',
      '08:00:13.400Z  error     prepare  server-2  step failed: server-2 broke [U+001B][2J',
      '    Fix it.',
      '08:00:13.400Z  error     prepare  -  phase failed',
      '08:00:13.400Z  error     -  -  run failed: server-2 broke [U+001B][2J',
      '    Fix it.',
      '',
    ]);
  });

  it('filters by node, phase and level', async () => {
    stoppedRun();
    const lines = async (...words: string[]) =>
      (await muster('logs', ...words)).out.split('\n').filter((line) => /^\d/.test(line));
    expect(await lines('--node', 'server-1')).toHaveLength(2);
    expect(await lines('--phase', 'prepare', '--level', 'error')).toHaveLength(2);
    expect(await lines('--phase', 'report')).toEqual([]);
    expect(await lines('--node', 'server-2', '--level', 'debug')).toContainEqual(
      expect.stringContaining('unit says no'),
    );
    expect(await muster('logs', '--node', 'server-9')).toMatchObject({
      code: 2,
      err: expect.stringContaining('Use one of: server-1, server-2'),
    });
    expect(await muster('logs', '--level', 'loud')).toMatchObject({ code: 2 });
    expect((await muster('--json', 'logs', '--level', 'error')).out.trimEnd().split('\n')).toHaveLength(3);
  });

  it('follows a run of another process until it ends', async () => {
    const { journal } = database;
    journal.begin(sampleRun('run-1', { owner: currentHolder() }));
    let seen = '';
    const following = runCliInProcess(database.directory, ['logs', '--follow'], (text) => {
      seen += text;
    });
    await expect.poll(() => seen).toContain('run running');
    journal.setPhase(runId, 'prepare', 'running');
    await expect.poll(() => seen).toContain('phase running');
    journal.finishRun(runId, 'cancelled', null);
    journal.append(runId, [{ type: 'log', level: 'info', phaseId: null, nodeId: null, text: 'a last word' }]);
    const { code, out } = await following;
    expect(code).toBe(0);
    expect(out).toContain('a last word');
    expect(out.split('run running')).toHaveLength(2);
  });

  it('stops following a run whose process has exited', async () => {
    database.journal.begin(sampleRun('run-1', { owner: { ...currentHolder(), pid: 2 ** 22 + 1 } }));
    expect((await muster('logs', '--follow')).out).toContain('The process for this run has exited');
  });
});

describe('the process of a run', () => {
  it.each([
    ['its pid does not exist', { pid: 2 ** 22 + 1 }, 'interrupted, its process has exited'],
    ['its pid was reused', { pid: 1 }, 'interrupted, its process has exited'],
    ['it is on another laptop', { host: 'elsewhere' }, 'running on another laptop (last saved status)'],
    ['it is running', {}, 'running'],
  ])('is reported correctly when %s', async (_what, owner, words) => {
    database.journal.begin(sampleRun('run-1', { owner: { ...currentHolder(), ...owner } }));
    expect((await muster('status')).out).toContain(`last run: Apply, ${words}, 2026`);
    expect((await muster('show')).out).toContain(`Apply lab, ${words}\n`);
    expect((await muster('runs')).out).toContain(`  ${words}  2026`);
    const result = JSON.parse((await muster('--json', 'status')).out);
    expect(result.clusters[0].run.status).toBe(words.split(/[ ,]/)[0]);
  });
});

describe('muster runs --stats', () => {
  it('counts a failure that was resumed, and compares durations with the timeout', async () => {
    const { journal, clock } = database;
    const complete = (id: typeof runId, ms: number) => {
      journal.setPhase(id, 'prepare', 'running');
      clock.advance(ms);
      journal.setStep(id, two, { status: 'done', output: null });
      journal.setPhase(id, 'prepare', 'done');
      journal.finishRun(id, 'done', null);
    };
    stoppedRun();
    expect((await muster('runs', '--stats')).out).toContain('0 of 1 succeeded (0%)');
    journal.claim(runId, 'running', currentHolder());
    complete(runId, 20_000);
    journal.begin(sampleRun('run-2'));
    complete(sampleRunId('run-2'), 40_000);
    journal.begin(sampleRun('run-3'));
    journal.setPhase(sampleRunId('run-3'), 'prepare', 'running');
    journal.setPhase(sampleRunId('run-3'), 'prepare', 'failed');
    journal.finishRun(sampleRunId('run-3'), 'cancelled', null);
    const { out } = await muster('runs', '--stats');
    expect(out).toContain('2 of 2 succeeded (100%), 1 without a failure.');
    expect(out).toMatch(/prepare +1 +30 s +40 s +1 min +server-2 broke \[U\+001B\]/);
  });
});
