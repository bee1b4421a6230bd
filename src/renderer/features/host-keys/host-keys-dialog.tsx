import { useVirtualizer } from '@tanstack/react-virtual';
import { useEffect, useRef } from 'react';
import type { WireError } from '../../../shared/model/error.ts';
import type { NodeId } from '../../../shared/model/ids.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { text } from '../../../shared/words/text.ts';
import { Dialog } from '../../ui/dialog.tsx';
import { Mark, Stamp } from '../../ui/mark.tsx';
import { ErrorNote } from '../../ui/notes/note.tsx';
import { timeOfDay, useNow } from '../../ui/time.ts';
import { type HostState, isPinned, nextToVerify, pinErrorOf, statusOf } from './host-state.ts';
import { ChangedKey, KnownKey, UnknownKey } from './key-panels.tsx';
import './host-keys.css';

export interface HostKeysDialogProps {
  readonly hosts: readonly HostState[];
  readonly selected: NodeId | null;
  readonly error: WireError | null;
  readonly message: string | null;
  readonly onSelect: (nodeId: NodeId) => void;
  readonly onConfirm: (host: HostState, typed: string) => void;
  readonly onReplace: (
    host: HostState,
    replacement: { hostname: string; reason: string; typed: string },
  ) => void;
  readonly onRefresh: () => void;
  readonly onList: () => void;
  readonly onTest: () => void;
  readonly onClose: () => void;
}

/** Verifies one host at a time: shows its key, takes the characters read on the host, then tests the login. */
export function HostKeysDialog(props: HostKeysDialogProps) {
  const { hosts, selected, error, message, onClose } = props;
  const labels = text.hostKeys;
  const host = hosts.find(({ nodeId }) => nodeId === selected) ?? null;
  const known = hosts.filter(isPinned).length;
  const changed = host !== null && host.hostKey?.state === 'changed' && !isPinned(host);
  return (
    <Dialog
      label={labels.title}
      onClose={onClose}
      head={
        <>
          {changed ? <Mark name="blocks" size={26} label="" /> : null}
          <h1>{titleOf(host, changed)}</h1>
          <span className="muted">{labels.progress(known, hosts.length)}</span>
          <span className="push" />
          {changed ? (
            <Stamp tone="red">{labels.blockedAt(timeOfDay(host.hostKey?.askedAt ?? ''))}</Stamp>
          ) : (
            <span className="mono">{host?.address}</span>
          )}
        </>
      }
      foot={<Footer {...props} known={known} changed={changed} />}
    >
      <div className="host-keys">
        <HostList hosts={hosts} selected={selected} onSelect={props.onSelect} />
        <section className="host-key-panel" aria-live="polite">
          <ErrorNote error={error} />
          {message === null ? null : <p className="prose">{message}</p>}
          {host === null ? null : (
            <>
              <JumpRoute host={host} />
              <ErrorNote error={pinErrorOf(host)} />
              <HostPanel key={host.nodeId} {...props} host={host} />
            </>
          )}
        </section>
      </div>
    </Dialog>
  );
}

function titleOf(host: HostState | null, changed: boolean): string {
  if (host === null) return text.hostKeys.title;
  const name = visible(host.hostname);
  return changed ? text.hostKeys.changedTitle(name) : text.hostKeys.titleFor(name);
}

function HostPanel(props: HostKeysDialogProps & { readonly host: HostState }) {
  const { host, hosts, onSelect, onConfirm, onReplace } = props;
  const now = useNow();
  const { hostKey } = host;
  if (isPinned(host)) {
    const next = nextToVerify(hosts, host.nodeId);
    return <KnownKey host={host} now={now} onNext={next === null ? null : () => onSelect(next)} />;
  }
  if (hostKey === null) return <p className="prose">{text.hostKeys.fetching}</p>;
  if (hostKey.state === 'unreachable') return <ErrorNote error={hostKey.error} />;
  if (hostKey.state === 'changed')
    return (
      <ChangedKey
        host={host}
        hostKey={hostKey}
        now={now}
        onReplace={(replacement) => onReplace(host, replacement)}
      />
    );
  const isPinning = host.pinning === 'pending';
  return <UnknownKey hostKey={hostKey} isPinning={isPinning} onConfirm={(typed) => onConfirm(host, typed)} />;
}

