import { type Fix, type FixAction, type FixCommand, type FixStep, RUN_PLACEHOLDER } from '../model/fix.ts';
import type { RunId } from '../model/ids.ts';
import { type OperationId, operationInfo } from '../operations/index.ts';
import { adoptText } from './adopt.ts';
import { fleetText } from './fleet.ts';
import { historyText } from './history.ts';
import { watchJoinText } from './onboard.ts';
import { planText } from './plan.ts';
import { fixText, resumeText, rollbackText, runText } from './run.ts';
import { secretsText } from './secrets.ts';
import { shellText } from './shell.ts';
import { siteFileText } from './site-file.ts';
import { topologyText } from './topology.ts';

/** Logs, reports and other files use the text for the CLI. */
export type FrontEnd = 'cli' | 'app';

/** An action that has a command line. */
export type CommandAction = Exclude<FixAction, { action: 'unlock-vault' | 'instruction' }>;
type RunAction = Exclude<CommandAction, { action: 'command' }>;

const screenNamed = (title: string) => `the ${title} screen`;
const FLEET_SCREEN = screenNamed(fleetText.title);
const PLAN_SCREEN = screenNamed(planText.title);
const TOPOLOGY_SCREEN = screenNamed(topologyText.title);
const RUN_SCREEN = screenNamed(runText.nav);
const HISTORY_SCREEN = `${screenNamed(historyText.title)} ("${historyText.open}" on ${RUN_SCREEN})`;
const SECRETS_BUTTON = `"${shellText.statusBar.vault}" at the bottom of the window`;
const CLUSTER_SETTINGS = `"${topologyText.cluster.open}" on ${TOPOLOGY_SCREEN}`;

/** Fixes for settings that can be changed both in the app and in a site file. */
export const settingFixes = {
  bundle: `Set the bundle directory of the cluster (${CLUSTER_SETTINGS}, or "bundle" in a site file).`,
  /** A clause, so that it can follow an alternative. */
  version: `correct the version of the cluster (${CLUSTER_SETTINGS}, or "version" in a site file)`,
  initialServer: 'Make exactly one server the initial server ("initial: true" in a site file).',
} as const;

export const SAME_ROLLBACK_OPTION =
  'If you used `--only-failed` or `--to`, use the same option again. Otherwise, the whole run is rolled back.';

const runActions = {
  resume: { purpose: 'To continue', button: runText.resume },
  rollback: { purpose: 'To roll back the run', button: runText.rollBack },
  'resume-rollback': { purpose: 'To resume the rollback', button: runText.resumeRollback },
} as const;

const unlockVault: Readonly<Record<FrontEnd, string>> = {
  cli: 'Run the command again in a terminal, and enter the passphrase when asked.',
  app: `Select ${SECRETS_BUTTON} and enter the passphrase.`,
};

/** Follows the instruction to resume a rollback whose limit is not known. */
const sameScope: Readonly<Record<FrontEnd, string>> = {
  cli: SAME_ROLLBACK_OPTION,
  app: 'Choose the same scope as before.',
};

const inTerminal = (step: CommandAction) => `run \`${commandLine(step)}\` in a terminal`;
/** Only one process can open the database for writing, and the app has it open. */
const afterClosing = (step: CommandAction) => `close Muster and ${inTerminal(step)}`;

const commandsInApp: Readonly<Record<FixCommand, (step: CommandAction) => string>> = {
  adopt: () => `select "${adoptText.readAgain}" on ${FLEET_SCREEN}`,
  'bundle trust': afterClosing,
  'bundle verify': afterClosing,
  'db backup': inTerminal,
  'db verify': inTerminal,
  down: uninstallInApp,
  export: inTerminal,
  forget: () => `select "${adoptText.readAgain}" on ${FLEET_SCREEN}, then "${adoptText.forget}"`,
  manage: (step) => planInApp('manage', step),
  onboard: (step) => planInApp('onboard', step),
  plan: () => `select "${siteFileText.button}" on ${FLEET_SCREEN}`,
  remove: removeInApp,
  replace: replaceInApp,
  restart: restartInApp,
  runs: inTerminal,
  'secret set': () => `select "${secretsText.button}" next to the site on ${FLEET_SCREEN}`,
  serve: afterClosing,
  show: inTerminal,
  status: inTerminal,
  unlock: afterClosing,
  unmanage: (step) => planInApp('unmanage', step),
  up: (step) => planInApp('install', step),
  'vault passphrase set': () => `select ${SECRETS_BUTTON}`,
};

/**
 * One text for each step. It can contain output from hosts, so escape it before showing it.
 * @param shownRun the run that the app shows with this text, if any.
 */
export function fixLines(fix: Fix | undefined, frontEnd: FrontEnd, shownRun?: RunId): readonly string[] {
  return (fix ?? []).map((step) => describeStep(step, frontEnd, shownRun));
}

/** All steps as one paragraph; empty if there is no fix. */
export function describeFix(fix: Fix | undefined, frontEnd: FrontEnd, shownRun?: RunId): string {
  return fixLines(fix, frontEnd, shownRun).join(' ');
}

/** For example `muster resume edge --without s3`. */
export function commandLine(step: CommandAction): string {
  const command =
    step.action === 'command'
      ? [step.command]
      : [step.action === 'resume-rollback' ? 'rollback' : step.action, step.target];
  return ['muster', ...command, ...(step.args ?? [])].filter((word) => word !== undefined).join(' ');
}

