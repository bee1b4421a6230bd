import { hash } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { zipSync } from 'fflate';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { ensureElectron } from '../../../src/main/platform/electron-binary.ts';
import { testDirectory } from '../../support/database.ts';

const modules = join(import.meta.dirname, '../../../node_modules');
const { version } = JSON.parse(readFileSync(join(modules, 'electron/package.json'), 'utf8'));
const zip = Buffer.from(
  zipSync({ electron: Buffer.alloc(2e6), version: Buffer.from(version) }, { level: 0 }),
);

let root: ReturnType<typeof testDirectory>;
let requests: number;
let messages: string[];
/** The mirror sends the second half of the file only after progress was reported. */
let reported: PromiseWithResolvers<void>;
const mirror = createServer((_request, response) => {
  requests += 1;
  response.writeHead(200, { 'Content-Length': zip.length }).write(zip.subarray(0, 1e6));
  void reported.promise.then(() => response.end(zip.subarray(1e6)));
});

/** A checkout with the real installer, which expects a file with this checksum. */
function installPackage(checksum: string): void {
  const directory = join(root.path, 'node_modules/electron');
  for (const name of ['install.js', 'package.json'])
    cpSync(join(modules, 'electron', name), join(directory, name));
  const file = `electron-v${version}-${process.platform}-${process.arch}.zip`;
  writeFileSync(join(directory, 'checksums.json'), JSON.stringify({ [file]: checksum }));
}

function ensure() {
  const onProgress = (text: string) => {
    messages.push(text);
    reported.resolve();
  };
  return ensureElectron(root.path, { onStart: (text) => messages.push(text), onProgress });
}

beforeEach(async () => {
  [root, requests, messages, reported] = [testDirectory(), 0, [], Promise.withResolvers()];
  await once(mirror.listen(0, '127.0.0.1'), 'listening');
  vi.stubEnv('ELECTRON_MIRROR', `http://127.0.0.1:${(mirror.address() as AddressInfo).port}/`);
  vi.stubEnv('ELECTRON_OVERRIDE_DIST_PATH', undefined);
  vi.stubEnv('electron_config_cache', join(root.path, 'cache'));
  vi.stubEnv('NODE_PATH', modules);
});
afterEach(() => {
  vi.unstubAllEnvs();
  mirror.close();
  root.dispose();
});

it('downloads Electron from the mirror once, with progress', async () => {
  installPackage(hash('sha256', zip));
  const path = join(root.path, 'node_modules/electron/dist/electron');
  expect(await ensure()).toEqual({ path });
  expect(messages[0]).toContain(`Downloading Electron ${version}`);
  expect(messages[1]).toMatch(/^\d MB$/);
  expect(await ensure()).toEqual({ path });
  expect(requests).toBe(1);
});

it('installs again if unpacking was interrupted', async () => {
  installPackage(hash('sha256', zip));
  const path = join(root.path, 'node_modules/electron/dist/electron');
  mkdirSync(dirname(path));
  writeFileSync(path, 'partial');
  expect(await ensure()).toEqual({ path });
  expect(readFileSync(path)).toHaveLength(2e6);
});

it('downloads nothing if ELECTRON_OVERRIDE_DIST_PATH is wrong', async () => {
  installPackage(hash('sha256', zip));
  vi.stubEnv('ELECTRON_OVERRIDE_DIST_PATH', root.path);
  expect(await ensure()).toEqual({
    reason: expect.stringContaining(`${root.path} does not contain Electron`),
  });
  expect(requests).toBe(0);
});

it('installs nothing if the checksum is wrong', async () => {
  installPackage('0'.repeat(64));
  expect(await ensure()).toEqual({
    reason: expect.stringMatching(/^Electron could not be downloaded \(.*checksum.*\)\. Try/i),
  });
  expect(existsSync(join(root.path, 'node_modules/electron/dist'))).toBe(false);
});

it('gives the reason in one line if the mirror is unreachable', async () => {
  installPackage(hash('sha256', zip));
  mirror.close();
  expect(await ensure()).toEqual({
    reason: expect.stringMatching(/^Electron could not be downloaded \(.+\)\. Try/),
  });
});