interface FooterProps extends HostKeysDialogProps {
  readonly known: number;
  /** The key of the selected host differs from the pinned one. */
  readonly changed: boolean;
}

function Footer({ hosts, known, changed, onRefresh, onList, onTest, onClose }: FooterProps) {
  const labels = text.hostKeys;
  const testing = hosts.filter(({ test }) => test === 'testing').length;
  const tested = hosts.filter(({ test }) => test !== null && test !== 'testing').length;
  const open = hosts.some((host) => host.hostKey?.state === 'unknown' && !isPinned(host));
  const isNext = !open && !changed && known > 0 && tested === 0;
  const statusText = changed ? labels.replaceHint : labels.safetyNote;
  return (
    <>
      <span className="prose">{testing > 0 ? labels.testing(tested, tested + testing) : statusText}</span>
      <span className="push" />
      <button type="button" className="btn" onClick={onRefresh} disabled={testing > 0}>
        {labels.refresh}
      </button>
      {open ? (
        <button type="button" className="btn" onClick={onList}>
          {labels.list}
        </button>
      ) : null}
      <button
        type="button"
        className={isNext ? 'btn primary' : 'btn'}
        disabled={known === 0 || testing > 0}
        onClick={onTest}
      >
        {labels.test}
      </button>
      <button type="button" className={changed ? 'btn primary' : 'btn'} onClick={onClose}>
        {changed ? labels.keepBlocked : known === hosts.length ? labels.done : labels.close}
      </button>
    </>
  );
}

/** The route from this laptop through the jump hosts. If the host presented a key, the jump hosts before it are verified. */
export function JumpRoute({ host }: { host: HostState }) {
  const labels = text.hostKeys;
  const [mark, statusText] = statusOf(host);
  const reached = host.hostKey !== null && host.hostKey.state !== 'unreachable';
  return (
    <div className="jump-route">
      <span className="host">{labels.laptop}</span>
      {host.jumpHosts.map((jump) => (
        <span className="row" key={jump}>
          <span className={reached ? 'jump-line' : 'jump-line open'} />
          <Mark name={reached ? 'done' : 'unchecked'} label="" />
          <span className="host">{visible(jump)}</span>
          <span className="small muted">{reached ? labels.jumpReached : labels.jumpNotReached}</span>
        </span>
      ))}
      <span
        className={host.pinned !== null || host.hostKey?.state === 'known' ? 'jump-line' : 'jump-line open'}
      />
      <Mark name={mark} label="" />
      <span className="host">{visible(host.hostname)}</span>
      <span className="small muted">{statusText}</span>
    </div>
  );
}

/** In pixels. */
const ROW = 48;

export interface HostListProps {
  readonly hosts: readonly HostState[];
  readonly selected: NodeId | null;
  readonly onSelect: (nodeId: NodeId) => void;
}

/** Only visible rows are rendered. */
export function HostList({ hosts, selected, onSelect }: HostListProps) {
  const scroller = useRef<HTMLElement>(null);
  const rows = useVirtualizer({
    count: hosts.length,
    getScrollElement: () => scroller.current,
    estimateSize: () => ROW,
    overscan: 6,
  });
  const at = hosts.findIndex(({ nodeId }) => nodeId === selected);
  // biome-ignore lint/correctness/useExhaustiveDependencies: scroll only when the selection changes.
  useEffect(() => {
    if (at >= 0) rows.scrollToIndex(at);
  }, [at]);
  return (
    <nav className="host-key-list" ref={scroller} aria-label={text.hostKeys.hosts}>
      <ul style={{ height: rows.getTotalSize() }}>
        {rows.getVirtualItems().map(({ index, start }) => {
          const host = hosts[index];
          if (host === undefined) return null;
          const [mark, statusText] = statusOf(host);
          return (
            <li
              key={host.nodeId}
              style={{ transform: `translateY(${start}px)` }}
              data-key-host={host.hostname}
            >
              <button
                type="button"
                aria-current={host.nodeId === selected ? 'true' : undefined}
                onClick={() => onSelect(host.nodeId)}
              >
                <Mark name={mark} label="" />
                <span className="host">{visible(host.hostname)}</span>
                <span className="small muted">{statusText}</span>
              </button>
            </li>
          );
        })}
      </ul>
    </nav>
  );
}
