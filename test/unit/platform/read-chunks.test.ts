import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { type ChunkOptions, readFileChunks } from '../../../src/main/platform/read-chunks.ts';

describe('reading a file in chunks', () => {
  const directory = mkdtempSync(join(tmpdir(), 'pieces-'));
  const path = join(directory, 'file');
  writeFileSync(path, 'abcdefghij');
  writeFileSync(join(directory, 'empty'), '');
  afterAll(() => rmSync(directory, { recursive: true }));

  const read = async (pieces: ChunkOptions, name = 'file') => {
    const texts: string[] = [];
    for await (const piece of readFileChunks(join(directory, name), pieces)) texts.push(piece.toString());
    return texts;
  };

  it.each([
    [{ chunkBytes: 4 }, ['abcd', 'efgh', 'ij']],
    [{ chunkBytes: 5 }, ['abcde', 'fghij']],
    [{ chunkBytes: 100 }, ['abcdefghij']],
    [{ chunkBytes: 4, start: 3 }, ['defg', 'hij']],
    [{ chunkBytes: 4, bytes: 6 }, ['abcd', 'ef']],
    [{ chunkBytes: 4, start: 2, bytes: 4 }, ['cdef']],
    [{ chunkBytes: 4, bytes: 0 }, []],
    [{ chunkBytes: 4, start: 10 }, []],
  ])('%j gives %j', async (pieces, expected) => {
    expect(await read(pieces)).toEqual(expected);
  });

  it('yields nothing for an empty file', async () => {
    expect(await read({ chunkBytes: 4 }, 'empty')).toEqual([]);
  });

  it('reuses one buffer', async () => {
    const memory = new Set<ArrayBufferLike>();
    for await (const piece of readFileChunks(path, { chunkBytes: 2 })) memory.add(piece.buffer);
    expect(memory.size).toBe(1);
  });

  it("throws the file system's error", async () => {
    await expect(read({ chunkBytes: 4 }, 'absent')).rejects.toMatchObject({ code: 'ENOENT' });
  });
});
