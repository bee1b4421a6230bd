import { type GitRepository, gitError, type Reconciler } from '../../../../shared/model/gitops.ts';
import { ARGOCD_API, applicationSchema, argoCdState } from '../../../../shared/rules/gitops/argocd.ts';
import {
  fluxSourceSchema,
  fluxState,
  KUSTOMIZE_API,
  kustomizationSchema,
  SOURCE_API,
} from '../../../../shared/rules/gitops/flux.ts';
import { isShallow, shortId } from '../../../../shared/rules/gitops/history.ts';
import {
  closestTo,
  findObstacle,
  learnGitOps,
  type ReconcilerState,
  reconcilerName,
  responsibleFor,
} from '../../../../shared/rules/gitops/reconcilers.ts';
import { maskLogLine } from '../../../../shared/rules/text/mask-log.ts';
import { oneLine } from '../../../../shared/rules/text/plain-text.ts';
import { branchName } from '../../../../shared/words/gitops.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import { isoNow } from '../../../platform/clock.ts';
import type { ObjectApi } from '../../../ports/cluster-api.ts';
import type { Branch } from '../../../ports/git.ts';
import type { CheckResult } from '../../engine/phase.ts';
import type { Learner } from './profile.ts';

const MAX_STATUS_LENGTH = 400;

/** The objects of Flux and Argo CD. There are none if neither is installed. */
export async function readReconcilers(ctx: CallContext, api: ObjectApi): Promise<readonly ReconcilerState[]> {
  const [kustomizations, sources, applications] = await Promise.all([
    api.list(ctx, `${KUSTOMIZE_API}/kustomizations`, kustomizationSchema),
    api.list(ctx, `${SOURCE_API}/gitrepositories`, fluxSourceSchema),
    api.list(ctx, `${ARGOCD_API}/applications`, applicationSchema),
  ]);
  return [
    ...(kustomizations ?? []).map((each) => fluxState(each, sources ?? [])),
    ...(applications ?? []).map(argoCdState),
  ];
}

export const learnGitOpsProfile: Learner<'gitops'> = async (ctx, api, { siteHosts }) => {
  const learned = learnGitOps(await readReconcilers(ctx, api), siteHosts());
  return learned === null ? undefined : { required: true, ...learned };
};

/** The objects that must apply an edit of one file, as they are now. */
export class Reconciliation {
  readonly #repository: GitRepository;
  readonly #file: string;
  readonly #all: readonly ReconcilerState[];
  readonly #states: readonly ReconcilerState[];

  /** @throws MusterError `git` if the named object does not exist. */
  constructor(
    { repository, file, named }: { repository: GitRepository; file: string; named: Reconciler },
    all: readonly ReconcilerState[],
  ) {
    this.#repository = repository;
    this.#file = file;
    this.#all = all.filter(({ tool }) => tool === named.tool);
    this.#states = responsibleFor(file, named, this.#all);
    if (this.#states.length === 0)
      throw gitError({
        message: `${reconcilerName(named)} does not exist.`,
        fix: 'Under "onboarding.gitops" in the site file, correct "reconciler", or set "reconcile" to false.',
      });
  }

  get prunes(): boolean {
    return this.#states.at(-1)?.prunes === true;
  }

  /** @throws MusterError `git` if the paths do not show which object applies the file. */
  requireOwner(): void {
    if (this.#states.some((state) => closestTo(this.#file, state, this.#all).length > 0)) return;
    throw gitError({
      message: `No Flux Kustomization or Argo CD Application has a path that contains ${this.#file}.`,
      fix: 'Name the one that applies this file under "onboarding.gitops.reconciler" in the site file.',
    });
  }

  /** @throws MusterError `git` if a new commit on the branch would not be applied. */
  requireWorking(branch: Branch): void {
    const older = isShallow(branch.history) ? ', or is older than the fetched history' : '';
    for (const state of this.#states) {
      const obstacle = findObstacle(state, this.#repository.branch, this.#all);
      if (obstacle !== null) throw gitError(obstacle);
      const [applied] = state.applied;
      if (applied !== undefined && !state.applied.some((id) => branch.history.has(id)))
        throw gitError({
          message: `${reconcilerName(state)} has applied commit ${shortId(applied)}, which is not in ${branchName(this.#repository)}${older}.`,
          fix: 'If this repository is a copy, update it. Otherwise correct the repository or the reconciler under "onboarding.gitops" in the site file.',
        });
    }
  }

  /** Asks them to look for new commits now, instead of at their next interval. */
  async request(ctx: CallContext, api: ObjectApi): Promise<void> {
    for (const { tool, triggers } of this.#states) {
      const annotations = {
        flux: { 'reconcile.fluxcd.io/requestedAt': isoNow(ctx.clock) },
        argocd: { 'argocd.argoproj.io/refresh': 'normal' },
      }[tool];
      for (const path of triggers) await api.send(ctx, 'PATCH', path, { metadata: { annotations } });
    }
  }

  /** Met when each has applied a revision that `hasChange` accepts. A Ready condition alone could be about an older one. */
  check({ tip }: Branch, commitId: string, hasChange: (revision: string) => boolean): CheckResult {
    const state = this.#states.find(({ applied }) => !applied.some(hasChange));
    if (state === undefined)
      return { state: 'met', evidence: `applied by ${this.#states.map(reconcilerName).join(' and ')}` };
    const obstacle = findObstacle(state, this.#repository.branch, this.#all);
    if (obstacle !== null) return { state: 'failed', error: gitError(obstacle) };
    const name = reconcilerName(state);
    const status = maskLogLine(oneLine(state.status)).slice(0, MAX_STATUS_LENGTH) || 'no status yet';
    // A failure at an older commit may have been corrected since.
    if (state.failed.includes(tip)) {
      const message = `${name} cannot apply commit ${shortId(commitId)}: ${status}`;
      return { state: 'failed', error: gitError({ message, fix: 'Correct the manifests in Git.' }) };
    }
    return {
      state: 'pending',
      waitingFor: `${name} to apply commit ${shortId(commitId)}`,
      reason: status,
      fix:
        this.#repository.host === undefined
          ? `Push ${branchName(this.#repository)} to the repository that the cluster reads.`
          : `Check the status of ${name}, and that it can read the repository.`,
    };
  }
}
