import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { createGit } from '../../src/main/git/create-git.ts';
import { rootContext, withDeadline } from '../../src/main/platform/call-context.ts';
import { GitServer } from '../lab/git-server.ts';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { byKey, credentialOf, errorOf, hostTarget, remoteHarness } from '../support/remote-harness.ts';

const name = `test-git-${process.pid}`;
const at = { host: 'server-1', path: '/srv/git/fleet.git', branch: 'main' };

describe.skipIf(process.getuid?.() !== 0)('Git over SSH (skipped without root: hosts need it)', () => {
  let lab: Lab;
  let server: GitServer;

  beforeAll(async () => {
    lab = await createLab({ name, servers: 1, agents: 0, jump: true });
    server = await GitServer.install(rootContext(), lab, 'server-1');
    await server.push({ 'a.yaml': 'a: 1\n' });
  });
  afterAll(() => removeLab(name));

  function connect(user: string, { confirm = true } = {}) {
    const secrets = { 'credential-key/cred': readFileSync(lab.keyPath, 'utf8') };
    const { hosts, ctx } = remoteHarness({ secrets, confirm });
    onTestFinished(() => hosts.close());
    const targetOf = (host: string, login: string, jump: Parameters<typeof hostTarget>[2] = null) =>
      hostTarget({ ...lab.host(host), port: 22 }, credentialOf({ user: login, auth: byKey }), jump);
    const git = createGit({ hosts, targetOf: (host) => targetOf(host, user, targetOf('jump', 'keyed')) });
    const push = async (content: string) => {
      const { tip: parent } = await git.readBranch(ctx, at);
      const request = { parent, path: 'a.yaml', content, message: 'Edit\n', author: 'M <m@example.com>' };
      return (await git.commit(ctx, at, request)).push(ctx);
    };
    return { git, ctx, push };
  }

  test('pushes to git-shell behind a jump host, and reads the branch back', async () => {
    const content = randomBytes(400_000).toString('hex');
    expect(await connect('git').push(content)).toBe('pushed');
    const { git, ctx } = connect('git');
    const branch = await git.readBranch(ctx, at);
    expect(branch.readFile(branch.tip, 'a.yaml') === content).toBe(true);
    expect(await server.git('fsck --strict')).toBe('');
  });

  test('frees its session after every request', async () => {
    const { git, ctx } = connect('git');
    await withDeadline(ctx, { ms: 120_000, what: 'Reading' }, async (limited) => {
      for (let count = 0; count < 12; count += 1) {
        await git.readBranch(limited, at);
        await git.checkWritable(limited, at);
      }
    });
  });

  test('does not talk to a server whose key is not confirmed', async () => {
    const { git, ctx } = connect('git', { confirm: false });
    expect((await errorOf(git.readBranch(ctx, at))).code).toBe('host-key-unknown');
  });

  test('names a wrong path, a protected branch and a login without write access', async () => {
    const { git, ctx, push } = connect('git');
    expect((await errorOf(git.readBranch(ctx, { ...at, path: 'none.git' }))).message).toContain(
      "'none.git' does not appear to be a git repository",
    );
    await server.protect('main is protected');
    expect((await errorOf(push('b: 1\n'))).message).toContain(
      'main is protected (pre-receive hook declined).',
    );
    await server.protect(null);
    await lab.sh('server-1', "chmod a+rx /srv/git; git config --system safe.directory '*'");
    expect((await errorOf(connect('keyed').push('b: 1\n'))).message).toMatch(
      /rejected the push.*unpacker error/,
    );
  });

  test('says that the server is down', async () => {
    await lab.sh('server-1', 'systemctl stop ssh');
    const { git, ctx } = connect('git');
    const { code, message } = await errorOf(git.readBranch(ctx, at));
    expect([code, message]).toEqual(['git', expect.stringContaining('server-1')]);
  });
});
