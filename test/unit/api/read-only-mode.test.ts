import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { withoutChanges } from '../../../src/main/api/read-only-mode.ts';
import { type App, createApp } from '../../../src/main/app.ts';
import { runProgram } from '../../../src/main/cli/program.ts';
import { contract } from '../../../src/shared/contract/contract.ts';
import { connectClient } from '../../support/app/scripted-client.ts';
import { type TestDatabase, testDatabase } from '../../support/database.ts';
import { sampleDescription } from '../../support/site-samples.ts';

let database: TestDatabase;
let app: App;

beforeAll(async () => {
  database = testDatabase();
  database.stores.descriptions.apply(sampleDescription());
  const decider = { confirm: async () => false };
  const options = { readOnly: false, prompt: null, decider, logSink: () => undefined };
  app = await createApp({ ...options, home: database.directory, refusesChanges: true });
});
afterAll(async () => {
  await app.close();
  database.dispose();
});

describe('read-only mode', () => {
  it('refuses every command and stream, except those that only read', () => {
    const refusal = app.handlers['terminals.open'];
    const allowed = Object.entries(contract).filter(
      ([name, { kind }]) => kind !== 'query' && Reflect.get(app.handlers, name) !== refusal,
    );
    expect(allowed.map(([name]) => name).toSorted()).toEqual([
      'log.host',
      'log.matches',
      'runs.events',
      'runs.follow',
      'sites.saved',
      'vault.unlock',
    ]);
  });

  it('shows the fleet and its mode, but opens no terminal', async () => {
    const client = connectClient(app.handlers);
    const nodeId = (await client.call('fleet.snapshot', {})).nodes[0]?.id ?? expect.unreachable();
    expect(await client.call('app.about', {})).toMatchObject({ refusesChanges: true });
    await expect(client.call('terminals.open', { nodeId, size: { columns: 80, rows: 24 } })).rejects.toThrow(
      'Muster is in read-only mode. Nothing was changed.',
    );
    expect(await client.call('terminals.list', {})).toEqual([]);
  });

  it('refuses an entry that it does not know', () => {
    const handlers = withoutChanges(Object.assign({ 'hosts.reboot': () => 'done' }, app.handlers));
    expect(Reflect.get(handlers, 'hosts.reboot')).toThrow('read-only mode');
  });

  it('keeps a write that no handler refuses away from the database file', async () => {
    const bytes = () => readFile(join(database.directory, 'muster.db-wal'), 'latin1');
    const before = await bytes();
    app.deps.stores.audit.append({ at: '2026-03-01T08:00:00.000Z', what: 'test', subject: 'test' });
    expect([(await bytes()) === before, database.stores.audit.list(1)]).toEqual([true, []]);
  });

  it.each(['serve', 'open'])('is requested by muster %s --read-only', async (command) => {
    vi.stubEnv('DISPLAY', '').stubEnv('WAYLAND_DISPLAY', '');
    const openApp = vi.fn(() => Promise.reject(new Error('stop here')));
    const silent = () => undefined;
    const ask = async () => '';
    const terminal = {
      out: silent,
      err: silent,
      status: silent,
      interactive: false,
      redraws: false,
      columns: 80,
      ask,
      askSecret: ask,
    };
    await runProgram([command, '--read-only'], { terminal, openApp, version: '1' });
    vi.unstubAllEnvs();
    expect(openApp).toHaveBeenCalledWith(expect.objectContaining({ refusesChanges: true }));
  });
});
