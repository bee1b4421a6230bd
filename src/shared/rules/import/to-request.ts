import type { Variables } from '../../model/node.ts';
import { traitsOf } from '../cluster/distributions.ts';
import type { ImportedLogin } from './connection.ts';
import type { HostImport } from './import-hosts.ts';
import type { ImportedHost } from './read-hosts.ts';
import { distributionOf } from './settings.ts';

type Method =
  | { method: 'agent' }
  | { method: 'key' }
  | { method: 'password' }
  | { method: 'key-file'; path: string };

/** What the user adds to the files. */
export interface ImportChoices {
  /** For hosts whose files do not name a user, or a way to log in. */
  readonly user: string;
  readonly method: Method;
  readonly sudoNeedsPassword: boolean;
  readonly port: number;
  readonly jump: string | null;
  readonly clusterName: string;
  /** Without a valid version there is no cluster, and the hosts get no role. */
  readonly version: string;
}

export function needsUser({ hosts }: HostImport): boolean {
  return hosts.some(({ login }) => login.user === null);
}

/** The hosts and the cluster for `hosts.add`. A host has no login if the files say nothing about it. */
export function toRequest(imported: HostImport, choices: ImportChoices) {
  const cluster = clusterOf(imported, choices);
  const loginOf = loginNamer(choices);
  const hosts = imported.hosts.map(({ cluster: _settings, login, port, jump, role, variables, ...host }) => {
    const own = loginOf(login);
    return {
      ...host,
      port: port ?? choices.port,
      jump: jump ?? (choices.jump === host.hostname ? null : choices.jump),
      role: cluster === null ? null : role,
      variables: Object.fromEntries(
        Object.entries(variables).filter(([key]) => !Object.hasOwn(cluster?.settings.variables ?? {}, key)),
      ),
      ...(own !== null && { login: own }),
    };
  });
  return { hosts, ...(cluster !== null && { cluster }) };
}

function clusterOf({ cluster, hosts }: HostImport, { clusterName, version }: ImportChoices) {
  const distribution = distributionOf(version);
  if (cluster === null || distribution === null) return null;
  const { name: _name, version: _version, cni, ...settings } = cluster;
  const variables = sharedVariables(hosts.filter(({ role }) => role !== null));
  // K3s includes only flannel. With `none`, the site installs the CNI that the files name.
  const ownCni = cni === undefined || traitsOf(distribution).cnis.includes(cni) ? cni : ('none' as const);
  return {
    name: clusterName,
    distribution,
    version,
    settings: { ...settings, ...(ownCni !== undefined && { cni: ownCni }), variables },
  };
}

function sharedVariables([first, ...others]: readonly ImportedHost[]): Variables {
  const isShared = ([key, value]: [string, unknown]) =>
    others.every(({ variables }) => JSON.stringify(variables[key]) === JSON.stringify(value));
  return Object.fromEntries(Object.entries(first?.variables ?? {}).filter(isShared));
}

/** Equal logins get the same name: the user, with a number if that is taken. */
function loginNamer(choices: ImportChoices) {
  const names = new Map<string, string>();
  const used = new Set<string>();
  return (imported: ImportedLogin) => {
    const { keyPath, hasPassword, hasSudoPassword } = imported;
    if (imported.user === null && keyPath === null && !hasPassword && !hasSudoPassword) return null;
    const user = imported.user ?? choices.user;
    const withoutKey: Method = hasPassword ? { method: 'password' } : choices.method;
    const login: Method = keyPath === null ? withoutKey : { method: 'key-file', path: keyPath };
    const key = JSON.stringify([user, login, hasPassword || hasSudoPassword ? imported.passwordSet : null]);
    const name = names.get(key) ?? unusedName(plainName(user), used);
    names.set(key, name);
    used.add(name);
    return {
      newCredential: name,
      user,
      login,
      sudoNeedsPassword: hasSudoPassword || choices.sudoNeedsPassword,
    };
  };
}

function plainName(user: string): string {
  const words = user.slice(0, 50).match(/[A-Za-z0-9]+/g);
  return words === null ? 'login' : words.join('-');
}

export function unusedName(name: string, used: ReadonlySet<string>): string {
  let candidate = name;
  for (let number = 2; used.has(candidate); number += 1) candidate = `${name}-${number}`;
  return candidate;
}
