import { removedNames } from '../../shared/model/change.ts';
import type { WireError } from '../../shared/model/error.ts';
import type { Node } from '../../shared/model/node.ts';
import type { PlannedPhase } from '../../shared/model/plan.ts';
import {
  isPartlyRolledBack,
  type RunPhase,
  type RunStatus,
  type RunStep,
  type StepStatus,
} from '../../shared/model/run.ts';
import { operationInfo } from '../../shared/operations/index.ts';
import { traitsOf } from '../../shared/rules/cluster/distributions.ts';
import { changeRows, changeText } from '../../shared/words/changes.ts';
import { fixLines } from '../../shared/words/fixes.ts';
import { capitalize, count, sentence } from '../../shared/words/grammar.ts';
import { AFTER_LIMIT, limitText, NO_CHANGES_IN_LIMIT, restartCommand } from '../../shared/words/limit.ts';
import { reportText } from '../../shared/words/report.ts';
import { describeRunStatus, phaseStatusText, stepStatusText } from '../../shared/words/status.ts';
import type { RunReportInput } from '../ports/reports.ts';
import { clusterSection, topologySection } from './cluster-sections.ts';
import { findingsSection } from './findings-section.ts';
import { formatElapsed, formatTime } from './format.ts';
import { healthSections } from './onboarding-sections.ts';
import { type Block, type Cell, heading, type Page, type Tone } from './page.ts';

const outcomeTones: Readonly<Record<RunStatus, Tone>> = {
  running: 'moving',
  interrupted: 'waits',
  cancelled: 'waits',
  stopped: 'bad',
  done: 'good',
  unchanged: 'good',
  paused: 'waits',
  'rolling-back': 'moving',
  'needs-attention': 'bad',
  'rolled-back': 'good',
};

export function runPage(input: RunReportInput): Page {
  const { site, cluster, nodes, run, phases, steps, findings } = input;
  return {
    title: `${operationInfo(run.operation).title} ${cluster.name}`,
    subtitle: `${subtitleOf(input)} Site ${site.name}.`,
    blocks: [
      outcomeNote(input),
      ...errorSection(input),
      heading(reportText.headings.nextSteps),
      { kind: 'list', ordered: true, items: nextSteps(input) },
      ...changesSection(input),
      ...rollbackSection(input),
      ...healthSections(input),
      ...clusterSection(input),
      ...topologySection(input),
      ...phasesSection({ planned: run.plan.phases, phases, steps, nodes }),
      ...findingsSection(findings),
      ...notesSection(site.notes),
    ],
    footer: reportText.run.footer(formatTime(input.madeAt), run.id),
  };
}

function subtitleOf({ cluster, nodes: all, run }: RunReportInput): string {
  const removed = new Set(removedNames(run.plan.changes));
  const nodes = all
    .filter(({ hostname, status }) => status !== 'removed' || !removed.has(hostname))
    .filter(({ hostname, status }) => status === 'active' || (run.plan.limit?.includes(hostname) ?? true));
  const servers = nodes.filter(({ role }) => role === 'server').length;
  const agents = nodes.filter(({ role }) => role === 'agent').length;
  const parts = [
    count(servers, 'server', 'servers'),
    ...(agents > 0 ? [count(agents, 'agent', 'agents')] : []),
  ];
  return `${traitsOf(cluster.distribution).title} ${cluster.version} on ${parts.join(' and ')}.`;
}

function outcomeNote({ run }: RunReportInput): Block {
  // A partial rollback leaves the status of a failed run, but it is not a failure.
  const isPartial = isPartlyRolledBack(run);
  const detail = isPartial ? reportText.run.partlyRolledBackDetail : reportText.run.outcomeDetail[run.status];
  const tone = isPartial ? 'waits' : outcomeTones[run.status];
  const status = capitalize(describeRunStatus(run));
  const title = detail === null ? status : `${status}: ${detail}`;
  const started = reportText.run.started(formatTime(run.startedAt));
  const ended =
    run.finishedAt === null
      ? ''
      : `, ended ${formatTime(run.finishedAt)}, took ${formatElapsed(run.startedAt, run.finishedAt)}`;
  const limit = run.plan.limit === undefined ? '' : ` ${limitText(run.plan.limit)}`;
  return {
    kind: 'note',
    tone,
    title: limit !== '' && run.status === 'unchanged' ? NO_CHANGES_IN_LIMIT : title,
    text: `${started}${ended}.${limit}`,
    steps: [],
  };
}

