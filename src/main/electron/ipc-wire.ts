import type { IpcMain, IpcMainEvent, WebContents } from 'electron';
import type { Wire, WireEnd } from '../../shared/contract/wire.ts';
import { WIRE_CHANNEL, WIRE_CLOSED_CHANNEL } from './channel.ts';
import { isOurPage } from './window-options.ts';

type Contents = Pick<WebContents, 'on' | 'removeListener' | 'send' | 'isDestroyed' | 'mainFrame'>;

/**
 * Calls `serve` with a new wire for each page load, and closes the previous wire. Only messages from the main frame of our own page
 * are accepted.
 */
export function ipcWires(
  ipc: Pick<IpcMain, 'on' | 'removeListener'>,
  contents: Contents,
  serve: (wire: Wire) => void,
): void {
  let current: { readonly receive: (message: unknown) => void; readonly end: () => void } | null = null;

  const renew = () => {
    current?.end();
    let messageListener: (message: unknown) => void = () => undefined;
    let closeListener: (why: WireEnd) => void = () => undefined;
    let open = true;
    const end = (why: WireEnd = 'gone') => {
      if (!open) return;
      open = false;
      closeListener(why);
    };
    current = { receive: (message) => open && messageListener(message), end };
    serve({
      send: (message) => {
        if (open && !contents.isDestroyed()) contents.send(WIRE_CHANNEL, message);
      },
      onMessage: (listener) => {
        messageListener = listener;
      },
      onClose: (listener) => {
        closeListener = listener;
      },
      close: (why) => {
        // The page is still running, and would wait forever for replies.
        if (open && !contents.isDestroyed()) contents.send(WIRE_CLOSED_CHANNEL);
        end(why);
      },
    });
  };

  const onIpc = (event: IpcMainEvent, message: unknown) => {
    const { senderFrame } = event;
    if (senderFrame === null || senderFrame !== contents.mainFrame || !isOurPage(senderFrame.url)) return;
    current?.receive(message);
  };
  ipc.on(WIRE_CHANNEL, onIpc);
  // Not `did-start-navigation`: a navigation can still be refused, and the old page keeps its wire then.
  contents.on('did-navigate', renew);
  contents.on('render-process-gone', () => current?.end());
  contents.on('destroyed', () => {
    ipc.removeListener(WIRE_CHANNEL, onIpc);
    current?.end();
  });
}
