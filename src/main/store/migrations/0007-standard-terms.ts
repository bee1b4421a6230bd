import type { Migration } from '../migrate.ts';

/**
 * Applies replacements to a column of JSON text. Each old text includes unescaped quotes, which cannot occur inside a JSON string, so messages
 * and log lines stay as they are.
 */
function replaceIn(column: string, replacements: readonly (readonly [string, string])[]): string {
  return replacements.reduce((sql, [from, to]) => `replace(${sql}, '${from}', '${to}')`, column);
}

const errorTerms = [
  ['"cure":', '"fix":'],
  ['"code":"cluster-leased"', '"code":"cluster-locked"'],
  ['"code":"lease-lost"', '"code":"lock-lost"'],
] as const;

/** The fix of an error was one sentence; now it is a list of steps. Findings already had a list. */
function fixAsList(table: string, column: string, path: string): string {
  return `UPDATE ${table} SET ${column} = json_set(${column}, '${path}', json_array(${column} -> '${path}'))
  WHERE json_type(${column}, '${path}') = 'text'`;
}

const planTerms = [
  ['"cure":', '"fix":'],
  ['"seen":', '"fact":'],
  ['"wanted":', '"desired":'],
  ['"reversal":"way-back"', '"reversal":"reversible"'],
  ['"reversal":"no-way-back"', '"reversal":"irreversible"'],
  ['"id":"hold-cluster', '"id":"lock-cluster'],
] as const;

const eventTerms = [
  ...errorTerms,
  ['"seen":', '"fact":'],
  ['"status":"held"', '"status":"unchanged"'],
  ['"status":"undoing"', '"status":"rolling-back"'],
  ['"status":"undone"', '"status":"rolled-back"'],
  ['"status":"undo-failed"', '"status":"rollback-failed"'],
  ['Id":"hold-cluster', 'Id":"lock-cluster'],
] as const;

const status = `CASE status WHEN 'held' THEN 'unchanged' WHEN 'undoing' THEN 'rolling-back' WHEN 'undone' THEN 'rolled-back'
  WHEN 'undo-failed' THEN 'rollback-failed' ELSE status END`;
const phaseId = `iif(phase_id = 'hold-cluster', 'lock-cluster', phase_id)`;
const stepId = `iif(phase_id = 'hold-cluster', 'lock' || substr(step_id, 5), step_id)`;

/** SQLite cannot change a CHECK, so the table is copied and replaced (sqlite.org/lang_altertable.html). */
function rebuild(table: string, definition: string, values: string): readonly string[] {
  return [
    `CREATE TABLE new_${table} ${definition}`,
    `INSERT INTO new_${table} SELECT ${values}`,
    `DROP TABLE ${table}`,
    `ALTER TABLE new_${table} RENAME TO ${table}`,
  ];
}

/**
 * Renames saved statuses and keys to the standard terms, and turns the fix of each error into a list.
 * The database no longer lists the operations, so adding one needs no migration.
 */
export const standardTerms: Migration = {
  number: 7,
  name: 'standard terms',
  statements: [
    ...rebuild(
      'runs',
      `(
  id TEXT PRIMARY KEY NOT NULL,
  cluster_id TEXT NOT NULL REFERENCES clusters (id),
  operation TEXT NOT NULL,
  status TEXT NOT NULL CHECK (status IN ('running', 'interrupted', 'paused', 'cancelled', 'stopped', 'done', 'unchanged',
    'rolling-back', 'needs-attention', 'rolled-back')),
  plan TEXT NOT NULL CHECK (json_valid(plan)),
  owner TEXT NOT NULL CHECK (json_valid(owner)),
  started_at TEXT NOT NULL,
  finished_at TEXT,
  error TEXT CHECK (json_valid(error))
) STRICT`,
      // The rowid is the order of the runs.
      `id, cluster_id, operation, status, ${replaceIn('plan', planTerms)}, owner, started_at, finished_at,
  ${replaceIn('error', errorTerms)} FROM runs ORDER BY rowid`,
    ),
    fixAsList('runs', 'error', '$.fix'),
    `CREATE UNIQUE INDEX runs_one_busy ON runs (cluster_id) WHERE status IN ('running', 'rolling-back')`,
    `CREATE INDEX runs_cluster ON runs (cluster_id, started_at)`,
    ...rebuild(
      'run_phases',
      `(
  run_id TEXT NOT NULL REFERENCES runs (id) ON DELETE CASCADE,
  phase_id TEXT NOT NULL,
  position INTEGER NOT NULL,
  status TEXT NOT NULL CHECK (status IN ('pending', 'running', 'done', 'failed', 'skipped', 'rolling-back', 'rolled-back')),
  started_at TEXT,
  finished_at TEXT,
  PRIMARY KEY (run_id, phase_id)
) STRICT, WITHOUT ROWID`,
      `run_id, ${phaseId}, position, ${status}, started_at, finished_at FROM run_phases`,
    ),
    ...rebuild(
      'run_steps',
      `(
  run_id TEXT NOT NULL,
  step_id TEXT NOT NULL,
  phase_id TEXT NOT NULL,
  position INTEGER NOT NULL,
  node_id TEXT,
  title TEXT NOT NULL,
  status TEXT NOT NULL CHECK (status IN ('pending', 'running', 'waiting', 'unchanged', 'done', 'failed', 'interrupted', 'skipped',
    'rolling-back', 'rolled-back', 'rollback-failed')),
  attempt INTEGER NOT NULL DEFAULT 0 CHECK (attempt >= 0),
  started_at TEXT,
  finished_at TEXT,
  undo_started_at TEXT,
  undo_finished_at TEXT,
  waiting_for TEXT,
  last_reason TEXT,
  output TEXT,
  error TEXT CHECK (json_valid(error)),
  state_before TEXT CHECK (json_valid(state_before)),
  PRIMARY KEY (run_id, step_id),
  FOREIGN KEY (run_id, phase_id) REFERENCES run_phases (run_id, phase_id) ON DELETE CASCADE
) STRICT, WITHOUT ROWID`,
      `run_id, ${stepId}, ${phaseId}, position, node_id, title, ${status}, attempt, started_at, finished_at, undo_started_at,
  undo_finished_at, waiting_for, last_reason, output, ${replaceIn('error', errorTerms)}, state_before FROM run_steps`,
    ),
    fixAsList('run_steps', 'error', '$.fix'),
    `CREATE INDEX run_steps_position ON run_steps (run_id, position)`,
    'DROP TRIGGER run_events_append_only',
    `UPDATE run_events SET body = ${replaceIn('body', eventTerms)} WHERE json_extract(body, '$.type') <> 'log' OR body LIKE '%hold-cluster%'`,
    fixAsList('run_events', 'body', '$.error.fix'),
    `CREATE TRIGGER run_events_append_only BEFORE UPDATE ON run_events BEGIN
  SELECT RAISE(ABORT, 'run_events is append-only');
END`,
    'ALTER TABLE findings RENAME COLUMN seen TO fact',
    'ALTER TABLE findings RENAME COLUMN cure TO fix',
    ...rebuild(
      'cleanups',
      `(
  node_id TEXT PRIMARY KEY NOT NULL REFERENCES nodes (id) ON DELETE CASCADE,
  hostname TEXT NOT NULL,
  cluster_name TEXT NOT NULL,
  run_id TEXT NOT NULL,
  remains TEXT NOT NULL,
  operation TEXT NOT NULL,
  since TEXT NOT NULL
) STRICT, WITHOUT ROWID`,
      '* FROM cleanups',
    ),
  ],
};
