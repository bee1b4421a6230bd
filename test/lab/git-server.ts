import { existsSync } from 'node:fs';
import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { CallContext } from '../../src/main/platform/call-context.ts';
import { mirror, suite } from './base-recipe.ts';
import type { Lab, LabHost } from './lab.ts';
import { withLock } from './lock.ts';
import { cacheRoot, hostPaths, labPaths } from './paths.ts';
import { run } from './run-command.ts';

const PATH = '/srv/git/fleet.git';
const CLONE = '/root/fleet';

/** Debian's Git on a lab host. The user `git` has the lab's key and git-shell, so it can run nothing but Git. */
export class GitServer {
  readonly path = PATH;
  readonly url: string;
  readonly host: LabHost;
  readonly #lab: Lab;

  private constructor(lab: Lab, host: string) {
    this.#lab = lab;
    this.host = lab.host(host);
    this.url = `ssh://git@${this.host.address}${PATH}`;
  }

  static async install(ctx: CallContext, lab: Lab, host: string): Promise<GitServer> {
    await installGit(ctx, lab, host);
    await lab.sh(
      host,
      `useradd --system --create-home --home-dir /srv/git --shell /usr/bin/git-shell --password '*' git
      cp -r ~keyed/.ssh /srv/git/
      git init --quiet --bare -b main ${PATH}
      chown -R git: /srv/git
      git config --global safe.directory '*'
      git config --global user.name Ada
      git config --global user.email ada@example.com
      git init --quiet -b main ${CLONE}`,
    );
    return new GitServer(lab, host);
  }

  /** Commits files as a colleague would. */
  async push(files: Readonly<Record<string, string>>): Promise<void> {
    const writes = Object.entries(files).map(
      ([name, text]) => `mkdir -p "$(dirname ${name})"; echo ${btoa(text)} | base64 -d >${name}`,
    );
    await this.#lab.sh(
      this.host.name,
      `cd ${CLONE}
      [ -z "$(git ls-remote ${PATH})" ] || git pull --quiet --ff-only ${PATH} main
      ${writes.join('\n')}
      git add .; git commit --quiet -m 'Change by a colleague'; git push --quiet ${PATH} main
      chown -R git: ${PATH}`,
    );
  }

  git(words: string): Promise<string> {
    return this.#lab.sh(this.host.name, `git -C ${PATH} ${words}`);
  }

  /** Makes the server reject every push with this message, or accept pushes again. */
  async protect(message: string | null): Promise<void> {
    const hook = `${PATH}/hooks/pre-receive`;
    const script = `printf '#!/bin/sh\\necho "%s"\\nexit 1\\n' '${message}' >${hook}; chmod +x ${hook}`;
    await this.#lab.sh(this.host.name, message === null ? `rm ${hook}` : script);
  }
}

/** Hosts have no Git, like a plain server. The package's programs need only libraries that they have. */
async function installGit(ctx: CallContext, lab: Lab, host: string): Promise<void> {
  const tree = join(cacheRoot(), `git-${suite}`);
  await withLock(ctx, { file: join(cacheRoot(), 'locks', 'git.lock'), what: 'the Git package' }, async () => {
    if (existsSync(tree)) return;
    const unfinished = `${tree}.unfinished`;
    await rm(unfinished, { recursive: true, force: true });
    await run('mmdebstrap', ['--variant=extract', '--include=git', suite, unfinished, mirror()], ctx);
    await rename(unfinished, tree);
  });
  const { root } = hostPaths(labPaths(lab.name), host);
  const programs = (await readdir(join(tree, 'usr/bin'))).filter((name) => name.startsWith('git'));
  await run('cp', ['-a', ...programs.map((name) => join(tree, 'usr/bin', name)), join(root, 'usr/bin')]);
  for (const directory of ['usr/lib/git-core', 'usr/share/git-core']) {
    await mkdir(join(root, directory), { recursive: true });
    await run('cp', ['-aT', join(tree, directory), join(root, directory)]);
  }
}
