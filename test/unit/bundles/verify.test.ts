import { mkdirSync, renameSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { createBundleLibrary } from '../../../src/main/bundles/bundle-library.ts';
import type { Progress } from '../../../src/main/platform/call-context.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import type { BundleReading } from '../../../src/main/ports/bundles.ts';
import { bundleSchema } from '../../../src/shared/model/bundle.ts';
import { findingSchema } from '../../../src/shared/model/finding.ts';
import type { Files } from '../../support/make-bundle.ts';
import {
  directoryWith,
  k3sFiles,
  memoryBundles,
  memorySettings,
  rke2Files,
  sha256,
  sumsOf,
} from '../../support/make-bundle.ts';

/** One hour ahead, so that new files are old enough for their checksums to be cached. */
const later = { now: () => Date.now() + 3_600_000, sleep: () => Promise.resolve() };

async function verify(files: Files, name?: string): Promise<BundleReading> {
  const library = createBundleLibrary({ bundles: memoryBundles(), settings: memorySettings() });
  const reading = await library.verify(rootContext(), directoryWith(files, name));
  for (const finding of reading.findings) expect(findingSchema.safeParse(finding).success).toBe(true);
  return reading;
}

/** Every bundle without trusted checksums gets F314; trusted-checksums.test.ts covers it. */
const findings = (reading: BundleReading) => reading.findings.filter(({ rule }) => rule !== 'F314');
const rules = (reading: BundleReading) =>
  findings(reading).map(({ rule, severity }) => `${rule} ${severity}`);
const facts = (reading: BundleReading) =>
  findings(reading)
    .map((finding) => finding.fact)
    .join('\n');

function without(files: Files, ...names: string[]): Files {
  return Object.fromEntries(Object.entries(files).filter(([name]) => !names.includes(name)));
}

describe('a valid bundle', () => {
  it('is compared with the stated version even if it was verified before', async () => {
    const library = createBundleLibrary({ bundles: memoryBundles(), settings: memorySettings() });
    const [ctx, directory] = [{ ...rootContext(), clock: later }, directoryWith(rke2Files())];
    await library.verify(ctx, directory);
    expect(facts(await library.verify(ctx, directory, { version: 'v1.30.1+rke2r1' }))).toContain('v1.30.1');
    await expect(library.verify(ctx, directory, { version: 'latest' })).rejects.toThrow('Invalid version');
  });

  it('gets its RKE2 version from the image list', async () => {
    const reading = await verify(rke2Files());
    expect(rules(reading)).toEqual(['F301 ok']);
    expect(facts(reading)).toContain('RKE2 v1.36.4+rke2r1 for amd64: 3 files verified; install.sh');
    expect(bundleSchema.parse(reading.bundle)).toMatchObject({
      distribution: 'rke2',
      version: 'v1.36.4+rke2r1',
      architectures: ['amd64'],
    });
    expect(reading.bundle?.files.map(({ name, role }) => `${role} ${name}`)).toEqual([
      'install-script install.sh',
      'images rke2-images.linux-amd64.tar.zst',
      'image-list rke2-images.linux-amd64.txt',
      'archive rke2.linux-amd64.tar.gz',
      'checksums sha256sum-amd64.txt',
    ]);
  });

  it('gets its K3s version from the binary', async () => {
    const reading = await verify(k3sFiles());
    expect(rules(reading)).toEqual(['F301 ok']);
    expect(reading.bundle).toMatchObject({
      distribution: 'k3s',
      version: 'v1.36.4+k3s1',
      architectures: ['amd64'],
    });
  });

  it('can contain several architectures, with both names for 32-bit ARM', async () => {
    const arm: Files = { 'k3s-armhf': 'v1.36.4+k3s1', 'k3s-airgap-images-arm.tar.gz': 'arm images' };
    const files = { ...k3sFiles('arm64'), ...k3sFiles('amd64'), ...arm, 'sha256sum-arm.txt': sumsOf(arm) };
    const reading = await verify(files);
    expect(rules(reading)).toEqual(['F301 ok']);
    expect(reading.bundle?.architectures).toEqual(['amd64', 'arm64', 'armhf']);
  });

  it('can have unrelated files and subdirectories', async () => {
    const directory = directoryWith({ ...rke2Files(), 'notes.txt': 'mine' });
    mkdirSync(join(directory, 'old'));
    const reading = await createBundleLibrary({
      bundles: memoryBundles(),
      settings: memorySettings(),
    }).verify(rootContext(), directory);
    expect(rules(reading)).toEqual(['F301 ok']);
    expect(reading.bundle?.files.map(({ name }) => name)).not.toContain('notes.txt');
  });

  it('has install.sh verified when the release includes its checksum', async () => {
    const files = k3sFiles();
    const good = { ...files, 'install.sh.sha256sum': sumsOf({ 'install.sh': files['install.sh'] ?? '' }) };
    expect(facts(await verify(good))).toContain('4 files verified');
    const bad = await verify({ ...good, 'install.sh': `${String(files['install.sh'])}# changed\n` });
    expect(rules(bad)).toEqual(['F306 block']);
    expect(facts(bad)).toContain('install.sh.sha256sum lists');
  });
});

describe('the version', () => {
  const program = (text: string) => ({ k3s: text, 'k3s-airgap-images-amd64.tar': 'i' });
  const k3s = (text: string): Files => ({
    ...without(k3sFiles(), 'k3s-airgap-images-amd64.tar.zst', 'k3s-images.txt'),
    ...program(text),
    'sha256sum-amd64.txt': sumsOf(program(text)),
  });

  it('is found in the RKE2 archive when there is no image list', async () => {
    const files = rke2Files();
    const archive = gzipSync(`${'y'.repeat(700_000)}v1.36.4+rke2r2\0`);
    const listed: Files = { 'rke2.linux-amd64.tar.gz': archive, 'rke2-images.linux-amd64.tar.zst': 'i' };
    const all = {
      ...without(files, 'rke2-images.linux-amd64.txt'),
      ...listed,
      'sha256sum-amd64.txt': sumsOf(listed),
    };
    expect((await verify(all)).bundle?.version).toBe('v1.36.4+rke2r2');
  });

  it('is found when it spans two chunks', async () => {
    const text = `${'z'.repeat(4 * 1024 * 1024 - 5)}v1.36.4+k3s7\0`;
    expect((await verify(k3s(text))).bundle?.version).toBe('v1.36.4+k3s7');
  });

  it('comes from the version file or the directory name when the binary has none', async () => {
    expect((await verify({ ...k3s('silent'), version: 'v1.36.4+k3s2\n' })).bundle?.version).toBe(
      'v1.36.4+k3s2',
    );
    expect((await verify(k3s('silent'), 'k3s-v1.36.4-k3s3-usb')).bundle?.version).toBe('v1.36.4+k3s3');
  });

  it('blocks when it is unknown or the files disagree', async () => {
    const silent = await verify(k3s('silent'));
    expect(rules(silent)).toEqual(['F303 block']);
    expect(silent.bundle).toBeNull();
    expect(facts(silent)).toContain('the K3s version cannot be determined');
    const two = await verify({ ...rke2Files('amd64'), ...rke2Files('arm64', 'v1.36.5-rke2r1') });
    expect(rules(two)).toEqual(['F303 block']);
    expect(facts(two)).toContain('v1.36.4+rke2r1, v1.36.5+rke2r1');
  });
});

describe('verifying an invalid bundle', () => {
  it('reports a damaged file with both checksums and excludes it', async () => {
    const files = rke2Files();
    const reading = await verify({ ...files, 'rke2-images.linux-amd64.tar.zst': 'core and canal for amd6' });
    expect(rules(reading)).toEqual(['F306 block']);
    expect(facts(reading)).toContain(sha256('core and canal for amd64'));
    expect(facts(reading)).toContain(sha256('core and canal for amd6'));
    expect(reading.bundle?.files.map(({ name }) => name)).not.toContain('rke2-images.linux-amd64.tar.zst');
  });

  it('reports only the checksum of a damaged K3s binary', async () => {
    expect(rules(await verify({ ...k3sFiles(), k3s: 'cut short' }))).toEqual(['F306 block']);
  });

  it.each([
    ['the checksum file', 'sha256sum-amd64.txt', ['F304 block'], 'sha256sum-amd64.txt is missing'],
    ['the install script', 'install.sh', ['F308 block'], 'install.sh is missing'],
    ['the program', 'rke2.linux-amd64.tar.gz', ['F309 block'], 'rke2.linux-amd64.tar.gz is missing'],
    [
      'the images',
      'rke2-images.linux-amd64.tar.zst',
      ['F310 block'],
      'rke2-images.linux-amd64.tar.zst (or .tar.gz)',
    ],
  ])('reports %s as missing', async (_what, name, expected, text) => {
    const reading = await verify(without(rke2Files(), name));
    expect(rules(reading)).toEqual(expected);
    expect(facts(reading)).toContain(text);
  });

  it('only warns about missing images when a registry provides them', async () => {
    const directory = directoryWith(without(rke2Files(), 'rke2-images.linux-amd64.tar.zst'));
    const library = createBundleLibrary({ bundles: memoryBundles(), settings: memorySettings() });
    const reading = await library.verify(rootContext(), directory, { registryServesImages: true });
    expect(rules(reading)).toEqual(['F310 warn', 'F301 ok']);
  });

  it('blocks a file the checksum file does not list', async () => {
    const files = rke2Files();
    const sums = String(files['sha256sum-amd64.txt'])
      .split('\n')
      .filter((line) => !line.includes('images.linux-amd64.tar.zst'));
    const reading = await verify({ ...files, 'sha256sum-amd64.txt': sums.join('\n') });
    expect(rules(reading)).toEqual(['F307 block']);
    expect(facts(reading)).toBe('sha256sum-amd64.txt has no line for rke2-images.linux-amd64.tar.zst');
  });

  it('warns about core images without a CNI, and accepts any one CNI', async () => {
    const core: Files = {
      'rke2.linux-amd64.tar.gz': gzipSync('p'),
      'rke2-images-core.linux-amd64.tar.gz': 'c',
    };
    const cilium: Files = { ...core, 'rke2-images-cilium.linux-amd64.tar.gz': 'n' };
    const rest = { 'install.sh': rke2Files()['install.sh'] ?? '', version: 'v1.36.4+rke2r1' };
    const bare = await verify({ ...core, ...rest, 'sha256sum-amd64.txt': sumsOf(core) });
    expect(rules(bare)).toEqual(['F311 warn', 'F301 ok']);
    const whole = await verify({ ...cilium, ...rest, 'sha256sum-amd64.txt': sumsOf(cilium) });
    expect(rules(whole)).toEqual(['F301 ok']);
  });

  it('finds conflicting checksum files and a leftover architecture', async () => {
    const arm = { 'sha256sum-arm64.txt': sumsOf({ 'k3s-images.txt': 'another release' }) };
    const reading = await verify({ ...k3sFiles(), ...arm });
    expect(rules(reading)).toEqual(['F312 block', 'F309 warn']);
    expect(facts(reading)).toContain(
      'sha256sum-amd64.txt and sha256sum-arm64.txt list different checksums for k3s-images.txt',
    );
  });

  it.each([
    ['\r\n', 'has Windows line endings'],
    ['\nnot a sum\n', 'is not a checksum line: "not a sum"'],
    [`\n${'a'.repeat(64)}  ../../etc/passwd\n`, 'has a path instead of a file name'],
    [`\n${'a'.repeat(64)}  k3s\n`, 'lists k3s again with a different checksum'],
  ])('reads the checksum file strictly: %j', async (ending, text) => {
    const files = k3sFiles();
    const reading = await verify({
      ...files,
      'sha256sum-amd64.txt': `${String(files['sha256sum-amd64.txt']).trimEnd()}${ending}`,
    });
    expect(rules(reading)).toEqual(['F305 block']);
    expect(facts(reading)).toContain(text);
  });

  it.each([
    ['<html>not found</html>', 'install.sh is not a script'],
    ['#!/bin/sh\r\nINSTALL_K3S_EXEC=\r\n', 'install.sh has Windows line endings'],
    ['#!/bin/sh\nINSTALL_RKE2_TYPE=\n', 'install.sh is not the K3s install script'],
  ])('refuses an invalid install.sh: %j', async (text, expected) => {
    const reading = await verify({ ...k3sFiles(), 'install.sh': text });
    expect(rules(reading)).toEqual(['F308 block']);
    expect(facts(reading)).toBe(expected);
  });

  it('refuses a directory with no release files, or with both RKE2 and K3s', async () => {
    expect(facts(await verify({ 'photo.jpg': 'x' }))).toContain(
      'this directory has no RKE2 or K3s release files',
    );
    expect(facts(await verify({ ...rke2Files(), ...k3sFiles() }))).toContain('both RKE2 and K3s');
  });
});

describe('a directory that cannot be read', () => {
  const library = createBundleLibrary({ bundles: memoryBundles(), settings: memorySettings() });

  it('is reported with its path and the reason', async () => {
    await expect(library.verify(rootContext(), '/nonexistent/usb')).rejects.toMatchObject({
      code: 'bundle-unreadable',
      message: '/nonexistent/usb does not exist.',
    });
    const file = join(directoryWith({ a: 'b' }), 'a');
    await expect(library.verify(rootContext(), file)).rejects.toMatchObject({
      message: `${file} is not a directory.`,
    });
  });

  it('stops when the call is cancelled', async () => {
    const stop = new AbortController();
    const reason = new Error('enough');
    const progress = ({ done = 0 }: Progress) => {
      if (done > 0) stop.abort(reason);
    };
    const directory = directoryWith({
      ...rke2Files(),
      'rke2-images.linux-amd64.tar.zst': Buffer.alloc(20_000_000),
    });
    await expect(library.verify(rootContext({ signal: stop.signal, progress }), directory)).rejects.toBe(
      reason,
    );
  });
});

describe('a verified bundle', () => {
  async function hashed(directory: string, bundles = memoryBundles()): Promise<string[]> {
    const names = new Set<string>();
    const progress = ({ text }: Progress) => void names.add(text.replace('Checking ', ''));
    await createBundleLibrary({ bundles, settings: memorySettings() }).verify(
      rootContext({ clock: later, progress }),
      directory,
    );
    return [...names];
  }

  it('is not hashed again until its files change', async () => {
    const directory = directoryWith(k3sFiles());
    const bundles = memoryBundles();
    expect(await hashed(directory, bundles)).toHaveLength(5);
    expect(await hashed(directory, bundles)).toEqual([]);
    const [id] = [...bundles.saved.values()].map((bundle) => bundle.id);

    const earlier = bundles.saved.get(directory);
    if (earlier === undefined) throw new Error('nothing was remembered');
    bundles.saved.set(directory, { ...earlier, verifiedAt: new Date(Date.now() - 60_000).toISOString() });
    expect(await hashed(directory, bundles)).toHaveLength(5);
    expect(bundles.saved.get(directory)?.id).toBe(id);
  });

  it('is hashed again when a file is replaced by one with the same size and mtime', async () => {
    const directory = directoryWith(k3sFiles());
    const bundles = memoryBundles();
    const library = createBundleLibrary({ bundles, settings: memorySettings() });
    await library.verify(rootContext(), directory);
    const images = join(directory, 'k3s-airgap-images-amd64.tar.zst');
    const { atime, mtime } = statSync(images);
    writeFileSync(`${images}.new`, 'IMAGES');
    utimesSync(`${images}.new`, atime, mtime);
    renameSync(`${images}.new`, images);
    const reading = await library.verify(rootContext(), directory);
    expect(rules(reading)).toEqual(['F306 block']);
  });

  it('is not saved when it has a blocking finding', async () => {
    const bundles = memoryBundles();
    await hashed(directoryWith(without(k3sFiles(), 'install.sh')), bundles);
    expect(bundles.saved.size).toBe(0);
  });

  it('is reported as incomplete when a file is deleted', async () => {
    const directory = directoryWith(k3sFiles());
    const bundles = memoryBundles();
    await hashed(directory, bundles);
    rmSync(join(directory, 'k3s-airgap-images-amd64.tar.zst'));
    const library = createBundleLibrary({ bundles, settings: memorySettings() });
    expect(rules(await library.verify(rootContext({ clock: later }), directory))).toEqual(['F310 block']);
  });
});
