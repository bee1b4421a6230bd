import type { ScanItem, ScanRequest } from '../../../shared/contract/host-verification.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { addressesOf, parseScanRange } from '../../../shared/rules/hosts/scan-range.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { asCompleted } from '../../platform/concurrency.ts';
import { addAuditEntry } from '../audit.ts';
import type { AppDeps } from '../deps.ts';

type ScanDeps = Pick<AppDeps, 'stores' | 'hosts' | 'clock'>;

/** Enough for unused addresses to time out in parallel, and few enough for a small router. */
const PARALLEL_CONNECTIONS = 64;
/** The delay between two connection attempts, so that the scan does not flood the network. */
const PAUSE_MS = 5;

/** Allows one scan at a time across all windows, because the rate limit protects the network. A second scan throws `bad-input`. */
export function oneScanAtATime<T extends readonly unknown[]>(
  scan: (...request: T) => AsyncGenerator<ScanItem>,
): (...request: T) => AsyncGenerator<ScanItem> {
  let isScanning = false;
  return async function* (...request) {
    if (isScanning) {
      throw new MusterError('bad-input', 'A scan for hosts is already in progress.', {
        fix: 'Wait for it to finish, or stop it.',
      });
    }
    isScanning = true;
    try {
      yield* scan(...request);
    } finally {
      isScanning = false;
    }
  };
}

/**
 * Finds the SSH servers in an address range without sending them any data. Yields one item per address, in order of completion.
 * @throws MusterError `bad-input` for an invalid range, or for public addresses that the user has not allowed.
 */
export async function* scanForSsh(
  ctx: CallContext,
  deps: ScanDeps,
  { range: typed, port, mayBePublic }: ScanRequest,
): AsyncGenerator<ScanItem> {
  const { range, problem } = parseScanRange(typed);
  if (range === null) throw new MusterError('bad-input', problem, { fix: 'Enter the range again.' });
  if (range.isPublic && !mayBePublic) {
    throw new MusterError(
      'bad-input',
      'These are public addresses, which may belong to another organization.',
      {
        fix: 'Confirm that you are allowed to scan them, or enter a private range.',
      },
    );
  }
  addAuditEntry(deps, { what: `scan for SSH on port ${port}`, subject: typed.trim() });
  const addresses = addressesOf(range);
  const waitForTurn = createRateLimiter(ctx, deps);
  let asked = 0;
  const results = asCompleted([...addresses.entries()], PARALLEL_CONNECTIONS, async ([index, address]) => {
    await waitForTurn();
    return { index, address, greeting: await deps.hosts.readBanner(ctx, { address, port }) };
  });
  for await (const { index, address, greeting } of results) {
    if (ctx.signal.aborted) return;
    asked += 1;
    const found = greeting === null ? null : { index, address, greeting: oneLine(greeting) };
    yield { asked, of: addresses.length, found };
  }
}

/** Releases callers one at a time, with a pause between them. After an abort there is no pause, because nothing more is sent. */
function createRateLimiter({ signal }: CallContext, { clock }: Pick<ScanDeps, 'clock'>): () => Promise<void> {
  let last: Promise<void> = Promise.resolve();
  return () => {
    const mine = last;
    last = mine.then(() => clock.sleep(PAUSE_MS, signal)).catch(() => undefined);
    return mine;
  };
}
