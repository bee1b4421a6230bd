/** The host is paused when a reader is `high` bytes behind, and resumed when it is at most `low` bytes behind. */
export interface Watermarks {
  readonly high: number;
  readonly low: number;
}

/** The rate limit for a terminal without readers. */
export interface RateLimit {
  readonly bytes: number;
  readonly everyMs: number;
}

export interface FlowOptions {
  readonly watermarks: Watermarks;
  readonly unwatched: RateLimit;
  readonly pause: () => void;
  readonly resume: () => void;
}

export interface ReadCursor {
  advance(to: number): void;
  close(): void;
}

/**
 * Applies back-pressure from the slowest reader to the host, so that no output is lost and memory stays bounded.
 * Without readers, output is rate-limited instead: closing a window does not block the program, and endless output stays cheap.
 */
export class FlowControl {
  readonly #options: FlowOptions;
  readonly #offsets = new Map<symbol, number>();
  #end = 0;
  #allowed: number;
  #isPaused = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: FlowOptions) {
    this.#options = options;
    this.#allowed = options.unwatched.bytes;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  /** @param end the offset after the last byte of output. */
  onOutput(end: number): void {
    this.#end = end;
    this.#update();
  }

  addReader(from: number): ReadCursor {
    const key = Symbol('reader');
    this.#offsets.set(key, from);
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#update();
    return {
      advance: (to) => {
        if (!this.#offsets.has(key)) return;
        this.#offsets.set(key, to);
        this.#update();
      },
      close: () => {
        if (!this.#offsets.delete(key)) return;
        this.#allowed = this.#end + this.#options.unwatched.bytes;
        this.#update();
      },
    };
  }

  /** Call this after reconnecting: the new shell starts unpaused. */
  onReconnect(): void {
    this.#isPaused = false;
    this.#update();
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  #update(): void {
    const { high, low } = this.#options.watermarks;
    if (this.#offsets.size === 0) {
      this.#setPaused(this.#end >= this.#allowed);
      return;
    }
    const behind = this.#end - Math.min(...this.#offsets.values());
    if (behind >= high) this.#setPaused(true);
    else if (behind <= low) this.#setPaused(false);
  }

  #setPaused(isPaused: boolean): void {
    if (isPaused === this.#isPaused) return;
    this.#isPaused = isPaused;
    if (!isPaused) {
      this.#options.resume();
      return;
    }
    this.#options.pause();
    if (this.#offsets.size === 0) this.#resumeLater();
  }

  #resumeLater(): void {
    const { bytes, everyMs } = this.#options.unwatched;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#allowed = this.#end + bytes;
      this.#update();
    }, everyMs);
    this.#timer.unref();
  }
}
