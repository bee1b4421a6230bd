import type { HostFacts } from '../../model/facts.ts';
import type { Node } from '../../model/node.ts';
import { normalizeAddress } from '../hosts/addresses.ts';
import { block, type Violation, warn } from '../preflight/rule.ts';
import type { ConvergeInput } from './plan-changes.ts';

/** A node's name and addresses. Those in the facts include a virtual IP that the host has now. */
function addressesOf({ hostname, internalIp, externalIp }: Node, facts: HostFacts | null): readonly string[] {
  const others = facts?.addresses.map(({ address }) => address) ?? [];
  return [hostname, internalIp, externalIp ?? [], others]
    .flat()
    .map((each) => normalizeAddress(each) ?? each);
}

/** @param resolved the addresses behind `apiAddress`. */
export function hasApiAddress(node: Node, apiAddress: string, resolved: readonly string[]): boolean {
  return addressesOf(node, node.facts).some((each) => each === apiAddress || resolved.includes(each));
}

/** Reports the first of the leaving servers that the cluster's `apiAddress` leads to. */
export function checkAddressOwner(
  { cluster: { apiAddress }, actual }: ConvergeInput,
  leaving: readonly Node[],
): { readonly node: Node; readonly violation: Violation } | null {
  if (apiAddress === null) return null;
  const resolved = actual.apiAddresses ?? [apiAddress];
  const fix = 'Set apiAddress to a load balancer or a remaining server, or delete the setting.';
  const owner = leaving.find((node) =>
    addressesOf(node, null).includes(normalizeAddress(apiAddress) ?? apiAddress),
  );
  if (owner !== undefined) {
    const fact = `${owner.hostname} cannot be removed, because its address is the cluster's apiAddress`;
    return { node: owner, violation: block(fact, fix) };
  }
  const node = leaving.find((each) => {
    const host = actual.nodes.get(each.id)?.host;
    return hasApiAddress(
      { ...each, facts: host?.status === 'read' ? host.facts : each.facts },
      apiAddress,
      resolved,
    );
  });
  if (node === undefined) return null;
  const lost = leaving.flatMap((each) => addressesOf(each, null));
  const violation = resolved.every((address) => lost.includes(address))
    ? block(
        `${node.hostname} cannot be removed, because apiAddress ${apiAddress} resolves to it`,
        'Point the name to a remaining server first.',
        fix,
      )
    : warn(
        `apiAddress ${apiAddress} leads to ${node.hostname}, which will be removed`,
        'If it is a virtual IP, check that another server takes it over. If it is a name, delete this server from its DNS record.',
      );
  return { node, violation };
}
