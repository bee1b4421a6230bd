import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { describe, expect, onTestFinished, test } from 'vitest';
import { executeDryRun } from '../../../src/main/orchestrator/engine/dry-run.ts';
import type { PreviewTools } from '../../../src/main/orchestrator/engine/phase.ts';
import {
  postValidationScripts,
  preValidationScripts,
} from '../../../src/main/orchestrator/operations/onboard/site-scripts.ts';
import { type CallContext, cancelledError, rootContext } from '../../../src/main/platform/call-context.ts';
import type { Command } from '../../../src/main/ports/commands.ts';
import { createRedactor } from '../../../src/main/secrets/redactor.ts';
import type { DryRunLine } from '../../../src/shared/model/dry-run.ts';
import { learnedProfileSchema, type SiteScript } from '../../../src/shared/model/profile.ts';
import { stepsToUndo } from '../../../src/shared/model/rollback.ts';
import { engineHarness } from '../../support/engine-harness.ts';
import { changeOf } from '../../support/node-change.ts';
import { operationOf, rollback, rollbackPlanOf } from '../../support/rollback-harness.ts';

const operation = operationOf([preValidationScripts, postValidationScripts]);
const patient = { deadlineMs: 60_000 };
const TOKEN = 'correct-horse-battery';
const onServer = (script: string, name = 'check'): SiteScript => ({ name, runOn: 'server', script });
const SLOW = onServer('touch left; echo working; sleep 300 & echo $! >$SHARED/pid; wait');

/** The real engine and shell. This machine stands in for every host, and $SHARED is a directory that outlives a script. */
function setUp(preValidation: SiteScript[], postValidation: SiteScript[] = []) {
  const harness = engineHarness({ servers: 1, agents: 3 });
  onTestFinished(harness.close);
  const { desired, directory } = harness;
  const temporary = join(directory, 'tmp');
  mkdirSync(temporary);
  Object.assign(desired, {
    cluster: {
      ...desired.cluster,
      dataDir: directory,
      onboarding: { scripts: { preValidation, postValidation } },
    },
    limit: ['a1', 'a2'],
    changes: desired.nodes
      .filter(({ hostname }) => ['a1', 'a2'].includes(hostname))
      .map(({ id, hostname }) => changeOf('join', hostname, { nodeId: id })),
    targets: new Map(desired.nodes.map(({ id, hostname }) => [id, hostname])),
  });
  const inputs: { end(): void }[] = [];
  const exec = async (host: string, ctx: CallContext, { argv, stdin = '', onStdout }: Command) => {
    const env = { PATH: process.env.PATH, TMPDIR: temporary, SHARED: directory, HOST: host };
    const child = spawn('sh', argv.slice(1), { env, signal: ctx.signal });
    Readable.from(stdin).pipe(child.stdin.on('error', () => undefined));
    inputs.push(child.stdin);
    child.stdout.on('data', (chunk) => onStdout?.(chunk));
    const [exitCode] = await once(child, 'close').catch(() => Promise.reject(ctx.signal.reason));
    return { exitCode, stdout: '', stderr: '' };
  };
  const redactor = createRedactor();
  const data = new Map<string, string>();
  harness.addTools({
    hosts: { writer: async (_: unknown, host: string) => ({ exec: exec.bind(null, host) }) },
    liveCluster: async () => ({ isReachable: true, via: desired.nodes[0], nodes: [] }),
    vault: {
      open: () => redactor.register(TOKEN),
      createStreamRedactor: () => redactor.pieces(),
      redact: (text: string) => redactor.redact(text),
    },
    runData: { read: (name: string) => data.get(name) ?? null, save: data.set.bind(data) },
  });
  const shared = (name: string) =>
    existsSync(join(directory, name)) ? readFileSync(join(directory, name), 'utf8') : '';
  const isRunning = () => {
    const status = `/proc/${shared('pid').trim()}/status`;
    return existsSync(status) && !readFileSync(status, 'utf8').includes('zombie');
  };
  return {
    harness,
    inputs,
    shared,
    run: (options = {}) => harness.run(operation, { ...patient, ...options }),
    started: () => expect.poll(() => shared('pid')).not.toBe(''),
    expectClean: () => expect.poll(() => [readdirSync(temporary), isRunning()]).toEqual([[], false]),
  };
}

