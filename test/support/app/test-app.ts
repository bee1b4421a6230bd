import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type App, createApp } from '../../../src/main/app.ts';
import { createWebServer, type WebServer } from '../../../src/main/serve/web-server.ts';

const rendererDirectory = join(import.meta.dirname, '../../../out/renderer');

/** A real app on a temporary data directory. */
export interface TestApp {
  readonly app: App;
  readonly home: string;
  /** Serves the built UI. Each call returns an address that works in one browser. */
  serve(): Promise<WebServer>;
  /** Closes the servers and the app, and removes the data directory. */
  close(): Promise<void>;
}

/** Creates an empty app in `directory`. It trusts no host key automatically. */
export async function openTestApp(directory: string = tmpdir()): Promise<TestApp> {
  const home = await mkdtemp(join(directory, 'muster-app-'));
  const app = await createApp({
    home,
    readOnly: false,
    prompt: null,
    decider: { confirm: () => Promise.resolve(false) },
    logSink: () => undefined,
  });
  const servers: WebServer[] = [];
  return {
    app,
    home,
    serve: async () => {
      const server = await createWebServer({ handlers: app.handlers, rendererDirectory, port: 0 });
      servers.push(server);
      return server;
    },
    close: async () => {
      for (const server of servers) await server.close();
      await app.close();
      await rm(home, { recursive: true, force: true });
    },
  };
}
