import type { Node } from '../../../shared/model/node.ts';
import { normalizeAddress } from '../../../shared/rules/hosts/addresses.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { resolveCommand } from '../../ports/commands.ts';
import type { ReadTools } from '../engine/phase.ts';
import { targetOf } from './steps.ts';

/**
 * The addresses behind the cluster's `apiAddress`. A node is asked, because the laptop may not use the site's DNS.
 * @returns nothing if there is no `apiAddress`, or it does not resolve.
 */
export async function resolveApiAddress(
  ctx: CallContext,
  on: Node,
  { desired, hosts }: ReadTools,
): Promise<readonly string[]> {
  const { apiAddress } = desired.cluster;
  if (apiAddress === null) return [];
  const literal = normalizeAddress(apiAddress);
  if (literal !== null) return [literal];
  const runner = await hosts.reader(ctx, targetOf(desired, on));
  const { stdout } = await runner.read(ctx, resolveCommand(apiAddress));
  return [
    ...new Set(stdout.split('\n').flatMap((line) => normalizeAddress(line.split(/\s/)[0] ?? '') ?? [])),
  ];
}
