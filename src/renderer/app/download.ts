import type { OutputOf } from '../../shared/contract/contract.ts';
import { fromBase64 } from '../api/base64.ts';

/** A report is only downloaded, never rendered in the page. */
export function saveReport({ fileName, mediaType, content }: OutputOf<'runs.report'>): void {
  saveBlob(new Blob([fromBase64(content)], { type: mediaType }), fileName);
}

export function saveText(
  text: string,
  { fileName, type }: { readonly fileName: string; readonly type: string },
): void {
  saveBlob(new Blob([text], { type }), fileName);
}

export function saveBlob(blob: Blob, fileName: string): void {
  const url = URL.createObjectURL(blob);
  const link = document.createElement('a');
  link.href = url;
  link.download = fileName;
  link.click();
  // The download has read the blob long before then.
  setTimeout(() => URL.revokeObjectURL(url), 10_000);
}
