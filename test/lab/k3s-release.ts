import { existsSync } from 'node:fs';
import { rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { CallContext } from '../../src/main/platform/call-context.ts';
import { download } from './download.ts';

/** A release of the real K3s. */
export interface K3sRelease {
  readonly version: string;
  /** The URL of the directory with the release's files. */
  readonly files: string;
  /** The URL of the source tree, which has the install script. */
  readonly source: string;
}

export function k3sRelease(version: string): K3sRelease {
  const tag = encodeURIComponent(version);
  return {
    version,
    files: `https://github.com/k3s-io/k3s/releases/download/${tag}`,
    source: `https://raw.githubusercontent.com/k3s-io/k3s/${tag}`,
  };
}

/** An air-gapped network may drop packets instead of refusing them. */
const CONNECT_MS = 1800;
const CHECKSUMS_MS = 30_000;

/**
 * Downloads a release into `directory` as a bundle, unless it is there. Files of an interrupted download are reused.
 * @returns false if the release cannot be reached. That takes less than two seconds.
 * @throws Error if a download fails later, or a checksum differs.
 */
export async function downloadK3s(
  ctx: CallContext,
  release: K3sRelease,
  directory: string,
): Promise<boolean> {
  if (existsSync(directory)) return true;
  const architecture = process.arch === 'arm64' ? 'arm64' : 'amd64';
  const sumsName = `sha256sum-${architecture}.txt`;
  if (!(await isReachable(ctx, `${release.files}/${sumsName}`))) return false;
  const sums = await textAt(ctx, `${release.files}/${sumsName}`);
  const unfinished = `${directory}.unfinished`;
  const get = (base: string, name: string, list: string) =>
    download(ctx, { url: `${base}/${name}`, sha256: checksumOf(name, list), path: join(unfinished, name) });
  await get(release.source, 'install.sh', await textAt(ctx, `${release.source}/install.sh.sha256sum`));
  await get(release.files, architecture === 'amd64' ? 'k3s' : `k3s-${architecture}`, sums);
  await get(release.files, `k3s-airgap-images-${architecture}.tar.zst`, sums);
  await writeFile(join(unfinished, sumsName), sums);
  await writeFile(join(unfinished, 'version'), `${release.version}\n`);
  await rename(unfinished, directory);
  return true;
}

async function isReachable(ctx: CallContext, url: string): Promise<boolean> {
  const signal = AbortSignal.any([ctx.signal, AbortSignal.timeout(CONNECT_MS)]);
  // Following the redirect to the file's storage would take a second connection.
  const response = await fetch(url, { method: 'HEAD', redirect: 'manual', signal }).catch(() => null);
  ctx.signal.throwIfAborted();
  return response !== null && response.status < 400;
}

async function textAt(ctx: CallContext, url: string): Promise<string> {
  const response = await fetch(url, {
    signal: AbortSignal.any([ctx.signal, AbortSignal.timeout(CHECKSUMS_MS)]),
  });
  if (!response.ok) throw new Error(`Cannot download ${url}: HTTP ${response.status}.`);
  return response.text();
}

function checksumOf(name: string, list: string): string {
  const rows = list.split('\n').map((line) => line.trim().split(/\s+/));
  const [sha256] = rows.find(([, path]) => path === name) ?? [];
  if (sha256 === undefined) throw new Error(`The release has no checksum for ${name}.`);
  return sha256;
}
