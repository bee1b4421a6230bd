import type { Cluster } from '../../model/cluster.ts';
import type { Credential, SecretSource } from '../../model/credential.ts';
import { type HostKey, withPort } from '../../model/host-key.ts';
import { type Node, sshAddressOf, type Variables } from '../../model/node.ts';
import { formatCodePoint, visible } from '../text/plain-text.ts';

/** The parts of a site file that decide what leaves this laptop and who receives it. */
export const trustKinds = ['hosts', 'host-keys', 'logins', 'clusters'] as const;
export type TrustKind = (typeof trustKinds)[number];

/** Something a site file asks Muster to trust. */
export interface TrustEntry {
  readonly kind: TrustKind;
  readonly name: string;
  readonly details: readonly string[];
}

/** A site from a site file or from the database. Its parts refer to each other by ID. */
export interface TrustedParts {
  readonly credentials: readonly Credential[];
  readonly clusters: readonly Cluster[];
  readonly nodes: readonly Node[];
  readonly hostKeys: readonly Pick<HostKey, 'endpoint' | 'fingerprint'>[];
}

/**
 * Lists everything in a site that decides where Muster connects, which keys it accepts there, and which secrets and files leave the
 * laptop.
 * @param pathOf resolves a path from the site file.
 */
export function trustEntries(site: TrustedParts, pathOf: (path: string) => string): readonly TrustEntry[] {
  return [
    ...site.nodes.map((node) => hostEntry(node, site)),
    ...site.hostKeys.map(({ endpoint, fingerprint }): TrustEntry => {
      return { kind: 'host-keys', name: endpoint, details: [fingerprint] };
    }),
    ...site.credentials.map((credential): TrustEntry => {
      return { kind: 'logins', name: credential.name, details: loginLines(credential, pathOf) };
    }),
    ...site.clusters.flatMap((cluster): TrustEntry[] => {
      const details = clusterLines(cluster, pathOf);
      return details.length === 0 ? [] : [{ kind: 'clusters', name: cluster.name, details }];
    }),
  ];
}

function hostEntry(node: Node, { nodes, clusters, credentials }: TrustedParts): TrustEntry {
  const cluster = clusters.find(({ id }) => id === node.clusterId);
  const credentialId = node.credentialId ?? cluster?.credentialId;
  const login = credentials.find(({ id }) => id === credentialId);
  const jump = nodes.find(({ id }) => id === node.jumpHostId);
  const address = sshAddressOf(node);
  return {
    kind: 'hosts',
    name: node.hostname,
    details: [
      withPort(address, node.sshPort),
      // A node receives the join token and the registry passwords.
      ...(cluster === undefined ? [] : [`${node.role} of ${cluster.name}`]),
      ...(login === undefined ? [] : [`login ${login.name}`]),
      ...(jump === undefined ? [] : [`through ${jump.hostname}`]),
      // Other nodes send the join token there.
      ...(node.internalIp === address ? [] : [`internal address ${node.internalIp}`]),
      ...settingLines('variable', node.variables),
    ],
  };
}

function loginLines({ user, auth, sudoPassword }: Credential, pathOf: (path: string) => string): string[] {
  const from = (what: string, source: SecretSource | undefined) =>
    source === undefined ? [] : [`${what} ${sourceText(source, pathOf)}`];
  const sudo = from('sudo password', sudoPassword);
  switch (auth.method) {
    case 'agent':
      return [`user ${user}`, 'keys from ssh-agent', ...sudo];
    case 'key':
      return [
        `user ${user}`,
        ...from('private key', auth.key),
        ...from('passphrase', auth.passphrase),
        ...sudo,
      ];
    case 'password':
      return [`user ${user}`, ...from('password', auth.password), ...sudo];
    case 'keyboard-interactive':
      return [`user ${user}`, ...from('keyboard-interactive password', auth.password), ...sudo];
  }
}

function sourceText(source: SecretSource, pathOf: (path: string) => string): string {
  switch (source.from) {
    case 'ask':
      return 'entered when needed';
    case 'stored':
      return 'saved in Muster';
    case 'env':
      return `from environment variable ${source.name}`;
    case 'file':
      return `from file ${pathOf(source.path)}`;
  }
}

/** Configuration keys and images decide what runs on the nodes and who can use the cluster. */
function settingLines(what: string, settings: Variables): string[] {
  return Object.entries(settings).map(([name, value]) => `${what} ${name}: ${JSON.stringify(value)}`);
}

