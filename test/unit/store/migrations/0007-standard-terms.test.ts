import { join } from 'node:path';
import Database from 'better-sqlite3';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { planRollback } from '../../../../src/main/orchestrator/engine/plan-rollback.ts';
import { install } from '../../../../src/main/orchestrator/operations/converge/index.ts';
import type { Journal } from '../../../../src/main/ports/journal.ts';
import { createStores } from '../../../../src/main/store/create-stores.ts';
import type { MusterDatabase, StoreNotice } from '../../../../src/main/store/database.ts';
import { createJournal } from '../../../../src/main/store/journal/create-journal.ts';
import { migrate } from '../../../../src/main/store/migrate.ts';
import { migrations } from '../../../../src/main/store/migrations/index.ts';
import { openDatabase } from '../../../../src/main/store/open-database.ts';
import { verifyDatabase } from '../../../../src/main/store/verify.ts';
import { runIdSchema, stepIdSchema } from '../../../../src/shared/model/ids.ts';
import { rollbackItems } from '../../../../src/shared/model/rollback.ts';
import { steppingClock, testDirectory } from '../../../support/database.ts';

// The data below has the form of schema 6. Do not update it when the model changes.

const AT = '2026-02-01T08:00:00.000Z';
const runId = runIdSchema.parse('run-m');
const owner = { pid: 41, startedAt: AT, host: 'laptop' };

const RESUME = 'Go on with: muster resume run-m';
const interruption = { code: 'cancelled', message: 'The process ended.', cure: RESUME, retryable: true };
const lockLost = { code: 'lease-lost', message: 'The lock is lost.', retryable: false };
const locked = { code: 'cluster-leased', message: 'Cluster edge is locked.', cure: 'Wait.', retryable: true };
/** Contains old keys and values, and characters that JSON escapes. */
const HOST_TEXT = 'hold-cluster: {"cure":"x","seen":1,"status":"held","phaseId":"hold-cluster"}\n\\ é \u001b';
const stuck = { code: 'ansible-failed', message: HOST_TEXT, cure: HOST_TEXT, retryable: false };

const finding = {
  rule: 'F110',
  severity: 'warn',
  subject: { kind: 'node', name: 's1' },
  seen: 'swap is on',
  why: 'The kubelet does not start.',
  cure: ['Run swapoff -a.', 'Then run muster up.'],
};
const { seen, cure, ...unchangedKeys } = finding;
const migratedFinding = { ...unchangedKeys, fact: seen, fix: cure };

interface OldStep {
  readonly host: string | null;
  readonly status: string;
  readonly before?: object;
  readonly error?: object;
}

const phases: readonly { id: string; reversal: string; status: string; steps: readonly OldStep[] }[] = [
  { id: 'hold-cluster', reversal: 'nothing', status: 'done', steps: [{ host: null, status: 'done' }] },
  {
    id: 'stage-bundle',
    reversal: 'way-back',
    status: 'done',
    steps: [
      { host: 's1', status: 'held' },
      { host: 'a1', status: 'done', before: { staged: false } },
    ],
  },
  {
    id: 'install-initial-server',
    reversal: 'way-back',
    status: 'failed',
    steps: [{ host: 's1', status: 'interrupted', before: { installed: false }, error: interruption }],
  },
  {
    id: 'join-first-agent',
    reversal: 'way-back',
    status: 'undoing',
    steps: [{ host: 'a1', status: 'undoing', before: { installed: false } }],
  },
  {
    id: 'join-agents',
    reversal: 'way-back',
    status: 'undone',
    steps: [
      { host: 'a2', status: 'undone', before: { installed: false } },
      { host: 'a3', status: 'undo-failed', before: { installed: false }, error: stuck },
    ],
  },
  { id: 'report', reversal: 'no-way-back', status: 'pending', steps: [{ host: null, status: 'pending' }] },
];

const stepIdOf = (phaseId: string, host: string | null) => (host === null ? phaseId : `${phaseId}/${host}`);

const plan = {
  version: 3,
  operation: 'install',
  clusterId: 'c',
  clusterName: 'edge',
  madeAt: AT,
  madeWith: '0.1.0',
  wanted: { 'cluster.version': 'v1.33.1+k3s1' },
  stageBefore: 'none',
  pauseBetween: false,
  mayCreateCluster: false,
  phases: phases.map(({ id, reversal, steps }) => ({
    id,
    title: id,
    purpose: '',
    deadlineMs: 60_000,
    undo: '',
    reversal,
    skip: null,
    pauseBefore: false,
    batches: [steps.map(({ host }) => ({ id: stepIdOf(id, host), nodeId: host, title: id }))],
  })),
  findings: [finding],
};

const steps = phases.flatMap(({ id: phaseId, steps: ofPhase }) =>
  ofPhase.map((step) => ({ ...step, phaseId, stepId: stepIdOf(phaseId, step.host) })),
);

