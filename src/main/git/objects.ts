import { createHash } from 'node:crypto';
import { deflateSync, inflateSync } from 'node:zlib';
import type { Commit } from '../../shared/rules/gitops/history.ts';

// The formats are in gitformat-pack(5). Every id is computed from the content, never taken from the sender.

/** In the order of their numbers in a pack, which start at 1. */
export const objectTypes = ['commit', 'tree', 'blob', 'tag'] as const;

export interface GitObject {
  readonly type: (typeof objectTypes)[number];
  readonly data: Buffer;
}
export type Objects = Map<string, GitObject>;

/** Limits the memory that one repository can take, both as received and unpacked. */
export const MAX_BYTES = 512 * 1024 * 1024;
const ID_BYTES = 20;
const OFFSET_DELTA = 6;
const REFERENCE_DELTA = 7;
/** Git needs few passes, and its chains have at most 50 deltas by default. A hostile pack could need a pass for each object. */
const MAX_PASSES = 64;

export class TooLargeError extends Error {}

/** An object as it is hashed, and as a loose file has it. */
export function withHeader({ type, data }: GitObject): Buffer {
  return Buffer.concat([Buffer.from(`${type} ${data.length}\0`), data]);
}

export function idOf(object: GitObject): string {
  return createHash('sha1').update(withHeader(object)).digest('hex');
}

export function writePack(objects: readonly GitObject[]): Buffer {
  const header = Buffer.from('PACK\0\0\0\x02\0\0\0\0', 'latin1');
  header.writeUInt32BE(objects.length, 8);
  const entries = objects.flatMap(({ type, data }) => {
    const bytes: number[] = [];
    let byte = ((objectTypes.indexOf(type) + 1) << 4) | (data.length & 0x0f);
    for (let size = data.length >>> 4; size > 0; size >>>= 7) {
      bytes.push(byte | 0x80);
      byte = size & 0x7f;
    }
    return [Buffer.from([...bytes, byte]), deflateSync(data)];
  });
  const body = Buffer.concat([header, ...entries]);
  return Buffer.concat([body, createHash('sha1').update(body).digest()]);
}

class Cursor {
  readonly buffer: Buffer;
  at: number;

  constructor(buffer: Buffer, at = 0) {
    this.buffer = buffer;
    this.at = at;
  }

  /** @throws RangeError at the end. */
  byte(): number {
    return this.buffer.readUInt8(this.at++);
  }

  take(length: number): Buffer {
    this.at += length;
    return this.buffer.subarray(this.at - length, this.at);
  }

  /** Seven bits per byte, the lowest first. */
  size(): number {
    let size = 0;
    for (let factor = 1; ; factor *= 128) {
      const byte = this.byte();
      size += (byte & 0x7f) * factor;
      if (byte < 0x80) return size;
    }
  }

  /** The distance back to the base of a delta. */
  distance(): number {
    let distance = -1;
    for (;;) {
      const byte = this.byte();
      distance = (distance + 1) * 128 + (byte & 0x7f);
      if (byte < 0x80) return distance;
    }
  }

  /** The bytes that the lowest `count` bits of `mask` announce, the lowest first. */
  sparse(mask: number, count: number): number {
    let value = 0;
    for (let bit = 0; bit < count; bit += 1) if (mask & (1 << bit)) value += this.byte() * 256 ** bit;
    return value;
  }

  inflate(size: number): Buffer {
    // With `info`, zlib also says where the stream ended. Node's types do not have this form.
    const { buffer, engine } = inflateSync(this.buffer.subarray(this.at), {
      info: true,
      maxOutputLength: Math.max(size, 1),
      chunkSize: Math.max(size + 1, 64),
    }) as unknown as { buffer: Buffer; engine: { bytesWritten: number } };
    this.at += engine.bytesWritten;
    return buffer;
  }
}

interface PackEntry {
  readonly offset: number;
  readonly type: GitObject['type'] | undefined;
  /** For a delta: the offset or the id of its base. */
  readonly base: number | string | null;
  readonly data: Buffer;
}

/** Counts bytes against {@link MAX_BYTES} before they are allocated. */
export function createBudget(): (bytes: number) => number {
  let used = 0;
  return (bytes) => {
    used += bytes;
    if (!(used <= MAX_BYTES)) throw new TooLargeError();
    return bytes;
  };
}

