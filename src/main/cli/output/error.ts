import { toWireError, type WireError } from '../../../shared/model/error.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { fixLines } from '../../../shared/words/fixes.ts';

/** Message, detail and fix. Control characters are escaped, because the text can come from a host. */
export function errorLines(error: unknown): string[] {
  const wire = toWireError(error);
  const detail = wire.detail === undefined ? [] : wire.detail.split('\n').map((line) => `  ${line}`);
  const fix = fixLines(wire.fix, 'cli').map((line) => `  -> ${line}`);
  return [`muster: ${wire.message}`, ...detail, ...fix].map(visible);
}

export function errorJson(error: unknown): string {
  const wire: WireError = toWireError(error);
  return JSON.stringify({ type: 'error', error: wire });
}
