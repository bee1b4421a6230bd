/**
 * Configuration keys that Muster derives from the site, with their source. A variable must not override them: a node could join
 * another cluster, or all nodes could get the same name.
 */
export const protectedVariables: Readonly<Record<string, string>> = {
  server: 'apiAddress',
  token: 'the generated join token',
  'token-file': 'the generated join token',
  'agent-token': 'the generated join token',
  'agent-token-file': 'the generated join token',
  'cluster-init': 'the initial server setting',
  'cluster-reset': 'the current operation',
  'cluster-reset-restore-path': 'the current operation',
  'datastore-endpoint': 'the server role (servers always use embedded etcd)',
  'node-name': 'the hostname',
  'with-node-id': 'the hostname',
  'node-ip': 'address',
  'node-external-ip': 'externalAddress',
  'node-label': 'labels',
  'node-taint': 'taints',
  'tls-san': 'tlsSans',
  'data-dir': 'dataDir',
  cni: 'cni',
  'cluster-cidr': 'clusterCidr',
  'service-cidr': 'serviceCidr',
  'cluster-dns': 'clusterDns',
  'cluster-domain': 'clusterDomain',
  'system-default-registry': 'registry.systemDefault',
  'private-registry': 'registry',
  'write-kubeconfig': 'the default kubeconfig path',
};

/** Names that indicate a secret, which must not be in a site file. */
const secretName =
  /(?:^|[-_.])(?:password|passwd|passphrase|token|secret-?key|private-?key|access-?key|vpn-auth)\+?$/i;

/**
 * Returns why a key cannot be a variable (as a clause), or null. A trailing `+` appends to a list and counts as the same key.
 * Variables become keys in the configuration file, so they have the syntax of flags.
 */
export function variableKeyProblem(key: string): string | null {
  const plain = key.replace(/\+$/, '').replaceAll('_', '-').toLowerCase();
  const owner = Object.hasOwn(protectedVariables, plain) ? protectedVariables[plain] : undefined;
  if (owner !== undefined) return `Muster sets it from ${owner}`;
  return /^[a-z][a-z0-9-]{0,62}\+?$/.test(key)
    ? null
    : 'a configuration key must start with a lowercase letter and contain only lowercase letters, digits and "-" (at most 63 characters; end it with "+" to append to a list)';
}

export function isSecretName(key: string): boolean {
  return secretName.test(key);
}
