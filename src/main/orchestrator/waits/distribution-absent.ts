import type { Cluster } from '../../../shared/model/cluster.ts';
import type { Node } from '../../../shared/model/node.ts';
import { installRecordFile, traitsOf } from '../../../shared/rules/distributions.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { presentCommand, unitsCommand } from '../../ports/commands.ts';
import type { ReadRunner } from '../../ports/hosts.ts';
import type { CheckResult } from '../engine/phase.ts';
import { parseProperties } from './unit-active.ts';

/** A host, and what must not be on it. */
export interface AbsenceRequest {
  readonly runner: ReadRunner;
  readonly node: Node;
  readonly cluster: Cluster;
}

/** Whether nothing of the distribution is left on a host: no unit of either role, no program, no configuration, no record. */
export async function distributionAbsent(ctx: CallContext, request: AbsenceRequest): Promise<CheckResult> {
  const { node, cluster } = request;
  const left = (await unitLeft(ctx, request)) ?? (await pathLeft(ctx, request));
  if (left === null)
    return { state: 'met', evidence: 'no unit, no program, no configuration, no record of an install' };
  const waitingFor = `${traitsOf(cluster.distribution).title} to be gone from ${node.hostname}`;
  return { state: 'pending', waitingFor, reason: `${left} is still there` };
}

async function unitLeft(ctx: CallContext, { runner, cluster }: AbsenceRequest): Promise<string | null> {
  const units = Object.values(traitsOf(cluster.distribution).units);
  const { stdout } = await runner.read(ctx, unitsCommand(units.map((unit) => `${unit}.service`)));
  const shown = stdout.split('\n\n').map(parseProperties);
  const loaded = shown.find((properties) => properties.get('LoadState') === 'loaded');
  return loaded === undefined ? null : `unit ${(loaded.get('Id') ?? '').replace(/\.service$/, '')}`;
}

/** The record goes last, after everything that it names: files of others may stay in the data directory. */
async function pathLeft(ctx: CallContext, { runner, cluster }: AbsenceRequest): Promise<string | null> {
  const { configFile, binaryCandidates } = traitsOf(cluster.distribution);
  const paths = [configFile, ...binaryCandidates, installRecordFile];
  const { stdout } = await runner.read(ctx, presentCommand(paths));
  return stdout.split('\n').find((path) => path !== '') ?? null;
}
