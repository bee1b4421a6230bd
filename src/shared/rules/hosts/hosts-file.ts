/** An entry in a node's /etc/hosts. */
export type HostsEntry = { readonly name: string; readonly address: string };

/** Muster's section of the file (`playbooks/library/host_names.py`). */
export const HOSTS_BEGIN = '# BEGIN Muster:';
export const HOSTS_END = '# END Muster:';

/**
 * The names on a node's line in Muster's section: its own, and the part before the first dot if no other node shares that.
 * @param all the names of all nodes.
 */
export function namesOf(name: string, all: readonly string[]): readonly string[] {
  const [short = name] = name.split('.');
  const isUsable = short !== name && !/^(?:\d+|localhost)$/.test(short);
  const isShared = (other: string) => other !== name && other.split('.')[0] === short;
  return isUsable && !all.some(isShared) ? [name, short] : [name];
}

/** The entries in Muster's section. */
export function namesIn(hostsFile: string): HostsEntry[] {
  const lines = hostsFile.split('\n');
  const begin = lines.findIndex((line) => line.startsWith(HOSTS_BEGIN));
  const end = lines.findIndex((line, index) => index > begin && line.startsWith(HOSTS_END));
  if (begin === -1 || end === -1) return [];
  return lines.slice(begin + 1, end).flatMap((line) => {
    const [address, name] = line.trim().split(/\s+/);
    return address === undefined || name === undefined ? [] : [{ name, address }];
  });
}

/**
 * Why a hosts file must be updated, or null.
 * @param leaving names that Muster's section must no longer list.
 */
export function hostsFileProblem(
  hostsFile: string,
  nodes: readonly { readonly hostname: string; readonly internalIp: string }[],
  leaving: readonly string[],
): string | null {
  const entries = new Set(
    hostsFile.split('\n').flatMap((line) => {
      const [address, ...names] = line.replace(/#.*/, '').trim().split(/\s+/);
      return names.map((name) => `${address} ${name}`);
    }),
  );
  const missing = nodes.find((node) => !entries.has(`${node.internalIp} ${node.hostname}`));
  if (missing !== undefined) return `/etc/hosts does not list ${missing.hostname}`;
  const stale = namesIn(hostsFile).find(({ name }) => leaving.includes(name));
  return stale === undefined ? null : `/etc/hosts still lists ${stale.name}`;
}
