import type { ContextMenuParams, MenuItemConstructorOptions } from 'electron';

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
        { role: 'reload', accelerator: 'CmdOrCtrl+F5' },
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

/** Empty where there is nothing to copy or paste. A terminal counts as editable. */
export function contextMenuTemplate({
  isEditable,
  editFlags,
}: Pick<ContextMenuParams, 'isEditable' | 'editFlags'>): MenuItemConstructorOptions[] {
  const copy = { role: 'copy', enabled: editFlags.canCopy } as const;
  if (!isEditable) return editFlags.canCopy ? [copy] : [];
  return [
    { role: 'cut', enabled: editFlags.canCut },
    copy,
    { role: 'paste', enabled: editFlags.canPaste },
    { type: 'separator' },
    { role: 'selectAll' },
  ];
}
