import fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { siteFileCodec } from '../../../src/main/site-file/site-file-codec.ts';
import { saveTopology } from '../../../src/main/use-cases/sites/edit-site.ts';
import { siteFileName, siteSavedAt } from '../../../src/main/use-cases/sites/site-file-state.ts';
import { exportSite } from '../../../src/main/use-cases/sites/sites.ts';
import type { RoleChange } from '../../../src/shared/contract/topology.ts';
import type { NodeRole } from '../../../src/shared/model/node.ts';
import {
  changedPlacements,
  type PlacedHost,
  type PlacementCluster,
  placedHosts,
} from '../../../src/shared/rules/placement/placement.ts';
import { saveRefusal } from '../../../src/shared/rules/placement/refusal.ts';
import { importAccepted } from '../../support/accepted-site.ts';
import { type TestDatabase, testDatabase } from '../../support/database.ts';
import { sampleFacts } from '../../support/descriptions.ts';
import { sampleRun } from '../../support/site-samples.ts';
import { siteText } from '../../support/site-text.ts';
import { thrownBy } from '../../support/thrown.ts';

const hostnames = ['gate', 'h1', 'h2', 'h3', 'h4', 'h5'] as const;
type Hostname = (typeof hostnames)[number];

interface Shape {
  readonly servers: readonly Hostname[];
  readonly agents?: readonly Hostname[];
  readonly initial?: Hostname;
  /** Hosts with a login of their own. */
  readonly own?: readonly Hostname[];
}

/** The site file for these hosts, as an export writes it. */
function fileOf({ servers, agents = [], initial = servers[0] ?? 'gate', own = [] }: Shape): string {
  const members = [...servers, ...agents];
  const linesOf = (name: Hostname, index: number) => [
    `address: 10.0.0.${index + 1}`,
    ...(name === 'gate' ? [] : ['jump: gate']),
    ...(own.includes(name) || !members.includes(name) ? ['credential: field'] : []),
  ];
  return siteText({
    hosts: Object.fromEntries(hostnames.map((name, index) => [name, linesOf(name, index)])),
    cluster: 'edge',
    servers: servers.toSorted(),
    initial,
    agents: agents.toSorted(),
  });
}

let database: TestDatabase;
beforeEach(() => {
  database = testDatabase();
});
afterEach(() => database.dispose());

function depsOf(of: TestDatabase) {
  return { stores: of.stores, journal: of.journal, clock: of.clock, siteFile: siteFileCodec };
}

function readIn(text: string, of = database) {
  const file = { text, fileName: 'mill.yaml', directory: '/media/stick' };
  const [cluster] = importAccepted(depsOf(of), file).description.clusters;
  if (cluster === undefined) throw new Error('the file has no cluster');
  return cluster;
}

const asFile = (of = database) => {
  const [site] = of.stores.sites.list();
  return site === undefined ? '' : exportSite(depsOf(of), site.id);
};

function nodeNamed(name: string) {
  const [site] = database.stores.sites.list();
  const node = database.stores.nodes
    .ofSite(site?.id ?? ('' as never))
    .find(({ hostname }) => hostname === name);
  if (node === undefined) throw new Error(`no ${name}`);
  return node;
}

type RoleChoice = NodeRole | null | 'initial';

/** A draft that gives these hosts new roles, based on the saved site. */
function changesTo(roles: Partial<Record<Hostname, RoleChoice>>): RoleChange[] {
  return Object.entries(roles).map(([name, choice]) => {
    const node = nodeNamed(name);
    const desired =
      choice === 'initial'
        ? { role: 'server' as const, isInitial: true }
        : { role: choice, isInitial: false };
    return { nodeId: node.id, desired };
  });
}

type SavedCluster = Pick<PlacementCluster, 'id' | 'siteId'>;

/** A draft that is based on the current revision. */
function draftOf({ id, siteId }: SavedCluster, changes: RoleChange[]) {
  return { clusterId: id, revision: database.stores.sites.revision(siteId), changes };
}

function save(cluster: SavedCluster, roles: Partial<Record<Hostname, RoleChoice>>): void {
  saveTopology(depsOf(database), draftOf(cluster, changesTo(roles)));
}

