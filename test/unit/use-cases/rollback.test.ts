import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { makePlan } from '../../../src/main/orchestrator/engine/make-plan.ts';
import { joinFirstAgent } from '../../../src/main/orchestrator/operations/converge/join-nodes.ts';
import { operations } from '../../../src/main/orchestrator/operations/index.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import { isoNow } from '../../../src/main/platform/clock.ts';
import { newId } from '../../../src/main/platform/ids.ts';
import type { ReadRunner } from '../../../src/main/ports/hosts.ts';
import { createClusterLocks } from '../../../src/main/remote/lock/cluster-locks.ts';
import { createReportRenderer } from '../../../src/main/reports/report-renderer.ts';
import { readDesired } from '../../../src/main/use-cases/clusters/desired.ts';
import type { AppDeps } from '../../../src/main/use-cases/deps.ts';
import { createActiveRuns } from '../../../src/main/use-cases/runs/active-runs.ts';
import { collectEvidence, evidenceDirectory } from '../../../src/main/use-cases/runs/evidence.ts';
import { dryRunRollback, readRollback, startRollback } from '../../../src/main/use-cases/runs/rollback.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import { type RunId, runIdSchema } from '../../../src/shared/model/ids.ts';
import type { Plan } from '../../../src/shared/model/plan.ts';
import { type RollbackLimit, stepsToUndo } from '../../../src/shared/model/rollback.ts';
import type { IdleRunStatus, StepStatus } from '../../../src/shared/model/run.ts';
import type { OperationId } from '../../../src/shared/operations/index.ts';
import { type TestDatabase, testDatabase } from '../../support/database.ts';
import { nodeRow, siteWith } from '../../support/descriptions.ts';
import { thrownBy } from '../../support/thrown.ts';

let database: TestDatabase;
beforeEach(() => {
  database = testDatabase();
  database.stores.descriptions.apply(siteWith({ servers: 1, agents: 1 }));
});
afterEach(() => database.dispose());

const owner = { pid: process.pid, startedAt: '2026-03-01T08:00:00.000Z', host: 'test' };
const unreachable = () => Promise.reject(new MusterError('host-unreachable', 's1 does not answer.'));

/** Real dependencies, except for those outside this process. */
function depsWith(given: Partial<AppDeps> = {}): AppDeps {
  const playbooks: Pick<AppDeps['playbooks'], 'check' | 'cleanUp'> = {
    check: async () => undefined,
    cleanUp: async () => undefined,
  };
  const known = {
    stores: database.stores,
    journal: database.journal,
    clock: database.clock,
    reports: createReportRenderer(),
    runsDirectory: `${database.directory}/runs`,
    owner,
    playbooks,
    locks: createClusterLocks({ hosts: { writer: unreachable } }),
    clusterAccess: { connect: unreachable },
    logSink: () => undefined,
    crash: () => undefined,
    vault: { redact: (text: string) => text.replaceAll('K10known', '***') },
    createGit: () => ({}),
    ...given,
  };
  const trap = new Proxy(
    {},
    { get: (_, name) => () => Promise.reject(new Error(`reached for ${String(name)}`)) },
  );
  // A dependency that the test does not provide throws an error with its name on every call.
  return new Proxy(known, { get: (target, name) => Reflect.get(target, name) ?? trap }) as unknown as AppDeps;
}

async function desired() {
  const [cluster] = database.stores.clusters.list();
  if (cluster === undefined) throw new Error('no cluster');
  return (await readDesired(rootContext(), depsWith(), cluster.id, { withoutBundle: true })).desired;
}

