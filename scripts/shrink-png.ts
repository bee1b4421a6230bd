import { readFileSync, writeFileSync } from 'node:fs';
import UPNG from 'upng-js';

/** Flat screenshots look the same with this many colors, at a third of the size. */
const COLOURS = 256;

/** The offset of the PNG color type, and its value for a palette. */
const COLOUR_TYPE_AT = 25;
const PALETTE = 3;

/** Converts a PNG to a palette, unless it has one. */
export function shrinkPng(path: string): void {
  const file = readFileSync(path);
  if (file[COLOUR_TYPE_AT] === PALETTE) return;
  const { buffer, byteOffset, byteLength } = file;
  const picture = UPNG.decode(buffer.slice(byteOffset, byteOffset + byteLength));
  const { width, height } = picture;
  writeFileSync(path, Buffer.from(UPNG.encode(UPNG.toRGBA8(picture), width, height, COLOURS)));
}
