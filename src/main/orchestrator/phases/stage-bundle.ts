import type { BundleFile } from '../../../shared/model/bundle.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { phaseText } from '../../../shared/words/phases.ts';
import { mebibytes } from '../../../shared/words/units.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { mapLimited } from '../../platform/concurrency.ts';
import type { StagingGap } from '../../ports/bundles.ts';
import { existsCommand } from '../../ports/commands.ts';
import type { ChangingPhase, Preview, ReadTools, Step, WriteTools } from '../engine/phase.ts';
import { nodeJoined } from './distribution-node.ts';
import { applyEach, bundleOf, changedNodes, inOneBatch, nodeOf, targetOf } from './steps.ts';

/** The bottleneck is the laptop's network link, not the hosts. */
const PARALLEL_UPLOADS = 4;
const PARALLEL_CHECKS = 10;

function filesOf(step: Step, tools: ReadTools): readonly BundleFile[] {
  const { cluster } = tools.desired;
  const node = tools.nodeById(nodeOf(step).id);
  return tools.bundles.filesFor(bundleOf(tools.desired), cluster, node.facts?.architecture ?? 'unknown');
}

function previewUpload(
  gaps: readonly StagingGap[],
  files: readonly BundleFile[],
  directory: string,
): Omit<Preview, 'nodeId'> {
  if (gaps.length === 0) return { would: 'nothing', text: 'the bundle is already on the host', diff: null };
  const bytes = gaps.reduce((sum, { file }) => sum + file.sizeBytes, 0);
  const lines = gaps.map(({ file, reason }) => {
    const path = `${directory}/${file.name}`;
    return `${reason === 'checksum' ? `-${path} (wrong checksum)\n` : ''}+${path} (${mebibytes(file.sizeBytes)})\n`;
  });
  return {
    would: 'change',
    text: `Upload ${gaps.length} of ${files.length} bundle files, ${mebibytes(bytes)}`,
    diff: `# Upload bundle\n${lines.join('')}`,
  };
}

/** Uploads the files that the host does not have yet. */
export async function uploadBundle(ctx: CallContext, step: Step, tools: WriteTools): Promise<void> {
  const writer = await tools.hosts.writer(ctx, targetOf(tools.desired, nodeOf(step)));
  const gaps = await tools.bundles.findGaps(ctx, writer, filesOf(step, tools));
  await tools.bundles.stage(ctx, writer, { bundle: bundleOf(tools.desired), gaps });
}

/**
 * Uploads only missing files. Installed nodes are not checked: hashing gigabytes would be the slowest part of a run that changes
 * nothing.
 */
export const stageBundle: ChangingPhase = {
  kind: 'change',
  changes: 'hosts',
  ...phaseText.stageBundle,
  id: 'stage-bundle',
  timeout: { seconds: 600, secondsPerStep: 300 },
  plan: (desired) =>
    inOneBatch(
      'stage-bundle',
      desired.changes === undefined ? desired.nodes : changedNodes(desired, 'join-servers', 'join-agents'),
      (node) => `Upload bundle to ${node.hostname}`,
    ),
  verify: async (ctx, step, tools) => {
    if (step.appliedAt === null) {
      const result = await nodeJoined(ctx, step, tools);
      if (result.state === 'met')
        return { state: 'met', evidence: `not needed, the node has already joined: ${result.evidence}` };
    }
    const files = filesOf(step, tools);
    const node = nodeOf(step);
    const reader = await tools.hosts.reader(ctx, targetOf(tools.desired, node));
    const gaps = await tools.bundles.findGaps(ctx, reader, files);
    const [gap] = gaps;
    if (gap === undefined)
      return { state: 'met', evidence: `${files.length} bundle files present, checksums match` };
    const reason = `${gap.file.name}: ${gap.reason}${gaps.length > 1 ? ` (and ${gaps.length - 1} more)` : ''}`;
    if (step.appliedAt === null)
      return { state: 'pending', waitingFor: `the bundle on ${node.hostname}`, reason };
    const error = new MusterError(
      'bundle-checksum',
      `The bundle on ${node.hostname} is incomplete after the upload: ${reason}.`,
      {
        fix: "Check the host's disk, then try again. Only missing files are uploaded.",
      },
    );
    return { state: 'failed', error };
  },
  preview: (ctx, batch, tools) =>
    mapLimited(batch, PARALLEL_CHECKS, async (step) => {
      const files = filesOf(step, tools);
      const reader = await tools.hosts.reader(ctx, targetOf(tools.desired, nodeOf(step)));
      const gaps = await tools.bundles.findGaps(ctx, reader, files);
      return { nodeId: step.nodeId, ...previewUpload(gaps, files, tools.bundles.stagingDirectory) };
    }),
  run: (ctx, batch, tools) => applyEach(batch, PARALLEL_UPLOADS, (step) => uploadBundle(ctx, step, tools)),
  before: async (ctx, step, tools) => {
    const reader = await tools.hosts.reader(ctx, targetOf(tools.desired, nodeOf(step)));
    return { staged: (await reader.read(ctx, existsCommand(tools.bundles.stagingDirectory))).exitCode === 0 };
  },
  rollback: {
    planUndo: ({ staged }) =>
      staged === false
        ? { action: 'restore' }
        : { action: 'keep', description: 'The bundle was on the host before this run.' },
    isUndone: async (ctx, step, tools) => {
      const { stagingDirectory } = tools.bundles;
      const { hostname } = nodeOf(step);
      const reader = await tools.hosts.reader(ctx, targetOf(tools.desired, nodeOf(step)));
      const { exitCode } = await reader.read(ctx, existsCommand(stagingDirectory));
      if (exitCode !== 0) return { state: 'met', evidence: 'no bundle on the host' };
      const waitingFor = `the bundle to be removed from ${hostname}`;
      return { state: 'pending', waitingFor, reason: `${stagingDirectory} still exists` };
    },
    undo: (ctx, batch, tools) =>
      applyEach(batch, PARALLEL_UPLOADS, async (step) => {
        await tools.bundles.unstage(
          ctx,
          await tools.hosts.writer(ctx, targetOf(tools.desired, nodeOf(step))),
        );
      }),
  },
};
