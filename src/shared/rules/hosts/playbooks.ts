import type { Cluster } from '../../model/cluster.ts';

/** Where Muster looks for Python on a host, in this order. RHEL 8 may have only its platform-python. */
export const pythonCandidates = ['python3', '/usr/libexec/platform-python', 'python'] as const;

/** Minor versions of Python 3 that the Ansible packages support, according to the metadata of ansible-core. */
export const supportedPython = { oldest: 6, newest: 14 } as const;

/** The systemd unit of the playbook that is changing a host. There is at most one. */
export const playbookUnit = 'muster-playbook.scope';

/** Ansible's locations on a host: the archive on disk, and the unpacked files and jobs in memory. */
export const ansibleDirectories = { archive: '/var/lib/muster/ansible', runtime: '/run/muster' } as const;

/** Contains the name of the cluster for which Muster last changed the host. */
export const ansibleOwnerFile = `${ansibleDirectories.archive}/cluster`;

/** The content of {@link ansibleOwnerFile}. A site's ID is derived from its name, so it is the same on every laptop. */
export function ansibleOwner({ siteId, name }: Pick<Cluster, 'siteId' | 'name'>): string {
  return `${siteId}/${name}`;
}

/** How to fix a playbook that blocks a host. */
export function stuckPlaybookFix(host: string): string {
  return `Wait for it to finish, then try again. If it is stuck and no other laptop is working on this cluster, run on ${host}: sudo systemctl stop ${playbookUnit}`;
}

/** The last file that the playbook `prepare_hosts` writes. */
export const sysctlFile = '/etc/sysctl.d/90-muster.conf';
