import { z } from 'zod';
import { MusterError } from '../../../../shared/model/error.ts';
import type { Node } from '../../../../shared/model/node.ts';
import { dataPathsOf } from '../../../../shared/rules/cluster/distributions.ts';
import { oneLine } from '../../../../shared/rules/text/plain-text.ts';
import { count } from '../../../../shared/words/grammar.ts';
import { onboardPhaseText, onboardText, podNetworkText } from '../../../../shared/words/onboard.ts';
import { type CallContext, withDeadline } from '../../../platform/call-context.ts';
import { mapLimited } from '../../../platform/concurrency.ts';
import type { ClusterApi } from '../../../ports/cluster-api.ts';
import {
  type PodNetworkRequest,
  type PodProbe,
  pauseImageCommand,
  podNetworkCommand,
  podProbeOutcomes,
} from '../../../ports/pod-network-command.ts';
import { waitUntilMet } from '../../engine/checks.ts';
import type { ChangingPhase, CheckResult, ReadTools, Step, WriteTools } from '../../engine/phase.ts';
import { isSkipped } from '../../engine/run-state.ts';
import { connectApi, requireReachable } from '../../phases/leave-cluster.ts';
import { allApplied, applyEach, inOneBatch, nodeOf, targetOf } from '../../phases/steps.ts';
import { conditionOf, findNode } from '../../waits/node-conditions.ts';
import { checkedNodes } from './component-check.ts';
import { type Learner, profileOf } from './profile.ts';
import {
  createTestPods,
  deleteTestPods,
  findTestNamespaces,
  listTestPods,
  SERVICE_NAME,
  TEST_PORT,
  type TestPod,
  type TestService,
} from './test-pods.ts';

const PARALLEL_HOSTS = 20;
const POLL_MS = 500;
const CLEANUP_MS = 20_000;
const MEMBER_POD_MS = 60_000;
const DNS_PORT = 53;
const SHOWN_FAILURES = 5;

/** A node that was rolled back and joined again has another uid, and is tested again. */
async function resultName(ctx: CallContext, step: Step, tools: ReadTools): Promise<string> {
  const { nodes } = requireReachable(await tools.liveCluster(ctx));
  return `${step.id}/${findNode(nodes, nodeOf(step))?.uid ?? ''}`;
}

async function testPodsAreGone(ctx: CallContext, _step: Step, tools: ReadTools): Promise<CheckResult> {
  const [left] = await findTestNamespaces(ctx, await connectApi(ctx, tools));
  if (left === undefined) return { state: 'met', evidence: 'no test pods are left' };
  return { state: 'pending', waitingFor: 'the test pods to be deleted', reason: `${left} still exists` };
}

/**
 * The only image on every air-gapped node is the pause image, which can neither listen nor connect. The pods therefore only provide
 * their networks, and the host's Python sends the packets from inside them.
 */
export const checkNetwork: ChangingPhase = {
  kind: 'change',
  // The test pods last only as long as the phase, so the cluster does not count as changed.
  changes: 'laptop',
  ...onboardPhaseText.network,
  id: 'check-network',
  timeout: { seconds: 180, secondsPerStep: 5 },
  plan: (desired) =>
    inOneBatch('check-network', checkedNodes(desired), (node) => `Test the pod network of ${node.hostname}`),
  verify: async (ctx, step, tools) => {
    const evidence = tools.runData.read(await resultName(ctx, step, tools));
    if (evidence === null)
      return { state: 'pending', waitingFor: 'the network test', reason: 'not tested yet' };
    const gone = await testPodsAreGone(ctx, step, tools);
    return gone.state === 'met' ? { state: 'met', evidence } : gone;
  },
  preview: async (_ctx, batch) =>
    batch.map(({ nodeId }) => ({ nodeId, would: 'change', text: podNetworkText.preview, diff: null })),
  run: async (ctx, batch, tools) => {
    await deleteTestPods(ctx, await connectApi(ctx, tools));
    try {
      const test = await startTest(ctx, batch, tools);
      return await applyEach(batch, PARALLEL_HOSTS, async (step) => {
        const evidence = await waitUntilMet(ctx, {
          check: (checking) => probeNode(checking, nodeOf(step), test, tools),
          pollMs: POLL_MS,
          isCancellable: true,
          onWait: (wait) => tools.reportWait(step.id, wait),
        });
        tools.runData.save(await resultName(ctx, step, tools), evidence);
      });
    } finally {
      await cleanUp(ctx, tools);
    }
  },
  rollback: {
    // This is the first phase of a rollback, and a forced one must get past it without the API.
    isUndone: async (ctx, step, tools) =>
      (await tools.liveCluster(ctx)).isReachable || tools.desired.drain?.force !== true
        ? testPodsAreGone(ctx, step, tools)
        : { state: 'met', evidence: 'the API is unreachable; any test pods end within 15 minutes' },
    undo: async (ctx, batch, tools) => {
      await deleteTestPods(ctx, await connectApi(ctx, tools));
      return allApplied(batch);
    },
    removeFromCluster: async (ctx, _step, tools) => deleteTestPods(ctx, await connectApi(ctx, tools)),
  },
};

