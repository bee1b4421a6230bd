import type { Cluster } from '../../../shared/model/cluster.ts';
import type { Node } from '../../../shared/model/node.ts';
import { installRecordFile, traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import { type PortNeed, portsOf } from '../../../shared/rules/cluster/ports.ts';
import type { CallContext } from '../../platform/call-context.ts';
import {
  listeningCommand,
  mountsCommand,
  presentCommand,
  processesCommand,
  unitsCommand,
} from '../../ports/commands.ts';
import type { ReadRunner } from '../../ports/hosts.ts';
import type { CheckResult } from '../engine/phase.ts';
import { parseProperties } from './distribution-running.ts';

interface HostCheck {
  readonly runner: ReadRunner;
  readonly node: Node;
  readonly cluster: Cluster;
}

/** Met when no unit, binary, configuration or install record of RKE2 or K3s is left on the host. */
export async function distributionAbsent(ctx: CallContext, request: HostCheck): Promise<CheckResult> {
  const { node, cluster } = request;
  const left = (await unitLeft(ctx, request)) ?? (await pathLeft(ctx, request));
  if (left === null)
    return { state: 'met', evidence: 'no unit, binary, configuration or install record is left' };
  const waitingFor = `${traitsOf(cluster.distribution).title} to be removed from ${node.hostname}`;
  return { state: 'pending', waitingFor, reason: `${left} still exists` };
}

async function unitLeft(ctx: CallContext, { runner, cluster }: HostCheck): Promise<string | null> {
  const units = Object.values(traitsOf(cluster.distribution).units);
  const { stdout } = await runner.read(ctx, unitsCommand(units.map((unit) => `${unit}.service`)));
  const loadStates = stdout.split('\n\n').map(parseProperties);
  const loaded = loadStates.find((properties) => properties.get('LoadState') === 'loaded');
  return loaded === undefined ? null : `unit ${(loaded.get('Id') ?? '').replace(/\.service$/, '')}`;
}

/** The install record is deleted last. The data directory is not checked, because it may contain other files. */
async function pathLeft(ctx: CallContext, { runner, cluster }: HostCheck): Promise<string | null> {
  const { configFile, binaryCandidates } = traitsOf(cluster.distribution);
  const paths = [configFile, ...binaryCandidates, installRecordFile];
  const { stdout } = await runner.read(ctx, presentCommand(paths));
  return stdout.split('\n').find((path) => path !== '') ?? null;
}

/** Pods mount volumes here. The data directory is not checked, because the site may mount its own disks in it. */
const RUNTIME_DIRECTORIES = ['/run/k3s', '/var/lib/kubelet'];

/**
 * Met when RKE2 or K3s has no processes, mounts or listening ports left. Stopping the service is not enough, because containers
 * outlive it (RKE2 and K3s docs: stopping).
 */
export async function distributionStopped(ctx: CallContext, request: HostCheck): Promise<CheckResult> {
  const { runner, node, cluster } = request;
  const waitingFor = `${traitsOf(cluster.distribution).title} to stop completely on ${node.hostname}`;
  const programs = [cluster.dataDir.replace(/\/+$/, ''), ...traitsOf(cluster.distribution).binaryCandidates];
  const processes = await runner.read(ctx, processesCommand(programs));
  const [process] = processes.stdout.split('\n').filter((line) => line !== '');
  if (process !== undefined) return { state: 'pending', waitingFor, reason: processText(process) };
  const { stdout: mounts } = await runner.read(ctx, mountsCommand());
  const mount = mountPoints(mounts).find((point) =>
    RUNTIME_DIRECTORIES.some((directory) => point.startsWith(`${directory}/`)),
  );
  if (mount !== undefined) return { state: 'pending', waitingFor, reason: `${mount} is still mounted` };
  const sockets = await runner.read(ctx, listeningCommand());
  const port = portsInUse(sockets.stdout).find((each) =>
    neededPorts(request).some((need) => covers(need, each)),
  );
  if (port !== undefined) return { state: 'pending', waitingFor, reason: `port ${port} is still in use` };
  return { state: 'met', evidence: 'no processes, mounts or open ports are left' };
}

function processText(line: string): string {
  const [, pid, program] = /^\/proc\/(\d+)\/exe (.*)$/.exec(line) ?? [];
  return pid === undefined ? line : `${program} is still running (process ${pid})`;
}

/** Spaces in mount points are escaped in octal (proc_mounts(5)). */
function mountPoints(table: string): readonly string[] {
  return table.split('\n').flatMap((line) => {
    const [, point] = line.split(' ');
    return point === undefined ? [] : [point.replaceAll('\\040', ' ')];
  });
}

/** Ports of listening sockets as ss(8) prints them: `LISTEN 0 128 *:6443 *:*`. */
function portsInUse(text: string): readonly number[] {
  return text.split('\n').flatMap((line) => {
    const port = Number(/:(\d+)$/.exec(line.trim().split(/\s+/)[3] ?? '')?.[1]);
    return Number.isInteger(port) ? [port] : [];
  });
}

/** Preflight found these ports free, so a listener on one probably belongs to RKE2 or K3s. */
function neededPorts({ node, cluster }: HostCheck): readonly PortNeed[] {
  const { distribution, cni } = cluster;
  return portsOf({ distribution, role: node.role ?? 'agent', cni }).filter(
    ({ protocol, mustBeFree }) => protocol === 'tcp' && mustBeFree,
  );
}

function covers({ first, last }: PortNeed, port: number): boolean {
  return first <= port && port <= last;
}
