/** Whether a path starts in the user's home directory: `~/…`, or `~\…` as written on Windows. */
export function isHomePath(path: string): boolean {
  return /^~($|[\\/])/.test(path);
}

/** Whether a path is absolute on Linux, macOS or Windows. For the renderer, which cannot ask the system. */
export function looksAbsolute(path: string): boolean {
  return /^(\/|[A-Za-z]:[\\/]|\\\\)/.test(path);
}

/** Whether a path is independent of the working directory. */
export function isFullPath(path: string): boolean {
  return looksAbsolute(path) || isHomePath(path);
}
