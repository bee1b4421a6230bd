import type { About } from '../../../shared/contract/app.ts';
import type { FleetSnapshot } from '../../../shared/contract/fleet.ts';
import type { ClusterId } from '../../../shared/model/ids.ts';
import { siteFileExtensions } from '../../../shared/model/site-file-extensions.ts';
import { manage } from '../../../shared/operations/manage.ts';
import { FleetScreen } from '../../features/fleet/fleet-screen.tsx';
import { withJumpHosts } from '../../features/host-keys/jump-hosts.ts';
import type { ReadableFile } from '../../features/site-file/read-text.ts';
import type { Live } from '../../stores/projections/live.ts';
import type { ViewStore } from '../../stores/view/view-store.ts';
import { chooseFiles } from '../file-drop.tsx';
import { goToTerminal, navigate, planRoute } from '../route.ts';
import type { SiteDialog } from '../site/site-dialogs.tsx';

export interface FleetPageProps {
  readonly live: Live<FleetSnapshot>;
  readonly about: About | null;
  readonly view: ViewStore;
  /** The shell renders the dialog, so it stays open when the page changes. */
  readonly onOpenDialog: (dialog: SiteDialog) => void;
  readonly onInstall: (clusterId: ClusterId) => void;
  readonly onFiles: (files: readonly ReadableFile[]) => void;
}

export function FleetPage({ live, about, view, onOpenDialog, onInstall, onFiles }: FleetPageProps) {
  return (
    <FleetScreen
      live={live}
      about={about}
      view={view}
      onOpenRun={(runId) => navigate({ screen: 'run', runId })}
      onInstall={onInstall}
      onTopology={(clusterId) => navigate({ screen: 'topology', clusterId })}
      onLiveState={(cluster) => onOpenDialog({ kind: 'live', cluster })}
      onTerminal={goToTerminal}
      onVerifyKeys={(nodes) =>
        onOpenDialog({ kind: 'contact', nodes: withJumpHosts(nodes, live.known?.nodes ?? []) })
      }
      onAddHosts={() => onOpenDialog({ kind: 'hosts' })}
      onNewCluster={() => onOpenDialog({ kind: 'cluster' })}
      onAdopt={(cluster) => onOpenDialog({ kind: 'adopt', cluster })}
      onManage={(clusterId) => navigate(planRoute(clusterId, manage.id))}
      onImportFile={() => chooseFiles(siteFileExtensions.join(), onFiles)}
      onSecrets={({ id: siteId, name: siteName }) =>
        onOpenDialog({ kind: 'secrets', siteId, siteName, onlyMissing: false })
      }
    />
  );
}
