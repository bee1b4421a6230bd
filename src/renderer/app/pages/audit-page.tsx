import { useEffect, useState } from 'react';
import type { OutputOf } from '../../../shared/contract/contract.ts';
import type { FleetSnapshot } from '../../../shared/contract/fleet.ts';
import { toWireError, type WireError } from '../../../shared/model/error.ts';
import type { Connection } from '../../api/connection.ts';
import { AuditScreen } from '../../features/history/audit-screen.tsx';
import { useNow } from '../../ui/time.ts';
import { useConnection } from '../use-connection.ts';

/** The screen says so if there are more entries than this. */
const LIMIT = 500;

export interface AuditPageProps {
  readonly connection: Connection;
  readonly fleet: FleetSnapshot | null;
}

export function AuditPage({ connection, fleet }: AuditPageProps) {
  const state = useConnection(connection);
  const client = state.status === 'open' ? state.client : null;
  const [audit, setAudit] = useState<OutputOf<'app.audit'> | null>(null);
  const [error, setError] = useState<WireError | null>(null);
  const [search, setSearch] = useState('');
  // biome-ignore lint/correctness/useExhaustiveDependencies: a change to the fleet often adds an entry, so reload.
  useEffect(() => {
    let isOutdated = false;
    client?.call('app.audit', { search, limit: LIMIT }).then(
      (answer) => {
        if (isOutdated) return;
        setAudit(answer);
        setError(null);
      },
      (failure: unknown) => isOutdated || setError(toWireError(failure)),
    );
    return () => {
      isOutdated = true;
    };
  }, [client, search, fleet]);
  return <AuditScreen {...{ audit, error, search }} nowMs={useNow()} onSearch={setSearch} />;
}
