import type { GivenSecret, RequiredSecret } from '../../../shared/contract/sites.ts';
import type { Credential, SecretSource } from '../../../shared/model/credential.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { SiteId } from '../../../shared/model/ids.ts';
import { addAuditEntry } from '../audit.ts';
import type { AppDeps } from '../deps.ts';

type SecretDeps = Pick<AppDeps, 'stores' | 'vault' | 'clock'>;

/** The secrets that the user must enter for a site, including those already entered. Never returns a value. */
export function requiredSecrets({ stores, vault }: SecretDeps, siteId: SiteId): readonly RequiredSecret[] {
  const ofCredentials = stores.credentials.ofSite(siteId).flatMap((credential) =>
    sourcesOf(credential).flatMap(({ kind, source }): RequiredSecret[] => {
      if (source.from !== 'stored' && source.from !== 'ask') return [];
      const name = { kind, id: credential.id } as const;
      const isStored = source.from === 'stored';
      const isGiven = isStored ? vault.has(name) : vault.isAnswered(name);
      return [{ ...name, of: credential.name, isStored, isGiven }];
    }),
  );
  const ofRegistries = stores.clusters
    .list()
    .filter((cluster) => cluster.siteId === siteId)
    .flatMap((cluster) =>
      Object.entries(cluster.registry.configs).flatMap(([registry, { username }]): RequiredSecret[] => {
        if (username === undefined) return [];
        const name = { kind: 'registry-password', id: `${cluster.id}/${registry}` } as const;
        return [{ ...name, of: registry, isStored: true, isGiven: vault.has(name) }];
      }),
    );
  return [...ofCredentials, ...ofRegistries];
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

type CredentialSecretKind = Exclude<GivenSecret['kind'], 'registry-password'>;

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
