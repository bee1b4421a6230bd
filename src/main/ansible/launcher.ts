import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { MusterError } from '../../shared/model/error.ts';
import {
  ansibleDirectories,
  ansibleOwnerFile,
  pythonCandidates,
  supportedPython,
} from '../../shared/rules/hosts/playbooks.ts';
import type { CallContext } from '../platform/call-context.ts';
import type { Command } from '../ports/commands.ts';
import type { WriteRunner } from '../ports/hosts.ts';

const packageSchema = z.object({
  oldestPython: z.string().regex(/^3\.\d+$/),
  file: z.string(),
  sha256: z.string().regex(/^[0-9a-f]{64}$/),
  sizeBytes: z.number(),
});
/** An archive with Ansible, the launcher and the playbooks, built by `scripts/pack-ansible.ts`. */
export type AnsiblePackage = z.infer<typeof packageSchema>;

/** The verified packages in a directory, newest first, with absolute paths. @throws MusterError `ansible-missing`. */
export async function readPackages(directory: string): Promise<readonly AnsiblePackage[]> {
  try {
    const manifest: unknown = JSON.parse(await readFile(join(directory, 'packages.json'), 'utf8'));
    const { packages } = z.object({ packages: z.array(packageSchema) }).parse(manifest);
    const located = packages.map((each) => ({ ...each, file: join(directory, each.file) }));
    for (const { file, sha256 } of located) {
      if (
        createHash('sha256')
          .update(await readFile(file))
          .digest('hex') !== sha256
      )
        throw new Error(`${file} has the wrong checksum`);
    }
    return located;
  } catch (cause) {
    throw new MusterError(
      'ansible-missing',
      `Muster's Ansible packages in ${directory} are missing or damaged.`,
      {
        fix: 'Reinstall Muster. In a source checkout, run `npm run build`.',
        cause,
      },
    );
  }
}

const exits = { noPython: 80, noSpace: 81, needsPackage: 90 } as const;
const DIRECTORIES = `run=${ansibleDirectories.runtime} saved=${ansibleDirectories.archive}`;

/**
 * Arguments: `MINOR:SHA256` of each package, the cluster to save the archive for (or nothing), and the launcher's own. Exits with `needsPackage` plus the index of the
 * package if the host has no intact copy. The shared lock keeps {@link REMOVE_SCRIPT} from deleting files that are in use.
 */
const LAUNCH_SCRIPT = `${DIRECTORIES}
packages=$1 cluster=$2
shift 2
for python in ${pythonCandidates.join(' ')}; do python=$(command -v "$python") && break; done
version=$("$python" --version 2>&1)
case $version in "Python 3."*) minor=\${version#*.}; minor=\${minor%%.*} ;; *) exit ${exits.noPython} ;; esac
index=0 sum=
for package in $packages; do
  if [ "$minor" -ge "\${package%:*}" ]; then sum=\${package#*:}; break; fi
  index=$((index + 1))
done
[ -n "$sum" ] || exit ${exits.noPython}
umask 022
until [ "$run" -ef /proc/self/fd/9 ]; do mkdir -p -m 700 "$run" && exec 9<"$run" && flock -s -w 30 9 || exit 1; done
archive=$run/$sum.tar.gz copy=$saved/$sum.tar.gz
intact() { [ -f "$1" ] && [ "$(sha256sum <"$1")" = "$sum  -" ]; }
if [ ! -d "$run/$sum" ]; then
  chmod 700 "$run"
  intact "$archive" || { cp "$copy" "$archive" 2>/dev/null && intact "$archive"; } || exit $((${exits.needsPackage} + index))
  new=$(mktemp -d "$run/new.XXXXXX") || exit 1
  if ! output=$(tar -xzf "$archive" --no-same-owner -C "$new" 2>&1); then
    rm -rf "$new"
    case $output in *"No space left"*) exit ${exits.noSpace} ;; *) echo "$output" >&2; exit 1 ;; esac
  fi
  mv -T "$new" "$run/$sum" 2>/dev/null || rm -rf "$new"
fi
if [ -n "$cluster" ] && ! { intact "$copy" && grep -qsxF -e "$cluster" ${ansibleOwnerFile}; }; then
  rm -rf "$saved"
  mkdir -p -m 711 "\${saved%/*}" && mkdir -m 700 "$saved" && echo "$cluster" >${ansibleOwnerFile} && cp "$archive" "$copy"
fi
exec "$python" -I -S "$run/$sum/launcher/launcher.py" "$@"
`;

