import type { SiteDescription } from './stores.ts';

/** Lines and columns start at 1. */
export interface SiteFileProblem {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** Includes the invalid value. */
  readonly message: string;
  readonly fix: string;
}

export type SiteFileReading =
  | { readonly ok: true; readonly description: SiteDescription; readonly notes: readonly SiteFileProblem[] }
  | { readonly ok: false; readonly problems: readonly SiteFileProblem[] };

export type SiteCheck =
  | { readonly ok: true; readonly description: SiteDescription }
  | { readonly ok: false; readonly problems: readonly Pick<SiteFileProblem, 'message' | 'fix'>[] };

export interface SiteFileCodec {
  parse(request: { readonly text: string; readonly fileName: string }): SiteFileReading;
  /** Validates an edited site with the same rules as `parse`, and returns it normalized. */
  check(description: SiteDescription): SiteCheck;
  render(description: SiteDescription): string;
}
