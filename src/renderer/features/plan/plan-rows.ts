import type { RunDurations, RunOptionsInput } from '../../../shared/contract/runs.ts';
import type { NodeId } from '../../../shared/model/ids.ts';
import type { Plan, PlannedPhase } from '../../../shared/model/plan.ts';
import { operationInfo } from '../../../shared/operations/index.ts';
import { mayDiffer } from '../../../shared/rules/converge/check-changes.ts';
import { groupTitleOf } from '../../../shared/rules/runs/summarize-groups.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { changeLines, changeText, plannedDiffLines } from '../../../shared/words/changes.ts';
import { fixLines } from '../../../shared/words/fixes.ts';
import { limitText } from '../../../shared/words/limit.ts';
import { text } from '../../../shared/words/text.ts';
import { formatDuration } from '../../../shared/words/units.ts';

export interface PlanRow {
  readonly phase: PlannedPhase;
  /** Starts at 1. */
  readonly number: number;
  /** The title under which the report summarizes the phase. */
  readonly group: string | null;
  /** For example "3 nodes, one at a time". */
  readonly where: string;
  /** The range of earlier runs; null if there are none. */
  readonly time: string | null;
  /** Whether this phase is irreversible and no later phase can be rolled back. True for one row at most. */
  readonly isFirstIrreversible: boolean;
}

export function planRows({ operation, phases }: Plan, durations: RunDurations | null): readonly PlanRow[] {
  const times = new Map(durations?.phases.map((range) => [range.phaseId, range]));
  const running = phases.filter(({ skip }) => skip === null);
  const lastReversible = running.findLastIndex(({ reversal }) => reversal === 'reversible');
  const first = running.slice(lastReversible + 1).find(({ reversal }) => reversal === 'irreversible');
  return phases.map((phase, index) => ({
    phase,
    number: index + 1,
    group: groupTitleOf(operation, phase.id),
    where: whereOf(phase),
    time: rangeText(times.get(phase.id) ?? null),
    isFirstIrreversible: phase === first,
  }));
}

function whereOf({ batches }: PlannedPhase): string {
  const nodes = new Set(batches.flat().flatMap(({ nodeId }) => nodeId ?? [])).size;
  const count = text.plan.where(nodes);
  if (batches.length < 2) return count;
  const oneByOne = batches.every((batch) => batch.length === 1);
  return `${count}, ${oneByOne ? text.plan.oneByOne : text.plan.batches(batches.length)}`;
}

/** `0:20 to 0:55`, or one time if both are the same. */
export function rangeText(range: { readonly minMs: number; readonly maxMs: number } | null): string | null {
  if (range === null) return null;
  const [min, max] = [formatDuration(range.minMs), formatDuration(range.maxMs)];
  return min === max ? min : text.plan.time.between(min, max);
}

export function stepLines(
  { batches }: PlannedPhase,
  hostOf: (id: NodeId) => string,
): readonly { readonly id: string; readonly host: string; readonly title: string }[] {
  return batches.flatMap((batch) =>
    batch.map(({ id, nodeId, title }) => ({
      id,
      host: nodeId === null ? '' : hostOf(nodeId),
      title,
    })),
  );
}

/** Explains an empty list of changes. A setting that cannot be applied is a blocker and not a change, so the list alone proves no match. */
export function describeNoChanges({ findings, limit }: Plan): {
  readonly isMatch: boolean;
  readonly body: string;
} {
  const words = text.plan.changes;
  if (findings.some(({ severity }) => severity === 'block')) return { isMatch: false, body: words.blocked };
  if (mayDiffer(findings)) return { isMatch: false, body: words.mayDiffer };
  return { isMatch: true, body: limit === undefined ? words.noneBody : words.noneInLimit };
}

function changesAsText(plan: Plan): readonly string[] {
  if (plan.changes === undefined) return [];
  const lines = plan.changes.length === 0 ? [`  ${describeNoChanges(plan).body}`] : changeLines(plan.changes);
  const { force, timeout, forceHint } = text.plan.drain;
  const drain = [
    `${timeout}: ${formatDuration(plan.drain.timeoutSeconds * 1000)}`,
    ...(plan.drain.force ? [`${force}: ${forceHint}`] : []),
  ];
  const drains = plan.changes.some(({ action }) => action === 'remove');
  return [
    `${changeText.title}:`,
    ...lines,
    ...(drains ? drain : []),
    '',
    ...plannedDiffLines(plan.diffs ?? []),
  ];
}

export interface PlanTextInput {
  readonly rows: readonly PlanRow[];
  readonly options: RunOptionsInput;
  readonly hostOf: (id: NodeId) => string;
}

/** The plan and its options as a text file. */
export function planAsText(plan: Plan, { rows, options, hostOf }: PlanTextInput): string {
  const head = `${text.plan.heading(operationInfo(plan.operation).title, plan.clusterName)}\n${plan.madeAt}\n`;
  const limit = plan.limit === undefined ? [] : [limitText(plan.limit), ''];
  const phases = rows.map(({ phase, number, where, time, isFirstIrreversible }) =>
    [
      ...(isFirstIrreversible ? [`--- ${text.plan.noReturn(phase.title)}`] : []),
      `${number}. ${phase.title} (${where}${time === null ? '' : `, ${time}`}): ${phase.purpose}`,
      ...optionLines(phase.id, options),
      `   ${text.plan.reversal[phase.reversal]}. ${text.plan.rollback}: ${phase.undo}`,
      ...stepLines(phase, hostOf).map(({ host, title }) => `   - ${host === '' ? '' : `${host}: `}${title}`),
    ].join('\n'),
  );
  const findings = plan.findings
    .filter(({ severity }) => severity !== 'ok')
    .map(({ rule, subject, fact, why, fix }) =>
      [`${rule} ${subject.name}: ${fact} ${why}`, ...fixLines(fix, 'cli')].join('\n   '),
    );
  // Findings and reasons can contain output from hosts, so escape control characters.
  return visible(`${[head, ...limit, ...changesAsText(plan), ...phases, '', ...findings].join('\n')}\n`);
}

function optionLines(phaseId: string, { pauseBefore, skip }: RunOptionsInput): readonly string[] {
  const skipped = skip.find((one) => one.phaseId === phaseId);
  return [
    ...(pauseBefore.includes(phaseId) ? [`   ${text.plan.pauses}`] : []),
    ...(skipped === undefined ? [] : [`   ${text.plan.skipped}: ${skipped.reason}`]),
  ];
}
