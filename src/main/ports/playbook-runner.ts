import type { Cluster } from '../../shared/model/cluster.ts';
import type { WireError } from '../../shared/model/error.ts';
import type { NodeId } from '../../shared/model/ids.ts';
import type { Node } from '../../shared/model/node.ts';
import type { CallContext } from '../platform/call-context.ts';
import type { HostTarget } from './host-target.ts';

/** The playbooks that Muster runs, by file name without its ending. */
export const playbookNames = [
  'prepare_hosts',
  'install_initial_server',
  'install_joining_servers',
  'install_agents',
  'uninstall',
  'take_back_nodes',
  'restore_hosts',
  'restore_names',
] as const;
export type PlaybookName = (typeof playbookNames)[number];

/** A host of a playbook run: what the database knows, and how to get there. */
export interface PlaybookHost {
  readonly node: Node;
  readonly target: HostTarget;
}

/** A name in the hosts file of a node. */
export type HostsEntry = { readonly name: string; readonly address: string };

export interface PlaybookRequest {
  readonly playbook: PlaybookName;
  readonly cluster: Cluster;
  /** Hosts that were installed for another site are refused; not checked when absent. */
  readonly siteName?: string;
  /** The hosts the playbook runs on. */
  readonly hosts: readonly PlaybookHost[];
  /** All nodes of the cluster, for what a configuration says of the others (names, addresses, certificates' names). */
  readonly allNodes: readonly Node[];
  /** Address of the server to join through; the cluster's registration address when absent. */
  readonly joinAddress?: string;
  /** Needed to join; absent for playbooks that do not write a configuration. */
  readonly token?: string;
  /** Image archives to place, by file name within the staged bundle. */
  readonly imageArchives?: readonly string[];
  /** Directory on the nodes where the verified artifacts lie. */
  readonly bundleDirectory: string;
  /** Passwords of private registries by host. */
  readonly registryPasswords?: Readonly<Record<string, string>>;
  /** For `restore_names`: the nodes that the hosts file is to name. */
  readonly names?: readonly HostsEntry[];
  /** Check mode with diffs: nothing is changed. */
  readonly check?: boolean;
}

/** One task's outcome on one host, as it happens. */
export interface TaskEvent {
  readonly nodeId: NodeId;
  readonly task: string;
  readonly outcome: 'started' | 'ok' | 'changed' | 'skipped' | 'failed';
  readonly diff?: string;
  readonly message?: string;
}

/** How a playbook ended on one host. A host without any result has failed. */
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
   * Removes Ansible from those hosts that have no other change by Muster. Failures are logged as warnings.
   * With `fromDisk` false, it removes only the temporary copy that check mode has sent.
   */
  cleanUp(
    ctx: CallContext,
    targets: readonly HostTarget[],
    scope: { readonly fromDisk: boolean },
  ): Promise<void>;
}
