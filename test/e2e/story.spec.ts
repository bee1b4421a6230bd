import { expect, type Page, test } from '@playwright/test';
import { extractText, getDocumentProxy } from 'unpdf';
import { rootContext } from '../../src/main/platform/call-context.ts';
import { defaultVersions, packDistribution } from '../lab/distribution/pack.ts';
import { acquireLab, type Lab, type ReservedLab } from '../lab/lab.ts';
import { openApp } from './open-app.ts';
import { MusterPage, type ReportFormat } from './run-page.ts';
import { TopologyPage } from './topology-app.ts';

/** Two cores, real control plane, shared with whatever else runs there. */
const INSTALL_MS = 9 * 60_000;

test.describe('a complete install on real hosts', () => {
  let acquired: ReservedLab | undefined;
  let lab: Lab;

  test.beforeAll(async () => {
    test.setTimeout(10 * 60_000);
    acquired = await acquireLab({ name: 'e2e', servers: 1, agents: 1 });
    lab = acquired.lab;
  });

  test.afterAll(async () => {
    test.setTimeout(5 * 60_000);
    await acquired?.release();
  });

  test('goes from an empty app to a cluster, survives a dead host, removes a node, and rolls back', async ({
    page: browserPage,
  }, info) => {
    test.setTimeout(2 * INSTALL_MS);
    const release = { distribution: 'rke2', version: defaultVersions.rke2 } as const;
    const bundle = await packDistribution(rootContext(), release);
    const [server, agent] = [hostIn('server'), hostIn('agent')];
    const app = await openApp(browserPage);
    const { page } = app;
    const shot = (name: string) => page.screenshot({ path: info.outputPath(`${name}.png`) });
    try {
      await addHosts(page, await app.share(lab.keyPath));
      await meetHosts(page);
      await shot('verified');
      await makeCluster(page, { ...release, bundle });
      await drawRoles(page, { server, agent });
      await shot('topology');

      await page.getByRole('link', { name: 'Plan', exact: true }).click();
      await page.getByLabel('Change only selected hosts').check();
      await page.getByRole('button', { name: 'Select agents' }).click();
      await expect(page.getByText(`The initial server ${server} is not installed`)).toBeVisible();
      await shot('limit-refused');
      await page.getByRole('checkbox', { name: server }).check();
      await expect(page.locator('[data-phase="join-first-agent"]')).toBeVisible();
      await page.getByRole('checkbox', { name: agent }).uncheck();
      await expect(page.locator('[data-phase="join-first-agent"]')).toHaveCount(0);
      await shot('limited');
      await page.getByRole('link', { name: 'Fleet' }).click();
      await page.getByRole('heading', { name: 'Fleet' }).waitFor();
      await page.getByRole('link', { name: 'Plan', exact: true }).click();
      await expect(page.getByRole('checkbox', { name: agent })).not.toBeChecked();
      await page.getByLabel('Change only selected hosts').uncheck();

      await page.getByRole('link', { name: 'Fleet' }).click();
      const screen = new MusterPage(page);
      await screen.startInstall();
      await expect(screen.step(`prepare-hosts/${agent}`)).toHaveClass(/done/, { timeout: INSTALL_MS });
      // Until its playbook starts, the initial server still asks the agent whether a cluster exists.
      await expect
        .poll(() => lab.sh(server, 'ls /etc/rancher/rke2 || true'), { timeout: INSTALL_MS, intervals: [200] })
        .toContain('config.yaml');
      await lab.kill(agent);
      await expect(screen.state('stopped')).toBeVisible({ timeout: INSTALL_MS });
      await expect(screen.step(`join-first-agent/${agent}`)).toHaveClass(/failed/);
      await shot('host-dead');

      await lab.boot(agent);
      await screen.resume();
      await screen.watchToEnd(`install-initial-server/${server}`, INSTALL_MS);
      await shot('done');
      const report = (format: ReportFormat) => app.download(() => screen.requestReport(format));
      expect((await report('HTML')).toString()).toContain(agent);
      expect((await report('Markdown')).toString()).toContain(agent);
      const pdf = await getDocumentProxy(new Uint8Array(await report('PDF')));
      expect((await extractText(pdf, { mergePages: true })).text).toContain(agent);

      await page.getByRole('link', { name: 'Fleet' }).click();
      for (const { name } of lab.hosts)
        await expect(screen.node(name)).toHaveAttribute('data-status', 'active');
      await page.getByRole('button', { name: 'Open run' }).click();
      const installRun = page.url();

      await page.getByRole('link', { name: 'Topology' }).click();
      await new TopologyPage(page).drag(agent, 'Spare hosts');
      await page.getByRole('button', { name: /^Save Ctrl/ }).click();
      await page.getByRole('button', { name: /^Review plan/ }).click();
      await page.getByLabel(`This removes ${agent} from edge.`).fill('edge');
      await shot('removal-planned');
      await page.getByRole('button', { name: 'Start', exact: true }).click();
      await expect(screen.state('done')).toBeVisible({ timeout: INSTALL_MS });
      await shot('removed');
      const nodes = () => lab.sh(server, 'rke2 kubectl --cache-dir=/tmp/kubectl get nodes -o name');
      expect(await nodes()).not.toContain(agent);
      await screen.rollBack('edge', INSTALL_MS);
      await expect(screen.state('rolled-back')).toBeVisible({ timeout: INSTALL_MS });
      expect(await nodes()).toContain(agent);

      await page.goto(installRun);
      await screen.rollBack('edge', INSTALL_MS);
      await expect(screen.state('rolled-back')).toBeVisible({ timeout: INSTALL_MS });
      await shot('rolled-back');
      for (const { name } of lab.hosts)
        await expect(screen.step(`prepare-hosts/${name}`)).toHaveClass(/rolled-back/);
      expect(app.faults).toEqual([]);
    } finally {
      await app.close();
    }
  });

  /** Types the hosts, with the key that logs in to them. */
  async function addHosts(page: Page, keyPath: string): Promise<void> {
    await page.getByRole('button', { name: 'Add hosts…' }).click();
    const dialog = page.getByRole('dialog', { name: 'Add hosts' });
    const lines = lab.hosts.map(({ address, name }) => `${address} ${name}`);
    await dialog.getByRole('textbox', { name: /One host per line/ }).fill(lines.join('\n'));
    await dialog.getByLabel('Site name').fill('Mill');
    await dialog.getByLabel('SSH user').fill('keyed');
    await dialog.getByLabel('Authentication').selectOption('key-file');
    await dialog.getByLabel('Path to the key').fill(keyPath);
    await dialog.getByRole('button', { name: `Add ${lines.length} hosts` }).click();
    await expect(dialog).toHaveCount(0);
  }

  /** Compares the key of each host with what stands on the host itself, and logs in. */
  async function meetHosts(page: Page): Promise<void> {
    await page.getByRole('button', { name: 'Verify keys…' }).click();
    const dialog = page.getByRole('dialog', { name: 'Verify host keys' });
    for (const { name } of lab.hosts) {
      const row = dialog.locator(`[data-key-host="${name}"]`);
      await expect(row).toContainText('key not verified');
      await row.getByRole('button').click();
      const fingerprint = await lab.sh(name, 'ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub');
      await dialog.getByLabel(/Type the first \d+ characters/).fill(fingerprint.trim());
      await dialog.getByRole('button', { name: 'Verify this key' }).click();
      await expect(row).toContainText('key verified');
    }
    await dialog.getByRole('button', { name: 'Test login' }).click();
    for (const { name } of lab.hosts)
      await expect(dialog.locator(`[data-key-host="${name}"]`)).toContainText('logged in');
    await page.keyboard.press('Escape');
  }

  async function makeCluster(
    page: Page,
    { distribution, version, bundle }: Record<'distribution' | 'version' | 'bundle', string>,
  ): Promise<void> {
    await page.getByRole('button', { name: 'Create cluster…' }).click();
    const dialog = page.getByRole('dialog', { name: 'New cluster' });
    await dialog.getByLabel('Name', { exact: true }).fill('edge');
    await dialog.getByLabel('Distribution').selectOption(distribution);
    await dialog.getByLabel('Version').fill(version);
    await dialog.getByLabel('Bundle directory').fill(bundle);
    await dialog.getByRole('button', { name: 'Create' }).click();
  }

  /** Drags the hosts into their roles and saves. */
  async function drawRoles(page: Page, { server, agent }: Record<'server' | 'agent', string>): Promise<void> {
    await page.getByRole('heading', { name: 'Topology of edge' }).waitFor();
    const topology = new TopologyPage(page);
    await topology.drag(server, 'Servers');
    await topology.drag(agent, 'Agents');
    await page.getByRole('button', { name: `Make ${server} the initial server` }).click();
    await page.getByRole('button', { name: /^Save Ctrl/ }).click();
    await expect(topology.in('Servers', server)).toHaveAttribute('data-kind', 'saved');
  }

  function hostIn(role: 'server' | 'agent'): string {
    const host = lab.hosts.find((one) => one.role === role);
    if (host === undefined) throw new Error(`the lab has no ${role}`);
    return host.name;
  }
});
