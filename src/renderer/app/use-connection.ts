import { useEffect, useState, useSyncExternalStore } from 'react';
import type { About } from '../../shared/contract/app.ts';
import { toWireError, type WireError } from '../../shared/model/error.ts';
import type { RunId } from '../../shared/model/ids.ts';
import { text } from '../../shared/words/text.ts';
import type { Connection, ConnectionState } from '../api/connection.ts';
import { type FollowedRun, followRun } from '../stores/projections/run-store.ts';
import { useMounted } from '../ui/use-mounted.ts';

/** The error for a request made while disconnected. */
export const notConnected: WireError = { code: 'internal', ...text.notConnected, retryable: true };

/** Reports an error in the dialog while it is open, and on the page after that. A request continues when its dialog is closed. */
export function useFailure(inDialog: (error: WireError) => void, elsewhere: (error: WireError) => void) {
  const mounted = useMounted();
  return (failure: unknown) => (mounted.current ? inDialog : elsewhere)(toWireError(failure));
}

export function useConnection(connection: Connection): ConnectionState {
  return useSyncExternalStore(connection.onDidChange, connection.state);
}

export function useAbout(connection: Connection): About | null {
  const [about, setAbout] = useState<About | null>(null);
  const state = useConnection(connection);
  useEffect(() => {
    if (state.status !== 'open') return;
    // On failure the details stay empty. The screen already shows the connection error.
    state.client.call('app.about', {}).then(setAbout, () => undefined);
  }, [state]);
  return about;
}

/** Follows a run while the component is mounted. */
export function useRun(connection: Connection, runId: RunId): FollowedRun | null {
  const [followed, setFollowed] = useState<FollowedRun | null>(null);
  useEffect(() => {
    const next = followRun(connection, runId, () => Date.now());
    setFollowed(next);
    return next.stop;
  }, [connection, runId]);
  return followed;
}