const events = [
  { type: 'run', status: 'running', error: null },
  { type: 'finding', finding },
  { type: 'log', level: 'info', phaseId: 'hold-cluster', nodeId: null, text: HOST_TEXT },
  { type: 'log', level: 'info', phaseId: null, nodeId: 's1', text: '{"cure":"rest"}' },
  ...phases.map(({ id, status }) => ({ type: 'phase', phaseId: id, status })),
  ...steps.map(({ stepId, phaseId, host, status, error = null }) => ({
    type: 'step',
    stepId,
    phaseId,
    nodeId: host,
    status,
    attempt: 1,
    waitingFor: null,
    lastReason: null,
    error,
  })),
  { type: 'run', status: 'interrupted', error: interruption },
];

function writeSchema6(path: string): void {
  const sqlite = new Database(path);
  sqlite.pragma('application_id = 0x4d555354');
  migrate(sqlite, { path, migrations: migrations.slice(0, 6), now: new Date(0), onBackup: null });
  const insert = (table: string, row: Record<string, unknown>) => {
    const columns = Object.keys(row);
    const values = Object.values(row).map((value = null) =>
      typeof value === 'object' && value !== null ? JSON.stringify(value) : value,
    );
    sqlite
      .prepare(`INSERT INTO ${table} (${columns.join()}) VALUES (${columns.map(() => '?').join()})`)
      .run(values);
  };
  sqlite.exec(`
    INSERT INTO sites (id, name) VALUES ('s', 'north');
    INSERT INTO clusters (id, site_id, position, name, distribution, version, origin, cni, data_dir, cluster_cidr, service_cidr,
      cluster_dns, cluster_domain, tls_sans, registry, image_overrides, variables, agent_batch_size)
    VALUES ('c', 's', 0, 'edge', 'k3s', 'v1.33.1+k3s1', 'created', 'flannel', '/var/lib/rancher/k3s', '10.42.0.0/16', '10.43.0.0/16',
      '10.43.0.10', 'cluster.local', '[]', '{"systemDefault":null,"mirrors":{},"configs":{}}', '{}', '{}', 10);
    INSERT INTO nodes (id, site_id, cluster_id, position, hostname, internal_ip, role) VALUES ('a3', 's', 'c', 0, 'a3', '10.0.0.3', 'agent');
    INSERT INTO cleanups VALUES ('a3', 'a3', 'edge', 'run-m', 'K3s (agent)', 'rollback', '${AT}')`);
  // Neither the ids nor the times give the order of these runs.
  const run = { cluster_id: 'c', operation: 'install', owner, started_at: AT, finished_at: AT };
  insert('runs', { ...run, id: 'run-z', status: 'stopped', plan: { ...plan, phases: [] }, error: locked });
  insert('runs', { ...run, id: 'run-a', status: 'stopped', plan: { ...plan, phases: [] }, error: lockLost });
  insert('runs', { ...run, id: runId, status: 'interrupted', plan, error: interruption });
  for (const [position, { id, status }] of phases.entries())
    insert('run_phases', { run_id: runId, phase_id: id, position, status });
  for (const [position, { stepId, phaseId, host, status, error, before }] of steps.entries()) {
    const keys = { run_id: runId, step_id: stepId, phase_id: phaseId, node_id: host };
    insert('run_steps', {
      ...keys,
      position,
      title: phaseId,
      status,
      attempt: 1,
      error,
      state_before: before,
    });
  }
  for (const [index, body] of events.entries())
    insert('run_events', { run_id: runId, sequence: index + 1, at: AT, body });
  insert('findings', { run_id: runId, position: 0, ...finding });
  sqlite.close();
}

let db: MusterDatabase;
let journal: Journal;
let notices: StoreNotice[];
let directory: ReturnType<typeof testDirectory>;

beforeEach(() => {
  directory = testDirectory();
  notices = [];
  writeSchema6(join(directory.path, 'muster.db'));
  db = openDatabase({ directory: directory.path, notify: (notice) => void notices.push(notice) });
  journal = createJournal(db, steppingClock());
});
afterEach(() => {
  const parked = notices.filter(({ kind }) => kind === 'parked');
  db.close();
  directory.dispose();
  expect(parked).toEqual([]);
});

function migratedRun() {
  const run = journal.run(runId);
  if (run === null) throw new Error('The run is missing.');
  return run;
}

const bodies = () => journal.events(runId, 0, 100).map(({ body }) => body);

test('leaves every row readable', () => {
  expect(verifyDatabase(db)).toEqual([]);
});

test('keeps the order of the runs, and renames the codes of their errors', () => {
  expect(journal.runsOf(null).map(({ id, error }) => [id, error?.code, error?.fix])).toEqual([
    ['run-m', 'cancelled', [RESUME]],
    ['run-a', 'lock-lost', undefined],
    ['run-z', 'cluster-locked', ['Wait.']],
  ]);
});

