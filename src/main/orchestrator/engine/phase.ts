import type { Bundle } from '../../../shared/model/bundle.ts';
import type { DrainOptions, NodeChange } from '../../../shared/model/change.ts';
import type { Cluster, InstallStage } from '../../../shared/model/cluster.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { HostFacts } from '../../../shared/model/facts.ts';
import type { Finding } from '../../../shared/model/finding.ts';
import type { Fix } from '../../../shared/model/fix.ts';
import type { NodeId, RunId, StepId } from '../../../shared/model/ids.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { PlannedDiff, PlannedPhase, PlannedStep } from '../../../shared/model/plan.ts';
import type { LearnedProfile } from '../../../shared/model/profile.ts';
import type { StepBefore } from '../../../shared/model/run.ts';
import type { Site } from '../../../shared/model/site.ts';
import type { OperationInfo } from '../../../shared/operations/index.ts';
import type { ActualState } from '../../../shared/rules/converge/actual-state.ts';
import type { Rule } from '../../../shared/rules/preflight/rule.ts';
import type { SecretValues } from '../../../shared/rules/site/secret-references.ts';
import type { CallContext } from '../../platform/call-context.ts';
import type { BundleLibrary } from '../../ports/bundles.ts';
import type { ClusterAccess, ClusterNode } from '../../ports/cluster-api.ts';
import type { ClusterLock, ClusterLocks } from '../../ports/cluster-lock.ts';
import type { Git, GitReader } from '../../ports/git.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { HostReader, HostWriter } from '../../ports/hosts.ts';
import type { DesiredSettings, InstalledSettings } from '../../ports/installed-settings.ts';
import type {
  PlaybookRequest,
  PlaybookResult,
  PlaybookRunner,
  TaskEvent,
} from '../../ports/playbook-runner.ts';
import type { SecretVault } from '../../ports/secrets.ts';
import type { Stores } from '../../ports/stores.ts';
import type { CrashHook } from './crash-points.ts';
import type { NodeStatuses } from './node-statuses.ts';

/** The desired state, frozen when the plan is made. */
export interface Desired {
  readonly site: Site;
  readonly cluster: Cluster;
  /** The initial server first, then servers, then agents. Includes nodes that are about to leave, with their installed roles. */
  readonly nodes: readonly Node[];
  readonly bundle: Bundle | null;
  readonly targets: ReadonlyMap<NodeId, HostTarget>;
  /** Hosts of the site without a role. They are only asked whether they run the cluster. */
  readonly spareHosts?: readonly SpareHost[];
  /** Unreachable hosts that the run continues without. */
  readonly skippedHosts?: ReadonlySet<NodeId>;
  /** The nodes that the current rollback removes from the cluster, in any of its phases. Absent outside a rollback. */
  readonly removedByRollback?: ReadonlySet<NodeId>;
  /** Names of the only hosts that the run may change; all hosts when absent. The others are still checked. */
  readonly limit?: readonly string[] | undefined;
  /** Whether the user has typed the cluster's name to create it, although an unreachable host may already run it. */
  readonly mayCreateCluster?: boolean;
  /** The planned difference to the actual state. Absent if there was no cluster to compare with. */
  readonly changes?: readonly NodeChange[] | undefined;
  /** The state that `changes` was planned from. Present only while it is recent enough to spare the run a second reading. */
  readonly actual?: ActualState | undefined;
  readonly drain?: DrainOptions | undefined;
  /** Restart the nodes although no setting requires it. */
  readonly restart?: boolean | undefined;
  /** The user's reason for restarting servers although etcd loses quorum meanwhile. */
  readonly quorumOverride?: string | undefined;
  /** Fix the missing prerequisites of the cluster's components on new hosts. */
  readonly fix?: boolean | undefined;
  /** Ids of the phases that the run skips. */
  readonly skippedPhases?: ReadonlySet<string>;
  /** Names of etcd members without a node that the user wants removed. */
  readonly removeMembers?: readonly string[] | undefined;
  /** Other tooling joins the new nodes. Only for planning: a run reads it from `changes`. */
  readonly watchJoin?: boolean | undefined;
  /** Names of the hosts that were removed while they were down, and have not been wiped. */
  readonly unwiped?: readonly string[];
  /** Absent before the cluster's first onboarding. */
  readonly learnedProfile?: LearnedProfile | undefined;
}

/** What an operation found when it compared the desired state with the hosts. */
export interface Observation {
  readonly actual: ActualState;
  readonly changes: readonly NodeChange[];
  readonly findings: readonly Finding[];
  /** Replaces the user's limit. */
  readonly limit?: readonly string[];
  /** Saved when the run starts. */
  readonly learnedProfile?: LearnedProfile;
}

