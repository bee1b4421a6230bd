import { describe, expect, it } from 'vitest';
import { terminalHandlers } from '../../../src/main/api/handlers.ts';
import type { TerminalServices } from '../../../src/main/ports/terminals.ts';
import type { TerminalItem } from '../../../src/shared/contract/terminals.ts';
import { STREAM_CREDIT } from '../../../src/shared/contract/wire.ts';
import { terminalIdSchema, uploadIdSchema } from '../../../src/shared/model/ids.ts';
import { noTerminals } from '../../support/app/no-terminals.ts';
import { scriptedClient } from '../../support/app/scripted-client.ts';

function client(terminals: Partial<TerminalServices>) {
  return scriptedClient(terminalHandlers({ ...noTerminals, ...terminals }));
}

const id = terminalIdSchema.parse('terminal-1');
const sendingId = uploadIdSchema.parse('sending-1');
const size = { columns: 80, rows: 24 };
const terminal = {
  id,
  nodeId: 'node-1' as never,
  hostname: 'km7',
  user: 'ops',
  state: { kind: 'open', since: '2024-11-18T14:00:00.000Z' },
  recording: null,
} as const;

describe('terminals through the API', () => {
  it('are opened and listed with their own ids', async () => {
    const api = client({ open: () => ({ ...terminal, password: 'x' }) as never, list: () => [terminal] });
    expect(await api.call('terminals.open', { nodeId: 'node-1', size })).toEqual(terminal);
    expect(await api.call('terminals.list', {})).toEqual([terminal]);
  });

  it('take keys as bytes, in the order of the messages', async () => {
    const typed: string[] = [];
    const api = client({
      write: async (_ids, data) => {
        typed.push(data.toString('latin1'));
        return [];
      },
    });
    const answers = ['a', '\u001b[A', '\u00ff'].map((text) =>
      api.call('terminals.write', { ids: [id], data: btoa(text) }),
    );
    expect(await Promise.all(answers)).toEqual([{ refused: [] }, { refused: [] }, { refused: [] }]);
    expect(typed).toEqual(['a', '\u001b[A', '\u00ff']);
  });

  it('are resized, reconnected, recorded and closed', async () => {
    const done: unknown[] = [];
    const api = client({
      resize: (...of) => void done.push(['resize', ...of]),
      reconnect: (...of) => void done.push(['reconnect', ...of]),
      close: async (...of) => void done.push(['close', ...of]),
      record: async (...of) => {
        done.push(['record', ...of]);
        return terminal;
      },
    });
    await api.call('terminals.resize', { id, size });
    await api.call('terminals.reconnect', { id });
    await api.call('terminals.record', { id, on: true });
    await api.call('terminals.close', { id });
    expect(done).toEqual([
      ['resize', id, size],
      ['reconnect', id],
      ['record', id, true],
      ['close', id],
    ]);
  });

  it('upload files in chunks', async () => {
    const done: unknown[] = [];
    const api = client({
      send: async (_ctx, _id, request) => {
        done.push(request);
        return { sendingId, path: '/root/a' };
      },
      sendChunk: async (...of) => void done.push(of),
      sendEnd: async (...of) => void done.push(of),
      sendCancel: async (...of) => void done.push(of),
    });
    const file = { directory: '', name: 'a', sizeBytes: 3, replace: false };
    expect(await api.call('terminals.send', { id, ...file })).toEqual({ sendingId, path: '/root/a' });
    await api.call('terminals.sendChunk', { id: sendingId, at: 0, data: btoa('\u00ffbc') });
    await api.call('terminals.sendEnd', { id: sendingId });
    await api.call('terminals.sendCancel', { id: sendingId });
    expect(done).toEqual([file, [sendingId, 0, Buffer.from('\u00ffbc', 'latin1')], [sendingId], [sendingId]]);
  });

  it.each([
    ['too many keys at once', 'terminals.write', { ids: [id], data: 'A'.repeat(50_000) }],
    ['input for no terminal', 'terminals.write', { ids: [], data: 'QQ==' }],
    ['a screen without end', 'terminals.resize', { id, size: { columns: 100_000, rows: 1 } }],
    ['a piece beyond its size', 'terminals.sendChunk', { id: sendingId, at: 0, data: 'A'.repeat(200_000) }],
    ['a piece before the beginning', 'terminals.sendChunk', { id: sendingId, at: -1, data: '' }],
    ['a nameless file', 'terminals.send', { id, directory: '', name: '', sizeBytes: 1, replace: false }],
  ] as const)('refuse %s', async (_what, name, input) => {
    // A front end of another version could send this.
    await expect(client({}).call(name, input as never)).rejects.toMatchObject({ code: 'bad-input' });
  });

  it('send no more output than the window has rendered', async () => {
    let given = 0;
    const api = client({
      async *output(): AsyncGenerator<TerminalItem> {
        for (;;) {
          given += 1;
          yield { type: 'output', data: 'eQo=', replayed: false, missing: 0 };
        }
      },
    });
    const pendingRenders: (() => void)[] = [];
    const reading = api.stream(
      'terminals.output',
      { id },
      { onItem: () => new Promise<void>((resolve) => pendingRenders.push(resolve)), onEnd: () => undefined },
    );
    const settled = () => new Promise((resolve) => setTimeout(resolve, 20));
    await settled();
    expect(pendingRenders).toHaveLength(STREAM_CREDIT);
    expect(given).toBe(STREAM_CREDIT + 1);
    for (const done of pendingRenders.slice(0, 3)) done();
    await settled();
    expect(pendingRenders).toHaveLength(STREAM_CREDIT + 3);
    reading.close();
  });
});
