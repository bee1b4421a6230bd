import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { renderJobInventory } from '../../../../src/main/ansible/inventory.ts';
import type { Cluster } from '../../../../src/shared/model/cluster.ts';
import type { HostFacts } from '../../../../src/shared/model/facts.ts';
import { settingOfPath } from '../../../../src/shared/rules/cluster/managed-files.ts';
import { podNetworkManifest, podNetworkPath } from '../../../../src/shared/rules/cluster/pod-interface.ts';
import type { PreflightNode } from '../../../../src/shared/rules/preflight/rule.ts';
import { goodCluster, goodHost, goodInput, problems } from '../preflight/samples.ts';

/** A host whose default route is on eth0. */
function on(name: string, position: number, facts: Partial<HostFacts> = {}): PreflightNode {
  const addresses = [
    { interface: 'eth0', address: `10.0.2.${position}`, prefix: 24 },
    { interface: name, address: `192.168.7.${position}`, prefix: 24 },
  ];
  return goodHost(position, {
    facts: { addresses, defaultRoute: 'default via 10.0.2.254 dev eth0', ...facts },
  });
}

const nodesOf = (hosts: readonly PreflightNode[]) => hosts.map(({ node, facts }) => ({ ...node, facts }));
const findings = (nodes: readonly PreflightNode[], cluster = goodCluster()) =>
  problems(goodInput({ nodes, cluster })).filter((each) => each.startsWith('F155'));

function valuesOf(hosts: readonly PreflightNode[], cluster: Partial<Cluster> = {}): unknown {
  const manifest = podNetworkManifest(goodCluster(cluster), nodesOf(hosts));
  return manifest && parse(parse(manifest.content).spec.valuesContent);
}

const both = [on('eth1', 1), on('eth1', 4)];
const clusterData = [{ distribution: 'rke2', directory: '/d', clusterId: 'a', hasDatastore: true } as const];

it.each([
  ['canal', { flannel: { iface: 'eth1' } }],
  ['flannel', { flannel: { args: ['--ip-masq', '--kube-subnet-mgr', '--iface=eth1'] } }],
  [
    'calico',
    { installation: { calicoNetwork: { nodeAddressAutodetectionV4: { kubernetes: 'NodeInternalIP' } } } },
  ],
  ['cilium', null],
] as const)("points %s to the interface with the nodes' addresses", (cni, values) => {
  expect(valuesOf(both, { cni })).toEqual(values);
  expect(valuesOf([on('eth0', 1)], { cni })).toBeNull();
  expect(findings(both, goodCluster({ cni }))).toEqual([]);
});

it('delivers the manifest to servers only, and does not take it for a removed file later', () => {
  const cluster = goodCluster({ imageOverrides: {} });
  const request = { cluster, hosts: [], allNodes: nodesOf(both), bundleDirectory: '/b', token: 't' };
  const has = request.allNodes.map((node) =>
    renderJobInventory({ ...request, playbook: 'install_agents' }, node).includes(podNetworkPath(cluster)),
  );
  expect(has).toEqual([true, false]);
  expect(settingOfPath(podNetworkPath(cluster), cluster, { role: 'server' })).toBeNull();
});

it('never moves the pod network of an existing cluster', () => {
  for (const cni of ['canal', 'calico'] as const)
    expect(valuesOf([on('eth1', 1, { clusterData }), on('eth1', 2)], { cni })).toBeNull();
});

it("leaves the site's own HelmChartConfig alone, and warns only if it names no interface", () => {
  const own = (values: string) => ({
    files: { 'manifests/cni.yaml': `kind: HelmChartConfig\nmetadata:\n  name: rke2-canal\n${values}` },
  });
  expect(valuesOf(both, own(''))).toBeNull();
  expect(findings(both, goodCluster(own('')))).toHaveLength(2);
  expect(findings(both, goodCluster(own('regexIface: eth1')))).toEqual([]);
  expect(findings(both, goodCluster(own('iface: eth7')))).toEqual([
    'F155 block server-1',
    'F155 block agent-4',
  ]);
});

it('matches the addresses if the interfaces have different names, and never writes a name that is unsafe in YAML', () => {
  const regexIface = '^192[.]168[.]7[.]';
  const different = [on('eth1', 1), on('ens4', 2)];
  expect([valuesOf(different), findings(different)]).toEqual([{ flannel: { regexIface } }, []]);
  expect(valuesOf([on('a"b', 1), on('a"b', 2)])).toBeNull();
  expect(findings([on('eth1', 1, { clusterData, flannelInterface: regexIface }), on('ens4', 4)])).toEqual([]);
});

it('only warns if another interface is in the same network', () => {
  const second = on('ens4', 2);
  second.facts?.addresses.push({ interface: 'ens5', address: '192.168.7.99', prefix: 24 });
  expect(valuesOf([on('eth1', 1), second])).toBeNull();
  expect(findings([on('eth1', 1), second])).toEqual(['F155 warn server-1', 'F155 warn server-2']);
});

it('keeps the choice for later servers, and blocks a node that lacks that interface', () => {
  const installed = on('eth1', 1, { clusterData, flannelInterface: 'eth1' });
  expect(valuesOf([installed, on('eth1', 2)])).toEqual({ flannel: { iface: 'eth1' } });
  expect(findings([installed, on('eth0', 4)])).toEqual(['F155 block agent-4']);
});
