import { MusterError } from '../../../shared/model/error.ts';
import { commandStep, type Fix } from '../../../shared/model/fix.ts';
import type { Node } from '../../../shared/model/node.ts';
import { PLAN_VERSION, type Plan, type PlannedPhase, type PlannedStep } from '../../../shared/model/plan.ts';
import type { ResumeChangeName, Run } from '../../../shared/model/run.ts';
import { restartStep } from '../../../shared/words/limit.ts';
import { desiredSettings, diffSettings, type SettingChange } from './desired-settings.ts';
import { type Desired, type Operation, repeats } from './phase.ts';
import { isComplete, nextPhase, type RunState } from './run-state.ts';

/** Something that has changed since the run was planned. */
export interface ResumeChange {
  readonly name: ResumeChangeName;
  /** One sentence. */
  readonly what: string;
  /** One line each. */
  readonly details: readonly string[];
}

export interface ResumeContext {
  readonly run: Run;
  readonly operation: Operation;
  readonly state: RunState;
  readonly desired: Desired;
  /** Nodes that this run removed from the cluster. Their absence is not a change to the site file. */
  readonly removedNodes: readonly Node[];
  readonly here: {
    readonly version: string;
    /** The hostname of this laptop. */
    readonly host: string;
    /** The path of the site file, if it was edited after the last import. */
    readonly editedSiteFile: string | null;
  };
}

export interface ResumePoint {
  readonly phase: PlannedPhase;
  /** Starts at 1. */
  readonly number: number;
  readonly step: PlannedStep;
  readonly completedSteps: number;
  readonly totalSteps: number;
}

/** The first incomplete step. Null if all steps are complete and only the end of the run was not saved. */
export function resumePoint(run: Pick<Run, 'plan'>, state: RunState): ResumePoint | null {
  const phase = nextPhase(run, state);
  const step = phase?.batches.flat().find(({ id }) => !isComplete(state, id));
  if (phase === null || step === undefined) return null;
  const steps = run.plan.phases.flatMap(({ batches }) => batches.flat());
  return {
    phase,
    number: run.plan.phases.indexOf(phase) + 1,
    step,
    completedSteps: steps.filter(({ id }) => isComplete(state, id)).length,
    totalSteps: steps.length,
  };
}

/**
 * Lists what has changed since the run was planned.
 * @throws MusterError `run-mismatch` for changes that cannot be accepted: an unsupported plan, or missing nodes.
 */
export function resumeChanges(context: ResumeContext): readonly ResumeChange[] {
  checkPlanVersion(context.run.plan);
  checkPhases(context);
  checkNodes(context);
  checkSteps(context);
  return [...siteFileChange(context), ...versionChange(context), ...laptopChange(context)];
}

/** @throws MusterError `run-mismatch` if a change has not been accepted. */
export function checkAccepted(
  plan: Pick<Plan, 'clusterName' | 'operation' | 'limit'>,
  changes: readonly ResumeChange[],
  accepted: readonly ResumeChangeName[],
): void {
  const open = changes.filter(({ name }) => !accepted.includes(name));
  if (open.length === 0) return;
  const args = changes.flatMap(({ name }) => ['--accept', name]);
  const revert = open.some(({ name }) => name === 'site-file') ? revertSiteFile : [];
  throw new MusterError(
    'run-mismatch',
    `This run cannot be resumed as planned. ${open.map(({ what }) => what).join(' ')}`,
    {
      detail: open.flatMap(({ details }) => details).join('\n') || undefined,
      fix: [
        ...restartOr(plan, revert),
        { action: 'resume', target: plan.clusterName, args, purpose: 'To resume with the old plan anyway' },
      ],
    },
  );
}

const importSiteFile = commandStep('To import the site file', 'plan', 'site.yaml');
const revertSiteFile: Fix = ['Revert your changes, in the app or in the site file.', importSiteFile];

/** Offers a new run, after the steps that would allow resuming this one. */
function restartOr(plan: Pick<Plan, 'clusterName' | 'operation' | 'limit'>, steps: Fix): Fix {
  const purpose = steps.length === 0 ? 'To start a new run' : 'To start a new run instead';
  return [...steps, restartStep(plan, purpose), 'Completed steps are not repeated.'];
}

function mismatch(plan: Plan, message: string, steps: Fix): MusterError {
  return new MusterError('run-mismatch', message, { fix: restartOr(plan, steps) });
}

function checkPlanVersion(plan: Plan): void {
  if (plan.version === PLAN_VERSION) return;
  throw mismatch(
    plan,
    `This run uses plan format ${plan.version}, but this version of Muster supports format ${PLAN_VERSION}.`,
    [`Resume the run with Muster ${plan.madeWith}.`],
  );
}

