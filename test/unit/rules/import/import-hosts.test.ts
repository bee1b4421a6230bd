import { describe, expect, it } from 'vitest';
import { detectFormat, importHosts } from '../../../../src/shared/rules/import/import-hosts.ts';
import { inventories, SECRET } from '../../../support/inventories.ts';

function read(
  files: Readonly<Record<string, string>> | string,
  existing = [{ hostname: 'old', address: '10.9.9.9' }],
) {
  const named = typeof files === 'string' ? { file: files } : files;
  const result = importHosts(
    Object.entries(named).map(([name, text]) => ({ name, text })),
    existing,
  );
  expect(JSON.stringify(result)).not.toContain(SECRET);
  const rows = result.hosts.map(({ hostname, address, port, role, login, jump }) =>
    [hostname, address, port, role, login.user, jump && `via ${jump}`]
      .filter((part) => part !== null)
      .join(' '),
  );
  return { ...result, rows, notes: result.notes.join('\n') };
}

describe('an Ansible inventory', () => {
  it('names the keys that a flag overrides with another value', () => {
    const { notes, hosts } = read(`server:
  hosts:
    10.0.0.1:
      server_config_yaml: '{disable: [traefik], debug: true}'
      extra_server_args: --disable servicelb --debug`);
    expect(hosts[0]?.variables).toEqual({ disable: 'servicelb', debug: true });
    expect(notes).toContain('The flag wins and was imported: disable.');
  });

  it('of k3s-ansible is read with ranges and merge keys, and without its secrets', () => {
    const { rows, cluster, hosts, notes } = read(inventories.k3sAnsible);
    expect(rows.slice(2)).toEqual([
      'host-10-0-0-13 10.0.0.13 server debian',
      'host-10-0-0-21 10.0.0.21 2222 agent debian',
      'host-10-0-0-22 10.0.0.22 2222 agent debian',
    ]);
    expect(cluster).toEqual({ version: 'v1.31.12+k3s1', serviceCidr: '10.99.0.0/16' });
    expect(hosts[0]?.variables).toEqual({ 'secrets-encryption': true });
    expect(notes).toContain('api_endpoint, etcd-s3-secret-key, token, kube-apiserver-arg');
  });

  it("of rke2-ansible follows Ansible's variable precedence", () => {
    const { rows, cluster, hosts } = read(inventories.rke2Ansible);
    expect(rows).toEqual(['s1.example.com 10.0.0.11 server own', 'a1.example.com 10.0.0.21 agent agents']);
    expect(cluster).toEqual({ version: 'v1.29.12+rke2r1', cni: 'cilium', tlsSans: ['api.example.com'] });
    expect(hosts[1]).toMatchObject({
      labels: { disk: 'ssd' },
      taints: [{ key: 'db' }],
      variables: { selinux: true },
      login: { keyPath: '~/.ssh/site', hasSudoPassword: true },
    });
  });

  it('of kubespray keeps the order of the servers, the node address and the bastion', () => {
    const { rows, hosts, notes } = read(inventories.kubespray);
    expect(rows).toEqual([
      'node2 95.54.0.13 server core via bastion',
      'node1 10.3.0.1 server core via bastion',
      'node3 95.54.0.14 agent core via bastion',
      'bastion 95.54.0.1 gate',
    ]);
    expect(hosts[1]).toMatchObject({ externalAddress: '95.54.0.12', useExternalAddress: true });
    expect(notes).toMatch(/etcd_member_name.*Passwords are not imported/s);
  });

  it('of techno-tim gets its flags, also from a variable file without its directory', () => {
    const { 'hosts.ini': ini, 'group_vars/all.yml': all } = inventories.technoTim;
    const { rows, cluster, hosts, notes } = read({ 'hosts.ini': ini, 'all.yml': all });
    expect(rows.at(-1)).toBe('host-192-168-30-42 192.168.30.42 2200 agent tim');
    expect(cluster).toMatchObject({ apiAddress: '192.168.30.222' });
    expect(hosts[0]?.variables).toEqual({ 'flannel-iface': 'eth0', disable: ['servicelb', 'traefik'] });
    expect(notes).toContain('no equivalent in Muster: k3s_token, metal_lb_mode.');
  });

  it('can have a comment after a group variable', () => {
    expect(read('[cp]\n10.0.0.1\n[cp:vars]\nansible_user = pi # ours').rows).toEqual([
      'host-10-0-0-1 10.0.0.1 server pi',
    ]);
  });

  it('gets the addresses of its names from a hosts file', () => {
    const { rows, notes } = read({
      ini: '[servers]\nn[08:12:2]\ndb_[a:b]',
      hosts: '127.0.0.1 localhost\n10.0.0.8 n08.lan n08\n10.0.0.10 n10\n10.0.0.2 db_b\n10.0.0.3 printer',
    });
    expect(rows).toEqual(['n08 10.0.0.8 server', 'n10 10.0.0.10 server', 'db-b 10.0.0.2 server']);
    expect(notes).toMatch(/n12 was skipped: it has no IP address.*db_b was renamed to db-b/s);
  });

  it.each([
    ['-o ProxyJump=ops@10.1.0.1:2222', ['jump-10-1-0-1-2222 10.1.0.1 2222 ops']],
    ['-J a@10.1.0.1,b@10.1.0.2', ['jump-10-1-0-1 10.1.0.1 a', 'jump-10-1-0-2 10.1.0.2 b via jump-10-1-0-1']],
    ['-o ProxyCommand="ssh -W %h:%p -q ops@10.1.0.1"', ['jump-10-1-0-1 10.1.0.1 ops']],
  ])('adds the jump hosts of %s', (options, jumps) => {
    const { rows } = read(`[servers]\n10.0.0.1\n[all:vars]\nansible_ssh_common_args='${options}'`);
    expect(rows.slice(1)).toEqual(jumps);
    expect(rows[0]).toContain(`via ${jumps.at(-1)?.split(' ')[0]}`);
  });

  it.each([
    [`[servers]\na ansible_password=x ${SECRET}`, 'file, line 2 is not understood'],
    [`[servers]\nansible_password=${SECRET}`, 'file, line 2 is not understood'],
    ['[servers]\n[agents\n10.0.0.1', 'file, line 3 is not understood'],
    ['[servers]\nn[0:99999999999]', 'range is invalid'],
    ['[servers]\nn[9:1]', 'range is invalid'],
    ['[servers]\n10.0.0.1 ansible_port="{{ port }}"', 'SSH port is invalid'],
    ['[servers]\n10.0.0.1 ansible_ssh_common_args="-o ProxyCommand=evil"', 'jump host is not understood'],
    ['[servers]\n10.0.0.1 ansible_ssh_common_args="-J gate"', 'jump host is not understood'],
    ['[servers]\nlocalhost ansible_connection=local', 'not reached over SSH'],
    ['[servers]\n10.9.9.9', 'old has the same address'],
    [
      '[a:children]\nb\n[b:children]\na\n[a]\nn ansible_host="{{ x }}{{ x }}" x="{{ x }}{{ x }}"',
      'no IP address',
    ],
    [`all:\n  hosts:\n    a: "${SECRET}\n  b: [`, 'not valid YAML'],
    ['all: &a\n  children: { b: *a }', 'not valid YAML'],
  ])('imports nothing from %j, and says why', (text, note) => {
    expect(read(text)).toMatchObject({ rows: [], notes: expect.stringContaining(note) });
  });
});

