import { createPublicKey, generateKeyPairSync } from 'node:crypto';
import { MusterError } from '../../../shared/model/error.ts';
import { type Created, createdSchema } from '../../../shared/model/login-key.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import type { Command } from '../../ports/commands.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { ExecResult } from '../../ports/hosts.ts';

const KEY_TYPE = 'ecdsa-sha2-nistp256';

/** ECDSA, because hosts in FIPS mode reject Ed25519. */
export function createPrivateKey(): string {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  return privateKey.export({ type: 'sec1', format: 'pem' }).toString();
}

/** The base64 field of a line in authorized_keys (RFC 5656, 3.1). */
export function publicKeyOf(privateKey: string): string {
  // The encoding ends with the uncompressed point.
  const point = createPublicKey(privateKey).export({ type: 'spki', format: 'der' }).subarray(-65);
  const fields = [Buffer.from(KEY_TYPE), Buffer.from('nistp256'), point];
  return Buffer.concat(fields.flatMap((field) => [Buffer.of(0, 0, 0, field.length), field])).toString(
    'base64',
  );
}

/**
 * Appending keeps the file's links, owner, mode and SELinux label. Wrong modes are not corrected, because that would enable keys that
 * sshd has ignored so far.
 */
const ADD_SCRIPT = `
type=$1 key=$2 file=.ssh/authorized_keys created=line
umask 077
cd "$HOME" || exit 1
if grep -qs "^[^#]*$key" $file; then echo nothing; exit 0; fi
[ -e $file ] || [ -L $file ] || created=file
[ -e .ssh ] || { mkdir .ssh && created=directory; } || exit 1
size=0 break=
if [ -s $file ]; then
  size=$(wc -c <$file) || exit 1
  [ "$(tail -c 1 $file | wc -l)" = 1 ] || break='\\n'
fi
if ! env printf "$break%s %s muster\\n" "$type" "$key" >>$file; then
  exec 2>/dev/null
  if [ $created = line ]; then truncate -c -s "$size" $file; else rm -f $file; fi
  [ $created = directory ] && rmdir .ssh
  exit 1
fi
exec 2>/dev/null
[ $created = directory ] && restorecon .ssh
[ $created = line ] || restorecon $file
sync $file
echo $created
`;

/** sed replaces the file with a complete copy, so a full disk or a lost connection cannot truncate it. */
const REMOVE_SCRIPT = `
key=$1 created=$2 file=.ssh/authorized_keys
cd "$HOME" || exit 1
[ -e $file ] || { echo nothing; exit 0; }
grep -qF "$key" $file
case $? in 0) ;; 1) echo nothing; exit 0 ;; *) exit 1 ;; esac
sed -i "\\\\|$key|d" "$(readlink -f $file)" || exit 1
exec 2>/dev/null
sync $file
case $created in file | directory) [ -s $file ] || rm $file ;; esac
[ "$created" = directory ] && rmdir .ssh
echo line
`;

/** Runs as the login user, without sudo. Does nothing if the key is there. */
export function addKeyCommand(publicKey: string): Command {
  return { argv: ['sh', '-s', '--', KEY_TYPE, publicKey], stdin: ADD_SCRIPT, allowExit: [1] };
}

/** Also deletes the file and the directory, if they were created for the key and are empty. */
export function removeKeyCommand(publicKey: string, created: Created): Command {
  return { argv: ['sh', '-s', '--', publicKey, created], stdin: REMOVE_SCRIPT, allowExit: [1] };
}

/**
 * Reads the result of either command.
 * @throws MusterError `remote-command` with the host's own message.
 */
export function changeIn(
  { exitCode, stdout, stderr }: ExecResult,
  { name, credential }: HostTarget,
): Created {
  const change = createdSchema.safeParse(stdout.trim());
  if (exitCode === 0 && change.success) return change.data;
  const said = oneLine((stderr || stdout).trim().slice(-300));
  throw new MusterError(
    'remote-command',
    `Cannot edit ~${credential.user}/.ssh/authorized_keys on ${name}. The host says: "${said}"`,
    {
      fix: `Check that ${credential.user} can write to the file and its directory, and that the disk is not full.`,
    },
  );
}
