import { SECRETS_DROP_IN } from '../../shared/rules/cluster/managed-files.ts';
import { NETWORK_SCRIPT } from './network-command.ts';

/** Always an argument vector, never a concatenated string. The runner quotes it for the remote shell. */
export interface Command {
  readonly argv: readonly string[];
  readonly sudo?: boolean;
  /** Pass secrets here, never in `argv`. */
  readonly stdin?: string | AsyncIterable<Buffer>;
  /** Receives standard output as it arrives; the result's `stdout` is then empty. Throwing ends the command. */
  readonly onStdout?: (chunk: Buffer) => void;
  /** Exit codes besides 0 that are not failures. */
  readonly allowExit?: readonly number[];
}

declare const readOnly: unique symbol;

/** A command that cannot change a host. Only the functions in this file create one. */
export interface ReadCommand extends Command {
  readonly [readOnly]: true;
}

function markReadOnly(command: Command): ReadCommand {
  // The only cast to the branded type. Every caller must pass a program that only reads.
  return command as ReadCommand;
}

/** Reads a file as root. Exit code 1 means that it does not exist. */
export function catCommand(path: string): ReadCommand {
  return markReadOnly({ argv: ['cat', '--', path], sudo: true, allowExit: [1] });
}

/** Reads several files as root, each followed by NUL. A missing one is empty. */
export function catEachCommand(paths: readonly string[]): ReadCommand {
  const script = 'for file; do cat -- "$file" 2>/dev/null; printf "\\0"; done';
  return markReadOnly({ argv: ['sh', '-c', script, 'sh', ...paths], sudo: true });
}

/**
 * A file has changed since the service started if two clocks agree: the one at the start (systemd's invocation link) and the current
 * one (the age of the process). Either alone is wrong on a host whose clock was set in between. Watched files are judged by their
 * ctime, because a copy may keep its mtime. The configuration is not: an edit of the labels keeps the mtime on purpose.
 */
const NODE_STATE_SCRIPT = `
exec 2>/dev/null
unit=$1 certificate=$2 prepared=$3 config=$4 registries=$5 list=$6 managed=$7
shift 7
age=$(ps -o etimes= -p "$(systemctl show --property MainPID --value -- "$unit")")
started=$(($(date +%s) - \${age:-0} - 2))
systemctl show --property ActiveState,InvocationID -- "$unit"; printf 'Started=%s\\0' "$started"
start=/run/systemd/units/invocation:$unit
[ -n "$age" ] && find "$config" "$config.d" "$registries" -maxdepth 1 -type f ! -name '.*' \\
  -newer "$start" -newermt "@$started" ! -newermt now
[ -n "$age" ] && find "$@" -maxdepth 0 -type f -cnewer "$start" -newerct "@$started" ! -newerct now
for file; do [ -e "$file" ] || printf 'missing %s\\n' "$file"; done
printf '\\0'
[ -e "$prepared" ] && cat /proc/sys/net/ipv4/ip_forward; printf '\\0'
cat /etc/hosts; printf '\\0'
sed '/END CERTIFICATE/q' "$certificate"; printf '\\0'
grep -RHsaEv --exclude=${SECRETS_DROP_IN} -e '^[[:blank:]]*["'\\'']?(agent-)?token["'\\'']?[[:blank:]]*:' -- "$config" "$config.d" "$registries"
set -f; set --
for file in $managed $([ -e "$list" ] && cat -- "$list"); do [ -f "$file" ] && set -- "$@" "$file"; done
[ $# = 0 ] || { sha256sum -- "$@"; find "$@" -maxdepth 0 -perm /044 -printf 'public %p\\n'; }
exit 0
`;

/**
 * Prints the state of an installed node in six sections, separated by NUL: properties of the unit; files that changed after it
 * started, and `missing PATH` for each watched file that does not exist; `1` if the host is prepared; /etc/hosts; the certificate;
 * and the lines of the configuration files, each prefixed with its path and a colon. Lines that set a token are filtered out on the host.
 * The last section ends with the checksums of the managed files, and `public PATH` for each that other users can read.
 */
