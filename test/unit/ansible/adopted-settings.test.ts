import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { planTakeover, readConfiguration } from '../../../src/main/ansible/adopted-settings.ts';
import type { Cluster } from '../../../src/shared/model/cluster.ts';
import { checkAdoption } from '../../../src/shared/rules/adopt/check-adoption.ts';
import { discoverCluster, type FoundNode } from '../../../src/shared/rules/adopt/discover.ts';
import { effectiveSettings } from '../../../src/shared/rules/adopt/node-settings.ts';
import { clusterRow, nodeRow, sampleFacts } from '../../support/descriptions.ts';

interface Host {
  /** What follows the binary and the role in ExecStart. */
  readonly flags?: string;
  readonly environment?: string;
  /** By path below /etc/rancher/k3s. */
  readonly files?: Readonly<Record<string, string>>;
  readonly labels?: Readonly<Record<string, string>>;
  readonly taints?: FoundNode['taints'];
  readonly version?: string;
  readonly dataEntries?: string;
  readonly serviceAddress?: string;
}

const VERSION = 'v1.34.1+k3s1';
const roleLabels = {
  'node-role.kubernetes.io/control-plane': 'true',
  'node-role.kubernetes.io/etcd': 'true',
};

/** Adopts hosts whose names start with `s` as servers, and the others as agents. */
function adopt(hosts: Readonly<Record<string, Host>>, edit: Partial<Cluster> = {}) {
  const read = Object.entries(hosts).map(([name, host], index) => {
    const role = name.startsWith('s') ? 'server' : 'agent';
    const unit = `[Service]\nExecStartPre=-/sbin/modprobe overlay\nExecStart=/usr/local/bin/k3s \\\n    ${role} \\\n${host.flags ?? ''}\n`;
    const files = Object.entries(host.files ?? {}).flatMap(([path, text]) => [
      `/etc/rancher/k3s/${path}`,
      text,
    ]);
    const token = role === 'server' ? 'K10abc::server:secret-on-disk\n' : '';
    const configuration = readConfiguration(
      [unit, '', host.environment ?? '', token, '', host.dataEntries ?? '', ...files, ''].join('\0'),
      'k3s',
    );
    const found: FoundNode = {
      name,
      internalIp: `10.0.0.${index + 1}`,
      isReady: true,
      serviceAddresses: host.serviceAddress === undefined ? [] : [host.serviceAddress],
      version: host.version ?? VERSION,
      labels: host.labels ?? (role === 'server' ? roleLabels : {}),
      taints: host.taints ?? [],
      settings: effectiveSettings('k3s', configuration),
    };
    return { found, configuration };
  });
  const found = read.map((each) => each.found);
  const discovered = discoverCluster('k3s', found);
  const cluster = clusterRow({ distribution: 'k3s', ...discovered.settings, ...edit });
  const nodes = discovered.nodes.map((node) => {
    const addresses = [{ interface: 'eth0', address: node.internalIp, prefix: 24 }];
    return {
      ...nodeRow(node.hostname, node.role, node),
      facts: sampleFacts({ hostname: node.hostname, addresses }),
    };
  });
  const adopted = nodes.flatMap((node) =>
    read
      .filter((each) => each.found.name === node.hostname)
      .map(({ configuration }) => ({
        node,
        host: { status: 'read', facts: node.facts, configuration } as const,
        takeover: planTakeover(configuration, {
          cluster,
          node,
          nodes,
          registryPasswords: {},
          earlier: () => [],
        }),
      })),
  );
  const findings = checkAdoption({ cluster, nodes: adopted, found, upgradePlans: [] });
  return {
    ...discovered,
    takeovers: Object.fromEntries(adopted.map(({ node, takeover }) => [node.hostname, takeover])),
    findings: findings.map(({ severity, subject, fact }) => `${severity} ${subject.name}: ${fact}`),
  };
}

const config = (text: string): Host => ({ files: { 'config.yaml': text } });

