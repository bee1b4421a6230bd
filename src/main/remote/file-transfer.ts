import { createHash } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { MusterError } from '../../shared/model/error.ts';
import type { CallContext } from '../platform/call-context.ts';
import { newId } from '../platform/ids.ts';
import { type ChunkOptions, readFileChunks } from '../platform/read-chunks.ts';
import type { HostTarget } from '../ports/host-target.ts';
import type { UploadRequest, WriteRequest } from '../ports/hosts.ts';
import { lastLines } from './exec/command-errors.ts';
import type { Remote } from './exec/remote.ts';
import type { JobResult } from './exec/run-job.ts';
import { describeTarget, messageOf } from './ssh/errors.ts';

/** Exit codes of the file scripts. Codes below 64 come from the programs they call. */
const fileExit = { truncated: 91, wrongChecksum: 92, isDirectory: 93, diskFull: 95 } as const;

/** Describes a transfer in error messages. */
export interface Transfer {
  readonly remotePath: string;
  readonly sizeBytes: number;
}

/**
 * Shell functions shared by the file scripts. `disk_full` first removes the partial file, so that Muster does not leave the disk
 * full. It then prints the free space (df(1), POSIX format, 1024-byte blocks).
 */
const fileFunctions = `
umask 077
dir_of() { d=\${1%/*}; printf '%s\\n' "\${d:-/}"; }
size_of() { wc -c <"$1" | tr -d ' '; }
sum_of() { sha256sum <"$1" | cut -d' ' -f1; }
free_kib() { df -Pk -- "$1" | tail -n 1 | awk '{print $4}'; }
too_small() { echo 'No space left for the whole file' >&2; disk_full "$@"; }
disk_full() { rm -f -- "$1"; df -Pk -- "$2" | tail -n 1 >&2; exit ${fileExit.diskFull}; }
`;

/** @throws MusterError for any exit code except 0. */
function checkTransfer(remote: Remote, outcome: JobResult, transfer: Transfer): void {
  const { target } = remote;
  const { remotePath } = transfer;
  switch (outcome.exitCode) {
    case fileExit.truncated:
      throw new MusterError(
        'host-unreachable',
        `The upload of ${remotePath} to ${describeTarget(target)} is incomplete.`,
        {
          host: target.name,
          fix: 'Try again. The upload resumes where it stopped.',
          retryable: true,
        },
      );
    case fileExit.wrongChecksum:
      throw new MusterError(
        'bundle-checksum',
        `${remotePath} has the wrong SHA-256 checksum after the upload to ${describeTarget(target)}.`,
        {
          fix: "Verify the file on this laptop, and check the host's disk and memory. The damaged copy was removed.",
          detail: lastLines(outcome.stdout),
          retryable: true,
        },
      );
    case fileExit.isDirectory:
      throw new MusterError(
        'bad-input',
        `${remotePath} on ${describeTarget(target)} is a directory, not a file.`,
        {
          fix: 'Move the directory, or choose another path.',
        },
      );
    case fileExit.diskFull:
      // A read-only file system causes the same exit code, so check the error output.
      if (/no space left|quota/i.test(outcome.stderr)) throw diskFullError(target, outcome.stderr, transfer);
      throw writeError(remote, outcome, remotePath);
    default:
      if (outcome.exitCode !== 0) throw writeError(remote, outcome, remotePath);
  }
}

function writeError({ target, redact }: Remote, { stderr }: JobResult, remotePath: string): MusterError {
  return new MusterError('remote-command', `Cannot write ${remotePath} on ${describeTarget(target)}.`, {
    fix: 'Check the output below, and the file system and permissions on the host.',
    detail: redact(lastLines(stderr)),
  });
}

function diskFullError(target: HostTarget, evidence: string, transfer: Transfer): MusterError {
  const line = evidence.trimEnd().split('\n').at(-1) ?? '';
  // Filesystem 1024-blocks Used Available Capacity Mounted-on. Only the last field can contain spaces.
  const [, free, mount] = /\s\d+\s+\d+\s+(\d+)\s+\d+%\s+(.+)$/.exec(line) ?? [];
  const where = mount === undefined ? '' : `: ${mount} has ${mebibytes(Number(free) * 1024)} free`;
  const message = `The disk on ${describeTarget(target)} is full${where}. ${transfer.remotePath} needs ${mebibytes(transfer.sizeBytes)}.`;
  return new MusterError('disk-full', message, {
    fix: `Free up space on ${mount ?? 'the host'} or add a larger disk, then try again.`,
    detail: lastLines(evidence),
  });
}

function mebibytes(bytes: number): string {
  const mib = bytes / 2 ** 20;
  return mib >= 10 ? `${Math.round(mib)} MiB` : `${mib.toFixed(1)} MiB`;
}

