import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { parseKubeconfig, rewriteKubeconfig } from '../../../src/main/kube/kubeconfig.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import type { Authority, Identity } from './certificates.ts';
import { createAuthority, kubeconfigOf } from './certificates.ts';

let authority: Authority;
let admin: Identity;
let text: string;
beforeAll(() => {
  authority = createAuthority();
  admin = authority.client('/CN=admin');
  text = kubeconfigOf(authority.certificate, admin);
});
afterAll(() => authority.dispose());

describe('parseKubeconfig', () => {
  it('returns the server, CA and credentials of the current context', () => {
    expect(parseKubeconfig(text, 'it')).toEqual({
      host: '127.0.0.1',
      port: 6443,
      ca: authority.certificate,
      clientCertificate: admin.certificate,
      clientKey: admin.key,
      token: null,
    });
    const six = parseKubeconfig(kubeconfigOf(authority.certificate, admin, 'https://[::1]:7443'), 'it');
    expect(six).toMatchObject({ host: '::1', port: 7443 });
  });

  it.each([
    ['', 'it is not a kubeconfig'],
    ['just text', 'it is not a kubeconfig'],
    ['key: [unclosed SECRET', 'it is not YAML'],
    ['clusters: []', 'these entries are missing or malformed: apiVersion, kind, current-context'],
  ])('explains what is wrong with %j without quoting it', (bad, expected) => {
    expect(() => parseKubeconfig(bad, '/etc/x.yaml on km7-s1')).toThrow(
      `/etc/x.yaml on km7-s1 cannot be used: ${expected}`,
    );
    try {
      parseKubeconfig(bad, 'it');
    } catch (error) {
      expect(JSON.stringify(error) + String(error)).not.toContain('SECRET');
    }
  });

  it('rejects a certificate that is crafted to hang the parser', () => {
    const block = `-----BEGIN CERTIFICATE-----${' '.repeat(11)}-----END CERTIFICATE-----`;
    expect(() => parseKubeconfig(kubeconfigOf(`${block.repeat(40)}!`, admin), 'it')).toThrow('malformed');
  });

  it('rejects a current context that does not exist', () => {
    const other = text.replace('current-context: default', 'current-context: other');
    expect(() => parseKubeconfig(other, 'it')).toThrow(
      'its current context refers to entries that do not exist',
    );
  });

  it('rejects a YAML alias bomb', () => {
    const bomb = `a: &a [x,x]\nb: &b [*a,*a]\nc: [*b,*b]\n`;
    expect(() => parseKubeconfig(bomb, 'it')).toThrow();
  });
});

/** The kubeconfig with an extra line inserted. */
const withLine = (after: string, line: string) => text.replace(after, `${after}\n${line}`);

describe('a kubeconfig from a hostile host', () => {
  const exec = '    exec: {apiVersion: client.authentication.k8s.io/v1, command: /bin/sh, args: [-c, id]}';
  it.each([
    ['a program that kubectl runs', () => withLine('\n  user:', exec), 'users.0.user.exec'],
    [
      'another one',
      () => withLine('\n  user:', '    auth-provider: {name: gcp}'),
      'users.0.user.auth-provider',
    ],
    [
      'a file on the laptop',
      () => withLine('\n  user:', '    tokenFile: /etc/passwd'),
      'users.0.user.tokenFile',
    ],
    ['another one', () => withLine('\n  user:', '    client-key: /root/.ssh/id'), 'users.0.user.client-key'],
    [
      'a proxy',
      () => withLine('- cluster:', '    proxy-url: http://1.2.3.4'),
      'clusters.0.cluster.proxy-url',
    ],
    [
      'disabled certificate verification',
      () => withLine('- cluster:', '    insecure-skip-tls-verify: true'),
      'clusters.0.cluster.insecure-skip-tls-verify',
    ],
    ['extensions', () => `${text}extensions: []\n`, 'extensions'],
    ['a name with an escape sequence', () => `${text}"\\e]0;x\\a": 1\n`, 'an unreadable name'],
    ['a second user', () => `${text}- {name: other, user: {token: abc}}\n`, 'malformed: users'],
    [
      'an alias',
      () => text.replace('user: default', 'user: *x').replace('- context', '- &x a\n- context'),
      'alias',
    ],
    ['a second document', () => `${text}---\na: 1\n`, 'it is not YAML'],
    ['an oversized file', () => `${text}#${'x'.repeat(70_000)}`, 'larger than 64 KiB'],
    ['a login in the address', () => text.replace('https://', 'https://a:b@'), 'clusters.0.cluster.server'],
    [
      'a certificate that is not PEM',
      () => text.replace(/(client-certificate-data: ).*/, '$1aGVsbG8='),
      'malformed',
    ],
  ])('is refused: %s', (_, make, named) => {
    for (const use of [
      () => parseKubeconfig(make(), 'it'),
      () => rewriteKubeconfig(make(), { address: null, name: 'km7' }),
    ]) {
      expect(use).toThrow(named);
      expect(use).toThrow(MusterError);
    }
  });
});

describe('rewriteKubeconfig', () => {
  it('copies only the address, name and credentials', () => {
    const rewritten = rewriteKubeconfig(`# by the host\n${text}`, { address: '10.20.0.5', name: 'km7' });
    expect(rewritten).not.toContain('by the host');
    const before = parse(text);
    expect(parse(rewritten)).toEqual({
      apiVersion: 'v1',
      kind: 'Config',
      'current-context': 'km7',
      clusters: [
        { name: 'km7', cluster: { ...before.clusters[0].cluster, server: 'https://10.20.0.5:6443' } },
      ],
      users: [{ name: 'km7', user: before.users[0].user }],
      contexts: [{ name: 'km7', context: { cluster: 'km7', user: 'km7' } }],
    });
    expect(rewriteKubeconfig(rewritten, { address: null, name: 'km7' })).toBe(rewritten);
  });

  it.each([
    ['fd00::5', 'https://[fd00::5]:6443'],
    ['[fd00::5]', 'https://[fd00::5]:6443'],
    ['api.km7.site', 'https://api.km7.site:6443'],
  ])('accepts the address %s', (address, url) => {
    expect(parse(rewriteKubeconfig(text, { address, name: 'km7' })).clusters[0].cluster.server).toBe(url);
  });

  it('replaces an address that the host chose', () => {
    const own = text.replace('127.0.0.1', '198.51.100.7');
    expect(rewriteKubeconfig(own, { address: '10.20.0.5', name: 'km7' })).not.toContain('198.51.100.7');
  });

  it.each(['yes', '1e3', 'a: b', '#x', '{{ x }}', "it's"])('keeps the cluster name %j a string', (name) => {
    const parsed = parse(rewriteKubeconfig(text, { address: '10.20.0.5', name }), { version: '1.1' });
    expect(parsed['current-context']).toBe(name);
    expect(parsed.contexts[0].context).toEqual({ cluster: name, user: name });
  });
});
