import type { WireError } from '../../shared/model/error.ts';
import { isPartlyRolledBack, type RunStatus } from '../../shared/model/run.ts';
import { operationInfo } from '../../shared/operations/index.ts';
import { traitsOf } from '../../shared/rules/distributions.ts';
import { limitText, NO_CHANGES_IN_LIMIT } from '../../shared/rules/limit-text.ts';
import { fixLines } from '../../shared/words/fixes.ts';
import { capitalize, describeRunStatus } from '../../shared/words/status.ts';
import type { RunReportInput } from '../ports/reports.ts';
import { findingsSection } from './findings-section.ts';
import { between, count, moment, sentence } from './format.ts';
import { nextSteps } from './next-steps.ts';
import type { Block, Page, Tone } from './page.ts';
import { heading } from './page.ts';
import { phasesSection } from './phases-section.ts';
import { takenBackSection } from './taken-back-section.ts';
import { clusterSection, topologySection } from './topology.ts';

/** The detail follows the status in the title, where the status alone does not say enough. */
const outcomes: Readonly<Record<RunStatus, { readonly detail: string | null; readonly tone: Tone }>> = {
  running: { detail: 'the run had not ended when this was written', tone: 'moving' },
  interrupted: { detail: 'the process that ran it ended', tone: 'waits' },
  cancelled: { detail: null, tone: 'waits' },
  stopped: { detail: null, tone: 'bad' },
  done: { detail: null, tone: 'good' },
  unchanged: { detail: 'everything was there already', tone: 'good' },
  paused: { detail: null, tone: 'waits' },
  'rolling-back': { detail: 'the rollback had not ended when this was written', tone: 'moving' },
  'needs-attention': { detail: 'the rollback stopped', tone: 'bad' },
  'rolled-back': { detail: null, tone: 'good' },
};

/** What happened in one run, for whoever looks after the cluster from now on. */
export function runPage(input: RunReportInput): Page {
  const { site, cluster, nodes, run, phases, steps, findings } = input;
  return {
    title: `${operationInfo(run.operation).title} of ${cluster.name}`,
    lead: `${leadOf(input)} Site ${site.name}.`,
    blocks: [
      outcomeNote(input),
      ...errorSection(input),
      heading('What to do next'),
      { kind: 'list', ordered: true, items: nextSteps(input) },
      ...takenBackSection(input),
      ...clusterSection(input),
      ...topologySection(input),
      ...phasesSection({ planned: run.plan.phases, phases, steps, nodes }),
      ...findingsSection(findings),
      ...notesSection(site.notes),
    ],
    foot: `Written by Muster on ${moment(input.madeAt)} from its journal of run ${run.id}.`,
  };
}

function leadOf({ cluster, nodes: all, run }: RunReportInput): string {
  const nodes = all.filter(
    ({ hostname, status }) => status === 'active' || (run.plan.limit?.includes(hostname) ?? true),
  );
  const servers = nodes.filter(({ role }) => role === 'server').length;
  const agents = nodes.filter(({ role }) => role === 'agent').length;
  const parts = [count(servers, 'server'), ...(agents > 0 ? [count(agents, 'agent')] : [])];
  return `${traitsOf(cluster.distribution).title} ${cluster.version} on ${parts.join(' and ')}.`;
}

/** Taken back in part, a run stands still in good order. */
const partlyBack = { detail: 'it can be resumed', tone: 'waits' } as const;

function outcomeNote({ run }: RunReportInput): Block {
  const { detail, tone } = isPartlyRolledBack(run) ? partlyBack : outcomes[run.status];
  const status = capitalize(describeRunStatus(run));
  const title = detail === null ? status : `${status}: ${detail}`;
  const began = `Started ${moment(run.startedAt)}`;
  const ended =
    run.finishedAt === null
      ? ''
      : `, ended ${moment(run.finishedAt)}, took ${between(run.startedAt, run.finishedAt)}`;
  const limit = run.plan.limit === undefined ? '' : ` ${limitText(run.plan.limit)}`;
  return {
    kind: 'note',
    tone,
    title: limit !== '' && run.status === 'unchanged' ? NO_CHANGES_IN_LIMIT : title,
    text: `${began}${ended}.${limit}`,
    steps: [],
  };
}

/** The error that ended the run, and those of single nodes that say something else. */
function errorSection({ run, steps, nodes }: RunReportInput): readonly Block[] {
  const failed = steps.flatMap(({ error, nodeId, title }) => {
    const where = nodes.find(({ id }) => id === nodeId)?.hostname ?? title;
    return error === null ? [] : [{ where, error }];
  });
  const others = failed.filter(({ error }) => error.message !== run.error?.message);
  if (run.error === null && others.length === 0) return [];
  return [
    heading('What went wrong'),
    ...(run.error === null ? [] : errorBlocks(run.error, null)),
    ...others.flatMap(({ where, error }) => errorBlocks(error, where)),
  ];
}

function errorBlocks(error: WireError, where: string | null): readonly Block[] {
  const title = `${where === null ? '' : `${where}: `}${sentence(error.message)}`;
  const steps = fixLines(error.fix, 'cli');
  const note: Block = { kind: 'note', tone: 'bad', title, text: `Error ${error.code}.`, steps };
  if (error.detail === undefined || error.detail.trim() === '') return [note];
  return [note, { kind: 'evidence', title: 'Evidence', text: error.detail }];
}

function notesSection(notes: string): readonly Block[] {
  return notes.trim() === '' ? [] : [heading('Notes on the site'), { kind: 'paragraph', text: notes }];
}
