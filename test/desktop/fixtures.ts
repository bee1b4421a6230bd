import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { test as base, expect, type Page } from '@playwright/test';
import ssh2, { type Connection } from 'ssh2';
import { Desktop } from './desktop.ts';

/** An SSH server that accepts every login and never finishes a command, so that a run lasts as long as a test needs it. */
export interface StalledHost {
  readonly port: number;
  /** A site with cluster `edge` on this host. The password is in `stalledHostEnv`. */
  readonly siteText: string;
  /** How many commands and shells have been started. */
  commands(): number;
  /** Disconnects, and rejects logins from now on. A run on the host fails. */
  fail(): void;
}

export const stalledHostEnv = { HOST_PASSWORD: 'correct horse' };

async function startStalledHost(): Promise<StalledHost & { close(): void }> {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const hostKey = privateKey.export({ type: 'sec1', format: 'pem' });
  const parsed = ssh2.utils.parseKey(hostKey);
  if (parsed instanceof Error) throw parsed;
  const clients: Connection[] = [];
  const state = { commands: 0, hasFailed: false };
  const stall = (accept: () => unknown) => {
    state.commands += 1;
    accept();
  };
  const server = new ssh2.Server({ hostKeys: [hostKey] }, (client) => {
    clients.push(client);
    client.on('error', () => undefined);
    client.on('authentication', (login) => (state.hasFailed ? login.reject(['password']) : login.accept()));
    client.on('session', (accept) => {
      const session = accept();
      session.on('pty', (acceptPty) => acceptPty());
      session.on('exec', stall).on('shell', stall);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const fail = () => {
    state.hasFailed = true;
    for (const client of clients) client.end();
  };
  const siteText = `muster: 1
site:
  name: Mill
credentials:
  field:
    user: root
    password:
      env: HOST_PASSWORD
hosts:
  s1:
    address: 10.0.0.11
    externalAddress: 127.0.0.1
    useExternalAddress: true
    port: ${port}
    hostKey: ${parsed.type} ${parsed.getPublicSSH().toString('base64')}
clusters:
  edge:
    distribution: k3s
    version: v1.36.4+k3s1
    credential: field
    servers:
      s1:
        initial: true
`;
  const close = () => {
    fail();
    server.close();
  };
  return { port, siteText, commands: () => state.commands, fail, close };
}

export const test = base.extend<{ desktop: Desktop; host: StalledHost }, { sharedDesktop: Desktop }>({
  sharedDesktop: [
    // oxlint-disable-next-line no-unused-vars -- Playwright requires a pattern here, and Biome one that is not empty.
    async ({ playwright: _ }, use) => {
      const desktop = await Desktop.start();
      await use(desktop);
      await desktop.stop();
    },
    { scope: 'worker' },
  ],
  desktop: async ({ sharedDesktop }, use) => {
    await use(sharedDesktop);
    await sharedDesktop.reset();
  },
  /** Its site is saved in the desktop's data directory. */
  host: async ({ desktop }, use) => {
    const host = await startStalledHost();
    await desktop.importSite(host.siteText);
    await use(host);
    host.close();
  },
});

/** Starts an uninstall, which needs no bundle, and waits until it is stalled on the host. */
export async function startRun(page: Page, host: StalledHost): Promise<void> {
  await page.getByRole('link', { name: 'Plan', exact: true }).click();
  await page.getByRole('button', { name: 'Uninstall', exact: true }).click();
  await page.getByLabel(/type the cluster name/).fill('edge');
  await page.getByRole('button', { name: 'Start', exact: true }).click();
  await expect(page.locator('[data-run-status="running"]')).toBeVisible();
  await expect.poll(() => host.commands()).toBeGreaterThan(0);
}
