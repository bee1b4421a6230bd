import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import { importAccepted } from '../../support/accepted-site.ts';
import { openTestApp } from '../../support/app/test-app.ts';
import { siteText } from '../../support/site-text.ts';

const site = (...settings: readonly string[]) =>
  siteText({ hosts: { h1: ['address: 10.0.0.1'] }, settings, servers: ['h1'] });

it('blocks an install without a bundle before any host is checked, but not an uninstall', async () => {
  const at = await openTestApp();
  try {
    const { deps, handlers } = at.app;
    importAccepted(deps, { text: site(), fileName: 'site.yaml', directory: at.home });
    const [cluster] = deps.stores.clusters.list();
    if (cluster === undefined) throw new Error('the file has a cluster');
    const options = { pauseBefore: [], pauseBetween: false, skip: [] };
    const planned = async (operation: 'install' | 'uninstall') =>
      (
        await handlers['runs.plan']({
          ctx: rootContext(),
          input: { clusterId: cluster.id, operation, options: options },
        })
      ).findings;
    expect(await planned('install')).toMatchObject([
      { rule: 'F350', severity: 'block', fact: 'no bundle is set' },
    ]);
    expect(await planned('uninstall')).toEqual([]);
    mkdirSync(join(at.home, 'artifacts'));
    importAccepted(deps, {
      text: site('bundle: ./artifacts'),
      fileName: 'site.yaml',
      directory: at.home,
    });
    expect((await planned('install')).map(({ rule }) => rule)).not.toContain('F350');
  } finally {
    await at.close();
  }
});
