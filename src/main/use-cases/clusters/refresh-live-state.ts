import { usesPassword } from '../../../shared/model/credential.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { ClusterId, CredentialId, NodeId } from '../../../shared/model/ids.ts';
import type { LiveState } from '../../../shared/model/live-state.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { catCommand } from '../../ports/commands.ts';
import type { HostReader, ReadRunner } from '../../ports/hosts.ts';
import type { AppDeps } from '../deps.ts';
import { readLiveState } from './live-state.ts';

type Reader = HostReader['reader'];

/** For each login, the end of its queue of background attempts. All clusters and windows share it. */
export type LoginTurns = Map<CredentialId, Promise<unknown>>;

/** Longer than sshd and sudo take to reject a password. A host that is down delays the next one by this much. */
const REJECTION_MS = 6000;

/**
 * Reads a cluster for a window, without prompts. In the background, it contacts only servers and repeats no rejected login.
 * @throws the errors of {@link readLiveState}.
 */
export function refreshLiveState(
  ctx: CallContext,
  deps: AppDeps,
  turns: LoginTurns,
  { clusterId, isBackground }: { readonly clusterId: ClusterId; readonly isBackground: boolean },
): Promise<LiveState> {
  const logIn: Reader = (limited, target) =>
    deps.hosts.reader(limited, target).catch((error: unknown) => {
      if (!(error instanceof MusterError) || error.code !== 'host-key-changed') throw error;
      // The original message has the new fingerprint, which the user must read at the host.
      const message = `The host key of ${error.host ?? target.name} has changed, so Muster did not log in.`;
      throw new MusterError(error.code, message);
    });
  const hosts = { ...deps.hosts, reader: sparingPasswords(logIn, turns) };
  return readLiveState({ ...ctx, isUnattended: true, isBackground }, { ...deps, hosts }, clusterId);
}

/**
 * Three parallel requests with a wrong password would lock the account before the first rejection is known. Therefore, sudo is tested
 * once per host, and in the background the hosts of a login take turns.
 */
function sparingPasswords(logIn: Reader, turns: LoginTurns): Reader {
  const runners = new Map<NodeId, Promise<ReadRunner>>();
  return (ctx, target) => {
    const { credential, nodeId } = target;
    if (!usesPassword(credential) && credential.sudoPassword === undefined) return logIn(ctx, target);
    const known = runners.get(nodeId);
    if (known !== undefined) return known;
    const turn = (ctx.isBackground === true ? turns.get(credential.id) : undefined) ?? Promise.resolve();
    const checked = turn.then(async () => {
      const runner = await logIn(ctx, target);
      await runner.read(ctx, catCommand('/dev/null'));
      return runner;
    });
    if (ctx.isBackground === true) {
      const ended = turn.then(() => Promise.race([checked, ctx.clock.sleep(REJECTION_MS, ctx.signal)]));
      turns.set(
        credential.id,
        ended.catch(() => undefined),
      );
    }
    runners.set(nodeId, checked);
    return checked;
  };
}
