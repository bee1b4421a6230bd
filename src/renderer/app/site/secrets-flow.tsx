import { useEffect, useState } from 'react';
import type { RequiredSecret } from '../../../shared/contract/sites.ts';
import { toWireError, type WireError } from '../../../shared/model/error.ts';
import type { SiteId } from '../../../shared/model/ids.ts';
import type { Connection } from '../../api/connection.ts';
import { SecretsDialog } from '../../features/site-file/secrets-dialog.tsx';
import { notConnected, useConnection } from '../use-connection.ts';

export interface SecretsFlowProps {
  readonly connection: Connection;
  readonly siteId: SiteId;
  readonly siteName: string;
  /** Show the dialog only if a secret is missing. */
  readonly onlyMissing: boolean;
  readonly onLoginKey: () => void;
  readonly onClose: () => void;
}

/** Lists the secrets a site needs and sends them to the vault. Values are never read back. */
export function SecretsFlow({
  connection,
  siteId,
  siteName,
  onlyMissing,
  onLoginKey,
  onClose,
}: SecretsFlowProps) {
  const [secrets, setSecrets] = useState<readonly RequiredSecret[] | null>(null);
  const [error, setError] = useState<WireError | null>(null);
  const state = useConnection(connection);
  const client = state.status === 'open' ? state.client : null;
  // biome-ignore lint/correctness/useExhaustiveDependencies: `onClose` changes on every render.
  useEffect(() => {
    let isStale = false;
    client?.call('sites.secrets', { siteId }).then(
      (list) => {
        if (isStale) return;
        if (onlyMissing && list.every(({ isGiven, isOptional }) => isGiven || isOptional)) onClose();
        else setSecrets(list);
      },
      (failure: unknown) => isStale || setError(toWireError(failure)),
    );
    return () => {
      isStale = true;
    };
  }, [client, siteId, onlyMissing]);
  const submit = ({ kind, id }: RequiredSecret, value: string) => {
    if (client === null) return setError(notConnected);
    setError(null);
    client
      .call('sites.setSecret', { siteId, kind, id, value })
      .then(() => client.call('sites.secrets', { siteId }))
      .then(setSecrets, (failure: unknown) => setError(toWireError(failure)));
  };
  if (secrets === null && error === null) return null;
  const shown = { siteName, error, secrets: secrets ?? [] };
  return <SecretsDialog {...shown} onSubmit={submit} onLoginKey={onLoginKey} onClose={onClose} />;
}
