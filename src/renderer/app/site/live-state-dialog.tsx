import { useContext, useEffect, useState } from 'react';
import { toWireError, type WireError } from '../../../shared/model/error.ts';
import type { ClusterId } from '../../../shared/model/ids.ts';
import { knownValue, type LiveState } from '../../../shared/model/live-state.ts';
import {
  type LiveSection,
  liveProblems,
  liveSections,
  liveText,
  metadataText,
} from '../../../shared/words/live-state.ts';
import { text } from '../../../shared/words/text.ts';
import type { Client } from '../../api/client.ts';
import type { Connection } from '../../api/connection.ts';
import { Dialog } from '../../ui/dialog.tsx';
import { LiveStatesContext } from '../../ui/live-summary.tsx';
import { ErrorNote, Note } from '../../ui/notes/note.tsx';
import { timeOfDay, useNow } from '../../ui/time.ts';
import { notConnected, useConnection } from '../use-connection.ts';
import './live-state-dialog.css';

export interface LiveStateDialogProps {
  readonly connection: Connection;
  readonly cluster: { readonly id: ClusterId; readonly name: string };
  readonly onClose: () => void;
}

/** Reads all nodes of a cluster when it opens and on Refresh, never on a timer. That also tries a rejected login again. */
export function LiveStateDialog({ connection, cluster, onClose }: LiveStateDialogProps) {
  const link = useConnection(connection);
  const { last, isReading, error, refresh } = useLiveState(
    link.status === 'open' ? link.client : null,
    cluster.id,
  );
  const now = useNow();
  const title = liveText.title(cluster.name);
  return (
    <Dialog
      label={title}
      head={<h1>{title}</h1>}
      onClose={onClose}
      foot={
        <>
          <span className="prose">
            {last === null ? '' : liveText.age(timeOfDay(last.state.readAt), now - last.receivedAtMs)}{' '}
            <span role="status">{isReading ? liveText.reading : ''}</span>
          </span>
          <span className="push" />
          <button type="button" className="btn" aria-disabled={isReading} onClick={refresh}>
            {liveText.refresh}
          </button>
          <button type="button" className="btn" data-first onClick={onClose}>
            {text.close}
          </button>
        </>
      }
    >
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it. */}
      <section className="live-state" aria-label={title} tabIndex={0}>
        <ErrorNote error={error} />
        {last === null ? null : <Sections state={last.state} />}
      </section>
    </Dialog>
  );
}

function Sections({ state }: { readonly state: LiveState }) {
  const problems = liveProblems(state);
  const nodes = knownValue(state.nodes) ?? [];
  return (
    <>
      {problems.length === 0 ? (
        <Note tone="green" mark="done" title={liveText.noProblems} />
      ) : (
        <Note tone="ochre" mark="warns" title={liveText.attention}>
          <ul className="prose">
            {[...new Set(problems)].map((problem) => (
              <li key={problem}>{problem}</li>
            ))}
          </ul>
        </Note>
      )}
      {liveSections(state).map((section) => (
        <Section key={section.title} {...section} />
      ))}
      {nodes.length === 0 ? null : (
        <div>
          <h2 className="caption">{liveText.labels}</h2>
          {nodes.map(({ name, labels, annotations }) => (
            <details key={name}>
              <summary>{name}</summary>
              <pre className="mono small">{metadataText(labels, annotations)}</pre>
            </details>
          ))}
        </div>
      )}
    </>
  );
}

function Section({ title, headers, rows, note }: LiveSection) {
  return (
    <div>
      <h2 className="caption">{title}</h2>
      {note === null ? null : <p className="prose">{note}</p>}
      {rows.length === 0 ? null : (
        <table aria-label={title}>
          <thead>
            <tr>
              {headers.map((header) => (
                <th key={header}>{header}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((row) => (
              <tr key={row.join()}>
                {headers.map((header, column) => (
                  <td key={header}>{row[column]}</td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </div>
  );
}

/** The last reading stays visible while the next one is in progress, and if that fails. */
function useLiveState(client: Client | null, clusterId: ClusterId) {
  const [last, setLast] = useState<{ state: LiveState; receivedAtMs: number } | null>(null);
  const [error, setError] = useState<WireError | null>(null);
  const [isReading, setReading] = useState(true);
  const { add } = useContext(LiveStatesContext);
  useEffect(() => {
    if (!isReading) return;
    let isCurrent = true;
    const end = (failure: WireError | null) => {
      if (!isCurrent) return;
      setError(failure);
      setReading(false);
    };
    if (client === null) return end(notConnected);
    client.call('clusters.live', { clusterId }).then(
      (state) => {
        add(clusterId, state);
        if (isCurrent) setLast({ state, receivedAtMs: Date.now() });
        end(null);
      },
      (failure: unknown) => end(toWireError(failure)),
    );
    return () => {
      isCurrent = false;
    };
  }, [client, clusterId, isReading, add]);
  return { last, error, isReading, refresh: () => setReading(true) };
}
