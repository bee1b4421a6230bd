import type { Cluster } from '../model/cluster.ts';
import type { FixCommand } from '../model/fix.ts';

/** What the front ends and use cases know about an operation. Its phases are in `main/orchestrator/operations`. */
export interface OperationDeclaration<Id extends string = string> {
  /** Saved with each run. Changing it needs a migration. */
  readonly id: Id;
  readonly title: string;
  /** The CLI builds `muster COMMAND` from this declaration. */
  readonly command: FixCommand;
  /** What the command takes: a site file, which it imports first, or the name of a saved cluster. */
  readonly argument: 'site-file' | 'cluster';
  /** Besides pausing, skipping and the dry run, which every operation has. */
  readonly options: readonly OperationOption[];
  /** If set, the user types the cluster's name before it starts. */
  readonly confirmation: ConfirmationText | null;
  /** It also cleans hosts that earlier runs skipped, and the name is typed again to resume it. */
  readonly deletesCluster: boolean;
  readonly needsBundle: boolean;
  /** Whether it reads or saves the cluster's secrets, so that it cannot start while they are locked. */
  readonly needsSecrets: boolean;
  /** Whether its phases follow the onboarding profile. */
  readonly usesProfile?: true;
  /** It applies only to adopted clusters. No other operation runs on a read-only cluster. */
  readonly isForAdopted?: true;
  /** Ids of the phases whose evidence the CLI prints at the end, because "done" alone would hide what was not checked. */
  readonly resultPhases?: readonly string[];
  /** The phases as the user thinks of them, for the summary in the report and in `--json`. */
  readonly groups?: readonly PhaseGroup[];
  /** Whether the command palette offers it for this cluster. */
  isOffered(cluster: Pick<Cluster, 'installStage' | 'origin' | 'isManaged'>): boolean;
  readonly words: {
    /** The description in `--help`. */
    readonly help: string;
    resumeTitle(cluster: string): string;
    done(cluster: string): string;
    unchanged(cluster: string): string;
    /** For the report of a completed run. */
    readonly nextSteps: readonly string[];
  };
}

/**
 * `limit`: change only some hosts. `new-cluster`: create the cluster although a skipped host may already run it. `remove`: the nodes
 * that may be removed. `force` and `drain-timeout`: how they are drained. `fix`: fix missing prerequisites on new hosts.
 * `watch-join`: other tooling joins the new nodes.
 */
export type OperationOption =
  | 'limit'
  | 'watch-join'
  | 'new-cluster'
  | 'remove'
  | 'fix'
  | 'force'
  | 'drain-timeout'
  | 'override-quorum';

export interface ConfirmationText {
  /** One sentence, shown above the field for the name. */
  warning(cluster: string): string;
  /** Printed before the list of hosts. `hosts` is a count such as "3 hosts". */
  heading(cluster: { readonly name: string; readonly distribution: string }, hosts: string): string;
  /** Printed after the list of hosts. */
  details(cluster: { readonly name: string; readonly dataDir: string }): readonly string[];
}

export interface PhaseGroup {
  /** Stable, because scripts read it. */
  readonly id: string;
  readonly title: string;
  readonly phaseIds: readonly string[];
}