const mill: Shape = { servers: ['h1'], agents: ['h2', 'h3'] };

describe('a saved draft', () => {
  it('gives the same result as editing the site file', () => {
    const cluster = readIn(fileOf(mill));
    expect(asFile()).toBe(fileOf(mill));
    save(cluster, { h2: 'server', h4: 'server', h5: 'agent', h3: null });
    expect(asFile()).toBe(
      fileOf({ servers: ['h1', 'h2', 'h4'], agents: ['h5'], initial: 'h1', own: ['h4', 'h5'] }),
    );
  });

  it('is not stale after facts, statuses or a preview of an import', () => {
    const cluster = readIn(fileOf(mill));
    const draft = draftOf(cluster, changesTo({ h4: 'agent' }));
    const { nodes, clusters, descriptions } = database.stores;
    nodes.setFacts(nodeNamed('h4').id, sampleFacts());
    nodes.setStatus(nodeNamed('h1').id, { status: 'installing' });
    clusters.setInstallStage(cluster.id, 'initial-server');
    const description = descriptions.load(cluster.siteId);
    if (description !== null) descriptions.preview(description);
    expect(saveTopology(depsOf(database), draft)).toBe(draft.revision + 1);
  });

  it('changes the initial server', () => {
    const cluster = readIn(fileOf({ servers: ['h1', 'h2'] }));
    save(cluster, { h1: 'server', h2: 'initial' });
    expect(asFile()).toBe(fileOf({ servers: ['h1', 'h2'], initial: 'h2' }));
  });

  it('keeps the login of a host that leaves the cluster, so that the site stays valid', () => {
    const cluster = readIn(fileOf(mill));
    save(cluster, { h2: null });
    expect(nodeNamed('h2')).toMatchObject({
      clusterId: null,
      role: null,
      credentialId: cluster.credentialId,
    });
    expect(siteFileCodec.parse({ text: asFile(), fileName: 'mill.yaml' }).ok).toBe(true);
  });

  it('keeps the facts of a host', () => {
    const cluster = readIn(fileOf(mill));
    const before = nodeNamed('h2');
    save(cluster, { h2: 'server' });
    expect(nodeNamed('h2')).toEqual({ ...before, role: 'server' });
  });

  it('adds an audit entry and updates when the site was saved', () => {
    const cluster = readIn(fileOf(mill));
    database.clock.advance(5000);
    save(cluster, { h2: null });
    expect(siteSavedAt(database, cluster.siteId)).toBe('2026-03-01T08:00:05.000Z');
    expect(siteFileName(database, cluster.siteId)).toBe('mill.yaml');
    const audit = database.db.sqlite
      .prepare('SELECT what, subject FROM audit ORDER BY rowid DESC LIMIT 1')
      .get();
    expect(audit).toEqual({ what: 'save topology', subject: 'edge' });
  });

  it('restores a removed node with its jump host', () => {
    const cluster = readIn(fileOf({ servers: ['h1', 'gate'], agents: ['h2'], initial: 'h1' }));
    for (const name of ['h2', 'gate', 'h1'])
      database.stores.nodes.setStatus(nodeNamed(name).id, { status: 'removed' });
    save(cluster, { h2: 'initial' });
    expect(nodeNamed('h2')).toMatchObject({ status: 'pending', role: 'server', isInitial: true });
    expect(nodeNamed('h2').jumpHostId).toBe(nodeNamed('gate').id);
    expect(nodeNamed('gate')).toMatchObject({ status: 'pending', clusterId: null, role: null });
    expect(nodeNamed('h1').status).toBe('removed');
  });
});

