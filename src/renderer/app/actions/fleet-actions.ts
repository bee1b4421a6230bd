import type { FleetSnapshot } from '../../../shared/contract/fleet.ts';
import { adoptText } from '../../../shared/words/adopt.ts';
import { liveText } from '../../../shared/words/live-state.ts';
import { text } from '../../../shared/words/text.ts';
import { withJumpHosts } from '../../features/host-keys/jump-hosts.ts';
import type { SiteDialog } from '../site/site-dialogs.tsx';
import type { Action } from './action.ts';

export interface FleetActionsRequest {
  readonly fleet: FleetSnapshot | null;
  readonly onOpenDialog: (dialog: SiteDialog) => void;
  readonly onImportFile: () => void;
}

export function fleetActions({ fleet, onOpenDialog, onImportFile }: FleetActionsRequest): readonly Action[] {
  const labels = text.palette.fleet;
  const group = 'do';
  const sites = fleet?.sites ?? [];
  return [
    {
      id: 'fleet.hosts',
      group,
      title: labels.hosts,
      keywords: 'scan range ssh paste csv table',
      run: () => onOpenDialog({ kind: 'hosts' }),
    },
    { id: 'fleet.cluster', group, title: labels.cluster, run: () => onOpenDialog({ kind: 'cluster' }) },
    {
      id: 'fleet.adopt',
      group,
      title: adoptText.open,
      keywords: 'kubeconfig existing running',
      run: () => onOpenDialog({ kind: 'adopt', cluster: null }),
    },
    { id: 'fleet.file', group, title: labels.file, keywords: 'yaml import', run: onImportFile },
    {
      id: 'fleet.vault',
      group,
      title: text.vault.open,
      keywords: 'vault keychain lock unlock password key file',
      run: () => onOpenDialog({ kind: 'vault' }),
    },
    ...(fleet?.clusters ?? []).map((cluster) => liveStateAction(cluster, onOpenDialog)),
    ...sites.map(
      ({ id: siteId, name: siteName }): Action => ({
        id: `fleet.secrets ${siteId}`,
        group,
        title: labels.secrets(siteName),
        keywords: 'password key login credential',
        run: () => onOpenDialog({ kind: 'secrets', siteId, siteName, onlyMissing: false }),
      }),
    ),
    ...sites.map(
      ({ id: siteId, name: siteName }): Action => ({
        id: `fleet.login-key ${siteId}`,
        group,
        title: text.loginKey.open(siteName),
        keywords: 'ssh-copy-id authorized_keys password',
        run: () => onOpenDialog({ kind: 'login-key', siteId, siteName }),
      }),
    ),
    ...sites.map(({ id: siteId, name }): Action => {
      const nodes = (fleet?.nodes ?? []).filter((node) => node.siteId === siteId);
      return {
        id: `fleet.host-keys ${siteId}`,
        group,
        title: labels.hostKeys(name),
        keywords: 'host key fingerprint ssh pin login test',
        disabledReason: nodes.length === 0 ? text.hostKeys.noHosts : undefined,
        run: () => onOpenDialog({ kind: 'contact', nodes: withJumpHosts(nodes, fleet?.nodes ?? []) }),
      };
    }),
  ];
}

function liveStateAction(
  cluster: FleetSnapshot['clusters'][number],
  onOpenDialog: FleetActionsRequest['onOpenDialog'],
): Action {
  return {
    id: `fleet.live ${cluster.id}`,
    group: 'do',
    title: liveText.open(cluster.name),
    keywords: 'health refresh capacity etcd certificates',
    run: () => onOpenDialog({ kind: 'live', cluster }),
  };
}
