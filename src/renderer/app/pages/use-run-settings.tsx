import { useState } from 'react';
import type { FleetSnapshot } from '../../../shared/contract/fleet.ts';
import { toWireError, type WireError } from '../../../shared/model/error.ts';
import type { ClusterId } from '../../../shared/model/ids.ts';
import { type OperationId, operationInfo } from '../../../shared/operations/index.ts';
import type { Connection } from '../../api/connection.ts';
import { ProfileDialog } from '../site/profile-dialog.tsx';
import { notConnected } from '../use-connection.ts';

export interface RunSettingsRequest {
  readonly connection: Connection;
  readonly fleet: FleetSnapshot | null;
  readonly clusterId: ClusterId;
  readonly operation: OperationId;
  /** Loads the plan again. */
  readonly reload: () => void;
  /** Also discards the dry run. */
  readonly onStale: () => void;
  readonly onError: (error: WireError | null) => void;
}

/** Edits the timeouts and the onboarding profile of a cluster from its plan. */
export function useRunSettings(request: RunSettingsRequest) {
  const { connection, fleet, clusterId, operation, reload, onStale, onError } = request;
  const [isOpen, setOpen] = useState(false);
  const cluster = fleet?.clusters.find(({ id }) => id === clusterId);
  const onTimeout = (phaseId: string, minutes: number | null) => {
    const state = connection.state();
    if (state.status !== 'open') return onError(notConnected);
    onError(null);
    state.client
      .call('clusters.editTimeouts', { clusterId, timeouts: { [phaseId]: minutes } })
      .then(reload, (failure: unknown) => onError(toWireError(failure)));
  };
  return {
    timeouts: cluster?.timeouts ?? {},
    onTimeout,
    onProfile: operationInfo(operation).usesProfile ? () => setOpen(true) : null,
    dialog:
      isOpen && cluster !== undefined ? (
        <ProfileDialog
          connection={connection}
          cluster={cluster}
          onSaved={onStale}
          onClose={() => setOpen(false)}
          onFailed={onError}
        />
      ) : null,
  };
}