/** A saved run whose steps have the given outcomes. */
async function past(
  steps: Readonly<Record<string, Extract<StepStatus, 'done' | 'unchanged' | 'failed'>>>,
  status: IdleRunStatus = 'done',
  operation: OperationId = 'install',
  changes: Partial<Plan> = {},
): Promise<RunId> {
  const { journal, clock } = database;
  clock.advance(60_000);
  const desiredState = await desired();
  const plan = makePlan({
    operation: operations[operation],
    desired: desiredState,
    findings: [],
    deadlineMs: 1000,
    madeAt: isoNow(clock),
  });
  const id = runIdSchema.parse(newId('run', clock.now()));
  const startedAt = isoNow(clock);
  const row = {
    id,
    clusterId: desiredState.cluster.id,
    operation,
    status: 'running',
    plan: { ...plan, ...changes },
    owner,
  } as const;
  journal.begin({ ...row, startedAt, finishedAt: null, error: null });
  for (const { id: stepId } of plan.phases.flatMap(({ batches }) => batches.flat())) {
    const outcome = steps[stepId];
    if (outcome === undefined) continue;
    clock.advance(1000);
    if (outcome !== 'unchanged') journal.setStep(id, stepId, { status: 'running', before: bareHost });
    const error = { code: 'node-failed', message: 'no', retryable: false } as const;
    journal.setStep(
      id,
      stepId,
      outcome === 'failed' ? { status: outcome, error } : { status: outcome, output: 'so' },
    );
  }
  journal.finishRun(id, status, null);
  return id;
}

/** What the phases find on an unused host. */
const bareHost = { staged: false, prepared: false, names: [], installed: false, sealed: false };
const all = { kind: 'all' } as const;
const installed = { 'install-initial-server/s1': 'done' } as const;
const prepared = { 'prepare-hosts/s1': 'done', 'prepare-hosts/a1': 'done' } as const;

const undoneBy = ({ plan }: ReturnType<typeof readRollback>) => stepsToUndo(plan).map(({ stepId }) => stepId);

describe('the run to roll back', () => {
  it('is the newest of the cluster, or the one that is named', async () => {
    await past(prepared);
    const second = await past({ 'prepare-hosts/s1': 'unchanged', 'prepare-hosts/a1': 'done' });
    for (const target of [null, 'edge', second]) {
      const offer = readRollback(depsWith(), { target, limit: all });
      expect(offer).toMatchObject({ run: { id: second }, touchesHosts: true, isOpen: true });
      expect(undoneBy(offer)).toEqual(['prepare-hosts/a1']);
    }
  });

  it('is never an older run, even if the newest one changed nothing', async () => {
    const first = await past(installed);
    const second = await past({ 'install-initial-server/s1': 'unchanged' }, 'unchanged');
    const offer = readRollback(depsWith(), { target: 'edge', limit: all });
    expect(offer).toMatchObject({ run: { id: second }, isOpen: false, touchesHosts: false });
    expect(undoneBy(offer)).toEqual([]);
    expect(readRollback(depsWith(), { target: first, limit: all }).plan.removesCluster).toBe(true);
  });

  it('is not the previous run if the newest is already rolled back', async () => {
    await past(installed);
    const second = await past({ 'prepare-hosts/a1': 'done' });
    const { journal } = database;
    journal.claim(second, 'rolling-back', owner);
    journal.finishRun(second, 'rolled-back', null);
    for (const target of [null, 'edge', second]) {
      expect(thrownBy(() => readRollback(depsWith(), { target, limit: all }))).toMatchObject({
        code: 'run-mismatch',
        message: `Run ${second} is already rolled back. Nothing was changed.`,
      });
    }
  });

  it('is refused if a newer run changed the cluster', async () => {
    const first = await past({ 'prepare-hosts/s1': 'done' });
    const second = await past({ 'prepare-hosts/s1': 'unchanged', 'prepare-hosts/a1': 'done' });
    expect(thrownBy(() => readRollback(depsWith(), { target: first, limit: all }))).toMatchObject({
      code: 'run-mismatch',
      fix: [{ action: 'rollback', target: second }],
    });
  });

  it('is refused if the cluster was uninstalled after it', async () => {
    const first = await past(installed);
    await past({ 'uninstall-servers/s1': 'done' }, 'done', 'uninstall');
    expect(thrownBy(() => readRollback(depsWith(), { target: first, limit: all }))).toMatchObject({
      code: 'run-mismatch',
      fix: [expect.stringContaining('cannot be rolled back'), { command: 'down', args: ['edge'] }],
    });
    expect(readRollback(depsWith(), { target: null, limit: all })).toMatchObject({ isOpen: false });
  });

  it.each([
    ['rolled-back', all],
    ['stopped', { kind: 'only-failed' }],
  ] as const)(
    'cleans a skipped host of a %s run, but not one that was installed again',
    async (status, limit) => {
      const { journal, stores } = database;
      stores.descriptions.apply(siteWith({ servers: 1, agents: 2 }));
      const runId = await past({ 'join-first-agent/a1': 'failed', 'join-agents/a2': 'failed' }, 'stopped');
      journal.claim(runId, 'rolling-back', owner);
      journal.finishRun(runId, status, null);
      await past({ 'join-first-agent/a1': 'done' });
      const host = { nodeId: nodeRow('a2', 'agent').id, hostname: 'a2', clusterName: 'edge' };
      stores.cleanups.save({
        ...host,
        runId,
        operation: 'rollback',
        remains: 'RKE2',
        since: owner.startedAt,
      });
      expect(undoneBy(readRollback(depsWith(), { target: runId, limit }))).toEqual(['join-agents/a2']);
    },
  );

  it('is not found if the cluster has no runs', () => {
    expect(thrownBy(() => readRollback(depsWith(), { target: 'edge', limit: all }))).toMatchObject({
      code: 'not-found',
    });
  });

  it('stays open while it needs attention, even if only the result was not saved', async () => {
    const id = await past(prepared, 'stopped');
    const { journal } = database;
    journal.claim(id, 'rolling-back', owner);
    for (const { stepId, status } of journal.steps(id)) {
      if (status === 'done') journal.setStep(id, stepId, { status: 'rolled-back', output: null });
    }
    journal.reap(() => false);
    const offer = readRollback(depsWith(), { target: null, limit: all });
    expect(offer).toMatchObject({ run: { id }, isOpen: true, touchesHosts: false });
  });
});

