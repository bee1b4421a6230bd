import { type Handlers, serveWire } from '../../../src/main/api/router.ts';
import { silentLogger } from '../../../src/main/platform/log.ts';
import { type Client, createClient } from '../../../src/renderer/api/client.ts';
import { wirePair } from '../../../src/shared/contract/wire.ts';
import { scriptedApp } from './scripted-app.ts';

/** Connects a client to these handlers through the real router. */
export function connectClient(handlers: Handlers): Client {
  const [renderer, main] = wirePair();
  serveWire(main, { handlers, log: silentLogger });
  return createClient(renderer);
}

/** Connects a client to a scripted app in which some handlers are replaced. */
export function scriptedClient(replaced: Partial<Handlers> = {}): Client {
  return connectClient({ ...scriptedApp({ pace: 1 }).handlers, ...replaced });
}
