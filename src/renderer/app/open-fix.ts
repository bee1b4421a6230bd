import type { FleetSnapshot } from '../../shared/contract/fleet.ts';
import type { ClusterId } from '../../shared/model/ids.ts';
import type { QuickFix } from '../../shared/rules/runs/quick-fix.ts';
import { withJumpHosts } from '../features/host-keys/jump-hosts.ts';
import type { TopologyStore } from '../stores/view/topology-store.ts';
import { navigate } from './route.ts';
import { showHost } from './show-host.ts';
import type { SiteDialog } from './site/site-dialogs.tsx';

export interface FixContext {
  readonly clusterId: ClusterId;
  readonly fleet: FleetSnapshot | null;
  readonly draftOf: (clusterId: ClusterId) => TopologyStore;
  readonly onOpenDialog: (dialog: SiteDialog) => void;
}

/** Opens the form that fixes a problem. Host names are looked up within the cluster, because other sites can use the same names. */
export function openFix(quickFix: QuickFix, { clusterId, fleet, draftOf, onOpenDialog }: FixContext): void {
  const hosts = 'hosts' in quickFix ? quickFix.hosts : [];
  const all = fleet?.nodes ?? [];
  const nodes = all.filter((node) => node.clusterId === clusterId && hosts.includes(node.hostname));
  if (quickFix.kind === 'contact') {
    onOpenDialog({ kind: 'contact', nodes: withJumpHosts(nodes, all) });
    return;
  }
  if (quickFix.kind === 'secrets') {
    const siteId = fleet?.clusters.find(({ id }) => id === clusterId)?.siteId;
    const site = fleet?.sites.find(({ id }) => id === siteId);
    if (site !== undefined)
      onOpenDialog({ kind: 'secrets', siteId: site.id, siteName: site.name, onlyMissing: false });
    return;
  }
  const [first] = nodes;
  if (first === undefined) navigate({ screen: 'topology', clusterId });
  else showHost(draftOf(clusterId), clusterId, first.id);
}
