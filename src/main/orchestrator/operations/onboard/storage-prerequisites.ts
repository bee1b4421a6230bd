import { z } from 'zod';
import { MusterError } from '../../../../shared/model/error.ts';
import type { Finding } from '../../../../shared/model/finding.ts';
import type { Node } from '../../../../shared/model/node.ts';
import { factsScopeOf } from '../../../../shared/rules/cluster/host-needs.ts';
import { isOccupied } from '../../../../shared/rules/cluster/lifecycle.ts';
import {
  checkLonghornHost,
  describeStorageFixes,
  hostNotChecked,
  type StorageFixes,
  storageFixes,
  unhealthyInLonghorn,
} from '../../../../shared/rules/onboard/longhorn-host.ts';
import { longhornText } from '../../../../shared/words/storage.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import { mapLimited } from '../../../platform/concurrency.ts';
import { ISCSI_MODULES, iscsiStateCommand } from '../../../ports/commands.ts';
import type { PackageChange } from '../../../ports/playbook-runner.ts';
import type {
  ChangingPhase,
  CheckResult,
  ReadTools,
  Step,
  UndoStep,
  WriteTools,
} from '../../engine/phase.ts';
import { isSkipped } from '../../engine/run-state.ts';
import { runPlaybook } from '../../phases/distribution-node.ts';
import { connectApi } from '../../phases/leave-cluster.ts';
import { listLonghornNodes, unmetCondition } from '../../phases/longhorn-objects.ts';
import { keptWhileInstalled } from '../../phases/roll-back-nodes.ts';
import { applyEach, inOneBatch, nodeOf, targetOf } from '../../phases/steps.ts';
import { playbookFinished } from '../../waits/playbook-finished.ts';
import { countPackageInstalls } from '../converge/prepare-hosts.ts';
import { checkedNodes, joiningNodes } from './component-check.ts';
import { type DaemonSet, exclusionOf } from './daemon-pod.ts';
import { checkStorage, findLonghornManager, readLonghornHost } from './storage.ts';

const PARALLEL_HOSTS = 20;

/** Pre-validation: Longhorn's health, and its prerequisites on the hosts that have not joined yet. */
export async function checkStoragePrerequisites(
  ctx: CallContext,
  tools: ReadTools,
): Promise<readonly Finding[]> {
  const { desired } = tools;
  if (desired.skippedPhases?.has(checkStorage.id) === true) return [];
  const api = await connectApi(ctx, tools);
  const manager = await findLonghornManager(ctx, api);
  if (manager === undefined) return [];
  const checked = checkedNodes(desired);
  const unhealthy = (await listLonghornNodes(ctx, api)).flatMap(({ metadata: { name }, status }) => {
    const problem = unmetCondition(status.conditions, ['Ready']);
    const isChecked = checked.some(({ hostname }) => hostname === name);
    return problem === null || isChecked ? [] : [unhealthyInLonghorn(name, problem)];
  });
  // A host that other tooling joins may not exist yet.
  const added = (desired.watchJoin === true ? [] : checked).filter(
    (node) => !isOccupied(node.status) && !isSkipped(desired, node.id) && getsManager(manager, node),
  );
  return [
    ...unhealthy,
    ...(await mapLimited(added, PARALLEL_HOSTS, (node) => checkNewHost(ctx, node, tools))).flat(),
  ];
}

/** A node that gets a required label only after it has joined is left to the storage check. */
function getsManager(manager: DaemonSet, { hostname, role, labels, taints }: Node): boolean {
  const builtIn = {
    'kubernetes.io/hostname': hostname,
    'kubernetes.io/os': 'linux',
    ...(role === 'server' && {
      'node-role.kubernetes.io/control-plane': 'true',
      'node-role.kubernetes.io/etcd': 'true',
    }),
  };
  return exclusionOf(manager, { labels: { ...builtIn, ...labels }, taints }) === null;
}

