import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { siteFileCodec } from '../../../src/main/site-file/site-file-codec.ts';
import { importPreviewedSite, previewSite } from '../../../src/main/use-cases/sites/site-import.ts';
import { siteDirectory } from '../../../src/main/use-cases/sites/site-paths.ts';
import { exportSite } from '../../../src/main/use-cases/sites/sites.ts';
import type { SitePreview } from '../../../src/shared/contract/sites.ts';
import { type TestDatabase, testDatabase } from '../../support/database.ts';
import { sampleRun } from '../../support/site-samples.ts';
import { siteText } from '../../support/site-text.ts';
import { thrownBy } from '../../support/thrown.ts';

const print = (letter: string) => `SHA256:${letter.repeat(43)}`;

const written = siteText({
  hosts: {
    'm-s1': ['address: 10.0.0.11', `hostKey: ${print('A')}`],
    'm-a1': ['address: 10.0.0.21'],
  },
  servers: ['m-s1'],
  agents: ['m-a1'],
});

let database: TestDatabase;
beforeEach(() => {
  database = testDatabase();
});
afterEach(() => database.dispose());

const deps = () => ({ ...database, siteFile: siteFileCodec });
const fileOf = (text: string, directory: string | null = null) => ({
  fileName: 'mill.yaml',
  text,
  directory,
});

function readable(preview: SitePreview): Extract<SitePreview, { read: true }> {
  if (!preview.read) throw new Error(JSON.stringify(preview.problems));
  return preview;
}

function shownFor(text: string, directory: string | null = null) {
  const { revision, changes } = readable(previewSite(deps(), fileOf(text, directory)));
  return { revision, changes };
}

function record(text: string, directory: string | null = null) {
  return importPreviewedSite(deps(), { ...fileOf(text, directory), ...shownFor(text, directory) });
}

/** The changes without those that must be accepted. site-trust.test.ts covers those. */
const changesIn = (preview: SitePreview) => readable(preview).changes.filter(({ kind }) => kind !== 'trusts');
const kindsIn = (preview: SitePreview) =>
  changesIn(preview).map(({ kind, what, name }) => `${kind} ${what} ${name}`);

describe('the preview of a site file', () => {
  it('lists the changes without saving anything', () => {
    const preview = previewSite(deps(), fileOf(written));
    expect(readable(preview)).toMatchObject({ isNew: true, hosts: 2, clusters: ['mill'], refused: null });
    expect(kindsIn(preview)).toEqual([
      'adds site Mill',
      'adds host m-s1',
      'adds host m-a1',
      'adds cluster mill',
      'adds credential field',
    ]);
    expect(database.stores.sites.list()).toEqual([]);
  });

  it('lists every problem with its line, and saves nothing', () => {
    const preview = previewSite(deps(), fileOf(written.replace('10.0.0.11', '10.0.0.999')));
    expect(preview).toMatchObject({
      read: false,
      problems: [{ line: 12, message: expect.stringContaining('10.0.0.999') }],
    });
    expect(
      thrownBy(() => importPreviewedSite(deps(), { ...fileOf('muster: 2'), revision: 0, changes: [] })),
    ).toMatchObject({
      code: 'site-file',
    });
  });

  it('lists no changes for an imported file, and the differences after an edit', () => {
    record(written);
    expect(readable(previewSite(deps(), fileOf(written)))).toMatchObject({ isNew: false, changes: [] });
    const edited = written
      .replace('10.0.0.21', '10.0.0.22')
      .replace('version: v1.36.4+k3s1', 'version: v1.36.5+k3s1\n    tlsSans:\n      - mill.site')
      .replace('user: muster', 'user: ops');
    expect(changesIn(previewSite(deps(), fileOf(edited)))).toEqual([
      { kind: 'changes', what: 'host', name: 'm-a1', details: ['internalIp: 10.0.0.21 → 10.0.0.22'] },
      {
        kind: 'changes',
        what: 'cluster',
        name: 'mill',
        details: ['version: v1.36.4+k3s1 → v1.36.5+k3s1', 'tlsSans changed'],
      },
      { kind: 'changes', what: 'credential', name: 'field', details: ['user: muster → ops'] },
    ]);
  });

  it('distinguishes removed hosts from those that stay because they are installed', () => {
    record(written);
    const without = written
      .replace('  m-a1:\n    address: 10.0.0.21\n', '')
      .replace('    agents:\n      - m-a1\n', '');
    expect(kindsIn(previewSite(deps(), fileOf(without)))).toEqual(['leaves host m-a1']);
    const node = database.stores.clusters
      .list()
      .flatMap(({ id }) => database.stores.nodes.ofCluster(id))
      .find(({ hostname }) => hostname === 'm-a1');
    if (node === undefined) throw new Error('no m-a1');
    database.stores.nodes.setStatus(node.id, { status: 'installing' });
    expect(kindsIn(previewSite(deps(), fileOf(without)))).toEqual(['stays host m-a1']);
  });

  it('lists what is newly trusted, with what was accepted before, and accepts what was shown', () => {
    expect(trusted(written)).toEqual([
      ['host', 'm-s1', '10.0.0.11:22, server of mill, login field'],
      ['host', 'm-a1', '10.0.0.21:22, agent of mill, login field'],
      ['host-key', '10.0.0.11:22', print('A')],
      ['credential', 'field', 'user muster, keys from ssh-agent'],
    ]);
    record(written);
    const other = written.replace(print('A'), print('B')).replace('10.0.0.21', '203.0.113.9');
    expect(trusted(other)).toEqual([
      [
        'host',
        'm-a1',
        '203.0.113.9:22, agent of mill, login field',
        'before: 10.0.0.21:22, agent of mill, login field',
      ],
      ['host-key', '10.0.0.11:22', print('B'), `before: ${print('A')}`],
    ]);
    record(other);
    expect(trusted(other)).toEqual([]);
  });

  it('accepts nothing that was pinned differently when the list was shown', () => {
    const shown = shownFor(written);
    const at = '2026-01-01T00:00:00Z';
    const pinned = { endpoint: '10.0.0.11:22', fingerprint: print('Z'), algorithm: 'ssh-ed25519', key: 'Z' };
    database.stores.hostKeys.pin({ ...pinned, firstSeenAt: at, confirmedAt: at });
    expect(thrownBy(() => importPreviewedSite(deps(), { ...fileOf(written), ...shown }))).toMatchObject({
      message: expect.stringContaining('has changed since'),
    });
  });
});

