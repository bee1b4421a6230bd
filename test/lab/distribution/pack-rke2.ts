import { copyFile, cp, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { CallContext } from '../../../src/main/platform/call-context.ts';
import { run } from '../run-command.ts';
import { writeChecksums } from './checksums.ts';
import { listText, rke2Core, rke2Networks, rke2Runtime } from './image-lists.ts';
import { type ImageArchive, packImages, packRuntimeLayer } from './images.ts';
import type { PackJob } from './pack-job.ts';
import { packProgram } from './program.ts';

const sources = new URL('rke2/', import.meta.url).pathname;

/** Lays out RKE2's release artifacts in `job.output`. */
export async function packRke2(ctx: CallContext, job: PackJob): Promise<void> {
  const suffix = `linux-${job.architecture}`;
  await packBundle(ctx, job, join(job.output, `rke2.${suffix}.tar.gz`));
  const runtime = { reference: rke2Runtime(job.version), layer: await packRuntimeLayer(ctx, job) };
  const core = rke2Core(job.version);
  const pack = async (name: string, images: Omit<ImageArchive, 'path'>) => {
    const base = join(job.output, `${name}.${suffix}`);
    await packImages(ctx, job, { path: `${base}.tar.zst`, ...images });
    await writeFile(
      `${base}.txt`,
      listText([...(images.runtime ? [runtime.reference] : []), ...images.references]),
    );
  };
  await pack('rke2-images', { references: [...core, ...rke2Networks.canal], runtime });
  for (const [name, references] of Object.entries(rke2Networks))
    await pack(`rke2-images-${name}`, { references });
  await writeFile(
    join(job.output, `rke2-images-all.${suffix}.txt`),
    listText([runtime.reference, ...core, ...Object.values(rke2Networks).flat()]),
  );
  await writeChecksums(job.output, join(job.output, `sha256sum-${job.architecture}.txt`));
  // As in a release the install script stands outside the checksums.
  await copyFile(join(sources, 'install.sh'), join(job.output, 'install.sh'));
}

async function packBundle(ctx: CallContext, job: PackJob, archive: string): Promise<void> {
  const tree = join(job.scratch, 'bundle');
  for (const folder of ['bin', 'lib/systemd/system', 'share/rke2'])
    await mkdir(join(tree, folder), { recursive: true });
  await packProgram(ctx, {
    distribution: 'rke2',
    version: job.version,
    commit: job.commit,
    output: join(tree, 'bin', 'rke2'),
  });
  for (const name of ['rke2-killall.sh', 'rke2-uninstall.sh'])
    await cp(join(sources, name), join(tree, 'bin', name));
  for (const unit of ['rke2-server', 'rke2-agent']) {
    for (const kind of ['service', 'env'])
      await cp(join(sources, `${unit}.${kind}`), join(tree, 'lib/systemd/system', `${unit}.${kind}`));
  }
  for (const name of ['LICENSE.txt', 'rke2-cis-sysctl.conf'])
    await cp(join(sources, name), join(tree, 'share/rke2', name));
  await run(
    'tar',
    [
      '--create',
      '--gzip',
      '--owner=0',
      '--group=0',
      '--file',
      archive,
      '--directory',
      tree,
      'bin',
      'lib',
      'share',
    ],
    ctx,
  );
}