describe('site scripts', () => {
  test('are only listed by a dry run, and do not run in a skipped phase', async () => {
    const { harness, run, inputs } = setUp([onServer('true')]);
    const { run: row } = await run({ runOptions: { skip: new Map([['pre-scripts', 'checked by hand']]) } });
    const lines: DryRunLine[] = [];
    const plan = { ...row.plan, phases: row.plan.phases.map((phase) => ({ ...phase, skip: null })) };
    const tools = harness.toolsFor(row) as unknown as PreviewTools;
    await executeDryRun(rootContext(), plan, operation, {
      tools,
      pollMs: 5,
      parallel: 1,
      onLine: (line) => lines.push(line),
    });
    expect(lines.at(-1)).toMatchObject({ text: 'run the script check as root on a server' });
    expect(inputs).toEqual([]);
  });

  test('never come from the learned profile', async () => {
    const { harness, run } = setUp([]);
    const learnedProfile = { clusterUid: 'a', profile: { scripts: { preValidation: [onServer('true')] } } };
    Object.assign(harness.desired, { learnedProfile });
    expect((await run()).run.plan.phases).toEqual([]);
    expect(learnedProfileSchema.safeParse(learnedProfile).success).toBe(false);
  });

  test("run on each new host, or once on a server with the distribution's kubectl", async () => {
    const { harness, run } = setUp(
      [
        {
          name: 'host',
          runOn: 'new-hosts',
          script: '#!/usr/bin/env bash\ncat\n[[ $HOST = $MUSTER_NODE ]] && echo $HOST $KUBECONFIG',
        },
      ],
      [onServer('echo $HOST $MUSTER_CLUSTER $MUSTER_NODES $(kubectl)')],
    );
    for (const bin of ['bin', 'data/current/bin']) {
      mkdirSync(join(harness.directory, bin), { recursive: true });
      writeFileSync(join(harness.directory, bin, 'kubectl'), '#!/bin/sh\nbasename $KUBECONFIG', {
        mode: 0o755,
      });
    }
    const { name, distribution } = harness.desired.cluster;
    const { id } = (await run()).run;
    expect(harness.journal.steps(id).map(({ output }) => output)).toEqual([
      'script host passed: a1',
      'script host passed: a2',
      `script check passed: s1 ${name} a1 a2 ${distribution}.yaml`,
    ]);
  });

  test('do not save a secret that color codes have split', async () => {
    const { harness, run } = setUp([
      onServer(String.raw`printf 'correct-\033[01;31m\033[Khorse\033[m\033[K-battery'`),
    ]);
    const [step] = harness.journal.steps((await run()).run.id);
    expect(step?.output).toContain('script check passed');
    expect(step?.output).not.toMatch(/correct|horse/);
  });

  test('fail with their name and last lines, without secrets or terminal escapes', async () => {
    const script = String.raw`seq 100000; printf '%0290d${TOKEN}\n' 0; echo password=hunter2; printf '\033[31mdisk\033[2J full\n' >&2; exit 3`;
    const { error } = await setUp([onServer(script, 'disks.sh')]).run();
    expect(error?.message).toContain('The script disks.sh failed on s1 with exit code 3.');
    expect(error?.detail?.split('\n')).toHaveLength(20);
    expect(error?.detail).toMatch(/\ndisk\[U\+001B\]\[2J full$/);
    expect(error?.detail).not.toMatch(/correct|hunter2/);
  });

  test('stop at the first failure, and a resume continues with the script that failed', async () => {
    const log = (name: string, end = '') => onServer(`printf ${name} >>$SHARED/log; ${end}`, name);
    const { harness, run, shared } = setUp([log('a'), log('b', 'test -e $SHARED/fixed')], [log('c')]);
    const { id } = (await run()).run;
    writeFileSync(join(harness.directory, 'fixed'), '');
    expect((await harness.resume(id, operation)).error).toBeNull();
    expect(shared('log')).toBe('abbc');
  });

  test('run again after a rollback only if they checked the joined nodes', async () => {
    const log = (name: string) => onServer(`printf ${name} >>$SHARED/log`, name);
    const { harness, run, shared } = setUp([log('a')], [log('b')]);
    const { id } = (await run()).run;
    expect(stepsToUndo(rollbackPlanOf(harness, id, operation))).toMatchObject([{ phaseId: 'post-scripts' }]);
    await rollback(harness, id, operation, { limit: { kind: 'to', phaseId: 'pre-scripts' } });
    expect(shared('log')).toBe('ab');
    await harness.resume(id, operation);
    expect(shared('log')).toBe('abb');
  });
});

describe('a site script leaves no file and no process', () => {
  test('after it has passed', async () => {
    const { run, expectClean } = setUp([
      onServer('touch left ~/cache $(mktemp); sleep 300 & echo $! >$SHARED/pid'),
    ]);
    expect((await run()).error).toBeNull();
    await expectClean();
  });

  test('after a timeout', async () => {
    const { run, expectClean } = setUp([SLOW]);
    expect((await run({ deadlineMs: 4000 })).error).toMatchObject({
      message: expect.stringContaining('The script check did not finish on s1'),
      detail: 'working',
    });
    await expectClean();
  });

  test('after the run is cancelled', async () => {
    const { run, started, expectClean } = setUp([SLOW]);
    const stop = new AbortController();
    const running = run({ ctx: rootContext({ stopSoon: stop.signal }) });
    await started();
    stop.abort(cancelledError());
    expect((await running).status).toBe('cancelled');
    await expectClean();
  });

  test('after the connection is lost', async () => {
    const { run, inputs, started, expectClean } = setUp([SLOW]);
    const running = run();
    await started();
    inputs[0]?.end();
    expect((await running).status).toBe('stopped');
    await expectClean();
  });
});
