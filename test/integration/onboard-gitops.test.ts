import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { rootContext } from '../../src/main/platform/call-context.ts';
import { startArgoCdStandIn } from '../lab/argocd-stand-in.ts';
import { ensureFlux } from '../lab/flux/build.ts';
import { kustomizationOf, startFlux } from '../lab/flux/start.ts';
import { GitServer } from '../lab/git-server.ts';
import { until } from '../lab/manual-cluster.ts';
import { hostSnapshot, snapshotDiff } from '../support/host-snapshot.ts';
import { RunningCluster } from '../support/running-cluster.ts';

const name = `test-gitops-${process.pid}`;
const ctx = rootContext();
const FILE = 'nodes/kustomization.yaml';
const ORIGINAL = 'resources:\n  - base.yaml\n  # - agent-1.yaml\n';
const repository = { host: 'agent-2', path: '/srv/git/fleet.git', branch: 'main' };
const configMap = (of: string) =>
  `{apiVersion: v1, kind: ConfigMap, metadata: {name: ${of}, namespace: default}}\n`;

const scripts = {
  preValidation: [
    { name: 'approval', runOn: 'new-hosts', script: '#!/bin/bash\nls /run/approved\n' },
    { name: 'slow', runOn: 'new-hosts', script: 'touch left; [ -e /run/fast ] || sleep 777\n' },
  ],
  postValidation: [
    {
      name: 'nodes',
      runOn: 'server',
      script: 'echo $MUSTER_CLUSTER $(kubectl get node $MUSTER_NODES -o name)\n',
    },
  ],
};

