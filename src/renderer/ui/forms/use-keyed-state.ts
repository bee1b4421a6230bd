import { useState } from 'react';

/** State that resets to `initial` when `key` changes, so that a confirmation for one thing never applies to another. */
export function useKeyedState<T>(
  key: string | null,
  initial: T,
): readonly [given: T, onGiven: (value: T) => void] {
  const [state, setState] = useState<{ readonly for: string | null; readonly value: T }>({
    for: null,
    value: initial,
  });
  return [state.for === key ? state.value : initial, (value) => setState({ for: key, value })];
}
