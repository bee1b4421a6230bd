import { Command, CommanderError, Help, type Option } from 'commander';
import { help } from '../../shared/words/cli.ts';
import {
  type CommandRunner,
  type CommonOptions,
  type OpenApp,
  reportError,
  runCommand,
} from './command-context.ts';
import { addAdoptCommands } from './commands/adopt.ts';
import { addBundleCommands } from './commands/bundle.ts';
import { addClusterCommands } from './commands/cluster.ts';
import { addDbCommands } from './commands/db.ts';
import { addHistoryCommands } from './commands/history.ts';
import { addImportCommand } from './commands/import.ts';
import { addLoginKeyCommands } from './commands/login-key.ts';
import { addNodeCommands } from './commands/nodes.ts';
import { addOpenCommand } from './commands/open.ts';
import { addOperationCommands } from './commands/operations.ts';
import { addPlanCommands } from './commands/plan.ts';
import { addProfileCommand } from './commands/profile.ts';
import { addResumeCommand } from './commands/resume.ts';
import { addRollbackCommand } from './commands/rollback.ts';
import { addSecretCommands, addVaultCommands } from './commands/secrets.ts';
import { addServeCommand } from './commands/serve.ts';
import { addSupportBundleCommand } from './commands/support-bundle.ts';
import { type ExitCode, exitCodes } from './exit-codes.ts';
import type { Terminal } from './terminal.ts';

export interface ProgramDeps {
  readonly terminal: Terminal;
  readonly openApp: OpenApp;
  readonly version: string;
}

const commandsWithVersion = ['bundle', 'import'];

/** Parses the arguments and runs one command. Errors are printed, not thrown. */
export async function runProgram(argv: readonly string[], deps: ProgramDeps): Promise<ExitCode> {
  let exit: ExitCode = exitCodes.ok;
  const program = new Command('muster').description(help.program);
  // commander reads global options anywhere in the line, and would take `--version` from a command that has its own.
  if (!argv.some((word) => commandsWithVersion.includes(word))) program.version(deps.version);
  program
    .option('--home <dir>', help.home)
    .option('--json', help.json, false)
    .option('--verbose', help.verbose, false)
    .addHelpText('after', `\n${help.footer}`)
    .configureHelp({ optionDescription })
    .showSuggestionAfterError()
    .exitOverride()
    .configureOutput({
      writeOut: (text) => deps.terminal.out(text),
      writeErr: (text) => deps.terminal.err(text),
    });
  const run: CommandRunner = async (work, access = 'write') => {
    const database = {
      readOnly: access === 'read-only',
      copy: access === 'copy',
      refusesChanges: access === 'refuse-changes',
    };
    exit = await runCommand({ ...deps, ...database, options: commonOptions(program) }, work);
  };
  const setExitCode = (code: ExitCode) => {
    exit = code;
  };
  addOpenCommand(program, run, {
    terminal: deps.terminal,
    options: () => commonOptions(program),
    setExitCode,
  });
  addPlanCommands(program, run);
  addOperationCommands(program, run);
  addNodeCommands(program, run);
  addAdoptCommands(program, run);
  addResumeCommand(program, run);
  addRollbackCommand(program, run);
  addClusterCommands(program, run);
  addProfileCommand(program, run);
  addImportCommand(program, run);
  addHistoryCommands(program, run);
  addSupportBundleCommand(program, run);
  addBundleCommands(program, run);
  addLoginKeyCommands(program, run);
  addSecretCommands(program, run);
  addVaultCommands(program, run);
  addDbCommands(program, run);
  addServeCommand(program, run);
  try {
    await program.parseAsync([...argv], { from: 'user' });
    return exit;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? exitCodes.ok : exitCodes.badInput;
    return reportError(error, deps.terminal, commonOptions(program));
  }
}

function commonOptions(program: Command): CommonOptions {
  const { home, json, verbose } = program.opts<{ home?: string; json: boolean; verbose: boolean }>();
  return { home: home ?? null, json, verbose };
}

/** Omits defaults that mean nothing to users: "(default: false)", "(default: [])". */
function optionDescription(option: Option): string {
  const hasEmptyDefault = option.defaultValue === false || typeof option.defaultValue === 'object';
  return hasEmptyDefault ? option.description : new Help().optionDescription(option);
}
