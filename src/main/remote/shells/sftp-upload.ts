import { posix } from 'node:path';
import type { SFTPWrapper } from 'ssh2';
import { MusterError } from '../../../shared/model/error.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { newId } from '../../platform/ids.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { FileUpload, FileUploadRequest } from '../../ports/hosts.ts';
import { isRequestRefusal, LostBeforeStart } from '../ssh/connection.ts';
import { describeTarget, messageOf } from '../ssh/errors.ts';
import type { ConnectionPool } from '../ssh/pool.ts';

export interface SftpUploadRequest extends FileUploadRequest {
  readonly target: HostTarget;
}

/** A new file may be a key or a kubeconfig. A file that replaces another one inherits its mode. */
const PRIVATE_MODE = 0o600;

/**
 * Opens a temporary file in the target directory; `finish` renames it. It uses SFTP, whose rename refuses to overwrite, so two
 * users who upload the same name do not lose a file.
 * @throws MusterError `unsupported` without SFTP; `bad-input` for an invalid path or an existing file.
 */
export async function startSftpUpload(
  ctx: CallContext,
  pool: ConnectionPool,
  request: SftpUploadRequest,
): Promise<FileUpload> {
  const { target, replace } = request;
  const name = requireFileName(request);
  const sftp = await openSftp(ctx, pool, target);
  try {
    const directory = await resolveDirectory(sftp, request);
    const path = posix.join(directory, name);
    if (!replace && (await exists(sftp, path))) throw existsError(target, path);
    const partial = posix.join(directory, `.muster-${newId('part', ctx.clock.now())}`);
    const handle = await query<Buffer>((done) =>
      sftp.open(partial, 'wx', { mode: PRIVATE_MODE }, done),
    ).catch((error: unknown) => {
      throw writeError(target, directory, error);
    });
    return createUpload({ sftp, handle, partial, path, request });
  } catch (error) {
    sftp.end();
    throw error;
  }
}

interface OpenUpload {
  readonly sftp: SFTPWrapper;
  readonly handle: Buffer;
  readonly partial: string;
  readonly path: string;
  readonly request: SftpUploadRequest;
}

function createUpload({ sftp, handle, partial, path, request }: OpenUpload): FileUpload {
  const { target, replace } = request;
  let position = 0;
  let isFinished = false;
  const discard = async () => {
    if (isFinished) return;
    isFinished = true;
    // If the connection is lost, the handle is gone too, and the partial file stays on the host.
    await execute((done) => sftp.close(handle, done)).catch(() => undefined);
    await execute((done) => sftp.unlink(partial, done)).catch(() => undefined);
    sftp.end();
  };
  return {
    path,
    write: async (chunk) => {
      const offset = position;
      position += chunk.length;
      await execute((done) => sftp.write(handle, chunk, 0, chunk.length, offset, done)).catch(
        (error: unknown) => {
          throw writeError(target, path, error);
        },
      );
    },
    finish: async () => {
      try {
        await execute((done) => sftp.close(handle, done));
        if (replace) {
          const mode = await modeOf(sftp, path);
          if (mode !== PRIVATE_MODE) await execute((done) => sftp.chmod(partial, mode, done));
          await replaceFile(sftp, partial, path);
        } else await execute((done) => sftp.rename(partial, path, done));
        isFinished = true;
        sftp.end();
      } catch (error) {
        const alreadyExists = !replace && (await exists(sftp, path).catch(() => false));
        await discard();
        throw alreadyExists ? existsError(target, path) : writeError(target, path, error);
      }
    },
    discard,
  };
}

/** The mode of the existing file, or the default if there is none. */
async function modeOf(sftp: SFTPWrapper, path: string): Promise<number> {
  if (!(await exists(sftp, path))) return PRIVATE_MODE;
  const { mode } = await query<{ readonly mode: number }>((done) => sftp.stat(path, done));
  return mode & 0o777;
}

