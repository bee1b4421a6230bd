import { type Finding, matrixIn, type NetworkMatrix, type Severity } from '../../shared/model/finding.ts';
import { fixLines } from '../../shared/words/fixes.ts';
import { sentence } from '../../shared/words/grammar.ts';
import { networkText } from '../../shared/words/network.ts';
import { findingSummary, reportText } from '../../shared/words/report.ts';
import type { Block, Cell, Tone } from './page.ts';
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
  const matrix = matrixIn(findings);
  if (matrix !== undefined) blocks.push(...matrixSection(matrix));
  if (passed.length === 0) return blocks;
  const rows = passed.map((finding) => [{ machine: finding.rule }, subjectOf(finding), finding.fact]);
  return [
    ...blocks,
    heading(findingSummary(passed), 3),
    { kind: 'table', columns: reportText.columns.findings, rows },
  ];
}

/** More columns do not fit on a page. */
const MATRIX_COLUMNS = 6;

function matrixSection({ hosts, problems }: NetworkMatrix): readonly Block[] {
  const cell = (failed: readonly string[] | null): Cell => {
    if (failed === null) return '–';
    return failed.length === 0
      ? { state: networkText.open, tone: 'good' }
      : { state: failed.join(', '), tone: 'bad' };
  };
  const blocks: Block[] = [heading(networkText.title, 3)];
  for (let start = 0; start < hosts.length; start += MATRIX_COLUMNS) {
    const end = start + MATRIX_COLUMNS;
    const rows = hosts.map((host, index) => [host, ...(problems[index] ?? []).slice(start, end).map(cell)]);
    blocks.push({ kind: 'table', columns: [networkText.corner, ...hosts.slice(start, end)], rows });
  }
  return blocks;
}

function note(finding: Finding): Block {
  const tone = tones[finding.severity];
  const title = `${finding.rule} ${reportText.findings.severity(finding.severity)}: ${subjectOf(finding)}: ${sentence(finding.fact)}`;
  return { kind: 'note', tone, title, text: sentence(finding.why), steps: fixLines(finding.fix, 'cli') };
}

function subjectOf({ subject }: Finding): string {
  return subject.kind === 'node' ? subject.name : `${subject.kind} ${subject.name}`;
}
