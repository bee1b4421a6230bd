import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { rootContext } from '../../src/main/platform/call-context.ts';
import type { PlaybookName, PlaybookRequest, TaskEvent } from '../../src/main/ports/playbook-runner.ts';
import { copyBundle } from '../lab/copy-bundle.ts';
import { defaultVersions } from '../lab/distribution/pack.ts';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { canInstallPythons, installPython } from '../lab/pythons.ts';
import { aCluster, aNode } from '../support/ansible-fixtures.ts';
import { standInBundle } from '../support/cli-lab.ts';
import { hostState } from '../support/install-state.ts';
import { bundleDirectory, imageArchive, stageFakeBundle } from './ansible-bundle.ts';
import { openAnsibleHarness } from './ansible-lab.ts';
import { watchHostForSecrets } from './ansible-leaks.ts';

const name = `test-pythons-${process.pid}`;
const host = 'server-1';
/** One for each package. 3.9 needs a library that Debian's 3.11, which all other tests use, does not. */
const versions = process.env.MUSTER_LAB_PYTHONS?.split(',') ?? ['3.6', '3.9', '3.14'];
const ansibleFor = (minor: number) => (minor <= 8 ? '2.11.' : minor <= 11 ? '2.15.' : '2.21.');
const text = [
  "{{ lookup('pipe', 'id') }}",
  '{% raw %}',
  '12e5',
  'true',
  '007',
  '[1]',
  '',
  '#jinja2:variable_start_string:"<",variable_end_string:">"\n<1>',
  'Zürich 😀',
];
const secrets = ['token-of-the-python-test', 'password-of-the-python-test'] as const;

describe.skipIf(process.getuid?.() !== 0 || !canInstallPythons())(
  'playbooks on other Python versions (skipped without root or micromamba)',
  () => {
    let lab: Lab;
    beforeAll(async () => {
      lab = await createLab({ name, servers: 1, agents: 0 });
    });
    afterAll(() => removeLab(name));

    test.each(versions)('install, report a failure and uninstall with Python %s', async (python) => {
      const ctx = rootContext();
      await lab.reset(host);
      await installPython(ctx, lab, host, python);
      const state = async () => (await hostState(lab, host)).replaceAll(/^\/opt\/python.*\n/gm, '');
      const before = await state();
      const ansible = await openAnsibleHarness(lab);
      onTestFinished(() => ansible.dispose());
      const { node, target } = ansible.host(host);
      const registry = { systemDefault: null, mirrors: {}, configs: { 'registry.site': { username: 'u' } } };
      const cluster = aCluster({ registry, variables: { 'kubelet-arg': text } });
      const events: TaskEvent[] = [];
      const play = async (playbook: PlaybookName, changes: Partial<PlaybookRequest> = {}) => {
        const request = {
          ...{
            playbook,
            cluster,
            hosts: [{ node, target }],
            allNodes: [node],
            bundleDirectory,
            imageArchives: [imageArchive],
          },
          ...{ token: secrets[0], registryPasswords: { 'registry.site': secrets[1] }, ...changes },
        };
        const result = (await ansible.runner.run(ctx, request, (event) => events.push(event))).hosts.get(
          node.id,
        );
        return result?.error ?? result?.changed;
      };
      const succeeds = expect.any(Number);

      expect(await play('prepare_hosts')).toEqual(succeeds);
      expect(await lab.sh(host, 'cat /run/muster/*/lib/ansible/release.py')).toContain(
        ansibleFor(Number(python.slice(2))),
      );
      expect(await lab.sh(host, 'cat /etc/modules-load.d/90-muster.conf')).toBe('overlay\nbr_netfilter\n');
      expect(await play('install_initial_server')).toMatchObject({
        code: 'node-failed',
        message: expect.stringContaining('Bundle files are missing'),
      });

      await stageFakeBundle(lab, host, cluster.version);
      const stopWatching = await watchHostForSecrets(lab, host, secrets);
      const planned = await play('install_joining_servers', { check: true });
      expect(planned).toEqual(succeeds);
      expect(await play('install_initial_server')).toBe(planned);
      expect(await stopWatching()).toEqual([]);
      expect(await play('install_initial_server')).toBe(0);
      expect(parse(await lab.sh(host, 'cat /etc/rancher/rke2/config.yaml'))).toMatchObject({
        'kubelet-arg': text,
        token: secrets[0],
      });
      expect(await lab.sh(host, 'cat /etc/rancher/rke2/registries.yaml')).toContain(secrets[1]);
      expect(JSON.stringify(events)).toContain('token: (hidden)');
      expect(JSON.stringify(events)).not.toContain('of-the-python-test');
      expect(await play('uninstall_distribution')).toEqual(succeeds);
      expect(await play('restore_names', { names: [{ name: 'other', address: '192.0.2.1' }] })).toBe(1);

      await copyBundle(ctx, lab, { host, from: await standInBundle('k3s'), to: bundleDirectory });
      const k3s = {
        cluster: aCluster({
          distribution: 'k3s',
          version: defaultVersions.k3s,
          cni: 'flannel',
          dataDir: '/var/lib/rancher/k3s',
        }),
        hosts: [{ target, node: aNode(host, { internalIp: node.internalIp }) }],
        imageArchives: [],
      };
      expect(await play('install_agents', k3s)).toEqual(succeeds);
      expect(await lab.sh(host, 'systemctl is-enabled k3s-agent')).toBe('enabled\n');
      expect(await play('uninstall', k3s)).toEqual(succeeds);
      expect(await state()).toBe(before);
      expect(await lab.sh(host, 'ls -A /root /tmp')).not.toContain('ansible');
    });
  },
);