function describeStep(step: FixStep, frontEnd: FrontEnd, shownRun: RunId | undefined): string {
  if (typeof step === 'string') return step;
  if (step.action === 'unlock-vault') return unlockVault[frontEnd];
  if (step.action === 'instruction')
    return frontEnd === 'cli' ? `${step.text} (${step.cliHint}).` : `${step.text}.`;
  const text = `${purposeOf(step)}, ${frontEnd === 'cli' ? `run \`${commandLine(step)}\`` : instructionInApp(step, shownRun)}.`;
  return step.action === 'resume-rollback' && step.args === undefined
    ? `${text} ${sameScope[frontEnd]}`
    : text;
}

function purposeOf(step: CommandAction): string {
  if (step.action === 'command') return step.purpose;
  return ('purpose' in step ? step.purpose : undefined) ?? runActions[step.action].purpose;
}

/** An option that has no control needs the command line. The button alone would do something else, such as roll back the whole run. */
function instructionInApp(step: CommandAction, shownRun: RunId | undefined): string {
  if (step.args?.includes('--new-cluster')) return confirmNewCluster(shownRun);
  if (step.action === 'command') return commandsInApp[step.command](step);
  const select = selectRunButton(step, shownRun);
  const [option, value] = step.args ?? [];
  switch (option) {
    case undefined:
      // The dialog preselects the failed hosts, and offers no choice if there are none.
      return isWholeRollback(step) ? `${select}, then "${rollbackText.scopes.all}" if asked` : select;
    case '--only-failed':
      return `${select}, then "${rollbackText.scopes.onlyFailedName}"`;
    case '--accept':
      return `${select}, then "${resumeText.accept}"`;
    case '--without':
      return `${select}. When the run fails to connect to ${value}, select "${fixText.labels.without}"`;
    default:
      return afterClosing(step);
  }
}

/** Only a blocked run has this button. After a dry run, there is no run yet. */
function confirmNewCluster(shownRun: RunId | undefined): string {
  const select = `select "${fixText.labels['new-cluster']}" on ${RUN_SCREEN}`;
  return shownRun === undefined
    ? `start the run on ${PLAN_SCREEN}. When preflight blocks the run, ${select}`
    : select;
}

/** The Run screen opens the latest run, which may not be the one to roll back. History has no id column, but its filter matches ids. */
function selectRunButton({ action, target }: RunAction, shownRun: RunId | undefined): string {
  const button = `"${runActions[action].button}"`;
  if (action === 'resume' || target === undefined || target === shownRun)
    return `select ${button} on ${RUN_SCREEN}`;
  const find = target === RUN_PLACEHOLDER ? '' : `, filter by ${target}`;
  return `go to ${HISTORY_SCREEN}${find} and open the run. Select ${button}`;
}

/** For a step without options. A resumed rollback without `args` has an unknown scope. */
function isWholeRollback({ action, args }: RunAction): boolean {
  return action === 'rollback' || (action === 'resume-rollback' && args !== undefined);
}

function planInApp(operation: OperationId, step: CommandAction): string {
  const [, option, hosts] = step.args ?? [];
  const select = `open ${PLAN_SCREEN} and select "${operationInfo(operation).title}"`;
  // The Plan screen lists the removals and asks for the cluster's name.
  if (option === undefined || option === '--remove') return select;
  if (option === '--fix') return `${select}, then "${planText.fix}"`;
  if (option === '--watch-join') return `${select}, then "${watchJoinText.option}"`;
  if (option !== '--limit') return afterClosing(step);
  const names = hosts === 'NODE' ? '' : ` (${hosts?.replaceAll(',', ', ')})`;
  return `${select}, then "${planText.limit.enable}"${names}`;
}

/** The topology editor can only remove a node that still has a role. A host that was removed while it was down needs the command. */
function removeInApp(step: CommandAction): string {
  const [node = 'the node'] = step.args ?? [];
  const { zones, plan } = topologyText;
  return `drag ${node} to "${zones.unassigned}" on ${TOPOLOGY_SCREEN} and select "${plan}". If it has no role there, ${afterClosing(step)}`;
}

/** Without another host, the node is reinstalled. The app has no control for that. */
function replaceInApp(step: CommandAction): string {
  const [node, option, spare] = step.args ?? [];
  if (option !== '--with') return afterClosing(step);
  const { zones, plan } = topologyText;
  return `give ${spare} the role of ${node} on ${TOPOLOGY_SCREEN}, drag ${node} to "${zones.unassigned}" and select "${plan}"`;
}

function restartInApp({ args = [] }: CommandAction): string {
  const select = `open ${PLAN_SCREEN} and select "${planText.restart}"`;
  return args.length === 0 ? select : `${select}, then "${planText.limit.enable}" (${args.join(', ')})`;
}

/** Names the cluster, because the Plan screen may open with another one. */
function uninstallInApp(step: CommandAction): string {
  const [cluster = 'the cluster', option] = step.args ?? [];
  if (option !== undefined) return afterClosing(step);
  return `open ${PLAN_SCREEN} of ${cluster} and select "${operationInfo('uninstall').title}"`;
}
