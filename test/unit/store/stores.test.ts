import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { createStores } from '../../../src/main/store/create-stores.ts';
import type { Finding } from '../../../src/shared/model/finding.ts';
import { bundleIdSchema, clusterIdSchema, nodeIdSchema } from '../../../src/shared/model/ids.ts';
import { type TestDatabase, testDatabase } from '../../support/database.ts';
import {
  onlyClusterId,
  sampleBundle,
  sampleDescription,
  sampleFacts,
  sampleHostKey,
  sampleNode,
  sampleRun,
} from '../../support/site-samples.ts';
import { thrownBy } from '../../support/thrown.ts';

let it: TestDatabase;
beforeEach(() => {
  it = testDatabase({ redact: (text) => text.replaceAll('hunter2', '[redacted]') });
  it.stores.descriptions.apply(sampleDescription());
});
afterEach(() => it.dispose());

const serverOne = nodeIdSchema.parse('node-server-1');

describe('reading by name and id', () => {
  test('finds existing rows only', () => {
    const { sites, clusters, credentials, nodes } = it.stores;
    const { site, clusters: described, credentials: keys } = sampleDescription();
    expect(sites.list()).toEqual([site]);
    expect(sites.byName('north')).toEqual(site);
    expect(sites.byName('nowhere')).toBeNull();
    expect(clusters.list()).toEqual(described);
    expect(clusters.byName(site.id, 'lab')).toEqual(described[0]);
    expect(clusters.byName(site.id, 'other')).toBeNull();
    expect(clusters.byId(clusterIdSchema.parse('nothing'))).toBeNull();
    expect(credentials.ofSite(site.id)).toEqual(keys);
    expect(nodes.byId(serverOne)?.hostname).toBe('server-1');
    expect(nodes.byId(nodeIdSchema.parse('nothing'))).toBeNull();
    expect(nodes.ofSite(site.id)).toHaveLength(4);
  });

  test('lists the initial server, servers, then agents by name, without removed nodes', () => {
    const base = sampleDescription();
    const more = [
      sampleNode('server-0', '10.0.0.5'),
      sampleNode('agent-0', '10.0.0.12'),
      sampleNode('server-9', '10.0.0.9'),
    ];
    const { clusters } = it.stores.descriptions.apply({ ...base, nodes: [...more, ...base.nodes] });
    it.stores.nodes.setStatus(nodeIdSchema.parse('node-server-9'), { status: 'removed' });
    expect(
      it.stores.nodes.ofCluster(onlyClusterId({ ...base, clusters })).map(({ hostname }) => hostname),
    ).toEqual(['server-1', 'server-0', 'server-2', 'agent-0', 'agent-1']);
  });
});

describe('nodes', () => {
  test('keep all their facts', () => {
    it.stores.nodes.setFacts(serverOne, sampleFacts({ cpus: 64 }));
    expect(it.stores.nodes.byId(serverOne)?.facts).toEqual(sampleFacts({ cpus: 64 }));
  });

  test('save no facts when one node of the batch does not exist', () => {
    const { nodes } = it.stores;
    const stranger = nodeIdSchema.parse('node-nobody');
    const both = new Map([
      [serverOne, sampleFacts({ cpus: 32 })],
      [stranger, sampleFacts()],
    ]);
    expect(thrownBy(() => nodes.setFactsOfAll(both))).toMatchObject({ code: 'not-found' });
    expect(nodes.byId(serverOne)?.facts?.cpus).not.toBe(32);
    both.delete(stranger);
    nodes.setFactsOfAll(both);
    expect(nodes.byId(serverOne)?.facts?.cpus).toBe(32);
  });

  test('keep start time, finish time and error, and clear the finish time on a new start', () => {
    const { nodes } = it.stores;
    nodes.setStatus(serverOne, { status: 'installing', startedAt: 't1' });
    nodes.setStatus(serverOne, {
      status: 'failed',
      finishedAt: 't2',
      error: 'the password hunter2 is wrong',
    });
    expect(nodes.byId(serverOne)).toMatchObject({
      status: 'failed',
      installationStartedAt: 't1',
      installationFinishedAt: 't2',
      installationError: 'the password [redacted] is wrong',
    });
    nodes.setStatus(serverOne, { status: 'installing', startedAt: 't3', error: null });
    expect(nodes.byId(serverOne)).toMatchObject({
      installationStartedAt: 't3',
      installationFinishedAt: null,
      installationError: null,
    });
  });

  test('refuse an invalid status change and stay unchanged', () => {
    const move = () => it.stores.nodes.setStatus(serverOne, { status: 'active' });
    expect(thrownBy(move)).toMatchObject({
      code: 'internal',
      message: 'server-1 is pending and cannot become active.',
    });
    expect(it.stores.nodes.byId(serverOne)?.status).toBe('pending');
  });

  test('are reported when they do not exist', () => {
    const id = nodeIdSchema.parse('node-gone');
    expect(thrownBy(() => it.stores.nodes.setFacts(id, sampleFacts()))).toMatchObject({ code: 'not-found' });
    expect(thrownBy(() => it.stores.nodes.setStatus(id, { status: 'installing' }))).toMatchObject({
      code: 'not-found',
    });
    const cluster = clusterIdSchema.parse('gone');
    expect(thrownBy(() => it.stores.clusters.setInstallStage(cluster, 'agents'))).toMatchObject({
      code: 'not-found',
    });
  });
});

