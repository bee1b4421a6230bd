import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readHandlers } from '../../../src/main/api/handlers.ts';
import { type Handlers, serveWire } from '../../../src/main/api/router.ts';
import { createLogger, type LogRecord } from '../../../src/main/platform/log.ts';
import { createClient } from '../../../src/renderer/api/client.ts';
import { type DryRunUpdate, outlineOf } from '../../../src/shared/contract/runs.ts';
import { wirePair } from '../../../src/shared/contract/wire.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import type { RunEvent } from '../../../src/shared/model/event.ts';
import { stepsToUndo } from '../../../src/shared/model/rollback.ts';
import { scriptedApp } from '../../support/app/scripted-app.ts';

function open(overrides: Partial<Handlers> = {}) {
  const app = scriptedApp({ pace: 1 });
  const records: LogRecord[] = [];
  const log = createLogger({ sink: (record) => records.push(record), redact: (text) => text });
  const [api, main] = wirePair();
  serveWire(main, { handlers: { ...app.handlers, ...overrides }, log });
  return { app, api, records };
}

/** All messages that the app sends to a scripted client. */
function listen(api: ReturnType<typeof open>['api']) {
  const received: { type: string; id: number; error?: { code: string; message: string; detail?: string } }[] =
    [];
  let closed: string | null = null;
  api.onMessage((message) => received.push(message as (typeof received)[number]));
  api.onClose((why) => {
    closed = why;
  });
  return { received, closed: () => closed };
}

const settled = () => new Promise((resolve) => setTimeout(resolve, 5));

