import { type PortNeed, portsOf } from '../cluster/ports.ts';
import { isLoopback, normalizeAddress } from '../hosts/addresses.ts';
import { LISTENER_NAME } from '../network/plan-probes.ts';
import { block, hostRule, type InspectedNode, isOwnInstall, type Rule, warn } from './rule.ts';
import { serviceName } from './system.ts';

type Listener = InspectedNode['facts']['listeners'][number];

function usesPort(listener: Listener, need: PortNeed): boolean {
  const within = listener.port >= need.first && listener.port <= need.last;
  return within && listener.protocol === need.protocol;
}

/** `6443/tcp (haproxy)`. */
function describe({ port, protocol, process }: Listener): string {
  return `${port}/${protocol} (${process ?? 'unknown process'})`;
}

const freePorts = hostRule({
  number: 'F130',
  source: 'ss',
  title: 'Required ports are free',
  why: 'RKE2 and K3s do not start if another program listens on one of their ports.',
  checkHost: (host, input) => {
    const { node, facts } = host;
    if (node.role === null || isOwnInstall(host, input)) return null;
    const { distribution, cni } = input.cluster;
    const needs = portsOf({ distribution, role: node.role, cni }).filter((need) => need.mustBeFree);
    const taken = facts.listeners.filter(
      (listener) => listener.process !== LISTENER_NAME && needs.some((need) => usesPort(listener, need)),
    );
    const listed = [...new Set(taken.map(describe))];
    return listed.length === 0
      ? null
      : block(
          `required ports are in use: ${listed.join(', ')}`,
          'Stop and disable the program that uses the port. If it belongs to an earlier cluster, uninstall that cluster.',
        );
  },
});

const freeClientPorts = hostRule({
  number: 'F157',
  source: 'ss',
  title: 'The ports of the ingress and of NodePort services are free',
  why: 'Kubernetes redirects these ports to pods, so clients may no longer reach the program on the host.',
  checkHost: (host, input) => {
    const { node, facts } = host;
    if (node.role === null || isOwnInstall(host, input)) return null;
    const needs = portsOf({ ...input.cluster, role: node.role });
    // F130 reports the other ports, which a wide NodePort range may include.
    const taken = facts.listeners.flatMap((listener) => {
      const need = needs.find((each) => usesPort(listener, each));
      const isPublic = listener.process !== LISTENER_NAME && !isLoopback(listener.address);
      return need?.from === 'clients' && isPublic
        ? [`${describe(listener)} is also used by ${need.use}`]
        : [];
    });
    if (taken.length === 0) return null;
    return warn(
      [...new Set(taken)].slice(0, 5).join('; '),
      'Stop the program, or move it to another port. Or disable the ingress, or set service-node-port-range, in the variables.',
    );
  },
});

const defaultRoute = hostRule({
  number: 'F131',
  title: 'A default route exists',
  why: 'Without a default route, the node cannot select an address and service addresses are not routed.',
  checkHost: ({ facts }) =>
    facts.defaultRoute === null
      ? block(
          'the host has no default route',
          'Add a persistent default route. If the site has no gateway, a dummy interface is enough.',
        )
      : null,
});

const ownAddress = hostRule({
  number: 'F132',
  title: 'The address is assigned to the host',
  why: "The node advertises this address to other nodes, so it must be on one of the host's interfaces.",
  checkHost: ({ node, facts }) => {
    const desired = normalizeAddress(node.internalIp);
    const present = facts.addresses.map(({ address }) => address);
    if (present.some((address) => normalizeAddress(address) === desired)) return null;
    const fact = `${node.internalIp} is not an address of this host (found: ${present.join(', ') || 'none'})`;
    return block(
      fact,
      'In the site file, set "address" to an address of the host itself. For a NAT address, use "externalAddress" and "useExternalAddress".',
    );
  },
});

const firewall = hostRule({
  number: 'F133',
  source: 'systemctl',
  title: 'No firewall is active',
  why: 'Firewall rules and CNI rules overwrite each other, which makes joins and pod traffic hang.',
  checkHost: ({ facts }) => {
    const active = facts.activeServices.filter((unit) => ['firewalld', 'ufw'].includes(serviceName(unit)));
    return active.length === 0
      ? null
      : warn(
          `a firewall is active: ${active.join(', ')}`,
          "Disable the firewall, or open the cluster's ports and trust the pod and service networks.",
        );
  },
});

const cloudSetup = hostRule({
  number: 'F134',
  source: 'systemctl',
  title: 'nm-cloud-setup is not active',
  why: 'Its routing rules break pod traffic.',
  checkHost: ({ facts }) =>
    facts.activeServices.some((unit) => serviceName(unit) === 'nm-cloud-setup')
      ? warn(
          'nm-cloud-setup is active',
          'Disable nm-cloud-setup.service and nm-cloud-setup.timer, then reboot the host.',
        )
      : null,
});

const nameservers = hostRule({
  number: 'F135',
  title: 'Pods have a usable name server',
  why: 'If the host has only loopback name servers, pods get 8.8.8.8, which an air-gapped site cannot reach.',
  checkHost: ({ facts }, { cluster }) => {
    const usable = facts.nameservers.some((address) => !/^127\.|^::1$|^169\.254\.|^fe80:/i.test(address));
    if (usable || 'resolv-conf' in cluster.variables) return null;
    return warn(
      facts.nameservers.length === 0
        ? 'the host has no name server'
        : `the host has only local name servers: ${facts.nameservers.join(', ')}`,
      'If pods must resolve names outside the cluster, set the variable resolv-conf to a file that lists a reachable name server.',
    );
  },
});

export const networkRules: readonly Rule[] = [
  freePorts,
  freeClientPorts,
  defaultRoute,
  ownAddress,
  firewall,
  cloudSetup,
  nameservers,
];
