import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'react';
import type { RunEvent } from '../../../../shared/model/event.ts';
import { text } from '../../../../shared/words/text.ts';
import type { FollowedLog, LogState } from '../../../stores/projections/log-store.ts';
import type { ViewStore } from '../../../stores/view/view-store.ts';
import { Message } from '../../../ui/notes/message.tsx';
import { timeOfDay } from '../../../ui/time.ts';
import { type LogNames, logLine, piecesOf } from './log-line.ts';
import { useLines } from './use-log.ts';
import {
  firstVisibleLine,
  linesIn,
  logHeight,
  offsetOf,
  rangeToLoad,
  scrollTo,
  type Viewport,
} from './viewport.ts';

export interface LogBoxProps {
  readonly log: FollowedLog | null;
  readonly state: LogState;
  readonly isFiltered: boolean;
  readonly names: LogNames;
  readonly follow: boolean;
  readonly view: ViewStore;
  readonly query: string;
  /** The sequence number of the current search match. It is scrolled into view when it changes. */
  readonly currentMatch: number | null;
}

/** Renders the visible lines plus one screen before and after. Follows the end until the user scrolls up. */
export function LogBox({ log, state, isFiltered, names, follow, view, query, currentMatch }: LogBoxProps) {
  const box = useRef<HTMLDivElement>(null);
  const [top, setTop] = useState(0);
  const rule = useRef<HTMLDivElement>(null);
  /** The scroll position after the last jump to the end. */
  const followedTo = useRef(0);
  const height = useHeight(box, 200);
  const line = useHeight(rule, 18);
  const all: Viewport = { count: state.count, height, line };
  const rows = linesIn(all);
  const [from, count] = follow
    ? [Math.max(0, state.count - 2 * rows), Math.min(state.count, 2 * rows)]
    : rangeToLoad(firstVisibleLine(top, all), all);
  const loaded = useLines(log, { from, count, of: state.count, follows: follow });
  // While following, size the log by the loaded lines, so that no blank line is shown.
  const viewport = follow ? { ...all, count: loaded.count } : all;
  // biome-ignore lint/correctness/useExhaustiveDependencies: new lines or a new height move the end.
  useLayoutEffect(() => {
    if (follow && box.current !== null) followedTo.current = toEnd(box.current);
  }, [follow, loaded, height, line]);
  // biome-ignore lint/correctness/useExhaustiveDependencies: scrolls only when the match changes.
  useEffect(() => {
    if (currentMatch === null || log === null || box.current === null) return;
    box.current.scrollTop = scrollTo(log.positionOf(currentMatch), all);
  }, [currentMatch, log]);
  const onScroll = () => {
    const element = box.current;
    if (element === null) return;
    setTop(element.scrollTop);
    const atEnd = element.scrollTop + element.clientHeight >= element.scrollHeight - line;
    // If only the box shrank, the user did not scroll up, so keep following.
    if (follow && !atEnd && element.scrollTop >= followedTo.current) followedTo.current = toEnd(element);
    else if (atEnd !== view.getState().follow) view.setState({ follow: atEnd });
  };
  const initial = loaded.events.length === 0 ? 0 : loaded.from;
  const at = follow ? logHeight(viewport) - height : top;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the region scrolls, so it needs keyboard focus.
    <div className="log-lines mono" ref={box} onScroll={onScroll} tabIndex={0} role="log" aria-live="off">
      <div className="log-ruler" ref={rule} />
      <EmptyLog state={state} isFiltered={isFiltered} />
      <div className="log-content" style={{ height: logHeight(viewport) }}>
        <div style={{ transform: `translateY(${offsetOf(initial, Math.max(0, at), viewport)}px)` }}>
          {loaded.events.map((event) => (
            <LogRow
              key={event.sequence}
              event={event}
              names={names}
              query={query}
              isAt={event.sequence === currentMatch}
            />
          ))}
        </div>
      </div>
    </div>
  );
}

/** @returns the new scroll position. */
function toEnd(box: HTMLDivElement): number {
  box.scrollTop = box.scrollHeight;
  return box.scrollTop;
}

function EmptyLog({ state, isFiltered }: Pick<LogBoxProps, 'state' | 'isFiltered'>) {
  const { count, lastSequence, scannedTo, error } = state;
  if (error !== null)
    return (
      <p className="tone-red">
        <Message text={error.message} />
      </p>
    );
  if (count > 0 || lastSequence === null) return null;
  const { searching, noMatches, empty } = text.log;
  const words = isFiltered ? noMatches : empty;
  return <p className="muted">{scannedTo < lastSequence ? searching(scannedTo, lastSequence) : words}</p>;
}

interface LogRowProps {
  readonly event: RunEvent;
  readonly names: LogNames;
  readonly query: string;
  readonly isAt: boolean;
}

function LogRow({ event, names, query, isAt }: LogRowProps) {
  const line = useMemo(() => logLine(event, names), [event, names]);
  const tone = line.tone === null ? '' : `log-${line.tone}`;
  return (
    <div className={`log-line ${tone} ${isAt ? 'log-current' : ''}`}>
      <span className="faint">{timeOfDay(line.at)}</span>
      <span className="log-host">{line.host}</span>
      <span>
        {piecesOf(line.text, query).map((piece) =>
          piece.isFound ? <mark key={piece.at}>{piece.text}</mark> : piece.text,
        )}
      </span>
    </div>
  );
}

/** The element's height in pixels; `initial` until it is measured. */
function useHeight(box: { readonly current: HTMLDivElement | null }, initial: number): number {
  const [height, setHeight] = useState(initial);
  useEffect(() => {
    const element = box.current;
    if (element === null) return;
    const observer = new ResizeObserver(() => setHeight(element.clientHeight));
    observer.observe(element);
    return () => observer.disconnect();
  }, [box]);
  return height;
}