/** The DaemonSets and the site's scripts that have run since the first test can change routes and firewall rules. */
export const recheckNetwork: ChangingPhase = {
  ...checkNetwork,
  ...onboardPhaseText.recheckNetwork,
  id: 'recheck-network',
  skippedWith: checkNetwork.id,
  plan: (desired) =>
    inOneBatch(
      'recheck-network',
      checkedNodes(desired),
      (node) => `Test the pod network of ${node.hostname} again`,
    ),
};

const serviceSchema = z.object({ spec: z.object({ clusterIP: z.string().optional() }) });

function dnsAddressOf({ desired }: ReadTools): string {
  return desired.cluster.clusterDns.split(',')[0]?.trim() ?? '';
}

async function hasClusterDns(ctx: CallContext, api: ClusterApi, tools: ReadTools): Promise<boolean> {
  const services = (await api.list(ctx, '/api/v1/namespaces/kube-system/services', serviceSchema)) ?? [];
  return services.some(({ spec }) => spec.clusterIP === dnsAddressOf(tools));
}

export const learnNetwork: Learner<'network'> = async (ctx, api, tools) => ({
  dns: await hasClusterDns(ctx, api, tools),
});

/** Also runs after a timeout or a cancellation. A failure must not hide the result of the test. */
async function cleanUp(ctx: CallContext, tools: WriteTools): Promise<void> {
  const limit = { ms: CLEANUP_MS, what: 'Deleting the test pods' };
  try {
    await withDeadline({ ...ctx, signal: new AbortController().signal }, limit, async (limited) =>
      deleteTestPods(limited, await connectApi(limited, tools)),
    );
  } catch (error) {
    if (!(error instanceof MusterError)) throw error;
    ctx.log.warn(podNetworkText.notDeleted(error.message));
  }
}

interface Endpoint {
  readonly node: Node;
  readonly podUid: string;
  readonly address: string;
}

interface NetworkTest {
  readonly service: TestService;
  readonly endpoints: readonly Endpoint[];
  /** Names of the nodes without a test pod. */
  readonly untested: readonly string[];
  readonly hasDns: boolean;
}

