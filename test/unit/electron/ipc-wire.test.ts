import { EventEmitter } from 'node:events';
import { describe, expect, it } from 'vitest';
import { WIRE_CHANNEL, WIRE_CLOSED_CHANNEL } from '../../../src/main/electron/channel.ts';
import { ipcWires } from '../../../src/main/electron/ipc-wire.ts';
import { PAGE_URL } from '../../../src/main/electron/window-options.ts';
import type { Wire } from '../../../src/shared/contract/wire.ts';

/** Fakes of ipcMain and webContents. The real ones exist only inside the Electron binary. */
function windowOf() {
  const ipc = new EventEmitter();
  const mainFrame = { url: PAGE_URL };
  const sent: unknown[] = [];
  let closedCount = 0;
  const contents = Object.assign(new EventEmitter(), {
    mainFrame,
    isDestroyed: () => false,
    send: (channel: string, message: unknown) => {
      if (channel === WIRE_CLOSED_CHANNEL) closedCount += 1;
      else sent.push(message);
    },
  });
  const wires: { wire: Wire; received: unknown[]; closed: number }[] = [];
  const serve = (wire: Wire) => {
    const connection = { wire, received: [] as unknown[], closed: 0 };
    wires.push(connection);
    wire.onMessage((message) => connection.received.push(message));
    wire.onClose(() => {
      connection.closed += 1;
    });
  };
  // The emitters have only the events that the wire uses. Electron's types require hundreds more.
  ipcWires(ipc as never, contents as never, serve);
  const load = () => contents.emit('did-navigate');
  const sendFromPage = (message: unknown, senderFrame: unknown = mainFrame) =>
    ipc.emit(WIRE_CHANNEL, { senderFrame }, message);
  return { ipc, contents, wires, sent, load, sendFromPage, closedCount: () => closedCount };
}

describe('the wire over IPC', () => {
  it('carries messages of our page both ways', () => {
    const { wires, sent, load, sendFromPage } = windowOf();
    load();
    sendFromPage({ type: 'call' });
    wires[0]?.wire.send({ type: 'result' });
    expect(wires[0]?.received).toEqual([{ type: 'call' }]);
    expect(sent).toEqual([{ type: 'result' }]);
  });

  it('closes on reload and opens a new wire', () => {
    const { wires, sent, load, sendFromPage } = windowOf();
    load();
    load();
    sendFromPage('again');
    wires[0]?.wire.send('late');
    expect(wires.map(({ closed, received }) => [closed, received])).toEqual([
      [1, []],
      [0, ['again']],
    ]);
    expect(sent).toEqual([]);
  });

  it('notifies the page once when it is closed, and ignores messages until a reload', () => {
    const { wires, sent, load, sendFromPage, closedCount } = windowOf();
    load();
    wires[0]?.wire.close('misunderstood');
    wires[0]?.wire.close('misunderstood');
    wires[0]?.wire.send('late');
    sendFromPage('unheard');
    expect(closedCount()).toBe(1);
    expect(wires[0]).toMatchObject({ closed: 1, received: [] });
    expect(sent).toEqual([]);
    load();
    sendFromPage('received');
    expect(wires[1]?.received).toEqual(['received']);
    expect(closedCount()).toBe(1);
  });

  it('ignores other frames and other pages', () => {
    const { contents, wires, load, sendFromPage } = windowOf();
    load();
    sendFromPage('frame', { url: PAGE_URL });
    sendFromPage('gone', null);
    contents.mainFrame.url = 'https://evil.example/';
    sendFromPage('page');
    expect(wires[0]?.received).toEqual([]);
  });

  it('closes when the page crashes or the window is destroyed, and removes its listener', () => {
    const { ipc, contents, wires, load } = windowOf();
    load();
    contents.emit('render-process-gone');
    contents.emit('destroyed');
    expect(wires[0]?.closed).toBe(1);
    expect(ipc.listenerCount(WIRE_CHANNEL)).toBe(0);
  });
});
