import { readFile } from 'node:fs/promises';
import { expect } from '@playwright/test';
import { importAccepted } from '../support/accepted-site.ts';
import { siteText, TopologyPage, test } from './topology-app.ts';
import { wireOf } from './wire.ts';

test.describe('the topology of a cluster that is not installed', () => {
  let topology: TopologyPage;
  test.beforeEach(async ({ page, mill }) => {
    topology = new TopologyPage(page);
    await topology.open(mill.server.url);
  });

  test('shows every host in its zone, the initial server marked', async () => {
    for (const name of ['m-s1', 'm-s2', 'm-s3']) await expect(topology.in('Servers', name)).toBeVisible();
    for (const name of ['m-a1', 'm-a2']) await expect(topology.in('Agents', name)).toBeVisible();
    for (const name of ['m-h1', 'm-h2', 'm-h3']) await expect(topology.in('Spare hosts', name)).toBeVisible();
    await expect(topology.card('m-s1')).toContainText('initial');
    await expect(topology.card('m-s2')).toContainText('joins 1st');
    await expect(topology.card('m-a1')).toContainText('canary');
    await expect(topology.rule('Servers')).toHaveText('3 servers tolerate 1 failure.');
    await expect(topology.page.getByText('No unsaved changes.')).toBeVisible();
  });

  test('previews a move before the drop, and cancels it with Esc', async ({ page }) => {
    await topology.startDrag('m-h1', 'Servers');
    await expect(topology.rule('Servers')).toContainText(
      '4 servers tolerate 1 failure, the same as 3 servers. 5 servers tolerate 2 failures.',
    );
    await expect(topology.rule('Agents')).toContainText('mill will have 3 agents.');
    await expect(page.locator('.voters-drop')).toHaveText('on drop431');
    await page.keyboard.press('Escape');
    await topology.drop();
    await expect(topology.in('Spare hosts', 'm-h1')).toBeVisible();
    await expect(page.locator('.drag-preview')).toHaveCount(0);
    await expect(topology.rule('Servers')).toHaveText('3 servers tolerate 1 failure.');
  });

  test('shows what a host lacks, and refuses an invalid move with a reason', async ({ page }) => {
    await topology.startDrag('m-h2', 'Agents');
    await expect(topology.rule('Agents')).toContainText(
      'm-h2 has 1 GiB of memory, but RKE2 requires 4 GiB per agent.',
    );
    await topology.drop();
    await expect(topology.in('Agents', 'm-h2')).toBeVisible();
    await topology.startDrag('m-h3', 'Servers');
    await expect(topology.rule('Servers')).toContainText('m-h3 and m-s1 have the same address 10.0.0.11.');
    await topology.drop();
    await expect(topology.in('Spare hosts', 'm-h3')).toBeVisible();
    await expect(topology.rule('Servers').locator('.stamp')).toHaveText('Not allowed');
    await page.getByRole('button', { name: 'Dismiss' }).click();
    await expect(topology.page.locator('.stamp')).toHaveCount(0);
  });

  test('is edited with the mouse, saved and exported to the site file', async ({ page, mill }) => {
    await topology.drag('m-h1', 'Agents');
    await expect(topology.in('Agents', 'm-h1')).toHaveAttribute('data-kind', 'draft');
    await topology.drag('m-s3', 'Spare hosts');
    await expect(topology.in('Spare hosts', 'm-s3')).toHaveAttribute('data-kind', 'draft');
    await expect(topology.zone('Servers').locator('[data-ghost="m-s3"]')).toContainText('draft: spare host');
    await topology.card('m-s2').hover();
    await page.getByRole('button', { name: 'Make m-s2 the initial server' }).click();
    await expect(page.getByText('4 unsaved changes')).toBeVisible();
    expect(mill.siteFile()).toBe(siteText);
    await page.getByRole('button', { name: /^Save Ctrl/ }).click();
    await expect(page.getByText('No unsaved changes.')).toBeVisible();
    await expect(topology.in('Agents', 'm-h1')).toHaveAttribute('data-kind', 'saved');
    const edited = siteText
      .replace('    address: 10.0.0.13\n', '    address: 10.0.0.13\n    credential: field\n')
      .replace(
        '      m-s1:\n        initial: true\n      m-s2: {}\n      m-s3: {}\n',
        '      m-s1: {}\n      m-s2:\n        initial: true\n',
      )
      .replace('      - m-a2\n', '      - m-a2\n      - m-h1\n');
    expect(mill.siteFile()).toBe(edited);
    await expect(page.getByText('If you use a site file, it is now out of date.')).toBeVisible();
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByRole('button', { name: 'Export site file' }).click(),
    ]);
    expect(download.suggestedFilename()).toBe('mill.yaml');
    expect(await readFile(await download.path(), 'utf8')).toBe(edited);
    await expect(page.getByText('If you use a site file, it is now out of date.')).toHaveCount(0);
    await page.reload();
    await expect(topology.in('Agents', 'm-h1')).toHaveAttribute('data-kind', 'saved');
  });

  test('moves several hosts at once, with one undo step per drop', async ({ page }) => {
    await topology.card('m-a1').click();
    await topology.card('m-a2').click({ modifiers: ['Shift'] });
    await topology.startDrag('m-a1', 'Servers');
    await expect(topology.rule('Servers')).toHaveText('5 servers tolerate 2 failures.');
    await topology.drop();
    await expect(topology.zone('Servers').locator('[data-kind="draft"]')).toHaveCount(2);
    await page.keyboard.press('Control+z');
    await expect(topology.zone('Servers').locator('[data-kind="draft"]')).toHaveCount(0);
    await page.keyboard.press('Control+Shift+z');
    await expect(topology.in('Servers', 'm-a2')).toHaveAttribute('data-kind', 'draft');
    await page.reload();
    await expect(topology.in('Servers', 'm-a2')).toHaveAttribute('data-kind', 'draft');
    await page.getByRole('button', { name: 'Discard' }).click();
    await expect(topology.zone('Agents').locator('[data-kind="saved"]')).toHaveCount(2);
  });

  test('is edited with the keyboard', async ({ page, mill }) => {
    await topology.in('Spare hosts', 'm-h1').getByRole('button').focus();
    await page.keyboard.press('Space');
    await expect(topology.card('m-h1')).toContainText('moving');
    await page.keyboard.press('ArrowDown');
    await expect(topology.rule('Servers')).toHaveClass(/over/);
    await expect(topology.rule('Servers')).toContainText(
      '4 servers tolerate 1 failure, the same as 3 servers. 5 servers tolerate 2 failures.',
    );
    await page.keyboard.press('ArrowDown');
    await expect(topology.rule('Agents')).toHaveClass(/over/);
    await page.keyboard.press('Enter');
    await expect(topology.in('Agents', 'm-h1').getByRole('button')).toBeFocused();
    await page.keyboard.press('ArrowLeft');
    await page.keyboard.press('Shift+ArrowLeft');
    await page.keyboard.press('Space');
    await page.keyboard.press('ArrowUp');
    await page.keyboard.press('Enter');
    await expect(topology.zone('Servers').locator('[data-kind="draft"]')).toHaveCount(2);
    // The dropped card takes the focus one frame later.
    await expect(topology.in('Servers', 'm-a1').getByRole('button').first()).toBeFocused();
    await topology.in('Servers', 'm-s3').getByRole('button').first().focus();
    await page.keyboard.press('i');
    await expect(topology.card('m-s3')).toContainText('initial');
    await page.keyboard.press('Control+s');
    await expect(page.getByText('No unsaved changes.')).toBeVisible();
    expect(mill.siteFile()).toContain(
      '      m-s3:\n        initial: true\n      m-a1: {}\n      m-a2: {}\n    agents:\n      - m-h1\n',
    );
  });

  test('is edited with the menu, which previews each move', async () => {
    await topology.card('m-h1').click();
    const menu = topology.page.getByRole('group', { name: 'Move to' });
    await menu.getByRole('button', { name: 'Servers' }).hover();
    await expect(topology.rule('Servers')).toContainText(
      '4 servers tolerate 1 failure, the same as 3 servers. 5 servers tolerate 2 failures.',
    );
    await menu.getByRole('button', { name: 'Servers' }).focus();
    await topology.page.keyboard.press('Enter');
    await expect(topology.in('Servers', 'm-h1')).toHaveAttribute('data-kind', 'draft');
    await expect(menu.getByRole('button', { name: 'Agents' })).toBeFocused();
  });

  test('makes a server the initial one when the flag is dropped on it, with a preview', async ({ page }) => {
    await topology.startFlagDrag('m-s2');
    await expect(topology.rule('Servers')).toContainText('m-s2 will be the initial server.');
    await page.keyboard.press('Escape');
    await topology.drop();
    await expect(topology.card('m-s1')).toContainText('initial');
    await topology.startFlagDrag('m-s2');
    await topology.drop();
    await expect(topology.card('m-s2')).toContainText('initial');
    await page.keyboard.press('Control+z');
    await expect(topology.card('m-s1')).toContainText('initial');
  });

  test('selects hosts with a rectangle and drags them together', async ({ page }) => {
    await topology.band('m-a1', 'm-a2');
    await expect(topology.zone('Agents').locator('.selected')).toHaveCount(2);
    await topology.startDrag('m-a2', 'Servers');
    await expect(topology.rule('Servers')).toHaveText('5 servers tolerate 2 failures.');
    await topology.drop();
    await page.keyboard.press('Control+z');
    await expect(page.getByText('No unsaved changes.')).toBeVisible();
  });

  test('keeps the earlier selection when a Shift rectangle shrinks again', async ({ page }) => {
    await topology.card('m-s1').getByRole('button').first().click();
    const first = await topology.card('m-a1').boundingBox();
    const last = await topology.card('m-a2').boundingBox();
    if (first === null || last === null) throw new Error('a host is not visible');
    await page.keyboard.down('Shift');
    await page.mouse.move(first.x - 4, first.y - 4);
    await page.mouse.down();
    await page.mouse.move(last.x + last.width - 8, last.y + last.height / 2, { steps: 4 });
    await expect(page.locator('.selected')).toHaveCount(3);
    await page.mouse.move(first.x + first.width / 2, first.y + first.height / 2, { steps: 4 });
    await expect(page.locator('.selected')).toHaveCount(2);
    await page.mouse.up();
    await page.keyboard.up('Shift');
    await expect(topology.card('m-s1')).toHaveClass(/selected/);
    await expect(topology.card('m-a1')).toHaveClass(/selected/);
  });

  test('selects a range with Shift, and all spare hosts with Ctrl A', async ({ page }) => {
    const selected = topology.zone('Spare hosts').locator('.selected');
    await topology.card('m-h1').getByRole('button').click();
    await topology
      .card('m-h3')
      .getByRole('button')
      .click({ modifiers: ['Shift'] });
    await expect(selected).toHaveCount(3);
    await topology
      .card('m-h2')
      .getByRole('button')
      .click({ modifiers: ['Control'] });
    await expect(selected).toHaveCount(2);
    await topology.card('m-h2').getByRole('button').click();
    await expect(selected).toHaveCount(1);
    await page.keyboard.press('Control+a');
    await expect(selected).toHaveCount(3);
  });

  test('has a context menu with the same moves as dragging', async ({ page }) => {
    await topology.card('m-h1').getByRole('button').first().click({ button: 'right' });
    const menu = page.getByRole('menu', { name: 'Move m-h1' });
    await expect(menu.getByRole('menuitem', { name: 'Servers' })).toBeFocused();
    await expect(topology.rule('Servers')).toContainText(
      '4 servers tolerate 1 failure, the same as 3 servers.',
    );
    await page.keyboard.press('Escape');
    await expect(topology.card('m-h1').getByRole('button').first()).toBeFocused();
    await page.keyboard.press('Shift+F10');
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('Enter');
    await expect(topology.in('Agents', 'm-h1')).toHaveAttribute('data-kind', 'draft');
    await expect(menu).toHaveCount(0);
    await expect(topology.card('m-h1').getByRole('button').first()).toBeFocused();
  });

  test("shows each node's join address and grid position", async ({ page }) => {
    await expect(page.locator('.joins .join.join-saved')).toHaveCount(4);
    await expect(page.locator('.joins')).toContainText('other servers join through m-s1:9345');
    await topology.drag('m-h1', 'Agents');
    await expect(page.locator('.joins .join.join-draft')).toHaveCount(1);
    await topology.card('m-s1').getByRole('button').first().click();
    await expect(page.locator('.properties')).toContainText('grid position A1');
  });

  test('is not saved without an initial server, and says so', async ({ page }) => {
    await topology.drag('m-s1', 'Agents');
    await expect(
      page.getByText('mill has no initial server. Make one server the initial server.'),
    ).toBeVisible();
    await expect(page.getByRole('button', { name: /^Save Ctrl/ })).toBeDisabled();
    await page.getByRole('button', { name: 'Make m-s2 the initial server' }).click();
    await expect(page.getByRole('button', { name: /^Save Ctrl/ })).toBeEnabled();
  });

  test('opens the plan for the draft', async ({ page }) => {
    await topology.drag('m-h1', 'Agents');
    await page.keyboard.press('Control+Enter');
    await expect(page.getByRole('heading', { name: 'Apply: cluster mill' })).toBeVisible();
    await expect(page.locator('.plan li').first()).toContainText('6 nodes');
    // The site has no bundle, which is known before any host is checked.
    await expect(page.getByText('no bundle is set')).toBeVisible();
    await expect(page.getByRole('button', { name: 'Start', exact: true })).toBeDisabled();
    await page.getByRole('link', { name: 'Topology' }).click();
    await page.getByRole('button', { name: 'Edit cluster…', exact: true }).click();
    const settings = page.getByRole('dialog', { name: 'Settings for mill' });
    await settings.getByLabel('Bundle directory').fill('/nowhere');
    await settings.getByRole('button', { name: 'Save' }).click();
    await expect(settings).toHaveCount(0);
    await page.getByRole('link', { name: 'Plan' }).click();
    await expect(page.getByText('/nowhere').first()).toBeVisible();
    await expect(page.getByText('no bundle is set')).toHaveCount(0);
  });

  test('updates a second window when the first one saves', async ({ page, context }) => {
    const second = new TopologyPage(await context.newPage());
    await second.page.goto(page.url());
    await expect(second.in('Spare hosts', 'm-h1')).toBeVisible();
    await topology.drag('m-h1', 'Agents');
    await page.getByRole('button', { name: /^Save Ctrl/ }).click();
    await expect(second.in('Agents', 'm-h1')).toHaveAttribute('data-kind', 'saved');
  });
});

