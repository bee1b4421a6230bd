import { describe, expect, it } from 'vitest';
import { checkApiAddress } from '../../../../src/shared/rules/network/check-api-address.ts';
import { checkNames } from '../../../../src/shared/rules/network/check-names.ts';
import { checkNetwork } from '../../../../src/shared/rules/network/check-network.ts';
import {
  type ApiOutcome,
  type HostResult,
  hostsToTest,
  peersOf,
  portName,
  portsToListenOn,
  probesBetween,
} from '../../../../src/shared/rules/network/plan-probes.ts';
import type { InspectedNode, PreflightInput } from '../../../../src/shared/rules/preflight/rule.ts';
import { goodCluster, goodHost, goodInput, problems, withFirst } from './samples.ts';

const noLookups = { names: new Map(), reverseNames: new Map(), readsHostsFile: true, unbound: [] };
const k3s = { distribution: 'k3s', cni: 'flannel' } as const;
const running = (position: number) =>
  goodHost(position, {
    node: { status: 'active' },
    facts: {
      installed: [{ distribution: 'rke2', version: 'v1', paths: [], units: [] }],
      listeners: [
        { protocol: 'tcp', address: '*', port: 6443, process: 'api' },
        { protocol: 'tcp', address: '127.0.0.1', port: 2379, process: 'etcd' },
        { protocol: 'tcp', address: '192.0.2.1', port: 2380, process: 'etcd' },
      ],
    },
  });

function pair(input: PreflightInput): readonly [InspectedNode, InspectedNode] {
  const [one, other] = hostsToTest(input);
  if (one === undefined || other === undefined) throw new Error('fewer than two hosts');
  return [one, other];
}

describe('the plan of the network test', () => {
  it('is empty if every node has joined', () => {
    expect(hostsToTest(goodInput({ nodes: [running(1), running(2)] }))).toEqual([]);
  });

  it('never listens on a host with a distribution, and probes only the ports that its service has open at its address', () => {
    const input = goodInput({ nodes: [running(1), goodHost(2)] });
    const [installed, joining] = pair(input);
    expect(portsToListenOn(installed, input.cluster)).toEqual([]);
    const probes = probesBetween(joining, installed, new Set(), input.cluster);
    expect(probes.map(({ port }) => portName(port))).toEqual(['6443/tcp']);
  });

  it.each([
    [{}, ['8472/udp']],
    [{ 'flannel-backend': 'wireguard-native' }, ['51820/udp']],
    [{ 'flannel-backend': 'host-gw' }, []],
  ])('tests the UDP port of the flannel backend in %j', (variables, expected) => {
    const [host] = pair(goodInput());
    const ports = portsToListenOn(host, goodCluster({ ...k3s, variables })).map(portName);
    expect(ports.filter((port) => port.endsWith('udp'))).toEqual(expected);
  });

  it('tests each host of a large cluster against the servers and six neighbors', () => {
    const hosts = hostsToTest(
      goodInput({ nodes: Array.from({ length: 200 }, (_, index) => goodHost(index + 1)) }),
    );
    expect(hosts.slice(100, 101).map((host) => peersOf(host, hosts).length)).toEqual([9]);
  });
});

describe('the findings of the network test', () => {
  const input = goodInput({ nodes: [goodHost(1), goodHost(2)] });
  const [one, other] = pair(input);
  const timedOut = (port: string) => ({
    host: one,
    probes: probesBetween(one, other, new Set([port]), input.cluster).map((probe) => ({
      ...probe,
      outcome: 'timeout' as const,
    })),
    ...noLookups,
    api: null,
  });

  it.each([
    ['9345/tcp', 'block'],
    ['10250/tcp', 'warn'],
  ])('rate a closed port %s as %s, and mark it in the matrix', (port, severity) => {
    const back = probesBetween(other, one, new Set([port]), input.cluster).map((probe) => ({
      ...probe,
      outcome: 'open' as const,
    }));
    const tested = [timedOut(port), { ...timedOut(''), host: other, probes: back }];
    expect(checkNetwork(input, { tested, untested: [] })).toMatchObject([
      {
        rule: 'F150',
        severity,
        matrix: {
          problems: [
            [null, [port]],
            [[], null],
          ],
        },
      },
    ]);
  });

  it('report neither a firewall nor an open network for a host that dropped out', () => {
    const findings = checkNetwork(input, {
      tested: [timedOut('9345/tcp')],
      untested: [{ host: other, reason: 'it hung' }],
    });
    expect(findings.map(({ rule, fact }) => `${rule} ${fact}`)).toEqual([
      'F154 its network was not checked, because it hung',
    ]);
  });
});

describe('the API address', () => {
  it.each<[string, [ApiOutcome, string], string[], string[]]>([
    ['a load balancer without backends', ['open', '192.168.7.100'], [], []],
    ["a server's own address", ['timeout', '192.168.7.1'], [], []],
    ["an agent's address", ['refused', '192.168.7.4'], [], ['block']],
    ['another cluster', ['in-use', '192.168.7.100'], [], ['block']],
    ['a free address', ['unreachable', '192.168.7.100'], [], ['block']],
    ['a free address that keepalived may claim', ['unreachable', '192.168.7.100'], ['keepalived'], ['warn']],
    ['a silent address in another subnet', ['timeout', '10.9.9.9'], [], ['warn']],
  ])('is rated when it is %s', (_, [outcome, address], activeServices, expected) => {
    const input = goodInput({ nodes: [goodHost(1, { facts: { activeServices } }), goodHost(4)] });
    const [, host] = pair(input);
    const findings = checkApiAddress(input, [
      { host, probes: [], ...noLookups, api: { outcome, addresses: [address] } },
    ]);
    expect(findings.map(({ severity }) => severity)).toEqual(expected);
  });
});

