import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { installedSettings } from '../../../src/main/ansible/rewrite-settings.ts';
import type { DesiredSettings } from '../../../src/main/ports/installed-settings.ts';
import type { Cluster } from '../../../src/shared/model/cluster.ts';
import type { Node } from '../../../src/shared/model/node.ts';
import { aCluster, aNode } from '../../support/ansible-fixtures.ts';
import { thrownBy } from '../../support/thrown.ts';

const s1 = aNode('s1', { role: 'server', isInitial: true, internalIp: '10.0.0.1' });
const s2 = aNode('s2', { role: 'server', internalIp: '10.0.0.2' });
const s3 = aNode('s3', { role: 'server', internalIp: '10.0.0.3' });
const a1 = aNode('a1', { internalIp: '10.0.0.21' });
const gone: Node = { ...s1, isInitial: false, reassignment: 'spare' };
const successor: Node = { ...s2, isInitial: true };
const registry = {
  systemDefault: 'r:5000',
  mirrors: { 'docker.io': { endpoints: ['https://r:5000'] } },
  configs: { 'r:5000': { username: 'u' } },
};
const ownRegistries = `# Written by Muster.\nconfigs: {"r:5000": {auth: {username: u, password: old}}}\n`;

function desiredOf(node: Node, cluster: Partial<Cluster> = {}, nodes = [s1, s2, s3, a1]): DesiredSettings {
  return { cluster: aCluster(cluster), node, nodes, registryPasswords: {}, earlier: () => [] };
}

function rewrite(config: object, desired: DesiredSettings, registries: string | null = null) {
  return installedSettings.rewrite({ config: stringify({ token: 't', ...config }), registries }, desired);
}

describe('rewriting a configuration never', () => {
  it('changes its tokens, labels and taints', () => {
    const kept = {
      token: '12e5',
      'agent-token': 'K10a::node:b',
      'cluster-init': true,
      'node-label': ['zone=a'],
      'node-taint': ['gpu:NoSchedule'],
    };
    expect(parse(rewrite(kept, desiredOf({ ...s1, labels: { zone: 'b' } })).config)).toMatchObject(kept);
  });

  it("touches another tool's registries file", () => {
    for (const cluster of [{}, { registry }])
      expect(rewrite({}, desiredOf(a1, cluster), 'mirrors: {}\n').registries).toBe('mirrors: {}\n');
  });

  it('loses a registry password that this laptop does not have', () => {
    const desired = desiredOf(a1, { registry });
    expect(rewrite({}, desired, ownRegistries).registries).toContain('password: "old"');
    expect(
      rewrite({}, { ...desired, registryPasswords: { 'r:5000': 'new' } }, ownRegistries).registries,
    ).toContain('password: "new"');
  });

  it.each(['', 'token: [S3CRET', '- S3CRET'])('overwrites or quotes the damaged file %j', (config) => {
    const error = thrownBy(() => installedSettings.rewrite({ config, registries: null }, desiredOf(s1)));
    expect(error).toMatchObject({
      code: 'node-failed',
      message: 'config.yaml is empty or is not valid YAML.',
    });
  });
});

