/** One copy of a Longhorn volume. */
export interface Replica {
  readonly namespace: string;
  readonly name: string;
  readonly volume: string;
  /** Empty until it is scheduled. */
  readonly nodeName: string;
  /** Complete, not failed and not being deleted. The replica of a detached volume is stopped, but healthy. */
  readonly isHealthy: boolean;
  /** Longhorn is copying the data to it. */
  readonly isRebuilding: boolean;
  /** It was complete at some time. Longhorn can salvage a volume from such a replica. */
  readonly hasData: boolean;
}

export interface Volume {
  readonly name: string;
  /** `namespace/name` of its claim. */
  readonly claim: string | null;
  readonly replicaCount: number;
  /** The space that a replica uses now. */
  readonly usedBytes: number;
  readonly nodeTags: readonly string[];
  readonly diskTags: readonly string[];
  /** Its only replica must be on the node of its pod (`strict-local`). */
  readonly isPinned: boolean;
}

/** A node that stays and accepts new replicas, with those of its disks that do. */
export interface StorageNode {
  readonly name: string;
  readonly tags: readonly string[];
  readonly disks: readonly { readonly tags: readonly string[]; readonly availableBytes: number }[];
}

export interface Storage {
  readonly volumes: readonly Volume[];
  readonly replicas: readonly Replica[];
  /** The nodes that exist, are Ready and do not leave. */
  readonly staying: ReadonlySet<string>;
  readonly schedulable: readonly StorageNode[];
}

function diskFor(volume: Volume, node: StorageNode) {
  const hasAll = (tags: readonly string[], required: readonly string[]) =>
    required.every((tag) => tags.includes(tag));
  if (!hasAll(node.tags, volume.nodeTags)) return undefined;
  return node.disks.find(
    (disk) => hasAll(disk.tags, volume.diskTags) && disk.availableBytes > volume.usedBytes,
  );
}

/** The node as it would be with a new replica of the volume. */
function withReplica(node: StorageNode, volume: Volume): StorageNode {
  const used = diskFor(volume, node);
  const disks = node.disks.map((disk) =>
    disk === used ? { ...disk, availableBytes: disk.availableBytes - volume.usedBytes } : disk,
  );
  return { ...node, disks };
}

/** The nodes that could get another healthy replica of a volume. By default, Longhorn puts at most one on a node. */
function targetsOf(volume: Volume, { replicas, staying, schedulable }: Storage): readonly string[] {
  if (volume.isPinned) return [];
  const own = replicas.filter((replica) => replica.volume === volume.name && staying.has(replica.nodeName));
  const fitting = schedulable.filter((node) => diskFor(volume, node) !== undefined);
  // A rebuild uses up the room that it was scheduled for.
  const rebuilding = own.filter(({ isRebuilding }) => isRebuilding).map(({ nodeName }) => nodeName);
  return [...new Set([...rebuilding, ...fitting.map(({ name }) => name)])].filter(
    (name) => !own.some(({ nodeName, isHealthy }) => isHealthy && nodeName === name),
  );
}

/** How many healthy replicas a volume can have now. */
export function replicaCapacity(volume: Volume, storage: Storage): number {
  const healthy = healthyElsewhere('', storage.replicas, storage.staying);
  return (
    healthy.filter((replica) => replica.volume === volume.name).length + targetsOf(volume, storage).length
  );
}

/**
 * Predicts the eviction of these nodes, one after the other. Longhorn chooses the targets itself.
 * @returns the replicas that can move, and all replicas as they would be afterwards.
 */
export function planMoves(nodeNames: readonly string[], storage: Storage) {
  const moves: Replica[] = [];
  let { replicas, schedulable } = storage;
  for (const replica of nodeNames.flatMap((name) => replicas.filter(({ nodeName }) => nodeName === name))) {
    const volume = storage.volumes.find(({ name }) => name === replica.volume);
    if (volume === undefined || !replica.isHealthy) continue;
    const [target] = targetsOf(volume, { ...storage, replicas, schedulable });
    if (target === undefined) continue;
    moves.push(replica);
    schedulable = schedulable.map((node) => (node.name === target ? withReplica(node, volume) : node));
    replicas = replicas.map((one) => (one === replica ? { ...one, nodeName: target } : one));
  }
  return { moves, replicas };
}

/**
 * The replicas on a node whose data would be lost with it.
 * @param staying the nodes that exist, are Ready and do not leave. Longhorn still calls a replica on a missing node healthy
 * (longhorn/longhorn#2237).
 */
export function lastReplicas(
  nodeName: string,
  replicas: readonly Replica[],
  staying: ReadonlySet<string>,
): readonly Replica[] {
  const safe = new Set(healthyElsewhere(nodeName, replicas, staying).map(({ volume }) => volume));
  return replicas.filter(
    (replica) => replica.nodeName === nodeName && replica.hasData && !safe.has(replica.volume),
  );
}

/** For each volume that loses a healthy replica with a node and keeps others, how many it keeps. */
export function remainingReplicas(
  nodeName: string,
  replicas: readonly Replica[],
  staying: ReadonlySet<string>,
): ReadonlyMap<string, number> {
  const others = Map.groupBy(healthyElsewhere(nodeName, replicas, staying), ({ volume }) => volume);
  const own = replicas.filter((replica) => replica.isHealthy && replica.nodeName === nodeName);
  return new Map(
    own
      .map(({ volume }) => [volume, others.get(volume)?.length ?? 0] as const)
      .filter(([, left]) => left > 0),
  );
}

function healthyElsewhere(nodeName: string, replicas: readonly Replica[], staying: ReadonlySet<string>) {
  return replicas.filter(
    (replica) => replica.isHealthy && replica.nodeName !== nodeName && staying.has(replica.nodeName),
  );
}
