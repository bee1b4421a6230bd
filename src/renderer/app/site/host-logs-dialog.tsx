import { useEffect, useLayoutEffect, useRef, useState } from 'react';
import type { FleetNode } from '../../../shared/contract/fleet.ts';
import { defaultLogLines, type HostLogSource, type HostLogSources } from '../../../shared/contract/log.ts';
import { toWireError, type WireError } from '../../../shared/model/error.ts';
import type { NodeId } from '../../../shared/model/ids.ts';
import { text } from '../../../shared/words/text.ts';
import { stampedFileName } from '../../../shared/words/units.ts';
import type { Client } from '../../api/client.ts';
import type { Connection } from '../../api/connection.ts';
import { Dialog } from '../../ui/dialog.tsx';
import { Choice, Field } from '../../ui/forms/field.tsx';
import { ErrorNote } from '../../ui/notes/note.tsx';
import { saveText } from '../download.ts';
import { notConnected, useConnection } from '../use-connection.ts';
import './host-logs-dialog.css';

const words = text.hostLog;
const lineCounts = [200, 1000, 5000];
/** Older lines are dropped while following, so that the page stays responsive. */
const MAX_LINES = 5000;
const MAX_CHARACTERS = 2_000_000;
const REDRAW_MS = 100;

export interface HostLogsDialogProps {
  readonly connection: Connection;
  readonly node: FleetNode;
  readonly onClose: () => void;
}

/** Shows a log of any host, and follows it. */
export function HostLogsDialog({ connection, node, onClose }: HostLogsDialogProps) {
  const state = useConnection(connection);
  const client = state.status === 'open' ? state.client : null;
  const choices = choicesOf(useSources(client, node.id));
  const [source, setSource] = useState<HostLogSource>({ kind: 'system' });
  const [count, setCount] = useState<number | null>(null);
  const [filter, setFilter] = useState('');
  const lines = count ?? defaultLogLines(source);
  const log = useHostLog(client, { nodeId: node.id, source, lines });
  const shown = log.lines.filter((line) => line.toLowerCase().includes(filter.toLowerCase())).join('\n');
  const title = words.title(node.hostname);
  const save = () =>
    saveText(`${shown}\n`, {
      fileName: stampedFileName(node.hostname, new Date().toISOString(), 'log'),
      type: 'text/plain',
    });
  return (
    <Dialog
      label={title}
      head={<h1>{title}</h1>}
      onClose={onClose}
      foot={
        <>
          <span className="prose" role="status">
            {words.status[log.status]}
          </span>
          <button type="button" className="btn" onClick={log.status === 'stopped' ? log.restart : log.stop}>
            {log.status === 'stopped' ? text.log.notFollowing : text.log.follows}
          </button>
          <button type="button" className="btn" disabled={shown === ''} onClick={save}>
            {text.log.save}
          </button>
          <button type="button" className="btn" data-first onClick={onClose}>
            {text.close}
          </button>
        </>
      }
    >
      <div className="host-log-tools">
        <Choice
          label={words.source}
          value={keyOf(source)}
          options={choices.map(([choice, label]) => [keyOf(choice), label])}
          onChoose={(key) => setSource(choices.find(([choice]) => keyOf(choice) === key)?.[0] ?? source)}
        />
        <Choice
          label={words.lines}
          value={String(lines)}
          options={lineCounts.map((one) => [String(one), String(one)])}
          onChoose={(value) => setCount(Number(value))}
        />
        <Field label={words.filter} value={filter} onType={setFilter} mono />
      </div>
      {log.error === null ? null : <ErrorNote error={log.error} />}
      <LogText key={keyOf(source)} label={title} content={shown === '' ? placeholderOf(log) : shown} />
    </Dialog>
  );
}

function placeholderOf({ lines, status, error }: HostLog): string {
  if (lines.length > 0) return text.log.noMatches;
  return status === 'connecting' || error !== null ? '' : words.empty;
}

/** Stays at the end, unless the user has scrolled up. */
function LogText({ label, content }: { readonly label: string; readonly content: string }) {
  const box = useRef<HTMLElement>(null);
  const isAtEnd = useRef(true);
  // biome-ignore lint/correctness/useExhaustiveDependencies: new content moves the end.
  useLayoutEffect(() => {
    if (isAtEnd.current) box.current?.scrollTo({ top: box.current.scrollHeight });
  }, [content]);
  return (
    <section
      ref={box}
      className="host-log mono small"
      aria-label={label}
      // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it.
      tabIndex={0}
      onScroll={({ currentTarget: { scrollHeight, scrollTop, clientHeight } }) => {
        isAtEnd.current = scrollHeight - scrollTop - clientHeight < 24;
      }}
    >
      {content}
    </section>
  );
}

function keyOf(source: HostLogSource): string {
  return 'name' in source ? `${source.kind} ${source.name}` : source.kind;
}

function choicesOf({ units, pods }: HostLogSources): readonly (readonly [HostLogSource, string])[] {
  return [
    [{ kind: 'system' }, words.system],
    [{ kind: 'boot' }, words.boot],
    [{ kind: 'previous-boot' }, words.previousBoot],
    ...pods.map((name) => [{ kind: 'pod', name }, words.pod(name)] as const),
    ...units.map((name) => [{ kind: 'unit', name }, name] as const),
  ];
}

function useSources(client: Client | null, nodeId: NodeId): HostLogSources {
  const [sources, setSources] = useState<HostLogSources>({ units: [], pods: [] });
  useEffect(() => {
    // The log fails for the same reason, and shows the error.
    client?.call('log.hostSources', { nodeId }).then(setSources, () => undefined);
  }, [client, nodeId]);
  return sources;
}

interface HostLog {
  readonly lines: readonly string[];
  readonly status: keyof typeof words.status;
  readonly error: WireError | null;
}

function useHostLog(
  client: Client | null,
  request: { nodeId: NodeId; source: HostLogSource; lines: number },
) {
  const { nodeId, source, lines } = request;
  const [log, setLog] = useState<HostLog>({ lines: [], status: 'connecting', error: null });
  const [round, setRound] = useState(0);
  const stop = useRef<() => void>(() => undefined);
  // biome-ignore lint/correctness/useExhaustiveDependencies: a new round opens the stream again.
  useEffect(() => {
    if (client === null) return setLog((before) => ({ ...before, status: 'stopped', error: notConnected }));
    setLog({ lines: [], status: 'connecting', error: null });
    const onEnd = (error: unknown) =>
      setLog((before) => ({
        ...before,
        status: 'stopped',
        error: error === null ? null : toWireError(error),
      }));
    const onItem = (added: readonly string[]) => {
      setLog((before) => ({ lines: newest([...before.lines, ...added]), status: 'following', error: null }));
      return new Promise<void>((resolve) => setTimeout(resolve, REDRAW_MS));
    };
    const stream = client.stream('log.host', { nodeId, source, lines, follow: true }, { onItem, onEnd });
    stop.current = () => {
      stream.close();
      onEnd(null);
    };
    return () => stream.close();
  }, [client, nodeId, source, lines, round]);
  return { ...log, stop: () => stop.current(), restart: () => setRound(round + 1) };
}

function newest(lines: readonly string[]): readonly string[] {
  let characters = 0;
  const lastDropped = lines.findLastIndex((line) => {
    characters += line.length;
    return characters > MAX_CHARACTERS;
  });
  return lines.slice(lastDropped + 1).slice(-MAX_LINES);
}
