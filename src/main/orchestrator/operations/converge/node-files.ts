import { MusterError } from '../../../../shared/model/error.ts';
import { type Node, stayingNodes } from '../../../../shared/model/node.ts';
import { traitsOf } from '../../../../shared/rules/cluster/distributions.ts';
import {
  fileList,
  fileListPath,
  isFileSetting,
  managedFiles,
  proxyPath,
  renderFile,
  settingOfPath,
} from '../../../../shared/rules/cluster/managed-files.ts';
import { ownChartConfig, podNetworkPath } from '../../../../shared/rules/cluster/pod-interface.ts';
import { isApplicable } from '../../../../shared/rules/preflight/installed.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import { type Command, catCommand, catEachCommand, existsCommand } from '../../../ports/commands.ts';
import type { ReadRunner, WriteRunner } from '../../../ports/hosts.ts';
import type { ReadTools, WriteTools } from '../../engine/phase.ts';
import { desiredSettingsOf, readSettings } from '../../phases/actual-state.ts';
import { currentNodes, targetOf } from '../../phases/steps.ts';

/** The previous files stay on the host, because they contain secrets. They are deleted with the node's configuration. */
function backupDirectory({ desired, runId }: ReadTools): string {
  return `${traitsOf(desired.cluster.distribution).configDirectory}/muster-backups/${runId}`;
}

/**
 * Arguments: the backup directory, `config.yaml`, `registries.yaml`, and the managed files, which need not exist. A backup appears at
 * once or not at all, and a later attempt of the same run keeps it.
 */
const BACK_UP = `set -e
[ -d "$1" ] && exit
umask 077
rm -rf -- "$1.part"; mkdir -p -- "$1.part"
cp -p -- "$2" "$1.part/config"
[ ! -e "$3" ] || cp -p -- "$3" "$1.part/registries"
backup=$1; shift 3
for file; do
  echo "$file" >>"$backup.part/paths"
  [ -e "$file" ] || continue
  mkdir -p -- "$backup.part/files\${file%/*}"; cp -p -- "$file" "$backup.part/files$file"
done
sync -f -- "$backup.part"; mv -- "$backup.part" "$backup"`;

/**
 * The configuration is written first and gets the current time, so that an interruption shows as a pending restart. Files that were
 * never changed keep their time.
 */
const RESTORE = `set -e
[ -d "$1" ] || exit 0
put() { cp -p -- "$1" "$2.new"; touch -- "$2.new"; sync -- "$2.new"; mv -- "$2.new" "$2"; }
sum() { for file; do [ -e "$file" ] && sha256sum <"$file" || echo none; done; }
restore() { if [ -e "$1" ]; then put "$1" "$2"; else rm -f -- "$2"; fi; }
changed=
for file in $([ ! -e "$1/paths" ] || cat -- "$1/paths"); do
  [ "$(sum "$1/files$file")" = "$(sum "$file")" ] || changed="$changed $file"
done
if [ -n "$changed" ] || [ "$(sum "$1/config" "$1/registries")" != "$(sum "$2" "$3")" ]; then
  put "$1/config" "$2"
  restore "$1/registries" "$3"
  for file in $changed; do restore "$1/files$file" "$file"; done
fi
rm -rf -- "$1.part"; mv -- "$1" "$1.part"; rm -r -- "$1.part"
rmdir --ignore-fail-on-non-empty -- "\${1%/*}"`;

/** Runs a script with the backup directory, `config.yaml`, `registries.yaml` and `more` as its arguments. */
function scriptCommand(script: string, tools: ReadTools, more: readonly string[] = []): Command {
  const { configFile, registriesFile } = traitsOf(tools.desired.cluster.distribution);
  const argv = ['sh', '-s', '--', backupDirectory(tools), configFile, registriesFile, ...more];
  return { argv, stdin: `{\n${script}\n}\n`, sudo: true };
}

export async function backUpFiles(ctx: CallContext, node: Node, tools: WriteTools): Promise<void> {
  const writer = await tools.hosts.writer(ctx, targetOf(tools.desired, node));
  const list = fileListPath(tools.desired.cluster.distribution);
  await writer.exec(
    ctx,
    scriptCommand(BACK_UP, tools, [list, ...(await managedPaths(ctx, writer, node, tools))]),
  );
}

/** Does not restart the service. */
export async function restoreFiles(ctx: CallContext, node: Node, tools: WriteTools): Promise<void> {
  const writer = await tools.hosts.writer(ctx, targetOf(tools.desired, node));
  await writer.exec(ctx, scriptCommand(RESTORE, tools));
}

