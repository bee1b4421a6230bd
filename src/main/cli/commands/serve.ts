import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type Command, InvalidArgumentError } from 'commander';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { help, serveText } from '../../../shared/words/cli.ts';
import { createLogger, type LogSink } from '../../platform/log.ts';
import { createWebServer } from '../../serve/web-server.ts';
import type { CommandContext, CommandRunner } from '../command-context.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';

export function addServeCommand(program: Command, run: CommandRunner): void {
  program
    .command('serve')
    .description(help.serve.command)
    .option('--port <number>', help.serve.port, portNumber, 0)
    .option('--read-only', help.serve.readOnly, false)
    .action(({ port, readOnly }: { port: number; readOnly: boolean }) =>
      run((command) => serve(command, { port }), readOnly ? 'refuse-changes' : 'write'),
    );
}

function portNumber(text: string): number {
  const port = Number(text);
  if (Number.isInteger(port) && port >= 0 && port <= 65535) return port;
  throw new InvalidArgumentError('Expected a port number from 0 to 65535.');
}

interface ServeArguments {
  readonly port: number;
  readonly opensBrowser?: boolean;
}

export async function serve(command: CommandContext, args: ServeArguments): Promise<ExitCode> {
  const { app, ctx, terminal } = command;
  // Ask now, because the user may not look at this terminal later. Without a terminal, the browser asks.
  const secrets = app.vaultKey.status();
  if (terminal.interactive && secrets.state === 'locked' && secrets.opensWithPassphrase)
    await app.deps.vault.requireKey(ctx);
  // The app shows internal errors without their stack trace, so print it here.
  const sink: LogSink = ({ level, text }) => {
    if (level === 'warn' || level === 'error') terminal.err(`${visible(text)}\n`);
  };
  const server = await createWebServer({
    handlers: app.handlers,
    rendererDirectory: app.rendererDirectory,
    port: args.port,
    redirectsOnce: args.opensBrowser ?? false,
    log: createLogger({ sink, redact: app.deps.vault.redact }),
  });
  try {
    command.print(serveText.open(server.url), serveText.hint);
    command.json({ type: 'serving', url: server.url });
    if (server.redirectUrl !== null) openBrowser(server.redirectUrl);
    if (!ctx.signal.aborted) await once(ctx.signal, 'abort');
  } finally {
    await server.close();
  }
  return exitCodes.ok;
}

/** A failure is ignored, because the link is printed too. */
function openBrowser(url: string): void {
  // Detached, so that Ctrl-C does not close a browser that this started.
  const child = spawn('xdg-open', [url], { stdio: 'ignore', detached: true });
  child.on('error', () => undefined).unref();
}
