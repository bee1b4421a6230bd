import { randomBytes } from 'node:crypto';
import { mkdir, readdir, rm, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type CallContext, rootContext } from '../../src/main/platform/call-context.ts';
import { mapLimited } from '../../src/main/platform/concurrency.ts';
import { ensureBaseTree } from './base-tree.ts';
import { killCgroup, removeCgroup } from './cgroups.ts';
import { createKeys, createTree, unmountBelow } from './host-tree.ts';
import { raiseLimits, restoreLimits } from './kernel-limits.ts';
import { withLock } from './lock.ts';
import { prepareMachine } from './machine.ts';
import { createSwitch, jumpInside, removeNetwork, takeSubnet } from './network.ts';
import { dataRoot, type LabPaths, labCgroup, netnsPrefix, sharedLock, stateRoot } from './paths.ts';
import { type HostState, hostInLab, type LabState, writeLabState } from './state.ts';

/** What hosts a lab has. */
export interface LabShape {
  readonly servers: number;
  readonly agents: number;
  /** Hosts without a role yet. */
  readonly bare?: number;
  /** One more host, and the others behind it in a network the laptop has no way into. */
  readonly jump?: boolean;
  /** Size of each host's /var/lib, in MiB; without it the disk is the machine's. */
  readonly diskMib?: number;
}

type Role = HostState['role'];

/** The hosts a shape asks for, with the addresses they get in subnet `subnet`. */
export function hostsOf(shape: LabShape, subnet: number): HostState[] {
  const network = shape.jump ? `10.78.${subnet}` : `10.77.${subnet}`;
  const disk = shape.diskMib === undefined ? {} : { diskMib: shape.diskMib };
  const several = (role: Role, count: number, first: number): HostState[] =>
    Array.from({ length: count }, (_, index) => {
      const address = `${network}.${first + index}`;
      return { name: `${role}-${index + 1}`, role, address, port: 22, hostKeys: [], cut: false, ...disk };
    });
  const jump: HostState = {
    ...{ name: 'jump', role: 'jump', address: `10.77.${subnet}.5`, innerAddress: jumpInside(subnet) },
    ...{ port: 22, hostKeys: [], cut: false },
  };
  return [
    ...(shape.jump ? [jump] : []),
    ...several('server', shape.servers, 11),
    ...several('agent', shape.agents, 51),
    ...several('bare', shape.bare ?? 0, 151),
  ];
}

/** Creates everything up to booting the hosts. The state file is written last. */
export async function assemble(ctx: CallContext, paths: LabPaths, shape: LabShape): Promise<LabState> {
  await prepareMachine(ctx);
  const base = await ensureBaseTree(ctx);
  // Without a state file anything that is there is left over from a process that died.
  await dismantle(ctx, paths);
  const subnet = await withLock(ctx, sharedLock(), async () => {
    await mkdir(paths.state, { recursive: true, mode: 0o700 });
    await raiseLimits(ctx);
    return takeSubnet(paths.name);
  });
  const secret = () => randomBytes(12).toString('base64url');
  const lab: LabState = {
    name: paths.name,
    base,
    subnet,
    keyPath: join(paths.state, 'keys', 'id_ed25519'),
    sealedKeyPath: join(paths.state, 'keys', 'id_ed25519_sealed'),
    passwords: { worded: secret(), asking: secret(), key: secret() },
    hosts: hostsOf(shape, subnet),
  };
  await createSwitch(paths, subnet, shape.jump ?? false);
  await createKeys(paths, lab);
  await mapLimited(lab.hosts, 4, (host) => createTree(hostInLab(paths, lab, host.name)));
  await writeLabState(paths, lab);
  return lab;
}

/** Removes every process, mount, network and file of a lab. It finds them by name, so it needs no state file. */
export async function dismantle(ctx: CallContext, paths: LabPaths): Promise<void> {
  const { name } = paths;
  await killCgroup(labCgroup(name));
  await removeCgroup(labCgroup(name));
  await unmountBelow(paths.state);
  await removeNetwork(name);
  await rm(paths.data, { recursive: true, force: true });
  await rm(paths.state, { recursive: true, force: true });
  await forgetMachines(name);
  // Cleanup continues after Ctrl-C, so it waits for the lock with its own context.
  await withLock(rootContext({ progress: ctx.progress }), sharedLock(), removeSharedFolders);
}

/** The last lab removes what all labs share. */
async function removeSharedFolders(): Promise<void> {
  for (const folder of [join(stateRoot(), 'subnets'), dataRoot()]) await removeEmpty(folder);
  if (!(await removeEmpty(join(stateRoot(), 'labs')))) return;
  await restoreLimits();
  await removeEmpty(stateRoot());
}

/** Returns false when something is still in the folder. */
async function removeEmpty(folder: string): Promise<boolean> {
  try {
    await rmdir(folder);
    return true;
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : undefined;
    if (code === 'ENOENT') return true;
    // EBUSY: the folder is a mount point, such as a disk for the hosts' data.
    if (code === 'ENOTEMPTY' || code === 'EBUSY') return false;
    throw error;
  }
}

/** systemd-nspawn leaves an empty folder per machine name. */
async function forgetMachines(name: string): Promise<void> {
  const folder = '/run/systemd/nspawn/propagate';
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const machines = (await readdir(folder)).filter((machine) => machine.startsWith(netnsPrefix(name)));
  await Promise.all(machines.map((machine) => rm(join(folder, machine), { recursive: true, force: true })));
}
