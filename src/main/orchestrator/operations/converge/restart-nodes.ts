import { MusterError } from '../../../../shared/model/error.ts';
import type { Node } from '../../../../shared/model/node.ts';
import { traitsOf } from '../../../../shared/rules/cluster/distributions.ts';
import { restartReasons } from '../../../../shared/rules/converge/plan-changes.ts';
import { isApplicable } from '../../../../shared/rules/preflight/installed.ts';
import { phaseText } from '../../../../shared/words/phases.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import { catEachCommand, existsCommand } from '../../../ports/commands.ts';
import type { WriteRunner } from '../../../ports/hosts.ts';
import type {
  ChangingPhase,
  CheckResult,
  ReadTools,
  Step,
  UndoStep,
  WriteTools,
} from '../../engine/phase.ts';
import { desiredSettingsOf, missingTlsNames, readSettings } from '../../phases/actual-state.ts';
import { nodeJoined, withJournal } from '../../phases/distribution-node.ts';
import { readNode } from '../../phases/leave-cluster.ts';
import {
  applyEach,
  changedNodes,
  changeOf,
  inBatches,
  nodeOf,
  oneByOne,
  previewChanges,
  targetOf,
} from '../../phases/steps.ts';
import { serverMayRestart } from '../../waits/etcd.ts';
import { firstUnmet } from '../../waits/first-unmet.ts';
import { conditionOf, nodeReady } from '../../waits/node-conditions.ts';

/** The batch size limits the agents. */
const PARALLEL_NODES = 50;

const restarting = {
  kind: 'change',
  changes: 'hosts',
  gate: mayRestart,
  verify: isReconfigured,
  preview: async (_ctx, batch, { desired }) => previewChanges(desired, batch, 'restart'),
  before: async (ctx, step, tools) => ({
    rewritesFiles: (await readSettings(ctx, nodeOf(step), tools)).differences.some(isApplicable),
  }),
  run: (ctx, batch, tools) =>
    applyEach(batch, PARALLEL_NODES, (step) => reconfigure(ctx, nodeOf(step), tools)),
  rollback: {
    planUndo: ({ rewritesFiles }) =>
      rewritesFiles === true
        ? { action: 'restore' }
        : { action: 'keep', description: 'Only restarted. No setting was changed.' },
    gate: mayRestart,
    isUndone: (ctx, step, tools) =>
      firstUnmet([() => hasPreviousSettings(ctx, step, tools), () => isBack(ctx, step, tools)]),
    undo: (ctx, batch, tools) =>
      applyEach(batch, PARALLEL_NODES, (step) => restore(ctx, nodeOf(step), tools)),
  },
} as const satisfies Partial<ChangingPhase>;

export const restartServers: ChangingPhase = {
  ...restarting,
  ...phaseText.restartServers,
  id: 'restart-servers',
  timeout: { seconds: 60, secondsPerStep: 900 },
  plan: (desired) =>
    oneByOne(
      'restart-servers',
      changedNodes(desired, 'restart-servers'),
      (node) => `Restart server ${node.hostname}`,
    ),
};

/** The first agent is a canary, so a setting that breaks the service costs one node. */
export const restartAgents: ChangingPhase = {
  ...restarting,
  ...phaseText.restartAgents,
  id: 'restart-agents',
  timeout: { seconds: 600, secondsPerStep: 60 },
  plan: (desired) => {
    const agents = changedNodes(desired, 'restart-agents');
    const title = ({ hostname }: Pick<Node, 'hostname'>) => `Restart agent ${hostname}`;
    return [
      ...oneByOne('restart-agents', agents.slice(0, 1), title),
      ...inBatches('restart-agents', agents.slice(1), { size: desired.cluster.agentBatchSize, title }),
    ];
  },
};

/** A repair writes the desired settings too, and comes before the restart that would back up the old ones. */
export const backUpSettings: ChangingPhase = {
  ...phaseText.backUpSettings,
  kind: 'change',
  changes: 'hosts',
  id: 'back-up-settings',
  timeout: { seconds: 60, secondsPerStep: 900 },
  plan: (desired) => {
    const nodes = changedNodes(desired, 'restart-servers', 'restart-agents').filter(({ id }) =>
      desired.changes?.some(({ action, nodeId }) => action === 'repair' && nodeId === id),
    );
    return oneByOne('back-up-settings', nodes, ({ hostname }) => `Back up the settings of ${hostname}`);
  },
  verify: async (ctx, step, tools) => {
    const node = nodeOf(step);
    if (await hasBackup(ctx, node, tools)) return { state: 'met', evidence: 'backed up on the host' };
    if (!(await readSettings(ctx, node, tools)).differences.some(isApplicable))
      return { state: 'met', evidence: 'no setting changes' };
    return { state: 'pending', waitingFor: `the backup on ${node.hostname}`, reason: 'it does not exist' };
  },
  preview: async (_ctx, batch) =>
    batch.map(({ nodeId }) => ({ nodeId, would: 'change', text: 'back up the settings', diff: null })),
  run: (ctx, batch, tools) =>
    applyEach(batch, 1, async (step) => {
      const writer = await tools.hosts.writer(ctx, targetOf(tools.desired, nodeOf(step)));
      await runScript(ctx, writer, BACK_UP, tools);
    }),
  before: async (ctx, step, tools) => ({
    invocationId: (await readSettings(ctx, nodeOf(step), tools)).invocationId,
  }),
  rollback: {
    gate: mayRestart,
    isUndone: isRepairUndone,
    undo: (ctx, batch, tools) =>
      applyEach(batch, 1, async (step) => {
        const node = nodeOf(step);
        if (await hasRestarted(ctx, step, tools)) return restore(ctx, node, tools);
        await runScript(ctx, await tools.hosts.writer(ctx, targetOf(tools.desired, node)), RESTORE, tools);
      }),
  },
};