function checkPhases({ run: { plan }, operation }: ResumeContext): void {
  const known = new Set(operation.phases.map(({ id }) => id));
  const unknown = plan.phases.find(({ id }) => !known.has(id));
  if (unknown === undefined) return;
  throw mismatch(plan, `The plan has a phase "${unknown.id}" that this version of Muster does not support.`, [
    `Resume the run with Muster ${plan.madeWith}.`,
  ]);
}

/** A node may be missing only if all its steps are complete. */
function checkNodes({ run: { plan }, operation, state, desired, removedNodes }: ResumeContext): void {
  // The process may have died between removing a node and saving its step.
  const removed = removedNodes.filter(({ reassignment }) => reassignment !== null);
  const settings = new Set([...desired.nodes, ...removed].map(({ id }) => id));
  const changing = new Set(operation.phases.filter((phase) => !repeats(phase)).map(({ id }) => id));
  const missing = plan.phases
    .filter(({ id }) => changing.has(id))
    .flatMap(({ batches }) => batches.flat())
    .filter(({ id, nodeId }) => nodeId !== null && !settings.has(nodeId) && !isComplete(state, id));
  const hasNode = [...new Set(missing.map(({ id }) => id.slice(id.indexOf('/') + 1)))];
  if (hasNode.length === 0) return;
  throw mismatch(
    plan,
    `The plan has unfinished steps for hosts that are no longer in the site file: ${hasNode.join(', ')}.`,
    ['Add the hosts to the site file again.', importSiteFile],
  );
}

/** Each remaining step must also be in the plan that would be made now. */
function checkSteps({ run: { plan }, operation, state, desired }: ResumeContext): void {
  for (const phase of operation.phases) {
    const open = plan.phases
      .filter(({ id }) => id === phase.id)
      .flatMap(({ batches }) => batches.flat())
      .filter(({ id }) => !isComplete(state, id));
    if (open.length === 0) continue;
    const known = new Set(phase.plan(desired).flatMap((batch) => batch.map(({ id }) => id)));
    const unknown = open.find(({ id }) => !known.has(id));
    if (unknown === undefined) continue;
    throw mismatch(
      plan,
      `The step "${unknown.title}" (${unknown.id}) no longer applies with the current site file and this version of Muster.`,
      revertSiteFile,
    );
  }
}

function siteFileChange({ run, desired, removedNodes, here }: ResumeContext): readonly ResumeChange[] {
  const now = desiredSettings({ ...desired, nodes: [...desired.nodes, ...removedNodes] });
  const changes = diffSettings(run.plan.desired, now);
  const edited = here.editedSiteFile;
  if (changes.length === 0 && edited === null) return [];
  const details = changeLines(changes, run.plan.desired, now);
  if (edited !== null)
    details.push(`${edited} was edited after the last import; resuming uses the imported version`);
  return [{ name: 'site-file', what: "The site's settings have changed.", details }];
}

function versionChange({ run, here }: ResumeContext): readonly ResumeChange[] {
  const { madeWith } = run.plan;
  if (madeWith === here.version) return [];
  const what = `The run was planned with Muster ${madeWith}, but this is ${here.version}.`;
  return [{ name: 'version', what, details: [] }];
}

function laptopChange({ run, here }: ResumeContext): readonly ResumeChange[] {
  if (run.owner.host === here.host) return [];
  const what = `The run was last active on ${run.owner.host}, but this laptop is ${here.host}. Make sure that it is not also resumed there.`;
  return [{ name: 'laptop', what, details: [] }];
}

const MAX_VALUE_LENGTH = 120;

/** One line for each added or removed node, and one for each other setting. */
function changeLines(changes: readonly SettingChange[], was: Plan['desired'], is: Plan['desired']): string[] {
  const lines = changes.map((change) => {
    const node = /^nodes\.(.+)\.[^.]+$/.exec(change.setting)?.[1];
    if (node !== undefined && !hasNode(was, node))
      return `node ${node} was added; this plan has no steps for it`;
    if (node !== undefined && !hasNode(is, node))
      return `node ${node} was removed; it has no remaining steps`;
    return `${change.setting}: was ${formatValue(change.was)}, now ${formatValue(change.is)}`;
  });
  return [...new Set(lines)];
}

function hasNode(settings: Plan['desired'], node: string): boolean {
  return Object.keys(settings).some((setting) => setting.startsWith(`nodes.${node}.`));
}

function formatValue(value: string | null): string {
  if (value === null) return 'not set';
  return value.length <= MAX_VALUE_LENGTH ? value : `${value.slice(0, MAX_VALUE_LENGTH)}…`;
}
