import { parseDocument, stringify, visit } from 'yaml';
import { z } from 'zod';
import { MusterError } from '../../shared/model/error.ts';

/** The admin credentials for an API server. They are kept only in memory. */
export interface ApiCredentials {
  /** The server's name in the kubeconfig. Its certificate is verified against this name. */
  readonly host: string;
  readonly port: number;
  /** PEM. */
  readonly ca: string;
  /** PEM, or null if a token is used. */
  readonly clientCertificate: string | null;
  readonly clientKey: string | null;
  readonly token: string | null;
}

/** An admin kubeconfig is about 6 KB, or a little more with long certificate chains. */
const MAX_CHARACTERS = 64 * 1024;

const pemBlocks = (label: string) =>
  new RegExp(`^(?:-----BEGIN ${label}-----\\s[A-Za-z0-9+/=\\s]+-----END ${label}-----\\s*)+$`);

/** Base64-encoded PEM blocks of one type, with no other content. */
function pemData(label: string) {
  const pattern = pemBlocks(label);
  return z.base64().transform((data, context) => {
    const text = Buffer.from(data, 'base64').toString('utf8');
    if (pattern.test(text)) return text;
    context.addIssue({ code: 'custom', message: 'not PEM' });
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
  context.addIssue({ code: 'custom', message: 'not an API server URL' });
  return z.NEVER;
});

/**
 * Accepts only the kubeconfig that RKE2 and K3s write. A hostile host could add entries that make kubectl run a program (`exec`,
 * `auth-provider`), read files on the laptop (`tokenFile`, `client-key`) or connect elsewhere (`proxy-url`).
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
 * @param where names the file in errors, such as `/etc/rancher/rke2/rke2.yaml on km7-s1`.
 * @throws MusterError `cluster-api` if the file contains anything except server, CA and credentials. The text is secret and never
 * quoted.
 */
export function parseKubeconfig(text: string, where: string): ApiCredentials {
  const parsed = kubeconfigSchema.safeParse(parseYaml(text, where));
  if (!parsed.success) throw unusableError(where, describeIssues(parsed.error));
  const { clusters, users, contexts, 'current-context': current } = parsed.data;
  const [{ name: clusterName, cluster }] = clusters;
  const [{ name: userName, user }] = users;
  const [{ name: contextName, context }] = contexts;
  if (current !== contextName || context.cluster !== clusterName || context.user !== userName)
    throw unusableError(where, 'its current context refers to entries that do not exist');
  return {
    ...cluster.server,
    ca: cluster['certificate-authority-data'],
    clientCertificate: user['client-certificate-data'] ?? null,
    clientKey: user['client-key-data'] ?? null,
    token: user.token ?? null,
  };
}

export interface KubeconfigRewrite {
  /** The address, VIP or DNS name of the API from outside the cluster. Null keeps the original address. */
  readonly address: string | null;
  /** The cluster's name, so that several kubeconfigs can be merged. */
  readonly name: string;
}

/**
 * Builds a portable kubeconfig from a server's admin kubeconfig. Only parsed values are copied.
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
  // Strings are quoted because kubectl reads YAML 1.1, where a name such as "yes" or "1e3" is not a string.
  return stringify(config, { lineWidth: 0, defaultStringType: 'QUOTE_DOUBLE', defaultKeyType: 'PLAIN' });
}

function parseYaml(text: string, where: string): unknown {
  if (text.length > MAX_CHARACTERS)
    throw unusableError(where, `it is larger than ${MAX_CHARACTERS / 1024} KiB`);
  const document = parseDocument(text);
  const [problem] = document.errors;
  // Report only the error code, because the parser's messages quote the text.
  if (problem !== undefined) throw unusableError(where, `it is not YAML (${problem.code.toLowerCase()})`);
  visit(document, {
    Alias: () => {
      throw unusableError(where, 'it contains YAML aliases');
    },
  });
  return document.toJS();
}

/** Lists the paths of invalid entries. Keys come from the host, so they are shown only if they look harmless. */
function describeIssues({ issues }: z.ZodError): string {
  const refused = issues.flatMap((issue) =>
    issue.code === 'unrecognized_keys' ? issue.keys.map((key) => [...issue.path, key].join('.')) : [],
  );
  if (refused.length > 0) {
    const shown = refused.map((path) => (/^[\w.-]{1,80}$/.test(path) ? path : 'an unreadable name'));
    return `Muster accepts only the server address, certificates and a token from a host, but it also contains ${shown.slice(0, 5).join(', ')}`;
  }
  if (issues.some(({ path, code }) => path.length === 0 && code === 'invalid_type')) {
    return 'it is not a kubeconfig';
  }
  const paths = issues.map(({ path }) => path.join('.')).slice(0, 5);
  return `these entries are missing or malformed: ${paths.join(', ')}`;
}

function unusableError(where: string, why: string): MusterError {
  return new MusterError('cluster-api', `${where} cannot be used: ${why}.`, {
    fix: 'Remove the file and restart the RKE2 or K3s service, which writes it again.',
  });
}
