/** Muster is the default app only for the first extension. The others are opened with "Open with". */
export const siteFileExtensions = ['.muster', '.yaml', '.yml'] as const;

/** Only looks at the name. A URL is never a site file. */
export function isSiteFilePath(path: string): boolean {
  return (
    !path.includes('://') && siteFileExtensions.some((extension) => path.toLowerCase().endsWith(extension))
  );
}