export function nodeStateCommand(paths: {
  readonly unit: string;
  readonly certificate: string;
  /** A file that exists once the host is prepared. */
  readonly prepared: string;
  readonly config: string;
  readonly registries: string;
  /** The list of managed files on the host, and those that the site file has now. Their paths have no spaces. */
  readonly list: string;
  readonly managed: readonly string[];
  /** Absolute paths of other files that the service reads when it starts. */
  readonly watched: readonly string[];
}): ReadCommand {
  const { unit, certificate, prepared, config, registries, list, managed, watched } = paths;
  const argv = [
    'sh',
    '-s',
    '--',
    unit,
    certificate,
    prepared,
    config,
    registries,
    list,
    managed.join(' '),
    ...watched,
  ];
  return markReadOnly({ argv, stdin: NODE_STATE_SCRIPT, sudo: true });
}

const HOST_CONFIGURATION_SCRIPT = `
exec 2>/dev/null
unit=$1 token=$2 list=$3 config=$4 registries=$5
systemctl cat -- "$unit"; printf '\\0'
systemctl show --value --property Environment -- "$unit"; printf '\\0'
systemctl show --value --property EnvironmentFiles -- "$unit" | while read -r file rest; do cat -- "$file"; echo; done; printf '\\0'
cat -- "$token"; printf '\\0'
cat -- "$list"; printf '\\0'
ls -A -- "\${token%/server/token}"; printf '\\0'
for file in "$config" "$config".d/*.yaml "$config".d/*.yml "$registries"; do
  [ -f "$file" ] && { printf '%s\\0' "$file"; cat -- "$file"; printf '\\0'; }
done
exit 0
`;

/**
 * Prints everything that configures a node, separated by NUL: the unit with its drop-ins, its variables, its environment files, the
 * server token, the list of managed files, the entries of the data directory, then the path and the content of each configuration file. The output contains secrets.
 */
export function hostConfigurationCommand(paths: {
  readonly unit: string;
  readonly token: string;
  readonly list: string;
  readonly config: string;
  readonly registries: string;
}): ReadCommand {
  const argv = ['sh', '-s', '--', paths.unit, paths.token, paths.list, paths.config, paths.registries];
  return markReadOnly({ argv, stdin: HOST_CONFIGURATION_SCRIPT, sudo: true });
}

/** Runs {@link NETWORK_SCRIPT}, which opens ports for a few seconds and leaves nothing behind. Each request is one line. */
export function networkCommand(
  python: string,
  requests: AsyncIterable<string>,
  onStdout: (chunk: Buffer) => void,
): ReadCommand {
  async function* input() {
    yield Buffer.from(`${JSON.stringify(NETWORK_SCRIPT)}\n`);
    for await (const request of requests) yield Buffer.from(request);
  }
  const argv = [python, '-I', '-S', '-c', 'import sys; exec(eval(sys.stdin.readline()))'];
  return markReadOnly({ argv, stdin: input(), onStdout, sudo: true });
}

/** Prints `status: running`, `done`, `error`, `disabled` or `not started` (cloud-init(1)). Prints nothing without cloud-init. */
export function cloudInitCommand(): ReadCommand {
  return markReadOnly({ argv: ['sh', '-c', 'timeout 10 cloud-init status 2>/dev/null; exit 0'], sudo: true });
}

/** Properties of a unit, as `Name=value` lines (systemctl(1), `show`). */
export function unitCommand(unit: string): ReadCommand {
  const properties =
    'LoadState,ActiveState,SubState,UnitFileState,FragmentPath,NRestarts,Result,InvocationID,ExecMainStatus';
  return markReadOnly({ argv: ['systemctl', 'show', '--property', properties, '--', unit] });
}

/** ActiveState and Description of a unit. Prints nothing without systemd; without sudo, it also needs D-Bus. */
export function unitActivityCommand(unit: string, { sudo }: { readonly sudo: boolean }): ReadCommand {
  return markReadOnly({
    argv: ['systemctl', 'show', '--property', 'ActiveState,Description', '--', unit],
    sudo,
    allowExit: [1, 127],
  });
}

