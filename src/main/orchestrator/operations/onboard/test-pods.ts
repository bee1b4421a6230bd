import { z } from 'zod';
import { MusterError } from '../../../../shared/model/error.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import { mapLimited } from '../../../platform/concurrency.ts';
import { newId } from '../../../platform/ids.ts';
import type { ObjectApi } from '../../../ports/cluster-api.ts';

const NAMESPACES = '/api/v1/namespaces';
const PREFIX = 'muster-test';
export const LABEL = 'muster/network-test';
const labels = { [LABEL]: 'true' };
export const TEST_PORT = 8080;
export const SERVICE_NAME = 'test';
/** The pods end even if the laptop never comes back. */
const POD_LIFETIME_SECONDS = 900;
const PARALLEL_REQUESTS = 10;

/** A pod that the restricted Pod Security level admits. It reserves no CPU or memory, so it fits on a busy node. */
export function testPod(name: string, image: string, nodeName?: string) {
  return {
    metadata: { name, labels },
    spec: {
      nodeName,
      tolerations: [{ operator: 'Exists' }],
      restartPolicy: 'Never',
      activeDeadlineSeconds: POD_LIFETIME_SECONDS,
      // A pod on a dead node would otherwise never be deleted.
      terminationGracePeriodSeconds: 0,
      automountServiceAccountToken: false,
      securityContext: { runAsNonRoot: true, runAsUser: 65535, seccompProfile: { type: 'RuntimeDefault' } },
      containers: [
        {
          name: 'pause',
          image,
          imagePullPolicy: 'IfNotPresent',
          resources: { requests: { cpu: '0', memory: '0' }, limits: { cpu: '500m', memory: '64Mi' } },
          securityContext: {
            allowPrivilegeEscalation: false,
            readOnlyRootFilesystem: true,
            capabilities: { drop: ['ALL'] },
          },
        },
      ],
    },
  };
}

export interface TestService {
  readonly namespace: string;
  readonly clusterIp: string;
  readonly nodePort: number | undefined;
}

const serviceSchema = z.object({
  spec: z.object({ clusterIP: z.string(), ports: z.array(z.object({ nodePort: z.number().optional() })) }),
});

/**
 * Creates a namespace with a Service, and one pod per node. The name is new each time, because deleting a namespace takes a while.
 * @param images by node name.
 */
export async function createTestPods(
  ctx: CallContext,
  api: ObjectApi,
  { images, withNodePort }: { readonly images: ReadonlyMap<string, string>; readonly withNodePort: boolean },
): Promise<TestService> {
  const namespace = newId(PREFIX, ctx.clock.now());
  const root = `${NAMESPACES}/${namespace}`;
  const create = (path: string, body: object) => api.send(ctx, 'POST', path, body).catch(explainRefusal);
  const restricted = { 'pod-security.kubernetes.io/enforce': 'restricted' };
  await create(NAMESPACES, { metadata: { name: namespace, labels: { ...labels, ...restricted } } });
  // Pods are refused until it exists, and its controller may be slower than the next request.
  await create(`${root}/serviceaccounts`, { metadata: { name: 'default' } });
  // Some clusters give every new namespace a policy that denies all traffic.
  await create(`/apis/networking.k8s.io/v1/namespaces/${namespace}/networkpolicies`, {
    metadata: { name: 'allow-all', labels },
    spec: { podSelector: {}, policyTypes: ['Ingress', 'Egress'], ingress: [{}], egress: [{}] },
  });
  await create(`${root}/services`, {
    metadata: { name: SERVICE_NAME },
    spec: { type: withNodePort ? 'NodePort' : 'ClusterIP', selector: labels, ports: [{ port: TEST_PORT }] },
  });
  await mapLimited([...images], PARALLEL_REQUESTS, ([node, image]) =>
    create(`${root}/pods`, testPod(node, image, node)),
  );
  const service = await api.find(ctx, `${root}/services/${SERVICE_NAME}`, serviceSchema);
  if (service === null)
    throw new MusterError('cluster-api', `The Service of the network test was deleted from ${namespace}.`);
  return { namespace, clusterIp: service.spec.clusterIP, nodePort: service.spec.ports[0]?.nodePort };
}

/** The message of an admission controller or a quota that refused a request; null for any other error. */
export function refusalOf(error: unknown): string | null {
  return error instanceof MusterError
    ? (/^HTTP 4(?:00|03|22): (.*)/s.exec(error.detail ?? '')?.[1] ?? null)
    : null;
}

function explainRefusal(error: unknown): never {
  const refusal = refusalOf(error);
  if (refusal === null) throw error;
  throw new MusterError('cluster-api', `The cluster refused the network test: ${refusal}`, {
    fix: `Exempt namespaces with the label ${LABEL} from that policy, or name an allowed image under "onboarding.network.image" in the site file.`,
    cause: error,
  });
}

const podSchema = z.object({
  metadata: z.object({ name: z.string(), uid: z.string() }),
  status: z.object({
    phase: z.string(),
    podIP: z.string().optional(),
    message: z.string().optional(),
    containerStatuses: z
      .array(
        z.object({ state: z.object({ waiting: z.object({ reason: z.string() }).partial().optional() }) }),
      )
      .default([]),
  }),
});
/** It is named after its node. */
export type TestPod = z.infer<typeof podSchema>;

export async function listTestPods(ctx: CallContext, api: ObjectApi, namespace: string) {
  return (await api.list(ctx, `${NAMESPACES}/${namespace}/pods`, podSchema)) ?? [];
}

const namespaceSchema = z.object({
  metadata: z.object({ name: z.string(), deletionTimestamp: z.string().optional() }),
});

/** The test namespaces of every run, except those that are being deleted. The cluster's lock keeps other runs away. */
export async function findTestNamespaces(ctx: CallContext, api: ObjectApi): Promise<readonly string[]> {
  const found = (await api.list(ctx, NAMESPACES, namespaceSchema, { labelSelector: `${LABEL}=true` })) ?? [];
  return found.flatMap(({ metadata: { name, deletionTimestamp } }) =>
    deletionTimestamp === undefined && name.startsWith(`${PREFIX}-`) ? [name] : [],
  );
}

/** Deletes the contents first: the namespace's controller is slow, and a pod without an owner would block a drain. */
export async function deleteTestPods(ctx: CallContext, api: ObjectApi): Promise<void> {
  for (const namespace of await findTestNamespaces(ctx, api))
    for (const path of ['/pods?gracePeriodSeconds=0', `/services/${SERVICE_NAME}`, ''])
      await api.send(ctx, 'DELETE', `${NAMESPACES}/${namespace}${path}`);
}
