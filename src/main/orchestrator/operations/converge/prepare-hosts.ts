import { type NodeChange, removedNames } from '../../../../shared/model/change.ts';
import { MusterError } from '../../../../shared/model/error.ts';
import type { StepId } from '../../../../shared/model/ids.ts';
import { stayingNodes } from '../../../../shared/model/node.ts';
import { hostBeforeSchema } from '../../../../shared/model/run.ts';
import { describeFixes, type HostFixes, hostFixes } from '../../../../shared/rules/cluster/host-fixes.ts';
import { factsScopeOf } from '../../../../shared/rules/cluster/host-needs.ts';
import { isOccupied } from '../../../../shared/rules/cluster/lifecycle.ts';
import { leavingNames } from '../../../../shared/rules/converge/plan-changes.ts';
import {
  HOSTS_BEGIN,
  HOSTS_END,
  type HostsEntry,
  hostsFileProblem,
  namesIn,
  namesOf,
} from '../../../../shared/rules/hosts/hosts-file.ts';
import { sysctlFile } from '../../../../shared/rules/hosts/playbooks.ts';
import { phaseText } from '../../../../shared/words/phases.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import { catCommand, catEachCommand, presentCommand } from '../../../ports/commands.ts';
import type {
  ApplyResult,
  ChangingPhase,
  CheckResult,
  PhaseRollback,
  ReadTools,
  Step,
  UndoStep,
  WriteTools,
} from '../../engine/phase.ts';
import { runPlaybook } from '../../phases/distribution-node.ts';
import { previewPlaybook } from '../../phases/preview-playbook.ts';
import { keptWhileInstalled } from '../../phases/roll-back-nodes.ts';
import { applyEach, changedNodes, currentNodes, inOneBatch, nodeOf, targetOf } from '../../phases/steps.ts';
import { playbookFinished } from '../../waits/playbook-finished.ts';

const BRIDGE_FILTER = '/proc/sys/net/bridge/bridge-nf-call-iptables';
const PACKAGES_RECORD = '/var/lib/muster/packages.json';

/** All files that the playbook writes. A rollback deletes the saved original state last. */
const WRITTEN_FILES = [
  sysctlFile,
  '/etc/modules-load.d/90-muster.conf',
  '/etc/NetworkManager/conf.d/90-muster.conf',
  PACKAGES_RECORD,
  '/var/lib/muster/swap.json',
  '/var/lib/muster/hosts.before',
  '/var/lib/muster/before.json',
  '/var/lib/muster/directories.json',
];

const restoreSettings: PhaseRollback = {
  planUndo: (before) => {
    const { prepared, packageInstalls } = hostBeforeSchema.parse(before);
    if (!prepared) return { action: 'restore' };
    const removal = packageInstalls === undefined ? '' : ', and removes the new packages';
    return {
      action: 'restore',
      description: `Restores the node names in /etc/hosts${removal}. Kernel settings are kept.`,
    };
  },
  isUndone: async (ctx, step, tools) => {
    const idle = await playbookFinished(
      ctx,
      await tools.hosts.reader(ctx, targetOf(tools.desired, nodeOf(step))),
    );
    if (idle.state !== 'met') return idle;
    const { prepared, names, packageInstalls } = hostBeforeSchema.parse(step.before);
    if (!prepared) return hostIsRestored(ctx, step, tools);
    if (packageInstalls === undefined || (await countPackageInstalls(ctx, step, tools)) <= packageInstalls)
      return namesAreRestored(ctx, step, tools, names);
    const waitingFor = `the new packages on ${nodeOf(step).hostname} to be removed`;
    return { state: 'pending', waitingFor, reason: 'they are installed' };
  },
  undo: restoreHosts,
};

/** Its kernel settings are kept anyway, and its node names must be restored. */
function wasPreparedMember(step: UndoStep, tools: ReadTools): boolean {
  return hostBeforeSchema.parse(step.before).prepared && isOccupied(tools.nodeById(nodeOf(step).id).status);
}

/**
 * The original settings are saved on the host. A run that adds a node also changes the hosts of the running cluster; on those, a
 * rollback restores the previous names, removes this run's packages, and keeps the kernel settings.
 */
