import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { openText } from '../../shared/words/desktop.ts';

const POLL_MS = 500;
/** An air-gapped network may drop packets instead of refusing them. */
const NO_DATA_MS = 20_000;

/**
 * The path of Electron's program in the checkout at `root`, or in `ELECTRON_OVERRIDE_DIST_PATH`; null if it is missing. Importing
 * the `electron` package would return it too, but would download it without progress.
 */
export function electronBinary(root: string): string | null {
  const copy = process.env.ELECTRON_OVERRIDE_DIST_PATH;
  const path = join(
    copy ?? join(root, 'node_modules/electron/dist'),
    programs[process.platform] ?? 'electron',
  );
  // The installer writes path.txt last. Without it, unpacking was interrupted.
  const isComplete = copy !== undefined || existsSync(join(root, 'node_modules/electron/path.txt'));
  return isComplete && existsSync(path) ? path : null;
}

const programs: Partial<Record<NodeJS.Platform, string>> = {
  darwin: 'Electron.app/Contents/MacOS/Electron',
  win32: 'electron.exe',
};

export interface DownloadProgress {
  onStart(text: string): void;
  onProgress(text: string): void;
}

/**
 * Finds Electron, or downloads it with the installer of the `electron` package. The installer verifies the checksum, and uses
 * `ELECTRON_MIRROR` and its cache of earlier downloads.
 */
export async function ensureElectron(
  root: string,
  progress: DownloadProgress,
): Promise<{ readonly path: string } | { readonly reason: string }> {
  const existing = electronBinary(root);
  if (existing !== null) return { path: existing };
  const copy = process.env.ELECTRON_OVERRIDE_DIST_PATH;
  if (copy !== undefined) return { reason: openText.reasons.notAt(copy) };
  const directory = join(root, 'node_modules/electron');
  if (!existsSync(join(directory, 'install.js'))) return { reason: openText.reasons.notInstalled };
  const { version } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
  progress.onStart(openText.downloading(String(version)));
  const error = await rm(join(directory, 'dist'), { recursive: true, force: true })
    .then(() => runInstaller(directory, progress))
    .catch((failure: unknown) => (failure instanceof Error ? failure.message : String(failure)));
  if (error !== null) return { reason: openText.reasons.download(error) };
  const path = electronBinary(root);
  return path === null ? { reason: openText.reasons.notInstalled } : { path };
}

/** @returns the installer's error, or null. */
async function runInstaller(directory: string, progress: DownloadProgress): Promise<string | null> {
  const dist = join(directory, 'dist');
  // The installer reports progress only after 30 s, so watch its temporary files instead.
  const temporary = mkdtempSync(join(tmpdir(), 'muster-electron-'));
  const child = spawn(process.execPath, [join(directory, 'install.js')], {
    env: { ...process.env, TMPDIR: temporary, TEMP: temporary, ELECTRON_GET_NO_PROGRESS: '1' },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  let last = { bytes: 0, at: Date.now() };
  const watching = setInterval(() => {
    const bytes = bytesIn(temporary);
    // Once `dist` exists, the download is complete and being unpacked.
    if (bytes !== last.bytes || existsSync(dist)) last = { bytes, at: Date.now() };
    if (bytes > 0) progress.onProgress(openText.downloaded(Math.round(bytes / 1e6)));
    if (Date.now() - last.at > NO_DATA_MS) child.kill();
  }, POLL_MS);
  try {
    const [stderr] = await Promise.all([text(child.stderr), once(child, 'close')]);
    if (child.exitCode === 0) return null;
    if (child.killed) return openText.noData;
    return /^\w*Error: (.+)$/m.exec(stderr)?.[1] ?? `exit code ${child.exitCode}`;
  } finally {
    clearInterval(watching);
    rmSync(temporary, { recursive: true, force: true });
  }
}

function bytesIn(directory: string): number {
  try {
    return readdirSync(directory, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .reduce((sum, { parentPath, name }) => sum + statSync(join(parentPath, name)).size, 0);
  } catch {
    // The installer has just moved the file to its cache.
    return 0;
  }
}
