import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync, truncateSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createBundleLibrary } from '../../src/main/bundles/bundle-library.ts';
import { rootContext } from '../../src/main/platform/call-context.ts';
import type { BundleLibrary } from '../../src/main/ports/bundles.ts';
import type { WriteRunner } from '../../src/main/ports/hosts.ts';
import type { Bundle, BundleFile } from '../../src/shared/model/bundle.ts';
import { packDistribution } from '../lab/distribution/pack.ts';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { clusterRow } from '../support/descriptions.ts';
import { memoryBundles, memorySettings } from '../support/make-bundle.ts';
import {
  byKey,
  credentialOf,
  hostTarget,
  type RemoteHarness,
  remoteHarness,
} from '../support/remote-harness.ts';

const name = `bundle-${process.pid}`;
const isRoot = process.getuid?.() === 0;
const staged = '/var/lib/muster/bundle';

describe.skipIf(!isRoot)('a bundle on a real host (skipped without root: hosts need it)', () => {
  let lab: Lab;
  let harness: RemoteHarness;
  let node: WriteRunner;
  let library: BundleLibrary;
  let artifacts: string;
  let bundle: Bundle;
  let files: readonly BundleFile[];

  beforeAll(async () => {
    artifacts = await packDistribution(rootContext(), { distribution: 'rke2', version: 'v1.34.4+rke2r1' });
    lab = await createLab({ name, servers: 1, agents: 0, diskMib: 160 });
    harness = remoteHarness({ secrets: { 'credential-key/keyed': await readFile(lab.keyPath, 'utf8') } });
    const login = credentialOf({ id: 'keyed', user: 'keyed', auth: byKey });
    node = await harness.hosts.writer(harness.ctx, hostTarget(lab.host('server-1'), login));
    library = createBundleLibrary({
      bundles: memoryBundles(),
      settings: memorySettings(),
    });
    const reading = await library.verify(harness.ctx, artifacts);
    if (reading.bundle === null) throw new Error(JSON.stringify(reading.findings));
    bundle = reading.bundle;
    files = library.filesFor(bundle, clusterRow(), 'amd64');
  });

  afterAll(async () => {
    await harness?.hosts.close();
    await removeLab(name);
  });

  const gaps = () => library.findGaps(harness.ctx, node, files);
  const stage = async () => library.stage(harness.ctx, node, { bundle, gaps: await gaps() });
  const listed = () => lab.sh('server-1', `cd ${staged} && stat -c '%n %a %U %Y' *`);

  test('is copied to the host complete, readable and owned by root', async () => {
    expect(bundle).toMatchObject({
      distribution: 'rke2',
      version: 'v1.34.4+rke2r1',
      architectures: ['amd64'],
    });
    expect((await gaps()).map(({ reason }) => reason)).toEqual(files.map(() => 'missing'));
    await stage();
    expect(await gaps()).toEqual([]);
    const there = (await listed()).trim().split('\n');
    expect(there.map((line) => line.split(' ').slice(0, 3).join(' '))).toEqual(
      files.map((file) => `${file.name} 644 root`).toSorted(),
    );
    expect((await lab.sh('server-1', `stat -c %a ${staged}`)).trim()).toBe('755');
    // sha256sum on the host must agree with the release's checksums.
    const sums = await lab.sh(
      'server-1',
      `cd ${staged} && sha256sum --ignore-missing -c sha256sum-amd64.txt`,
    );
    expect(sums).toContain('rke2.linux-amd64.tar.gz: OK');
    expect(sums).toContain('rke2-images.linux-amd64.tar.zst: OK');
  });

  test('is not sent again, except for damaged files', async () => {
    const before = await listed();
    await stage();
    expect(await listed()).toBe(before);
    await lab.sh('server-1', `echo more >>${staged}/install.sh; rm ${staged}/rke2.linux-amd64.tar.gz`);
    expect((await gaps()).map(({ file, reason }) => `${file.name} ${reason}`)).toEqual([
      'rke2.linux-amd64.tar.gz missing',
      'install.sh checksum',
    ]);
    await stage();
    expect(await gaps()).toEqual([]);
    const line = (text: string) => text.split('\n').find((one) => one.startsWith('rke2-images'));
    expect(line(await listed())).toBe(line(before));
  });

  test('is refused before the upload if the host has no space', async () => {
    await lab.sh(
      'server-1',
      `rm ${staged}/*; fallocate -l $(($(df -m --output=avail /var/lib | tail -1) - 20))M /var/lib/full`,
    );
    await expect(stage()).rejects.toMatchObject({
      code: 'disk-full',
      message: expect.stringMatching(
        /^server-1 has \d+ MiB free on \S+, but the bundle needs \d+ MiB in \/var\/lib\/muster\/bundle\.$/,
      ),
    });
    expect(await lab.sh('server-1', `ls ${staged}`)).toBe('');
    await lab.sh('server-1', 'rm /var/lib/full');
    await stage();
    expect(await gaps()).toEqual([]);
  });

  test('is refused on the laptop if an archive is truncated', async () => {
    const copy = join(mkdtempSync(join(tmpdir(), 'muster-usb-')), 'usb');
    mkdirSync(copy);
    for (const file of readdirSync(artifacts)) copyFileSync(join(artifacts, file), join(copy, file));
    truncateSync(join(copy, 'rke2-images.linux-amd64.tar.zst'), 80_000_000);
    const reading = await library.verify(harness.ctx, copy);
    expect(reading.findings.map(({ rule, severity }) => `${rule} ${severity}`)).toEqual([
      'F306 block',
      'F314 warn',
    ]);
    rmSync(join(copy, '..'), { recursive: true });
  });
});