/** Each test continues where the last one ended. */
describe.skipIf(process.getuid?.() !== 0)(
  'onboarding with GitOps (skipped without root: hosts need it)',
  () => {
    let cluster: RunningCluster;
    let git: GitServer;
    let site: string;

    const siteWith = (gitops: object, scripts: object = {}) =>
      cluster.site({
        servers: ['server-1'],
        agents: ['agent-1'],
        edit: (file) => {
          file.setIn(['credentials', 'git'], { user: 'git', key: { file: cluster.lab.keyPath } });
          file.setIn(['hosts', 'agent-2', 'credential'], 'git');
          const edit = { action: 'uncomment', file: FILE, line: '- {node}.yaml' };
          file.setIn(['clusters', 'edge', 'onboarding'], { gitops: { edit, ...gitops }, scripts });
        },
      });
    const commitCount = async () => Number(await git.git('rev-list --count main'));
    const configMaps = () => cluster.kubectl('get configmaps -o name');
    const suspend = (value: boolean) =>
      cluster.kubectl(
        `-n flux-system patch kustomization flux-system --type merge -p '{"spec":{"suspend":${value}}}'`,
      );

    // The first build of Flux can take half an hour on two cores.
    beforeAll(async () => void (await ensureFlux(ctx)), 3_600_000);
    beforeAll(async () => {
      cluster = await RunningCluster.install(
        { name, distribution: 'k3s', anchor: 'server-1', hosts: { servers: 1, agents: 2 } },
        { servers: ['server-1'], agents: [], omit: ['agent-1', 'agent-2'] },
      );
      git = await GitServer.install(ctx, cluster.lab, 'agent-2');
      await git.push({
        'clusters/edge/nodes.yaml': kustomizationOf('nodes', './nodes'),
        [FILE]: ORIGINAL,
        'nodes/base.yaml': configMap('base'),
        'nodes/agent-1.yaml': configMap('agent-1'),
      });
      await startFlux(ctx, cluster.lab, 'server-1', git);
      await until(() => cluster.kubectl('get configmap base'));
    });
    afterAll(() => RunningCluster.remove(name, cluster));

    test('only suggests the repository that Flux reads', async () => {
      expect(await cluster.exitsWith(4, 'onboard', await siteWith({}), '--dry-run')).toContain(
        'repository: {host: "agent-2", path: "/srv/git/fleet.git", branch: "main"}',
      );
    });

    test('shows the diff and lists the scripts in a dry run', async () => {
      site = await siteWith({ repository }, scripts);
      const output = await cluster.muster('onboard', site, '--dry-run');
      expect(output).toContain('commit to branch main of agent-2:/srv/git/fleet.git');
      expect(output).toMatch(/- {2}# - agent-1\.yaml\n +\+ {2}- agent-1\.yaml/);
      expect(output).toContain('run the script approval as root on agent-1');
      expect(await commitCount()).toBe(1);
    });

    test('changes nothing while a parent Kustomization is suspended', async () => {
      const bare = await hostSnapshot(cluster.lab, 'agent-1');
      await suspend(true);
      const message = 'Flux Kustomization flux-system/flux-system is suspended';
      expect(await cluster.exitsWith(4, 'onboard', site, '--dry-run')).toContain(message);
      expect(await cluster.exitsWith(3, 'onboard', site)).toContain(`F410 agent-1: ${message}`);
      expect(await commitCount()).toBe(1);
      expect(snapshotDiff(bare, await hostSnapshot(cluster.lab, 'agent-1'))).toEqual([]);
      await suspend(false);
    });

    test('prints the diff before the run starts, and stops at a script that fails', async () => {
      const bare = await hostSnapshot(cluster.lab, 'agent-1');
      const output = await cluster.exitsWith(4, 'onboard', site);
      expect(output).toMatch(/Enable agent-1: commit to branch main.*\+ {2}- agent-1\.yaml.*\[1\/\d+\]/s);
      expect(output).toMatch(/The script approval failed on agent-1 with exit code 2.*No such file/s);
      expect(await commitCount()).toBe(1);
      expect(snapshotDiff(bare, await hostSnapshot(cluster.lab, 'agent-1'))).toEqual([]);
    });

    test('leaves nothing of a script on the host if the laptop dies', async () => {
      const left = () =>
        cluster.lab.sh(
          'agent-1',
          'find /tmp -maxdepth 1 -name "muster-script.*"; pgrep -fx "sleep 777" || true',
        );
      await cluster.lab.sh('agent-1', 'touch /run/approved');
      const resumed = cluster.cli.start(['resume', 'edge']);
      await expect.poll(left, { timeout: 120_000 }).toMatch(/muster-script.*\n\d+/);
      resumed.signal('SIGKILL');
      await resumed.ended;
      await expect.poll(left, { timeout: 30_000 }).toBe('');
      await cluster.lab.sh('agent-1', 'touch /run/fast');
    });

    test('stops at a protected branch', async () => {
      await git.protect('main is protected');
      expect(await cluster.exitsWith(4, 'resume', 'edge')).toContain('main is protected');
      await git.protect(null);
    });

    test('makes one commit although it is killed before and after the push, and Flux applies it', async () => {
      await cluster.killAt('committed', 'resume', 'edge');
      expect(await commitCount()).toBe(1);
      await cluster.killAt('pushed', 'resume', 'edge');
      expect(await cluster.muster('resume', 'edge')).toContain('script nodes passed: edge node/agent-1');
      expect(await commitCount()).toBe(2);
      expect(await configMaps()).toContain('agent-1');
      expect(await cluster.state()).toContain('agent-1 Ready');
    });

    test('continues a rollback that stopped while the Git server was down', async () => {
      await cluster.lab.sh('agent-2', 'systemctl stop ssh');
      const output = await cluster.exitsWith(4, 'rollback', 'edge', '--yes', 'edge');
      expect(output).toContain('The Git server is unreachable');
      await cluster.lab.sh('agent-2', 'systemctl start ssh');
      await cluster.rollBack();
      expect([await commitCount(), await git.git(`show main:${FILE}`)]).toEqual([3, ORIGINAL]);
      expect(await configMaps()).not.toContain('agent-1');
    });

    test('reports a commit that Flux cannot build, and rolls it back', async () => {
      await git.push({ 'nodes/agent-1.yaml': 'not: a manifest\n' });
      const output = await cluster.exitsWith(4, 'onboard', await siteWith({ repository }));
      expect(output).toContain('Flux Kustomization flux-system/nodes cannot apply commit');
      await cluster.rollBack();
      expect(await git.git(`show main:${FILE}`)).toBe(ORIGINAL);
    });

    test('works with a stand-in for Argo CD', async () => {
      await cluster.lab.sh('server-1', 'systemctl stop kustomize-controller source-controller');
      await git.push({ 'nodes/agent-1.yaml': configMap('from-argo') });
      onTestFinished(await startArgoCdStandIn(cluster.lab, 'server-1', { git, path: 'nodes' }));
      const reconciler = { tool: 'argocd', namespace: 'argocd', name: 'nodes' };
      await cluster.killAt(
        'phase-finished@activate-gitops',
        'onboard',
        await siteWith({ repository, reconciler }),
      );
      expect(await configMaps()).toContain('from-argo');
      await cluster.rollBack();
      expect(await git.git(`show main:${FILE}`)).toBe(ORIGINAL);
    });
  },
);