/** The error that ended the run, and the errors of nodes that differ from it. */
function errorSection({ run, steps, nodes }: RunReportInput): readonly Block[] {
  const failed = steps.flatMap(({ error, nodeId, title }) => {
    const where = nodes.find(({ id }) => id === nodeId)?.hostname ?? title;
    return error === null ? [] : [{ where, error }];
  });
  const others = failed.filter(({ error }) => error.message !== run.error?.message);
  if (run.error === null && others.length === 0) return [];
  return [
    heading(reportText.headings.errors),
    ...(run.error === null ? [] : errorBlocks(run.error, null)),
    ...others.flatMap(({ where, error }) => errorBlocks(error, where)),
  ];
}

function errorBlocks(error: WireError, where: string | null): readonly Block[] {
  const title = `${where === null ? '' : `${where}: `}${sentence(error.message)}`;
  const steps = fixLines(error.fix, 'cli');
  const note: Block = { kind: 'note', tone: 'bad', title, text: reportText.run.errorCode(error.code), steps };
  if (error.detail === undefined || error.detail.trim() === '') return [note];
  return [note, { kind: 'evidence', title: reportText.run.evidence, text: error.detail }];
}

/** The changes as they were planned. Empty for an install, which has no cluster to compare with. */
function changesSection({ run }: RunReportInput): readonly Block[] {
  const rows = changeRows(run.plan.changes ?? []).map(({ hosts, text, details, quorum }): readonly Cell[] => [
    { machine: hosts.join(', ') },
    text,
    details.join('; '),
    quorum ?? '',
  ]);
  if (rows.length === 0) return [];
  const columns = reportText.columns.changes;
  return [heading(changeText.title), { kind: 'table', columns, rows }];
}

function notesSection(notes: string): readonly Block[] {
  return notes.trim() === '' ? [] : [heading(reportText.headings.notes), { kind: 'paragraph', text: notes }];
}

function nextSteps(input: RunReportInput): readonly string[] {
  const { run, findings, steps } = input;
  const hasRolledBack = run.error === null && steps.some(({ status }) => status === 'rolled-back');
  const warnings = findings.filter(({ severity }) => severity === 'warn').length;
  const review = warnings === 0 ? [] : [reportText.nextSteps.reviewWarnings(warnings)];
  if (!['done', 'unchanged'].includes(run.status))
    return [...unfinishedSteps(run.status, restartCommand(run.plan), hasRolledBack), ...review];
  const afterLimit = run.plan.limit === undefined ? [] : [AFTER_LIMIT];
  return [...review, ...afterLimit, ...operationInfo(run.operation).words.nextSteps];
}

function unfinishedSteps(status: RunStatus, restart: string, hasRolledBack: boolean): readonly string[] {
  const text = reportText.nextSteps;
  if (status === 'running') return [text.waitForRun];
  if (status === 'rolling-back') return [text.waitForRollback];
  if (status === 'needs-attention') return [text.fixErrors, text.continueRollback];
  if (status === 'rolled-back') return [text.restart(restart)];
  if (status === 'stopped') return hasRolledBack ? [text.partlyRolledBack] : [text.fixErrors, text.resume];
  return [text.resume];
}

/** The steps that were rolled back, in the order of the rollback. */
function rollbackSection({ steps, nodes, run }: RunReportInput): readonly Block[] {
  const rolledBack = steps
    .filter(({ status, undoStartedAt }) => undoStartedAt !== null && isRollbackStatus(status))
    .toSorted((a, b) => ((a.undoFinishedAt ?? '') < (b.undoFinishedAt ?? '') ? -1 : 1));
  if (rolledBack.length === 0) return [];
  const titles = new Map(run.plan.phases.map(({ id, title }) => [id, title]));
  const rows = rolledBack.map((step): readonly Cell[] => {
    const node = nodes.find(({ id }) => id === step.nodeId);
    return [
      node === undefined ? 'cluster' : { machine: node.hostname },
      titles.get(step.phaseId) ?? step.phaseId,
      stepStatusCell(step.status),
      step.undoFinishedAt === null ? '' : formatTime(step.undoFinishedAt),
      formatElapsed(step.undoStartedAt, step.undoFinishedAt),
      step.error?.message ?? step.output ?? '',
    ];
  });
  return [
    heading(reportText.headings.rolledBack),
    { kind: 'table', columns: reportText.columns.rolledBack, rows },
  ];
}

