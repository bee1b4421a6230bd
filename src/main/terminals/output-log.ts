const LINE_FEED = 10;
const INITIAL_BYTES = 16 * 1024;
/** How far to search for the start of a line. */
const LINE_BYTES = 64 * 1024;

/**
 * A ring buffer with a terminal's latest output, addressed by offset into all its output. It grows up to `capacity`.
 * Chunks are copied, because those from a connection are slices of much larger buffers.
 */
export class OutputLog {
  readonly capacity: number;
  #ring: Buffer;
  #start = 0;
  #end = 0;

  constructor(capacity: number) {
    this.capacity = capacity;
    this.#ring = Buffer.allocUnsafe(Math.min(INITIAL_BYTES, capacity));
  }

  /** The offset of the oldest byte in the buffer. */
  get start(): number {
    return this.#start;
  }

  /** The offset after the last byte. */
  get end(): number {
    return this.#end;
  }

  append(chunk: Buffer): void {
    this.#grow(this.#end - this.#start + chunk.length);
    const kept = chunk.subarray(Math.max(0, chunk.length - this.#ring.length));
    this.#end += chunk.length;
    this.#put(this.#end - kept.length, kept);
    this.#start = Math.max(this.#start, this.#end - this.#ring.length);
  }

  /** Copies up to `maxBytes` from the offset `from`. Bytes that were already dropped are skipped. */
  read(from: number, maxBytes: number): Buffer {
    const first = Math.min(Math.max(from, this.#start), this.#end);
    const length = Math.min(maxBytes, this.#end - first);
    const at = first % this.#ring.length;
    const straight = this.#ring.subarray(at, at + length);
    return Buffer.concat([straight, this.#ring.subarray(0, length - straight.length)]);
  }

  /** The offset at which a new reader starts: 0 if nothing was dropped, otherwise the first complete line. */
  get firstLine(): number {
    if (this.#start === 0) return 0;
    const feed = this.read(this.#start, LINE_BYTES).indexOf(LINE_FEED);
    return feed < 0 ? this.#start : this.#start + feed + 1;
  }

  #grow(needed: number): void {
    const { length } = this.#ring;
    if (needed <= length || length >= this.capacity) return;
    const kept = this.read(this.#start, this.#end - this.#start);
    this.#ring = Buffer.allocUnsafe(Math.min(this.capacity, Math.max(2 * length, needed)));
    this.#put(this.#start, kept);
  }

  #put(offset: number, bytes: Buffer): void {
    const at = offset % this.#ring.length;
    const straight = bytes.copy(this.#ring, at);
    bytes.copy(this.#ring, 0, straight);
  }
}
