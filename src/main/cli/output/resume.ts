import { oneLine } from '../../../shared/rules/plain-text.ts';
import { describeRunStatus } from '../../../shared/words/status.ts';
import type { ResumeOffer } from '../../use-cases/resume.ts';

/** Where a run goes on and why, for people. */
export function resumeLines({ run, point, changes, uninstalls }: ResumeOffer): string[] {
  return [
    `Run ${run.id}: ${run.operation} of cluster ${run.plan.clusterName}, started ${run.startedAt}.`,
    `Its status is ${describeRunStatus(run)}: ${whyStopped(run)}`,
    ...pointLines(point, run.plan.phases.length),
    ...changes.map((change) => `Accepted (${change.name}): ${oneLine(change.what)}`),
    ...changes.flatMap(({ details }) => details.map((detail) => `  ${oneLine(detail)}`)),
    ...(uninstalls === null ? [] : ['', ...uninstallLines(run.plan.clusterName, uninstalls)]),
  ];
}

function uninstallLines(clusterName: string, hosts: readonly string[]): readonly string[] {
  return [
    `This continues to UNINSTALL cluster ${clusterName} and deletes its data. Hosts left to uninstall:`,
    ...(hosts.length === 0 ? ['  none'] : hosts.map((host) => `  ${host}`)),
    'It cannot be undone.',
  ];
}

/** The same in one object, for machines. */
export function resumeJson({ run, point, changes, uninstalls }: ResumeOffer): object {
  return {
    type: 'resume',
    runId: run.id,
    operation: run.operation,
    cluster: run.plan.clusterName,
    was: run.status,
    why: whyStopped(run),
    goesOnAt:
      point === null
        ? null
        : {
            phaseId: point.phase.id,
            stepId: point.step.id,
            nodeId: point.step.nodeId,
            title: point.step.title,
            completedSteps: point.completedSteps,
            totalSteps: point.totalSteps,
          },
    accepted: changes.map(({ name }) => name),
    uninstalls,
  };
}

function pointLines(point: ResumeOffer['point'], phases: number): string[] {
  if (point === null) return ['Every step is done; only the end of the run was not saved.'];
  const { phase, number, step, completedSteps, totalSteps } = point;
  return [
    `${completedSteps} of ${totalSteps} steps are done and are not repeated; hosts are checked again.`,
    `It continues in [${number}/${phases}] ${phase.title}: ${oneLine(step.title)}.`,
  ];
}

function whyStopped({ status, error, owner }: ResumeOffer['run']): string {
  if (status === 'paused') return 'its plan pauses here.';
  if (status === 'interrupted') return `process ${owner.pid} on ${owner.host} ended before the run did.`;
  if (error === null) return 'part of it was rolled back.';
  return oneLine(error.message);
}
