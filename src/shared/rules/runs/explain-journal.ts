import { type JournalMessage, journalMessages } from './journal-messages.ts';

/** Why a unit is not running, according to its journal. */
export interface JournalExplanation {
  /** ID of the known message. */
  readonly id: string;
  /** Whether waiting longer cannot help. */
  readonly fatal: boolean;
  readonly meaning: string;
  readonly fix: string;
  /** The last matching line, without the logger's time and level. */
  readonly line: string;
  /** Number of matching lines. */
  readonly count: number;
}

const MAX_LINE_LENGTH = 500;
/** A unit may exit once or twice while etcd recovers. */
const CRASH_LOOP_EXITS = 3;
/** RKE2 starts its kubelet every 5 seconds, so this allows half a minute for a container runtime that is slow to start. */
const KUBELET_EXITS = 6;
/** For causes that may resolve themselves. With RestartSec=5s, they get at least two and a half minutes. */
const TEMPORARY_EXITS = 30;
/** A healthy start repeats some messages in bursts, so a message persists only if it also spans some time. */
const PERSISTENT = { count: 3, seconds: 60 };
/** A problem is over if the unit has logged other lines for this long. Retries are logged more often. */
const OUTDATED_SECONDS = 30;
const DAY_SECONDS = 86_400;

const severeLevel = /\blevel=(?:warning|error|fatal|panic)\b/;
const lastWords = /\blevel=(?:fatal|panic)\b|^(?:panic:|fatal error:|Error:|F\d{4} )/;
/** The cloud controller can lose a race at startup several times, and a joining server exits whenever the cluster does not answer. */
const temporaryCause =
  /cloud-controller-manager.*(?:exited|panic)|connection (?:refused|reset)|no route to host|i\/o timeout|deadline exceeded|\bEOF\b|not ready|50[23] (?:Bad Gateway|Service Unavailable)|etcdserver: |leaderelection lost/i;

/** Lines that systemd logs about a unit. */
const systemd = {
  starting: /^Starting .*\.\.\.$/,
  restarting: /^\S+\.service:? .*(?:Scheduled restart job|scheduling restart)/,
  exited: /^\S+\.service: (?:Main process exited|Failed with result|Deactivated successfully|Succeeded)/i,
  refused: /Start request repeated too quickly|^Dependency failed for /i,
  /** The rest says nothing about a cause. */
  routine:
    /^(?:Starting .*\.\.\.$|Started |Stopping |Stopped |Failed to start |\+ |\S+\.service:? (?!Main process exited|Control process exited|Failed (?:at|to) |Skipped ))/,
};

/** Logged when the unit becomes ready. Earlier errors no longer matter. */
const upAndRunning = /\b(?:rke2|k3s)(?: agent)? is up and running\b/i;

