import { parse, stringify } from 'yaml';

/** Replaces a secret. */
export const HIDDEN = '(hidden)';

/**
 * The same as in playbooks/module_utils/mask_settings.py; one test covers both. The text comes from a host, so matching must take
 * linear time: the lookahead is not retried for every position of a keyword.
 */
const secretName =
  '(?=[\\w.-]*(?:token|passw|passphrase|pwd|psk|secret|credential|auth|bearer|datastore|(?:access|private|api)[-_]?key' +
  '|(?:pass|seed|key|key[-_]?data)(?![\\w.-])))[\\w.-]+';
/** `t` is the short form of `token` in RKE2 and K3s. */
const named = new RegExp(`^t$|(?<![\\w.-])${secretName}`, 'i');
const flag = new RegExp(`^--?${secretName}$`, 'i');
const assigned = new RegExp(`((?<![\\w.-])${secretName}["']?[\\s=:]+)(?![\\s=:]|(?:true|false)\\b).+`, 'gi');
/** `user:password@proxy`, but not `image:tag@sha256:…`. */
const bareAccount = /(?<![^\s="'])[\w.-]+:[^\s/="']+@(?!sha256:)/g;

/** Removes secrets and comments from a YAML file. Invalid YAML is hidden completely. */
export function maskSettings(text: string): string {
  try {
    return stringify(maskValue(parse(text, { logLevel: 'error', uniqueKeys: false }), 0), { lineWidth: 0 });
  } catch {
    return '# Not shown: this file is not valid YAML.\n';
  }
}

/** Hides `name=value`, `--name value` and the account in a URL; what follows a secret in the same line is hidden too. */
export function maskText(text: string): string {
  return text
    .replace(/:\/\/\S*/g, (url) =>
      url.includes('@') ? `://${HIDDEN}${url.slice(url.lastIndexOf('@'))}` : url,
    )
    .replace(bareAccount, `${HIDDEN}@`)
    .replace(assigned, `$1${HIDDEN}`);
}

/** Never throws. The value comes from a host, and one that cannot be inspected is hidden completely. */
export function maskSetting(name: string, value: unknown): unknown {
  try {
    return maskNamed(name, value, 0);
  } catch {
    return HIDDEN;
  }
}

function maskNamed(name: string, value: unknown, depth: number): unknown {
  return named.test(name) ? hide(value) : maskValue(value, depth);
}

/** Deeper than any real setting. Callers can print the result without a stack overflow. */
const MAX_DEPTH = 64;

function maskValue(value: unknown, depth: number): unknown {
  if (depth > MAX_DEPTH) throw new RangeError('the value is nested too deeply');
  if (typeof value === 'string') {
    // A multi-line value is an embedded file, such as a certificate with its key or a kubeconfig.
    return value.trim().includes('\n') ? HIDDEN : maskText(value);
  }
  if (Array.isArray(value)) {
    return value.map((item, index) => (isFlag(value[index - 1]) ? hide(item) : maskValue(item, depth + 1)));
  }
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).map(([key, item]) => {
    // A list of variables has entries such as `{name: PASSWORD, value: …}`.
    const name = key === 'value' && 'name' in value ? String(value.name) : key;
    return [maskText(key), maskNamed(name, item, depth + 1)];
  });
  return Object.fromEntries(entries);
}

function isFlag(value: unknown): boolean {
  return typeof value === 'string' && flag.test(value);
}

/** Booleans are not secrets. */
function hide(value: unknown): unknown {
  return value === null || typeof value === 'boolean' ? value : HIDDEN;
}
