import { SITE_FILE_LIMIT_BYTES } from '../../../shared/contract/sites.ts';
import type { Fix } from '../../../shared/model/fix.ts';
import type { SourceFile } from '../../../shared/rules/import/source.ts';
import { decodeText } from '../../../shared/rules/text/decode.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import { text } from '../../../shared/words/text.ts';

/** The text of a file, or an error and its fix. */
export type ReadText =
  | { readonly ok: true; readonly fileName: string; readonly text: string }
  | { readonly ok: false; readonly message: string; readonly fix: Fix };

/** The part of the browser's `File` that is needed here. */
export interface ReadableFile {
  readonly name: string;
  readonly size: number;
  arrayBuffer(): Promise<ArrayBuffer>;
}

/** Reads exactly one file. Files that are too large or not text are rejected here and never leave the window. */
export async function readText(files: readonly ReadableFile[]): Promise<ReadText> {
  const labels = text.siteFile.refused;
  const [file, ...others] = files;
  if (file === undefined || others.length > 0)
    return { ok: false, message: labels.several(files.length), fix: [labels.severalFix] };
  // File names are untrusted, and the contract allows 255 characters.
  const fileName = oneLine(file.name).slice(0, 255) || 'site.yaml';
  if (file.size > SITE_FILE_LIMIT_BYTES)
    return { ok: false, message: labels.large(fileName), fix: [labels.largeFix] };
  try {
    const read = decodeText(new Uint8Array(await file.arrayBuffer()));
    return read.includes('\u0000')
      ? { ok: false, message: labels.binary(fileName), fix: [labels.binaryFix] }
      : { ok: true, fileName, text: read };
  } catch (error) {
    // The decoder throws a TypeError for invalid UTF-8. Any other error is from the file itself, for example a directory.
    const [message, fix] =
      error instanceof TypeError
        ? [labels.binary(fileName), labels.binaryFix]
        : [labels.unreadable(fileName), labels.unreadableFix];
    return { ok: false, message, fix: [fix] };
  }
}

/** Reads the files of a host import, all or none. */
export async function readTexts(
  files: readonly ReadableFile[],
): Promise<{ readonly ok: true; readonly files: readonly SourceFile[] } | Extract<ReadText, { ok: false }>> {
  const texts: SourceFile[] = [];
  for (const file of files) {
    const read = await readText([file]);
    if (!read.ok)
      return {
        ok: false,
        message: text.hostImport.unreadable(oneLine(file.name)),
        fix: [text.hostImport.noHostsFix],
      };
    texts.push({ name: read.fileName, text: read.text });
  }
  return { ok: true, files: texts };
}
