import {
  type ChildProcess,
  type ChildProcessByStdio,
  execFile,
  execFileSync,
  spawn,
} from 'node:child_process';
import { once } from 'node:events';
import { chmod, cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { _electron, chromium, type ElectronApplication, expect, type Page } from '@playwright/test';
import { createApp } from '../../src/main/app.ts';
import { importAccepted } from '../support/accepted-site.ts';
import { testElectron } from './machine.ts';

const root = join(import.meta.dirname, '../..');

/** `nobody`. Electron's sandbox does not work as root. */
export const USER_ID = 65_534;
export const asUser = ['setpriv', `--reuid=${USER_ID}`, `--regid=${USER_ID}`, '--clear-groups'];
/** The test display has no GPU. */
export const SOFTWARE_RENDERING = '--disable-gpu';

export interface OpenedApp {
  readonly electron: ElectronApplication;
  readonly page: Page;
}

export interface ConnectedApp {
  readonly page: Page;
  /** The app keeps running. */
  disconnect(): Promise<void>;
}

/** A top-level window, as the window manager reports it. */
export interface NativeWindow {
  readonly id: string;
  readonly pid: number;
  /** X, Y, width and height in pixels. */
  readonly bounds: readonly number[];
  readonly windowClass: string;
  readonly title: string;
}

/** A display with a window manager and notifications, and a copy of the built app, for an unprivileged user. */
export class Desktop {
  readonly directory: string;
  /** A copy of the project, because the user may not be able to read the original. */
  readonly appDirectory: string;
  /** Muster's data directory. */
  readonly home: string;
  readonly electronPath: string;
  readonly env: Record<string, string>;
  readonly #services: ChildProcess[] = [];

  private constructor(directory: string) {
    this.directory = directory;
    this.appDirectory = join(directory, 'app');
    this.electronPath = join(directory, 'electron', 'electron');
    const HOME = join(directory, 'user');
    this.home = join(HOME, '.local/share/muster');
    this.env = { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', HOME, LANG: 'en_US.UTF-8', NO_AT_BRIDGE: '1' };
  }

  static async start(): Promise<Desktop> {
    const electron = testElectron();
    if (electron === null) throw new Error('Electron cannot run here. See test/desktop/README.md.');
    const desktop = new Desktop(await mkdtemp(join(tmpdir(), 'muster-desktop-')));
    await chmod(desktop.directory, 0o755);
    try {
      await desktop.#copyApp(electron);
      await desktop.#resetUser();
      await desktop.#startServices();
      return desktop;
    } catch (error) {
      await desktop.stop();
      throw error;
    }
  }

  async #copyApp(electron: string): Promise<void> {
    const sqlite = ['package.json', 'lib', 'prebuilds'].map((name) => `node_modules/better-sqlite3/${name}`);
    for (const path of ['package.json', 'out', 'playbooks', 'resources', ...sqlite])
      await cp(join(root, path), join(this.appDirectory, path), { recursive: true });
    // Hard links save 250 MB, but need the same file system.
    const copy = (flags: string) =>
      promisify(execFile)('cp', [flags, dirname(electron), dirname(this.electronPath)]);
    await copy('-alT').catch(() => copy('-aT'));
    execFileSync('chmod', ['-R', 'a+rX', this.appDirectory]);
    const script = `#!/bin/sh\nexec ${asUser.join(' ')} ${this.electronPath} "$@"\n`;
    await writeFile(join(this.directory, 'electron-as-user'), script, { mode: 0o755 });
  }

  async #resetUser(): Promise<void> {
    await rm(join(this.directory, 'user'), { recursive: true, force: true, maxRetries: 5 });
    await mkdir(this.home, { recursive: true, mode: 0o700 });
    this.#giveToUser();
  }

  #giveToUser(): void {
    execFileSync('chown', ['-R', `${USER_ID}:${USER_ID}`, join(this.directory, 'user')]);
  }

  async #startServices(): Promise<void> {
    // The services also end if the test run is killed, and the app ends with its display.
    const start = (...argv: string[]) => {
      const child = spawn('setpriv', [...asUser.slice(1), '--pdeathsig', 'TERM', ...argv], {
        env: this.env,
        stdio: ['ignore', 'pipe', 'ignore'],
      });
      this.#services.push(child);
      return child.stdout;
    };
    const display = start(
      'Xvfb',
      '-displayfd',
      '1',
      '-screen',
      '0',
      '1600x1000x24',
      '-nolisten',
      'tcp',
      '-noreset',
    );
    this.env.DISPLAY = `:${await firstLine(display)}`;
    const bus = start('dbus-daemon', '--session', '--nofork', '--print-address');
    this.env.DBUS_SESSION_BUS_ADDRESS = await firstLine(bus);
    start('openbox');
    start('dunst');
    await expect(() => this.run('wmctrl', '-m')).toPass({ intervals: [50] });
  }

  /** Runs a program as the user. @returns its output. @throws if it fails. */
  async run(...argv: readonly string[]): Promise<string> {
    const [program = '', ...rest] = [...asUser, ...argv];
    const { stdout } = await promisify(execFile)(program, rest, { env: this.env, cwd: this.env.HOME });
    return stdout.trim();
  }

  /** Writes a file that only the user can read. @returns its path. */
  async file(name: string, content: string | Buffer): Promise<string> {
    const path = join(this.directory, 'user', name);
    await writeFile(path, content, { mode: 0o600 });
    execFileSync('chown', [`${USER_ID}:${USER_ID}`, path]);
    return path;
  }

  /** Saves a site before the app starts. */
  async importSite(text: string): Promise<void> {
    execFileSync('chown', ['-R', '0:0', join(this.directory, 'user')]);
    const decider = { confirm: () => Promise.resolve(false) };
    const app = await createApp({
      home: this.home,
      readOnly: false,
      prompt: null,
      decider,
      logSink: () => undefined,
    });
    importAccepted(app.deps, { text, fileName: 'site.yaml', directory: this.home });
    await app.close();
    this.#giveToUser();
  }

  /** Starts the app with its sandbox, and waits until the window is visible. */
  async open(args: readonly string[] = [], env: Readonly<Record<string, string>> = {}): Promise<OpenedApp> {
    const electron = await _electron.launch({
      executablePath: join(this.directory, 'electron-as-user'),
      args: [SOFTWARE_RENDERING, this.appDirectory, ...args],
      chromiumSandbox: true,
      cwd: this.directory,
      env: { ...this.env, ...env },
    });
    const page = await electron.firstWindow();
    await this.window(/Muster$/);
    return { electron, page };
  }

  /** Starts a program as the user, without waiting for it. `reset` ends it if it is the app. */
  spawn(
    argv: readonly string[],
    env: Readonly<Record<string, string>> = {},
  ): ChildProcessByStdio<null, Readable, Readable> {
    const [program = '', ...rest] = [...asUser, ...argv];
    return spawn(program, rest, {
      env: { ...this.env, ...env },
      cwd: this.env.HOME,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
  }

  /** Like `open`, but controls only the page. It also works for a package, whose fuses forbid inspecting the main process. */
  async connect(
    argv: readonly string[],
    env: Readonly<Record<string, string>> = {},
    beforeConnecting: () => Promise<unknown> = () => this.window(/Muster$/),
  ): Promise<ConnectedApp> {
    const child = this.spawn([...argv, SOFTWARE_RENDERING, '--remote-debugging-port=0'], env);
    const url = (await firstLine(child.stderr, /ws:\/\//)).split(' ').at(-1) ?? '';
    child.stderr.resume();
    await beforeConnecting();
    const browser = await chromium.connectOverCDP(url);
    const page = browser.contexts()[0]?.pages()[0];
    if (page === undefined) throw new Error('The app has no page.');
    return { page, disconnect: () => browser.close() };
  }

  /** Starts the app a second time. It hands its arguments to the first instance and exits. */
  async openAgain(...args: readonly string[]): Promise<void> {
    await this.run(this.electronPath, SOFTWARE_RENDERING, this.appDirectory, ...args);
  }

  /** Visible and minimized windows, but not hidden ones. */
  async windows(): Promise<readonly NativeWindow[]> {
    // It fails if a window closes while it is being listed.
    const list = await this.run('wmctrl', '-lpGx').catch(() => this.run('wmctrl', '-lpGx'));
    return list.split('\n').flatMap((line) => {
      const [id = '', , pid, x, y, width, height, windowClass = '', , ...title] = line.split(/\s+/);
      const bounds = [x, y, width, height].map(Number);
      return id === '' ? [] : [{ id, pid: Number(pid), bounds, windowClass, title: title.join(' ') }];
    });
  }

  /** Waits for a window. */
  async window(title: RegExp): Promise<NativeWindow> {
    let found: NativeWindow | undefined;
    await expect(async () => {
      found = (await this.windows()).find((window) => title.test(window.title));
      expect(found, `a window titled ${title}`).toBeDefined();
    }).toPass({ intervals: [50], timeout: 60_000 });
    if (found === undefined) throw new Error(`no window is titled ${title}`);
    return found;
  }

  /** Presses keys in a native window, through the X server. */
  async press(window: NativeWindow, ...keys: readonly string[]): Promise<void> {
    await this.run('xdotool', 'windowactivate', '--sync', window.id, 'key', '--delay', '60', ...keys);
  }

  /** Process ids of the app, including its helper processes. */
  async processes(): Promise<readonly number[]> {
    const pids = (await readdir('/proc')).filter((name) => /^\d+$/.test(name));
    const commands = await Promise.all(
      pids.map((pid) => readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '')),
    );
    const isOurs = (command = '') =>
      command.startsWith(this.directory) || command.includes(`--user-data-dir=${this.directory}`);
    return pids.filter((_, index) => isOurs(commands[index])).map(Number);
  }

  /** Renderers keep the arguments of the zygote that forked them. Only they have a compositor thread. */
  async renderers(): Promise<readonly number[]> {
    const threads = (
      await this.run('ps', '-L', '-o', 'pid=,comm=', '-p', (await this.processes()).join())
    ).split('\n');
    return threads.filter((line) => line.endsWith(' Compositor')).map((line) => Number.parseInt(line, 10));
  }

  async killApp(): Promise<void> {
    await expect(async () => {
      const pids = await this.processes();
      // This throws if a process has just exited, and is then retried.
      for (const pid of pids) process.kill(pid, 'SIGKILL');
      expect(pids).toEqual([]);
    }).toPass({ intervals: [50] });
  }

  /** Ends the app, and deletes its data and settings. */
  async reset(): Promise<void> {
    await this.killApp();
    await this.#resetUser();
  }

  async stop(): Promise<void> {
    await this.killApp();
    for (const service of this.#services.toReversed()) {
      if (service.kill()) await once(service, 'exit');
    }
    await rm(this.directory, { recursive: true, force: true });
  }
}

/** @throws Error if the output ends without a matching line. */
export async function firstLine(output: Readable, pattern = /./): Promise<string> {
  for await (const line of createInterface({ input: output })) if (pattern.test(line)) return line;
  throw new Error(`The program exited without printing a line that matches ${pattern}.`);
}
