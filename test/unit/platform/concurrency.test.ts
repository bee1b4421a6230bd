import { describe, expect, it } from 'vitest';
import { asCompleted } from '../../../src/main/platform/concurrency.ts';

describe('asCompleted', () => {
  it('yields results in order of completion, and respects the limit', async () => {
    const ends = new Map<number, () => void>();
    let most = 0;
    const outcomes = asCompleted([1, 2, 3, 4], 2, (item) => {
      const { promise, resolve } = Promise.withResolvers<void>();
      ends.set(item, resolve);
      most = Math.max(most, ends.size);
      return promise.then(() => {
        ends.delete(item);
        return item;
      });
    });
    const next = async (end: number) => {
      const coming = outcomes.next();
      await Promise.resolve();
      ends.get(end)?.();
      return (await coming).value;
    };
    expect(await next(2)).toBe(2);
    expect(await next(3)).toBe(3);
    expect(await next(1)).toBe(1);
    expect(await next(4)).toBe(4);
    expect((await outcomes.next()).done).toBe(true);
    expect(most).toBe(2);
  });

  it('starts no more work after the consumer stops reading', async () => {
    const started: number[] = [];
    for await (const one of asCompleted([1, 2, 3, 4], 1, async (item) => {
      started.push(item);
      return item;
    }))
      if (one === 2) break;
    expect(started).toEqual([1, 2]);
  });
});
