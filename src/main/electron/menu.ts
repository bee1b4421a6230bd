import type { MenuItemConstructorOptions } from 'electron';

export interface MenuActions {
  /** Opens a route, such as `#/fleet`. */
  readonly onNavigate: (route: string) => void;
}

/**
 * Only standard menu items: every other command is in "Search or run a command". No shortcut here conflicts with one of the page or
 * of a terminal.
 */
export function menuTemplate(
  { onNavigate }: MenuActions,
  platform: NodeJS.Platform,
): MenuItemConstructorOptions[] {
  const isMac = platform === 'darwin';
  return [
    ...(isMac ? [{ role: 'appMenu' } as const] : []),
    {
      label: isMac ? 'File' : '&Muster',
      submenu: [
        { label: 'Fleet', click: () => onNavigate('#/fleet') },
        { label: 'About and licenses', click: () => onNavigate('#/about') },
        { type: 'separator' },
        { role: isMac ? 'close' : 'quit' },
      ],
    },
    // On other systems these menus would take Ctrl C and Ctrl W away from terminals.
    ...(isMac ? [{ role: 'editMenu' } as const, { role: 'windowMenu' } as const] : []),
    {
      label: '&View',
      submenu: [
        { role: 'reload', accelerator: 'CmdOrCtrl+Shift+R' },
        { type: 'separator' },
        { role: 'resetZoom' },
        { role: 'zoomIn' },
        { role: 'zoomOut' },
        { type: 'separator' },
        { role: 'togglefullscreen' },
      ],
    },
  ];
}
