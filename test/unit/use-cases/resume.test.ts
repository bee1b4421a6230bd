import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import { createClusterLocks } from '../../../src/main/remote/lock/cluster-locks.ts';
import { createReportRenderer } from '../../../src/main/reports/report-renderer.ts';
import { siteFileCodec } from '../../../src/main/site-file/site-file-codec.ts';
import type { AppDeps } from '../../../src/main/use-cases/deps.ts';
import { createActiveRuns } from '../../../src/main/use-cases/runs/active-runs.ts';
import {
  inspectResume,
  readResume,
  resumePreview,
  resumeRun,
} from '../../../src/main/use-cases/runs/resume.ts';
import { startRun } from '../../../src/main/use-cases/runs/runs.ts';
import { resumePreviewSchema } from '../../../src/shared/contract/runs.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import type { RunId } from '../../../src/shared/model/ids.ts';
import { importAccepted } from '../../support/accepted-site.ts';
import { type TestDatabase, testDatabase } from '../../support/database.ts';
import { runCliInProcess } from '../../support/in-process-cli.ts';

let database: TestDatabase;
beforeEach(() => {
  database = testDatabase();
});
afterEach(() => database.dispose());

const owner = { pid: process.pid, startedAt: '2026-03-01T08:00:00.000Z', host: 'test' };

