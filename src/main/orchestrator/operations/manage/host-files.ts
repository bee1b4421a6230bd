import { MusterError } from '../../../../shared/model/error.ts';
import type { Node } from '../../../../shared/model/node.ts';
import type { Takeover } from '../../../../shared/rules/adopt/node-settings.ts';
import { ADOPTED_DROP_IN, ADOPTED_UNIT_DROP_IN } from '../../../../shared/rules/adopt/node-settings.ts';
import { installRecordFile, traitsOf } from '../../../../shared/rules/cluster/distributions.ts';
import { fileListPath } from '../../../../shared/rules/cluster/managed-files.ts';
import { ansibleDirectories } from '../../../../shared/rules/hosts/playbooks.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import { type Command, existsCommand, presentCommand } from '../../../ports/commands.ts';
import type { WriteRunner } from '../../../ports/hosts.ts';
import type { CheckResult, ReadTools, WriteTools } from '../../engine/phase.ts';
import { targetOf } from '../../phases/steps.ts';

/** The original files stay on the host, because they contain secrets. */
const BACKUP = '/var/lib/muster/adopted';
const DONE = `${BACKUP}/done`;

const VARIABLES = `set -e
backup=${BACKUP} unit=$1 config=$2 registries=$3 drop_in=$4 unit_drop_in=$5
sum() { [ -e "$1" ] && sha256sum <"$1" || echo none; }
`;

/** The backup appears at once or not at all. `sums` lists the contents that giving up management may replace with it. */
const BACK_UP = `
[ -d "$backup" ] && exit
(umask 066; mkdir -p -- "\${backup%/*}")
umask 077
rm -rf -- "$backup.part"; mkdir -- "$backup.part"
save() { [ ! -e "$2" ] || cp -a -- "$2" "$backup.part/$1"; sum "$2" >"$backup.part/$1.sums"; }
save config "$config"; save registries "$registries"; save drop_in "$drop_in"; save unit_drop_in "$unit_drop_in"
for file in "$drop_in" "$unit_drop_in" "$config"; do [ -d "\${file%/*}" ] || echo "\${file%/*}"; done >"$backup.part/directories"
[ ! -e ${installRecordFile} ] || : >"$backup.part/was-installed-by-muster"
sync -f -- "$backup.part"; mv -- "$backup.part" "$backup"`;

/**
 * The service would start with the same settings after each line. New files are dated back, because a file that is newer than its
 * service means a pending restart.
 */
const INSTALL = `
umask 022
put() {
  [ -e "$backup/$1.new" ] || return 0
  sum "$backup/$1.new" >>"$backup/$1.sums"; sync -- "$backup/$1.sums"
  mkdir -p -- "\${2%/*}"; cp -p -- "$backup/$1.new" "$2.new"
  if [ -e "$2" ]; then touch -r "$2" -- "$2.new"; else touch -h -r "/run/systemd/units/invocation:$unit" -- "$2.new" 2>/dev/null || :; fi
  sync -- "$2.new"; mv -- "$2.new" "$2"; rm -- "$backup/$1.new"
}
put drop_in "$drop_in"; put config "$config"; put registries "$registries"; put unit_drop_in "$unit_drop_in"
[ ! -e "$unit_drop_in" ] || systemctl daemon-reload
: >${DONE}`;

/**
 * A file that was changed since the takeover stays, because the original would bring back old settings, such as the address of a
 * removed server. It only loses Muster's header. A node that another laptop installed keeps that, and its records.
 * More arguments: `true` if this laptop installed the node, and other paths to delete.
 */
const RELEASE = `
is_own=$6; shift 6
rm -f -- ${DONE} "$config.new" "$registries.new" "$drop_in.new" "$unit_drop_in.new"
is_unchanged() { [ -d "$backup" ] && sum "$2" | grep -qxF -f "$backup/$1.sums"; }
restore() {
  is_unchanged "$1" "$2" || return 0
  if [ -e "$backup/$1" ] || [ -L "$backup/$1" ]; then cp -a -- "$backup/$1" "$2.new"; sync -f -- "$2.new"; mv -- "$2.new" "$2"; else rm -f -- "$2"; fi
}
if is_unchanged config "$config"; then
  restore unit_drop_in "$unit_drop_in"; systemctl daemon-reload
  restore config "$config"; restore drop_in "$drop_in"
  while read -r directory; do rmdir -- "$directory" 2>/dev/null || :; done <"$backup/directories"
fi
restore registries "$registries"
if [ "$is_own" = true ] || { [ -d "$backup" ] && [ ! -e "$backup/was-installed-by-muster" ]; }; then
  for file in "$config" "$registries"; do
    [ -f "$file" ] && head -n 1 -- "$file" | grep -q '^# Written by Muster' || continue
    (umask 077; tail -n +2 -- "$file" >"$file.new"); touch -r "$file" -- "$file.new"; sync -- "$file.new"; mv -- "$file.new" "$file"
  done
  rm -rf -- "$@"
fi
rm -rf -- "$backup.part"; [ ! -d "$backup" ] || mv -- "$backup" "$backup.part"
rm -rf -- "$backup.part"
rmdir -- "\${backup%/*}" 2>/dev/null || :`;

