import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { createWebServer, type WebServer } from '../../../src/main/serve/web-server.ts';
import { contract, type EntryName } from '../../../src/shared/contract/contract.ts';
import {
  clientMessageSchema,
  MISUNDERSTOOD_CODE,
  serverMessageSchema,
} from '../../../src/shared/contract/wire.ts';
import { linkKeyOf, openPage } from '../../support/app/authenticate.ts';
import { scriptedApp } from '../../support/app/scripted-app.ts';

/** The seed is fixed, so that failures are reproducible. Each contract entry gets `numRuns` inputs. */
const fuzzOptions = { seed: 20261121, numRuns: 60 };

let directory: string;
let server: WebServer;
let sessionKey: string;
const unhandled: unknown[] = [];
const onUnhandled = (reason: unknown) => void unhandled.push(reason);

beforeAll(async () => {
  process.on('unhandledRejection', onUnhandled);
  directory = await mkdtemp(join(tmpdir(), 'muster-fuzz-'));
  await mkdir(join(directory, 'assets'));
  await writeFile(join(directory, 'index.html'), '<!doctype html><title>Muster</title>');
  server = await createWebServer({
    handlers: scriptedApp({ pace: 1 }).handlers,
    rendererDirectory: directory,
    port: 0,
  });
  const first = await openPage(server.host, 'link', linkKeyOf(server.url));
  sessionKey = first.sessionKey;
  first.socket.terminate();
});

afterAll(async () => {
  process.off('unhandledRejection', onUnhandled);
  await server.close();
  await rm(directory, { recursive: true });
});

afterEach(() => expect(unhandled).toEqual([]));

/** A client that can send any message. */
async function connect() {
  const { socket } = await openPage(server.host, 'session', sessionKey);
  const waiting = new Map<number, (answer: z.infer<typeof serverMessageSchema>) => void>();
  const closed = new Promise<number>((resolve) => socket.once('close', resolve));
  socket.on('message', (data: Buffer) => {
    const message = serverMessageSchema.parse(JSON.parse(data.toString('utf8')));
    waiting.get(message.id)?.(message);
  });
  let nextId = 1;
  return {
    socket,
    closed,
    /** The first reply. A stream is closed after it. */
    ask: (name: string, kind: 'call' | 'open', input: unknown) => {
      const id = nextId++;
      return new Promise<z.infer<typeof serverMessageSchema>>((resolve) => {
        waiting.set(id, (answer) => {
          waiting.delete(id);
          socket.send(JSON.stringify({ type: 'close', id }));
          resolve(answer);
        });
        socket.send(JSON.stringify({ type: kind, id, name, input, ...(kind === 'open' && { credit: 1 }) }));
      });
    },
  };
}

async function expectResponsive(): Promise<void> {
  const window = await connect();
  expect(await window.ask('app.about', 'call', {})).toMatchObject({ type: 'result' });
  window.socket.terminate();
}

const hostile = fc.oneof(
  fc.constantFrom(
    '__proto__',
    '../../etc/passwd',
    '\u0000',
    '\u202e',
    '<img src=x onerror=alert(1)>',
    "'; drop table nodes; --",
  ),
  fc.string({ maxLength: 40, unit: 'binary' }),
  fc.string({ minLength: 300, maxLength: 2000 }),
);
const anything = fc.oneof(hostile, fc.jsonValue({ maxDepth: 3 }));

/** Objects with known keys and unexpected values, and arbitrary JSON. */
function malformed(name: EntryName): fc.Arbitrary<unknown> {
  const { properties = {} } = z.toJSONSchema(contract[name].input, { unrepresentable: 'any', io: 'input' });
  const fields = Object.fromEntries(Object.keys(properties).map((key) => [key, anything]));
  return fc.oneof(
    anything,
    fc.record(fields, { requiredKeys: [] }),
    fc.record({ ...fields, more: anything }),
  );
}

describe('a client that violates the contract', () => {
  const entries = Object.keys(contract) as EntryName[];

  it.each(entries)('is refused by the schema of %s without crashing the app', async (name) => {
    const window = await connect();
    const { input, kind } = contract[name];
    const how = kind === 'stream' ? 'open' : 'call';
    let refused = 0;
    await fc.assert(
      fc.asyncProperty(malformed(name), async (value) => {
        // Only the parts of a value that JSON can represent cross the wire.
        const arrives: unknown = value === undefined ? undefined : JSON.parse(JSON.stringify(value));
        if (input.safeParse(arrives).success) return;
        expect(await window.ask(name, how, value)).toMatchObject({
          type: 'error',
          error: { code: 'bad-input', message: expect.stringContaining(name), fix: [expect.any(String)] },
        });
        refused += 1;
      }),
      fuzzOptions,
    );
    expect(refused).toBeGreaterThan(5);
    // It is also refused if a call is sent as a stream, or a stream as a call.
    const other = how === 'open' ? 'call' : 'open';
    expect(await window.ask(name, other, {})).toMatchObject({ type: 'error', error: { code: 'bad-input' } });
    window.socket.terminate();
    await expectResponsive();
  });

  it('is refused if it names an unknown entry', async () => {
    const window = await connect();
    for (const name of ['', 'toString', '__proto__', 'runs', 'runs.start ', 'RUNS.START'])
      expect(await window.ask(name, 'call', {})).toMatchObject({
        type: 'error',
        error: { code: 'bad-input' },
      });
    window.socket.terminate();
  });

  it('is disconnected for a message that cannot be answered, and other clients are not', async () => {
    const beside = await connect();
    const outside = fc
      .oneof(
        fc.jsonValue({ maxDepth: 2 }),
        fc.record({
          type: fc.constantFrom('call', 'open', 'credit', 'close', 'result'),
          id: anything,
          name: anything,
        }),
      )
      .filter((value) => !clientMessageSchema.safeParse(JSON.parse(JSON.stringify(value))).success);
    await fc.assert(
      fc.asyncProperty(outside, async (value) => {
        const window = await connect();
        window.socket.send(JSON.stringify(value));
        expect(await window.closed).toBe(MISUNDERSTOOD_CODE);
      }),
      { ...fuzzOptions, numRuns: 30 },
    );
    expect(await beside.ask('app.about', 'call', {})).toMatchObject({ type: 'result' });
    beside.socket.terminate();
  });

  it('is disconnected for binary or oversized messages', async () => {
    const bytes = await connect();
    bytes.socket.send(Buffer.from([0, 255, 1]));
    expect(await bytes.closed).toBe(MISUNDERSTOOD_CODE);
    const long = await connect();
    long.socket.on('error', () => undefined);
    long.socket.send(
      JSON.stringify({ type: 'call', id: 1, name: 'app.about', input: 'x'.repeat(5_000_000) }),
    );
    expect(await long.closed).toBeGreaterThan(1000);
    await expectResponsive();
  });
});