/** A command of `launcher/launcher.py`. */
export interface LauncherCall extends Pick<Command, 'stdin' | 'onStdout'> {
  readonly packages: readonly AnsiblePackage[];
  readonly args: readonly string[];
  /** The cluster, as `ansibleOwner` names it. If given, the archive is kept on the host's disk, so that it is not sent again after a reboot. */
  readonly saveFor?: string;
}

/**
 * Runs the launcher on a host. Sends the package for the host's Python first, if the host does not have it.
 * @throws MusterError `preflight-blocked` without a supported Python, `disk-full`, and the errors of commands and uploads.
 */
export async function callLauncher(ctx: CallContext, host: WriteRunner, call: LauncherCall): Promise<void> {
  const { packages, args, saveFor = '', ...streams } = call;
  const choices = packages.map(({ oldestPython, sha256 }) => `${oldestPython.slice('3.'.length)}:${sha256}`);
  const command = {
    argv: ['sh', '-c', LAUNCH_SCRIPT, 'sh', choices.join(' '), saveFor, ...args],
    sudo: true,
    allowExit: [1, exits.noPython, exits.noSpace, ...packages.map((_, index) => exits.needsPackage + index)],
    ...streams,
  };
  let result = await host.exec(ctx, command);
  const needed = packages[result.exitCode - exits.needsPackage];
  if (needed !== undefined) {
    // Without the package, there is no job to stop.
    if (args[0] === 'stop') return;
    const { file, sha256, sizeBytes } = needed;
    const remotePath = `${ansibleDirectories.runtime}/${sha256}.tar.gz`;
    const sending: CallContext = {
      ...ctx,
      progress: (progress) => ctx.progress({ ...progress, text: `Sending Ansible to ${host.target.name}` }),
    };
    await host.upload(sending, { localPath: file, remotePath, sha256, sizeBytes, mode: 0o600 });
    result = await host.exec(ctx, command);
  }
  if (result.exitCode !== 0) throw launchError(host.target.name, result.exitCode, result.stderr);
}

function launchError(host: string, exitCode: number, stderr: string): MusterError {
  if (exitCode === exits.noPython) {
    return new MusterError(
      'preflight-blocked',
      `Python 3.${supportedPython.oldest} or newer is not installed on ${host}.`,
      {
        fix: 'Install the package python3 on the host.',
      },
    );
  }
  if (exitCode === exits.noSpace || stderr.includes('No space left')) {
    return new MusterError('disk-full', `/run on ${host} is full.`, {
      fix: 'Free 30 MiB there, then try again.',
    });
  }
  return new MusterError('ansible-failed', `Cannot start Ansible on ${host}.`, {
    fix: 'Check the output below. The host needs tar, gzip, flock and the full python3 package, not python3-minimal.',
    detail: stderr.slice(-4000),
  });
}

/** Keeps Ansible while the host has changes to roll back. */
const REMOVE_SCRIPT = `${DIRECTORIES}
own=\${saved%/*}
if [ "$1" = true ] && ! ls "$own" 2>/dev/null | grep -qvxE 'ansible|bundle|lease[.]json|lost[+]found|.*[.]part'; then
  rm -rf "$saved" || exit 1
  [ ! -d "$own" ] || { flock -w 10 8 && rmdir "$own" 2>/dev/null; } 8<"$own"
fi
[ -e "$saved" ] || [ ! -d "$run" ] || { flock -w 10 9 && rm -rf "$run"; } 9<"$run"
`;

/** Removes Ansible from a host that Muster has not changed. With `fromDisk` false, only a copy that is in memory alone is removed. */
export async function removePackage(
  ctx: CallContext,
  host: WriteRunner,
  { fromDisk }: { readonly fromDisk: boolean },
): Promise<void> {
  const argv = ['sh', '-c', REMOVE_SCRIPT, 'sh', String(fromDisk)];
  const { exitCode, stderr } = await host.exec(ctx, { argv, sudo: true, allowExit: [1] });
  if (exitCode === 0) return;
  throw new MusterError('remote-command', `Cannot remove Ansible from ${host.target.name}.`, {
    fix: 'Wait until no other run or dry run uses this host, then try again.',
    detail: stderr,
    retryable: true,
  });
}
