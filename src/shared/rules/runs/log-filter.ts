import type { LogDepth, LogFilter, LogLevel, RunEvent } from '../../model/event.ts';
import type { StepId } from '../../model/ids.ts';
import { type EventLine, eventLine, isLevelShown } from './event-line.ts';

/** The lowest level that each depth shows. */
const levels: Readonly<Record<LogDepth, LogLevel>> = {
  everything: 'debug',
  main: 'progress',
  warnings: 'warn',
  errors: 'error',
};

/**
 * Returns a predicate for the events of one run. It must be called with every event in order, because it hides repeated updates of
 * the same wait.
 */
export function createLogFilter(filter: LogFilter): (event: RunEvent) => boolean {
  const text = filter.text.toLowerCase();
  const waits = new Map<StepId, string>();
  return (event) => {
    const isRepeat = isSameWait(event, waits);
    if (isRepeat && filter.depth !== 'everything') return false;
    const line = eventLine(event);
    if (!isLevelShown(line.level, levels[filter.depth])) return false;
    if (!matchesScope(filter, line, event)) return false;
    return text === '' || [line.text, ...line.more].some((part) => part.toLowerCase().includes(text));
  };
}

/** Whether the event only updates the reason of a wait that was already reported. */
function isSameWait({ body }: RunEvent, waits: Map<StepId, string>): boolean {
  if (body.type !== 'step') return false;
  const wait = body.waitingFor === null ? null : `${body.status} ${body.waitingFor}`;
  if (wait === null) waits.delete(body.stepId);
  else if (waits.get(body.stepId) === wait) return true;
  else waits.set(body.stepId, wait);
  return false;
}

/** A filter for both phase and node also matches the phase's own events, and the node's log lines that have no phase. */
function matchesScope(filter: LogFilter, line: EventLine, { body }: RunEvent): boolean {
  const { nodeId, phaseId } = filter;
  const samePhase = phaseId === null || line.phaseId === phaseId;
  const sameNode = nodeId === null || line.nodeId === nodeId;
  if (phaseId === null || nodeId === null) return samePhase && sameNode;
  const ofPhase = body.type === 'phase' && samePhase;
  const ofNode = body.type === 'log' && line.phaseId === null && sameNode;
  return ofPhase || ofNode || (samePhase && sameNode);
}
