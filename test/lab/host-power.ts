import { spawn } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { CallContext } from '../../src/main/platform/call-context.ts';
import { withDeadline } from '../../src/main/platform/call-context.ts';
import { createCgroup, killCgroup, processesIn } from './cgroups.ts';
import { moduleBinds } from './kernel.ts';
import { networkScript } from './network.ts';
import type { HostPaths } from './paths.ts';
import type { HostInLab, HostState } from './state.ts';

const bootLimitMs = 60_000;
/** Whether the machine uses only cgroup v2. */
const isUnified = existsSync('/sys/fs/cgroup/cgroup.controllers');

/** Switches a host on and waits until its sshd listens. The host must be off. */
export async function bootHost(ctx: CallContext, at: HostInLab): Promise<void> {
  const { host, own } = at;
  const groups = await createCgroup(isUnified ? `${own.cgroup}/loop` : own.cgroup);
  await writeFile(own.networkScript, networkScript(at));
  await writeFile(own.superviseScript, superviseScript(host, own, groups));
  const log = openSync(own.console, 'a');
  // Its own session: the host outlives the command that booted it.
  const supervisor = spawn('sh', [own.superviseScript], { detached: true, stdio: ['ignore', log, log] });
  closeSync(log);
  supervisor.unref();
  const dead = new AbortController();
  supervisor.once('exit', () => {
    const output = readFileSync(own.console, 'utf8').trim().split('\n').slice(-8).join('\n');
    dead.abort(new Error(`${host.name} powered off during boot. Console output: ${output || 'nothing'}`));
  });
  await waitForSshd({ ...ctx, signal: AbortSignal.any([ctx.signal, dead.signal]) }, host.name, own);
}

/** Waits until a host's sshd listens. With `not`, it waits for a boot other than the one with that first process. */
export async function waitForSshd(
  ctx: CallContext,
  name: string,
  own: HostPaths,
  not?: number,
): Promise<void> {
  const limit = { ms: bootLimitMs, what: `Booting ${name} (its console is in ${own.console})` };
  await withDeadline(ctx, limit, async ({ signal }) => {
    for (;;) {
      const leader = await leaderOf(own);
      if (leader !== undefined && leader !== not && (await listens(leader, 22))) return;
      await sleep(50);
      signal.throwIfAborted();
    }
  });
}

/** The first process of a running host, as this machine numbers it; undefined when the host is off. */
export async function leaderOf(own: HostPaths): Promise<number | undefined> {
  for (const pid of await processesIn(own.cgroup)) {
    const status = await readFile(`/proc/${pid}/status`, 'utf8').catch(() => '');
    if (/^NSpid:\t\d+\t1$/m.test(status) && /^Name:\t(systemd|init)$/m.test(status)) return pid;
  }
  return undefined;
}

/** Kills a host like a power failure: nothing is flushed. */
export async function powerOff(own: HostPaths): Promise<void> {
  await killCgroup(own.cgroup);
}

/** Whether a TCP port is listening in a process's network namespace. It sends no packet. */
async function listens(pid: number, port: number): Promise<boolean> {
  const suffix = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  const table = await readFile(`/proc/${pid}/net/tcp`, 'utf8').catch(() => '');
  return table.split('\n').some((line) => {
    const [, local = '', , state] = line.trim().split(/\s+/);
    return local.endsWith(suffix) && state === '0A';
  });
}

function superviseScript(host: HostState, own: HostPaths, groups: readonly string[]): string {
  const nspawn = [
    'systemd-nspawn --quiet --boot --register=no --keep-unit --settings=no --console=pipe',
    '--link-journal=no --resolv-conf=off --timezone=off --capability=all',
    // runc gives each container a keyring, and on cgroup v2 a BPF program for its devices.
    '--system-call-filter=@keyring --system-call-filter=bpf',
    // A host can reach only the swap that it has a device file for.
    '--system-call-filter=@swap',
    `--network-namespace-path=/run/netns/${own.netns}`,
    `--machine=${own.machine} --hostname=${host.name} --directory=${own.root}`,
    ...moduleBinds(),
  ].join(' ');
  // On cgroup v2, only a group without processes can pass controllers on, and it takes no process afterwards.
  // Each boot therefore gets a new group, which the loop below is not in.
  const group = `/sys/fs/cgroup/${own.cgroup}/boot-$$`;
  const start = isUnified
    ? `sh -c 'mkdir ${group} && echo $$ > ${group}/cgroup.procs && exec ${nspawn}'`
    : nspawn;
  return `#!/bin/sh
# Enter the host's own control groups before anything else.
${groups.map((file) => `echo $$ > ${file}`).join('\n')}
# The net part of /proc/sys belongs to the host; the rest is the machine's own.
export SYSTEMD_NSPAWN_API_VFS_WRITABLE=network
while :; do
  sh ${own.networkScript} || exit 1
  ${start}
  # 133 is how systemd-nspawn says that the system inside asked for a reboot.
  [ $? -eq 133 ] || exit 0
done
`;
}
