import type { RegistrySettings } from '../../model/cluster.ts';

/** The distinct registries of a cluster, as `host:port`. The rest of each endpoint is dropped, because it may contain credentials. */
export function registryHosts({ systemDefault, mirrors }: RegistrySettings): string[] {
  const endpoints = Object.values(mirrors).flatMap((mirror) => mirror.endpoints);
  return [...new Set([systemDefault ?? '', ...endpoints].map(hostOf).filter((host) => host !== ''))];
}

function hostOf(endpoint: string): string {
  const [authority = ''] = endpoint.replace(/^[a-z][a-z0-9+.-]*:\/\//i, '').split(/[/?#]/);
  return authority.slice(authority.lastIndexOf('@') + 1);
}
