import { operationInfo } from '../../shared/operations/index.ts';
import { isHealthy } from '../../shared/rules/onboard/compare-health.ts';
import { phaseResults } from '../../shared/rules/runs/phase-results.ts';
import { summarizeGroups } from '../../shared/rules/runs/summarize-groups.ts';
import { describePart, healthRows, onboardReportText as text } from '../../shared/words/onboard.ts';
import { phaseStatusText } from '../../shared/words/status.ts';
import { preciseDuration } from '../../shared/words/units.ts';
import type { RunReportInput } from '../ports/reports.ts';
import { formatTime } from './format.ts';
import { type Block, heading } from './page.ts';

const SHOWN_PARTS = 20;

/** The status of each group of phases, the cluster before and after, and recommendations. Empty for a run that saved no health. */
export function healthSections({ health, run, phases, steps, nodes }: RunReportInput): readonly Block[] {
  if (health === undefined) return [];
  const { before, after } = health;
  const faulty = (after ?? before).parts.filter((part) => !isHealthy(part));
  const recommendations = [
    ...faulty.slice(0, SHOWN_PARTS).map((part) => text.fixPart(describePart(part))),
    ...(faulty.length > SHOWN_PARTS ? [text.moreParts(faulty.length - SHOWN_PARTS)] : []),
    ...run.plan.phases.flatMap(({ title, skip }) => (skip === null ? [] : [text.skipped(title, skip)])),
  ];
  const { groups = [] } = operationInfo(run.operation);
  const rows = summarizeGroups(groups, run.plan.phases, phases).map(
    ({ title, status, durationMs }, index) => [
      String(index + 1),
      title,
      phaseStatusText[status],
      status === 'done' ? preciseDuration(durationMs) : '',
    ],
  );
  const results = phaseResults(run.plan, steps, (id) => nodes.find((node) => node.id === id)?.hostname).map(
    ({ subject, evidence }) => `${subject}: ${evidence}`,
  );
  return [
    heading(text.summary),
    { kind: 'table', columns: text.summaryColumns, rows },
    ...(results.length === 0 ? [] : [{ kind: 'list', ordered: false, items: results } as const]),
    heading(text.health),
    { kind: 'paragraph', text: text.readAt(formatTime(before.readAt), after && formatTime(after.readAt)) },
    { kind: 'table', columns: text.columns, rows: healthRows(before, after) },
    heading(text.recommendations),
    recommendations.length === 0
      ? { kind: 'paragraph', text: text.noRecommendations }
      : { kind: 'list', ordered: false, items: recommendations },
  ];
}
