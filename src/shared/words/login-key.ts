import type { LoginKeyHost, LoginKeyStatus } from '../model/login-key.ts';
import { count } from './grammar.ts';

const states: Readonly<Record<LoginKeyHost['state'], string>> = {
  installed: 'installed',
  absent: 'not installed',
  unknown: 'unknown',
  left: 'removed from the site; to remove the key, delete the line that ends with "muster" from its authorized_keys',
};

/** Text about the SSH key that replaces the passwords of a site. */
export const loginKeyText = {
  help: {
    group: 'replace SSH passwords with a key that Muster creates',
    install: 'create the login key, add it to every host with a password login, and test it',
    remove: 'remove the login key from the hosts, then delete it',
    status: 'show which hosts have the login key',
    site: 'site file, or name of a saved site',
    savedSite: 'name of a saved site',
  },
  button: 'Manage login key…',
  open: (site: string) => `Manage the login key for ${site}…`,
  title: (site: string) => `Login key for ${site}`,
  intro:
    'Muster creates an SSH key, stores it encrypted, and adds it to each host that has a password login. After that, it needs the password only to remove the key.',
  columns: ['Host', 'User', 'Login key'],
  install: 'Install key',
  remove: 'Remove key',
  busy: { install: 'Installing the key…', remove: 'Removing the key…' },
  noHosts: 'No host of this site has a password login.',
  turnedOff: 'The login key is turned off for this site ("loginKey: false" in the site file).',
  sudo: (login: string) => `Login "${login}" still needs its sudo password.`,
  next: {
    install: (site: string) => `To install the key on the other hosts, run \`muster key install ${site}\`.`,
    remove: (site: string) => `To remove the key, run \`muster key remove ${site}\`.`,
    retry: 'Fix the problems above, then run the command again.',
  },
  state: ({ state, result }: LoginKeyHost): string => {
    if (result === 'done') return state === 'absent' ? 'removed' : 'installed and tested';
    if (result === null) return states[state];
    return `${result === 'failed' ? 'failed' : 'no change'} (${states[state]})`;
  },
  summary: ({ hasKey, hosts }: LoginKeyStatus): string => {
    if (!hasKey) return 'This site has no login key.';
    const current = hosts.filter(({ state }) => state !== 'left');
    const installed = current.filter(({ state }) => state === 'installed');
    return `The login key is installed on ${installed.length} of ${count(current.length, 'host', 'hosts')}.`;
  },
} as const;
