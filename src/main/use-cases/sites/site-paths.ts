import { realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { isAbsolute, join, parse, relative, sep } from 'node:path';
import type { AuthMethod, Credential, SecretSource } from '../../../shared/model/credential.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { SiteId } from '../../../shared/model/ids.ts';
import { isHomePath } from '../../../shared/rules/text/laptop-paths.ts';
import type { AppDeps } from '../deps.ts';

/**
 * Paths from a site file are saved as written, so that an export reproduces the file. `~/…` is in the user's home directory, and a
 * relative path is relative to the site file.
 */
export type ResolvePath = (path: string) => string;

const keyOf = (siteId: SiteId) => `site-directory/${siteId}`;

export function rememberSiteDirectory(
  { stores }: Pick<AppDeps, 'stores'>,
  siteId: SiteId,
  directory: string,
): void {
  stores.settings.setText(keyOf(siteId), directory);
}

/** The directory of the site's file at the last import; null if unknown. */
export function siteDirectory({ stores }: Pick<AppDeps, 'stores'>, siteId: SiteId): string | null {
  return stores.settings.text(keyOf(siteId));
}

/** If the site file's directory is unknown, paths are relative to the current directory. */
export function pathsOfSite({ stores }: Pick<AppDeps, 'stores'>, siteId: SiteId): ResolvePath {
  return pathsRelativeTo(siteDirectory({ stores }, siteId) ?? process.cwd());
}

export function pathsRelativeTo(directory: string): ResolvePath {
  return (path) => {
    if (isHomePath(path)) return join(homedir(), path.slice(1));
    return isAbsolute(path) ? path : join(directory, path);
  };
}

/**
 * A directory that came with the site file may hold a link to any file of this laptop, and the site file shows only the name of the link.
 * In a directory that others can write to, a file may become such a link after it was accepted.
 * @throws MusterError `bad-input` for a secret that is read through such a link.
 */
function secretPath(path: string, resolve: ResolvePath): string {
  const resolved = resolve(path);
  const file = realPath(resolved);
  // Links in ~/.ssh are the user's own.
  if (file === null || isBelow(join(homedir(), '.ssh'), resolved)) return resolved;
  const isRelative = !isAbsolute(path) && !isHomePath(path);
  // The home directory and top-level directories are links on some systems, such as /var on macOS.
  const base = isBelow(homedir(), resolved) ? homedir() : topLevelDirectory(resolved);
  const isOwn = isRelative
    ? isBelow(realpathSync(resolve('.')), file)
    : file === join(realpathSync(base), relative(base, resolved));
  if (isOwn) return resolved;
  throw new MusterError('bad-input', `${resolved} is a link to ${file}.`, {
    fix: `To use that file, put its real path in the site file: ${file}`,
  });
}

function topLevelDirectory(path: string): string {
  const { root } = parse(path);
  return join(root, relative(root, path).split(sep)[0] ?? '');
}

function isBelow(directory: string, path: string): boolean {
  return join(path).startsWith(join(directory, sep));
}

/** The path with all links followed; null if it does not exist. */
export function realPath(path: string): string | null {
  try {
    return realpathSync(path);
  } catch {
    return null;
  }
}

/** @throws MusterError `bad-input` if the file is a link that the site file does not show. */
export function withResolvedPath(source: SecretSource, resolve: ResolvePath): SecretSource {
  return source.from === 'file' ? { ...source, path: secretPath(source.path, resolve) } : source;
}

export function withResolvedPaths(credential: Credential, resolve: ResolvePath): Credential {
  const source = (from: SecretSource) => withResolvedPath(from, resolve);
  return {
    ...credential,
    auth: resolvedAuth(credential.auth, source),
    ...(credential.sudoPassword !== undefined && { sudoPassword: source(credential.sudoPassword) }),
  };
}

function resolvedAuth(auth: AuthMethod, source: (from: SecretSource) => SecretSource): AuthMethod {
  switch (auth.method) {
    case 'agent':
      return auth;
    case 'key': {
      const { passphrase } = auth;
      return {
        ...auth,
        key: source(auth.key),
        ...(passphrase !== undefined && { passphrase: source(passphrase) }),
      };
    }
    case 'password':
    case 'keyboard-interactive':
      return { ...auth, password: source(auth.password) };
  }
}

/**
 * A path typed in the app must be absolute, because there is no site file that it could be relative to.
 * @param of what the path points to, for the error message.
 * @throws MusterError `bad-input`.
 */
export function absolutePath(path: string, of: string): string {
  if (isAbsolute(path) || isHomePath(path)) return path;
  const starts = process.platform === 'win32' ? 'a drive such as "C:\\", or "~\\"' : '"/" or "~/"';
  throw new MusterError('bad-input', `"${path}" is not an absolute path.`, {
    fix: `Start the path of ${of} with ${starts}.`,
  });
}
