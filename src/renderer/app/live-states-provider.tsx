import { type ReactNode, useEffect, useMemo, useState } from 'react';
import { useStore } from 'zustand';
import type { Connection } from '../api/connection.ts';
import type { FleetStore } from '../stores/projections/fleet-store.ts';
import { createLiveStates } from '../stores/projections/live-states.ts';
import type { ViewStore } from '../stores/view/view-store.ts';
import { LiveStatesContext } from '../ui/live-summary.tsx';
import { notConnected } from './use-connection.ts';

/** Rows that scroll past between two checks are not read. */
const CHECK_MS = 1000;

export interface LiveStatesProviderProps {
  readonly connection: Connection;
  readonly fleet: FleetStore;
  readonly view: ViewStore;
  readonly children: ReactNode;
}

/** Refreshes the live state of the visible clusters, unless the window is hidden or the user has turned that off. */
export function LiveStatesProvider({ connection, fleet, view, children }: LiveStatesProviderProps) {
  const [{ store, watch, refresh, add }] = useState(() =>
    createLiveStates({
      read: async (clusterId) => {
        const state = connection.state();
        if (state.status !== 'open') throw new Error(notConnected.message);
        return state.client.call('clusters.live', { clusterId, isBackground: true });
      },
      fleet: () => {
        const { known, connected } = fleet.getState();
        return connected && !document.hidden && !view.getState().manualRefresh ? known : null;
      },
      nowMs: () => Date.now(),
    }),
  );
  useEffect(() => {
    const timer = setInterval(refresh, CHECK_MS);
    return () => clearInterval(timer);
  }, [refresh]);
  const readings = useStore(store);
  const isAutomatic = useStore(view, (state) => !state.manualRefresh);
  const value = useMemo(() => {
    const onAutomatic = (isOn: boolean) => view.setState({ manualRefresh: !isOn });
    return { readings, isAutomatic, watch, add, onAutomatic };
  }, [readings, isAutomatic, watch, add, view]);
  return <LiveStatesContext value={value}>{children}</LiveStatesContext>;
}
