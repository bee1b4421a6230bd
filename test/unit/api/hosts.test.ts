import { describe, expect, it } from 'vitest';
import { type AddHosts, MAX_HOSTS } from '../../../src/shared/contract/hosts.ts';
import { clusterIdSchema, nodeIdSchema, siteIdSchema } from '../../../src/shared/model/ids.ts';
import { scriptedClient } from '../../support/app/scripted-client.ts';

const siteId = siteIdSchema.parse('site-1');
const host = { hostname: 'n', address: '10.0.0.1', port: 22, jump: null };
const request: AddHosts = { site: { siteId }, login: { credential: 'field' }, hosts: [host] };

describe('hosts through the API', () => {
  it('are added as they were typed', async () => {
    const asked: AddHosts[] = [];
    const api = scriptedClient({
      'hosts.add': ({ input }) => {
        asked.push(input);
        return { siteId };
      },
    });
    expect(await api.call('hosts.add', request)).toEqual({ siteId });
    expect(asked).toEqual([request]);
  });

  it.each([
    ['none', { ...request, hosts: [] }],
    ['more than there can be', { ...request, hosts: Array.from({ length: MAX_HOSTS + 1 }, () => host) }],
    ['a port that is none', { ...request, hosts: [{ ...host, port: 0 }] }],
    ['a password beside the login', { ...request, login: { credential: 'field', password: 'hunter2' } }],
    ['two sites', { ...request, site: { siteId, newSite: 'Mill' } }],
  ])('are refused with %s', async (_what, wrong) => {
    const api = scriptedClient({ 'hosts.add': () => Promise.reject(new Error('reached')) });
    await expect(api.call('hosts.add', wrong)).rejects.toMatchObject({ code: 'bad-input' });
  });

  it('are removed, and clusters are edited and removed, as requested', async () => {
    const asked: unknown[] = [];
    const take = ({ input }: { input: unknown }) => {
      asked.push(input);
      return {};
    };
    const api = scriptedClient({ 'hosts.remove': take, 'clusters.edit': take, 'clusters.remove': take });
    const clusterId = clusterIdSchema.parse('cluster-1');
    const request = { version: 'v1.36.4+k3s1', bundle: '/media/stick' };
    const edit = { clusterId, ...request, revision: 1 };
    expect(await api.call('hosts.remove', { nodeIds: [nodeIdSchema.parse('node-1')] })).toEqual({});
    expect(await api.call('clusters.edit', edit)).toEqual({});
    expect(await api.call('clusters.remove', { clusterId })).toEqual({});
    expect(asked).toEqual([{ nodeIds: ['node-1'] }, edit, { clusterId }]);
    await expect(api.call('hosts.remove', { nodeIds: [] })).rejects.toMatchObject({ code: 'bad-input' });
  });

  it('show the logins of a site without secrets', async () => {
    const api = scriptedClient({
      'hosts.logins': async () => [{ name: 'field', user: 'muster', method: 'agent', ...{ password: 'x' } }],
    });
    expect(await api.call('hosts.logins', { siteId })).toEqual([
      { name: 'field', user: 'muster', method: 'agent' },
    ]);
  });

  it('can be given a new cluster', async () => {
    const clusterId = clusterIdSchema.parse('cluster-1');
    const api = scriptedClient({ 'clusters.add': async () => ({ siteId, clusterId }) });
    const request = {
      site: { newSite: 'Mill' },
      name: 'mill',
      distribution: 'rke2',
      version: 'v1',
      bundle: null,
      credential: null,
    } as const;
    expect(await api.call('clusters.add', request)).toEqual({ siteId, clusterId });
    await expect(
      api.call('clusters.add', { ...request, distribution: 'k8s' as never }),
    ).rejects.toMatchObject({ code: 'bad-input' });
  });
});
