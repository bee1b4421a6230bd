import { z } from 'zod';
import { type Fix, fixSchema } from './fix.ts';

/** Stable error codes for scripts and tests. Users see the message. */
export const errorCodeSchema = z.enum([
  'ansible-failed',
  'ansible-missing',
  'bad-input',
  'bundle-checksum',
  'bundle-incomplete',
  'bundle-unreadable',
  'cancelled',
  'cluster-api',
  'cluster-locked',
  'database-busy',
  'database-corrupt',
  'database-from-future',
  'deadline',
  'disk-full',
  'git',
  'host-key-changed',
  'host-key-unknown',
  'host-login',
  'host-unreachable',
  'internal',
  'jump-host',
  'lock-lost',
  'node-failed',
  'not-found',
  'preflight-blocked',
  'remote-command',
  'run-locked',
  'run-mismatch',
  'secret-sealed',
  'site-file',
  'sudo',
  'unauthorized',
  'unsupported',
]);
export type ErrorCode = z.infer<typeof errorCodeSchema>;

/** The serialized form of an error, sent between processes and saved with a step. */
export const wireErrorSchema = z.object({
  code: errorCodeSchema,
  /** One sentence: what is wrong and where. */
  message: z.string(),
  fix: fixSchema.optional(),
  /** Evidence such as stderr, journal lines or an exit code. Never a secret. */
  detail: z.string().optional(),
  /** The host that a connection or login failed for. A step on one host can fail because of another. */
  host: z.string().optional(),
  /** Whether a retry may succeed without any change. */
  retryable: z.boolean(),
});
export type WireError = z.infer<typeof wireErrorSchema>;

/** `cause` is not serialized. */
export interface MusterErrorOptions {
  /** A string is short for a fix with one instruction. */
  readonly fix?: Fix | string | undefined;
  readonly detail?: string | undefined;
  readonly host?: string | undefined;
  readonly retryable?: boolean | undefined;
  readonly cause?: unknown;
}

/** The only error class whose message is written for users. Any other thrown error is a bug. */
export class MusterError extends Error {
  override readonly name = 'MusterError';
  readonly code: ErrorCode;
  readonly fix: Fix | undefined;
  readonly detail: string | undefined;
  readonly host: string | undefined;
  readonly retryable: boolean;

  constructor(code: ErrorCode, message: string, options: MusterErrorOptions = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.fix = toFix(options.fix);
    this.detail = options.detail;
    this.host = options.host;
    this.retryable = options.retryable ?? false;
  }
}

/** A database row exists but does not parse. */
export class UnreadableRowError extends MusterError {
  /** The column and its problem, such as `plan: Unexpected end of JSON input`. */
  readonly reason: string;

  constructor(message: string, reason: string, options: MusterErrorOptions) {
    super('database-corrupt', message, options);
    this.reason = reason;
  }
}

function toFix(fix: MusterErrorOptions['fix']): Fix | undefined {
  if (fix === undefined || fix.length === 0) return undefined;
  return typeof fix === 'string' ? [fix] : fix;
}

/** Serializes any thrown value. Other error classes get the code `internal` and keep their message. */
export function toWireError(error: unknown): WireError {
  if (error instanceof MusterError) {
    const { code, message, fix, detail, host, retryable } = error;
    return {
      code,
      message,
      retryable,
      ...(fix && { fix }),
      ...(detail && { detail }),
      ...(host && { host }),
    };
  }
  const message = error instanceof Error ? error.message : String(error);
  const detail = error instanceof Error ? error.stack : undefined;
  return { code: 'internal', message, retryable: false, ...(detail && { detail }) };
}

export function fromWireError(wire: WireError): MusterError {
  const { code, message, ...rest } = wire;
  return new MusterError(code, message, rest);
}
