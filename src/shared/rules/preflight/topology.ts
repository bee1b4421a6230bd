import type { Cluster } from '../../model/cluster.ts';
import { stayingNodes } from '../../model/node.ts';
import { settingFixes } from '../../words/fixes.ts';
import { capitalize } from '../../words/grammar.ts';
import { traitsOf } from '../cluster/distributions.ts';
import { serverCountAdvice } from '../cluster/quorum.ts';
import {
  duplicateAddresses,
  duplicateHostnames,
  initialServerProblem,
  invalidNames,
  topologyOf,
} from '../cluster/topology.ts';
import { versionProblem } from '../cluster/versions.ts';
import { contains, overlap, parseAddress, parseNetworks } from '../hosts/addresses.ts';
import { isRefusedByKubelet } from '../hosts/names.ts';
import {
  block,
  clusterSubject,
  nodeSubject,
  type PreflightInput,
  type Rule,
  type SubjectViolation,
  warn,
} from './rule.ts';

function nodesOf(input: PreflightInput) {
  return stayingNodes(input.nodes.map(({ node }) => node));
}

/** Creates a rule that needs only the configuration and reports on the cluster. */
function clusterRule(
  heading: Pick<Rule, 'number' | 'title' | 'why'>,
  check: (input: PreflightInput) => readonly Omit<SubjectViolation, 'subject'>[],
): Rule {
  return {
    ...heading,
    needs: 'config',
    check: (input) => check(input).map((violation) => ({ ...violation, subject: clusterSubject(input) })),
  };
}

const initialServer = clusterRule(
  {
    number: 'F201',
    title: 'Exactly one initial server',
    why: 'One server bootstraps the cluster and the others join it. Two initial servers would create two clusters.',
  },
  (input) => {
    const problem = initialServerProblem(nodesOf(input));
    return problem === null ? [] : [block(problem, settingFixes.initialServer)];
  },
);

const serverCount = clusterRule(
  {
    number: 'F202',
    title: 'Recommended number of servers',
    why: 'etcd needs a majority of its members. An even number adds a server without adding fault tolerance.',
  },
  (input) => {
    const advice = serverCountAdvice(topologyOf(nodesOf(input)).servers.length);
    return advice === null ? [] : [warn(advice, 'Use 1, 3 or 5 servers. The other hosts can be agents.')];
  },
);

const uniqueNames = clusterRule(
  { number: 'F203', title: 'Names are unique', why: 'Kubernetes identifies a node only by its name.' },
  (input) =>
    duplicateHostnames(nodesOf(input)).map((name) =>
      block(`two nodes are named ${name}`, 'Rename one of them.'),
    ),
);

const uniqueAddresses = clusterRule(
  { number: 'F204', title: 'Addresses are unique', why: 'Two nodes cannot share an address.' },
  (input) =>
    [...duplicateAddresses(nodesOf(input))].map(([address, names]) =>
      block(`${names.join(' and ')} have the same address ${address}`, 'Correct the address of one of them.'),
    ),
);

const validNames: Rule = {
  number: 'F205',
  title: 'Node names are valid',
  why: 'Kubernetes only accepts lowercase DNS names as node names.',
  needs: 'config',
  check: (input) =>
    [...invalidNames(nodesOf(input))].map(([hostname, problem]) => ({
      ...block(
        `${JSON.stringify(hostname)} is not a valid node name: ${problem}`,
        'Rename the host in the site file.',
      ),
      subject: nodeSubject({ hostname }),
    })),
};

function networkTexts({ clusterCidr, serviceCidr }: Cluster): readonly (readonly [string, string])[] {
  return [
    ['clusterCidr', clusterCidr],
    ['serviceCidr', serviceCidr],
  ];
}

const separateNetworks = clusterRule(
  {
    number: 'F206',
    title: 'Networks do not overlap',
    why: 'Traffic to an address in overlapping networks can go to the wrong one. These networks cannot be changed later.',
  },
  (input) => {
    const { clusterCidr, serviceCidr } = input.cluster;
    const pods = parseNetworks(clusterCidr) ?? [];
    const services = parseNetworks(serviceCidr) ?? [];
    const fix = 'Choose other networks for clusterCidr and serviceCidr in the site file.';
    const both = pods.some((pod) => services.some((service) => overlap(pod, service)));
    const nodes = nodesOf(input).flatMap((node) => {
      const address = parseAddress(node.internalIp);
      const inside = networkTexts(input.cluster).filter(([, text]) =>
        (parseNetworks(text) ?? []).some((network) => address !== null && contains(network, address)),
      );
      return inside.map(([key, text]) =>
        block(`${node.hostname} (${node.internalIp}) is inside ${key} ${text}`, fix),
      );
    });
    return both ? [block(`${clusterCidr} and ${serviceCidr} overlap`, fix), ...nodes] : nodes;
  },
);

