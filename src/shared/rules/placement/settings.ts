import type { Node } from '../../model/node.ts';
import { isOccupied } from '../cluster/lifecycle.ts';
import type { Refusal } from './refusal.ts';

/** The editable settings of a host, independent of its role. */
export type HostSettings = Pick<
  Node,
  'internalIp' | 'externalIp' | 'useExternalIp' | 'sshPort' | 'labels' | 'taints' | 'variables'
>;

/** The settings to change. Undefined keys stay as they are. */
export type HostEdit = { readonly [K in keyof HostSettings]?: HostSettings[K] | undefined };

/** In display order. */
export const settingNames = [
  'internalIp',
  'externalIp',
  'useExternalIp',
  'sshPort',
  'labels',
  'taints',
  'variables',
] as const satisfies readonly (keyof HostSettings)[];

/** Applies an edit to a host. Keys that the host does not have are ignored. */
export function withSettings<N extends HostEdit>(node: N, edit: HostEdit): N {
  const given = Object.entries(edit).filter(
    ([name, value]) => value !== undefined && Object.hasOwn(node, name),
  );
  return given.length === 0 ? node : { ...node, ...Object.fromEntries(given) };
}

/** Deep equality that ignores the order of keys. */
export function isSameSetting(one: unknown, other: unknown): boolean {
  return canonical(one) === canonical(other);
}

function canonical(value: unknown): string {
  return JSON.stringify(value, (_key, inner: unknown) =>
    inner !== null && typeof inner === 'object' && !Array.isArray(inner)
      ? Object.fromEntries(Object.entries(inner).toSorted(([a], [b]) => (a < b ? -1 : 1)))
      : inner,
  );
}

/** Drops the settings of an edit that already have the desired value. */
export function effectiveEdit(current: HostEdit, edit: HostEdit): HostEdit {
  return Object.fromEntries(
    settingNames.flatMap((name) =>
      edit[name] === undefined || isSameSetting(current[name], edit[name]) ? [] : [[name, edit[name]]],
    ),
  );
}

/** Returns why an edit of a host's settings is refused, or null. */
export function settingRefusal(
  node: Pick<Node, 'hostname' | 'status' | 'internalIp'>,
  edit: HostEdit,
): Refusal | null {
  const moves = edit.internalIp !== undefined && edit.internalIp !== node.internalIp;
  if (!moves || !isOccupied(node.status)) return null;
  return {
    message: `The address of ${node.hostname} must stay ${node.internalIp} (status: ${node.status}).`,
    why: 'etcd and the nodes that joined through this host know it only by this address.',
    fix: 'Keep this address. To connect to a different one over SSH, set an external address.',
  };
}
