import { writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import type { WriteTools } from '../../../src/main/orchestrator/engine/phase.ts';
import { manage } from '../../../src/main/orchestrator/operations/manage/index.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import { inspectResume } from '../../../src/main/use-cases/runs/resume.ts';
import { planRun } from '../../../src/main/use-cases/runs/runs.ts';
import { exportSite } from '../../../src/main/use-cases/sites/sites.ts';
import type { AdoptRequest } from '../../../src/shared/contract/adopt.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import type { ClusterId } from '../../../src/shared/model/ids.ts';
import { adoptionChangeLines } from '../../../src/shared/words/adopt.ts';
import { importAccepted } from '../../support/accepted-site.ts';
import { openTestApp, type TestApp } from '../../support/app/test-app.ts';
import { phaseOn, planOf } from '../../support/plans.ts';
import { sampleRun } from '../../support/site-samples.ts';
import { createAuthority, kubeconfigOf } from '../kube/certificates.ts';

const authority = createAuthority();
const otherAuthority = createAuthority('other-ca');
const admin = authority.client('/CN=admin');
const ctx = rootContext();
let server: Server;
let test: TestApp;
let status: number;
let nodes: readonly object[];
let methods: Set<string | undefined>;

function node(
  name: string,
  address: string,
  { kubeletVersion = 'v1.34.1+k3s1', ready = 'True', flags = ['--debug'] } = {},
) {
  const labels = name.startsWith('s')
    ? { 'node-role.kubernetes.io/control-plane': 'true', 'node-role.kubernetes.io/etcd': 'true' }
    : {};
  const annotations = { 'k3s.io/node-args': JSON.stringify(['server', '--token', '********', ...flags]) };
  return {
    metadata: { name, labels, annotations },
    status: {
      conditions: [{ type: 'Ready', status: ready, message: 'No heartbeat.' }],
      addresses: [{ type: 'InternalIP', address }],
      nodeInfo: { kubeletVersion, bootID: 'b' },
    },
  };
}

beforeAll(async () => {
  const { key, certificate: cert } = authority.server('IP:127.0.0.1');
  server = createServer({ key, cert }, (request, response) => {
    methods.add(request.method);
    const path = request.url?.split('?')[0];
    response.statusCode = path === '/api/v1/nodes' ? status : path === '/api/v1/pods' ? 403 : 404;
    const message = `User "viewer" cannot list resource "${path?.split('/').at(-1)}"`;
    response.end(JSON.stringify({ metadata: {}, items: nodes, message }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
});
afterAll(() => {
  server.close();
  authority.dispose();
  otherAuthority.dispose();
});
beforeEach(async () => {
  [status, nodes, methods] = [200, [node('s1', '10.0.0.1'), node('a1', '10.0.0.2')], new Set()];
  test = await openTestApp();
});
afterEach(async () => {
  vi.useRealTimers();
  await test.close();
});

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

const login = {
  newCredential: 'field',
  user: 'u',
  login: { method: 'agent' },
  sudoNeedsPassword: false,
} as const;
const again = () => adopt({ source: { from: 'saved' } });
const withOtherAuthority = (text: string) =>
  text.replace(btoa(authority.certificate), btoa(otherAuthority.certificate));

function answering(code: number, edit?: (text: string) => string) {
  status = code;
  return adopt({}, edit);
}

function withToken(token: string) {
  return (text: string) => text.replace(/client-certificate-data:.*/s, `token: ${token}\n`);
}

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
    const facts = vi.spyOn(deps.hosts, 'facts');
    await expect(adopt({ login })).rejects.toThrow('This is not cluster edge');
    expect(facts).not.toHaveBeenCalled();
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
      'no current context',
      () => adopt({}, (text) => text.replace(/current-context.*/, '')),
      'has no current context',
    ],
    [
      'another certificate authority',
      () => adopt({}, withOtherAuthority),
      'The kubeconfig belongs to another cluster',
    ],
    [
      'an expired certificate',
      () => {
        vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 3 * 86_400_000 });
        return answering(401);
      },
      'The certificate in the kubeconfig expired on',
    ],
    [
      'an expired token',
      () => answering(401, withToken(`e30.${Buffer.from('{"exp":1700000000}').toString('base64url')}.c2ln`)),
      'The token in the kubeconfig expired on 2023-11-14.',
    ],
    [
      'a rejected token',
      () => answering(401, withToken('abc.def')),
      'its credentials have expired or were revoked',
    ],
    [
      'a user who may not list nodes',
      () => answering(403),
      'lacks a permission: User "viewer" cannot list resource "nodes".',
    ],
    ['a cluster without quorum', () => answering(500), 'etcd may have lost quorum'],
    [
      'another Kubernetes',
      () => {
        nodes = [node('s1', '10.0.0.1', { kubeletVersion: 'v1.34.1' })];
        return adopt();
      },
      'not an RKE2 or K3s cluster: s1 runs v1.34.1',
    ],
  ])('explains %s, and saves nothing', async (_name, attempt, message) => {
    await expect(attempt()).rejects.toThrow(message);
    expect(test.app.deps.stores.sites.list()).toEqual([]);
  });
});

