import type { RunStatus } from '../../shared/model/run.ts';
import { operationInfo } from '../../shared/operations/index.ts';
import { AFTER_LIMIT, restartCommand } from '../../shared/rules/limit-text.ts';
import type { RunReportInput } from '../ports/reports.ts';
import { count } from './format.ts';

/** What a person does after a run, in order. */
export function nextSteps(input: RunReportInput): readonly string[] {
  const { run, findings, steps } = input;
  const takenBack = run.error === null && steps.some(({ status }) => status === 'rolled-back');
  const warnings = findings.filter(({ severity }) => severity === 'warn').length;
  const look = warnings === 0 ? [] : [`Look at ${count(warnings, 'warning')} under Findings.`];
  if (!['done', 'unchanged'].includes(run.status))
    return [...unfinished(run.status, restartCommand(run.plan), takenBack), ...look];
  const afterLimit = run.plan.limit === undefined ? [] : [AFTER_LIMIT];
  return [...look, ...afterLimit, ...operationInfo(run.operation).words.nextSteps];
}

function unfinished(status: RunStatus, anewWith: string, takenBack: boolean): readonly string[] {
  const goOn =
    'Go on with muster resume: it begins at the first step that is not proved and repeats nothing.';
  if (status === 'running') return ['Wait for the end of the run; this report is then written anew.'];
  if (status === 'rolling-back') return ['Wait for the end of the rollback; this report is then updated.'];
  if (status === 'needs-attention') {
    return [
      'Do what stands under What went wrong.',
      'Then continue the rollback, with --only-failed or --to if you used it: muster rollback',
    ];
  }
  if (status === 'rolled-back') return [`To start again: ${anewWith}`];
  if (status === 'paused') return ['Go on with muster resume when you are ready; nothing is repeated.'];
  if (status === 'stopped' && takenBack) {
    return [
      'Part of the run is rolled back. To continue the run: muster resume. To roll back the rest: muster rollback',
    ];
  }
  if (status === 'stopped') return ['Do what stands under What went wrong.', goOn];
  return [goOn];
}
