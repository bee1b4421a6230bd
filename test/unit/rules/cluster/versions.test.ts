import { describe, expect, it } from 'vitest';
import { parseVersion, versionProblem } from '../../../../src/shared/rules/cluster/versions.ts';

describe('parseVersion', () => {
  it('parses RKE2 and K3s versions', () => {
    expect(parseVersion('rke2', 'v1.36.4+rke2r1')).toEqual({
      distribution: 'rke2',
      major: 1,
      minor: 36,
      patch: 4,
      release: 1,
    });
    expect(parseVersion('k3s', 'v1.20.2+k3s12')).toEqual({
      distribution: 'k3s',
      major: 1,
      minor: 20,
      patch: 2,
      release: 12,
    });
  });

  it.each([
    '',
    'v1.36.4',
    'v1.36.4+k3s1',
    '1.36.4+rke2r1',
    'v1.36+rke2r1',
    'v1.36.4+rke2r1 ',
    'v1.36.4-rke2r1',
    'v1.36.4+rke2r',
  ])('rejects %j as an RKE2 version', (text) => {
    expect(parseVersion('rke2', text)).toBeNull();
  });
});

describe('versionProblem', () => {
  it.each([
    ['rke2', 'v1.36.4+rke2r1', null],
    ['k3s', 'v1.36.4+k3s1', null],
    ['rke2', 'v1.36.4+k3s1', 'it is a version of K3s, not RKE2'],
    ['k3s', 'v1.36.4+rke2r1', 'it is a version of RKE2, not K3s'],
    ['rke2', '1.36.4+rke2r1', 'it must start with "v": v1.36.4+rke2r1'],
    ['rke2', 'v1.36.4-rke2r1', 'it is written like an image tag: use "+" instead of "-"'],
    ['rke2', 'latest', 'RKE2 versions look like v1.36.4+rke2r1'],
    ['k3s', 'v1.36.4', 'K3s versions look like v1.36.4+k3s1'],
  ] as const)('%s %s: %s', (distribution, text, problem) => {
    expect(versionProblem(distribution, text)).toBe(problem);
  });
});