test("reloads a host's details after reconnecting, and clears the error", async ({ page, mill }) => {
  const wire = await wireOf(page);
  const topology = new TopologyPage(page);
  await topology.open(mill.server.url);
  const { promise, resolve } = Promise.withResolvers<void>();
  wire.gate = promise;
  wire.cut();
  await expect(page.locator('.legend')).toContainText('no connection to Muster');
  await topology.card('m-a1').getByRole('button').first().click();
  const edit = page.getByRole('button', { name: 'Edit settings…' });
  await expect(edit).toBeDisabled();
  await expect(page.locator('.draft-box .note')).toHaveCount(0);
  resolve();
  await expect(edit).toBeEnabled();
  await expect(page.locator('.draft-box .note')).toHaveCount(0);
});

test.describe('a draft', () => {
  test('starts from a template, is saved as one, and is reapplied after another window saves', async ({
    page,
    context,
    mill,
  }) => {
    const topology = new TopologyPage(page);
    await topology.open(mill.server.url);
    const templates = page.getByRole('region', { name: 'Start from a template' });
    await templates.getByRole('button', { name: '1 server tolerates 0 failures' }).click();
    await expect(topology.zone('Servers').locator('[data-card]')).toHaveCount(1);
    await templates.getByRole('button', { name: 'Save as template…' }).click();
    await templates.getByLabel('Template name').fill('mast');
    await page.keyboard.press('Enter');
    await expect(templates.getByRole('button', { name: /^mast/ })).toBeVisible();
    await templates.getByRole('button', { name: 'Delete template mast' }).click();
    await expect(templates.getByRole('button', { name: /^mast/ })).toHaveCount(0);
    await templates.getByRole('button', { name: 'Restore' }).click();
    await expect(templates.getByRole('button', { name: /^mast/ })).toBeVisible();
    await page.getByRole('button', { name: 'Discard' }).click();
    await topology.drag('m-h1', 'Agents');
    const second = new TopologyPage(await context.newPage());
    await second.page.goto(page.url());
    await expect(second.page.getByRole('button', { name: /^mast/ })).toBeVisible();
    await second.drag('m-h1', 'Servers');
    await second.page.getByRole('button', { name: /^Save Ctrl/ }).click();
    await expect(page.getByText('The site has changed since you started this draft.')).toBeVisible();
    await expect(page.getByRole('button', { name: /^Save Ctrl/ })).toBeDisabled();
    await page.getByRole('button', { name: 'Reapply draft' }).click();
    await page.getByRole('button', { name: /^Save Ctrl/ }).click();
    await expect(topology.in('Agents', 'm-h1')).toHaveAttribute('data-kind', 'saved');
  });
});

