import { expect, it } from 'vitest';
import { parse } from 'yaml';
import {
  fileContentProblem,
  fileNameCheck,
  fileNameProblem,
  managedFiles,
  renderFile,
  secretVariables,
  settingOfPath,
} from '../../../../src/shared/rules/cluster/managed-files.ts';
import { referenceTo } from '../../../../src/shared/rules/site/secret-references.ts';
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
  `kind: Secret\nstringData:\n  a: ${referenceTo('a')}\n  b: plain`,
])('refuses a file with the secret %j', (content) => expect(fileContentProblem(content)).not.toBeNull());

it.each(['/etc/hosts', '/etc/rancher/rke2/config.yaml', '/etc/rancher/rke2/../../shadow', ''])(
  'never treats %j as a file of its own',
  (path) => expect(settingOfPath(path, clusterRow(), { role: 'server' })).toBeNull(),
);

it('gives manifests to servers only', () => {
  const cluster = clusterRow({ dataDir: '/data', files: { 'manifests/a.yaml': '', 'ca.pem': '' } });
  const pathsOf = (role: 'server' | 'agent') =>
    managedFiles(cluster, { role, variables: {} }).map(({ path }) => path);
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
      { role: 'agent', variables: {} },
      addresses.map((internalIp) => nodeRow('a1', 'agent', { internalIp })),
    )[0]?.content;
  expect(contentWith('198.51.100.7')).toContain(',api.example,198.51.100.7,.site\n');
  expect(contentWith('198.51.100.7', '192.168.1.9')).toBe(contentWith('198.51.100.7'));
});

it('accepts a HelmChartConfig, and a reference to a Secret', () => {
  expect(fileNameProblem('manifests/rke2-canal-config.yaml')).toBeNull();
  expect(fileContentProblem('certificateRefs:\n  - kind: Secret\n---\nkind: ConfigMap\ndata: {}')).toBeNull();
});

it('never gives an agent the secrets of the servers', () => {
  const cluster = clusterRow({ variables: { 'etcd-s3-secret-key': referenceTo('s3') } });
  expect(managedFiles(cluster, { role: 'agent', variables: {} })).toEqual([]);
});

it("keeps a node's additions to a list that has a secret, and drops a secret that the node overrides", () => {
  const cluster = clusterRow({
    variables: { 'kubelet-arg': [referenceTo('a')], log: referenceTo('a'), v: 1 },
  });
  expect(secretVariables(cluster, { role: 'agent', variables: { 'kubelet-arg+': ['b'], log: 'c' } })).toEqual(
    {
      'kubelet-arg': [referenceTo('a')],
      'kubelet-arg+': ['b'],
    },
  );
});

it.each([
  ['a: @', `p #ss: "'`],
  ['a: "@"', `p #ss: "'\n`],
  ["a: '@' # comment", `p #ss: "'`],
  ['a: |-\n  @', 'one\ntwo'],
])('keeps a secret intact in the YAML %j', (template, secret) => {
  const content = `kind: Secret\nstringData:\n${template.replace(/^/gm, '  ').replace('@', referenceTo('s'))}`;
  expect(fileContentProblem(content)).toBeNull();
  const files = managedFiles(clusterRow({ files: { 'a.yaml': content } }), { role: 'agent', variables: {} });
  const rendered = files.map((file) => parse(renderFile(file, new Map([['s', secret]])).content));
  expect(rendered).toEqual([{ kind: 'Secret', stringData: { a: secret } }]);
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