function unitDropInOf(node: Node, { desired }: ReadTools): string {
  const unit = traitsOf(desired.cluster.distribution).units[node.role ?? 'agent'];
  return `/etc/systemd/system/${unit}.service.d/${ADOPTED_UNIT_DROP_IN}`;
}

function scriptCommand(script: string, node: Node, tools: ReadTools, more: readonly string[] = []): Command {
  const { units, configFile, registriesFile } = traitsOf(tools.desired.cluster.distribution);
  const unit = `${units[node.role ?? 'agent']}.service`;
  const dropIns = [`${configFile}.d/${ADOPTED_DROP_IN}`, unitDropInOf(node, tools)];
  const argv = ['sh', '-s', '--', unit, configFile, registriesFile, ...dropIns, ...more];
  return { argv, stdin: `{\n${VARIABLES}${script}\n}\n`, sudo: true };
}

/** Each script replaces a file only with a complete one, and can be repeated. */
async function runScript(ctx: CallContext, writer: WriteRunner, command: Command): Promise<void> {
  try {
    await writer.exec(ctx, command);
  } catch (cause) {
    if (!(cause instanceof MusterError && /no space left|quota exceeded/i.test(cause.detail ?? '')))
      throw cause;
    throw new MusterError('disk-full', `${writer.target.name} has a full disk. Its settings are unchanged.`, {
      fix: 'Free up space under /etc and /var/lib, then try again.',
      detail: cause.detail,
      cause,
    });
  }
}

/** Backs up the node's configuration and replaces it. The service is not restarted. */
export async function writeTakeover(
  ctx: CallContext,
  node: Node,
  takeover: Takeover,
  tools: WriteTools,
): Promise<void> {
  const writer = await tools.hosts.writer(ctx, targetOf(tools.desired, node));
  await runScript(ctx, writer, scriptCommand(BACK_UP, node, tools));
  // An uninstall reads this, and refuses a host that belongs to another cluster (`install_record.py`).
  const owner = JSON.stringify({ cluster: tools.desired.cluster.name, site: tools.desired.site.name });
  await writer.write(ctx, { remotePath: `${BACKUP}/owner.json`, content: owner, mode: 0o600 });
  const files = [
    ['config', takeover.config, 0o600],
    ['registries', takeover.registries, 0o600],
    ['drop_in', takeover.dropIn, 0o600],
    ['unit_drop_in', takeover.unitDropIn, 0o644],
  ] as const;
  for (const [name, content, mode] of files)
    if (content !== null) await writer.write(ctx, { remotePath: `${BACKUP}/${name}.new`, content, mode });
  await runScript(ctx, writer, scriptCommand(INSTALL, node, tools));
}

export async function isTakenOver(ctx: CallContext, node: Node, tools: ReadTools): Promise<boolean> {
  const runner = await tools.hosts.reader(ctx, targetOf(tools.desired, node));
  return (await runner.read(ctx, existsCommand(DONE))).exitCode === 0;
}

/** Everything that runs leave on a host and that the node does not need. The lock is released when the run ends. */
function runFilesOf({ desired, bundles }: ReadTools): readonly string[] {
  const { distribution } = desired.cluster;
  const records = [
    'before.json',
    'directories.json',
    'hosts.before',
    'install.json',
    'packages.json',
    'swap.json',
  ];
  return [
    ansibleDirectories.runtime,
    ansibleDirectories.archive,
    bundles.stagingDirectory,
    `${traitsOf(distribution).configDirectory}/muster-backups`,
    fileListPath(distribution),
    ...records.map((name) => `/var/lib/muster/${name}`),
  ];
}

/** Restores the original configuration, and deletes Muster's files. The service is not restarted. */
export async function release(ctx: CallContext, node: Node, tools: WriteTools): Promise<void> {
  const writer = await tools.hosts.writer(ctx, targetOf(tools.desired, node));
  const isOwn = String(node.installationStartedAt !== null);
  await runScript(ctx, writer, scriptCommand(RELEASE, node, tools, [isOwn, ...runFilesOf(tools)]));
}

/** The backup is deleted last. A node that this laptop installed has none. */
export async function isReleased(ctx: CallContext, node: Node, tools: ReadTools): Promise<CheckResult> {
  const runner = await tools.hosts.reader(ctx, targetOf(tools.desired, node));
  const dropIn = unitDropInOf(node, tools);
  const paths = [BACKUP, `${BACKUP}.part`, ...(node.installationStartedAt === null ? [] : runFilesOf(tools))];
  const found = (await runner.read(ctx, presentCommand([...paths, dropIn]))).stdout.split('\n');
  const left = paths.filter((path) => found.includes(path));
  if (left.length > 0)
    return {
      state: 'pending',
      waitingFor: `${node.hostname} to be released`,
      reason: `it has ${left.join(', ')}`,
    };
  const kept = `its settings have changed, so they stay in config.yaml, and ${dropIn} overrides the flags of its unit`;
  return { state: 'met', evidence: found.includes(dropIn) ? kept : "Muster's files are removed" };
}
