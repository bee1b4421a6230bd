import type { AuditEntry, AuditResult } from '../../shared/model/audit.ts';
import type { Bundle } from '../../shared/model/bundle.ts';
import type { Cluster, InstallStage } from '../../shared/model/cluster.ts';
import type { Credential } from '../../shared/model/credential.ts';
import type { HostFacts } from '../../shared/model/facts.ts';
import type { Finding } from '../../shared/model/finding.ts';
import type { HostKey } from '../../shared/model/host-key.ts';
import type { ClusterId, CredentialId, NodeId, RunId, SiteId } from '../../shared/model/ids.ts';
import type { Node, NodeStatus } from '../../shared/model/node.ts';
import type { SavedCleanup } from '../../shared/model/run.ts';
import type { Site } from '../../shared/model/site.ts';

/**
 * Each store method is one synchronous transaction, so a transaction cannot span an `await`.
 * Rows are parsed when read. A row that does not parse is kept and reported by `db verify`.
 */
export interface SiteStore {
  list(): readonly Site[];
  byName(name: string): Site | null;
  /** Increases with each `descriptions.apply`, and with nothing else. 0 if the site does not exist. */
  revision(id: SiteId): number;
}

export interface ClusterStore {
  list(): readonly Cluster[];
  byId(id: ClusterId): Cluster | null;
  byName(siteId: SiteId, name: string): Cluster | null;
  /** `none` also ends an adoption. */
  setInstallStage(id: ClusterId, stage: InstallStage): void;
  setManaged(id: ClusterId, isManaged: boolean): void;
  /** Increases the site's revision. Unlike saving the site, it leaves the nodes of a stopped run as they are. */
  setRunSettings(cluster: Pick<Cluster, 'id' | 'siteId' | 'timeouts' | 'onboarding'>): void;
}

export interface NodeStatusChange {
  readonly status: NodeStatus;
  /** Set when the status becomes `installing`. */
  readonly startedAt?: string;
  /** Set when the status leaves `installing`. */
  readonly finishedAt?: string;
  readonly error?: string | null;
}

export interface NodeStore {
  ofSite(siteId: SiteId): readonly Node[];
  /** Excludes removed nodes. Order: the initial server, other servers, then agents, each by hostname. */
  ofCluster(clusterId: ClusterId): readonly Node[];
  byId(id: NodeId): Node | null;
  setFacts(id: NodeId, facts: HostFacts): void;
  /** Saves all of them or none. */
  setFactsOfAll(facts: ReadonlyMap<NodeId, HostFacts>): void;
  /** @throws MusterError `internal` for an invalid status transition. */
  setStatus(id: NodeId, change: NodeStatusChange): void;
  /** Its cluster must have no other initial server. */
  setInitial(id: NodeId): void;
  /** Sets these fields together, without checking the status transition. An agent is never the initial server. */
  place(id: NodeId, placement: Pick<Node, 'clusterId' | 'role' | 'reassignment' | 'status'>): void;
}

export interface CredentialStore {
  ofSite(siteId: SiteId): readonly Credential[];
  byId(id: CredentialId): Credential | null;
}

export interface HostKeyStore {
  byEndpoint(endpoint: string): readonly HostKey[];
  pin(key: HostKey): void;
  /** Replaces all keys that are pinned for the endpoint. If one of them came from the site file, the new key takes its place there. */
  replace(key: HostKey): void;
  all(): readonly HostKey[];
}

/** Hosts that a run skipped and that still need to be cleaned up. */
export interface CleanupStore {
  /** Sorted by hostname. */
  list(): readonly SavedCleanup[];
  /** Replaces what was saved for the same host. */
  save(cleanup: SavedCleanup): void;
  remove(nodeId: NodeId): void;
}

export interface BundleStore {
  byPath(path: string): Bundle | null;
  save(bundle: Bundle): void;
}

export interface FindingStore {
  /** Replaces all findings of the run. */
  replace(runId: RunId, findings: readonly Finding[]): void;
  ofRun(runId: RunId): readonly Finding[];
}

/** The store adds the user. */
export interface NewAuditEntry extends Pick<AuditEntry, 'at' | 'what' | 'subject'> {
  /** Related clusters, hosts and runs besides `subject`, for filtering. */
  readonly names?: readonly string[];
  /** Defaults to `done`. */
  readonly result?: AuditResult;
  readonly detail?: string;
}

/** An entry must match every field that is set. */
export interface AuditFilter {
  /** The name of a cluster, host, run or site. */
  readonly name?: string;
  /** ISO 8601, UTC, both inclusive. */
  readonly since?: string;
  readonly until?: string;
  /** A substring of any field. */
  readonly search?: string;
  /** A substring of the action. */
  readonly what?: string;
  readonly result?: AuditResult;
}

export interface AuditStore {
  append(entry: NewAuditEntry): void;
  /** Newest first, at most `limit`. */
  list(limit: number, filter?: AuditFilter): readonly AuditEntry[];
}

/** Small values that persist across restarts. */
export interface SettingStore {
  text(key: string): string | null;
  setText(key: string, text: string): void;
}

/** A whole site, as in a site file. It is saved in one transaction. */
export interface SiteDescription {
  readonly site: Site;
  readonly credentials: readonly Credential[];
  readonly clusters: readonly Cluster[];
  readonly nodes: readonly Node[];
  /** Host keys listed in the site file. */
  readonly hostKeys: readonly HostKey[];
}

export interface SiteDescriptionStore {
  /**
   * Updates a site's rows to match the description. An installed node that leaves its cluster or changes its role gets a reassignment.
   * Existing rows are matched by name, and keep their id, status, facts and install stage.
   * @returns the rows as saved.
   */
  apply(description: SiteDescription): SiteDescription;
  /**
   * Like `apply`, but the description is the actual state of one cluster, which is saved as adopted and read-only, with active nodes.
   * If the description does not have that cluster, it is saved as not installed.
   */
  applyAdoption(description: SiteDescription, clusterName: string): SiteDescription;
  /** Returns or throws what `apply` would, without saving anything. */
  preview(description: SiteDescription): SiteDescription;
  /** The desired state: each node appears as it will be after its reassignment. */
  load(siteId: SiteId): SiteDescription | null;
}

export interface Stores {
  readonly sites: SiteStore;
  readonly clusters: ClusterStore;
  readonly nodes: NodeStore;
  readonly credentials: CredentialStore;
  readonly hostKeys: HostKeyStore;
  readonly cleanups: CleanupStore;
  readonly bundles: BundleStore;
  readonly findings: FindingStore;
  readonly audit: AuditStore;
  readonly settings: SettingStore;
  readonly descriptions: SiteDescriptionStore;
}