export interface Wait {
  readonly waitingFor: string;
  readonly lastReason: string;
}

/** An etcd snapshot. It can only be restored with the server token of its time. */
export interface Snapshot {
  readonly name: string;
  readonly token: string;
  /** Passes the file's content to `write`. */
  read(write: (chunk: Buffer) => void): Promise<void>;
}

export interface SpareHost {
  readonly node: Node;
  /** Null if the host has no pinned key or no login. */
  readonly target: HostTarget | null;
}

export interface Step extends PlannedStep {
  /** Null for a step on the whole cluster. */
  readonly node: Node | null;
  /** When this run started the change (laptop's clock, milliseconds); null until then. */
  readonly appliedAt: number | null;
}

/** A step during a rollback, with the state that was saved before this run changed it. */
export interface UndoStep extends Step {
  readonly before: StepBefore;
}

/** The result of checking a condition once. */
export type CheckResult =
  | { readonly state: 'met'; readonly evidence: string }
  | {
      readonly state: 'pending';
      readonly waitingFor: string;
      readonly reason: string;
      /** Shown if the wait times out. */
      readonly fix?: Fix | string;
      /** Ends the wait with `error` once the same condition has been pending for `ms`. */
      readonly timeout?: { readonly ms: number; readonly error: MusterError };
    }
  /** Waiting longer cannot help. */
  | { readonly state: 'failed'; readonly error: MusterError };

/** Whether the change could be applied to a step. The step is done only when `verify` confirms it. */
export type ApplyResult = { readonly ok: true } | { readonly ok: false; readonly error: MusterError };

/** The current answer of the Kubernetes API, through any server that is reachable. */
export type LiveCluster =
  | { readonly isReachable: true; readonly via: Node; readonly nodes: readonly ClusterNode[] }
  | { readonly isReachable: false; readonly reason: string };

/** Callers share an answer for one poll interval, unless it was requested before `notBefore` (laptop's clock, milliseconds). */
export type LiveClusterReader = (ctx: CallContext, notBefore?: number) => Promise<LiveCluster>;

/** Nothing in here can change a host. */
export interface ReadTools {
  readonly runId: RunId;
  /** When this process started or resumed the run (ISO 8601). Older facts are gathered again. */
  readonly startedAt: string;
  readonly desired: Desired;
  readonly hosts: HostReader;
  readonly clusterAccess: ClusterAccess;
  readonly liveCluster: LiveClusterReader;
  readonly git: GitReader;
  /** Every host of the site, with or without a role. */
  readonly siteHosts: () => readonly Node[];
  readonly bundles: Pick<BundleLibrary, 'verify' | 'filesFor' | 'findGaps' | 'stagingDirectory'>;
  readonly vault: Pick<SecretVault, 'open' | 'has' | 'protect' | 'redact'>;
  /** The values of the cluster's `secrets`. @throws the errors of `SecretVault.resolve`. */
  readonly readSecrets: (ctx: CallContext) => Promise<SecretValues>;
  /** Includes the latest saved facts, unlike `desired.nodes`. */
  readonly nodeById: (id: NodeId) => Node;
  /** The saved value, unlike `desired.cluster`. */
  readonly isManaged: () => boolean;
  /** From reading the bundle before the run. */
  readonly bundleFindings: readonly Finding[];
  /** Facts are actual state, so saving them is not a change. */
  readonly saveFacts: (id: NodeId, facts: HostFacts) => void;
  readonly reportFindings: (findings: readonly Finding[]) => void;
  /** What a phase has observed and a later one needs. It survives a crash. Never a secret. */
  readonly runData: { read(name: string): string | null; save(name: string, text: string): void };
  readonly reportExists: () => boolean;
  /** This run's lock on its cluster. */
  readonly lock: Pick<ClusterLock, 'verify'>;
  readonly locks: Pick<ClusterLocks, 'findConflict'>;
  readonly installedSettings: InstalledSettings;
  readonly earlierSettings: DesiredSettings['earlier'];
  /** Whether this run has saved a snapshot on the laptop. */
  readonly hasSnapshot: () => boolean;
  /** Puts the registration address and the cluster's name into an admin kubeconfig. */
  readonly portableKubeconfig: (text: string, cluster: Cluster, address: string | null) => string;
}

/** For dry runs: playbooks run in check mode only. */
export interface PreviewTools extends ReadTools {
  readonly checkPlaybook: (
    ctx: CallContext,
    request: Omit<PlaybookRequest, 'check'>,
    onTask: (event: TaskEvent) => void,
  ) => Promise<PlaybookResult>;
}

