import type { HostKey } from '../../shared/model/host-key.ts';
import {
  comparedLength,
  compareFingerprint,
  fingerprintCommand,
  keyType,
  maskFingerprint,
} from '../../shared/rules/hosts/fingerprint.ts';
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
    `Verify the host key of ${target.name} (${target.address}:${target.port}).`,
    `  The host presents the ${keyType(key.algorithm)} key ${maskFingerprint(key.fingerprint)}`,
    `  On the host's console, run: ${fingerprintCommand(key.algorithm)}`,
    `  Type the first ${length} characters after "SHA256:". Spaces and case are ignored; 0 matches O, and 1 matches l and I.`,
    '',
  ].join('\n');
  for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt += 1) {
    const typed = await terminal.ask(`  Fingerprint of ${target.name} (press Enter to reject): `, {
      preface,
      signal: ctx.signal,
    });
    if (typed.trim() === '') return false;
    const comparison = compareFingerprint(key.fingerprint, typed);
    if (comparison === 'same') return true;
    preface =
      comparison === 'too-short'
        ? `  Too short: type at least ${length} characters.\n`
        : `  The fingerprint does not match the host key of ${target.name}. If you typed it correctly, another machine is answering at this address.\n`;
  }
  return false;
}
