import { MusterError } from '../../../../shared/model/error.ts';
import type { Node } from '../../../../shared/model/node.ts';
import { onboardText } from '../../../../shared/words/onboard.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import type { ClusterApi } from '../../../ports/cluster-api.ts';
import { isSelected } from '../../engine/limit.ts';
import type { CheckResult, Desired, ReadOnlyPhase, ReadTools } from '../../engine/phase.ts';
import { connectApi } from '../../phases/leave-cluster.ts';
import { changedNodes, inOneBatch, type Named, nodeOf } from '../../phases/steps.ts';
import { profileOf } from './profile.ts';

/** The nodes that join in this run, in order. Only these may be changed. */
export function joiningNodes(desired: Desired): readonly Named[] {
  return changedNodes(desired, 'join-servers', 'join-agents', 'watch-join');
}

/** The nodes that this run checks: those that it joins, or else the members that the user named. */
export function checkedNodes(desired: Desired): readonly Node[] {
  return desired.nodes.filter((node) => isSelected(desired, node));
}

/** A component that the cluster may not have. */
export interface OptionalComponent {
  /** Its section of the profile. */
  readonly section: 'gitops' | 'storage' | 'monitoring';
  /** Such as "Longhorn". */
  readonly name: string;
}

/** The result for a component that is absent: a failure only if the profile requires it. */
export function notInstalled({ section, name }: OptionalComponent, desired: Desired): CheckResult {
  if (profileOf(desired)[section]?.required !== true)
    return { state: 'met', evidence: onboardText.notInstalled(name) };
  const error = new MusterError('node-failed', onboardText.missing(name, desired.cluster.name), {
    fix: onboardText.installOrEdit(name, `${section}.required`),
  });
  return { state: 'failed', error };
}

export interface ComponentCheck
  extends OptionalComponent,
    Pick<ReadOnlyPhase, 'id' | 'title' | 'purpose' | 'undo' | 'timeout'> {
  readonly skipWarning: string;
  /** Polled until it is met. Null if the component is not installed. */
  check(ctx: CallContext, node: Node, api: ClusterApi, tools: ReadTools): Promise<CheckResult | null>;
}

/** A read-only phase that checks each new node with one component. */
export function componentCheck(component: ComponentCheck): ReadOnlyPhase {
  const { id, title, purpose, undo, skipWarning, section, timeout = { seconds: 300 } } = component;
  return {
    kind: 'observe',
    id,
    title,
    purpose,
    undo,
    skipWarning,
    timeout,
    plan: (desired) =>
      inOneBatch(id, checkedNodes(desired), (node) => `Check ${section} on ${node.hostname}`),
    verify: async (ctx, step, tools) =>
      (await component.check(ctx, nodeOf(step), await connectApi(ctx, tools), tools)) ??
      notInstalled(component, tools.desired),
  };
}
