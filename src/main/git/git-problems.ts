import type { GitRepository, Problem } from '../../shared/model/gitops.ts';
import { branchName, repositoryName } from '../../shared/words/gitops.ts';

export const gitProblems = {
  unreachable: (repository: GitRepository, reason: string) => ({
    message: `The Git server is unreachable: ${reason}`,
    fix: `Check that ${repository.host} is running and accepts SSH connections.`,
  }),
  unreadable: (repository: GitRepository, reason: string) => ({
    message: `Cannot read the Git repository ${repositoryName(repository)}: ${reason}.`,
    fix: `Check "onboarding.gitops.repository.path" in the site file. Git must be installed on ${repository.host}, and its login needs read access.`,
  }),
  unwritable: (repository: GitRepository, reason: string) => ({
    message: `Cannot push to the Git repository ${repositoryName(repository)}: ${reason}.`,
    fix: `Give the login of ${repository.host} write access to the repository.`,
  }),
  rejected: (repository: GitRepository, reason: string) => ({
    message: `The Git server rejected the push to ${branchName(repository)}: ${reason}.`,
    fix: `Allow the login of ${repository.host} to push to this branch, or make the change through a merge request. A rollback will not revert a merge request.`,
  }),
  noBranch: (repository: GitRepository) => ({
    message: `The Git repository ${repositoryName(repository)} has no branch ${repository.branch}.`,
    fix: 'Correct "onboarding.gitops.repository.branch" in the site file.',
  }),
  notText: (repository: GitRepository, path: string) => ({
    message: `${path} in ${repositoryName(repository)} is not a UTF-8 text file of at most 1 MiB.`,
    fix: 'Name a YAML file under "onboarding.gitops.edit.file" in the site file. Symbolic links are not followed.',
  }),
  unsupported: (repository: GitRepository) => ({
    message: `The Git repository ${repositoryName(repository)} uses an extension that Muster does not support, such as SHA-256, reftable or alternates.`,
    fix: "Use a repository in Git's classic format.",
  }),
  tooLarge: (repository: GitRepository, limitMib: number) => ({
    message: `The Git repository ${repositoryName(repository)} is too large: it needs more than ${limitMib} MiB of memory.`,
    fix: 'Make the change in Git by hand, and skip this phase.',
  }),
  damaged: (repository: GitRepository, reason: string) => ({
    message: `The Git repository ${repositoryName(repository)} has invalid data: ${reason}.`,
    fix: 'Run `git fsck` in the repository.',
  }),
  unusableKey: () => ({
    message: "The signing key is not a private Ed25519, ECDSA or RSA key in OpenSSH's format.",
    fix: 'Check the secret that "onboarding.gitops.signingKey" refers to. `ssh-keygen -t ed25519` creates a key.',
  }),
  encryptedKey: () => ({
    message: 'The passphrase of the signing key is missing or wrong.',
    fix: 'Refer to it under "onboarding.gitops.signingPassphrase" in the site file.',
  }),
  notBare: ({ path }: GitRepository) => ({
    message: `There is no bare Git repository at ${path} on this laptop.`,
    fix: 'Connect the drive, or correct "onboarding.gitops.repository.path" in the site file. `git clone --bare` creates a bare repository.',
  }),
  link: ({ path }: GitRepository, file: string) => ({
    message: `${file} in the Git repository ${path} is a symbolic link or is inside a linked directory.`,
    fix: 'Make a plain copy with `git clone --bare --no-local`.',
  }),
  locked: (repository: GitRepository, lock: string) => ({
    message: `Another program has locked ${branchName(repository)}.`,
    fix: `If no Git command is running, delete ${lock}.`,
  }),
  unreadableDirectory: ({ path }: GitRepository, reason: string) => ({
    message: `Cannot read the Git repository ${path}: ${reason}.`,
    fix: 'Check that the drive is connected, and that you may read it.',
  }),
  unwritableDirectory: ({ path }: GitRepository, reason: string) => ({
    message: `Cannot write to the Git repository ${path}: ${reason}.`,
    fix: 'Check that the drive is connected, writable and not full.',
  }),
} satisfies Record<string, (...args: never[]) => Problem>;
