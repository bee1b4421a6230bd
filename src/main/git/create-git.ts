import { isUtf8 } from 'node:buffer';
import { MusterError } from '../../shared/model/error.ts';
import { type GitRepository, gitError } from '../../shared/model/gitops.ts';
import type { Commit } from '../../shared/rules/gitops/history.ts';
import type { CallContext } from '../platform/call-context.ts';
import type { Branch, CommitRequest, Git } from '../ports/git.ts';
import type { HostTarget } from '../ports/host-target.ts';
import type { GitSessions } from '../ports/hosts.ts';
import { directoryTransport } from './directory-transport.ts';
import { gitProblems } from './git-problems.ts';
import {
  findEntry,
  type GitObject,
  idOf,
  MAX_BYTES,
  type Objects,
  parseCommit,
  TooLargeError,
  type TreeEntry,
} from './objects.ts';
import { signatureOf } from './signature.ts';
import { sshTransport } from './ssh-transport.ts';
import type { Snapshot, Transport } from './transport.ts';

/** Larger files would block the app while they are parsed as YAML. */
const MAX_FILE_BYTES = 1024 * 1024;

const keyOf = ({ host, path, branch }: GitRepository) => JSON.stringify([host, path, branch]);

export interface GitDeps {
  readonly hosts: GitSessions;
  /** @throws MusterError if the site has no such host, or no login for it. */
  readonly targetOf: (hostname: string) => HostTarget;
}

/** Keeps the last state of each branch in memory, and fetches again only if the branch has moved. */
export function createGit({ hosts, targetOf }: GitDeps): Git {
  const snapshots = new Map<string, Snapshot>();
  const inFlight = new Map<string, Promise<unknown>>();

  async function use<T>(
    ctx: CallContext,
    repository: GitRepository,
    work: (transport: Transport) => Promise<T>,
  ): Promise<T> {
    const { host } = repository;
    const transport =
      host === undefined ? directoryTransport(repository) : sshTransport(hosts, targetOf(host), repository);
    try {
      return await work(transport);
    } catch (error) {
      if (error instanceof MusterError || ctx.signal.aborted) throw error;
      if (error instanceof TooLargeError)
        throw gitError(gitProblems.tooLarge(repository, MAX_BYTES / 2 ** 20));
      throw gitError(gitProblems.damaged(repository, error instanceof Error ? error.message : String(error)));
    }
  }

  async function fetch(ctx: CallContext, repository: GitRepository): Promise<Snapshot> {
    const key = keyOf(repository);
    const snapshot = await use(ctx, repository, (transport) => transport.fetch(ctx, snapshots.get(key)));
    if (snapshot === null) throw gitError(gitProblems.noBranch(repository));
    snapshots.set(key, snapshot);
    return snapshot;
  }

  return {
    readBranch: async (ctx, repository) => {
      // Steps read at the same time. Only the first should download the objects. The others still ask for the tip
      // afterwards, because a fetch that started earlier can lack a commit that they have pushed or seen in the cluster.
      const key = keyOf(repository);
      const first = inFlight.get(key);
      if (first !== undefined) await first;
      const snapshot = fetch(ctx, repository);
      const forget = () => inFlight.delete(key);
      if (!inFlight.has(key)) inFlight.set(key, snapshot.then(forget, forget));
      return toBranch(await snapshot, repository);
    },
    checkWritable: (ctx, repository) => use(ctx, repository, (transport) => transport.checkWritable(ctx)),
    checkSigningKey: (key) => void signatureOf('', key),
    commit: async (ctx, repository, request) => {
      const snapshot = snapshots.get(keyOf(repository)) ?? (await fetch(ctx, repository));
      const trees = new Trees(snapshot.objects, repository);
      const { id, objects } = buildCommit(trees, request, ctx.clock.now());
      const update = { from: request.parent, to: id, objects };
      const push = async (pushing: CallContext) => {
        try {
          const result = await use(pushing, repository, (transport) => transport.push(pushing, update));
          // Only a fetch that finds the branch at this commit uses the snapshot.
          const all = new Map([...snapshot.objects, ...objects.map((each) => [idOf(each), each] as const)]);
          if (result === 'pushed') snapshots.set(keyOf(repository), { tip: id, objects: all });
          return result;
        } catch (error) {
          // Servers have many ways to say that another push came first.
          const now = await fetch(pushing, repository).catch(() => null);
          if (now === null || now.tip === request.parent) throw error;
          return 'outdated';
        }
      };
      return { id, push };
    },
  };
}

function toBranch({ tip, objects }: Snapshot, repository: GitRepository): Branch {
  const trees = new Trees(objects, repository);
  const history = new Map<string, Commit>();
  for (const [id, { type, data }] of objects) if (type === 'commit') history.set(id, parseCommit(id, data));
  return {
    tip,
    history,
    has: (commitId, path) => trees.walk(commitId, path) !== null,
    readFile: (commitId, path) => {
      const entry = trees.walk(commitId, path)?.at(-1)?.entry;
      if (entry === undefined) return null;
      const data = entry.mode.startsWith('100') ? trees.read(entry.id) : null;
      if (data === null || data.length > MAX_FILE_BYTES || !isUtf8(data))
        throw gitError(gitProblems.notText(repository, path));
      return data.toString();
    },
  };
}

class Trees {
  readonly #objects: Objects;
  readonly #repository: GitRepository;

  constructor(objects: Objects, repository: GitRepository) {
    this.#objects = objects;
    this.#repository = repository;
  }

  read(id: string): Buffer {
    const object = this.#objects.get(id);
    if (object === undefined) throw gitError(gitProblems.damaged(this.#repository, 'an object is missing'));
    return object.data;
  }

  /** Each tree from the root to the path, with the entry that leads on. Null if the path does not exist. */
  walk(commitId: string, path: string): readonly { tree: Buffer; entry: TreeEntry }[] | null {
    const steps = [];
    let next = { id: parseCommit(commitId, this.read(commitId)).tree, mode: '40000' };
    for (const name of path.split('/')) {
      if (Number(next.mode) !== 40000) return null;
      const tree = this.read(next.id);
      const entry = findEntry(tree, name);
      if (entry === null) return null;
      steps.push({ tree, entry });
      next = entry;
    }
    return steps;
  }
}

/** Only one id is replaced in each tree, so modes, order and all other files stay as they are. */
function buildCommit(trees: Trees, request: CommitRequest, nowMs: number) {
  const { parent, path, content, message, author, signingKey } = request;
  const steps = trees.walk(parent, path);
  if (steps === null) throw new Error(`commit ${parent} has no file ${path}`);
  const objects: GitObject[] = [];
  const add = (type: GitObject['type'], data: Buffer) => {
    objects.push({ type, data });
    return idOf({ type, data });
  };
  let child = add('blob', Buffer.from(content));
  for (const { tree, entry } of steps.toReversed()) {
    const copy = Buffer.from(tree);
    copy.write(child, entry.offset, 'hex');
    child = add('tree', copy);
  }
  const identity = `${author} ${Math.floor(nowMs / 1000)} +0000`;
  const headers = [`tree ${child}`, `parent ${parent}`, `author ${identity}`, `committer ${identity}`];
  const text = () => `${headers.join('\n')}\n\n${message}`;
  // The signature covers the commit without this header (gitformat-signature(5)).
  if (signingKey !== undefined)
    headers.push(`gpgsig ${signatureOf(text(), signingKey).replaceAll('\n', '\n ')}`);
  return { id: add('commit', Buffer.from(text())), objects };
}
