import type { Command } from './commands.ts';

/**
 * The script arrives as one line, so a lost connection cannot start half of it. It is never written to a file.
 * Its directory is also its home, where kubectl keeps a cache. Only kubectl is linked, because its directory in K3s has BusyBox too.
 * timeout(1) gives the script a process group, which is killed when the script ends, at a signal, and when the input closes.
 */
const WRAPPER = `
seconds=$1 kubectl=$2; shift 2
read -r script || exit 125
directory=$(mktemp -d -t muster-script.XXXXXX) || exit 125
clean() {
  exec >/dev/null 2>&1
  trap '' HUP INT TERM PIPE
  kill -s KILL "$watcher"
  kill -s TERM -- "-$job" && sleep 0.5 && kill -s KILL -- "-$job"
  cd /; rm -rf --one-file-system "$directory"
}
job=none watcher=none
trap clean EXIT
trap 'exit 143' HUP INT TERM PIPE
cd "$directory" && mkdir .bin || exit 125
[ -x "$kubectl" ] && ln -s "$kubectl" .bin/kubectl
export HOME="$directory" TMPDIR="$directory" PATH="$directory/.bin:$PATH"
printf %s "$script" | base64 -d | timeout -k 5 "$seconds" env "$@" /dev/fd/3 3<&0 </dev/null 2>&1 &
job=$!
exec 4<&0
{ read -r _ <&4; kill $$; } >/dev/null 2>&1 &
watcher=$!
wait "$job"
`;

export interface SiteScriptRequest {
  readonly script: string;
  /** Never secrets: they are passed as arguments. */
  readonly variables: Readonly<Record<string, string>>;
  /** The path of the distribution's kubectl, which need not exist. */
  readonly kubectl: string;
  /** The host ends the script after this time, even if it has not noticed that the laptop is gone. */
  readonly limitSeconds: number;
  /** The input stays open until this resolves. */
  readonly ended: Promise<void>;
  /** Receives both standard output and standard error. */
  readonly onOutput: (chunk: Buffer) => void;
}

/** Runs a script from the site file as root, and leaves no file or process behind. Every exit code is allowed. */
export function siteScriptCommand(request: SiteScriptRequest): Command {
  const { script, variables, kubectl, limitSeconds, ended, onOutput } = request;
  const [, interpreter = 'sh', option = ''] = /^#![ \t]*(\/\S+)(.*)/.exec(script) ?? [];
  const program = [interpreter, option.trim()].filter((word) => word !== '');
  const assignments = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
  async function* input() {
    yield Buffer.from(`${Buffer.from(script).toString('base64')}\n`);
    await ended;
  }
  return {
    argv: ['sh', '-c', WRAPPER, 'sh', String(limitSeconds), kubectl, ...assignments, ...program],
    sudo: true,
    stdin: input(),
    onStdout: onOutput,
    allowExit: Array.from({ length: 255 }, (_, index) => index + 1),
  };
}
