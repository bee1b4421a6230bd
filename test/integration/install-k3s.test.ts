import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import type { Document } from 'yaml';
import { defaultVersions } from '../lab/distribution/pack.ts';
import { faults } from '../lab/faults.ts';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { cliFor, leftoversOn, processesOf, siteFor, stackOf } from '../support/cli-lab.ts';
import { isTaskIn, outcomesOf, statusesOf } from '../support/install-state.ts';
import { linesOf, type MusterCli } from '../support/muster-cli.ts';

const name = `test-k3s-up-${process.pid}`;
const isRoot = process.getuid?.() === 0;

// Phases have their own deadlines. This timeout only allows for a busy machine.
vi.setConfig({ testTimeout: 900_000 });
const policy = '{"template": "{{ 1 + 1 }}", "on": true}\n';
const tokenFile = '/var/lib/rancher/k3s/server/agent-token';

/** One cluster behind a jump host, with a sudo password and a hostile environment for root. The tests build on each other. */
describe.skipIf(!isRoot)('a K3s cluster behind a jump host (skipped without root: hosts need it)', () => {
  let lab: Lab;
  let cli: MusterCli;
  let site: string;

  beforeAll(async () => {
    lab = await createLab({ name, servers: 1, agents: 1, jump: true });
    for (const host of ['server-1', 'agent-1']) await lab.sh(host, faults['strict-environment'].apply);
    await lab.sh('agent-1', faults['other-default-route'].apply);
    cli = await cliFor(lab);
    site = await siteWith((file) => {
      file.setIn(['clusters', 'edge', 'files'], { 'policy.json': policy });
      file.setIn(['clusters', 'edge', 'proxy'], { url: 'http://proxy.site:3128' });
    });
  });
  afterAll(async () => {
    await cli?.dispose();
    await removeLab(name);
  });

  const siteWith = (edit: (file: Document) => void) =>
    siteFor(lab, cli, { distribution: 'k3s', user: 'asking', edit });
  const up = () => cli.start(['--json', 'up', site]);
  /** What Ansible left running on a host. */
  const remains = (host: string) => lab.sh(host, "pgrep -af '[a]nsible' || true");

  test('stops at the second Ctrl-C in the middle of a join, and leaves nothing running', async () => {
    const command = up();
    await command.event(isTaskIn('join-first-agent'));
    const stopping = command.waitForStderr('Cancelling after the current steps');
    command.signal('SIGINT');
    // Two signals at the same time would be merged into one.
    await stopping;
    command.signal('SIGINT');
    const result = await command.ended;
    expect(result.code, result.stdout.slice(-800)).toBe(130);
    expect(result.stderr).toContain('Cancelling after the current steps');
    expect(result.stderr).toContain('Cancelling now');
    expect(stackOf(result)).toEqual([]);
    const ends = linesOf(result.stdout).flatMap((line) => (line.type === 'end' ? [line.status] : []));
    expect(ends).toEqual(['cancelled']);
    expect((await cli.status()).run?.status).toBe('cancelled');
    expect(outcomesOf(command.events)['join-first-agent/agent-1']).toBe('interrupted');
    expect(await processesOf(cli)).toEqual([]);
    expect(await runDirectories(cli)).toEqual([]);
    await expect.poll(() => remains('agent-1')).toBe('');
  });

  test('reports a token that belongs to another cluster', async () => {
    const token = await lab.sh('server-1', `cat ${tokenFile}`);
    await lab.sh('server-1', `sed -i 's/^K10[0-9a-f]*::/K10${'0'.repeat(64)}::/' ${tokenFile}`);
    try {
      const result = await cli.run(['up', site]);
      expect(result.stderr.split('\n')[0]).toMatch(
        /^muster: agent-1: The join token is for a different cluster than the one at the join address\.$/,
      );
      expect(result.stderr).toMatch(/k3s-agent logged: .*token CA hash does not match/);
      expect(result.code).toBe(4);
      expect(stackOf(result)).toEqual([]);
      const { nodes } = await cli.status();
      expect(nodes.map(({ hostname, status }) => `${hostname} ${status}`)).toEqual([
        'server-1 active',
        'agent-1 failed',
      ]);
      expect(nodes[1]?.installationError).toMatch(/is for a different cluster/);
    } finally {
      const restored = await lab.exec('server-1', ['tee', tokenFile], { input: token });
      expect(restored.code).toBe(0);
    }
  });

  test('continues, and survives a network outage while the agent joins', async () => {
    const command = up();
    await command.event(isTaskIn('join-first-agent'));
    await lab.cut('agent-1');
    await sleep(10_000);
    await lab.heal('agent-1');
    const result = await command.ended;
    expect(result.code, result.stdout.slice(-800)).toBe(0);
    expect(linesOf(result.stdout).at(-1)).toMatchObject({ type: 'end', status: 'done' });
    expect(statusesOf(command.events, 'install-initial-server/server-1')).toEqual([]);
    expect(statusesOf(command.events, 'stage-bundle/agent-1')).toEqual(['unchanged']);
    const nodes = await lab.sh('server-1', 'k3s kubectl get nodes --no-headers');
    for (const host of ['server-1', 'agent-1']) {
      const line = nodes.split('\n').find((each) => each.startsWith(`${host} `));
      expect(line?.split(/\s+/).slice(1)).toEqual(expect.arrayContaining(['Ready', defaultVersions.k3s]));
    }
    expect(await processesOf(cli)).toEqual([]);
    expect(await runDirectories(cli)).toEqual([]);
  });

  test('shows the live state, and names a host that does not answer', async () => {
    await lab.sh('agent-1', 'systemctl stop ssh');
    const result = await cli
      .run(['status', '--live'])
      .finally(() => lab.sh('agent-1', 'systemctl start ssh'));
    expect(result.code, result.stderr).toBe(0);
    for (const line of [
      /agent-1 +agent +Ready +10\.\S+ +v1\S+ +containerd:/,
      /Total +[\d.]+ \/ [1-9]\d* +\d.* GiB +[1-9]\d* \/ \d{3}/,
      /coredns +Deployment +\d \/ 1/,
      /server-1 +voter, leader +healthy/,
      /server-1 +[1-9]\d+ +20\d\d-\d\d-\d\d +\S+\.crt/,
      /The certificates of agent-1 are unknown\. .*agent-1/,
    ])
      expect(result.stdout).toMatch(line);
    expect(JSON.parse((await cli.run(['--json', 'status', 'edge', '--live'])).stdout)).toMatchObject({
      clusters: [{ live: { missingNodes: [], certificates: [{}, { files: { status: 'read' } }] } }],
    });
  });

  test("creates directories that others can read, although root's umask is 077", async () => {
    const modes = await lab.sh('server-1', 'stat -c %a /etc/rancher /var/lib/rancher /usr/local/bin/k3s');
    expect(modes).toBe('755\n755\n755\n');
  });

  test('names the interface for the pod network only where the default route uses another, and keeps it', async () => {
    const configOf = (host: string) => lab.sh(host, 'cat /etc/rancher/k3s/config.yaml');
    expect(await configOf('agent-1')).toContain('flannel-iface: "eth0"');
    expect(await configOf('server-1')).not.toContain('flannel-iface');
    expect((await cli.run(['up', site])).stdout).toContain('No changes');
  });

  test('installs the files from the site file unchanged, and deletes only those when it no longer has them', async () => {
    expect(await lab.sh('agent-1', 'cat /etc/rancher/k3s/policy.json')).toBe(policy);
    await lab.sh('agent-1', 'touch /etc/rancher/k3s/own; echo /etc/hosts >> /etc/rancher/k3s/muster-files');
    const result = await cli.run(['up', await siteWith(() => undefined), '--limit', 'agent-1']);
    expect(result.code, result.stdout + result.stderr).toBe(0);
    expect(
      await lab.sh('agent-1', 'ls /etc/hosts /etc/rancher/k3s /etc/systemd/system/k3s-agent.service.d'),
    ).toBe(
      '/etc/hosts\n\n/etc/rancher/k3s:\nconfig.yaml\nmuster-backups\nown\n\n/etc/systemd/system/k3s-agent.service.d:\n',
    );
    expect(await lab.sh('agent-1', 'cat /etc/rancher/k3s/config.yaml')).toContain('flannel-iface');
  });

  test('removes the proxy with the cluster', async () => {
    await lab.sh('agent-1', 'rm /etc/rancher/k3s/own');
    expect((await cli.run(['down', '--yes', 'edge'])).code).toBe(0);
    for (const host of ['server-1', 'agent-1']) expect(await leftoversOn(lab, host)).toBe('');
  });
});

/** Private directories of playbook runs that are still there. */
async function runDirectories(cli: MusterCli): Promise<readonly string[]> {
  const [base] = await readdir(cli.temporary);
  return base === undefined ? [] : readdir(join(cli.temporary, base));
}
