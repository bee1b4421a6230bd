import { expect, test } from 'vitest';
import { decodeText } from '../../../../src/shared/rules/text/decode.ts';
import { isFullPath } from '../../../../src/shared/rules/text/laptop-paths.ts';

test('full paths of Linux, macOS and Windows are accepted, and relative ones are not', () => {
  const full = ['/media/usb', '~/rke2', '~\\rke2', 'E:\\rke2', 'e:/rke2', '\\\\nas\\share'];
  expect([...full, 'rke2', '.\\rke2', 'E:rke2', '~rke2', ''].filter(isFullPath)).toEqual(full);
});

test.each(['utf8', 'utf16le'] as const)('drops the byte order mark in %s', (encoding) => {
  expect(decodeText(Buffer.from('\ufeffpässword', encoding))).toBe('pässword');
});
