import type { Variables } from '../../model/node.ts';

/** The values of a cluster's `secrets`, by name. */
export type SecretValues = ReadonlyMap<string, string>;

const reference = /\$\{secret:([^}\n]*)\}/g;

/** How a setting refers to an entry under `secrets`. */
export function referenceTo(name: string): string {
  return `\${secret:${name}}`;
}

/** The names of the secrets that a setting refers to, at any depth. */
export function referencesIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return [...value.matchAll(reference)].map(([, name = '']) => name);
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(referencesIn) : [];
}

export function hasReference(value: unknown): boolean {
  return referencesIn(value).length > 0;
}

export function withoutReferences(variables: Variables): Variables {
  return Object.fromEntries(Object.entries(variables).filter(([, value]) => !hasReference(value)));
}

/** Where a secret is inserted: in plain text, in a YAML or JSON file, or in the account of a URL. */
export type SecretEncoding = 'text' | 'yaml' | 'url';

/** @param before the text of the line before the reference. */
function encodeYaml(secret: string, before: string, after: string): string {
  const isOpen = (quote: string) => before.replace(/\\./g, '').split(quote).length % 2 === 0;
  if (before.trim() === '') return secret.replace(/\n(?=.)/g, `\n${before}`);
  if (isOpen('"')) return JSON.stringify(secret).slice(1, -1);
  if (isOpen("'")) return secret.replaceAll("'", "''");
  return /[:-] +$/.test(before) && /^(?: +#.*| *)$/.test(after) ? JSON.stringify(secret) : secret;
}

const encoders: Readonly<Record<SecretEncoding, typeof encodeYaml>> = {
  text: (secret) => secret,
  yaml: encodeYaml,
  // A quote would end the value in an environment file.
  url: (secret) => encodeURIComponent(secret).replaceAll("'", '%27'),
};

/** Replaces each reference with its secret. `checkSite` has made sure that every name is defined. */
export function insertSecrets(
  text: string,
  secrets: SecretValues,
  encoding: SecretEncoding = 'text',
): string {
  const insert = (line: string) =>
    line.replace(reference, (found, name: string, at: number) => {
      const secret = secrets.get(name);
      if (secret === undefined) throw new Error(`the secret ${name} has not been read`);
      return encoders[encoding](secret, line.slice(0, at), line.slice(at + found.length));
    });
  return text.split('\n').map(insert).join('\n');
}
