import { MusterError } from '../../../shared/model/error.ts';
import type { ReadOnlyPhase } from '../engine/phase.ts';
import { playbookFinished } from '../waits/playbook-finished.ts';
import { nodeOf, targetOf, together } from './steps.ts';

/** How long a host that does not answer is tried again, milliseconds: a pulled cable is put back, a booting host is not waited for. */
const PATIENCE_MS = 5000;

/** Logs in to every host and waits for playbooks that are still running there. The connections stay open for what follows. */
export const connect: ReadOnlyPhase = {
  kind: 'observe',
  id: 'connect',
  // The time is for a user who compares host keys. An unreachable host fails sooner.
  timeout: { seconds: 120, secondsPerStep: 60 },
  title: 'Connect',
  purpose: 'Reach every host over SSH, with its host key verified.',
  undo: 'Nothing was changed.',
  plan: (desired) => together('connect', desired.nodes, (node) => `Log in to ${node.hostname}`),
  verify: async (ctx, step, tools) => {
    const target = targetOf(tools.desired, nodeOf(step));
    try {
      const verdict = await playbookFinished(ctx, await tools.hosts.reader(ctx, target));
      if (verdict.state !== 'met') return verdict;
    } catch (error) {
      if (!(error instanceof MusterError && error.retryable)) throw error;
      const tried = ctx.clock.now() - Date.parse(tools.startedAt);
      if (tried > PATIENCE_MS) return { state: 'failed', error };
      return { state: 'pending', waitingFor: `${target.name} to answer`, reason: error.message };
    }
    return {
      state: 'met',
      evidence: `logged in as ${target.credential.user} at ${target.address}:${target.port}`,
    };
  },
};
