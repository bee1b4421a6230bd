import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { MusterError } from '../../../shared/model/error.ts';
import { detectFormat, isInventoryPath } from '../../../shared/rules/import/import-hosts.ts';
import type { SourceFile } from '../../../shared/rules/import/source.ts';
import { readSiteText } from '../sites/site-file-text.ts';

/**
 * Reads host lists. A directory stands for its files, and an inventory includes the `group_vars` and `host_vars` next to it.
 * @throws MusterError `bad-input` if a file is missing, unreadable, too large or not text.
 */
export async function readImportFiles(paths: readonly string[]): Promise<readonly SourceFile[]> {
  const files = new Map<string, SourceFile>();
  const add = async (directory: string, name: string) => {
    const file = { name, text: await readText(join(directory, name)) };
    files.set(resolve(directory, name), file);
    return file;
  };
  const addBelow = async (directory: string, prefix: string) => {
    for (const name of await namesBelow(directory, prefix)) await add(directory, name);
  };
  for (const path of paths) {
    if (await isDirectory(path)) {
      await addBelow(path, '');
      continue;
    }
    const format = detectFormat((await add(dirname(path), basename(path))).text);
    if (format !== 'ini' && format !== 'yaml') continue;
    for (const prefix of ['group_vars/', 'host_vars/']) await addBelow(dirname(path), prefix);
  }
  return [...files.values()];
}

async function isDirectory(path: string): Promise<boolean> {
  return (await stat(path).catch(() => null))?.isDirectory() === true;
}

async function namesBelow(directory: string, prefix: string): Promise<readonly string[]> {
  const path = join(directory, prefix);
  if (!isInventoryPath(prefix) || !(await isDirectory(path))) return [];
  const entries = await readdir(path).catch((cause: unknown) => {
    throw new MusterError('bad-input', `Cannot read the directory ${path}.`, {
      fix: 'Give your user read access to it.',
      cause,
    });
  });
  const names: string[] = [];
  for (const name of entries.toSorted().map((entry) => prefix + entry)) {
    if (await isDirectory(join(directory, name))) names.push(...(await namesBelow(directory, `${name}/`)));
    else if (isInventoryPath(name)) names.push(name);
  }
  return names;
}

async function readText(path: string): Promise<string> {
  const refuse = (reason: string, cause?: unknown) =>
    new MusterError('bad-input', `${path} ${reason}.`, {
      fix: 'Give the path of an inventory or a host list.',
      cause,
    });
  return (await readSiteText(path, refuse)).text;
}
