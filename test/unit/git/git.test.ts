import { createHash, randomBytes } from 'node:crypto';
import { chmodSync, existsSync, mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deflateSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { createGit } from '../../../src/main/git/create-git.ts';
import {
  createBudget,
  idOf,
  MAX_BYTES,
  readPack,
  TooLargeError,
  writePack,
} from '../../../src/main/git/objects.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import type { SigningKey } from '../../../src/main/ports/git.ts';
import type { HostTarget } from '../../../src/main/ports/host-target.ts';
import type { GitSessions } from '../../../src/main/ports/hosts.ts';
import { createRepository, createSigningKey, localGitSessions } from '../../support/git-repository.ts';

const ctx = rootContext();
const FILE = 'clusters/édge/kustomization.yaml';
const files = { [FILE]: 'resources:\r\n  - a\r\n', 'README.md': 'Fleet\n' };

function setUp(host: string | undefined, repo = createRepository(files), hosts = localGitSessions) {
  const git = createGit({ hosts, targetOf: () => ({}) as HostTarget });
  const at = { ...(host && { host }), path: repo.path, branch: 'main' };
  const commit = async (content = 'new\n', signingKey?: SigningKey) => {
    const { tip: parent } = await git.readBranch(ctx, at);
    return git.commit(ctx, at, {
      parent,
      path: FILE,
      content,
      message: 'Edit\n',
      author: 'M <m@example.com>',
      signingKey,
    });
  };
  return { repo, git, at, commit };
}

describe.each([
  ['on a server', 'git-1'],
  ['on the laptop', undefined],
])('a repository %s', (_, host) => {
  test('gets a valid commit that changes one file and keeps its mode', async () => {
    const { repo, commit } = setUp(host);
    chmodSync(join(repo.clone, FILE), 0o755);
    repo.push({});
    const content = `${randomBytes(100_000).toString('hex')}\n`;
    const made = await commit(content);
    expect(await made.push(ctx)).toBe('pushed');
    expect(repo.tip()).toBe(made.id);
    expect(repo.git('show', `main:${FILE}`)).toBe(content);
    expect(repo.git('diff', '--raw', 'main~', 'main')).toMatch(/^:100755 100755 .*\n$/);
    expect(repo.git('fsck', '--strict')).toBe('');
  });

  test('never overwrites a commit that was pushed in the meantime', async () => {
    const { repo, commit } = setUp(host);
    const made = await commit();
    repo.push({ 'README.md': 'Changed\n' });
    const theirs = repo.tip();
    expect(await made.push(ctx)).toBe('outdated');
    expect(repo.tip()).toBe(theirs);
    expect(await (await commit()).push(ctx)).toBe('pushed');
  });

  test.each(['true', 'false'])('is read from packs with deltas (offsets: %s)', async (useOffsets) => {
    const { repo, git, at } = setUp(host);
    const long = randomBytes(70_000).toString('hex');
    const versions = [1, 2, 3].map((number) => {
      const content = `${long}\nversion: ${number}\n${long.slice(number)}`;
      repo.push({ [FILE]: content });
      return { id: repo.tip(), content };
    });
    repo.git('-c', `repack.useDeltaBaseOffset=${useOffsets}`, 'gc', '--aggressive');
    const branch = await git.readBranch(ctx, at);
    expect(branch.history.size).toBe(4);
    for (const { id, content } of versions) expect(branch.readFile(id, FILE) === content).toBe(true);
  });

  test('does not follow a symbolic link in the tree', async () => {
    const { repo, git, at } = setUp(host);
    symlinkSync('/etc/passwd', join(repo.clone, 'link.yaml'));
    repo.push({});
    const branch = await git.readBranch(ctx, at);
    expect(() => branch.readFile(branch.tip, 'link.yaml')).toThrow('is not a UTF-8 text file');
    expect(branch.readFile(branch.tip, 'README.md/x')).toBeNull();
  });

  test('names a missing branch, a missing repository and an unsupported format', async () => {
    const { repo, git, at } = setUp(host);
    await expect(git.readBranch(ctx, { ...at, branch: 'mai' })).rejects.toThrow('has no branch mai.');
    await expect(git.readBranch(ctx, { ...at, path: `${repo.root}/none` })).rejects.toThrow(
      /does not appear to be a git repository|There is no bare Git repository/,
    );
    const { path } = createRepository(files, '--object-format=sha256');
    await expect(git.readBranch(ctx, { ...at, path })).rejects.toThrow('such as SHA-256');
  });
});

describe('a signing key', () => {
  test.each(['ed25519', 'ecdsa', 'rsa'])('of type %s makes a commit that Git verifies', async (type) => {
    const { repo, commit } = setUp('git-1');
    const { privateKey, trust } = createSigningKey(repo.root, type, 'open sesame');
    await (await commit('é\n', { privateKey, passphrase: 'open sesame' })).push(ctx);
    repo.git(...trust, 'verify-commit', 'main');
    expect(repo.git('fsck', '--strict')).toBe('');
  });

  test('is refused before a push if it is public, damaged or locked', () => {
    const { repo, git } = setUp('git-1');
    const { privateKey, publicKey } = createSigningKey(repo.root, 'ed25519', 'open sesame');
    for (const other of [publicKey, 'hunter2', ''])
      expect(() => git.checkSigningKey({ privateKey: other })).toThrow('is not a private');
    for (const passphrase of [undefined, 'wrong'])
      expect(() => git.checkSigningKey({ privateKey, passphrase })).toThrow('missing or wrong');
  });
});

describe('a Git server', () => {
  test('sends its objects once, although several steps read the branch at the same time', async () => {
    let wants = 0;
    const openGit: GitSessions['openGit'] = async (...args) => {
      const session = await localGitSessions.openGit(...args);
      const send = (request: Buffer) => {
        wants += Number(request.includes('want'));
        session.send(request);
      };
      return { ...session, send };
    };
    const { repo, git, at } = setUp('git-1', undefined, { openGit });
    await Promise.all([1, 2, 3].map(() => git.readBranch(ctx, at)));
    expect(wants).toBe(1);
    repo.push({ 'README.md': 'Changed\n' });
    await Promise.all([1, 2, 3].map(() => git.readBranch(ctx, at)));
    expect(wants).toBe(2);
  });

  test('has its reason for a rejection shown, without terminal escapes', async () => {
    const { repo, commit } = setUp('git-1');
    repo.hook('pre-receive', String.raw`printf '\033[2Jmain is protected\n'; exit 1`);
    await expect((await commit()).push(ctx)).rejects.toThrow(
      `rejected the push to branch main of git-1:${repo.path}: [U+001B][2Jmain is protected (pre-receive hook declined).`,
    );
    expect(repo.subjects()).toHaveLength(1);
  });

  test.each([
    ['a greeting', 'Welcome to git-1\n', 'Welcome to git-1'],
    ['an error packet', '0015ERR access denied', 'access denied'],
    ['half a packet', '00ffabc', 'the server closed the connection'],
  ])('that answers with %s gets one sentence', async (_, answer, reason) => {
    const chunks = [Buffer.from(answer)];
    const hosts: GitSessions = {
      openGit: async () => ({
        read: async () => chunks.shift() ?? null,
        send: () => undefined,
        close: () => undefined,
        stderr: () => '',
      }),
    };
    const { git, at } = setUp('git-1', undefined, hosts);
    await expect(git.checkWritable(ctx, at)).rejects.toThrow(
      `Cannot push to the Git repository git-1:${at.path}: ${reason}.`,
    );
  });

  test('cannot fill the memory with empty packets', async () => {
    const chunks = [Buffer.from('0004'.repeat(600_000))];
    const session = {
      read: async () => chunks.shift() ?? null,
      send: () => undefined,
      close: () => undefined,
      stderr: () => '',
    };
    const { git, at } = setUp('git-1', undefined, { openGit: async () => session });
    await expect(git.readBranch(ctx, at)).rejects.toThrow('is too large');
  });

  test('cannot send a pack that needs a pass for each delta', () => {
    const blob = (byte: number) => ({ type: 'blob' as const, data: Buffer.from([byte]) });
    const packOf = (count: number) => {
      const base = writePack([blob(count)]);
      base.writeUInt32BE(count + 1, 8);
      const deltas = Array.from({ length: count }, (_, byte) => [
        Buffer.from(`74${idOf(blob(byte + 1))}`, 'hex'),
        deflateSync(Buffer.from([1, 1, 1, byte])),
      ]);
      const body = Buffer.concat([base.subarray(0, 12), ...deltas.flat(), base.subarray(12, -20)]);
      return Buffer.concat([body, createHash('sha1').update(body).digest()]);
    };
    expect(readPack(packOf(50)).size).toBe(51);
    expect(() => readPack(packOf(200))).toThrow('too many deltas');
  });

  test('cannot send a damaged pack, or one that fills the memory', () => {
    const pack = writePack([{ type: 'blob', data: Buffer.alloc(100_000) }]);
    const spend = createBudget();
    spend(MAX_BYTES - 50_000);
    expect(() => readPack(pack, spend)).toThrow(TooLargeError);
    expect(() => readPack(pack.fill(0xff, 20, 24))).toThrow('checksum');
  });
});

describe('a repository on a USB stick', () => {
  test('cannot run its hooks on the laptop', async () => {
    const { repo, commit } = setUp(undefined);
    for (const name of ['pre-receive', 'reference-transaction']) repo.hook(name, `touch ${repo.root}/ran`);
    await (await commit()).push(ctx);
    expect(existsSync(`${repo.root}/ran`)).toBe(false);
  });

  test('cannot make Muster write outside of it', async () => {
    const { repo, commit } = setUp(undefined);
    const made = await commit();
    const outside = join(repo.root, 'outside');
    mkdirSync(outside);
    repo.git('pack-refs', '--all');
    rmSync(join(repo.path, 'refs/heads'), { recursive: true });
    symlinkSync(outside, join(repo.path, 'refs/heads'));
    await expect(made.push(ctx)).rejects.toThrow('symbolic link');
    expect(readdirSync(outside)).toEqual([]);
  });

  test("keeps another program's lock", async () => {
    const { repo, commit } = setUp(undefined);
    const lock = join(repo.path, 'refs/heads/main.lock');
    writeFileSync(lock, '');
    await expect((await commit()).push(ctx)).rejects.toThrow('Another program has locked branch main');
    expect(existsSync(lock)).toBe(true);
  });

  test('is refused if it has a working tree', async () => {
    const { repo, git, at } = setUp(undefined);
    await expect(git.readBranch(ctx, { ...at, path: join(repo.clone, '.git') })).rejects.toThrow(
      'no bare Git',
    );
  });
});
