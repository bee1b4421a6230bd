import type { DryRunLine, DryRunSummary } from '../../../shared/model/dry-run.ts';
import { nothingToDo } from '../../../shared/model/dry-run.ts';
import type { Finding } from '../../../shared/model/finding.ts';
import { mayDiffer } from '../../../shared/rules/converge/check-changes.ts';
import { oneLine, visible } from '../../../shared/rules/text/plain-text.ts';
import { dryRunText } from '../../../shared/words/cli.ts';

/** Formats the lines of a dry run. A diff that is the same on several hosts is printed once per phase. */
export function createDryRunFormatter(): (line: DryRunLine) => readonly string[] {
  const shown = new Map<string, string>();
  return (line) => {
    if (line.type === 'phase') {
      shown.clear();
      return ['', `[${line.number}/${line.of}] ${line.title}`];
    }
    const name = line.host ?? 'cluster';
    // The text of an unknown step continues the phrase: "unknown until …", "unknown because …".
    const separator = line.status === 'unknown' ? ' ' : ': ';
    const text = `      ${name}  ${dryRunText.status[line.status]}${separator}${oneLine(line.text)}`;
    if (line.diff === null) return [text];
    const sameAs = shown.get(line.diff);
    if (sameAs !== undefined) return [text, `          ${dryRunText.sameDiff(sameAs)}`];
    shown.set(line.diff, name);
    return [text, ...diffLines(line.diff)];
  };
}

function diffLines(diff: string): string[] {
  return visible(diff.trimEnd())
    .split('\n')
    .map((line) => `          ${line}`);
}

export function summaryLine(
  summary: DryRunSummary,
  findings: readonly Pick<Finding, 'rule' | 'severity'>[],
): string {
  if (!nothingToDo(summary)) return dryRunText.summary(summary);
  return mayDiffer(findings) || findings.some(({ severity }) => severity === 'block')
    ? dryRunText.mayDiffer
    : dryRunText.nothingToDo(summary.unchanged);
}
