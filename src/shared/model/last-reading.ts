import type { ClusterId } from './ids.ts';
import { knownValue, type LiveState } from './live-state.ts';

/** The live state of a cluster as a window last received it. */
export interface LastReading {
  readonly state: LiveState;
  /** By the window's clock. */
  readonly receivedAtMs: number;
}

export type LastReadings = ReadonlyMap<ClusterId, LastReading>;

export type NodeFault = 'missing' | 'NotReady';

/** The nodes that do not work, by name. A missing node stays saved until the user removes it. */
export function nodeFaults({ nodes, missingNodes }: LiveState): ReadonlyMap<string, NodeFault> {
  return new Map<string, NodeFault>([
    ...missingNodes.map((name) => [name, 'missing'] as const),
    ...(knownValue(nodes) ?? []).flatMap(({ name, isReady }) =>
      isReady ? [] : [[name, 'NotReady'] as const],
    ),
  ]);
}
