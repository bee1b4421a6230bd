import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Document } from 'yaml';
import { referenceTo } from '../../src/shared/rules/site/secret-references.ts';
import { faults } from '../lab/faults.ts';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { cliFor, leftoversOn, siteFor } from '../support/cli-lab.ts';
import type { MusterCli } from '../support/muster-cli.ts';

const name = `test-fixes-${process.pid}`;

/** A repository on the host itself. `tool` needs `library`, `addon` needs `extra`, and `other` needs `curl`. */
const repository = `mkdir -p /srv/debs; cd /srv/debs
for each in library: tool:library extra: addon:extra other:curl curl:; do
  package=\${each%:*}; mkdir -p /tmp/$package/DEBIAN
  printf 'Package: %s\\nVersion: 1\\nArchitecture: all\\nMaintainer: none\\nDescription: none\\n' $package > /tmp/$package/DEBIAN/control
  [ -z "\${each#*:}" ] || echo "Depends: \${each#*:}" >> /tmp/$package/DEBIAN/control
  dpkg-deb --build /tmp/$package $package.deb >/dev/null
  cat /tmp/$package/DEBIAN/control; printf 'Filename: ./%s.deb\\nSize: %s\\nSHA256: %s\\n\\n' $package $(stat -c %s $package.deb) $(sha256sum <$package.deb | cut -c-64)
done > Packages
echo 'deb [trusted=yes] file:/srv/debs ./' > /etc/apt/sources.list; apt-get update -qq`;

const firstKey = 'first "s3" $key';
const secrets = { S3_KEY: firstKey, PROXY: "p@ss'word/1", CLIENT_KEY: 'line-one-of-key\nline-two-of-key\n' };