/** Extracts the message from a `time="…" level=… msg="…"` line or from etcd's JSON, or returns the whole line. Truncates it. */
export function messageOf(line: string): string {
  const fields = line.startsWith('{"level"')
    ? [...line.matchAll(/"(?:msg|error)":"((?:[^"\\]|\\.)*)"/g)]
    : [];
  const quoted =
    fields.length > 0
      ? fields.map(([, value]) => value).join(': ')
      : /\bmsg="((?:[^"\\]|\\.)*)"/.exec(line)?.[1];
  const bare = /\bmsg=(\S+)/.exec(line)?.[1];
  const text = quoted === undefined ? (bare ?? line) : quoted.replace(/\\(["\\])/g, '$1');
  const flat = text.replace(/\s+/g, ' ').trim();
  return flat.length > MAX_LINE_LENGTH ? `${flat.slice(0, MAX_LINE_LENGTH)}…` : flat;
}

export function matchMessage(line: string): JournalMessage | null {
  const message = messageOf(line);
  return journalMessages.find((text) => text.pattern.test(message)) ?? null;
}

/**
 * Explains one unit's journal lines (oldest first). Ignores noise and everything before the last successful start.
 * @returns fatal explanations first, each group with the latest first.
 */
export function explainJournal(lines: readonly string[]): readonly JournalExplanation[] {
  const found = new Map<string, JournalExplanation>();
  for (const line of linesSinceUp(lines)) {
    const text = matchMessage(line);
    if (text === null || text.kind === 'noise' || text.kind === 'harmless') continue;
    const count = (found.get(text.id)?.count ?? 0) + 1;
    found.delete(text.id);
    const { id, meaning, fix } = text;
    found.set(id, { id, fatal: text.kind === 'fatal', meaning, fix, line: messageOf(line), count });
  }
  const latestFirst = [...found.values()].reverse();
  return latestFirst.toSorted((a, b) => Number(b.fatal) - Number(a.fatal));
}

/** The latest fatal explanation, or null. */
export function findFatal(lines: readonly string[]): JournalExplanation | null {
  return explainJournal(lines).find((explanation) => explanation.fatal) ?? null;
}

/** Null unless the kubelet has exited repeatedly, and did so recently. Its unit stays active meanwhile. */
export function findKubeletLoop(lines: readonly string[]): JournalExplanation | null {
  const loop = explainJournal(lines).find(({ id }) => id === 'kubelet-exits');
  return loop !== undefined && loop.count >= KUBELET_EXITS && lastRelevantLine(lines) === loop.line
    ? loop
    : null;
}

/** The latest recent warning, error or known problem, or else the last line. Never a warning of a healthy start. */
export function lastRelevantLine(lines: readonly string[]): string | null {
  const present = linesSinceUp(lines).filter(isInformative);
  const last = present.at(-1);
  if (last === undefined) return null;
  const problem = present.findLast(isProblem);
  return messageOf(
    problem !== undefined && secondsBetween(problem, last) <= OUTDATED_SECONDS ? problem : last,
  );
}

function isInformative(line: string): boolean {
  if (line.trim() === '' || systemd.routine.test(line)) return false;
  const kind = matchMessage(line)?.kind;
  return kind !== 'harmless' && !(kind === 'noise' && severeLevel.test(line));
}

function isProblem(line: string): boolean {
  const known = matchMessage(line);
  return known === null ? severeLevel.test(line) : known.kind !== 'noise' && known.kind !== 'harmless';
}

/** {@link lastRelevantLine}, with its likely cause and fix if it is a known problem. */
export function describeWait(
  lines: readonly string[],
): { readonly reason: string; readonly fix?: string } | null {
  const line = lastRelevantLine(lines);
  if (line === null) return null;
  const known = matchMessage(line);
  if (known === null || known.kind === 'noise' || (known.kind === 'waiting' && !persists(known, lines)))
    return { reason: line };
  return { reason: `${line}. ${known.meaning} ${known.fix}`, fix: known.fix };
}

function persists(known: JournalMessage, lines: readonly string[]): boolean {
  const repeats = linesSinceUp(lines).filter((line) => matchMessage(line) === known);
  return (
    repeats.length >= PERSISTENT.count &&
    secondsBetween(repeats[0] ?? '', repeats.at(-1) ?? '') >= PERSISTENT.seconds
  );
}

/** Compares the times of day, which logrus, klog and etcd all log. Returns 0 if a line has no time or the lines are out of order. */
function secondsBetween(earlier: string, later: string): number {
  const [from, to] = [earlier, later].map((line) => /[T ](\d\d):(\d\d):(\d\d)/.exec(line.slice(0, 60)));
  if (!from || !to) return 0;
  const secondsOf = ([, h, m, s]: RegExpExecArray) => Number(h) * 3600 + Number(m) * 60 + Number(s);
  const seconds = (secondsOf(to) - secondsOf(from) + DAY_SECONDS) % DAY_SECONDS;
  return seconds > DAY_SECONDS / 2 ? 0 : seconds;
}

/** Why a start has ended. */
export interface UnitExit {
  /** The last meaningful message. */
  readonly line: string | null;
  /** Null unless that message is a known problem. */
  readonly known: JournalMessage | null;
}

/**
 * The latest exit, if the unit has exited too often and is not starting again right now.
 * @param lines the unit's journal, including systemd's own lines.
 */
export function findCrashLoop(lines: readonly string[]): (UnitExit & { readonly exits: number }) | null {
  const { starts } = latestAttempt(lines);
  const hasExited = (start: readonly string[]) => start.some((line) => systemd.exited.test(line));
  const last = starts.at(-1);
  if (last === undefined || !hasExited(last)) return null;
  const exits = starts.filter(hasExited).map(exitOf);
  const lasting = exits.filter((exit) => !isTemporary(exit)).length;
  const exit = exitOf(last);
  const isLoop = exits.length >= TEMPORARY_EXITS || (!isTemporary(exit) && lasting >= CRASH_LOOP_EXITS);
  return isLoop ? { ...exit, exits: exits.length } : null;
}

/**
 * Why a unit that is not running has stopped. Null if systemd has not acted on the request to start it: the job may still be queued.
 * @param lines the unit's journal since before that request, including systemd's own lines.
 */
export function findStop(lines: readonly string[]): UnitExit | null {
  const { starts, isRequested } = latestAttempt(lines);
  const last = starts.at(-1) ?? lines;
  const refusal = last.findLast((line) => systemd.refused.test(line));
  if (!isRequested && refusal === undefined) return null;
  const exit = exitOf(last);
  return { ...exit, line: exit.line ?? refusal ?? null };
}

/**
 * The lines of each start since the last one that was requested, as opposed to an automatic restart. Starts before that request had
 * the previous configuration.
 */
function latestAttempt(lines: readonly string[]) {
  let starts: string[][] = [];
  let isRequested = false;
  let isRestart = false;
  for (const line of lines) {
    if (systemd.restarting.test(line)) isRestart = true;
    if (systemd.starting.test(line)) {
      if (!isRestart) [starts, isRequested] = [[], true];
      starts.push([]);
      isRestart = false;
    }
    starts.at(-1)?.push(line);
  }
  return { starts, isRequested };
}

function exitOf(start: readonly string[]): UnitExit {
  const cause = start.findLast(
    (line) => lastWords.test(line) || line.includes('Shutdown request received: '),
  );
  // Without an error from the program, systemd's line is the best there is: it names the signal or the exit status.
  const line = cause === undefined ? lastRelevantLine(start) : messageOf(cause);
  return { line, known: line !== null && isProblem(line) ? matchMessage(line) : null };
}

function isTemporary({ line, known }: UnitExit): boolean {
  if (known?.kind === 'crash' || known?.kind === 'fatal') return false;
  return known?.kind === 'unreachable' || known?.id === 'learner-first' || temporaryCause.test(line ?? '');
}

function linesSinceUp(lines: readonly string[]): readonly string[] {
  const up = lines.findLastIndex((line) => upAndRunning.test(line));
  return lines.slice(up + 1);
}
