import { join } from 'node:path';
import { test as base, expect, type Page } from '@playwright/test';
import type { TerminalServices } from '../../src/main/ports/terminals.ts';
import { createWebServer, type WebServer } from '../../src/main/serve/web-server.ts';
import type { VaultStatus } from '../../src/shared/contract/vault.ts';
import type { Script } from '../support/app/play-install.ts';
import { type ScriptedApp, scriptedApp } from '../support/app/scripted-app.ts';

import { showEveryPhase } from './run-page.ts';

export interface ServedOptions {
  readonly script: Script;
  /** Milliseconds a step takes. */
  readonly pace: number;
  readonly empty: boolean;
  /** Whether completed phases are collapsed, as they are by default. */
  readonly collapsesPhases?: boolean;
  /** Id of a phase that begins only when the test says so. */
  readonly holdBefore?: string;
  /** Additional agents in the cluster. */
  readonly moreAgents?: number;
  /** Whether the cluster is installed. */
  readonly isRunning?: boolean;
  /** The fixed time of the app's clock, in milliseconds since the epoch. */
  readonly stillAt?: number;
  readonly terminals?: TerminalServices;
  /** What protects the stored secrets. */
  readonly vault?: Partial<VaultStatus>;
}

/** An app that is served to a browser. */
export interface ServedApp {
  readonly app: ScriptedApp;
  readonly server: WebServer;
}

/** The built UI on a new scripted app for each test. A page error or an external request fails the test. */
export const test = base.extend<{ options: ServedOptions; served: ServedApp }>({
  options: [{ script: 'good', pace: 350, empty: false }, { option: true }],
  served: async ({ options, page }, use) => {
    const app = scriptedApp(options);
    const rendererDirectory = join(import.meta.dirname, '../../out/renderer');
    const server = await createWebServer({ handlers: app.handlers, rendererDirectory, port: 0 });
    const faults = watchFaults(page, server.host);
    if (options.collapsesPhases !== true) await showEveryPhase(page);
    await use({ app, server });
    await server.close();
    expect(faults).toEqual([]);
  },
});

/** Collects page errors, console errors and requests to other hosts. `ownHost` includes the port. */
export function watchFaults(page: Page, ownHost: string): readonly string[] {
  const faults: string[] = [];
  page.on('pageerror', (error) => faults.push(`threw: ${error.message}`));
  page.on('console', (message) => {
    // Tests of a stopped or refusing server expect these browser messages.
    const expected =
      /ERR_CONNECTION_REFUSED|ERR_CONNECTION_RESET|WebSocket (connection|is already in CLOSING)/.test(
        message.text(),
      );
    if (message.type() === 'error' && !expected) faults.push(`said: ${message.text()}`);
  });
  page.on('request', (request) => {
    const { host, protocol } = new URL(request.url());
    if (protocol !== 'blob:' && host !== ownHost) faults.push(`asked: ${request.url()}`);
  });
  return faults;
}

export { expect };
