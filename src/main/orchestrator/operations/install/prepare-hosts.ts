import type { StepId } from '../../../../shared/model/ids.ts';
import { hostBeforeSchema } from '../../../../shared/model/run.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import { catCommand, existsCommand, presentCommand } from '../../../ports/commands.ts';
import type { HostsEntry } from '../../../ports/playbook-runner.ts';
import type {
  ApplyResult,
  ChangingPhase,
  CheckResult,
  Desired,
  ReadTools,
  Step,
  UndoStep,
  WriteTools,
} from '../../engine/phase.ts';
import { runPlaybook } from '../../phases/distribution-node.ts';
import { previewPlaybook } from '../../phases/preview-playbook.ts';
import { inOneBatch, nodeOf, targetOf } from '../../phases/steps.ts';
import { playbookFinished } from '../../waits/playbook-finished.ts';

/** The last file that the playbook `prepare_hosts` writes. */
const SYSCTL_FILE = '/etc/sysctl.d/90-muster.conf';
/** All files that the playbook writes. A rollback deletes the saved original state last. */
const WRITTEN_FILES = [
  SYSCTL_FILE,
  '/etc/modules-load.d/90-muster.conf',
  '/etc/NetworkManager/conf.d/90-muster.conf',
  '/var/lib/muster/hosts.before',
  '/var/lib/muster/before.json',
  '/var/lib/muster/directories.json',
];
const HOSTS_BEGIN = '# BEGIN Muster:';
const HOSTS_END = '# END Muster:';

/**
 * The original settings are saved on the host. A run that adds a node also changes the hosts of the running cluster; on those, a
 * rollback restores the previous names and keeps the kernel settings.
 */
export const prepareHosts: ChangingPhase = {
  kind: 'change',
  changes: 'hosts',
  id: 'prepare-hosts',
  timeout: { seconds: 300, secondsPerStep: 20 },
  title: 'Prepare hosts',
  purpose: 'Load kernel modules, set kernel parameters, and add the nodes to /etc/hosts.',
  undo: "Restores the host's previous kernel settings and /etc/hosts.",
  skipWarning: 'Skip this phase only if the kernel settings and /etc/hosts are already set up on all hosts.',
  plan: (desired) => inOneBatch('prepare-hosts', desired.nodes, (node) => `Prepare ${node.hostname}`),
  verify: hostIsPrepared,
  preview: (ctx, batch, tools) => previewPlaybook(ctx, batch, tools, { playbook: 'prepare_hosts' }),
  run: (ctx, batch, tools) => runPlaybook(ctx, batch, tools, { playbook: 'prepare_hosts' }),
  before: async (ctx, step, tools) => {
    const runner = await tools.hosts.reader(ctx, targetOf(tools.desired, nodeOf(step)));
    const written = await runner.read(ctx, presentCommand(WRITTEN_FILES));
    const hosts = await runner.read(ctx, catCommand('/etc/hosts'));
    return { prepared: written.stdout.trim() !== '', names: namesIn(hosts.stdout) };
  },
  rollback: {
    planUndo: (before) =>
      hostBeforeSchema.parse(before).prepared
        ? {
            action: 'restore',
            description: 'Restores the node names in /etc/hosts. Kernel settings are kept.',
          }
        : { action: 'restore' },
    isUndone: async (ctx, step, tools) => {
      const idle = await playbookFinished(
        ctx,
        await tools.hosts.reader(ctx, targetOf(tools.desired, nodeOf(step))),
      );
      if (idle.state !== 'met') return idle;
      const { prepared, names } = hostBeforeSchema.parse(step.before);
      return prepared ? namesAreRestored(ctx, step, tools, names) : hostIsRestored(ctx, step, tools);
    },
    undo: restoreHosts,
  },
};

async function restoreHosts(
  ctx: CallContext,
  batch: readonly UndoStep[],
  tools: WriteTools,
): Promise<ReadonlyMap<StepId, ApplyResult>> {
  const results = new Map<StepId, ApplyResult>();
  const groups = Map.groupBy(batch, ({ before }) => JSON.stringify(hostBeforeSchema.parse(before)));
  for (const [before, steps] of groups) {
    const { prepared, names } = hostBeforeSchema.parse(JSON.parse(before));
    const options = prepared
      ? ({ playbook: 'restore_names', names } as const)
      : ({ playbook: 'restore_hosts' } as const);
    for (const [id, result] of await runPlaybook(ctx, steps, tools, options)) results.set(id, result);
  }
  return results;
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

/** The entries between Muster's markers in a hosts file. */
function namesIn(hostsFile: string): HostsEntry[] {
  const lines = hostsFile.split('\n');
  const begin = lines.findIndex((line) => line.startsWith(HOSTS_BEGIN));
  const end = lines.findIndex((line, index) => index > begin && line.startsWith(HOSTS_END));
  if (begin === -1 || end === -1) return [];
  return lines.slice(begin + 1, end).flatMap((line) => {
    const [address, name] = line.trim().split(/\s+/);
    return address === undefined || name === undefined ? [] : [{ name, address }];
  });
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
  const waitingFor = `${node.hostname} to be prepared`;
  const runner = await tools.hosts.reader(ctx, targetOf(tools.desired, node));
  const settings = await runner.read(ctx, existsCommand(SYSCTL_FILE));
  if (settings.exitCode !== 0) return { state: 'pending', waitingFor, reason: `${SYSCTL_FILE} is missing` };
  const forwarding = await runner.read(ctx, catCommand('/proc/sys/net/ipv4/ip_forward'));
  if (forwarding.stdout.trim() !== '1')
    return { state: 'pending', waitingFor, reason: 'IP forwarding is off' };
  const hosts = await runner.read(ctx, catCommand('/etc/hosts'));
  const missing = firstMissingName(hosts.stdout, tools.desired);
  if (missing !== null)
    return { state: 'pending', waitingFor, reason: `/etc/hosts does not list ${missing}` };
  return { state: 'met', evidence: 'kernel settings and /etc/hosts are set' };
}

/** The first node that the hosts file does not list with its address. */
function firstMissingName(hostsFile: string, desired: Desired): string | null {
  const entries = new Set(
    hostsFile.split('\n').flatMap((line) => {
      const [address, ...names] = line.replace(/#.*/, '').trim().split(/\s+/);
      return names.map((name) => `${address} ${name}`);
    }),
  );
  return desired.nodes.find((node) => !entries.has(`${node.internalIp} ${node.hostname}`))?.hostname ?? null;
}
