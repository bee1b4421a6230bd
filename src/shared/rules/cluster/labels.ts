import type { LabelPatch } from '../../model/change.ts';

export interface NodeTaint {
  readonly key: string;
  readonly value: string;
  readonly effect: string;
}

export interface Labelled {
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly NodeTaint[];
}

/** `key=value:Effect`, as in `kubectl taint` and `node-taint`. */
export function taintText({ key, value, effect }: NodeTaint): string {
  return `${key}${value === '' ? '' : `=${value}`}:${effect}`;
}

export function parseTaint(text: string): NodeTaint {
  const [, key = text, value = '', effect = ''] = /^([^=:]+)(?:=([^:]*))?:(\w+)$/.exec(text) ?? [];
  return { key, value, effect };
}

/**
 * The patch that gives a node its desired labels and taints.
 * @param managed those that Muster set earlier. Only these are ever deleted.
 */
export function labelPatch(desired: Labelled, managed: Labelled, live: Labelled): LabelPatch {
  const removed = Object.entries(managed.labels).filter(
    ([key, value]) => !Object.hasOwn(desired.labels, key) && live.labels[key] === value,
  );
  const taints = desired.taints.map(taintText);
  const removedTaints = managed.taints.map(taintText).filter((text) => !taints.includes(text));
  return remainingPatch(
    {
      labels: { ...Object.fromEntries(removed.map(([key]) => [key, null])), ...desired.labels },
      taints: Object.fromEntries([
        ...removedTaints.map((text) => [text, false] as const),
        ...taints.map((text) => [text, true] as const),
      ]),
    },
    live,
  );
}

/** The part of a patch that is not applied yet. */
export function remainingPatch({ labels, taints }: LabelPatch, live: Labelled): LabelPatch {
  const present = new Set(live.taints.map(taintText));
  return {
    labels: Object.fromEntries(Object.entries(labels).filter(([key, value]) => labelOf(live, key) !== value)),
    taints: Object.fromEntries(Object.entries(taints).filter(([text, isSet]) => present.has(text) !== isSet)),
  };
}

function labelOf({ labels }: Labelled, key: string): string | null {
  return Object.hasOwn(labels, key) ? (labels[key] ?? null) : null;
}

/** A node has at most one taint per key and effect, so a new taint replaces one with another value. */
export function patchedTaints<T extends NodeTaint>(
  taints: readonly T[],
  patch: LabelPatch,
): readonly (T | NodeTaint)[] {
  const added = Object.entries(patch.taints).flatMap(([text, isSet]) => (isSet ? [parseTaint(text)] : []));
  const isReplaced = (taint: T) =>
    added.some(({ key, effect }) => key === taint.key && effect === taint.effect);
  return [
    ...taints.filter((taint) => patch.taints[taintText(taint)] !== false && !isReplaced(taint)),
    ...added,
  ];
}

/** The patch that restores `live` after `patch`. */
export function inversePatch(patch: LabelPatch, live: Labelled): LabelPatch {
  const { labels, taints } = remainingPatch(patch, live);
  const after = new Set(patchedTaints(live.taints, patch).map(taintText));
  const lost = live.taints.map(taintText).filter((text) => !after.has(text));
  return {
    labels: Object.fromEntries(Object.keys(labels).map((key) => [key, labelOf(live, key)])),
    taints: Object.fromEntries([
      ...Object.keys(taints).map((text) => [text, false] as const),
      ...lost.map((text) => [text, true] as const),
    ]),
  };
}

/** Kubernetes, RKE2 and K3s set these themselves, according to the host and its role. Users set those of ServiceLB. */
const automaticKey =
  /^(?!.*\/exclude-from-external-load-balancers$)(?:(?:beta\.|node\.|node\.cloudprovider\.)?kubernetes\.io\/|node-role\.kubernetes\.io\/(?:control-plane|etcd|master)$|(?!svccontroller\.)[\w.-]*(?:cattle|k3s)\.io\/)/;

/** The labels and taints that a node would lose with its Node object, as the patch that sets them again. */
export function customLabels({ labels, taints }: Labelled): LabelPatch {
  return {
    labels: Object.fromEntries(Object.entries(labels).filter(([key]) => !automaticKey.test(key))),
    taints: Object.fromEntries(
      taints.filter(({ key }) => !automaticKey.test(key)).map((taint) => [taintText(taint), true]),
    ),
  };
}

/** One line per entry. Empty for an empty patch. */
export function describePatch({ labels, taints }: LabelPatch): string[] {
  return [
    ...Object.entries(labels).map(([key, value]) =>
      value === null ? `delete label ${key}` : `set label ${key}=${value}`,
    ),
    ...Object.entries(taints).map(([text, isSet]) => `${isSet ? 'set' : 'delete'} taint ${text}`),
  ];
}
