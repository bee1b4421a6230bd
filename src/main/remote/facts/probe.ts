import { POD_NETWORK_MANIFEST } from '../../../shared/rules/cluster/managed-files.ts';
import { pythonCandidates, sysctlFile } from '../../../shared/rules/hosts/playbooks.ts';

/**
 * The files and units that a distribution installs (RKE2 and K3s docs: installation, uninstall; kubeadm docs: implementation
 * details).
 */
export interface Trace {
  readonly paths: readonly string[];
  readonly units: readonly string[];
}

/** Traces that belong to only one distribution, most significant first. Other files beside `config.yaml`, such as an audit policy, are not traces. */
export const traceOf: Readonly<Record<'rke2' | 'k3s' | 'kubeadm' | 'other', Trace>> = {
  rke2: {
    paths: [
      '/usr/local/bin/rke2',
      '/usr/bin/rke2',
      '/opt/rke2/bin/rke2',
      '/etc/rancher/rke2/config.yaml',
      '/etc/rancher/rke2/config.yaml.d',
      '/etc/rancher/rke2/rke2.yaml',
      '/var/lib/rancher/rke2/data',
      '/var/lib/rancher/rke2/server/tls',
      '/usr/local/lib/systemd/system/rke2-server.service',
      '/usr/local/lib/systemd/system/rke2-agent.service',
    ],
    units: ['rke2-server', 'rke2-agent'],
  },
  k3s: {
    paths: [
      '/usr/local/bin/k3s',
      '/usr/bin/k3s',
      '/opt/bin/k3s',
      '/etc/rancher/k3s/config.yaml',
      '/etc/rancher/k3s/config.yaml.d',
      '/etc/rancher/k3s/k3s.yaml',
      '/var/lib/rancher/k3s/data',
      '/var/lib/rancher/k3s/server/tls',
      '/etc/systemd/system/k3s.service',
      '/etc/systemd/system/k3s-agent.service',
    ],
    units: ['k3s', 'k3s-agent'],
  },
  kubeadm: {
    paths: [
      '/usr/bin/kubeadm',
      '/usr/local/bin/kubeadm',
      '/etc/kubernetes/admin.conf',
      '/etc/kubernetes/kubelet.conf',
      '/etc/kubernetes/manifests',
      '/var/lib/kubelet/kubeadm-flags.env',
    ],
    units: ['kubelet'],
  },
  other: {
    paths: ['/usr/local/bin/k0s', '/var/lib/k0s', '/var/snap/microk8s', '/var/lib/etcd/member'],
    units: ['k0scontroller', 'k0sworker', 'snap.microk8s.daemon-kubelite', 'etcd'],
  },
};

/** Paths that several distributions create. */
export const sharedPaths = ['/etc/rancher/node/password', '/var/lib/kubelet/pods', '/run/k3s'] as const;

/** Binaries that the probe runs with `--version`. */
const programPaths = [
  '/usr/local/bin/rke2',
  '/usr/bin/rke2',
  '/opt/rke2/bin/rke2',
  '/usr/local/bin/k3s',
  '/usr/bin/k3s',
  '/opt/bin/k3s',
] as const;

/** Units that can interfere with a cluster, synchronize the clock, or claim a virtual IP. */
export const watchedUnits = [
  'firewalld',
  'ufw',
  'nftables',
  'fapolicyd',
  'NetworkManager',
  'nm-cloud-setup.service',
  'nm-cloud-setup.timer',
  'chrony',
  'chronyd',
  'ntp',
  'ntpd',
  'systemd-timesyncd',
  'multipathd',
  'iscsid',
  'docker',
  'containerd',
  'keepalived',
  'pacemaker',
] as const;

/** Programs needed to install, stop and uninstall RKE2 and K3s (install.sh, killall and uninstall scripts). */
const requiredCommands =
  'awk cat chmod chown curl cut df find flock grep gzip ip iptables-save modprobe mount mountpoint mv ps rm sed sha256sum ' +
  'ss systemctl tail tar tr umount wc';

