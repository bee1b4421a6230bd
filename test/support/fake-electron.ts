import { chmod, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/** The marker of the fuses in Electron's binary. It is followed by a version, a count, and one character per fuse. */
const FUSE_SENTINEL = 'dL7pKGdnNz796PbbjQWNKmHXBZaB9tsX';
const FUSES = 9;

/** A fake Electron distribution, which is enough to build a Linux package and inspect it. */
export async function fakeElectron(directory: string, version: string): Promise<string> {
  const dist = join(directory, 'electron');
  await mkdir(join(dist, 'resources'), { recursive: true });
  await mkdir(join(dist, 'locales'));
  const program = Buffer.concat([
    Buffer.from(`fake${FUSE_SENTINEL}`),
    Buffer.from([1, FUSES]),
    Buffer.from('0'.repeat(FUSES)),
    Buffer.alloc(64),
  ]);
  await writeFile(join(dist, 'electron'), program);
  await chmod(join(dist, 'electron'), 0o755);
  for (const [name, text] of [
    ['version', version],
    ['LICENSE', 'fake'],
    ['LICENSES.chromium.html', '<!doctype html>'],
  ] as const)
    await writeFile(join(dist, name), text);
  return dist;
}
