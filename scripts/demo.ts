import { execFileSync, type SpawnOptions, spawn, spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { copyFile, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { type CallContext, rootContext } from '../src/main/platform/call-context.ts';
import { ensureElectron } from '../src/main/platform/electron-binary.ts';
import { defaultVersions, packDistribution } from '../test/lab/distribution/pack.ts';
import { downloadK3s, k3sRelease } from '../test/lab/k3s-release.ts';
import { kubernetesPath } from '../test/lab/kubernetes/build.ts';
import { createLab, type Lab, removeLab } from '../test/lab/lab.ts';
import { withLock } from '../test/lab/lock.ts';
import { prepareMachine } from '../test/lab/machine.ts';
import { cacheRoot, labPaths } from '../test/lab/paths.ts';
import { acceptOptions } from '../test/support/accepted-site.ts';
import { labSiteFile } from '../test/support/lab-site.ts';
import { showDayTwo } from './demo-day-two.ts';
import { deployWorkload } from './demo-workload.ts';

const VERSION = defaultVersions.k3s;
/** How long to wait for Ready nodes. In the app, the user has to start the install first. */
const READY_MINUTES = { afterInstall: 2, inApp: 60 };
const root = join(import.meta.dirname, '..');
const cli = join(root, 'out', 'main', 'cli.js');
const options = new Command('npm run demo --')
  .description('Boots test hosts on this machine, installs K3s on them, and opens the app. Needs root.')
  .option('--ha', 'install 3 servers instead of 1')
  .option('--day-two', 'install 3 servers, then remove the initial one, roll back, and replace a dead one')
  .option('--stand-in', "use the lab's stand-in for K3s instead of downloading the real one")
  .option('--name <lab>', 'the name of the lab, to run several demos at once', 'demo')
  .option('--no-build', 'use the existing build of Muster')
  .showHelpAfterError('For usage, run: npm run demo -- --help')
  .parse()
  .opts<{ ha?: true; dayTwo?: true; standIn?: true; name: string; build: boolean }>();
const startedAt = Date.now();
const interactive = process.stdout.isTTY === true;

const stop = new AbortController();
const onSignal = () => {
  // Handles every signal: a second Ctrl-C must not leave hosts behind.
  log('Stopping. Removing everything the demo created.');
  stop.abort(new Error('stopped'));
};
process.on('SIGINT', onSignal);
process.on('SIGTERM', onSignal);
// A terminal that is closed must not leave hosts behind either.
process.on('SIGHUP', onSignal);
// Writing to a closed terminal or pipe fails. Unhandled, that error would end the demo before its cleanup.
process.stdout.on('error', () => stop.abort(new Error('stopped')));

function log(text: string): void {
  console.log(`${((Date.now() - startedAt) / 1000).toFixed(0).padStart(4)} s  ${text}`);
}

/** Runs a program on this terminal. @returns its exit code. @throws Error when the demo has been stopped. */
function show(argv: readonly string[], user: SpawnOptions = {}): Promise<number> {
  stop.signal.throwIfAborted();
  const [command = '', ...rest] = argv;
  return new Promise((resolve, reject) => {
    const child = spawn(command, rest, { ...user, cwd: root, stdio: ['ignore', 'inherit', 'inherit'] });
    // The terminal already sends Ctrl-C to the program. A second SIGINT would end it at once.
    stop.signal.addEventListener('abort', () => child.kill('SIGTERM'), { once: true });
    child.once('error', reject);
    child.once('close', (code) => resolve(code ?? 130));
  });
}

function build(): void {
  if (!options.build) return;
  log('building Muster');
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    ['node_modules/electron-vite/bin/electron-vite.js', 'build'],
    { cwd: root, encoding: 'utf8' },
  );
  if (status !== 0) throw new Error(`The build failed:\n${stdout}${stderr}`);
}

async function main(): Promise<number> {
  const ctx = rootContext({ signal: stop.signal, progress: ({ text }) => log(text) });
  const home = await mkdtemp(join(tmpdir(), 'muster-demo-'));
  try {
    const problem = await prepareMachine(ctx).then(
      () => null,
      (error: unknown) => (error instanceof Error ? error.message : String(error)),
    );
    ctx.signal.throwIfAborted();
    if (problem === null) {
      // A second demo would use the hosts of the first, and remove them when it ends.
      const file = `${labPaths(options.name).lockFile}.held`;
      const what = `lab "${options.name}" (for a second demo, add --name)`;
      return await withLock(ctx, { file, what }, () => demo(ctx, home));
    }
    build();
    log(`${problem} The demo cannot boot hosts, so it opens the app without any.`);
    return interactive ? await openApp(home) : 0;
  } finally {
    await rm(home, { recursive: true, force: true });
  }
}

async function demo(ctx: CallContext, home: string): Promise<number> {
  build();
  log('The demo boots test hosts on a private network of this machine, and installs K3s on them.');
  const real = options.standIn ? null : await realK3s(ctx);
  if (real === null) log("Using the lab's stand-in for K3s, which runs the real Kubernetes.");
  const pack = (within: CallContext) => packDistribution(within, { distribution: 'k3s', version: VERSION });
  try {
    const lab = await bootHosts(ctx);
    const site = await writeSiteFile(lab, home);
    if (real === null && interactive && !options.dayTwo && !existsSync(await kubernetesPath())) {
      log('Kubernetes must be compiled first. Meanwhile, import the site in the app and look around.');
      return await openAppDuring(ctx, { home, file: site.path }, async (within) => {
        await symlink(await pack(within), site.bundle);
        log('The bundle is ready. In the app, open the Plan screen and start the install.');
        await showWorkload(within, lab, READY_MINUTES.inApp);
      });
    }
    await symlink(real ?? (await pack(ctx)), site.bundle);
    const code = await install(home, site, real !== null);
    if (code !== 0) return code;
    await showWorkload(ctx, lab, READY_MINUTES.afterInstall);
    const muster = (words: readonly string[]) => show(['node', cli, '--home', home, ...words]);
    if (options.dayTwo) await showDayTwo(ctx, { lab, log, muster });
    return interactive ? await openApp(home) : 0;
  } finally {
    log('removing the hosts and everything else the demo created');
    // Cleanup needs its own context, because the other one may be aborted.
    await removeLab(options.name);
  }
}

async function bootHosts(ctx: CallContext): Promise<Lab> {
  const servers = options.ha || options.dayTwo ? 3 : 1;
  log(`booting ${servers === 3 ? '3 servers' : '1 server (for 3, add --ha)'} and 2 agents`);
  // A demo that was killed has left its hosts, with a cluster on them.
  await removeLab(options.name, ctx);
  return createLab({ name: options.name, servers, agents: 2, bare: options.dayTwo ? 1 : 0, context: ctx });
}

async function install(home: string, site: { path: string; text: string }, isReal: boolean): Promise<number> {
  log(`installing the cluster: muster up ${site.path}`);
  const code = await show(['node', cli, '--home', home, 'up', site.path, ...acceptOptions(site.text)]);
  if (code !== 0 && isReal && !stop.signal.aborted)
    log('To try the stand-in instead, run: npm run demo -- --stand-in');
  return code;
}

/** The bundle of the real K3s, or null if it cannot be downloaded or cannot run here. */
async function realK3s(ctx: CallContext): Promise<string | null> {
  const directory = join(cacheRoot(), `k3s-${VERSION}`);
  if (!mayLowerOomScore()) {
    log('The real K3s cannot start pods here, because root lacks CAP_SYS_RESOURCE.');
    return null;
  }
  try {
    if (await downloadK3s(ctx, k3sRelease(VERSION), directory)) return directory;
    log(`Cannot reach github.com to download K3s ${VERSION}.`);
  } catch (error) {
    ctx.signal.throwIfAborted();
    log(`Cannot download K3s ${VERSION}: ${error instanceof Error ? error.message : String(error)}`);
  }
  return null;
}

function mayLowerOomScore(): boolean {
  const CAP_SYS_RESOURCE = 24n;
  const [, allowed = '0'] = /^CapBnd:\s*(\w+)/m.exec(readFileSync('/proc/self/status', 'utf8')) ?? [];
  return ((BigInt(`0x${allowed}`) >> CAP_SYS_RESOURCE) & 1n) === 1n;
}

/** The bundle does not exist yet. */
async function writeSiteFile(lab: Lab, home: string) {
  const [path, bundle, key] = [
    join(home, 'site.yaml'),
    join(home, `k3s-${VERSION}`),
    join(home, 'id_ed25519'),
  ];
  // Only root can read the lab's key, and the app does not run as root.
  await copyFile(lab.keyPath, key);
  // A host's root is an overlay, which cannot hold containerd's overlays.
  const variables = { snapshotter: 'native' };
  const cluster = { distribution: 'k3s', version: VERSION, bundle, clusterName: 'demo', variables } as const;
  const text = labSiteFile(lab, { ...cluster, hasSpares: true }).replace(lab.keyPath, key);
  await writeFile(path, text, { mode: 0o600 });
  return { path, bundle, text };
}

/** Runs `work` while the app is open. Closing the app cancels it. */
async function openAppDuring(
  ctx: CallContext,
  { home, file }: { readonly home: string; readonly file: string },
  work: (ctx: CallContext) => Promise<void>,
): Promise<number> {
  const closed = new AbortController();
  const signal = AbortSignal.any([ctx.signal, closed.signal]);
  const working = work({ ...ctx, signal }).catch((error: unknown) => {
    if (!signal.aborted)
      log(`The demo cannot continue: ${error instanceof Error ? error.message : String(error)}`);
  });
  try {
    return await openApp(home, file);
  } finally {
    closed.abort();
    await working;
  }
}

async function showWorkload(ctx: CallContext, lab: Lab, timeoutMinutes: number): Promise<void> {
  const pods = await deployWorkload(ctx, {
    nodes: lab.hosts.flatMap(({ name, role }) => (role === 'bare' ? [] : [name])),
    kubectl: (args, input = '') =>
      lab.exec('server-1', ['k3s', 'kubectl', ...args], { input, signal: ctx.signal }),
    timeoutMinutes,
  });
  log('The cluster is ready, and a workload runs in it:');
  console.log(pods);
  log('To watch it in the app, open a terminal on server-1 and run: sudo kubectl get pods -o wide --watch');
  log(
    'To see its pods move, drag agent-1 out of the cluster on the Topology screen, then review and start the plan.',
  );
  log(`Or cut the power of a host: sudo npm run lab -- kill agent-2 --name ${lab.name}`);
}

async function openApp(home: string, ...files: readonly string[]): Promise<number> {
  log('opening the app; closing it, or Ctrl-C, ends the demo and removes everything');
  const user = sudoUser();
  if (user !== null) {
    // If root installed the packages, the user cannot add Electron to them. `muster open` reports a failure.
    const onProgress = (text: string) => process.stdout.write(`        ${text}\r`);
    if ((process.env.DISPLAY ?? '') !== '') await ensureElectron(root, { onStart: log, onProgress });
    execFileSync('chown', ['-Rh', `${user.uid}:${user.gid}`, home]);
  }
  const code = await show([process.execPath, cli, '--home', home, 'open', ...files], user ?? {});
  return stop.signal.aborted ? 0 : code;
}

/** The user who ran sudo, if that user can run this checkout. The hosts need root, but the desktop app refuses to run as root. */
function sudoUser(): SpawnOptions | null {
  const { SUDO_UID = '0', SUDO_GID = '0' } = process.env;
  if (process.getuid?.() !== 0 || SUDO_UID === '0') return null;
  const [USER, , , , , HOME] = execFileSync('getent', ['passwd', SUDO_UID], { encoding: 'utf8' }).split(':');
  const env = { ...process.env, USER, HOME, XDG_RUNTIME_DIR: `/run/user/${SUDO_UID}` };
  const user = { uid: Number(SUDO_UID), gid: Number(SUDO_GID), env };
  return spawnSync(process.execPath, [cli, '--version'], user).status === 0 ? user : null;
}

try {
  process.exitCode = await main();
} catch (error) {
  log(
    stop.signal.aborted
      ? 'stopped'
      : `The demo failed: ${error instanceof Error ? error.message : String(error)}`,
  );
  process.exitCode = stop.signal.aborted ? 130 : 1;
}
