interface Waiter {
  readonly admit: () => void;
}

/** A first-in, first-out semaphore whose size can shrink while it is in use. */
export class Semaphore {
  #size: number;
  #inUse = 0;
  readonly #queue: Waiter[] = [];

  constructor(size: number) {
    this.#size = size;
  }

  get inUse(): number {
    return this.#inUse;
  }

  /** @returns a function that releases the slot. Calling it twice is harmless. */
  async acquire(signal: AbortSignal): Promise<() => void> {
    signal.throwIfAborted();
    if (this.#inUse < this.#size) this.#inUse += 1;
    else await this.#wait(signal);
    let isReleased = false;
    return () => {
      if (isReleased) return;
      isReleased = true;
      this.#inUse -= 1;
      this.#admit();
    };
  }

  /** Lowers the limit to `size`, but never below 1. */
  shrink(size: number): void {
    this.#size = Math.max(1, Math.min(this.#size, size));
  }

  #wait(signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const waiter: Waiter = {
        admit: () => {
          signal.removeEventListener('abort', onAbort);
          this.#inUse += 1;
          resolve();
        },
      };
      const onAbort = () => {
        this.#queue.splice(this.#queue.indexOf(waiter), 1);
        reject(signal.reason);
      };
      signal.addEventListener('abort', onAbort, { once: true });
      this.#queue.push(waiter);
    });
  }

  #admit(): void {
    while (this.#inUse < this.#size) {
      const next = this.#queue.shift();
      if (next === undefined) return;
      next.admit();
    }
  }
}
