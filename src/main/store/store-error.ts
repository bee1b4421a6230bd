import Database from 'better-sqlite3';
import { type ErrorCode, MusterError } from '../../shared/model/error.ts';
import { commandStep, type Fix } from '../../shared/model/fix.ts';

interface Explanation {
  readonly code: ErrorCode;
  readonly message: (path: string) => string;
  readonly fix: Fix | string;
  readonly retryable: boolean;
}

/** SQLite errors that the user can fix, by the prefix that their extended result codes share. */
const explanations: readonly (readonly [prefix: string, Explanation])[] = [
  [
    'SQLITE_FULL',
    {
      code: 'disk-full',
      message: (path) => `Cannot write to ${path}: the disk is full.`,
      fix: [
        'Free some space on that disk, then try again.',
        { action: 'resume', purpose: 'If a run was interrupted' },
      ],
      retryable: false,
    },
  ],
  [
    'SQLITE_BUSY',
    {
      code: 'database-busy',
      message: (path) => `${path} is locked by another program.`,
      fix: 'Close the other program (such as a database viewer or backup tool), then try again.',
      retryable: true,
    },
  ],
  ['SQLITE_CORRUPT', corrupt()],
  ['SQLITE_NOTADB', corrupt()],
  [
    'SQLITE_READONLY',
    {
      code: 'unsupported',
      message: (path) => `${path} is read-only.`,
      fix: 'Check that you own the file and its directory, and that both are writable.',
      retryable: false,
    },
  ],
];

function corrupt(): Explanation {
  return {
    code: 'database-corrupt',
    message: (path) => `${path} is damaged or is not a database.`,
    fix: [
      'Restore the newest backup from the same directory.',
      commandStep('To check the restored file', 'db verify'),
      commandStep(
        'A plain copy of a database in use can be damaged. To make a safe copy',
        'db backup',
        'FILE',
      ),
    ],
    retryable: false,
  };
}

/** The codes that a full disk causes when a file is written or mapped (SQLite maps its WAL index). */
const fullDisk = ['ENOSPC', 'EDQUOT', 'SQLITE_IOERR_SHMSIZE', 'SQLITE_IOERR_SHMOPEN'];

/** Converts SQLite and full-disk errors to a MusterError. Returns other errors unchanged. */
export function storeError(error: unknown, call: string, path: string): unknown {
  const code = codeOf(error);
  const known = explanations.find(([prefix]) =>
    fullDisk.includes(code) ? prefix === 'SQLITE_FULL' : code.startsWith(prefix),
  )?.[1];
  if (known !== undefined) return toMusterError(known, error, { call, path });
  if (!(error instanceof Database.SqliteError)) return error;
  return new MusterError('internal', `The database rejected a change: ${error.message}.`, {
    detail: `${call}: ${error.code}: ${error.message}`,
    cause: error,
  });
}

function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : '';
}

function toMusterError(
  { code, message, fix, retryable }: Explanation,
  cause: unknown,
  { call, path }: { readonly call: string; readonly path: string },
): MusterError {
  const causeMessage = cause instanceof Error ? cause.message : String(cause);
  const detail = `${call}: ${codeOf(cause)}: ${causeMessage}`;
  return new MusterError(code, message(path), { fix, detail, retryable, cause });
}

export function isUniqueViolation(error: unknown): boolean {
  return (
    error instanceof Database.SqliteError &&
    (error.code === 'SQLITE_CONSTRAINT_UNIQUE' || error.code === 'SQLITE_CONSTRAINT_PRIMARYKEY')
  );
}
