import { z } from 'zod';
import { MusterError } from '../../../../shared/model/error.ts';
import { type GitRepository, gitError } from '../../../../shared/model/gitops.ts';
import type { StepId } from '../../../../shared/model/ids.ts';
import { diffOf } from '../../../../shared/rules/gitops/edit-file.ts';
import { type Commit, contains, shortId } from '../../../../shared/rules/gitops/history.ts';
import { learnGitOps } from '../../../../shared/rules/gitops/reconcilers.ts';
import { branchName, gitOpsPhaseText } from '../../../../shared/words/gitops.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import {
  type ChangingPhase,
  type CheckResult,
  type Desired,
  type Preview,
  type ReadTools,
  type Step,
  toStep,
  type UndoStep,
} from '../../engine/phase.ts';
import { connectApi } from '../../phases/leave-cluster.ts';
import { applyEach, inOneBatch, nodeOf } from '../../phases/steps.ts';
import { joiningNodes, notInstalled } from './component-check.ts';
import { ACTIVATE_GITOPS, type Activation, activationSchema, NodeEdit, readSigningKey } from './node-edit.ts';
import { profileOf } from './profile.ts';
import { readReconcilers } from './reconcile.ts';

const DEFAULT_AUTHOR = 'Muster <muster@localhost>';

/** `tip` is where the branch was before this run. */
const beforeSchema = activationSchema.extend({ tip: z.string() });

/** Each node has a commit of its own, so that it can be rolled back alone. */
export const activateGitOps: ChangingPhase = {
  ...gitOpsPhaseText,
  kind: 'change',
  changes: 'hosts',
  id: ACTIVATE_GITOPS,
  timeout: { seconds: 600, secondsPerStep: 10 },
  worksWithoutHost: true,
  plan: (desired) =>
    inOneBatch(ACTIVATE_GITOPS, joiningNodes(desired), (node) => `Enable ${node.hostname} in Git`),
  verify: (ctx, step, tools) => isActivated(ctx, step, tools).catch(asFailure),
  preview: async (ctx, batch, tools) => {
    const previews: Preview[] = [];
    for (const step of batch) previews.push(await preview(ctx, step, tools));
    return previews;
  },
  review: {
    rule: { number: 'F410', why: 'A node joins only after its configuration is enabled in Git.' },
    diffOf: async (ctx, step, tools) => {
      if ((await isActivated(ctx, step, tools)).state === 'met') return null;
      const { text, diff } = await preview(ctx, step, tools);
      return diff === null ? null : { title: `Enable ${nodeOf(step).hostname}: ${text}`, diff };
    },
  },
  before: async (ctx, step, tools) => {
    const { change, branch } = await prepare(ctx, step, tools);
    return { ...change.activation, tip: branch.tip };
  },
  run: async (ctx, batch, tools) => {
    // A problem with one node stops the phase before anything is pushed. The batch lacks the steps whose check has failed.
    const changes = new Map<StepId, NodeEdit>();
    for (const planned of activateGitOps.plan(tools.desired).flat())
      changes.set(planned.id, (await prepare(ctx, toStep(planned, tools), tools)).change);
    return applyEach(batch, 1, async ({ id }) => {
      const change = changes.get(id);
      await change?.push(ctx, tools, (branch) => change.enabling(branch));
    });
  },
  rollback: {
    isUndone: (ctx, step, tools) => isReverted(ctx, step, tools).catch(asFailure),
    // The revert is pushed even if Flux is suspended. Otherwise resuming Flux would first apply the unwanted commit.
    undo: (ctx, batch, tools) =>
      applyEach(batch, 1, async (step) => {
        const { change, tip } = await editToRevert(ctx, step, tools);
        await change.push(ctx, tools, (branch) => change.reverting(branch, tip));
      }),
  },
};

/** The settings from the profile, or the result of the step if there is nothing to commit. */
async function readActivation(ctx: CallContext, tools: ReadTools): Promise<Activation | CheckResult> {
  const { desired } = tools;
  const {
    edit,
    repository: suggested,
    reconciler,
    reconcile = true,
    author = DEFAULT_AUTHOR,
  } = profileOf(desired).gitops ?? {};
  const findRoot = async () =>
    learnGitOps(await readReconcilers(ctx, await connectApi(ctx, tools)), [])?.reconciler ?? null;
  const absent = notInstalled({ section: 'gitops', name: 'Flux or Argo CD' }, desired);
  if (edit === undefined) {
    const evidence = 'nothing to commit: the site file has no "onboarding.gitops.edit"';
    return (await findRoot()) === null ? absent : { state: 'met', evidence };
  }
  const { repository } = acceptedSettings(desired);
  if (repository === undefined) throw noRepository(desired.cluster.name, suggested);
  if (!reconcile) return { edit, repository, reconciler: null, author };
  const found = reconciler ?? (await findRoot());
  return found === null && absent.state === 'failed'
    ? absent
    : { edit, repository, reconciler: found, author };
}

/** Only what the site file says. Any tenant of the cluster can influence the learned profile. */
function acceptedSettings({ cluster }: Desired) {
  return cluster.onboarding?.gitops ?? {};
}

function noRepository(cluster: string, suggested: GitRepository | undefined): MusterError {
  if (suggested === undefined)
    return gitError({
      message: `The Git repository of ${cluster} is unknown. Flux or Argo CD does not read a named branch over SSH from a host in the site file.`,
      fix: 'Add the Git server under "hosts" in the site file, and set "onboarding.gitops.repository".',
    });
  const fields = Object.entries(suggested).map(([key, value]) => `${key}: ${JSON.stringify(value)}`);
  return gitError({
    message: `The site file names no Git repository for ${cluster}. The cluster reads ${branchName(suggested)}.`,
    fix: `If Muster should push there, add this line under "onboarding.gitops" in the site file: repository: {${fields.join(', ')}}`,
  });
}