async function openSftp(ctx: CallContext, pool: ConnectionPool, target: HostTarget): Promise<SFTPWrapper> {
  const attempt = async () => (await pool.get(ctx, target)).sftp(ctx);
  try {
    return await attempt();
  } catch (error) {
    if (error instanceof LostBeforeStart) return attempt();
    if (!isRequestRefusal(error)) throw error;
    throw new MusterError('unsupported', `Cannot upload to ${describeTarget(target)}: SFTP is not enabled.`, {
      fix: 'Add "Subsystem sftp internal-sftp" to the host\'s sshd_config.',
      detail: error.message,
      cause: error,
    });
  }
}

async function resolveDirectory(
  sftp: SFTPWrapper,
  { directory, target }: SftpUploadRequest,
): Promise<string> {
  const home = /^~?\/?$/.test(directory) && directory !== '/';
  const requested = home ? '.' : directory.replace(/^~\//, '');
  try {
    const path = await query<string>((done) => sftp.realpath(requested, done));
    const { isDirectory } = await query<{ isDirectory(): boolean }>((done) => sftp.stat(path, done)).then(
      (stats) => ({
        isDirectory: stats.isDirectory(),
      }),
    );
    if (isDirectory) return path;
  } catch (error) {
    throw writeError(target, directory, error);
  }
  throw new MusterError('bad-input', `${directory} on ${describeTarget(target)} is not a directory.`, {
    fix: 'Enter an existing directory, or leave the field empty for the home directory.',
  });
}

function requireFileName({ name, target }: SftpUploadRequest): string {
  const isInvalid = name === '.' || name === '..' || /[/\p{Cc}]/u.test(name) || Buffer.byteLength(name) > 255;
  if (!isInvalid) return name;
  throw new MusterError('bad-input', `This file name is not valid on ${describeTarget(target)}.`, {
    fix: 'Use a name without slashes or control characters.',
  });
}

function existsError(target: HostTarget, path: string): MusterError {
  return new MusterError('bad-input', `${path} already exists on ${describeTarget(target)}.`, {
    fix: 'Overwrite the file, or choose another directory.',
  });
}

function writeError(target: HostTarget, path: string, error: unknown): MusterError {
  const reasons: Readonly<Record<number, string>> = {
    [sftpCode.noSuchFile]: 'no such file or directory',
    [sftpCode.permissionDenied]: `${target.credential.user} has no write permission`,
  };
  const why = reasons[codeOf(error) ?? -1] ?? messageOf(error).toLowerCase();
  return new MusterError(
    'remote-command',
    `Cannot write to ${path || 'the home directory'} on ${describeTarget(target)}: ${why}.`,
    {
      fix: 'Check the free space and owner of the directory, or choose another one. Then upload the file again.',
      cause: error,
    },
  );
}

/** SFTP status codes that get their own message (draft-ietf-secsh-filexfer-02, 7). */
const sftpCode = { noSuchFile: 2, permissionDenied: 3 } as const;

function codeOf(error: unknown): number | undefined {
  return error instanceof Error && 'code' in error && typeof error.code === 'number' ? error.code : undefined;
}

/** Promisifies an SFTP call that returns a value. Rejects if the connection is lost. */
function query<T>(start: (done: (error: Error | undefined, value: T) => void) => void): Promise<T> {
  return new Promise((resolve, reject) => {
    start((error, value) => (error ? reject(error) : resolve(value)));
  });
}

/** Promisifies an SFTP call that returns nothing. */
function execute(start: (done: (error?: Error | null) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    start((error) => (error ? reject(error) : resolve()));
  });
}

/** A dangling symlink also counts. */
async function exists(sftp: SFTPWrapper, path: string): Promise<boolean> {
  try {
    await query((done) => sftp.lstat(path, done));
    return true;
  } catch (error) {
    if (codeOf(error) === sftpCode.noSuchFile) return false;
    throw error;
  }
}

/** Renames over an existing file, atomically if the host supports it. */
async function replaceFile(sftp: SFTPWrapper, from: string, to: string): Promise<void> {
  try {
    await execute((done) => sftp.ext_openssh_rename(from, to, done));
  } catch (error) {
    if (!(error instanceof Error) || !error.message.includes('does not support')) throw error;
    // The file may not exist. Any other problem makes the rename fail too.
    await execute((done) => sftp.unlink(to, done)).catch(() => undefined);
    await execute((done) => sftp.rename(from, to, done));
  }
}