const podNetworkSize = clusterRule(
  {
    number: 'F213',
    title: 'The pod network is large enough',
    why: 'Each node gets its own subnet of clusterCidr. A node without one cannot run pods, and clusterCidr cannot be changed later.',
  },
  (input) => {
    const { clusterCidr, variables } = input.cluster;
    const nodes = stayingNodes(nodesOf(input)).length;
    return (parseNetworks(clusterCidr) ?? []).flatMap(({ family, prefix }) => {
      // The defaults and flags of kube-controller-manager.
      const flag = new RegExp(`node-cidr-mask-size(?:-ipv${family})?=(\\d+)`);
      const subnet = Number(flag.exec(JSON.stringify(variables))?.[1] ?? (family === 4 ? 24 : 64));
      const capacity = Math.floor(2 ** (subnet - prefix));
      if (nodes <= capacity) return [];
      const fact = `clusterCidr ${clusterCidr} has room for ${capacity} of ${nodes} nodes (one /${subnet} each)`;
      return [block(fact, 'Choose a larger network for clusterCidr in the site file.')];
    });
  },
);

const clusterDns = clusterRule(
  {
    number: 'F207',
    title: 'clusterDns is in the service network',
    why: 'The cluster DNS service uses this address.',
  },
  (input) => {
    const services = parseNetworks(input.cluster.serviceCidr) ?? [];
    const outside = input.cluster.clusterDns.split(',').filter((text) => {
      const address = parseAddress(text.trim());
      return address === null || !services.some((network) => contains(network, address));
    });
    const fix = 'Set clusterDns to an address in serviceCidr, usually the one that ends in .10.';
    return outside.map((text) =>
      block(`clusterDns ${text} is not in serviceCidr ${input.cluster.serviceCidr}`, fix),
    );
  },
);

const registrationAddress = clusterRule(
  {
    number: 'F208',
    title: 'The join address does not depend on one server',
    why: "Nodes and users connect through one address. If it is the initial server's address, it stops working when that server fails.",
  },
  (input) => {
    const several = topologyOf(nodesOf(input)).servers.length > 1;
    if (!several || input.cluster.apiAddress !== null) return [];
    const fix = 'Set apiAddress to a virtual IP, a load balancer or a DNS name that points to all servers.';
    return [warn('apiAddress is not set, so nodes join through the initial server', fix)];
  },
);

const product = clusterRule(
  {
    number: 'F209',
    title: 'The version and CNI are supported',
    why: 'RKE2 and K3s have different versions and support different CNIs.',
  },
  (input) => {
    const { distribution, version, cni } = input.cluster;
    const { cnis, title } = traitsOf(distribution);
    const problem = versionProblem(distribution, version);
    const bad =
      problem === null
        ? []
        : [block(`version ${version} is not valid: ${problem}`, `${capitalize(settingFixes.version)}.`)];
    if (cnis.includes(cni)) return bad;
    return [
      ...bad,
      block(`${title} does not support the CNI ${cni}`, `Set cni to one of: ${cnis.join(', ')}.`),
    ];
  },
);

const labels: Rule = {
  number: 'F210',
  title: 'Node labels are allowed',
  why: 'The kubelet does not start if it is given labels that Kubernetes reserves.',
  needs: 'config',
  check: (input) =>
    nodesOf(input).flatMap((node) => {
      const refused = Object.keys(node.labels).filter(isRefusedByKubelet);
      if (refused.length === 0) return [];
      const fix =
        "Remove them from the host's settings, and set them with `kubectl label` after the install.";
      return [
        { ...block(`these labels are reserved: ${refused.join(', ')}`, fix), subject: nodeSubject(node) },
      ];
    }),
};

/** These rules need no connection to a host. */
export const topologyRules: readonly Rule[] = [
  initialServer,
  serverCount,
  uniqueNames,
  uniqueAddresses,
  validNames,
  separateNetworks,
  podNetworkSize,
  clusterDns,
  registrationAddress,
  product,
  labels,
];
