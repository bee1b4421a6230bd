import { describe, expect, it } from 'vitest';
import { type ReadableFile, readText } from '../../../src/renderer/features/site-file/read-text.ts';

const fileOf = (content: string | Uint8Array<ArrayBuffer>, name = 'site.yaml'): ReadableFile => {
  const bytes = typeof content === 'string' ? new TextEncoder().encode(content) : content;
  return { name, size: bytes.length, arrayBuffer: async () => bytes.buffer };
};

describe('a dropped file', () => {
  it('is read as UTF-8', async () => {
    expect(await readText([fileOf('site: Kittilä\n')])).toEqual({
      ok: true,
      fileName: 'site.yaml',
      text: 'site: Kittilä\n',
    });
  });

  it.each([
    [
      'binary',
      fileOf(new Uint8Array([0xff, 0xd8, 0xff])),
      'site.yaml is not a site file: it is not UTF-8 text.',
    ],
    ['text with NUL', fileOf('a\u0000b'), 'site.yaml is not a site file: it is not UTF-8 text.'],
    [
      'missing or a directory',
      { ...fileOf(''), arrayBuffer: () => Promise.reject(new Error('NotReadableError')) },
      'Cannot read site.yaml.',
    ],
  ])('is rejected with a fix when it is %s', async (_what, file, message) => {
    expect(await readText([file])).toMatchObject({ ok: false, message, fix: [expect.stringMatching(/\.$/)] });
  });

  it('is rejected without being read when it is too large', async () => {
    const huge = {
      ...fileOf('', 'film.mkv'),
      size: 2 ** 40,
      arrayBuffer: () => Promise.reject(new Error('read')),
    };
    expect(await readText([huge])).toMatchObject({
      ok: false,
      message: 'film.mkv is not a site file: it is larger than 1 MB.',
    });
  });

  it('is rejected when there are several', async () => {
    expect(await readText([fileOf('a'), fileOf('b')])).toMatchObject({
      ok: false,
      message: 'Cannot import 2 files at once.',
    });
  });

  it('has its name escaped and truncated', async () => {
    const hostile = fileOf('a', `x\u202eLMTH\n${'y'.repeat(400)}`);
    const read = await readText([hostile]);
    expect(read).toMatchObject({ ok: true, fileName: expect.stringMatching(/^x\[U\+202E\]LMTH y+$/) });
    expect(read.ok && read.fileName.length).toBe(255);
  });
});
