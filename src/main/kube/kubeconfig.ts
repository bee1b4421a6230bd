import { parseDocument, stringify, visit } from 'yaml';
import { z } from 'zod';
import { MusterError } from '../../shared/model/error.ts';

/** What is needed to talk to an API server as the admin of its cluster. Lives in memory only. */
export interface ApiCredentials {
  /** As the kubeconfig names the server: the name its certificate is checked for. */
  readonly host: string;
  readonly port: number;
  /** PEM. */
  readonly ca: string;
  /** PEM, or null where a token is used. */
  readonly clientCertificate: string | null;
  readonly clientKey: string | null;
  readonly token: string | null;
}

/** An admin kubeconfig has about 6 KB; certificates with long chains have a few more. */
const MAX_CHARACTERS = 64 * 1024;

const pemBlocks = (label: string) =>
  new RegExp(`^(?:-----BEGIN ${label}-----\\s[A-Za-z0-9+/=\\s]+-----END ${label}-----\\s*)+$`);

/** PEM of one kind in base64, and nothing beside it. */
function pemData(label: string) {
  const pattern = pemBlocks(label);
  return z.base64().transform((data, context) => {
    const text = Buffer.from(data, 'base64').toString('utf8');
    if (pattern.test(text)) return text;
    context.addIssue({ code: 'custom', message: 'no PEM' });
    return z.NEVER;
  });
}

const serverUrl = z.string().transform((text, context) => {
  const url = URL.parse(text);
  if (
    url?.protocol === 'https:' &&
    url.username + url.password + url.search + url.hash === '' &&
    url.pathname === '/'
  ) {
    const host = url.hostname.replace(/^\[|\]$/g, '');
    return { host, port: url.port === '' ? 443 : Number(url.port) };
  }
  context.addIssue({ code: 'custom', message: 'no address of an API server' });
  return z.NEVER;
});

/**
 * The kubeconfig that RKE2 and K3s write, and nothing else. A host could send entries that make kubectl run a program (`exec`,
 * `auth-provider`), read files of the laptop (`tokenFile`, `client-key`) or talk to somebody else (`proxy-url`), so the schema is strict.
 */
const kubeconfigSchema = z.strictObject({
  apiVersion: z.literal('v1'),
  kind: z.literal('Config'),
  preferences: z.strictObject({}).nullish(),
  'current-context': z.string(),
  clusters: z.tuple([
    z.strictObject({
      name: z.string(),
      cluster: z.strictObject({
        server: serverUrl,
        'certificate-authority-data': pemData('CERTIFICATE'),
      }),
    }),
  ]),
  users: z.tuple([
    z.strictObject({
      name: z.string(),
      user: z.strictObject({
        'client-certificate-data': pemData('CERTIFICATE').optional(),
        'client-key-data': pemData('(?:EC |RSA )?PRIVATE KEY').optional(),
        token: z
          .string()
          .regex(/^[\w.:~+/=-]{1,4096}$/)
          .optional(),
      }),
    }),
  ]),
  contexts: z.tuple([
    z.strictObject({
      name: z.string(),
      context: z.strictObject({ cluster: z.string(), user: z.string(), namespace: z.string().optional() }),
    }),
  ]),
});

/**
 * Reads the one context of an admin kubeconfig.
 * @param where for the sentence, such as `/etc/rancher/rke2/rke2.yaml on km7-s1`.
 * @throws MusterError `cluster-api` for a file with anything but server, authority and credentials; its text is a secret and never part of the error.
 */
export function parseKubeconfig(text: string, where: string): ApiCredentials {
  const parsed = kubeconfigSchema.safeParse(parseYaml(text, where));
  if (!parsed.success) throw unusable(where, describeIssues(parsed.error));
  const { clusters, users, contexts, 'current-context': current } = parsed.data;
  const [{ name: clusterName, cluster }] = clusters;
  const [{ name: userName, user }] = users;
  const [{ name: contextName, context }] = contexts;
  if (current !== contextName || context.cluster !== clusterName || context.user !== userName)
    throw unusable(where, 'its current context names nothing in it');
  return {
    ...cluster.server,
    ca: cluster['certificate-authority-data'],
    clientCertificate: user['client-certificate-data'] ?? null,
    clientKey: user['client-key-data'] ?? null,
    token: user.token ?? null,
  };
}

/** How a kubeconfig becomes one that works from elsewhere. */
export interface KubeconfigRewrite {
  /** Address, VIP or DNS name through which the API is reached from outside; null keeps the one in the text. */
  readonly address: string | null;
  /** The cluster's own name, so that several kubeconfigs can be merged. */
  readonly name: string;
}

/**
 * Writes a new kubeconfig with the credentials of the admin kubeconfig of a server. Nothing is copied from the text but values that were parsed.
 * @throws MusterError `cluster-api`, see `parseKubeconfig`.
 */
export function rewriteKubeconfig(text: string, { address, name }: KubeconfigRewrite): string {
  const found = parseKubeconfig(text, `The kubeconfig of ${name}`);
  const host = (address ?? found.host).replace(/^\[|\]$/g, '');
  const encode = (pem: string | null) => (pem === null ? undefined : Buffer.from(pem).toString('base64'));
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': name,
    clusters: [
      {
        name,
        cluster: {
          server: `https://${host.includes(':') ? `[${host}]` : host}:${found.port}`,
          'certificate-authority-data': encode(found.ca),
        },
      },
    ],
    users: [
      {
        name,
        user: {
          'client-certificate-data': encode(found.clientCertificate),
          'client-key-data': encode(found.clientKey),
          token: found.token ?? undefined,
        },
      },
    ],
    contexts: [{ name, context: { cluster: name, user: name } }],
  };
  // Quoted, because kubectl reads YAML 1.1, where a cluster called "yes" or "1e3" is no text.
  return stringify(config, { lineWidth: 0, defaultStringType: 'QUOTE_DOUBLE', defaultKeyType: 'PLAIN' });
}

function parseYaml(text: string, where: string): unknown {
  if (text.length > MAX_CHARACTERS) throw unusable(where, `it is larger than ${MAX_CHARACTERS / 1024} KiB`);
  const document = parseDocument(text);
  const [problem] = document.errors;
  // Only the kind of the problem: yaml's messages quote the text.
  if (problem !== undefined) throw unusable(where, `it is not YAML (${problem.code.toLowerCase()})`);
  visit(document, {
    Alias: () => {
      throw unusable(where, 'it contains YAML aliases');
    },
  });
  return document.toJS();
}

/** Entries by their place. Names that a host chose are shown only where they look like names. */
function describeIssues({ issues }: z.ZodError): string {
  const refused = issues.flatMap((issue) =>
    issue.code === 'unrecognized_keys' ? issue.keys.map((key) => [...issue.path, key].join('.')) : [],
  );
  if (refused.length > 0) {
    const shown = refused.map((place) => (/^[\w.-]{1,80}$/.test(place) ? place : 'an unreadable name'));
    return `Muster accepts only server, certificates and token from a host, and it also contains ${shown.slice(0, 5).join(', ')}`;
  }
  if (issues.some(({ path, code }) => path.length === 0 && code === 'invalid_type')) {
    return 'it is not a kubeconfig';
  }
  const places = issues.map(({ path }) => path.join('.')).slice(0, 5);
  return `these entries are missing or malformed: ${places.join(', ')}`;
}

function unusable(where: string, why: string): MusterError {
  return new MusterError('cluster-api', `${where} cannot be used: ${why}.`, {
    fix: 'The distribution writes this file when its service starts: remove the file and restart the service.',
  });
}
