import { setTimeout as sleep } from 'node:timers/promises';
import { cancelledError } from '../../../src/main/platform/call-context.ts';
import type { Cluster, InstallStage } from '../../../src/shared/model/cluster.ts';
import { toWireError, type WireError } from '../../../src/shared/model/error.ts';
import type { RunEventBody } from '../../../src/shared/model/event.ts';
import type { PlannedPhase, PlannedStep } from '../../../src/shared/model/plan.ts';
import type { Run, StepStatus } from '../../../src/shared/model/run.ts';
import type { MemoryJournal } from './memory-journal.ts';
import type { SampleNodes } from './sample-site.ts';

/**
 * `good` succeeds. `waits` hangs at the second server. `fails` fails at an agent. `pauses` pauses before the first agent. `still`
 * has only the events that a test adds.
 */
export const scripts = ['good', 'waits', 'fails', 'pauses', 'still'] as const;
export type Script = (typeof scripts)[number];

export interface Play {
  readonly run: Run;
  readonly cluster: Cluster;
  readonly journal: MemoryJournal;
  readonly nodes: SampleNodes;
  readonly pace: number;
  readonly script: Script;
  readonly signal: AbortSignal;
  /** A phase that waits until the test releases it. */
  readonly gate?: { readonly phaseId: string; readonly opened: Promise<void> };
}

/** Phases in which nodes join. */
export const joins: ReadonlySet<string> = new Set([
  'install-initial-server',
  'join-servers',
  'join-first-agent',
  'join-agents',
]);

const removals: ReadonlySet<string> = new Set(['remove-agents', 'remove-servers']);

/** The install stage after each phase. */
export const stages: Readonly<Record<string, InstallStage>> = {
  'install-initial-server': 'initial-server',
  'join-servers': 'joining-servers',
  'join-agents': 'agents',
  report: 'completed',
};

/** The error of the agent that cannot join. */
export const tokenError: WireError = {
  code: 'node-failed',
  message:
    'km7-a3 cannot join: the token CA hash does not match the cluster, because the initial server was reinstalled.',
  fix: ['Resume the run to write the current token to km7-a3.'],
  detail:
    'rke2-agent[4127]: level=error msg="token CA hash does not match the Cluster CA certificate hash: 1f0c… != 9be4…"\nsystemd: rke2-agent.service: Main process exited, code=exited, status=1/FAILURE',
  retryable: false,
};

/** The error of a scripted run whose process has died. */
export const DIED = 'died';

/** Emits the events that the engine would emit for a plan. Resolves when the run ends or is stopped. */
export async function playInstall(play: Play): Promise<void> {
  const { run, journal, signal } = play;
  if (play.script === 'still') return;
  const emit = (...bodies: RunEventBody[]) => journal.append(run.id, bodies);
  emit({ type: 'run', status: 'running', error: null });
  try {
    for (const phase of run.plan.phases) {
      if (play.script === 'pauses' && phase.id === 'join-first-agent') {
        emit({ type: 'run', status: 'paused', error: null });
        return;
      }
      if (!(await playPhase(play, phase, emit))) {
        emit({ type: 'run', status: 'stopped', error: tokenError });
        return;
      }
    }
    emit({ type: 'run', status: 'done', error: null });
  } catch (error) {
    if (!signal.aborted) throw error;
    interruptRun(play, emit);
  }
}

const processEnded: WireError = {
  code: 'cancelled',
  message: 'Muster exited before the outcome was known.',
  fix: [{ action: 'resume' }],
  retryable: true,
};

/** Steps in progress are interrupted, whether the run was cancelled or its process died. */
function interruptRun({ run, journal, signal }: Play, emit: Emit): void {
  const died = signal.reason === DIED;
  const error = died ? processEnded : toWireError(cancelledError());
  for (const { stepId, phaseId, nodeId, attempt } of journal.steps(run.id).filter(isInProgress)) {
    const nothing = { attempt, waitingFor: null, lastReason: null };
    emit({ type: 'step', stepId, phaseId, nodeId, status: 'interrupted', error, ...nothing });
  }
  for (const { phaseId, status } of journal.phases(run.id)) {
    if (status === 'running') emit({ type: 'phase', phaseId, status: 'failed' });
  }
  emit({ type: 'run', status: died ? 'interrupted' : 'cancelled', error });
}

function isInProgress({ status }: { readonly status: StepStatus }): boolean {
  return status === 'running' || status === 'waiting';
}

type Emit = (...bodies: RunEventBody[]) => void;

