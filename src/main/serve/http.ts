import { randomInt } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { extname, join, relative, sep } from 'node:path';
import { MusterError } from '../../shared/model/error.ts';
import { pageFileTypes } from '../platform/page-file-types.ts';

export interface RequestContext {
  /** Address and port of the server. */
  readonly ownHost: string;
  readonly files: ReadonlyMap<string, StaticFile>;
  readonly isOtherUser: boolean;
}

/** HTTP serves only the renderer's files, which contain no secrets. Everything else uses the WebSocket. */
export function handleRequest(
  context: RequestContext,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  const { status, body, type, isImmutable } = chooseResponse(context, request);
  response.writeHead(status, {
    ...securityHeaders(context.ownHost),
    'Content-Type': type,
    'Cache-Control': isImmutable ? 'public, max-age=31536000, immutable' : 'no-store',
  });
  response.end(request.method === 'HEAD' ? undefined : body);
}

function chooseResponse(context: RequestContext, request: IncomingMessage): StaticFile & { status: number } {
  const { ownHost, files, isOtherUser } = context;
  if (isOtherUser)
    return refusal(403, 'Muster is running as another user. Run it as the user who opened this page.');
  if (!isOurHost(request, ownHost)) return refusal(403, `Open http://${ownHost} instead.`);
  if (request.method !== 'GET' && request.method !== 'HEAD') return refusal(405, 'Method not allowed.');
  const file = files.get((request.url ?? '/').split(/[?#]/, 1)[0] ?? '/');
  return file === undefined ? refusal(404, 'Not found.') : { ...file, status: 200 };
}

function refusal(status: number, text: string): StaticFile & { status: number } {
  return { status, body: Buffer.from(text), type: 'text/plain; charset=utf-8', isImmutable: false };
}

/** The page loads nothing from other origins, and they cannot frame or read it. Never add a CORS header. */
function securityHeaders(ownHost: string): Readonly<Record<string, string>> {
  return {
    'Content-Security-Policy': [
      "default-src 'none'",
      "script-src 'self'",
      "style-src 'self'",
      "font-src 'self'",
      "img-src 'self'",
      `connect-src 'self' ws://${ownHost}`,
      "base-uri 'none'",
      "form-action 'none'",
      "frame-ancestors 'none'",
    ].join('; '),
    'Cross-Origin-Opener-Policy': 'same-origin',
    'Cross-Origin-Resource-Policy': 'same-origin',
    'Permissions-Policy': 'camera=(), geolocation=(), microphone=()',
    'Referrer-Policy': 'no-referrer',
    'X-Content-Type-Options': 'nosniff',
    'X-Frame-Options': 'DENY',
  };
}

/**
 * A random loopback address for each start. Browsers keep service workers and cached scripts per address and port, so scripts that
 * another local user once served there could run in our page. macOS has only one loopback address.
 */
export function loopbackAddress(): string {
  if (process.platform === 'darwin') return '127.0.0.1';
  return [127, randomInt(1, 255), randomInt(0, 256), randomInt(1, 255)].join('.');
}

/** Protects against DNS rebinding: a page whose domain resolves to this laptop still sends that domain as Host. */
export function isOurHost({ headers }: Pick<IncomingMessage, 'headers'>, ownHost: string): boolean {
  return headers.host === ownHost;
}

/** Rejects pages from other sites and ports. Browsers always send Origin with a WebSocket request. */
export function isOurOrigin({ headers }: Pick<IncomingMessage, 'headers'>, ownHost: string): boolean {
  return headers.origin === `http://${ownHost}`;
}

interface StaticFile {
  readonly body: Buffer;
  readonly type: string;
  /** The name contains a hash of the content, so the file can be cached forever. */
  readonly isImmutable: boolean;
}

/**
 * Reads the built renderer into memory, so that no path from a request reaches the file system.
 * @returns files by URL path.
 * @throws MusterError `unsupported` if the renderer is not built.
 */
export async function loadStaticFiles(directory: string): Promise<ReadonlyMap<string, StaticFile>> {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true }).catch(
    (cause: unknown) => {
      throw notBuilt(directory, cause);
    },
  );
  const files = entries.filter((entry) => entry.isFile() && pageFileTypes[extname(entry.name)] !== undefined);
  const loaded = await Promise.all(
    files.map(async (entry): Promise<[string, StaticFile]> => {
      const path = join(entry.parentPath, entry.name);
      const url = `/${relative(directory, path).split(sep).join('/')}`;
      const type = pageFileTypes[extname(entry.name)] ?? 'application/octet-stream';
      return [url, { body: await readFile(path), type, isImmutable: url.startsWith('/assets/') }];
    }),
  );
  const byUrl = new Map(loaded);
  const index = byUrl.get('/index.html');
  if (index === undefined) throw notBuilt(directory, undefined);
  return byUrl.set('/', index);
}

function notBuilt(directory: string, cause: unknown): MusterError {
  return new MusterError('unsupported', `The app is not built: ${directory} has no index.html.`, {
    fix: 'Run `npm run build`.',
    cause,
  });
}
