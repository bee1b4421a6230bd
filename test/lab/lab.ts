import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type CallContext, rootContext } from '../../src/main/platform/call-context.ts';
import { mapLimited } from '../../src/main/platform/concurrency.ts';
import { assemble, dismantle, hostsOf, type LabShape } from './assemble.ts';
import { removeCgroup } from './cgroups.ts';
import { execAttached, execInside } from './exec.ts';
import { bootHost, leaderOf, powerOff, waitForSshd } from './host-power.ts';
import { createTree, removeTree } from './host-tree.ts';
import { takeLock, withLock } from './lock.ts';
import { applyShaping } from './network.ts';
import { type LabPaths, labPaths, stateRoot } from './paths.ts';
import type { RunOptions, RunResult } from './run-command.ts';
import {
  type HostInLab,
  type HostState,
  hostInLab,
  type LabState,
  readLabState,
  writeLabState,
} from './state.ts';

export type { LabShape } from './assemble.ts';
export type { HostState as LabHost } from './state.ts';

/** `context` can cancel the work and receives its progress. */
export interface LabOptions extends LabShape {
  readonly name?: string;
  readonly context?: CallContext;
}

/** More parallel boots would only compete for the cores. */
const bootsAtOnce = 8;

/** A running lab. Its methods may be used from several processes at once. */
export class Lab {
  readonly name: string;
  readonly #paths: LabPaths;
  readonly #ctx: CallContext;
  #state: LabState;

  constructor(paths: LabPaths, state: LabState, ctx: CallContext) {
    this.name = paths.name;
    this.#paths = paths;
    this.#state = state;
    this.#ctx = ctx;
  }

  /** All hosts, a jump host first. */
  get hosts(): readonly HostState[] {
    return this.#state.hosts;
  }

  /** Private key of the users keyed, asking and mute; without a passphrase. */
  get keyPath(): string {
    return this.#state.keyPath;
  }

  /** The same key, encrypted with `passwords.key`. */
  get sealedKeyPath(): string {
    return this.#state.sealedKeyPath;
  }

  /** Passwords of the users worded and asking, and the passphrase of the sealed key. */
  get passwords(): LabState['passwords'] {
    return this.#state.passwords;
  }

  host(name: string): HostState {
    return this.#find(name).host;
  }

  /** Runs a command as root inside a host, not through sshd; any exit code is a result. */
  exec(host: string, command: readonly string[], options?: RunOptions): Promise<RunResult> {
    return execInside(host, this.#find(host).own, command, options);
  }

  /** Runs a shell line as root inside a host, which must succeed, and returns what it printed. */
  async sh(host: string, line: string): Promise<string> {
    const result = await this.exec(host, ['sh', '-euc', line]);
    if (result.code !== 0)
      throw new Error(`"${line}" on ${host} ended with ${result.code}: ${result.stderr.trim()}`);
    return result.stdout;
  }

  /** Runs a command inside a host on this process's own terminal; returns the exit code. */
  attach(host: string, command: readonly string[]): Promise<number> {
    return execAttached(host, this.#find(host).own, command);
  }

  async isOn(host: string): Promise<boolean> {
    return (await leaderOf(this.#find(host).own)) !== undefined;
  }

  /** Disconnects a host's network, also across reboots. */
  cut(host: string): Promise<void> {
    return this.#reshape(host, (state) => ({ ...state, cut: true }));
  }

  /** Reconnects the network and removes a speed limit. */
  heal(host: string): Promise<void> {
    return this.#reshape(host, ({ mbit: _mbit, ...state }) => ({ ...state, cut: false }));
  }

  /** Limits a host's network to `mbit` megabit a second, each way. */
  slow(host: string, mbit: number): Promise<void> {
    return this.#reshape(host, (state) => ({ ...state, mbit }));
  }

  /** Cuts a host's power. */
  kill(host: string): Promise<void> {
    return this.#locked(() => powerOff(this.#find(host).own));
  }

  /** Switches a host on; one that is on already stays as it is. */
  boot(host: string): Promise<void> {
    return this.#locked(async () => {
      const at = this.#find(host);
      if ((await leaderOf(at.own)) === undefined) await this.#boot(at);
    });
  }

  /** Reboots a host from inside, as its own `systemctl reboot` does. */
  async reboot(host: string): Promise<void> {
    const { own } = this.#find(host);
    const before = await leaderOf(own);
    await this.sh(host, 'systemctl --no-block reboot');
    await waitForSshd(this.#ctx, host, own, before);
  }

  /** Resets a host to a fresh disk and a connected network. It keeps its SSH host keys. */
  reset(host: string): Promise<void> {
    return this.#locked(async () => {
      await powerOff(this.#find(host).own);
      await this.#remember(host, ({ mbit: _mbit, ...state }) => ({ ...state, cut: false }));
      const at = this.#find(host);
      await removeTree(at.own);
      await createTree(at);
      await this.#boot(at);
    });
  }

  /** Removes the lab completely. */
  down(): Promise<void> {
    return removeLab(this.name, this.#ctx);
  }

  /** Switches on every host that is off. */
  async bootAll(): Promise<void> {
    await mapLimited(this.#state.hosts, bootsAtOnce, async ({ name }) => {
      const at = this.#find(name);
      if ((await leaderOf(at.own)) !== undefined) return;
      await this.#boot(at);
      this.#ctx.progress({ text: `${name} is up at ${at.host.address}` });
    });
  }

  #find(host: string): HostInLab {
    return hostInLab(this.#paths, this.#state, host);
  }

  async #boot(at: HostInLab): Promise<void> {
    await powerOff(at.own);
    await removeCgroup(at.own.cgroup);
    await bootHost(this.#ctx, at);
  }

  #reshape(host: string, change: (state: HostState) => HostState): Promise<void> {
    return this.#locked(async () => {
      await this.#remember(host, change);
      if (await this.isOn(host)) await applyShaping(this.#find(host));
    });
  }