async function playPhase(play: Play, phase: PlannedPhase, emit: Emit): Promise<boolean> {
  if (play.gate?.phaseId === phase.id) await play.gate.opened;
  emit({ type: 'phase', phaseId: phase.id, status: 'running' });
  if (phase.id === 'preflight') emitFindings(emit);
  for (const batch of phase.batches) {
    const ends = await Promise.all(batch.map((step, index) => playStep(play, { phase, step, index }, emit)));
    if (ends.includes('failed')) {
      emit({ type: 'phase', phaseId: phase.id, status: 'failed' });
      return false;
    }
  }
  for (const { nodeId } of removals.has(phase.id) ? phase.batches.flat() : []) {
    if (nodeId === null) continue;
    play.nodes.move(nodeId, 'removed');
    emit({ type: 'node', nodeId, status: 'removed' });
  }
  emit({ type: 'phase', phaseId: phase.id, status: 'done' });
  const stage = stages[phase.id];
  if (stage !== undefined) {
    play.nodes.setStage(play.cluster.id, stage);
    emit({ type: 'cluster', clusterId: play.cluster.id, installStage: stage });
  }
  return true;
}

interface StepContext {
  readonly phase: PlannedPhase;
  readonly step: PlannedStep;
  readonly index: number;
}

async function playStep(play: Play, context: StepContext, emit: Emit): Promise<StepStatus> {
  const { phase, step, index } = context;
  const { pace, signal, script } = play;
  const body = (status: StepStatus, more: object = {}): RunEventBody => ({
    type: 'step',
    stepId: step.id,
    phaseId: phase.id,
    nodeId: step.nodeId,
    status,
    attempt: 1,
    waitingFor: null,
    lastReason: null,
    error: null,
    ...more,
  });
  const move = (status: 'installing' | 'active' | 'failed') => {
    if (joins.has(phase.id) && step.nodeId !== null) moveNode(play, step.nodeId, status, emit);
  };
  const log = (level: 'info' | 'error', text: string) =>
    emit({ type: 'log', level, phaseId: phase.id, nodeId: step.nodeId, text });
  emit(body('running'));
  move('installing');
  log('info', `TASK [${phase.id}] changed`);
  await sleep(pace * (0.6 + 0.25 * index), undefined, { signal });
  if (joins.has(phase.id)) await playWait(play, context, { emit, body });
  if (script === 'fails' && step.id === 'join-agents/km7-a3') {
    log('error', tokenError.detail?.split('\n')[0] ?? '');
    emit(body('failed', { error: tokenError }));
    move('failed');
    return 'failed';
  }
  const isUnchanged = phase.id === 'stage-bundle' && index === 0;
  emit(body(isUnchanged ? 'unchanged' : 'done'));
  move('active');
  return 'done';
}

interface Emitter {
  readonly emit: Emit;
  readonly body: (status: StepStatus, more?: object) => RunEventBody;
}

async function playWait(
  { pace, script, signal }: Play,
  { phase, step }: StepContext,
  { emit, body }: Emitter,
): Promise<void> {
  const server = phase.id !== 'join-agents' && phase.id !== 'join-first-agent';
  const waitingFor = server ? 'its etcd member to become a voter' : 'node Ready';
  const stays = script === 'waits' && step.id === 'join-servers/km7-s2';
  for (let round = 0; stays || round < 3; round += 1) {
    const behind = Math.max(4, 278 - round * 9);
    const lastReason = server
      ? `raft index 48 112 of 48 390, learner is ${behind} entries behind`
      : 'NotReady: cni plugin not initialized';
    emit(body('waiting', { waitingFor, lastReason }));
    await sleep(stays ? 1000 : pace / 3, undefined, { signal });
  }
}

function moveNode(
  { nodes }: Play,
  nodeId: NonNullable<PlannedStep['nodeId']>,
  status: 'installing' | 'active' | 'failed',
  emit: Emit,
): void {
  nodes.move(nodeId, status);
  emit({ type: 'node', nodeId, status });
}

function emitFindings(emit: Emit): void {
  emit(slowDisk);
  const names = ['km7-s1', 'km7-s2', 'km7-a1'];
  for (const name of names) {
    emit({
      type: 'finding',
      finding: {
        rule: 'F101',
        severity: 'ok',
        subject: { kind: 'node', name },
        fact: 'reachable',
        why: '',
        fix: [],
      },
    });
  }
  const problems = names.map((from) => names.map((to) => (from === to ? null : [])));
  const subject = { kind: 'cluster', name: 'km7' } as const;
  const finding = { rule: 'F150', severity: 'ok', subject, fact: 'open', why: '' } as const;
  emit({ type: 'finding', finding: { ...finding, fix: [], matrix: { hosts: names, problems } } });
}

/** What preflight finds on one of the script's hosts. */
export const slowDisk: RunEventBody = {
  type: 'finding',
  finding: {
    rule: 'F207',
    severity: 'warn',
    subject: { kind: 'node', name: 'km7-s3' },
    fact: 'the etcd disk is slow: p99 fsync latency is 14 ms (limit: 10 ms)',
    why: 'A slow disk causes leader elections under load.',
    fix: ['Move etcd to /dev/nvme0n1, which is empty.'],
  },
};
