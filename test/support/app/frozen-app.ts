import type { RunEventBody } from '../../../src/shared/model/event.ts';
import { runIdSchema } from '../../../src/shared/model/ids.ts';
import type { PlannedPhase, PlannedStep } from '../../../src/shared/model/plan.ts';
import type { StepStatus } from '../../../src/shared/model/run.ts';
import { frozenHostKeys } from './frozen-host-keys.ts';
import { frozenTerminals } from './frozen-terminals.ts';
import { joins, slowDisk, stages, tokenError } from './play-install.ts';
import { type ScriptedApp, scriptedApp } from './scripted-app.ts';

/** The point at which the scenario stops. */
export type InstallEnd = 'running' | 'failed' | 'finished';

/** An app without timers. Only the scenario moves its clock. */
export interface FrozenApp {
  readonly app: ScriptedApp;
  /** Milliseconds since the epoch. */
  nowMs(): number;
  /** Emits the events of an install deterministically. */
  playInstall(end: InstallEnd): void;
}

export interface FrozenOptions {
  readonly empty?: boolean;
  readonly moreAgents?: number;
  readonly hasEndpoints?: boolean;
}

const START_MS = Date.parse('2026-11-20T14:03:00Z');
/** What one step takes: enough for times that differ, milliseconds. */
const STEP_MS = 4000;
const RUNNING_AT = 'join-servers/km7-s3';
const FAILS_AT = 'join-agents/km7-a3';

export function frozenApp(options: FrozenOptions = {}): FrozenApp {
  let now = START_MS;
  const terminals = frozenTerminals(new Date(START_MS).toISOString());
  const hostKeys = frozenHostKeys(() => now);
  const app = scriptedApp({ pace: 0, script: 'still', stillAt: () => now, terminals, hostKeys, ...options });
  const pass = (ms: number) => {
    now += ms;
  };
  return { app, nowMs: () => now, playInstall: (end) => playInstall(app, end, pass) };
}

interface StepContext {
  readonly phase: PlannedPhase;
  readonly step: PlannedStep;
  readonly index: number;
  readonly end: InstallEnd;
}

function playInstall(app: ScriptedApp, end: InstallEnd, pass: (ms: number) => void): void {
  const runId = runIdSchema.parse(app.start());
  const run = app.journal.run(runId);
  if (run === null) throw new Error('the scripted install has no run');
  const emit = (...bodies: RunEventBody[]) => app.journal.append(runId, bodies);
  emit({ type: 'run', status: 'running', error: null });
  for (const phase of run.plan.phases) {
    emit({ type: 'phase', phaseId: phase.id, status: 'running' });
    if (phase.id === 'preflight') emit(slowDisk);
    for (const [index, step] of phase.batches.flat().entries()) {
      const last = playStep(app, { phase, step, index, end }, { emit, pass });
      if (last === 'waiting') return;
      if (last !== 'failed') continue;
      emit({ type: 'phase', phaseId: phase.id, status: 'failed' });
      emit({ type: 'run', status: 'stopped', error: tokenError });
      return;
    }
    emit({ type: 'phase', phaseId: phase.id, status: 'done' });
    const stage = stages[phase.id];
    if (stage === undefined) continue;
    app.nodes.setStage(run.clusterId, stage);
    emit({ type: 'cluster', clusterId: run.clusterId, installStage: stage });
  }
  emit({ type: 'run', status: 'done', error: null });
}

interface Emitter {
  readonly emit: (...bodies: RunEventBody[]) => void;
  readonly pass: (ms: number) => void;
}

/** @returns the step's final status. */
function playStep(app: ScriptedApp, context: StepContext, { emit, pass }: Emitter): StepStatus {
  const { phase, step, index, end } = context;
  const { nodeId } = step;
  const at = { stepId: step.id, phaseId: phase.id, nodeId, attempt: 1 };
  const setStatus = (status: StepStatus, more: object = {}) =>
    emit({ type: 'step', ...at, status, waitingFor: null, lastReason: null, error: null, ...more });
  const move = (status: 'installing' | 'active' | 'failed') => {
    if (!joins.has(phase.id) || nodeId === null) return;
    app.nodes.move(nodeId, status);
    emit({ type: 'node', nodeId, status });
  };
  const log = (level: 'info' | 'error', text: string) =>
    emit({ type: 'log', level, phaseId: phase.id, nodeId, text });
  setStatus('running');
  move('installing');
  log('info', `TASK [${phase.id}] changed: ${step.title}`);
  pass(STEP_MS + 1000 * (index % 3));
  if (joins.has(phase.id)) {
    setStatus('waiting', {
      waitingFor: 'its etcd member to become a voter',
      lastReason: 'raft index 48 112 of 48 390, learner is 278 entries behind',
    });
    pass(41_000);
    if (end === 'running' && step.id === RUNNING_AT) return 'waiting';
  }
  if (end === 'failed' && step.id === FAILS_AT) {
    log('error', tokenError.detail?.split('\n')[0] ?? '');
    setStatus('failed', { error: tokenError });
    move('failed');
    return 'failed';
  }
  setStatus(phase.id === 'stage-bundle' && index === 0 ? 'unchanged' : 'done');
  move('active');
  return 'done';
}
