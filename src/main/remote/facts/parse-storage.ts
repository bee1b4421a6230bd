import type { HostFacts } from '../../../shared/model/facts.ts';
import type { Sections } from './probe.ts';

interface Space {
  readonly total: number;
  readonly free: number;
}

/** The file systems of the probed directories: type and options from /proc/mounts, space from df(1). */
export function parseMounts(sections: Sections): HostFacts['mounts'] {
  const space = parseSpace(sections.lines('space'));
  const inodes = parseSpace(sections.lines('inodes'));
  const mounts = new Map<string, HostFacts['mounts'][number]>();
  for (const line of sections.lines('mounts')) {
    const [source = '', path = '', type = '', options = ''] = line.split(' ').map(unescapeMount);
    const found = space.get(path);
    // A later mount on the same path hides the earlier one.
    if (found === undefined) continue;
    const { total = 0, free = 0 } = inodes.get(path) ?? {};
    const sizes = {
      totalBytes: found.total * 1024,
      freeBytes: found.free * 1024,
      ...(total > 0 && { freeInodes: free }),
    };
    mounts.set(path, { path, source, type, options: options.split(','), ...sizes });
  }
  return [...mounts.values()];
}

/** `Filesystem 1024-blocks Used Available Capacity Mounted on`, or the same for inodes, by mount point. */
function parseSpace(lines: readonly string[]): ReadonlyMap<string, Space> {
  return new Map(
    lines.flatMap((line): [string, Space][] => {
      const [, total, free, path] = /\s(\d+)\s+\d+\s+(-?\d+)\s+\S+%?\s+(\/.*)$/.exec(line) ?? [];
      if (total === undefined || free === undefined || path === undefined) return [];
      return [[path, { total: Number(total), free: Math.max(0, Number(free)) }]];
    }),
  );
}

/** The kernel writes whitespace in mount points as octal escapes (proc(5)). */
function unescapeMount(text: string): string {
  return text.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)));
}

/** realpath(1) prints one line per argument. If it does not, nothing is known about any path. */
export function parsePaths(sections: Sections, paths: readonly string[]): NonNullable<HostFacts['paths']> {
  const realPaths = sections.lines('real-paths');
  const existing = sections.lines('existing');
  if (realPaths.length !== paths.length) return [];
  return paths.map((path, index) => ({
    path,
    realPath: realPaths[index] ?? path,
    exists: existing.includes(path),
  }));
}