describe('discovery', () => {
  it('finds the initial server and the join address in the settings, whatever the order of the nodes', () => {
    const joined = config('server: https://vip.site:6443\ntls-san: [vip.site, api.site, s2]');
    const { settings, nodes, findings } = adopt({
      s1: joined,
      s2: config('tls-san: [vip.site, api.site]'),
      a1: joined,
    });
    expect(nodes.filter(({ isInitial }) => isInitial).map(({ hostname }) => hostname)).toEqual(['s2']);
    expect(settings).toMatchObject({ apiAddress: 'vip.site', tlsSans: ['api.site'] });
    expect(findings).toEqual([]);
  });

  it('finds a load balancer whose name a drop-in file appends', () => {
    const s1 = { files: { 'config.yaml.d/10-vip.yaml': 'tls-san+: [vip.site]' } };
    expect(adopt({ s1, a1: config('server: https://vip.site:6443') }).settings.apiAddress).toBe('vip.site');
  });

  it('does not take the address of a server that has left for a load balancer', () => {
    expect(adopt({ s1: config('server: https://10.9.9.9:6443') }).settings.apiAddress).toBeNull();
  });

  it('gives the cluster the variables that all nodes share, and each node the others', () => {
    const { settings, nodes } = adopt({
      s1: config('disable: [traefik]\nkubelet-arg: [max-pods=50]\ndebug: true'),
      a1: { flags: "'--debug' '--kubelet-arg' 'max-pods=90'" },
    });
    expect(settings.variables).toEqual({ disable: ['traefik'], debug: true });
    expect(nodes.map(({ variables }) => variables)).toEqual([
      { 'kubelet-arg': 'max-pods=90' },
      { 'kubelet-arg': ['max-pods=50'] },
    ]);
  });

  it('does not bring back a taint that was removed by hand', () => {
    const { nodes } = adopt({ s1: config('node-taint: [dedicated=db:NoExecute]') });
    expect(nodes[0]?.taints).toEqual([]);
  });

  it('derives the DNS address from a custom service network', () => {
    const { settings, findings } = adopt({ s1: { flags: '--service-cidr=172.20.0.0/16' } });
    expect([settings.clusterDns, findings]).toEqual(['172.20.0.10', []]);
  });
});

describe('a takeover', () => {
  it('moves flags and variables into config.yaml, and resets them in a drop-in of the unit', () => {
    const { takeovers } = adopt({
      s1: {},
      a1: {
        flags: `--node-name "a1" --kubelet-arg='a=b c'`,
        environment: "K3S_URL='https://10.0.0.1:6443'\nK3S_TOKEN='t0ken'\n",
      },
    });
    expect(parse(takeovers.a1?.config ?? '')).toMatchObject({
      server: 'https://10.0.0.1:6443',
      token: 't0ken',
      'kubelet-arg': 'a=b c',
    });
    expect(takeovers.a1?.unitDropIn).toContain(
      'ExecStart=\nExecStart=/usr/local/bin/k3s agent\nUnsetEnvironment=K3S_TOKEN K3S_URL\n',
    );
    expect(takeovers.s1?.unitDropIn).toBeNull();
  });

  it('reads values as the service and systemd do', () => {
    const { takeovers, findings } = adopt({
      s1: {
        ...config('secrets-encryption: yes\nwrite-kubeconfig-mode: 0644\netcd-snapshot-name: 2026-01-01'),
        flags: "--kubelet-arg --max-pods=200 --kubelet-arg 'eviction-hard=memory.available<5%'",
        environment: 'K3S_TOKEN=ab#cd',
      },
    });
    expect(findings).toEqual([]);
    expect(parse(takeovers.s1?.config ?? '')).toMatchObject({
      'secrets-encryption': true,
      'write-kubeconfig-mode': 420,
      'etcd-snapshot-name': '2026-01-01',
      'kubelet-arg': ['--max-pods=200', 'eviction-hard=memory.available<5%'],
      token: 'ab#cd',
    });
  });

  it('gives a server that generated its own token that token, and an agent none', () => {
    const { takeovers } = adopt({ s1: {}, a1: config('token-file: /etc/token') });
    expect(parse(takeovers.s1?.config ?? '').token).toBe('secret-on-disk');
    expect(parse(takeovers.a1?.config ?? '').token).toBeUndefined();
    expect(parse(takeovers.a1?.dropIn ?? '')).toEqual({ 'token-file': '/etc/token' });
  });

  it('keeps secrets on the host, also when it is repeated after a crash', () => {
    const first = adopt({
      s1: config('etcd-s3-secret-key: hunter22\nkube-apiserver-arg: [oidc-client-secret=hunter22]'),
    });
    expect(JSON.stringify([first.settings, first.nodes, first.findings])).not.toContain('hunter22');
    const { config: text = '', dropIn = null } = first.takeovers.s1 ?? {};
    expect(dropIn?.match(/hunter22/g)).toHaveLength(2);
    const again = adopt({
      s1: { files: { 'config.yaml': text, 'config.yaml.d/00-adopted.yaml': dropIn ?? '' } },
    });
    expect(again.takeovers.s1).toMatchObject({ config: text, dropIn });
  });
});

