import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parseDocument } from 'yaml';
import { rootContext } from '../../src/main/platform/call-context.ts';
import type { GroupSummary } from '../../src/shared/rules/runs/summarize-groups.ts';
import { installIscsi, installLonghorn, installMonitoring } from '../lab/addons/addons.ts';
import { defaultVersions } from '../lab/distribution/pack.ts';
import { ensureFlux } from '../lab/flux/build.ts';
import { kustomizationOf, startFlux } from '../lab/flux/start.ts';
import { GitServer } from '../lab/git-server.ts';
import { createLab } from '../lab/lab.ts';
import { ManualCluster, until } from '../lab/manual-cluster.ts';
import { acceptOptions } from '../support/accepted-site.ts';
import { cliFor, siteFor, standInBundle } from '../support/cli-lab.ts';
import { hostSnapshot, snapshotDiff } from '../support/host-snapshot.ts';
import { RunningCluster } from '../support/running-cluster.ts';

const name = `test-adopted-${process.pid}`;
const ctx = rootContext();
const servers = ['server-1', 'server-2', 'server-3'];
const agents = ['agent-1', 'agent-2'];
const members = [...servers, ...agents];
const [NEW, SECOND, GIT] = ['agent-3', 'agent-4', 'agent-5'] as const;
const FILE = 'nodes/kustomization.yaml';
const ORIGINAL = `resources:\n  - base.yaml\n  # - ${NEW}.yaml\n  # - ${SECOND}.yaml\n`;
const configMap = (of: string) =>
  `{apiVersion: v1, kind: ConfigMap, metadata: {name: ${of}, namespace: default}}\n`;

