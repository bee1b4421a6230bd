import { type ReactNode, useEffect, useRef, useState } from 'react';
import { useStore } from 'zustand';
import type { FleetSnapshot } from '../../../shared/contract/fleet.ts';
import { canMoveToKeychain, type VaultStatus } from '../../../shared/contract/vault.ts';
import type { ClusterId } from '../../../shared/model/ids.ts';
import type { Connection } from '../../api/connection.ts';
import type { Transfers } from '../../features/terminals/transfers.ts';
import type { Live } from '../../stores/projections/live.ts';
import type { TopologyStore } from '../../stores/view/topology-store.ts';
import { nextTheme, type ViewStore } from '../../stores/view/view-store.ts';
import { ActionsContext, createActionRegistry, useActions } from '../actions/action.ts';
import { fleetActions } from '../actions/fleet-actions.ts';
import { shellActions } from '../actions/shell-actions.ts';
import { navigate, type Route } from '../route.ts';
import { showHost } from '../show-host.ts';
import { type SiteDialog, SiteDialogs } from '../site/site-dialogs.tsx';
import { useVaultStatus } from '../site/vault-flow.tsx';
import { useAbout } from '../use-connection.ts';
import { LegendDialog } from './legend-dialog.tsx';
import { requireLongPress } from './long-press.ts';
import { Palette } from './palette.tsx';
import { clusterOf, type ScreenLink, screensOf } from './screens.ts';
import { bindChords, bindRegions, bindShortcuts } from './shortcuts.ts';
import { StatusBar } from './status-bar.tsx';
import { TitleBar } from './title-bar.tsx';

export interface ShellProps {
  readonly route: Route;
  readonly live: Live<FleetSnapshot>;
  readonly connection: Connection;
  readonly view: ViewStore;
  readonly draftOf: (clusterId: ClusterId) => TopologyStore;
  readonly files: Transfers;
  /** The dialog that is open over the screen. */
  readonly dialog: SiteDialog | null;
  readonly onOpenDialog: (dialog: SiteDialog | null) => void;
  readonly onImportFile: () => void;
  readonly children: ReactNode;
}

/** Everything around the screens: title bar, status bar, command palette, legend and global shortcuts. */
export function Shell(props: ShellProps) {
  const { route, live, view, children } = props;
  const fleet = live.known;
  const [registry] = useState(createActionRegistry);
  const [open, setOpen] = useState<'palette' | 'legend' | null>(null);
  const selectedClusterId = useStore(view, (state) => state.clusterId);
  const shownRun = useStore(view, (state) => state.shownRun);
  const screens = screensOf({ route, fleet, selectedClusterId, shownRun });
  const close = () => setOpen(null);
  const vault = useVaultStatus(props.connection, props.dialog);
  const about = useAbout(props.connection);
  useVaultPrompt(vault, props.onOpenDialog);
  useKeys({ view, screens, onOpen: setOpen });
  return (
    <ActionsContext value={registry}>
      <ShellActions {...props} fleet={fleet} screens={screens} onLegend={() => setOpen('legend')} />
      <TitleBar
        route={route}
        fleet={fleet}
        shownRun={shownRun}
        screens={screens}
        view={view}
        onFind={() => setOpen('palette')}
      />
      {children}
      <StatusBar
        vault={vault}
        onVault={() => props.onOpenDialog({ kind: 'vault' })}
        live={live}
        clusterId={clusterOf({ route, fleet, shownRun }) ?? null}
        files={props.files}
        refusesChanges={about?.refusesChanges === true}
      />
      <SiteDialogs
        connection={props.connection}
        fleet={fleet}
        view={view}
        dialog={props.dialog}
        onOpenDialog={props.onOpenDialog}
      />
      {open === 'palette' ? <Palette registry={registry} onClose={close} /> : null}
      {open === 'legend' ? <LegendDialog onClose={close} /> : null}
    </ActionsContext>
  );
}

/**
 * Opens the vault dialog once at startup, to unlock the secrets or move them from the key file to the system keychain. The status
 * bar reopens it.
 */
function useVaultPrompt(vault: VaultStatus | null, onOpenDialog: ShellProps['onOpenDialog']): void {
  const prompted = useRef(false);
  useEffect(() => {
    if (vault === null || prompted.current) return;
    prompted.current = true;
    const isLocked = vault.state === 'locked' && vault.opensWithPassphrase;
    if (isLocked || canMoveToKeychain(vault)) onOpenDialog({ kind: 'vault' });
  }, [vault, onOpenDialog]);
}

interface Keys {
  readonly view: ViewStore;
  readonly screens: readonly ScreenLink[];
  readonly onOpen: (what: 'palette' | 'legend') => void;
}

function useKeys({ view, screens, onOpen }: Keys): void {
  useEffect(
    () =>
      bindShortcuts({
        T: () => view.setState(({ theme }) => ({ theme: nextTheme(theme) })),
        F: () => view.setState(({ follow }) => ({ follow: !follow })),
        Escape: () => view.setState({ cell: null, mark: null }),
        '?': () => onOpen('legend'),
      }),
    [view, onOpen],
  );
  useEffect(() =>
    bindChords({
      'ctrl+k': () => onOpen('palette'),
      'ctrl+alt+t': () => view.setState(({ touch }) => ({ touch: !touch })),
      ...Object.fromEntries(screens.map(({ number, route }) => [`alt+${number}`, () => navigate(route)])),
    }),
  );
  useEffect(bindRegions, []);
  useEffect(() => requireLongPress(() => view.getState().touch), [view]);
}

type ShellActionsProps = Pick<ShellProps, 'view' | 'draftOf' | 'onImportFile' | 'onOpenDialog'> & {
  readonly fleet: FleetSnapshot | null;
  readonly screens: readonly ScreenLink[];
  readonly onLegend: () => void;
};

/** Registers the global actions. It is a component because it must be inside `ActionsContext`. */
function ShellActions({ draftOf, onOpenDialog, onImportFile, ...request }: ShellActionsProps) {
  useActions(() => fleetActions({ fleet: request.fleet, onOpenDialog, onImportFile }));
  useActions(() =>
    shellActions({
      ...request,
      onLogs: (node) => onOpenDialog({ kind: 'logs', node }),
      onHost: (clusterId, nodeId) => showHost(draftOf(clusterId), clusterId, nodeId),
    }),
  );
  return null;
}
