import type { CallContext } from '../platform/call-context.ts';
import type { GitObject, Objects } from './objects.ts';

export interface Snapshot {
  readonly tip: string;
  readonly objects: Objects;
}

export interface Update {
  readonly from: string;
  readonly to: string;
  readonly objects: readonly GitObject[];
}

/** Access to one branch of one repository. */
export interface Transport {
  /** Returns `known` if the branch is still there, and null if the branch does not exist. */
  fetch(ctx: CallContext, known: Snapshot | undefined): Promise<Snapshot | null>;
  checkWritable(ctx: CallContext): Promise<void>;
  /** `outdated`: the branch is no longer at `from`. */
  push(ctx: CallContext, update: Update): Promise<'pushed' | 'outdated'>;
}
