import { describe, expect, test } from 'vitest';
import { hostsOf } from '../../lab/assemble.ts';
import { networkScript } from '../../lab/network.ts';
import { hostPaths, labPaths, netnsPrefix } from '../../lab/paths.ts';
import { type HostState, hostInLab, type LabState } from '../../lab/state.ts';

function aLab(hosts: HostState[]): LabState {
  const passwords = { worded: 'w', asking: 'a', key: 'k' };
  return {
    name: 'demo',
    base: '/base',
    subnet: 7,
    keyPath: '/key',
    sealedKeyPath: '/sealed',
    passwords,
    hosts,
  };
}

function scriptOf(hosts: HostState[], name: string): string {
  return networkScript(hostInLab(labPaths('demo'), aLab(hosts), name));
}

describe('the hosts of a lab', () => {
  test('have roles, names and addresses that never overlap', () => {
    const hosts = hostsOf({ servers: 9, agents: 90, bare: 90 }, 7);
    expect(hosts).toHaveLength(189);
    expect(new Set(hosts.map((host) => host.address)).size).toBe(189);
    expect(hosts[0]).toMatchObject({ name: 'server-1', role: 'server', address: '10.77.7.11' });
    expect(hosts.every((host) => Number(host.address.split('.')[3]) < 255)).toBe(true);
  });

  test('are in their own network behind the jump host', () => {
    const [jump, server] = hostsOf({ servers: 1, agents: 0, jump: true }, 7);
    expect(jump).toMatchObject({ name: 'jump', address: '10.77.7.5', innerAddress: '10.78.7.5' });
    expect(server?.address).toBe('10.78.7.11');
  });
});

describe("a host's network", () => {
  test('leads to the laptop', () => {
    const script = scriptOf(hostsOf({ servers: 1, agents: 0 }, 7), 'server-1');
    expect(script).toContain('master outer');
    expect(script).toContain('route add default via 10.77.7.1');
    expect(script).toContain('link set server-1 up');
    expect(script).not.toContain('tbf');
  });

  test('leads to the jump host, which has two cables', () => {
    const hosts = hostsOf({ servers: 1, agents: 0, jump: true }, 7);
    expect(scriptOf(hosts, 'server-1')).toContain('route add default via 10.78.7.5');
    expect(scriptOf(hosts, 'server-1')).not.toContain('master outer');
    expect(scriptOf(hosts, 'jump')).toMatch(/jump master outer[\s\S]*jump-in master inner/);
  });

  test('stays disconnected or slow after a reboot', () => {
    const hosts = hostsOf({ servers: 1, agents: 0 }, 7).map((host) => ({ ...host, cut: true, mbit: 10 }));
    expect(scriptOf(hosts, 'server-1')).toContain('link set server-1 down');
    expect(scriptOf(hosts, 'server-1').match(/tbf rate 10mbit/g)).toHaveLength(2);
  });
});

describe('names', () => {
  test("of one lab are never a prefix of another lab's", () => {
    const host = hostPaths(labPaths('demo-b'), 'server-1');
    expect(host.netns.startsWith(netnsPrefix('demo'))).toBe(false);
    expect(host.netns).toBe('muster.demo-b.server-1');
  });

  test.each(['', 'Demo', '../x', 'a b', '-a', 'a'.repeat(25), '$(id)'])('refuse %j', (name) => {
    expect(() => labPaths(name)).toThrow('is no lab name');
  });
});
