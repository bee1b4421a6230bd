import { MusterError } from '../../../../shared/model/error.ts';
import type { Node } from '../../../../shared/model/node.ts';
import { replicaCapacity } from '../../../../shared/rules/cluster/longhorn.ts';
import { type LonghornHost, parseLonghornHost } from '../../../../shared/rules/onboard/longhorn-host.ts';
import { longhornText } from '../../../../shared/words/storage.ts';
import { gib } from '../../../../shared/words/units.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import type { ClusterApi } from '../../../ports/cluster-api.ts';
import { longhornHostCommand } from '../../../ports/commands.ts';
import type { CheckResult, ReadTools } from '../../engine/phase.ts';
import {
  type LonghornNode,
  listLonghornNodes,
  listLonghornVolumes,
  readStorage,
  unmetCondition,
} from '../../phases/longhorn-objects.ts';
import { targetOf } from '../../phases/steps.ts';
import { isServer } from '../../waits/node-conditions.ts';
import { checkedNodes, componentCheck } from './component-check.ts';
import { type DaemonSet, findDaemonPod, listDaemonSets } from './daemon-pod.ts';
import { type Learner, profileOf } from './profile.ts';

/** New nodes need a disk if all agents have one, because some clusters keep their replicas on a few nodes. */
export const learnStorage: Learner<'storage'> = async (ctx, api) => {
  const nodes = await listLonghornNodes(ctx, api);
  if (nodes.length === 0) return undefined;
  const agents = (await api.nodes(ctx)).filter((node) => !isServer(node)).map(({ name }) => name);
  const examples = nodes.filter(({ metadata }) => agents.length === 0 || agents.includes(metadata.name));
  return {
    required: true,
    disks: examples.every(
      ({ spec }) =>
        spec.allowScheduling && Object.values(spec.disks ?? {}).some((disk) => disk.allowScheduling),
    ),
    nfs: (await listLonghornVolumes(ctx, api)).some(({ spec }) => spec.accessMode === 'rwx'),
  };
};

export const checkStorage = componentCheck({
  ...longhornText.phase,
  id: 'check-storage',
  section: 'storage',
  name: 'Longhorn',
  check: async (ctx, node, api, tools) => {
    const daemonSet = await findLonghornManager(ctx, api);
    if (daemonSet === undefined) return null;
    const newNodes = checkedNodes(tools.desired).map(({ hostname }) => hostname);
    const pod = await findDaemonPod(ctx, api, { daemonSet, nodeName: node.hostname, newNodes });
    if ('state' in pod && pod.state === 'met') return pod;
    // Without iscsiadm the pod crashes, so the host explains more than the pod does.
    const error = await checkHost(ctx, node, tools);
    if (error !== null) return { state: 'failed', error };
    if ('state' in pod) return pod;
    const found = (await listLonghornNodes(ctx, api)).find(({ metadata }) => metadata.name === node.hostname);
    const result = checkLonghornNode(node.hostname, found, profileOf(tools.desired).storage?.disks ?? true);
    if (result.state !== 'met') return result;
    return { state: 'met', evidence: [result.evidence, ...(await describeRedundancy(ctx, api))].join('; ') };
  },
});

/** Undefined if Longhorn is not installed. */
export async function findLonghornManager(ctx: CallContext, api: ClusterApi): Promise<DaemonSet | undefined> {
  return (await listDaemonSets(ctx, api)).find(({ metadata }) => metadata.name === 'longhorn-manager');
}

export async function readLonghornHost(
  ctx: CallContext,
  node: Node,
  { hosts, desired }: ReadTools,
): Promise<LonghornHost> {
  const runner = await hosts.reader(ctx, targetOf(desired, node));
  const { stdout } = await runner.read(ctx, longhornHostCommand());
  return parseLonghornHost(stdout, profileOf(desired).storage?.nfs === true);
}

async function checkHost(ctx: CallContext, node: Node, tools: ReadTools): Promise<MusterError | null> {
  const missing = (await readLonghornHost(ctx, node, tools)).missing.map(
    (word) => longhornText.prerequisites[word],
  );
  if (missing.length === 0) return null;
  const facts = missing.map(({ fact }) => fact);
  return new MusterError('node-failed', longhornText.hostNotReady(node.hostname, facts), {
    fix: missing.map(({ fix }) => fix),
  });
}

/** Too few nodes for a volume are no fault of the new node, so they are only reported. Empty without volumes. */
async function describeRedundancy(ctx: CallContext, api: ClusterApi): Promise<readonly string[]> {
  const storage = await readStorage(ctx, api, new Set());
  if (storage.volumes.length === 0) return [];
  const short = storage.volumes
    .map((volume) => ({ ...volume, possible: replicaCapacity(volume, storage) }))
    .filter(({ possible, replicaCount }) => possible < replicaCount);
  return [longhornText.redundancy(short)];
}

function checkLonghornNode(name: string, node: LonghornNode | undefined, needsDisk: boolean): CheckResult {
  const waitingFor = `${name} to be ready in Longhorn`;
  const fix = longhornText.checkManager(name);
  if (node === undefined)
    return { state: 'pending', waitingFor, reason: 'Longhorn has not registered it', fix };
  // The other conditions report packages that only some features need.
  const types = ['Ready', 'MountPropagation', ...(needsDisk ? ['Schedulable'] : [])];
  const reason = unmetCondition(node.status.conditions, types);
  if (reason !== null) return { state: 'pending', waitingFor, reason, fix };
  return needsDisk
    ? checkDisks(name, node)
    : { state: 'met', evidence: 'ready in Longhorn; the profile requires no disk' };
}

function checkDisks(name: string, { spec, status }: LonghornNode): CheckResult {
  const pending = (reason: string): CheckResult => ({
    state: 'pending',
    waitingFor: `the disks of ${name} to be schedulable in Longhorn`,
    reason,
    fix: longhornText.checkDisks(name),
  });
  if (!spec.allowScheduling) return pending('scheduling is disabled on the node');
  const disks = Object.entries(spec.disks ?? {}).filter(([, disk]) => disk.allowScheduling);
  if (disks.length === 0) return pending('it has no disk that allows scheduling');
  const free: string[] = [];
  for (const [id, { path }] of disks) {
    const { conditions, storageAvailable = 0 } = status.diskStatus?.[id] ?? {};
    const unmet = unmetCondition(conditions, ['Ready', 'Schedulable']);
    if (unmet !== null) return pending(`disk ${path}: ${unmet}`);
    free.push(`${path} has ${gib(storageAvailable)} free`);
  }
  return { state: 'met', evidence: `schedulable in Longhorn; ${free.join(', ')}` };
}
