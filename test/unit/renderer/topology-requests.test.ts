import { describe, expect, it } from 'vitest';
import type { Client } from '../../../src/renderer/api/client.ts';
import type { ConnectionState } from '../../../src/renderer/api/connection.ts';
import { topologyRequests } from '../../../src/renderer/app/pages/topology-page.tsx';
import { createTopologyStore } from '../../../src/renderer/stores/view/topology-store.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import { nodeIdSchema } from '../../../src/shared/model/ids.ts';

const id = nodeIdSchema.parse('node-1');

function setup(state: ConnectionState) {
  const store = createTopologyStore({ read: () => null, write: () => undefined });
  const requests = topologyRequests(
    { state: () => state, onDidChange: () => () => undefined },
    store,
    () => undefined,
  );
  return { requests, errorMessage: () => store.getState().error?.message };
}

/** An app that rejects every call. */
function failing(error: MusterError): ConnectionState {
  return { status: 'open', client: { call: () => Promise.reject(error) } as unknown as Client };
}

describe('a read on the topology screen', () => {
  it.each<[string, ConnectionState]>([
    ['is lost', { status: 'lost', sinceMs: 0 }],
    ['drops during the call', failing(new MusterError('internal', 'lost', { retryable: true }))],
  ])('shows no error on the draft when the connection %s', async (_what, state) => {
    const { requests, errorMessage } = setup(state);
    expect(await requests.host(id)).toBeNull();
    expect(await requests.templates()).toBeNull();
    expect(errorMessage()).toBeUndefined();
  });

  it('shows the error when the call fails', async () => {
    const { requests, errorMessage } = setup(failing(new MusterError('not-found', 'It is gone.')));
    expect(await requests.host(id)).toBeNull();
    expect(errorMessage()).toBe('It is gone.');
  });
});

describe('a change on the topology screen', () => {
  it('shows an error when there is no connection', async () => {
    const { requests, errorMessage } = setup({ status: 'lost', sinceMs: 0 });
    expect(await requests.deleteTemplate('mast')).toBe(false);
    expect(errorMessage()).toBe('No connection to Muster. The request was not sent.');
  });
});
