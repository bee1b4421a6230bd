import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { createApp } from '../../../src/main/app.ts';
import { testDirectory } from '../../support/database.ts';
import { runCliInProcess } from '../../support/in-process-cli.ts';
import { directoryWith, rke2Files, sha256 } from '../../support/make-bundle.ts';
import { sampleCluster, sampleDescription } from '../../support/site-samples.ts';

const home = testDirectory();
afterAll(() => home.dispose());

it('verifies a bundle with imported checksums and with those that a site file pins for its directory', async () => {
  const files = rke2Files();
  const bundle = directoryWith(files);
  const source = join(home.path, 'release');
  mkdirSync(source);
  writeFileSync(join(source, 'sums.txt'), files['sha256sum-amd64.txt'] ?? '');

  const trusted = await runCliInProcess(home.path, ['bundle', 'trust', join(source, 'sums.txt')]);
  expect(trusted.err).toBe('');
  expect(trusted.out).toContain('Trusted: rke2.linux-amd64.tar.gz');
  const first = await runCliInProcess(home.path, ['bundle', 'verify', bundle]);
  expect(first.out).toMatch(/not verified independently: install\.sh\./);
  expect(first.code).toBe(0);

  const app = await createApp({
    home: home.path,
    readOnly: false,
    prompt: null,
    decider: { confirm: () => Promise.resolve(false) },
    logSink: () => undefined,
  });
  const description = sampleDescription();
  const bundleChecksums = { 'install.sh': sha256('another script') };
  const pinned = description.clusters.map((cluster) =>
    cluster.name === sampleCluster().name
      ? { ...cluster, bundlePath: `${bundle}/`, bundleChecksums }
      : cluster,
  );
  app.deps.stores.descriptions.apply({ ...description, clusters: pinned });
  expect(app.deps.stores.audit.list(5).map(({ what }) => what)).toContain('trust checksums');
  await app.close();
  const second = await runCliInProcess(home.path, ['bundle', 'verify', bundle]);
  expect(second.out).toContain('install.sh has sha256');
  expect(second.code).toBe(7);
});
