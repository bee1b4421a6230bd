import { setTimeout as sleep } from 'node:timers/promises';
import { everythingReadable, type Readable } from '../integration/ansible-leaks.ts';

/** Between two samples, milliseconds. */
const PAUSE_MS = 250;

export interface LeakWatchOptions {
  /** Directories whose files are searched. */
  readonly directories: readonly string[];
  /** The command under test, which gets secrets in its environment on purpose. */
  readonly trusted: () => readonly number[];
}

/** Repeatedly searches for secrets wherever other users could see them. */
export interface LeakWatch {
  /** Names a secret to look for, in the past samples too. */
  secret(name: string, text: string): void;
  /** Ends it. @returns where which secret was seen. */
  stop(): Promise<readonly string[]>;
}

/**
 * Samples the arguments and environments of all processes, and the files below some directories. Samples are kept, so that a secret
 * that is learned later is found too. For the database the latest sample is enough, because it is never truncated.
 */
export function watchForLeaks(options: LeakWatchOptions): LeakWatch {
  const secrets = new Map<string, string>();
  const kept = new Map<string, Set<string>>();
  const leaks = new Set<string>();
  const stop = new AbortController();

  const search = (where: string, text: string) => {
    for (const [name, secret] of secrets) {
      if (text.includes(secret)) leaks.add(`${name} in ${where}`);
    }
  };
  const sample = async () => {
    const seen = await everythingReadable(options.directories);
    // Asked afterwards: a command may have been started while the sample was taken.
    const trusted = new Set(options.trusted().map((pid) => `/proc/${pid}/environ`));
    const programs = new Map(seen.map(({ where, text }) => [where, text.replaceAll('\0', ' ').slice(0, 80)]));
    const programOf = (where: string) => programs.get(where.replace(/environ$/, 'cmdline'));
    const trustedPrograms = new Set([...trusted].map(programOf));
    for (const { where, text } of seen) {
      if (trusted.has(where)) continue;
      const program = programOf(where);
      // A forked child shows its parent's data until it execs.
      if (where.endsWith('/environ') && program !== undefined && trustedPrograms.has(program)) continue;
      search(program === undefined ? where : `${where} (${program})`, text);
      keep({ where, text });
    }
  };
  const keep = ({ where, text }: Readable) => {
    if (/muster\.db/.test(where)) return;
    const place = where.replace(/^\/proc\/\d+\//, '/proc/');
    const texts = kept.get(place) ?? new Set();
    kept.set(place, texts.add(text));
  };
  const watching = (async () => {
    while (!stop.signal.aborted) {
      await sample();
      await sleep(PAUSE_MS);
    }
  })();
  return {
    secret: (name, text) => {
      secrets.set(name, text);
      for (const [where, texts] of kept) for (const seen of texts) search(where, seen);
    },
    stop: async () => {
      stop.abort();
      await watching;
      await sample();
      return [...leaks];
    },
  };
}
