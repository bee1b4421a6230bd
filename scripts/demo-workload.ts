import { setTimeout as sleep } from 'node:timers/promises';
import type { CallContext } from '../src/main/platform/call-context.ts';
import type { RunResult } from '../test/lab/run-command.ts';
import { throttleProgress } from '../test/lab/throttle-progress.ts';

const POLL_MS = 2000;
const REMINDER_MS = 60_000;
const ROLLOUT_SECONDS = 120;

/** The pause image is in every K3s bundle. The pods leave a dead node after 5 s instead of five minutes. */
const workload = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: demo}
spec:
  replicas: 3
  selector: {matchLabels: {app: demo}}
  template:
    metadata: {labels: {app: demo}}
    spec:
      tolerations: [{key: node.kubernetes.io/unreachable, effect: NoExecute, operator: Exists, tolerationSeconds: 5}]
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: demo}}}
      containers: [{name: demo, image: "rancher/mirrored-pause:3.6"}]
`;

export interface DemoCluster {
  readonly nodes: readonly string[];
  readonly kubectl: (args: readonly string[], input?: string) => Promise<RunResult>;
  /** How long the nodes may take to become Ready. */
  readonly timeoutMinutes: number;
}

/**
 * Waits until all nodes are Ready, then starts the workload.
 * @returns the table of its running pods.
 * @throws Error if the nodes are not Ready in time, or the workload is rejected or does not start.
 */
export async function deployWorkload(ctx: CallContext, cluster: DemoCluster): Promise<string> {
  await waitForNodes(ctx, cluster);
  ctx.progress({ text: `starting the workload, and waiting up to ${ROLLOUT_SECONDS} s for its pods` });
  const applied = await cluster.kubectl(['apply', '-f', '-'], workload);
  if (applied.code !== 0) throw new Error(`Cannot create the workload: ${applied.stderr.trim()}`);
  const rollout = await cluster.kubectl([
    'rollout',
    'status',
    'deployment/demo',
    `--timeout=${ROLLOUT_SECONDS}s`,
  ]);
  const { stdout: pods } = await cluster.kubectl(['get', 'pods', '-o', 'wide']);
  if (rollout.code !== 0)
    throw new Error(`The workload's pods did not start: ${rollout.stderr.trim()}\n${pods}`);
  return pods;
}

async function waitForNodes(
  ctx: CallContext,
  { nodes, kubectl, timeoutMinutes }: DemoCluster,
): Promise<void> {
  const deadline = Date.now() + timeoutMinutes * 60_000;
  const report = throttleProgress(ctx, REMINDER_MS);
  for (;;) {
    const { code, stdout } = await kubectl(['get', 'nodes', '--no-headers', '--request-timeout=10s']);
    const pending = nodes.filter((node) => !new RegExp(`^${node}\\s+Ready\\b`, 'm').test(stdout));
    if (pending.length === 0) return;
    const reason =
      code === 0 ? `not Ready: ${pending.join(', ')}` : 'K3s is not installed yet, or does not answer';
    const leftMs = deadline - Date.now();
    if (leftMs <= 0)
      throw new Error(
        `The cluster is not ready after ${timeoutMinutes} min (${reason}). The workload was not started. To try again, restart the demo.`,
      );
    report(`waiting up to ${Math.ceil(leftMs / 60_000)} min for the cluster (${reason})`);
    await sleep(POLL_MS, undefined, { signal: ctx.signal });
  }
}
