import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { parse, stringify } from 'yaml';
import { z } from 'zod';
import { MusterError } from '../../shared/model/error.ts';
import { oneLine } from '../../shared/rules/text/plain-text.ts';
import { adoptText } from '../../shared/words/adopt.ts';
import { type ApiCredentials, parseKubeconfig } from './kubeconfig.ts';

const entrySchema = z.record(z.string(), z.unknown());
const fileSchema = z.object({
  'current-context': z.string().nullish(),
  clusters: z.array(z.object({ name: z.string(), cluster: entrySchema })),
  users: z.array(z.object({ name: z.string(), user: entrySchema })),
  contexts: z.array(
    z.object({ name: z.string(), context: z.object({ cluster: z.string(), user: z.string() }) }),
  ),
});

export const ADMIN_KUBECONFIG =
  'Use the admin kubeconfig from /etc/rancher on a server, with the address of that server. Or adopt the cluster over SSH.';

const START_SERVERS = 'Check that a majority of the servers is running.';

/** Muster never runs a program that a kubeconfig names, never skips verification, and uses no proxy. */
const refusedKeys = [
  'exec',
  'auth-provider',
  'tokenFile',
  'username',
  'insecure-skip-tls-verify',
  'proxy-url',
];

/**
 * Reads one context of a user's kubeconfig, with the files that it refers to.
 * @param context null for the current one.
 * @returns a kubeconfig with only that context, as RKE2 and K3s write it.
 * @throws MusterError `bad-input`. The text is secret and never quoted.
 */
export async function readUserKubeconfig(path: string, context: string | null): Promise<string> {
  const file = fileSchema.safeParse(parseQuietly(await read(path))).data;
  if (file === undefined)
    throw new MusterError('bad-input', `${path} is not a kubeconfig.`, { fix: ADMIN_KUBECONFIG });
  const name = context ?? file['current-context'] ?? '';
  const chosen = file.contexts.find((each) => each.name === name)?.context;
  const cluster = file.clusters.find((each) => each.name === chosen?.cluster)?.cluster;
  const user = file.users.find((each) => each.name === chosen?.user)?.user;
  if (cluster === undefined || user === undefined) {
    const missing = name === '' ? 'current context' : `complete context "${oneLine(name)}"`;
    throw new MusterError('bad-input', `${path} has no ${missing}.`, {
      fix: `Choose one of: ${oneLine(file.contexts.map((each) => each.name).join(', '))}.`,
    });
  }
  const unusable = (why: string) =>
    new MusterError('bad-input', `The context "${oneLine(name)}" in ${path} ${why}.`, {
      fix: ADMIN_KUBECONFIG,
    });
  const refused = refusedKeys.find((key) => cluster[key] ?? user[key]);
  if (refused !== undefined) throw unusable(`uses "${refused}", which Muster does not support`);
  const embed = async (entry: typeof cluster, key: string) => {
    const named = entry[key];
    const content = typeof named === 'string' ? await read(resolve(dirname(path), named)) : null;
    return { [`${key}-data`]: entry[`${key}-data`] ?? (content === null ? undefined : btoa(content)) };
  };
  const text = stringify({
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'default',
    clusters: [
      {
        name: 'default',
        cluster: { server: cluster.server, ...(await embed(cluster, 'certificate-authority')) },
      },
    ],
    users: [
      {
        name: 'default',
        user: {
          token: user.token,
          ...(await embed(user, 'client-certificate')),
          ...(await embed(user, 'client-key')),
        },
      },
    ],
    contexts: [{ name: 'default', context: { cluster: 'default', user: 'default' } }],
  });
  try {
    parseKubeconfig(text, path);
  } catch {
    throw unusable(
      'needs a server address such as https://HOST:6443, a certificate authority, and a certificate or a token',
    );
  }
  return text;
}

async function read(path: string): Promise<string> {
  return readFile(path, 'latin1').catch((cause: unknown) => {
    throw new MusterError('bad-input', `Cannot read ${path}.`, {
      fix: 'Check the path and its permissions.',
      cause,
    });
  });
}

function parseQuietly(text: string): unknown {
  try {
    return parse(text, { logLevel: 'error' });
  } catch {
    return null;
  }
}

/** The usual errors assume a tunnel, and a kubeconfig that was just read from the server. */
export function explainDirectFailure(
  error: MusterError,
  credentials: ApiCredentials,
  now: number,
): MusterError {
  const { host, port } = credentials;
  const api = `${host}:${port}`;
  const failure = (message: string, fix = ADMIN_KUBECONFIG) =>
    new MusterError('cluster-api', message, { fix, cause: error });
  const { detail = '' } = error;
  // A 403 shows that the credentials are valid, whatever the laptop's clock says.
  if (detail.startsWith('HTTP 403')) return error;
  const expired = describeExpiry(credentials, now);
  if (expired !== null) return failure(expired);
  if (/SELF_SIGNED|UNABLE_TO_|SIGNATURE_FAILURE/.test(detail))
    return failure(
      `The kubeconfig belongs to another cluster: its certificate authority did not sign the certificate of ${api}.`,
    );
  if (detail === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return failure(`The certificate of the Kubernetes API at ${api} is not valid for that address.`);
  if (!error.retryable && error.code !== 'deadline') return error;
  if (detail.startsWith('HTTP 5')) return failure(adoptText.noQuorum(api), START_SERVERS);
  return /^(?:127\.|localhost$|::1$)/.test(host)
    ? failure(
        `The kubeconfig names ${api}, which is this laptop.`,
        'Replace that address with the address of a server.',
      )
    : failure(
        `The Kubernetes API at ${api} does not respond.`,
        `${START_SERVERS} If a firewall blocks that port, adopt the cluster over SSH.`,
      );
}

/** Null if the credentials have not expired, or do not say when they do. */
function describeExpiry({ clientCertificate, token }: ApiCredentials, now: number): string | null {
  const [what, expiry] =
    clientCertificate === null
      ? ['token', tokenExpiryOf(token ?? '')]
      : ['certificate', expiryOf(clientCertificate)];
  return expiry !== null && expiry.getTime() < now
    ? `The ${what} in the kubeconfig expired on ${expiry.toISOString().slice(0, 10)}.`
    : null;
}

function expiryOf(pem: string): Date | null {
  try {
    return new X509Certificate(pem).validToDate;
  } catch {
    return null;
  }
}

/** Service account and OIDC tokens are JWTs (RFC 7519). Other tokens do not state their expiry. */
function tokenExpiryOf(token: string): Date | null {
  try {
    const claims: unknown = JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString());
    return new Date(z.object({ exp: z.number().positive() }).parse(claims).exp * 1000);
  } catch {
    return null;
  }
}