/** The tests build on each other. */
describe.skipIf(process.getuid?.() !== 0)(
  'packages, swap, kernel parameters and secrets in settings (skipped without root: hosts need it)',
  () => {
    let lab: Lab;
    let cli: MusterCli;
    let original: string;
    let printed = '';
    const sh = async (line: string) => (await lab.sh('server-1', line)).trim();
    const hostState = () =>
      sh('cat /etc/fstab; tail -n +2 /proc/swaps | cut -f 5-; sysctl kernel.panic; dpkg --get-selections');
    const installed = () =>
      sh("dpkg --get-selections | grep -oE '^(library|tool|extra|addon|other|curl)\\s' | xargs");
    const dropIn = '/etc/rancher/k3s/config.yaml.d/90-muster-secrets.yaml';

    const site = (settings: Record<string, unknown> = {}) =>
      siteFor(lab, cli, {
        distribution: 'k3s',
        user: 'keyed',
        edit: (file: Document) => {
          const all = {
            packages: ['tool'],
            secrets: { s3: { env: 'S3_KEY' }, proxy: { env: 'PROXY' }, client: { env: 'CLIENT_KEY' } },
            variables: { 'protect-kernel-defaults': true, 'etcd-s3-secret-key': referenceTo('s3') },
            files: { 'client.key': referenceTo('client') },
            proxy: { url: `http://field:${referenceTo('proxy')}@proxy.site:3128` },
            registry: { configs: { 'registry.site': { username: 'pull', password: referenceTo('proxy') } } },
            ...settings,
          };
          for (const [key, value] of Object.entries(all)) file.setIn(['clusters', 'edge', key], value);
        },
      });

    async function muster(code: number, words: readonly string[], env: Record<string, string> = secrets) {
      const { code: actual, stdout, stderr } = await cli.run(words, { env });
      printed += stdout + stderr;
      expect(actual, stdout + stderr).toBe(code);
      return stdout + stderr;
    }
    const rollBack = () => muster(0, ['rollback', 'edge', '--yes', 'edge'], {});

    beforeAll(async () => {
      lab = await createLab({ name, servers: 1, agents: 0 });
      cli = await cliFor(lab);
      await sh(`${repository}; dpkg --purge curl; sysctl -q kernel.panic=0; ${faults.swap.apply}`);
      original = await hostState();
    });
    afterAll(async () => {
      await lab?.sh('server-1', faults.swap.repair);
      await cli?.dispose();
      await removeLab(name);
    });

    test('changes nothing if a secret is missing, or a package is not in the repositories', async () => {
      expect(await muster(2, ['up', await site()], {})).toContain(
        'the environment variable S3_KEY is not set',
      );
      expect(await muster(3, ['up', await site({ packages: ['to.l'] })])).toContain(
        'apt cannot find or download to.l',
      );
      await sh('mv /srv/debs /srv/unreachable');
      expect(await muster(3, ['check', await site()])).toContain('apt cannot find or download tool');
      await sh('mv /srv/unreachable /srv/debs');
      expect([await hostState(), await leftoversOn(lab, 'server-1')]).toEqual([original, '']);
    });

    test('names the command that stores a secret, and refuses a timeout of an unknown phase', async () => {
      const stored = await site({
        secrets: { s3: 'stored', proxy: { env: 'PROXY' }, client: { env: 'CLIENT_KEY' } },
      });
      expect(await muster(2, ['check', stored])).toContain('run `muster secret set setting s3`');
      expect(
        (
          await cli.run(['secret', 'set', 'setting', 's3'], {
            through: ['sh', '-c', 'echo stored-s3-key | "$@"', 'sh'],
          })
        ).code,
      ).toBe(0);
      await muster(0, ['check', stored]);
      expect(await muster(2, ['check', await site({ timeouts: { join: 5 } })])).toContain(
        'which is not a phase',
      );
    });

    test('shows the fixes first', async () => {
      const output = await muster(0, ['up', await site(), '--dry-run']);
      for (const line of ['install tool', 'swapoff /dev/loop', 'kernel.panic = 10'])
        expect(output).toContain(line);
      expect(await muster(0, ['check', await site({ keepSwap: true })])).not.toContain('swap is enabled');
      expect(await hostState()).toBe(original);
    });

    test('restores a new host exactly, and warns about a package that another one needs by now', async () => {
      await muster(0, ['up', await site(), '--pause-before', 'install-initial-server']);
      await sh('apt-get install -qq other; echo "# by hand" >> /etc/fstab');
      expect(await rollBack()).toContain('Cannot remove curl, because another package needs');
      expect(await installed()).toBe('curl other');
      await sh('dpkg --purge other curl; grep -qx "# by hand" /etc/fstab && sed -i /by.hand/d /etc/fstab');
      expect([await hostState(), await leftoversOn(lab, 'server-1')]).toEqual([original, '']);
    });

    test('installs the packages, disables swap for good, and sets the kernel parameters', async () => {
      await muster(0, ['up', await site()]);
      expect(await installed()).toBe('curl library tool');
      expect(
        await sh('grep -c /dev/loop /proc/swaps || true; grep -c "^[^#].* swap" /etc/fstab || true'),
      ).toBe('0\n0');
      expect(await sh('sysctl kernel.panic; grep "panic =" /etc/sysctl.d/90-muster.conf')).toBe(
        'kernel.panic = 10\n-kernel.panic = 10',
      );
      expect(await muster(0, ['up', await site(), '--dry-run'])).toContain('Nothing to do');
    });

    test('gives the secrets to the service, and only root can read them', async () => {
      expect(await sh(`cat ${dropIn}`)).toContain(`etcd-s3-secret-key: ${JSON.stringify(firstKey)}`);
      expect(await sh('cat /etc/rancher/k3s/client.key')).toBe(secrets.CLIENT_KEY.trim());
      expect(await sh('cat /etc/rancher/k3s/registries.yaml')).toContain(secrets.PROXY);
      expect(await sh("tr '\\0' '\\n' </proc/$(systemctl show -p MainPID --value k3s)/environ")).toContain(
        'HTTPS_PROXY=http://field:p%40ss%27word%2F1@proxy.site:3128',
      );
      const asUser =
        "grep -rsE 'first|p%40ss|p@ss|line-one' /etc/rancher /etc/systemd/system/k3s*.d; systemctl show k3s | grep p%40ss";
      expect(await sh(`runuser -u keyed -- sh -c "${asUser}" || true`)).toBe('');
    });

    test('applies a changed secret and a new package, and rolls both back without the secrets', async () => {
      const changed = await site({ packages: ['tool', 'addon'] });
      const output = await muster(0, ['up', changed], { ...secrets, S3_KEY: 'second-s3-key' });
      expect(output).toMatch(/install addon[\s\S]*variables with secrets: other content/);
      expect([await installed(), await sh(`cat ${dropIn}`)]).toEqual([
        'addon curl extra library tool',
        expect.stringContaining('second-s3-key'),
      ]);
      await rollBack();
      expect([await installed(), await sh(`cat ${dropIn}`)]).toEqual([
        'curl library tool',
        expect.stringContaining('first'),
      ]);
    });

    test('notices a secret that others can read, and parameters that a reboot would lose', async () => {
      await sh('chmod 644 /etc/rancher/k3s/client.key; sed -i /kernel.panic/d /etc/sysctl.d/90-muster.conf');
      expect(await muster(0, ['up', await site()])).toMatch(
        /set kernel.panic to 10[\s\S]*readable by all users/,
      );
      expect(
        await sh('stat -c %a /etc/rancher/k3s/client.key; grep -c kernel.panic /etc/sysctl.d/90-muster.conf'),
      ).toBe('600\n2');
    });

    test("deletes a secret's file when no setting refers to it any more", async () => {
      const plain = {
        secrets: {},
        variables: {},
        files: {},
        registry: {},
        proxy: { url: 'http://proxy.site:3128' },
      };
      await muster(0, ['up', await site(plain)], {});
      expect(await sh('cd /etc/rancher/k3s; ls config.yaml.d/* client.key *.env 2>/dev/null || true')).toBe(
        '',
      );
    });

    test('never prints a secret or saves one on the laptop', async () => {
      const files = await readdir(cli.home, { recursive: true, withFileTypes: true });
      const saved = await Promise.all(
        files
          .filter((file) => file.isFile())
          .map((file) => readFile(join(file.parentPath, file.name), 'latin1')),
      );
      expect([printed, ...saved].join()).not.toMatch(/\$key|second-s3|p@ss|p%40ss|line-one/);
    });

    test('restores swap at an uninstall, but keeps the packages, which the host may need to boot', async () => {
      await muster(0, ['down', 'edge', '--yes', 'edge'], {});
      expect(await installed()).toBe('curl library tool');
      await sh('dpkg --purge curl library tool');
      expect([await hostState(), await leftoversOn(lab, 'server-1')]).toEqual([original, '']);
    });
  },
);
