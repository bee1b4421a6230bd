import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { knownHosts } from '../../scripts/bench/bench-lab.ts';
import { rootContext } from '../../src/main/platform/call-context.ts';
import { copyBundle } from '../lab/copy-bundle.ts';
import { defaultVersions, packDistribution } from '../lab/distribution/pack.ts';
import { acquireLab, type Lab, type ReservedLab } from '../lab/lab.ts';
import { installAnsible } from '../lab/machine.ts';
import { cliFor, siteFor } from '../support/cli-lab.ts';
import { bundleDirectory } from './ansible-bundle.ts';
import { playbooksDirectory } from './ansible-lab.ts';

const run = promisify(execFile);
const isRoot = process.getuid?.() === 0;
let reservation: ReservedLab;
let lab: Lab;
let directory: string;

/** The files that the playbooks write or place, with mode, owner and content, and the state of the service. */
function installedOn(distribution: string): Promise<string[]> {
  const paths = [
    '/etc/hosts /etc/sysctl.d /etc/modules-load.d /etc/systemd/system /usr/local /var/lib/muster/*.*',
    `/etc/rancher/${distribution}/config.yaml`,
    `/var/lib/rancher/${distribution}/agent/images/*.tar*`,
  ].join(' ');
  const files = `find ${paths} -printf '%y %m %u %p %l\\n' | sort; find ${paths} -type f ! -name config.yaml -exec sha256sum {} + | sort -k2`;
  const rest = `sysctl net.ipv4.ip_forward fs.inotify; systemctl list-unit-files '${distribution}*'`;
  // Muster joins with the secure form of the token, which names the CA of that one cluster.
  const config = `sed -E 's/K10.*::(server|node)://' /etc/rancher/${distribution}/config.yaml`;
  return Promise.all(lab.hosts.map(({ name }) => lab.sh(name, `${files}; ${config}; ${rest}`)));
}

/** Installs with Muster and exports its inventory. Then resets the hosts. */
async function installWithMuster(distribution: 'rke2' | 'k3s') {
  const cli = await cliFor(lab);
  onTestFinished(() => cli.dispose());
  const up = await cli.run(['up', await siteFor(lab, cli, { distribution, user: 'keyed' })]);
  expect(up.code, up.stderr).toBe(0);
  await writeFile(join(directory, 'inventory.yml'), (await cli.run(['inventory'])).stdout);
  const config = parse(await lab.sh('server-1', `cat /etc/rancher/${distribution}/config.yaml`));
  const tokens: Tokens = { cluster_token: config.token, cluster_agent_token: config['agent-token'] };
  const installed = await installedOn(distribution);
  for (const { name } of lab.hosts) await lab.reset(name);
  return { tokens, installed };
}

interface Tokens {
  readonly cluster_token: string;
  readonly cluster_agent_token: string;
}

function writeTokens(tokens: Tokens): Promise<void> {
  return writeFile(join(directory, 'secrets.yml'), stringify(tokens), { mode: 0o600 });
}

/** Runs a playbook and returns how many tasks changed something, over all hosts. */
async function byHand(playbook: string, more: object = {}): Promise<number> {
  const files = ['-i', join(directory, 'inventory.yml'), '-e', `@${join(directory, 'secrets.yml')}`];
  files.push(
    '-e',
    JSON.stringify({ cluster_verification_delay_seconds: 1, ...more }),
    '--private-key',
    lab.keyPath,
  );
  files.push(`--ssh-common-args=-F /dev/null -o UserKnownHostsFile=${await knownHosts(lab, directory)}`);
  const options = {
    cwd: playbooksDirectory,
    env: { ...process.env, ANSIBLE_HOME: directory, ANSIBLE_LOCAL_TEMP: directory },
  };
  const { stdout } = await run('ansible-playbook', [...files, `${playbook}.yml`], options).catch((error) => {
    throw new Error(`${playbook}: ${error.stdout}`, { cause: error });
  });
  return [...stdout.matchAll(/changed=(\d+)/g)].reduce((sum, [, count]) => sum + Number(count), 0);
}

describe.skipIf(!isRoot)('the playbooks by hand (skipped without root: lab hosts need it)', () => {
  beforeAll(async () => {
    await installAnsible(rootContext());
    reservation = await acquireLab({ name: 'test-by-hand', servers: 2, agents: 1 });
    lab = reservation.lab;
    directory = await mkdtemp(join(tmpdir(), 'mh-'));
  });
  beforeEach(async () => {
    for (const { name } of lab.hosts) await lab.reset(name);
  });
  afterAll(async () => {
    await rm(directory, { recursive: true, force: true });
    await reservation.release();
  });

  test.each(['rke2', 'k3s'] as const)(
    'install the same %s cluster as Muster, change nothing the second time, and uninstall it',
    async (distribution) => {
      const ctx = rootContext();
      const { tokens, installed } = await installWithMuster(distribution);
      const from = await packDistribution(ctx, { distribution, version: defaultVersions[distribution] });
      for (const { name: host } of lab.hosts) {
        await copyBundle(ctx, lab, { host, from, to: bundleDirectory });
        // The playbooks place every archive they find. Muster sends only those that the cluster needs.
        await lab.sh(host, `rm -f ${bundleDirectory}/rke2-images-*`);
      }
      await writeTokens(tokens);
      const installs = [
        'prepare_hosts',
        'install_initial_server',
        'install_joining_servers',
        'install_agents',
      ];
      for (const playbook of installs.slice(0, -1))
        expect(await byHand(playbook), playbook).toBeGreaterThan(0);
      // An agent with a wrong token keeps retrying with the token it read at startup, so it must be restarted.
      await writeTokens({ ...tokens, cluster_agent_token: 'wrong' });
      await expect(byHand('install_agents', { cluster_verification_retries: 3 })).rejects.toThrow(
        'agent-1 has not registered yet',
      );
      await writeTokens(tokens);
      expect(await byHand('install_agents')).toBeGreaterThan(0);
      expect(await byHand('verify_cluster')).toBe(0);
      expect(await installedOn(distribution)).toEqual(installed);

      const kubectl =
        distribution === 'rke2'
          ? '/var/lib/rancher/rke2/bin/kubectl --kubeconfig /etc/rancher/rke2/rke2.yaml'
          : 'k3s kubectl';
      const nodes = await lab.sh('server-1', `${kubectl} get nodes --no-headers`);
      expect(
        nodes
          .trim()
          .split('\n')
          .map((line) => line.split(/\s+/).slice(0, 2).join(' ')),
      ).toEqual(['agent-1 Ready', 'server-1 Ready', 'server-2 Ready']);
      for (const playbook of installs) expect(await byHand(playbook), `${playbook} again`).toBe(0);

      expect(await byHand('uninstall')).toBeGreaterThan(0);
      expect(await byHand('uninstall')).toBe(0);
      const left = `ls -d /etc/rancher/${distribution} /etc/rancher/node /var/lib/rancher/${distribution} /usr/local/bin/${distribution} 2>/dev/null || true`;
      for (const { name } of lab.hosts) expect(await lab.sh(name, left), name).toBe('');
    },
    // Two real clusters, one after the other, on a machine that may be busy.
    900_000,
  );
});