/** Directories whose file systems matter to an install. One that does not exist yet will be on its parent's file system. */
const mountCandidates =
  '/ /boot /etc /home /opt /run /tmp /usr/local /var /var/lib /var/lib/kubelet /var/lib/muster /var/lib/rancher ' +
  '/var/lib/rancher/k3s /var/lib/rancher/rke2 /var/log';

/** Sections that are the content of a file. One grep prints them all, as `PATH:LINE`. Of two files, the first that exists counts. */
const sectionFiles = {
  hostname: ['/proc/sys/kernel/hostname'],
  'machine-id': ['/etc/machine-id'],
  os: ['/etc/os-release', '/usr/lib/os-release'],
  kernel: ['/proc/sys/kernel/osrelease'],
  memory: ['/proc/meminfo'],
  resolv: ['/etc/resolv.conf'],
  upstream: ['/run/systemd/resolve/resolv.conf'],
  mounts: ['/proc/self/mounts'],
  controllers: ['/sys/fs/cgroup/cgroup.controllers'],
  cgroups: ['/proc/cgroups'],
  'boot-id': ['/proc/sys/kernel/random/boot_id'],
  uptime: ['/proc/uptime'],
} as const;

/** systemd loads each unit that it is asked about, so the probe asks only about those that have a file here or are running. */
const unitDirectories = [
  ...['/etc', '/run', '/usr/local/lib', '/usr/lib', '/lib'].map((root) => `${root}/systemd/system`),
  '/run/systemd/transient',
  '/run/systemd/generator.late',
];

const tracePaths = [...Object.values(traceOf).flatMap(({ paths }) => paths), ...sharedPaths].join(' ');
const traceUnits = Object.values(traceOf)
  .flatMap(({ units }) => units)
  .map((unit) => `${unit}.service`)
  .join(' ');

/**
 * A POSIX sh script that prints a host's facts. Without root it prints fewer, and a missing program leaves its section empty.
 * Each section starts with the line `<marker> <name>`. The marker is random, so content cannot be mistaken for a section.
 * It prefers shell builtins, because starting programs is slow on small hosts. But dash's `read` gets only the first digit
 * of a kernel parameter. It prints once, because each write becomes an SSH packet.
 * An air-gapped host often lists repositories that it cannot reach, so it downloads the first missing package as a test.
 * Arguments: the marker, and optionally a scope: the data directory, the accounts, kernel parameters and packages (each
 * separated by spaces), and the paths.
 */
