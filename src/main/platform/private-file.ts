import { open, rm } from 'node:fs/promises';
import { MusterError } from '../../shared/model/error.ts';
import { restrictToOwner } from './own-directory.ts';

/**
 * Creates a file that only the user can read, then asks for its content. Nothing is left if that fails.
 * @param what names the content in the error, such as `the kubeconfig`.
 * @throws MusterError `bad-input` if the file exists or cannot be written; the errors of `content`.
 */
export async function createPrivateFile(
  path: string,
  what: string,
  content: () => string | Promise<Uint8Array>,
): Promise<void> {
  const fail = (fix: string) => (cause: unknown) => {
    throw new MusterError('bad-input', `Cannot write ${what} to ${path}.`, { fix, cause });
  };
  const file = await open(path, 'wx', 0o600).catch(fail('Choose a new file in an existing directory.'));
  try {
    // Windows ignores the mode.
    if (process.platform === 'win32') restrictToOwner(path);
    await file.writeFile(await content()).catch(fail('Check that the disk has free space.'));
    await file.sync();
    await file.close();
  } catch (error) {
    await file.close();
    await rm(path, { force: true });
    throw error;
  }
}
