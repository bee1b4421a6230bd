import { openDatabase } from '../../src/main/store/open-database.ts';
import type { NodeId, RunId } from '../../src/shared/model/ids.ts';
import { type RunStatus, runStatusSchema } from '../../src/shared/model/run.ts';

export interface StepRow {
  readonly stepId: string;
  readonly phaseId: string;
  readonly nodeId: string | null;
  readonly status: string;
  readonly attempt: number;
  /** Whether the effect existed before the run changed the step; null until then. */
  readonly found: 0 | 1 | null;
}

export interface PhaseRow {
  readonly phaseId: string;
  readonly status: string;
}

/** Reads through a separate connection, so it sees only committed data. */
export interface DatabaseReader {
  steps(runId: RunId): readonly StepRow[];
  phases(runId: RunId): readonly PhaseRow[];
  nodeStatus(nodeId: NodeId): string | undefined;
  runStatus(runId: RunId): RunStatus;
  /** The sequence number of the newest event. */
  now(runId: RunId): number;
  startedAfter(runId: RunId, sequence: number): ReadonlySet<string>;
  close(): void;
}

export function openDatabaseReader(directory: string): DatabaseReader {
  const { sqlite, close } = openDatabase({ directory, readOnly: true });
  const steps = sqlite.prepare<[string], StepRow>(
    `SELECT step_id AS stepId, phase_id AS phaseId, node_id AS nodeId, status, attempt, state_before ->> 'there' AS found FROM run_steps WHERE run_id = ? ORDER BY position`,
  );
  const run = sqlite.prepare<[string], string>('SELECT status FROM runs WHERE id = ?').pluck();
  const phases = sqlite.prepare<[string], PhaseRow>(
    'SELECT phase_id AS phaseId, status FROM run_phases WHERE run_id = ? ORDER BY position',
  );
  const node = sqlite.prepare<[string], string>('SELECT status FROM nodes WHERE id = ?').pluck();
  const last = sqlite
    .prepare<[string], number>('SELECT max(sequence) FROM run_events WHERE run_id = ?')
    .pluck();
  const started = sqlite
    .prepare<[string, number], string>(
      `SELECT body ->> 'stepId' FROM run_events WHERE run_id = ? AND sequence > ?
       AND body ->> 'type' = 'step' AND body ->> 'status' = 'running'`,
    )
    .pluck();
  return {
    steps: (runId) => steps.all(runId),
    phases: (runId) => phases.all(runId),
    nodeStatus: (nodeId) => node.get(nodeId),
    runStatus: (runId) => runStatusSchema.parse(run.get(runId)),
    now: (runId) => last.get(runId) ?? 0,
    startedAfter: (runId, sequence) => new Set(started.all(runId, sequence)),
    close,
  };
}
