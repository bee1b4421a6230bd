import { z } from 'zod';
import {
  editRuleSchema,
  gitError,
  gitRepositorySchema,
  reconcilerSchema,
} from '../../../../shared/model/gitops.ts';
import {
  addedPaths,
  countMentions,
  diffOf,
  enable,
  isEnabled,
  revert,
  ruleFor,
} from '../../../../shared/rules/gitops/edit-file.ts';
import {
  activationMessage,
  type CommitOwner,
  contains,
  latestCommitOf,
  revertMessage,
  shortId,
  trailersOf,
} from '../../../../shared/rules/gitops/history.ts';
import { insertSecrets } from '../../../../shared/rules/site/secret-references.ts';
import { branchName } from '../../../../shared/words/gitops.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import type { Branch, SigningKey } from '../../../ports/git.ts';
import type { ReadTools, Step, WriteTools } from '../../engine/phase.ts';
import { connectApi } from '../../phases/leave-cluster.ts';
import { nodeOf } from '../../phases/steps.ts';
import { Reconciliation, readReconcilers } from './reconcile.ts';

export const ACTIVATE_GITOPS = 'activate-gitops';
/** How often an edit is made again because another push came first. */
const PUSH_ATTEMPTS = 5;

/** The settings for one node. They are saved with the step, because the profile can change before a rollback. */
export const activationSchema = z.object({
  repository: gitRepositorySchema,
  reconciler: reconcilerSchema.nullable(),
  author: z.string(),
  /** With the placeholder for the node. */
  edit: editRuleSchema,
});
export type Activation = z.infer<typeof activationSchema>;

/** From the site file as it is now, so that a revert is not signed with a key that has been replaced. */
export async function readSigningKey(ctx: CallContext, tools: ReadTools): Promise<SigningKey | undefined> {
  const { signingKey, signingPassphrase } = tools.desired.cluster.onboarding?.gitops ?? {};
  if (signingKey === undefined) return undefined;
  const secrets = await tools.readSecrets(ctx);
  return {
    privateKey: insertSecrets(signingKey, secrets),
    passphrase: signingPassphrase && insertSecrets(signingPassphrase, secrets),
  };
}

interface Edit {
  readonly before: string;
  readonly after: string;
  readonly message: string;
}

/** The edit for one node in one run. Its progress is read from the branch, so a crash at any point loses nothing. */
export class NodeEdit {
  readonly activation: Activation;
  readonly rule: Activation['edit'];
  readonly #step: Step;
  readonly #owner: CommitOwner;
  readonly #tools: ReadTools;