function trusted(text: string): readonly (readonly string[])[] {
  return readable(previewSite(deps(), fileOf(text)))
    .changes.filter(({ kind }) => kind === 'trusts')
    .map(({ what, name, details }) => [what, name, ...details]);
}

describe('importing a site file', () => {
  it('saves the site so that an export gives the same file', () => {
    const siteId = record(written);
    expect(exportSite(deps(), siteId)).toBe(written);
  });

  it('is refused if the site was saved after the preview', () => {
    const shown = shownFor(written);
    record(written);
    expect(thrownBy(() => importPreviewedSite(deps(), { ...fileOf(written), ...shown }))).toMatchObject({
      code: 'bad-input',
      message: expect.stringContaining('has changed since'),
    });
  });

  it('is refused after another save, even if the list of changes reads the same', () => {
    const withName = (name: string) =>
      written.replace('    servers:', `    tlsSans: [${name}]\n    servers:`);
    record(withName('a.site'));
    const shown = shownFor(written);
    record(withName('b.site'));
    expect(shownFor(written).changes).toEqual(shown.changes);
    expect(thrownBy(() => importPreviewedSite(deps(), { ...fileOf(written), ...shown }))).toMatchObject({
      message: expect.stringContaining('has changed since'),
    });
  });

  it('accepts a directory that is entered after the preview', () => {
    const text = written.replace('    servers:', '    bundle: ./artifacts\n    servers:');
    const siteId = importPreviewedSite(deps(), { ...fileOf(text, '/media/stick'), ...shownFor(text) });
    expect(siteDirectory(database, siteId)).toBe('/media/stick');
  });

  it('is refused during a run, and for changes that a file cannot make', () => {
    const siteId = record(written);
    const [cluster] = database.stores.clusters.list();
    if (cluster === undefined) throw new Error('no cluster');
    const other = written
      .replace('      m-s1:\n        initial: true', '      m-a1:\n        initial: true')
      .replace('      - m-a1', '      - m-s1');
    const [server] = database.stores.nodes.ofSite(siteId).filter(({ hostname }) => hostname === 'm-s1');
    if (server === undefined) throw new Error('no m-s1');
    database.stores.nodes.setStatus(server.id, { status: 'installing' });
    expect(readable(previewSite(deps(), fileOf(other))).refused).toMatchObject({ code: 'bad-input' });
    database.journal.begin(sampleRun('run-1', { clusterId: cluster.id }));
    expect(readable(previewSite(deps(), fileOf(written))).refused).toMatchObject({ code: 'run-locked' });
    expect(thrownBy(() => record(written))).toMatchObject({ code: 'run-locked' });
  });

  it('requires the directory of the file if it has relative paths', () => {
    const withBundle = written.replace(
      '    credential: field\n    servers',
      '    bundle: ./artifacts\n    credential: field\n    servers',
    );
    expect(readable(previewSite(deps(), fileOf(withBundle))).relativePaths).toEqual(['./artifacts']);
    expect(thrownBy(() => record(withBundle))).toMatchObject({
      code: 'bad-input',
      message: expect.stringContaining('./artifacts'),
    });
    expect(thrownBy(() => record(withBundle, 'somewhere'))).toMatchObject({ code: 'bad-input' });
    const siteId = record(withBundle, '/media/stick');
    expect(siteDirectory(database, siteId)).toBe('/media/stick');
    expect(readable(previewSite(deps(), fileOf(withBundle))).directory).toBe('/media/stick');
    record(written);
    expect(siteDirectory(database, siteId)).toBe('/media/stick');
  });
});
