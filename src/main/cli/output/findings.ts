import type { Finding } from '../../../shared/model/finding.ts';
import { isBlocked } from '../../../shared/rules/preflight/preflight.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import { fixLines } from '../../../shared/words/fixes.ts';
import { count } from '../../../shared/words/grammar.ts';
import { findingSummary } from '../../../shared/words/report.ts';

const labels = { block: 'BLOCKER', warn: 'warning', ok: 'passed ' } as const;
const order = { block: 0, warn: 1, ok: 2 } as const;

/** Most severe first. Identical findings on several subjects share one line. Passed checks are counted, unless something blocks. */
export function findingLines(findings: readonly Finding[]): string[] {
  const sorted = [...findings].sort(
    (a, b) => order[a.severity] - order[b.severity] || a.rule.localeCompare(b.rule),
  );
  const problems = sorted.filter(({ severity }) => severity !== 'ok');
  const passed = sorted.length - problems.length;
  const lines = [...groupIdentical(problems)].flatMap(([, group]) => {
    const [finding] = group;
    if (finding === undefined) return [];
    const names = group.map(({ subject }) => subject.name).join(', ');
    return [
      `  ${labels[finding.severity]} ${finding.rule} ${names}: ${oneLine(finding.fact)}. ${finding.why}`,
      ...fixLines(finding.fix, 'cli').map((fix) => `          -> ${oneLine(fix)}`),
    ];
  });
  if (passed === 0 || isBlocked(findings)) return lines;
  const noun = problems.length === 0 ? 'check' : 'other check';
  return [...lines, `  ${count(passed, noun, `${noun}s`)} passed.`];
}

/** Groups findings that differ only in their subject. */
function groupIdentical(findings: readonly Finding[]): ReadonlyMap<string, readonly Finding[]> {
  return Map.groupBy(findings, ({ rule, severity, fact, fix }) =>
    JSON.stringify([rule, severity, fact, fix]),
  );
}

/** For example `2 blockers, 1 warning`. */
export function findingCount(findings: readonly Finding[]): string {
  const problems = findings.filter(({ severity }) => severity !== 'ok');
  return problems.length === 0 ? 'no problems found' : findingSummary(problems);
}
