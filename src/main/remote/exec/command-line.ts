import { MusterError } from '../../../shared/model/error.ts';

/** How a command becomes root: not at all, through sudo without a password, or through sudo with a password prompt. */
export type Elevation = 'none' | 'sudo' | 'sudo-asking';

/**
 * Wraps every command. It marks the start of the command on both streams and prints the process group (field 5 of /proc/PID/stat,
 * proc(5)), so that the command can be killed.
 * It also replaces the host's environment: umask, file size limit, locale and variables such as TMPDIR, TAR_OPTIONS or INSTALL_K3S_EXEC would
 * change what a command does. The standard directories come first in PATH: sudo's secure_path lacks /usr/local/bin on some systems.
 */
const WRAPPER = [
  'read -r _ _ _ _ group _ </proc/$$/stat',
  'echo "$0!"',
  'echo "$0!$group" >&2',
  'umask 022',
  'ulimit -f unlimited 2>/dev/null',
  'exec /usr/bin/env -i LC_ALL=C HOME="$HOME" PATH="/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:$PATH" "$@"',
].join('; ');

/** The command line for the login shell. It never contains a secret. */
export function buildCommandLine(argv: readonly string[], elevation: Elevation, marker: string): string {
  const wrapped = `sh -c ${quoteLine([WRAPPER])} ${quoteLine([marker, ...argv])}`;
  switch (elevation) {
    case 'none':
      return `exec ${wrapped}`;
    case 'sudo':
      return `exec env LC_ALL=C sudo -n -- ${wrapped}`;
    case 'sudo-asking':
      return `exec env LC_ALL=C sudo -S -p ${quoteLine([`[sudo] password for %p: ${marker}?`])} -- ${wrapped}`;
  }
}

/** Quotes one argument for a POSIX shell. Nothing has a special meaning inside single quotes. */
function quoteArgument(argument: string): string {
  if (argument.includes('\0'))
    throw new MusterError('bad-input', 'A remote command contains a NUL character.');
  return `'${argument.replaceAll("'", `'\\''`)}'`;
}

/** @throws MusterError `bad-input` for an empty command or a NUL character. */
export function quoteLine(argv: readonly string[]): string {
  if (argv.length === 0) throw new MusterError('bad-input', 'A remote command is empty.');
  return argv.map(quoteArgument).join(' ');
}

/** A command as messages name it: shortened and in backticks. The text of a script means nothing to the user. */
export function commandName(argv: readonly string[]): string {
  if (/^sh$|python[\d.]*$/.test(argv[0] ?? '')) return 'a script';
  const text = argv.join(' ').replace(/\s+/g, ' ');
  return `\`${text.length > 100 ? `${text.slice(0, 97)}…` : text}\``;
}

/** A host could print forever. Login banners are far shorter than this. */
const MAX_PROLOGUE_BYTES = 256 * 1024;

export interface PrologueStep {
  /** The number of sudo prompts in this chunk. */
  readonly prompts: number;
  /** Set once, for the chunk in which the command starts: the text after the wrapper's marker. */
  readonly started: string | null;
  /** The command's own output. */
  readonly rest: Buffer | null;
}

/**
 * Separates the output of sudo and the login shell from the command's output. Before the command starts, the wrapper prints the
 * line `<marker>!<text>`. The password prompt of sudo is `<marker>?`. The marker is random.
 */
export class Prologue {
  readonly #prompt: string;
  readonly #mark: string;
  #pending = Buffer.alloc(0);
  #promptCount = 0;
  #hasStarted = false;

  constructor(marker: string) {
    this.#prompt = `${marker}?`;
    this.#mark = `${marker}!`;
  }

  /** The output before the command started, without sudo prompts. */
  get text(): string {
    return this.#pending.toString('utf8').replaceAll(this.#prompt, '').trim();
  }

  /** Whether there was too much output before the command. Further output is ignored. */
  get isFull(): boolean {
    return !this.#hasStarted && this.#pending.length > MAX_PROLOGUE_BYTES;
  }

  feed(chunk: Buffer): PrologueStep {
    if (this.#hasStarted) return { prompts: 0, started: null, rest: chunk };
    if (this.isFull) return { prompts: 0, started: null, rest: null };
    this.#pending = Buffer.concat([this.#pending, chunk]);
    const promptCount = count(this.#pending, this.#prompt);
    const prompts = promptCount - this.#promptCount;
    this.#promptCount = promptCount;
    const mark = this.#pending.indexOf(this.#mark);
    const lineEnd = mark < 0 ? -1 : this.#pending.indexOf('\n', mark);
    if (lineEnd < 0) return { prompts, started: null, rest: null };
    this.#hasStarted = true;
    const started = this.#pending.subarray(mark + this.#mark.length, lineEnd).toString('utf8');
    const rest = Buffer.from(this.#pending.subarray(lineEnd + 1));
    this.#pending = this.#pending.subarray(0, mark);
    return { prompts, started, rest };
  }
}

function count(haystack: Buffer, needle: string): number {
  let found = 0;
  for (let at = haystack.indexOf(needle); at >= 0; at = haystack.indexOf(needle, at + needle.length))
    found += 1;
  return found;
}
