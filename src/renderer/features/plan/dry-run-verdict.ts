import type { DryRunUpdate } from '../../../shared/contract/runs.ts';
import type { DryRunLine } from '../../../shared/model/dry-run.ts';
import type { WireError } from '../../../shared/model/error.ts';
import type { Finding } from '../../../shared/model/finding.ts';
import { text } from '../../../shared/words/text.ts';
import type { Tone } from '../../ui/mark.tsx';

export interface DryRunState {
  /** By the renderer's clock. */
  readonly startedAtMs: number;
  readonly endedAtMs: number | null;
  readonly lines: readonly DryRunLine[];
  readonly end: DryRunUpdate['end'];
  /** Why it could not start, or was interrupted. */
  readonly error: WireError | null;
}

export interface DryRunVerdict {
  readonly tone: Tone;
  readonly stamp: string;
}

/**
 * Summarizes a finished dry run. Only a complete one without problems is green: an incomplete one says nothing about the hosts it
 * did not reach.
 * @param at the end time, formatted for display.
 */
export function dryRunVerdict({ lines, end, error }: DryRunState, at: string): DryRunVerdict {
  const words = text.plan.dryRun;
  if (error !== null || (end !== null && end.error !== null))
    return { tone: 'red', stamp: words.incomplete(at) };
  if (end === null) return { tone: 'ochre', stamp: words.stopped(at) };
  const stops = lines.filter((line) => line.type === 'step' && line.status === 'failed').length;
  const blocks = end.findings.filter(({ severity }) => severity === 'block').length;
  if (stops + blocks > 0) return { tone: 'red', stamp: words.wouldFail(stops, blocks) };
  return { tone: 'green', stamp: words.stamp(at) };
}

/** Merges findings from the plan and the dry run, without passed checks or duplicates. Blocking findings come first. */
export function mergeFindings(...lists: readonly (readonly Finding[])[]): readonly Finding[] {
  const one = new Map(
    lists
      .flat()
      .filter(({ severity }) => severity !== 'ok')
      .map((finding) => [
        `${finding.rule}/${finding.subject.kind}/${finding.subject.name}/${finding.fact}`,
        finding,
      ]),
  );
  const rank = ({ severity }: Finding) => (severity === 'block' ? 0 : 1);
  return [...one.values()].toSorted((a, b) => rank(a) - rank(b));
}
