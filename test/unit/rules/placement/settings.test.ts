import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  formatLabels,
  formatTaints,
  formatVariables,
  parseLabels,
  parseSettings,
  parseTaints,
  parseVariables,
} from '../../../../src/shared/rules/placement/parse-settings.ts';
import {
  effectiveEdit,
  isSameSetting,
  settingRefusal,
  withSettings,
} from '../../../../src/shared/rules/placement/settings.ts';
import { host } from './samples.ts';

const word = fc.stringMatching(/^[a-z0-9]([a-z0-9.-]{0,10}[a-z0-9])?$/);

describe('labels, taints and variables as lines', () => {
  it('round-trips any values', () => {
    const effect = fc.constantFrom('NoSchedule' as const, 'PreferNoSchedule' as const, 'NoExecute' as const);
    fc.assert(
      fc.property(
        fc.dictionary(word, fc.oneof(word, fc.constant('')), { noNullPrototype: true }),
        fc.array(fc.record({ key: word, value: fc.oneof(word, fc.constant('')), effect })),
        fc.dictionary(word, fc.jsonValue({ maxDepth: 2 }), { noNullPrototype: true }),
        (labels, taints, variables) => {
          // The schema drops this key on purpose.
          fc.pre(!JSON.stringify(variables).includes('__proto__'));
          expect(parseLabels(formatLabels(labels))).toEqual({ ok: true, value: labels });
          expect(parseTaints(formatTaints(taints))).toEqual({ ok: true, value: taints });
          const read = parseVariables(formatVariables(JSON.parse(JSON.stringify(variables))));
          expect(read.ok && isSameSetting(read.value, variables)).toBe(true);
        },
      ),
      { numRuns: 200 },
    );
  });

  it('treats invalid JSON as a string', () => {
    expect(parseVariables('cni: canal\ndebug: true\nkubelet-arg: ["max-pods=50"]')).toEqual({
      ok: true,
      value: { cni: 'canal', debug: true, 'kubelet-arg': ['max-pods=50'] },
    });
  });

  it.each([
    [parseLabels('rack'), '"rack": it has no "=".'],
    [parseLabels('rack=1\nrack=2'), '"rack=2": its key is used twice.'],
    [parseLabels('rack=a b'), expect.stringContaining('may only contain letters')],
    [parseTaints('db:Never'), expect.stringContaining('its effect must be one of')],
    [parseVariables('debug'), '"debug": it has no ":" after a name.'],
  ])('reports the problem with its line', (reading, problem) => {
    expect(reading).toEqual({ ok: false, problem });
  });
});

describe('parseSettings', () => {
  const good = {
    internalIp: '10.0.0.1',
    externalIp: '',
    useExternalIp: false,
    sshPort: '22',
    labels: 'rack=1',
    taints: '',
    variables: '',
  };

  it('parses all fields', () => {
    const lists = { labels: { rack: '1' }, taints: [], variables: {} };
    const addresses = { internalIp: '10.0.0.1', externalIp: null, useExternalIp: false, sshPort: 22 };
    expect(parseSettings(good)).toEqual({ ok: true, value: { ...addresses, ...lists } });
  });

  it.each([
    [{ internalIp: 'host' }, '"host" is not an IP address.'],
    [{ externalIp: '10.0.0' }, '"10.0.0" is not an IP address.'],
    [{ useExternalIp: true }, 'Enter an external address, or use the internal address for SSH.'],
    [{ sshPort: '0' }, 'The port must be a number from 1 to 65535.'],
    [{ sshPort: '1e3' }, 'The port must be a number from 1 to 65535.'],
    [{ labels: 'rack' }, '"rack": it has no "=".'],
    [{ taints: 'x' }, expect.stringContaining('":"')],
    [{ variables: 'x' }, expect.stringContaining('":"')],
  ])('rejects %j', (wrong, problem) => {
    expect(parseSettings({ ...good, ...wrong })).toEqual({ ok: false, problem });
  });
});

describe('an edit of a host', () => {
  const there = { internalIp: '10.0.0.1', labels: { rack: '1', row: 'a' } };

  it('drops values that do not change', () => {
    expect(effectiveEdit(there, { internalIp: '10.0.0.1', labels: { row: 'a', rack: '1' } })).toEqual({});
    expect(effectiveEdit(there, { labels: { rack: '2' } })).toEqual({ labels: { rack: '2' } });
  });

  it('applies only to keys that the host has', () => {
    expect(withSettings(there, { labels: {}, variables: { a: 1 } })).toEqual({ ...there, labels: {} });
    expect(withSettings(there, {})).toBe(there);
  });

  it('cannot change the address of an installed node', () => {
    const member = host('s1', 'server', { status: 'active', internalIp: '10.0.0.1' });
    expect(settingRefusal(member, { internalIp: '10.0.0.2' })?.message).toBe(
      'The address of s1 must stay 10.0.0.1 (status: active).',
    );
    expect(settingRefusal(member, { internalIp: '10.0.0.1', useExternalIp: true })).toBeNull();
    expect(settingRefusal({ ...member, status: 'pending' }, { internalIp: '10.0.0.2' })).toBeNull();
  });
});
