import { blob, integer, primaryKey, sqliteTable, text } from 'drizzle-orm/sqlite-core';

/*
 * The tables for drizzle. Checks, indexes and foreign keys are only in the migrations; a test compares the two. JSON columns are
 * plain text here, and are parsed in `rows`.
 */

export const sites = sqliteTable('sites', {
  id: text('id').primaryKey(),
  name: text('name').notNull(),
  notes: text('notes').notNull(),
  revision: integer('revision').notNull(),
  loginKey: integer('login_key', { mode: 'boolean' }),
});

export const credentials = sqliteTable('credentials', {
  id: text('id').primaryKey(),
  siteId: text('site_id').notNull(),
  position: integer('position').notNull(),
  name: text('name').notNull(),
  user: text('user').notNull(),
  auth: text('auth').notNull(),
  sudoPassword: text('sudo_password'),
});

export const clusters = sqliteTable('clusters', {
  id: text('id').primaryKey(),
  siteId: text('site_id').notNull(),
  position: integer('position').notNull(),
  name: text('name').notNull(),
  distribution: text('distribution').notNull(),
  version: text('version').notNull(),
  origin: text('origin').notNull(),
  isManaged: text('is_managed'),
  apiAddress: text('api_address'),
  cni: text('cni').notNull(),
  dataDir: text('data_dir').notNull(),
  clusterCidr: text('cluster_cidr').notNull(),
  serviceCidr: text('service_cidr').notNull(),
  clusterDns: text('cluster_dns').notNull(),
  clusterDomain: text('cluster_domain').notNull(),
  tlsSans: text('tls_sans').notNull(),
  registry: text('registry').notNull(),
  imageOverrides: text('image_overrides').notNull(),
  variables: text('variables').notNull(),
  credentialId: text('credential_id'),
  bundlePath: text('bundle_path'),
  bundleChecksums: text('bundle_checksums').notNull(),
  agentBatchSize: integer('agent_batch_size').notNull(),
  installStage: text('install_stage').notNull(),
  files: text('files'),
  proxy: text('proxy'),
  secrets: text('secrets'),
  packages: text('packages'),
  keepSwap: text('keep_swap'),
  timeouts: text('timeouts'),
  onboarding: text('onboarding'),
});

export const nodes = sqliteTable('nodes', {
  id: text('id').primaryKey(),
  siteId: text('site_id').notNull(),
  clusterId: text('cluster_id'),
  position: integer('position').notNull(),
  hostname: text('hostname').notNull(),
  internalIp: text('internal_ip').notNull(),
  externalIp: text('external_ip'),
  useExternalIp: integer('use_external_ip', { mode: 'boolean' }).notNull(),
  sshPort: integer('ssh_port').notNull(),
  jumpHostId: text('jump_host_id'),
  credentialId: text('credential_id'),
  role: text('role'),
  reassignment: text('reassignment'),
  isInitial: integer('is_initial', { mode: 'boolean' }).notNull(),
  status: text('status').notNull(),
  labels: text('labels').notNull(),
  taints: text('taints').notNull(),
  variables: text('variables').notNull(),
  facts: text('facts'),
  installationStartedAt: text('installation_started_at'),
  installationFinishedAt: text('installation_finished_at'),
  installationError: text('installation_error'),
});

export const hostKeys = sqliteTable(
  'host_keys',
  {
    endpoint: text('endpoint').notNull(),
    algorithm: text('algorithm').notNull(),
    key: text('key').notNull(),
    fingerprint: text('fingerprint').notNull(),
    firstSeenAt: text('first_seen_at').notNull(),
    confirmedAt: text('confirmed_at').notNull(),
    siteId: text('site_id'),
    position: integer('position').notNull(),
  },
  (table) => [primaryKey({ columns: [table.endpoint, table.algorithm] })],
);

export const cleanups = sqliteTable('cleanups', {
  nodeId: text('node_id').primaryKey(),
  hostname: text('hostname').notNull(),
  clusterName: text('cluster_name').notNull(),
  runId: text('run_id').notNull(),
  remains: text('remains').notNull(),
  operation: text('operation').notNull(),
  since: text('since').notNull(),
});