export interface WriteTools extends ReadTools {
  readonly hosts: HostWriter;
  readonly bundles: BundleLibrary;
  readonly playbooks: PlaybookRunner;
  readonly git: Git;
  readonly vault: SecretVault;
  readonly stores: Pick<Stores, 'nodes' | 'clusters'>;
  readonly nodeStatuses: NodeStatuses;
  /** Shows what a step is waiting for in the middle of its change. */
  readonly reportWait: (stepId: StepId, wait: Wait) => void;
  /** Saves it encrypted, with the run's other files. */
  readonly saveSnapshot: (snapshot: Snapshot) => Promise<void>;
  readonly crash: CrashHook;
  readonly writeReport: () => Promise<void>;
  readonly lock: Pick<ClusterLock, 'verify' | 'acquire'>;
}

/** Whether a rollback restores a step or keeps it. Without a description, the phase's `undo` text is shown. */
export type UndoPlan =
  | { readonly action: 'restore'; readonly description?: string }
  | { readonly action: 'keep'; readonly description: string };

/** How to roll a phase back. Called only for steps that this run changed, or may have changed. */
export interface PhaseRollback {
  /** The id of an earlier phase whose change on a node can cause this phase's change. The step is then rolled back although it never started. */
  readonly startedBy?: string;
  /** Pure. When absent, every step is restored. */
  planUndo?(before: StepBefore): UndoPlan;
  /** Checks whether the state from before this run is restored. Called once before `undo`, and polled after it. */
  isUndone(ctx: CallContext, step: UndoStep, tools: ReadTools): Promise<CheckResult>;
  /** Polled until it is met, before each batch. */
  gate?(ctx: CallContext, batch: readonly UndoStep[], tools: ReadTools): Promise<CheckResult>;
  /** A step without a result has failed. */
  undo(
    ctx: CallContext,
    batch: readonly UndoStep[],
    tools: WriteTools,
  ): Promise<ReadonlyMap<StepId, ApplyResult>>;
  /** Used instead of `undo` if the host is unreachable. Absent if the phase changed only the host. */
  removeFromCluster?(ctx: CallContext, step: UndoStep, tools: WriteTools): Promise<void>;
  /** Added to the phase's timeout, for work that only a rollback does. */
  extraMsPerStep?(desired: Desired): number;
  /** All steps go to `undo` in one batch, which then serializes what must not happen at the same time. */
  readonly singleBatch?: boolean;
  /** Whether `undo` removes the step's node from the cluster. */
  readonly removesNode?: boolean;
  readonly nodeStatus?: { readonly during: 'draining'; readonly after: 'removed' };
  /** The cluster's install stage after the phase is rolled back. */
  readonly installStage?: InstallStage;
}

/** What a step would do, for a dry run. */
export interface Preview {
  readonly nodeId: NodeId | null;
  readonly would: 'change' | 'nothing' | 'unknown';
  /** The change; or why it is unknown, starting with "until" or "because". */
  readonly text: string;
  /** Unified diffs by task, with secrets masked. */
  readonly diff: string | null;
}

/** For a phase whose changes must be shown in the plan. */
export interface PhaseReview {
  /** The finding that an error of `diffOf` becomes. */
  readonly rule: Pick<Rule, 'number' | 'why'>;
  /** Null if the step would change no file. @throws MusterError if the step would fail. */
  diffOf(ctx: CallContext, step: Step, tools: ReadTools): Promise<Omit<PlannedDiff, 'stepId'> | null>;
}

/** The steps of a batch run together. Batches run one after the other. */
export type Batches = readonly (readonly PlannedStep[])[];

interface Timeout {
  readonly seconds: number;
  readonly secondsPerStep?: number;
}

interface PhaseBase {
  /** Saved in the journal and typed in options such as --skip. Changing it needs a migration. */
  readonly id: string;
  readonly title: string;
  readonly purpose: string;
  /** What a rollback does, or why there is none. */
  readonly undo: string;
  /** A fixed time plus a time per step; ten minutes when absent. */
  readonly timeout?: Timeout | ((desired: Desired) => Timeout);
  /** Pure. */
  plan(desired: Desired): Batches;
  /** Checks once whether a step is in the desired state. If it throws a retryable error, the engine calls it again. */
  verify(ctx: CallContext, step: Step, tools: ReadTools): Promise<CheckResult>;
  /** The cluster's install stage after the phase is done. */
  readonly installStage?: InstallStage;
  /** Shown to a user who wants to skip the phase. Without it, the phase cannot be skipped. */
  readonly skipWarning?: string;
  /** The id of a phase with the same purpose. Skipping that one skips this one too. */
  readonly skippedWith?: string;
}

