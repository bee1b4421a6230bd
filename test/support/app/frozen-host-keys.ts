import type { Handlers } from '../../../src/main/api/router.ts';
import type { FetchedKey } from '../../../src/shared/contract/host-verification.ts';
import type { NodeId } from '../../../src/shared/model/ids.ts';

const pinned = 'SHA256:q0Yl2Zr7mHd4TnWcA8sVxEoKp1JfGbUi6RtNh3LyXwM';
const states: Readonly<Record<string, FetchedKey['state']>> = {
  'node-km7-s2': 'unknown',
  'node-km7-s3': 'changed',
  'node-km7-a1': 'unreachable',
};

/** Hosts with fixed keys for screenshots: one new, one with a changed key, one unreachable. */
export function frozenHostKeys(nowMs: () => number): Handlers['hosts.keys'] {
  const keyOf = (nodeId: NodeId): FetchedKey => {
    const state = states[nodeId] ?? 'known';
    const fresh = state === 'unknown' || state === 'changed';
    return {
      nodeId,
      state,
      askedAt: new Date(nowMs()).toISOString(),
      algorithm: state === 'unreachable' ? '' : 'ssh-ed25519',
      masked: fresh ? 'SHA256:················xJc1LwYd7HsGf2PoUa9CiNvEbWk' : '',
      pinned: state === 'unknown' ? [] : [{ fingerprint: pinned, confirmedAt: '2026-11-18T15:20:00Z' }],
      error:
        state === 'unreachable'
          ? {
              code: 'host-unreachable',
              message: 'km7-a1 did not answer.',
              fix: ['Look at its cable.'],
              retryable: true,
            }
          : null,
    };
  };
  return async function* ({ input }) {
    for (const nodeId of input.nodeIds) yield keyOf(nodeId);
  };
}
