import type { App, Session, WebContents } from 'electron';
import { servePage } from './page-files.ts';
import { isOurPage, PAGE_SCHEME } from './window-options.ts';

/** Denies navigation to other pages, new windows and webviews. */
export function lockDown(app: App): void {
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

/** Denies all permissions and devices, and all requests outside our own scheme. */
export function lockSession(session: Session, rendererDirectory: string): void {
  session.setPermissionRequestHandler((_contents, _permission, decide) => decide(false));
  session.setPermissionCheckHandler(() => false);
  session.setDevicePermissionHandler(() => false);
  session.webRequest.onBeforeRequest((details, decide) => {
    // The page uses blob: URLs to save reports.
    const own =
      isOurPage(details.url) || details.url.startsWith('blob:') || details.url.startsWith('devtools:');
    decide({ cancel: !own });
  });
  session.protocol.handle(PAGE_SCHEME, (request) => servePage(request.url, rendererDirectory));
}
