import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createBundleLibrary } from '../../src/main/bundles/bundle-library.ts';
import { createClusterAccess } from '../../src/main/kube/cluster-access.ts';
import { rewriteKubeconfig } from '../../src/main/kube/kubeconfig.ts';
import { rootContext } from '../../src/main/platform/call-context.ts';
import type { ClusterAccess } from '../../src/main/ports/cluster-api.ts';
import type { HostTarget } from '../../src/main/ports/host-target.ts';
import { packDistribution } from '../lab/distribution/pack.ts';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { ManualCluster, until } from '../lab/manual-cluster.ts';
import { clusterRow } from '../support/descriptions.ts';
import { memoryBundles, memorySettings } from '../support/make-bundle.ts';
import {
  byKey,
  credentialOf,
  errorOf,
  hostTarget,
  type RemoteHarness,
  remoteHarness,
} from '../support/remote-harness.ts';

const name = `kube-${process.pid}`;
const isRoot = process.getuid?.() === 0;
const version = 'v1.34.4+rke2r1';
const cluster = clusterRow({ version });

describe.skipIf(!isRoot)('a real API server through SSH (skipped without root: hosts need it)', () => {
  let lab: Lab;
  let manual: ManualCluster;
  let harness: RemoteHarness;
  let access: ClusterAccess;
  let server: HostTarget;
  const through = () => access.connect(harness.ctx, server, cluster);

  beforeAll(async () => {
    lab = await createLab({ name, servers: 1, agents: 0, jump: true });
    manual = new ManualCluster(lab, 'rke2');
    const key = await readFile(lab.keyPath, 'utf8');
    harness = remoteHarness({ secrets: { 'credential-key/keyed': key } });
    const login = credentialOf({ id: 'keyed', user: 'keyed', auth: byKey });
    server = hostTarget(lab.host('server-1'), login, hostTarget(lab.host('jump'), login));
    access = createClusterAccess({ hosts: harness.hosts });
    await stage();
    const staged = '/var/lib/muster/bundle';
    await lab.sh('server-1', `INSTALL_RKE2_ARTIFACT_PATH=${staged} sh ${staged}/install.sh`);
    await manual.configure('server-1', { token: 'secret-token' });
  });

  /** Uploads the bundle through the jump host, as a run would. */
  async function stage(): Promise<void> {
    const library = createBundleLibrary({
      bundles: memoryBundles(),
      settings: memorySettings(),
    });
    const artifacts = await packDistribution(rootContext(), { distribution: 'rke2', version });
    const { bundle, findings } = await library.verify(harness.ctx, artifacts);
    if (bundle === null) throw new Error(JSON.stringify(findings));
    const node = await harness.hosts.writer(harness.ctx, server);
    const gaps = await library.findGaps(harness.ctx, node, library.filesFor(bundle, cluster, 'amd64'));
    await library.stage(harness.ctx, node, { bundle, gaps });
  }

  afterAll(async () => {
    await access?.close();
    await harness?.hosts.close();
    await removeLab(name);
  });

  test('treats a missing kubeconfig as a reason to wait', async () => {
    const error = await errorOf(through());
    expect(error).toMatchObject({ code: 'not-found', retryable: true });
    expect(error.message).toBe('server-1 has no kubeconfig at /etc/rancher/rke2/rke2.yaml yet.');
  });

  test('either answers or gives a reason to wait while it starts', async () => {
    const reasons = new Set<string>();
    const started = manual.start('server-1', 'server');
    await until(async () => {
      const readiness = await through()
        .then((api) => api.readiness(harness.ctx))
        .catch((error: unknown) => {
          if (error instanceof Error && 'retryable' in error && error.retryable === true) {
            return { ready: false, reason: error.message };
          }
          throw error;
        });
      reasons.add(readiness.reason);
      expect(readiness).toEqual({ ready: true, reason: 'ok' });
    });
    expect(await started).toBe(0);
    expect(reasons.size).toBeGreaterThan(1);
    expect(JSON.stringify([...reasons])).not.toContain('BEGIN');
  });

  test('lists nodes with their conditions over a reused connection', async () => {
    const api = await through();
    const node = await until(async () => {
      const [first, second] = await api.nodes(harness.ctx);
      expect(second).toBeUndefined();
      expect(first?.conditions).toContainEqual(expect.objectContaining({ type: 'Ready', status: 'True' }));
      expect(first?.conditions).toContainEqual(
        expect.objectContaining({ type: 'EtcdIsVoter', status: 'True' }),
      );
      return first;
    });
    expect(node).toMatchObject({
      name: 'server-1',
      kubeletVersion: version,
      internalIp: lab.host('server-1').address,
      deleting: false,
      unschedulable: false,
    });
    const began = performance.now();
    for (let count = 0; count < 20; count += 1) await api.nodes(harness.ctx);
    // A request takes tens of milliseconds. The limit only distinguishes a reused connection from a new handshake.
    expect((performance.now() - began) / 20).toBeLessThan(1_000);
  });

  test('deletes a node, and shows a cordon', async () => {
    const api = await through();
    const manifest = `'{"apiVersion":"v1","kind":"Node","metadata":{"name":"ghost"}}'`;
    await lab.sh('server-1', `echo ${manifest} | rke2 kubectl apply -f - && rke2 kubectl cordon ghost`);
    const ghost = (await api.nodes(harness.ctx)).find((node) => node.name === 'ghost');
    expect(ghost).toMatchObject({ unschedulable: true, internalIp: null, kubeletVersion: '' });
    await api.deleteNode(harness.ctx, 'ghost');
    await api.deleteNode(harness.ctx, 'ghost');
    expect((await api.nodes(harness.ctx)).map((node) => node.name)).toEqual(['server-1']);
  });

  test('exports a kubeconfig that is valid for its address', async () => {
    const text = await access.adminKubeconfig(harness.ctx, server, cluster);
    const address = lab.host('server-1').address;
    const portable = rewriteKubeconfig(text, { address, name: 'edge' });
    const file = '/run/portable.yaml';
    await lab.exec('server-1', ['sh', '-c', `umask 077; cat >${file}`], { input: portable });
    const seen = await manual.kubectl('server-1', `--kubeconfig ${file} --context edge get nodes -o name`);
    expect(seen.trim()).toBe('node/server-1');
    expect(await manual.kubectl('server-1', `--kubeconfig ${file} cluster-info`)).toContain(
      `https://${address}:6443`,
    );
  });

  test('waits for a stopped server, and reconnects when it is back', async () => {
    const api = await through();
    await lab.sh('server-1', 'rke2-killall.sh');
    const gone = await api.readiness(harness.ctx);
    expect(gone.ready).toBe(false);
    expect(gone.reason).toMatch(/^(Port 6443 of|The Kubernetes API on) server-1/);
    expect(await manual.start('server-1', 'server')).toBe(0);
    await until(async () =>
      expect(await (await through()).readiness(harness.ctx)).toEqual({ ready: true, reason: 'ok' }),
    );
  });
});
