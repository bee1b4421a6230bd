import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { MusterError } from '../../shared/model/error.ts';
import { normalizeAddress } from '../../shared/rules/hosts/addresses.ts';
import { hostnameProblem, loginName } from '../../shared/rules/hosts/names.ts';
import { sshAlias } from './schema/fields.ts';
import { checkPlainValues } from './schema/plain-values.ts';
import type { FileCredential } from './schema/site-file-schema.ts';
import { MAX_PROBLEMS, quoted, type SiteProblem } from './site-problem.ts';
import { SshConfig, type SshSettings } from './ssh-config.ts';

const MAX_JUMP_HOSTS = 8;

/** Only what is needed here. `checkSite` validates the result, including every value that came from ssh. */
const entries = z.record(z.string(), z.record(z.string(), z.unknown()));
const siteSchema = z.looseObject({ hosts: entries, credentials: entries.default({}) });
const clusterLoginSchema = z.object({
  credential: z.string(),
  servers: z.record(z.string(), z.unknown()).default({}),
  agents: z.array(z.unknown()).default([]),
});
type Site = z.infer<typeof siteSchema>;
type Host = Site['hosts'][string];

interface Source {
  readonly alias: string;
  readonly settings: SshSettings;
  /** Whether the host's cluster sets a login. */
  readonly hasLogin?: boolean;
}

export type ExpandedSite =
  | { readonly ok: true; readonly site: unknown }
  | { readonly ok: false; readonly problems: readonly SiteProblem[] };

/**
 * Completes each host that has an `sshAlias` with the address, port, login and jump hosts from the laptop's SSH configuration.
 * Settings in the file win, including the login of the host's cluster.
 * The result is an ordinary site, so the user accepts the resolved values, never the alias.
 */
export function expandSshAliases(data: unknown): ExpandedSite {
  const site = siteSchema.safeParse(data).data;
  if (site === undefined) return { ok: true, site: data };
  const names = Object.keys(site.hosts).filter((name) => site.hosts[name]?.sshAlias !== undefined);
  if (names.length === 0 || checkPlainValues(data).length > 0) return { ok: true, site: data };
  const expansion = new Expansion(site);
  const problems: SiteProblem[] = [];
  for (const name of names) {
    try {
      if (problems.length < MAX_PROBLEMS) expansion.expand(name, []);
    } catch (error) {
      if (!(error instanceof MusterError)) throw error;
      const message = `The SSH alias of ${quoted(name)} cannot be used: ${error.message}.`;
      problems.push({
        path: ['hosts', name, 'sshAlias'],
        message,
        fix: error.fix?.find((step) => typeof step === 'string') ?? '',
      });
    }
  }
  return problems.length === 0 ? { ok: true, site } : { ok: false, problems };
}

function hasClusterLogin(site: Site, host: string): boolean {
  return Object.values(entries.safeParse(site.clusters).data ?? {})
    .flatMap((cluster) => clusterLoginSchema.safeParse(cluster).data ?? [])
    .some(({ servers, agents }) => Object.hasOwn(servers, host) || agents.includes(host));
}

function aliasError(why: string, fix: string): MusterError {
  return new MusterError('site-file', why, { fix });
}

class Expansion {
  readonly #site: Site;
  readonly #ssh = new SshConfig();
  readonly #expanded = new Set<string>();

  constructor(site: Site) {
    this.#site = site;
  }

