/** Fingerprints by the hostname or address that appears in their line. */
export type FingerprintList = ReadonlyMap<string, ReadonlySet<string>>;

const fingerprint = /SHA256:[A-Za-z0-9+/]{43}/g;

/** The host that a word refers to, and the caller's spelling of that word. */
interface HostName {
  readonly name: string;
  readonly host: number;
}

/**
 * Parses the fingerprints of the given hosts, each identified by its name and addresses. A line is `node1 SHA256:…` in any word
 * order, or the output of `ssh-keygen -lf`, whose comment (`root@node1`) names the host.
 * A line that names exactly one host and has no fingerprint is a heading. It applies to the following lines, up to an empty one.
 * A host chooses its own key comment, so a line is ignored if it names one host next to or under the name of another.
 */
export function parseFingerprints(text: string, hosts: readonly (readonly string[])[]): FingerprintList {
  const knownNames = new Map(
    hosts.flatMap((names, host) =>
      names.map((name): [string, HostName] => [name.toLowerCase(), { name, host }]),
    ),
  );
  const found = new Map<string, Set<string>>();
  let heading: readonly HostName[] = [];
  for (const line of text.split(/\r\n|\r|\n/)) {
    const fingerprints = line.match(fingerprint) ?? [];
    const names = namesIn(line.replace(fingerprint, ' '), knownNames);
    // A heading that names several hosts is ambiguous, so it applies to none.
    if (fingerprints.length === 0) heading = ownersOf(names, []);
    const labels = namesIn(line.split('SHA256:')[0] ?? '', knownNames);
    for (const { name } of ownersOf(names, labels.length > 0 ? [] : heading)) {
      const known = found.get(name) ?? new Set();
      for (const print of fingerprints) known.add(print);
      if (known.size > 0) found.set(name, known);
    }
  }
  return found;
}

/** Empty unless a line and its heading agree on one host. */
function ownersOf(names: readonly HostName[], heading: readonly HostName[]): readonly HostName[] {
  if (new Set([...names, ...heading].map(({ host }) => host)).size > 1) return [];
  return names.length > 0 ? names : heading;
}

function namesIn(line: string, knownNames: ReadonlyMap<string, HostName>): readonly HostName[] {
  const matches = line
    .toLowerCase()
    .split(/[\s,;=()"]+/)
    .flatMap((word) => {
      const name = word
        .replace(/^.*@/, '')
        .replace(/:$/, '')
        .replace(/^\[([^\]]*)\](:\d+)?$/, '$1');
      return knownNames.get(name) ?? [];
    });
  return [...new Set(matches)];
}
