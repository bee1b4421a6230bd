import { readFile } from 'node:fs/promises';
import type { Locator, Page } from '@playwright/test';
import { acquireLab, type Lab } from '../lab/lab.ts';
import { importAccepted } from '../support/accepted-site.ts';
import { openTestApp, type TestApp } from '../support/app/test-app.ts';
import { labSiteFile } from '../support/lab-site.ts';

/** A real app on real hosts, served to a browser. */
export interface TerminalsApp extends TestApp {
  readonly lab: Lab;
}

/** Boots three hosts and an app that knows them; nothing is installed on them. */
export async function openTerminalsApp(): Promise<TerminalsApp> {
  const { lab, release } = await acquireLab({ name: 'e2e-terminals', servers: 2, agents: 1 });
  const at = await openTestApp();
  const text = labSiteFile(lab, { distribution: 'rke2', version: 'v1.36.4+rke2r1', bundle: '/nowhere' });
  importAccepted(at.app.deps, { text, fileName: 'site.yaml', directory: at.home });
  return {
    ...at,
    lab,
    close: async () => {
      await at.close();
      await release();
    },
  };
}

export function fileText(path: string): Promise<string> {
  return readFile(path, 'utf8');
}

/** A page object for the terminals screen. */
export class TerminalsPage {
  readonly page: Page;

  constructor(page: Page) {
    this.page = page;
  }

  async enter(url: string): Promise<void> {
    await this.page.goto(url);
    await this.page.getByRole('link', { name: 'Terminals' }).click();
    await this.page.getByRole('main', { name: 'Terminals for edge' }).waitFor();
  }

  /** The pane of a host; the first where it has several. */
  pane(hostname: string): Locator {
    return this.page.locator(`[data-terminal="${hostname}"]`).first();
  }

  /** What a pane shows, lines joined. */
  shown(hostname: string): Locator {
    return this.pane(hostname).locator('.xterm-rows');
  }

  /** Opens a terminal and waits for the shell. */
  async open(hostname: string): Promise<void> {
    await this.page.getByRole('button', { name: `Open a terminal on ${hostname}` }).click();
    await this.page.locator(`[data-terminal="${hostname}"][data-terminal-state="open"]`).first().waitFor();
  }

  /** Clicks a pane and types a line. */
  async type(hostname: string, line: string): Promise<void> {
    await this.pane(hostname).locator('.xterm-screen').click();
    await this.page.keyboard.type(line);
    await this.page.keyboard.press('Enter');
  }

  /** Pastes as the browser does: with a text on the clipboard of the event. */
  async paste(text: string): Promise<void> {
    await this.page.evaluate((pasted) => {
      const data = new DataTransfer();
      data.setData('text/plain', pasted);
      const event = new ClipboardEvent('paste', { clipboardData: data, bubbles: true, cancelable: true });
      document.activeElement?.dispatchEvent(event);
    }, text);
  }

  /** Drops a file on a pane. */
  async drop(hostname: string, name: string, content: string): Promise<void> {
    const dropped = await this.page.evaluateHandle(
      ([fileName, text]) => {
        const data = new DataTransfer();
        data.items.add(new File([text], fileName));
        return data;
      },
      [name, content] as const,
    );
    await this.pane(hostname).locator('.pane-screen').dispatchEvent('drop', { dataTransfer: dropped });
  }
}
