import type { ErrorCode } from '../../shared/model/error.ts';

/** Scripts depend on these values. They are documented in `muster --help` and the README. */
export const exitCodes = {
  ok: 0,
  /** A bug in Muster. */
  internal: 1,
  /** Invalid options or site file. */
  badInput: 2,
  /** Preflight found a blocker. */
  blocked: 3,
  /** A step failed or timed out. The run can be resumed. */
  stopped: 4,
  /** Cannot reach or log in to a host. */
  host: 5,
  database: 6,
  bundle: 7,
  /** Ctrl-C, or a confirmation that was declined. */
  cancelled: 130,
} as const;

export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes];

const byErrorCode: Readonly<Record<ErrorCode, ExitCode>> = {
  'ansible-failed': exitCodes.stopped,
  'ansible-missing': exitCodes.badInput,
  'bad-input': exitCodes.badInput,
  'bundle-checksum': exitCodes.bundle,
  'bundle-incomplete': exitCodes.bundle,
  'bundle-unreadable': exitCodes.bundle,
  cancelled: exitCodes.cancelled,
  'cluster-api': exitCodes.stopped,
  'cluster-locked': exitCodes.stopped,
  'database-busy': exitCodes.database,
  'database-corrupt': exitCodes.database,
  'database-from-future': exitCodes.database,
  deadline: exitCodes.stopped,
  'disk-full': exitCodes.stopped,
  git: exitCodes.stopped,
  'host-key-changed': exitCodes.host,
  'host-key-unknown': exitCodes.host,
  'host-login': exitCodes.host,
  'host-unreachable': exitCodes.host,
  internal: exitCodes.internal,
  'jump-host': exitCodes.host,
  'lock-lost': exitCodes.stopped,
  'node-failed': exitCodes.stopped,
  'not-found': exitCodes.badInput,
  'preflight-blocked': exitCodes.blocked,
  'remote-command': exitCodes.stopped,
  'run-locked': exitCodes.stopped,
  'run-mismatch': exitCodes.stopped,
  'secret-sealed': exitCodes.badInput,
  'site-file': exitCodes.badInput,
  sudo: exitCodes.host,
  unauthorized: exitCodes.internal,
  unsupported: exitCodes.badInput,
};

export function exitCodeOf(code: ErrorCode): ExitCode {
  return byErrorCode[code];
}
