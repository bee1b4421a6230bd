import type { Fix, FixAction, FixCommand, FixStep } from '../model/fix.ts';
import { runText } from './run.ts';

/** Logs, reports and other files use the text for the CLI. */
export type FrontEnd = 'cli' | 'app';

/** An action that has a command line. */
export type CommandAction = Exclude<FixAction, { action: 'unlock-vault' | 'resume-rollback' }>;

const SECRETS_BUTTON = '"Secrets" at the bottom of the window';

const runActions = {
  resume: { purpose: 'To continue', button: runText.resume },
  rollback: { purpose: 'To roll back the run', button: runText.rollBack },
} as const;

const unlockVault: Readonly<Record<FrontEnd, string>> = {
  cli: 'Run the command again in a terminal, and enter the passphrase when asked.',
  app: `Select ${SECRETS_BUTTON} and enter the passphrase.`,
};

const resumeRollback: Readonly<Record<FrontEnd, (target: string) => string>> = {
  cli: (target) =>
    `To resume the rollback, run \`muster rollback ${target}\`. If you used \`--only-failed\` or \`--to\`, add it again; without it, the whole run is rolled back.`,
  app: () =>
    `To resume the rollback, select "${runText.resumeRollback}" on the run screen and choose the same scope as before.`,
};

const inTerminal = (line: string) => `run \`${line}\` in a terminal`;
/** Only one process can open the database for writing, and the app has it open. */
const afterClosing = (line: string) => `close Muster and ${inTerminal(line)}`;

const commandsInApp: Readonly<Record<FixCommand, (line: string) => string>> = {
  'bundle trust': afterClosing,
  'bundle verify': afterClosing,
  'db backup': inTerminal,
  'db verify': inTerminal,
  down: afterClosing,
  plan: afterClosing,
  runs: inTerminal,
  'secret set': afterClosing,
  serve: afterClosing,
  show: inTerminal,
  status: inTerminal,
  unlock: afterClosing,
  up: afterClosing,
  'vault passphrase set': () => `select ${SECRETS_BUTTON}`,
};

/** One text for each step. It can contain output from hosts, so escape it before showing it. */
export function fixLines(fix: Fix | undefined, frontEnd: FrontEnd): readonly string[] {
  return (fix ?? []).map((step) => describeStep(step, frontEnd));
}

/** All steps as one paragraph; empty if there is no fix. */
export function describeFix(fix: Fix | undefined, frontEnd: FrontEnd): string {
  return fixLines(fix, frontEnd).join(' ');
}

/** For example `muster resume edge --without s3`. */
export function commandLine(step: CommandAction): string {
  const command = step.action === 'command' ? [step.command] : [step.action, step.target];
  return ['muster', ...command, ...(step.args ?? [])].filter((word) => word !== undefined).join(' ');
}

function describeStep(step: FixStep, frontEnd: FrontEnd): string {
  if (typeof step === 'string') return step;
  if (step.action === 'unlock-vault') return unlockVault[frontEnd];
  if (step.action === 'resume-rollback') return resumeRollback[frontEnd](step.target);
  const purpose =
    step.action === 'command' ? step.purpose : (step.purpose ?? runActions[step.action].purpose);
  return `${purpose}, ${frontEnd === 'cli' ? `run \`${commandLine(step)}\`` : instructionInApp(step)}.`;
}

function instructionInApp(step: CommandAction): string {
  if (step.action === 'command') return commandsInApp[step.command](commandLine(step));
  const select = `select "${runActions[step.action].button}" on the run screen`;
  // The button alone would hide options that matter: without --only-failed, the whole run is rolled back.
  return (step.args ?? []).length === 0 ? select : `${select} (command line: \`${commandLine(step)}\`)`;
}
