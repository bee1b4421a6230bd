import { describe, expect, it } from 'vitest';
import { readHandlers } from '../../../src/main/api/handlers.ts';
import { scriptedApp } from '../../support/app/scripted-app.ts';
import { connectClient, scriptedClient } from '../../support/app/scripted-client.ts';
import { testDatabase } from '../../support/database.ts';

describe('app and vault entries', () => {
  it('returns the licenses as text', async () => {
    const client = scriptedClient();
    expect((await client.call('app.licenses', {})).text).toContain('react');
  });

  it('unlocks the stored secrets, and sets and removes their passphrase', async () => {
    const { handlers } = scriptedApp({ pace: 1, vault: { state: 'locked', keyStorage: ['passphrase'] } });
    const client = connectClient(handlers);
    expect(await client.call('vault.status', {})).toMatchObject({ state: 'locked' });
    const passphrase = 'four random words here';
    expect(await client.call('vault.unlock', { passphrase })).toMatchObject({ state: 'unlocked' });
    expect(await client.call('vault.setPassphrase', { passphrase, keepKeyFile: false })).toMatchObject({
      keyStorage: ['keychain', 'passphrase'],
    });
    expect(await client.call('vault.removePassphrase', {})).toMatchObject({ keyStorage: ['keychain'] });
  });

  it('returns the newest audit entries that match a search, and whether there are more', async () => {
    const database = testDatabase();
    const at = '2026-12-20T10:00:00.000Z';
    for (const subject of ['s1', 's2', 's3'])
      database.stores.audit.append({ at, what: 'open terminal', subject });
    const { sources } = scriptedApp({ pace: 1 });
    const stores = { ...sources.stores, audit: database.stores.audit };
    const client = scriptedClient(readHandlers({ ...sources, stores }));
    const { entries, more } = await client.call('app.audit', { search: 'terminal', limit: 2 });
    expect(entries.map(({ subject }) => subject)).toEqual(['s3', 's2']);
    expect(more).toBe(true);
    expect(await client.call('app.audit', { search: 's1', limit: 2 })).toMatchObject({ more: false });
    database.dispose();
  });
});
