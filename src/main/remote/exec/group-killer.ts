import type { CallContext } from '../../platform/call-context.ts';
import type { SshConnection } from '../ssh/connection.ts';

/** Sends SIGTERM to the process groups in its arguments, waits up to 1 s, then sends SIGKILL. */
const KILL_SCRIPT = `
for group; do kill -s TERM -- "-$group" 2>/dev/null; done
tries=0
while [ "$tries" -lt 10 ]; do
  left=
  for group; do kill -s 0 -- "-$group" 2>/dev/null && left=yes; done
  [ -n "$left" ] || exit 0
  sleep 0.1
  tries=$((tries + 1))
done
for group; do kill -s KILL -- "-$group" 2>/dev/null; done
exit 0
`;

const KILL_LIMIT_MS = 10_000;

export interface KillRequest {
  /** The process group on the host, as printed by the wrapper. */
  readonly group: string;
  readonly name: string;
  /** Whether killing it needs root. */
  readonly root: boolean;
  /** Runs the kill command. It must settle soon after its context is aborted, and must not wait for another kill. */
  readonly run: (ctx: CallContext, argv: readonly string[]) => Promise<unknown>;
}

/** Process groups that one command kills. That command waits for the previous batch. */
interface Batch {
  readonly groups: string[];
  readonly sent: Promise<unknown>;
}

/** Returns the one killer of a connection, shared by everything that runs commands over it. */
export type Killers = (connection: SshConnection) => GroupKiller;

/** @param limitMs the time limit for a kill command. It needs its own, because the stopped command's context is already aborted. */
export function createKillers(limitMs = KILL_LIMIT_MS): Killers {
  const killers = new WeakMap<SshConnection, GroupKiller>();
  return (connection) => {
    const killer = killers.get(connection) ?? new GroupKiller(limitMs);
    killers.set(connection, killer);
    return killer;
  };
}

/**
 * Kills commands and their children over one connection. Requests that arrive during a kill are batched into the next one, so that
 * many simultaneous cancellations do not time out in a queue.
 */
export class GroupKiller {
  readonly #limitMs: number;
  readonly #pending = new Map<boolean, Batch>();
  readonly #last = new Map<boolean, Promise<unknown>>();

  constructor(limitMs = KILL_LIMIT_MS) {
    this.#limitMs = limitMs;
  }

  /** Failures are only logged, because the command has already been abandoned. */
  async kill(ctx: CallContext, request: KillRequest): Promise<void> {
    // A group of 1 or less would kill every process.
    if (!/^[1-9][0-9]*$/.test(request.group) || request.group === '1') {
      ctx.log.warn(
        `Cancelled ${request.name}, but it may still be running on the host: its process group is unknown.`,
      );
      return;
    }
    const batch = this.#pending.get(request.root) ?? this.#startBatch(ctx, request);
    batch.groups.push(request.group);
    try {
      await batch.sent;
    } catch (error) {
      const why = error instanceof Error ? error.message : String(error);
      ctx.log.warn(`Cancelled ${request.name}, but it may still be running on the host: ${why}`);
    }
  }

  #startBatch(ctx: CallContext, { root, run }: KillRequest): Batch {
    const groups: string[] = [];
    const before = this.#last.get(root) ?? Promise.resolve();
    const send = () => {
      this.#pending.delete(root);
      const limited: CallContext = { ...ctx, signal: AbortSignal.timeout(this.#limitMs) };
      return run(limited, ['sh', '-c', KILL_SCRIPT, 'sh', ...groups]);
    };
    const batch = { groups, sent: before.then(send, send) };
    this.#pending.set(root, batch);
    this.#last.set(root, batch.sent);
    return batch;
  }
}
