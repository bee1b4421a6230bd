import { useEffect, useState } from 'react';
import type { OutputOf } from '../../../shared/contract/contract.ts';
import type { FleetSnapshot } from '../../../shared/contract/fleet.ts';
import type { RunSnapshot } from '../../../shared/contract/runs.ts';
import { toWireError, type WireError } from '../../../shared/model/error.ts';
import type { RunId } from '../../../shared/model/ids.ts';
import type { Connection } from '../../api/connection.ts';
import { HistoryScreen } from '../../features/history/history-screen.tsx';
import { compareRuns } from '../../features/history/run-comparison.tsx';
import { useNow } from '../../ui/time.ts';
import { hashOf } from '../route.ts';
import { useConnection } from '../use-connection.ts';

/** The screen says so if there are more runs than this. */
const LIMIT = 500;

export interface HistoryPageProps {
  readonly connection: Connection;
  readonly fleet: FleetSnapshot | null;
}

export function HistoryPage({ connection, fleet }: HistoryPageProps) {
  const state = useConnection(connection);
  const client = state.status === 'open' ? state.client : null;
  const [listed, setListed] = useState<OutputOf<'runs.list'> | null>(null);
  const [error, setError] = useState<WireError | null>(null);
  const [selected, setSelected] = useState<readonly RunId[]>([]);
  const [snapshots, setSnapshots] = useState<readonly RunSnapshot[]>([]);
  // Reload the list when a run starts or changes status, not on every event.
  const runStatuses = (fleet?.runs ?? []).map(({ run }) => `${run.id} ${run.status}`).join();
  // biome-ignore lint/correctness/useExhaustiveDependencies: `runStatuses` decides when to reload.
  useEffect(() => {
    let isStale = false;
    client?.call('runs.list', { clusterId: null, limit: LIMIT }).then(
      (answer) => {
        if (isStale) return;
        setListed(answer);
        setError(null);
      },
      (failure: unknown) => isStale || setError(toWireError(failure)),
    );
    return () => {
      isStale = true;
    };
  }, [client, runStatuses]);
  const toggle = (runId: RunId) => {
    const isSelected = selected.includes(runId);
    // Selecting a third run replaces the one selected first.
    setError(null);
    setSelected(isSelected ? selected.filter((id) => id !== runId) : [...selected, runId].slice(-2));
    if (isSelected || client === null) return;
    client.call('runs.snapshot', { runId }).then(
      (snapshot) => setSnapshots((before) => [...before.filter(({ run }) => run.id !== runId), snapshot]),
      (failure: unknown) => setError(toWireError(failure)),
    );
  };
  const [one, other] = selected.flatMap((id) => snapshots.find(({ run }) => run.id === id) ?? []);
  return (
    <HistoryScreen
      runs={listed?.runs ?? null}
      more={listed?.more ?? false}
      error={error}
      nowMs={useNow()}
      selected={selected}
      onSelect={toggle}
      comparison={one === undefined || other === undefined ? null : compareRuns(one, other)}
      hrefOf={(runId) => hashOf({ screen: 'run', runId })}
    />
  );
}
