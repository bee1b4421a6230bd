import { z } from 'zod';
import { fileContentProblem } from '../../../shared/rules/cluster/managed-files.ts';
import { normalizeAddress, parseNetworks } from '../../../shared/rules/hosts/addresses.ts';
import {
  isDnsSubdomain,
  labelValueProblem,
  loginName,
  parseTaint,
} from '../../../shared/rules/hosts/names.ts';
import { dataDirProblem } from '../../../shared/rules/site/data-dir.ts';
import { referenceTo } from '../../../shared/rules/site/secret-references.ts';

/**
 * Schemas for single values. The `error` text completes the sentence "Use …". A check can add a clause with details, such as "it
 * has capital letters".
 */

function checked(expected: string, problem: (text: string) => string | null) {
  return z.string({ error: expected }).superRefine((text, issue) => {
    const found = problem(text);
    if (found !== null) issue.addIssue({ code: 'custom', message: found, params: { expected } });
  });
}

function matching(expected: string, pattern: RegExp) {
  return z.string({ error: expected }).regex(pattern, { error: expected });
}

export const fileVersion = z.literal(1, { error: '1, the version of the file format' });

export const siteName = matching('a name of 1 to 100 characters on one line', /^\S(?:[^\r\n]{0,98}\S)?$/);

export const notes = z
  .string({ error: 'a string' })
  .max(10_000, { error: 'a string of at most 10000 characters' });

/** A reference to another entry in the file. `checkSite` checks that it exists. */
export function reference(what: string) {
  return z.string({ error: `the name of ${what}` }).min(1, { error: `the name of ${what}` });
}

export const address = checked('an IPv4 or IPv6 address such as 10.0.0.11', (text) =>
  normalizeAddress(text) === null ? 'it is not an IP address' : null,
);

export const port = z
  .int({ error: 'a port from 1 to 65535' })
  .min(1, { error: 'a port from 1 to 65535' })
  .max(65535, { error: 'a port from 1 to 65535' });

export const flag = z.boolean({ error: 'true or false' });

export const batchSize = z
  .int({ error: 'a number from 1 to 50' })
  .min(1, { error: 'a number from 1 to 50' })
  .max(50, { error: 'a number from 1 to 50' });

export const user = matching('a user name', loginName);

/** It becomes an argument of ssh, so it cannot be an option or contain shell characters. */
export const sshAlias = matching('a Host from ~/.ssh/config', /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,252}$/);

export const environmentName = matching('the name of an environment variable', /^[A-Za-z_][A-Za-z0-9_]*$/);

export const sha256 = matching('64 lowercase hex digits, as printed by sha256sum', /^[0-9a-f]{64}$/);

export const laptopPath = matching('a path on this laptop', /^[^\r\n]{1,1024}$/);

export const nodePath = checked('an absolute path such as /var/lib/rancher/rke2', (text) => {
  if (!text.startsWith('/')) return 'it does not start with "/"';
  if (!/^[A-Za-z0-9._/-]{2,255}$/.test(text))
    return 'it has characters other than letters, digits, ".", "_", "-" and "/"';
  return /\/\.{0,2}(?:\/|$)/.test(text) ? 'it has ".", "..", "//" or a trailing "/"' : null;
});

export const dataDir = nodePath.superRefine((text, issue) => {
  const found = dataDirProblem(text);
  const expected = 'a dedicated directory such as /var/lib/rancher/rke2';
  if (found !== null) issue.addIssue({ code: 'custom', message: found, params: { expected } });
});

function nameOrAddressProblem(text: string): string | null {
  if (text.includes('://')) return 'it has a URL scheme';
  if (normalizeAddress(text) !== null) return null;
  if (/^[\d.]+$/.test(text)) return 'it is not an IP address';
  if (/^[^:]+:\d+$/.test(text)) return 'it has a port, which cannot be changed';
  return isDnsSubdomain(text) ? null : 'it is not an IP address or a lowercase DNS name';
}

export const nameOrAddress = checked('an IP address or a DNS name', nameOrAddressProblem);

export const tlsSan = checked('an IP address or a DNS name', (text) =>
  nameOrAddressProblem(text.replace(/^\*\./, '')),
);

export const networks = checked('a CIDR such as 10.42.0.0/16', (text) =>
  parseNetworks(text) === null ? 'it is not a CIDR, or two CIDRs separated by a comma' : null,
);

export const dnsAddresses = checked('an IP address such as 10.43.0.10', (text) =>
  text.split(',').some((part) => normalizeAddress(part.trim()) === null) ? 'it is not an IP address' : null,
);

export const domain = checked('a domain such as cluster.local', (text) =>
  isDnsSubdomain(text) ? null : 'it is not a lowercase DNS name',
);

/** `host` or `host:port`. */
export const authority = checked('a registry such as registry.site:5000', (text) => {
  if (text.includes('://')) return 'it has a URL scheme';
  if (text.includes('/')) return 'it has a path';
  if (text.length > 255) return 'it is longer than 255 characters';
  return /^(?:[a-zA-Z0-9](?:[a-zA-Z0-9.-]*[a-zA-Z0-9])?|\[[0-9a-fA-F:.]+\])(?::\d{1,5})?$/.test(text)
    ? null
    : 'it is not in the form host or host:port';
});

export const endpointUrl = matching(
  'a URL such as https://registry.site:5000',
  /^https?:\/\/[A-Za-z0-9.[\]:_-]+(?:\/[A-Za-z0-9._~/-]*)?$/,
);

export const proxyUrl = matching(
  `a URL such as http://proxy.site:3128 or http://user:${referenceTo('NAME')}@proxy.site:3128, never the password itself`,
  /^https?:\/\/(?:(?:[\w.%-]+|\$\{secret:[\w.-]+\}):\$\{secret:[\w.-]+\}@)?[A-Za-z0-9.[\]:_-]{1,255}\/?$/,
);

export const secretReference = matching(
  `${referenceTo('NAME')}, never the secret itself`,
  /^\$\{secret:[\w.-]+\}$/,
);

/** It becomes an argument of the package manager, so it cannot be an option, a path or a pattern. apt reads a final "-" as "remove". */
export const packageName = matching('a package name such as open-iscsi', /^[A-Za-z0-9][\w.+-]{0,98}[\w+]$/);

const minutesRange = { error: 'a number of minutes from 1 to 1440' };
export const minutes = z.int(minutesRange).min(1, minutesRange).max(1440, minutesRange);

export const proxyException = matching(
  'a name, a domain such as .site, an address or a CIDR',
  /^[A-Za-z0-9.:/_-]{1,255}$/,
);

export const fileContent = checked(
  `the text of the file, with ${referenceTo('NAME')} in place of each secret`,
  fileContentProblem,
);

export const imageName = matching('an image name', /^[A-Za-z0-9][A-Za-z0-9._/:@-]{0,254}$/);

export const labelValue = checked('a label value', labelValueProblem);

export const taint = checked('a taint such as dedicated=db:NoSchedule', (text) => {
  const read = parseTaint(text);
  return typeof read === 'string' ? read : null;
});

/** Any single line, such as a regular expression. */
export const line = matching('a single line of text', /^[^\r\n]{0,1024}$/);
