import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { lstat, mkdir, readFile, realpath, rename, rm, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { type Document, isMap, isScalar, isSeq, parseDocument, type YAMLMap, YAMLSeq } from 'yaml';
import { MusterError } from '../../shared/model/error.ts';
import { withCliHint } from '../../shared/model/fix.ts';
import { decodeText } from '../../shared/rules/text/decode.ts';
import { createPrivateFile } from '../platform/private-file.ts';
import type { KubeconfigMerge } from '../ports/cluster-api.ts';
import { rewriteKubeconfig } from './kubeconfig.ts';

const sections = { clusters: 'cluster', users: 'user', contexts: 'context' } as const;

/** Marks the entries that Muster may replace. kubectl keeps extensions when it rewrites the file. */
const EXTENSION = 'muster';

interface Merge extends KubeconfigMerge {
  /** False if another file of KUBECONFIG may set the current context. */
  readonly mayActivate: boolean;
}

/**
 * Adds a cluster, a user and a context to a kubeconfig, or updates those of an earlier merge. Other entries, comments and the current
 * context are kept. The file is replaced atomically.
 * @returns the path of the file.
 * @throws MusterError `bad-input` if a name is taken, or the file is invalid, locked or not writable. Nothing was changed then.
 */
export async function mergeKubeconfig(merge: KubeconfigMerge): Promise<string> {
  const listed = (merge.path === null ? (process.env.KUBECONFIG ?? '').split(delimiter) : [merge.path])
    .filter((path) => path !== '')
    .map((path) => resolve(path));
  // kubectl adds entries to the first file that exists, or else to the last.
  const path = listed.find((one) => existsSync(one)) ?? listed.at(-1) ?? join(homedir(), '.kube', 'config');
  try {
    // An entry would also hide one with the same name in a later file.
    const others = listed.filter((one) => one !== path && existsSync(one));
    for (const other of others) mergedText(await textOf(other), other, { ...merge, mayActivate: false });
    await mkdir(dirname(path), { recursive: true, mode: 0o700 });
    await withLock(path, () => replaceFile(path, { ...merge, mayActivate: others.length === 0 }));
    return path;
  } catch (cause) {
    if (cause instanceof MusterError || !(cause instanceof Error && 'code' in cause)) throw cause;
    throw new MusterError(
      'bad-input',
      `Cannot update ${path} (${String(cause.code)}). Nothing was changed.`,
      {
        fix: 'Check that it is a file, and that you can write to it and to its directory.',
        cause,
      },
    );
  }
}

async function textOf(path: string): Promise<string> {
  return existsSync(path) ? decodeText(await readFile(path)) : '';
}

/** kubectl uses the same lock file. */
async function withLock(path: string, work: () => Promise<void>): Promise<void> {
  const lock = `${path}.lock`;
  await writeFile(lock, '', { flag: 'wx' }).catch((cause: NodeJS.ErrnoException) => {
    if (cause.code !== 'EEXIST') throw cause;
    throw new MusterError('bad-input', `Another program has locked ${path}. Nothing was changed.`, {
      fix: `Try again. If kubectl is not running, delete ${lock}.`,
    });
  });
  try {
    await work();
  } finally {
    await rm(lock, { force: true });
  }
}

async function replaceFile(path: string, merge: Merge): Promise<void> {
  // A link stays a link.
  const real = (await lstat(path).catch(() => null)) === null ? path : await realpath(path);
  const text = mergedText(await textOf(real), path, merge);
  const temporary = `${real}.${randomUUID()}.tmp`;
  await createPrivateFile(temporary, 'the kubeconfig', () => text);
  try {
    await rename(temporary, real);
  } finally {
    await rm(temporary, { force: true });
  }
}

function mergedText(before: string, path: string, merge: Merge): string {
  const { document, top } = readKubeconfig(before, path);
  const own = parseDocument(rewriteKubeconfig(merge.text, { address: null, name: merge.name }));
  for (const [section, kind] of Object.entries(sections)) {
    if (isEmpty(top.get(section, true))) top.set(section, new YAMLSeq());
    const list = top.get(section);
    if (!isSeq(list)) throw notAKubeconfig(path, `"${section}" is not a list`);
    const mark = { name: EXTENSION, extension: { cluster: merge.clusterId } };
    own.setIn([section, 0, kind, 'extensions'], own.createNode([mark]));
    const at = list.items.findIndex((item) => isMap(item) && item.get('name') === merge.name);
    if (at !== -1 && ownerOf(list.getIn([at, kind, 'extensions'])) !== merge.clusterId) {
      throw new MusterError(
        'bad-input',
        `${path} already has another ${kind} named "${merge.name}". Nothing was changed.`,
        {
          fix: [withCliHint('Choose another name', '`--context NAME`')],
        },
      );
    }
    list.flow = false;
    // An existing context is kept, because the user may have set its namespace.
    if (at === -1) list.add(own.getIn([section, 0]));
    else if (kind !== 'context') list.set(at, own.getIn([section, 0]));
  }
  if (merge.mayActivate && isEmpty(top.get('current-context', true)))
    top.set('current-context', own.get('current-context', true));
  const text = document.toString({ lineWidth: 0, indentSeq: false });
  return before.includes('\r\n') ? text.replaceAll('\n', '\r\n') : text;
}

/** The failsafe schema reads every value as a string, so each is written back as it was: `0123` stays `0123`. */
function readKubeconfig(text: string, path: string): { document: Document; top: YAMLMap } {
  const document: Document = parseDocument(text, { schema: 'failsafe' });
  const [problem] = document.errors;
  // The parser's message quotes the text, which has secrets.
  if (problem !== undefined)
    throw notAKubeconfig(path, `line ${problem.linePos?.[0].line} is not valid YAML`);
  if (isEmpty(document.contents))
    document.contents = document.createNode({ apiVersion: 'v1', kind: 'Config' });
  const top = document.contents;
  if (!isMap(top) || !(top.get('kind') === 'Config' || (!top.has('kind') && top.has('clusters'))))
    throw notAKubeconfig(path, 'it has no "kind: Config"');
  top.flow = false;
  return { document, top };
}

function isEmpty(node: unknown): boolean {
  if (!isScalar(node)) return node === null || node === undefined;
  return (
    node.value === '' ||
    node.value === null ||
    (node.type === 'PLAIN' && (node.value === 'null' || node.value === '~'))
  );
}

function ownerOf(extensions: unknown): unknown {
  const items = isSeq(extensions) ? extensions.items.filter(isMap) : [];
  return items.find((item) => item.get('name') === EXTENSION)?.getIn(['extension', 'cluster']);
}

function notAKubeconfig(path: string, why: string): MusterError {
  return new MusterError('bad-input', `${path} is not a kubeconfig: ${why}. Nothing was changed.`, {
    fix: [withCliHint('Fix the file, or choose another one', '`--out FILE`')],
  });
}
