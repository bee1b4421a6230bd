/* Helpers for plain objects. A site file omits empty and default values, and the model omits absent ones. */

export function mapValues<T, U>(
  record: Readonly<Record<string, T>>,
  map: (value: T) => U,
): Record<string, U> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, map(value)]));
}

export function omitEmptyMap<T extends object>(map: T): T | undefined {
  return Object.keys(map).length === 0 ? undefined : map;
}

export function omitEmptyList<T>(list: readonly T[]): T[] | undefined {
  return list.length === 0 ? undefined : [...list];
}

export function omitDefault<T>(value: T, defaults: T): T | undefined {
  return value === defaults ? undefined : value;
}

type Defined<T> = { [K in keyof T]: Exclude<T[K], undefined> };

/** The schema types an absent setting as `undefined`, but the model omits the key. */
export function omitUndefined<T extends object>(settings: T): Partial<Defined<T>> {
  const given = Object.entries(settings).filter(([, value]) => value !== undefined);
  // The cast is safe: only keys without a value were removed.
  return Object.fromEntries(given) as Partial<Defined<T>>;
}

export function withoutUndefined<T extends object>(
  map: Readonly<Record<string, T>>,
): Record<string, Defined<T>> {
  // The cast is safe: a required setting is never undefined, so none was removed.
  const entries = Object.entries(map).map(
    ([name, settings]) => [name, omitUndefined(settings) as Defined<T>] as const,
  );
  return Object.fromEntries(entries);
}
