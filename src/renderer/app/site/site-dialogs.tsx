import { useState } from 'react';
import type { FleetCluster, FleetNode, FleetSnapshot } from '../../../shared/contract/fleet.ts';
import { MAX_VERIFIED_HOSTS } from '../../../shared/contract/host-verification.ts';
import type { WireError } from '../../../shared/model/error.ts';
import type { SiteId } from '../../../shared/model/ids.ts';
import { manage } from '../../../shared/operations/manage.ts';
import { text } from '../../../shared/words/text.ts';
import type { Connection } from '../../api/connection.ts';
import { withJumpHosts } from '../../features/host-keys/jump-hosts.ts';
import type { ViewStore } from '../../stores/view/view-store.ts';
import { ConfirmDialog } from '../../ui/dialog.tsx';
import { ErrorNote } from '../../ui/notes/note.tsx';
import { focusWhenShown } from '../focus.ts';
import { navigate, planRoute } from '../route.ts';
import { AddHostsFlow, NewClusterFlow } from './add-hosts-flow.tsx';
import { AdoptDialog } from './adopt-dialog.tsx';
import { HostKeysFlow, type HostKeysFlowProps } from './host-keys-flow.tsx';
import { HostLogsDialog } from './host-logs-dialog.tsx';
import { LiveStateDialog, type LiveStateDialogProps } from './live-state-dialog.tsx';
import { LoginKeyDialog } from './login-key-dialog.tsx';
import { SecretsFlow } from './secrets-flow.tsx';
import { VaultFlow } from './vault-flow.tsx';

export type SiteDialog =
  | { readonly kind: 'contact'; readonly nodes: readonly FleetNode[] }
  | { readonly kind: 'adopt'; readonly cluster: FleetCluster | null }
  | { readonly kind: 'live'; readonly cluster: LiveStateDialogProps['cluster'] }
  | { readonly kind: 'logs'; readonly node: FleetNode }
  | { readonly kind: 'hosts' | 'cluster' | 'vault' }
  | { readonly kind: 'login-key'; readonly siteId: SiteId; readonly siteName: string }
  | {
      readonly kind: 'secrets';
      readonly siteId: SiteId;
      readonly siteName: string;
      readonly onlyMissing: boolean;
    };

export interface SiteDialogsProps {
  readonly connection: Connection;
  readonly fleet: FleetSnapshot | null;
  readonly view: ViewStore;
  readonly dialog: SiteDialog | null;
  readonly onOpenDialog: (next: SiteDialog | null) => void;
}

/** A save error that arrived after its dialog was closed. */
interface SaveFailure {
  readonly kind: 'hosts' | 'cluster';
  readonly error: WireError;
}

/** Shows one dialog at a time, plus any error from a dialog that is already closed. */
export function SiteDialogs(props: SiteDialogsProps) {
  const [failed, setFailed] = useState<SaveFailure | null>(null);
  const close = () => setFailed(null);
  const labels = failed?.kind === 'cluster' ? text.newCluster : text.addHosts;
  return (
    <>
      {props.dialog === null ? null : <OpenDialog {...props} dialog={props.dialog} onFailed={setFailed} />}
      {failed === null ? null : (
        <ConfirmDialog
          title={labels.failed}
          cancelLabel={text.close}
          answers={[
            {
              label: labels.back,
              tone: 'primary',
              onAnswer: () => {
                close();
                props.onOpenDialog({ kind: failed.kind });
              },
            },
          ]}
          onClose={close}
        >
          <ErrorNote error={failed.error} />
        </ConfirmDialog>
      )}
    </>
  );
}

type OpenDialogProps = SiteDialogsProps & {
  readonly dialog: SiteDialog;
  readonly onFailed: (failed: SaveFailure) => void;
};

function OpenDialog({ connection, fleet, view, dialog, onOpenDialog, onFailed }: OpenDialogProps) {
  const close = () => onOpenDialog(null);
  const { nodes, sites } = fleet ?? { nodes: [], sites: [] };
  switch (dialog.kind) {
    case 'hosts':
      return (
        <AddHostsFlow
          connection={connection}
          fleet={fleet}
          view={view}
          onAdded={(siteId, siteName) =>
            onOpenDialog({ kind: 'secrets', siteId, siteName, onlyMissing: true })
          }
          onClose={close}
          onFailed={(error) => onFailed({ kind: 'hosts', error })}
        />
      );
    case 'contact':
      return (
        <VerifyHosts
          connection={connection}
          nodes={dialog.nodes}
          all={nodes}
          onAdd={() => onOpenDialog({ kind: 'hosts' })}
          onClose={close}
        />
      );
    case 'cluster':
      return (
        <NewClusterFlow
          connection={connection}
          sites={sites}
          onCreated={(clusterId) => {
            close();
            navigate({ screen: 'topology', clusterId });
            focusWhenShown('[data-canvas-title]');
          }}
          onClose={close}
          onFailed={(error) => onFailed({ kind: 'cluster', error })}
        />
      );
    case 'adopt':
      return (
        <AdoptDialog
          connection={connection}
          fleet={fleet}
          cluster={dialog.cluster}
          onManage={(clusterId) => {
            close();
            navigate(planRoute(clusterId, manage.id));
          }}
          onVerifyKeys={(nodes) =>
            onOpenDialog({ kind: 'contact', nodes: withJumpHosts(nodes, fleet?.nodes ?? []) })
          }
          onClose={close}
        />
      );
    case 'secrets':
      return (
        <SecretsFlow
          {...dialog}
          connection={connection}
          onLoginKey={() => onOpenDialog({ ...dialog, kind: 'login-key' })}
          onClose={close}
        />
      );
    case 'login-key':
      return <LoginKeyDialog key={dialog.siteId} {...dialog} connection={connection} onClose={close} />;
    case 'logs':
      return (
        <HostLogsDialog key={dialog.node.id} connection={connection} node={dialog.node} onClose={close} />
      );
    case 'live':
      return (
        <LiveStateDialog
          key={dialog.cluster.id}
          connection={connection}
          cluster={dialog.cluster}
          onClose={close}
        />
      );
    case 'vault':
      return <VaultFlow connection={connection} onClose={close} />;
  }
}

interface VerifyHostsProps extends Omit<HostKeysFlowProps, 'initialMessage'> {
  readonly onAdd: () => void;
}

/** Limits the number of hosts per request, and explains an empty list. */
function VerifyHosts({ nodes, onAdd, ...flow }: VerifyHostsProps) {
  const labels = text.hostKeys;
  if (nodes.length > 0) {
    const initialMessage =
      nodes.length > MAX_VERIFIED_HOSTS ? labels.onlyFirst(MAX_VERIFIED_HOSTS, nodes.length) : null;
    return (
      <HostKeysFlow {...flow} nodes={nodes.slice(0, MAX_VERIFIED_HOSTS)} initialMessage={initialMessage} />
    );
  }
  return (
    <ConfirmDialog
      title={labels.title}
      cancelLabel={text.close}
      answers={[{ label: text.addHosts.button, tone: 'primary', onAnswer: onAdd }]}
      onClose={flow.onClose}
    >
      <p className="prose dialog-text">{labels.noHostsFound}</p>
    </ConfirmDialog>
  );
}