export const prepareHosts: ChangingPhase = {
  kind: 'change',
  changes: 'hosts',
  ...phaseText.prepareHosts,
  id: 'prepare-hosts',
  timeout: { seconds: 300, secondsPerStep: 20 },
  plan: (desired) =>
    inOneBatch(
      'prepare-hosts',
      desired.changes === undefined
        ? desired.nodes
        : changedNodes(desired, 'prepare', 'join-servers', 'join-agents', 'join-former-servers'),
      (node) => `Prepare ${node.hostname}`,
    ),
  verify: hostIsPrepared,
  preview: (ctx, batch, tools) => previewPlaybook(ctx, batch, tools, { playbook: 'prepare_hosts' }),
  run: prepare,
  before: async (ctx, step, tools) => {
    const runner = await tools.hosts.reader(ctx, targetOf(tools.desired, nodeOf(step)));
    const written = await runner.read(ctx, presentCommand(WRITTEN_FILES));
    const hosts = await runner.read(ctx, catCommand('/etc/hosts'));
    const prepared = written.stdout.trim() !== '';
    const { facts } = tools.nodeById(nodeOf(step).id);
    const mayInstall = tools.desired.cluster.packages !== undefined || facts?.missingCommands.length !== 0;
    return {
      prepared,
      names: namesIn(hosts.stdout),
      ...(prepared && mayInstall && { packageInstalls: await countPackageInstalls(ctx, step, tools) }),
    };
  },
  rollback: keptWhileInstalled(restoreSettings, wasPreparedMember),
};

const PARALLEL_HOSTS = 50;

/** Adding or removing one node changes /etc/hosts on all others. That takes one command each; Ansible would take seconds. */
async function prepare(
  ctx: CallContext,
  batch: readonly Step[],
  tools: WriteTools,
): Promise<ReadonlyMap<StepId, ApplyResult>> {
  const enabled = await applyEach(batch, PARALLEL_HOSTS, (step) => enableService(ctx, step, tools));
  const installed = new Set(changedNodes(tools.desired, 'prepare').map(({ id }) => id));
  const others = batch.filter((step) => !installed.has(nodeOf(step).id));
  const runOn = (steps: readonly Step[]) => runPlaybook(ctx, steps, tools, { playbook: 'prepare_hosts' });
  const unprepared: Step[] = [];
  const [results, edited] = await Promise.all([
    runOn(others),
    applyEach(
      batch.filter((step) => !others.includes(step)),
      PARALLEL_HOSTS,
      async (step) => {
        await replaceNames(ctx, step, tools);
        if ((await hostIsPrepared(ctx, step, tools)).state !== 'met') unprepared.push(step);
      },
    ),
  ]);
  return new Map([
    ...results,
    ...edited,
    ...(await runOn(unprepared)),
    ...[...enabled].filter(([, { ok }]) => !ok),
  ]);
}

/** The install playbook would enable it too, but needs the bundle and may restart the service. */
async function enableService(ctx: CallContext, step: Step, tools: WriteTools): Promise<void> {
  const node = tools.nodeById(nodeOf(step).id);
  const units = node.facts === null ? [] : hostFixes(tools.desired.cluster, node, node.facts).disabledUnits;
  if (units.length === 0) return;
  const writer = await tools.hosts.writer(ctx, targetOf(tools.desired, node));
  await writer.exec(ctx, { argv: ['systemctl', 'enable', '--', ...units], sudo: true });
}

/** Does nothing if Muster's section is missing, or the file cannot be replaced because it is a mount. */
async function replaceNames(ctx: CallContext, step: Step, tools: WriteTools): Promise<void> {
  const writer = await tools.hosts.writer(ctx, targetOf(tools.desired, nodeOf(step)));
  if (namesIn((await writer.read(ctx, catCommand('/etc/hosts'))).stdout).length === 0) return;
  const nodes = stayingNodes(currentNodes(tools));
  const names = nodes.map(({ hostname }) => hostname);
  const entries = nodes.map(({ internalIp, hostname }) =>
    [internalIp, ...namesOf(hostname, names)].join(' '),
  );
  const script = [
    `/^${HOSTS_BEGIN}/,/^${HOSTS_END}/{`,
    `/^${HOSTS_BEGIN}/a\\\n${entries.join('\\\n')}`,
    `/^${HOSTS_BEGIN}\\|^${HOSTS_END}/!d`,
    '}',
  ];
  const argv = ['sed', '--in-place', '--follow-symlinks', '--file=-', '/etc/hosts'];
  await writer.exec(ctx, { argv, stdin: `${script.join('\n')}\n`, sudo: true, allowExit: [4] });
}

async function restoreHosts(
  ctx: CallContext,
  batch: readonly UndoStep[],
  tools: WriteTools,
): Promise<ReadonlyMap<StepId, ApplyResult>> {
  const results = new Map<StepId, ApplyResult>();
  const groups = Map.groupBy(batch, ({ before }) => JSON.stringify(hostBeforeSchema.parse(before)));
  for (const [before, steps] of groups) {
    const { prepared, names, packageInstalls } = hostBeforeSchema.parse(JSON.parse(before));
    const options = prepared
      ? ({
          playbook: 'restore_names',
          names,
          ...(packageInstalls !== undefined && { packageInstalls }),
        } as const)
      : ({ playbook: 'restore_hosts' } as const);
    for (const [id, result] of await runPlaybook(ctx, steps, tools, options)) results.set(id, result);
  }
  return results;
}

