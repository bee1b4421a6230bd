import type { Resources } from '../../model/live-state.ts';

const factors: Readonly<Record<string, number>> = {
  n: 1e-9,
  u: 1e-6,
  m: 1e-3,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  P: 1e15,
  E: 1e18,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
  Pi: 2 ** 50,
  Ei: 2 ** 60,
};

/** Parses a Kubernetes quantity such as `250m`, `1.5Gi` or `12e6`. @returns null if it is none. */
export function parseQuantity(text: string): number | null {
  const match = /^(\+?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?)([numkMGTPE]|[KMGTPE]i)?$/.exec(text);
  if (match === null) return null;
  const value = Number(match[1]) * (factors[match[2] ?? ''] ?? 1);
  return Number.isFinite(value) ? value : null;
}

/** CPU in cores, memory in bytes. */
export interface Requests {
  readonly cpu?: number | undefined;
  readonly memory?: number | undefined;
}

export interface PodRequests {
  readonly containers: readonly Requests[];
  /** In the order in which they start. A sidecar keeps running. */
  readonly initContainers: readonly (Requests & { readonly isSidecar: boolean })[];
  /** Requests of the whole pod, which replace those of its containers. */
  readonly pod: Requests;
  readonly overhead: Requests;
}

/** The resources that the scheduler reserves for a pod (Kubernetes docs: sidecar containers, resource sharing). */
export function requestedBy({ containers, initContainers, pod, overhead }: PodRequests): Resources {
  const total = (name: keyof Requests) => {
    let sidecars = 0;
    let startup = 0;
    for (const container of initContainers) {
      startup = Math.max(startup, sidecars + (container[name] ?? 0));
      if (container.isSidecar) sidecars += container[name] ?? 0;
    }
    const running = containers.reduce((sum, container) => sum + (container[name] ?? 0), sidecars);
    return (pod[name] ?? Math.max(startup, running)) + (overhead[name] ?? 0);
  };
  return { cpuMillis: Math.round(total('cpu') * 1000), memoryBytes: Math.round(total('memory')), pods: 1 };
}

export function sumResources(all: readonly Resources[]): Resources {
  const sum = (name: keyof Resources) => all.reduce((total, one) => total + one[name], 0);
  return { cpuMillis: sum('cpuMillis'), memoryBytes: sum('memoryBytes'), pods: sum('pods') };
}
