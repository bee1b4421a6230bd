import {
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { delimiter, join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { parse, stringify } from 'yaml';
import { importAccepted } from '../../support/accepted-site.ts';
import { openTestApp, type TestApp } from '../../support/app/test-app.ts';
import { testDirectory } from '../../support/database.ts';
import { runCliInProcess } from '../../support/in-process-cli.ts';
import { createAuthority, kubeconfigOf } from '../kube/certificates.ts';

const others = `# my clusters
apiVersion: v1
kind: Config
preferences: {}
current-context: prod
extensions:
clusters:
- name: prod # careful
  cluster:
    server: https://prod:6443
    insecure-skip-tls-verify: yes
users:
- name: prod
  user:
    token: 0123e45
    as: null
contexts:
- name: prod
  context:
    cluster: prod
    user: prod
`;

let opened: TestApp;
let home: ReturnType<typeof testDirectory>;
let config: string;
let install: (site: string, server: string) => void;

beforeAll(async () => {
  opened = await openTestApp();
  const authority = createAuthority();
  const admin = authority.client('/CN=admin');
  authority.dispose();
  install = (site, server) => {
    const clusters = { edge: { distribution: 'k3s', version: 'v1.36.4+k3s1', servers: {} } };
    const text = stringify({ muster: 1, site: { name: site }, hosts: {}, clusters });
    const { deps } = opened.app;
    for (const { id } of importAccepted(deps, { text, fileName: 'site.yaml', directory: null }).description
      .clusters)
      deps.vault.seal({ kind: 'cluster-kubeconfig', id }, kubeconfigOf(authority.certificate, admin, server));
  };
  install('Dock', 'https://10.1.0.1:6443');
});
beforeEach(() => {
  install('Mill', 'https://10.0.0.1:6443');
  home = testDirectory();
  config = join(home.path, '.kube', 'config');
  vi.stubEnv('HOME', home.path).stubEnv('USERPROFILE', home.path).stubEnv('KUBECONFIG', '');
});
afterEach(() => {
  vi.unstubAllEnvs();
  home.dispose();
});
afterAll(() => opened.close());

const merge = (cluster = 'Mill/edge', ...options: string[]) =>
  runCliInProcess(opened.home, ['kubeconfig', cluster, '--merge', ...options]);
const read = (path = config) => readFileSync(path, 'utf8');

function write(text: string, path = config): void {
  mkdirSync(join(home.path, '.kube'), { recursive: true });
  writeFileSync(path, text);
}

describe('muster kubeconfig --merge', () => {
  it.each([
    [null],
    [''],
    ['# nothing yet\n'],
    ['apiVersion: v1\nkind: Config\nclusters: null\ncontexts: []\nusers:\ncurrent-context: ""\n'],
    ['{"apiVersion":"v1","kind":"Config","clusters":[],"users":null}'],
  ])('makes the cluster the current context of the empty file %j', async (before) => {
    if (before !== null) write(before);
    expect((await merge()).out).toContain('kubectl config use-context edge');
    expect(parse(read())).toMatchObject({
      kind: 'Config',
      'current-context': 'edge',
      clusters: [{ name: 'edge', cluster: { server: 'https://10.0.0.1:6443' } }],
      users: [{ name: 'edge', user: { 'client-key-data': expect.any(String) } }],
      contexts: [{ name: 'edge', context: { cluster: 'edge', user: 'edge' } }],
    });
    expect(statSync(config).mode & 0o777).toBe(0o600);
    expect(readdirSync(join(home.path, '.kube'))).toEqual(['config']);
  });

  it('keeps every line of the other entries, the current context, and a link', async () => {
    const real = join(home.path, 'real');
    write(others, real);
    symlinkSync(real, config);
    await merge();
    expect(read().replace(/^- name: "edge"\n(?: .*\n)*/gm, '')).toBe(others);
    expect(parse(read()).contexts).toHaveLength(2);
    expect(lstatSync(config).isSymbolicLink()).toBe(true);
  });

  it("updates its own entries after a reinstall, and keeps the user's namespace", async () => {
    await merge();
    write(read().replace('user: "edge"', 'user: "edge"\n    namespace: shop'));
    install('Mill', 'https://10.0.0.9:6443');
    await merge();
    expect(parse(read())).toMatchObject({
      clusters: [{ cluster: { server: 'https://10.0.0.9:6443' } }],
      contexts: [{ context: { namespace: 'shop' } }],
    });
  });

  it('does not replace the cluster with the same name at another site', async () => {
    await merge();
    expect((await merge('Dock/edge')).err).toMatch(/another cluster named "edge"[\s\S]*--context NAME/);
    await merge('Dock/edge', '--context', 'dock');
    expect(parse(read()).clusters).toMatchObject([{ name: 'edge' }, { name: 'dock' }]);
  });

  it.each([
    [others.replace('- name: prod\n  user', '- name: edge\n  user'), 'another user named "edge"'],
    ['kind: Config\nusers: [hunter2\n', 'is not valid YAML'],
    ['kind: Config\nusers: hunter2\n', '"users" is not a list'],
    ['kind: Pod\n', 'is not a kubeconfig'],
  ])('changes nothing if the file cannot take the entries (%#)', async (before, expected) => {
    write(before);
    const { code, err } = await merge();
    expect(err).toContain(expected);
    expect(err).not.toContain('hunter2');
    expect([code, read(), readdirSync(join(home.path, '.kube'))]).toEqual([2, before, ['config']]);
  });

  it("respects kubectl's lock", async () => {
    write('', `${config}.lock`);
    expect((await merge()).err).toContain('has locked');
    expect(readdirSync(join(home.path, '.kube'))).toEqual(['config.lock']);
  });

  it('uses the first file of KUBECONFIG, and hides no entry of a later one', async () => {
    const [first, second] = [join(home.path, 'first'), join(home.path, 'second')];
    write('', first);
    write(others, second);
    vi.stubEnv('KUBECONFIG', [first, second].join(delimiter));
    expect((await merge('Mill/edge', '--context', 'prod')).err).toContain(`${second} already has`);
    await merge();
    expect(parse(read(first)).clusters).toMatchObject([{ name: 'edge' }]);
    expect(parse(read(first))['current-context']).toBeUndefined();
    expect(read(second)).toBe(others);
  });
});
