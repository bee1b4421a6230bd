import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { siteFileCodec } from '../../../src/main/site-file/site-file-codec.ts';
import { addCluster, addHosts, loginChoices } from '../../../src/main/use-cases/hosts/add-hosts.ts';
import { saveTopology } from '../../../src/main/use-cases/sites/edit-site.ts';
import { exportSite } from '../../../src/main/use-cases/sites/sites.ts';
import type { AddHosts, NewCluster } from '../../../src/shared/contract/hosts.ts';
import type { SiteId } from '../../../src/shared/model/ids.ts';
import { importAccepted } from '../../support/accepted-site.ts';
import { type TestDatabase, testDatabase } from '../../support/database.ts';
import { thrownBy } from '../../support/thrown.ts';

let database: TestDatabase;
beforeEach(() => {
  database = testDatabase();
});
afterEach(() => database.dispose());

const deps = () => ({ ...database, siteFile: siteFileCodec });
const host = (hostname: string, address: string, jump: string | null = null) => ({
  hostname,
  address,
  port: 22,
  jump,
});

const request: AddHosts = {
  site: { newSite: 'Mill' },
  login: { newCredential: 'field', user: 'muster', login: { method: 'password' }, sudoNeedsPassword: true },
  hosts: [host('node1', '10.0.0.11', 'gate'), { ...host('gate', '10.0.0.1'), port: 2222 }],
};

const cluster = (siteId: SiteId, changes: Partial<NewCluster> = {}): NewCluster => ({
  site: { siteId },
  name: 'mill',
  distribution: 'k3s',
  version: 'v1.36.4+k3s1',
  bundle: '/media/stick/k3s',
  credential: 'field',
  ...changes,
});

const written = `muster: 1
site:
  name: Mill

credentials:
  field:
    user: muster
    password: stored
    sudoPassword: stored

hosts:
  node1:
    address: 10.0.0.11
    jump: gate
    credential: field
  gate:
    address: 10.0.0.1
    port: 2222
    credential: field
`;

describe('added hosts', () => {
  it('become spare hosts of a new site, and appear in its site file', () => {
    const siteId = addHosts(deps(), request);
    expect(exportSite(deps(), siteId)).toBe(written);
    expect(loginChoices(database, siteId)).toEqual([{ name: 'field', user: 'muster', method: 'password' }]);
    expect(database.stores.audit.list(1)).toMatchObject([{ what: 'add 2 hosts', subject: 'Mill' }]);
  });

  it('join an existing site with an existing login', () => {
    const siteId = addHosts(deps(), request);
    addHosts(deps(), {
      site: { siteId },
      login: { credential: 'field' },
      hosts: [host('node2', 'fd00:0::5', 'gate')],
    });
    expect(exportSite(deps(), siteId)).toBe(
      `${written}  node2:\n    address: fd00::5\n    jump: gate\n    credential: field\n`,
    );
  });

  it.each([
    ['a name that is taken', { hosts: [host('node1', '10.0.0.99')] }, 'Mill already has a host named node1.'],
    [
      'a name twice',
      { hosts: [host('n', '10.0.0.98'), host('n', '10.0.0.99')] },
      'Mill already has a host named n.',
    ],
    [
      'a jump host that is not there',
      { hosts: [host('n', '10.0.0.99', 'gone')] },
      'The jump host of n, gone, is not in this site.',
    ],
    [
      'jump hosts in a circle',
      { hosts: [host('n', '10.0.0.98', 'm'), host('m', '10.0.0.99', 'n')] },
      'The jump hosts for n form a loop: n → m → n.',
    ],
    ['no address', { hosts: [host('n', 'somewhere')] }, 'somewhere'],
    [
      'a login that is not there',
      { login: { credential: 'other' }, hosts: [host('n', '10.0.0.99')] },
      'This site has no login named "other".',
    ],
    [
      'a new login of a taken name',
      { hosts: [host('n', '10.0.0.99')] },
      'A login named "field" already exists.',
    ],
    [
      'a key beside nothing',
      {
        login: {
          newCredential: 'b',
          user: 'b',
          login: { method: 'key-file', path: 'id_rsa' },
          sudoNeedsPassword: false,
        },
        hosts: [host('n', '10.0.0.99')],
      },
      '"id_rsa" is not an absolute path.',
    ],
  ] as const)('are refused with %s, and nothing is saved', (_what, changes, message) => {
    const siteId = addHosts(deps(), request);
    const login =
      'login' in changes || _what.startsWith('a new login') ? {} : { login: { credential: 'field' } };
    const wrong: AddHosts = { ...request, site: { siteId }, ...login, ...changes, hosts: [...changes.hosts] };
    const error = thrownBy(() => addHosts(deps(), wrong));
    expect(error).toMatchObject({ message: expect.stringContaining(message), fix: [expect.any(String)] });
    expect(exportSite(deps(), siteId)).toBe(written);
  });

  it('are refused if the new site has the name of an existing one', () => {
    addHosts(deps(), request);
    expect(thrownBy(() => addHosts(deps(), request))).toMatchObject({
      code: 'bad-input',
      message: 'A site named "Mill" already exists.',
    });
  });
});

describe('an added cluster', () => {
  it('has no hosts and the defaults of its distribution, and survives an export and import', () => {
    const siteId = addHosts(deps(), request);
    const { clusterId } = addCluster(deps(), cluster(siteId));
    const text = exportSite(deps(), siteId);
    expect(text).toBe(
      `${written}\nclusters:\n  mill:\n    distribution: k3s\n    version: v1.36.4+k3s1\n    bundle: /media/stick/k3s\n    credential: field\n    servers: {}\n`,
    );
    importAccepted(deps(), { text, fileName: 'mill.yaml', directory: '/' });
    expect(exportSite(deps(), siteId)).toBe(text);
    expect(database.stores.clusters.byId(clusterId)).toMatchObject({ cni: 'flannel', installStage: 'none' });
  });

  it('gets hosts when its topology is saved', () => {
    const siteId = addHosts(deps(), request);
    const { clusterId } = addCluster(deps(), cluster(siteId));
    const [node] = database.stores.nodes.ofSite(siteId);
    if (node === undefined) throw new Error('no host');
    const revision = database.stores.sites.revision(siteId);
    saveTopology(deps(), {
      clusterId,
      revision,
      changes: [{ nodeId: node.id, desired: { role: 'server', isInitial: true } }],
    });
    expect(exportSite(deps(), siteId)).toContain('    servers:\n      node1:\n        initial: true\n');
  });

  it('can create a new site', () => {
    const { siteId } = addCluster(deps(), {
      ...cluster('' as SiteId),
      site: { newSite: 'Mast' },
      credential: null,
      bundle: null,
    });
    expect(exportSite(deps(), siteId)).toContain('hosts: {}');
  });

  it.each([
    ['a taken name', {}, 'Mill already has a cluster named mill.'],
    ['a version of the other distribution', { name: 'b', version: 'v1.36.4+rke2r1' }, 'v1.36.4+rke2r1'],
    ['a bundle beside nothing', { name: 'b', bundle: 'k3s' }, '"k3s" is not an absolute path.'],
    ['a login that is not there', { name: 'b', credential: 'x' }, 'Mill has no login named "x".'],
    ['a name that is none', { name: '../b' }, '"../b" is not a valid key'],
  ])('is refused with %s', (_what, changes, message) => {
    const siteId = addHosts(deps(), request);
    addCluster(deps(), cluster(siteId));
    const error = thrownBy(() => addCluster(deps(), cluster(siteId, changes)));
    expect(error).toMatchObject({ message: expect.stringContaining(message), fix: [expect.any(String)] });
  });
});
