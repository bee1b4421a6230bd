import type { Cluster } from '../../shared/model/cluster.ts';
import type { Node } from '../../shared/model/node.ts';
import type { Plan } from '../../shared/model/plan.ts';
import type { SettingDifference } from '../../shared/rules/preflight/installed.ts';
import type { ClusterNode } from './cluster-api.ts';

/** What an installed node really has. */
export interface InstalledNode {
  readonly node: Node;
  /** Its configuration files, as `configurationCommand` prints them. Passwords of registries are in it. */
  readonly configuration: string;
  /** Null where the Kubernetes API does not answer or does not know the node. */
  readonly live: Pick<ClusterNode, 'labels' | 'taints'> | null;
  /** What Muster has saved for private registries, by host. */
  readonly registryPasswords: Readonly<Record<string, string>>;
}

/** What the site file asks for. */
export interface DesiredSettings {
  readonly cluster: Cluster;
  readonly nodes: readonly Node[];
  /** What the site file said at earlier installs: only what it once set, and no longer does, counts as removed from it. */
  readonly earlier: () => readonly Plan['desired'][];
}

/** Names the settings that an installed node has otherwise than the site file says. Pure; no secret is in the result. */
export type CompareSettings = (
  installed: InstalledNode,
  desired: DesiredSettings,
) => readonly SettingDifference[];
