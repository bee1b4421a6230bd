import type { FixCommand } from '../model/fix.ts';

/** What the front ends and use cases know about an operation. Its phases are in `main/orchestrator/operations`. */
export interface OperationDeclaration<Id extends string = string> {
  /** Saved with each run. Changing it needs a migration. */
  readonly id: Id;
  readonly title: string;
  /** Supported options, besides pausing and skipping. `limit`: change only some hosts. */
  readonly options: readonly 'limit'[];
  /** `cluster-name`: the user types the cluster's name before it starts. */
  readonly confirmation: 'none' | 'cluster-name';
  /** It also cleans hosts that earlier runs skipped, and the name is typed again to resume it. */
  readonly deletesCluster: boolean;
  readonly needsBundle: boolean;
  /** Whether it reads or saves the cluster's secrets, so that it cannot start while they are locked. */
  readonly needsSecrets: boolean;
  /** The `muster` command that starts it, with its arguments. */
  command(plan: {
    readonly clusterName: string;
    readonly limit?: readonly string[] | undefined;
  }): readonly [FixCommand, ...string[]];
  readonly words: {
    resumeTitle(cluster: string): string;
    done(cluster: string): string;
    unchanged(cluster: string): string;
    /** For the report of a completed run. */
    readonly nextSteps: readonly string[];
  };
}
