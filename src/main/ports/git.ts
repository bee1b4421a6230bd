import type { GitRepository } from '../../shared/model/gitops.ts';
import type { History } from '../../shared/rules/gitops/history.ts';
import type { CallContext } from '../platform/call-context.ts';

/** A branch as its repository has it now, with its recent history. */
export interface Branch {
  readonly tip: string;
  readonly history: History;
  /**
   * Null if the commit has no such file.
   * @throws MusterError `git` for a directory, a symbolic link, or anything but UTF-8 text.
   */
  readFile(commitId: string, path: string): string | null;
  /** Whether the commit has a file or directory at this path. */
  has(commitId: string, path: string): boolean;
}

/** An SSH key. */
export interface SigningKey {
  readonly privateKey: string;
  readonly passphrase?: string | undefined;
}

/** Every method throws MusterError `git`, or an error about the host's key or login. */
export interface GitReader {
  /** Asks the repository every time. */
  readBranch(ctx: CallContext, repository: GitRepository): Promise<Branch>;
  /** Tests the permission to push, without pushing. A server's hooks can still refuse a commit. */
  checkWritable(ctx: CallContext, repository: GitRepository): Promise<void>;
  checkSigningKey(key: SigningKey): void;
}

/** New content for one existing file. */
export interface CommitRequest {
  readonly parent: string;
  readonly path: string;
  readonly content: string;
  readonly message: string;
  /** `Name <address>` */
  readonly author: string;
  readonly signingKey?: SigningKey | undefined;
}

/** Exists only in memory until it is pushed. */
export interface NewCommit {
  readonly id: string;
  /** Moves the branch only if it is still at the commit's parent, so a force push is impossible. Otherwise returns `outdated`. */
  push(ctx: CallContext): Promise<'pushed' | 'outdated'>;
}

export interface Git extends GitReader {
  commit(ctx: CallContext, repository: GitRepository, request: CommitRequest): Promise<NewCommit>;
}
