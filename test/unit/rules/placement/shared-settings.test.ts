import { describe, expect, it } from 'vitest';
import type { Taint } from '../../../../src/shared/model/node.ts';
import {
  applySharedSettings,
  compareSettings,
  type SharedSettings,
} from '../../../../src/shared/rules/placement/shared-settings.ts';

const db: Taint = { key: 'db', value: 'yes', effect: 'NoSchedule' };
const gpu: Taint = { key: 'gpu', value: '', effect: 'NoExecute' };
const host = (changes: Partial<SharedSettings> = {}): SharedSettings => ({
  labels: {},
  taints: [],
  variables: {},
  ...changes,
});

describe('settings of several hosts', () => {
  const one = host({
    labels: { rack: '1', site: 'a' },
    taints: [db, gpu],
    variables: { debug: true, mtu: 1400 },
  });
  const two = host({ labels: { site: 'a', rack: '2' }, taints: [db], variables: { mtu: 1400 } });

  it('separates common from mixed settings', () => {
    expect(compareSettings([one, two])).toEqual({
      common: { labels: { site: 'a' }, taints: [db], variables: { mtu: 1400 } },
      mixed: {
        labels: [{ name: 'rack', values: ['1', '2'], without: 0 }],
        taints: [{ name: 'gpu:NoExecute', values: [], without: 1 }],
        variables: [{ name: 'debug', values: ['true'], without: 1 }],
      },
    });
    expect(compareSettings([one, one]).mixed).toEqual({ labels: [], taints: [], variables: [] });
  });

  it('keeps mixed settings that the edit does not mention', () => {
    const { common } = compareSettings([one, two]);
    expect(applySharedSettings(one, common, common)).toEqual(one);
    expect(applySharedSettings(two, common, common)).toEqual(two);
  });

  it('adds, changes and removes settings on all hosts', () => {
    const { common } = compareSettings([one, two]);
    const desired = host({ labels: { rack: '9', zone: 'b' }, taints: [gpu], variables: { mtu: 9000 } });
    expect(applySharedSettings(one, common, desired)).toEqual({
      labels: { rack: '9', zone: 'b' },
      taints: [gpu],
      variables: { debug: true, mtu: 9000 },
    });
    expect(applySharedSettings(two, common, desired)).toEqual({
      labels: { rack: '9', zone: 'b' },
      taints: [gpu],
      variables: { mtu: 9000 },
    });
  });

  it('handles keys such as "constructor"', () => {
    const odd = host({ labels: { constructor: 'x' } });
    expect(compareSettings([odd, host()]).mixed.labels).toEqual([
      { name: 'constructor', values: ['x'], without: 1 },
    ]);
    expect(applySharedSettings(host(), host(), odd).labels).toEqual({ constructor: 'x' });
  });
});
