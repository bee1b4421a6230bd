import { createContext, useContext, useEffect, useLayoutEffect, useRef } from 'react';
import type { MarkName } from '../../ui/mark.tsx';

/** The headings in the palette. A prefix in the query (`>`, `@`, `#`) limits the results to some of them. */
export const actionGroups = ['node', 'square', 'do', 'go', 'read'] as const;
export type ActionGroup = (typeof actionGroups)[number];

/** An entry in the command palette. Its text can come from a host, so render it only as text. */
export interface Action {
  /** If two actions have the same id, the one registered later wins. */
  readonly id: string;
  readonly group: ActionGroup;
  /** The name of a host or grid square, shown before the title. */
  readonly name?: string;
  readonly title: string;
  /** Secondary text after the title. */
  readonly detail?: string;
  /** Extra search terms that are not displayed. */
  readonly keywords?: string;
  /** The keyboard shortcut for the same action. */
  readonly keys?: string;
  readonly mark?: MarkName;
  /** Set only while the action is disabled. */
  readonly disabledReason?: string | undefined;
  readonly run: () => void;
}

/** Called each time the palette searches, so the actions are always current. */
type ActionSource = () => readonly Action[];

/** Screens register their actions here. */
export interface ActionRegistry {
  /** @returns a function that unregisters the source. */
  register(source: ActionSource): () => void;
  /** The shell's actions come first, then those of the current screen. */
  all(): readonly Action[];
}

export function createActionRegistry(): ActionRegistry {
  const sources = new Set<ActionSource>();
  return {
    register: (source) => {
      sources.add(source);
      return () => void sources.delete(source);
    },
    all: () => {
      const byId = new Map<string, Action>();
      for (const source of sources) for (const action of source()) byId.set(action.id, action);
      return [...byId.values()];
    },
  };
}

/** The default value is for components rendered on their own, as in tests. Nothing reads it. */
export const ActionsContext = createContext<ActionRegistry>(createActionRegistry());

/** Registers actions while the component is mounted. `source` may change on every render; the latest one is used. */
export function useActions(source: ActionSource): void {
  const registry = useContext(ActionsContext);
  const latest = useRef(source);
  useLayoutEffect(() => {
    latest.current = source;
  });
  useEffect(() => registry.register(() => latest.current()), [registry]);
}