/** Id and LoadState of several units: one block of `Name=value` lines per unit, separated by empty lines. */
export function unitsCommand(units: readonly string[]): ReadCommand {
  return markReadOnly({ argv: ['systemctl', 'show', '--property', 'Id,LoadState', '--', ...units] });
}

/**
 * The last lines of a unit's journal. `since` is any time that journalctl(1) accepts, such as `@1760000000`. `invocation` is the
 * unit's InvocationID and excludes earlier starts.
 */
export function journalCommand(options: {
  unit: string;
  lines: number;
  since?: string;
  invocation?: string;
  /** Prefixes each line with its time. */
  dated?: boolean;
}): ReadCommand {
  const since = options.since === undefined ? [] : ['--since', options.since];
  const start = options.invocation === undefined ? [] : [`_SYSTEMD_INVOCATION_ID=${options.invocation}`];
  const format = options.dated === true ? 'short-iso' : 'cat';
  const argv = ['journalctl', '--no-pager', '--output', format, '--lines', String(options.lines), ...since];
  return markReadOnly({ argv: [...argv, '--unit', options.unit, ...start], sudo: true });
}

/** Runs sha256sum(1) as root. Exit code 1 means that at least one file could not be read. */
export function sha256Command(paths: readonly string[]): ReadCommand {
  return markReadOnly({ argv: ['sha256sum', '--', ...paths], sudo: true, allowExit: [1] });
}

/** Exit codes of a program that is missing, not executable, or truncated so that it crashes (SIGILL, SIGABRT, SIGBUS, SIGSEGV). */
const noProgram = [126, 127, 132, 134, 135, 139];

/** Any exit code except 0 means that there is no working binary. */
export function versionCommand(binary: string): ReadCommand {
  return markReadOnly({ argv: [binary, '--version'], allowExit: [1, ...noProgram] });
}

/** One mount per line (proc_mounts(5)). */
export function mountsCommand(): ReadCommand {
  return markReadOnly({ argv: ['cat', '/proc/self/mounts'] });
}

/** One listening TCP socket per line (ss(8)). The fourth field is the address and port. */
export function listeningCommand(): ReadCommand {
  return markReadOnly({ argv: ['ss', '--no-header', '--listening', '--numeric', '--tcp'], sudo: true });
}

/**
 * Finds processes whose executable, even if deleted, is one of `programs` or inside one of those directories. Prints `/proc/123/exe
 * /path` for each.
 * Exit code 1 means that a process ended during the search.
 */
export function processesCommand(programs: readonly string[]): ReadCommand {
  const plain = programs.map((path) => path.replace(/[\\*?[\]]/g, '\\$&'));
  const names = plain.flatMap((path) => [path, `${path} (deleted)`, `${path}/*`]);
  const tests = names.flatMap((name) => ['-o', '-lname', name]).slice(1);
  const argv = ['find', '/proc', '-mindepth', '2', '-maxdepth', '2', '-name', 'exe', '(', ...tests, ')'];
  return markReadOnly({ argv: [...argv, '-printf', '%p %l\\n'], sudo: true, allowExit: [1] });
}

/**
 * Prints the absolute paths that exist, one per line, in the given order. Dangling symlinks count. Exit code 1 means that one is
 * missing.
 */
export function presentCommand(paths: readonly string[]): ReadCommand {
  return markReadOnly({ argv: ['find', ...paths, '-maxdepth', '0'], sudo: true, allowExit: [1] });
}

/** Exit code 0 if the path exists, otherwise 1. */
export function existsCommand(path: string): ReadCommand {
  return markReadOnly({ argv: ['test', '-e', path], sudo: true, allowExit: [1] });
}

/** The last lines of the journal, with their times. `filter` holds options and matches of journalctl(1) that select entries. */
export function journalTailCommand(filter: readonly string[], { lines, follow }: LogTail): ReadCommand {
  const argv = ['journalctl', '--no-pager', '--quiet', '--all', '--output=short-iso', `--lines=${lines}`];
  return markReadOnly({ argv: [...argv, ...(follow ? ['--follow'] : []), ...filter], sudo: true });
}

