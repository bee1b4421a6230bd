import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import type { HostTarget } from '../../../src/main/ports/host-target.ts';
import type { Hosts, OfferedHostKey } from '../../../src/main/ports/hosts.ts';
import { compareKey } from '../../../src/main/remote/ssh/host-keys.ts';
import { siteFileCodec } from '../../../src/main/site-file/site-file-codec.ts';
import { addHosts } from '../../../src/main/use-cases/hosts/add-hosts.ts';
import { createHostVerifier, type HostVerifier } from '../../../src/main/use-cases/hosts/host-verifier.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import { endpointOf } from '../../../src/shared/model/host-key.ts';
import type { NodeId } from '../../../src/shared/model/ids.ts';
import { oneLine } from '../../../src/shared/rules/text/plain-text.ts';
import { type TestDatabase, testDatabase } from '../../support/database.ts';
import { sampleFacts } from '../../support/site-samples.ts';
import { thrownBy } from '../../support/thrown.ts';

/** The characters that the user reads at the host. 16 characters give 80 bits. */
const readOf = (letter: string) => `${letter.toLowerCase().repeat(13)}xyz`;
const masked = (letter: string) => `SHA256:${'·'.repeat(16)}${letter.repeat(27)}`;
const keyOf = (letter: string): OfferedHostKey => ({
  algorithm: 'ssh-ed25519',
  key: letter,
  fingerprint: `SHA256:${readOf(letter)}${letter.repeat(27)}`,
});

let database: TestDatabase;
let verifier: HostVerifier;
/** The key of each host. A host without an entry is unreachable. */
let shows: Map<string, OfferedHostKey>;
let loggedIn: string[];
/** The error that a login fails with. */
let fails: MusterError | null;
/** The error that fetching a key fails with. */
let checksFail: MusterError | null;

beforeEach(() => {
  database = testDatabase();
  shows = new Map([
    ['node1', keyOf('A')],
    ['node2', keyOf('B')],
  ]);
  loggedIn = [];
  fails = null;
  checksFail = null;
  const hosts: Pick<Hosts, 'checkKey' | 'facts'> = {
    checkKey: async (_ctx, target: HostTarget) => {
      if (checksFail !== null) throw checksFail;
      const shown = shows.get(target.name);
      if (shown === undefined) throw new MusterError('host-unreachable', `${target.name} is silent.`);
      const pinned = database.stores.hostKeys.byEndpoint(endpointOf(target));
      return { verdict: compareKey(pinned, shown), offered: shown, pinned };
    },
    facts: async (_ctx, { name }) => {
      if (fails !== null) throw fails;
      loggedIn.push(name);
      return sampleFacts({ hostname: name });
    },
  };
  const deps = { ...database, siteFile: siteFileCodec };
  const host = (hostname: string, address: string) => ({ hostname, address, port: 22, jump: null });
  addHosts(deps, {
    site: { newSite: 'Mill' },
    login: { newCredential: 'field', user: 'muster', login: { method: 'agent' }, sudoNeedsPassword: false },
    hosts: [host('node1', '10.0.0.1'), host('node2', '10.0.0.2'), host('node3', '10.0.0.3')],
  });
  // Only keys and facts are used here. The integration tests cover real connections.
  verifier = createHostVerifier({ ...database, hosts: hosts as Hosts });
});
afterEach(() => database.dispose());

const idOf = (hostname: string): NodeId => {
  const node = database.stores.sites
    .list()
    .flatMap(({ id }) => database.stores.nodes.ofSite(id))
    .find((one) => one.hostname === hostname);
  if (node === undefined) throw new Error(`no ${hostname}`);
  return node.id;
};
const fetchKeys = async (...names: string[]) => {
  const keys = [];
  for await (const one of verifier.keys(rootContext(), names.map(idOf))) keys.push(one);
  return keys;
};
const pinned = () =>
  database.stores.hostKeys.all().map(({ endpoint, fingerprint }) => `${endpoint} ${fingerprint}`);
const written = () => database.stores.audit.list(1).map(({ what, subject }) => `${what} (${subject})`);

