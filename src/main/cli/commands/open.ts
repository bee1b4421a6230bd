import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { Command } from 'commander';
import { isSiteFilePath, siteFileExtensions } from '../../../shared/model/site-file-extensions.ts';
import { help } from '../../../shared/words/cli.ts';
import { openText } from '../../../shared/words/desktop.ts';
import { ensureElectron } from '../../platform/electron-binary.ts';
import { installDirectory } from '../../platform/resource-paths.ts';
import { stopSignals } from '../../platform/stop-signals.ts';
import type { CommandRunner, CommonOptions } from '../command-context.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import type { Terminal } from '../terminal.ts';
import { serve } from './serve.ts';

/** A crash within this time means that Electron cannot run here, for example without its sandbox or a system library. */
const START_MS = 15_000;
/** Muster itself exits with 1 after it has shown an error. */
const OWN_EXIT_CODES: readonly (number | null)[] = [0, 1];

interface OpenDeps {
  readonly terminal: Terminal;
  readonly options: () => CommonOptions;
  readonly setExitCode: (code: ExitCode) => void;
}

export function addOpenCommand(program: Command, run: CommandRunner, deps: OpenDeps): void {
  program
    .command('open [site.yaml]')
    .description(help.open)
    .option('--read-only', help.serve.readOnly, false)
    .action(async (file: string | undefined, { readOnly }: { readOnly: boolean }) => {
      // The app would ignore the file without a message.
      if (file !== undefined && !isSiteFilePath(file)) {
        deps.terminal.err(`${openText.notSiteFile(file, siteFileExtensions)}\n`);
        return deps.setExitCode(exitCodes.badInput);
      }
      // The desktop app opens the database itself, so this process must not.
      const args = [...(readOnly ? ['--read-only'] : []), ...(file === undefined ? [] : [resolve(file)])];
      const result = await runDesktopApp(deps.terminal, deps.options().home, args);
      if ('exitCode' in result) return deps.setExitCode(result.exitCode === 0 ? 0 : 1);
      deps.terminal.err(`${openText.inBrowser(result.reason)}\n`);
      if (file !== undefined) deps.terminal.err(`${openText.dropFile(file)}\n`);
      await run(
        (command) => serve(command, { port: 0, opensBrowser: hasDisplay() }),
        readOnly ? 'refuse-changes' : 'write',
      );
    });
}

function hasDisplay(): boolean {
  const { DISPLAY = '', WAYLAND_DISPLAY = '' } = process.env;
  return process.platform !== 'linux' || DISPLAY !== '' || WAYLAND_DISPLAY !== '';
}

/** Resolves when the app has quit, or with the reason why it cannot run. */
async function runDesktopApp(
  terminal: Terminal,
  home: string | null,
  args: readonly string[],
): Promise<{ readonly exitCode: number } | { readonly reason: string }> {
  if (!hasDisplay()) return { reason: openText.reasons.noDisplay };
  if (process.getuid?.() === 0) return { reason: openText.reasons.root };
  const root = installDirectory();
  const electron = await ensureElectron(root, {
    onStart: (text) => terminal.err(`${text}\n`),
    onProgress: (text) => terminal.status(text),
  });
  terminal.status('');
  if ('reason' in electron) return electron;
  // Terminals of Electron-based editors set this variable, which would start a plain Node.js.
  const { ELECTRON_RUN_AS_NODE: _, ...env } = process.env;
  const child = spawn(electron.path, [root, ...args], {
    env: { ...env, ...(home !== null && { MUSTER_HOME: resolve(home) }) },
    stdio: 'inherit',
  });
  return follow(child);
}

async function follow(child: ChildProcess): ReturnType<typeof runDesktopApp> {
  const startedAt = Date.now();
  // The app cancels its runs before it exits, so wait for it. On Windows, `kill` would end it at once.
  let wasStopRequested = false;
  const forward = () => {
    wasStopRequested = true;
    if (process.platform !== 'win32') child.kill('SIGTERM');
  };
  for (const signal of stopSignals) process.on(signal, forward);
  try {
    await once(child, 'exit');
  } catch (error) {
    return { reason: openText.reasons.start(error instanceof Error ? error.message : String(error)) };
  } finally {
    for (const signal of stopSignals) process.off(signal, forward);
  }
  return wasStopRequested ? { exitCode: child.exitCode ?? 1 } : resultOf(child, Date.now() - startedAt);
}

function resultOf(child: ChildProcess, durationMs: number): Awaited<ReturnType<typeof runDesktopApp>> {
  const { exitCode, signalCode } = child;
  const wasKilled = stopSignals.some((signal) => signal === signalCode) || signalCode === 'SIGKILL';
  if (wasKilled || OWN_EXIT_CODES.includes(exitCode) || durationMs > START_MS)
    return { exitCode: exitCode ?? 1 };
  if (signalCode === 'SIGTRAP' && restrictsUserNamespaces())
    return { reason: openText.reasons.sandbox(join(dirname(child.spawnfile), 'chrome-sandbox')) };
  return { reason: openText.reasons.start(signalCode ?? `exit code ${exitCode}`) };
}

/** Ubuntu does since 24.04. Chromium then needs its sandbox helper to be setuid root. */
function restrictsUserNamespaces(): boolean {
  const setting = '/proc/sys/kernel/apparmor_restrict_unprivileged_userns';
  return existsSync(setting) && readFileSync(setting, 'utf8').trim() === '1';
}
