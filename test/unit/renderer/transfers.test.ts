import { describe, expect, it } from 'vitest';
import type { Client } from '../../../src/renderer/api/client.ts';
import { Transfers } from '../../../src/renderer/features/terminals/transfers.ts';
import { terminalIdSchema } from '../../../src/shared/model/ids.ts';

const terminal = { id: terminalIdSchema.parse('terminal-1'), hostname: 'one' };

describe('a file transfer', () => {
  it('shows an error without a connection, and succeeds after a reconnect', async () => {
    let client: Client | null = null;
    const files = new Transfers(() => client);
    files.add(terminal, [new File([], 'empty.txt')]);
    const one = () => files.state.getState()[0];
    const begin = () => files.start(one()?.key ?? 0, { directory: '', replace: false });
    await begin();
    expect(one()).toMatchObject({
      status: 'asking',
      error: { message: 'No connection to Muster. The request was not sent.' },
    });
    const call = () => Promise.resolve({ sendingId: 'sending-1', path: '/root/empty.txt' });
    client = { call } as unknown as Client;
    await begin();
    expect(one()).toMatchObject({ status: 'whole', error: null });
  });
});
