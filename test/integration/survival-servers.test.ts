import { readdir } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Document } from 'yaml';
import { leftoversOn } from '../support/cli-lab.ts';
import { etcdOn } from '../support/etcd-on-host.ts';
import { RunningCluster } from '../support/running-cluster.ts';

const isRoot = process.getuid?.() === 0;
const name = `test-servers-${process.pid}`;
const base = { servers: ['server-1', 'server-2', 'server-3'], agents: ['agent-1'] };
const hosts = [...base.servers, ...base.agents];

/** The tests build on each other. */
describe.skipIf(!isRoot)('the servers of an RKE2 cluster (skipped without root: hosts need it)', () => {
  let edge: RunningCluster;
  const edit = (file: Document) => file.setIn(['clusters', 'edge', 'apiAddress'], 'api.site');

  beforeAll(async () => {
    const options = {
      name,
      distribution: 'rke2',
      hosts: { servers: 3, agents: 1 },
      anchor: 'server-1',
    } as const;
    edge = await RunningCluster.install(options, base);
  });
  afterAll(() => RunningCluster.remove(name, edge));

  test('an apiAddress is added, a disabled service is enabled, and the server behind the name cannot be removed', async () => {
    const entry = `${edge.lab.host('server-2').address} api.site`;
    for (const host of hosts) await edge.lab.sh(host, `echo ${entry} >> /etc/hosts`);
    const site = await edge.site({ ...base, edit });
    await edge.muster('up', site);
    expect(await edge.configOf('agent-1')).toContain('https://api.site:9345');
    await edge.lab.sh('agent-1', 'systemctl disable rke2-agent');
    const start = await edge.startOf('agent-1');
    expect(await edge.muster('up', site)).toContain('enable rke2-agent');
    expect(await edge.startOf('agent-1')).toBe(start);
    expect(await edge.lab.sh('agent-1', 'systemctl is-enabled rke2-agent')).toContain('enabled');
    expect(await edge.exitsWith(3, 'remove', 'server-2')).toContain('api.site resolves to it');
  });

  test('the server behind apiAddress is replaced, and resumed after a kill just after it left etcd', async () => {
    await edge.killAt('member-removed', 'replace', 'server-2');
    await edge.muster('resume', 'edge');
    await edge.expectMembers(base);
    expect(await edge.configOf('server-2')).not.toContain('https://api.site');
  });

  test('a removal that was killed just after the server left etcd is rolled back, with a new snapshot', async () => {
    await edge.killAt('member-removed', 'remove', 'server-3');
    await edge.rollBack();
    await edge.expectMembers(base);
    const files = await readdir(edge.cli.home, { recursive: true });
    expect(files.filter((path) => /etcd-snapshot-rollback-.*\.sealed$/.test(path))).toHaveLength(1);
  });

  test('an etcd member without a node is removed by name', async () => {
    await etcdOn(edge.lab, 'server-1', '/var/lib/rancher/rke2').addLearner('https://192.0.2.9:2380');
    await edge.exitsWith(2, 'remove', 'server-1', '--etcd-member');
    await edge.muster('remove', '192.0.2.9', '--etcd-member');
    await edge.expectMembers(base);
  });

  test('a server is removed, and its host is clean', async () => {
    await edge.muster('remove', 'server-3');
    await edge.expectMembers({ ...base, servers: ['server-1', 'server-2'] });
    expect(await leftoversOn(edge.lab, 'server-3')).toBe('');
  });
});