describe('beginning', () => {
  it('changes nothing if the cluster cannot be locked', async () => {
    const id = await past(prepared);
    const deps = depsWith();
    const before = database.journal.steps(id);
    const { finished } = await startRollback(
      rootContext(),
      deps,
      readRollback(deps, { target: null, limit: all }),
    );
    await expect(finished).rejects.toMatchObject({ code: 'host-unreachable' });
    expect(database.journal.run(id)).toMatchObject({ status: 'done', error: null });
    expect(database.journal.steps(id)).toEqual(before);
  });

  it('reports to the caller why it did not start', async () => {
    const id = await past(prepared);
    const deps = depsWith();
    const active = createActiveRuns(deps);
    const steps = stepsToUndo(readRollback(deps, { target: id, limit: all }).plan).map(
      ({ stepId }) => stepId,
    );
    const asked = active.rollback(rootContext(), {
      target: id,
      limit: all,
      steps,
      without: [],
      typedName: 'edge',
    });
    await expect(asked).rejects.toMatchObject({ code: 'host-unreachable' });
    expect(database.journal.run(id)).toMatchObject({ status: 'done', error: null });
    await active.close();
  });

  it('is refused if the cluster name was not typed', async () => {
    const id = await past(installed);
    const deps = depsWith();
    const active = createActiveRuns(deps);
    const steps = stepsToUndo(readRollback(deps, { target: id, limit: all }).plan).map(
      ({ stepId }) => stepId,
    );
    const asked = active.rollback(rootContext(), {
      target: id,
      limit: all,
      steps,
      without: [],
      typedName: '',
    });
    await expect(asked).rejects.toMatchObject({ code: 'bad-input' });
    expect(database.journal.run(id)).toMatchObject({ status: 'done' });
    await active.close();
  });

  it('does not stay in progress if it failed to start and could not save that', async () => {
    const id = await past(prepared);
    const full = new MusterError('disk-full', "The laptop's disk is full.");
    const isFull = () => {
      throw full;
    };
    const journal = { ...database.journal, finishRun: isFull };
    const deps = depsWith({ journal });
    const active = createActiveRuns(deps);
    const steps = stepsToUndo(readRollback(deps, { target: id, limit: all }).plan).map(
      ({ stepId }) => stepId,
    );
    await expect(
      active.rollback(rootContext(), { target: id, limit: all, steps, without: [], typedName: 'edge' }),
    ).rejects.toThrow();
    await expect.poll(() => database.journal.run(id)?.status).toBe('needs-attention');
    await active.close();
  });

  it('is refused if the steps differ from those that the user saw', async () => {
    const id = await past(prepared, 'stopped');
    const active = createActiveRuns(depsWith());
    const asked = active.rollback(rootContext(), {
      target: id,
      limit: all,
      steps: [],
      without: [],
      typedName: 'edge',
    });
    await expect(asked).rejects.toMatchObject({ code: 'run-mismatch' });
    expect(database.journal.run(id)).toMatchObject({ status: 'stopped' });
    await active.close();
  });

  it('is refused if the run continued after the steps were shown', async () => {
    const id = await past(prepared, 'stopped');
    const deps = depsWith();
    const offer = readRollback(deps, { target: null, limit: all });
    const { journal } = database;
    journal.claim(id, 'rolling-back', owner);
    const step = stepsToUndo(offer.plan)[0];
    if (step === undefined) throw new Error('no step');
    journal.setStep(id, step.stepId, { status: 'rolled-back', output: null });
    journal.finishRun(id, 'stopped', null);
    await expect(startRollback(rootContext(), deps, offer)).rejects.toMatchObject({ code: 'run-mismatch' });
    expect(journal.run(id)?.status).toBe('stopped');
  });

  it('is refused if the run files are newer than the database', async () => {
    const id = await past(prepared, 'stopped');
    const deps = depsWith();
    mkdirSync(join(database.directory, 'runs', id), { recursive: true });
    writeFileSync(join(database.directory, 'runs', id, 'events.jsonl'), '{"sequence":999}\n');
    const offer = readRollback(deps, { target: null, limit: all });
    await expect(startRollback(rootContext(), deps, offer)).rejects.toMatchObject({
      code: 'database-corrupt',
    });
    expect(database.journal.run(id)?.status).toBe('stopped');
  });

  it('is refused while another process has locked the cluster', async () => {
    const id = await past(prepared, 'stopped');
    const deps = depsWith();
    const offer = readRollback(deps, { target: null, limit: all });
    database.journal.claim(id, 'running', { ...owner, pid: 1 });
    await expect(startRollback(rootContext(), deps, offer)).rejects.toMatchObject({ code: 'run-locked' });
  });
});

