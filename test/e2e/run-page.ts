import { readFile } from 'node:fs/promises';
import { expect, type Locator, type Page } from '@playwright/test';

/** Expands all phases in the test's windows, because tests look up cells in every phase. */
export async function showEveryPhase(page: Page): Promise<void> {
  await page.context().addInitScript(() => localStorage.setItem('muster.all-phases', 'on'));
}

export type ReportFormat = 'HTML' | 'Markdown' | 'PDF';

/** A page object for the fleet and run screens, for scripted runs and real hosts. */
export class MusterPage {
  readonly page: Page;

  constructor(page: Page) {
    this.page = page;
  }

  /** The node's card in the fleet. */
  node(hostname: string): Locator {
    return this.page.locator(`[data-node="${hostname}"]`);
  }

  /** The cell of a step, such as `join-servers/km7-s2`. */
  step(stepId: string): Locator {
    return this.page.locator(`[data-step="${stepId}"]`);
  }

  /** The run's state in its head. */
  state(status: string): Locator {
    return this.page.locator(`[data-run-status="${status}"]`);
  }

  /** How many cells have a status, according to the legend. */
  async count(mark: string): Promise<number> {
    const entry = this.page.locator('.legend').getByRole('button', { name: new RegExp(`^${mark} \\d+$`) });
    return Number((await entry.innerText()).replace(/\D+/g, ''));
  }

  /** Reads the plan of the chosen cluster and starts it. Resolves on the run's own screen. */
  async startInstall(): Promise<void> {
    await this.page.getByRole('button', { name: 'Install…', exact: true }).click();
    await expect(this.page.locator('.plan li').first()).toBeVisible();
    await this.page.getByRole('button', { name: 'Start', exact: true }).click();
    await expect(this.page.locator('.matrix')).toBeVisible();
  }

  async resume(): Promise<void> {
    await this.page.getByRole('button', { name: 'Resume…' }).click();
    await this.page.getByRole('dialog').getByRole('button', { name: 'Resume', exact: true }).click();
    await expect(this.page.getByRole('dialog')).toHaveCount(0);
  }

  async requestReport(format: ReportFormat): Promise<void> {
    await this.page.getByRole('button', { name: 'Save report…' }).click();
    await this.page.getByRole('dialog').getByRole('button', { name: format, exact: true }).click();
  }

  async saveReport(format: ReportFormat): Promise<{ name: string; content: Buffer }> {
    const [download] = await Promise.all([this.page.waitForEvent('download'), this.requestReport(format)]);
    return { name: download.suggestedFilename(), content: await readFile(await download.path()) };
  }

  /** Reads the rollback's steps, types the cluster's name and starts it. */
  async rollBack(clusterName: string, deadlineMs: number): Promise<void> {
    await this.page.getByRole('button', { name: 'Roll back…' }).click();
    const dialog = this.page.getByRole('dialog');
    await expect(dialog.locator('.rollback-list li').first()).toBeVisible();
    await dialog.getByRole('textbox').fill(clusterName);
    await this.page.keyboard.press('Enter');
    // The dialog closes when the rollback starts. On real hosts that is after the evidence is saved.
    await expect(dialog).toHaveCount(0, { timeout: deadlineMs });
  }

  /**
   * Follows a run to its end, and reloads the page when the step `reloadAt` is done. `release` releases a run that was waiting for the
   * reload.
   */
  async watchToEnd(
    reloadAt: string,
    deadlineMs: number,
    release: () => void = () => undefined,
  ): Promise<void> {
    await expect(this.step(reloadAt)).toHaveClass(/done|unchanged/, { timeout: deadlineMs });
    await expect(this.state('running')).toBeVisible();
    const before = await this.count('done');
    const address = this.page.url();
    await this.page.reload();
    expect(this.page.url()).toBe(address);
    await expect(this.step(reloadAt)).toHaveClass(/done|unchanged/);
    // A resumed run checks some steps again, so the count can drop for a moment.
    await expect.poll(() => this.count('done')).toBeGreaterThanOrEqual(before);
    release();
    await expect(this.state('done')).toBeVisible({ timeout: deadlineMs });
    for (const mark of ['pending', 'queued', 'running', 'waiting', 'failed'])
      expect(await this.count(mark)).toBe(0);
  }
}
