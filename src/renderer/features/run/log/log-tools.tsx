import { type KeyboardEvent, useEffect, useRef, useState } from 'react';
import { MAX_LOG_LINES } from '../../../../shared/contract/log.ts';
import type { RunSnapshot } from '../../../../shared/contract/runs.ts';
import { type LogFilter, logDepthSchema } from '../../../../shared/model/event.ts';
import { text } from '../../../../shared/words/text.ts';
import type { FollowedLog, LogState } from '../../../stores/projections/log-store.ts';
import { type LogNames, plainLine } from './log-line.ts';
import type { Search } from './use-search.ts';

export interface LogToolsProps {
  readonly snapshot: RunSnapshot;
  readonly filter: LogFilter;
  readonly onFilter: (filter: LogFilter) => void;
  readonly search: Search;
  /** Increases each time the user opens the search, which focuses the field. */
  readonly searchRequests: number;
  readonly log: FollowedLog | null;
  readonly state: LogState;
  readonly names: LogNames;
  readonly onSave: (pieces: readonly Blob[]) => void;
}

export function LogTools(props: LogToolsProps) {
  return (
    <div className="log-tools">
      <Filters {...props} />
      <SearchField {...props} />
      <span className="push" />
      <ExportButtons {...props} />
    </div>
  );
}

function Filters({ snapshot, filter, onFilter }: LogToolsProps) {
  const words = text.log;
  return (
    <>
      <select
        aria-label={words.depth}
        value={filter.depth}
        onChange={({ target }) => onFilter({ ...filter, depth: logDepthSchema.parse(target.value) })}
      >
        {logDepthSchema.options.map((depth) => (
          <option key={depth} value={depth}>
            {words.depths[depth]}
          </option>
        ))}
      </select>
      <select
        aria-label={words.node}
        value={filter.nodeId ?? ''}
        onChange={({ target }) => {
          const node = snapshot.nodes.find(({ id }) => id === target.value);
          onFilter({ ...filter, nodeId: node?.id ?? null });
        }}
      >
        <option value="">{words.allNodes}</option>
        {snapshot.nodes.map(({ id, hostname }) => (
          <option key={id} value={id}>
            {hostname}
          </option>
        ))}
      </select>
      <select
        aria-label={words.phase}
        value={filter.phaseId ?? ''}
        onChange={({ target }) => onFilter({ ...filter, phaseId: target.value === '' ? null : target.value })}
      >
        <option value="">{words.allPhases}</option>
        {snapshot.run.plan.phases.map(({ id, title }) => (
          <option key={id} value={id}>
            {title}
          </option>
        ))}
      </select>
    </>
  );
}

/** Debounces typing, because each search scans the whole log. */
const DEBOUNCE_MS = 200;

function SearchField({ search, searchRequests }: Pick<LogToolsProps, 'search' | 'searchRequests'>) {
  const { query, onSearch, index, found, onStep } = search;
  const words = text.log;
  const field = useRef<HTMLInputElement>(null);
  const [typed, setTyped] = useState(query);
  // biome-ignore lint/correctness/useExhaustiveDependencies: each request focuses the field again.
  useEffect(() => field.current?.focus(), [searchRequests]);
  // A busy log renders many times per second, but only typing may restart the timer.
  const latest = useRef(onSearch);
  latest.current = onSearch;
  useEffect(() => {
    const timer = setTimeout(() => latest.current(typed), DEBOUNCE_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== 'Enter') return;
    const by = event.shiftKey ? -1 : 1;
    // The current matches belong to the previous search, so the jump waits for the new ones.
    if (typed === query) onStep(by);
    else onSearch(typed, by);
  };
  const isSearching = found.lastSequence !== null && found.scannedTo < found.lastSequence;
  const position = words.found(index + 1, found.count);
  return (
    <>
      <input
        ref={field}
        type="search"
        aria-label={words.search}
        placeholder={words.searchHint}
        maxLength={200}
        value={typed}
        onChange={({ target }) => setTyped(target.value)}
        onKeyDown={onKeyDown}
      />
      {query === '' ? null : (
        <>
          <span className="small muted" role="status">
            {isSearching ? words.searching(found.scannedTo, found.lastSequence ?? 0) : position}
          </span>
          <button type="button" className="btn slim" aria-label={words.previous} onClick={() => onStep(-1)}>
            ↑
          </button>
          <button type="button" className="btn slim" aria-label={words.next} onClick={() => onStep(1)}>
            ↓
          </button>
        </>
      )}
    </>
  );
}

/** Copies or saves the filtered lines. The result stays beside the buttons until the next export. */
function ExportButtons({ log, state, names, onSave }: LogToolsProps) {
  const words = text.log;
  const [message, setMessage] = useState('');
  const [reading, setReading] = useState(false);
  /** Reads the last lines. On failure, shows a message and returns null. */
  const read = async (atMost: number) => {
    if (log === null) return null;
    setReading(true);
    // Wait for the scan to finish, so that older lines are included.
    const to = await log.counted();
    const from = Math.max(0, (to ?? 0) - atMost);
    const onRead = (lines: number) => setMessage(words.saving(lines, (to ?? 0) - from));
    const pieces = to === null ? null : await readLogText(log, names, { from, to, onRead }).catch(() => null);
    setReading(false);
    if (pieces === null) setMessage(words.readFailed);
    return pieces === null || to === null ? null : { pieces, lines: to - from };
  };
  const copy = async () => {
    const done = await read(COPY_LIMIT);
    if (done === null) return;
    const whole = await new Blob([...done.pieces]).text();
    await navigator.clipboard.writeText(whole).then(
      () => setMessage(words.copied(done.lines)),
      () => setMessage(words.copyRefused),
    );
  };
  const save = async () => {
    const done = await read(Number.POSITIVE_INFINITY);
    if (done === null) return;
    onSave(done.pieces);
    setMessage(words.saved(done.lines));
  };
  const disabled = reading || log === null || state.count === 0;
  return (
    <>
      <span className="small muted" role="status">
        {message === '' ? words.lines(state.count) : message}
      </span>
      <button type="button" className="btn slim" disabled={disabled} onClick={() => void copy()}>
        {words.copy}
      </button>
      <button type="button" className="btn slim" disabled={disabled} onClick={() => void save()}>
        {words.save}
      </button>
    </>
  );
}

/** Copy takes at most this many lines, the newest ones. */
const COPY_LIMIT = 5000;

/**
 * Reads log lines in chunks, so that a long log is never one string in memory.
 * @returns null if the main process did not respond.
 */
async function readLogText(
  log: FollowedLog,
  names: LogNames,
  { from, to, onRead }: { from: number; to: number; onRead: (lines: number) => void },
): Promise<readonly Blob[] | null> {
  const pieces: Blob[] = [];
  for (let index = from; index < to; ) {
    const events = await log.lines(index, Math.min(MAX_LOG_LINES, to - index));
    if (events === null || events.length === 0) return null;
    pieces.push(new Blob([events.map((event) => `${plainLine(event, names)}\n`).join('')]));
    index += events.length;
    onRead(index - from);
  }
  return pieces;
}