describe('host key verification', () => {
  it('returns a masked fingerprint, or the reason why there is no key', async () => {
    const keys = await fetchKeys('node1', 'node3', 'node1');
    expect(keys).toHaveLength(2);
    expect(keys).toMatchObject([
      { state: 'unknown', algorithm: 'ssh-ed25519', masked: masked('A'), pinned: [], error: null },
      { state: 'unreachable', masked: '', error: { code: 'host-unreachable' } },
    ]);
    expect(JSON.stringify(keys)).not.toContain(readOf('A'));
    expect(pinned()).toEqual([]);
  });

  it('pins a key only if the typed characters match', async () => {
    await fetchKeys('node1');
    const nodeId = idOf('node1');
    const wrong = thrownBy(() => verifier.confirm({ nodeId, masked: masked('A'), typed: readOf('B') }));
    expect(wrong).toMatchObject({ code: 'bad-input', fix: [expect.stringContaining('do not log in')] });
    expect(
      thrownBy(() => verifier.confirm({ nodeId, masked: masked('Z'), typed: readOf('A') })),
    ).toMatchObject({
      code: 'not-found',
    });
    expect(pinned()).toEqual([]);
    expect(verifier.confirm({ nodeId, masked: masked('A'), typed: readOf('A') })).toBe(
      keyOf('A').fingerprint,
    );
    expect(pinned()).toEqual([`10.0.0.1:22 ${keyOf('A').fingerprint}`]);
    expect(written()).toEqual([`verify host key ${keyOf('A').fingerprint} (node1)`]);
    expect(await fetchKeys('node1')).toMatchObject([{ state: 'known' }]);
    expect(
      thrownBy(() => verifier.confirm({ nodeId, masked: masked('A'), typed: readOf('A') })),
    ).toMatchObject({
      code: 'not-found',
    });
  });

  it('refuses fewer characters than 80 bits need, even if they match', async () => {
    await fetchKeys('node1');
    const read = { nodeId: idOf('node1'), masked: masked('A') };
    for (const typed of [readOf('A').slice(0, 15), keyOf('A').fingerprint.slice(-6)])
      expect(thrownBy(() => verifier.confirm({ ...read, typed }))).toMatchObject({
        code: 'bad-input',
        fix: [expect.stringContaining('first 16 characters')],
      });
    expect(pinned()).toEqual([]);
  });

  it('refuses further attempts after five wrong ones, even if the key is fetched again', async () => {
    const read = { nodeId: idOf('node1'), masked: masked('A') };
    for (let attempt = 0; attempt < 5; attempt += 1) {
      await fetchKeys('node1');
      expect(thrownBy(() => verifier.confirm({ ...read, typed: readOf('B') }))).toMatchObject({
        code: 'bad-input',
      });
    }
    await fetchKeys('node1');
    expect(thrownBy(() => verifier.confirm({ ...read, typed: readOf('A') }))).toMatchObject({
      message: expect.stringContaining('wrong fingerprint was entered 5 times'),
    });
    expect(pinned()).toEqual([]);
  });

  it('shows a changed key with the pinned one, and replaces it only with hostname, reason and fingerprint', async () => {
    await fetchKeys('node1');
    const nodeId = idOf('node1');
    verifier.confirm({ nodeId, masked: masked('A'), typed: readOf('A') });
    shows.set('node1', keyOf('C'));
    expect(await fetchKeys('node1')).toMatchObject([
      { state: 'changed', masked: masked('C'), pinned: [{ fingerprint: keyOf('A').fingerprint }] },
    ]);
    const read = { nodeId, masked: masked('C'), typed: readOf('C') };
    expect(thrownBy(() => verifier.confirm(read))).toMatchObject({ code: 'host-key-changed' });
    const replacement = { ...read, hostname: 'node1', reason: 'reinstalled\n\u001b[2J' };
    expect(thrownBy(() => verifier.replace({ ...replacement, hostname: 'node2' }))).toMatchObject({
      code: 'bad-input',
    });
    expect(thrownBy(() => verifier.replace({ ...replacement, typed: 'x'.repeat(16) }))).toMatchObject({
      code: 'bad-input',
    });
    expect(pinned()).toEqual([`10.0.0.1:22 ${keyOf('A').fingerprint}`]);
    verifier.replace(replacement);
    expect(pinned()).toEqual([`10.0.0.1:22 ${keyOf('C').fingerprint}`]);
    expect(written()).toEqual([
      `replace host key ${keyOf('A').fingerprint} with ${keyOf('C').fingerprint}: ${oneLine(replacement.reason)} (node1)`,
    ]);
  });

  it("does not confirm a key by the comment in another host's line", async () => {
    await fetchKeys('node1');
    const list = `node2 256 ${keyOf('A').fingerprint} root@node1`;
    expect(verifier.confirmList([idOf('node1')], list)).toMatchObject([{ outcome: 'not-listed' }]);
  });

  it('confirms the matching keys from a list, but not one that differs', async () => {
    await fetchKeys('node1', 'node2', 'node3');
    const ids = ['node1', 'node2', 'node3'].map(idOf);
    const list = `node1 ${keyOf('A').fingerprint}\n10.0.0.2 ${keyOf('Z').fingerprint}\n`;
    expect(verifier.confirmList(ids, list).map(({ outcome }) => outcome)).toEqual([
      'confirmed',
      'differs',
      'not-asked',
    ]);
    expect(verifier.confirmList(ids, 'nothing').map(({ outcome }) => outcome)).toEqual([
      'not-asked',
      'not-listed',
      'not-asked',
    ]);
    expect(pinned()).toEqual([`10.0.0.1:22 ${keyOf('A').fingerprint}`]);
  });
});

