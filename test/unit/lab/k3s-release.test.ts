import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import { downloadK3s, type K3sRelease } from '../../lab/k3s-release.ts';

const images = 'k3s-airgap-images-amd64.tar.zst';
const line = (name: string) => `${createHash('sha256').update(name).digest('hex')}  ${name}\n`;

describe.runIf(process.arch === 'x64')("the demo's download of K3s", () => {
  let server: Server;
  let release: K3sRelease;
  let cache: string;
  let files: Record<string, string> | null;
  let requests: string[];

  beforeEach(async () => {
    cache = await mkdtemp(join(tmpdir(), 'muster-k3s-'));
    requests = [];
    files = {
      '/sha256sum-amd64.txt': line(images) + line('k3s'),
      '/install.sh.sha256sum': line('install.sh'),
      ...Object.fromEntries([images, 'k3s', 'install.sh'].map((name) => [`/${name}`, name])),
    };
    server = createServer(({ url = '' }, response) => {
      requests.push(url);
      if (files !== null) response.writeHead(url in files ? 200 : 403).end(files[url]);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    release = { version: 'v1.34.4+k3s1', files: url, source: url };
  });

  afterEach(async () => {
    server.closeAllConnections();
    server.close();
    await rm(cache, { recursive: true });
  });

  const run = () => downloadK3s(rootContext(), release, join(cache, 'bundle'));

  it('makes a bundle, and needs no connection the second time', async () => {
    expect(await run()).toBe(true);
    expect((await readdir(join(cache, 'bundle'))).sort()).toEqual([
      'install.sh',
      'k3s',
      images,
      'sha256sum-amd64.txt',
      'version',
    ]);
    requests = [];
    expect(await run()).toBe(true);
    expect(requests).toEqual([]);
  });

  it('refuses a file with another checksum, and downloads only that one again', async () => {
    const intact = files;
    files = { ...intact, [`/${images}`]: 'changed' };
    await expect(run()).rejects.toThrow(`${images} has the checksum`);
    expect(await readdir(cache)).not.toContain('bundle');
    files = intact;
    requests = [];
    expect(await run()).toBe(true);
    expect(requests).not.toContain('/k3s');
    expect(await readFile(join(cache, 'bundle', images), 'utf8')).toBe(images);
  });

  it.each([
    ['never answers', null],
    ['blocks the request', {}],
  ])('reports no connection if the network %s', async (_, answers) => {
    files = answers;
    expect(await run()).toBe(false);
  });
});
