import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import type { CallContext } from '../../src/main/platform/call-context.ts';
import { run, tryRun } from './run-command.ts';

interface Requirement {
  readonly package: string;
  readonly command: string;
  readonly why: string;
}

/** The Debian packages that the machine needs, each detected by one command. */
const needs: readonly Requirement[] = [
  { package: 'mmdebstrap', command: 'mmdebstrap', why: "builds the hosts' base tree" },
  { package: 'debian-archive-keyring', command: '', why: "checks the packages' signatures" },
  { package: 'systemd-container', command: 'systemd-nspawn', why: 'runs the hosts' },
  { package: 'iproute2', command: 'ip', why: 'builds their network' },
  { package: 'openssh-client', command: 'ssh-keygen', why: 'makes their keys, logs in' },
  { package: 'openssl', command: 'openssl', why: 'hashes their passwords' },
  { package: 'zstd', command: 'zstd', why: 'packs container images' },
  { package: 'python3-pip', command: 'pip3', why: 'downloads the Ansible that ships with Muster' },
];
const keyring = '/usr/share/keyrings/debian-archive-keyring.gpg';

/** What the machine still needs to run a lab. */
export function missingPackages(): readonly Requirement[] {
  return needs.filter((need) => (need.command === '' ? !existsSync(keyring) : !onPath(need.command)));
}

/** Installs what a lab needs on this machine, and reports it first. @throws Error if this is not Debian or Ubuntu, or not root. */
export async function prepareMachine(ctx: CallContext): Promise<void> {
  if (process.platform !== 'linux') throw new Error('The lab needs Linux: its hosts are Linux containers.');
  if (process.getuid?.() !== 0) throw new Error('The lab needs root to run hosts: start it again with sudo.');
  const missing = missingPackages();
  if (missing.length > 0) await install(ctx, missing);
}

async function install(ctx: CallContext, missing: readonly Requirement[]): Promise<void> {
  const names = missing.map((need) => need.package);
  if (!(await isDebianLike())) {
    throw new Error(
      `This machine lacks ${names.join(', ')}, and only on Debian and Ubuntu can the lab install them.`,
    );
  }
  ctx.progress({ text: 'installing what this machine lacks, with apt-get (about 30 s):' });
  for (const need of missing) ctx.progress({ text: `  ${need.package}: ${need.why}` });
  const options = {
    signal: ctx.signal,
    env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' },
  };
  const args = ['install', '--yes', '-o', 'DPkg::Lock::Timeout=600', '--no-install-recommends', ...names];
  const first = await tryRun('apt-get', args, options);
  if (first.code === 0) return;
  // Package lists may be absent or older than the archive.
  await run('apt-get', ['update'], options);
  await run('apt-get', args, options);
}

async function isDebianLike(): Promise<boolean> {
  if (!existsSync('/etc/os-release')) return false;
  const release = await readFile('/etc/os-release', 'utf8');
  return /^ID(_LIKE)?=.*\b(debian|ubuntu)\b/m.test(release);
}

/** Makes this machine an ordinary Ansible control node. Muster does not need that; running the playbooks by hand does. */
export async function installAnsible(ctx: CallContext): Promise<void> {
  const ansible = { package: 'ansible-core', command: 'ansible-playbook', why: 'runs the playbooks by hand' };
  await installPackages(ctx, [ansible]);
}

/** Installs the packages whose command is missing. */
export async function installPackages(ctx: CallContext, packages: readonly Requirement[]): Promise<void> {
  const missing = packages.filter(({ command }) => !onPath(command));
  if (missing.length > 0) await install(ctx, missing);
}

export function onPath(command: string): boolean {
  const folders = [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin', '/sbin'];
  return folders.some((folder) => existsSync(join(folder, command)));
}
