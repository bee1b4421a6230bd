import type { RunStatus } from '../../model/run.ts';
import { type OperationId, operationInfo } from '../../operations/index.ts';
import { notificationText } from '../../words/run.ts';
import { describeRunStatus } from '../../words/status.ts';
import { oneLine } from '../text/plain-text.ts';

/** A desktop notification about a run. Both fields are escaped single lines, because they can quote hosts. */
export interface RunNotification {
  readonly title: string;
  readonly body: string;
}

export interface IdleRun {
  readonly operation: OperationId;
  readonly status: RunStatus;
  readonly clusterName: string;
  /** The error message, or null. */
  readonly reason: string | null;
}

/** Operating systems truncate longer text at unpredictable points. */
const MAX_CHARACTERS = 200;

/** Returns null for statuses that need no notification. */
export function runNotification({ operation, status, clusterName, reason }: IdleRun): RunNotification | null {
  const outcome = { status, error: reason };
  const body = notificationText[status];
  if (body === null) return null;
  return {
    title: truncate(`${operationInfo(operation).title} ${clusterName}: ${describeRunStatus(outcome)}`),
    body: truncate(reason ?? body),
  };
}

function truncate(text: string): string {
  const line = oneLine(text);
  // Do not split a surrogate pair.
  return line.length <= MAX_CHARACTERS
    ? line
    : `${line.slice(0, MAX_CHARACTERS - 1).replace(/[\ud800-\udbff]$/, '')}…`;
}
