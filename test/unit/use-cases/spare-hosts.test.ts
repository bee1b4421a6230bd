import { afterEach, beforeEach, expect, it } from 'vitest';
import { checkSpareHosts } from '../../../src/main/orchestrator/phases/preflight.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import { readDesired } from '../../../src/main/use-cases/clusters/desired.ts';
import type { AppDeps } from '../../../src/main/use-cases/deps.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import type { HostFacts } from '../../../src/shared/model/facts.ts';
import { endpointOf } from '../../../src/shared/model/host-key.ts';
import { type TestDatabase, testDatabase } from '../../support/database.ts';
import { clusterRow, nodeRow, sampleFacts, siteWith } from '../../support/descriptions.ts';

let database: TestDatabase;
beforeEach(() => {
  database = testDatabase();
});
afterEach(() => database.dispose());

const spare = nodeRow('spare', 'server', { clusterId: null, role: null });
const server = sampleFacts({
  clusterData: [{ distribution: 'rke2', directory: '/data', clusterId: 'a'.repeat(64), hasDatastore: true }],
});

interface Situation {
  /** The host is switched off when absent. */
  readonly now?: HostFacts;
  readonly saved?: HostFacts;
  readonly hasLogin?: boolean;
  readonly isPinned?: boolean;
  readonly mayCreateCluster?: boolean;
}

async function check({ now, saved, hasLogin = true, isPinned = true, mayCreateCluster = false }: Situation) {
  const { stores } = database;
  const site = siteWith({ servers: 1, agents: 0 });
  const credentialId = hasLogin ? clusterRow().credentialId : null;
  stores.descriptions.apply({ ...site, nodes: [...site.nodes, { ...spare, credentialId }] });
  const endpoint = endpointOf({ address: spare.internalIp, port: 22, jump: null });
  const key = { algorithm: 'ssh-ed25519', key: '', fingerprint: `SHA256:${'A'.repeat(43)}` };
  if (isPinned)
    stores.hostKeys.pin({ ...key, endpoint, firstSeenAt: server.observedAt, confirmedAt: server.observedAt });
  if (saved !== undefined) stores.nodes.setFacts(spare.id, saved);
  const facts = async () => {
    if (now === undefined) throw new MusterError('host-unreachable', 'No answer.', { retryable: true });
    return now;
  };
  const deps = { stores, hosts: { facts } } as unknown as AppDeps;
  const { desired } = await readDesired(rootContext(), deps, clusterRow().id);
  const nodes = desired.nodes.map((node) => ({ node, facts: sampleFacts(), error: null }));
  const tools = { desired: { ...desired, mayCreateCluster }, hosts: deps.hosts };
  const findings = await checkSpareHosts(rootContext(), { ...desired, nodes }, tools);
  return findings.map(({ severity }) => severity);
}

it.each<[string, Situation, readonly string[]]>([
  ['is blocked if a spare host is a server', { now: server }, ['block']],
  ['is blocked if a spare host is off and was a server', { saved: server }, ['block']],
  ['is allowed once its name is typed', { now: server, mayCreateCluster: true }, []],
  ['is allowed if a spare host is bare by now', { now: sampleFacts(), saved: server }, []],
  ['gets a warning if a spare host is off', {}, ['warn']],
  ['gets a warning if a spare host has no pinned key', { now: server, isPinned: false }, ['warn']],
  ['gets a warning if a spare host has no login of its own', { now: server, hasLogin: false }, ['warn']],
])('a new cluster %s', async (_name, situation, severities) => {
  expect(await check(situation)).toEqual(severities);
});
