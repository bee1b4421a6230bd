import { describe, expect, it } from 'vitest';
import { SITE_FILE_LIMIT_BYTES } from '../../../src/shared/contract/sites.ts';
import { siteIdSchema } from '../../../src/shared/model/ids.ts';
import { scriptedClient } from '../../support/app/scripted-client.ts';

const file = { fileName: 'mill.yaml', text: 'muster: 1\n', directory: null };

describe('a site file through the API', () => {
  it('is previewed and imported as it was shown', async () => {
    const api = scriptedClient({
      'sites.preview': ({ input: { text } }) => ({
        read: false,
        problems: [{ line: 1, column: 1, message: text, fix: 'no' }],
      }),
      'sites.import': ({ input }) => ({ siteId: siteIdSchema.parse(`site-${input.revision}`) }),
    });
    expect(await api.call('sites.preview', file)).toMatchObject({ problems: [{ message: file.text }] });
    expect(await api.call('sites.import', { ...file, revision: 7, changes: [] })).toEqual({
      siteId: 'site-7',
    });
  });

  it('is returned only if the operating system asked to open one', async () => {
    expect(await scriptedClient({}).call('sites.offered', {})).toBeNull();
    const offered = { ...file, directory: '/media/stick' };
    expect(await scriptedClient({ 'sites.offered': async () => offered }).call('sites.offered', {})).toEqual(
      offered,
    );
  });

  it.each([
    ['too long', { ...file, text: 'x'.repeat(SITE_FILE_LIMIT_BYTES + 1) }],
    ['without a name', { ...file, fileName: '' }],
    ['without a directory, not even null', { fileName: 'a', text: 'b' }],
  ])('is refused %s', async (_what, wrong) => {
    const api = scriptedClient({ 'sites.preview': () => Promise.reject(new Error('reached')) });
    // A front end of another version could send this.
    await expect(api.call('sites.preview', wrong as never)).rejects.toMatchObject({ code: 'bad-input' });
  });
});

describe('secrets through the API', () => {
  it('are never sent back, whatever the handler returns', async () => {
    const given: string[] = [];
    const api = scriptedClient({
      'sites.setSecret': ({ input }) => {
        given.push(input.value);
        return {};
      },
      'sites.secrets': async () => [
        // An extra field, as a bug might add.
        {
          kind: 'credential-sudo',
          id: 'c',
          of: 'ops',
          isStored: true,
          isGiven: true,
          ...{ value: 'hunter2' },
        },
      ],
    });
    const secret = { siteId: 'site-1', kind: 'credential-sudo', id: 'c', value: 'hunter2' } as const;
    expect(await api.call('sites.setSecret', secret)).toEqual({});
    expect(given).toEqual(['hunter2']);
    expect(JSON.stringify(await api.call('sites.secrets', { siteId: 'site-1' }))).not.toContain('hunter2');
  });

  it('are refused if they are empty or of an unknown kind', async () => {
    const api = scriptedClient({ 'sites.setSecret': () => Promise.reject(new Error('reached')) });
    const secret = { siteId: 'site-1', kind: 'credential-sudo', id: 'c', value: '' } as const;
    await expect(api.call('sites.setSecret', secret)).rejects.toMatchObject({ code: 'bad-input' });
    const token = { ...secret, kind: 'cluster-token', value: 'x' } as never;
    await expect(api.call('sites.setSecret', token)).rejects.toMatchObject({ code: 'bad-input' });
  });
});
