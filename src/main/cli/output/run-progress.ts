import type { RunEvent } from '../../../shared/model/event.ts';
import type { NodeId, StepId } from '../../../shared/model/ids.ts';
import type { Plan, PlannedPhase } from '../../../shared/model/plan.ts';
import type { StepStatus } from '../../../shared/model/run.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { phaseStatusText, stepStatusText } from '../../../shared/words/status.ts';
import { preciseDuration } from '../../../shared/words/units.ts';

export interface ProgressOptions {
  readonly plan: Plan;
  /** Whether a step was complete before the resume; absent for a new run. */
  readonly isComplete?: (stepId: StepId) => boolean;
  readonly nodeName: (id: NodeId) => string;
  readonly write: (text: string) => void;
  /** Whether the last line may be redrawn in place. */
  readonly redraws: boolean;
  readonly columns: number;
  readonly now: () => number;
  /** Also prints the log lines of playbook tasks. */
  readonly verbose: boolean;
}

/** Prints one line per phase and per step result, and a status line for the current wait. */
export interface RunProgress {
  onEvent(event: RunEvent): void;
  /** Call about once a second to redraw the status line. */
  tick(): void;
  end(): void;
}

interface Wait {
  readonly since: number;
  readonly name: string;
  readonly text: string;
}

export function createRunProgress(options: ProgressOptions): RunProgress {
  const { nodeName, write, redraws } = options;
  const waits = new Map<string, Wait>();
  let isStatusShown = false;

  const clear = () => {
    if (isStatusShown) write('\r\u001b[2K');
    isStatusShown = false;
  };
  const line = (text: string) => {
    clear();
    write(`${oneRow(text)}\n`);
  };
  const nameOf = (nodeId: NodeId | null) => (nodeId === null ? 'cluster' : nodeName(nodeId));

  const onPhase = createPhasePrinter(options, line);
  const onStep = (body: StepBody) => {
    const name = nameOf(body.nodeId);
    if (isInProgress(body.status)) {
      const text = waitText(body);
      const since = waits.get(body.stepId)?.since ?? options.now();
      if (!redraws && waits.get(body.stepId)?.text !== text && body.waitingFor !== null)
        line(`      ${name}  ${text}`);
      waits.set(body.stepId, { since, name, text });
      return;
    }
    const since = waits.get(body.stepId)?.since;
    waits.delete(body.stepId);
    // A skipped phase or host is announced once, not for each of its steps.
    if (body.status === 'pending' || body.status === 'skipped') return;
    const took = since === undefined ? '' : `  ${preciseDuration(options.now() - since)}`;
    const error = errorText(body);
    line(`      ${name}  ${resultText(body.status)}${took}${error}`);
  };

  return {
    onEvent: ({ body }) => {
      if (body.type === 'phase') onPhase(body);
      else if (body.type === 'step') onStep(body);
      else if (body.type === 'log' && (options.verbose || body.level === 'warn' || body.level === 'error')) {
        line(`      ${nameOf(body.nodeId)}  ${body.text}`);
      }
    },
    tick: () => {
      if (!redraws) return;
      clear();
      const text = longestWait([...waits.values()], options.now());
      if (text === null) return;
      write(oneRow(text).slice(0, options.columns - 1));
      isStatusShown = true;
    },
    end: clear,
  };
}

/** Prints the start of a phase with its remaining steps, and its duration at the end. */
function createPhasePrinter(
  { plan, now, isComplete }: ProgressOptions,
  line: (text: string) => void,
): (body: Extract<RunEvent['body'], { type: 'phase' }>) => void {
  let shown: { readonly phaseId: string; readonly since: number } | null = null;
  return ({ phaseId, status }) => {
    const index = plan.phases.findIndex(({ id }) => id === phaseId);
    const phase = plan.phases[index];
    if (phase === undefined) return;
    const head = `[${index + 1}/${plan.phases.length}] ${phase.title}`;
    if (status === 'running') {
      shown = { phaseId, since: now() };
      line(`${head}${countOf(phase, isComplete)}`);
    }
    if (status === 'rolling-back') {
      shown = { phaseId, since: now() };
      line(`[${index + 1}/${plan.phases.length}] Rolling back: ${phase.title}`);
    }
    if (status === 'skipped') line(`${head}  ${phaseStatusText.skipped}: ${phase.skip ?? ''}`);
    // If an earlier process completed the phase, it is only marked as done and has no duration here.
    const ends = status === 'done' || status === 'rolled-back';
    if (ends && shown?.phaseId === phaseId) line(`      ${preciseDuration(now() - shown.since)}`);
  };
}

/** The longest wait, and the number of other waits. */
function longestWait([first, ...others]: readonly Wait[], now: number): string | null {
  if (first === undefined) return null;
  const more = others.length === 0 ? '' : ` and ${others.length} more`;
  return `      ${first.name}${more}  ${preciseDuration(now - first.since)}  ${first.text}`;
}

function isInProgress(status: StepStatus): status is 'running' | 'waiting' | 'rolling-back' {
  return status === 'running' || status === 'waiting' || status === 'rolling-back';
}

type StepBody = Extract<RunEvent['body'], { type: 'step' }>;

function waitText({ waitingFor, lastReason }: StepBody): string {
  return waitingFor === null ? 'working' : `waiting for ${waitingFor} (${lastReason ?? '…'})`;
}

/** Failures are in capitals, so that they stand out in a long list. */
function resultText(status: StepStatus): string {
  const term = stepStatusText[status];
  return status === 'failed' || status === 'rollback-failed' ? term.toUpperCase() : term;
}

function errorText({ error }: StepBody): string {
  return error === null ? '' : `: ${error.message}`;
}

/** Text from hosts can contain control characters, which must not reach the terminal. */
function oneRow(text: string): string {
  return visible(text).replaceAll('\n', ' ');
}

/** The number of steps, or of remaining steps after a resume. A phase that only observes repeats all its steps. */
function countOf(phase: PlannedPhase, isComplete: ProgressOptions['isComplete'] = () => false): string {
  const steps = phase.batches.flat();
  const left = steps.filter(({ id }) => !isComplete(id)).length;
  if (left > 0 && left < steps.length) return ` (${left} of ${steps.length} left)`;
  return steps.length === 1 ? '' : ` (${steps.length})`;
}
