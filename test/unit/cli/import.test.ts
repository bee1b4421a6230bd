import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { siteFileCodec } from '../../../src/main/site-file/site-file-codec.ts';
import { testDirectory } from '../../support/database.ts';
import { runCliInProcess } from '../../support/in-process-cli.ts';
import { inventories, SECRET } from '../../support/inventories.ts';
import { directoryWith } from '../../support/make-bundle.ts';

const home = testDirectory();
afterAll(() => home.dispose());

const muster = (...words: string[]) => runCliInProcess(home.path, words);

function write(files: Readonly<Record<string, string>>): string {
  const directory = directoryWith({});
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  return directory;
}

it.each(Object.entries(inventories))(
  'prints a valid site file without secrets for %s',
  async (_name, files) => {
    const { code, out, err } = await muster('import', write(files), '--version', 'v1.36.4+k3s1');
    expect({ code, err }).toMatchObject({ code: 0, err: expect.stringContaining('(Ansible inventory)') });
    expect(siteFileCodec.parse({ text: out, fileName: 'site.yaml' }).ok).toBe(true);
    expect(out + err).not.toContain(SECRET);
  },
);

it('reads the variables next to an inventory, and never overwrites a file', async () => {
  const directory = write(inventories.rke2Ansible);
  const out = join(directory, 'site.yaml');
  const words = ['import', join(directory, 'hosts.yml'), '--out', out];
  expect((await muster(...words)).out).toContain('muster check');
  expect(parse(readFileSync(out, 'utf8'))).toMatchObject({
    credentials: { own: { user: 'own', key: { file: '~/.ssh/site' }, sudoPassword: 'stored' } },
    hosts: { 'a1.example.com': { credential: 'agents', labels: { disk: 'ssd' } } },
    clusters: {
      main: { cni: 'cilium', variables: { selinux: true }, servers: { 's1.example.com': { initial: true } } },
    },
  });
  expect(await muster(...words)).toMatchObject({
    code: 2,
    err: expect.stringContaining('Choose a new file'),
  });
  expect((await muster('status')).out).not.toContain('main');
});

it('puts the DNS address into an imported service network', async () => {
  expect((await muster('import', write(inventories.k3sAnsible))).out).toContain('clusterDns: 10.99.0.10');
});

it('names every missing option at once, and writes nothing', async () => {
  const directory = write({ hosts: '[masters]\n10.0.0.1\n', notes: 'Dear reader' });
  const out = join(directory, 'site.yaml');
  const { code, err } = await muster('import', directory, '--out', out);
  expect(code).toBe(2);
  expect(err).toMatch(/--user.*--version/s);
  expect((await muster('import', join(directory, 'notes'))).err).toContain('No hosts can be imported');
  expect((await muster('import', join(directory, 'absent'))).err).toContain('absent does not exist');
  expect((await muster('import', directory, '--version', '1.30')).err).toContain('"1.30" is not an RKE2');
  expect(existsSync(out)).toBe(false);
});