export interface ReadOnlyPhase extends PhaseBase {
  readonly kind: 'observe';
}

export interface ChangingPhase extends PhaseBase {
  readonly kind: 'change';
  /** A run that changed only the laptop reports "no change". */
  readonly changes: 'hosts' | 'laptop';
  readonly nodeStatus?: { readonly during: 'installing' | 'draining'; readonly after: 'active' | 'removed' };
  /** Absent if the phase cannot be rolled back; `undo` says why. */
  readonly rollback?: PhaseRollback;
  /** Runs again at every resume and rollback, because its result ends with the process, as a lock does. Dry runs omit it. */
  readonly alwaysRuns?: boolean;
  /** Its steps also run for hosts that are skipped, because they can be completed through the API. */
  readonly worksWithoutHost?: boolean;
  /** Reads the state before this run first changes a step. It is saved in the journal and passed to the rollback. */
  before?(ctx: CallContext, step: Step, tools: ReadTools): Promise<StepBefore>;
  /** What `run` would change, for a dry run. */
  preview?(ctx: CallContext, batch: readonly Step[], tools: PreviewTools): Promise<readonly Preview[]>;
  readonly review?: PhaseReview;
  /** Polled until it is met, before each batch. */
  gate?(ctx: CallContext, batch: readonly Step[], tools: ReadTools): Promise<CheckResult>;
  /** Applies the change. A step without a result has failed. */
  run(ctx: CallContext, batch: readonly Step[], tools: WriteTools): Promise<ReadonlyMap<StepId, ApplyResult>>;
}

export type Phase = ReadOnlyPhase | ChangingPhase;

export interface Operation extends OperationInfo {
  readonly phases: readonly Phase[];
  /** Reads the actual state before the plan is made. Null if there is nothing to compare with. Changes nothing. */
  observe?(ctx: CallContext, tools: ReadTools): Promise<Observation | null>;
  /** Called with the lock, before the steps of these nodes are rolled back. */
  beforeRollback?(ctx: CallContext, nodes: ReadonlySet<NodeId>, tools: WriteTools): Promise<void>;
  /** Called when a run has failed or was cancelled. It may not have the lock, and `ctx` may be aborted. Never throws. */
  afterFailure?(ctx: CallContext, tools: WriteTools, error: MusterError): Promise<void>;
}

/** The timeout that the site file sets for a phase, or null. It may have been raised since the plan was made. */
export function timeoutMsOf(phaseId: string, { cluster }: Pick<Desired, 'cluster'>): number | null {
  const minutes = cluster.timeouts?.[phaseId];
  return minutes === undefined ? null : minutes * 60_000;
}

/** The time limit of a planned phase, or of its rollback if one is given. */
export function deadlineMsOf(planned: PlannedPhase, desired: Desired, rollback?: PhaseRollback): number {
  const extraMs = (rollback?.extraMsPerStep?.(desired) ?? 0) * planned.batches.flat().length;
  return (timeoutMsOf(planned.id, desired) ?? planned.deadlineMs) + extraMs;
}

/** @param skip the user's reasons, by phase id. */
export function skipReasonOf(
  { id, skippedWith = id }: Phase,
  skip: ReadonlyMap<string, string>,
): string | null {
  return skip.get(id) ?? skip.get(skippedWith) ?? null;
}

export function worksWithoutHost(phase: Phase): boolean {
  return phase.kind === 'change' && phase.worksWithoutHost === true;
}

/** Whether the phase runs again at every resume. Such a phase has nothing to roll back. */
export function repeats(phase: Phase): boolean {
  return phase.kind === 'observe' || phase.alwaysRuns === true;
}

export function rollbackOf(phase: Phase): PhaseRollback | undefined {
  return phase.kind === 'change' ? phase.rollback : undefined;
}

export function changesHosts(phase: Phase): boolean {
  return phase.kind === 'change' && phase.changes === 'hosts';
}

/** @throws MusterError `run-mismatch` if this version of Muster does not have the phase. */
export function phaseOf({ phases }: Operation, phaseId: string): Phase {
  const phase = phases.find(({ id }) => id === phaseId);
  if (phase !== undefined) return phase;
  throw new MusterError(
    'run-mismatch',
    `The plan has a phase "${phaseId}" that this version of Muster does not have.`,
    {
      fix: 'To resume or roll back this run, use the version of Muster that made the plan.',
    },
  );
}

export function toStep(planned: PlannedStep, { nodeById }: Pick<ReadTools, 'nodeById'>): Step {
  return { ...planned, node: planned.nodeId === null ? null : nodeById(planned.nodeId), appliedAt: null };
}
