import {
  type Address,
  contains,
  formatAddress,
  isUnroutable,
  type Network,
  parseAddress,
  parseNetwork,
} from './addresses.ts';

/** A larger scan would take too long, and no site has that many hosts. */
export const MAX_ADDRESSES = 4096;

export interface ScanRange {
  readonly first: Address;
  /** From 1 to MAX_ADDRESSES. */
  readonly count: number;
  /** Whether it includes addresses outside the private networks. */
  readonly isPublic: boolean;
}

/** A range, or a sentence that explains the problem. */
export type ParsedRange =
  | { readonly range: ScanRange; readonly problem: null }
  | { readonly range: null; readonly problem: string };

/** RFC 1918, RFC 6598 and RFC 4193. */
const privateNetworks = [
  '10.0.0.0/8',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '100.64.0.0/10',
  'fc00::/7',
].flatMap((text) => parseNetwork(text) ?? []);

/** IPv4-mapped IPv6 addresses (RFC 4291, 2.5.5.2) would bypass the check for private networks. */
const mappedIpv4: Network = { family: 6, value: 0xffffn << 32n, prefix: 96 };

/**
 * Parses one address, `10.0.0.0/24`, `10.0.0.5-10.0.0.90` or `10.0.0.5-90`. The network and broadcast addresses of an IPv4 network
 * are excluded.
 */
export function parseScanRange(text: string): ParsedRange {
  const typed = text.trim();
  const ends = typed.includes('/') ? networkEnds(typed) : rangeEnds(typed);
  if (ends === null)
    return invalidRange('Enter a network such as 10.0.0.0/24, or a range such as 10.0.0.5-10.0.0.90.');
  const [first, last] = ends;
  if (first.family !== last.family) return invalidRange('The range mixes IPv4 and IPv6 addresses.');
  const count = last.value - first.value + 1n;
  if (count < 1n) return invalidRange('The last address comes before the first.');
  if (count > BigInt(MAX_ADDRESSES)) {
    const many = count > 10n ** 12n ? 'far too many' : String(count);
    return invalidRange(`This range has ${many} addresses (limit: ${MAX_ADDRESSES}). Enter a smaller range.`);
  }
  if (contains(mappedIpv4, first) || contains(mappedIpv4, last)) {
    return invalidRange('These are IPv4-mapped IPv6 addresses. Enter them as IPv4, such as 10.0.0.5.');
  }
  if (isUnroutable(first) || isUnroutable(last))
    return invalidRange('These are not addresses of remote hosts.');
  const isPublic = !privateNetworks.some((network) => contains(network, first) && contains(network, last));
  return { range: { first, count: Number(count), isPublic }, problem: null };
}

export function addressesOf({ first, count }: ScanRange): readonly string[] {
  const { family, value } = first;
  return Array.from({ length: count }, (_, index) => formatAddress({ family, value: value + BigInt(index) }));
}

/** The first and last address of a range, formatted. */
export function endsOf({ first, count }: ScanRange): readonly [string, string] {
  const { family, value } = first;
  return [formatAddress(first), formatAddress({ family, value: value + BigInt(count - 1) })];
}

function invalidRange(problem: string): ParsedRange {
  return { range: null, problem };
}

function networkEnds(typed: string): readonly [Address, Address] | null {
  const network = parseNetwork(typed);
  if (network === null) return null;
  const { family, value, prefix } = network;
  const size = 1n << BigInt((family === 4 ? 32 : 128) - prefix);
  // In /31 and /32 networks, every address is a host (RFC 3021).
  const reserved = family === 4 && size > 2n ? 1n : 0n;
  return [
    { family, value: value + reserved },
    { family, value: value + size - 1n - reserved },
  ];
}

function rangeEnds(typed: string): readonly [Address, Address] | null {
  const [from = '', to, ...more] = typed.split(/\s*[-–—]\s*|\s+to\s+/);
  const first = parseAddress(from);
  if (first === null || more.length > 0) return null;
  if (to === undefined) return [first, first];
  // The short form is decimal, so it would be misleading for IPv6.
  const isShort = first.family === 4 && /^\d{1,3}$/.test(to);
  const last = parseAddress(isShort ? from.replace(/\d+$/, to) : to);
  return last === null ? null : [first, last];
}
