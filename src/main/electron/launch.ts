import { resolve } from 'node:path';
import { type RunId, runIdSchema } from '../../shared/model/ids.ts';
import { isSiteFilePath } from '../../shared/model/site-file-extensions.ts';
import { decodePercent } from '../../shared/rules/text/decode.ts';

/** The scheme of links that open in Muster, such as `muster://run/run-1`. */
export const LINK_SCHEME = 'muster';

export type Launch =
  | { readonly kind: 'nothing' }
  | { readonly kind: 'run'; readonly runId: RunId }
  | { readonly kind: 'site-file'; readonly path: string };

/**
 * Returns the first run link or site file in the arguments. Everything else is ignored, because a web page can supply arguments
 * through a link.
 * @param directory the base of relative paths.
 */
export function parseLaunch(args: readonly string[], directory: string): Launch {
  for (const arg of args) {
    const launch = parseArgument(arg, directory);
    if (launch.kind !== 'nothing') return launch;
  }
  return { kind: 'nothing' };
}

function parseArgument(arg: string, directory: string): Launch {
  if (arg.startsWith(`${LINK_SCHEME}:`)) return parseLink(arg);
  if (arg.startsWith('-') || !isSiteFilePath(arg)) return { kind: 'nothing' };
  return { kind: 'site-file', path: resolve(directory, arg) };
}

function parseLink(link: string): Launch {
  const [, text] = /^muster:\/\/run\/([^/?#]+)\/?$/.exec(link) ?? [];
  const runId = runIdSchema.safeParse(text === undefined ? '' : (decodePercent(text) ?? ''));
  return runId.success ? { kind: 'run', runId: runId.data } : { kind: 'nothing' };
}

/** The page reads the offered site file when it loads this route. */
export const IMPORT_ROUTE = '#/open';

/** The arguments that request the same launch from any working directory. */
export function argumentsOf(launch: Launch): readonly string[] {
  if (launch.kind === 'site-file') return [launch.path];
  return launch.kind === 'run' ? [`${LINK_SCHEME}://run/${encodeURIComponent(launch.runId)}`] : [];
}

/** Null keeps the current route. */
export function routeOfLaunch(launch: Launch): string | null {
  if (launch.kind === 'site-file') return IMPORT_ROUTE;
  return launch.kind === 'run' ? `#/run/${encodeURIComponent(launch.runId)}` : null;
}
