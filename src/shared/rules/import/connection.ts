import { normalizeAddress } from '../hosts/addresses.ts';
import { loginName } from '../hosts/names.ts';
import { isFullPath } from '../text/laptop-paths.ts';
import { type SourceHost, splitWords, UNRESOLVED } from './source.ts';
import type { VariableReader } from './variables.ts';

/** What a file says about a login. Passwords are not part of it. */
export interface ImportedLogin {
  readonly user: string | null;
  readonly keyPath: string | null;
  /** Hosts with the same passwords have the same number, so that each password is entered once. */
  readonly passwordSet: number;
  readonly hasPassword: boolean;
  readonly hasSudoPassword: boolean;
}

/** A jump host as ssh names it. */
export interface Hop {
  readonly host: string;
  readonly port: number | null;
  readonly user: string | null;
  readonly keyPath: string | null;
}

const passwordNames = ['ansible_password', 'ansible_ssh_pass', 'ansible_ssh_password'];
const sudoNames = ['ansible_become_password', 'ansible_become_pass', 'ansible_sudo_pass'];

export const isPort = (text: string) => /^\d{1,5}$/.test(text) && Number(text) >= 1 && Number(text) <= 65535;

/** @param passwordSets numbers the passwords that were seen so far. */
export function readLogin(
  host: SourceHost,
  reader: VariableReader,
  passwordSets: Map<string, number>,
): ImportedLogin {
  const passwords = JSON.stringify([...passwordNames, ...sudoNames].map((name) => host.variables.get(name)));
  const passwordSet = passwordSets.get(passwords) ?? passwordSets.size;
  passwordSets.set(passwords, passwordSet);
  // Muster always uses sudo, and finds Python itself.
  reader.value('ansible_become', 'ansible_python_interpreter');
  return {
    user: reader.text(['ansible_user', 'ansible_ssh_user'], (text) => loginName.test(text)),
    keyPath: reader.text(['ansible_ssh_private_key_file', 'ansible_private_key_file'], isFullPath),
    passwordSet,
    hasPassword: reader.value(...passwordNames) !== undefined,
    hasSudoPassword: reader.value(...sudoNames) !== undefined,
  };
}

/** The jump hosts, starting at the laptop. @returns null if there is a proxy that is not understood. */
export function readHops(reader: VariableReader): readonly Hop[] | null {
  const jump = reader.text(['muster_jump']);
  if (jump !== null) return [{ host: jump, port: null, user: null, keyPath: null }];
  for (const name of ['ansible_ssh_common_args', 'ansible_ssh_extra_args', 'ansible_ssh_args']) {
    const value = reader.value(name);
    if (typeof value !== 'string') continue;
    if (/proxyjump|proxycommand|(?:^|\s)-J/i.test(value)) return parseProxy(value);
    reader.reject(name);
  }
  return [];
}

function parseProxy(text: string): readonly Hop[] | null {
  const jumps = /(?:proxyjump[=\s]\s*|(?:^|\s)-J\s*)["']?([^\s"']+)/i.exec(text)?.[1];
  if (jumps === 'none') return [];
  const hops = jumps === undefined ? [parseProxyCommand(text)] : jumps.split(',').map(parseHop);
  return hops.every((hop) => hop !== null) ? hops : null;
}

/** `[user@]host[:port]`. */
function parseHop(text: string): Hop | null {
  const at = text.lastIndexOf('@');
  const user = at === -1 ? null : text.slice(0, at);
  const rest = text.slice(at + 1);
  const [, host = rest, port] =
    normalizeAddress(rest) === null ? (/^\[?(.*?)\]?(?::(\d+))?$/.exec(rest) ?? []) : [];
  if ((user !== null && !loginName.test(user)) || (port !== undefined && !isPort(port))) return null;
  return { host, port: port === undefined ? null : Number(port), user, keyPath: null };
}

/** Only `ssh -W %h:%p [options] [user@]host` is understood. The command is never run. */
function parseProxyCommand(text: string): Hop | null {
  const option = splitWords(text)?.find((word) => /proxycommand/i.test(word)) ?? '';
  const [program, ...words] = splitWords(option.replace(/^.*?proxycommand[=\s]/i, '')) ?? [];
  const { options, targets } = parseSshArguments(words);
  const [target = '', second] = targets;
  const isUnderstood =
    program === 'ssh' &&
    options.has('-W') &&
    !options.has('-J') &&
    !options.has('-F') &&
    second === undefined;
  return isUnderstood && !option.includes(UNRESOLVED) ? hopWith(target, options) : null;
}

function parseSshArguments(words: string[]) {
  const options = new Map<string, string | undefined>();
  const targets: string[] = [];
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    if (/^-[WpiloFJ]/.test(word)) options.set(...asFlag(word.slice(0, 2), word.slice(2) || words.shift()));
    else if (!word.startsWith('-')) targets.push(word);
  }
  return { options, targets };
}

const flagsByOption = new Map([
  ['port', '-p'],
  ['user', '-l'],
  ['identityfile', '-i'],
  ['proxyjump', '-J'],
  ['hostname', '-F'],
]);

/** Turns `-o Port=2222` into `-p 2222`. Like `-F`, a HostName means that the target is not the address. */
function asFlag(flag: string, value: string | undefined): [string, string | undefined] {
  const [, name = '', setting] = flag === '-o' ? (/^(\w+)[= ](.*)$/.exec(value ?? '') ?? []) : [];
  const other = flagsByOption.get(name.toLowerCase());
  return other === undefined ? [flag, value] : [other, setting];
}

function hopWith(target: string, options: ReadonlyMap<string, string | undefined>): Hop | null {
  const [user, port, key = ''] = ['-l', '-p', '-i'].map((name) => options.get(name));
  const hop = parseHop(user === undefined ? target : `${user}@${target}`);
  if (hop === null || (port !== undefined && !isPort(port))) return null;
  return {
    ...hop,
    port: port === undefined ? hop.port : Number(port),
    keyPath: isFullPath(key) ? key : null,
  };
}
