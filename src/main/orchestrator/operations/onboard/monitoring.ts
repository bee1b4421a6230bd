import { z } from 'zod';
import { MusterError } from '../../../../shared/model/error.ts';
import { matchesTerm, nameOf } from '../../../../shared/rules/cluster/drain.ts';
import { oneLine } from '../../../../shared/rules/text/plain-text.ts';
import { monitoringText } from '../../../../shared/words/monitoring.ts';
import { type CallContext, withDeadline } from '../../../platform/call-context.ts';
import type { ClusterApi } from '../../../ports/cluster-api.ts';
import type { CheckResult } from '../../engine/phase.ts';
import { checkedNodes, componentCheck, notInstalled } from './component-check.ts';
import { type DaemonPod, findDaemonPod, listDaemonSets } from './daemon-pod.ts';
import { type Learner, profileOf } from './profile.ts';

const PROMETHEUS_PORT = 9090;
const EXPORTER_PORT = 9100;
/** A network policy drops the request without an answer. */
const PROXY_MS = 15_000;

/** Objects decide, not answers: Prometheus may be down while the profile is learned. */
export const learnMonitoring: Learner<'monitoring'> = async (ctx, api) => {
  const exporter = await findExporter(ctx, api, undefined);
  if (exporter === undefined) return undefined;
  const nodeExporter = nameOf(exporter.metadata);
  const prometheus = await findPrometheus(ctx, api, exporter.metadata.namespace);
  return prometheus === undefined ? { nodeExporter } : { required: true, nodeExporter, prometheus };
};

export const checkMonitoring = componentCheck({
  ...monitoringText.phase,
  id: 'check-monitoring',
  section: 'monitoring',
  name: 'node-exporter',
  check: async (ctx, { hostname }, api, { desired }) => {
    const profile = profileOf(desired).monitoring ?? {};
    const absent = (name: string) => notInstalled({ section: 'monitoring', name }, desired);
    const daemonSet = await findExporter(ctx, api, profile.nodeExporter);
    if (daemonSet === undefined)
      return profile.nodeExporter === undefined ? null : absent(`DaemonSet ${profile.nodeExporter}`);
    const newNodes = checkedNodes(desired).map((node) => node.hostname);
    const pod = await findDaemonPod(ctx, api, { daemonSet, nodeName: hostname, newNodes });
    if ('state' in pod) return pod;
    const service = profile.prometheus ?? (await findPrometheus(ctx, api, daemonSet.metadata.namespace));
    if (service === undefined) return absent('Prometheus');
    return (await checkTarget(ctx, api, { service, hostname, pod })) ?? absent(`Prometheus (${service})`);
  },
});

async function findExporter(ctx: CallContext, api: ClusterApi, name: string | undefined) {
  return (await listDaemonSets(ctx, api)).find(({ metadata }) =>
    name === undefined ? metadata.name.includes('node-exporter') : nameOf(metadata) === name,
  );
}

const labelsSchema = z.record(z.string(), z.string()).default({});

const serviceSchema = z.object({
  metadata: z.object({ namespace: z.string(), name: z.string() }),
  spec: z.object({
    clusterIP: z.string().optional(),
    selector: labelsSchema,
    ports: z.array(z.object({ port: z.number(), targetPort: z.unknown().optional() })).default([]),
  }),
});

/** As NAMESPACE/NAME:PORT. The port tells Prometheus from the other services of its chart. */
async function findPrometheus(
  ctx: CallContext,
  api: ClusterApi,
  namespace: string,
): Promise<string | undefined> {
  const services = (await api.list(ctx, '/api/v1/services', serviceSchema)) ?? [];
  const rank = ({ metadata, spec }: (typeof services)[number]) =>
    2 * Number(metadata.namespace !== namespace) + Number(spec.clusterIP === 'None');
  return services
    .filter(({ metadata }) => metadata.name.includes('prometheus'))
    .toSorted((one, other) => rank(one) - rank(other))
    .flatMap(({ metadata, spec }) =>
      spec.ports
        .filter(({ port, targetPort }) => port === PROMETHEUS_PORT || targetPort === PROMETHEUS_PORT)
        .map(({ port }) => `${nameOf(metadata)}:${port}`),
    )[0];
}

const targetSchema = z.object({
  scrapeUrl: z.string(),
  health: z.string(),
  lastError: z.string().default('').transform(oneLine),
});
type Target = z.infer<typeof targetSchema>;
const targetsSchema = z.object({ data: z.object({ activeTargets: z.array(targetSchema) }) });

interface TargetRequest {
  readonly service: string;
  readonly hostname: string;
  readonly pod: DaemonPod;
}

