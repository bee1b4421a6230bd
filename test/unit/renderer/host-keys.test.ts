import { describe, expect, it } from 'vitest';
import {
  linesOf,
  notScanning,
  readFields,
  scanEnded,
  scanStarted,
  withItem,
} from '../../../src/renderer/features/add-hosts/scan-state.ts';
import {
  countDifferences,
  fingerprintGroups,
} from '../../../src/renderer/features/host-keys/fingerprint.tsx';
import {
  type HostState,
  isPinned,
  nextToVerify,
  pinErrorOf,
  resetResults,
  statusOf,
  testEnded,
  unchecked,
} from '../../../src/renderer/features/host-keys/host-state.ts';
import { jumpHostsOf, withJumpHosts } from '../../../src/renderer/features/host-keys/jump-hosts.ts';
import type { FetchedKey } from '../../../src/shared/contract/host-verification.ts';
import { nodeIdSchema } from '../../../src/shared/model/ids.ts';

function host(name: string, state: FetchedKey['state'] | null, part: Partial<HostState> = {}): HostState {
  const nodeId = nodeIdSchema.parse(name);
  const askedAt = '2026-11-20T12:00:00Z';
  const hostKey =
    state === null ? null : { nodeId, state, askedAt, algorithm: '', masked: '', pinned: [], error: null };
  return { nodeId, hostname: name, address: '10.0.0.1:22', jumpHosts: [], ...unchecked, hostKey, ...part };
}

const loggedIn = { nodeId: nodeIdSchema.parse('a'), error: null, facts: null };

const asText = (groups: ReturnType<typeof fingerprintGroups>) =>
  groups.map((group) => group.map(({ letter }) => letter).join(''));

describe('a fingerprint', () => {
  it('is split into groups of eight, without its prefix, with hidden characters as blocks', () => {
    expect(asText(fingerprintGroups('SHA256:··········klm'))).toEqual(['▮▮▮▮▮▮▮▮', '▮▮klm']);
  });

  it('marks characters that differ, but not hidden ones', () => {
    const groups = fingerprintGroups('SHA256:··cdXf', 'SHA256:abcdef');
    expect(groups.flat().map(({ kind }) => kind)).toEqual([
      'covered',
      'covered',
      'same',
      'same',
      'differs',
      'same',
    ]);
    expect(countDifferences(groups)).toBe(1);
  });
});

describe('host key verification', () => {
  it('selects the next unknown key, wrapping around, and then a changed key', () => {
    const hosts = [
      host('a', 'unknown'),
      host('b', 'changed'),
      host('c', 'known'),
      host('d', 'unknown', { pinned: 'SHA256:x' }),
      host('e', 'unreachable'),
    ];
    expect(nextToVerify(hosts, nodeIdSchema.parse('b'))).toBe('a');
    expect(nextToVerify(hosts.slice(1), null)).toBe('b');
    expect(nextToVerify(hosts.slice(2), null)).toBeNull();
    expect(hosts.map(isPinned)).toEqual([false, false, true, true, false]);
  });

  it.each([
    ['being checked', host('a', null), 'queued'],
    ['unknown', host('a', 'unknown'), 'unchecked'],
    ['changed', host('a', 'changed'), 'blocks'],
    ['unreachable', host('a', 'unreachable'), 'failed'],
    ['pinned', host('a', 'changed', { pinned: 'SHA256:x' }), 'done'],
    ['logging in', host('a', 'known', { test: 'testing' }), 'running'],
    ['logged in to', host('a', 'known', { test: loggedIn }), 'active'],
    ['changed since a login', host('a', 'changed', { test: loggedIn }), 'blocks'],
    ['changed while it is logged in to', host('a', 'changed', { test: 'testing' }), 'blocks'],
  ] as const)('shows the right mark for a host that is %s', (_what, one, mark) =>
    expect(statusOf(one)[0]).toBe(mark),
  );

  it('clears results on refresh, but keeps requests in progress', () => {
    const failed = { code: 'bad-input', message: 'Not these.', retryable: false } as const;
    const verified = host('a', 'known', { pinned: 'SHA256:x', pinning: failed, test: loggedIn });
    expect(resetResults(verified)).toMatchObject(unchecked);
    expect(testEnded(verified)).toBe(verified);
    const busy = { pinning: 'pending', test: 'testing' } as const;
    expect(resetResults(host('a', 'known', busy))).toMatchObject({ ...unchecked, ...busy });
    expect(testEnded(host('a', 'known', busy)).test).toBeNull();
  });

  it('shows a pinning error until the key is pinned or tried again', () => {
    const pinning = { code: 'bad-input', message: 'Not these.', retryable: false } as const;
    expect(pinErrorOf(host('a', 'unknown', { pinning }))).toBe(pinning);
    expect(pinErrorOf(host('a', 'unknown', { pinning, pinned: 'SHA256:x' }))).toBeNull();
    expect(pinErrorOf(host('a', 'unknown', { pinning: 'pending' }))).toBeNull();
  });
});

