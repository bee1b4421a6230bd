import type { LiveNode, LiveState } from '../../../src/shared/model/live-state.ts';
import { sumResources } from '../../../src/shared/rules/cluster/resources.ts';

const allocatable = { cpuMillis: 4000, memoryBytes: 8 * 2 ** 30, pods: 110 };
const requested = { cpuMillis: 1450, memoryBytes: 2 * 2 ** 30, pods: 15 };

function sampleNode(name: string, index: number): LiveNode {
  const isReady = index < 2;
  const message = isReady ? '' : 'Kubelet stopped posting node status.';
  return {
    name,
    role: 'server',
    internalIp: `10.7.0.${index + 11}`,
    externalIp: null,
    createdAt: '2026-03-01T08:00:00Z',
    isReady,
    isCordoned: false,
    conditions: [{ type: 'Ready', status: isReady ? 'True' : 'Unknown', reason: '', message }],
    kubeletVersion: 'v1.36.4+rke2r1',
    containerRuntime: 'containerd://2.1.4-k3s1',
    osImage: 'Debian GNU/Linux 12 (bookworm)',
    kernelVersion: '6.1.0',
    labels: { 'kubernetes.io/hostname': name },
    annotations: { 'rke2.io/hostname': name },
    allocatable,
    requested,
  };
}

/** Three servers, of which the last is down. */
export function sampleLiveState(): LiveState {
  const nodes = ['km7-s1', 'km7-s2', 'km7-s3'].map(sampleNode);
  const reason = 'Cannot reach km7-s3 (10.7.0.13): no route to host.';
  const files = [{ file: 'agent/client-kubelet.crt', expiresAt: '2099-03-01T00:00:00.000Z' }];
  const total = (one: typeof requested) => sumResources(nodes.map(() => one));
  return {
    readAt: new Date().toISOString(),
    nodes: { status: 'read', value: nodes },
    capacity: { status: 'read', value: { requested: total(requested), allocatable: total(allocatable) } },
    workloads: { status: 'read', value: [{ kind: 'DaemonSet', name: 'rke2-canal', desired: 3, ready: 2 }] },
    missingNodes: [],
    runtimeStates: Object.fromEntries(
      nodes.map(({ name, isReady }) => [name, isReady ? 'active' : 'unavailable']),
    ),
    usage: nodes.slice(0, 2).map(({ name }) => ({
      node: name,
      cpuMillis: 600,
      memoryBytes: 3 * 2 ** 30,
      storage: { usedBytes: 20 * 2 ** 30, capacityBytes: 80 * 2 ** 30 },
      problem: null,
    })),
    unsavedNodes: [],
    etcd: {
      status: 'read',
      value: nodes.map(({ name, isReady }, index) => ({
        name,
        isLearner: false,
        isLeader: index === 0,
        problem: isReady ? null : reason,
      })),
    },
    certificates: nodes.map(({ name, isReady }) => ({
      node: name,
      files: isReady ? { status: 'read', value: files } : { status: 'unknown', reason },
    })),
  };
}

export function healthyLiveState(names: readonly string[]): LiveState {
  return {
    ...sampleLiveState(),
    nodes: { status: 'read', value: names.map((name) => sampleNode(name, 0)) },
    workloads: { status: 'read', value: [] },
    etcd: { status: 'read', value: [] },
    certificates: [],
  };
}
