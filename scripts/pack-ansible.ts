import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, posix, sep } from 'node:path';
import { unzipSync } from 'fflate';
import { create, list } from 'tar';
import { parse, stringify } from 'yaml';
import { playbookNames } from '../src/main/ports/playbook-runner.ts';
import { ansiblePins, type PackagePins, type Pin } from './ansible-pins.ts';

/** Content by path, with forward slashes. */
type Files = Map<string, Uint8Array>;

const root = join(import.meta.dirname, '..');
const downloads = join(root, 'node_modules', '.cache', 'muster-wheels');
export const packagesDirectory = join(root, 'resources', 'ansible');

const sha256 = (content: Uint8Array | string) => createHash('sha256').update(content).digest('hex');

/**
 * Builds the Ansible packages that Muster copies to hosts: ansible-core, its libraries, the launcher and the playbooks. Does nothing if they are
 * up to date. The same sources give the same bytes, so a host needs one copy per version of Muster.
 * @throws Error if pip is missing or a download does not have its pinned checksum.
 */
export function packAnsible(): void {
  const own = readOwnFiles();
  const script = readFileSync(join(root, 'scripts', 'pack-ansible.ts'));
  const sums = [...own].map(([path, content]) => [path, sha256(content)]);
  const sources = sha256(JSON.stringify([ansiblePins, sha256(script), sums]));
  const manifest = join(packagesDirectory, 'packages.json');
  const packed = existsSync(manifest) ? readFileSync(manifest, 'utf8') : '';
  const isIntact = (path: string) => existsSync(path) && packed.includes(sha256(readFileSync(path)));
  if (
    packed.includes(sources) &&
    ansiblePins.every((each) => isIntact(join(packagesDirectory, fileOf(each))))
  )
    return;

  const licenses: Files = new Map();
  const packages = ansiblePins.map((each) => {
    const files = new Map([...own, ...download(each).flatMap(({ pin, path }) => [...select(pin, path)])]);
    dropCollectionRedirects(files);
    dropSettingDescriptions(files);
    for (const [path, content] of files) if (path.startsWith('licenses/')) licenses.set(path, content);
    const archive = pack(files);
    const file = fileOf(each);
    replaceFile(join(packagesDirectory, file), archive);
    return { oldestPython: each.oldestPython, file, sha256: sha256(archive), sizeBytes: archive.length };
  });
  for (const [path, content] of licenses) replaceFile(join(packagesDirectory, path), content);
  replaceFile(manifest, `${JSON.stringify({ sources, packages }, null, 2)}\n`);
}

function fileOf({ oldestPython }: PackagePins): string {
  return `python-${oldestPython}.tar.gz`;
}

/** Only the listed files are packed: users keep inventories and secrets beside the playbooks. */
function readOwnFiles(): Files {
  const patterns = [
    'launcher/**/*.{py,cfg}',
    'playbooks/{library,module_utils,filter_plugins}/*.py',
    'playbooks/roles/*/*/*.yml',
    ...playbookNames.map((name) => `playbooks/${name}.yml`),
  ];
  const paths = globSync(patterns, { cwd: root }).map((path) => path.replaceAll(sep, '/'));
  return new Map(paths.toSorted().map((path) => [path, readFileSync(join(root, path))]));
}

/** pip downloads, because it knows the user's mirror, proxy and certificates. Files are found by checksum, never by name. */
function download({ oldestPython, pins }: PackagePins): { pin: Pin; path: string }[] {
  mkdirSync(downloads, { recursive: true });
  const cached = () =>
    new Map(
      readdirSync(downloads).map((name) => [
        sha256(readFileSync(join(downloads, name))),
        join(downloads, name),
      ]),
    );
  let paths = cached();
  const missing = pins.filter((pin) => !paths.has(pin.sha256));
  if (missing.length > 0) {
    process.stderr.write(`Downloading Ansible for Python ${oldestPython}…\n`);
    const requirements = join(downloads, `requirements-${oldestPython}.txt`);
    writeFileSync(
      requirements,
      missing.map((pin) => `${pin.name}==${pin.version} --hash=sha256:${pin.sha256}\n`).join(''),
    );
    // The platform only selects a wheel. Its compiled files are not used.
    const target = ['--python-version', oldestPython, '--platform', 'manylinux2014_x86_64'];
    runPip([
      'download',
      '--no-deps',
      '--require-hashes',
      ...target,
      '--dest',
      downloads,
      '--requirement',
      requirements,
    ]);
    paths = cached();
  }
  return pins.map((pin) => {
    const path = paths.get(pin.sha256);
    if (path === undefined) throw new Error(`${pin.name} ${pin.version} does not have its pinned checksum.`);
    return { pin, path };
  });
}