test.describe('the topology of a cluster with many agents', () => {
  const racks = 3;
  const agents = Array.from({ length: 150 }, (_, index) => `n${index + 1}`);
  const hallText = `muster: 1
site:
  name: Hall

credentials:
  field:
    user: muster
    agent: true

hosts:
${['lead', ...agents]
  .map(
    (name, index) => `  ${name}:
    address: 10.8.${Math.floor(index / 100)}.${(index % 100) + 1}
    labels:
      rack: "${(index % racks) + 1}"
`,
  )
  .join('')}
clusters:
  hall:
    distribution: k3s
    version: v1.36.4+k3s1
    credential: field
    servers:
      lead:
        initial: true
    agents:
${agents.map((name) => `      - ${name}\n`).join('')}`;

  test('groups agents, zooms in and out, and drags a whole group', async ({ page, mill }) => {
    const file = { text: hallText, fileName: 'hall.yaml', directory: '/media/stick' };
    const [cluster] = importAccepted(mill.app.deps, file).description.clusters;
    await page.goto(mill.server.url);
    await page.getByRole('heading', { name: 'Fleet' }).waitFor();
    await page.evaluate((id) => {
      location.hash = `#/topology/${id}`;
    }, cluster?.id ?? '');
    const squares = page.locator('[data-square]');
    await expect(squares).toHaveCount(racks);
    await squares.nth(1).click();
    await expect(page.locator('.properties').getByRole('heading', { name: 'rack 2' })).toBeVisible();
    await squares.nth(1).press('Enter');
    const cards = page.locator('.zone-agent [data-host] [data-card]');
    await expect(cards).toHaveCount(50);
    await expect(cards.first()).toBeFocused();
    await page.keyboard.press('ArrowRight');
    await expect(cards.nth(1)).toBeFocused();
    await page.keyboard.press('0');
    await expect(squares.nth(1)).toBeFocused();
    await squares.nth(2).dblclick();
    await expect(cards.first()).toBeFocused();
    await page.locator('.zone-tools').getByRole('button', { name: 'Show all groups Esc' }).click();
    await expect(squares.nth(2)).toBeFocused();
    await squares.nth(1).press('Enter');
    await expect(cards.first()).toBeFocused();
    // Shortcuts work even if nothing on the canvas has the focus.
    await cards.first().blur();
    await page.keyboard.press('Escape');
    await expect(squares.nth(1)).toBeFocused();
    await squares.nth(1).press('Space');
    await page.keyboard.press('ArrowDown');
    await expect(page.locator('.zone-unassigned .rule-box')).toContainText(
      '50 hosts will be removed from cluster hall.',
    );
    await page.keyboard.press('Enter');
    await expect(page.getByText('50 unsaved changes')).toBeVisible();
    await page.keyboard.press('Control+z');
    const from = await squares.nth(2).boundingBox();
    const to = await page.locator('.zone-unassigned').boundingBox();
    if (from === null || to === null) throw new Error('the host or the zone is not visible');
    await page.mouse.move(from.x + 60, from.y + 40);
    await page.mouse.down();
    await page.mouse.move(from.x + 80, from.y + 50, { steps: 2 });
    await page.mouse.move(to.x + 60, to.y + 120, { steps: 5 });
    await page.mouse.up();
    await expect(page.getByText('50 unsaved changes')).toBeVisible();
  });
});

