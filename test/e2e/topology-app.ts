import { test as base, type Page } from '@playwright/test';
import type { App } from '../../src/main/app.ts';
import type { WebServer } from '../../src/main/serve/web-server.ts';
import { exportSite } from '../../src/main/use-cases/sites/sites.ts';
import { importAccepted } from '../support/accepted-site.ts';
import { openTestApp } from '../support/app/test-app.ts';
import { sampleFacts } from '../support/site-samples.ts';
import { watchFaults } from './served-app.ts';

/** Three servers, two agents and three spare hosts; nothing is installed. */
export const siteText = `muster: 1
site:
  name: Mill

credentials:
  field:
    user: muster
    agent: true

hosts:
  m-s1:
    address: 10.0.0.11
  m-s2:
    address: 10.0.0.12
  m-s3:
    address: 10.0.0.13
  m-a1:
    address: 10.0.0.21
  m-a2:
    address: 10.0.0.22
  m-h1:
    address: 10.0.0.31
    credential: field
  m-h2:
    address: 10.0.0.32
    credential: field
  m-h3:
    address: 10.0.0.11
    port: 2222
    credential: field

clusters:
  mill:
    distribution: rke2
    version: v1.36.4+rke2r1
    credential: field
    servers:
      m-s1:
        initial: true
      m-s2: {}
      m-s3: {}
    agents:
      - m-a1
      - m-a2
`;

const GIB = 2 ** 30;

/** A real app with its own database, an imported site, and facts for its hosts. */
export interface TopologyApp {
  readonly app: App;
  readonly server: WebServer;
  /** The saved site as a site file. */
  siteFile(): string;
  /** Marks a host as installed. */
  install(hostname: string): void;
}

/** The screens on a real app, a new one for each test; nothing of it reaches beyond this machine. */
export const test = base.extend<{ mill: TopologyApp }>({
  mill: async ({ page }, use) => {
    const at = await openTestApp();
    const { app, home } = at;
    importAccepted(app.deps, { text: siteText, fileName: 'mill.yaml', directory: home });
    const nodes = () => app.deps.stores.sites.list().flatMap(({ id }) => app.deps.stores.nodes.ofSite(id));
    const named = (hostname: string) => {
      const node = nodes().find((one) => one.hostname === hostname);
      if (node === undefined) throw new Error(`no ${hostname}`);
      return node;
    };
    for (const { id, hostname } of nodes().filter(({ hostname: name }) => name !== 'm-h3')) {
      const memoryBytes = hostname === 'm-h2' ? GIB : 32 * GIB;
      app.deps.stores.nodes.setFacts(id, sampleFacts({ hostname, cpus: 8, memoryBytes }));
    }
    const server = await at.serve();
    const faults = watchFaults(page, server.host);
    await use({
      app,
      server,
      siteFile: () => {
        const [site] = app.deps.stores.sites.list();
        return site === undefined ? '' : exportSite(app.deps, site.id);
      },
      install: (hostname) => {
        const { id } = named(hostname);
        app.deps.stores.nodes.setStatus(id, { status: 'installing' });
        app.deps.stores.nodes.setStatus(id, { status: 'active' });
      },
    });
    await at.close();
    if (faults.length > 0) throw new Error(faults.join('\n'));
  },
});

/** A page object for the topology screen. */
export class TopologyPage {
  readonly page: Page;

  constructor(page: Page) {
    this.page = page;
  }

  async open(url: string): Promise<void> {
    await this.page.goto(url);
    await this.page.getByRole('link', { name: 'Topology' }).click();
    await this.page.getByRole('heading', { name: 'Topology of mill' }).waitFor();
  }

  zone(name: 'Spare hosts' | 'Servers' | 'Agents') {
    return this.page.getByRole('region', { name, exact: true });
  }

  /** The card of a host, wherever it is. */
  card(hostname: string) {
    return this.page.locator(`[data-hostname="${hostname}"]`);
  }

  /** The card of a host in a zone. */
  in(zone: 'Spare hosts' | 'Servers' | 'Agents', hostname: string) {
    return this.zone(zone).locator(`[data-hostname="${hostname}"]`);
  }

  /** The message box of a zone. */
  rule(zone: 'Spare hosts' | 'Servers' | 'Agents') {
    return this.zone(zone).locator('.rule-box');
  }

  /** Presses a host and moves the mouse over a zone, without letting go. */
  async startDrag(hostname: string, zone: 'Spare hosts' | 'Servers' | 'Agents'): Promise<void> {
    const { mouse } = this.page;
    await this.card(hostname).scrollIntoViewIfNeeded();
    const from = await this.card(hostname).boundingBox();
    const to = await this.zone(zone).boundingBox();
    if (from === null || to === null) throw new Error('the host or the zone is not visible');
    await mouse.move(from.x + from.width / 2, from.y + from.height / 2);
    await mouse.down();
    await mouse.move(from.x + from.width / 2 + 12, from.y + from.height / 2 + 6, { steps: 2 });
    await mouse.move(to.x + to.width / 3, to.y + to.height - 24, { steps: 8 });
  }

  /** Presses the initial server's flag and moves the mouse over a host, without releasing it. */
  async startFlagDrag(hostname: string): Promise<void> {
    const { mouse } = this.page;
    const from = await this.page.locator('[data-flag]').boundingBox();
    const to = await this.card(hostname).boundingBox();
    if (from === null || to === null) throw new Error('the flag or the host is not visible');
    await mouse.move(from.x + from.width / 2, from.y + from.height / 2);
    await mouse.down();
    await mouse.move(from.x + from.width / 2 + 12, from.y + 16, { steps: 2 });
    await mouse.move(to.x + to.width / 2, to.y + to.height / 2, { steps: 6 });
  }

  /** Draws a selection rectangle from above one host to below another. */
  async band(first: string, last: string): Promise<void> {
    const { mouse } = this.page;
    const from = await this.card(first).boundingBox();
    const to = await this.card(last).boundingBox();
    if (from === null || to === null) throw new Error('a host is not visible');
    await mouse.move(from.x - 4, from.y - 4);
    await mouse.down();
    await mouse.move(to.x + to.width - 8, to.y + to.height / 2, { steps: 4 });
    await mouse.up();
  }

  async drop(): Promise<void> {
    await this.page.mouse.up();
  }

  async drag(hostname: string, zone: 'Spare hosts' | 'Servers' | 'Agents'): Promise<void> {
    await this.startDrag(hostname, zone);
    await this.drop();
  }
}
