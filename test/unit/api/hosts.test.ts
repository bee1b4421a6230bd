import { describe, expect, it } from 'vitest';
import { type AddHosts, MOST_HOSTS } from '../../../src/shared/contract/hosts.ts';
import { clusterIdSchema, nodeIdSchema, siteIdSchema } from '../../../src/shared/model/ids.ts';
import { scriptedClient } from '../../support/face/scripted-client.ts';

const siteId = siteIdSchema.parse('site-1');
const host = { hostname: 'n', address: '10.0.0.1', port: 22, jump: null };
const request: AddHosts = { site: { siteId }, login: { credential: 'field' }, hosts: [host] };

describe('hosts over the wire', () => {
  it('are added as they were typed', async () => {
    const asked: AddHosts[] = [];
    const face = scriptedClient({
      'hosts.add': ({ input }) => {
        asked.push(input);
        return { siteId };
      },
    });
    expect(await face.call('hosts.add', request)).toEqual({ siteId });
    expect(asked).toEqual([request]);
  });

  it.each([
    ['none', { ...request, hosts: [] }],
    ['more than there can be', { ...request, hosts: Array.from({ length: MOST_HOSTS + 1 }, () => host) }],
    ['a port that is none', { ...request, hosts: [{ ...host, port: 0 }] }],
    ['a password beside the login', { ...request, login: { credential: 'field', password: 'hunter2' } }],
    ['two sites', { ...request, site: { siteId, newSite: 'Mill' } }],
  ])('are refused with %s', async (_what, wrong) => {
    const face = scriptedClient({ 'hosts.add': () => Promise.reject(new Error('reached')) });
    await expect(face.call('hosts.add', wrong)).rejects.toMatchObject({ code: 'bad-input' });
  });

  it('are removed, and clusters changed and removed, as was asked', async () => {
    const asked: unknown[] = [];
    const take = ({ input }: { input: unknown }) => {
      asked.push(input);
      return {};
    };
    const face = scriptedClient({ 'hosts.remove': take, 'clusters.edit': take, 'clusters.remove': take });
    const clusterId = clusterIdSchema.parse('cluster-1');
    const wanted = { version: 'v1.36.4+k3s1', bundle: '/media/stick' };
    const edit = { clusterId, ...wanted, revision: 1 };
    expect(await face.call('hosts.remove', { nodeIds: [nodeIdSchema.parse('node-1')] })).toEqual({});
    expect(await face.call('clusters.edit', edit)).toEqual({});
    expect(await face.call('clusters.remove', { clusterId })).toEqual({});
    expect(asked).toEqual([{ nodeIds: ['node-1'] }, edit, { clusterId }]);
    await expect(face.call('hosts.remove', { nodeIds: [] })).rejects.toMatchObject({ code: 'bad-input' });
  });

  it('show the logins of a site without secrets', async () => {
    const face = scriptedClient({
      'hosts.logins': async () => [{ name: 'field', user: 'muster', method: 'agent', ...{ password: 'x' } }],
    });
    expect(await face.call('hosts.logins', { siteId })).toEqual([
      { name: 'field', user: 'muster', method: 'agent' },
    ]);
  });

  it('get a cluster to be in', async () => {
    const clusterId = clusterIdSchema.parse('cluster-1');
    const face = scriptedClient({ 'clusters.add': async () => ({ siteId, clusterId }) });
    const wanted = {
      site: { newSite: 'Mill' },
      name: 'mill',
      distribution: 'rke2',
      version: 'v1',
      bundle: null,
      credential: null,
    } as const;
    expect(await face.call('clusters.add', wanted)).toEqual({ siteId, clusterId });
    await expect(
      face.call('clusters.add', { ...wanted, distribution: 'k8s' as never }),
    ).rejects.toMatchObject({ code: 'bad-input' });
  });
});
