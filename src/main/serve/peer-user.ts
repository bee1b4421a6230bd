import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';

/** IPv4 sockets, and IPv6 sockets that connect to an IPv4 address. */
const tables = ['/proc/net/tcp', '/proc/net/tcp6'];

/**
 * The uid of another local user who opened this connection. Null for our own user, for root, and on systems other than Linux. All
 * users share loopback, and they can read the link in the arguments of a browser that is starting.
 */
export function otherUserOf(socket: Socket): number | null {
  const peer = peerOf(socket);
  return peer === null || isTrusted(peer) ? null : peer;
}

/** Unlike `otherUserOf`, this does not give an unknown peer the benefit of the doubt. */
export function isOwnUser(socket: Socket): boolean {
  const peer = peerOf(socket);
  return peer !== null && isTrusted(peer);
}

function isTrusted(peer: number): boolean {
  const uid = process.getuid?.();
  // With sudo, the browser still runs as the original user.
  return peer === 0 || peer === uid || (uid === 0 && String(peer) === process.env.SUDO_UID);
}

function peerOf({ remoteAddress, remotePort, localAddress, localPort }: Socket): number | null {
  if (remoteAddress === undefined) return null;
  return userOfSocket(
    toTableFormat(remoteAddress, remotePort ?? 0),
    toTableFormat(localAddress ?? '', localPort ?? 0),
  );
}

function userOfSocket(local: string, remote: string): number | null {
  for (const table of tables) {
    for (const line of readTable(table).split('\n')) {
      // sl, local address, remote address, state, queues, timer, retransmits, uid (proc_net_tcp.txt of the kernel)
      const fields = line.trim().split(/\s+/);
      if (fields[1]?.endsWith(local) && fields[2]?.endsWith(remote)) return Number(fields[7]);
    }
  }
  return null;
}

function readTable(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return '';
  }
}

/** `127.0.0.1:80` is `0100007F:0050`: the address in the processor's byte order. */
function toTableFormat(address: string, port: number): string {
  const hex = (value: number, digits: number) => value.toString(16).toUpperCase().padStart(digits, '0');
  const bytes = address.split('.').reverse();
  return `${bytes.map((byte) => hex(Number(byte), 2)).join('')}:${hex(port, 4)}`;
}