describe('a host behind a jump host', () => {
  it('is contacted only after the key of the jump host is pinned', async () => {
    const site = database.stores.sites.list()[0];
    if (site === undefined) throw new Error('no site');
    addHosts(
      { ...database, siteFile: siteFileCodec },
      {
        site: { siteId: site.id },
        login: { credential: 'field' },
        hosts: [{ hostname: 'behind', address: '10.9.0.1', port: 22, jump: 'node1' }],
      },
    );
    shows.set('behind', keyOf('B'));
    const [before] = await fetchKeys('behind');
    expect(before).toMatchObject({
      state: 'unreachable',
      error: { code: 'host-key-unknown', message: expect.stringContaining('node1') },
    });
    expect(JSON.stringify(before)).not.toContain('SHA256');
    await fetchKeys('node1');
    verifier.confirm({ nodeId: idOf('node1'), masked: masked('A'), typed: readOf('A') });
    expect(await fetchKeys('behind')).toMatchObject([{ state: 'unknown', masked: masked('B') }]);
  });
});

describe('a connection test', () => {
  it('logs in only to hosts with a pinned key, and saves their facts', async () => {
    await fetchKeys('node1');
    verifier.confirm({ nodeId: idOf('node1'), masked: masked('A'), typed: readOf('A') });
    const tests = [];
    for await (const one of verifier.test(rootContext(), ['node1', 'node2'].map(idOf))) tests.push(one);
    expect(tests).toContainEqual(expect.objectContaining({ nodeId: idOf('node1'), error: null }));
    expect(tests).toContainEqual(
      expect.objectContaining({
        nodeId: idOf('node2'),
        facts: null,
        error: expect.objectContaining({ code: 'host-key-unknown' }),
      }),
    );
    expect(loggedIn).toEqual(['node1']);
    expect(database.stores.nodes.byId(idOf('node1'))?.facts).not.toBeNull();
  });
});

describe('the connection status of a host', () => {
  const connectionOf = (name: string) => {
    const node = database.stores.nodes.byId(idOf(name));
    return node === null ? null : verifier.connectionStatuses()(node);
  };

  it('reflects the last attempt to connect', async () => {
    expect(connectionOf('node1')).toBe('unverified');
    await fetchKeys('node1', 'node3');
    expect([connectionOf('node1'), connectionOf('node3')]).toEqual(['unverified', 'unreachable']);
    verifier.confirm({ nodeId: idOf('node1'), masked: masked('A'), typed: readOf('A') });
    expect(connectionOf('node1')).toBe('known');
    shows.set('node1', keyOf('C'));
    await fetchKeys('node1');
    expect(connectionOf('node1')).toBe('changed');
    const read = { nodeId: idOf('node1'), masked: masked('C'), typed: readOf('C') };
    verifier.replace({ ...read, hostname: 'node1', reason: 'reinstalled' });
    expect(connectionOf('node1')).toBe('known');
    shows.set('node3', keyOf('D'));
    await fetchKeys('node3');
    expect(connectionOf('node3')).toBe('unverified');
  });

  it.each([
    ['host-unreachable', 'unreachable'],
    ['host-key-unknown', 'unverified'],
    ['host-key-changed', 'changed'],
    ['bad-input', 'unverified'],
    ['not-found', 'unverified'],
  ] as const)('is correct after fetching the key fails with %s', async (code, expected) => {
    checksFail = new MusterError(code, 'shown is SHA256:whole');
    const [seen] = await fetchKeys('node1');
    expect(seen?.error?.code).toBe(code);
    if (code === 'host-key-changed') expect(JSON.stringify(seen)).not.toContain('SHA256');
    expect(connectionOf('node1')).toBe(expected);
  });

  it('does not change when the check is cancelled', async () => {
    const closing = new AbortController();
    const ctx = { ...rootContext(), signal: closing.signal };
    checksFail = new MusterError('host-unreachable', 'cut off');
    fails = new MusterError('host-login', 'cut off');
    closing.abort(new Error('closed'));
    for (const asked of [verifier.keys(ctx, [idOf('node1')]), verifier.test(ctx, [idOf('node1')])]) {
      await expect(asked[Symbol.asyncIterator]().next()).rejects.toBeInstanceOf(Error);
      expect(connectionOf('node1')).toBe('unverified');
    }
  });

  it.each([
    ['host-login', 'refused'],
    ['host-unreachable', 'unreachable'],
    ['host-key-changed', 'changed'],
  ] as const)('is correct after a login fails with %s', async (code, expected) => {
    await fetchKeys('node2');
    verifier.confirm({ nodeId: idOf('node2'), masked: masked('B'), typed: readOf('B') });
    fails = new MusterError(code, 'shown is SHA256:whole');
    for await (const { error } of verifier.test(rootContext(), [idOf('node2')])) {
      expect(error?.code).toBe(code);
      if (code === 'host-key-changed') expect(JSON.stringify(error)).not.toContain('SHA256');
    }
    expect(connectionOf('node2')).toBe(expected);
    fails = null;
    for await (const { error } of verifier.test(rootContext(), [idOf('node2')])) expect(error).toBeNull();
    expect(connectionOf('node2')).toBe('known');
  });
});
