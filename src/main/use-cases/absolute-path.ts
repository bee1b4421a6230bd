import { isAbsolute } from 'node:path';
import { MusterError } from '../../shared/model/error.ts';
import { isHomePath } from '../../shared/rules/laptop-paths.ts';

/**
 * A path typed into a window has no site file that it could be beside.
 * @param of what lies there, as it is said in a sentence. @throws MusterError `bad-input`.
 */
export function absolutePath(path: string, of: string): string {
  if (isAbsolute(path) || isHomePath(path)) return path;
  const starts = process.platform === 'win32' ? 'a drive such as "C:\\", or "~\\"' : '"/" or "~/"';
  throw new MusterError('bad-input', `"${path}" is not an absolute path.`, {
    fix: `Begin the path of ${of} with ${starts}.`,
  });
}
