import type { SiteDescription } from './stores.ts';

/** One thing wrong in a site file, with its place (both counted from 1) and the fix. */
export interface SiteFileProblem {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** What is wrong, the offending value in it. */
  readonly message: string;
  readonly fix: string;
}

export type SiteFileReading =
  | { readonly ok: true; readonly description: SiteDescription; readonly notes: readonly SiteFileProblem[] }
  | { readonly ok: false; readonly problems: readonly SiteFileProblem[] };

export type SiteCheck =
  | { readonly ok: true; readonly description: SiteDescription }
  | { readonly ok: false; readonly problems: readonly Pick<SiteFileProblem, 'message' | 'fix'>[] };

/** Reads and writes site files. */
export interface SiteFileCodec {
  parse(request: { readonly text: string; readonly fileName: string }): SiteFileReading;
  /** Validates an edited site by the same rules as `parse`, and returns it normalised. */
  check(description: SiteDescription): SiteCheck;
  render(description: SiteDescription): string;
}
