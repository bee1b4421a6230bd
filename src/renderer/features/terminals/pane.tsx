import { type DragEvent, useEffect, useRef, useState } from 'react';
import type { FleetNode } from '../../../shared/contract/fleet.ts';
import type { Terminal } from '../../../shared/contract/terminals.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { describeFix } from '../../../shared/words/fixes.ts';
import { text } from '../../../shared/words/text.ts';
import type { Box } from '../../stores/view/terminal-layout.ts';
import { HostName } from '../../ui/hosts/host-name.tsx';
import { isDialogOpen } from '../../ui/keyboard.ts';
import { Mark } from '../../ui/mark.tsx';
import { Message } from '../../ui/notes/message.tsx';
import { useNow } from '../../ui/time.ts';
import type { TerminalManager } from './terminal-manager.ts';

const words = text.terminals;

export interface PaneProps {
  readonly terminal: Terminal;
  readonly node: FleetNode | undefined;
  readonly box: Box;
  readonly manager: TerminalManager;
  readonly isFocused: boolean;
  /** Null if there is no broadcast. */
  readonly broadcast: 'receives' | 'excluded' | null;
  readonly isSearched: boolean;
  readonly onDrop: (files: readonly File[]) => void;
  readonly onOpenAgain: () => void;
}

export function Pane(props: PaneProps) {
  const { terminal, node, box, manager, isFocused, broadcast } = props;
  const { id, hostname, state } = terminal;
  const screen = useRef<HTMLDivElement>(null);
  const [dropping, setDropping] = useState(false);
  useEffect(() => {
    if (screen.current !== null) void manager.view(id).mount(screen.current);
  }, [manager, id]);
  useEffect(() => {
    if (isFocused && !isDialogOpen()) manager.view(id).focus();
  }, [manager, id, isFocused]);
  const onDrop = (event: DragEvent) => {
    event.preventDefault();
    setDropping(false);
    props.onDrop([...event.dataTransfer.files]);
  };
  const place = {
    left: `${box.left * 100}%`,
    top: `${box.top * 100}%`,
    width: `${box.width * 100}%`,
    height: `${box.height * 100}%`,
  };
  return (
    <section
      className={`pane ${isFocused ? 'focused' : ''} ${broadcast ?? ''} ${state.kind}`}
      data-terminal={hostname}
      data-terminal-state={state.kind}
      aria-label={words.inputOf(hostname)}
      style={place}
    >
      <header className="pane-head">
        {node === undefined || node.clusterId === null ? null : <Mark name={node.status} label="" />}
        <HostName name={hostname} />
        <span className="small muted pane-role">{roleOf(node, terminal)}</span>
        <span className="push" />
        {terminal.recording?.stopped === null ? (
          <span className="tag tone-red">● {words.recording}</span>
        ) : null}
        {broadcast === 'receives' ? <span className="caption tone-ochre">{words.receives}</span> : null}
        {broadcast === 'excluded' ? <span className="tag">{words.excluded}</span> : null}
        <button
          type="button"
          className="pane-close"
          aria-label={`${words.closePane}: ${hostname}`}
          onClick={() => manager.close(id)}
        >
          ✕
        </button>
      </header>
      {/* biome-ignore lint/a11y/noStaticElementInteractions: this is a drop target; keyboard users have the "Send a file" button. */}
      <div
        ref={screen}
        className={`pane-screen ${dropping ? 'dropping' : ''}`}
        data-region="pane"
        onDragOver={(event) => {
          event.preventDefault();
          setDropping(true);
        }}
        onDragLeave={() => setDropping(false)}
        onDrop={onDrop}
      />
      {dropping ? <div className="pane-drop prose">{words.drop(hostname)}</div> : null}
      {props.isSearched ? <FindBox manager={manager} terminal={terminal} /> : null}
      <PaneNotice terminal={terminal} manager={manager} onOpenAgain={props.onOpenAgain} />
    </section>
  );
}

function roleOf(node: FleetNode | undefined, { user }: Terminal): string {
  const role = node?.role == null ? '' : node.isInitial ? text.fleet.initial : words.roles[node.role];
  return [role, user && words.user(user)].filter((word) => word !== '').join(' · ');
}