/** If not, the run ended before the repair, and the service has never seen the desired settings. */
async function hasRestarted(ctx: CallContext, step: UndoStep, tools: ReadTools): Promise<boolean> {
  return (await readSettings(ctx, nodeOf(step), tools)).invocationId !== step.before.invocationId;
}

/** The node was unhealthy with these settings, and may be again. A server is awaited anyway, because the next one must not restart yet. */
async function isRepairUndone(ctx: CallContext, step: UndoStep, tools: ReadTools): Promise<CheckResult> {
  const node = nodeOf(step);
  if (!(await hasBackup(ctx, node, tools)) && !(await hasRestarted(ctx, step, tools)))
    return { state: 'met', evidence: 'it has its previous settings, and was not restarted' };
  const restored = await hasPreviousSettings(ctx, step, tools);
  if (restored.state !== 'met' || node.role !== 'server') return restored;
  const joined = await nodeJoined(ctx, step, tools);
  if (joined.state !== 'failed') return joined;
  const failure = `${node.hostname} has its previous settings, but does not run with them. ${joined.error.message}`;
  ctx.log.warn(failure);
  return { state: 'met', evidence: failure };
}

function mayRestart(ctx: CallContext, batch: readonly Step[], tools: ReadTools): Promise<CheckResult> {
  const servers = batch
    .filter((step) => changeOf(tools.desired, step, 'restart').quorumOverride === undefined)
    .map(nodeOf)
    .filter(({ role }) => role === 'server');
  return firstUnmet(servers.map((server) => () => serverMayRestart(ctx, server, tools)));
}

async function isReconfigured(ctx: CallContext, step: Step, tools: ReadTools): Promise<CheckResult> {
  const node = nodeOf(step);
  const settings = await readSettings(ctx, node, tools);
  const isOldStart = settings.invocationId === changeOf(tools.desired, step, 'restart').invocationId;
  const [reason = isOldStart ? 'it has not restarted yet' : undefined] = restartReasons(settings);
  if (reason !== undefined) return { state: 'pending', waitingFor: `${node.hostname} to restart`, reason };
  return firstUnmet([() => isBack(ctx, step, tools), () => hasTlsNames(ctx, step, tools)]);
}

async function isBack(ctx: CallContext, step: Step, tools: ReadTools): Promise<CheckResult> {
  const joined = await nodeJoined(ctx, step, tools);
  if (joined.state !== 'met') return joined;
  return withJournal(
    ctx,
    step,
    tools,
    await firstUnmet([
      async () => nodeReady(await tools.liveCluster(ctx), nodeOf(step), tools.desired.cluster),
      () => kubeletHasReported(ctx, nodeOf(step), tools),
    ]),
  );
}

/** A node stays Ready for most of a minute after its kubelet has died, and the unit of RKE2 is active without one. */
async function kubeletHasReported(ctx: CallContext, node: Node, tools: ReadTools): Promise<CheckResult> {
  const { startedAt } = await readSettings(ctx, node, tools);
  const found = await readNode(ctx, node, tools);
  const heartbeat = found === undefined ? null : (conditionOf(found, 'Ready')?.lastHeartbeatTime ?? null);
  if (heartbeat !== null && Date.parse(heartbeat) >= startedAt)
    return { state: 'met', evidence: 'restarted, Ready' };
  return {
    state: 'pending',
    waitingFor: `the kubelet on ${node.hostname}`,
    reason: 'it has not reported since the restart',
    fix: `Check the kubelet's arguments, and its log on ${node.hostname}.`,
  };
}

/** A running API server looks for a new certificate once a minute. */
const CERTIFICATE_MS = 120_000;