test('renames the keys and values of a plan', () => {
  const migrated = migratedRun().plan;
  expect(migrated.desired).toEqual(plan.wanted);
  expect(migrated.findings).toEqual([migratedFinding]);
  expect(migrated.phases[0]).toMatchObject({ id: 'lock-cluster', batches: [[{ id: 'lock-cluster' }]] });
  expect(migrated.phases.map(({ reversal }) => reversal).join(' ')).toBe(
    'nothing reversible reversible reversible reversible irreversible',
  );
});

test('renames the statuses of phases and steps, in their rows and in their events', () => {
  const phaseStatuses = [
    'lock-cluster done',
    'stage-bundle done',
    'install-initial-server failed',
    'join-first-agent rolling-back',
    'join-agents rolled-back',
    'report pending',
  ];
  const stepStatuses = [
    'lock-cluster done',
    'stage-bundle/s1 unchanged',
    'stage-bundle/a1 done',
    'install-initial-server/s1 interrupted',
    'join-first-agent/a1 rolling-back',
    'join-agents/a2 rolled-back',
    'join-agents/a3 rollback-failed',
    'report pending',
  ];
  expect(journal.phases(runId).map(({ phaseId, status }) => `${phaseId} ${status}`)).toEqual(phaseStatuses);
  expect(journal.steps(runId).map(({ stepId, status }) => `${stepId} ${status}`)).toEqual(stepStatuses);
  const ofEvents = bodies().flatMap((body) => {
    if (body.type === 'phase') return [`${body.phaseId} ${body.status}`];
    return body.type === 'step' ? [`${body.stepId} ${body.status}`] : [];
  });
  expect(ofEvents).toEqual([...phaseStatuses, ...stepStatuses]);
});

test('turns the fix of each error into one step with the same text', () => {
  const errors = [
    { code: 'cancelled', message: interruption.message, fix: [RESUME], retryable: true },
    { code: 'ansible-failed', message: HOST_TEXT, fix: [HOST_TEXT], retryable: false },
  ];
  expect(journal.steps(runId).flatMap(({ error }) => error ?? [])).toEqual(errors);
  expect(bodies().flatMap((body) => ('error' in body ? (body.error ?? []) : []))).toEqual([
    ...errors,
    errors[0],
  ]);
});

test('keeps the text of log lines that contain old keys', () => {
  expect(bodies().filter(({ type }) => type === 'log')).toMatchObject([
    { phaseId: 'lock-cluster', text: HOST_TEXT },
    { phaseId: null, text: '{"cure":"rest"}' },
  ]);
});

test('keeps findings and cleanups', () => {
  const stores = createStores(db, {});
  expect(stores.findings.ofRun(runId)).toEqual([migratedFinding]);
  expect(bodies()).toContainEqual({ type: 'finding', finding: migratedFinding });
  expect(stores.cleanups.list()).toMatchObject([{ hostname: 'a3', runId, operation: 'rollback' }]);
});

test('lets an interrupted run be resumed', () => {
  const stepId = stepIdSchema.parse('install-initial-server/s1');
  journal.claim(runId, 'running', { ...owner, pid: 42 });
  journal.setStep(runId, stepId, { status: 'running' });
  expect(migratedRun()).toMatchObject({ status: 'running', error: null });
  expect(journal.steps(runId).find((step) => step.stepId === stepId)).toMatchObject({
    status: 'running',
    attempt: 2,
    before: { installed: false },
  });
  expect(journal.lastSequence(runId)).toBe(events.length + 2);
});

test('lets an interrupted run be rolled back', () => {
  const past = { run: migratedRun(), steps: journal.steps(runId) };
  const rollback = planRollback({ past, operation: install, limit: { kind: 'all' }, initialServer: null });
  expect(rollbackItems(rollback).map(({ stepId, action }) => `${stepId} ${action}`)).toEqual([
    'join-agents/a3 undo',
    'join-agents/a2 nothing',
    'join-first-agent/a1 undo',
    'install-initial-server/s1 undo',
    'stage-bundle/a1 undo',
    'stage-bundle/s1 nothing',
  ]);
  journal.claim(runId, 'rolling-back', owner);
  expect(migratedRun().status).toBe('rolling-back');
});

test('accepts operations that schema 6 did not list', () => {
  expect(() =>
    db.sqlite.exec(`UPDATE runs SET operation = 'upgrade'; UPDATE cleanups SET operation = 'upgrade'`),
  ).not.toThrow();
});

test('still refuses changes to events, and two active runs on one cluster', () => {
  expect(() => db.sqlite.exec(`UPDATE run_events SET at = ''`)).toThrow(/append-only/);
  expect(() => db.sqlite.exec(`UPDATE runs SET status = 'running'`)).toThrow(/UNIQUE/);
});
