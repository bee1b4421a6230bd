import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { copyFile, link, mkdir, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { CallContext } from '../../../src/main/platform/call-context.ts';
import { run } from '../run-command.ts';
import type { PackJob } from './pack-job.ts';

/** The names that the program `kubernetes` can be called by. */
const components = [
  ...['coredns', 'etcd', 'etcdctl', 'flannel', 'kubectl', 'kubelet', 'kubemark'],
  ...['kube-apiserver', 'kube-controller-manager', 'kube-proxy', 'kube-scheduler'],
];

/** Packs the programs of a node, and returns the path of the tar file. */
export function packRuntimeLayer(ctx: CallContext, job: PackJob): Promise<string> {
  return packLayer(ctx, join(job.scratch, 'runtime'), async (root) => {
    const bin = join(root, 'bin');
    await mkdir(bin);
    for (const name of ['kubernetes', 'crictl']) await addProgram(job, name, bin);
    for (const name of components) await symlink('kubernetes', join(bin, name));
    await writeFile(join(bin, 'version'), job.version);
  });
}

async function packLayer(
  ctx: CallContext,
  root: string,
  fill: (root: string) => Promise<void>,
): Promise<string> {
  await mkdir(root);
  await fill(root);
  await run('tar', ['--create', '--mtime=@0', '--file', `${root}.tar`, '--directory', root, '.'], ctx);
  await rm(root, { recursive: true });
  return `${root}.tar`;
}

function addProgram({ programs }: PackJob, name: string, directory: string): Promise<void> {
  const path = join(directory, name);
  return programs === undefined ? writeFile(path, '', { mode: 0o755 }) : copyFile(join(programs, name), path);
}

export interface ImageArchive {
  readonly path: string;
  /** Each of these images contains the program `workload` and nothing else. */
  readonly references: readonly string[];
  /** RKE2's runtime image. */
  readonly runtime?: { readonly reference: string; readonly layer: string };
}

/**
 * Packs images as `docker save` does, compressed with zstd. The manifest comes first and the runtime layer last, so that the
 * stand-in can stop reading before it.
 */
export async function packImages(ctx: CallContext, job: PackJob, archive: ImageArchive): Promise<void> {
  const folder = join(job.scratch, 'images');
  await mkdir(folder);
  const workload = await packLayer(ctx, join(job.scratch, 'workload'), (root) =>
    addProgram(job, 'workload', root),
  );
  const images = archive.references.map((reference) => ({ reference, layer: workload }));
  const manifest = [];
  const layers = new Map<string, string>();
  for (const { reference, layer } of [...images, ...(archive.runtime ? [archive.runtime] : [])]) {
    const digest = layers.get(layer) ?? (await sha256Of(layer));
    if (!layers.has(layer)) await link(layer, join(folder, `${digest}.tar`));
    layers.set(layer, digest);
    const config = JSON.stringify({
      architecture: job.architecture,
      os: 'linux',
      // The label gives each image its own ID.
      config: { Entrypoint: ['/workload'], Labels: { name: reference } },
      rootfs: { type: 'layers', diff_ids: [`sha256:${digest}`] },
    });
    const name = `${createHash('sha256').update(config).digest('hex')}.json`;
    await writeFile(join(folder, name), config);
    manifest.push({ Config: name, RepoTags: [reference], Layers: [`${digest}.tar`] });
  }
  await writeFile(join(folder, 'manifest.json'), JSON.stringify(manifest));
  const files = [
    'manifest.json',
    ...manifest.map(({ Config }) => Config),
    ...[...layers.values()].map((digest) => `${digest}.tar`),
  ];
  const pack =
    'folder=$1 to=$2; shift 2; tar --create --directory "$folder" -- "$@" | zstd -q -3 -T0 -f -o "$to"';
  await run('bash', ['-o', 'pipefail', '-c', pack, 'bash', folder, archive.path, ...files], ctx);
  for (const path of [folder, workload]) await rm(path, { recursive: true });
}

async function sha256Of(path: string): Promise<string> {
  const hash = createHash('sha256');
  await pipeline(createReadStream(path), hash);
  return hash.digest('hex');
}
