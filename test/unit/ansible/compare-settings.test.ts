import { describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { compareSettings } from '../../../src/main/ansible/compare-settings.ts';
import type { Settings } from '../../../src/main/ansible/variables.ts';
import { buildClusterConfig, buildNodeConfig, buildRegistries } from '../../../src/main/ansible/variables.ts';
import { desiredSettings } from '../../../src/main/orchestrator/engine/desired-settings.ts';
import type { Cluster } from '../../../src/shared/model/cluster.ts';
import type { Node } from '../../../src/shared/model/node.ts';
import { describePatch, type Labelled, labelPatch } from '../../../src/shared/rules/cluster/labels.ts';
import { aCluster, aNode } from '../../support/ansible-fixtures.ts';

const s1 = aNode('s1', { role: 'server', isInitial: true, internalIp: '10.0.0.1' });
const s2 = aNode('s2', { role: 'server', internalIp: '10.0.0.2' });
const a1 = aNode('a1', { internalIp: '10.0.0.21' });
const directory = '/etc/rancher/rke2';

interface Site {
  readonly cluster: Cluster;
  readonly nodes: readonly Node[];
}

/** What a host and the API have after an install. */
interface Host {
  readonly config: Record<string, unknown>;
  readonly registries: Settings;
  readonly live: Labelled;
}

/** Passwords are saved for the registries that the site file names. */
function passwordsFor({ registry: { configs } }: Cluster): Readonly<Record<string, string>> {
  return 'r:5000' in configs ? { 'r:5000': 'right-password' } : {};
}

function installed(node: Node, { cluster, nodes }: Site): Host {
  const { common, servers } = buildClusterConfig(cluster, nodes);
  const join = node.isInitial ? {} : { server: `https://${cluster.apiAddress ?? '10.0.0.1'}:9345` };
  return {
    config: {
      'data-dir': cluster.dataDir,
      ...common,
      ...(node.role === 'server' && servers),
      ...buildNodeConfig(node),
      ...join,
    },
    registries: buildRegistries(cluster.registry, passwordsFor(cluster)),
    live: { labels: { 'kubernetes.io/os': 'linux', ...node.labels }, taints: node.taints },
  };
}

/** Lines as grep prints them. A string is a file that Muster did not write. */
function printed(files: Readonly<Record<string, object | string>>): string {
  return Object.entries(files)
    .flatMap(([name, content]) => {
      const text = typeof content === 'string' ? content : `# Written by Muster. X\n${stringify(content)}`;
      return text.split('\n').map((line) => `${directory}/${name}:${line}`);
    })
    .join('\n');
}

interface Case {
  /** The node to compare; `s1` by default. */
  readonly node?: Node;
  readonly before?: Partial<Cluster>;
  readonly after?: Partial<Cluster>;
  readonly nodeAfter?: Partial<Node>;
  readonly nodesAfter?: readonly Node[];
  readonly host?: (host: Host) => Host;
  readonly files?: Readonly<Record<string, object | string>>;
}

/** Installs with one site file, changes the site file or the host, and compares. @returns `setting: actual -> desired`. */
function differences(given: Case): readonly string[] {
  const { node = s1, before = {}, host = (same: Host) => same } = given;
  const was: Site = {
    cluster: aCluster(before),
    nodes: [s1, s2, a1].map((each) => (each.id === node.id ? node : each)),
  };
  const cluster = aCluster({ ...before, ...given.after });
  const now = { ...node, ...given.nodeAfter };
  const nodes = given.nodesAfter ?? was.nodes.map((each) => (each.id === now.id ? now : each));
  const { config, registries, live } = host(installed(node, was));
  const settings = desiredSettings({
    ...was,
    site: { id: cluster.siteId, name: 'x', notes: '' },
    bundle: null,
    targets: new Map(),
  });
  const configuration = printed({ 'config.yaml': config, 'registries.yaml': registries, ...given.files });
  const found = compareSettings(configuration, {
    cluster,
    node: now,
    nodes,
    registryPasswords: passwordsFor(cluster),
    earlier: () => [settings],
  });
  return [
    ...found.differences.map(
      ({ setting, actual, desired, kind }) =>
        `${kind === 'file' ? '' : `${kind} `}${setting}: ${actual} -> ${desired}`,
    ),
    ...describePatch(labelPatch(now, found.managed, live)),
  ];
}

const registry = {
  systemDefault: 'r:5000',
  mirrors: { 'docker.io': { endpoints: ['https://r:5000'] } },
  configs: { 'r:5000': { username: 'u' } },
};
const mirror = (endpoints: string[]) => ({
  registry: { systemDefault: null, mirrors: { 'docker.io': { endpoints } }, configs: {} },
});
const configWith = (changes: object) => (host: Host) => ({ ...host, config: { ...host.config, ...changes } });

describe('an installed node differs if the site file was edited', () => {
  test.each<[string, Case, readonly string[]]>([
    [
      'a TLS name added',
      { before: { tlsSans: ['a.site'] }, after: { tlsSans: ['a.site', 'b.site'] } },
      ['tlsSans: a.site -> a.site, b.site'],
    ],
    [
      'a TLS name removed',
      { before: { tlsSans: ['a.site'] }, after: { tlsSans: [] } },
      ['tlsSans: a.site -> not set'],
    ],
    [
      'a TLS name removed that is also the name of an agent',
      { before: { tlsSans: ['a1'] }, after: { tlsSans: [] } },
      ['tlsSans: a1 -> not set'],
    ],
    [
      'the endpoints of a mirror reordered',
      { before: mirror(['https://a', 'https://b']), after: mirror(['https://b', 'https://a']) },
      ['registry.mirrors.docker.io.endpoint: https://a, https://b -> https://b, https://a'],
    ],
    [
      'a mirror without endpoints added',
      { after: mirror([]) },
      ['registry.mirrors.docker.io.endpoint: not set -> no endpoints'],
    ],
    ['an API address added', { after: { apiAddress: 'vip' } }, ['apiAddress: not set -> vip']],
    [
      'an API address added, on an agent',
      { node: a1, after: { apiAddress: 'vip' } },
      ['apiAddress: 10.0.0.1 -> vip'],
    ],
    [
      'an API address changed',
      { before: { apiAddress: 'vip' }, after: { apiAddress: 'new' } },
      ['apiAddress: vip -> new'],
    ],
    [
      'an API address removed',
      { node: s2, before: { apiAddress: 'vip' }, after: { apiAddress: null } },
      ['apiAddress: vip -> not set'],
    ],
    [
      'an API address removed, on an agent',
      { node: a1, before: { apiAddress: 'vip' }, after: { apiAddress: null } },
      ['apiAddress: vip -> not set'],
    ],
    [
      'a variable added',
      { after: { variables: { 'kubelet-arg': ['max-pods=50'] } } },
      ['variables.kubelet-arg: not set -> max-pods=50'],
    ],
    [
      'a variable removed',
      { before: { variables: { profile: 'cis' } }, after: { variables: {} } },
      ['variables.profile: cis -> not set'],
    ],
    [
      'a variable of the node',
      { nodeAfter: { variables: { selinux: true } } },
      ['variables.selinux: not set -> true'],
    ],
    [
      'the server it joined through left',
      { node: a1, nodesAfter: [{ ...s2, isInitial: true }, a1] },
      ['join address: 10.0.0.1 -> a remaining server'],
    ],
    [
      'the server it joined through is about to leave',
      {
        node: a1,
        nodesAfter: [{ ...s1, isInitial: false, reassignment: 'spare' }, { ...s2, isInitial: true }, a1],
      },
      ['join address: 10.0.0.1 -> a remaining server'],
    ],
    [
      'the address of an agent',
      { node: a1, nodeAfter: { internalIp: '10.0.0.9' } },
      ['address: 10.0.0.21 -> 10.0.0.9'],
    ],
    [
      'a mirror, where another tool wrote the file',
      {
        after: { registry: { systemDefault: null, mirrors: registry.mirrors, configs: {} } },
        files: { 'registries.yaml': 'mirrors: {}' },
      },
      ['foreign registry.mirrors.docker.io.endpoint: /etc/rancher/rke2/registries.yaml -> '],
    ],
    [
      'the address of a server',
      { nodeAfter: { internalIp: '10.0.0.9' } },
      ['immutable address: 10.0.0.1 -> 10.0.0.9'],
    ],
    [
      'an external address',
      { nodeAfter: { externalIp: '192.0.2.1' } },
      ['externalAddress: not set -> 192.0.2.1'],
    ],
    [
      'a network',
      { after: { clusterCidr: '10.9.0.0/16', cni: 'cilium' } },
      ['immutable cni: canal -> cilium', 'immutable clusterCidr: 10.42.0.0/16 -> 10.9.0.0/16'],
    ],
    [
      'a data directory',
      { after: { dataDir: '/data/rke2' } },
      ['immutable dataDir: /var/lib/rancher/rke2 -> /data/rke2'],
    ],
    [
      'an image',
      { after: { imageOverrides: { pause: 'r/pause:1' } } },
      ['imageOverrides.pause-image: not set -> r/pause:1'],
    ],
    [
      'a default registry',
      { before: { registry }, after: { registry: { ...registry, systemDefault: null } } },
      ['registry.systemDefault: r:5000 -> not set'],
    ],
    [
      'a mirror',
      {
        before: { registry },
        after: {
          registry: { ...registry, mirrors: { 'docker.io': { endpoints: ['https://me:pw@r2:5000'] } } },
        },
      },
      ['registry.mirrors.docker.io.endpoint: https://r:5000 -> https://(hidden)@r2:5000'],
    ],
    [
      'the account in the address of a mirror, which is not shown',
      {
        before: { registry: { ...registry, mirrors: { 'docker.io': { endpoints: ['https://me:one@r'] } } } },
        after: { registry: { ...registry, mirrors: { 'docker.io': { endpoints: ['https://me:two@r'] } } } },
      },
      ['masked registry.mirrors.docker.io.endpoint: https://(hidden)@r -> https://(hidden)@r'],
    ],
    [
      'all mirrors removed',
      { before: { registry }, after: { registry: { ...registry, mirrors: {} } } },
      ['registry.mirrors.docker.io.endpoint: https://r:5000 -> not set'],
    ],
    [
      'a label',
      { node: { ...s1, labels: { zone: 'a' } }, nodeAfter: { labels: { zone: 'b' } } },
      ['set label zone=b'],
    ],
    [
      'a label removed',
      { node: { ...s1, labels: { zone: 'a' } }, nodeAfter: { labels: {} } },
      ['delete label zone'],
    ],
    [
      'a taint',
      { nodeAfter: { taints: [{ key: 'gpu', value: '', effect: 'NoSchedule' }] } },
      ['set taint gpu:NoSchedule'],
    ],
    [
      'a taint removed',
      {
        node: { ...s1, taints: [{ key: 'gpu', value: '', effect: 'NoSchedule' }] },
        nodeAfter: { taints: [] },
      },
      ['delete taint gpu:NoSchedule'],
    ],
  ])('%s', (_what, given, expected) => {
    expect(differences(given)).toEqual(expected);
  });
});

describe('an installed node differs if the host was changed by hand', () => {
  test.each<[string, Case, readonly string[]]>([
    [
      'a setting in the configuration',
      { host: configWith({ 'node-ip': '10.0.0.7' }) },
      ['immutable address: 10.0.0.7 -> 10.0.0.1'],
    ],
    [
      'the address an agent joins through',
      { node: a1, host: configWith({ server: 'https://elsewhere:9345' }) },
      ['apiAddress: elsewhere -> not set'],
    ],
    [
      'a password, which is not shown',
      {
        before: { registry },
        host: (host) => ({ ...host, registries: buildRegistries(registry, { 'r:5000': 'wrong-password' }) }),
      },
      ['secret registry.configs.r:5000.password: (hidden) -> (hidden)'],
    ],
    [
      'a setting that the site file does not have',
      { host: configWith({ 'etcd-expose-metrics': true }) },
      ['variables.etcd-expose-metrics: true -> not set'],
    ],
    [
      'a secret that the site file cannot have',
      { host: configWith({ 'etcd-s3-secret-key': 'x' }) },
      ['variables.etcd-s3-secret-key: (hidden) -> not set'],
    ],
    [
      'a mirror that the site file does not have',
      { host: (host) => ({ ...host, registries: { mirrors: { 'quay.io': { endpoint: ['https://q'] } } } }) },
      ['registry.mirrors.quay.io.endpoint: https://q -> not set'],
    ],
    [
      'a label',
      {
        node: { ...s1, labels: { zone: 'a' } },
        host: (host) => ({ ...host, live: { labels: {}, taints: [] } }),
      },
      ['set label zone=a'],
    ],
    [
      'a setting of ours in a drop-in file',
      { files: { 'config.yaml.d/50-x.yaml': 'cni: calico' } },
      ['overridden cni: calico -> canal'],
    ],
    [
      'the file is damaged',
      { files: { 'config.yaml': 'a: [secret-value' } },
      ['unreadable configuration: /etc/rancher/rke2/config.yaml is not valid YAML -> '],
    ],
  ])('%s', (_what, given, expected) => {
    expect(differences(given)).toEqual(expected);
  });
});

describe('an installed node does not differ', () => {
  const s3 = aNode('s3', { role: 'server', internalIp: '10.0.0.3' });
  const full = {
    registry,
    tlsSans: ['a.site'],
    apiAddress: 'vip',
    variables: { 'kubelet-arg': ['a=1', 'b=2'] },
  };
  test.each<[string, Case]>([
    ['right after its install', { before: full }],
    ['when it joined', { node: s2, before: full }],
    ['when it is an agent', { node: a1, before: full }],
    ['when it joined through a name in capitals', { node: a1, before: { apiAddress: 'API.Site' } }],
    ['when a server joins', { nodesAfter: [s1, s2, a1, s3] }],
    ['when a server leaves', { nodesAfter: [s1, a1] }],
    [
      'when a server joined through another one, not the API address',
      { node: s2, before: { apiAddress: 'vip' }, host: configWith({ server: 'https://10.0.0.1:9345' }) },
    ],
    [
      'for other drop-in files',
      { files: { 'config.yaml.d/50-x.yaml': 'etcd-expose-metrics: true\ntls-san+: [x.site]' } },
    ],
    [
      'for labels and taints of others',
      {
        host: (host) => ({
          ...host,
          live: { labels: { team: 'x' }, taints: [{ key: 'maintenance', value: '', effect: 'NoExecute' }] },
        }),
      },
    ],
    [
      'for registry settings from another source, where the site file has none',
      { files: { 'registries.yaml': 'mirrors: {quay.io: {endpoint: [https://q]}}' } },
    ],
    [
      'for another spelling',
      {
        before: { variables: { 'kubelet-arg': ['a=1'], v: 2 } },
        host: configWith({ 'kubelet-arg': 'a=1', v: '2' }),
      },
    ],
    [
      'when the edit was made by hand in a drop-in file too',
      { after: { variables: { profile: 'cis' } }, files: { 'config.yaml.d/50-x.yaml': 'profile: cis' } },
    ],
  ])('%s', (_what, given) => {
    expect(differences(given)).toEqual([]);
  });
});

test('edited labels need no restart, and the labels in the file are reported as managed', () => {
  const { config } = installed({ ...s1, labels: { zone: 'a' } }, { cluster: aCluster(), nodes: [s1] });
  const node = { ...s1, labels: { zone: 'b' } };
  const desired = { cluster: aCluster(), node, nodes: [node], registryPasswords: {}, earlier: () => [] };
  expect(compareSettings(printed({ 'config.yaml': config }), desired)).toEqual({
    differences: [],
    managed: { labels: { zone: 'a' }, taints: [] },
  });
});

test.each([
  { 'kubelet-arg': ['--token', 'S3CRET'] },
  { 'vpn-psk': 'S3CRET' },
  { t: 'S3CRET' },
  { extra: '-----BEGIN X-----\nS3CRET\n-----END X-----' },
])('hides the secret in %j on a host', (extra) => {
  const found = differences({ host: (host) => ({ ...host, config: { ...host.config, ...extra } }) });
  expect(found).toHaveLength(1);
  expect(found.join()).not.toContain('S3CRET');
});

describe('a drop-in file', () => {
  const dropIn = (text: string) => ({ files: { 'config.yaml.d/50-x.yaml': text } });
  const before = { tlsSans: ['api.site'] };

  test.each<[string, Case, readonly string[]]>([
    ['replaces the TLS names', { before, ...dropIn('tls-san: [x]') }, ['overridden tls-san: x -> api.site']],
    ['repeats the TLS names', { before, ...dropIn('tls-san: [x, api.site]') }, []],
    ['adds to the TLS names', { before, ...dropIn('tls-san+: [x]') }, []],
    [
      'keeps a TLS name that was deleted',
      { before, after: { tlsSans: [] }, ...dropIn('tls-san: [api.site]') },
      ['overridden tls-san: api.site -> not set'],
    ],
    [
      'joins through another address',
      { node: a1, before: { apiAddress: 'vip' }, ...dropIn('server: https://old:9345') },
      ['overridden server: old -> vip'],
    ],
    [
      'joins through a server that leaves',
      {
        node: a1,
        nodesAfter: [s1, { ...s2, reassignment: 'spare' }, a1],
        ...dropIn('server: https://10.0.0.2:9345'),
      },
      ['overridden server: 10.0.0.2 -> a remaining server'],
    ],
    ['joins through a server that stays', { node: a1, ...dropIn('server: https://10.0.0.2:9345') }, []],
  ])('%s', (_what, given, expected) => {
    expect(differences(given)).toEqual(expected);
  });
});
