import { open } from 'node:fs/promises';

export interface ChunkOptions {
  readonly chunkBytes: number;
  /** Offset of the first byte. Default: 0. */
  readonly start?: number;
  /** Maximum number of bytes. Default: to the end of the file. */
  readonly bytes?: number;
}

/**
 * Reads a file in chunks that reuse one buffer, so a chunk is valid only until the next one is requested. A stream would allocate
 * every chunk, and for a file of several gigabytes, tens of megabytes would wait for the garbage collector.
 * @throws the file system's error.
 */
export async function* readFileChunks(
  path: string,
  { chunkBytes, start = 0, bytes = Number.POSITIVE_INFINITY }: ChunkOptions,
): AsyncGenerator<Buffer> {
  await using file = await open(path);
  const buffer = Buffer.allocUnsafe(Math.min(chunkBytes, Math.max(1, bytes)));
  for (let done = 0; done < bytes; ) {
    const length = Math.min(buffer.length, bytes - done);
    const { bytesRead } = await file.read(buffer, 0, length, start + done);
    if (bytesRead === 0) return;
    done += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}