/** Real dependencies, except that all hosts are unreachable. */
function depsWith(given: Partial<AppDeps> = {}): AppDeps {
  const playbooks: Pick<AppDeps['playbooks'], 'check'> = { check: async () => undefined };
  const known = {
    stores: database.stores,
    journal: database.journal,
    clock: database.clock,
    reports: createReportRenderer(),
    runsDirectory: `${database.directory}/runs`,
    siteFile: siteFileCodec,
    owner,
    playbooks,
    locks: createClusterLocks({ hosts: { writer: () => Promise.reject(new Error('reached for a host')) } }),
    logSink: () => undefined,
    crash: () => undefined,
    vault: { redact: (text: string) => text },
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

const siteText = (agents: readonly string[], name = 'edge') => `muster: 1
site:
  name: yard
credentials:
  engineer:
    user: field
    password:
      env: NEVER_ASKED_FOR
hosts:
  s1:
    address: 192.0.2.11
${agents.map((agent, index) => `  ${agent}:\n    address: 192.0.2.2${index}\n`).join('')}clusters:
  ${name}:
    distribution: k3s
    version: v1.30.4+k3s1
    credential: engineer
    servers:
      s1:
        initial: true
    agents: [${agents.join(', ')}]
`;

function readIn(deps: AppDeps, text: string) {
  const directory = database.directory;
  writeFileSync(join(directory, 'site.yaml'), text);
  const { clusters } = importAccepted(deps, { text, fileName: 'site.yaml', directory }).description;
  const [cluster] = clusters;
  if (cluster === undefined) throw new Error('the file has no cluster');
  return cluster;
}

/** A run that failed immediately, because no host is reachable. */
async function stoppedRun(deps: AppDeps, text = siteText(['a1', 'a2'])): Promise<RunId> {
  const cluster = readIn(deps, text);
  database.clock.advance(1000);
  const { runId, finished } = await startRun(rootContext(), deps, {
    clusterId: cluster.id,
    operation: 'uninstall',
  });
  expect((await finished).status).toBe('stopped');
  return runId;
}

const resumeRequest = (target: string | null, ...accept: ('site-file' | 'version' | 'laptop')[]) => ({
  target,
  accept,
  shown: null,
});

describe('previewing a resume', () => {
  it('lists the changes for the user to accept', async () => {
    const deps = depsWith();
    const id = await stoppedRun(deps);
    const elsewhere = depsWith({ owner: { ...owner, host: 'other' } });
    const preview = resumePreview(await inspectResume(rootContext(), elsewhere, id));
    expect(preview).toMatchObject({
      point: { phase: 'Connect', number: 1, completedSteps: 0 },
      changes: [{ name: 'laptop' }],
    });
    expect(resumePreviewSchema.parse(preview)).toEqual(preview);
    await expect(readResume(rootContext(), elsewhere, resumeRequest(id))).rejects.toMatchObject({
      code: 'run-mismatch',
    });
  });

  it('is refused when the site was saved after the preview', async () => {
    const deps = depsWith();
    const id = await stoppedRun(deps);
    const shown = resumePreview(await inspectResume(rootContext(), deps, id));
    readIn(deps, siteText(['a1', 'a2']).replace('user: field', 'user: root'));
    await expect(readResume(rootContext(), deps, { ...resumeRequest(id), shown })).rejects.toMatchObject({
      code: 'run-mismatch',
    });
  });

  it('accepts a change only as it was shown', async () => {
    const id = await stoppedRun(depsWith());
    const at = (host: string) => depsWith({ owner: { ...owner, host } });
    const shown = resumePreview(await inspectResume(rootContext(), at('other'), id));
    const accepted = { ...resumeRequest(id, 'laptop'), shown };
    expect((await readResume(rootContext(), at('other'), accepted)).run.id).toBe(id);
    // A different laptop: the change has the same name but different details.
    await expect(readResume(rootContext(), at('third'), accepted)).rejects.toMatchObject({
      code: 'run-mismatch',
      message: expect.stringContaining('Nothing was started'),
    });
    expect((await readResume(rootContext(), at('third'), resumeRequest(id, 'laptop'))).run.id).toBe(id);
  });
});

describe('resuming', () => {
  it.each([null, 'edge', 'its id'])('finds the run by %s and reports where it resumes', async (by) => {
    const deps = depsWith();
    const id = await stoppedRun(deps);
    const offer = await readResume(rootContext(), deps, resumeRequest(by === 'its id' ? id : by));
    expect(offer.run.id).toBe(id);
    expect(offer.point).toMatchObject({ phase: { id: 'connect' }, number: 1, completedSteps: 0 });
    expect(offer.changes).toEqual([]);
    expect(database.journal.run(id)?.status).toBe('stopped');
  });

  it('saves edited timeouts only when the run resumes, and uses them', async () => {
    const deps = depsWith();
    const id = await stoppedRun(deps);
    const shown = resumePreview(await inspectResume(rootContext(), deps, id));
    expect(shown.phases[0]).toMatchObject({ id: 'connect', hasFailed: true, skipWarning: null });
    const offer = await readResume(rootContext(), deps, {
      ...resumeRequest(id),
      shown,
      timeouts: { connect: 45 },
    });
    const saved = () => database.stores.clusters.byId(offer.run.clusterId)?.timeouts;
    expect(saved()).toBeUndefined();
    await (await resumeRun(rootContext(), deps, offer)).finished;
    expect(saved()).toEqual({ connect: 45 });
    expect(database.journal.run(id)?.plan.phases[0]?.deadlineMs).toBe(45 * 60_000);
    expect((await inspectResume(rootContext(), deps, id)).changes).toEqual([]);
  });

  it('is refused if the run files are newer than the database', async () => {
    const deps = depsWith();
    const id = await stoppedRun(deps);
    writeFileSync(join(database.directory, 'runs', id, 'events.jsonl'), '{"sequence":999}\n');
    await expect(readResume(rootContext(), deps, resumeRequest(id))).rejects.toMatchObject({
      code: 'database-corrupt',
    });
  });

  it('leaves the run unchanged if the resume cannot be saved', async () => {
    const id = await stoppedRun(depsWith());
    const before = database.journal.run(id);
    const record = () => {
      throw new MusterError('disk-full', "The laptop's disk is full.");
    };
    const deps = depsWith({
      stores: { ...database.stores, audit: { ...database.stores.audit, append: record } },
    });
    const offer = await readResume(rootContext(), deps, resumeRequest(id));
    await expect(resumeRun(rootContext(), deps, offer)).rejects.toMatchObject({ code: 'disk-full' });
    const { status, error } = before ?? {};
    expect(database.journal.run(id)).toMatchObject({ status, error });
  });

  it('takes over the run and continues in the same journal', async () => {
    const deps = depsWith();
    const id = await stoppedRun(deps);
    const later = depsWith({ owner: { ...owner, pid: 4242 } });
    const started = await resumeRun(
      rootContext(),
      later,
      await readResume(rootContext(), later, resumeRequest(null)),
    );
    expect(started.runId).toBe(id);
    expect(database.journal.run(id)?.owner.pid).toBe(4242);
    await started.finished;
    expect(database.journal.steps(id)[0]).toMatchObject({ stepId: 'connect/s1', attempt: 2 });
    expect(database.journal.runsOf(null)).toHaveLength(1);
  });

  it('continues after the front end disconnects, and can be cancelled', async () => {
    const deps = depsWith();
    const id = await stoppedRun(deps);
    const active = createActiveRuns(deps);
    expect(await active.resume(rootContext(), { ...resumeRequest(id), typedName: 'edge' })).toBe(id);
    active.cancel(id, 'soon');
    await active.close();
    expect(['cancelled', 'stopped']).toContain(database.journal.run(id)?.status);
  });

  it('continues an uninstall only after the name of the cluster was typed again', async () => {
    const deps = depsWith();
    const id = await stoppedRun(deps);
    const { uninstalls } = resumePreview(await inspectResume(rootContext(), deps, id));
    expect(uninstalls).toEqual(['a1', 'a2', 's1']);
    const active = createActiveRuns(deps);
    for (const typedName of ['', 'harbour']) {
      const resuming = active.resume(rootContext(), { ...resumeRequest(id), typedName });
      await expect(resuming).rejects.toMatchObject({ code: 'bad-input' });
    }
    expect(database.journal.run(id)).toMatchObject({ status: 'stopped' });
    await active.close();
  });

  it('asks for the cluster name in the CLI, and says what it deletes', async () => {
    const id = await stoppedRun(depsWith());
    database.db.close();
    const resume = ['resume', 'edge', '--accept', 'laptop'];
    const unconfirmed = await runCliInProcess(database.directory, resume);
    expect(unconfirmed).toMatchObject({ code: 2, err: expect.stringContaining('--yes edge') });
    expect(unconfirmed.out).toContain(`Run ${id}: Uninstall edge, started `);
    expect(unconfirmed.out).toContain('Resuming UNINSTALLS cluster edge and deletes its data.');
    const wrong = await runCliInProcess(database.directory, [...resume, '--yes', 'harbour']);
    expect(wrong).toMatchObject({ code: 130, out: expect.stringContaining('Nothing was changed.') });
  });

  it('reports that there is no run to resume', async () => {
    await expect(readResume(rootContext(), depsWith(), resumeRequest(null))).rejects.toMatchObject({
      code: 'not-found',
      message: 'There is no run to resume.',
    });
    readIn(depsWith(), siteText([]));
    await expect(readResume(rootContext(), depsWith(), resumeRequest('edge'))).rejects.toMatchObject({
      code: 'not-found',
      message: 'Cluster edge has no runs yet.',
    });
  });

  it('refuses a run that has finished or is not the newest', async () => {
    const deps = depsWith();
    const first = await stoppedRun(deps);
    const second = await stoppedRun(deps);
    await expect(readResume(rootContext(), deps, resumeRequest(first))).rejects.toMatchObject({
      code: 'run-mismatch',
      message: expect.stringContaining(`${second} (Uninstall) came after it`),
      fix: [expect.stringContaining('no longer be valid'), { action: 'resume', target: 'edge' }],
    });
    database.journal.claim(second, 'running', owner);
    database.journal.finishRun(second, 'done', null);
    await expect(readResume(rootContext(), deps, resumeRequest('edge'))).rejects.toMatchObject({
      code: 'run-mismatch',
      message: `Run ${second} cannot be resumed: its status is "done".`,
    });
  });

  it('refuses a run if an earlier run was rolled back after it started', async () => {
    const deps = depsWith();
    const first = await stoppedRun(deps);
    const second = await stoppedRun(deps);
    const [step] = database.journal.steps(first);
    if (step === undefined) throw new Error('a run without steps');
    const undone = { ...step, undoStartedAt: '2099-01-01T00:00:00.000Z' };
    const steps = (id: RunId) => (id === first ? [undone] : database.journal.steps(id));
    const journal = new Proxy(database.journal, {
      get: (target, name) => (name === 'steps' ? steps : Reflect.get(target, name)),
    });
    await expect(
      readResume(rootContext(), depsWith({ journal }), resumeRequest(second)),
    ).rejects.toMatchObject({
      code: 'run-mismatch',
      message: `Run ${first} was rolled back after run ${second} started.`,
    });
  });
});

describe('changes since the plan was made', () => {
  it('list each setting of a reimported site file, and are accepted by name', async () => {
    const deps = depsWith();
    const id = await stoppedRun(deps);
    readIn(deps, siteText(['a1', 'a2']).replace('v1.30.4', 'v1.30.5'));
    await expect(readResume(rootContext(), deps, resumeRequest(id))).rejects.toMatchObject({
      code: 'run-mismatch',
      detail: 'cluster.version: was v1.30.4+k3s1, now v1.30.5+k3s1',
      fix: expect.arrayContaining([
        expect.objectContaining({ action: 'resume', target: 'edge', args: ['--accept', 'site-file'] }),
      ]),
    });
    await expect(readResume(rootContext(), deps, resumeRequest(id, 'laptop'))).rejects.toMatchObject({
      code: 'run-mismatch',
    });
    const offer = await readResume(rootContext(), deps, resumeRequest(id, 'site-file'));
    expect(offer.changes.map(({ name }) => name)).toEqual(['site-file']);
    await (await resumeRun(rootContext(), deps, offer)).finished;
    const logs = database.journal
      .events(id, 0, 1000)
      .flatMap(({ body }) => (body.type === 'log' ? [body.text] : []));
    expect(logs).toContain("Run resumed. Accepted changes: site-file: The site's settings have changed.");
  });

  it('include a site file that was edited but not imported', async () => {
    const deps = depsWith();
    await stoppedRun(deps);
    writeFileSync(join(database.directory, 'site.yaml'), `${siteText(['a1', 'a2'])}# a word\n`);
    await expect(readResume(rootContext(), deps, resumeRequest(null))).rejects.toMatchObject({
      code: 'run-mismatch',
      detail: expect.stringMatching(/site\.yaml was edited after the last import/),
    });
  });

  it('include a deleted node, which cannot be accepted', async () => {
    const deps = depsWith();
    await stoppedRun(deps);
    readIn(deps, siteText(['a1']));
    await expect(readResume(rootContext(), deps, resumeRequest(null, 'site-file'))).rejects.toMatchObject({
      code: 'run-mismatch',
      message: 'The plan has unfinished steps for hosts that are no longer in the site file: a2.',
    });
  });

  it('include a different laptop', async () => {
    await stoppedRun(depsWith());
    const deps = depsWith({ owner: { ...owner, host: 'other' } });
    await expect(readResume(rootContext(), deps, resumeRequest(null))).rejects.toMatchObject({
      code: 'run-mismatch',
      message: expect.stringContaining('The run was last active on test, but this laptop is other'),
      fix: expect.arrayContaining([
        expect.objectContaining({ action: 'resume', args: ['--accept', 'laptop'] }),
      ]),
    });
    const offer = await readResume(rootContext(), deps, resumeRequest(null, 'laptop'));
    await (await resumeRun(rootContext(), deps, offer)).finished;
    // After the resume, this laptop owns the run.
    expect((await readResume(rootContext(), deps, resumeRequest(null))).changes).toEqual([]);
  });

  it('do not include a node that this run has uninstalled', async () => {
    const deps = depsWith();
    const id = await stoppedRun(deps);
    const gone = database.journal.steps(id).find(({ stepId }) => stepId === 'uninstall-agents/a1');
    if (gone?.nodeId === undefined || gone.nodeId === null) throw new Error('no such step');
    const readOnlyPhases = ['connect', 'gather-facts'];
    database.journal.claim(id, 'running', owner);
    database.journal.setStep(id, gone.stepId, { status: 'running' });
    database.stores.nodes.setStatus(gone.nodeId, { status: 'removed' });
    database.journal.setStep(id, gone.stepId, { status: 'done', output: 'gone' });
    for (const { stepId } of database.journal
      .steps(id)
      .filter(({ phaseId }) => readOnlyPhases.includes(phaseId))) {
      database.journal.setStep(id, stepId, { status: 'done', output: 'in' });
    }
    database.journal.finishRun(id, 'stopped', null);
    const offer = await readResume(rootContext(), deps, resumeRequest(null));
    expect(offer.reading.desired.nodes.map(({ hostname }) => hostname)).toEqual(['s1', 'a2']);
    await (await resumeRun(rootContext(), deps, offer)).finished;
    const connectSteps = database.journal.steps(id).filter(({ phaseId }) => phaseId === 'connect');
    expect(connectSteps.map(({ stepId, attempt }) => `${stepId} ${attempt}`)).toEqual([
      'connect/s1 2',
      'connect/a1 1',
      'connect/a2 2',
    ]);
  });
});
