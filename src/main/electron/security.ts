import type { App, Session, WebContents } from 'electron';
import { servePage } from './page-files.ts';
import { isOurPage, PAGE_SCHEME } from './window-options.ts';

/** Denies navigation to other pages, new windows and webviews, and keeps Chromium off the network. Call it before `ready`. */
export function lockDown(app: App): void {
  // Muster connects through Node.js, so this only stops requests that Chromium makes on its own, such as for a proxy script.
  app.commandLine.appendSwitch('host-resolver-rules', 'MAP * ~NOTFOUND');
  app.commandLine.appendSwitch('no-proxy-server');
  app.on('web-contents-created', (_event, contents) => lockContents(contents));
}

function lockContents(contents: WebContents): void {
  contents.on('will-navigate', (event) => {
    if (!isOurPage(event.url)) event.preventDefault();
  });
  contents.on('will-frame-navigate', (event) => {
    if (!isOurPage(event.url)) event.preventDefault();
  });
  contents.on('will-redirect', (event) => event.preventDefault());
  contents.on('will-attach-webview', (event) => event.preventDefault());
  contents.setWindowOpenHandler(() => ({ action: 'deny' }));
}

/** Lets the page copy text. It can never read the clipboard. */
const CLIPBOARD_WRITE = 'clipboard-sanitized-write';

/** Denies all other permissions, all devices, and all requests outside our own scheme. */
export function lockSession(session: Session, rendererDirectory: string): void {
  // With any language set, Chromium downloads a dictionary, even if no window checks spelling.
  session.setSpellCheckerLanguages([]);
  session.setSpellCheckerEnabled(false);
  session.setPermissionRequestHandler((_contents, permission, decide, { requestingUrl }) =>
    decide(permission === CLIPBOARD_WRITE && isOurPage(requestingUrl)),
  );
  session.setPermissionCheckHandler(
    (_contents, permission, origin) => permission === CLIPBOARD_WRITE && isOurPage(origin),
  );
  session.setDevicePermissionHandler(() => false);
  session.webRequest.onBeforeRequest((details, decide) => {
    // The page uses blob: URLs to save reports.
    const own =
      isOurPage(details.url) || details.url.startsWith('blob:') || details.url.startsWith('devtools:');
    decide({ cancel: !own });
  });
  session.protocol.handle(PAGE_SCHEME, (request) => servePage(request.url, rendererDirectory));
}