/** The record is a JSON list with one list of packages per install. */
export async function countPackageInstalls(ctx: CallContext, step: Step, tools: ReadTools): Promise<number> {
  const runner = await tools.hosts.reader(ctx, targetOf(tools.desired, nodeOf(step)));
  const { stdout } = await runner.read(ctx, catCommand(PACKAGES_RECORD));
  return Math.max(0, stdout.split('[').length - 2);
}

async function namesAreRestored(
  ctx: CallContext,
  step: Step,
  tools: ReadTools,
  names: readonly HostsEntry[],
): Promise<CheckResult> {
  const node = nodeOf(step);
  const runner = await tools.hosts.reader(ctx, targetOf(tools.desired, node));
  const { stdout } = await runner.read(ctx, catCommand('/etc/hosts'));
  if (JSON.stringify(namesIn(stdout)) === JSON.stringify(names))
    return { state: 'met', evidence: '/etc/hosts lists the same nodes as before this run' };
  return {
    state: 'pending',
    waitingFor: `the node names on ${node.hostname} to be restored`,
    reason: '/etc/hosts lists other nodes',
  };
}

/** The playbook verifies the restored values before it deletes the saved ones, so their absence shows that it succeeded. */
async function hostIsRestored(ctx: CallContext, step: Step, tools: ReadTools): Promise<CheckResult> {
  const node = nodeOf(step);
  const waitingFor = `the settings of ${node.hostname} to be restored`;
  const runner = await tools.hosts.reader(ctx, targetOf(tools.desired, node));
  const present = await runner.read(ctx, presentCommand(WRITTEN_FILES));
  const [left] = present.stdout.split('\n').filter((path) => path !== '');
  if (left !== undefined) return { state: 'pending', waitingFor, reason: `${left} still exists` };
  const hosts = await runner.read(ctx, catCommand('/etc/hosts'));
  if (hosts.stdout.includes(HOSTS_BEGIN))
    return { state: 'pending', waitingFor, reason: '/etc/hosts still lists the nodes' };
  return { state: 'met', evidence: 'kernel settings and /etc/hosts restored' };
}

async function hostIsPrepared(ctx: CallContext, step: Step, tools: ReadTools): Promise<CheckResult> {
  const node = nodeOf(step);
  const runner = await tools.hosts.reader(ctx, targetOf(tools.desired, node));
  const { stdout } = await runner.read(
    ctx,
    catEachCommand([sysctlFile, '/proc/sys/net/ipv4/ip_forward', BRIDGE_FILTER, '/etc/hosts']),
  );
  const [settings = '', forwarding = '', bridge = '', hosts = ''] = stdout.split('\0');
  const nodes = currentNodes(tools);
  const reason =
    kernelProblem(settings, forwarding.trim(), bridge.trim()) ??
    hostsFileProblem(hosts, stayingNodes(nodes), [
      ...leavingNames(nodes),
      ...removedForGood(tools.desired.changes),
    ]);
  const waitingFor = `${node.hostname} to be prepared`;
  if (reason !== null) return { state: 'pending', waitingFor, reason };
  const fixes = describeFixes(await pendingFixes(ctx, step, tools));
  if (fixes.length === 0) return { state: 'met', evidence: 'kernel settings and /etc/hosts are set' };
  if (step.appliedAt === null)
    return { state: 'pending', waitingFor, reason: `still to do: ${fixes.join(', ')}` };
  const message = `These changes on ${node.hostname} did not take effect: ${fixes.join(', ')}.`;
  const fix =
    'Check the warnings in the log, and whether a service on the host, such as tuned or Puppet, reverts the changes.';
  return { state: 'failed', error: new MusterError('node-failed', message, { fix }) };
}

/** Without br_netfilter there is no value. Preflight warns about that, because some CNIs do not need the module. */
function kernelProblem(settings: string, forwarding: string, bridge: string): string | null {
  if (settings === '') return `${sysctlFile} is missing`;
  if (forwarding !== '1') return 'IP forwarding is off';
  return bridge === '0' ? 'bridged traffic does not pass through iptables' : null;
}

/** The host is inspected again only if its facts from the start of the run call for a fix. */
async function pendingFixes(ctx: CallContext, step: Step, tools: ReadTools): Promise<HostFixes> {
  const { cluster } = tools.desired;
  const node = tools.nodeById(nodeOf(step).id);
  const saved = node.facts && hostFixes(cluster, node, node.facts);
  if (saved !== null && describeFixes(saved).length === 0) return saved;
  const facts = await tools.hosts.facts(ctx, targetOf(tools.desired, node), factsScopeOf(cluster, node));
  return hostFixes(cluster, node, facts);
}

/** A dead node is removed before the hosts are prepared, so a resumed run no longer has it among its nodes. */
function removedForGood(changes: readonly NodeChange[] = []): readonly string[] {
  return removedNames(changes.filter(({ nextRole }) => nextRole === undefined));
}