export const runs = sqliteTable('runs', {
  id: text('id').primaryKey(),
  clusterId: text('cluster_id').notNull(),
  operation: text('operation').notNull(),
  status: text('status').notNull(),
  plan: text('plan').notNull(),
  owner: text('owner').notNull(),
  startedAt: text('started_at').notNull(),
  finishedAt: text('finished_at'),
  error: text('error'),
});

export const runPhases = sqliteTable(
  'run_phases',
  {
    runId: text('run_id').notNull(),
    phaseId: text('phase_id').notNull(),
    position: integer('position').notNull(),
    status: text('status').notNull(),
    startedAt: text('started_at'),
    finishedAt: text('finished_at'),
  },
  (table) => [primaryKey({ columns: [table.runId, table.phaseId] })],
);

export const runSteps = sqliteTable(
  'run_steps',
  {
    runId: text('run_id').notNull(),
    stepId: text('step_id').notNull(),
    phaseId: text('phase_id').notNull(),
    position: integer('position').notNull(),
    nodeId: text('node_id'),
    title: text('title').notNull(),
    status: text('status').notNull(),
    attempt: integer('attempt').notNull(),
    before: text('state_before'),
    startedAt: text('started_at'),
    finishedAt: text('finished_at'),
    undoStartedAt: text('undo_started_at'),
    undoFinishedAt: text('undo_finished_at'),
    waitingFor: text('waiting_for'),
    lastReason: text('last_reason'),
    output: text('output'),
    error: text('error'),
  },
  (table) => [primaryKey({ columns: [table.runId, table.stepId] })],
);

/** Only used by `muster db verify`. The journal uses prepared statements. */
export const runEvents = sqliteTable(
  'run_events',
  {
    runId: text('run_id').notNull(),
    sequence: integer('sequence').notNull(),
    at: text('at').notNull(),
    body: text('body').notNull(),
  },
  (table) => [primaryKey({ columns: [table.runId, table.sequence] })],
);

export const findings = sqliteTable(
  'findings',
  {
    runId: text('run_id').notNull(),
    position: integer('position').notNull(),
    rule: text('rule').notNull(),
    severity: text('severity').notNull(),
    subject: text('subject').notNull(),
    fact: text('fact').notNull(),
    why: text('why').notNull(),
    fix: text('fix').notNull(),
    matrix: text('matrix'),
  },
  (table) => [primaryKey({ columns: [table.runId, table.position] })],
);

export const bundles = sqliteTable('bundles', {
  id: text('id').primaryKey(),
  path: text('path').notNull(),
  distribution: text('distribution').notNull(),
  version: text('version').notNull(),
  architectures: text('architectures').notNull(),
  verifiedAt: text('verified_at').notNull(),
});

export const bundleFiles = sqliteTable(
  'bundle_files',
  {
    bundleId: text('bundle_id').notNull(),
    position: integer('position').notNull(),
    name: text('name').notNull(),
    sizeBytes: integer('size_bytes').notNull(),
    sha256: text('sha256').notNull(),
    role: text('role').notNull(),
    architecture: text('architecture'),
  },
  (table) => [primaryKey({ columns: [table.bundleId, table.name] })],
);

export const audit = sqliteTable('audit', {
  id: integer('id').primaryKey(),
  at: text('at').notNull(),
  who: text('who').notNull(),
  what: text('what').notNull(),
  subject: text('subject').notNull(),
  names: text('names').notNull(),
  result: text('result').notNull(),
  detail: text('detail').notNull(),
});

export const settings = sqliteTable('settings', {
  key: text('key').primaryKey(),
  value: text('value').notNull(),
});

export const sealedSecrets = sqliteTable(
  'sealed_secrets',
  {
    kind: text('kind').notNull(),
    id: text('id').notNull(),
    sealed: blob('sealed', { mode: 'buffer' }).notNull(),
  },
  (table) => [primaryKey({ columns: [table.kind, table.id] })],
);

export const vaultKeys = sqliteTable('vault_keys', {
  keeper: text('keeper').primaryKey(),
  wrapped: text('wrapped').notNull(),
});

export const parkedRows = sqliteTable(
  'parked_rows',
  {
    tableName: text('table_name').notNull(),
    rowKey: text('row_key').notNull(),
    reason: text('reason').notNull(),
    content: text('content').notNull(),
  },
  (table) => [primaryKey({ columns: [table.tableName, table.rowKey] })],
);
