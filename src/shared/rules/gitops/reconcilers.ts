import type { GitRepository, Problem, Reconciler } from '../../model/gitops.ts';
import { repositoryAt, type SiteHost } from './repository-url.ts';

/** A Flux Kustomization or an Argo CD Application, in the terms that they share. */
export interface ReconcilerState extends Reconciler {
  /** Null if it does not read from a Git repository. `branch` is null for a fixed revision, and `HEAD` for the default branch. */
  readonly source: { readonly url: string; readonly branch: string | null; readonly path: string } | null;
  /** `namespace/name` of the objects that must work for this one to work: its parent, and its dependencies. */
  readonly needs: readonly string[];
  /** Why it does nothing, which also affects the objects that need it. */
  readonly suspension: Problem | null;
  /** Any other reason why it would not apply a new commit. */
  readonly obstacle: Problem | null;
  /** Commit ids. Several if it has several sources. */
  readonly applied: readonly string[];
  /** Commit ids that it has given up on. */
  readonly failed: readonly string[];
  /** Its last message. Untrusted. */
  readonly status: string;
  /** Whether it deletes objects that are no longer in Git. */
  readonly prunes: boolean;
  /** Paths in the API to annotate, in order, so that it looks for new commits now. */
  readonly triggers: readonly string[];
}

export function keyOf({ namespace, name }: Pick<Reconciler, 'namespace' | 'name'>): string {
  return `${namespace}/${name}`;
}

export function reconcilerName(reconciler: Reconciler): string {
  return `${reconciler.tool === 'flux' ? 'Flux Kustomization' : 'Argo CD Application'} ${keyOf(reconciler)}`;
}

/**
 * The objects that must apply a commit: the one that the profile names, and those whose path is closest to the edited file.
 * A root object reports a commit as applied before its children have seen it.
 * @returns none if the named object does not exist.
 */
export function responsibleFor(
  file: string,
  named: Reconciler,
  all: readonly ReconcilerState[],
): readonly ReconcilerState[] {
  const first = all.find((each) => keyOf(each) === keyOf(named));
  return first === undefined ? [] : [...new Set([first, ...closestTo(file, first, all)])];
}

/** Of the objects with the same source as `first`, those with the longest path that contains the file. None for a base of overlays. */
export function closestTo(
  file: string,
  first: ReconcilerState,
  all: readonly ReconcilerState[],
): readonly ReconcilerState[] {
  const depthOf = ({ source }: ReconcilerState) => {
    if (source === null || source.url !== first.source?.url || source.branch !== first.source.branch)
      return -1;
    const parts = source.path.split('/').filter((part) => part !== '' && part !== '.');
    return parts.every((part, index) => file.split('/')[index] === part) ? parts.length : -1;
  };
  const deepest = Math.max(0, ...all.map(depthOf));
  return all.filter((each) => depthOf(each) === deepest);
}

/** Why a commit on `branch` would never be applied; null if nothing is in the way. */
export function findObstacle(
  state: ReconcilerState,
  branch: string,
  all: readonly ReconcilerState[],
): Problem | null {
  const chain = new Set([state]);
  for (const { needs } of chain) for (const each of all) if (needs.includes(keyOf(each))) chain.add(each);
  const suspension = [...chain].find((each) => each.suspension !== null)?.suspension;
  const problem = suspension ?? state.obstacle;
  if (problem !== null) return problem;
  const followed = state.source?.branch;
  if (followed === branch || followed === 'HEAD') return null;
  return {
    message: `${reconcilerName(state)} does not follow branch ${branch}, so it would not apply the commit.`,
    fix: 'Correct the branch or the reconciler under "onboarding.gitops" in the site file.',
  };
}

/**
 * The GitOps part of a new profile: the root object, and its repository if that is on a host of the site.
 * The repository is only a suggestion for the site file. The edit rule cannot be learned.
 * Null if nothing in the cluster reads from Git.
 */
export function learnGitOps(
  all: readonly ReconcilerState[],
  hosts: readonly SiteHost[],
): { readonly repository?: GitRepository; readonly reconciler: Reconciler } | null {
  const rank = (state: ReconcilerState) => state.needs.filter((key) => key !== keyOf(state)).length;
  const [root] = all
    .filter(({ source }) => source !== null)
    .toSorted((one, other) => rank(one) - rank(other));
  if (root?.source == null) return null;
  const { tool, namespace, name, source } = root;
  const repository =
    source.branch === null || source.branch === 'HEAD'
      ? null
      : repositoryAt(source.url, source.branch, hosts);
  return { ...(repository && { repository }), reconciler: { tool, namespace, name } };
}
