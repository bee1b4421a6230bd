import type { RunSnapshot, RunUpdate } from '../../../shared/contract/runs.ts';
import type { RunEvent, RunEventBody } from '../../../shared/model/event.ts';
import type { Finding } from '../../../shared/model/finding.ts';
import type { StepId } from '../../../shared/model/ids.ts';
import { isBusy, type RunStep, type StepStatus } from '../../../shared/model/run.ts';

/** A snapshot of a run, updated by events. */
export interface RunView {
  readonly snapshot: RunSnapshot;
  /** When each waiting step started its current wait, by the main process's clock. */
  readonly waitingSince: ReadonlyMap<StepId, string>;
}

export function runViewOf(snapshot: RunSnapshot): RunView {
  return { snapshot, waitingSince: new Map(snapshot.waits.map(({ stepId, since }) => [stepId, since])) };
}

/**
 * Applies events in order, skipping those that the snapshot already includes.
 * @returns null if events are missing. The caller must then load a new snapshot.
 */
export function applyRunUpdate(view: RunView, { after, events, lastSequence }: RunUpdate): RunView | null {
  if (after > view.snapshot.lastSequence) return null;
  const fresh = events.filter(({ sequence }) => sequence > view.snapshot.lastSequence);
  const next = fresh.reduce(applyOne, view);
  const newest = Math.max(lastSequence, next.snapshot.lastSequence);
  return { ...next, snapshot: { ...next.snapshot, lastSequence: newest } };
}

function applyOne(view: RunView, event: RunEvent): RunView {
  const snapshot = {
    ...view.snapshot,
    ...changes(view.snapshot, event),
    lastSequence: event.sequence,
    takenAt: event.at,
  };
  return { ...view, snapshot, waitingSince: waitsAfter(view, event) };
}

function changes(snapshot: RunSnapshot, { at, body }: RunEvent): Partial<RunSnapshot> {
  switch (body.type) {
    case 'run':
      return {
        run: {
          ...snapshot.run,
          status: body.status,
          error: body.error,
          finishedAt: isBusy(body) ? null : at,
        },
      };
    case 'phase':
      return {
        phases: snapshot.phases.map((phase) =>
          phase.phaseId === body.phaseId ? phaseAfter(phase, body, at) : phase,
        ),
      };
    case 'step':
      return {
        steps: snapshot.steps.map((step) => (step.stepId === body.stepId ? stepAfter(step, body, at) : step)),
      };
    case 'finding':
      return { findings: withFinding(snapshot.findings, body.finding) };
    case 'node':
      return {
        nodes: snapshot.nodes.map((node) =>
          node.id === body.nodeId ? { ...node, status: body.status } : node,
        ),
      };
    case 'cluster':
    case 'log':
      return {};
  }
}

type PhaseRow = RunSnapshot['phases'][number];

function phaseAfter<P extends Omit<PhaseRow, 'runId'>>(
  phase: P,
  body: Extract<RunEventBody, { type: 'phase' }>,
  at: string,
): P {
  if (body.status === 'running') return { ...phase, status: body.status, startedAt: at, finishedAt: null };
  return { ...phase, status: body.status, finishedAt: body.status === 'pending' ? null : at };
}

export const phaseRowAfter = phaseAfter;

type StepBody = Extract<RunEventBody, { type: 'step' }>;

/** `startedAt` is the start of the latest attempt. A rollback does not change it and has its own timestamps. */
export function stepAfter<S extends Omit<RunStep, 'output'>>(step: S, body: StepBody, at: string): S {
  const { status, attempt, waitingFor, lastReason, error } = body;
  const isRollback = status === 'rolling-back' || status === 'rolled-back' || status === 'rollback-failed';
  const times = isRollback ? rollbackTimes(step, status, at) : forwardTimes(step, body, at);
  return { ...step, status, attempt, waitingFor, lastReason, error, ...times };
}

type StepTimes = Pick<RunStep, 'status' | 'attempt' | 'startedAt' | 'undoStartedAt'>;

function forwardTimes(step: StepTimes, { status, attempt }: StepBody, at: string) {
  const started = status === 'running' && (step.status !== 'waiting' || attempt !== step.attempt);
  const moving = status === 'pending' || status === 'running' || status === 'waiting';
  return {
    startedAt: started ? at : (step.startedAt ?? (status === 'pending' ? null : at)),
    finishedAt: moving ? null : at,
  };
}

/** A rollback that waits sends an event for each reason. These must not reset its start time. */
function rollbackTimes(step: StepTimes, status: StepStatus, at: string) {
  return {
    undoStartedAt: step.status === 'rolling-back' ? step.undoStartedAt : at,
    undoFinishedAt: status === 'rolling-back' ? null : at,
  };
}

function withFinding(findings: readonly Finding[], finding: Finding): Finding[] {
  const same = (other: Finding) => other.rule === finding.rule && other.subject.name === finding.subject.name;
  return [...findings.filter((other) => !same(other)), finding];
}

function waitsAfter(
  { snapshot, waitingSince }: RunView,
  { at, body }: RunEvent,
): ReadonlyMap<StepId, string> {
  if (body.type !== 'step') return waitingSince;
  const before = snapshot.steps.find(({ stepId }) => stepId === body.stepId);
  const next = new Map(waitingSince);
  if (body.status !== 'waiting') next.delete(body.stepId);
  else if (before?.waitingFor !== body.waitingFor || !next.has(body.stepId)) next.set(body.stepId, at);
  return next;
}
