import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Cluster } from '../../../src/shared/model/cluster.ts';
import { clusterIdSchema } from '../../../src/shared/model/ids.ts';
import type { Node } from '../../../src/shared/model/node.ts';
import { type TestDatabase, testDatabase } from '../../support/database.ts';
import { clusterRow, siteWith } from '../../support/descriptions.ts';
import { markInstalled } from '../../support/sample-cluster.ts';
import { thrownBy } from '../../support/thrown.ts';

const site = siteWith({ servers: 3, agents: 3 });
let database: TestDatabase;
let cluster: Cluster;
beforeEach(() => {
  database = testDatabase();
  database.stores.descriptions.apply(site);
  cluster = markInstalled(database.stores);
});
afterEach(() => database.dispose());

/** Saves the site with edited hosts. Null drops a host from the file. */
function save(edits: Readonly<Record<string, Partial<Node> | null>>, clusters = site.clusters) {
  const nodes = site.nodes.flatMap((node) =>
    edits[node.hostname] === null ? [] : [{ ...node, ...edits[node.hostname] }],
  );
  return database.stores.descriptions.apply({ ...site, clusters, nodes });
}
const members = () => database.stores.nodes.ofCluster(cluster.id);
const reassigned = () =>
  members().flatMap(({ hostname, role, status, reassignment }) =>
    reassignment === null ? [] : [`${hostname}: ${status} ${role} to ${reassignment}`],
  );
const spare = { clusterId: null, role: null };

describe('editing the hosts of a running cluster', () => {
  it('costs nothing if half of them are dropped from the file and put back', () => {
    const before = members();
    const { nodes } = save({ s1: null, s2: { isInitial: true }, a1: null, a2: null });
    expect(nodes.map(({ hostname }) => hostname)).toEqual(['s2', 's3', 'a3']);
    expect(reassigned()).toEqual([
      's1: active server to absent',
      'a1: active agent to absent',
      'a2: active agent to absent',
    ]);
    save({});
    expect(members()).toEqual(before);
  });

  it.each<[string, Partial<Node>, string]>([
    ['a1', { role: 'server' }, 'a1: active agent to server'],
    ['s3', { role: 'agent' }, 's3: active server to agent'],
    ['s3', spare, 's3: active server to spare'],
  ])('keeps the installed role of %s after %j, and can be reverted', (name, edit, expected) => {
    const before = members();
    expect(save({ [name]: edit }).nodes.find(({ hostname }) => hostname === name)).toMatchObject(edit);
    expect(reassigned()).toEqual([expected]);
    save({});
    expect(members()).toEqual(before);
  });

  it('keeps reassignments when the loaded site is saved again', () => {
    const loaded = save({ s3: spare, a1: null, a2: { role: 'server' } });
    const before = reassigned();
    database.stores.descriptions.apply(loaded);
    expect(reassigned()).toEqual(before);
  });

  it('removes no node if the whole cluster is missing from the file', () => {
    database.stores.descriptions.apply({ ...site, clusters: [], nodes: [] });
    expect(members()).toHaveLength(6);
    expect(reassigned()).toEqual([]);
  });

  const other = clusterRow({ id: clusterIdSchema.parse('cluster-other'), name: 'other' });
  it.each<[string, Record<string, Partial<Node>>]>([
    ['in another cluster', { a1: { clusterId: other.id } }],
    [
      'cannot become the initial server',
      { s1: { isInitial: false }, a1: { role: 'server', isInitial: true } },
    ],
  ])('is refused for a node that is installed: %s', (message, edits) => {
    const before = members();
    expect(thrownBy(() => save(edits, [...site.clusters, other]))).toMatchObject({
      code: 'bad-input',
      message: expect.stringContaining(message),
    });
    expect(members()).toEqual(before);
  });
});