async function startTest(ctx: CallContext, batch: readonly Step[], tools: WriteTools): Promise<NetworkTest> {
  const { network = {} } = profileOf(tools.desired);
  const live = requireReachable(await tools.liveCluster(ctx));
  const isNew = (name: string) => batch.some((step) => nodeOf(step).hostname === name);
  const nodes = tools.desired.nodes.filter((node) => {
    const found = findNode(live.nodes, node);
    const isReady = found !== undefined && conditionOf(found, 'Ready')?.status === 'True';
    return isNew(node.hostname) || (isReady && !isSkipped(tools.desired, node.id));
  });
  // A member that cannot take part is listed as not tested. It must not fail the new nodes.
  const onEach = async <T extends { node: Node }, U>(items: readonly T[], work: (item: T) => Promise<U>) => {
    const results = await mapLimited(items, PARALLEL_HOSTS, async (item) => {
      try {
        return [{ ...item, result: await work(item) }];
      } catch (error) {
        ctx.signal.throwIfAborted();
        if (!(error instanceof MusterError) || isNew(item.node.hostname)) throw error;
        ctx.log.warn(error.message);
        return [];
      }
    });
    return results.flat();
  };
  const images = await onEach(
    nodes.map((node) => ({ node })),
    async ({ node }) => network.image ?? pauseImageOf(ctx, node, tools),
  );
  const api = await connectApi(ctx, tools);
  const service = await createTestPods(ctx, api, {
    images: new Map(images.map(({ node, result }) => [node.hostname, result])),
    withNodePort: network.nodePort !== false,
  });
  const pods = await waitForPods(ctx, batch, service, tools);
  const running = nodes.flatMap((node) => {
    const { metadata, status } = pods.find((pod) => pod.metadata.name === node.hostname) ?? {};
    if (metadata === undefined || status?.phase !== 'Running' || status.podIP === undefined) return [];
    return [{ node, podUid: metadata.uid, address: status.podIP }];
  });
  const endpoints = await onEach(running, ({ node, podUid }) =>
    runOnHost(ctx, node, { podUid, listen: TEST_PORT }, tools),
  );
  return {
    service,
    endpoints,
    untested: live.nodes.flatMap(({ name }) =>
      endpoints.some(({ node }) => node.hostname === name) ? [] : [name],
    ),
    hasDns: network.dns ?? (await hasClusterDns(ctx, api, tools)),
  };
}

async function waitForPods(
  ctx: CallContext,
  batch: readonly Step[],
  { namespace }: TestService,
  tools: WriteTools,
): Promise<readonly TestPod[]> {
  const startedAt = ctx.clock.now();
  // A member may refuse its pod, for example because it is full, or never start it.
  const isAwaited = ({ metadata, status }: TestPod) =>
    batch.some((step) => nodeOf(step).hostname === metadata.name) ||
    (status.phase === 'Pending' && ctx.clock.now() - startedAt < MEMBER_POD_MS);
  let pods: readonly TestPod[] = [];
  await waitUntilMet(ctx, {
    check: async (checking) => {
      pods = await listTestPods(checking, await connectApi(checking, tools), namespace);
      return podsStarted(pods.filter(isAwaited));
    },
    pollMs: POLL_MS,
    isCancellable: true,
    onWait: (wait) => {
      for (const { id } of batch) tools.reportWait(id, wait);
    },
  });
  return pods;
}

function podsStarted(pods: readonly TestPod[]): CheckResult {
  const waiting = pods.find(({ status }) => status.phase !== 'Running');
  if (waiting === undefined) return { state: 'met', evidence: 'the test pods are running' };
  const { phase, message, containerStatuses } = waiting.status;
  const { name } = waiting.metadata;
  const reason = oneLine(message ?? containerStatuses[0]?.state.waiting?.reason ?? phase);
  const fix = podNetworkText.podFix(name);
  if (phase === 'Pending')
    return { state: 'pending', waitingFor: `the test pod on ${name} to start`, reason, fix };
  const error = new MusterError('node-failed', `The test pod on ${name} has ended: ${reason}`, { fix });
  return { state: 'failed', error };
}

