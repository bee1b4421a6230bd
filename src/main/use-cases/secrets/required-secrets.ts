import type { GivenSecret, RequiredSecret } from '../../../shared/contract/sites.ts';
import type { Credential, SecretSource } from '../../../shared/model/credential.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { SiteId } from '../../../shared/model/ids.ts';
import { agentTokenOf } from '../../orchestrator/phases/distribution-node.ts';
import type { CallContext } from '../../platform/call-context.ts';
import type { SecretName } from '../../ports/secrets.ts';
import { addAuditEntry } from '../audit.ts';
import type { AppDeps } from '../deps.ts';
import { loginsWithKey } from '../hosts/login-key.ts';
import { pathsOfSite, withResolvedPaths } from '../sites/site-paths.ts';
import { clusterSecrets, protectClusterSecrets } from './cluster-secrets.ts';

type SecretDeps = Pick<AppDeps, 'stores' | 'vault' | 'clock'>;

/** The secrets that the user must enter for a site, including those already entered. Never returns a value. */
export function requiredSecrets({ stores, vault }: SecretDeps, siteId: SiteId): readonly RequiredSecret[] {
  const required = (
    name: Pick<RequiredSecret, 'kind' | 'id'>,
    of: string,
    { from }: SecretSource,
  ): RequiredSecret[] => {
    if (from !== 'stored' && from !== 'ask') return [];
    const isStored = from === 'stored';
    return [{ ...name, of, isStored, isGiven: isStored ? vault.has(name) : vault.isAnswered(name) }];
  };
  const withKey = loginsWithKey({ stores, vault }, siteId);
  const ofCredentials = stores.credentials
    .ofSite(siteId)
    .flatMap((credential) =>
      sourcesOf(credential).flatMap(({ kind, source }) =>
        required({ kind, id: credential.id }, credential.name, source),
      ),
    )
    .map(
      (secret): RequiredSecret =>
        secret.kind === 'credential-password' && withKey.has(secret.id)
          ? { ...secret, isOptional: true }
          : secret,
    );
  const ofClusters = stores.clusters
    .list()
    .filter((cluster) => cluster.siteId === siteId)
    .flatMap((cluster) => [
      ...Object.entries(cluster.registry.configs)
        .filter(([, { username, password }]) => username !== undefined && password === undefined)
        .flatMap(([registry]) =>
          required({ kind: 'registry-password', id: `${cluster.id}/${registry}` }, registry, {
            from: 'stored',
          }),
        ),
      ...clusterSecrets(cluster).flatMap(({ name, source, vaultName }) =>
        required(vaultName, `${cluster.name}/${name}`, source),
      ),
    ]);
  return [...ofCredentials, ...ofClusters];
}

/**
 * Passes a secret to the vault. It is encrypted in the database, or kept in memory if its source is `ask`.
 * @throws MusterError `not-found` if the site does not need this secret; errors from the vault.
 */
export function setSecret(deps: SecretDeps, { siteId, kind, id, value }: GivenSecret): void {
  const required = requiredSecrets(deps, siteId).find((one) => one.kind === kind && one.id === id);
  if (required === undefined) {
    throw new MusterError('not-found', 'This site no longer needs this secret.', {
      fix: "Open the site's list of secrets again.",
    });
  }
  // A private key needs its final newline. A newline pasted with a password is removed.
  const secret = value.includes('-----BEGIN ') ? `${value.trimEnd()}\n` : value.replace(/[\r\n]+$/, '');
  if (secret === '') throw new MusterError('bad-input', 'The secret is empty.', { fix: 'Enter a value.' });
  if (required.isStored) deps.vault.seal({ kind, id }, secret);
  else deps.vault.answer({ kind, id }, secret);
  addAuditEntry(deps, {
    what: required.isStored ? 'store secret' : 'enter secret for this session',
    subject: `${kind} of ${required.of}`,
  });
}

/**
 * Makes the vault redact every secret of a site that is available without a question. The vault knows only the secrets that this
 * process has used, and a log can contain any of them.
 * @throws MusterError `secret-sealed` if the stored secrets are locked.
 */
export async function protectSiteSecrets(
  ctx: CallContext,
  { stores, vault }: Pick<AppDeps, 'stores' | 'vault'>,
  siteId: SiteId,
): Promise<void> {
  await vault.requireKey(ctx);
  const clusters = stores.clusters.list().filter((cluster) => cluster.siteId === siteId);
  const stored = clusters.flatMap(({ id, registry }): SecretName[] => [
    { kind: 'cluster-token', id },
    { kind: 'cluster-kubeconfig', id },
    { kind: 'cluster-snapshot-key', id },
    ...Object.keys(registry.configs).map((host) => ({
      kind: 'registry-password' as const,
      id: `${id}/${host}`,
    })),
  ]);
  const paths = pathsOfSite({ stores }, siteId);
  // A secret that is missing fails later, with its own message, if it is needed.
  await Promise.allSettled([
    ...stored.map(async (name) => {
      const value = await vault.resolve(ctx, { from: 'stored' }, name);
      // The agent token is derived from the server token's password, and is not stored.
      if (name.kind === 'cluster-token') vault.protect(agentTokenOf(value.replace(/^K10.*:/, '')));
    }),
    ...clusters.map((cluster) => protectClusterSecrets(ctx, { stores, vault }, cluster)),
    ...stores.credentials.ofSite(siteId).map(async (credential) =>
      Promise.allSettled(
        sourcesOf(withResolvedPaths(credential, paths))
          .filter(({ source }) => source.from !== 'ask')
          .map(({ kind, source }) => vault.resolve(ctx, source, { kind, id: credential.id })),
      ),
    ),
  ]);
}

type CredentialSecretKind = Exclude<GivenSecret['kind'], 'registry-password' | 'setting-secret'>;

function sourcesOf({
  auth,
  sudoPassword,
}: Credential): readonly { kind: CredentialSecretKind; source: SecretSource }[] {
  const sudo = sudoPassword === undefined ? [] : [{ kind: 'credential-sudo' as const, source: sudoPassword }];
  switch (auth.method) {
    case 'agent':
      return sudo;
    case 'key': {
      const passphrase =
        auth.passphrase === undefined
          ? []
          : [{ kind: 'credential-passphrase' as const, source: auth.passphrase }];
      return [{ kind: 'credential-key', source: auth.key }, ...passphrase, ...sudo];
    }
    case 'password':
    case 'keyboard-interactive':
      return [{ kind: 'credential-password', source: auth.password }, ...sudo];
  }
}