describe('jump hosts', () => {
  const node = (name: string, jump: string | null = null) => ({
    id: nodeIdSchema.parse(name),
    jumpHostId: jump === null ? null : nodeIdSchema.parse(jump),
  });
  const all = [node('a', 'gate'), node('b', 'gate'), node('gate', 'outer'), node('outer'), node('c')];
  const namesOf = (nodes: readonly { id: string }[]) => nodes.map(({ id }) => id);

  it('are listed first, and only once', () => {
    expect(namesOf(jumpHostsOf(node('a', 'gate'), new Map(all.map((one) => [one.id, one]))))).toEqual([
      'outer',
      'gate',
    ]);
    expect(namesOf(withJumpHosts(all.slice(0, 2), all))).toEqual(['outer', 'gate', 'a', 'b']);
  });

  it('keep their order if already listed, and may form a loop', () => {
    expect(namesOf(withJumpHosts(all, all))).toEqual(namesOf(all));
    const loop = [node('x', 'y'), node('y', 'x')];
    expect(namesOf(withJumpHosts(loop.slice(0, 1), loop))).toEqual(['y', 'x']);
  });
});

describe('a network scan', () => {
  it('keeps hosts in order of arrival, and sorts them by address at the end', () => {
    const items = [7, 2, 5].map((index, asked) => ({
      asked: asked + 1,
      of: 9,
      found: { index, address: `10.0.0.${index}`, greeting: 'SSH-2.0-x' },
    }));
    const after = [...items, { asked: 4, of: 9, found: null }].reduce(withItem, notScanning);
    expect(after).toMatchObject({ asked: 4, of: 9 });
    expect(after.found.map(({ index }) => index)).toEqual([7, 2, 5]);
    expect(scanEnded(after, 'done', null).found.map(({ index }) => index)).toEqual([2, 5, 7]);
  });

  it('keeps the scanned port', () => {
    const found = { index: 1, address: '10.0.0.1', greeting: '' };
    const started = scanStarted({ range: '10.0.0.1', port: 2222, mayBePublic: false });
    expect(scanEnded(withItem(started, { asked: 1, of: 1, found }), 'stopped', null)).toMatchObject({
      state: 'stopped',
      port: 2222,
      found: [found],
    });
  });

  it('describes the range or the input error', () => {
    expect(readFields('10.0.0.0/30', '22')).toMatchObject({
      port: 22,
      hint: '2 addresses, 10.0.0.1 to 10.0.0.2.',
    });
    expect(readFields('10.0.0.1', '70000')).toMatchObject({
      port: null,
      hint: expect.stringContaining('port'),
    });
    expect(readFields('10.0.0.1-fd00::1', '22').hint).toContain('mixes IPv4 and IPv6');
    expect(readFields(' ', '22').hint).toContain('Only these addresses are scanned');
  });

  it('appends found hosts as host lines', () => {
    expect(linesOf('10.0.0.1 a', ['10.0.0.2'], 22)).toBe('10.0.0.1 a\n10.0.0.2\n');
    expect(linesOf('', ['10.0.0.2', 'fd00::1'], 2222)).toBe('10.0.0.2:2222\n[fd00::1]:2222\n');
  });
});