/** Asks Prometheus through the API's service proxy. Null if the service does not exist. */
async function checkTarget(
  ctx: CallContext,
  api: ClusterApi,
  request: TargetRequest,
): Promise<CheckResult | null> {
  const { service, hostname } = request;
  const [namespace, nameAndPort = '', ...prefix] = service.split('/');
  const services = `/api/v1/namespaces/${namespace}/services`;
  const found = await api.find(ctx, `${services}/${nameAndPort.split(':')[0]}`, serviceSchema);
  if (found === null) return null;
  const path = [services, nameAndPort, 'proxy', ...prefix, 'api/v1/targets?state=active'].join('/');
  const failed = (message: string): CheckResult => ({
    state: 'failed',
    error: new MusterError('node-failed', message, { fix: monitoringText.chooseService }),
  });
  try {
    const limit = { ms: PROXY_MS, what: 'The request' };
    const { body } = await withDeadline(ctx, limit, (limited) => api.send(limited, 'GET', path));
    const targets = parseTargets(body);
    return targets === null ? failed(monitoringText.notPrometheus(service)) : judgeTargets(targets, request);
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof MusterError) || !['cluster-api', 'deadline'].includes(error.code)) throw error;
    // The status is that of Prometheus, so the message about the Kubernetes API would mislead.
    const answer = oneLine(error.detail ?? error.message);
    if (/^HTTP 40[13]/.test(answer)) return failed(monitoringText.needsLogin(service));
    const policy = await findBlockingPolicy(ctx, api, found, error);
    if (policy !== undefined) return { state: 'met', evidence: monitoringText.notChecked(hostname, policy) };
    return {
      state: 'pending',
      waitingFor: `Prometheus to scrape ${hostname}`,
      reason: `Prometheus does not answer: ${answer}`,
      fix: monitoringText.checkPrometheus(service),
    };
  }
}

const termSchema = z.object({
  key: z.string(),
  operator: z.string(),
  values: z.array(z.string()).default([]),
});
const policySchema = z.object({
  metadata: z.object({ namespace: z.string(), name: z.string() }),
  spec: z.object({
    podSelector: z
      .object({ matchLabels: labelsSchema, matchExpressions: z.array(termSchema).default([]) })
      .prefault({}),
    policyTypes: z.array(z.string()).default(['Ingress']),
  }),
});

/**
 * The NetworkPolicy that explains why the API server cannot connect to a Prometheus that is ready. The one of kube-prometheus admits only
 * a few pods, so waiting cannot help. Depending on the CNI, the connection is dropped or refused.
 */
async function findBlockingPolicy(
  ctx: CallContext,
  api: ClusterApi,
  service: z.infer<typeof serviceSchema>,
  error: MusterError,
): Promise<string | undefined> {
  if (error.code !== 'deadline' && !error.detail?.includes('error trying to reach service')) return undefined;
  const { namespace } = service.metadata;
  const has = (labels: Readonly<Record<string, string>>, wanted: Readonly<Record<string, string>>) =>
    Object.entries(wanted).every(([key, value]) => labels[key] === value);
  const pods = (await api.pods(ctx, { namespace })).filter(
    ({ isReady, labels }) => isReady && has(labels, service.spec.selector),
  );
  const path = `/apis/networking.k8s.io/v1/namespaces/${namespace}/networkpolicies`;
  const policy = (await api.list(ctx, path, policySchema))?.find(
    ({ spec: { policyTypes, podSelector } }) =>
      policyTypes.includes('Ingress') &&
      pods.some(
        ({ labels }) =>
          has(labels, podSelector.matchLabels) &&
          podSelector.matchExpressions.every((term) => matchesTerm(term, labels)),
      ),
  );
  return policy && nameOf(policy.metadata);
}

function parseTargets(body: string): readonly Target[] | null {
  try {
    return targetsSchema.parse(JSON.parse(body)).data.activeTargets;
  } catch {
    return null;
  }
}

/** The port must match too: node-exporter shares the node's address with the kubelet, which is also a target. */
function judgeTargets(targets: readonly Target[], { hostname, pod }: TargetRequest): CheckResult {
  const ports = pod.spec.containers.flatMap((container) =>
    container.ports.map(({ containerPort }) => containerPort),
  );
  const own = targets.flatMap((target) => {
    const url = URL.parse(target.scrapeUrl);
    if (url === null || !(ports.length === 0 ? [EXPORTER_PORT] : ports).includes(Number(url.port))) return [];
    const host = url.hostname.replace(/^\[|\]$/g, '');
    const isOwn = host === pod.status.podIP || host === hostname || host.startsWith(`${hostname}.`);
    return isOwn ? [{ ...target, address: url.host }] : [];
  });
  const pending = { state: 'pending', waitingFor: `Prometheus to scrape ${hostname}` } as const;
  const target = own.find(({ health }) => health === 'up') ?? own[0];
  if (target === undefined)
    return {
      ...pending,
      reason: 'it has no target for this node-exporter',
      fix: monitoringText.checkDiscovery,
    };
  const { health, address, lastError } = target;
  if (health === 'up')
    return { state: 'met', evidence: `node-exporter is ready, and Prometheus scrapes ${address}` };
  if (health === 'unknown') return { ...pending, reason: `${address} has not been scraped yet` };
  return {
    ...pending,
    reason: `${address} is down: ${lastError}`,
    fix: monitoringText.checkFirewall(address),
  };
}