/** Other checks report a host that cannot be read, with the right fix. */
async function checkNewHost(ctx: CallContext, node: Node, tools: ReadTools): Promise<readonly Finding[]> {
  const { desired, hosts } = tools;
  const { cluster, fix = false } = desired;
  const { facts } = tools.nodeById(node.id);
  // Each rejected sudo password may count towards a lockout.
  if (facts?.sudo === 'denied') return [];
  try {
    const host = await readLonghornHost(ctx, node, tools);
    const packages = fix ? storageFixes(host).packages : [];
    const scope = { ...factsScopeOf(cluster, node), packages };
    const { missingPackages = [] } =
      packages.length === 0 ? {} : await hosts.facts(ctx, targetOf(desired, node), scope);
    const unavailable = missingPackages
      .filter(({ status }) => status === 'unavailable')
      .map(({ name }) => name);
    const listed = cluster.packages ?? [];
    return checkLonghornHost({ ...host, hostname: node.hostname, fix, listed, unavailable });
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof MusterError)) throw error;
    return [hostNotChecked(node.hostname, error.message)];
  }
}

const beforeSchema = z.object({
  packageInstalls: z.number(),
  startsIscsid: z.boolean(),
  /** The lines of `iscsiStateCommand`. */
  state: z.array(z.string()),
});

/** Only with the option `fix`, and only on the hosts that this run joins. */
export const fixStorage: ChangingPhase = {
  kind: 'change',
  changes: 'hosts',
  ...longhornText.fixPhase,
  id: 'fix-storage',
  timeout: { seconds: 600, secondsPerStep: 20 },
  plan: (desired) =>
    inOneBatch(
      'fix-storage',
      desired.fix === true ? joiningNodes(desired) : [],
      (node) => `Fix Longhorn's prerequisites on ${node.hostname}`,
    ),
  verify: isFixed,
  before: async (ctx, step, tools) => ({
    packageInstalls: await countPackageInstalls(ctx, step, tools),
    startsIscsid: (await pendingFixes(ctx, step, tools)).startsIscsid,
    state: await readState(ctx, step, tools),
  }),
  run: (ctx, batch, tools) => applyEach(batch, PARALLEL_HOSTS, (step) => fixHost(ctx, step, tools)),
  rollback: keptWhileInstalled({
    isUndone: isRestored,
    undo: (ctx, batch, tools) => applyEach(batch, PARALLEL_HOSTS, (step) => restoreHost(ctx, step, tools)),
  }),
};

async function pendingFixes(ctx: CallContext, step: Step, tools: ReadTools): Promise<StorageFixes> {
  return storageFixes(await readLonghornHost(ctx, nodeOf(step), tools));
}

async function isFixed(ctx: CallContext, step: Step, tools: ReadTools): Promise<CheckResult> {
  const node = nodeOf(step);
  const manager = await findLonghornManager(ctx, await connectApi(ctx, tools));
  if (manager === undefined || !getsManager(manager, node))
    return { state: 'met', evidence: 'Longhorn will not run on this node' };
  const fixes = describeStorageFixes(await pendingFixes(ctx, step, tools)).join(', ');
  if (fixes === '') return { state: 'met', evidence: 'nothing is left that Muster can fix' };
  if (step.appliedAt === null)
    return { state: 'pending', waitingFor: `${node.hostname} to be ready for Longhorn`, reason: fixes };
  const message = `These changes on ${node.hostname} did not take effect: ${fixes}.`;
  const fix = 'Run `systemctl status iscsid` on the host, and check the warnings in the log.';
  return { state: 'failed', error: new MusterError('node-failed', message, { fix }) };
}

async function changePackages(ctx: CallContext, step: Step, tools: WriteTools, packageChange: PackageChange) {
  const results = await runPlaybook(ctx, [step], tools, { playbook: 'change_packages', packageChange });
  for (const result of results.values()) if (!result.ok) throw result.error;
}

