import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import {
  exportInventory,
  renderInventory,
  renderJobInventory,
  toUnsafeYaml,
} from '../../../src/main/ansible/inventory.ts';
import type { Node } from '../../../src/shared/model/node.ts';
import { aCluster, aCredential, aNode } from '../../support/ansible-fixtures.ts';

const nodes: readonly Node[] = [
  aNode('s1', { role: 'server', isInitial: true }),
  aNode('s2', { role: 'server' }),
  aNode('a1'),
  aNode('gone', { status: 'removed' }),
  aNode('jump', { role: null }),
];

function render(
  options: { nodes?: readonly Node[]; joinsRunningCluster?: boolean; withRemoved?: boolean } = {},
) {
  const text = renderInventory({
    nodes,
    ...options,
    variables: { v: 1 },
    hostVariables: ({ id }) => ({ id }),
  });
  return parse(text, { customTags: [{ tag: '!unsafe', resolve: (value: string) => value }] }).all;
}

function groups(all: ReturnType<typeof render>) {
  const { servers, agents } = all.children.k8s_cluster.children;
  const names = (group: { hosts: object }) => Object.keys(group.hosts);
  const { initial_server, joining_servers } = servers.children;
  return [names(initial_server), names(joining_servers), names(agents)];
}

describe('an inventory', () => {
  test('groups nodes by role, without spare hosts and removed nodes', () => {
    expect(groups(render())).toEqual([['s1'], ['s2'], ['a1']]);
  });

  test('for a host has secrets only if the playbook installs', () => {
    const registry = { systemDefault: null, mirrors: {}, configs: { 'registry.site': { username: 'u' } } };
    const common = {
      cluster: aCluster({ registry }),
      hosts: [],
      allNodes: nodes,
      bundleDirectory: '/b',
      registryPasswords: { 'registry.site': 'pull-secret' },
    };
    expect(renderJobInventory({ ...common, playbook: 'prepare_hosts' }, aNode('a1'))).not.toContain(
      'pull-secret',
    );
    expect(renderJobInventory({ ...common, playbook: 'install_agents', token: 't' }, aNode('a1'))).toContain(
      'pull-secret',
    );
  });

  test('includes removed nodes for a rollback', () => {
    expect(groups(render({ withRemoved: true }))).toEqual([['s1'], ['s2'], ['a1', 'gone']]);
  });

  test('has variables for all hosts and for each host', () => {
    expect(render()).toMatchObject({ vars: { v: 1 }, hosts: { a1: { id: 'node-a1' } } });
  });

  test('lets the initial server join a running cluster', () => {
    const all = render({ joinsRunningCluster: true });
    expect(groups(all)).toEqual([[], ['s1', 's2'], ['a1']]);
  });

  test.each([
    'node1 ansible_connection=local',
    'node[1:9]',
    '{{ lookup("pipe","id") }}',
    'a\nb',
    '-oProxyCommand=id',
    '*',
    'Upper',
    'a..b',
    '',
    'x'.repeat(64),
    'all',
    'servers',
    'localhost',
  ])('refuses the host name %j', (hostname) => {
    expect(() => render({ nodes: [aNode('a1', { hostname })] })).toThrow();
  });

  test('refuses two nodes with the same name', () => {
    expect(() => render({ nodes: [aNode('a1'), aNode('a1')] })).toThrow('Two nodes are named a1');
  });

  test('is exported with connection details and without secrets', () => {
    const credential = aCredential();
    const jump = { nodeId: aNode('j').id, name: 'j', address: 'fd00::1', port: 2222, credential, jump: null };
    const text = exportInventory({
      cluster: aCluster(),
      nodes,
      bundleDirectory: '/b',
      targetOf: ({ id, hostname }) => ({
        nodeId: id,
        name: hostname,
        address: '10.0.0.1',
        port: 22,
        credential,
        jump,
      }),
    });
    expect(text).toContain('"ansible_ssh_common_args": !unsafe "-o ProxyJump=keyed@[fd00::1]:2222"');
    expect(text).not.toContain('token');
  });
});

describe('values for Ansible', () => {
  test('are marked unsafe only if they could be templates', () => {
    expect(toUnsafeYaml({ k: '{{ x }}', n: 1, z: null, l: ['007'] })).toBe(
      '"k": !unsafe "{{ x }}"\n"n": 1\n"z": null\n"l":\n  - "007"\n',
    );
  });

  test.each([
    'a\u2028b',
    '\u0085',
    '\ufeffx',
    'tab\tand\nline',
    '#no',
    '!tag',
    '*alias',
    '"\'\\',
    '\u0007',
    '😀',
  ])('survive YAML: %j', (value) => {
    const text = toUnsafeYaml({ value });
    expect(text.trimEnd().split(/[\n\u0085\u2028\u2029]/)).toHaveLength(1);
    expect(parse(text.replace('!unsafe ', ''))).toEqual({ value });
  });
});
