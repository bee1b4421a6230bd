import { toWireError } from '../../shared/model/error.ts';
import { fixLines } from '../../shared/words/fixes.ts';

/** What is said of an error that ends the app: what happened, then what to do about it. */
export function lastWords(error: unknown): string {
  const { message, fix } = toWireError(error);
  // The app is closing, so the fix names commands instead of buttons.
  return [message, ...fixLines(fix, 'cli')].join('\n\n');
}
