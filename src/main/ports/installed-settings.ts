import type { Cluster } from '../../shared/model/cluster.ts';
import type { Node } from '../../shared/model/node.ts';
import type { Plan } from '../../shared/model/plan.ts';
import type { SettingDifference } from '../../shared/rules/preflight/installed.ts';
import type { ClusterNode } from './cluster-api.ts';

/** The actual settings of an installed node. */
export interface InstalledNode {
  readonly node: Node;
  /** The output of `configurationCommand`. It contains registry passwords. */
  readonly configuration: string;
  /** Null if the Kubernetes API does not respond or does not know the node. */
  readonly live: Pick<ClusterNode, 'labels' | 'taints'> | null;
  /** The saved passwords of private registries, by host. */
  readonly registryPasswords: Readonly<Record<string, string>>;
}

export interface DesiredSettings {
  readonly cluster: Cluster;
  readonly nodes: readonly Node[];
  /** The desired state of earlier installs. A setting counts as removed only if one of them had it. */
  readonly earlier: () => readonly Plan['desired'][];
}

/** Lists the settings of an installed node that differ from the site file. It is pure, and the result contains no secrets. */
export type CompareSettings = (
  installed: InstalledNode,
  desired: DesiredSettings,
) => readonly SettingDifference[];
