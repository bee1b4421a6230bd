import type { Page, WebSocketRoute } from '@playwright/test';

/** Lets a test control the connection between a page and the server. */
export interface TestWire {
  /** How often it was opened. */
  opened: number;
  /** Connections wait until this resolves. */
  gate: Promise<void>;
  /** Whether a message to the page gets lost. */
  swallow: (message: string) => boolean;
  /** A message of the page goes on once this resolves. */
  before: (message: string) => Promise<void>;
  cut: () => void;
}

/** Intercepts a page's connection. Call it before the page is opened. */
export async function wireOf(page: Page): Promise<TestWire> {
  const wire: TestWire = {
    opened: 0,
    gate: Promise.resolve(),
    swallow: () => false,
    before: () => Promise.resolve(),
    cut: () => undefined,
  };
  await page.routeWebSocket(/\/wire$/, async (ours: WebSocketRoute) => {
    await wire.gate;
    const server = ours.connectToServer();
    wire.opened += 1;
    wire.cut = () => {
      void ours.close({ code: 1001 });
      void server.close();
    };
    ours.onMessage((message) => void wire.before(String(message)).then(() => server.send(message)));
    server.onMessage((message) => {
      if (!wire.swallow(String(message))) ours.send(message);
    });
  });
  return wire;
}
