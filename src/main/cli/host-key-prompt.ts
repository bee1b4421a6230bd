import type { HostKey } from '../../shared/model/host-key.ts';
import {
  comparedLength,
  compareFingerprint,
  fingerprintCommand,
  keyType,
  maskFingerprint,
} from '../../shared/rules/hosts/fingerprint.ts';
import { hostKeyText } from '../../shared/words/cli.ts';
import type { CallContext } from '../platform/call-context.ts';
import type { HostTarget } from '../ports/host-target.ts';
import type { Terminal } from './terminal.ts';

const MAX_ATTEMPTS = 3;

/**
 * Shows the fingerprint of an unknown host key with its first characters hidden, and asks for them. Without a terminal
 * the key is rejected, and the error explains how to add it to the site file.
 */
export async function askHostKey(
  ctx: CallContext,
  terminal: Terminal,
  { target, key }: { readonly target: HostTarget; readonly key: HostKey },
): Promise<boolean> {
  if (!terminal.interactive) return false;
  const length = comparedLength(key.fingerprint);
  let preface = [
    '',
    hostKeyText.heading(target.name, target.address, target.port),
    hostKeyText.key(keyType(key.algorithm), maskFingerprint(key.fingerprint)),
    hostKeyText.onConsole(fingerprintCommand(key.algorithm)),
    hostKeyText.instruction(length),
    '',
  ].join('\n');
  for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt += 1) {
    const typed = await terminal.ask(hostKeyText.prompt(target.name), {
      preface,
      signal: ctx.signal,
    });
    if (typed.trim() === '') return false;
    const comparison = compareFingerprint(key.fingerprint, typed);
    if (comparison === 'same') return true;
    preface = comparison === 'too-short' ? hostKeyText.tooShort(length) : hostKeyText.mismatch(target.name);
  }
  return false;
}