async function fixHost(ctx: CallContext, step: Step, tools: WriteTools): Promise<void> {
  const { packages, startsIscsid } = await pendingFixes(ctx, step, tools);
  if (packages.length > 0) await changePackages(ctx, step, tools, { state: 'present', names: [...packages] });
  if (!startsIscsid) return;
  const writer = await tools.hosts.writer(ctx, targetOf(tools.desired, nodeOf(step)));
  // The module must be loaded first (Longhorn docs: installation requirements). After a reboot, open-iscsi loads it.
  await writer.exec(ctx, { argv: ['modprobe', 'iscsi_tcp'], sudo: true });
  await writer.exec(ctx, { argv: ['systemctl', 'enable', '--now', 'iscsid.service'], sudo: true });
}

async function readState(ctx: CallContext, step: Step, tools: ReadTools): Promise<string[]> {
  const runner = await tools.hosts.reader(ctx, targetOf(tools.desired, nodeOf(step)));
  return (await runner.read(ctx, iscsiStateCommand())).stdout.split('\n').filter((line) => line !== '');
}

function namesOf(kind: 'active' | 'enabled' | 'loaded' | 'configured', lines: readonly string[]): string[] {
  return lines.flatMap((line) => (line.startsWith(`${kind} `) ? [line.slice(kind.length + 1)] : []));
}

/** What differs from before this run. Units and modules count only if the run started iscsid: other software may use it too. */
async function readChanges(ctx: CallContext, step: UndoStep, tools: ReadTools) {
  const { packageInstalls, startsIscsid, state } = beforeSchema.parse(step.before);
  const now = startsIscsid ? await readState(ctx, step, tools) : state;
  const added = now.filter((line) => !state.includes(line));
  const lost = state.filter((line) => !now.includes(line));
  return {
    hasPackages: (await countPackageInstalls(ctx, step, tools)) > packageInstalls,
    started: namesOf('active', added),
    enabled: namesOf('enabled', added),
    disabled: namesOf('enabled', lost),
    loaded: ISCSI_MODULES.filter((name) => namesOf('loaded', added).includes(name)),
  };
}

/** A module that is in use stays loaded, so modules are not checked. */
async function isRestored(ctx: CallContext, step: UndoStep, tools: ReadTools): Promise<CheckResult> {
  const node = nodeOf(step);
  const idle = await playbookFinished(ctx, await tools.hosts.reader(ctx, targetOf(tools.desired, node)));
  if (idle.state !== 'met') return idle;
  const { hasPackages, started, enabled, disabled } = await readChanges(ctx, step, tools);
  const [unit] = [...started, ...enabled, ...disabled];
  if (!hasPackages && unit === undefined) return { state: 'met', evidence: 'packages and iscsid restored' };
  const reason = hasPackages ? 'the new packages are installed' : `${unit} is not as it was before`;
  return { state: 'pending', waitingFor: `${node.hostname} to be restored`, reason };
}

async function restoreHost(ctx: CallContext, step: UndoStep, tools: WriteTools): Promise<void> {
  const { packageInstalls: keep, state } = beforeSchema.parse(step.before);
  const writer = await tools.hosts.writer(ctx, targetOf(tools.desired, nodeOf(step)));
  const systemctl = async (verb: string, units: readonly string[]) => {
    if (units.length > 0) await writer.exec(ctx, { argv: ['systemctl', verb, '--', ...units], sudo: true });
  };
  const { hasPackages, started, enabled, loaded } = await readChanges(ctx, step, tools);
  await systemctl('stop', started);
  await systemctl('disable', enabled);
  // Disabling the service may also disable its socket.
  await systemctl('enable', (await readChanges(ctx, step, tools)).disabled);
  const purgeExcept = namesOf('configured', state);
  if (hasPackages) await changePackages(ctx, step, tools, { state: 'restored', keep, purgeExcept });
  for (const name of loaded) {
    const { exitCode } = await writer.exec(ctx, { argv: ['rmmod', name], sudo: true, allowExit: [1] });
    if (exitCode !== 0) ctx.log.warn(longhornText.moduleStays(name, nodeOf(step).hostname));
  }
}