export const PROBE_SCRIPT = `
exec 2>/dev/null
m=$1
data=
named=$2
accounts=$3 parameters=$4 packages=$5
[ -n "$2" ] && data=$(realpath -m -- "$2")
if [ $# -gt 5 ]; then shift 5; else set --; fi
nl='
'
s() { printf '\\n%s %s\\n' "$m" "$1"; }
probe() {
s begin; date +%s%N
s files; grep -Hsa '' ${Object.values(sectionFiles).flat().join(' ')}
s machine; uname -m
s cpus; nproc || grep -c '^processor' /proc/cpuinfo
s addresses; ip -o addr show
s links; ip -o link show
s routes; ip -4 route show; ip -6 route show
s real-paths; real=; [ $# = 0 ] || real=$(timeout 10 realpath -m -- "$@"); echo "$real"
s existing; [ -z "$real" ] || for x; do [ -e "$x" ] && echo "$x"; done
s accounts; for x in $accounts; do id -u "$x" >/dev/null && getent group "$x" >/dev/null || echo "$x"; done
s parameters; for x in $parameters; do v=$(cat "/proc/sys/$x") && echo "$x $v"; done
s read-only; for x in $parameters; do [ -w "/proc/sys/$x" ] || echo "$x"; done
s boot-parameters; [ -z "$parameters" ] || cat ${sysctlFile}
s swap; while read -r x v; do [ "$x" != Filename ] && [ -e "$x" ] && echo "$x"; done </proc/swaps
s boot-swap; while read -r x v t o v; do case $x,$o, in '#'* | *,noauto,*) ;; *) [ "$t" = swap ] && echo "$x" ;; esac; done </etc/fstab
s packages
v=$assumed_status
for x in $packages; do
  if [ ! -e /var/lib/dpkg/status ]; then rpm --query --quiet --whatprovides "$x" || echo "$x unknown"; continue; fi
  dpkg-query --show --showformat '\${db:Status-Status}\\n' "$x" | grep -qx installed && continue
  plan=$(timeout 20 apt-get install --simulate --no-remove --no-install-recommends "$x" </dev/null)
  case $?$plan in 124*) echo "$x unknown"; continue ;; *"Conf $x "*) ;; *) echo "$x unavailable"; continue ;; esac
  if [ -z "$v" ]; then
    d=$(mktemp -d)
    (cd "$d" && timeout 20 apt-get download -o Acquire::Retries=0 -o Acquire::http::Timeout=8 "$x") </dev/null >/dev/null
    case $? in 0) v=available ;; 124) v=unknown ;; *) v=unavailable ;; esac
    rm -rf "$d"
  fi
  echo "$x $v"
done
set --
for d in ${mountCandidates}; do [ -d "$d" ] && set -- "$@" "$d"; done
set -f; IFS=$nl
for d in $data $real; do
  while [ -n "$d" ] && [ ! -d "$d" ]; do d=\${d%/*}; done
  [ -n "$d" ] && set -- "$@" "$d"
done
set +f; unset IFS
s space; df -Pk "$@"
s inodes; df -Pi "$@"
s listeners; ss -H -lntup || echo failed
s python
for p in ${pythonCandidates.join(' ')}; do
  p=$(command -v "$p") && echo "$p $("$p" --version 2>&1)" && break
done
s systemd; [ -d /run/systemd/system ] && echo yes
s modules
read -r k </proc/sys/kernel/osrelease; k=/lib/modules/$k
for x in overlay br_netfilter; do
  if [ -d "/sys/module/$x" ] || grep -qs "/$x[.]ko" "$k/modules.dep" "$k/modules.builtin"; then echo "$x"; fi
done
[ ! -d /sys/module/overlay ] && grep -qw overlay /proc/filesystems && echo overlay
[ -d /proc/sys/net/bridge ] && echo br_netfilter
s selinux; getenforce || { [ -e /sys/fs/selinux/enforce ] && cat /sys/fs/selinux/enforce; }
s watched; set --
for x in ${watchedUnits.join(' ')}; do
  case $x in *.*) u=$x ;; *) u=$x.service ;; esac
  for f in "/run/systemd/units/invocation:$u" ${unitDirectories.map((directory) => `"${directory}/$u"`).join(' ')}; do
    [ -e "$f" -o -L "$f" ] && set -- "$@" "$x" && echo "$x" && break
  done
done
s services; [ $# = 0 ] || systemctl is-active "$@"
s missing; for x in ${requiredCommands}; do command -v "$x" >/dev/null || echo "$x"; done
s units
set --
for x in ${traceUnits}; do
  for d in /etc /run /usr/local/lib /usr/lib /lib; do
    [ -e "$d/systemd/system/$x" ] && set -- "$@" "$x" && break
  done
done
[ $# = 0 ] || systemctl show --property Id,LoadState,ActiveState,UnitFileState "$@"
s paths; for x in ${tracePaths}; do [ -e "$x" ] && echo "$x"; done
s calico; [ -f /var/lib/calico/nodename ] && head -c 253 /var/lib/calico/nodename
s versions
for x in ${programPaths.join(' ')}; do
  [ -x "$x" ] && printf '%s\\t%s\\n' "$x" "$(timeout 5 "$x" --version | head -n 1)"
done
s cluster-data
for x in rke2 k3s; do
  d=
  [ -d "/etc/rancher/$x" ] && d=$(cat "/etc/rancher/$x/config.yaml" "/etc/rancher/$x/config.yaml.d/"*.yaml | tr -d "\\"'" | sed -n 's/ #.*//; s/^data-dir *: *//p' | tail -n 1)
  d=\${d:-/var/lib/rancher/$x}
  [ -d "$d" ] || continue
  c=
  for f in "$d/server/tls/server-ca.crt" "$d/agent/server-ca.crt"; do
    [ -s "$f" ] && c=$(sha256sum <"$f") && break
  done
  b=
  if [ -e "$d/server/db/etcd/member/wal" ] && [ ! -e "$d/server/db/etcd/tombstone" ] || [ -e "$d/server/db/state.db" ]; then b=yes; fi
  [ -n "$c$b" ] && printf '%s\\t%s\\t%s\\t%s\\n' "$x" "\${c%% *}" "$b" "$d"
done
s flannel; [ -e /etc/rancher/k3s/config.yaml ] && sed -n 's/^flannel-iface: *"\\(.*\\)"$/\\1/p' /etc/rancher/k3s/config.yaml
f=$data/server/${POD_NETWORK_MANIFEST}; [ -e "$f" ] && sed -n 's/^# interface: //p' "$f"
s data-directory
if [ -n "$data" ]; then
  echo "$data"
  [ -e "$data" ] && grep -qsF "\\"$data\\"" /var/lib/muster/install.json && [ -e "$data/agent" -o -e "$data/server/tls" ] && echo yes || echo no
  [ -e "$data" ] && timeout 10 find "$data" '(' -name lost+found -o -path "$data/agent/images" ')' -prune -o ! -type d -print -quit
fi
s data-writable
if [ -n "$data" ]; then
  set --
  for d in "$named" "$data"; do
    while [ -n "$d" ]; do [ -e "$d" ] && set -- "$@" "$d"; d=\${d%/*}; done
  done
  writable() { timeout 10 find -L "$@" ! -type l '(' ! -uid 0 -o -perm -002 -o -perm -020 ! -gid 0 ')' -print -quit; }
  [ $# = 0 ] || writable "$@" -maxdepth 0
  [ -e "$data" ] && writable "$data" -maxdepth 3
fi
s end; date +%s%N
s done
}
printf '%s\\n' "$(probe "$@")"
exit 0
`;

