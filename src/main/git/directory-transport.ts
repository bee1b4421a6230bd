import { randomBytes } from 'node:crypto';
import { constants } from 'node:fs';
import { access, lstat, mkdir, open, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { deflateSync, inflateSync } from 'node:zlib';
import { type GitRepository, gitError } from '../../shared/model/gitops.ts';
import { gitProblems } from './git-problems.ts';
import {
  createBudget,
  type GitObject,
  idOf,
  MAX_BYTES,
  type Objects,
  objectTypes,
  readPack,
  withHeader,
} from './objects.ts';
import type { Transport } from './transport.ts';

/**
 * A bare repository on this laptop, as in gitrepository-layout(5). No program is started, because the hooks and the configuration
 * on a USB stick could run anything.
 */
export function directoryTransport(repository: GitRepository): Transport {
  const explain = (words: typeof gitProblems.unreadableDirectory) => (error: unknown) => {
    const isSystemError = error instanceof Error && 'syscall' in error;
    throw isSystemError ? gitError(words(repository, error.message)) : error;
  };

  return {
    fetch: (_ctx, known) =>
      readTip(repository)
        .then(async (tip) => {
          if (tip === null) return null;
          return tip === known?.tip ? known : { tip, objects: await readObjects(repository) };
        })
        .catch(explain(gitProblems.unreadableDirectory)),
    checkWritable: () =>
      access(join(repository.path, 'objects'), constants.W_OK).catch(
        explain(gitProblems.unwritableDirectory),
      ),
    push: (_ctx, { from, to, objects }) =>
      Promise.all(objects.map((object) => writeObject(repository, object)))
        .then(() => moveBranch(repository, from, to))
        .catch(explain(gitProblems.unwritableDirectory)),
  };
}

/** Refuses symbolic links, which could lead out of the repository, and devices, which could be read forever. */
async function pathOf(repository: GitRepository, relative: string): Promise<string> {
  let path = repository.path;
  for (const part of relative.split('/')) {
    path = join(path, part);
    const found = await lstat(path).catch(nullIfMissing);
    if (found !== null && !found.isFile() && !found.isDirectory())
      throw gitError(gitProblems.link(repository, relative));
  }
  return path;
}

async function readText(repository: GitRepository, relative: string): Promise<string | null> {
  return readFile(await pathOf(repository, relative), 'utf8').catch(nullIfMissing);
}

async function readTip(repository: GitRepository): Promise<string | null> {
  const ref = `refs/heads/${repository.branch}`;
  const config = await readText(repository, 'config');
  if (config === null || !/^\s*bare\s*=\s*true\s*$/im.test(config))
    throw gitError(gitProblems.notBare(repository));
  if (/^\s*\[extensions\]/im.test(config) || (await readText(repository, 'objects/info/alternates')) !== null)
    throw gitError(gitProblems.unsupported(repository));
  const packed = async () =>
    (await readText(repository, 'packed-refs'))?.split('\n').find((line) => line.slice(41) === ref);
  return ((await readText(repository, ref)) ?? (await packed()))?.slice(0, 40) ?? null;
}

async function readObjects(repository: GitRepository): Promise<Objects> {
  const [spend, spendOnFiles] = [createBudget(), createBudget()];
  const objects: Objects = new Map();
  const directories = (await readdir(await pathOf(repository, 'objects'))).filter((name) =>
    /^(pack|[0-9a-f]{2})$/.test(name),
  );
  for (const directory of directories) {
    const names = await readdir(await pathOf(repository, `objects/${directory}`));
    // macOS adds files named "._…" on a USB stick.
    for (const name of names.filter((each) => /^(\w[\w-]*\.pack|[0-9a-f]{38})$/.test(each))) {
      const path = await pathOf(repository, `objects/${directory}/${name}`);
      spendOnFiles((await lstat(path)).size);
      const read = directory === 'pack' ? readPack : readLoose;
      for (const [id, object] of read(await readFile(path), spend)) objects.set(id, object);
    }
  }
  return objects;
}

async function writeObject(repository: GitRepository, object: GitObject): Promise<void> {
  const id = idOf(object);
  const path = await pathOf(repository, `objects/${id.slice(0, 2)}/${id.slice(2)}`);
  if ((await lstat(path).catch(nullIfMissing)) !== null) return;
  await mkdir(dirname(path), { recursive: true });
  // `git gc` removes files with this prefix if a crash leaves them behind.
  const temporary = join(dirname(path), `tmp_obj_${randomBytes(6).toString('hex')}`);
  try {
    await writeFile(temporary, deflateSync(withHeader(object)), { flag: 'wx', flush: true });
    await rename(temporary, path);
  } finally {
    await rm(temporary, { force: true });
  }
}

/** Takes the same lock as Git. */
async function moveBranch(
  repository: GitRepository,
  from: string,
  to: string,
): Promise<'pushed' | 'outdated'> {
  const path = await pathOf(repository, `refs/heads/${repository.branch}`);
  const lock = `${path}.lock`;
  await mkdir(dirname(path), { recursive: true });
  const file = await open(lock, 'wx').catch((error: unknown) => {
    throw codeOf(error) === 'EEXIST' ? gitError(gitProblems.locked(repository, lock)) : error;
  });
  let isMoved = false;
  try {
    await file
      .writeFile(`${to}\n`)
      .then(() => file.sync())
      .finally(() => file.close());
    if ((await readTip(repository)) !== from) return 'outdated';
    await rename(lock, path);
    isMoved = true;
    return 'pushed';
  } finally {
    if (!isMoved) await rm(lock, { force: true });
  }
}

function readLoose(file: Buffer, spend: (bytes: number) => number): Objects {
  const content = inflateSync(file, { maxOutputLength: MAX_BYTES });
  spend(content.length);
  const type = objectTypes.find((each) => content.toString('latin1', 0, 7).startsWith(`${each} `));
  if (type === undefined) throw new Error('an object has an unknown type');
  const object = { type, data: content.subarray(content.indexOf(0) + 1) };
  return new Map([[idOf(object), object]]);
}

function codeOf(error: unknown): unknown {
  return error instanceof Error && 'code' in error ? error.code : undefined;
}

function nullIfMissing(error: unknown): null {
  if (codeOf(error) === 'ENOENT') return null;
  throw error;
}
