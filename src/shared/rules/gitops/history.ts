export interface Commit {
  readonly id: string;
  readonly parents: readonly string[];
  readonly message: string;
  /** Whether it has a signature. The signature is not verified. */
  readonly isSigned?: boolean;
}

/** Commits by id. Parents that are older than the fetched history are missing. */
export type History = ReadonlyMap<string, Commit>;

/** Trailers identify a run's commits, so they are found after a crash, and after a rebase has changed their ids. */
export interface CommitOwner {
  readonly runId: string;
  readonly node: string;
}

export function activationMessage(owner: CommitOwner, cluster: string): string {
  const body = `Onboard ${owner.node} into cluster ${cluster}.`;
  return `Enable node ${owner.node}\n\n${body}\n\n${trailersOf(owner, 'enable')}`;
}

export function revertMessage(owner: CommitOwner, commitId: string): string {
  const body = `This reverts commit ${commitId}.\nThe onboarding of ${owner.node} was rolled back.`;
  return `Revert "Enable node ${owner.node}"\n\n${body}\n\n${trailersOf(owner, 'revert')}`;
}

/** The newest commit that a run made for a node; null if there is none. */
export function latestCommitOf(
  history: History,
  tip: string,
  owner: CommitOwner,
): { readonly commit: Commit; readonly action: 'enable' | 'revert' } | null {
  for (const commit of ancestorsOf(history, tip)) {
    const action = (['enable', 'revert'] as const).find((each) =>
      commit.message.includes(`\n${trailersOf(owner, each)}`),
    );
    if (action !== undefined) return { commit, action };
  }
  return null;
}

/** Whether `commitId` is `revision` or one of its ancestors. */
export function contains(history: History, revision: string, commitId: string): boolean {
  return ancestorsOf(history, revision).some(({ id }) => id === commitId);
}

/** Whether the branch has commits that were not fetched. */
export function isShallow(history: History): boolean {
  return [...history.values()].some(({ parents }) => parents.some((id) => !history.has(id)));
}

export function shortId(commitId: string): string {
  return commitId.slice(0, 8);
}

export function trailersOf({ runId, node }: CommitOwner, action: 'enable' | 'revert'): string {
  return `Muster-Run: ${runId}\nMuster-Action: ${action} ${node}\n`;
}

/** The commit itself, then its ancestors by distance. */
function ancestorsOf(history: History, id: string): readonly Commit[] {
  const ids = new Set([id]);
  for (const each of ids) for (const parent of history.get(each)?.parents ?? []) ids.add(parent);
  return [...ids].flatMap((each) => history.get(each) ?? []);
}
