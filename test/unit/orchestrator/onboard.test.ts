import { describe, expect, it } from 'vitest';
import type { ReadTools, Step } from '../../../src/main/orchestrator/engine/phase.ts';
import {
  compareHealth,
  postValidate,
  saveHealth,
} from '../../../src/main/orchestrator/operations/onboard/health.ts';
import { checkNodeSecurity } from '../../../src/main/orchestrator/operations/onboard/security.ts';
import {
  createTestPods,
  deleteTestPods,
} from '../../../src/main/orchestrator/operations/onboard/test-pods.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import type { ObjectApi } from '../../../src/main/ports/cluster-api.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import { nodeRow } from '../../support/descriptions.ts';
import { fakeLists } from '../../support/fake-objects.ts';

const ctx = rootContext();
type Lists = Parameters<typeof fakeLists>[0];

function apiWith(lists: Lists, answer: (path: string, body: string) => string = () => ''): ObjectApi {
  return {
    ...fakeLists(lists),
    find: async () => null,
    send: async (_ctx, _method, path, body) => ({ status: 200, body: answer(path, JSON.stringify(body)) }),
  };
}

describe('the health before an onboarding', () => {
  const deployments = '/apis/apps/v1/deployments';
  const web = (readyReplicas: number) => [
    { metadata: { namespace: 'shop', name: 'web' }, spec: { replicas: 2 }, status: { readyReplicas } },
  ];
  const saved = new Map<string, string>();
  const via = nodeRow('s1', 'server');
  const toolsWith = (lists: Lists) =>
    ({
      desired: { targets: new Map([[via.id, {}]]) },
      liveCluster: async () => ({ isReachable: true, via, nodes: [] }),
      clusterAccess: { connect: async () => apiWith({ '/api/v1/nodes': [], ...lists }) },
      runData: { read: (name: string) => saved.get(name) ?? null, save: saved.set.bind(saved) },
    }) as unknown as ReadTools;
  const step = {} as Step;

  it('is not replaced by a resume, so a workload that stopped meanwhile is noticed', async () => {
    await saveHealth.verify(ctx, step, toolsWith({ [deployments]: web(2) }));
    const resumed = toolsWith({ [deployments]: web(1) });
    await saveHealth.verify(ctx, step, resumed);
    expect(await postValidate.verify(ctx, step, resumed)).toMatchObject({
      state: 'pending',
      reason: 'Deployment shop/web has 1 of 2 pods ready',
    });
  });

  it('shows that a Kustomization has stopped being Ready', async () => {
    const apps = (status: string) =>
      toolsWith({
        '/apis/kustomize.toolkit.fluxcd.io/v1/kustomizations': [
          {
            metadata: { namespace: 'flux', name: 'apps' },
            status: { conditions: [{ type: 'Ready', status }] },
          },
        ],
      });
    saved.clear();
    await saveHealth.verify(ctx, step, apps('True'));
    expect(await postValidate.verify(ctx, step, apps('False'))).toMatchObject({
      state: 'pending',
      reason: 'Kustomization flux/apps is not healthy',
    });
  });

  it('is not regained while a new node has disk pressure', async () => {
    const conditions = ['Ready', 'DiskPressure'].map((type) => ({ type, status: 'True' }));
    const tools = toolsWith({
      '/api/v1/nodes': [{ metadata: { name: 's1' }, spec: {}, status: { conditions } }],
    });
    expect(
      await compareHealth.verify(ctx, step, { ...tools, desired: { ...tools.desired, nodes: [via] } }),
    ).toMatchObject({
      state: 'pending',
      reason: 'Node s1 reports memory, disk or PID pressure',
    });
  });

  it('is never guessed if it is damaged', async () => {
    saved.set('health-before', '{');
    await expect(compareHealth.verify(ctx, step, toolsWith({}))).rejects.toThrow('Cannot read the state');
  });
});

describe('security', () => {
  const node = { hostname: 'a3' };
  const isolated = (_path: string, body: string) => JSON.stringify({ allowed: !body.includes('secrets') });
  const undecrypted = {
    '/apis/kustomize.toolkit.fluxcd.io/v1/kustomizations': [
      {
        metadata: { namespace: 'flux-system', name: 'apps' },
        spec: { decryption: { provider: 'sops' } },
        status: { conditions: [{ type: 'Ready', status: 'False', message: 'decryption failed for db' }] },
      },
    ],
  };

  it('passes without a feature that the profile does not require', async () => {
    expect(await checkNodeSecurity(ctx, apiWith({}, isolated), node, { rbac: true })).toMatchObject({
      state: 'met',
      evidence: expect.stringContaining('SOPS decryption is not installed here'),
    });
  });

  it('lists the privileged pods of the node', async () => {
    const pod = (name: string, privileged: boolean) => ({
      metadata: { namespace: 'net', name },
      spec: { containers: [{ securityContext: { privileged } }] },
    });
    const api = apiWith({ '/api/v1/pods': [pod('cni', true), pod('web', false)] }, isolated);
    expect(await checkNodeSecurity(ctx, api, node, {})).toMatchObject({
      evidence: expect.stringMatching(/privileged pods: net\/cni$/),
    });
  });

  it.each([
    ['rbac', apiWith({}, () => '{"allowed":true}'), 'read all secrets'],
    ['podSecurity', apiWith({}, isolated), 'is not enforced'],
    ['networkPolicies', apiWith({}, isolated), 'no network policies'],
    ['secretsDecryption', apiWith(undecrypted, isolated), 'flux-system/apps cannot decrypt'],
  ])('fails if the profile requires %s in vain', async (field, api, text) => {
    expect(await checkNodeSecurity(ctx, api, node, { [field]: true })).toMatchObject({
      state: 'failed',
      error: { message: expect.stringContaining(text) },
    });
  });
});

describe('test pods', () => {
  it('are never deleted from a namespace that only has their label', async () => {
    const paths: string[] = [];
    const namespaces = ['shop', 'muster-test-1'].map((name) => ({ metadata: { name } }));
    await deleteTestPods(
      ctx,
      apiWith({ '/api/v1/namespaces': namespaces }, (path) => String(paths.push(path))),
    );
    expect(new Set(paths.map((path) => path.split('/')[4]))).toEqual(new Set(['muster-test-1']));
  });

  it('name the policy that refused them', async () => {
    const api = apiWith({}, () => {
      throw new MusterError('cluster-api', 'denied', { detail: 'HTTP 403: images must be signed' });
    });
    await expect(createTestPods(ctx, api, { images: new Map(), withNodePort: true })).rejects.toThrow(
      'refused the network test: images must be signed',
    );
  });
});