describe('reading an adopted cluster again', () => {
  it('lists the added, changed and missing nodes, and nothing if there are none', async () => {
    expect((await adopt()).changes).toBeUndefined();
    expect((await again()).changes).toEqual([]);
    nodes = [node('s1', '10.0.0.9'), node('a2', '10.0.0.3')];
    expect(adoptionChangeLines((await again()).changes)).toEqual([
      'Changed: s1 (internalIp: 10.0.0.1 → 10.0.0.9).',
      'Added: a2.',
      expect.stringMatching(/^Missing: a1\./),
    ]);
  });

  it('saves a NotReady node as failed, until it is Ready', async () => {
    const healthy = nodes;
    nodes = [node('s1', '10.0.0.1'), node('a1', '10.0.0.2', { ready: 'Unknown' })];
    const { clusterId, findings } = await adopt();
    const errors = () =>
      test.app.deps.stores.nodes.ofCluster(clusterId).flatMap((one) => one.installationError ?? []);
    expect(savedNodes()).toEqual(['a1 agent failed', 's1 server active']);
    expect(errors()).toEqual(['a1 was not Ready when the cluster was read: No heartbeat.']);
    expect(findings.map(({ fact }) => fact)).toContain('it is not Ready');
    nodes = healthy;
    expect((await again()).changes).toEqual([
      { kind: 'changed', name: 'a1', details: ['status: failed → active'] },
    ]);
    expect(errors()).toEqual([]);
  });

  it.each([
    ['host-login', 'Password rejected'],
    ['host-unreachable', 'No route to host'],
  ] as const)('tries each host once after %s, and keeps the saved registries', async (code, reason) => {
    const { deps } = test.app;
    const facts = vi.spyOn(deps.hosts, 'facts').mockRejectedValue(new MusterError(code, `${reason}.`));
    const { clusterId } = await adopt({ login });
    const site =
      deps.stores.descriptions.load(deps.stores.sites.list()[0]?.id ?? expect.unreachable()) ??
      expect.unreachable();
    const registry = {
      systemDefault: null,
      mirrors: { 'docker.io': { endpoints: ['https://mirror.site'] } },
      configs: {},
    };
    deps.stores.descriptions.apply({ ...site, clusters: site.clusters.map((one) => ({ ...one, registry })) });
    facts.mockClear();
    const { findings, changes } = await again();
    expect(facts.mock.calls.map(([, { name }]) => name)).toEqual(['s1', 'a1']);
    expect(findings.map(({ fact }) => fact)).toEqual([reason, reason]);
    expect([changes, deps.stores.clusters.byId(clusterId)?.registry]).toEqual([[], registry]);
  });

  it('gives up on a server that accepts the connection but has no quorum, and keeps the nodes', async () => {
    const { deps } = test.app;
    await adopt();
    const connect = deps.clusterAccess.connectDirectly;
    const asked = Promise.withResolvers<void>();
    deps.clusterAccess.connectDirectly = async (...args) => {
      const api = await connect(...args);
      vi.useFakeTimers();
      return {
        ...api,
        nodes: ({ signal }) =>
          new Promise((_resolve, reject) => {
            signal.addEventListener('abort', () => reject(signal.reason));
            asked.resolve();
          }),
      };
    };
    const reading = again().catch((error: unknown) => error);
    await asked.promise;
    await vi.advanceTimersByTimeAsync(20_000);
    expect(await reading).toMatchObject({ message: expect.stringContaining('etcd may have lost quorum') });
    expect(savedNodes()).toEqual(['a1 agent active', 's1 server active']);
  });
});

