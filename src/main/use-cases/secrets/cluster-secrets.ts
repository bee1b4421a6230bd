import type { Cluster } from '../../../shared/model/cluster.ts';
import type { SecretSource } from '../../../shared/model/credential.ts';
import type { SecretValues } from '../../../shared/rules/site/secret-references.ts';
import type { CallContext } from '../../platform/call-context.ts';
import type { AppDeps } from '../deps.ts';
import { pathsOfSite, withResolvedPath } from '../sites/site-paths.ts';

/** An entry under `secrets` of a cluster. */
export interface ClusterSecret {
  readonly name: string;
  readonly source: SecretSource;
  readonly vaultName: { readonly kind: 'setting-secret'; readonly id: string };
}

export function clusterSecrets({ id, secrets = {} }: Cluster): readonly ClusterSecret[] {
  return Object.entries(secrets).map(([name, source]) => ({
    name,
    source,
    vaultName: { kind: 'setting-secret', id: `${id}/${name}` },
  }));
}

/**
 * Returns a function that reads the secrets of a cluster when they are first needed. All nodes of a run then get the same values.
 * The function throws the errors of `SecretVault.resolve`.
 */
export function createSecretsReader(
  deps: Pick<AppDeps, 'stores' | 'vault'>,
  cluster: Cluster,
): (ctx: CallContext) => Promise<SecretValues> {
  const values = new Map<string, string>();
  return async (ctx) => {
    for (const { name, source, vaultName } of clusterSecrets(cluster)) {
      if (values.has(name)) continue;
      const resolved = withResolvedPath(source, pathsOfSite(deps, cluster.siteId));
      values.set(name, await deps.vault.resolve(ctx, resolved, vaultName));
    }
    return values;
  };
}

/** Makes the vault redact those secrets of a cluster that are available without a question. A log on a host can contain any of them. */
export async function protectClusterSecrets(
  ctx: CallContext,
  deps: Pick<AppDeps, 'stores' | 'vault'>,
  cluster: Cluster,
): Promise<void> {
  await Promise.allSettled(
    clusterSecrets(cluster)
      .filter(({ source }) => source.from !== 'ask')
      .map(async ({ source, vaultName }) =>
        deps.vault.resolve(ctx, withResolvedPath(source, pathsOfSite(deps, cluster.siteId)), vaultName),
      ),
  );
}
