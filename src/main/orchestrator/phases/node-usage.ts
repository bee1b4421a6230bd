import { z } from 'zod';
import { knownValue, type LiveNode, type NodeUsage, type Reading } from '../../../shared/model/live-state.ts';
import { parseQuantity } from '../../../shared/rules/cluster/resources.ts';
import { liveText } from '../../../shared/words/live-state.ts';
import type { CallContext } from '../../platform/call-context.ts';
import type { ObjectApi } from '../../ports/cluster-api.ts';
import { tryReading } from './cluster-state.ts';

const REQUEST_MS = 3000;
/** No further kubelet is asked after this time. */
const TOTAL_MS = 8000;

const quantity = z.string().transform(parseQuantity).pipe(z.number());
const metricsSchema = z.object({
  items: z.array(
    z.object({
      metadata: z.object({ name: z.string() }),
      usage: z.object({ cpu: quantity, memory: quantity }),
    }),
  ),
});

/** A kubelet omits the values that it has not measured yet. */
const summarySchema = z.object({
  node: z.object({
    cpu: z.object({ usageNanoCores: z.number().optional() }).default({}),
    memory: z.object({ workingSetBytes: z.number().optional() }).default({}),
    fs: z.object({ usedBytes: z.number(), capacityBytes: z.number() }).nullable().catch(null),
  }),
});
type Summary = z.infer<typeof summarySchema>['node'];

/**
 * Reads CPU and memory from the metrics API, or else from each kubelet. Only the kubelet knows the storage. The requests are sent one
 * at a time, because a run may share the API's two connections.
 */
export async function readUsage(
  ctx: CallContext,
  api: Pick<ObjectApi, 'find'>,
  nodes: readonly LiveNode[],
): Promise<NodeUsage[]> {
  if (nodes.length === 0) return [];
  const find = <T>(what: string, path: string, schema: z.ZodType<T>) =>
    tryReading(ctx, { ms: REQUEST_MS, what }, (limited) => api.find(limited, path, schema));
  const endsAt = ctx.clock.now() + TOTAL_MS;
  const askKubelet = async ({ name, isReady }: LiveNode): Promise<Reading<Summary>> => {
    if (!isReady) return { status: 'unknown', reason: liveText.notReady };
    if (ctx.clock.now() > endsAt) return { status: 'unknown', reason: liveText.usageTimeout };
    const path = `/api/v1/nodes/${encodeURIComponent(name)}/proxy/stats/summary`;
    const found = await find('Querying the kubelet', path, summarySchema);
    if (found.status === 'unknown') return found;
    return found.value === null
      ? { status: 'unknown', reason: liveText.noSummary }
      : { status: 'read', value: found.value.node };
  };
  const metrics = knownValue(
    await find('Querying metrics', '/apis/metrics.k8s.io/v1beta1/nodes', metricsSchema),
  );
  const usage: NodeUsage[] = [];
  for (const node of nodes) {
    const measured = metrics?.items.find(({ metadata }) => metadata.name === node.name)?.usage;
    usage.push({
      node: node.name,
      ...fromSummary(await askKubelet(node)),
      ...(measured && fromMetrics(measured)),
    });
  }
  return usage;
}

function fromMetrics({ cpu, memory }: { readonly cpu: number; readonly memory: number }) {
  return { cpuMillis: Math.round(cpu * 1000), memoryBytes: Math.round(memory) };
}

function fromSummary(summary: Reading<Summary>): Omit<NodeUsage, 'node'> {
  if (summary.status === 'unknown')
    return { cpuMillis: null, memoryBytes: null, storage: null, problem: summary.reason };
  const { cpu, memory, fs } = summary.value;
  return {
    cpuMillis: cpu.usageNanoCores === undefined ? null : Math.round(cpu.usageNanoCores / 1e6),
    memoryBytes: memory.workingSetBytes ?? null,
    storage: fs,
    problem: null,
  };
}