describe('full management', () => {
  it.each<[string, Readonly<Record<string, Host>>, string]>([
    [
      'a dual-stack network',
      { s1: config('cluster-cidr: 10.42.0.0/16,fd00::/56') },
      'cluster-cidr is 10.42.0.0/16,fd00::/56 on the host',
    ],
    [
      'SQLite',
      { s1: { labels: { 'node-role.kubernetes.io/master': 'true' } } },
      'does not run embedded etcd',
    ],
    [
      'an external datastore',
      { s1: config('datastore-endpoint: postgres://u:p@db/k3s') },
      'uses the setting datastore-endpoint',
    ],
    ['a half-finished upgrade', { s1: {}, a1: { version: 'v1.33.1+k3s1' } }, 'it runs v1.33.1+k3s1'],
    ['Rancher', { s1: { files: { 'config.yaml.d/50-rancher.yaml': '{}' } } }, 'Rancher manages'],
    [
      'servers that disagree',
      { s1: config('secrets-encryption: true'), s2: {} },
      'secrets-encryption differs between the servers',
    ],
    [
      'two data directories',
      { s1: {}, a1: config('data-dir: /data/k3s') },
      'data-dir is /data/k3s on the host',
    ],
    [
      'a flag that contradicts the file',
      { s1: { ...config('disable: traefik'), flags: '--disable servicelb' } },
      "disable is servicelb in the unit's flags, but traefik in config.yaml",
    ],
    ['a variable in the flags', { s1: { flags: '$EXTRA' } }, 'contain a variable'],
    ['an unknown variable', { s1: { environment: 'K3S_FUTURE=1' } }, 'cannot move the variable K3S_FUTURE'],
    [
      'an escape in a variable',
      { s1: { environment: 'K3S_TOKEN="a\\$b"' } },
      'cannot move the variable K3S_TOKEN',
    ],
    [
      'a token that YAML would round',
      { s1: config('token: 12345678901234567890123') },
      'long number without quotes',
    ],
    [
      'a load balancer on another port',
      { s1: {}, a1: config('server: https://lb.site:8443') },
      'is not port 6443',
    ],
    [
      'a service on another address',
      { s1: { serviceAddress: '203.0.113.7' } },
      'its service uses 203.0.113.7',
    ],
    [
      'a shared data directory',
      { s1: { ...config('data-dir: /data/k3s'), dataEntries: 'agent\nphotos\n' } },
      'also contains photos',
    ],
    ['a broken file', { s1: config('a: [') }, 'is not valid YAML'],
    ['another host at the address', { s1: config('node-name: s9') }, 'node-name is s9 on the host, but s1'],
  ])('is blocked by %s', (_name, hosts, fact) => {
    expect(
      adopt(hosts)
        .findings.filter((line) => line.startsWith('block'))
        .join('\n'),
    ).toContain(fact);
  });

  it('is blocked by a saved setting that the host does not have, which a reboot would apply', () => {
    expect(adopt({ s1: {} }, { variables: { disable: ['coredns'] } }).findings).toEqual([
      'block s1: disable is not set on the host, but coredns in the saved settings',
    ]);
  });

  it('warns that a server without a TLS name of the others may be restarted', () => {
    expect(adopt({ s1: config('tls-san: api.site'), s2: {} }).findings).toEqual([
      'warn s2: its tls-san lacks api.site, which another server has',
    ]);
  });

  it('shows the effective value of a setting that a drop-in file overrides', () => {
    const files = {
      'config.yaml': 'etcd-snapshot-retention: 3',
      'config.yaml.d/10-site.yaml': 'etcd-snapshot-retention: 7',
    };
    const { settings, findings } = adopt({ s1: { files } });
    expect(settings.variables).toEqual({ 'etcd-snapshot-retention': 7 });
    expect(findings).toEqual([
      'warn s1: etcd-snapshot-retention is 7 in /etc/rancher/k3s/config.yaml.d/10-site.yaml, but 3 in config.yaml',
    ]);
  });
});
