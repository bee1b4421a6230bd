/**
 * Maps with at most `limit` concurrent calls. Results keep the order of `items`.
 * Rejects with the first error, after the calls in progress have finished.
 */
export async function mapLimited<T, R>(
  items: readonly T[],
  limit: number,
  work: (item: T, index: number) => Promise<R>,
): Promise<R[]> {
  const results = new Array<R>(items.length);
  const queue = items.entries();
  let failed: { readonly error: unknown } | undefined;
  const worker = async (): Promise<void> => {
    for (const [index, item] of queue) {
      if (failed !== undefined) return;
      try {
        results[index] = await work(item, index);
      } catch (error) {
        failed ??= { error };
      }
    }
  };
  await Promise.all(Array.from({ length: Math.min(limit, items.length) }, worker));
  if (failed !== undefined) throw failed.error;
  return results;
}

/**
 * Runs at most `limit` calls at once, and yields results in order of completion. `work` must not reject: return errors as results.
 * If the consumer stops reading, no more calls start. Calls in progress need their own abort signal.
 */
export async function* asCompleted<T, R>(
  items: readonly T[],
  limit: number,
  work: (item: T) => Promise<R>,
): AsyncGenerator<R> {
  const queue = [...items].reverse();
  const running = new Map<number, Promise<{ readonly number: number; readonly outcome: R }>>();
  let number = 0;
  for (;;) {
    while (running.size < limit) {
      const item = queue.pop();
      if (item === undefined) break;
      number += 1;
      const own = number;
      running.set(
        own,
        work(item).then((outcome) => ({ number: own, outcome })),
      );
    }
    if (running.size === 0) return;
    const done = await Promise.race(running.values());
    running.delete(done.number);
    yield done.outcome;
  }
}