describe('other formats', () => {
  it.each([
    [
      '/etc/hosts',
      '127.0.0.1\tlocalhost\r\n::1 localhost ip6-localhost\r\nff02::1 ip6-allnodes\r\n10.0.0.1 a.lan a # x\r\n',
      ['a.lan 10.0.0.1'],
    ],
    [
      'dnsmasq',
      '1700000000 52:54:00:aa:bb:01 10.0.0.1 a 01:52\n0 52:54:00:aa:bb:02 10.0.0.2 * *\nduid 00:01\n',
      ['a 10.0.0.1', 'host-10-0-0-2 10.0.0.2'],
    ],
    [
      'dhcpd',
      'lease 10.0.0.1 {\n binding state active;\n}\nlease 10.0.0.2 {\n binding state active;\n next binding state free;\n uid "\\001}";\n client-hostname "b";\n}\nlease 10.0.0.1 {\n binding state free;\n}\n',
      ['b 10.0.0.2'],
    ],
    [
      'Kea',
      'address,hwaddr,valid_lifetime,hostname,state\n10.0.0.1,aa,60,a.,0\n10.0.0.2,bb,60,b,2\n',
      ['a 10.0.0.1'],
    ],
    ['CSV', 'name,address,port\na,10.0.0.1,2222\n', ['a 10.0.0.1 2222']],
  ])('reads %s', (_format, text, rows) => {
    expect(read(text)).toMatchObject({ rows, cluster: null });
  });

  it('reads k0sctl.yaml', () => {
    const { rows, cluster, notes } = read(`apiVersion: k0sctl.k0sproject.io/v1beta1
metadata: { name: edge }
spec:
  k0s: { version: v1.30.0+k0s.0 }
  hosts:
    - { role: controller+worker, hostname: c1, ssh: { address: 10.0.0.1, keyPath: ~/.ssh/id } }
    - role: worker
      installFlags: [--debug]
      ssh: { address: 10.0.0.2, user: ops, bastion: { address: 10.1.0.1, user: gate } }
    - { role: worker, hostname: win, winRM: { address: 10.0.0.3, password: ${SECRET} } }
`);
    expect(rows).toEqual([
      'c1 10.0.0.1 server root',
      'host-10-0-0-2 10.0.0.2 agent ops via jump-10-1-0-1',
      'jump-10-1-0-1 10.1.0.1 22 gate',
    ]);
    expect(cluster).toEqual({ name: 'edge' });
    expect(notes).toMatch(/win was skipped.*spec\.k0s, hosts\.installFlags/s);
  });

  it.each([
    ['muster: 1\nx:\n  hosts: {}', null],
    ['site:\n  name: a\nhosts:\n  a:\n    address: 10.0.0.1\n', null],
    ['10.0.0.1 a\n[fd00::1]\n10.0.0.2 b port=22', 'list'],
    ['10.0.0.1 a b\n10.0.0.2 c port=2222', 'list'],
  ])("does not take Muster's own %j for another format", (text, format) => {
    expect(detectFormat(text)).toBe(format);
  });
});

