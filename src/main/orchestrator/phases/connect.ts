import { MusterError } from '../../../shared/model/error.ts';
import type { HostFacts } from '../../../shared/model/facts.ts';
import { factsScopeOf } from '../../../shared/rules/cluster/host-needs.ts';
import { phaseText } from '../../../shared/words/phases.ts';
import type { ReadOnlyPhase } from '../engine/phase.ts';
import { playbookFinished } from '../waits/playbook-finished.ts';
import { inOneBatch, nodeOf, targetOf } from './steps.ts';

/** How long to retry an unreachable host: long enough to plug a cable back in, but not for a reboot. */
const RETRY_FOR_MS = 5000;

/** Also waits for playbooks that are still running on the hosts. The connections stay open for later phases. */
export const connect: ReadOnlyPhase = {
  kind: 'observe',
  ...phaseText.connect,
  id: 'connect',
  // This leaves time for the user to compare host keys. An unreachable host fails sooner.
  timeout: { seconds: 120, secondsPerStep: 60 },
  plan: (desired) => inOneBatch('connect', desired.nodes, (node) => `Log in to ${node.hostname}`),
  verify: async (ctx, step, tools) => {
    const target = targetOf(tools.desired, nodeOf(step));
    try {
      const result = await playbookFinished(ctx, await tools.hosts.reader(ctx, target));
      if (result.state !== 'met') return result;
    } catch (error) {
      if (!(error instanceof MusterError && error.retryable)) throw error;
      const tried = ctx.clock.now() - Date.parse(tools.startedAt);
      if (tried > RETRY_FOR_MS) return { state: 'failed', error };
      return { state: 'pending', waitingFor: `${target.name} to respond`, reason: error.message };
    }
    return {
      state: 'met',
      evidence: `logged in as ${target.credential.user} at ${target.address}:${target.port}`,
    };
  },
};

/** Saves the facts in the database for later phases. */
export const gatherFacts: ReadOnlyPhase = {
  kind: 'observe',
  ...phaseText.gatherFacts,
  id: 'gather-facts',
  timeout: { seconds: 60, secondsPerStep: 2 },
  plan: (desired) =>
    inOneBatch('gather-facts', desired.nodes, (node) => `Gather facts from ${node.hostname}`),
  verify: async (ctx, step, tools) => {
    const node = nodeOf(step);
    try {
      const target = targetOf(tools.desired, node);
      const { actual, cluster } = tools.desired;
      const host = actual?.nodes.get(node.id)?.host;
      const facts =
        host?.status === 'read'
          ? host.facts
          : await tools.hosts.facts(ctx, target, factsScopeOf(cluster, node));
      tools.saveFacts(node.id, facts);
      return { state: 'met', evidence: summary(facts) };
    } catch (error) {
      ctx.signal.throwIfAborted();
      // `connect` has already retried, so a host that is unreachable now fails immediately.
      if (error instanceof MusterError) return { state: 'failed', error };
      throw error;
    }
  },
};

function summary({ os, architecture, cpus, memoryBytes }: HostFacts): string {
  return `${os.name}, ${architecture}, ${cpus} CPU, ${(memoryBytes / 2 ** 30).toFixed(1)} GiB`;
}