/** Each test continues where the last one ended. */
describe.skipIf(process.getuid?.() !== 0)(
  'five nodes from the install script, with Flux, Prometheus and a stand-in for Longhorn (skipped without root: hosts need it)',
  () => {
    let cluster: RunningCluster;
    let git: GitServer;
    let exported: string;
    let original: Awaited<ReturnType<typeof state>>;

    /** Without the files that a running node keeps changing. */
    const filesOf = async (host: string) =>
      (await hostSnapshot(cluster.lab, host)).filter(
        (line) => !members.includes(host) || / \/(?:etc|usr|opt|var\/lib\/muster)\b|^unit file/.test(line),
      );
    const state = async () => ({
      files: (
        await Promise.all(
          ['server-1', 'agent-1', NEW].map(async (host) =>
            (await filesOf(host)).map((line) => `${host} ${line}`),
          ),
        )
      ).flat(),
      starts: await Promise.all(members.map((host) => cluster.startOf(host))),
      members: await cluster.state(),
      objects: await cluster.kubectl('get namespaces,configmaps,secrets,services,lhn -A -o name'),
      git: await git.git('rev-parse main^{tree}'),
    });
    const expectOriginalState = async () => {
      await expect
        .poll(() => cluster.kubectl('get namespaces -o name'), { interval: 2000 })
        .not.toContain('muster-test');
      const { files, ...now } = await state();
      expect({ ...now, files: snapshotDiff(original.files, files) }).toEqual({ ...original, files: [] });
    };
    const siteWith = async (...added: readonly string[]) => {
      const file = parseDocument(exported);
      file.setIn(['clusters', 'edge', 'bundle'], await standInBundle('k3s'));
      file.setIn(['clusters', 'edge', 'agents'], [...agents, ...added]);
      file.setIn(['clusters', 'edge', 'onboarding'], {
        gitops: {
          edit: { action: 'uncomment', file: FILE, line: '- {node}.yaml' },
          repository: { host: GIT, path: '/srv/git/fleet.git', branch: 'main' },
        },
      });
      return cluster.cli.file('site.yaml', file.toString());
    };
    const readReport = async () => {
      const path = join(cluster.cli.home, `report-${Date.now()}.md`);
      await cluster.muster('report', '--format', 'markdown', '--out', path);
      return readFile(path, 'utf8');
    };
    const commitCount = async () => Number(await git.git('rev-list --count main'));

    beforeAll(async () => void (await ensureFlux(ctx)), 3_600_000);
    beforeAll(async () => {
      const lab = await createLab({ name, servers: 3, agents: 5 });
      cluster = new RunningCluster(lab, await cliFor(lab), { distribution: 'k3s', anchor: 'server-1' });
      const manual = new ManualCluster(lab, 'k3s');
      const { server, token } = manual.joinSettings();
      const script = `K3S_TOKEN=${token} INSTALL_K3S_SKIP_DOWNLOAD=true INSTALL_K3S_FORCE_RESTART=true sh /var/lib/artifacts/install.sh`;
      await Promise.all(
        members.map((host) =>
          manual.install(host, servers.includes(host) ? 'server' : 'agent', defaultVersions.k3s),
        ),
      );
      await lab.sh('server-1', `${script} server --cluster-init`);
      for (const host of servers.slice(1)) await lab.sh(host, `${script} server --server ${server}`);
      await Promise.all(agents.map((host) => lab.sh(host, `K3S_URL=${server} ${script}`)));
      await until(() =>
        cluster.kubectl(`wait --for condition=Ready --timeout 60s node ${members.join(' ')}`),
      );
      for (const host of [...members, NEW, SECOND]) await installIscsi(lab, host);
      git = await GitServer.install(ctx, lab, GIT);
      await git.push({
        'clusters/edge/nodes.yaml': kustomizationOf('nodes', './nodes'),
        [FILE]: ORIGINAL,
        ...Object.fromEntries(['base', NEW, SECOND].map((each) => [`nodes/${each}.yaml`, configMap(each)])),
      });
      const addons = { lab, server: 'server-1', distribution: 'k3s' } as const;
      await Promise.all([
        startFlux(ctx, lab, 'server-1', git),
        installLonghorn(addons),
        installMonitoring(ctx, addons),
      ]);
      await until(() =>
        cluster.kubectl(
          `get configmap/base -o name && k3s kubectl get -n longhorn-system lhn ${members.join(' ')}`,
        ),
      );
    }, 1_800_000);
    afterAll(() => RunningCluster.remove(name, cluster));

    test('are adopted and taken over without a restart', async () => {
      const starts = await Promise.all(members.map((host) => cluster.startOf(host)));
      const hosts = await siteFor(cluster.lab, cluster.cli, {
        distribution: 'k3s',
        user: 'keyed',
        edit: (file) => {
          file.delete('clusters');
          file.setIn(['credentials', 'git'], { user: 'git', key: { file: cluster.lab.keyPath } });
          for (const host of cluster.lab.hosts)
            file.setIn(['hosts', host.name, 'credential'], host.name === GIT ? 'git' : 'engineer');
        },
      });
      const accept = acceptOptions(await readFile(hosts, 'utf8'));
      await cluster.muster('adopt', 'edge', '--site', hosts, '--server', 'server-2', ...accept);
      await cluster.muster('manage', 'edge', '--yes', 'edge');
      exported = await cluster.muster('export');
      original = await state();
      expect(original.starts).toEqual(starts);
    });

    test('get a node through all nine phases', async ({ annotate }) => {
      const output = await cluster.muster('--json', 'onboard', await siteWith(NEW));
      const lines = output.split('\n').filter((line) => line.startsWith('{"type":"summary"'));
      const phases = lines.flatMap((line): readonly GroupSummary[] => JSON.parse(line).phases);
      await annotate(phases.map(({ id, durationMs }) => `${id}: ${durationMs} ms`).join('\n'));
      expect(phases.map(({ status }) => status)).toEqual(Array(9).fill('done'));
      const report = await readReport();
      expect(report).toMatch(/9 *\| Health *\| done/);
      expect(report).not.toMatch(/(Longhorn|Prometheus|node-exporter|Flux or Argo CD) is not installed here/);
      for (const evidence of [
        'reaches pods on 5 nodes',
        'schedulable in Longhorn',
        'Prometheus scrapes',
        '2 of DaemonSets',
      ])
        expect(report).toContain(evidence);
      expect(await cluster.kubectl('get configmaps -o name')).toContain(NEW);
    });

    test('are exactly as before after the rollback', async () => {
      await cluster.rollBack();
      await expectOriginalState();
      expect(await commitCount()).toBe(3);
    });

    test('get the node again, with one commit, although Muster is killed in every phase', async () => {
      await cluster.killAt('phase-finished@save-health', 'onboard', await siteWith(NEW));
      for (const place of [
        'pushed',
        'step-applied@join-first-agent',
        'step-started@check-network',
        'step-verified@check-storage',
        'step-verified@check-monitoring',
        'step-verified@check-security',
        'step-verified@post-validate',
        'step-verified@compare-health',
      ] as const)
        await cluster.killAt(place, 'resume', 'edge');
      await cluster.muster('resume', 'edge');
      await cluster.expectMembers({ servers, agents: [...agents, NEW] });
      expect(await commitCount()).toBe(4);
      expect(await cluster.exitsWith(2, 'onboard', await siteWith(NEW))).toContain('has no new nodes');
    });

    test('are as before although Muster is killed during the rollback', async () => {
      const rollback = ['rollback', 'edge', '--yes', 'edge'];
      await cluster.killAt('undo-applied@join-first-agent', ...rollback);
      await cluster.killAt('pushed', ...rollback);
      await cluster.rollBack();
      await expectOriginalState();
    });

    test('get no second node until the canary reaches the other pods', async () => {
      const rule = 'INPUT -p udp --dport 8472 -j DROP';
      const site = await siteWith(NEW, SECOND);
      await cluster.muster('onboard', site, '--pause-before', 'check-canary-network');
      await cluster.lab.sh(NEW, `iptables -I ${rule}`);
      const command = cluster.cli.start(['--json', 'resume', 'edge']);
      await command.event((event) => JSON.stringify(event).includes('no answer'));
      await cluster.expectMembers({ servers, agents: [...agents, NEW] });
      await cluster.lab.sh(NEW, `iptables -D ${rule}`);
      const { code, stdout } = await command.ended;
      expect(code, stdout.slice(-2000)).toBe(0);
      expect(await readReport()).toContain('reaches pods on 6 nodes');
    });
  },
);
