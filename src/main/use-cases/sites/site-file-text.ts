import { constants, open } from 'node:fs/promises';
import { basename, dirname, resolve } from 'node:path';
import { SITE_FILE_LIMIT_BYTES, type SiteFileText } from '../../../shared/contract/sites.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { decodeText } from '../../../shared/rules/text/decode.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';

/** @throws MusterError `site-file` if the file is missing, unreadable, too large or not text. */
export async function readSiteText(
  path: string,
  refuse = (reason: string, cause?: unknown) =>
    new MusterError('site-file', `The site file ${visible(path)} ${reason}.`, {
      fix: 'Give the path of a site file. For examples, see resources/examples.',
      cause,
    }),
): Promise<SiteFileText> {
  try {
    const content = await readLimited(path);
    if (content === null) throw refuse('is not a regular file');
    if (content.length > SITE_FILE_LIMIT_BYTES) throw refuse('is larger than 1 MiB');
    const text = decodeText(content);
    return { text, fileName: basename(path), directory: dirname(resolve(path)) };
  } catch (error) {
    if (error instanceof MusterError) throw error;
    if (error instanceof TypeError) throw refuse('is not UTF-8 text', error);
    const code = error instanceof Error && 'code' in error ? String(error.code) : '';
    throw refuse(reasons[code] ?? `cannot be read (${code})`, error);
  }
}

/**
 * Reads at most one byte more than the limit, from the same handle that is checked. Returns null for a device or a pipe, which
 * could be endless or block.
 */
async function readLimited(path: string): Promise<Uint8Array | null> {
  const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const stats = await file.stat();
    // Reading a directory fails with its own error code, EISDIR.
    if (!stats.isFile() && !stats.isDirectory()) return null;
    const bytes = Buffer.alloc(SITE_FILE_LIMIT_BYTES + 1);
    let length = 0;
    for (;;) {
      const { bytesRead } = await file.read(bytes, length, bytes.length - length);
      length += bytesRead;
      if (bytesRead === 0) return bytes.subarray(0, length);
    }
  } finally {
    await file.close();
  }
}

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'does not exist',
  EISDIR: 'is a directory',
};

/** The last site file that the operating system asked Muster to open. */
export interface OfferedSiteFile {
  offer(path: string): void;
  /**
   * Reads its current content; null if there is no such file.
   * @throws MusterError `site-file`.
   */
  read(): Promise<SiteFileText | null>;
}

export function offeredSiteFile(): OfferedSiteFile {
  let offered: string | null = null;
  return {
    offer: (path) => {
      offered = path;
    },
    read: async () => (offered === null ? null : await readSiteText(offered)),
  };
}