/** Writes no temporary file and downloads nothing. A package that apt lists is reported as `unknown`. */
export const PROBE_WITHOUT_DOWNLOAD = `assumed_status=unknown${PROBE_SCRIPT}`;

/** The probe's output, split at its marker lines. A missing section is empty. */
export class Sections {
  readonly #texts: ReadonlyMap<string, string>;

  constructor(stdout: string, marker: string) {
    const texts = new Map<string, string>();
    for (const part of `\n${stdout}`.split(`\n${marker} `).slice(1)) {
      const end = part.indexOf('\n');
      const name = end < 0 ? part : part.slice(0, end);
      texts.set(name.trim(), end < 0 ? '' : part.slice(end + 1));
    }
    const lines = (texts.get('files') ?? '').split('\n');
    const contentOf = (path: string) =>
      lines.flatMap((line) => (line.startsWith(`${path}:`) ? [line.slice(path.length + 1)] : [])).join('\n');
    for (const [name, paths] of Object.entries(sectionFiles)) {
      const content = paths.map(contentOf).find((text) => text !== '');
      if (content !== undefined) texts.set(name, content);
    }
    this.#texts = texts;
  }

  has(name: string): boolean {
    return this.#texts.has(name);
  }

  text(name: string): string {
    return (this.#texts.get(name) ?? '').trim();
  }

  /** The non-empty lines of a section. */
  lines(name: string): string[] {
    return this.text(name)
      .split('\n')
      .map((line) => line.trimEnd())
      .filter((line) => line !== '');
  }
}