/** The managed files that the node has or should have. The list on the host counts only for paths that Muster could have written. */
async function managedPaths(
  ctx: CallContext,
  runner: ReadRunner,
  node: Node,
  { desired: { cluster } }: ReadTools,
): Promise<readonly string[]> {
  const { stdout } = await runner.read(ctx, catCommand(fileListPath(cluster.distribution)));
  const listed = stdout.split('\n').filter((path) => settingOfPath(path, cluster, node) !== null);
  // Two manifests for one HelmChartConfig would overwrite each other.
  const replaced = ownChartConfig(cluster) === undefined ? [] : [podNetworkPath(cluster)];
  return [
    ...new Set([
      ...listed,
      ...replaced,
      proxyPath(cluster, node),
      ...managedFiles(cluster, node).map(({ path }) => path),
    ]),
  ];
}

/** Until the old files are deleted, the list names both old and new ones, so that an interruption loses track of none. */
async function writeManagedFiles(
  ctx: CallContext,
  writer: WriteRunner,
  node: Node,
  tools: WriteTools,
): Promise<void> {
  const { cluster } = tools.desired;
  const files = managedFiles(cluster, node, stayingNodes(currentNodes(tools)));
  const kept = files.map(({ path }) => path);
  const all = await managedPaths(ctx, writer, node, tools);
  const list = fileListPath(cluster.distribution);
  const writeList = (paths: readonly string[]) =>
    writer.write(ctx, { remotePath: list, content: fileList(paths), mode: 0o644 });
  await writeList(all);
  const secrets = await tools.readSecrets(ctx);
  for (const file of files) await writer.write(ctx, { remotePath: file.path, ...renderFile(file, secrets) });
  const obsolete = [...all.filter((path) => !kept.includes(path)), ...(kept.length === 0 ? [list] : [])];
  if (obsolete.length > 0) await writer.exec(ctx, { argv: ['rm', '-f', '--', ...obsolete], sudo: true });
  if (kept.length > 0) await writeList(kept);
}

export async function reconfigure(ctx: CallContext, node: Node, tools: WriteTools): Promise<void> {
  const { configFile, registriesFile } = traitsOf(tools.desired.cluster.distribution);
  const writer = await tools.hosts.writer(ctx, targetOf(tools.desired, node));
  const { differences } = await readSettings(ctx, node, tools);
  const blocking = differences.find((difference) => !isApplicable(difference));
  if (blocking !== undefined) {
    throw new MusterError(
      'node-failed',
      `${node.hostname} was not restarted, because ${blocking.setting} has changed since preflight.`,
      {
        fix: 'Start a new run to see the difference.',
      },
    );
  }
  if (differences.length === 0) {
    // Marks the restart as pending, so that the old process is not mistaken for the new one.
    await writer.exec(ctx, { argv: ['touch', '--no-create', '--', configFile], sudo: true });
    return restartUnit(ctx, writer, node, tools);
  }
  const { stdout } = await writer.read(ctx, catEachCommand([configFile, registriesFile]));
  const [config = '', registries = ''] = stdout.split('\0');
  const present = { config, registries: registries === '' ? null : registries };
  const desired = desiredSettingsOf(node, tools, await tools.readSecrets(ctx));
  const files = tools.installedSettings.rewrite(present, desired);
  await backUpFiles(ctx, node, tools);
  // This comes first: if the run ends here, its time shows that a restart is pending.
  await writer.write(ctx, { remotePath: configFile, content: files.config, mode: 0o600 });
  if (files.registries === null)
    await writer.exec(ctx, { argv: ['rm', '-f', '--', registriesFile], sudo: true });
  else if (files.registries !== present.registries)
    await writer.write(ctx, { remotePath: registriesFile, content: files.registries, mode: 0o600 });
  if (differences.some(({ setting }) => isFileSetting(setting)))
    await writeManagedFiles(ctx, writer, node, tools);
  await restartUnit(ctx, writer, node, tools);
}

/** Does not wait: a service that cannot start would block systemctl forever. */
async function restartUnit(
  ctx: CallContext,
  writer: WriteRunner,
  { role }: Node,
  { desired }: ReadTools,
): Promise<void> {
  const unit = traitsOf(desired.cluster.distribution).units[role ?? 'agent'];
  // The proxy is set in a drop-in of the unit.
  await writer.exec(ctx, { argv: ['systemctl', 'daemon-reload'], sudo: true });
  await writer.exec(ctx, {
    argv: ['systemctl', 'restart', '--no-block', '--', `${unit}.service`],
    sudo: true,
  });
}

export async function restore(ctx: CallContext, node: Node, tools: WriteTools): Promise<void> {
  const writer = await tools.hosts.writer(ctx, targetOf(tools.desired, node));
  await restoreFiles(ctx, node, tools);
  await restartUnit(ctx, writer, node, tools);
}

export async function hasBackup(ctx: CallContext, node: Node, tools: ReadTools): Promise<boolean> {
  const runner = await tools.hosts.reader(ctx, targetOf(tools.desired, node));
  return (await runner.read(ctx, existsCommand(backupDirectory(tools)))).exitCode === 0;
}