describe('a draft is not saved', () => {
  const refused = (act: () => void) => {
    const before = asFile();
    const error = thrownBy(act);
    expect(asFile()).toBe(before);
    return error;
  };

  it.each([
    ['another window', (cluster: SavedCluster) => save(cluster, { h2: 'server' })],
    ['an import', () => readIn(fileOf({ servers: ['h1', 'h2'] }))],
  ])('after %s has changed the site', (_who, change) => {
    const cluster = readIn(fileOf(mill));
    const stale = draftOf(cluster, changesTo({ h2: null }));
    change(cluster);
    expect(refused(() => saveTopology(depsOf(database), stale))).toMatchObject({
      code: 'bad-input',
      message: 'The site has changed since this window loaded it. Nothing was saved.',
    });
  });

  it('without an initial server', () => {
    const cluster = readIn(fileOf(mill));
    expect(refused(() => save(cluster, { h1: 'agent', h2: 'server' }))).toMatchObject({
      code: 'bad-input',
      message: expect.stringContaining('edge has no initial server.'),
      fix: ['Make one server the initial server.'],
    });
  });

  it('that moves a member', () => {
    const cluster = readIn(fileOf(mill));
    database.stores.nodes.setStatus(nodeNamed('h2').id, { status: 'installing' });
    database.stores.nodes.setStatus(nodeNamed('h2').id, { status: 'active' });
    expect(refused(() => save(cluster, { h2: null }))).toMatchObject({
      code: 'bad-input',
      message: expect.stringContaining('h2 is an agent of edge (status: active).'),
    });
    save(cluster, { h4: 'agent' });
    expect(nodeNamed('h4').role).toBe('agent');
  });

  it('during a run', () => {
    const cluster = readIn(fileOf(mill));
    database.journal.begin(sampleRun('run-1', { clusterId: cluster.id }));
    expect(refused(() => save(cluster, { h4: 'agent' }))).toMatchObject({ code: 'run-locked' });
  });

  it('with an agent as initial server, or a host from elsewhere', () => {
    const cluster = readIn(fileOf(mill));
    const [change] = changesTo({ h4: 'agent' });
    if (change === undefined) throw new Error('no change');
    const asInitial = { ...change, desired: { role: 'agent' as const, isInitial: true } };
    const saving = (one: RoleChange) => () => saveTopology(depsOf(database), draftOf(cluster, [one]));
    expect(refused(saving(asInitial))).toMatchObject({ code: 'bad-input' });
    const stranger = { ...change, nodeId: 'node-elsewhere' as typeof change.nodeId };
    expect(refused(saving(stranger))).toMatchObject({ code: 'bad-input' });
  });
});

describe('any draft', () => {
  const choice = fc.constantFrom<RoleChoice[]>('server', 'agent', null, 'initial');
  const draft = fc.dictionary(fc.constantFrom(...hostnames), choice, { minKeys: 1, noNullPrototype: true });

  it('is saved like the equivalent site file, or refused without changes', () => {
    fc.assert(
      fc.property(draft, (roles) => {
        const cluster = readIn(fileOf(mill));
        const changes = changesTo(roles);
        const placing = { ...cluster, busy: false };
        const nodes = database.stores.nodes.ofSite(cluster.siteId);
        const hosts = placedHosts(nodes, placing, new Map(changes.map((one) => [one.nodeId, one.desired])));
        const refusal = saveRefusal(placing, hosts);
        const act = () => saveTopology(depsOf(database), draftOf(cluster, changes));
        if (refusal === null) act();
        else expect(thrownBy(act)).toMatchObject({ message: expect.stringContaining(refusal.message) });
        const saved = asFile();
        expect(saved).toBe(refusal === null ? edited(hosts) : fileOf(mill));
        const again = siteFileCodec.parse({ text: saved, fileName: 'mill.yaml' });
        expect(again.ok && siteFileCodec.render(again.description)).toBe(saved);
        // Restore the initial state for the next case.
        if (changedPlacements(hosts).size > 0) readIn(fileOf(mill));
      }),
      { numRuns: 8, seed: 7 },
    );
  });

  /** The site file with the same changes made by hand. */
  function edited(hosts: readonly PlacedHost[]): string {
    const named = (role: NodeRole) =>
      hosts.flatMap(({ node, desired }) =>
        desired.role === role ? hostnames.filter((name) => name === node.hostname) : [],
      );
    const initial = hosts.find(({ desired }) => desired.isInitial)?.node.hostname;
    const before = [...mill.servers, ...(mill.agents ?? [])];
    return fileOf({
      servers: named('server'),
      agents: named('agent'),
      ...(initial !== undefined && { initial: hostnames.find((name) => name === initial) ?? 'gate' }),
      own: hostnames.filter((name) => !before.includes(name)),
    });
  }
});