describe('the join address', () => {
  const url = (host: string) => `https://${host}:9345`;
  const others = [gone, s2, { ...s3, isInitial: true }, a1];
  it.each<[string, string | undefined, DesiredSettings, string | undefined]>([
    ['stays while its server stays', url('10.0.0.2'), desiredOf(a1), url('10.0.0.2')],
    ['stays unset on the initial server', undefined, desiredOf(s1, { apiAddress: 'vip' }), undefined],
    ['moves to the new initial server', url('10.0.0.1'), desiredOf(a1, {}, others), url('10.0.0.3')],
    ['never moves to the server itself', url('10.0.0.1'), desiredOf(s3, {}, others), url('10.0.0.2')],
    ['is deleted on the only server left', url('10.0.0.1'), desiredOf(s2, {}, [gone, successor]), undefined],
    [
      'moves to a new API address on an agent',
      url('10.0.0.1'),
      desiredOf(a1, { apiAddress: 'fd00::1' }),
      url('[fd00::1]'),
    ],
    ['moves back to a server without an API address', url('vip'), desiredOf(a1), url('10.0.0.1')],
    ['is restored on an agent that has none', undefined, desiredOf(a1), url('10.0.0.1')],
    [
      'is never deleted on an agent where it has another form',
      `${url('10.0.0.1')}/`,
      desiredOf(a1),
      url('10.0.0.1'),
    ],
    [
      'is never deleted on a server where it has another form',
      `${url('10.0.0.1')}/`,
      desiredOf(s2),
      url('10.0.0.1'),
    ],
  ])('%s', (_, server, desired, expected) => {
    expect(parse(rewrite({ server }, desired).config).server).toBe(expected);
  });

  it('is replaced by cluster-init on the only K3s server left, which keeps it on etcd', () => {
    const { config } = rewrite(
      { server: 'https://10.0.0.1:6443' },
      desiredOf(s2, { distribution: 'k3s' }, [gone, successor]),
    );
    expect(parse(config)).toMatchObject({ 'cluster-init': true });
  });
});

describe('rewritten files', () => {
  const full = {
    registry,
    tlsSans: ['a.site'],
    variables: { 'kubelet-arg': ['a=1', 'b="ü"\\'], v: 2, selinux: true, 'etcd-s3': false, disable: [] },
  };

  it.each<[string, DesiredSettings]>([
    ['a server', desiredOf(s2, full)],
    ['a server with an API address', desiredOf(s2, { ...full, apiAddress: 'vip' })],
    ['an agent with an API address', desiredOf(a1, { ...full, apiAddress: 'vip' })],
    ['an agent whose server leaves', desiredOf(a1, full, [gone, successor, a1])],
    ['a node without registries', desiredOf(a1)],
  ])('have no difference left on %s', (_, desired) => {
    const { config, registries } = rewrite(
      { server: 'https://10.0.0.1:9345', profile: 'cis' },
      desired,
      ownRegistries,
    );
    const printed = Object.entries({ config, registries }).flatMap(
      ([name, text]) => text?.split('\n').map((line) => `/etc/rancher/rke2/${name}.yaml:${line}`) ?? [],
    );
    // The command that reads the files omits the token.
    const read = printed.filter((line) => !line.includes('.yaml:token:'));
    expect(installedSettings.compare(read.join('\n'), desired).differences).toEqual([]);
    expect(installedSettings.rewrite({ config, registries }, desired)).toEqual({ config, registries });
    expect(registries === null).toBe(desired.cluster.registry.systemDefault === null);
  });

  it('are byte for byte what the playbook writes, which would otherwise restart the node', () => {
    const script = `
import json, runpy, sys, unittest.mock
for name in ('ansible', 'ansible.module_utils', 'ansible.module_utils.basic', 'ansible.module_utils.mask_settings'):
    sys.modules[name] = unittest.mock.Mock()
render = runpy.run_path(sys.argv[1])['render']
print(json.dumps([render({'content': None, 'values': each, 'secrets': None}) for each in json.load(sys.stdin.buffer)]))`;
    const module = fileURLToPath(new URL('../../../playbooks/library/private_file.py', import.meta.url));
    const { config, registries } = rewrite({ token: '12e5' }, desiredOf(s1, full), ownRegistries);
    const texts = [config, registries ?? ''];
    const input = JSON.stringify(texts.map((text) => parse(text)));
    expect(JSON.parse(execFileSync('python3', ['-c', script, module], { input, encoding: 'utf8' }))).toEqual(
      texts,
    );
  });
});

it('relabelling changes only the labels and taints of a configuration', () => {
  const config = stringify({
    token: 't',
    profile: 'cis',
    'node-label': ['a=1'],
    'node-taint': ['gpu:NoSchedule'],
  });
  expect(parse(installedSettings.relabel(config, { labels: { b: '2' }, taints: [] }))).toEqual({
    token: 't',
    profile: 'cis',
    'node-label': ['b=2'],
  });
});
