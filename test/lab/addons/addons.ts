import { existsSync } from 'node:fs';
import { copyFile, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { CallContext } from '../../../src/main/platform/call-context.ts';
import type { Lab } from '../lab.ts';
import { withLock } from '../lock.ts';
import { cacheRoot, hostPaths, labPaths } from '../paths.ts';
import { run, tryRun } from '../run-command.ts';

/** A running cluster, and the server that kubectl runs on. */
export interface AddonCluster {
  readonly lab: Lab;
  readonly server: string;
  readonly distribution: 'k3s' | 'rke2';
}

const programs = ['prometheus', 'prometheus-node-exporter'];

function rootOf(lab: Lab, host: string): string {
  return hostPaths(labPaths(lab.name), host).root;
}

function kubectl({ lab, server, distribution }: AddonCluster, words: string): Promise<string> {
  return lab.sh(server, `${distribution} kubectl --cache-dir=/tmp/kubectl-cache ${words}`);
}

async function apply(cluster: AddonCluster, file: string): Promise<void> {
  await kubectl(cluster, `apply -f - <<'END'\n${await readFile(join(import.meta.dirname, file), 'utf8')}END`);
}

/** Installs the stand-in for Longhorn. A host also needs {@link installIscsi}. */
export async function installLonghorn(cluster: AddonCluster): Promise<void> {
  const { lab, server, distribution } = cluster;
  await apply(cluster, 'longhorn.yaml');
  await copyFile(join(import.meta.dirname, 'longhorn.py'), join(rootOf(lab, server), 'opt/longhorn.py'));
  const kubeconfig = `/etc/rancher/${distribution}/${distribution}.yaml`;
  await lab.sh(server, `systemd-run -q --unit longhorn python3 /opt/longhorn.py ${kubeconfig}`);
  await kubectl(cluster, `wait -n longhorn-system --for=create lhn/${server} --timeout 240s`);
}

/**
 * Gives a host a repository with a stand-in for open-iscsi, and a stand-in for the kernel module, which a container cannot load.
 * The version matters: Debian's usr-is-merged conflicts with an old open-iscsi.
 */
export async function offerIscsi(lab: Lab, host: string): Promise<void> {
  await lab.sh(
    host,
    `mkdir -p /srv/debs /tmp/iscsi /etc/modprobe.d; cd /tmp/iscsi
    echo 'install iscsi_tcp /bin/true' > /etc/modprobe.d/iscsi.conf
    mkdir -p DEBIAN etc/iscsi usr/sbin usr/lib/systemd/system
    printf 'Package: open-iscsi\\nVersion: 2.1.8\\nArchitecture: all\\nMaintainer: none\\nDescription: none\\n' > DEBIAN/control
    echo /etc/iscsi/initiatorname.iscsi > DEBIAN/conffiles
    echo InitiatorName=iqn.2026-01.lab:${host} > etc/iscsi/initiatorname.iscsi
    ln -sf /bin/true usr/sbin/iscsiadm
    printf '[Service]\\nExecStart=sleep infinity\\n[Install]\\nWantedBy=multi-user.target\\n' > usr/lib/systemd/system/iscsid.service
    cd /srv/debs; dpkg-deb --build /tmp/iscsi iscsi.deb >/dev/null
    cp /tmp/iscsi/DEBIAN/control Packages
    printf 'Filename: ./iscsi.deb\\nSize: %s\\nSHA256: %s\\n' $(stat -c %s iscsi.deb) $(sha256sum <iscsi.deb | cut -c-64) >> Packages
    echo 'deb [trusted=yes] file:/srv/debs ./' > /etc/apt/sources.list; apt-get update -qq`,
  );
}

/** A stand-in for open-iscsi and its kernel module, which a container cannot load. */
export async function installIscsi(lab: Lab, host: string): Promise<void> {
  await lab.sh(
    host,
    `mkdir -p /etc/iscsi /etc/modprobe.d
    ln -sf /bin/true /usr/local/sbin/iscsiadm
    echo InitiatorName=iqn.2026-01.lab:${host} > /etc/iscsi/initiatorname.iscsi
    echo 'install iscsi_tcp /bin/true' > /etc/modprobe.d/iscsi.conf
    systemd-run -q --unit iscsid sleep infinity`,
  );
}

/** Installs Debian's Prometheus and node-exporter. Every host of the lab gets the programs, so that it can join later. */
export async function installMonitoring(ctx: CallContext, cluster: AddonCluster): Promise<void> {
  const source = await unpackPrograms(ctx);
  for (const { name } of cluster.lab.hosts) {
    const target = join(rootOf(cluster.lab, name), 'opt/monitoring');
    await mkdir(target, { recursive: true });
    for (const program of programs) await copyFile(join(source, program), join(target, program));
  }
  await apply(cluster, 'monitoring.yaml');
  await kubectl(cluster, 'rollout status -n monitoring deployment/prometheus --timeout 240s');
}

/** Downloads the packages once. Installing them would start their services on this machine. */
async function unpackPrograms(ctx: CallContext): Promise<string> {
  const directory = join(cacheRoot(), 'monitoring');
  const lock = { file: join(cacheRoot(), 'locks', 'monitoring.lock'), what: 'the monitoring programs' };
  await withLock(ctx, lock, async () => {
    if (existsSync(join(directory, 'complete'))) return;
    await rm(directory, { recursive: true, force: true });
    await mkdir(directory, { recursive: true });
    const download = ['--chdir', directory, 'apt-get', 'download', ...programs];
    // Package lists may be absent or older than the archive.
    if ((await tryRun('env', download)).code !== 0) {
      await run('apt-get', ['update']);
      await run('env', download);
    }
    for (const file of await readdir(directory))
      await run('dpkg-deb', ['-x', join(directory, file), directory]);
    await writeFile(join(directory, 'complete'), '');
  });
  return join(directory, 'usr/bin');
}