function runPip(args: readonly string[]): void {
  const python =
    ['python3', 'py', 'python'].find((name) => spawnSync(name, ['-m', 'pip', '--version']).status === 0) ??
    'python3';
  const { status, stderr, error } = spawnSync(python, ['-m', 'pip', '--quiet', ...args], {
    encoding: 'utf8',
  });
  if (status === 0) return;
  throw new Error(
    `Cannot download Ansible. The first build of Muster needs Python 3 with pip, and access to its package index. On Windows, enable long paths.\n${error?.message ?? stderr}`,
  );
}

/** The pure-Python files of a distribution, and its licenses. */
function select(pin: Pin, archive: string): Files {
  const all = archive.endsWith('.whl')
    ? new Map(Object.entries(unzipSync(readFileSync(archive))))
    : readSourceArchive(archive);
  const files: Files = new Map();
  for (const [path, content] of all) {
    if (/\/$|\.(so|c|pyi)$|^ansible\/galaxy\/|\/tests\//.test(path)) continue;
    if (path.startsWith(`${pin.module}/`) || path.endsWith('.dist-info/METADATA'))
      files.set(`lib/${path}`, content);
    else if (/^([^/]+\.dist-info\/)?(licenses\/|LICENSE|COPYING)/.test(path))
      files.set(`licenses/${pin.name}-${pin.version}/${posix.basename(path)}`, content);
  }
  return files;
}

/** With the paths that a wheel would have. Links become copies: Windows cannot create them. */
function readSourceArchive(file: string): Files {
  const files: Files = new Map();
  const links = new Map<string, string>();
  list({
    file,
    sync: true,
    onReadEntry: (entry) => {
      const path = entry.path.replace(/^[^/]+\/(lib\/)?/, '');
      if (entry.type === 'SymbolicLink')
        links.set(path, posix.join(posix.dirname(path), entry.linkpath ?? ''));
      if (entry.type !== 'File') return;
      const chunks: Buffer[] = [];
      entry.on('data', (chunk: Buffer) => chunks.push(Buffer.from(chunk)));
      entry.on('end', () => files.set(path, Buffer.concat(chunks)));
    },
  });
  for (const [path, target] of links) {
    const content = files.get(target);
    if (content !== undefined) files.set(path, content);
  }
  return files;
}

/** Ansible parses 376 KB of redirects to collections at every start, which takes over a second without libyaml. We use no collections. */
function dropCollectionRedirects(files: Files): void {
  const path = 'lib/ansible/config/ansible_builtin_runtime.yml';
  const runtime: { plugin_routing: Record<string, Record<string, { redirect?: string }>> } = parse(
    new TextDecoder().decode(files.get(path)),
    { uniqueKeys: false },
  );
  const routing = Object.entries(runtime.plugin_routing).map(([type, routes]) => [
    type,
    Object.fromEntries(
      Object.entries(routes).filter(([, { redirect }]) => redirect?.startsWith('ansible.builtin.')),
    ),
  ]);
  const notice =
    '# Copyright (c) Ansible Project, GPL-3.0-or-later. Modified for Muster in 2026: redirects to collections are removed.\n';
  files.set(
    path,
    Buffer.from(notice + stringify({ ...runtime, plugin_routing: Object.fromEntries(routing) })),
  );
}

/** Half of the settings file is documentation, which Ansible parses at every start and shows only in `ansible-config`. */
function dropSettingDescriptions(files: Files): void {
  const path = 'lib/ansible/config/base.yml';
  const settings = new TextDecoder()
    .decode(files.get(path))
    .replace(/^( {2})(?:description|name|version_added):.*\n(?:\1[ -].*\n|\n)*/gm, '');
  files.set(path, Buffer.from(`# Modified for Muster in 2026: descriptions are removed.\n${settings}`));
}

function pack(files: Files): Buffer {
  const cwd = mkdtempSync(join(tmpdir(), 'muster-pack-'));
  try {
    for (const [path, content] of files) replaceFile(join(cwd, path), content);
    const file = join(cwd, 'package.tar.gz');
    create(
      {
        file,
        cwd,
        sync: true,
        gzip: { level: 9 },
        portable: true,
        mtime: new Date('2000-01-01T00:00:00Z'),
        onWriteEntry: ({ stat }) => {
          if (stat !== undefined) stat.mode = 0o100644;
        },
      },
      [...files.keys()].toSorted(),
    );
    return readFileSync(file);
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

/** Atomic, because checks and tests may pack at the same time. */
function replaceFile(path: string, content: Uint8Array | string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.${process.pid}`, content);
  renameSync(`${path}.${process.pid}`, path);
}

// The name that Vitest calls before the tests.
export { packAnsible as setup };

if (import.meta.main) packAnsible();