  async #remember(host: string, change: (state: HostState) => HostState): Promise<void> {
    const hosts = this.#state.hosts.map((state) => (state.name === host ? change(state) : state));
    this.#find(host);
    this.#state = { ...this.#state, hosts };
    await writeLabState(this.#paths, this.#state);
  }

  /** Another process may have changed the lab since: read again under the lock. */
  #locked<T>(work: () => Promise<T>): Promise<T> {
    return withLock(this.#ctx, lockOf(this.#paths), async () => {
      const state = await readLabState(this.#paths);
      if (state === undefined) throw noSuchLab(this.name);
      this.#state = state;
      return work();
    });
  }
}

/**
 * Creates a lab and boots its hosts, or reuses one of the same shape. It cleans up if it fails.
 * @throws Error if a lab of another shape has the name.
 */
export async function createLab(options: LabOptions): Promise<Lab> {
  const ctx = options.context ?? rootContext();
  const paths = labPaths(options.name ?? 'lab');
  return withLock(ctx, lockOf(paths), async () => {
    const existing = await readLabState(paths);
    if (existing !== undefined) {
      requireShape(existing, options);
      const lab = new Lab(paths, existing, ctx);
      await lab.bootAll();
      return lab;
    }
    try {
      const lab = new Lab(paths, await assemble(ctx, paths, options), ctx);
      await lab.bootAll();
      return lab;
    } catch (error) {
      await dismantle(ctx, paths);
      throw error;
    }
  });
}

/**
 * The running lab called `name`.
 * @throws Error when there is none.
 */
export async function openLab(name = 'lab', ctx: CallContext = rootContext()): Promise<Lab> {
  const paths = labPaths(name);
  const state = await readLabState(paths);
  if (state === undefined) throw noSuchLab(name);
  return new Lab(paths, state, ctx);
}

/** Removes a lab completely, including what a crashed process left. */
export async function removeLab(name = 'lab', ctx: CallContext = rootContext()): Promise<void> {
  const paths = labPaths(name);
  await withLock(ctx, lockOf(paths), () => dismantle(ctx, paths));
}

/** A lab reserved for one test run. */
export interface ReservedLab {
  readonly lab: Lab;
  /** Removes the lab, unless `MUSTER_LAB_KEEP` is set, and releases its name. */
  readonly release: () => Promise<void>;
}

/**
 * Reserves a lab for a whole test run, replacing one of another shape. Test files use {@link openLab}, and `reset` the hosts they
 * change.
 */
export async function acquireLab(options: LabOptions): Promise<ReservedLab> {
  const ctx = options.context ?? rootContext();
  const paths = labPaths(options.name ?? 'test');
  const unlock = await takeLock(ctx, `${paths.lockFile}.held`, `lab "${paths.name}"`);
  try {
    const existing = await readLabState(paths);
    if (existing !== undefined && !sameShape(existing, options)) await removeLab(paths.name, ctx);
    const lab = await createLab({ ...options, name: paths.name });
    const release = async () => {
      try {
        if (process.env.MUSTER_LAB_KEEP === undefined) await lab.down();
      } finally {
        await unlock();
      }
    };
    return { lab, release };
  } catch (error) {
    await unlock();
    throw error;
  }
}

/** The names of all labs there are. */
export async function labNames(): Promise<string[]> {
  try {
    return (await readdir(join(stateRoot(), 'labs'))).toSorted();
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return [];
    throw error;
  }
}

function lockOf(paths: LabPaths): { readonly file: string; readonly what: string } {
  return { file: paths.lockFile, what: `lab "${paths.name}"` };
}

function noSuchLab(name: string): Error {
  return new Error(`There is no lab "${name}": start one with "npm run lab -- up --name ${name}".`);
}

function requireShape(state: LabState, shape: LabShape): void {
  if (sameShape(state, shape)) return;
  const names = state.hosts.map((host) => host.name).join(', ');
  throw new Error(
    `Lab "${state.name}" exists with other hosts (${names}): take it down first, or use another --name.`,
  );
}

function sameShape(state: LabState, shape: LabShape): boolean {
  const shapeKey = (hosts: readonly HostState[]) =>
    JSON.stringify(hosts.map((h) => [h.name, h.address, h.diskMib ?? 0]));
  return shapeKey(state.hosts) === shapeKey(hostsOf(shape, state.subnet));
}