function isRollbackStatus(status: RunReportInput['steps'][number]['status']): boolean {
  return status === 'rolled-back' || status === 'rollback-failed' || status === 'rolling-back';
}

export interface RunJournal {
  readonly planned: readonly PlannedPhase[];
  readonly phases: readonly RunPhase[];
  readonly steps: readonly RunStep[];
  readonly nodes: readonly Node[];
}

const stepTones: Readonly<Record<StepStatus, Tone>> = {
  pending: 'quiet',
  running: 'moving',
  waiting: 'waits',
  unchanged: 'unchanged',
  done: 'good',
  failed: 'bad',
  interrupted: 'waits',
  skipped: 'quiet',
  'rolling-back': 'moving',
  'rolled-back': 'quiet',
  'rollback-failed': 'bad',
};

function stepStatusCell(status: StepStatus): Cell {
  return { state: stepStatusText[status], tone: stepTones[status] };
}

function phasesSection(journal: RunJournal): readonly Block[] {
  const rows = journal.planned.map((planned, index) => phaseRow(journal, planned, index));
  const columns = reportText.columns.phases;
  return [
    heading(reportText.headings.phases),
    { kind: 'table', columns, rows },
    heading(reportText.headings.steps),
    ...journal.planned.flatMap((planned) => stepsOf(journal, planned)),
  ];
}

function phaseRow(journal: RunJournal, planned: PlannedPhase, index: number): readonly Cell[] {
  const phase = journal.phases.find(({ phaseId }) => phaseId === planned.id);
  const steps = journal.steps.filter(({ phaseId }) => phaseId === planned.id);
  const status = phase?.status ?? 'pending';
  return [
    String(index + 1),
    planned.title,
    { state: phaseStatusText[status], tone: stepTones[status] },
    phaseDuration(phase),
    stepCounts(steps),
  ];
}

/** A rolled-back phase has no duration, because its start and end enclose all later phases. */
function phaseDuration(phase: RunPhase | undefined): string {
  if (phase === undefined || phase.status === 'rolled-back' || phase.status === 'rolling-back') return '';
  return formatElapsed(phase.startedAt, phase.finishedAt);
}

/** `2 done, 1 failed`. */
function stepCounts(steps: readonly RunStep[]): string {
  const counts = new Map<string, number>();
  for (const { status } of steps) {
    const state = stepStatusText[status];
    counts.set(state, (counts.get(state) ?? 0) + 1);
  }
  if (counts.size === 0) return '0 steps';
  return [...counts].map(([state, amount]) => `${amount} ${state}`).join(', ');
}

/** Empty for a phase that the run did not reach. */
function stepsOf(journal: RunJournal, planned: PlannedPhase): readonly Block[] {
  const steps = journal.steps.filter(({ phaseId, status }) => phaseId === planned.id && status !== 'pending');
  if (steps.length === 0) return [];
  const nameOf = (step: RunStep): Cell => {
    const node = journal.nodes.find(({ id }) => id === step.nodeId);
    return node === undefined ? 'cluster' : { machine: node.hostname };
  };
  const rows = steps.map((step) => [
    nameOf(step),
    stepStatusCell(step.status),
    formatElapsed(step.startedAt, step.finishedAt),
    evidenceOf(step),
  ]);
  return [heading(planned.title, 3), { kind: 'table', columns: reportText.columns.steps, rows }];
}

function evidenceOf(step: RunStep): string {
  const attempts = step.attempt > 1 ? ` (attempt ${step.attempt})` : '';
  if (step.error !== null) return `${step.error.message}${attempts}`;
  if (step.status === 'waiting' || step.status === 'interrupted') {
    const waited = [step.waitingFor, step.lastReason].filter((text) => text !== null).join(': ');
    return `${waited === '' ? step.title : `waited for ${waited}`}${attempts}`;
  }
  return `${step.output ?? step.title}${attempts}`;
}
