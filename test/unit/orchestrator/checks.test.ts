import { expect, it } from 'vitest';
import { waitUntilMet } from '../../../src/main/orchestrator/engine/checks.ts';
import { PauseRequest } from '../../../src/main/orchestrator/engine/pause.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import { MusterError } from '../../../src/shared/model/error.ts';

const cancel = new MusterError('cancelled', 'Stopped.');

it.each([
  ['ends at once when the run is cancelled', cancel, true, 'cancelled after 1'],
  ['continues when the run is paused', new PauseRequest(), true, 'met after 3'],
  ['continues inside a change, even when the run is cancelled', cancel, false, 'met after 3'],
])('a wait %s', async (_, reason, isCancellable, expected) => {
  let checks = 0;
  const ctx = { ...rootContext(), stopSoon: AbortSignal.abort(reason) };
  const outcome = await waitUntilMet(ctx, {
    pollMs: 1,
    isCancellable,
    check: async () => {
      checks += 1;
      return checks < 3
        ? { state: 'pending', waitingFor: 'a1', reason: 'slow' }
        : { state: 'met', evidence: 'met' };
    },
  }).catch((error: MusterError) => error.code);
  expect(`${outcome} after ${checks}`).toBe(expected);
});

it('times out a condition from when it became pending, not from the start of the wait', async () => {
  let now = 0;
  const ctx = rootContext();
  const error = new MusterError('node-failed', 'Still stale.');
  const waiting = waitUntilMet(
    { ...ctx, clock: { ...ctx.clock, now: () => now } },
    {
      pollMs: 1,
      check: async () => {
        now += 10;
        return now < 100
          ? { state: 'pending', waitingFor: 'the unit', reason: 'starting' }
          : { state: 'pending', waitingFor: 'the certificate', reason: 'stale', timeout: { ms: 30, error } };
      },
    },
  );
  await expect(waiting).rejects.toBe(error);
  expect(now).toBe(130);
});

it('keeps the last complete result when the timeout interrupts a check', async () => {
  const deadline = new AbortController();
  let checks = 0;
  const waiting = waitUntilMet(rootContext({ signal: deadline.signal }), {
    pollMs: 1,
    check: async () => {
      checks += 1;
      if (checks === 1) return { state: 'pending', waitingFor: 'the network', reason: 'DNS: no answer' };
      deadline.abort(new MusterError('deadline', 'Too slow.'));
      throw new MusterError('host-unreachable', 'a1 timed out.');
    },
  });
  await expect(waiting).rejects.toThrow(/last status: DNS: no answer\. .*a1 timed out/);
});