/** @throws TooLargeError, or any other error for a damaged pack. */
export function readPack(pack: Buffer, spend = createBudget()): Objects {
  const body = pack.subarray(0, -ID_BYTES);
  if (!createHash('sha1').update(body).digest().equals(pack.subarray(-ID_BYTES)))
    throw new Error('the checksum of a pack is wrong');
  const cursor = new Cursor(body, 12);
  let pending: PackEntry[] = [];
  for (let count = body.readUInt32BE(8); count > 0; count -= 1) pending.push(readEntry(cursor, spend));
  const objects: Objects = new Map();
  const byOffset = new Map<number, GitObject>();
  const resolve = ({ type, base, data }: PackEntry): GitObject | undefined => {
    if (base === null) return type && { type, data };
    const source = typeof base === 'number' ? byOffset.get(base) : objects.get(base);
    return source && { type: source.type, data: applyDelta(source.data, data, spend) };
  };
  // A base that is named by its id can come after its delta.
  for (let pass = 0; pending.length > 0; pass += 1) {
    if (pass === MAX_PASSES) throw new Error('a pack has too many deltas before their bases');
    const left = pending.filter((entry) => {
      const object = resolve(entry);
      if (object === undefined) return true;
      objects.set(idOf(object), object);
      byOffset.set(entry.offset, object);
      return false;
    });
    if (left.length === pending.length) throw new Error('a pack lacks the base of a delta');
    pending = left;
  }
  return objects;
}

/** What an object costs in memory besides its content. */
const OVERHEAD_BYTES = 256;

function readEntry(cursor: Cursor, spend: (bytes: number) => number): PackEntry {
  const offset = cursor.at;
  const first = cursor.byte();
  const size = (first & 0x0f) + (first < 0x80 ? 0 : cursor.size() * 16);
  const kind = (first >> 4) & 7;
  let base: PackEntry['base'] = null;
  if (kind === OFFSET_DELTA) base = offset - cursor.distance();
  if (kind === REFERENCE_DELTA) base = cursor.take(ID_BYTES).toString('hex');
  spend(size + OVERHEAD_BYTES);
  return { offset, type: objectTypes[kind - 1], base, data: cursor.inflate(size) };
}

function applyDelta(source: Buffer, delta: Buffer, spend: (bytes: number) => number): Buffer {
  const cursor = new Cursor(delta);
  if (cursor.size() !== source.length) throw new Error('a delta does not fit its base');
  const result = Buffer.alloc(spend(cursor.size()));
  let written = 0;
  while (cursor.at < delta.length) {
    const command = cursor.byte();
    const from = command < 0x80 ? null : cursor.sparse(command, 4);
    const part =
      from === null
        ? cursor.take(command)
        : source.subarray(from, from + (cursor.sparse(command >> 4, 3) || 0x10000));
    written += part.copy(result, written);
  }
  return result;
}

export function parseCommit(id: string, data: Buffer): Commit & { readonly tree: string } {
  const text = data.toString();
  const end = text.includes('\n\n') ? text.indexOf('\n\n') : text.length;
  const parents = [...text.slice(0, end).matchAll(/^parent ([0-9a-f]{40})$/gm)].map(
    ([, parent = '']) => parent,
  );
  const isSigned = text.slice(0, end).includes('\ngpgsig ');
  return { id, tree: text.slice(5, 45), parents, message: text.slice(end + 2), isSigned };
}

export interface TreeEntry {
  readonly mode: string;
  readonly id: string;
  /** Where the id is in the tree's data. */
  readonly offset: number;
}

export function findEntry(tree: Buffer, name: string): TreeEntry | null {
  const wanted = Buffer.from(name);
  for (let at = 0; at < tree.length; ) {
    const space = tree.indexOf(' ', at);
    const offset = tree.indexOf(0, at) + 1;
    if (space < 0 || offset === 0) return null;
    if (tree.subarray(space + 1, offset - 1).equals(wanted)) {
      const id = tree.toString('hex', offset, offset + ID_BYTES);
      return { mode: tree.toString('latin1', at, space), id, offset };
    }
    at = offset + ID_BYTES;
  }
  return null;
}
