import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { GitSessions } from '../../src/main/ports/hosts.ts';

const env = {
  PATH: process.env.PATH,
  GIT_CONFIG_GLOBAL: '/dev/null',
  GIT_CONFIG_NOSYSTEM: '1',
  ...{ GIT_AUTHOR_NAME: 'Ada', GIT_AUTHOR_EMAIL: 'ada@example.com' },
  ...{ GIT_COMMITTER_NAME: 'Ada', GIT_COMMITTER_EMAIL: 'ada@example.com' },
};

/** A real bare repository, and a colleague's clone of it. Both are deleted after the test. */
export function createRepository(files: Readonly<Record<string, string>>, ...initOptions: readonly string[]) {
  const root = mkdtempSync(join(tmpdir(), 'muster-git-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const [path, clone] = [join(root, 'fleet.git'), join(root, 'clone')];
  const run = (...args: string[]) => execFileSync('git', args, { env, encoding: 'utf8', stdio: 'pipe' });
  const git = (...args: string[]) => run('-C', path, ...args);
  const inClone = (...args: string[]) => run('-C', clone, ...args);
  const commit = (changed: typeof files) => {
    for (const [name, content] of Object.entries(changed)) {
      mkdirSync(dirname(join(clone, name)), { recursive: true });
      writeFileSync(join(clone, name), content);
    }
    inClone('add', '.');
    inClone('commit', '-m', 'Change by a colleague');
    inClone('push', path, 'main');
  };
  run('init', '--bare', '-b', 'main', ...initOptions, path);
  run('init', '-b', 'main', ...initOptions, clone);
  commit(files);
  return {
    root,
    path,
    clone,
    git,
    inClone,
    tip: () => git('rev-parse', 'main').trim(),
    subjects: () => git('log', '--format=%s', 'main').trimEnd().split('\n'),
    push: (changed: typeof files) => {
      inClone('pull', '--ff-only', path, 'main');
      commit(changed);
    },
    hook: (name: string, script: string) =>
      writeFileSync(join(path, 'hooks', name), `#!/bin/sh\n${script}\n`, { mode: 0o755 }),
  };
}

/** A new SSH key, and the option that makes Git trust its signatures. */
export function createSigningKey(directory: string, type = 'ed25519', passphrase = '') {
  const path = join(directory, 'signing-key');
  execFileSync('ssh-keygen', ['-q', '-t', type, '-N', passphrase, '-a', '1', '-f', path]);
  const publicKey = readFileSync(`${path}.pub`, 'utf8');
  writeFileSync(`${path}.allowed`, `* ${publicKey}`);
  const trust = ['-c', `gpg.ssh.allowedSignersFile=${path}.allowed`];
  return { privateKey: readFileSync(path, 'utf8'), publicKey, trust };
}

/** Starts the real git-upload-pack and git-receive-pack on this machine, as sshd would. */
export const localGitSessions: GitSessions = {
  openGit: async (_ctx, _target, { service, path }) => {
    const child = spawn('git', [service.slice('git-'.length), path], { env });
    let stderr = '';
    child.stderr.on('data', (chunk) => {
      stderr += chunk;
    });
    child.stdin.on('error', () => undefined);
    const closed = once(child, 'close');
    const chunks = child.stdout[Symbol.asyncIterator]();
    return {
      read: async () => (await chunks.next()).value ?? closed.then(() => null),
      send: (request) => void child.stdin.end(request),
      stderr: () => stderr,
      close: () => void child.stdout.destroy(),
    };
  },
};
