import { describe, expect, it } from 'vitest';
import type { FetchedKey } from '../../../src/shared/contract/host-verification.ts';
import { nodeIdSchema } from '../../../src/shared/model/ids.ts';
import { scriptedClient } from '../../support/app/scripted-client.ts';

const nodeId = nodeIdSchema.parse('node-1');
const typed = 'abcd efgh jkmn pqrs';
const read = { nodeId, masked: 'SHA256:A', typed };

describe('host verification through the API', () => {
  it('returns the key of each host and no other fields', async () => {
    const fetched: FetchedKey = {
      nodeId,
      state: 'unknown',
      askedAt: '2026-11-20T12:00:00Z',
      algorithm: 'ssh-ed25519',
      masked: 'SHA256:A',
      pinned: [],
      error: null,
    };
    const api = scriptedClient({
      async *'hosts.keys'() {
        yield { ...fetched, ...{ fingerprint: 'SHA256:Aabcdef' } };
      },
      async *'hosts.test'({ input }) {
        for (const id of input.nodeIds) yield { nodeId: id, error: null, facts: null };
      },
    });
    const items: unknown[] = [];
    const all = (name: 'hosts.keys' | 'hosts.test') =>
      new Promise<void>((resolve) => {
        api.stream(
          name,
          { nodeIds: [nodeId] },
          { onItem: (item) => void items.push(item), onEnd: () => resolve() },
        );
      });
    await all('hosts.keys');
    await all('hosts.test');
    expect(items).toEqual([fetched, { nodeId, error: null, facts: null }]);
  });

  it('reports the progress of a scan, and refuses an invalid port', async () => {
    const item = { asked: 1, of: 2, found: { index: 0, address: '10.0.0.1', greeting: 'SSH-2.0-x' } };
    const api = scriptedClient({
      async *'hosts.scan'() {
        yield { ...item, ...{ socket: 'kept here' } };
      },
    });
    const items: unknown[] = [];
    const scan = (port: number) =>
      new Promise<{ code: string } | null>((resolve) => {
        api.stream(
          'hosts.scan',
          { range: '10.0.0.1-2', port, mayBePublic: false },
          { onItem: (one) => void items.push(one), onEnd: resolve },
        );
      });
    expect(await scan(22)).toBeNull();
    expect(items).toEqual([item]);
    expect(await scan(0)).toMatchObject({ code: 'bad-input' });
  });

  it('takes the typed fingerprint, plus hostname and reason for a changed key', async () => {
    const api = scriptedClient({
      'hosts.confirmKey': ({ input }) => ({ fingerprint: input.typed }),
      'hosts.replaceKey': ({ input }) => ({ fingerprint: input.reason }),
      'hosts.confirmList': ({ input }) => input.nodeIds.map((id) => ({ nodeId: id, outcome: 'differs' })),
    });
    expect(await api.call('hosts.confirmKey', read)).toEqual({ fingerprint: typed });
    const request = { ...read, hostname: 'node1', reason: ' reinstalled ' };
    expect(await api.call('hosts.replaceKey', request)).toEqual({ fingerprint: 'reinstalled' });
    expect(await api.call('hosts.confirmList', { nodeIds: [nodeId], text: 'x' })).toEqual([
      { nodeId, outcome: 'differs' },
    ]);
    await expect(api.call('hosts.confirmKey', { ...read, typed: 'abcdef' })).rejects.toMatchObject({
      code: 'bad-input',
    });
    await expect(api.call('hosts.replaceKey', { ...request, reason: '  a ' })).rejects.toMatchObject({
      code: 'bad-input',
    });
  });
});