export interface LogTail {
  readonly lines: number;
  readonly follow: boolean;
}

/** Following continues after the file is rotated. */
export function fileTailCommand(path: string, { lines, follow }: LogTail): ReadCommand {
  return markReadOnly({
    argv: ['tail', '-n', String(lines), ...(follow ? ['-F'] : []), '--', path],
    sudo: true,
  });
}

/**
 * The kubelet writes /var/log/pods/NAMESPACE_POD_UID/CONTAINER/RESTARTS.log, so a restart starts a new file. The empty lines end the
 * script with SIGPIPE once the connection is gone, and each tail ends with the script.
 */
const POD_LOG_SCRIPT = `
pod=$1 lines=$2 follow=$3 seen=
label() { while IFS= read -r line; do printf '%s %s\\n' "$1" "$line"; done; }
while :; do
  for file in $(ls -dtr /var/log/pods/"$pod"_*/*/*.log 2>/dev/null); do
    case "$seen " in *" $file "*) continue ;; esac
    seen="$seen $file" name=\${file#/var/log/pods/*/}
    if [ "$follow" = true ]; then
      tail -n "$lines" -F --pid=$$ -- "$file" 2>/dev/null | label "[\${name%.log}]" &
    else
      tail -n "$lines" -- "$file" | label "[\${name%.log}]"
    fi
  done
  [ "$follow" = true ] && sleep 1 && echo || exit 0
  lines=+1
done
`;

/** The last lines of each container of a pod, prefixed with `[CONTAINER/RESTARTS]`. It needs no API server. `pod` is `NAMESPACE/NAME`. */
export function podLogCommand(pod: string, { lines, follow }: LogTail): ReadCommand {
  const argv = ['sh', '-s', '--', pod.replace('/', '_'), String(lines), String(follow)];
  return markReadOnly({ argv, stdin: POD_LOG_SCRIPT, sudo: true });
}

const LOG_SOURCES_SCRIPT = `
exec 2>/dev/null
systemctl list-units --all --plain --no-legend --full | grep -v ' not-found '
journalctl --field _SYSTEMD_UNIT; journalctl --field UNIT; printf '\\0'
ls /var/log/pods; printf '\\0'
for file; do [ -f "$file" ] && printf '%s\\n' "$file"; done; printf '\\0'
journalctl --quiet --boot=-1 --lines=1 --output=short | wc -l
exit 0
`;

/**
 * Prints four sections, separated by NUL: lines that start with a unit; the log directories of pods; those of `files` that exist; and
 * `0` if the journal has no previous boot.
 */
export function logSourcesCommand(files: readonly string[]): ReadCommand {
  return markReadOnly({ argv: ['sh', '-s', '--', ...files], stdin: LOG_SOURCES_SCRIPT, sudo: true });
}

/** Processes are listed without their arguments and environment, which can contain secrets. */
const SYSTEM_SUMMARY_SCRIPT = `
show() { printf '\\n$ %s\\n' "$*"; timeout 10 "$@" 2>&1 </dev/null; }
show cat /etc/os-release; show uname -a; show uptime; show date -u; show timedatectl
show free -m; show df -hlT; show df -hli; show getenforce
show ip address; show ip route; show ip -6 route; show ss -lntup
show cat /etc/hosts /etc/resolv.conf; show iptables -S; show nft list ruleset
show systemctl --failed --no-pager; show ps -eo pid,user,pcpu,pmem,etime,comm
exit 0
`;

/** The operating system, resources and network of a host, as text for people. */
export function systemSummaryCommand(): ReadCommand {
  return markReadOnly({ argv: ['sh', '-s'], stdin: SYSTEM_SUMMARY_SCRIPT, sudo: true });
}

/** Tables of the nodes, pods and events of a cluster, from one of its servers. Tables contain no Secrets and no pod specs. */
export function clusterSummaryCommand(kubectl: string, kubeconfig: string): ReadCommand {
  // Otherwise kubectl would create a cache in root's home directory.
  const options = ['--kubeconfig', kubeconfig, '--cache-dir=/dev/null', '--request-timeout=10s'];
  return markReadOnly({
    argv: [kubectl, ...options, 'get', 'nodes,pods,events', '-A', '-o', 'wide'],
    sudo: true,
  });
}

