import type { RunSnapshot } from '../../../../shared/contract/runs.ts';
import type { LogLevel, RunEvent } from '../../../../shared/model/event.ts';
import type { NodeId } from '../../../../shared/model/ids.ts';
import { eventLine, formatEventLine } from '../../../../shared/rules/runs/event-line.ts';
import { visible } from '../../../../shared/rules/text/plain-text.ts';
import type { Tone } from '../../../ui/mark.tsx';

export interface LogLine {
  readonly sequence: number;
  readonly at: string;
  readonly host: string;
  readonly text: string;
  readonly tone: Tone | null;
}

/** Looks up display names for the ids in events. */
export interface LogNames {
  readonly host: (nodeId: NodeId) => string;
  readonly phase: (phaseId: string) => string;
}

export function namesOf({ nodes, run }: Pick<RunSnapshot, 'nodes' | 'run'>): LogNames {
  const hosts = new Map(nodes.map((node) => [node.id, node.hostname]));
  const titles = new Map(run.plan.phases.map((phase) => [phase.id, phase.title]));
  return {
    host: (nodeId) => hosts.get(nodeId) ?? nodeId,
    phase: (phaseId) => titles.get(phaseId) ?? phaseId,
  };
}

const tones: Readonly<Record<LogLevel, Tone | null>> = {
  debug: null,
  progress: null,
  info: null,
  success: 'green',
  warn: 'ochre',
  error: 'red',
};

/** Formats an event as a single line. Joins multi-line output and escapes control characters. */
export function logLine(event: RunEvent, names: LogNames): LogLine {
  const { sequence, at, level, phaseId, nodeId, text } = eventLine(event);
  const isLogLine = event.body.type === 'log';
  const about = phaseId === null || isLogLine ? '' : `${names.phase(phaseId)}: `;
  const waits = event.body.type === 'step' && event.body.waitingFor !== null;
  return {
    sequence,
    at,
    host: nodeId === null ? '' : names.host(nodeId),
    text: about + visible(text).trimEnd().replaceAll('\n', ' ⏎ ').replaceAll('\t', '  '),
    tone: waits ? 'ochre' : isLogLine && level === 'success' ? 'green' : tones[level],
  };
}

/** Formats an event for a file or the clipboard, with its date and details. */
export function plainLine(event: RunEvent, names: LogNames): string {
  return formatEventLine(eventLine(event), names.host);
}

/** Splits a text into matching and non-matching parts. */
export function piecesOf(
  text: string,
  query: string,
): readonly { readonly text: string; readonly isFound: boolean; readonly at: number }[] {
  if (query === '') return [{ text, isFound: false, at: 0 }];
  const pieces: { text: string; isFound: boolean; at: number }[] = [];
  const [low, needle] = [text.toLowerCase(), query.toLowerCase()];
  // Some letters get longer in lower case, which shifts the offsets. Then highlight nothing rather than the wrong text.
  if (low.length !== text.length) return [{ text, isFound: false, at: 0 }];
  let from = 0;
  for (let at = low.indexOf(needle); at !== -1; at = low.indexOf(needle, from)) {
    if (at > from) pieces.push({ text: text.slice(from, at), isFound: false, at: from });
    from = at + needle.length;
    pieces.push({ text: text.slice(at, from), isFound: true, at });
  }
  if (from < text.length) pieces.push({ text: text.slice(from), isFound: false, at: from });
  return pieces;
}
