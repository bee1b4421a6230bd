import type { BrowserWindowConstructorOptions } from 'electron';

/** The page has its own scheme, so that no file:// page can impersonate it. */
export const PAGE_SCHEME = 'app';
export const PAGE_ORIGIN = 'app://muster';
export const PAGE_URL = `${PAGE_ORIGIN}/index.html`;

/** Every security option is set explicitly, so that a changed default cannot weaken it. */
export function windowOptions(preload: string): BrowserWindowConstructorOptions {
  return {
    width: 1366,
    height: 768,
    minWidth: 1024,
    minHeight: 700,
    show: false,
    title: 'Muster',
    backgroundColor: '#F1EEE5',
    webPreferences: {
      preload,
      contextIsolation: true,
      sandbox: true,
      nodeIntegration: false,
      nodeIntegrationInWorker: false,
      nodeIntegrationInSubFrames: false,
      webSecurity: true,
      allowRunningInsecureContent: false,
      experimentalFeatures: false,
      webviewTag: false,
      navigateOnDragDrop: false,
      spellcheck: false,
      safeDialogs: true,
    },
  };
}

/** A secure origin with storage, without CORS and without a CSP bypass. */
export const pageSchemePrivileges = {
  scheme: PAGE_SCHEME,
  privileges: { standard: true, secure: true, supportFetchAPI: true, corsEnabled: false, bypassCSP: false },
} as const;

/** Loads only our own files, and allows no connections. */
export const pageSecurityPolicy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "font-src 'self'",
  "img-src 'self'",
  "connect-src 'none'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join('; ');

export function isOurPage(url: string | undefined): boolean {
  return url !== undefined && (url === PAGE_ORIGIN || url.startsWith(`${PAGE_ORIGIN}/`));
}
