import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  learnedProfileOf,
  saveLearnedProfile,
} from '../../../src/main/use-cases/clusters/learned-profile.ts';
import { clusterNamed, exportSite } from '../../../src/main/use-cases/sites/sites.ts';
import type { Client } from '../../../src/renderer/api/client.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import type { ClusterId } from '../../../src/shared/model/ids.ts';
import { importAccepted } from '../../support/accepted-site.ts';
import { connectClient } from '../../support/app/scripted-client.ts';
import { openTestApp, type TestApp } from '../../support/app/test-app.ts';
import { siteText } from '../../support/site-text.ts';

let opened: TestApp;
let client: Client;
let clusterId: ClusterId;
const cluster = () => clusterNamed(opened.app.deps, null);

beforeEach(async () => {
  opened = await openTestApp();
  const hosts = Object.fromEntries(
    ['s1', 's2', 'a1'].map((name, index) => [name, [`address: 10.0.0.${index + 1}`]]),
  );
  const text = siteText({
    hosts,
    servers: ['s1', 's2'],
    agents: ['a1'],
    settings: ['timeouts: { connect: 7 }'],
  });
  importAccepted(opened.app.deps, {
    text: text.replace('agent: true', 'password: { env: UNUSED }'),
    fileName: 'site.yaml',
    directory: null,
  });
  clusterId = cluster().id;
  client = connectClient(opened.app.handlers);
});
afterEach(() => opened.close());

describe('timeouts', () => {
  it('are edited one by one, and are part of the site file', async () => {
    await client.call('clusters.editTimeouts', { clusterId, timeouts: { 'join-agents': 30 } });
    expect(cluster().timeouts).toEqual({ connect: 7, 'join-agents': 30 });
    expect(exportSite(opened.app.deps, cluster().siteId)).toContain('join-agents: 30');
    await client.call('clusters.editTimeouts', {
      clusterId,
      timeouts: { 'join-agents': null, connect: null },
    });
    expect(cluster().timeouts).toBeUndefined();
  });

  it.each([{ nothing: 5 }, { connect: 0 }])('refuse %o', async (timeouts) => {
    await expect(client.call('clusters.editTimeouts', { clusterId, timeouts })).rejects.toMatchObject({
      code: 'bad-input',
    });
    expect(cluster().timeouts).toEqual({ connect: 7 });
  });
});

describe('the onboarding profile', () => {
  it('keeps learned and edited values apart, refuses a stale edit, and is reset', async () => {
    const learned = { network: { dns: true } };
    saveLearnedProfile(opened.app.deps, clusterId, { clusterUid: 'u', profile: learned });
    const { revision } = await client.call('clusters.profile', { clusterId });
    const edit = { clusterId, revision, edited: { network: { dns: false } }, relearn: false };
    await client.call('clusters.editProfile', edit);
    const saved = await client.call('clusters.profile', { clusterId });
    expect(saved).toMatchObject({ learned, edited: edit.edited });
    const reset = { ...edit, edited: {}, relearn: true };
    await expect(client.call('clusters.editProfile', reset)).rejects.toThrow('has changed');
    await client.call('clusters.editProfile', { ...reset, revision: saved.revision });
    expect(learnedProfileOf(opened.app.deps, clusterId)).toBeUndefined();
    expect([cluster().onboarding, cluster().timeouts]).toEqual([undefined, { connect: 7 }]);
  });

  it('has the old and new text of changed scripts in the audit trail', async () => {
    const save = async (script: string) => {
      const { revision } = await client.call('clusters.profile', { clusterId });
      const edited = { scripts: { preValidation: [{ name: 'a', runOn: 'server' as const, script }] } };
      await client.call('clusters.editProfile', { clusterId, revision, edited, relearn: false });
      return opened.app.deps.stores.audit.list(1)[0]?.detail;
    };
    const title = 'preValidation script a (as root on server):';
    expect(await save('ls')).toBe(`${title}\n| ls`);
    expect(await save('ls')).toBe('');
    expect(await save('# ls\nreboot')).toBe(`${title}\n| # ls\n| reboot\nbefore:\n${title}\n| ls`);
  });

  it('cannot name a host that the site does not have', async () => {
    const { revision } = await client.call('clusters.profile', { clusterId });
    const edited = { gitops: { repository: { host: 'stranger', path: '/srv/fleet.git', branch: 'main' } } };
    await expect(
      client.call('clusters.editProfile', { clusterId, revision, edited, relearn: false }),
    ).rejects.toThrow('stranger');
    expect(cluster().onboarding).toBeUndefined();
  });
});

describe('an automatic refresh', () => {
  it('contacts only servers, sends one password at a time over all windows, and hides a changed fingerprint', async () => {
    const { stores, hosts } = opened.app.deps;
    for (const { id, role } of stores.nodes.ofCluster(clusterId))
      stores.nodes.place(id, { clusterId, role, status: 'active', reassignment: null });
    const calls: string[] = [];
    hosts.reader = async ({ isBackground, isUnattended }, { name }) => {
      calls.push(`${name} ${isBackground} ${isUnattended}`);
      await new Promise((resolve) => setTimeout(resolve, 5));
      calls.push('answered');
      throw new MusterError('host-key-changed', 'It is now SHA256:abc.');
    };
    const state = await client.call('clusters.live', { clusterId, isBackground: true });
    expect(calls).toEqual(['s1 true true', 'answered', 's2 true true', 'answered']);
    expect(JSON.stringify(state)).not.toContain('SHA256');
    calls.length = 0;
    const windows = [client, connectClient(opened.app.handlers)];
    await Promise.all(windows.map((one) => one.call('clusters.live', { clusterId, isBackground: true })));
    expect(calls.map((call) => call === 'answered')).toEqual([1, 2, 3, 4].flatMap(() => [false, true]));
  });
});
