import { findDuplicates } from '../cluster/topology.ts';
import type { InspectedNode, PreflightInput, Rule, SubjectViolation } from './rule.ts';
import { block, clusterSubject, hostRule, inspectedNodes, warn } from './rule.ts';

/** Returns each shared value with the hosts that have it: `server-1 and server-2`. */
function sharing(
  input: PreflightInput,
  value: (host: InspectedNode) => string | null,
): readonly [string, string][] {
  const shared = findDuplicates(inspectedNodes(input), { value, name: ({ node }) => node.hostname });
  return [...shared].map(([text, names]) => [text, names.join(' and ')]);
}

const machineIds: Rule = {
  number: 'F140',
  title: 'Machine IDs are unique',
  why: 'Two hosts with the same machine ID are either one machine listed twice, or clones that will be confused with each other.',
  needs: 'facts',
  check: (input) =>
    sharing(input, ({ facts }) => facts.machineId || null).map(
      ([id, names]): SubjectViolation => ({
        ...block(
          `${names} have the same machine ID ${id}`,
          'Check that the addresses in the site file belong to different machines.',
          'On a clone: empty /etc/machine-id, run `systemd-machine-id-setup`, then reboot.',
        ),
        subject: clusterSubject(input),
      }),
    ),
};

const macAddresses: Rule = {
  number: 'F141',
  title: 'MAC addresses are unique',
  why: "Hosts with the same MAC address on one network receive each other's traffic. This is common with clones.",
  needs: 'facts',
  check: (input) => {
    const cards = inspectedNodes(input).flatMap(({ node, facts }) =>
      [...new Set(facts.macAddresses.map((mac) => mac.toLowerCase()))].map((mac) => ({
        mac,
        name: node.hostname,
      })),
    );
    const shared = findDuplicates(cards, { value: ({ mac }) => mac, name: ({ name }) => name });
    return [...shared].map(([mac, names]) => ({
      ...warn(`${names.join(' and ')} have the same MAC address ${mac}`, 'Give the clone a new MAC address.'),
      subject: clusterSubject(input),
    }));
  },
};

const hostname = hostRule({
  number: 'F142',
  title: 'Hostnames match the site file',
  why: 'The node gets its name from the site file. A different hostname is confusing and can mean that two addresses are swapped.',
  checkHost: ({ node, facts }) => {
    const own = facts.hostname.toLowerCase();
    const same = own === node.hostname || own.split('.')[0] === node.hostname;
    return same
      ? null
      : warn(
          `the hostname on the host is ${facts.hostname}`,
          'Check that the address belongs to the right host.',
          `If it does, run on the host: hostnamectl set-hostname ${node.hostname}`,
        );
  },
});

export const identityRules: readonly Rule[] = [machineIds, macAddresses, hostname];