describe('router', () => {
  it('answers a call with the result of its handler', async () => {
    const { api } = open();
    const client = createClient(api);
    expect((await client.call('app.about', {})).version).toBe('0.1.0');
    const fleet = await client.call('fleet.snapshot', {});
    expect(fleet.clusters.map(({ name }) => name)).toEqual(['km7', 'km7-cam']);
  });

  it('starts, lists, cancels and reports a run', async () => {
    const { app, api } = open();
    const client = createClient(api);
    const plan = await client.call('runs.plan', { clusterId: 'cluster-km7' });
    const shown = outlineOf(plan);
    expect(plan.phases.map(({ id }) => id)).toContain('join-servers');
    const { runId } = await client.call('runs.start', { clusterId: 'cluster-km7', shown });
    expect(await client.call('runs.list', { clusterId: 'cluster-km7' })).toMatchObject({
      runs: [{ id: runId }],
      more: false,
    });
    await client.call('runs.cancel', { runId });
    await settled();
    expect(app.journal.run(runId)?.status).toBe('cancelled');
    const report = await client.call('runs.report', { runId, format: 'markdown' });
    expect(report).toMatchObject({ fileName: `km7-${runId}.md`, mediaType: 'text/markdown' });
    expect(atob(report.content)).toBe(`markdown of ${runId}`);
    await expect(client.call('runs.cancel', { runId: 'run-none' })).rejects.toMatchObject({
      code: 'not-found',
    });
  });

  it('starts only the plan that was shown', async () => {
    const { app, api } = open();
    const client = createClient(api);
    const options = { pauseBetween: true };
    const shown = outlineOf(await client.call('runs.plan', { clusterId: 'cluster-km7', options: options }));
    await expect(client.call('runs.start', { clusterId: 'cluster-km7', shown })).rejects.toMatchObject({
      code: 'run-mismatch',
    });
    expect(app.journal.runsOf(null)).toEqual([]);
  });

  it('plans with options, does a dry run, and returns the durations of earlier runs', async () => {
    const { api } = open();
    const client = createClient(api);
    const options = { pauseBefore: ['join-servers'], skip: [{ phaseId: 'report', reason: 'later' }] };
    const { phases } = await client.call('runs.plan', { clusterId: 'cluster-km7', options: options });
    expect(phases.find(({ id }) => id === 'join-servers')?.pauseBefore).toBe(true);
    expect(phases.find(({ id }) => id === 'report')?.skip).toBe('later');
    const skippable = await client.call('runs.skippable', { operation: 'install' });
    expect(skippable.map(({ phaseId }) => phaseId)).toContain('verify-cluster');
    const spans = await client.call('runs.durations', { clusterId: 'cluster-km7', operation: 'install' });
    expect(spans.runs).toBe(3);
    const lines: string[] = [];
    await new Promise<void>((resolve) => {
      const onItem = (news: DryRunUpdate) => {
        lines.push(...news.lines.map((line) => line.title));
        if (news.end !== null) expect(news.end.summary.wouldChange).toBe(1);
      };
      client.stream('runs.dryRun', { clusterId: 'cluster-km7' }, { onItem, onEnd: () => resolve() });
    });
    expect(lines).toHaveLength(4);
    const uninstall = { clusterId: 'cluster-km7', operation: 'uninstall' } as const;
    const shown = outlineOf(await client.call('runs.plan', uninstall));
    await expect(client.call('runs.start', { ...uninstall, shown })).rejects.toMatchObject({
      code: 'bad-input',
    });
  });

  it('cancels a run "soon" by default, and passes on the accepted changes of a resume', async () => {
    const asked: string[] = [];
    const { api } = open({
      'runs.cancel': ({ input: { runId, mode } }) => {
        asked.push(`${runId} ${mode}`);
        return {};
      },
      'runs.resume': ({ input: { runId, accept, shown } }) => {
        asked.push(`${runId} ${accept.join(' ')} ${shown.revision}`);
        return { runId };
      },
    });
    const client = createClient(api);
    const shown = await client.call('runs.resumePlan', { runId: 'run-1' });
    expect(shown.point?.number).toBe(9);
    await client.call('runs.cancel', { runId: 'run-1' });
    await client.call('runs.cancel', { runId: 'run-1', mode: 'now' });
    expect(await client.call('runs.resume', { runId: 'run-1', accept: ['version'], shown })).toEqual({
      runId: 'run-1',
    });
    expect(asked).toEqual(['run-1 soon', 'run-1 now', 'run-1 version 1']);
  });

  it('previews a rollback, and rolls back exactly those steps', async () => {
    const { app, api } = open();
    const client = createClient(api);
    const runId = app.start();
    const ended = (status: string) =>
      new Promise<void>((resolve) => {
        app.journal.onDidAppend(() => app.journal.run(runId)?.status === status && resolve());
      });
    await ended('done');
    const { plan, isOpen } = await client.call('runs.rollbackPlan', { runId });
    expect({ isOpen, limit: plan.limit }).toEqual({ isOpen: true, limit: { kind: 'all' } });
    const steps = stepsToUndo(plan).map(({ stepId }) => stepId);
    const other = { runId, steps: steps.slice(1) };
    await expect(client.call('runs.rollback', other)).rejects.toMatchObject({ code: 'run-mismatch' });
    expect(app.journal.run(runId)?.status).toBe('done');
    const back = ended('rolled-back');
    expect(await client.call('runs.rollback', { runId, steps })).toEqual({ runId });
    await back;
  });

  it('passes on a MusterError unchanged', async () => {
    const client = createClient(open().api);
    const failing = client.call('runs.snapshot', { runId: 'run-none' });
    await expect(failing).rejects.toMatchObject({
      code: 'not-found',
      fix: [expect.stringContaining('fleet')],
    });
  });

  it('reports a bug without its stack, and logs the stack', async () => {
    const boom = () => Promise.reject(new TypeError('x is not a function'));
    const { api, records } = open({ 'runs.plan': boom });
    const { received } = listen(api);
    api.send({ type: 'call', id: 1, name: 'runs.plan', input: { clusterId: 'cluster-km7' } });
    await settled();
    expect(received[0]?.error).toEqual({
      code: 'internal',
      message: 'x is not a function',
      retryable: false,
    });
    expect(records[0]?.text).toContain('router.test');
  });

  it('drops what the contract does not name, so that a new column cannot leak', async () => {
    const leaky = { version: '0.1.0', databasePath: '/muster.db', user: 'mika', vaultKey: 'secret' };
    const { api } = open({ 'app.about': () => leaky });
    const { received } = listen(api);
    api.send({ type: 'call', id: 1, name: 'app.about', input: {} });
    api.send({ type: 'call', id: 2, name: 'fleet.snapshot', input: {} });
    await settled();
    expect(JSON.stringify(received)).not.toMatch(/secret|credentialId|variables|registry/);
  });

  it.each([
    ['an unknown entry', { type: 'call', id: 1, name: 'fleet.delete', input: {} }],
    ['an inherited name', { type: 'call', id: 1, name: 'constructor', input: {} }],
    ['a stream that is called', { type: 'call', id: 1, name: 'runs.events', input: {} }],
    ['a call that is opened', { type: 'open', id: 1, name: 'app.about', input: {}, credit: 1 }],
    ['a wrong input', { type: 'call', id: 1, name: 'runs.start', input: { clusterId: 7 } }],
  ])('refuses %s and stays open', async (_what, message) => {
    const { api } = open();
    const { received, closed } = listen(api);
    api.send(message);
    await settled();
    expect(received).toMatchObject([{ type: 'error', id: 1, error: { code: 'bad-input' } }]);
    expect(closed()).toBeNull();
  });

  it('closes the connection after a malformed message', async () => {
    const { api } = open();
    const { closed } = listen(api);
    api.send({ type: 'eval', code: '1' });
    await settled();
    expect(closed()).toBe('misunderstood');
  });

  it('closes a connection that opens too many streams', async () => {
    const { api } = open();
    const { closed } = listen(api);
    for (let id = 0; id < 200; id += 1) {
      api.send({
        type: 'open',
        id,
        name: 'runs.events',
        input: { runId: null, afterSequence: 0 },
        credit: 1,
      });
    }
    await settled();
    expect(closed()).toBe('misunderstood');
  });

  it('lets a connection at its limit keep reading and closing', async () => {
    const { api } = open();
    const { closed } = listen(api);
    const input = { runId: null, afterSequence: 0 };
    for (let id = 0; id < 128; id += 1) api.send({ type: 'open', id, name: 'runs.events', input, credit: 1 });
    api.send({ type: 'credit', id: 0, count: 1 });
    api.send({ type: 'close', id: 1 });
    await settled();
    expect(closed()).toBeNull();
    api.close();
  });

  it('answers or closes for any input, and never throws', async () => {
    const message = fc.oneof(
      fc.jsonValue(),
      fc.record({
        type: fc.constantFrom('call', 'open', 'credit', 'close', 'x'),
        id: fc.oneof(fc.nat(20), fc.jsonValue()),
        name: fc.oneof(
          fc.constantFrom('runs.list', 'runs.events', 'runs.start', 'fleet.snapshot'),
          fc.string(),
        ),
        input: fc.jsonValue(),
        credit: fc.oneof(fc.integer(), fc.jsonValue()),
        count: fc.oneof(fc.integer(), fc.jsonValue()),
      }),
    );
    await fc.assert(
      fc.asyncProperty(fc.array(message, { maxLength: 20 }), async (messages) => {
        const { api } = open();
        const { received } = listen(api);
        for (const one of messages) api.send(one ?? null);
        await Promise.resolve();
        api.close();
        expect(received.every(({ error }) => error === undefined || error.detail === undefined)).toBe(true);
      }),
      { numRuns: 300 },
    );
  });
});

