import type { ScanItem, ScanRequest } from '../../../shared/contract/host-verification.ts';
import type { WireError } from '../../../shared/model/error.ts';
import { withPort } from '../../../shared/model/host-key.ts';
import { endsOf, parseScanRange, type ScanRange } from '../../../shared/rules/hosts/scan-range.ts';
import { text } from '../../../shared/words/text.ts';
import { withLine } from './draft.ts';

export type FoundHost = NonNullable<ScanItem['found']>;

/** Starts a scan. @returns a function that stops it. */
export type Scan = (
  request: ScanRequest,
  listener: { readonly onItem: (item: ScanItem) => void; readonly onEnd: (error: WireError | null) => void },
) => () => void;

export interface Scanning {
  readonly state: 'idle' | 'scanning' | 'stopped' | 'done';
  readonly asked: number;
  readonly of: number;
  /** The scanned port. Found hosts are added with it, even if the field has changed since. */
  readonly port: number;
  /** In order of arrival during the scan, and in address order afterwards. */
  readonly found: readonly FoundHost[];
  readonly error: WireError | null;
}

export const notScanning: Scanning = { state: 'idle', asked: 0, of: 0, port: 22, found: [], error: null };

export function scanStarted({ port }: ScanRequest): Scanning {
  return { ...notScanning, state: 'scanning', port };
}

/** Results arrive in any order. They are appended, so that rows do not move under the pointer. */
export function withItem(before: Scanning, { asked, of, found }: ScanItem): Scanning {
  return { ...before, asked, of, found: found === null ? before.found : [...before.found, found] };
}

/** Sorts the found hosts by address. */
export function scanEnded(before: Scanning, state: 'stopped' | 'done', error: WireError | null): Scanning {
  return { ...before, state, error, found: before.found.toSorted((a, b) => a.index - b.index) };
}

/** The parsed fields, and a hint that describes the range or the error. */
export interface ReadFields {
  readonly range: ScanRange | null;
  readonly port: number | null;
  readonly hint: string;
}

export function readFields(typedRange: string, typedPort: string): ReadFields {
  const { range, problem } = parseScanRange(typedRange);
  const number = /^\d{1,5}$/.test(typedPort.trim()) ? Number(typedPort) : 0;
  const port = number >= 1 && number <= 65535 ? number : null;
  if (typedRange.trim() === '') return { range: null, port, hint: text.scan.example };
  if (range === null) return { range, port, hint: problem };
  if (port === null) return { range, port, hint: text.addHosts.missing.port };
  const [first, last] = endsOf(range);
  return { range, port, hint: text.scan.addresses(range.count, first, last) };
}

/** Appends one line per address. */
export function linesOf(before: string, addresses: readonly string[], port: number): string {
  return addresses.reduce((lines, address) => {
    const typed = port === 22 ? address : withPort(address, port);
    return withLine(lines, { address: typed, name: '' });
  }, before);
}
