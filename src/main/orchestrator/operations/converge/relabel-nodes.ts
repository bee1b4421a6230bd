import { z } from 'zod';
import { type LabelPatch, labelPatchSchema } from '../../../../shared/model/change.ts';
import { MusterError } from '../../../../shared/model/error.ts';
import { traitsOf } from '../../../../shared/rules/cluster/distributions.ts';
import {
  describePatch,
  inversePatch,
  type Labelled,
  parseTaint,
  patchedTaints,
  remainingPatch,
  taintText,
} from '../../../../shared/rules/cluster/labels.ts';
import { hasLabelsOf, type Stage } from '../../../../shared/rules/converge/plan-changes.ts';
import { phaseText } from '../../../../shared/words/phases.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import type { ClusterNode } from '../../../ports/cluster-api.ts';
import { catCommand } from '../../../ports/commands.ts';
import { waitUntilMet } from '../../engine/checks.ts';
import type {
  ChangingPhase,
  CheckResult,
  ReadTools,
  Step,
  UndoStep,
  WriteTools,
} from '../../engine/phase.ts';
import { readService } from '../../phases/actual-state.ts';
import { connectApi, readNode } from '../../phases/leave-cluster.ts';
import {
  applyEach,
  changedNodes,
  changeOf,
  inOneBatch,
  nodeOf,
  previewChanges,
  targetOf,
} from '../../phases/steps.ts';
import { isCordonedByMuster } from '../../waits/node-conditions.ts';
import { uncordon } from './drain.ts';

const PARALLEL_NODES = 10;
const RETRY_MS = 250;

/** A patch for the Node object, and what the configuration file should list. */
interface Labelling {
  readonly patch: LabelPatch;
  readonly file: Labelled;
}

const beforeSchema = z.object({
  patch: labelPatchSchema,
  labels: z.record(z.string(), z.string()),
  taints: z.array(z.string()),
});

function desiredLabelling(step: Step, { desired }: ReadTools): Labelling {
  return {
    patch: changeOf(desired, step, 'relabel').patch ?? { labels: {}, taints: {} },
    file: nodeOf(step),
  };
}

function previousLabelling({ before }: UndoStep): Labelling {
  const { patch, labels, taints } = beforeSchema.parse(before);
  return { patch, file: { labels, taints: taints.map(parseTaint) } };
}

function relabelPhase(id: string, stage: Stage, text: typeof phaseText.relabelNodes): ChangingPhase {
  return {
    ...text,
    kind: 'change',
    changes: 'hosts',
    id,
    timeout: { seconds: 120, secondsPerStep: 2 },
    plan: (desired) => inOneBatch(id, changedNodes(desired, stage), (node) => `Label ${node.hostname}`),
    verify: (ctx, step, tools) => isLabelled(ctx, step, desiredLabelling(step, tools), tools),
    preview: async (_ctx, batch, { desired }) => previewChanges(desired, batch, 'relabel'),
    before: async (ctx, step, tools) => {
      const { managed } = await readService(ctx, nodeOf(step), tools);
      const patch = inversePatch(desiredLabelling(step, tools).patch, await requireNode(ctx, step, tools));
      return { patch, labels: { ...managed.labels }, taints: managed.taints.map(taintText) };
    },
    run: (ctx, batch, tools) =>
      applyEach(batch, PARALLEL_NODES, (step) => label(ctx, step, desiredLabelling(step, tools), tools)),
    rollback: {
      isUndone: (ctx, step, tools) => isLabelled(ctx, step, previousLabelling(step), tools),
      undo: (ctx, batch, tools) =>
        applyEach(batch, PARALLEL_NODES, (step) => label(ctx, step, previousLabelling(step), tools)),
    },
  };
}

export const relabelNodes = relabelPhase('label-nodes', 'relabel', phaseText.relabelNodes);
export const relabelFormerServers = relabelPhase(
  'label-former-servers',
  'relabel-former-servers',
  phaseText.relabelFormerServers,
);

async function requireNode(ctx: CallContext, step: Step, tools: ReadTools): Promise<ClusterNode> {
  const found = await readNode(ctx, nodeOf(step), tools);
  if (found !== undefined) return found;
  throw new MusterError('node-failed', `${nodeOf(step).hostname} is no longer in the cluster.`, {
    fix: 'Start a new run to join it again.',
  });
}

async function isLabelled(
  ctx: CallContext,
  step: Step,
  { patch, file }: Labelling,
  tools: ReadTools,
): Promise<CheckResult> {
  const node = nodeOf(step);
  const live = await requireNode(ctx, step, tools);
  const { managed } = await readService(ctx, node, tools);
  const [reason] = [
    ...describePatch(remainingPatch(patch, live)).map((change) => `still to do: ${change}`),
    ...(hasLabelsOf(file, managed) ? [] : ['its configuration file has different labels or taints']),
    ...(isCordonedByMuster(live) ? ['it is still cordoned'] : []),
  ];
  if (reason === undefined) return { state: 'met', evidence: 'labels and taints are set' };
  return { state: 'pending', waitingFor: `the labels and taints of ${node.hostname}`, reason };
}

/** The file is written too, because the service sets the labels in it again at each start. */
async function label(
  ctx: CallContext,
  step: Step,
  { patch, file }: Labelling,
  tools: WriteTools,
): Promise<void> {
  const node = nodeOf(step);
  await applyPatch(ctx, step, patch, tools);
  await uncordon(ctx, node, tools);
  const { configFile } = traitsOf(tools.desired.cluster.distribution);
  const writer = await tools.hosts.writer(ctx, targetOf(tools.desired, node));
  const content = tools.installedSettings.relabel(
    (await writer.read(ctx, catCommand(configFile))).stdout,
    file,
  );
  await writer.write(ctx, { remotePath: `${configFile}.new`, content, mode: 0o600 });
  // The file keeps its time. Otherwise it would look like a change that needs a restart.
  const script = 'touch -r "$1" "$1.new" && mv -- "$1.new" "$1"';
  await writer.exec(ctx, { argv: ['sh', '-c', script, 'sh', configFile], sudo: true });
}

/** Taints can only be replaced as a whole, so the request is repeated if the Node has changed since it was read. */
export async function applyPatch(
  ctx: CallContext,
  step: Step,
  patch: LabelPatch,
  tools: WriteTools,
): Promise<void> {
  const check = async (): Promise<CheckResult> => {
    const { name, taints, resourceVersion } = await requireNode(ctx, step, tools);
    const changes = { labels: patch.labels, taints: patchedTaints(taints, patch), resourceVersion };
    await (await connectApi(ctx, tools)).patchNode(ctx, name, changes);
    return { state: 'met', evidence: 'patched' };
  };
  await waitUntilMet(ctx, {
    check,
    pollMs: RETRY_MS,
    isCancellable: true,
    onWait: (wait) => tools.reportWait(step.id, wait),
  });
}
