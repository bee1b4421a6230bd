import { contract, type EntryName, isEntryName } from '../../shared/contract/contract.ts';
import { MusterError } from '../../shared/model/error.ts';
import { withCliHint } from '../../shared/model/fix.ts';
import type { Handlers } from './router.ts';

/** The streams and commands that only read. A dry run is not one of them: it copies Ansible to the hosts. */
const alsoAllowed: ReadonlySet<EntryName> = new Set<EntryName>([
  'log.host',
  'log.matches',
  'runs.events',
  'runs.follow',
  'sites.saved',
  'vault.unlock',
]);

/** Keeps the queries and {@link alsoAllowed}. Every other entry is refused, including one that is added to the contract later. */
export function withoutChanges(handlers: Handlers): Handlers {
  const refused = Object.keys(handlers).filter(
    (name) => !isEntryName(name) || (contract[name].kind !== 'query' && !alsoAllowed.has(name)),
  );
  return {
    ...handlers,
    ...Object.fromEntries(refused.map((name) => [name, refuse])),
    'app.about': async (request) => ({ ...(await handlers['app.about'](request)), refusesChanges: true }),
  };
}

function refuse(): never {
  throw new MusterError('unsupported', 'Muster is in read-only mode. Nothing was changed.', {
    fix: [
      withCliHint(
        'To make changes or open a terminal, start Muster again in normal mode',
        'omit `--read-only`',
      ),
    ],
  });
}
