import type { WireError } from '../../model/error.ts';
import type { LogLevel, RunEvent, RunEventBody } from '../../model/event.ts';
import type { NodeId } from '../../model/ids.ts';
import type { PhaseStatus, RunStatus, StepStatus } from '../../model/run.ts';
import { fixLines } from '../../words/fixes.ts';
import {
  describeRunStatus,
  installStageText,
  nodeStatusText,
  phaseStatusText,
  stepStatusText,
} from '../../words/status.ts';
import { oneLine, visible } from '../text/plain-text.ts';

/** An event as a log line. */
export interface EventLine {
  readonly sequence: number;
  readonly at: string;
  readonly level: LogLevel;
  /** Null if the line is about the whole run. */
  readonly phaseId: string | null;
  /** Null if the line is not about a single node. */
  readonly nodeId: NodeId | null;
  /** Unescaped. Text from hosts can contain any character. */
  readonly text: string;
  /** Lines shown below the text: evidence and fix. */
  readonly more: readonly string[];
}

type EventSummary = Pick<EventLine, 'level' | 'text'> &
  Partial<Pick<EventLine, 'phaseId' | 'nodeId' | 'more'>>;

/** A filter shows its own level and the more severe ones. */
const weights: Readonly<Record<LogLevel, number>> = {
  debug: 0,
  progress: 1,
  info: 2,
  success: 2,
  warn: 3,
  error: 4,
};

export function isLevelShown(level: LogLevel, minimum: LogLevel): boolean {
  return (
    level === minimum || weights[level] > weights[minimum] || (minimum === 'info' && level === 'success')
  );
}

/** The log file, `muster logs` and the app all use this, so they show the same line. */
export function eventLine({ sequence, at, body }: RunEvent): EventLine {
  return { sequence, at, phaseId: null, nodeId: null, more: [], ...describeEvent(body) };
}

function describeEvent(body: RunEventBody): EventSummary {
  switch (body.type) {
    case 'log':
      return { level: body.level, phaseId: body.phaseId, nodeId: body.nodeId, text: body.text };
    case 'run':
      return { level: runLevels[body.status], ...withError(`run ${describeRunStatus(body)}`, body.error) };
    case 'phase':
      return {
        level: phaseLevels[body.status],
        phaseId: body.phaseId,
        text: `phase ${phaseStatusText[body.status]}`,
      };
    case 'step':
      return describeStep(body);
    case 'finding': {
      const { severity, rule, subject, fact, fix } = body.finding;
      return {
        level: findingLevels[severity],
        text: `${rule} ${subject.name}: ${fact}`,
        more: fixLines(fix, 'cli'),
      };
    }
    case 'node':
      return { level: 'info', nodeId: body.nodeId, text: `node is now ${nodeStatusText[body.status]}` };
    case 'cluster':
      return { level: 'info', text: installStageText[body.installStage] };
  }
}

function describeStep(body: Extract<RunEventBody, { type: 'step' }>): EventSummary {
  const { status, phaseId, nodeId, attempt, waitingFor, lastReason, error } = body;
  const about = { level: stepLevels[status], phaseId, nodeId };
  if (waitingFor !== null && (status === 'waiting' || status === 'rolling-back')) {
    return {
      ...about,
      level: 'progress',
      text: `waiting for ${waitingFor}: ${lastReason ?? 'no status yet'}`,
    };
  }
  const attemptSuffix = status === 'running' && attempt > 1 ? `, attempt ${attempt}` : '';
  return { ...about, ...withError(`step ${stepStatusText[status]}${attemptSuffix}`, error) };
}

function withError(text: string, error: WireError | null): Pick<EventSummary, 'text' | 'more'> {
  if (error === null) return { text };
  const { message, detail, fix } = error;
  return {
    text: `${text}: ${message}`,
    more: [detail, ...fixLines(fix, 'cli')].filter((part) => part !== undefined),
  };
}

/** Formats time, level, phase, node and text, with further lines indented. Control characters from hosts are escaped. */
export function formatEventLine(line: EventLine, nodeName: (id: NodeId) => string): string {
  const { at, level, phaseId, nodeId, text, more } = line;
  const node = nodeId === null ? '-' : oneLine(nodeName(nodeId));
  const [first = '', ...others] = visible(text).split('\n');
  const below = [...others, ...more.flatMap((part) => visible(part).split('\n'))];
  return [
    `${at}  ${level.padEnd(8)}  ${oneLine(phaseId ?? '-')}  ${node}  ${first}`.trimEnd(),
    ...below.map((part) => `    ${part}`.trimEnd()),
  ].join('\n');
}

const runLevels: Readonly<Record<RunStatus, LogLevel>> = {
  running: 'info',
  interrupted: 'warn',
  paused: 'info',
  cancelled: 'warn',
  stopped: 'error',
  done: 'success',
  unchanged: 'success',
  'rolling-back': 'info',
  'needs-attention': 'error',
  'rolled-back': 'success',
};

const phaseLevels: Readonly<Record<PhaseStatus, LogLevel>> = {
  pending: 'debug',
  running: 'info',
  done: 'success',
  failed: 'error',
  skipped: 'info',
  'rolling-back': 'info',
  'rolled-back': 'success',
};

const stepLevels: Readonly<Record<StepStatus, LogLevel>> = {
  pending: 'debug',
  running: 'info',
  waiting: 'progress',
  unchanged: 'success',
  done: 'success',
  failed: 'error',
  interrupted: 'warn',
  skipped: 'info',
  'rolling-back': 'info',
  'rolled-back': 'success',
  'rollback-failed': 'error',
};

const findingLevels = { block: 'error', warn: 'warn', ok: 'debug' } as const;
