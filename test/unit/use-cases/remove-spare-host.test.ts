import { afterEach, beforeEach, expect, it } from 'vitest';
import { siteFileCodec } from '../../../src/main/site-file/site-file-codec.ts';
import { removeHosts } from '../../../src/main/use-cases/sites/edit-saved.ts';
import { descriptionOf, saveSite } from '../../../src/main/use-cases/sites/edit-site.ts';
import { isDeleted } from '../../../src/shared/rules/cluster/lifecycle.ts';
import { importAccepted } from '../../support/accepted-site.ts';
import { type TestDatabase, testDatabase } from '../../support/database.ts';
import { siteText } from '../../support/site-text.ts';

let database: TestDatabase;
beforeEach(() => {
  database = testDatabase();
});
afterEach(() => database.dispose());

/** A running cluster whose agent was dragged out. */
function leavingAgent(status: 'active' | 'removed') {
  const { stores, journal, clock } = database;
  const deps = { stores, journal, clock, siteFile: siteFileCodec };
  const hosts = { s1: ['address: 10.0.0.1'], a1: ['address: 10.0.0.2'] };
  const text = siteText({ hosts, cluster: 'edge', servers: ['s1'], initial: 's1', agents: ['a1'] });
  const { description } = importAccepted(deps, { text, fileName: 'site.yaml', directory: '/media' });
  const agent = description.nodes.find(({ role }) => role === 'agent');
  if (agent?.clusterId == null) throw new Error('the site has no agent');
  stores.clusters.setInstallStage(agent.clusterId, 'completed');
  stores.nodes.setStatus(agent.id, { status: 'installing', startedAt: '2026-01-01T00:00:00Z' });
  stores.nodes.place(agent.id, { clusterId: agent.clusterId, role: 'agent', reassignment: 'spare', status });
  return { deps, agent };
}

it('refuses to delete a host that is still installed', () => {
  const { deps, agent } = leavingAgent('active');
  expect(() => removeHosts(deps, [agent.id])).toThrow('a1 has a role in a cluster.');
});

it.each([false, true])('deletes the host of a removed node (site saved since: %s)', (isSaved) => {
  const { deps, agent } = leavingAgent('removed');
  if (isSaved) saveSite(deps, descriptionOf(deps, agent.siteId));
  removeHosts(deps, [agent.id]);
  expect(descriptionOf(deps, agent.siteId).nodes.map(({ hostname }) => hostname)).toEqual(['s1']);
  expect(isDeleted(deps.stores.nodes.byId(agent.id) ?? agent)).toBe(true);
});
