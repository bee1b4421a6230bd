import type { Browser, Page } from '@playwright/test';
import { importAccepted } from '../../test/support/accepted-site.ts';
import { openTestApp } from '../../test/support/app/test-app.ts';
import { sampleFacts } from '../../test/support/site-samples.ts';

const SERVERS = 5;
const SPARE = 5;
const PER_RACK = 84;
const GIB = 2 ** 30;

/** Opens the topology of a cluster with this many agents. */
export async function withCanvas<T>(
  browser: Browser,
  { directory, agents }: { readonly directory: string; readonly agents: number },
  work: (page: Page) => Promise<T>,
): Promise<T> {
  const at = await openTestApp(directory);
  const { app, home } = at;
  importAccepted(app.deps, { text: largeSiteText(agents), fileName: 'hall.yaml', directory: home });
  const { nodes, sites } = app.deps.stores;
  const saved = sites.list().flatMap(({ id }) => nodes.ofSite(id));
  const facts = saved.map(
    ({ id, hostname }) => [id, sampleFacts({ hostname, cpus: 8, memoryBytes: 32 * GIB })] as const,
  );
  nodes.setFactsOfAll(new Map(facts));
  for (const { id, role } of saved) {
    // Rendering costs the same without facts, and saving 5,000 of them would dominate the time.
    if (role !== 'server') continue;
    nodes.setStatus(id, { status: 'installing' });
    nodes.setStatus(id, { status: 'active' });
  }
  const server = await at.serve();
  const page = await browser.newPage({ viewport: { width: 1366, height: 768 } });
  try {
    await page.goto(server.url);
    await page.getByRole('link', { name: 'Topology' }).click();
    await page.locator('[data-canvas] .squares, [data-canvas] .zone-agent [data-host]').first().waitFor();
    await page.evaluate(() => document.fonts.ready.then(() => undefined));
    return await work(page);
  } finally {
    await page.close();
    await at.close();
  }
}

/** A site file of one cluster, `hall`, with this many agents in racks, and some hosts without a cluster. */
export function largeSiteText(agents: number): string {
  const servers = Array.from({ length: SERVERS }, (_, index) => `s${index + 1}`);
  const members = Array.from({ length: agents }, (_, index) => `a${index + 1}`);
  const spare = Array.from({ length: SPARE }, (_, index) => `h${index + 1}`);
  const host = (name: string, index: number) => {
    const rack = Math.floor(index / PER_RACK) + 1;
    const address = `10.${Math.floor(index / 62_500)}.${Math.floor(index / 250) % 250}.${(index % 250) + 1}`;
    return `  ${name}:\n    address: ${address}\n    credential: field\n    labels:\n      rack: "${rack}"\n`;
  };
  return `muster: 1
site:
  name: Hall

credentials:
  field:
    user: muster
    agent: true

hosts:
${[...servers, ...members, ...spare].map(host).join('')}
clusters:
  hall:
    distribution: rke2
    version: v1.36.4+rke2r1
    credential: field
    servers:
${servers.map((name, index) => (index === 0 ? `      ${name}:\n        initial: true\n` : `      ${name}: {}\n`)).join('')}    agents:
${members.map((name) => `      - ${name}\n`).join('')}`;
}
