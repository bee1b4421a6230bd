import type { Taint } from '../../model/node.ts';

const label = /^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/;
const qualified = /^[A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?$/;

/** Reserved in Ansible's and Muster's inventories: a host with such a name would be mistaken for a group or for the laptop. */
const reservedNames: ReadonlySet<string> = new Set(['all', 'ungrouped', 'servers', 'agents', 'localhost']);

/** The limit of Linux (hostname(7)). Kubernetes would allow 253. */
const MAX_HOSTNAME_LENGTH = 64;

/**
 * Returns why a name is not a valid node name (as a clause: "it is …"), or null. Valid names are lowercase RFC 1123 names, which
 * are also safe in inventories, shells and YAML.
 */
export function hostnameProblem(name: string): string | null {
  if (name === '') return 'it is empty';
  if (name.length > MAX_HOSTNAME_LENGTH) return `it is longer than ${MAX_HOSTNAME_LENGTH} characters`;
  if (name !== name.toLowerCase()) return 'it contains uppercase letters';
  const invalid = /[^a-z0-9.-]/.exec(name)?.[0];
  if (invalid !== undefined)
    return `it contains ${describeCharacter(invalid)}; only a to z, 0 to 9, "-" and "." are allowed`;
  const bad = name.split('.').find((part) => !label.test(part) || part.length > 63);
  if (bad === '') return 'it starts or ends with a dot, or has two dots in a row';
  if (bad !== undefined && bad.length > 63) return 'one of its parts is longer than 63 characters';
  if (bad !== undefined) return 'it starts or ends with "-"';
  if (reservedNames.has(name)) return 'it is reserved in Ansible inventories';
  return /^\d+(\.\d+)*$/.test(name) ? 'it has only digits and would be mistaken for an address' : null;
}

/** Linux allows more than POSIX, and domain logins add `@` and a backslash. A login must not look like an option. */
export const loginName = /^[A-Za-z0-9_][A-Za-z0-9_.@\\-]{0,63}\$?$/;

/** Checks the name of a site, cluster or credential, which must be safe as a file name. Returns a clause or null. */
export function plainNameProblem(name: string): string | null {
  if (name === '') return 'it is empty';
  if (name.length > 63) return 'it is longer than 63 characters';
  const invalid = /[^A-Za-z0-9._-]/.exec(name)?.[0];
  if (invalid !== undefined)
    return `it contains ${describeCharacter(invalid)}; only letters, digits, "-", "_" and "." are allowed`;
  return qualified.test(name) ? null : 'it must start and end with a letter or digit';
}

/** Checks a label key: an optional DNS prefix and slash, then a name (Kubernetes docs: labels and selectors). */
export function labelKeyProblem(key: string): string | null {
  const slash = key.indexOf('/');
  const prefix = slash === -1 ? null : key.slice(0, slash);
  const name = key.slice(slash + 1);
  if (prefix !== null && !isDnsSubdomain(prefix)) return 'the part before "/" is not a DNS name';
  if (name === '') return 'it has no name';
  if (name.length > 63) return 'its name is longer than 63 characters';
  return qualified.test(name)
    ? null
    : 'its name may only contain letters, digits, "-", "_" and ".", and must start and end with a letter or digit';
}

/** An empty value is allowed. */
export function labelValueProblem(value: string): string | null {
  if (value === '') return null;
  if (value.length > 63) return 'it is longer than 63 characters';
  return qualified.test(value)
    ? null
    : 'it may only contain letters, digits, "-", "_" and ".", and must start and end with a letter or digit';
}

const kubeletMaySet = [
  /^(?:[a-z0-9-]+\.)*(?:kubelet|node)\.kubernetes\.io\//,
  /^(?:beta\.)?kubernetes\.io\/(?:arch|os|hostname|instance-type)$/,
  /^topology\.kubernetes\.io\/(?:zone|region)$/,
  /^failure-domain\.beta\.kubernetes\.io\/(?:zone|region)$/,
];

/**
 * Whether the kubelet refuses to start with this label. Most keys under kubernetes.io and k8s.io are reserved (Kubernetes docs:
 * NodeRestriction). A label such as node-role.kubernetes.io/worker can only be set through the API.
 */
export function isRefusedByKubelet(key: string): boolean {
  const prefix = key.slice(0, Math.max(0, key.indexOf('/')));
  return /(^|\.)(kubernetes|k8s)\.io$/.test(prefix) && !kubeletMaySet.some((allowed) => allowed.test(key));
}

/** Formats `key=value:Effect` or `key:Effect`, as used by RKE2, K3s and kubectl. */
export function formatTaint({ key, value, effect }: Taint): string {
  return value === '' ? `${key}:${effect}` : `${key}=${value}:${effect}`;
}

const effects: readonly Taint['effect'][] = ['NoSchedule', 'PreferNoSchedule', 'NoExecute'];

/** @returns the taint, or a clause that explains the problem. */
export function parseTaint(text: string): Taint | string {
  const colon = text.lastIndexOf(':');
  if (colon === -1) return 'it has no ":" before its effect';
  const effect = effects.find((known) => known === text.slice(colon + 1));
  if (effect === undefined) return `its effect must be one of ${effects.join(', ')}`;
  const [key = '', ...rest] = text.slice(0, colon).split('=');
  if (rest.length > 1) return 'it has more than one "="';
  const value = rest[0] ?? '';
  return labelKeyProblem(key) ?? labelValueProblem(value) ?? { key, value, effect };
}

/** A DNS subdomain as Kubernetes defines it. Also used for the cluster domain. */
export function isDnsSubdomain(text: string): boolean {
  const parts = text.split('.');
  return text.length <= 253 && parts.every((part) => part.length <= 63 && label.test(part));
}

/** Names a character for a message. Anything but visible ASCII is shown as a code point. */
export function describeCharacter(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  const visible = code > 0x20 && code < 0x7f;
  if (code === 0x20) return 'a space';
  return visible ? `"${character}"` : `the character U+${code.toString(16).toUpperCase().padStart(4, '0')}`;
}