/**
 * Both scripts take path, size, sha256, mode and attempt id. The send script also takes the offset to resume at.
 * `release` kills a writer left by a lost connection, whose pending bytes would otherwise be mixed with the new upload.
 */
const uploadPreamble = `${fileFunctions}
dest=$1 size=$2 sum=$3 mode=$4
dir=$(dir_of "$dest")
part="$dir/.muster-$sum.$5"
release() {
  for fd in /proc/[0-9]*/fd/1; do
    [ "$fd" -ef "$1" ] || continue
    pid=\${fd#/proc/}
    kill -s KILL "\${pid%%/*}"
  done
}
settle() { chown 0:0 -- "$1" && chmod "$mode" -- "$1"; }
`;

/**
 * Prints `complete` or `partial BYTES SHA256`. It takes over a partial file from an earlier attempt, and checks that the rest will
 * fit before anything is sent.
 */
const STATUS_SCRIPT = `${uploadPreamble}
[ -d "$dest" ] && exit ${fileExit.isDirectory}
(umask 022 && mkdir -p -- "$dir") || exit 1
if [ -f "$dest" ] && [ "$(size_of "$dest")" = "$size" ] && [ "$(sum_of "$dest")" = "$sum" ]; then
  settle "$dest" || exit 1
  rm -f -- "$dir/.muster-$sum".*
  echo complete
  exit 0
fi
for old in "$dir/.muster-$sum".*; do
  [ -f "$old" ] && mv -f -- "$old" "$part" && release "$part"
done
have=0
[ -f "$part" ] && have=$(size_of "$part")
if [ "$have" -gt "$size" ]; then rm -f -- "$part"; have=0; fi
free=$(free_kib "$dir")
[ -n "$free" ] && [ "$((free * 1024))" -lt "$((size - have))" ] && too_small "$part" "$dir"
if [ "$have" -gt 0 ]; then echo "partial $have $(sum_of "$part")"; else echo 'partial 0 -'; fi
`;

/** Appends standard input to the partial file. Once complete, the file is verified, given its mode and renamed. */
const SEND_SCRIPT = `${uploadPreamble}
[ "$6" -gt 0 ] || rm -f -- "$part"
cat >>"$part" || disk_full "$part" "$dir"
[ "$(size_of "$part")" = "$size" ] || exit ${fileExit.truncated}
seen=$(sum_of "$part")
if [ "$seen" != "$sum" ]; then
  rm -f -- "$part"
  echo "expected $sum"
  echo "arrived  $seen"
  exit ${fileExit.wrongChecksum}
fi
settle "$part" && mv -f -- "$part" "$dest"
`;

export interface UploadStatus {
  readonly complete: boolean;
  readonly bytes: number;
  readonly sha256: string;
}

/** Parses the output of {@link STATUS_SCRIPT}. Unexpected output restarts the upload from the beginning. */
function parseUploadStatus(stdout: string): UploadStatus {
  if (stdout.trim() === 'complete') return { complete: true, bytes: 0, sha256: '' };
  const [, bytes, sha256] = /^partial (\d+) ([0-9a-f]{64})$/m.exec(stdout) ?? [];
  if (bytes === undefined || sha256 === undefined) return { complete: false, bytes: 0, sha256: '' };
  return { complete: false, bytes: Number(bytes), sha256 };
}

/** Small enough to notice an abort quickly, and large enough to keep the overhead low. */
const CHUNK_BYTES = 256 * 1024;
const PROGRESS_MS = 200;

/**
 * Uploads a file as root. It is streamed to a partial file in the target directory that only root can read, then verified and
 * renamed. An earlier partial file is resumed if it matches the start of the local file.
 * @throws MusterError `disk-full`, `bundle-checksum`, `bad-input` (the local file is unreadable or has changed), or
 * `host-unreachable` (retryable: the next call resumes).
 */
export async function uploadFile(ctx: CallContext, remote: Remote, request: UploadRequest): Promise<void> {
  const remotePath = requireFilePath(request.remotePath);
  await requireLocalFile(request);
  const { sizeBytes, sha256 } = request;
  const mode = request.mode.toString(8);
  const transfer = { remotePath, sizeBytes };
  // Each attempt has its own file name, because a writer from a lost connection may still have the previous file open.
  const attempt = newId('part', ctx.clock.now());
  const args = [remotePath, String(sizeBytes), sha256, mode, attempt];

  const probed = await remote.run(ctx, { argv: ['sh', '-c', STATUS_SCRIPT, 'sh', ...args], root: true });
  checkTransfer(remote, probed, transfer);
  const status = parseUploadStatus(probed.stdout);
  if (status.complete) return;
  const start = await resumeOffset(ctx, request, status);
  if (start > 0) ctx.log.debug(`${basename(remotePath)}: resuming at ${start} of ${sizeBytes} bytes`);

  const sent = await remote.run(ctx, {
    argv: ['sh', '-c', SEND_SCRIPT, 'sh', ...args, String(start)],
    root: true,
    input: readWithProgress(ctx, remote, request, start),
  });
  checkTransfer(remote, sent, transfer);
}

