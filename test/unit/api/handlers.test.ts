import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Client } from '../../../src/renderer/api/client.ts';
import { contract } from '../../../src/shared/contract/contract.ts';
import { outlineOf } from '../../../src/shared/contract/runs.ts';
import { connectClient } from '../../support/app/scripted-client.ts';
import { openTestApp, type TestApp } from '../../support/app/test-app.ts';

let at: TestApp;
let client: Client;
beforeEach(async () => {
  at = await openTestApp();
  client = connectClient(at.app.handlers);
});
afterEach(() => at.close());

const version = 'v1.36.4+k3s1';
const initialServer = { role: 'server', isInitial: true } as const;

/** Adds a site with two spare hosts and an empty cluster. */
async function addSite() {
  const { siteId } = await client.call('hosts.add', {
    site: { newSite: 'Mill' },
    login: { newCredential: 'field', user: 'muster', login: { method: 'agent' }, sudoNeedsPassword: false },
    hosts: [1, 2].map((n) => ({ hostname: `h${n}`, address: `10.0.0.${n}`, port: 22, jump: null })),
  });
  const { clusterId } = await client.call('clusters.add', {
    site: { siteId },
    name: 'mill',
    distribution: 'k3s',
    version,
    bundle: null,
    credential: null,
  });
  const { sites, nodes } = await client.call('fleet.snapshot', {});
  const [first, second] = nodes;
  if (first === undefined || second === undefined) throw new Error('the hosts were not added');
  return { siteId, clusterId, revision: sites[0]?.revision ?? 0, first: first.id, second: second.id };
}

/** Resolves on the next notification to reload the fleet. */
function nextNotification(): Promise<void> {
  return new Promise((resolve) => {
    client.stream('sites.saved', {}, { onItem: () => resolve(), onEnd: () => undefined });
  });
}

describe('the handlers of the real app', () => {
  it('cover every entry of the contract and nothing else', () => {
    expect(Object.keys(at.app.handlers).sort()).toEqual(Object.keys(contract).sort());
  });

  it('save edits of a site and export them as a site file', async () => {
    const { siteId, clusterId, revision, first, second } = await addSite();
    const notified = nextNotification();
    const changes = [{ nodeId: first, desired: initialServer }];
    const saved = await client.call('topology.save', { clusterId, revision, changes });
    await notified;
    await client.call('clusters.edit', {
      clusterId,
      revision: saved.revision,
      version,
      bundle: '/k3s',
    });
    await client.call('hosts.remove', { nodeIds: [second] });
    const { text } = await client.call('topology.siteFile', { siteId });
    expect(text).toContain('    bundle: /k3s\n    servers:\n      h1:\n        initial: true\n');
    expect(text).not.toContain('h2');
    await client.call('clusters.remove', { clusterId });
    expect((await client.call('fleet.snapshot', {})).clusters).toEqual([]);
  });

  it('notify the windows of a refused draft too, because the sender may have stale data', async () => {
    const notified = nextNotification();
    const changes = [{ nodeId: 'node-1', desired: initialServer }];
    await expect(
      client.call('topology.save', { clusterId: 'cluster-gone', revision: 1, changes }),
    ).rejects.toMatchObject({
      code: 'not-found',
    });
    await notified;
  });

  it('start no uninstall unless the name of the cluster was typed', async () => {
    const { clusterId } = await addSite();
    const request = { clusterId, operation: 'uninstall' } as const;
    const shown = outlineOf(await client.call('runs.plan', request));
    await expect(client.call('runs.start', { ...request, shown })).rejects.toMatchObject({
      message: expect.stringContaining('did not confirm'),
    });
  });
});
