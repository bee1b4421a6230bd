import { execFileSync, type SpawnOptions, spawn, spawnSync } from 'node:child_process';
import { copyFile, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type CallContext, rootContext } from '../src/main/platform/call-context.ts';
import { ensureElectron } from '../src/main/platform/electron-binary.ts';
import { defaultVersions, packDistribution } from '../test/lab/distribution/pack.ts';
import { createLab, type Lab, removeLab } from '../test/lab/lab.ts';
import { prepareMachine } from '../test/lab/machine.ts';
import { acceptOptions } from '../test/support/accepted-site.ts';
import { labSiteFile } from '../test/support/lab-site.ts';

/** The demo has its own lab, so that other labs are not touched. */
const LAB = 'demo';
const root = join(import.meta.dirname, '..');
const cli = join(root, 'out', 'main', 'cli.js');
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
  log('building Muster (about 10 s)');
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
    build();
    if (problem === null) return await demo(ctx, home);
    log(`${problem} The demo cannot boot hosts, so it opens the app without any.`);
    return interactive ? await openApp(home) : 0;
  } finally {
    await rm(home, { recursive: true, force: true });
  }
}

async function demo(ctx: CallContext, home: string): Promise<number> {
  log(
    'The demo builds five test hosts from Debian packages and boots them on a private network of this machine.',
  );
  log('Muster then installs a cluster on them. The first time takes up to 10 minutes, later about 3.');
  const version = defaultVersions.rke2;
  const bundle = await packDistribution(ctx, { distribution: 'rke2', version });
  log('booting 3 servers and 2 agents (about 15 s)');
  const lab = await createLab({ name: LAB, servers: 3, agents: 2, context: ctx });
  try {
    const site = join(home, 'site.yaml');
    // Only root can read the lab's key, and the app does not run as root.
    const key = join(home, 'id_ed25519');
    await copyFile(lab.keyPath, key);
    const options = { distribution: 'rke2', version, bundle, clusterName: 'demo' } as const;
    const text = labSiteFile(lab, options).replace(lab.keyPath, key);
    await writeFile(site, text, { mode: 0o600 });
    log(`installing the cluster: muster up ${site} (about 2 minutes)`);
    const code = await show(['node', cli, '--home', home, 'up', site, ...acceptOptions(text)]);
    if (code !== 0) return code;
    await showCluster(lab);
    return interactive ? await openApp(home) : 0;
  } finally {
    log('removing the hosts and everything else the demo created');
    // Cleanup needs its own context, because the other one may be aborted.
    await removeLab(LAB);
  }
}

async function showCluster(lab: Lab): Promise<void> {
  log('kubectl get nodes, on the first server:');
  const kubectl = '/var/lib/rancher/rke2/bin/kubectl --kubeconfig /etc/rancher/rke2/rke2.yaml';
  console.log(await lab.sh('server-1', `${kubectl} get nodes -o wide`));
  log('etcd voters:');
  const columns = 'NAME:.metadata.name,VOTER:.status.conditions[?(@.type=="EtcdIsVoter")].status';
  console.log(
    await lab.sh(
      'server-1',
      `${kubectl} get nodes -l node-role.kubernetes.io/etcd=true -o custom-columns='${columns}'`,
    ),
  );
}

async function openApp(home: string): Promise<number> {
  log('opening the app; closing it, or Ctrl-C, ends the demo and removes everything');
  const user = sudoUser();
  if (user !== null) {
    // If root installed the packages, the user cannot add Electron to them. `muster open` reports a failure.
    const onProgress = (text: string) => process.stdout.write(`        ${text}\r`);
    if ((process.env.DISPLAY ?? '') !== '') await ensureElectron(root, { onStart: log, onProgress });
    execFileSync('chown', ['-R', `${user.uid}:${user.gid}`, home]);
  }
  const code = await show([process.execPath, cli, '--home', home, 'open'], user ?? {});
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