  /** @param route the hosts that are waiting for this one as their jump host. */
  expand(name: string, route: readonly string[]): void {
    const host = this.#site.hosts[name];
    if (host === undefined || this.#expanded.has(name)) return;
    const alias = sshAlias.safeParse(host.sshAlias).data;
    if (alias === undefined)
      throw aliasError(
        'it is not a valid alias',
        'Use letters, digits, ".", "_" and "-", and do not start with "-".',
      );
    if (!this.#ssh.defines(alias)) {
      throw aliasError(
        `~/.ssh/config has no settings for ${quoted(alias)}`,
        `Add "Host ${alias}" there, or use "address" instead of "sshAlias".`,
      );
    }
    const source = {
      alias,
      settings: this.#ssh.settingsOf(alias),
      hasLogin: hasClusterLogin(this.#site, name),
    };
    this.#site.hosts[name] = this.#complete(host, source, route);
    this.#expanded.add(name);
  }

  #complete(host: Host, source: Source, route: readonly string[]): Host {
    const { alias, settings } = source;
    requireNoLoop(route, alias);
    const jump = host.jump ?? this.#jumpHost(hopsOf(settings), [...route, alias]);
    const { hostname, port } = settings;
    // Behind a jump host, the name is resolved there, and may mean another machine on the laptop.
    const address = normalizeAddress(hostname) ?? (jump === undefined ? this.#ssh.addressOf(hostname) : null);
    if (address === null && host.address === undefined) {
      throw aliasError(
        `the IP address of ${quoted(hostname)} is unknown`,
        `Put it in HostName in ~/.ssh/config, or add "address" to the host with "sshAlias: ${alias}".`,
      );
    }
    const isExternal =
      address !== null && typeof host.address === 'string' && normalizeAddress(host.address) !== address;
    if (isExternal) requireSameExternal(host, address, alias);
    return {
      address,
      port,
      ...(isExternal && { externalAddress: address, useExternalAddress: true }),
      ...(jump !== undefined && { jump }),
      ...this.#loginOf(host, source),
      ...host,
    };
  }

  #loginOf({ credential }: Host, { alias, settings, hasLogin }: Source): Host {
    return hasLogin ? {} : { credential: credential ?? this.#addLogin(this.#ssh.loginOf(alias, settings)) };
  }

  /** Adds the jump hosts that the site does not have yet. @returns the name of the last. */
  #jumpHost(hops: readonly string[], route: readonly string[]): string | undefined {
    const { hosts } = this.#site;
    let jump: string | undefined;
    for (const hop of hops) {
      const { alias, options } = parseHop(hop);
      const listed = Object.keys(hosts).find((name) => hosts[name]?.sshAlias === hop);
      if (listed !== undefined && jump === undefined) {
        this.expand(listed, route);
        jump = listed;
        continue;
      }
      const given = { ...(listed !== undefined && { address: hosts[listed]?.address }), jump };
      const known = Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined));
      jump = this.#addHost(
        alias,
        this.#complete(known, { alias, settings: this.#ssh.settingsOf(alias, options) }, route),
      );
    }
    return jump;
  }

  /** A host is reused by its SSH address, never by its name: the file could give that name to any machine. */
  #addHost(alias: string, host: Host): string {
    const { hosts } = this.#site;
    const endpoint = (one: Host = {}) => [
      one.useExternalAddress ? one.externalAddress : one.address,
      one.port ?? 22,
      one.jump,
    ];
    const same = Object.keys(hosts).find((name) => isDeepStrictEqual(endpoint(hosts[name]), endpoint(host)));
    if (same !== undefined) return same;
    const plain = alias.toLowerCase().replace(/[_:]+/g, '-');
    const name = freeName(
      hosts,
      hostnameProblem(plain) === null ? plain : `jump-${plain.replaceAll('.', '-')}`,
    );
    hosts[name] = host;
    return name;
  }

  #addLogin(login: FileCredential): string {
    const { credentials } = this.#site;
    const key =
      typeof login.key === 'object' && 'file' in login.key ? login.key.file.split(/[\\/]/).at(-1) : 'agent';
    const base = `ssh-${login.user}-${key}`
      .slice(0, 55)
      .replace(/[^\w.-]/g, '-')
      .replace(/[_.-]+$/, '');
    const same = Object.keys(credentials).find(
      (name) => name.startsWith(base) && isDeepStrictEqual(credentials[name], login),
    );
    const name = same ?? freeName(credentials, base);
    credentials[name] = login;
    return name;
  }
}

function requireNoLoop(route: readonly string[], alias: string): void {
  if (!route.includes(alias) && route.length <= MAX_JUMP_HOSTS) return;
  throw aliasError(
    `its jump hosts form a loop: ${[...route, alias].join(' → ')}`,
    'Fix ProxyJump in ~/.ssh/config.',
  );
}

function freeName(taken: object, base: string): string {
  let name = base;
  for (let number = 2; Object.hasOwn(taken, name); number += 1) name = `${base}-${number}`;
  return name;
}

/** `ssh -W %h:%p HOST` is the older form of ProxyJump. Muster runs no other command. */
function hopsOf({ proxyJump, proxyCommand }: SshSettings): readonly string[] {
  if (proxyCommand === null) return proxyJump?.split(',') ?? [];
  const [program, ...rest] = proxyCommand.replace(/ -W ["']?\[?%h\]?:%p["']?/, ' -W').split(/\s+/);
  const hops = rest.filter((word) => word !== '-W' && word !== '-q');
  if (program === 'ssh' && rest.includes('-W') && hops.length === 1) return hops;
  throw aliasError(
    'it uses a ProxyCommand, which Muster cannot run',
    'Use ProxyJump in ~/.ssh/config, or add "jump" to the host.',
  );
}

/** `[user@]host[:port]`. It is checked like an alias, because ProxyJump may be built from one with `%n`. */
function parseHop(hop: string): { readonly alias: string; readonly options: readonly string[] } {
  const [, user, bracketed, plain, port] =
    /^(?:ssh:\/\/)?(?:(.+)@)?(?:\[([\da-fA-F:.]+)\]|(\w[\w.-]*))(?::(\d+))?$/.exec(hop) ?? [];
  const alias = bracketed ?? plain;
  if (alias === undefined || (user !== undefined && !loginName.test(user)))
    throw aliasError(
      `its jump host ${quoted(hop)} is not in the form user@host:port`,
      'Fix ProxyJump in ~/.ssh/config.',
    );
  return {
    alias,
    options: [...(user === undefined ? [] : ['-l', user]), ...(port === undefined ? [] : ['-p', port])],
  };
}

/** Otherwise SSH would go to an address that neither the alias nor the file chose for it. */
function requireSameExternal(
  { externalAddress, useExternalAddress }: Host,
  address: string,
  alias: string,
): void {
  if (typeof externalAddress !== 'string' || useExternalAddress !== undefined) return;
  if (normalizeAddress(externalAddress) === address) return;
  throw aliasError(
    `it connects to ${address}, which is neither "address" nor "externalAddress"`,
    `Set "useExternalAddress" on the host with "sshAlias: ${alias}", or correct its addresses.`,
  );
}
