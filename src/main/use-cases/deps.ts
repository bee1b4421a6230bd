import type { Cluster } from '../../shared/model/cluster.ts';
import type { Node } from '../../shared/model/node.ts';
import type { Run } from '../../shared/model/run.ts';
import type { CrashHook } from '../orchestrator/engine/crash-points.ts';
import type { Clock } from '../platform/clock.ts';
import type { LogSink } from '../platform/log.ts';
import type { BundleLibrary } from '../ports/bundles.ts';
import type { ClusterAccess, KubeconfigMerge } from '../ports/cluster-api.ts';
import type { ClusterLocks } from '../ports/cluster-lock.ts';
import type { Git } from '../ports/git.ts';
import type { HostTarget } from '../ports/host-target.ts';
import type { Hosts } from '../ports/hosts.ts';
import type { InstalledSettings } from '../ports/installed-settings.ts';
import type { Journal, OwnerState } from '../ports/journal.ts';
import type { PlaybookRunner } from '../ports/playbook-runner.ts';
import type { ReportRenderer } from '../ports/reports.ts';
import type { SecretVault } from '../ports/secrets.ts';
import type { SiteFileCodec } from '../ports/site-file.ts';
import type { Stores } from '../ports/stores.ts';

/** The dependencies of the use cases. `app.ts` builds them once. */
export interface AppDeps {
  readonly stores: Stores;
  readonly journal: Journal;
  readonly hosts: Hosts;
  readonly playbooks: PlaybookRunner;
  readonly bundles: BundleLibrary;
  readonly clusterAccess: ClusterAccess;
  /** @param targetOf finds a host of the site by its name. No other host is contacted. */
  readonly createGit: (targetOf: (hostname: string) => HostTarget) => Git;
  readonly locks: ClusterLocks;
  readonly vault: SecretVault;
  readonly siteFile: SiteFileCodec;
  readonly reports: ReportRenderer;
  readonly clock: Clock;
  /** Identifies this process in the runs that it owns. */
  readonly owner: Run['owner'];
  /** Whether the process that owns a run is still alive. */
  readonly ownerState: (owner: Run['owner']) => OwnerState;
  /** Contains a private directory for each run, with its log, events, report and evidence. */
  readonly runsDirectory: string;
  readonly logSink: LogSink;
  readonly crash: CrashHook;
  readonly installedSettings: InstalledSettings;
  readonly portableKubeconfig: (text: string, cluster: Cluster, address: string | null) => string;
  /** @returns the path of the file. */
  readonly mergeKubeconfig: (merge: KubeconfigMerge) => Promise<string>;
  /** Ansible inventory of a cluster as text, without secrets. */
  readonly inventory: (cluster: Cluster, nodes: readonly Node[]) => string;
}
