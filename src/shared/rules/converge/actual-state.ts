import type { HostFacts } from '../../model/facts.ts';
import type { NodeId } from '../../model/ids.ts';
import type { DrainPreview } from '../cluster/drain.ts';
import type { Labelled } from '../cluster/labels.ts';
import type { Member } from '../cluster/quorum.ts';
import type { SettingDifference } from '../preflight/installed.ts';

/** What a host reports about its node. */
export interface HostState {
  readonly status: 'read';
  readonly facts: HostFacts;
  readonly isUnitActive: boolean;
  /** systemd's id of the current start of the unit. */
  readonly invocationId: string;
  /** By the host's clock, in milliseconds. Up to three seconds early. */
  readonly startedAt: number;
  /** Configuration, environment, audit and admission files that changed after the service started. */
  readonly changedFiles: readonly string[];
  /** Registry CA, audit and admission files that the desired settings name, but the host does not have. */
  readonly missingFiles: readonly string[];
  /** Between the effective configuration and the desired one. Empty if nothing is installed. */
  readonly differences: readonly SettingDifference[];
  /** The labels and taints in Muster's configuration file. */
  readonly managed: Labelled;
  /** Whether the kernel settings are in place. */
  readonly isPrepared: boolean;
  readonly hostsFile: string;
  /** Of the kubelet's client certificate (ISO 8601); null if there is none. */
  readonly certificateExpiresAt: string | null;
}

/**
 * `down`: nothing answers, or another machine does. `unknown`: the login fails, so the node may be running. `unreadable`: the login
 * works, but the node's files cannot be read.
 */
export interface UnreadHost {
  readonly status: 'down' | 'unknown' | 'unreadable';
  readonly reason: string;
}

/** What the Kubernetes API reports about a node. */
export interface ApiState extends Labelled {
  readonly ready: 'True' | 'False' | 'Unknown';
  readonly isServer: boolean;
  readonly runningVersion: string;
  readonly isCordoned: boolean;
  /** A drain was interrupted before it could uncordon the node. */
  readonly isCordonedByMuster: boolean;
}

/** The actual state of one node. */
export interface NodeState {
  readonly host: HostState | UnreadHost;
  /** Null if the node is not registered, or the API is unreachable. */
  readonly api: ApiState | null;
  /** Desired TLS names that a running server's API certificate is not valid for. */
  readonly missingTlsNames: readonly string[];
  /** Why the API certificate of a running server could not be read. */
  readonly certificateProblem?: string;
  /** Only for a node that should be removed. */
  readonly drain: DrainPreview | null;
}

export interface ActualState {
  /** By the laptop's clock, in milliseconds. */
  readonly readAt: number;
  /** Hosts that were never installed are not contacted, and have no entry. */
  readonly nodes: ReadonlyMap<NodeId, NodeState>;
  /** Why the API is unreachable; null if it answered. */
  readonly apiProblem: string | null;
  /** Names of all Node objects. */
  readonly registered: readonly string[];
  /** The addresses behind `apiAddress`. Read only if a server should leave. */
  readonly apiAddresses?: readonly string[];
  /** Null if etcd is unreachable. */
  readonly members: readonly Member[] | null;
}
