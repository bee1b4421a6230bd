import { expect, it, onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import { siteFileCodec } from '../../../src/main/site-file/site-file-codec.ts';
import { exportCluster } from '../../../src/main/use-cases/sites/sites.ts';
import { testDatabase } from '../../support/database.ts';

it('exports a cluster with its jump hosts and logins, and nothing of the other clusters', () => {
  const database = testDatabase();
  onTestFinished(() => database.dispose());
  const login = { user: 'ops', password: 'ask' };
  const cluster = (name: string) => ({
    distribution: 'k3s',
    version: 'v1.36.4+k3s1',
    credential: name,
    servers: { [`${name}-1`]: { initial: true } },
  });
  const text = stringify(
    {
      muster: 1,
      site: { name: 'Mill' },
      credentials: { edge: login, other: login, gate: login },
      hosts: {
        outer: { address: '10.0.0.1', credential: 'gate' },
        inner: { address: '10.0.0.2', credential: 'gate', jump: 'outer' },
        'edge-1': { address: '10.0.0.3', jump: 'inner' },
        'other-1': { address: '10.0.0.4' },
      },
      clusters: { edge: cluster('edge'), other: cluster('other') },
    },
    { aliasDuplicateObjects: false },
  );
  const reading = siteFileCodec.parse({ text, fileName: 'site.yaml' });
  if (!reading.ok) throw new Error(JSON.stringify(reading.problems));
  const { stores } = database;
  const [exported = ''] = stores.descriptions
    .apply(reading.description)
    .clusters.filter(({ name }) => name === 'edge')
    .map((edge) => exportCluster({ stores, siteFile: siteFileCodec }, edge));
  expect(exported).not.toContain('other');
  expect(Object.keys(parse(exported).hosts).toSorted()).toEqual(['edge-1', 'inner', 'outer']);
  expect(siteFileCodec.parse({ text: exported, fileName: 'site.yaml' }).ok).toBe(true);
});
