import { MusterError } from '../../shared/model/error.ts';
import { confirmText } from '../../shared/words/cli.ts';
import type { CommandContext } from './command-context.ts';

export interface NameConfirmation {
  readonly clusterName: string;
  /** The value of `--yes`. */
  readonly yes: string | null;
  /** Added to the error if there is no terminal. */
  readonly warning?: string;
}

/**
 * Asks for the cluster's name before a destructive action.
 * @throws MusterError `bad-input` if there is no terminal and no `--yes`.
 */
export async function confirmName(
  { terminal, print }: CommandContext,
  { clusterName, yes, warning }: NameConfirmation,
): Promise<boolean> {
  const typed = yes ?? (terminal.interactive ? await terminal.ask(confirmText.prompt) : null);
  if (typed === null) {
    const message = [confirmText.noTerminal, warning].filter((part) => part !== undefined).join(' ');
    throw new MusterError('bad-input', message, { fix: confirmText.addYes(clusterName) });
  }
  if (typed.trim() === clusterName) return true;
  print(confirmText.wrongName);
  return false;
}
