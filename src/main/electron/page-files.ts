import { readFile } from 'node:fs/promises';
import { extname, join, normalize, sep } from 'node:path';
import { pageFileTypes } from '../platform/page-file-types.ts';
import { PAGE_ORIGIN, pageSecurityPolicy } from './window-options.ts';

export interface PageFile {
  readonly path: string;
  readonly type: string;
}

/** Null for another host, an unknown file type, a path outside `directory`, or a path that cannot be decoded. */
export function pageFile(url: string, directory: string): PageFile | null {
  if (!URL.canParse(url)) return null;
  const { protocol, host, pathname } = new URL(url);
  if (`${protocol}//${host}` !== PAGE_ORIGIN) return null;
  const decoded = decode(pathname);
  if (decoded === null) return null;
  const path = normalize(join(directory, decoded));
  const type = pageFileTypes[extname(path)];
  if (type === undefined || !path.startsWith(directory + sep)) return null;
  return { path, type };
}

/** Responds with the file and the content security policy, or with 404. */
export async function servePage(url: string, directory: string): Promise<Response> {
  const file = pageFile(url, directory);
  const body = file === null ? null : await contentOf(file.path);
  if (file === null || body === null) return new Response('Not found.', { status: 404 });
  return new Response(body, {
    headers: {
      'Content-Type': file.type,
      'Content-Security-Policy': pageSecurityPolicy,
      'X-Content-Type-Options': 'nosniff',
    },
  });
}

/** Null for an invalid escape or a NUL character. */
function decode(pathname: string): string | null {
  try {
    const path = decodeURIComponent(pathname);
    return path.includes('\0') ? null : path;
  } catch (error) {
    if (error instanceof URIError) return null;
    throw error;
  }
}

/** Null if the file does not exist. */
async function contentOf(path: string): Promise<Buffer<ArrayBuffer> | null> {
  try {
    return await readFile(path);
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : null;
    if (code === 'ENOENT' || code === 'ENOTDIR' || code === 'EISDIR') return null;
    throw error;
  }
}
