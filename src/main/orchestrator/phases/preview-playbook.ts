import type { NodeId } from '../../../shared/model/ids.ts';
import type { CallContext } from '../../platform/call-context.ts';
import type { PlaybookHostResult, TaskEvent } from '../../ports/playbook-runner.ts';
import type { Preview, PreviewTools, Step } from '../engine/phase.ts';
import {
  type ArchitectureOptions,
  byArchitecture,
  hostError,
  type PlaybookOptions,
  playbookRequest,
} from './distribution-node.ts';
import { nodeOf } from './steps.ts';

/** A placeholder for a token that has not been generated yet. Diffs never show it. */
export const TOKEN_PLACEHOLDER = 'not-made-yet';

export interface PreviewOptions extends PlaybookOptions {
  /** The title of the phase that installs what the playbook needs. Check mode may fail until that phase has run. */
  readonly needs?: string;
}

/** Runs the playbook in Ansible's check mode. */
export async function previewPlaybook(
  ctx: CallContext,
  batch: readonly Step[],
  tools: PreviewTools,
  options: PreviewOptions,
): Promise<readonly Preview[]> {
  const previews: Preview[] = [];
  for (const [architecture, steps] of byArchitecture(batch, tools)) {
    previews.push(...(await previewSameArchitecture(ctx, steps, tools, { ...options, architecture })));
  }
  return previews;
}

async function previewSameArchitecture(
  ctx: CallContext,
  batch: readonly Step[],
  tools: PreviewTools,
  options: PreviewOptions & ArchitectureOptions,
): Promise<readonly Preview[]> {
  const changed = new Map<NodeId, TaskEvent[]>();
  const request = await playbookRequest(ctx, batch, tools, options);
  const result = await tools.checkPlaybook(ctx, request, (event) => {
    if (event.outcome !== 'changed') return;
    changed.set(event.nodeId, [...(changed.get(event.nodeId) ?? []), event]);
  });
  return batch.map((step) => {
    const node = nodeOf(step);
    const events = changed.get(node.id) ?? [];
    const host = result.hosts.get(node.id);
    if (host?.ok === true) return { nodeId: node.id, ...previewFromTasks(events) };
    return {
      nodeId: node.id,
      would: 'unknown',
      text: describeFailure(step, host, options),
      diff: diffOf(events),
    };
  });
}

function previewFromTasks(events: readonly TaskEvent[]): Omit<Preview, 'nodeId'> {
  if (events.length === 0) return { would: 'nothing', text: 'check mode found no changes', diff: null };
  return { would: 'change', text: events.map(({ task }) => task).join('; '), diff: diffOf(events) };
}

/** Only a failed task makes the result unknown. Other errors, such as an unreachable host, end the dry run. */
function describeFailure(
  step: Step,
  host: PlaybookHostResult | undefined,
  { needs }: PreviewOptions,
): string {
  const error = hostError(nodeOf(step), host?.error ?? null);
  if (error.code !== 'node-failed' && error.code !== 'ansible-failed') throw error;
  return needs === undefined
    ? `because check mode failed: ${error.message}`
    : `until "${needs}" is done (check mode failed: ${error.message})`;
}

function diffOf(events: readonly TaskEvent[]): string | null {
  const diffs = events.flatMap(({ task, diff }) =>
    diff === undefined ? [] : [`# ${task}\n${diff.trimEnd()}\n`],
  );
  return diffs.length === 0 ? null : diffs.join('');
}
