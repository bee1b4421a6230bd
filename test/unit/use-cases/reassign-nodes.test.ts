import { afterEach, assert, beforeEach, describe, expect, it } from 'vitest';
import { siteFileCodec } from '../../../src/main/site-file/site-file-codec.ts';
import { abandonedHosts } from '../../../src/main/use-cases/runs/cleanups.ts';
import { descriptionOf, saveSite } from '../../../src/main/use-cases/sites/edit-site.ts';
import { removeNodes, replaceNode } from '../../../src/main/use-cases/sites/reassign-nodes.ts';
import { exportSite } from '../../../src/main/use-cases/sites/sites.ts';
import type { Cluster } from '../../../src/shared/model/cluster.ts';
import { type TestDatabase, testDatabase } from '../../support/database.ts';
import { nodeRow, siteWith } from '../../support/descriptions.ts';
import { markInstalled } from '../../support/sample-cluster.ts';
import { sampleRun } from '../../support/site-samples.ts';
import { thrownBy } from '../../support/thrown.ts';

const settings = {
  labels: { zone: 'a' },
  taints: [{ key: 'gpu', value: '', effect: 'NoSchedule' } as const],
  variables: { selinux: true },
};
let database: TestDatabase;
let cluster: Cluster;
beforeEach(() => {
  database = testDatabase();
  const site = siteWith({ servers: 2, agents: 1 });
  const credentialId = site.credentials[0]?.id ?? null;
  const spare = nodeRow('h9', 'agent', { clusterId: null, role: null, credentialId });
  const nodes = site.nodes.map((node) => (node.hostname === 'a1' ? { ...node, ...settings } : node));
  database.stores.descriptions.apply({ ...site, nodes: [...nodes, spare] });
  cluster = markInstalled(database.stores);
});
afterEach(() => database.dispose());

const deps = () => ({ ...database, siteFile: siteFileCodec });
const saved = () => database.stores.nodes.ofSite(cluster.siteId);
const roles = () =>
  saved()
    .map(
      ({ hostname, role, isInitial, reassignment }) =>
        `${hostname} ${isInitial ? 'initial' : (role ?? 'spare')}${reassignment === null ? '' : ` to ${reassignment}`}`,
    )
    .toSorted()
    .join(', ');

describe('a shortcut edits the desired state, and its revert restores it', () => {
  it.each<[string, () => () => void, string]>([
    [
      'removing an agent',
      () => removeNodes(deps(), cluster, ['a1']),
      'a1 agent to spare, h9 spare, s1 initial, s2 server',
    ],
    [
      'removing the initial server',
      () => removeNodes(deps(), cluster, ['s1']),
      'a1 agent, h9 spare, s1 server to spare, s2 initial',
    ],
    [
      'replacing an agent',
      () => replaceNode(deps(), cluster, 'a1', 'h9'),
      'a1 agent to spare, h9 agent, s1 initial, s2 server',
    ],
    [
      'replacing the initial server',
      () => replaceNode(deps(), cluster, 's1', 'h9'),
      'a1 agent, h9 server, s1 server to spare, s2 initial',
    ],
    [
      'reinstalling a server',
      () => replaceNode(deps(), cluster, 's2', null),
      'a1 agent, h9 spare, s1 initial, s2 server to server',
    ],
  ])('%s', (_, edit, expected) => {
    const state = () => [roles(), exportSite(deps(), cluster.siteId)];
    const before = state();
    const revert = edit();
    expect(roles()).toBe(expected);
    revert();
    expect(state()).toEqual(before);
  });
});

it('a replacement gets the labels, taints and variables of the node', () => {
  replaceNode(deps(), cluster, 'a1', 'h9');
  expect(saved().find(({ hostname }) => hostname === 'h9')).toMatchObject({ ...settings, status: 'pending' });
  expect(database.stores.audit.list(1)).toMatchObject([{ what: 'replace node', subject: 'edge' }]);
});

it('a host that was removed as dead is not wiped once another node has its address', () => {
  const { stores } = database;
  const before = descriptionOf(deps(), cluster.siteId);
  const dead = before.nodes.find(({ hostname }) => hostname === 'a1');
  assert(dead);
  const staying = before.nodes.filter((node) => node !== dead);
  saveSite(deps(), { ...before, nodes: staying });
  stores.nodes.place(dead.id, {
    clusterId: cluster.id,
    role: 'agent',
    reassignment: 'absent',
    status: 'removed',
  });
  const run = sampleRun('run-1', { clusterId: cluster.id });
  const since = '2026-03-01T00:00:00.000Z';
  const cleanup = { hostname: 'a1', clusterName: cluster.name, remains: 'RKE2', since };
  stores.cleanups.save({ ...cleanup, nodeId: dead.id, runId: run.id, operation: 'install' });
  expect(abandonedHosts(deps(), cluster.id)).toHaveLength(1);
  saveSite(deps(), {
    ...before,
    nodes: [...staying, nodeRow('a5', 'agent', { internalIp: dead.internalIp })],
  });
  expect(abandonedHosts(deps(), cluster.id)).toEqual([]);
  expect(thrownBy(() => removeNodes(deps(), cluster, ['a1']))).toMatchObject({ code: 'not-found' });
});

describe('a shortcut saves nothing', () => {
  it.each<[string, () => unknown, string]>([
    [
      'for the last servers',
      () => removeNodes(deps(), cluster, ['s1', 's2']),
      'The last server of edge cannot be removed.',
    ],
    [
      'if one name is unknown',
      () => removeNodes(deps(), cluster, ['a1', 'a7']),
      'Cluster edge has no node "a7".',
    ],
    ['for a spare host', () => removeNodes(deps(), cluster, ['h9']), 'Cluster edge has no node "h9".'],
    [
      'if the replacement is a node',
      () => replaceNode(deps(), cluster, 'a1', 's2'),
      'The site has no spare host "s2".',
    ],
    [
      'before the install',
      () => removeNodes(deps(), { ...cluster, installStage: 'none' }, ['a1']),
      'Cluster edge is not installed.',
    ],
  ])('%s', (_, edit, message) => {
    const before = saved();
    expect(thrownBy(edit)).toMatchObject({ message });
    expect(saved()).toEqual(before);
  });

  it('if the replacement is still installed, although it is about to leave', () => {
    removeNodes(deps(), cluster, ['s2']);
    expect(thrownBy(() => replaceNode(deps(), cluster, 'a1', 's2'))).toMatchObject({ code: 'not-found' });
  });

  it('during a run', () => {
    database.journal.begin(sampleRun('run-1', { clusterId: cluster.id }));
    expect(thrownBy(() => removeNodes(deps(), cluster, ['a1']))).toMatchObject({ code: 'run-locked' });
  });
});
