import type { Cluster, Distribution } from '../../shared/model/cluster.ts';
import type { NodeId } from '../../shared/model/ids.ts';
import type { Node } from '../../shared/model/node.ts';
import type { Plan } from '../../shared/model/plan.ts';
import type { HostConfiguration, Takeover } from '../../shared/rules/adopt/node-settings.ts';
import type { Labelled } from '../../shared/rules/cluster/labels.ts';
import type { SettingDifference } from '../../shared/rules/preflight/installed.ts';
import type { SecretValues } from '../../shared/rules/site/secret-references.ts';

export interface DesiredSettings {
  readonly cluster: Cluster;
  readonly node: Node;
  /** All nodes of the cluster, including those that are about to leave. */
  readonly nodes: readonly Node[];
  /** Hosts that no node can join through now, because they are down or have not joined. */
  readonly unavailable?: ReadonlySet<NodeId>;
  /** The saved passwords of private registries, by host. */
  readonly registryPasswords: Readonly<Record<string, string>>;
  /** If absent, the files that contain secrets are not compared. */
  readonly secrets?: SecretValues | undefined;
  /** The desired state of earlier runs. It tells the addresses of former servers from unknown ones. */
  readonly earlier: () => readonly Plan['desired'][];
}

/** Neither field contains a secret. */
export interface Comparison {
  readonly differences: readonly SettingDifference[];
  /** The labels and taints in Muster's configuration file. */
  readonly managed: Labelled;
}

/** The text of `config.yaml` and `registries.yaml`; null if there is none. Both contain secrets. */
export interface ConfigurationFiles {
  readonly config: string;
  readonly registries: string | null;
}

/** Compares and edits the configuration files of installed nodes. All methods are pure. */
export interface InstalledSettings {
  /** @param configuration the last section of `nodeStateCommand`. */
  compare(configuration: string, desired: DesiredSettings): Comparison;
  /**
   * The files with the desired settings. Tokens, labels, taints and passwords that this laptop does not have are kept.
   * @throws MusterError `node-failed` if `config.yaml` is not valid YAML.
   */
  rewrite(present: ConfigurationFiles, desired: DesiredSettings): ConfigurationFiles;
  /** `config.yaml` with other labels and taints. @throws the errors of `rewrite`. */
  relabel(config: string, labelled: Labelled): string;
  /** @param output of `hostConfigurationCommand`. */
  readConfiguration(output: string, distribution: Distribution): HostConfiguration;
  /** @param desired its node must have current facts. */
  planTakeover(configuration: HostConfiguration, desired: DesiredSettings): Takeover;
}
