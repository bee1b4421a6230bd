import { useEffect, useState } from 'react';
import type { RequiredSecret } from '../../../shared/contract/sites.ts';
import { toWireError, type WireError } from '../../../shared/model/error.ts';
import type { SiteId } from '../../../shared/model/ids.ts';
import type { LoginKeyHost, LoginKeyStatus } from '../../../shared/model/login-key.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { text } from '../../../shared/words/text.ts';
import type { Client } from '../../api/client.ts';
import type { Connection } from '../../api/connection.ts';
import { SecretField } from '../../features/site-file/secrets-dialog.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Mark, type MarkName } from '../../ui/mark.tsx';
import { ErrorBody, ErrorNote } from '../../ui/notes/note.tsx';
import { notConnected, useConnection } from '../use-connection.ts';

const words = text.loginKey;

const marks: Readonly<Record<LoginKeyHost['state'], MarkName>> = {
  installed: 'done',
  absent: 'queued',
  unknown: 'warns',
  left: 'warns',
};

export interface LoginKeyDialogProps {
  readonly connection: Connection;
  readonly siteId: SiteId;
  readonly siteName: string;
  readonly onClose: () => void;
}

/** Installs and removes the key that replaces the passwords of a site. Both need the passwords, so they can be entered here. */
export function LoginKeyDialog({ connection, siteId, siteName, onClose }: LoginKeyDialogProps) {
  const { status, passwords, error, busy, change, submit } = useLoginKey(connection, siteId);
  const title = words.title(visible(siteName));
  const isIdle = status !== null && busy === null;
  return (
    <Dialog
      label={title}
      head={<h1>{title}</h1>}
      onClose={onClose}
      foot={
        <>
          <span className="prose" role="status">
            {busy === null ? status && words.summary(status) : words.busy[busy]}
          </span>
          <span className="push" />
          <button type="button" className="btn" data-first onClick={onClose}>
            {text.close}
          </button>
          <button
            type="button"
            className="btn"
            disabled={!isIdle || !status.hasKey}
            onClick={() => change('remove')}
          >
            {words.remove}
          </button>
          <button
            type="button"
            className="btn primary"
            disabled={!isIdle || !status.isAllowed || status.hosts.length === 0}
            onClick={() => change('install')}
          >
            {words.install}
          </button>
        </>
      }
    >
      <p className="prose">{words.intro}</p>
      <ErrorNote error={error} />
      {passwords.map((secret) => (
        <SecretField key={secret.id} secret={secret} onSubmit={submit} />
      ))}
      {status === null ? null : <HostList status={status} />}
    </Dialog>
  );
}

function HostList({ status: { hosts, isAllowed, sudoLogins } }: { readonly status: LoginKeyStatus }) {
  const notes = [
    ...(isAllowed ? [] : [words.turnedOff]),
    ...(hosts.length === 0 ? [words.noHosts] : []),
    ...sudoLogins.map(words.sudo),
  ];
  return (
    <>
      {notes.map((note) => (
        <p key={note} className="prose">
          <b>{visible(note)}</b>
        </p>
      ))}
      <ul className="site-changes">
        {hosts.map((host) => (
          <li key={`${host.user}@${host.host}`}>
            <Mark name={host.error === null ? marks[host.state] : 'failed'} label="" />
            <div>
              <b>{host.host}</b> <span className="muted">({host.user})</span> {words.state(host)}
              <ErrorBody error={host.error} />
            </div>
          </li>
        ))}
      </ul>
    </>
  );
}

function useLoginKey(connection: Connection, siteId: SiteId) {
  const state = useConnection(connection);
  const client = state.status === 'open' ? state.client : null;
  const [status, setStatus] = useState<LoginKeyStatus | null>(null);
  const [secrets, setSecrets] = useState<readonly RequiredSecret[]>([]);
  const [error, setError] = useState<WireError | null>(null);
  const [busy, setBusy] = useState<'install' | 'remove' | null>(null);
  const request = async (work: (connected: Client) => Promise<unknown>) => {
    if (client === null) return setError(notConnected);
    setError(null);
    try {
      await work(client);
      setSecrets(await client.call('sites.secrets', { siteId }));
    } catch (failure) {
      setError(toWireError(failure));
    }
  };
  // biome-ignore lint/correctness/useExhaustiveDependencies: load once per connection.
  useEffect(() => {
    void request((connected) => connected.call('loginKey.status', { siteId }).then(setStatus));
  }, [client, siteId]);
  return {
    status,
    error,
    busy,
    passwords: secrets.filter(({ kind }) => kind === 'credential-password'),
    change: (action: 'install' | 'remove') => {
      setBusy(action);
      void request((connected) => connected.call(`loginKey.${action}`, { siteId }).then(setStatus)).then(() =>
        setBusy(null),
      );
    },
    submit: ({ kind, id }: RequiredSecret, value: string) =>
      void request((connected) => connected.call('sites.setSecret', { siteId, kind, id, value })),
  };
}