describe('a JSON node list', () => {
  const nodes = [
    { hostname: 'a1', ip: '10.0.0.21', role: 'agent' },
    { hostname: 's1', ip: '10.0.0.11', role: 'server' },
    { hostname: 's2', internal_ip: '10.0.0.12', role: 'initial_master' },
  ];
  const rows = ['s2 10.0.0.12 server', 'a1 10.0.0.21 agent', 's1 10.0.0.11 server'];

  it.each([
    ['on its own', nodes],
    ['in a cluster', { name: 'edge', nodes }],
    ['as text in a cluster', [{ name: 'edge', nodes: JSON.stringify(nodes) }]],
  ])('is read %s, with the initial server first', (_where, data) => {
    expect(read(JSON.stringify(data, null, 2)).rows).toEqual(rows);
  });

  it('skips a cluster without nodes, and says so', () => {
    const result = read(
      JSON.stringify([
        { name: 'empty', nodes: null },
        { name: 'edge', nodes },
      ]),
    );
    expect(result).toMatchObject({
      rows,
      cluster: { name: 'edge' },
      notes: expect.stringContaining('Only the first cluster'),
    });
  });
});

it('imports hosts that lack their colons separately, and says that Ansible does not', () => {
  const { rows, notes } = read('k3s_master:\n  hosts:\n    10.0.0.1\n    10.0.0.2\n');
  expect(rows).toEqual(['host-10-0-0-1 10.0.0.1 server', 'host-10-0-0-2 10.0.0.2 server']);
  expect(notes).toContain('have no colons');
});
