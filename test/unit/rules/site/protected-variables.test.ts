import { describe, expect, it } from 'vitest';
import {
  isSecretName,
  protectedVariables,
  variableKeyProblem,
} from '../../../../src/shared/rules/site/protected-variables.ts';

describe('variableKeyProblem', () => {
  it.each([
    'kubelet-arg',
    'disable',
    'etcd-snapshot-retention',
    'kubelet-arg+',
    'debug',
    'write-kubeconfig-mode',
    'secrets-encryption',
    'etcd-s3-config-secret',
  ])('accepts %s', (key) => {
    expect(variableKeyProblem(key)).toBeNull();
  });

  it.each(Object.keys(protectedVariables))('rejects the protected key %s', (key) => {
    expect(variableKeyProblem(key)).toMatch(/^Muster sets it from /);
  });

  it.each(['TOKEN', 'node_ip', 'tls-san+', 'Node-Name'])(
    'rejects %s as another spelling of a protected key',
    (key) => {
      expect(variableKeyProblem(key)).toMatch(/^Muster sets it from /);
    },
  );

  it.each([
    'etcd-s3-secret-key',
    'etcd-s3-session-token',
    'vpn-auth',
    'my-password',
    'vpn_passphrase',
    'bootstrap.token',
  ])('recognises the secret %s', (key) => {
    expect(isSecretName(key)).toBe(true);
  });

  it.each([
    '',
    'kubelet_arg',
    'kubelet.arg',
    'Kubelet-arg',
    '1a',
    'a b',
    "a'b",
    '{{ x }}',
    '$(id)',
    'a\n',
    'a:b',
    '-a',
    '+',
    'a++',
    'x'.repeat(65),
    'ansible_connection=local',
  ])('refuses %j', (key) => {
    expect(variableKeyProblem(key)).toMatch(/^a configuration key must start with a lowercase letter/);
  });

  it('accepts names of Object.prototype properties', () => {
    expect(variableKeyProblem('constructor')).toBeNull();
    expect(variableKeyProblem('tostring')).toBeNull();
  });
});

describe('isSecretName', () => {
  it.each([
    ['password', true],
    ['DB_PASSWORD', true],
    ['private-key', true],
    ['token-ttl', false],
    ['passwords-file', false],
    ['key', false],
  ])('%s: %s', (name, secret) => {
    expect(isSecretName(name)).toBe(secret);
  });
});