describe('an adopted cluster', () => {
  it('cannot be managed while its servers differ in a critical setting', async () => {
    nodes = [
      node('s1', '10.0.0.1', { flags: ['--secrets-encryption', '--debug'] }),
      node('s2', '10.0.0.2', { flags: [] }),
    ];
    const { findings } = await adopt();
    expect(findings.filter(({ subject }) => subject.kind === 'cluster')).toMatchObject([
      {
        severity: 'block',
        fact: expect.stringMatching(
          /^secrets-encryption differs between the servers: true on s1; not set on s2/,
        ),
      },
      { severity: 'warn', fact: 'debug differs between the servers: true on s1; not set on s2' },
    ]);
  });

  it('shows what a user without cluster-admin may see, and names the missing permission', async () => {
    const { clusterId } = await adopt();
    expect(
      await test.app.handlers['clusters.live']({ ctx, input: { clusterId, isBackground: false } }),
    ).toMatchObject({
      runtimeStates: { s1: 'active', a1: 'active' },
      capacity: {
        reason: 'The user of the kubeconfig lacks a permission: User "viewer" cannot list resource "pods".',
      },
    });
  });

  /** Saves a stopped run in which only s1 has reached this status. */
  function stopAfter(clusterId: ClusterId, phaseId: string, reached: 'done' | 'rolled-back') {
    const { journal, stores } = test.app.deps;
    const phase = phaseOn(
      phaseId,
      stores.nodes.ofCluster(clusterId).map(({ id }) => id),
    );
    const operation = phaseId === 'release-nodes' ? 'unmanage' : 'manage';
    const run = sampleRun(`run-${journal.headers().length}`, {
      clusterId,
      operation,
      plan: { ...planOf([phase]), clusterId, operation },
    });
    const stepId = phase.batches[0]?.[0]?.id ?? expect.unreachable();
    journal.begin(run);
    journal.setStep(run.id, stepId, { status: 'running', before: {} });
    journal.setStep(run.id, stepId, { status: reached, output: null });
    journal.finishRun(run.id, 'stopped', null);
  }

  it('is forgotten only with force while an unfinished run has left files on hosts', async () => {
    const { clusterId } = await adopt();
    const forget = async (force: boolean) =>
      test.app.handlers['clusters.forget']({ ctx, input: { clusterId, force } });
    stopAfter(clusterId, 'take-over-nodes', 'done');
    await expect(forget(false)).rejects.toThrow("left Muster's config.yaml on s1, with");
    stopAfter(clusterId, 'release-nodes', 'done');
    await expect(forget(false)).rejects.toThrow("left Muster's config.yaml on a1, with");
    expect(savedNodes()).toHaveLength(2);
    vi.spyOn(test.app.deps.journal, 'currentRun').mockReturnValue(null);
    await expect(forget(false)).rejects.toMatchObject({
      fix: [{ command: 'manage' }, { command: 'unmanage' }, { cliHint: '`--force`' }],
    });
    await forget(true);
    expect(test.app.deps.stores.audit.list(1)[0]?.detail).toContain('on a1');
  });

  it('is forgotten without a warning once the takeover is rolled back', async () => {
    const { clusterId } = await adopt();
    stopAfter(clusterId, 'take-over-nodes', 'rolled-back');
    expect(await test.app.handlers['clusters.forget']({ ctx, input: { clusterId } })).toEqual({});
  });

  it.each([
    ['manage', false],
    ['unmanage', true],
  ] as const)(
    'can resume %s after it has saved whether the cluster is managed',
    async (operation, wasManaged) => {
      const { deps } = test.app;
      vi.spyOn(deps.hosts, 'facts').mockRejectedValue(
        new MusterError('host-unreachable', 'No route to host.'),
      );
      const { clusterId } = await adopt({ login });
      deps.stores.clusters.setManaged(clusterId, wasManaged);
      const { plan } = await planRun(ctx, deps, { clusterId, operation });
      const run = sampleRun('run-1', { clusterId, operation, plan, owner: deps.owner });
      deps.journal.begin(run);
      deps.stores.clusters.setManaged(clusterId, !wasManaged);
      deps.journal.finishRun(run.id, 'cancelled', null);
      expect((await inspectResume(ctx, deps, run.id)).changes).toEqual([]);
    },
  );

  it('counts a NotReady node as joined once it is managed, so that no rollback removes it', async () => {
    nodes = [node('s1', '10.0.0.1'), node('a1', '10.0.0.2', { ready: 'False' })];
    const { clusterId } = await adopt();
    const { stores } = test.app.deps;
    const phase = manage.phases.find(({ id }) => id === 'enable-management');
    const tools = { stores, desired: { cluster: { id: clusterId } } } as unknown as WriteTools;
    if (phase?.kind === 'change') await phase.run(ctx, [], tools);
    expect(savedNodes()).toEqual(['a1 agent active', 's1 server active']);
  });
});
