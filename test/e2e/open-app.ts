import { join } from 'node:path';
import { _electron, type Page } from '@playwright/test';
import { electronBinary } from '../../scripts/electron-binary.ts';
import type { MusterCli } from '../support/muster-cli.ts';
import { showEveryPhase } from './run-page.ts';
import { serveMuster } from './serve-muster.ts';
import { watchFaults } from './served-app.ts';

const root = join(import.meta.dirname, '../..');
const electron = electronBinary(root);

/** The running app, as a user sees it. */
export interface OpenApp {
  readonly name: 'desktop' | 'browser';
  readonly page: Page;
  /** Page errors and forbidden requests so far. */
  readonly faults: readonly string[];
  close(): Promise<void>;
}

/** Opens Muster on a CLI's data directory: in Electron if it is installed, otherwise in `browserPage`. */
export function openApp(
  cli: MusterCli,
  secrets: Readonly<Record<string, string>>,
  browserPage: Page,
): Promise<OpenApp> {
  return electron === null
    ? openBrowserFace(cli, secrets, browserPage)
    : openDesktopFace(cli, secrets, electron);
}

async function openBrowserFace(
  cli: MusterCli,
  secrets: Readonly<Record<string, string>>,
  page: Page,
): Promise<OpenApp> {
  const served = await serveMuster(cli, secrets);
  const faults = watchFaults(page, served.host);
  await showEveryPhase(page);
  await page.goto(served.url);
  return { name: 'browser', page, faults, close: served.stop };
}

async function openDesktopFace(
  cli: MusterCli,
  secrets: Readonly<Record<string, string>>,
  executablePath: string,
): Promise<OpenApp> {
  // A home of its own: Electron keeps its profile, and the lock of the only instance, below it.
  const env = { ...definedEnvironment(), ...secrets, HOME: cli.directory, MUSTER_HOME: cli.home };
  const desktop = await _electron.launch({
    executablePath,
    args: [root, '--no-sandbox', `--user-data-dir=${join(cli.directory, 'profile')}`],
    cwd: cli.directory,
    env: { ...env, TMPDIR: cli.temporary },
  });
  const page = await desktop.firstWindow();
  const faults = watchFaults(page, new URL(page.url()).host);
  return { name: 'desktop', page, faults, close: () => desktop.close() };
}

function definedEnvironment(): Record<string, string> {
  const defined = Object.entries(process.env).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, value] as const],
  );
  return Object.fromEntries(defined);
}