describe('evidence', () => {
  /** s1 has a journal and a configuration; a1 is unreachable. */
  function hosts(): AppDeps['hosts'] {
    const runner: Pick<ReadRunner, 'read'> = {
      read: async (_ctx, { argv }) => {
        if (argv[0] === 'journalctl') return { exitCode: 0, stdout: 'started with K10known\n', stderr: '' };
        if (argv.at(-1)?.endsWith('config.yaml') === true)
          return { exitCode: 0, stdout: 'token: K10other\nnode-name: s1\n', stderr: '' };
        return { exitCode: 1, stdout: '', stderr: 'no such file' };
      },
    };
    const reader = (_ctx: unknown, { name }: { readonly name: string }) =>
      name === 's1' ? Promise.resolve(runner) : unreachable();
    return { reader } as unknown as AppDeps['hosts'];
  }

  it('saves journals, redacted configurations and events, readable only by the user', async () => {
    const runId = await past(prepared);
    const deps = depsWith({ hosts: hosts() });
    const desiredState = await desired();
    const directory = evidenceDirectory(deps, runId, '2026-03-01T08:00:00.000Z');
    await collectEvidence(rootContext(), deps, {
      runId,
      desired: desiredState,
      nodes: desiredState.nodes,
      directory,
    });
    expect(directory).toBe(join(database.directory, 'runs', runId, 'evidence', '2026-03-01T08-00-00.000Z'));
    expect(new Set(readdirSync(directory, { recursive: true, encoding: 'utf8' }))).toEqual(
      new Set([
        'a1',
        'a1/not-kept.txt',
        'events.jsonl',
        's1',
        's1/config.yaml',
        's1/registries.yaml',
        's1/rke2-server.journal.txt',
      ]),
    );
    const text = (name: string) => readFileSync(join(directory, name), 'utf8');
    expect(text('s1/config.yaml')).toBe('token: (hidden)\nnode-name: s1\n');
    expect(text('s1/rke2-server.journal.txt')).toBe('started with ***\n');
    expect(text('a1/not-kept.txt')).toContain('does not answer');
    const events = text('events.jsonl').trimEnd().split('\n');
    expect(events.length).toBe(database.journal.lastSequence(runId));
    expect(statSync(join(directory, 's1')).mode & 0o777).toBe(0o700);
    expect(statSync(join(directory, 's1/config.yaml')).mode & 0o777).toBe(0o600);
  });

  it('is never overwritten, and fails if it cannot be written', async () => {
    const runId = await past(prepared);
    const deps = depsWith({ hosts: hosts() });
    const desiredState = await desired();
    const directory = evidenceDirectory(deps, runId, 'now');
    const request = { runId, desired: desiredState, nodes: desiredState.nodes, directory };
    await collectEvidence(rootContext(), deps, request);
    await expect(collectEvidence(rootContext(), deps, request)).rejects.toMatchObject({ code: 'bad-input' });
  });
});