  constructor(activation: Activation, step: Step, tools: ReadTools) {
    this.activation = activation;
    this.#step = step;
    this.#tools = tools;
    this.#owner = { runId: tools.runId, node: nodeOf(step).hostname };
    this.rule = ruleFor(activation.edit, this.#owner.node);
  }

  get where(): string {
    return branchName(this.activation.repository);
  }

  /** The cluster is read first, so that the branch has every commit that the cluster names. */
  async read(ctx: CallContext): Promise<{ branch: Branch; reconciliation: Reconciliation | null }> {
    const reconciliation = await this.#readReconciliation(ctx);
    return { reconciliation, branch: await this.#tools.git.readBranch(ctx, this.activation.repository) };
  }

  async #readReconciliation(ctx: CallContext): Promise<Reconciliation | null> {
    const { repository, reconciler: named } = this.activation;
    if (named === null) return null;
    const all = await readReconcilers(ctx, await connectApi(ctx, this.#tools));
    return new Reconciliation({ repository, file: this.rule.file, named }, all);
  }

  ownCommit({ history, tip }: Branch) {
    return latestCommitOf(history, tip, this.#owner);
  }

  isEnabledAt(branch: Branch, commitId: string): boolean {
    const text = branch.history.has(commitId) ? branch.readFile(commitId, this.rule.file) : null;
    return text !== null && isEnabled(text, this.rule);
  }

  /** Whether this run has a commit in this branch that was made with this rule. */
  async wasCommitted(ctx: CallContext): Promise<boolean> {
    const branch = await this.#tools.git.readBranch(ctx, this.activation.repository);
    const { id, parents: [parent = ''] = [] } = this.ownCommit(branch)?.commit ?? {};
    return id !== undefined && this.isEnabledAt(branch, id) !== this.isEnabledAt(branch, parent);
  }

  /** Null if the node is already enabled. */
  enabling(branch: Branch): Edit | null {
    const { file } = this.rule;
    const before = branch.readFile(branch.tip, file);
    if (before === null)
      throw gitError({
        message: `There is no file ${file} in ${this.where}.`,
        fix: 'Correct "onboarding.gitops.edit.file" in the site file.',
      });
    const after = enable(before, this.rule);
    const missing = addedPaths(file, before, after).find((path) => !branch.has(branch.tip, path));
    if (missing !== undefined)
      throw gitError({
        message: `The edit would make ${file} refer to ${missing}, which is not in ${this.where}.`,
        fix: `Commit the configuration of ${this.#owner.node} first.`,
      });
    const message = activationMessage(this.#owner, this.#tools.desired.cluster.name);
    return after === before ? null : { before, after, message };
  }

  /** Null if this run's edit is not in the branch: it was never pushed, or has been reverted. */
  reverting(branch: Branch, tipBefore: string): Edit | null {
    const own = this.ownCommit(branch);
    if (own?.action === 'revert') return null;
    if (!this.isEnabledAt(branch, branch.tip)) {
      this.#requireRemoved(branch);
      return null;
    }
    if (own === null && branch.history.has(tipBefore)) return null;
    const { file } = this.rule;
    const [current, after, before] = [branch.tip, own?.commit.id, own?.commit.parents[0]].map((id = '') =>
      branch.history.has(id) ? branch.readFile(id, file) : null,
    );
    if (own === null || current == null || after == null || before == null)
      throw gitError({
        message: `Cannot find the commit of this run in ${this.where}: the history was rewritten, or the commit is too old.`,
        fix: `Remove ${this.#owner.node} from ${file} in Git, and push.`,
      });
    const message = revertMessage(this.#owner, own.commit.id);
    return { before: current, after: revert(current, { before, after }, this.rule), message };
  }

  /** The rule also stops matching if the file is moved or the line is rewritten, although the node is still enabled. */
  #requireRemoved(branch: Branch): void {
    const own = this.ownCommit(branch);
    if (own === null) return;
    const [parent = ''] = own.commit.parents;
    const { file } = this.rule;
    const { node } = this.#owner;
    const current = branch.readFile(branch.tip, file);
    const before = branch.history.has(parent) ? branch.readFile(parent, file) : null;
    if (current !== null && countMentions(current, node) <= countMentions(before ?? '', node)) return;
    const reason = current === null ? 'moved or deleted the file' : `changed how it names ${node}`;
    const trailers = trailersOf(this.#owner, 'revert').replace(/(.+)\n/g, ' --trailer "$1"');
    throw gitError({
      message: `Cannot revert the edit of ${file}: a later commit ${reason}.`,
      fix: `Disable ${node} in Git by hand, commit with \`git commit -a --allow-empty${trailers}\`, and push.`,
    });
  }

  /** Commits and pushes until the branch, read back from the repository, needs no edit. Then asks for a reconciliation. */
  async push(ctx: CallContext, tools: WriteTools, editOf: (branch: Branch) => Edit | null): Promise<void> {
    const { repository, author } = this.activation;
    const { file: path } = this.rule;
    const at = { phaseId: ACTIVATE_GITOPS, stepId: this.#step.id };
    let pushed: string | null = null;
    for (let attempt = 0; ; attempt += 1) {
      const branch = await tools.git.readBranch(ctx, repository);
      if (pushed !== null && !contains(branch.history, branch.tip, pushed))
        throw gitError({
          message: `The Git server accepted commit ${shortId(pushed)}, but ${this.where} does not have it.`,
          fix: 'Check the hooks of the repository, and whether it is a mirror.',
        });
      const edit: Edit | null = pushed === null ? editOf(branch) : null;
      if (edit === null) break;
      if (attempt === PUSH_ATTEMPTS)
        throw gitError({
          message: `Cannot push to ${this.where}: the branch changed during each of ${PUSH_ATTEMPTS} attempts.`,
          fix: 'Wait until the other pushes have finished.',
        });
      ctx.log.info(`Committing to ${this.where}:\n${diffOf(path, edit.before, edit.after)}`);
      const request = { parent: branch.tip, path, content: edit.after, message: edit.message, author };
      const signingKey = await readSigningKey(ctx, tools);
      const commit = await tools.git.commit(ctx, repository, { ...request, signingKey });
      tools.crash('committed', at);
      if ((await commit.push(ctx)) === 'outdated') continue;
      pushed = commit.id;
      tools.crash('pushed', at);
    }
    await (await this.#readReconciliation(ctx))?.request(ctx, await connectApi(ctx, tools));
  }
}
