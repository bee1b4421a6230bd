import { MusterError } from '../../../shared/model/error.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import type { SecretName } from '../../ports/secrets.ts';
import { addAuditEntry } from '../audit.ts';
import type { AppDeps } from '../deps.ts';
import { clusterNamed, findNamed } from '../sites/sites.ts';
import { clusterSecrets } from './cluster-secrets.ts';

export const storedSecretKinds = ['key', 'passphrase', 'password', 'sudo', 'registry', 'setting'] as const;
export type StoredSecretKind = (typeof storedSecretKinds)[number];

const credentialKinds = {
  key: 'credential-key',
  passphrase: 'credential-passphrase',
  password: 'credential-password',
  sudo: 'credential-sudo',
} as const;

export interface StoredSecret {
  readonly kind: StoredSecretKind;
  /** `[<site>/]<credential>`. For a registry or a setting: `[<site>/]<cluster>/<name>`, or only the name if there is one cluster. */
  readonly of: string;
}

type SecretDeps = Pick<AppDeps, 'stores' | 'vault' | 'clock'>;

/**
 * Encrypts and saves a secret that a site file declares as `stored`, or the password of a private registry.
 * @throws MusterError `not-found` with the available names; `bad-input` for an empty secret.
 */
export function storeSecret(deps: SecretDeps, secret: StoredSecret, value: string): void {
  if (value === '')
    throw new MusterError('bad-input', 'The secret is empty.', { fix: 'Type it, or pipe it in.' });
  deps.vault.seal(nameOf(deps, secret), value);
  addAuditEntry(deps, { what: 'store secret', subject: subjectOf(secret) });
}

/**
 * Deletes a stored secret. Does nothing if no value is stored.
 * @throws MusterError `not-found` for an unknown credential or registry.
 */
export function forgetSecret(deps: SecretDeps, secret: StoredSecret): void {
  deps.vault.forget(nameOf(deps, secret));
  addAuditEntry(deps, { what: 'forget secret', subject: subjectOf(secret) });
}

function subjectOf({ kind, of }: StoredSecret): string {
  return `${kind} of ${of}`;
}

function nameOf(deps: SecretDeps, { kind, of }: StoredSecret): SecretName {
  if (kind === 'setting') return settingSecret(deps, of);
  return kind === 'registry' ? registryPassword(deps, of) : credentialSecret(deps, kind, of);
}

function credentialSecret(
  { stores }: SecretDeps,
  kind: keyof typeof credentialKinds,
  name: string,
): SecretName {
  const all = stores.sites.list().flatMap(({ id }) => stores.credentials.ofSite(id));
  if (all.length === 0) {
    throw new MusterError('not-found', `There is no login "${name}".`, {
      fix: [commandStep('To import the site file that defines it', 'plan', 'site.yaml')],
    });
  }
  return { kind: credentialKinds[kind], id: findNamed({ stores }, all, { kind: 'login', name }).id };
}

function registryPassword(deps: SecretDeps, of: string): SecretName {
  const slash = of.lastIndexOf('/');
  const cluster = clusterNamed(deps, slash < 0 ? null : of.slice(0, slash));
  const registry = of.slice(slash + 1);
  const known = Object.keys(cluster.registry.configs);
  if (known.includes(registry)) return { kind: 'registry-password', id: `${cluster.id}/${registry}` };
  throw new MusterError('not-found', `Cluster ${cluster.name} has no registry "${registry}".`, {
    fix: `Name a registry from registry.configs in the site file: ${known.join(', ') || 'there are none'}.`,
  });
}

function settingSecret(deps: SecretDeps, of: string): SecretName {
  const slash = of.lastIndexOf('/');
  const cluster = clusterNamed(deps, slash < 0 ? null : of.slice(0, slash));
  const stored = clusterSecrets(cluster).filter(({ source }) => source.from === 'stored');
  const found = stored.find(({ name }) => name === of.slice(slash + 1));
  if (found !== undefined) return found.vaultName;
  throw new MusterError(
    'not-found',
    `Cluster ${cluster.name} has no stored secret "${of.slice(slash + 1)}".`,
    {
      fix: `Name an entry under "secrets" whose source is "stored": ${stored.map(({ name }) => name).join(', ') || 'there are none'}.`,
    },
  );
}