it.each([
  ['does not inherit the force of its run', true, false],
  ['is forced on request', false, true],
])('a rollback %s', async (_, wasForced, force) => {
  const drain = { timeoutSeconds: 30, force: wasForced };
  const target = await past({ 'join-first-agent/a1': 'done' }, 'done', 'install', { drain });
  if (joinFirstAgent.rollback === undefined) throw new Error('no rollback');
  const isUndone = vi
    .spyOn(joinFirstAgent.rollback, 'isUndone')
    .mockResolvedValue({ state: 'met', evidence: '' });
  onTestFinished(() => isUndone.mockRestore());
  const deps = depsWith();
  await dryRunRollback(rootContext(), deps, readRollback(deps, { target, limit: { kind: 'all' }, force }));
  expect(isUndone.mock.calls[0]?.[2].desired.drain).toEqual({ timeoutSeconds: 30, force });
});

it.each<[string, RollbackLimit, string[]]>([
  ['in all phases', all, ['s1', 'a1']],
  ['only after the phase of --to', { kind: 'to', phaseId: 'install-initial-server' }, ['a1']],
  ['only the failed ones with --only-failed', { kind: 'only-failed' }, ['a1']],
])('a rollback tells its steps which nodes it removes: %s', async (_, limit, names) => {
  const target = await past({ ...prepared, ...installed, 'join-first-agent/a1': 'failed' }, 'stopped');
  if (joinFirstAgent.rollback === undefined) throw new Error('no rollback');
  const isUndone = vi
    .spyOn(joinFirstAgent.rollback, 'isUndone')
    .mockResolvedValue({ state: 'met', evidence: '' });
  onTestFinished(() => isUndone.mockRestore());
  const deps = depsWith();
  await dryRunRollback(rootContext(), deps, readRollback(deps, { target, limit }));
  const { nodes = [], removedByRollback } = isUndone.mock.calls[0]?.[2].desired ?? {};
  expect(nodes.filter(({ id }) => removedByRollback?.has(id)).map(({ hostname }) => hostname)).toEqual(names);
});