describe('bundles', () => {
  test('are loaded as they were saved, one per directory', () => {
    const { bundles } = it.stores;
    bundles.save(sampleBundle());
    expect(bundles.byPath('/srv/bundle')).toEqual(sampleBundle());
    const newer = sampleBundle({
      id: bundleIdSchema.parse('bundle-2'),
      version: 'v1.37.0+rke2r1',
      files: [],
    });
    bundles.save(newer);
    expect(bundles.byPath('/srv/bundle')).toEqual(newer);
    expect(bundles.byPath('/elsewhere')).toBeNull();
    expect(it.db.sqlite.prepare('SELECT count(*) FROM bundle_files').pluck().get()).toBe(0);
  });

  test('fail to load when the row of one file is invalid', () => {
    it.stores.bundles.save(sampleBundle());
    it.db.sqlite.exec(`UPDATE bundle_files SET sha256 = '${'Z'.repeat(64)}' WHERE name = 'install.sh'`);
    expect(thrownBy(() => it.stores.bundles.byPath('/srv/bundle'))).toMatchObject({
      code: 'database-corrupt',
    });
  });
});

test('replaces the findings of a run, keeps their order and redacts secrets', () => {
  it.journal.begin(sampleRun());
  const { id } = sampleRun();
  const finding = (rule: string): Finding => ({
    rule,
    severity: 'warn',
    subject: { kind: 'node', name: 'server-1' },
    fact: 'sudo says hunter2',
    why: 'it matters',
    fix: ['first', 'not hunter2'],
  });
  it.stores.findings.replace(id, [finding('F101'), finding('F102')]);
  it.stores.findings.replace(id, [finding('F103'), finding('F101')]);
  expect(it.stores.findings.ofRun(id).map(({ rule }) => rule)).toEqual(['F103', 'F101']);
  expect(it.stores.findings.ofRun(id)[0]).toMatchObject({
    fact: 'sudo says [redacted]',
    fix: ['first', 'not [redacted]'],
  });
});

test('keeps one host key per endpoint and algorithm', () => {
  const { hostKeys } = it.stores;
  hostKeys.pin(sampleHostKey({ endpoint: 'x:22' }));
  hostKeys.pin(sampleHostKey({ endpoint: 'x:22', algorithm: 'ecdsa-sha2-nistp256' }));
  hostKeys.pin(sampleHostKey({ endpoint: 'x:22', key: 'NEW' }));
  expect(hostKeys.byEndpoint('x:22').map(({ algorithm, key }) => [algorithm, key])).toEqual([
    ['ecdsa-sha2-nistp256', sampleHostKey().key],
    ['ssh-ed25519', 'NEW'],
  ]);
  expect(hostKeys.byEndpoint('y:22')).toEqual([]);
});

describe('the audit log', () => {
  const entry = { at: '2026-12-20T10:00:00.000Z', what: 'save topology', subject: 'edge' };

  test('saves the user and the result', () => {
    it.stores.audit.append(entry);
    it.stores.audit.append({
      ...entry,
      what: 'open terminal',
      result: 'failed',
      detail: 'password rejected',
    });
    expect(it.stores.audit.list(9)).toEqual([
      {
        ...entry,
        id: 2,
        who: 'operator',
        what: 'open terminal',
        result: 'failed',
        detail: 'password rejected',
      },
      { ...entry, id: 1, who: 'operator', result: 'done', detail: '' },
    ]);
    expect(it.stores.audit.list(1)).toHaveLength(1);
  });

  test('redacts secrets in every field', () => {
    const stores = createStores(it.db, { redact: (text) => text.replaceAll('hunter2', '***') });
    const text = 'the password hunter2';
    stores.audit.append({ ...entry, what: text, subject: text, detail: text });
    expect(JSON.stringify(it.db.sqlite.prepare('SELECT * FROM audit').all())).not.toContain('hunter2');
  });

  test.each([
    ['a cluster or host it was done to', { name: 'edge' }, ['c', 'a']],
    ['a host that it concerned', { name: 's1' }, ['b']],
    ['a part of a name', { name: 's' }, []],
    ['a start', { since: '2026-12-20T11:00:00.000Z' }, ['c', 'b']],
    ['an end', { until: '2026-12-20T11:00:00.000Z' }, ['b', 'a']],
    ['a part of the action', { what: 'B' }, ['b']],
    ['a result', { result: 'failed' as const }, ['c']],
    ['a text that any field contains', { search: 'REJECTED' }, ['c']],
    ['a text with a wildcard of SQL', { search: '%' }, []],
    ['two conditions', { name: 'edge', result: 'done' as const }, ['a']],
  ])('can be filtered by %s', (_what, filter, found) => {
    const { audit } = it.stores;
    audit.append({ ...entry, what: 'a' });
    audit.append({
      ...entry,
      at: '2026-12-20T11:00:00.000Z',
      what: 'b',
      subject: 'run-1',
      names: ['s1', 's12'],
    });
    const later = { ...entry, at: '2026-12-20T12:00:00.000Z' };
    audit.append({ ...later, what: 'c', result: 'failed', detail: 'password rejected' });
    expect(audit.list(9, filter).map(({ what }) => what)).toEqual(found);
  });
});
