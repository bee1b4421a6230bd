import { cp, readdir, readFile, writeFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { rootContext } from '../../src/main/platform/call-context.ts';
import { defaultVersions } from '../lab/distribution/pack.ts';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { acquireWindows, type WindowsLaptop } from '../lab/windows.ts';
import { acceptOptions } from '../support/accepted-site.ts';
import { leftoversOn, standInBundle } from '../support/cli-lab.ts';
import { labSecrets, labSiteFile } from '../support/lab-site.ts';

const name = `test-windows-${process.pid}`;
const site = String.raw`C:\Field work\site.yaml`;

describe.skipIf(process.getuid?.() !== 0 || process.arch !== 'x64')(
  'Muster on Windows (skipped without root or on Arm)',
  () => {
    let lab: Lab;
    let windows: WindowsLaptop;
    let accept: readonly string[];

    beforeAll(async () => {
      lab = await createLab({ name, servers: 1, agents: 1 });
      windows = await acquireWindows(rootContext());
      const bundle = String.raw`C:\Field work\Zürich\k3s-${defaultVersions.k3s}`;
      await cp(await standInBundle('k3s'), windows.pathOf(bundle), { recursive: true });
      const withCrlf = (text: string) => text.replaceAll('\n', '\r\n');
      await writeFile(
        windows.pathOf(String.raw`C:\users\root\id_site`),
        withCrlf(`\ufeff${await readFile(lab.keyPath, 'utf8')}`),
      );
      const options = { distribution: 'k3s', version: defaultVersions.k3s, bundle, user: 'asking' } as const;
      const text = withCrlf(labSiteFile(lab, options).replace(lab.keyPath, String.raw`~\id_site`));
      await writeFile(windows.pathOf(site), `\ufeff${text}`, 'utf16le');
      accept = acceptOptions(text);
    });
    afterAll(async () => {
      await windows?.release();
      await removeLab(name);
    });

    async function muster(...words: readonly string[]): Promise<string> {
      const { code, output } = await windows.run(words, labSecrets(lab));
      expect(code, output.slice(-2000)).toBe(0);
      return output;
    }

    test('shows a PowerShell command for a missing secret', async () => {
      const { output } = await windows.run([
        '--home',
        String.raw`C:\Field work\data`,
        'check',
        site,
        ...accept,
      ]);
      expect(output).toContain('$env:LAB_ASKING = ');
    });

    test('installs, resumes after a kill in a playbook, and rolls back', async () => {
      const up = windows.run(['--json', 'up', site, ...accept], labSecrets(lab));
      const inPlaybook = expect.poll(() => windows.output()).toContain('Copy the image archives');
      expect(
        await Promise.race([
          up.then(({ output }) => output.slice(-2000)),
          inPlaybook.then(() => 'in a playbook'),
        ]),
      ).toBe('in a playbook');
      await windows.kill();
      await up;
      expect(await lab.sh('server-1', 'cat /var/lib/muster/lease.json')).toContain('win32');

      await muster('resume');
      expect((await lab.sh('server-1', 'k3s kubectl get nodes')).match(/ Ready /g)).toHaveLength(2);
      expect(await readdir(windows.pathOf(String.raw`C:\users\root\AppData\Local\Muster`))).toContain(
        'muster.db',
      );
      await muster('kubeconfig', '--out', String.raw`C:\Field work\edge.kubeconfig`);
      await muster('db', 'backup', String.raw`C:\Field work\backup.db`);

      await muster('rollback', '--yes', 'edge');
      for (const host of lab.hosts) expect(await leftoversOn(lab, host.name)).toBe('');
    });
  },
);