/** A server may keep its stored certificate although `tls-san` has changed (k3s-io/k3s#4149). */
async function hasTlsNames(ctx: CallContext, step: Step, tools: ReadTools): Promise<CheckResult> {
  const node = nodeOf(step);
  const missing = await missingTlsNames(ctx, node, tools);
  if (missing.length === 0) return { state: 'met', evidence: 'restarted with the desired settings, Ready' };
  const problem = `is not valid for ${missing.join(', ')}`;
  const fix = `Stop the service on ${node.hostname}, run \`sudo ${tools.desired.cluster.distribution} certificate rotate\` there, and start it again.`;
  const message = `${node.hostname} has restarted, but its API certificate ${problem}.`;
  return {
    state: 'pending',
    waitingFor: `the API certificate of ${node.hostname}`,
    reason: `it ${problem}`,
    fix,
    timeout: { ms: CERTIFICATE_MS, error: new MusterError('node-failed', message, { fix }) },
  };
}

/** The previous files stay on the host, because they contain secrets. They are deleted with the node's configuration. */
function backupDirectory({ desired, runId }: ReadTools): string {
  return `${traitsOf(desired.cluster.distribution).configDirectory}/muster-backups/${runId}`;
}

/** A backup appears at once or not at all, and a later attempt of the same run keeps it. */
const BACK_UP = `set -e
[ -d "$1" ] && exit
umask 077
rm -rf -- "$1.part"; mkdir -p -- "$1.part"
cp -p -- "$2" "$1.part/config"
[ ! -e "$3" ] || cp -p -- "$3" "$1.part/registries"
sync -f -- "$1.part"; mv -- "$1.part" "$1"`;

/**
 * The configuration is written first and gets the current time, so that an interruption shows as a pending restart. Files that were
 * never changed keep their time.
 */
const RESTORE = `set -e
[ -d "$1" ] || exit 0
put() { cp -p -- "$1" "$2.new"; touch -- "$2.new"; sync -- "$2.new"; mv -- "$2.new" "$2"; }
sum() { for file; do [ -e "$file" ] && sha256sum <"$file" || echo none; done; }
if [ "$(sum "$1/config" "$1/registries")" != "$(sum "$2" "$3")" ]; then
  put "$1/config" "$2"
  if [ -e "$1/registries" ]; then put "$1/registries" "$3"; else rm -f -- "$3"; fi
fi
rm -rf -- "$1.part"; mv -- "$1" "$1.part"; rm -r -- "$1.part"
rmdir --ignore-fail-on-non-empty -- "\${1%/*}"`;

function runScript(ctx: CallContext, writer: WriteRunner, script: string, tools: ReadTools) {
  const { configFile, registriesFile } = traitsOf(tools.desired.cluster.distribution);
  const argv = ['sh', '-s', '--', backupDirectory(tools), configFile, registriesFile];
  return writer.exec(ctx, { argv, stdin: `{\n${script}\n}\n`, sudo: true });
}

async function reconfigure(ctx: CallContext, node: Node, tools: WriteTools): Promise<void> {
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
  const files = tools.installedSettings.rewrite(present, desiredSettingsOf(node, tools));
  await runScript(ctx, writer, BACK_UP, tools);
  // This comes first: if the run ends here, its time shows that a restart is pending.
  await writer.write(ctx, { remotePath: configFile, content: files.config, mode: 0o600 });
  if (files.registries === null)
    await writer.exec(ctx, { argv: ['rm', '-f', '--', registriesFile], sudo: true });
  else if (files.registries !== present.registries)
    await writer.write(ctx, { remotePath: registriesFile, content: files.registries, mode: 0o600 });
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
  await writer.exec(ctx, {
    argv: ['systemctl', 'restart', '--no-block', '--', `${unit}.service`],
    sudo: true,
  });
}

async function restore(ctx: CallContext, node: Node, tools: WriteTools): Promise<void> {
  const writer = await tools.hosts.writer(ctx, targetOf(tools.desired, node));
  await runScript(ctx, writer, RESTORE, tools);
  await restartUnit(ctx, writer, node, tools);
}

async function hasBackup(ctx: CallContext, node: Node, tools: ReadTools): Promise<boolean> {
  const runner = await tools.hosts.reader(ctx, targetOf(tools.desired, node));
  return (await runner.read(ctx, existsCommand(backupDirectory(tools)))).exitCode === 0;
}

async function hasPreviousSettings(ctx: CallContext, step: Step, tools: ReadTools): Promise<CheckResult> {
  const node = nodeOf(step);
  const waitingFor = `the previous settings on ${node.hostname}`;
  if (await hasBackup(ctx, node, tools))
    return { state: 'pending', waitingFor, reason: 'it has the settings from this run' };
  if ((await readSettings(ctx, node, tools)).changedFiles.length > 0)
    return { state: 'pending', waitingFor, reason: 'it has not restarted yet' };
  return { state: 'met', evidence: 'restarted with the previous settings' };
}