/** The addresses of a name as the host resolves it, each at the start of a line. Exit code 2 means that it does not resolve. */
export function resolveCommand(name: string): ReadCommand {
  return markReadOnly({ argv: ['timeout', '10', 'getent', 'ahosts', name], allowExit: [2, 124, 127] });
}

const CERTIFICATES_SCRIPT = `
cd -- "$1" 2>/dev/null || exit 0
for file in agent/*.crt server/tls/*.crt server/tls/etcd/*.crt server/tls/kube-*/*.crt; do
  [ -f "$file" ] || continue
  printf '%s\\n' "$file"; sed -n '/BEGIN CERTIFICATE/,/END CERTIFICATE/p; /END CERTIFICATE/q' "$file"; printf '\\0'
done
`;

/** For each certificate file of a node: its path in the data directory on one line, its first certificate, and NUL. Never a key. */
export function certificatesCommand(dataDir: string): ReadCommand {
  return markReadOnly({ argv: ['sh', '-s', '--', dataDir], stdin: CERTIFICATES_SCRIPT, sudo: true });
}

/** iscsid may be started by its socket, and then creates the initiator name itself (Longhorn docs: installation requirements). */
const LONGHORN_HOST_SCRIPT = `
exec 2>/dev/null
PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin
has() { command -v "$1" >/dev/null; }
runs() { systemctl is-active --quiet "$1"; }
if ! has iscsiadm; then echo iscsiadm
elif runs iscsid.service; then grep -q '^InitiatorName=.' /etc/iscsi/initiatorname.iscsi || echo initiator
elif ! runs iscsid.socket; then echo iscsid
fi
[ -d /sys/module/iscsi_tcp ] || modprobe --dry-run iscsi_tcp >/dev/null || echo module
has mount.nfs4 || has mount.nfs || echo nfs
if runs multipathd.service; then
  cat /etc/multipath.conf /etc/multipath/conf.d/*.conf | sed -n '/^[[:space:]]*blacklist[[:space:]]*{/,/^}/p' |
    grep -Eq '^[^#]*((devnode|wwid)[[:space:]]+"?(\\^?sd|\\.?\\*)|vendor[[:space:]]+"?IET)' || echo multipath
fi
for tool in bash curl findmnt blkid lsblk; do has "$tool" || echo tools; done
if [ -e /var/lib/dpkg/status ]; then echo apt; elif has zypper; then echo zypper; fi
exit 0
`;

/** Prints one word for each prerequisite of Longhorn that the host lacks, and `apt` or `zypper` if it uses one of them. */
export function longhornHostCommand(): ReadCommand {
  return markReadOnly({ argv: ['sh', '-s'], stdin: LONGHORN_HOST_SCRIPT, sudo: true });
}

/** Dependents first. */
export const ISCSI_MODULES = ['iscsi_tcp', 'libiscsi_tcp', 'libiscsi', 'scsi_transport_iscsi'];

const ISCSI_STATE_SCRIPT = `
exec 2>/dev/null
for unit in iscsid.socket iscsid.service; do
  systemctl is-active --quiet $unit && echo active $unit
  [ "$(systemctl is-enabled $unit)" = enabled ] && echo enabled $unit
done
for name in ${ISCSI_MODULES.join(' ')}; do [ -d /sys/module/$name ] && echo loaded $name; done
[ -e /etc/iscsi ] && echo configured open-iscsi
[ -e /etc/nfs.conf ] || [ -e /etc/idmapd.conf ] && echo configured nfs-common
dpkg --list | awk '/^.c/ { sub(/:.*/, "", $2); print "configured", $2 }'
exit 0
`;

/** Prints the `active` and `enabled` units of iscsid, its `loaded` modules, and the `configured` packages, whose files a rollback keeps. */
export function iscsiStateCommand(): ReadCommand {
  return markReadOnly({ argv: ['sh', '-s'], stdin: ISCSI_STATE_SCRIPT, sudo: true });
}
