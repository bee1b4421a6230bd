import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { createBundleLibrary, filesForNode } from '../../../src/main/bundles/bundle-library.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import { bundleSchema } from '../../../src/shared/model/bundle.ts';
import type { Distribution } from '../../../src/shared/model/cluster.ts';
import { bundleNeeds, imageExtensions, unmetNeeds } from '../../../src/shared/rules/cluster/bundle-needs.ts';
import { testDirectory } from '../../support/database.ts';
import { runCliInProcess } from '../../support/in-process-cli.ts';
import {
  directoryWith,
  type Files,
  memoryBundles,
  memorySettings,
  sha256,
  sumsOf,
} from '../../support/make-bundle.ts';
import { sampleCluster } from '../../support/site-samples.ts';

const home = testDirectory();
afterAll(() => home.dispose());

const script = '#!/bin/sh\necho "$INSTALL_RKE2_TYPE $INSTALL_K3S_EXEC"\n';
const versions = { rke2: 'v1.36.4+rke2r1', k3s: 'v1.36.4+k3s1' };

/** The downloads of the air-gap instructions. They have no image list. */
function release(distribution: Distribution, arch: string, format = '.tar.zst', program = 'silent'): Files {
  const listed: Files =
    distribution === 'rke2'
      ? { [`rke2.linux-${arch}.tar.gz`]: gzipSync(program), [`rke2-images.linux-${arch}${format}`]: 'i' }
      : { [arch === 'amd64' ? 'k3s' : `k3s-${arch}`]: program, [`k3s-airgap-images-${arch}${format}`]: 'i' };
  return { ...listed, [`sha256sum-${arch}.txt`]: sumsOf(listed), 'install.sh': script };
}

const verify = (directory: string, ...words: string[]) =>
  runCliInProcess(home.path, ['bundle', 'verify', directory, ...words]);
const newLibrary = () => createBundleLibrary({ bundles: memoryBundles(), settings: memorySettings() });

/** The files that an install stages, after the checks of the bundle and of preflight. */
async function staged(files: Files, distribution: Distribution, architecture: string, checksums = {}) {
  const use = { fallbackVersion: versions[distribution], checksums };
  const reading = await newLibrary().verify(rootContext(), directoryWith(files), use);
  expect(reading.findings.filter(({ severity }) => severity === 'block')).toEqual([]);
  const bundle = bundleSchema.parse(reading.bundle);
  const cni = distribution === 'rke2' ? 'canal' : 'flannel';
  expect(unmetNeeds(bundle, bundleNeeds({ distribution, architecture, cni }))).toEqual([]);
  return filesForNode(bundle, { ...sampleCluster(), distribution, cni }, architecture);
}

describe('a bundle that does not reveal its version', () => {
  it('asks for --version, and is accepted with it', async () => {
    const directory = directoryWith(release('rke2', 'amd64'));
    const asked = await verify(directory);
    expect(asked).toMatchObject({ code: 7, out: expect.stringContaining('--version v1.') });
    const stated = await verify(directory, '--version', 'v1.35.1+rke2r2');
    expect(stated).toMatchObject({ code: 0, out: expect.stringContaining('v1.35.1+rke2r2 is assumed') });
    expect(await verify(directory, '--version', versions.k3s)).toMatchObject({
      code: 2,
      err: expect.stringContaining('a version of K3s'),
    });
  });

  it('refuses a --version that contradicts the files', async () => {
    const known = directoryWith(release('k3s', 'amd64', '.tar', versions.k3s));
    expect(await verify(known, '--version', 'v1.30.0+k3s1')).toMatchObject({
      code: 7,
      out: expect.stringContaining('not from v1.30.0+k3s1'),
    });
    const two = directoryWith(release('k3s', 'amd64', '.tar', 'v1.21.0+k3s1 v1.36.4+k3s1'));
    expect((await verify(two, '--version', 'v1.30.0+k3s1')).code).toBe(7);
    expect((await verify(two, '--version', versions.k3s)).code).toBe(0);
    const mixed = directoryWith({
      ...release('k3s', 'amd64', '.tar', versions.k3s),
      ...release('k3s', 'arm64', '.tar', 'v1.30.0+k3s1'),
    });
    expect((await verify(mixed, '--version', versions.k3s)).out).toContain('more than one version');
  });

  it("follows a correction of the cluster's version", async () => {
    const library = newLibrary();
    const ctx = rootContext({ clock: { now: () => Date.now() + 3_600_000, sleep: () => Promise.resolve() } });
    const directory = directoryWith(release('k3s', 'amd64'));
    for (const fallbackVersion of ['v1.30.0+k3s1', versions.k3s])
      expect((await library.verify(ctx, directory, { fallbackVersion })).bundle?.version).toBe(
        fallbackVersion,
      );
  });
});

describe('an install', () => {
  it.each([
    ['rke2', 'amd64'],
    ['rke2', 'arm64'],
    ['k3s', 'amd64'],
    ['k3s', 'arm64'],
  ] as const)('of %s for %s accepts every image format', async (distribution, arch) => {
    for (const format of imageExtensions) {
      const files = release(distribution, arch, format);
      const names = (await staged(files, distribution, arch)).map(({ name }) => name);
      expect(names.toSorted()).toEqual(Object.keys(files).toSorted());
    }
  });

  it('accepts a repacked image archive only with a matching trusted checksum', async () => {
    const name = 'rke2-images.linux-amd64.tar.lz4';
    const { 'rke2-images.linux-amd64.tar.zst': _published, ...rest } = release('rke2', 'amd64');
    const files = { ...rest, [name]: 'repacked' };
    await expect(staged(files, 'rke2', 'amd64')).rejects.toThrow('F307');
    await expect(staged(files, 'rke2', 'amd64', { [name]: sha256('other') })).rejects.toThrow('F313');
    expect(await staged(files, 'rke2', 'amd64', { [name]: sha256('repacked') })).toHaveLength(4);
  });

  it('accepts the K3s layout without a checksum file, with an ARM binary named k3s', async () => {
    const k3s = Buffer.concat([
      Buffer.from('\x7fELF'),
      Buffer.alloc(14),
      Buffer.from([183, 0]),
      Buffer.from(versions.k3s),
    ]);
    const files = { k3s, 'k3s-airgap-images-arm64.tar.gz': 'i', 'k3s-install.sh': script };
    expect(await staged(files, 'k3s', 'arm64')).toMatchObject([
      { name: 'k3s-arm64', localName: 'k3s' },
      { name: 'install.sh', localName: 'k3s-install.sh' },
      { name: 'k3s-airgap-images-arm64.tar.gz' },
    ]);
    const directory = directoryWith(files);
    expect(await verify(directory)).toMatchObject({
      code: 0,
      out: expect.stringContaining('sha256sum-arm64.txt is missing'),
    });
    writeFileSync(join(directory, 'sha256sum-arm64.txt'), sumsOf({ 'k3s-arm64': 'other' }));
    expect((await verify(directory)).out).toContain('k3s-arm64 has sha256');
  });
});
