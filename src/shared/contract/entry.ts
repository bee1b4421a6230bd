import type { z } from 'zod';

/** One request with one response. A `query` changes nothing; a `command` may. */
export interface CallEntry<I extends z.ZodType = z.ZodType, O extends z.ZodType = z.ZodType> {
  readonly kind: 'query' | 'command';
  readonly input: I;
  readonly output: O;
}

/** Sends items in order, as fast as the reader grants credit. */
export interface StreamEntry<I extends z.ZodType = z.ZodType, T extends z.ZodType = z.ZodType> {
  readonly kind: 'stream';
  readonly input: I;
  readonly item: T;
}

export type Entry = CallEntry | StreamEntry;

export function query<I extends z.ZodType, O extends z.ZodType>(input: I, output: O) {
  return { kind: 'query', input, output } as const;
}

export function command<I extends z.ZodType, O extends z.ZodType>(input: I, output: O) {
  return { kind: 'command', input, output } as const;
}

export function stream<I extends z.ZodType, T extends z.ZodType>(input: I, item: T) {
  return { kind: 'stream', input, item } as const;
}
