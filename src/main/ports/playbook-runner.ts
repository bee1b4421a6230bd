import type { Cluster } from '../../shared/model/cluster.ts';
import type { WireError } from '../../shared/model/error.ts';
import type { NodeId } from '../../shared/model/ids.ts';
import type { Node } from '../../shared/model/node.ts';
import type { HostsEntry } from '../../shared/rules/hosts/hosts-file.ts';
import type { SecretValues } from '../../shared/rules/site/secret-references.ts';
import type { CallContext } from '../platform/call-context.ts';
import type { HostTarget } from './host-target.ts';

/** File names without the extension. */
export const playbookNames = [
  'prepare_hosts',
  'install_initial_server',
  'install_joining_servers',
  'install_agents',
  'uninstall',
  'uninstall_distribution',
  'restore_hosts',
  'restore_names',
  'change_packages',
] as const;
export type PlaybookName = (typeof playbookNames)[number];

export interface PlaybookHost {
  readonly node: Node;
  readonly target: HostTarget;
}

/** The arguments of `playbooks/library/host_packages.py`. */
export type PackageChange =
  | { readonly state: 'present'; readonly names: string[] }
  | { readonly state: 'restored'; readonly keep: number; readonly purgeExcept: string[] };

export interface PlaybookRequest {
  readonly playbook: PlaybookName;
  readonly cluster: Cluster;
  /** If set, hosts that were installed for another site are refused. */
  readonly siteName?: string;
  readonly hosts: readonly PlaybookHost[];
  /** All nodes of the cluster, because a node's configuration refers to the others (names, addresses, certificate SANs). */
  readonly allNodes: readonly Node[];
  /** The address of the server to join. Defaults to the cluster's registration address. */
  readonly joinAddress?: string;
  /** The join token. Absent for playbooks that do not write a configuration. */
  readonly token?: string;
  /** For servers: the password that agents join with. Absent if the cluster has none. */
  readonly agentToken?: string;
  /** File names of the image archives to install from the staged bundle. */
  readonly imageArchives?: readonly string[];
  /** The directory of the verified bundle on the nodes. */
  readonly bundleDirectory: string;
  /** Passwords of private registries by host. */
  readonly registryPasswords?: Readonly<Record<string, string>>;
  /** For playbooks that write a configuration. */
  readonly secrets?: SecretValues;
  /** For `restore_names`: the entries that /etc/hosts should have. */
  readonly names?: readonly HostsEntry[];
  /** For `restore_names`: how many package installs to keep. Later ones are rolled back. */
  readonly packageInstalls?: number;
  /** For `change_packages`. */
  readonly packageChange?: PackageChange;
  /** Check mode with diffs: nothing is changed. */
  readonly check?: boolean;
}

export interface TaskEvent {
  readonly nodeId: NodeId;
  readonly task: string;
  readonly outcome: 'started' | 'ok' | 'changed' | 'skipped' | 'failed';
  readonly diff?: string;
  readonly message?: string;
  /** Changes that the task could not make, although it succeeded. */
  readonly warnings?: readonly string[];
}

/** A host without a result has failed. */
export interface PlaybookHostResult {
  readonly ok: boolean;
  readonly changed: number;
  readonly error: WireError | null;
}

export interface PlaybookResult {
  readonly hosts: ReadonlyMap<NodeId, PlaybookHostResult>;
}

export interface PlaybookRunner {
  /**
   * Runs a playbook on each host of the request. A failure on a host is a result, not an exception.
   * A playbook that has started continues without the connection and without this process. Only cancelling stops it.
   * @throws MusterError `ansible-missing`, `bad-input`, or the reason why the context ended.
   */
  run(
    ctx: CallContext,
    request: PlaybookRequest,
    onTask: (event: TaskEvent) => void,
  ): Promise<PlaybookResult>;
  /** Verifies the Ansible packages that ship with Muster. @throws MusterError `ansible-missing`. */
  check(): Promise<void>;
  /**
   * Removes Ansible from the hosts that Muster has not otherwise changed. Failures are logged as warnings.
   * If `fromDisk` is false, it removes only the temporary copy from check mode.
   */
  cleanUp(
    ctx: CallContext,
    targets: readonly HostTarget[],
    scope: { readonly fromDisk: boolean },
  ): Promise<void>;
}
