import type { GitRepository } from '../model/gitops.ts';

/** `git-1:/srv/git/fleet.git`, or a path on the laptop. */
export function repositoryName({ host, path }: GitRepository): string {
  return host === undefined ? path : `${host}:${path}`;
}

export function branchName(repository: GitRepository): string {
  return `branch ${repository.branch} of ${repositoryName(repository)}`;
}

export const gitOpsPhaseText = {
  title: 'GitOps activation',
  purpose:
    "If the cluster uses GitOps, commit the edit that enables each node's configuration, and wait until Flux or Argo CD has applied it.",
  undo: 'The commit of this run is reverted with a new commit.',
  skipWarning: 'Nothing is committed, so the nodes join without their configuration from Git.',
} as const;