async function requireLocalFile({ localPath, sizeBytes }: UploadRequest): Promise<void> {
  const { size } = await stat(localPath).catch((error: unknown) => {
    throw unreadableError(localPath, error);
  });
  if (size === sizeBytes) return;
  throw new MusterError('bad-input', `${localPath} is ${size} bytes long (expected: ${sizeBytes}).`, {
    fix: 'The file has changed. Verify the bundle again.',
  });
}

/** Each chunk is valid only until the next one is read. Read errors, such as an unplugged USB drive, become `bad-input`. */
async function* readChunks(
  localPath: string,
  range: Omit<ChunkOptions, 'chunkBytes'>,
): AsyncGenerator<Buffer> {
  try {
    yield* readFileChunks(localPath, { ...range, chunkBytes: CHUNK_BYTES });
  } catch (error) {
    throw unreadableError(localPath, error);
  }
}

function unreadableError(localPath: string, error: unknown): MusterError {
  return new MusterError('bad-input', `Cannot read ${localPath} on this laptop.`, {
    fix: 'Check that the drive with the bundle is connected and not damaged, then try again. The upload resumes where it stopped.',
    detail: messageOf(error),
    retryable: true,
    cause: error,
  });
}

/** The size of the partial file if it matches the start of the local file, otherwise 0. */
async function resumeOffset(
  ctx: CallContext,
  { localPath }: UploadRequest,
  status: { readonly bytes: number; readonly sha256: string },
): Promise<number> {
  if (status.bytes === 0) return 0;
  const hash = createHash('sha256');
  for await (const chunk of readChunks(localPath, { bytes: status.bytes })) {
    ctx.signal.throwIfAborted();
    hash.update(chunk);
  }
  return hash.digest('hex') === status.sha256 ? status.bytes : 0;
}

async function* readWithProgress(
  ctx: CallContext,
  remote: Remote,
  request: UploadRequest,
  start: number,
): AsyncGenerator<Buffer> {
  const text = `Uploading ${basename(request.remotePath)} to ${remote.target.name}`;
  const total = request.sizeBytes;
  let done = start;
  let reportedAt = 0;
  for await (const chunk of readChunks(request.localPath, { start })) {
    yield chunk;
    done += chunk.length;
    const now = ctx.clock.now();
    if (now - reportedAt < PROGRESS_MS && done < total) continue;
    reportedAt = now;
    ctx.progress({ text, done, total });
  }
}

/** Arguments: path, size in bytes, mode. The size detects input that was truncated by a lost connection. */
const WRITE_SCRIPT = `${fileFunctions}
dest=$1 size=$2 mode=$3
dir=$(dir_of "$dest")
[ -d "$dest" ] && exit ${fileExit.isDirectory}
(umask 022 && mkdir -p -- "$dir") || exit 1
part="$dir/.muster-write.$$"
trap 'rm -f -- "$part"' EXIT
trap 'exit 1' HUP INT TERM
cat >"$part" || disk_full "$part" "$dir"
[ "$(size_of "$part")" = "$size" ] || exit ${fileExit.truncated}
chown 0:0 -- "$part" && chmod "$mode" -- "$part" && mv -f -- "$part" "$dest"
`;

/** Writes a file atomically as root. The content is passed on standard input. */
export async function writeFile(ctx: CallContext, remote: Remote, request: WriteRequest): Promise<void> {
  const remotePath = requireFilePath(request.remotePath);
  const sizeBytes = Buffer.byteLength(request.content);
  const outcome = await remote.run(ctx, {
    argv: ['sh', '-c', WRITE_SCRIPT, 'sh', remotePath, String(sizeBytes), request.mode.toString(8)],
    root: true,
    input: request.content,
  });
  checkTransfer(remote, outcome, { remotePath, sizeBytes });
}

/** @throws MusterError `bad-input` unless the path is absolute, has no `..` and does not end with a slash. */
function requireFilePath(path: string): string {
  const parts = path.split('/');
  const isValid =
    parts[0] === '' && parts.length > 1 && parts.slice(1).every((part) => part !== '' && part !== '..');
  if (isValid && !path.includes('\0')) return path;
  throw new MusterError('bad-input', `"${path}" is not an absolute file path.`, {
    fix: 'Use a path such as /var/lib/muster/bundle/images.tar.zst.',
  });
}
