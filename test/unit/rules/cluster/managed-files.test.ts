import { expect, it } from 'vitest';
import {
  fileContentProblem,
  fileNameCheck,
  fileNameProblem,
  managedFiles,
  settingOfPath,
} from '../../../../src/shared/rules/cluster/managed-files.ts';
import { clusterRow, nodeRow } from '../../../support/descriptions.ts';

it.each([
  '../../shadow',
  '/etc/shadow',
  'a/../b',
  'a b',
  '.hidden',
  'config.yaml',
  'config.yaml.d/x.yaml',
  'rke2.yaml',
  'muster-files',
  'manifests/rke2-canal.yaml',
  'manifests/traefik.yaml',
])('refuses the file name %s', (name) => expect(fileNameProblem(name)).not.toBeNull());

it.each([
  '-----BEGIN EC PRIVATE KEY-----',
  'kind: Secret\nstringData: {}',
  '{"kind":"Secret","data":{}}',
  'client-key-data: AA',
])('refuses a file with the secret %j', (content) => expect(fileContentProblem(content)).not.toBeNull());

it.each(['/etc/hosts', '/etc/rancher/rke2/config.yaml', '/etc/rancher/rke2/../../shadow', ''])(
  'never treats %j as a file of its own',
  (path) => expect(settingOfPath(path, clusterRow(), { role: 'server' })).toBeNull(),
);

it('gives manifests to servers only', () => {
  const cluster = clusterRow({ dataDir: '/data', files: { 'manifests/a.yaml': '', 'ca.pem': '' } });
  const pathsOf = (role: 'server' | 'agent') => managedFiles(cluster, { role }).map(({ path }) => path);
  expect(pathsOf('server')).toEqual(['/data/server/manifests/a.yaml', '/etc/rancher/rke2/ca.pem']);
  expect(pathsOf('agent')).toEqual(['/etc/rancher/rke2/ca.pem']);
});

it('exempts public node addresses from the proxy, and does not change when a private one is added', () => {
  const cluster = clusterRow({
    proxy: { url: 'http://proxy:3128', noProxy: ['.site'] },
    apiAddress: 'api.example',
  });
  const contentWith = (...addresses: string[]) =>
    managedFiles(
      cluster,
      { role: 'agent' },
      addresses.map((internalIp) => nodeRow('a1', 'agent', { internalIp })),
    )[0]?.content;
  expect(contentWith('198.51.100.7')).toContain(',api.example,198.51.100.7,.site\n');
  expect(contentWith('198.51.100.7', '192.168.1.9')).toBe(contentWith('198.51.100.7'));
});

it('accepts a HelmChartConfig, and a reference to a Secret', () => {
  expect(fileNameProblem('manifests/rke2-canal-config.yaml')).toBeNull();
  expect(fileContentProblem('certificateRefs:\n  - kind: Secret\n---\nkind: ConfigMap\ndata: {}')).toBeNull();
});

it.each([
  ['manifests/vip.yaml', { disable: ['traefik', 'vip'] }, true],
  ['manifests/addons/vip.yml', { disable: 'traefik,addons' }, true],
  ['manifests/vip.json', { 'disable+': 'vip' }, true],
  ['manifests/traefik-config.yaml', { disable: 'traefik' }, false],
  ['vip.yaml', { disable: 'vip' }, false],
])('decides whether to refuse %s with the variables %j', (name, variables, isRefused) => {
  const checks = [
    fileNameCheck({ variables, servers: {} }, {}),
    fileNameCheck({ servers: { s1: {} } }, { s1: { variables } }),
  ];
  expect(checks.map((check) => check(name) !== null)).toEqual([isRefused, isRefused]);
});
