import { createHash } from 'node:crypto';
import { createReadStream, type ReadStream } from 'node:fs';
import { readdir, readFile, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { MusterError } from '../../shared/model/error.ts';
import { type CallContext, throwIfStopped } from '../platform/call-context.ts';
import { readFileChunks } from '../platform/read-chunks.ts';
import { type Artifact, describeArtifact } from './artifact.ts';

export interface LocalArtifact extends Artifact {
  /** The name on disk. `name` is the name in the release. */
  readonly localName: string;
  readonly sizeBytes: number;
  /** The ctime, which unlike the mtime cannot be set to an earlier time. */
  readonly changedAtMs: number;
}

/** Checksum files, image lists and scripts are much smaller than this. */
const MAX_TEXT_BYTES = 4 * 1024 * 1024;

/**
 * Lists the regular files of a directory, sorted by name. Follows symlinks and ignores subdirectories.
 * @throws MusterError `bundle-unreadable`.
 */
export async function readArtifacts(ctx: CallContext, directory: string): Promise<readonly LocalArtifact[]> {
  const present: LocalArtifact[] = [];
  const names = await readdir(directory).catch((error: unknown) => {
    throw unreadableError(directory, error);
  });
  for (const name of names.toSorted()) {
    throwIfStopped(ctx);
    const path = join(directory, name);
    const status = await stat(path).catch((error: unknown) => {
      throw unreadableError(path, error);
    });
    if (!status.isFile()) continue;
    const published = await publishedName(ctx, path);
    const artifact = describeArtifact(names.includes(published) ? name : published);
    present.push({ ...artifact, localName: name, sizeBytes: status.size, changedAtMs: status.ctimeMs });
  }
  return present;
}

/** By `e_machine`, which is at offset 18 of the header (elf(5)). */
const k3sBinaries: Readonly<Record<number, string>> = { 183: 'k3s-arm64', 40: 'k3s-armhf' };

/** The K3s docs save the binary of every architecture as `k3s`, and k3s-ansible saves the script as `k3s-install.sh`. */
async function publishedName(ctx: CallContext, path: string): Promise<string> {
  const name = basename(path);
  if (name === 'k3s-install.sh') return 'install.sh';
  if (name !== 'k3s') return name;
  let header = Buffer.alloc(0);
  await readAll(ctx, path, createReadStream(path, { end: 19 }), (chunk) => {
    header = Buffer.concat([header, chunk]);
  });
  const isElf = header.length === 20 && header.toString('latin1', 0, 4) === '\x7fELF';
  return (isElf ? k3sBinaries[header.readUInt16LE(18)] : undefined) ?? name;
}

/** @throws MusterError `bundle-unreadable`, also if the file is too large. */
export async function readText(ctx: CallContext, directory: string, file: LocalArtifact): Promise<string> {
  const path = join(directory, file.localName);
  if (file.sizeBytes > MAX_TEXT_BYTES) {
    throw new MusterError(
      'bundle-unreadable',
      `${path} is too large for a text file (${file.sizeBytes} bytes).`,
      {
        fix: 'Copy the file from the release again.',
      },
    );
  }
  try {
    return await readFile(path, { encoding: 'utf8', signal: ctx.signal });
  } catch (error) {
    throwIfStopped(ctx);
    throw unreadableError(path, error);
  }
}

/** Large enough to read a gigabyte in a few hundred turns of the event loop, and small enough to cancel quickly. */
const CHUNK_BYTES = 4 * 1024 * 1024;

/** Longer than any version string, so that none is missed at a chunk boundary. */
const OVERLAP_CHARACTERS = 64;

/** Returns the sha256 in hex. `onBytes` receives the size of each chunk. */
export async function hashFile(
  ctx: CallContext,
  path: string,
  onBytes: (bytes: number) => void,
): Promise<string> {
  const hash = createHash('sha256');
  await readAll(ctx, path, readFileChunks(path, { chunkBytes: CHUNK_BYTES }), (chunk) => {
    hash.update(chunk);
    onBytes(chunk.length);
  });
  return hash.digest('hex');
}

/** Returns up to `limit` distinct matches of `pattern`, which needs the global flag. Decompresses `.gz` files. */
export async function scanFile(
  ctx: CallContext,
  path: string,
  pattern: RegExp,
  limit: number,
): Promise<string[]> {
  const found = new Set<string>();
  let tail = '';
  await readAll(ctx, path, path.endsWith('.gz') ? unpack(open(ctx, path)) : open(ctx, path), (chunk) => {
    const text = tail + chunk.toString('latin1');
    for (const [match] of text.matchAll(pattern)) if (found.size < limit) found.add(match);
    tail = text.slice(-OVERLAP_CHARACTERS);
  });
  return [...found];
}

function unpack(source: ReadStream): Readable {
  const gunzip = createGunzip({ chunkSize: 256 * 1024 });
  source.on('error', (error) => gunzip.destroy(error));
  gunzip.on('close', () => source.destroy());
  return source.pipe(gunzip);
}

function open(ctx: CallContext, path: string): ReadStream {
  return createReadStream(path, { highWaterMark: CHUNK_BYTES, signal: ctx.signal });
}

async function readAll(
  ctx: CallContext,
  path: string,
  chunks: AsyncIterable<Buffer>,
  onChunk: (chunk: Buffer) => void,
): Promise<void> {
  try {
    for await (const chunk of chunks) {
      ctx.signal.throwIfAborted();
      onChunk(chunk);
    }
  } catch (error) {
    ctx.signal.throwIfAborted();
    throw unreadableError(path, error);
  }
}

export function unreadableError(path: string, error: unknown): MusterError {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  const reasons: Readonly<Record<string, readonly [string, string]>> = {
    ENOENT: ['does not exist', 'Check the path, and that the drive with the bundle is mounted.'],
    ENOTDIR: ['is not a directory', 'Use the directory that contains the release files.'],
    EACCES: ['cannot be read: permission denied', 'Give your user read access to it.'],
    EIO: ['cannot be read: I/O error', 'Copy the bundle from another drive.'],
  };
  const [what, fix] = reasons[code === 'EPERM' ? 'EACCES' : code] ?? [
    `cannot be read (${String(error)})`,
    'Copy the bundle again.',
  ];
  return new MusterError('bundle-unreadable', `${path} ${what}.`, { fix, cause: error });
}
