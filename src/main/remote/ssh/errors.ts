import { MusterError } from '../../../shared/model/error.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import type { HostTarget } from '../../ports/host-target.ts';

/** Names a host in messages: `server-1 (10.0.0.5:22)`, with its jump host if it has one. */
export function describeTarget(target: HostTarget): string {
  const { name, address, port, jump } = target;
  const via = jump === null ? '' : ` through ${jump.name}`;
  return `${name} (${address.includes(':') ? `[${address}]` : address}:${port}${via})`;
}

export function systemCode(error: unknown): string | undefined {
  if (!(error instanceof Error) || !('code' in error)) return undefined;
  return typeof error.code === 'string' ? error.code : undefined;
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Whether ssh2 reports that the host has none of the requested key types. */
export function hasNoSuchKey(error: unknown): boolean {
  return /no matching host key/i.test(messageOf(error));
}

interface Reason {
  readonly text: string;
  readonly fix: string;
}

const checkHostFix = 'Check that the host is powered on and connected, and that its address is correct.';

const dialReasons: Readonly<Record<string, Reason>> = {
  ECONNREFUSED: {
    text: 'refused the connection: nothing is listening on that port',
    fix: 'Check that the SSH port is correct, and that sshd is running on the host.',
  },
  ECONNRESET: {
    text: 'closed the connection before the SSH handshake',
    fix: 'Check sshd and the firewall on the host.',
  },
  EHOSTUNREACH: { text: 'cannot be reached: no host responds at that address', fix: checkHostFix },
  ENETUNREACH: {
    text: 'cannot be reached: this laptop has no route to that network',
    fix: "Check this laptop's network settings (including any VPN) and the host's address.",
  },
  ETIMEDOUT: { text: 'did not respond', fix: checkHostFix },
  ENOTFOUND: {
    text: 'cannot be reached: its name was not found in DNS',
    fix: 'Use the IP address in the site file.',
  },
  EAI_AGAIN: {
    text: 'cannot be reached: no DNS server responded to the lookup of its name',
    fix: 'Use the IP address in the site file.',
  },
};

export function unreachableError(target: HostTarget, error: unknown): MusterError {
  const code = systemCode(error) ?? '';
  const reason = dialReasons[code] ?? { text: `cannot be reached: ${messageOf(error)}`, fix: checkHostFix };
  return new MusterError('host-unreachable', `${describeTarget(target)} ${reason.text}.`, {
    host: target.name,
    fix: reason.fix,
    retryable: code !== 'ENOTFOUND',
    cause: error,
  });
}

/**
 * Turns an expired deadline into an error that names the host. Any other abort reason, such as a cancellation, is returned
 * unchanged.
 */
export function abortError(signal: AbortSignal, target: HostTarget, doing: string): unknown {
  const reason: unknown = signal.reason;
  if (!(reason instanceof MusterError) || reason.code !== 'deadline') return reason;
  return new MusterError('host-unreachable', `${describeTarget(target)} timed out while ${doing}.`, {
    host: target.name,
    fix: checkHostFix,
    detail: reason.message,
    retryable: true,
    cause: reason,
  });
}

export function connectionLost(target: HostTarget, doing: string, cause?: unknown): MusterError {
  return new MusterError(
    'host-unreachable',
    `The connection to ${describeTarget(target)} was lost while ${doing}.`,
    {
      host: target.name,
      fix: 'Check the network and try again. Completed steps are not repeated.',
      retryable: true,
      ...(cause === undefined ? {} : { cause, detail: messageOf(cause) }),
    },
  );
}

/** @param when completes the phrase "closed the connection …". */
export function closedEarly(target: HostTarget, when: string, cause: unknown): MusterError {
  return new MusterError('host-unreachable', `${describeTarget(target)} closed the connection ${when}.`, {
    host: target.name,
    fix: 'Check that sshd is listening on that port, and that new logins are not blocked (MaxStartups, a firewall, fail2ban).',
    detail: messageOf(cause),
    retryable: true,
    cause,
  });
}

/** Errors with these codes are passed on unchanged, even if they occur on a jump host. */
const passThroughCodes: ReadonlySet<string> = new Set([
  'cancelled',
  'host-key-changed',
  'host-key-unknown',
  'secret-sealed',
]);

/** Wraps a jump host's error as an error of the host behind it. */
export function jumpHostError(target: HostTarget, jump: HostTarget, error: unknown): unknown {
  if (!(error instanceof MusterError) || passThroughCodes.has(error.code)) return error;
  const message = `${target.name} cannot be reached because its jump host ${jump.name} failed: ${error.message}`;
  return new MusterError('jump-host', message, {
    fix: error.fix,
    detail: error.detail,
    retryable: error.retryable,
    cause: error,
  });
}

/** A reason code for a refused channel (RFC 4254, 5.1). */
const ADMINISTRATIVELY_PROHIBITED = 1;

/** The jump host refused or failed to connect to the host behind it. */
export function forwardRefused(target: HostTarget, jump: HostTarget, error: unknown): MusterError {
  const text = messageOf(error).replace(/^.*Channel open failure: /, '');
  const prohibited =
    error instanceof Error && 'reason' in error && error.reason === ADMINISTRATIVELY_PROHIBITED;
  if (prohibited) {
    return new MusterError(
      'jump-host',
      `Jump host ${jump.name} does not allow forwarding to ${target.name}.`,
      {
        fix: `Set AllowTcpForwarding yes in sshd_config on ${jump.name}.`,
        detail: text,
        cause: error,
      },
    );
  }
  const message = `${describeTarget(target)} cannot be reached from its jump host ${jump.name}: ${text.toLowerCase()}.`;
  return new MusterError('host-unreachable', message, {
    host: target.name,
    fix: checkHostFix,
    retryable: true,
    cause: error,
  });
}

/** @param why completes the phrase "Cannot log in to …: ". */
export function loginFailed(
  target: HostTarget,
  why: string,
  options: { readonly fix: string; readonly detail?: string | undefined; readonly cause?: unknown },
): MusterError {
  const { user, name } = target.credential;
  const message = `Cannot log in to ${describeTarget(target)} as ${user} (login "${name}"): ${why}.`;
  return new MusterError('host-login', message, { ...options, host: target.name });
}

/** Of a host's last two lines. */
const QUOTED_LENGTH = 300;

/** Appends the last thing that the host printed, so that the user can judge Muster's interpretation. */
export function withHostMessage(message: string, output: string): string {
  const lines = output.split(/[\r\n]+/).filter((line) => /\w/.test(line));
  const last = oneLine(lines.slice(-2).join(' ').slice(-QUOTED_LENGTH));
  return last === '' ? message : `${message} The host says: "${last}"`;
}
