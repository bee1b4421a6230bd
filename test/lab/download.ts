import { createHash } from 'node:crypto';
import { createWriteStream, existsSync } from 'node:fs';
import { mkdir, rename, rm } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { CallContext } from '../../src/main/platform/call-context.ts';
import { throttleProgress } from './throttle-progress.ts';

const PROGRESS_MS = 2000;
const NO_DATA_MS = 60_000;

export interface Download {
  readonly url: string;
  readonly sha256: string;
  readonly path: string;
}

/**
 * Downloads a file unless it exists. It appears under its name only after its checksum was verified.
 * @throws Error if the download fails or stalls, or the checksum differs. Nothing is left behind then.
 */
export async function download(ctx: CallContext, { url, sha256, path }: Download): Promise<void> {
  if (existsSync(path)) return;
  await mkdir(dirname(path), { recursive: true });
  const unfinished = `${path}.${process.pid}.unfinished`;
  const stalled = new AbortController();
  const timer = setTimeout(() => stalled.abort(new Error(`${url} stopped sending data.`)), NO_DATA_MS);
  try {
    const response = await fetch(url, { signal: AbortSignal.any([ctx.signal, stalled.signal]) });
    if (!response.ok || response.body === null)
      throw new Error(`Cannot download ${url}: HTTP ${response.status}.`);
    const hash = createHash('sha256');
    const report = createReporter(ctx, basename(path), Number(response.headers.get('content-length')));
    const observe = async function* (chunks: AsyncIterable<Uint8Array>) {
      for await (const chunk of chunks) {
        timer.refresh();
        hash.update(chunk);
        report(chunk.length);
        yield chunk;
      }
    };
    await pipeline(response.body, observe, createWriteStream(unfinished));
    const actual = hash.digest('hex');
    if (actual !== sha256) throw new Error(`${url} has the checksum ${actual} instead of ${sha256}.`);
    await rename(unfinished, path);
  } finally {
    clearTimeout(timer);
    await rm(unfinished, { force: true });
  }
}

/** @param total in bytes; 0 if it is unknown. */
function createReporter(ctx: CallContext, name: string, total: number): (bytes: number) => void {
  const megabytes = (bytes: number) => Math.round(bytes / 1e6);
  let done = 0;
  const report = throttleProgress(ctx, PROGRESS_MS);
  return (bytes) => {
    done += bytes;
    report(`downloading ${name}: ${megabytes(done)}${total > 0 ? ` of ${megabytes(total)}` : ''} MB`);
  };
}
