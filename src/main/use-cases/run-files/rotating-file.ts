import { appendFile, readFile, rename, rm, stat, truncate } from 'node:fs/promises';
import { dirname, extname, join } from 'node:path';

/** The database keeps the full log regardless of these limits. */
export interface FileLimits {
  /** The size at which a file is rotated. */
  readonly bytes: number;
  /** The number of files to keep, including the current one. */
  readonly files: number;
}

/** A text file of complete lines that is rotated by size: `log.txt`, then `log.1.txt`, `log.2.txt` … */
export interface RotatingFile {
  /**
   * Appends all of the lines or none.
   * @throws file system errors such as ENOSPC.
   */
  append(lines: string): Promise<void>;
  /** The last complete line, or null. Call it before the first `append`, because it also removes an incomplete last line. */
  lastLine(): Promise<string | null>;
}

export function createRotatingFile(path: string, limits: FileLimits): RotatingFile {
  /** The size of the complete lines in bytes; null until it is first read. */
  let size: number | null = null;
  const currentSize = async () => {
    size ??= (await stat(path).catch(orMissing))?.size ?? 0;
    return size;
  };
  return {
    append: async (lines) => {
      const before = await currentSize();
      const added = Buffer.byteLength(lines);
      if (before > 0 && before + added > limits.bytes) {
        await rotate(path, limits.files);
        size = 0;
      }
      const sizeBefore = size ?? 0;
      try {
        await appendFile(path, lines, { mode: 0o600 });
        size = sizeBefore + added;
      } catch (error) {
        // If this fails too, `lastLine` removes the incomplete line later. The write error is the one to report.
        await truncate(path, sizeBefore).catch(() => undefined);
        throw error;
      }
    },
    lastLine: async () => {
      const own = await readAndRepair(path);
      size = Buffer.byteLength(own);
      return lastOf(own === '' ? await readAndRepair(numbered(path, 1)) : own);
    },
  };
}

/** The last complete line of a rotating file, or null. Changes nothing. */
export async function lastLineOf(path: string): Promise<string | null> {
  const { text } = await readCompleteLines(path);
  return lastOf(text === '' ? (await readCompleteLines(numbered(path, 1))).text : text);
}

/** Reads the complete lines, and removes an incomplete line that a killed process left. */
async function readAndRepair(path: string): Promise<string> {
  const { text, end, size } = await readCompleteLines(path);
  if (end < size) await truncate(path, end);
  return text;
}

/** The text up to the last newline. `end` is its length and `size` is the file's length, in bytes. */
async function readCompleteLines(path: string) {
  const bytes = (await readFile(path).catch(orMissing)) ?? Buffer.alloc(0);
  const end = bytes.lastIndexOf('\n') + 1;
  return { text: bytes.subarray(0, end).toString('utf8'), end, size: bytes.length };
}

function lastOf(text: string): string | null {
  return text === '' ? null : (text.trimEnd().split('\n').at(-1) ?? null);
}

/** Renames each file to the next number and deletes the oldest. */
async function rotate(path: string, files: number): Promise<void> {
  if (files <= 1) {
    await rm(path, { force: true });
    return;
  }
  await rm(numbered(path, files - 1), { force: true });
  for (let number = files - 2; number >= 0; number -= 1) {
    await rename(numbered(path, number), numbered(path, number + 1)).catch(orMissing);
  }
}

function numbered(path: string, number: number): string {
  if (number === 0) return path;
  const extension = extname(path);
  return join(
    dirname(path),
    `${path.slice(dirname(path).length + 1, -extension.length)}.${number}${extension}`,
  );
}

function orMissing(error: unknown): null {
  if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return null;
  throw error;
}