/** A learned reconciler is only the root, which says nothing about the object that applies the file. */
async function readForActivation(ctx: CallContext, change: NodeEdit, { desired }: ReadTools) {
  const state = await change.read(ctx);
  if (acceptedSettings(desired).reconciler === undefined) state.reconciliation?.requireOwner();
  return state;
}

/** Checks everything that can be known before a push. Changes nothing. */
async function prepare(ctx: CallContext, step: Step, tools: ReadTools) {
  const activation = await readActivation(ctx, tools);
  if ('state' in activation)
    throw activation.state === 'failed' ? activation.error : new Error('there is nothing to commit');
  const change = new NodeEdit(activation, step, tools);
  const { branch, reconciliation } = await readForActivation(ctx, change, tools);
  reconciliation?.requireWorking(branch);
  const edit = change.enabling(branch);
  if (edit !== null) {
    await tools.git.checkWritable(ctx, activation.repository);
    const signingKey = await readSigningKey(ctx, tools);
    if (signingKey !== undefined) tools.git.checkSigningKey(signingKey);
  }
  return { change, branch, edit };
}

async function preview(ctx: CallContext, step: Step, tools: ReadTools): Promise<Preview> {
  const { change, edit } = await prepare(ctx, step, tools);
  const commit = acceptedSettings(tools.desired).signingKey === undefined ? 'commit' : 'signed commit';
  return {
    nodeId: step.nodeId,
    would: 'change',
    text:
      edit === null ? 'request a reconciliation; Git already has the edit' : `${commit} to ${change.where}`,
    diff: edit && diffOf(change.rule.file, edit.before, edit.after),
  };
}

async function isActivated(ctx: CallContext, step: Step, tools: ReadTools): Promise<CheckResult> {
  const activation = await readActivation(ctx, tools);
  if ('state' in activation) return activation;
  const change = new NodeEdit(activation, step, tools);
  const { branch, reconciliation } = await readForActivation(ctx, change, tools);
  if (!change.isEnabledAt(branch, branch.tip)) {
    const reason = `${change.rule.file} does not enable ${nodeOf(step).hostname}`;
    if (step.appliedAt === null) return { state: 'pending', waitingFor: 'the commit', reason };
    const message = `A later commit disabled ${nodeOf(step).hostname} in ${change.rule.file}.`;
    throw gitError({ message, fix: `Check the latest commits in ${change.where}.` });
  }
  const own = change.ownCommit(branch);
  const commitId = own?.action === 'enable' ? own.commit.id : null;
  const result = reconciliation?.check(branch, commitId ?? branch.tip, (revision) =>
    commitId === null ? change.isEnabledAt(branch, revision) : contains(branch.history, revision, commitId),
  );
  const fact = own?.action === 'enable' ? `${commitName(own.commit)} is` : 'already enabled';
  return withFact(`${fact} in ${change.where}`, result);
}

/** A run can be resumed with an edited profile, so its commit can also be where the profile points now. */
async function editToRevert(ctx: CallContext, step: UndoStep, tools: ReadTools) {
  const { tip, ...before } = beforeSchema.parse(step.before);
  const { edit = before.edit, repository = before.repository, reconcile } = acceptedSettings(tools.desired);
  const saved = { ...before, reconciler: reconcile === false ? null : before.reconciler };
  const change = new NodeEdit(saved, step, tools);
  const isEdited = JSON.stringify([edit, repository]) !== JSON.stringify([saved.edit, saved.repository]);
  if (!isEdited || (await change.wasCommitted(ctx))) return { change, tip };
  const edited = new NodeEdit({ ...saved, edit, repository }, step, tools);
  return { change: (await edited.wasCommitted(ctx)) ? edited : change, tip };
}

async function isReverted(ctx: CallContext, step: UndoStep, tools: ReadTools): Promise<CheckResult> {
  const { change, tip } = await editToRevert(ctx, step, tools);
  const { branch, reconciliation } = await change.read(ctx);
  if (change.reverting(branch, tip) !== null)
    return { state: 'pending', waitingFor: 'the revert', reason: `${change.where} still has the edit` };
  const own = change.ownCommit(branch);
  if (own === null)
    return { state: 'met', evidence: `Nothing to revert: this run did not commit to ${change.where}` };
  const { commit, action } = own;
  const result = reconciliation?.check(
    branch,
    action === 'revert' ? commit.id : branch.tip,
    (revision) =>
      contains(branch.history, revision, commit.id) &&
      (action === 'revert' || !change.isEnabledAt(branch, revision)),
  );
  const by = action === 'revert' ? commitName(commit) : 'a later commit';
  const kept =
    reconciliation?.prunes === false ? ' (pruning is off, so its objects stay in the cluster)' : '';
  return withFact(`reverted by ${by} in ${change.where}${kept}`, result);
}

function commitName({ id, isSigned }: Commit): string {
  return `${isSigned === true ? 'signed' : 'unsigned'} commit ${shortId(id)}`;
}

function withFact(fact: string, result: CheckResult | undefined): CheckResult {
  if (result === undefined) return { state: 'met', evidence: `${fact}; not waiting for Flux or Argo CD` };
  return result.state === 'met' ? { state: 'met', evidence: `${fact}, ${result.evidence}` } : result;
}

/** A dry run reports an error of a check as "unknown", but these are certain to stop a run. */
function asFailure(error: unknown): CheckResult {
  if (error instanceof MusterError && error.code === 'git' && !error.retryable)
    return { state: 'failed', error };
  throw error;
}
