import { useEffect, useState } from 'react';
import type { VaultStatus } from '../../../shared/contract/vault.ts';
import { toWireError, type WireError } from '../../../shared/model/error.ts';
import type { Connection } from '../../api/connection.ts';
import { VaultDialog } from '../../features/vault/vault-dialog.tsx';
import { notConnected, useConnection } from '../use-connection.ts';

/**
 * Null until loaded.
 * @param dialog the status is reloaded when this changes, because a dialog may have changed the vault.
 */
export function useVaultStatus(connection: Connection, dialog?: unknown): VaultStatus | null {
  const [status, setStatus] = useState<VaultStatus | null>(null);
  const state = useConnection(connection);
  // biome-ignore lint/correctness/useExhaustiveDependencies: `dialog` only triggers a reload.
  useEffect(() => {
    if (state.status !== 'open') return;
    // On failure, keep the last status. The screen already shows the connection error.
    state.client.call('vault.status', {}).then(setStatus, () => undefined);
  }, [state, dialog]);
  return status;
}

/** Unlocks the stored secrets and sets their passphrase. The window does not keep the passphrase. */
export function VaultFlow({
  connection,
  onClose,
}: {
  readonly connection: Connection;
  readonly onClose: () => void;
}) {
  const loaded = useVaultStatus(connection);
  const [changed, setChanged] = useState<VaultStatus | null>(null);
  const [error, setError] = useState<WireError | null>(null);
  const [busy, setBusy] = useState(false);
  const state = useConnection(connection);
  const status = changed ?? loaded;
  if (status === null) return null;
  const change = async (work: (client: Client) => Promise<VaultStatus>) => {
    if (state.status !== 'open') return setError(notConnected);
    setBusy(true);
    setError(null);
    try {
      setChanged(await work(state.client));
    } catch (failure) {
      setError(toWireError(failure));
    } finally {
      setBusy(false);
    }
  };
  return (
    <VaultDialog
      status={status}
      error={error}
      busy={busy}
      onUnlock={(passphrase) =>
        void change(async (client) => {
          const unlocked = await client.call('vault.unlock', { passphrase });
          onClose();
          return unlocked;
        })
      }
      onSet={(request) => void change((client) => client.call('vault.setPassphrase', request))}
      onRemove={() => void change((client) => client.call('vault.removePassphrase', {}))}
      onClose={onClose}
    />
  );
}

type Client = Extract<ReturnType<typeof useConnection>, { readonly status: 'open' }>['client'];
