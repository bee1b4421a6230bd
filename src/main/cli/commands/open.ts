import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { dirname, resolve } from 'node:path';
import type { Command } from 'commander';
import { help } from '../../../shared/words/cli.ts';
import { openText } from '../../../shared/words/desktop.ts';
import { ensureElectron } from '../../platform/electron-binary.ts';
import { shippedDirectory } from '../../platform/resource-paths.ts';
import type { CommandRunner, CommonOptions } from '../command-context.ts';
import type { Terminal } from '../terminal.ts';
import { serve } from './serve.ts';

/** A crash within this time means that Electron cannot run here, for example without its sandbox or a system library. */
const START_MS = 15_000;
/** The exit code of the dynamic linker if a library is missing. */
const MISSING_LIBRARY = 127;

interface OpenDeps {
  readonly terminal: Terminal;
  readonly options: () => CommonOptions;
  readonly setExitCode: (code: 0 | 1) => void;
}

export function addOpenCommand(program: Command, run: CommandRunner, deps: OpenDeps): void {
  program
    .command('open')
    .description(help.open)
    .action(async () => {
      // The desktop app opens the database itself, so this process must not.
      const result = await runDesktopApp(deps.terminal, deps.options().home);
      if ('exitCode' in result) return deps.setExitCode(result.exitCode === 0 ? 0 : 1);
      deps.terminal.err(`${openText.inBrowser(result.reason)}\n`);
      await run((command) => serve(command, { port: 0, opensBrowser: hasDisplay() }));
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
): Promise<{ readonly exitCode: number } | { readonly reason: string }> {
  if (!hasDisplay()) return { reason: openText.reasons.noDisplay };
  if (process.getuid?.() === 0) return { reason: openText.reasons.root };
  const root = dirname(shippedDirectory('playbooks', 'ansible.cfg'));
  const electron = await ensureElectron(root, {
    onStart: (text) => terminal.err(`${text}\n`),
    onProgress: (text) => terminal.status(text),
  });
  terminal.status('');
  if ('reason' in electron) return electron;
  // Terminals of Electron-based editors set this variable, which would start a plain Node.js.
  const { ELECTRON_RUN_AS_NODE: _, ...env } = process.env;
  const child = spawn(electron.path, [root], {
    env: { ...env, ...(home !== null && { MUSTER_HOME: resolve(home) }) },
    stdio: 'inherit',
  });
  return follow(child);
}

async function follow(child: ChildProcess): ReturnType<typeof runDesktopApp> {
  const startedAt = Date.now();
  // The terminal sends Ctrl-C to the app directly.
  const ignore = () => undefined;
  const forward = () => child.kill('SIGTERM');
  process.on('SIGINT', ignore).on('SIGTERM', forward);
  try {
    await once(child, 'exit');
  } catch (error) {
    return { reason: openText.reasons.start(error instanceof Error ? error.message : String(error)) };
  } finally {
    process.off('SIGINT', ignore).off('SIGTERM', forward);
  }
  const { exitCode, signalCode } = child;
  const hasCrashed = exitCode === MISSING_LIBRARY || signalCode === 'SIGTRAP' || signalCode === 'SIGABRT';
  if (!hasCrashed || Date.now() - startedAt > START_MS) return { exitCode: exitCode ?? 1 };
  return { reason: openText.reasons.start(signalCode ?? `exit code ${exitCode}`) };
}