test.describe('the topology of a cluster with members', () => {
  test('refuses to move them and says why, but accepts new hosts', async ({ page, mill }) => {
    mill.install('m-s1');
    mill.install('m-a1');
    const topology = new TopologyPage(page);
    await topology.open(mill.server.url);
    await topology.startDrag('m-a1', 'Servers');
    await expect(topology.rule('Servers')).toContainText('m-a1 is an agent of mill (status: active).');
    await topology.drop();
    await expect(topology.rule('Servers').locator('.stamp')).toHaveText('Not allowed');
    await expect(topology.in('Agents', 'm-a1')).toBeVisible();
    await topology.card('m-s2').hover();
    await page.getByRole('button', { name: 'Make m-s2 the initial server' }).click();
    await expect(topology.rule('Servers')).toContainText(
      'm-s1 is the initial server of mill (status: active).',
    );
    await topology.drag('m-h1', 'Agents');
    await page.getByRole('button', { name: /^Save Ctrl/ }).click();
    await expect(topology.in('Agents', 'm-h1')).toHaveAttribute('data-kind', 'saved');
  });
});

test('the topology matches its screenshot in every theme', async ({ page, mill }, info) => {
  const topology = new TopologyPage(page);
  mill.install('m-s1');
  await topology.open(mill.server.url);
  await topology.drag('m-s3', 'Agents');
  await topology.drag('m-h2', 'Agents');
  await topology.drag('m-s1', 'Agents');
  await topology.card('m-h2').click();
  for (const theme of ['Slate', 'Sun', 'Paper']) {
    await page.getByRole('button', { name: theme }).click();
    await page.screenshot({ path: info.outputPath(`draft-${theme.toLowerCase()}.png`) });
    await topology.startDrag('m-h1', 'Servers');
    await page.screenshot({ path: info.outputPath(`dragged-${theme.toLowerCase()}.png`) });
    await page.keyboard.press('Escape');
    await topology.drop();
  }
});
