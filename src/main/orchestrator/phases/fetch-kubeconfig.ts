import { MusterError } from '../../../shared/model/error.ts';
import type { Node } from '../../../shared/model/node.ts';
import { phaseText } from '../../../shared/words/phases.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import type { ChangingPhase, CheckResult, ReadTools, Step, WriteTools } from '../engine/phase.ts';
import { allApplied, clusterStep, initialServerOf, targetOf } from './steps.ts';

/** The kubeconfig is read over SSH into memory, gets the cluster's name and address, and is saved encrypted. */
export const fetchKubeconfig: ChangingPhase = {
  kind: 'change',
  changes: 'laptop',
  ...phaseText.fetchKubeconfig,
  id: 'fetch-kubeconfig',
  timeout: { seconds: 120 },
  plan: () => clusterStep('fetch-kubeconfig', 'Fetch and save the kubeconfig'),
  verify: kubeconfigIsSaved,
  run: async (ctx, batch, tools) => {
    const id = tools.desired.cluster.id;
    tools.vault.seal({ kind: 'cluster-kubeconfig', id }, await readPortableKubeconfig(ctx, tools));
    return allApplied(batch);
  },
  before: async (_ctx, _step, tools) => ({
    sealed: tools.vault.has({ kind: 'cluster-kubeconfig', id: tools.desired.cluster.id }),
  }),
  rollback: {
    // An older kubeconfig would be no use: the server has replaced its credentials.
    planUndo: ({ sealed }) =>
      sealed === false
        ? { action: 'restore' }
        : { action: 'keep', description: 'A kubeconfig existed before this run.' },
    isUndone: async (_ctx, _step, tools) =>
      tools.vault.has({ kind: 'cluster-kubeconfig', id: tools.desired.cluster.id })
        ? { state: 'pending', waitingFor: 'the kubeconfig to be deleted', reason: 'it is still saved' }
        : { state: 'met', evidence: 'no kubeconfig is saved' },
    undo: async (_ctx, batch, tools) => {
      tools.vault.forget({ kind: 'cluster-kubeconfig', id: tools.desired.cluster.id });
      return allApplied(batch);
    },
  },
};

const REFRESH_MS = 30_000;

/** After a rollback, the saved kubeconfig may name a server that has left. If it cannot be replaced now, the next run does it. */
export async function refreshKubeconfig(ctx: CallContext, tools: WriteTools): Promise<void> {
  const name = { kind: 'cluster-kubeconfig', id: tools.desired.cluster.id } as const;
  if (!tools.vault.has(name)) return;
  try {
    const limit = { ms: REFRESH_MS, what: 'Fetching the kubeconfig' };
    tools.vault.seal(
      name,
      await withDeadline(ctx, limit, (limited) => readPortableKubeconfig(limited, tools)),
    );
  } catch (error) {
    if (!(error instanceof MusterError)) throw error;
    ctx.log.warn(`The saved kubeconfig may name a removed server: ${error.message}`);
  }
}

type KubeconfigTools = Pick<ReadTools, 'desired' | 'vault' | 'clusterAccess' | 'portableKubeconfig'>;

async function readPortableKubeconfig(ctx: CallContext, tools: ReadTools): Promise<string> {
  const live = await tools.liveCluster(ctx);
  return readKubeconfig(ctx, live.isReachable ? live.via : initialServerOf(tools.desired), tools);
}

async function readKubeconfig(ctx: CallContext, server: Node, tools: KubeconfigTools): Promise<string> {
  const { desired } = tools;
  const text = await tools.clusterAccess.adminKubeconfig(ctx, targetOf(desired, server), desired.cluster);
  return tools.portableKubeconfig(text, desired.cluster, desired.cluster.apiAddress ?? server.internalIp);
}

/** The certificate authority in a portable kubeconfig, which identifies its cluster. */
export function authorityIn(kubeconfig: string): string | undefined {
  return /certificate-authority-data: *"?([\w+/=]+)/.exec(kubeconfig)?.[1];
}

/** Whether a server has another certificate authority than the saved kubeconfig. False if none is saved, or the vault is locked. */
export async function hasOtherAuthority(
  ctx: CallContext,
  server: Node,
  tools: KubeconfigTools,
): Promise<boolean> {
  try {
    const saved = tools.vault.open({ kind: 'cluster-kubeconfig', id: tools.desired.cluster.id });
    return saved !== null && authorityIn(saved) !== authorityIn(await readKubeconfig(ctx, server, tools));
  } catch (error) {
    if (error instanceof MusterError && error.code === 'secret-sealed') return false;
    throw error;
  }
}

async function kubeconfigIsSaved(ctx: CallContext, _step: Step, tools: ReadTools): Promise<CheckResult> {
  const sealed = tools.vault.open({ kind: 'cluster-kubeconfig', id: tools.desired.cluster.id });
  const waitingFor = 'the kubeconfig to be saved';
  if (sealed === null) return { state: 'pending', waitingFor, reason: 'not fetched yet' };
  if (sealed !== (await readPortableKubeconfig(ctx, tools))) {
    return { state: 'pending', waitingFor, reason: 'the kubeconfig on the server has changed' };
  }
  return { state: 'met', evidence: "saved, and matches the server's" };
}
