import { connect } from 'node:net';
import type { CallContext } from '../../platform/call-context.ts';
import type { Endpoint } from '../../ports/hosts.ts';

export interface BannerTimeouts {
  /** Connecting takes 1 ms on a LAN and a few hundred over a radio link. */
  readonly connectMs: number;
  /** Counted from the connection. sshd may do a DNS lookup first. */
  readonly bannerMs: number;
}

const defaultTimeouts: BannerTimeouts = { connectMs: 1500, bannerMs: 3000 };
/** RFC 4253 limits the banner to 255 bytes, and a server may send other lines before it. */
const MAX_BYTES = 2048;

/**
 * Connects to a port, reads the SSH banner and disconnects without sending anything.
 * @returns the banner without its line ending; null if nothing responds, the service is not SSH, or the context is aborted.
 */
export function readBanner(
  ctx: CallContext,
  { address, port }: Endpoint,
  { connectMs, bannerMs }: BannerTimeouts = defaultTimeouts,
): Promise<string | null> {
  const { signal } = ctx;
  return new Promise((resolve) => {
    if (signal.aborted) return resolve(null);
    const socket = connect({ host: address, port });
    let received = Buffer.alloc(0);
    const end = (banner: string | null) => {
      clearTimeout(timer);
      signal.removeEventListener('abort', onAbort);
      socket.removeAllListeners();
      // Ignore late errors from the discarded socket.
      socket.on('error', () => undefined);
      socket.destroy();
      resolve(banner);
    };
    const onAbort = () => end(null);
    let timer = setTimeout(onAbort, connectMs);
    signal.addEventListener('abort', onAbort, { once: true });
    socket.once('connect', () => {
      clearTimeout(timer);
      timer = setTimeout(onAbort, bannerMs);
    });
    socket.on('data', (chunk) => {
      received = Buffer.concat([received, chunk]);
      const banner = findBanner(received);
      if (banner !== null || received.length > MAX_BYTES) end(banner);
    });
    socket.once('error', () => end(null));
    socket.once('close', () => end(null));
  });
}

/** The SSH identification line (RFC 4253, 4.2), once it is complete. Other lines may precede it. */
function findBanner(received: Buffer): string | null {
  const lines = received.subarray(0, MAX_BYTES).toString('utf8').split('\n').slice(0, -1);
  return (
    lines
      .find((line) => line.startsWith('SSH-'))
      ?.replace(/\r$/, '')
      .slice(0, 255) ?? null
  );
}
