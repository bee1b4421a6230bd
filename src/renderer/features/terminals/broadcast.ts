import type { Terminal } from '../../../shared/contract/terminals.ts';
import type { TerminalId } from '../../../shared/model/ids.ts';
import type { Broadcast } from '../../stores/view/terminals-store.ts';

export interface InputContext {
  /** The active pane. */
  readonly at: TerminalId;
  /** The visible panes. */
  readonly panes: readonly TerminalId[];
  readonly broadcast: Broadcast | null;
  readonly known: ReadonlyMap<TerminalId, Terminal>;
  readonly asks: (id: TerminalId) => boolean;
}

export function receiversOf({
  panes,
  broadcast,
  known,
}: Omit<InputContext, 'at' | 'asks'>): readonly TerminalId[] {
  if (broadcast === null) return [];
  return panes.filter((id) => !broadcast.excluded.has(id) && known.get(id)?.state.kind === 'open');
}

/** The terminals that get the input. A password is never broadcast: it goes only to the active pane. */
export function targetsOf(typed: InputContext): readonly TerminalId[] {
  const receivers = receiversOf(typed);
  if (!receivers.includes(typed.at)) return [typed.at];
  return receivers.some(typed.asks) ? [typed.at] : receivers;
}

const passwordPrompt = /(password|passphrase|passwort|\bpin\b)[^:\n]*:\s*$/i;

/** Checks the text before the cursor. This is a heuristic that matches the prompts of sudo, ssh and passwd. */
export function asksForPassword(line: string): boolean {
  return passwordPrompt.test(line.slice(-200));
}
