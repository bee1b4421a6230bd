import type { Finding, Severity } from '../../shared/model/finding.ts';
import { fixLines } from '../../shared/words/fixes.ts';
import { sentence } from '../../shared/words/grammar.ts';
import { findingSummary, reportText } from '../../shared/words/report.ts';
import type { Block, Tone } from './page.ts';
import { heading } from './page.ts';

const tones: Readonly<Record<Severity, Tone>> = { block: 'bad', warn: 'waits', ok: 'good' };

/** Blockers and warnings as notes with their fixes, then one table of passed checks. */
export function findingsSection(findings: readonly Finding[]): readonly Block[] {
  if (findings.length === 0)
    return [heading(reportText.headings.findings), { kind: 'paragraph', text: reportText.findings.none }];
  const of = (severity: Severity) => findings.filter((finding) => finding.severity === severity);
  const passed = of('ok');
  const blocks: Block[] = [
    heading(reportText.headings.findings),
    { kind: 'paragraph', text: sentence(findingSummary(findings)) },
  ];
  for (const finding of [...of('block'), ...of('warn')]) blocks.push(note(finding));
  if (passed.length === 0) return blocks;
  const rows = passed.map((finding) => [{ machine: finding.rule }, subjectOf(finding), finding.fact]);
  return [
    ...blocks,
    heading(findingSummary(passed), 3),
    { kind: 'table', columns: ['Rule', 'Subject', 'Result'], rows },
  ];
}

function note(finding: Finding): Block {
  const tone = tones[finding.severity];
  const title = `${finding.rule} ${reportText.findings.severity(finding.severity)}: ${subjectOf(finding)}: ${sentence(finding.fact)}`;
  return { kind: 'note', tone, title, text: sentence(finding.why), steps: fixLines(finding.fix, 'cli') };
}

function subjectOf({ subject }: Finding): string {
  return subject.kind === 'node' ? subject.name : `${subject.kind} ${subject.name}`;
}
