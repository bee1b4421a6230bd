import { writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import { planRun } from '../../../src/main/use-cases/runs/runs.ts';
import { exportSite } from '../../../src/main/use-cases/sites/sites.ts';
import type { AdoptRequest } from '../../../src/shared/contract/adopt.ts';
import { importAccepted } from '../../support/accepted-site.ts';
import { openTestApp, type TestApp } from '../../support/app/test-app.ts';
import { createAuthority, kubeconfigOf } from '../kube/certificates.ts';

const authority = createAuthority();
const admin = authority.client('/CN=admin');
const ctx = rootContext();
let server: Server;
let test: TestApp;
let status: number;
let nodes: readonly object[];
let methods: Set<string | undefined>;

function node(name: string, address: string, kubeletVersion = 'v1.34.1+k3s1') {
  const labels = name.startsWith('s')
    ? { 'node-role.kubernetes.io/control-plane': 'true', 'node-role.kubernetes.io/etcd': 'true' }
    : {};
  const annotations = { 'k3s.io/node-args': JSON.stringify(['server', '--token', '********', '--debug']) };
  return {
    metadata: { name, labels, annotations },
    status: { addresses: [{ type: 'InternalIP', address }], nodeInfo: { kubeletVersion, bootID: 'b' } },
  };
}

beforeAll(async () => {
  const { key, certificate: cert } = authority.server('IP:127.0.0.1');
  server = createServer({ key, cert }, (request, response) => {
    methods.add(request.method);
    response.statusCode = request.url?.startsWith('/api/v1/nodes') ? status : 404;
    response.end(JSON.stringify({ metadata: {}, items: nodes }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
});
afterAll(() => {
  server.close();
  authority.dispose();
});
beforeEach(async () => {
  [status, nodes, methods] = [200, [node('s1', '10.0.0.1'), node('a1', '10.0.0.2')], new Set()];
  test = await openTestApp();
});
afterEach(() => test.close());

async function adopt(
  request: Partial<AdoptRequest> = {},
  edit = (text: string) => text,
  context: string | null = null,
) {
  const path = join(test.home, 'kubeconfig');
  const address = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await writeFile(path, edit(kubeconfigOf(authority.certificate, admin, address)));
  const [saved] = test.app.deps.stores.sites.list();
  const site = saved === undefined ? { newSite: 'Mill' } : { siteId: saved.id };
  const input = {
    site,
    name: 'edge',
    source: { from: 'kubeconfig', path, context },
    login: null,
    ...request,
  } as const;
  for await (const adoption of test.app.handlers['clusters.adopt']({ ctx, input })) return adoption;
  throw new Error('no result');
}

const savedNodes = () =>
  test.app.deps.stores.sites
    .list()
    .flatMap(({ id }) => test.app.deps.stores.nodes.ofSite(id))
    .map(({ hostname, role, status: saved }) => `${hostname} ${role} ${saved}`)
    .toSorted();

describe('adopting from a kubeconfig', () => {
  it('only reads, saves the nodes as active, and asks for logins', async () => {
    const { findings } = await adopt();
    expect(methods).toEqual(new Set(['GET']));
    expect(savedNodes()).toEqual(['a1 agent active', 's1 server active']);
    expect(findings.map(({ fact }) => fact)).toEqual(['it has no login', 'it has no login']);
  });

  it('follows the cluster when it is read again with the saved kubeconfig', async () => {
    await adopt();
    nodes = [node('s1', '10.0.0.1'), node('s2', '10.0.0.2')];
    await adopt({ source: { from: 'saved' } });
    expect(savedNodes()).toEqual(['s1 server active', 's2 server active']);
  });

  it('refuses to adopt the same nodes under a second name', async () => {
    await adopt();
    await expect(adopt({ name: 'copy' })).rejects.toThrow('s1 (10.0.0.1) already belongs to cluster edge');
  });

  it('keeps the cluster read-only, even if a site file omits that it is adopted', async () => {
    const { deps } = test.app;
    const { clusterId } = await adopt({
      login: { newCredential: 'field', user: 'u', login: { method: 'key' }, sudoNeedsPassword: false },
    });
    const siteId = deps.stores.clusters.byId(clusterId)?.siteId;
    const text = exportSite(deps, siteId ?? expect.unreachable()).replace(/ *adopted: true\n/, '');
    importAccepted(deps, { text, fileName: 'site.yaml', directory: null });
    for (const operation of ['install', 'uninstall'] as const)
      await expect(planRun(ctx, deps, { clusterId, operation })).rejects.toThrow('Cluster edge is read-only');
  });

  it('does not replace the cluster with another one, and does not release hosts that it never managed', async () => {
    const { deps } = test.app;
    const { clusterId } = await adopt();
    deps.vault.seal({ kind: 'cluster-kubeconfig', id: clusterId }, 'certificate-authority-data: b3RoZXI=');
    nodes = [node('s7', '10.0.0.7')];
    await expect(adopt()).rejects.toThrow('This is not cluster edge');
    expect(savedNodes()).toEqual(['a1 agent active', 's1 server active']);
    await expect(planRun(ctx, deps, { clusterId, operation: 'unmanage' })).rejects.toThrow(
      'already read-only',
    );
  });

  it('forgets the cluster and its kubeconfig', async () => {
    const { clusterId } = await adopt();
    await test.app.handlers['clusters.forget']({ ctx, input: { clusterId } });
    expect([test.app.deps.stores.clusters.list(), savedNodes()]).toEqual([[], []]);
    expect(test.app.deps.vault.has({ kind: 'cluster-kubeconfig', id: clusterId })).toBe(false);
  });

  it.each<[string, () => Promise<unknown>, string]>([
    ['a missing context', () => adopt({}, undefined, 'staging'), 'has no complete context "staging"'],
    ['a program to run', () => adopt({}, (text) => text.replace('client-key-data:', 'exec:')), 'uses "exec"'],
    ['another file', () => adopt({}, () => 'hello'), 'is not a kubeconfig'],
    [
      'a rejected user',
      () => {
        status = 401;
        return adopt();
      },
      'rejected the user of the kubeconfig',
    ],
    [
      'another Kubernetes',
      () => {
        nodes = [node('s1', '10.0.0.1', 'v1.34.1')];
        return adopt();
      },
      'not an RKE2 or K3s cluster: s1 runs v1.34.1',
    ],
  ])('explains %s, and saves nothing', async (_name, attempt, message) => {
    await expect(attempt()).rejects.toThrow(message);
    expect(test.app.deps.stores.sites.list()).toEqual([]);
  });
});
