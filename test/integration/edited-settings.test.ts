import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import type { Document } from 'yaml';
import { rootContext } from '../../src/main/platform/call-context.ts';
import { packDistribution } from '../lab/distribution/pack.ts';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { cliFor, siteFor, standInBundle } from '../support/cli-lab.ts';
import { isTaskIn, serviceHistory } from '../support/install-state.ts';
import type { CliResult, MusterCli } from '../support/muster-cli.ts';

const name = `test-edited-${process.pid}`;
const isRoot = process.getuid?.() === 0;
const newer = 'v1.34.5+k3s1';
const version = ['clusters', 'edge', 'version'];
const tlsSans = ['clusters', 'edge', 'tlsSans'];

// Phases have their own deadlines. This timeout only allows for a busy machine.
vi.setConfig({ testTimeout: 900_000 });

/** One K3s server whose site file is edited after the install. The tests build on each other. */
describe.skipIf(!isRoot)('a site file edited after the install (skipped without root: hosts need it)', () => {
  let lab: Lab;
  let cli: MusterCli;
  let newerBundle: string;
  const one = (file: Document) => {
    file.deleteIn(['clusters', 'edge', 'servers', 'server-2']);
    file.deleteIn(['clusters', 'edge', 'agents']);
    file.deleteIn(['hosts', 'server-2']);
    file.deleteIn(['hosts', 'agent-1']);
    file.setIn(tlsSans, ['first.site']);
    file.setIn(['hosts', 'server-1', 'labels', 'zone'], 'a');
  };
  const siteWith = (edit: (file: Document) => void = () => undefined) =>
    siteFor(lab, cli, {
      distribution: 'k3s',
      edit: (file) => {
        one(file);
        edit(file);
      },
    });

  beforeAll(async () => {
    lab = await createLab({ name, servers: 2, agents: 1 });
    cli = await cliFor(lab);
    await standInBundle('k3s');
    newerBundle = await packDistribution(rootContext(), { distribution: 'k3s', version: newer });
  });
  afterAll(async () => {
    await cli?.dispose();
    await removeLab(name);
  });

  test('installs with settings that were edited after a failed run', async () => {
    const first = cli.start(['--json', 'up', await siteWith((file) => file.setIn(tlsSans, ['old.site']))]);
    await first.event(isTaskIn('install-initial-server'));
    first.signal('SIGKILL');
    await first.ended;
    const installed = await cli.run(['up', await siteWith()]);
    expect(installed.code, textOf(installed)).toBe(0);
    expect(await lab.sh('server-1', 'grep site /etc/rancher/k3s/config.yaml')).toBe('  - "first.site"\n');
  });

  test('finds no changes in an untouched cluster', async () => {
    const before = await stateOf(lab);
    const again = await cli.run(['up', await siteWith()]);
    expect(again.code, textOf(again)).toBe(0);
    expect(again.stdout).toContain('No changes');
    const checked = await cli.run(['check', await siteWith()]);
    expect(textOf(checked)).not.toMatch(/F14[56]/);
    expect(await stateOf(lab)).toBe(before);
  });

  const edits: readonly (readonly [string, (file: Document) => void, RegExp])[] = [
    [
      'the version',
      (file) => {
        file.setIn(version, newer);
        file.setIn(['clusters', 'edge', 'bundle'], newerBundle);
      },
      /F146 server-1: K3s v1\.34\.4\+k3s1 is installed and running; the site file says v1\.34\.5\+k3s1/,
    ],
  ];

  test.each(edits)(
    'refuses %s before anything is touched, in every command',
    async (_what, edit, finding) => {
      const before = await stateOf(lab);
      const site = await siteWith(edit);
      for (const words of [['up'], ['plan'], ['check'], ['up', '--dry-run']]) {
        const result = await cli.run([...words, site]);
        expect(result.code, `${words.join(' ')}: ${textOf(result)}`).toBe(3);
        expect(textOf(result)).toMatch(finding);
      }
      expect(await stateOf(lab)).toBe(before);
    },
  );

  test('reports an edited setting in a check, and applies nothing', async () => {
    const before = await stateOf(lab);
    const result = await cli.run(['check', await siteWith((file) => file.setIn(tlsSans, ['second.site']))]);
    expect(textOf(result)).toContain('F229 server-1: pending change: tlsSans: first.site → second.site');
    expect(await stateOf(lab)).toBe(before);
  });

  test('refuses another distribution before any host is asked', async () => {
    const site = await siteFor(lab, cli, { distribution: 'rke2', bundle: newerBundle, edit: one });
    const result = await cli.run(['up', site]);
    expect(result.code, textOf(result)).toBe(2);
    expect(textOf(result)).toContain('Cluster edge runs k3s, but the site file has rke2.');
  });

  test('does not resume with another version, accepted or not', async () => {
    const before = await stateOf(lab);
    const [, edit = one] = edits.at(-1) ?? [];
    const paused = await cli.run(['up', await siteWith(), '--pause-before', 'fetch-kubeconfig']);
    expect(paused.code, textOf(paused)).toBe(0);
    expect((await cli.run(['plan', await siteWith(edit)])).code).toBe(3);
    const resumed = await cli.run(['resume', 'edge', '--accept', 'site-file']);
    expect(resumed.code, textOf(resumed)).toBe(3);
    expect(textOf(resumed)).toContain('F146 server-1');
    expect(await stateOf(lab)).toBe(before);
  });

  test('compares the files of a stopped server, and reports the rest as unknown', async () => {
    const editRange = (file: Document) => file.setIn(['clusters', 'edge', 'clusterCidr'], '10.50.0.0/16');
    await lab.sh('server-1', 'systemctl stop k3s');
    const result = await cli.run(['check', await siteWith(editRange)]);
    expect(textOf(result)).toMatch(/BLOCKER F145 server-1: clusterCidr cannot change/);
    expect(textOf(result)).toMatch(/warning F145 edge: labels, taints and running versions are unknown/);
    expect(result.code).toBe(3);
    await lab.sh('server-1', 'systemctl start k3s');
  });

  test('detects a binary that was replaced by hand but not started yet', async () => {
    const program = '/usr/local/bin/k3s';
    await lab.sh(
      'server-1',
      `mv ${program} /root/k3s; printf '#!/bin/sh\\necho k3s version ${newer}\\n' > ${program}; chmod 755 ${program}`,
    );
    const result = await cli.run(['check', await siteWith()]);
    await lab.sh('server-1', `mv /root/k3s ${program}`);
    expect(textOf(result)).toMatch(
      /F146 server-1: K3s v1\.34\.5\+k3s1 is installed, but v1\.34\.4\+k3s1 is running/,
    );
  });

  test('refuses an empty cluster that the only server created without its data', async () => {
    const data = '/var/lib/rancher/k3s';
    const restart = (change: string) =>
      lab.sh(
        'server-1',
        `systemctl stop k3s; k3s-killall.sh >/dev/null 2>&1; ${change}; systemctl start k3s`,
      );
    const nodes = () => lab.sh('server-1', 'k3s kubectl get nodes --no-headers 2>&1 || true');
    await restart(`mkdir /root/disk; mv ${data}/server ${data}/agent /root/disk`);
    await expect.poll(nodes).toContain(' Ready ');
    for (const command of ['up', 'check']) {
      const result = await cli.run([command, await siteWith()]);
      expect(textOf(result)).toContain('F148 edge: server-1 no longer runs the installed cluster edge');
      expect(result.code).toBe(3);
    }
    await restart(`rm -r ${data}/server ${data}/agent; mv /root/disk/* ${data}`);
    await expect.poll(nodes).toContain(' Ready ');
  });

  test('adds a server and an agent, and then finds nothing to change', async () => {
    const before = await stateOf(lab);
    const site = await siteFor(lab, cli, {
      distribution: 'k3s',
      edit: (file) => {
        file.setIn(tlsSans, ['first.site']);
        file.setIn(['hosts', 'server-1', 'labels', 'zone'], 'a');
      },
    });
    const added = await cli.run(['up', site]);
    expect(added.code, textOf(added)).toBe(0);
    expect(await lab.sh('server-1', 'k3s kubectl get nodes --no-headers | grep -cw Ready')).toBe('3\n');
    const again = await cli.run(['up', site]);
    expect(again.code, textOf(again)).toBe(0);
    expect(again.stdout).toContain('No changes');
    expect(serviceOf(await stateOf(lab))).toBe(serviceOf(before));
  });

  test('refuses a file that no longer lists installed nodes', async () => {
    const result = await cli.run(['up', await siteWith()]);
    expect(result.stderr).toContain('nodes that you did not name: server-2, agent-1.');
    expect(result.code).toBe(2);
  });
});

function stateOf(lab: Lab): Promise<string> {
  return serviceHistory(lab, 'server-1', 'k3s');
}

/** Process, starts and configuration, without what preparing the host for new nodes changes. */
function serviceOf(state: string): string {
  return state
    .split('\n')
    .filter((line) => /^(MainPID|NRestarts|ActiveEnter)|\/etc\/rancher|\/usr\/local/.test(line))
    .join('\n');
}

function textOf({ stdout, stderr }: CliResult): string {
  return stdout + stderr;
}
