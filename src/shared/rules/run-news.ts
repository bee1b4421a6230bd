import type { RunStatus } from '../model/run.ts';
import { type OperationId, operationInfo } from '../operations/index.ts';
import { notificationText } from '../words/run.ts';
import { describeRunStatus } from '../words/status.ts';
import { oneLine } from './plain-text.ts';

/** What is told of a run outside Muster's own window. Plain text on one line each, whatever hosts have said. */
export interface RunNews {
  readonly title: string;
  readonly body: string;
}

/** What is known of a run that has come to rest. */
export interface RestingRun {
  readonly operation: OperationId;
  readonly status: RunStatus;
  readonly clusterName: string;
  /** Why it stopped; null where nothing went wrong. */
  readonly reason: string | null;
}

/** Systems cut longer texts anyhow, and where they do is theirs to choose. */
const MOST_CHARACTERS = 200;

/** What to tell of a run; null where nobody has to know. Pure. */
export function runNews({ operation, status, clusterName, reason }: RestingRun): RunNews | null {
  const outcome = { status, error: reason };
  const body = notificationText[status];
  if (body === null) return null;
  return {
    title: short(`${operationInfo(operation).title} of ${clusterName}: ${describeRunStatus(outcome)}`),
    body: short(reason ?? body),
  };
}

function short(text: string): string {
  const line = oneLine(text);
  // Cut between characters, not within one.
  return line.length <= MOST_CHARACTERS
    ? line
    : `${line.slice(0, MOST_CHARACTERS - 1).replace(/[\ud800-\udbff]$/, '')}…`;
}