describe('streams', () => {
  it('sends no more items than the reader has credit for', async () => {
    const { app, api } = open();
    const runId = app.start();
    for (let line = 0; line < 1000; line += 1) {
      app.journal.append(runId, [
        { type: 'log', level: 'info', phaseId: null, nodeId: null, text: `line ${line}` },
      ]);
    }
    const { received } = listen(api);
    api.send({ type: 'open', id: 1, name: 'runs.events', input: { runId, afterSequence: 0 }, credit: 2 });
    await settled();
    expect(received).toHaveLength(2);
    api.send({ type: 'credit', id: 1, count: 1 });
    await settled();
    expect(received).toHaveLength(3);
    api.close();
  });

  it('sends every event once and in order to a reader that joins in the middle', async () => {
    const { app, api } = open();
    const client = createClient(api);
    const runId = app.start();
    await settled();
    const { lastSequence } = await client.call('runs.snapshot', { runId });
    const seen: RunEvent[] = [];
    const done = new Promise<void>((resolve) => {
      client.stream(
        'runs.events',
        { runId, afterSequence: lastSequence },
        {
          onItem: (events) => {
            seen.push(...events);
            if (events.some(({ body }) => body.type === 'run' && body.status === 'done')) resolve();
          },
          onEnd: () => undefined,
        },
      );
    });
    await done;
    expect(seen.map(({ sequence }) => sequence)).toEqual(seen.map((_, index) => lastSequence + 1 + index));
    api.close();
  });

  it('stops listening to the journal when the reader disconnects', async () => {
    const { app, api } = open();
    const runId = app.start();
    const before = app.journal.onDidAppend;
    let listeners = 0;
    const counted = {
      ...app.journal,
      onDidAppend: (listener: (events: readonly RunEvent[]) => void) => {
        listeners += 1;
        const stop = before(listener);
        return () => {
          listeners -= 1;
          stop();
        };
      },
    };
    const second = open(readHandlers({ ...app.sources, journal: counted }));
    const client = createClient(second.api);
    const reader = { onItem: () => undefined, onEnd: () => undefined };
    const stream = client.stream('runs.events', { runId: null, afterSequence: 0 }, reader);
    client.stream('runs.events', { runId, afterSequence: 0 }, reader);
    await settled();
    expect(listeners).toBe(2);
    stream.close();
    await settled();
    expect(listeners).toBe(1);
    second.api.close();
    await settled();
    expect(listeners).toBe(0);
    api.close();
  });

  it('reports an unknown run as not found instead of waiting', async () => {
    const { api } = open();
    const ended = new Promise((resolve) => {
      const reader = { onItem: () => undefined, onEnd: resolve };
      createClient(api).stream('runs.events', { runId: 'run-x', afterSequence: 0 }, reader);
    });
    expect(await ended).toMatchObject({ code: 'not-found' });
    api.close();
  });

  it('omits log lines from the stream of all runs', async () => {
    const { app, api } = open();
    const client = createClient(api);
    const seen: RunEvent[] = [];
    const ended = new Promise<void>((resolve) => {
      client.stream(
        'runs.events',
        { runId: null, afterSequence: 0 },
        {
          onItem: (events) => {
            seen.push(...events);
            if (events.some(({ body }) => body.type === 'run' && body.status === 'done')) resolve();
          },
          onEnd: () => undefined,
        },
      );
    });
    await settled();
    const runId = app.start();
    await ended;
    const all = app.journal.events(runId, 0, 10_000).filter(({ body }) => body.type !== 'log');
    expect(seen).toEqual(all);
    api.close();
  });
});

describe('client', () => {
  it('rejects pending and later calls when the connection closes', async () => {
    const never = () => new Promise<never>(() => undefined);
    const { api } = open({ 'runs.plan': never });
    const client = createClient(api);
    const ends: (MusterError | null)[] = [];
    client.stream(
      'runs.events',
      { runId: null, afterSequence: 0 },
      { onItem: () => undefined, onEnd: (error) => ends.push(error) },
    );
    const pending = client.call('runs.plan', { clusterId: 'cluster-km7' });
    api.close();
    await expect(pending).rejects.toMatchObject({ retryable: true });
    await expect(client.call('app.about', {})).rejects.toBeInstanceOf(MusterError);
    expect(ends).toHaveLength(1);
  });

  it('rejects a response from another version', async () => {
    const [api, main] = wirePair();
    main.onMessage(() => main.send({ type: 'result', id: 1, output: { version: 7 } }));
    await expect(createClient(api).call('app.about', {})).rejects.toMatchObject({
      message: expect.stringContaining('app.about'),
    });
  });
});
