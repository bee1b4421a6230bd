import { toWireError, type WireError } from '../../../shared/model/error.ts';
import { visible } from '../../../shared/rules/plain-text.ts';
import { fixLines } from '../../../shared/words/fixes.ts';

/** An error for people: the sentence, the evidence, the fix. What hosts said in it cannot steer the terminal. */
export function errorLines(error: unknown): string[] {
  const wire = toWireError(error);
  const detail = wire.detail === undefined ? [] : wire.detail.split('\n').map((line) => `  ${line}`);
  const fix = fixLines(wire.fix, 'cli').map((line) => `  -> ${line}`);
  return [`muster: ${wire.message}`, ...detail, ...fix].map(visible);
}

/** An error as one JSON line. */
export function errorJson(error: unknown): string {
  const wire: WireError = toWireError(error);
  return JSON.stringify({ type: 'error', error: wire });
}