/** Nodes send the join token to the API address, and registry passwords to the registries. */
function clusterLines(
  {
    apiAddress,
    bundlePath,
    bundleChecksums,
    registry,
    imageOverrides,
    variables,
    files = {},
    proxy,
    secrets = {},
    packages = [],
    onboarding: { scripts = {}, ...onboarding } = {},
  }: Cluster,
  pathOf: (path: string) => string,
): string[] {
  const { systemDefault, mirrors, configs } = registry;
  return [
    ...(apiAddress === null ? [] : [`API address ${apiAddress}`]),
    ...(bundlePath === null ? [] : [`bundle ${pathOf(bundlePath)}`]),
    // Checksums vouch for programs that run as root.
    ...Object.entries(bundleChecksums).map(([file, sha256]) => `checksum of ${file} ${sha256}`),
    ...(systemDefault === null ? [] : [`default registry ${systemDefault}`]),
    ...Object.entries(mirrors).flatMap(([name, { endpoints, rewrite = {} }]) => [
      `mirror of ${name}: ${endpoints.join(' ')}`,
      ...settingLines(`rewrite of ${name}`, rewrite),
    ]),
    ...Object.entries(configs).map(([name, { username, password, caFile, certFile, insecureSkipVerify }]) =>
      [
        `registry ${name}`,
        ...(username === undefined ? [] : [`user ${username}`]),
        ...(password === undefined ? [] : [`password ${password}`]),
        ...(caFile === undefined ? [] : [`CA ${caFile}`]),
        ...(certFile === undefined ? [] : [`client certificate ${certFile}`]),
        ...(insecureSkipVerify === true ? ['certificate not verified'] : []),
      ].join(' '),
    ),
    ...settingLines('image', imageOverrides),
    ...settingLines('variable', variables),
    ...(proxy === undefined ? [] : [`proxy ${[proxy.url, ...proxy.noProxy].join(' except ')}`]),
    ...Object.entries(secrets).map(([name, source]) => `secret ${name} ${sourceText(source, pathOf)}`),
    ...packages.map((name) => `package ${name}`),
    // The profile names images that run on the nodes, and servers that the laptop connects to.
    ...Object.entries(onboarding).map(([name, section]) => `onboarding ${name}: ${JSON.stringify(section)}`),
    ...Object.entries(files).flatMap(([name, content]) => contentLines(`file ${name}`, content)),
    ...scriptLines({ scripts }),
  ];
}

export function scriptLines({ scripts = {} }: Cluster['onboarding'] = {}): string[] {
  return Object.entries(scripts).flatMap(([stage, list = []]) =>
    list.flatMap(({ name, runOn, script }) =>
      contentLines(`${stage} script ${name} (as root on ${runOn})`, script),
    ),
  );
}

const CONTENT_MARK = '| ';

/** A manifest or a script can run anything on the nodes, so every line is shown. */
function contentLines(title: string, content: string): string[] {
  const lines = content.replace(/\n$/, '').split('\n');
  return [`${title}:`, ...lines.map((line) => `${CONTENT_MARK}${line}`)];
}

/** An entry that has not been accepted yet, with the previously accepted version if there is one. */
export interface TrustChange extends TrustEntry {
  readonly was: readonly string[] | null;
}

type ChangedDetails = Pick<TrustChange, 'details' | 'was'>;

/** Whether the old or the new version has the text of a script or a file. */
export function hasContent({ details, was }: ChangedDetails): boolean {
  return [...details, ...(was ?? [])].some((line) => line.startsWith(CONTENT_MARK));
}

/**
 * The new version, then the old one. Scripts and files keep their lines, because a command that follows a comment on the same line
 * looks like a part of it. A line break inside a detail is made visible, so that it cannot fake a line.
 */
export function changeLines(change: ChangedDetails): readonly string[] {
  const { details, was } = change;
  const lines = hasContent(change)
    ? [...details, ...(was === null ? [] : ['before:', ...was])]
    : [details.join(', '), ...(was === null ? [] : [`before: ${was.join(', ')}`])];
  return lines.map((line) => visible(line.replace(/[\n\u2028\u2029]/g, formatCodePoint)));
}

/** The entries of `desired` that have not been accepted. */
export function trustChanges(
  accepted: readonly TrustEntry[],
  desired: readonly TrustEntry[],
): readonly TrustChange[] {
  const known = new Set(accepted.map(entryText));
  const before = Map.groupBy(accepted, ({ kind, name }) => JSON.stringify([kind, name]));
  return desired
    .filter((entry) => !known.has(entryText(entry)))
    .map((entry) => {
      const old = before.get(JSON.stringify([entry.kind, entry.name]));
      return { ...entry, was: old === undefined ? null : old.flatMap(({ details }) => details) };
    });
}

/** A key that changes whenever anything in the entry changes. */
export function entryText({ kind, name, details }: TrustEntry): string {
  return JSON.stringify([kind, name, details]);
}
