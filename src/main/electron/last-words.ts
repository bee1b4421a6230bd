import { toWireError } from '../../shared/model/error.ts';

/** What is said of an error that ends the app: what happened, then what to do about it. */
export function lastWords(error: unknown): string {
  const { message, fix } = toWireError(error);
  return fix === undefined ? message : `${message}\n\n${fix}`;
}
