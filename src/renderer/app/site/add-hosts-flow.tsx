import { useEffect, useMemo, useRef, useState } from 'react';
import type { FleetSnapshot } from '../../../shared/contract/fleet.ts';
import type { LoginChoice } from '../../../shared/contract/hosts.ts';
import { toWireError, type WireError } from '../../../shared/model/error.ts';
import type { ClusterId, SiteId } from '../../../shared/model/ids.ts';
import type { Site } from '../../../shared/model/site.ts';
import type { SourceFile } from '../../../shared/rules/import/source.ts';
import type { Connection } from '../../api/connection.ts';
import { AddHostsDialog } from '../../features/add-hosts/add-hosts-dialog.tsx';
import { NewClusterDialog } from '../../features/add-hosts/new-cluster-dialog.tsx';
import { readTexts } from '../../features/site-file/read-text.ts';
import type { ViewStore } from '../../stores/view/view-store.ts';
import { useMounted } from '../../ui/use-mounted.ts';
import { chooseFiles } from '../file-drop.tsx';
import { notConnected, useConnection, useFailure } from '../use-connection.ts';

export interface AddHostsFlowProps {
  readonly connection: Connection;
  readonly fleet: FleetSnapshot | null;
  readonly view: ViewStore;
  readonly onAdded: (siteId: SiteId, siteName: string) => void;
  readonly onClose: () => void;
  /** Reports a save error that arrives after the dialog was closed. */
  readonly onFailed: (error: WireError) => void;
}

export function AddHostsFlow({ connection, fleet, view, onAdded, onClose, onFailed }: AddHostsFlowProps) {
  const [error, setError] = useState<WireError | null>(null);
  const [adding, setAdding] = useState(false);
  const added = useRef(false);
  const mounted = useMounted();
  const inDialog = (failure: WireError) => {
    setAdding(false);
    setError(failure);
  };
  const reportFailure = useFailure(inDialog, onFailed);
  const sites = fleet?.sites ?? [];
  const loginsOf = useLogins(connection, sites);
  const state = useConnection(connection);
  const client = state.status === 'open' ? state.client : null;
  const bySite = useMemo(() => {
    const hosts = new Map<SiteId, { hostname: string; address: string }[]>();
    for (const { siteId, hostname, internalIp, status, reassignment } of fleet?.nodes ?? []) {
      if (status === 'removed' && reassignment !== 'spare') continue;
      const known = hosts.get(siteId) ?? [];
      known.push({ hostname, address: internalIp });
      hosts.set(siteId, known);
    }
    return hosts;
  }, [fleet]);
  const importFiles = (onFiles: (files: readonly SourceFile[]) => void) =>
    chooseFiles(null, (files) => {
      void readTexts(files).then((read) => {
        if (read.ok) onFiles(read.files);
        setError(
          read.ok ? null : { code: 'bad-input', message: read.message, fix: read.fix, retryable: false },
        );
      });
    });
  return (
    <AddHostsDialog
      sites={sites}
      hostsOf={(siteId) => bySite.get(siteId) ?? noHosts}
      loginsOf={loginsOf}
      scan={(request, listener) => {
        if (client === null) {
          listener.onEnd(notConnected);
          return () => undefined;
        }
        const onEnd = (failure: unknown) => listener.onEnd(failure === null ? null : toWireError(failure));
        return client.stream('hosts.scan', request, { onItem: listener.onItem, onEnd }).close;
      }}
      error={error}
      adding={adding}
      onImportFiles={importFiles}
      onAdd={(request) => {
        if (client === null) return setError(notConnected);
        setAdding(true);
        setError(null);
        const { site } = request;
        const siteName = 'newSite' in site ? site.newSite : sites.find(({ id }) => id === site.siteId)?.name;
        client.call('hosts.add', request).then(({ siteId }) => {
          added.current = true;
          view.setState({ hostsDraft: null });
          if (mounted.current) onAdded(siteId, siteName ?? '');
        }, reportFailure);
      }}
      onClose={onClose}
      previousDraft={view.getState().hostsDraft}
      onKeepDraft={(hostsDraft) => added.current || view.setState({ hostsDraft })}
    />
  );
}

const noHosts: { hostname: string; address: string }[] = [];

export interface NewClusterFlowProps {
  readonly connection: Connection;
  readonly sites: readonly Site[];
  readonly onCreated: (clusterId: ClusterId) => void;
  readonly onClose: () => void;
  /** Reports a save error that arrives after the dialog was closed. */
  readonly onFailed: (error: WireError) => void;
}

export function NewClusterFlow({ connection, sites, onCreated, onClose, onFailed }: NewClusterFlowProps) {
  const [error, setError] = useState<WireError | null>(null);
  const [creating, setCreating] = useState(false);
  const mounted = useMounted();
  const inDialog = (failure: WireError) => {
    setCreating(false);
    setError(failure);
  };
  const reportFailure = useFailure(inDialog, onFailed);
  const loginsOf = useLogins(connection, sites);
  const state = useConnection(connection);
  const client = state.status === 'open' ? state.client : null;
  return (
    <NewClusterDialog
      sites={sites}
      loginsOf={loginsOf}
      error={error}
      creating={creating}
      onCreate={(cluster) => {
        if (client === null) return setError(notConnected);
        setCreating(true);
        setError(null);
        client
          .call('clusters.add', cluster)
          .then(({ clusterId }) => mounted.current && onCreated(clusterId), reportFailure);
      }}
      onClose={onClose}
    />
  );
}

const none: readonly LoginChoice[] = [];

/** The logins of each site. Empty until loaded. */
export function useLogins(
  connection: Connection,
  sites: readonly Site[],
): (siteId: SiteId) => readonly LoginChoice[] {
  const [known, setKnown] = useState<ReadonlyMap<SiteId, readonly LoginChoice[]>>(new Map());
  const state = useConnection(connection);
  const client = state.status === 'open' ? state.client : null;
  const ids = sites.map(({ id }) => id).join(' ');
  // biome-ignore lint/correctness/useExhaustiveDependencies: reload only when the site ids change.
  useEffect(() => {
    let isStale = false;
    for (const { id } of sites) {
      // On failure only a new login can be chosen. Adding the hosts then reports the error.
      client?.call('hosts.logins', { siteId: id }).then(
        (logins) => isStale || setKnown((before) => new Map([...before, [id, logins]])),
        () => undefined,
      );
    }
    return () => {
      isStale = true;
    };
  }, [client, ids]);
  return (siteId) => known.get(siteId) ?? none;
}