it('only warns about a free API address that a manifest in the site file names', () => {
  const cluster = goodCluster({ files: { 'manifests/kube-vip.yaml': 'value: 192.168.7.100' } });
  const input = goodInput({ cluster, nodes: [goodHost(1), goodHost(4)] });
  const api = { outcome: 'unreachable', addresses: ['192.168.7.100'] } as const;
  expect(checkApiAddress(input, [{ host: pair(input)[1], probes: [], ...noLookups, api }])).toMatchObject([
    { severity: 'warn' },
  ]);
});

it('does not blame a firewall when the service of a failed node has just closed its port', () => {
  const failed = { ...running(2), node: { ...running(2).node, status: 'failed' as const } };
  const input = goodInput({ nodes: [running(1), failed] });
  const [one, other] = pair(input);
  const probes = probesBetween(one, other, new Set(), input.cluster).map((probe) => ({
    ...probe,
    outcome: 'refused' as const,
  }));
  const tested = [one, other].map((host) => ({
    host,
    probes: host === one ? probes : [],
    ...noLookups,
    api: null,
  }));
  expect(probes).toHaveLength(1);
  expect(checkNetwork(input, { tested, untested: [] })).toMatchObject([{ rule: 'F154', severity: 'warn' }]);
});

describe('the ports of clients', () => {
  it('are not probed between two agents', () => {
    const input = goodInput({ nodes: [goodHost(4), goodHost(5)] });
    expect(probesBetween(...pair(input), new Set(['80/tcp']), input.cluster)).toEqual([]);
  });

  it.each([
    [{}, [80, 443, 30080, 30443]],
    [{ disable: 'metrics-server,traefik' }, [30080, 30443]],
    [{ 'ingress-controller': 'traefik', disable: 'rke2-ingress-nginx' }, [80, 443, 30080, 30443]],
    [{ 'ingress-controller': 'none', 'service-node-port-range': '20000-22767' }, [20000, 22767]],
    [{ 'kube-apiserver-arg': ['service-node-port-range=80-9000'] }, [80, 443, 9000]],
    [{ 'service-node-port-range': '9-99999' }, [80, 443, 30080, 30443]],
  ])('are sampled for %j', (variables, expected) => {
    const ports = portsToListenOn(pair(goodInput())[0], goodCluster({ variables }));
    expect(ports.filter(({ from }) => from === 'clients').map(({ first }) => first)).toEqual(expected);
  });

  it.each([
    ['0.0.0.0', 443, ['F157 warn server-1']],
    ['*', 31000, ['F157 warn server-1']],
    ['127.0.0.1', 31000, []],
  ])('are rated when a program listens on %s:%d', (address, port, expected) => {
    const listeners = [{ protocol: 'tcp', address, port, process: 'nginx' } as const];
    expect(problems(withFirst({ facts: { listeners } }))).toEqual(expected);
  });
});

describe('a host network inside the pod network', () => {
  const routes = [{ network: '10.42.1.0/24', interface: 'eth0' }];
  const clusterData = [
    { distribution: 'rke2', directory: '/d', clusterId: 'a', hasDatastore: false } as const,
  ];
  const overlaps = (facts: object) =>
    problems(withFirst({ node: { status: 'failed' }, facts })).filter((each) => each.startsWith('F138'));

  it('is reported after a failed install', () => {
    expect(overlaps({ routes })).toEqual(['F138 block server-1']);
  });

  it('never blocks a node whose service has run, because it may belong to the pod network', () => {
    expect(overlaps({ routes, clusterData })).toEqual([]);
    const addresses = [{ interface: 'weave', address: '10.42.0.1', prefix: 24 }];
    expect(overlaps({ addresses, clusterData })).toEqual(['F138 warn server-1']);
  });
});

describe('an API address that is a name', () => {
  const server = goodHost(1, { node: { hostname: 's1.site' } });
  const check = (apiAddress: string, found: Partial<HostResult>) => {
    const input = goodInput({ cluster: goodCluster({ apiAddress }), nodes: [server, goodHost(4)] });
    const result = { host: pair(input)[1], probes: [], ...noLookups, api: null, ...found };
    return [...checkApiAddress(input, [result]), ...checkNames(result, input)].map(
      ({ rule, severity }) => `${rule} ${severity}`,
    );
  };

  it('of a server blocks if the host finds another machine under it', () => {
    const addresses = ['192.0.2.9'];
    const found = {
      api: { outcome: 'timeout', addresses },
      names: new Map([['s1.site', addresses]]),
    } as const;
    expect(check('s1.site', found)).toEqual(['F153 block', 'F152 warn']);
  });

  it('of a server need not resolve yet, also in its short form', () => {
    expect(check('s1', { api: { outcome: 'unresolved', addresses: [] } })).toEqual([]);
  });

  it("may be the answer to a reverse lookup of a server's address", () => {
    expect(check('api.site', { reverseNames: new Map([[server.node.internalIp, ['api.site']]]) })).toEqual(
      [],
    );
  });
});
