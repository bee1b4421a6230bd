/** The fields of a Pod that a drain needs. */
export interface Pod {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly nodeName: string | null;
  readonly labels: Readonly<Record<string, string>>;
  /** Its controller. The owner of a static pod is its Node. */
  readonly owner: { readonly kind: string; readonly name: string } | null;
  readonly isReady: boolean;
  readonly isTerminating: boolean;
  /** Succeeded or Failed. */
  readonly isFinished: boolean;
  /** Whether it has an emptyDir volume on disk. */
  readonly hasEmptyDir: boolean;
}

export interface SelectorTerm {
  readonly key: string;
  readonly operator: 'In' | 'NotIn' | 'Exists' | 'DoesNotExist';
  readonly values: readonly string[];
}

/** A PodDisruptionBudget. */
export interface Budget {
  readonly namespace: string;
  readonly name: string;
  /** All terms must match. Null matches no pod (policy/v1). */
  readonly selector: readonly SelectorTerm[] | null;
  readonly disruptionsAllowed: number;
}

/** A claimed PersistentVolume that only one node can use, such as those of the local-path provisioner. */
export interface LocalVolume {
  /** `namespace/name` of its claim. */
  readonly claim: string;
  readonly nodeName: string;
}

export interface Workloads {
  readonly pods: readonly Pod[];
  readonly budgets: readonly Budget[];
  readonly volumes: readonly LocalVolume[];
}

/** What draining a node would do. */
export interface DrainPreview {
  /** One line per workload, such as `Deployment shop/web: 2 pods`. */
  readonly workloads: readonly string[];
  /** Data and pods that would not come back, one line each. They need force. */
  readonly losses: readonly string[];
  /** Volumes that lose a replica but keep their data, one line each. */
  readonly degraded?: readonly string[];
  /** Volumes whose replica is moved to another node first, one line each. */
  readonly moves?: readonly { readonly volume: string; readonly line: string }[];
  /** `namespace/name` of the budgets that allow no eviction now. */
  readonly blockingBudgets: readonly string[];
}

export function previewDrain(nodeName: string, { pods, budgets, volumes }: Workloads): DrainPreview {
  const evicted = podsToEvict(nodeName, pods);
  const workloads = [...Map.groupBy(evicted, workloadOf)].map(
    ([workload, { length }]) => `${workload}: ${length} ${length === 1 ? 'pod' : 'pods'}`,
  );
  const losses = [
    ...evicted.flatMap(lossOf),
    ...volumes.flatMap((volume) =>
      volume.nodeName === nodeName ? [`volume claim ${volume.claim} is stored on this node`] : [],
    ),
  ];
  const blocking = evicted.flatMap((pod) => blockingBudgets(pod, budgets));
  return { workloads, losses, blockingBudgets: [...new Set(blocking)] };
}

/** As `kubectl drain --ignore-daemonsets`: static pods and those of DaemonSets end with their node. */
export function podsToEvict(nodeName: string, pods: readonly Pod[]): readonly Pod[] {
  return pods.filter(
    ({ nodeName: on, owner, isFinished }) =>
      on === nodeName && !isFinished && owner?.kind !== 'DaemonSet' && owner?.kind !== 'Node',
  );
}

/** Longhorn recreates these pods, and its data is in the replicas. If they needed force, force would hide a last replica. */
function isLonghornPod({ labels }: Pod): boolean {
  return labels['longhorn.io/component'] === 'instance-manager' || labels.app === 'longhorn-ui';
}

/** The add-ons of RKE2 and K3s keep only caches in emptyDir volumes, and would otherwise block every drain. */
function lossOf(pod: Pod): readonly string[] {
  if (pod.isTerminating || isLonghornPod(pod)) return [];
  if (pod.owner === null) return [`pod ${nameOf(pod)} has no controller to recreate it`];
  return pod.hasEmptyDir && pod.namespace !== 'kube-system'
    ? [`pod ${nameOf(pod)} has data in an emptyDir volume`]
    : [];
}

export function nameOf({ namespace, name }: Pick<Pod, 'namespace' | 'name'>): string {
  return `${namespace}/${name}`;
}

/** A ReplicaSet is named after its Deployment, plus the hash in its pods' labels. */
export function workloadOf(pod: Pod): string {
  const { owner, namespace, labels } = pod;
  if (owner === null) return `Pod ${nameOf(pod)}`;
  const suffix = `-${labels['pod-template-hash']}`;
  return owner.kind === 'ReplicaSet' && owner.name.endsWith(suffix)
    ? `Deployment ${namespace}/${owner.name.slice(0, -suffix.length)}`
    : `${owner.kind} ${namespace}/${owner.name}`;
}

/** `namespace/name` of the budgets that cover the pod and allow no disruption. */
export function blockingBudgets(pod: Pod, budgets: readonly Budget[]): readonly string[] {
  return budgets
    .filter(({ namespace, disruptionsAllowed }) => namespace === pod.namespace && disruptionsAllowed < 1)
    .filter(({ selector }) => selector?.every((term) => matchesTerm(term, pod.labels)) === true)
    .map(nameOf);
}

export function matchesTerm(
  { key, operator, values }: Omit<SelectorTerm, 'operator'> & { readonly operator: string },
  labels: Pod['labels'],
): boolean {
  const value = Object.hasOwn(labels, key) ? labels[key] : undefined;
  if (operator === 'Exists' || operator === 'DoesNotExist')
    return (value !== undefined) === (operator === 'Exists');
  return (value !== undefined && values.includes(value)) === (operator === 'In');
}

/**
 * The pods of a node that can be evicted now. The last ready pod of a workload waits until another one is ready, so that a workload
 * without a budget keeps answering too. A workload with a single pod cannot.
 * @param pods all pods in the namespaces of the node's pods.
 */
export function nextEvictions(nodeName: string, pods: readonly Pod[]): readonly Pod[] {
  const workloads = Map.groupBy(
    pods.filter(({ isFinished }) => !isFinished),
    workloadOf,
  );
  const next = new Set<Pod>();
  for (const pod of podsToEvict(nodeName, pods).filter(({ isTerminating }) => !isTerminating)) {
    const others = (workloads.get(workloadOf(pod)) ?? []).filter((other) => other !== pod);
    const isCovered = others.some((other) => isServing(other) && !next.has(other));
    if (!pod.isReady || others.length === 0 || isCovered) next.add(pod);
  }
  return [...next];
}

function isServing({ isReady, isTerminating }: Pod): boolean {
  return isReady && !isTerminating;
}

/**
 * The workloads that had a ready pod on the drained node and have none now. One that has no pods left has finished or was deleted.
 * @param evicted the node's pods before the drain.
 */
export function workloadsDown(evicted: readonly Pod[], pods: readonly Pod[]): readonly string[] {
  const workloads = Map.groupBy(
    pods.filter(({ isFinished }) => !isFinished),
    workloadOf,
  );
  const served = new Set(evicted.filter(isServing).map(workloadOf));
  return [...served].filter((workload) => workloads.get(workload)?.some(isServing) === false);
}
