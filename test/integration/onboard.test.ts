import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import type { Document } from 'yaml';
import { leftoversOn } from '../support/cli-lab.ts';
import { RunningCluster } from '../support/running-cluster.ts';

const name = `test-onboard-${process.pid}`;
vi.setConfig({ testTimeout: 900_000 });

const servers = ['server-1'];
const small = { servers, agents: [] };
const both = { servers, agents: ['agent-1', 'agent-2'] };
const setting = (path: readonly string[], value: unknown) => (file: Document) =>
  file.setIn(['clusters', 'edge', ...path], value);

/** One cluster: each test continues where the last one ended. */
describe.skipIf(process.getuid?.() !== 0)('onboarding (skipped without root: hosts need it)', () => {
  let cluster: RunningCluster;
  let member: string;
  const stateOfMember = async () =>
    (await cluster.startOf('server-1')) +
    (await cluster.configOf('server-1')) +
    (await cluster.lab.sh('server-1', 'cat /etc/hosts')) +
    (await cluster.kubectl('get node server-1 -o jsonpath={.metadata.labels}'));
  const testPods = () => cluster.kubectl('get pods -A -l muster/network-test -o name');
  const listeners = () => cluster.lab.sh('server-1', 'pgrep -u 65534 python || true');

  beforeAll(async () => {
    const hosts = { servers: 1, agents: 2 };
    cluster = await RunningCluster.install({ name, distribution: 'k3s', hosts, anchor: 'server-1' }, small);
    await cluster.kubectl('-n kube-system rollout status deployment/coredns --timeout 180s');
    await cluster.kubectl('label namespace default pod-security.kubernetes.io/enforce=baseline');
    await cluster.runWorkloadOn('server-1');
    member = await stateOfMember();
  }, 900_000);
  afterAll(() => RunningCluster.remove(name, cluster));

  test('refuses a site file without new nodes, and a dry run changes nothing', async () => {
    expect(await cluster.exitsWith(2, 'onboard', await cluster.site(small))).toContain('has no new nodes');
    const dryRun = await cluster.muster('onboard', await cluster.site(both), '--dry-run');
    expect(dryRun).toContain('Check network');
    expect(await leftoversOn(cluster.lab, 'agent-1')).toBe('');
    expect(await cluster.muster('profile')).toContain('Muster learns the profile of edge');
  });

  test('resumes after a crash, and leaves the pending changes of a member alone', async () => {
    const site = await cluster.site({
      ...both,
      edit: (file) => file.setIn(['hosts', 'server-1', 'labels'], { rack: 'b' }),
    });
    await cluster.killAt('step-applied@join-first-agent/agent-1', 'onboard', site);
    const output = await cluster.muster('resume', 'edge');
    expect(output).toContain('Check storage (agent-1, agent-2): Longhorn is not installed here');
    await cluster.expectMembers(both);
    expect(await stateOfMember()).toBe(member);
    expect(await testPods()).toBe('');
    await expect.poll(listeners).toBe('');
    const report = await readFile(`${/(\S+\/report)\.html/.exec(output)?.[1]}.md`, 'utf8');
    expect(report).toMatch(/Healthy Nodes *\| 1 of 1 *\| 3 of 3/);
    expect(report).toContain('reaches pods on 2 nodes and a Service; DNS works; a NodePort answers');
    expect(report).toMatch(/Summary.*Longhorn is not installed here.*Cluster before and after/s);
    expect(report).toContain('is not part of this onboarding');
    expect(await cluster.muster('profile')).toContain('podSecurity: true');
  });

  test('rolls back with a drain, and removes nothing else', async () => {
    await cluster.runWorkloadOn('agent-1');
    await cluster.rollBack();
    await cluster.expectMembers(small);
    expect(await cluster.workloadNodes()).toEqual(['server-1', 'server-1']);
    expect(await stateOfMember()).toBe(member);
    for (const host of both.agents) expect(await leftoversOn(cluster.lab, host)).toBe('');
  });

  test('deletes the test pods of a run that was killed during the network test', async () => {
    const site = await cluster.site(both);
    await cluster.muster('onboard', site, '--limit', 'agent-1', '--pause-before', 'check-network');
    await cluster.lab.sh('server-1', 'iptables -I INPUT -p udp --dport 8472 -j DROP');
    const running = cluster.cli.start(['resume', 'edge']);
    await expect.poll(listeners, { timeout: 120_000 }).not.toBe('');
    running.signal('SIGKILL');
    await running.ended;
    expect(await testPods()).toContain('agent-1');
    await cluster.muster('rollback', 'edge', '--to', 'wait-for-ready', '--yes', 'edge');
    expect(await testPods()).toBe('');
    await expect.poll(listeners).toBe('');
  });

  test('names the node that a pod cannot reach, and passes when the firewall is open', async () => {
    await cluster.muster(
      'plan',
      await cluster.site({ ...both, edit: setting(['timeouts'], { 'check-network': 1 }) }),
    );
    // A phase that was rolled back pauses again.
    await cluster.muster('resume', 'edge');
    const failed = await cluster.exitsWith(4, 'resume', 'edge');
    expect(failed).toContain('the pod on server-1: no answer');
    expect(failed).toContain('muster resume edge --skip check-network=REASON');
    expect(await testPods()).toBe('');
    await cluster.lab.sh('server-1', 'iptables -D INPUT -p udp --dport 8472 -j DROP');
    await cluster.muster('resume', 'edge');
    await cluster.expectMembers({ servers, agents: ['agent-1'] });
  });

  test('checks a member again, against the learned profile', async () => {
    await cluster.kubectl('label namespace default pod-security.kubernetes.io/enforce-');
    const words = [
      'onboard',
      await cluster.site(both),
      '--limit',
      'agent-1',
      '--skip',
      'check-network=tested',
    ];
    expect(await cluster.exitsWith(4, ...words)).toContain('"podSecurity" of the onboarding profile failed');
    const output = await cluster.muster('resume', 'edge', '--skip', 'check-security=known');
    const report = await readFile(`${/(\S+\/report)\.html/.exec(output)?.[1]}.md`, 'utf8');
    expect(report).toMatch(/Recommendations[^#]*Check security.* was skipped/);
    await cluster.site({ ...both, edit: setting(['onboarding'], { security: { podSecurity: false } }) });
    await cluster.muster(...words);
  });
});
