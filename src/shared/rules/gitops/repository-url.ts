import { type GitRepository, gitRepositorySchema } from '../../model/gitops.ts';
import type { Node } from '../../model/node.ts';

export type SiteHost = Pick<Node, 'hostname' | 'internalIp' | 'externalIp' | 'sshPort'>;

const sshUrl = /^ssh:\/\/(?:[\w.-]+@)?(?<host>[\w.-]+|\[[\da-f:]+\])(?::(?<port>\d{1,5}))?(?<path>\/.*)$/i;
/** Git's short form, `git@host:team/fleet.git`. */
const scpUrl = /^(?:[\w.-]+@)?(?<host>[\w.-]+):(?<path>(?!\/\/).+)$/;

/**
 * Translates a URL from the cluster, which is untrusted. It can only select a host that the site already has.
 * @returns null for any other host, any transport but SSH, and an unsafe path or branch.
 */
export function repositoryAt(url: string, branch: string, hosts: readonly SiteHost[]): GitRepository | null {
  const { host = '', port = '22', path = '' } = (sshUrl.exec(url) ?? scpUrl.exec(url))?.groups ?? {};
  const name = host.replace(/^\[|\]$/g, '').toLowerCase();
  const found = hosts.find(
    ({ hostname, internalIp, externalIp, sshPort }) =>
      [hostname, internalIp, externalIp].includes(name) && sshPort === Number(port),
  );
  if (found === undefined) return null;
  const repository = { host: found.hostname, path: path.replace(/^\/~/, '~'), branch };
  return gitRepositorySchema.safeParse(repository).data ?? null;
}