/** Searches the scrollback. Enter finds the next match, Shift Enter the previous one, and Esc closes. */
function FindBox({ manager, terminal: { id, hostname } }: { manager: TerminalManager; terminal: Terminal }) {
  const [query, setQuery] = useState('');
  const [found, setFound] = useState(true);
  const find = (what: string, direction: 'next' | 'previous') =>
    setFound(manager.view(id).find(what, direction));
  const end = () => {
    manager.view(id).find('', 'next');
    manager.state.setState({ searching: null });
    manager.view(id).focus();
  };
  return (
    <search className="find-box">
      <input
        className="inline-field mono"
        value={query}
        aria-label={words.findIn(hostname)}
        placeholder={words.findIn(hostname)}
        // biome-ignore lint/a11y/noAutofocus: the user just opened the search.
        autoFocus
        onChange={(event) => {
          setQuery(event.target.value);
          find(event.target.value, 'next');
        }}
        onKeyDown={(event) => {
          if (event.key === 'Enter') find(query, event.shiftKey ? 'previous' : 'next');
          else if (event.key === 'Escape') end();
          else return;
          event.preventDefault();
          event.stopPropagation();
        }}
      />
      {found ? null : <span className="small tone-ochre">{words.findNone}</span>}
      <button type="button" className="btn slim" onClick={() => find(query, 'previous')}>
        {words.findPrevious}
      </button>
      <button type="button" className="btn slim" onClick={() => find(query, 'next')}>
        {words.findNext}
      </button>
      <button type="button" className="btn slim" onClick={end}>
        {text.close}
      </button>
    </search>
  );
}

export interface PaneNoticeProps {
  readonly terminal: Terminal;
  readonly manager: TerminalManager;
  readonly onOpenAgain: () => void;
}

/** Explains why a terminal takes no input, and what to do. Shown below the output, never over it. */
export function PaneNotice(props: PaneNoticeProps) {
  const { state, recording } = props.terminal;
  if (state.kind === 'lost') return <Lost {...props} />;
  if (state.kind === 'ended') return <Ended {...props} />;
  if (state.kind === 'opening') return <Opening {...props} />;
  if (recording === null) return null;
  return <p className="pane-foot small">{visible(recording.stopped ?? words.recordingTo(recording.path))}</p>;
}

function Opening({ terminal: { hostname, state } }: PaneNoticeProps) {
  const seconds = secondsBetween(state.since, useNow());
  // Avoids a flash of text when the login is fast.
  return seconds < 1 ? null : <p className="pane-foot small">{words.opening(hostname, seconds)}</p>;
}

function Lost({ terminal: { id, hostname, state }, manager }: PaneNoticeProps) {
  const now = useNow();
  if (state.kind !== 'lost') return null;
  const { error, since, attempt, nextAt } = state;
  const inSeconds = nextAt === null ? null : secondsBetween(new Date(now).toISOString(), Date.parse(nextAt));
  return (
    <div className="pane-note" role="status">
      <div className="row">
        <b>{error.retryable ? words.lostFor(secondsBetween(since, now)) : words.notOpened(hostname)}</b>
        <span className="push" />
        {inSeconds === null ? null : <span className="mono">{words.retryIn(attempt, inSeconds)}</span>}
      </div>
      <p className="prose">
        <Message text={`${error.message} ${describeFix(error.fix, 'app')}`} />
      </p>
      {error.retryable ? <p className="small muted">{words.shellGone}</p> : null}
      <div className="row">
        <button type="button" className="btn slim" onClick={() => manager.reconnect(id)}>
          {words.retryNow}
        </button>
        <button type="button" className="btn slim" onClick={() => manager.close(id)}>
          {words.closePane}
        </button>
      </div>
    </div>
  );
}

function Ended({ terminal: { id, state }, manager, onOpenAgain }: PaneNoticeProps) {
  return (
    <div className="pane-note muted-note" role="status">
      <div className="row">
        <b>{words.ended(state.kind === 'ended' ? state.exitCode : null)}</b>
        <span className="push" />
        <button type="button" className="btn slim" onClick={onOpenAgain}>
          {words.reopen}
        </button>
        <button type="button" className="btn slim" onClick={() => manager.close(id)}>
          {words.closePane}
        </button>
      </div>
    </div>
  );
}

function secondsBetween(from: string, toMs: number): number {
  return Math.max(0, Math.round((toMs - Date.parse(from)) / 1000));
}
