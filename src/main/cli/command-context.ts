import type { VaultStatus } from '../../shared/contract/vault.ts';
import { MusterError, toWireError } from '../../shared/model/error.ts';
import { oneLine, visible } from '../../shared/rules/text/plain-text.ts';
import { vaultText } from '../../shared/words/cli.ts';
import type { App, AppOptions } from '../app.ts';
import { type CallContext, type Progress, rootContext } from '../platform/call-context.ts';
import { createLogger } from '../platform/log.ts';
import { progressText } from '../use-cases/runs/run-log.ts';
import { type ExitCode, exitCodeOf } from './exit-codes.ts';
import { askHostKey } from './host-key-prompt.ts';
import { createInterrupts } from './interrupts.ts';
import { errorJson, errorLines } from './output/error.ts';
import type { Terminal } from './terminal.ts';

export interface CommonOptions {
  /** The data directory; null for the default. */
  readonly home: string | null;
  readonly json: boolean;
  readonly verbose: boolean;
}

export interface CommandContext {
  readonly terminal: Terminal;
  readonly options: CommonOptions;
  readonly ctx: CallContext;
  readonly app: App;
  /** While `work` runs, the first Ctrl-C only sets `ctx.stopSoon`. */
  withGracefulStop<T>(work: () => Promise<T>): Promise<T>;
  /** Prints one JSON line, only with `--json`. */
  json(value: unknown): void;
  /** Prints a document unchanged, or as one JSON line with `--json`. */
  printDocument(type: 'inventory' | 'site-file' | 'kubeconfig', text: string): void;
  /** Prints text, only without `--json`. Control characters are escaped, because text can come from a host. */
  print(...lines: readonly string[]): void;
}

export type OpenApp = (options: AppOptions) => Promise<App>;

/** Runs the action of a command. See `CommandRequest` for the kinds of database access; the default is `write`. */
export type CommandRunner = (
  work: (command: CommandContext) => Promise<ExitCode>,
  access?: 'write' | 'read-only' | 'copy' | 'refuse-changes',
) => Promise<void>;

export interface CommandRequest {
  readonly terminal: Terminal;
  readonly openApp: OpenApp;
  readonly options: CommonOptions;
  /** Opens the database read-only, so that the command works while another process is writing. */
  readonly readOnly?: boolean;
  /** Uses an in-memory copy of the database. Nothing is saved. */
  readonly copy?: boolean;
  /** Starts the app in read-only mode. */
  readonly refusesChanges?: boolean;
}

/**
 * Opens the app, runs a command with Ctrl-C bound to its signals, and closes the app. Errors are printed and become the
 * exit code.
 */
export async function runCommand(
  request: CommandRequest,
  work: (command: CommandContext) => Promise<ExitCode>,
): Promise<ExitCode> {
  const { terminal, options } = request;
  const interrupts = createInterrupts(process, (text) => terminal.err(text));
  try {
    const app = await request.openApp({
      home: options.home,
      readOnly: request.readOnly ?? false,
      copy: request.copy ?? false,
      refusesChanges: request.refusesChanges ?? false,
      prompt: terminal.interactive
        ? (ctx, question) => terminal.askSecret(question, { signal: ctx.signal })
        : null,
      decider: { confirm: (ctx, offer) => askHostKey(ctx, terminal, offer) },
      logSink: () => undefined,
    });
    try {
      const before = app.vaultKey.status();
      const exit = await work({
        terminal,
        options,
        app,
        ctx: rootContext({
          signal: interrupts.signal,
          stopSoon: interrupts.stopSoon,
          progress: options.json ? () => undefined : createProgressLine(terminal),
          log: createLogger({ sink: () => undefined, redact: app.deps.vault.redact }),
        }),
        withGracefulStop: interrupts.withGracefulStop,
        json: (value) => options.json && terminal.out(`${JSON.stringify(value)}\n`),
        printDocument: (type, text) =>
          terminal.out(options.json ? `${JSON.stringify({ type, text })}\n` : text),
        print: (...lines) =>
          !options.json && lines.length > 0 && terminal.out(`${visible(lines.join('\n'))}\n`),
      });
      if (before.state === 'empty' && !options.json) offerPassphrase(terminal, app.vaultKey.status());
      return exit;
    } finally {
      await app.close();
    }
  } catch (error) {
    return reportError(error, terminal, options);
  } finally {
    interrupts.dispose();
  }
}

/** Printed once, by the command that created the key file. */
function offerPassphrase(terminal: Terminal, { keyStorage, keyFile }: VaultStatus): void {
  if (!terminal.interactive || !keyStorage.includes('key-file') || keyStorage.length > 1) return;
  terminal.out(vaultText.keyFileWarning(keyFile) + vaultText.protect);
}

/** Prints an error as text or JSON, and returns its exit code. */
export function reportError(
  error: unknown,
  terminal: Terminal,
  options: Pick<CommonOptions, 'json' | 'verbose'>,
): ExitCode {
  const printable =
    error instanceof MusterError || options.verbose
      ? error
      : new MusterError('internal', toWireError(error).message, {
          fix: 'This is a bug in Muster. Run the command again with `--verbose` and include the output in a bug report.',
        });
  if (options.json) terminal.out(`${errorJson(printable)}\n`);
  else terminal.err(`${errorLines(printable).join('\n')}\n`);
  return exitCodeOf(toWireError(error).code);
}

/** Limits redraws, because an upload reports every chunk. */
const REDRAW_MS = 250;

/** Shows progress in the status line of the terminal. */
export function createProgressLine(
  terminal: Pick<Terminal, 'status'>,
  now: () => number = Date.now,
): (progress: Progress) => void {
  let drawnAt = Number.NEGATIVE_INFINITY;
  return (progress) => {
    if (now() - drawnAt < REDRAW_MS) return;
    drawnAt = now();
    terminal.status(`      ${progressText({ ...progress, text: oneLine(progress.text) })}`);
  };
}
