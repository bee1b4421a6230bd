/** Directories that the system also uses for other files. */
const sharedDirectories = [
  ...['cache', 'lib', 'local', 'lock', 'log', 'mail', 'opt', 'spool'].map((name) => `/var/${name}`),
  ...['bin', 'include', 'lib', 'lib32', 'lib64', 'libexec', 'local', 'sbin', 'share', 'src'].map(
    (name) => `/usr/${name}`,
  ),
  ...['/usr/local/bin', '/usr/local/lib', '/usr/local/sbin', '/usr/local/share'],
];

/** Trees that must not contain the data directory: configuration, kernel and temporary file systems, and other programs' data. */
const reservedTrees = [
  ...['/boot', '/dev', '/etc', '/proc', '/run', '/sys', '/tmp', '/var/run', '/var/tmp'],
  ...['dpkg', 'kubelet', 'muster', 'rpm', 'systemd'].map((name) => `/var/lib/${name}`),
];

/**
 * Returns why a path cannot be the data directory (as a clause), or null. The path must be absolute and normalized. Only the host
 * can tell whether it contains other files. `playbooks/library/install_record.py` has the same lists.
 */
export function dataDirProblem(path: string): string | null {
  if (path.split('/').length < 3) return 'it is a top-level directory';
  if (sharedDirectories.includes(path)) return 'it is a shared system directory';
  const tree = reservedTrees.find((root) => path === root || path.startsWith(`${root}/`));
  return tree === undefined ? null : `it is under ${tree}, which is reserved for the system`;
}
