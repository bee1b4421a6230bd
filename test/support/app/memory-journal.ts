import type { ReadJournal } from '../../../src/main/api/fleet-snapshot.ts';
import type { RunEvent, RunEventBody } from '../../../src/shared/model/event.ts';
import type { Finding } from '../../../src/shared/model/finding.ts';
import type { RunId } from '../../../src/shared/model/ids.ts';
import { isBusy, type Run, type RunPhase, type SavedStep } from '../../../src/shared/model/run.ts';

/** An in-memory journal whose state follows from its events. */
export interface MemoryJournal extends ReadJournal {
  begin(run: Run): void;
  append(runId: RunId, bodies: readonly RunEventBody[]): void;
  findings(runId: RunId): readonly Finding[];
}

interface StoredRun {
  run: Run;
  phases: RunPhase[];
  steps: SavedStep[];
  readonly events: RunEvent[];
}

/** An empty journal. `nowMs` gives the time of what is appended. */
export function memoryJournal(nowMs: () => number = Date.now): MemoryJournal {
  const runs = new Map<RunId, StoredRun>();
  const listeners = new Set<(events: readonly RunEvent[]) => void>();
  const stored = (runId: RunId): StoredRun | undefined => runs.get(runId);
  return {
    begin: (run) => {
      runs.set(run.id, { run, ...rowsOf(run), events: [] });
    },
    append: (runId, bodies) => {
      const target = stored(runId);
      if (target === undefined) throw new Error(`no run ${runId}`);
      const events = bodies.map((body) => {
        const event: RunEvent = {
          runId,
          sequence: target.events.length + 1,
          at: new Date(nowMs()).toISOString(),
          body,
        };
        target.events.push(event);
        apply(target, event);
        return event;
      });
      for (const listener of listeners) listener(events);
    },
    findings: (runId) =>
      (stored(runId)?.events ?? []).flatMap(({ body }) => (body.type === 'finding' ? [body.finding] : [])),
    run: (runId) => stored(runId)?.run ?? null,
    runsOf: (clusterId) =>
      [...runs.values()]
        .map(({ run }) => run)
        .filter((run) => clusterId === null || run.clusterId === clusterId)
        .toReversed(),
    headers: ({ clusterId = null, limit } = {}) =>
      [...runs.values()]
        .filter(({ run }) => clusterId === null || run.clusterId === clusterId)
        .toReversed()
        .slice(0, limit)
        .map(({ run: { plan, owner, ...run } }) => ({
          ...run,
          owner,
          parsed: { ...run, clusterName: plan.clusterName },
        })),
    currentRun: (clusterId) => {
      const all = [...runs.values()].map(({ run }) => run).filter((run) => run.clusterId === clusterId);
      return all.findLast(isBusy) ?? all.at(-1) ?? null;
    },
    phases: (runId) => stored(runId)?.phases ?? [],
    steps: (runId) => stored(runId)?.steps ?? [],
    events: (runId, after, limit) => (stored(runId)?.events ?? []).slice(after, after + limit),
    lastSequence: (runId) => stored(runId)?.events.length ?? 0,
    onDidAppend: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}

function rowsOf(run: Run): { phases: RunPhase[]; steps: SavedStep[] } {
  const phases = run.plan.phases.map((phase) => ({
    runId: run.id,
    phaseId: phase.id,
    status: 'pending' as const,
    startedAt: null,
    finishedAt: null,
  }));
  const steps = run.plan.phases.flatMap((phase) =>
    phase.batches.flat().map((step) => ({
      runId: run.id,
      stepId: step.id,
      phaseId: phase.id,
      nodeId: step.nodeId,
      title: step.title,
      status: 'pending' as const,
      attempt: 0,
      startedAt: null,
      finishedAt: null,
      before: null,
      undoStartedAt: null,
      undoFinishedAt: null,
      waitingFor: null,
      lastReason: null,
      output: null,
      error: null,
    })),
  );
  return { phases, steps };
}

function apply(stored: StoredRun, { at, body }: RunEvent): void {
  if (body.type === 'run') {
    stored.run = {
      ...stored.run,
      status: body.status,
      error: body.error,
      finishedAt: isBusy(body) ? null : at,
    };
  }
  if (body.type === 'phase') {
    stored.phases = stored.phases.map((phase) => {
      if (phase.phaseId !== body.phaseId) return phase;
      const begins = body.status === 'running';
      return {
        ...phase,
        status: body.status,
        startedAt: begins ? at : phase.startedAt,
        finishedAt: begins ? null : at,
      };
    });
  }
  if (body.type !== 'step') return;
  stored.steps = stored.steps.map((step) => (step.stepId === body.stepId ? moved(step, body, at) : step));
}

/** The previous state of every step on a bare host. */
const bareHost = { staged: false, prepared: false, names: [], installed: false, sealed: false };

function moved(step: SavedStep, body: Extract<RunEventBody, { type: 'step' }>, at: string): SavedStep {
  const { status, attempt, waitingFor, lastReason, error } = body;
  const updated = { ...step, status, attempt, waitingFor, lastReason, error };
  if (status === 'rolling-back') return { ...updated, undoStartedAt: at, undoFinishedAt: null };
  if (status === 'rolled-back' || status === 'rollback-failed') return { ...updated, undoFinishedAt: at };
  const begins = status === 'running';
  const before = begins ? (step.before ?? bareHost) : step.before;
  const ends = !begins && status !== 'waiting' && status !== 'pending';
  return { ...updated, before, startedAt: begins ? at : step.startedAt, finishedAt: ends ? at : null };
}
