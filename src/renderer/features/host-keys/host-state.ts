import type { ConnectionTest, FetchedKey } from '../../../shared/contract/host-verification.ts';
import type { WireError } from '../../../shared/model/error.ts';
import type { NodeId } from '../../../shared/model/ids.ts';
import { text } from '../../../shared/words/text.ts';
import type { MarkName } from '../../ui/mark.tsx';

export interface HostState {
  readonly nodeId: NodeId;
  readonly hostname: string;
  readonly address: string;
  /** The names of its jump hosts, nearest first. */
  readonly jumpHosts: readonly string[];
  /** Null until the key is fetched or the attempt fails. */
  readonly hostKey: FetchedKey | null;
  /** The full fingerprint, once confirmed in this dialog. */
  readonly pinned: string | null;
  /** `pending` while the key is being pinned, or the error if that failed. */
  readonly pinning: 'pending' | WireError | null;
  readonly test: ConnectionTest | 'testing' | null;
}

export const unchecked = { hostKey: null, pinned: null, pinning: null, test: null } as const;

/** Clears the results before the key is fetched again. Requests in progress stay marked. */
export function resetResults(host: HostState): HostState {
  const pinning = host.pinning === 'pending' ? host.pinning : null;
  const test = host.test === 'testing' ? host.test : null;
  return { ...host, hostKey: null, pinned: null, pinning, test };
}

/** Clears the progress marker of a login test that ended without a result. */
export function testEnded(host: HostState): HostState {
  return host.test === 'testing' ? { ...host, test: null } : host;
}

/** Null once the key is pinned, and during a new attempt. */
export function pinErrorOf(host: HostState): WireError | null {
  return isPinned(host) || host.pinning === 'pending' ? null : host.pinning;
}

export function isPinned({ hostKey, pinned }: HostState): boolean {
  return pinned !== null || hostKey?.state === 'known';
}

/** The next host with an unknown key, or else with a changed key. Wraps around the end of the list. */
export function nextToVerify(hosts: readonly HostState[], after: NodeId | null): NodeId | null {
  const start = hosts.findIndex(({ nodeId }) => nodeId === after) + 1;
  const rotated = [...hosts.slice(start), ...hosts.slice(0, start)];
  const open = rotated.filter((host) => host.hostKey !== null && !isPinned(host));
  const next =
    open.find(({ hostKey }) => hostKey?.state === 'unknown') ??
    open.find(({ hostKey }) => hostKey?.state === 'changed');
  return next?.nodeId ?? null;
}

const marks = { known: 'done', unknown: 'unchecked', changed: 'blocks', unreachable: 'failed' } as const;

/** The mark and label for a host's progress. */
export function statusOf(host: HostState): readonly [MarkName, string] {
  const { hostKey, test } = host;
  const labels = text.hostKeys;
  // Any login result was for the pinned key, so a changed key takes priority.
  if (hostKey?.state === 'changed' && !isPinned(host)) return [marks.changed, labels.states.changed];
  if (test === 'testing') return ['running', labels.tested.testing];
  if (test !== null)
    return test.error === null ? ['active', labels.tested.ok] : ['failed', labels.tested.failed];
  if (isPinned(host)) return ['done', labels.states.known];
  if (hostKey === null) return ['queued', labels.fetching];
  return [marks[hostKey.state], labels.states[hostKey.state]];
}
