import { expect } from '@playwright/test';
import { TopologyPage, test } from './topology-app.ts';

test.use({ hasTouch: true });

test('in touch mode, a tap picks a host, a tap on a zone previews the move, and a button drops it', async ({
  page,
  mill,
}, info) => {
  const topology = new TopologyPage(page);
  await topology.open(mill.server.url);
  await page.keyboard.press('Control+Alt+t');
  const cardButton = (hostname: string) => topology.card(hostname).getByRole('button').first();
  await cardButton('m-h1').tap();
  await expect(topology.card('m-h1')).toContainText('moving');
  // A card of another zone stands for that zone.
  await cardButton('m-s2').tap();
  await expect(topology.rule('Servers')).toHaveClass(/over/);
  await expect(topology.rule('Servers')).toContainText(
    '4 servers tolerate 1 failure, the same as 3 servers.',
  );
  await topology.zone('Agents').getByRole('heading').tap();
  await expect(topology.rule('Agents')).toContainText('mill will have 3 agents.');
  await page.screenshot({ path: info.outputPath('dragged.png') });
  await expect(topology.rule('Servers').getByRole('button')).toHaveCount(0);
  await topology.rule('Agents').getByRole('button', { name: 'Drop here' }).tap();
  await expect(topology.in('Agents', 'm-h1')).toHaveAttribute('data-kind', 'draft');
  await expect(topology.in('Agents', 'm-h1').getByRole('button').first()).toBeFocused();

  await cardButton('m-h2').tap();
  await cardButton('m-h3').tap();
  await expect(page.locator('.host-card.dragged')).toHaveCount(2);
  await cardButton('m-h2').tap();
  await expect(page.locator('.host-card.dragged')).toHaveCount(1);
  await topology.zone('Servers').getByRole('heading').tap();
  await expect(topology.rule('Servers')).toHaveClass(/over/);
  await cardButton('m-h3').tap();
  await expect(page.locator('.host-card.dragged')).toHaveCount(0);
  await expect(page.getByText('1 unsaved change')).toBeVisible();
});