async function pauseImageOf(ctx: CallContext, node: Node, { hosts, desired }: WriteTools): Promise<string> {
  const { containerdConfig } = dataPathsOf(desired.cluster.distribution, desired.cluster.dataDir);
  const writer = await hosts.writer(ctx, targetOf(desired, node));
  const { stdout } = await writer.exec(ctx, pauseImageCommand(containerdConfig));
  const image = /["']([\w./:@-]{1,255})["']/.exec(stdout)?.[1];
  if (image !== undefined) return image;
  throw new MusterError(
    'node-failed',
    `Cannot find the pause image of ${node.hostname} in ${containerdConfig}.`,
    {
      fix: 'Name it under "onboarding.network.image" of the cluster in the site file.',
    },
  );
}

/** @returns the words that the script printed. */
async function runOnHost(ctx: CallContext, node: Node, request: PodNetworkRequest, tools: WriteTools) {
  const writer = await tools.hosts.writer(ctx, targetOf(tools.desired, node));
  const python = tools.nodeById(node.id).facts?.python?.path ?? 'python3';
  return (await writer.exec(ctx, podNetworkCommand(python, request))).stdout.trim().split(' ');
}

interface NamedProbe extends PodProbe {
  /** A noun phrase. */
  readonly target: string;
  readonly fix: string;
}

async function failedProbes(
  ctx: CallContext,
  from: { readonly node: Node; readonly podUid: string | null },
  probes: readonly NamedProbe[],
  tools: WriteTools,
): Promise<readonly { readonly text: string; readonly fix: string }[]> {
  const words = await runOnHost(ctx, from.node, { podUid: from.podUid, probes }, tools);
  return probes.flatMap(({ target, fix }, index) => {
    const outcome = podProbeOutcomes.find((known) => known === words[index]) ?? 'unexpected';
    if (outcome === 'ok') return [];
    const text = `${target}: ${podNetworkText.outcomes[outcome]}`;
    return [{ text, fix: outcome === 'stalled' ? podNetworkText.fixes.mtu : fix }];
  });
}

/** Routes and Service rules reach a new node a few seconds after its pod starts, so a failure is a reason to wait. */
async function probeNode(
  ctx: CallContext,
  node: Node,
  test: NetworkTest,
  tools: WriteTools,
): Promise<CheckResult> {
  const { service, endpoints, untested, hasDns } = test;
  const { fixes } = podNetworkText;
  const own = endpoints.find((each) => each.node.id === node.id);
  const peers = endpoints.filter((each) => each !== own);
  const [peer] = peers;
  if (own === undefined || peer === undefined) {
    const message = `The pod network of ${node.hostname} cannot be tested, because fewer than two nodes run a test pod.`;
    return { state: 'failed', error: new MusterError('node-failed', message, { fix: fixes.room }) };
  }
  const echo = (address: string, port: number, target: string, fix: string) =>
    ({ kind: 'echo', address, port, target, fix }) as const;
  const name = `${SERVICE_NAME}.${service.namespace}.svc.${tools.desired.cluster.clusterDomain}`;
  const dns = {
    kind: 'dns',
    address: dnsAddressOf(tools),
    port: DNS_PORT,
    name,
    target: 'DNS',
    fix: fixes.dns,
  } as const;
  const fromPod = [
    ...peers.map((to) => echo(to.address, TEST_PORT, `the pod on ${to.node.hostname}`, fixes.pods)),
    echo(service.clusterIp, TEST_PORT, 'the Service', fixes.service),
    ...(hasDns ? [dns] : []),
  ];
  const { nodePort } = service;
  const fromPeer = [
    ...(nodePort === undefined
      ? []
      : [echo(node.internalIp, nodePort, `its NodePort ${nodePort}`, fixes.nodePort)]),
  ];
  const failures = [
    ...(await failedProbes(ctx, own, fromPod, tools)),
    ...(await failedProbes(ctx, { node: peer.node, podUid: null }, fromPeer, tools)),
  ];
  const [first] = failures;
  if (first !== undefined) {
    const reason = onboardText.list(
      failures.map(({ text }) => text),
      SHOWN_FAILURES,
    );
    return { state: 'pending', waitingFor: `the pod network of ${node.hostname}`, reason, fix: first.fix };
  }
  const evidence = [
    `reaches pods on ${count(peers.length, 'node', 'nodes')} and a Service`,
    hasDns ? 'DNS works' : onboardText.notInstalled('DNS'),
    nodePort === undefined ? 'NodePorts are not tested' : 'a NodePort answers',
    ...(untested.length === 0 ? [] : [`not tested: ${untested.join(', ')}`]),
  ];
  return { state: 'met', evidence: evidence.join('; ') };
}
