import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { exportInventory } from '../../../src/main/ansible/inventory.ts';
import type { CallContext } from '../../../src/main/platform/call-context.ts';
import { bundleDirectory } from '../../../test/integration/ansible-bundle.ts';
import { openAnsibleHarness, playbooksDirectory } from '../../../test/integration/ansible-lab.ts';
import { createCgroup, limitCpu } from '../../../test/lab/cgroups.ts';
import type { Lab } from '../../../test/lab/lab.ts';
import { labCgroup } from '../../../test/lab/paths.ts';
import { aCluster } from '../../../test/support/ansible-fixtures.ts';
import { withHosts } from '../bench-lab.ts';
import { runOnControlNode } from '../comparisons.ts';
import { type Metric, ratios } from '../metrics.ts';
import type { Workspace } from '../muster.ts';
import { addCpuTime, alternate, type BenchOptions, type Section, waitForIdle } from '../section.ts';

const LAPTOP_CORES = 4;

/** `prepare_hosts` on prepared hosts. */
export const playbooks: Section = {
  name: 'playbooks',
  title: 'one playbook on 1 and on 20 hosts, compared with ansible-playbook on a control node',
  measure: async (ctx, workspace, options) => [
    ...(await withHosts(ctx, { servers: 1, agents: 0 }, (lab) =>
      compare(ctx, lab, { workspace, options, atMost: 1.1 }),
    )),
    ...(await withHosts(ctx, { servers: 3, agents: 17 }, (lab) =>
      compare(ctx, lab, { workspace, options, atMost: 0.7 }),
    )),
  ],
};

async function compare(
  ctx: CallContext,
  lab: Lab,
  {
    workspace,
    options,
    atMost,
  }: { readonly workspace: Workspace; readonly options: BenchOptions; readonly atMost: number },
): Promise<readonly Metric[]> {
  const bench = await openAnsibleHarness(lab);
  const hosts = lab.hosts.map(({ name }) => bench.host(name));
  const nodes = hosts.map(({ node }) => node);
  const common = { cluster: aCluster(), bundleDirectory };
  const inventory = exportInventory({
    ...common,
    nodes,
    targetOf: ({ hostname }) => bench.host(hostname).target,
  });
  const argv = ['ansible-playbook', join(playbooksDirectory, 'prepare_hosts.yml')];
  const onHosts = async () => {
    const start = performance.now();
    const result = await bench.runner.run(
      { ...ctx, progress: () => undefined },
      { ...common, playbook: 'prepare_hosts', hosts, allNodes: nodes },
      () => undefined,
    );
    for (const { error } of result.hosts.values()) if (error !== null) throw new Error(error.message);
    return (performance.now() - start) / 1000;
  };
  const onControlNode = async () =>
    (await runOnControlNode(ctx, workspace, lab, { argv, inventory })).seconds;
  const sentPerHost = () => bench.uploads.splice(0).reduce((sum, bytes) => sum + bytes, 0) / hosts.length;
  try {
    await waitForIdle(ctx, options);
    const cold = await onHosts();
    const sent = sentPerHost();
    const cpu: Record<'muster' | 'controlNode', number[]> = { muster: [], controlNode: [] };
    const { first, second } = await alternate(
      options.shortRepeats,
      addCpuTime(cpu.muster, onHosts),
      addCpuTime(cpu.controlNode, onControlNode),
    );
    const scaled =
      hosts.length + LAPTOP_CORES > availableParallelism() && hosts.length > 1
        ? await withOwnCores(lab, () => alternate(options.longRepeats, onHosts, onControlNode))
        : null;
    return [
      { name: `One playbook, hosts: ${hosts.length}`, unit: 's', values: first },
      { name: '  from a control node', unit: 's', values: second },
      ...ratioMetrics(ratios(first, second), scaled && ratios(scaled.first, scaled.second), atMost),
      { name: '  CPU time on the laptop', unit: 's', values: cpu.muster },
      { name: '  CPU time on the control node', unit: 's', values: cpu.controlNode },
      { name: '  first time, with login and upload', unit: 's', values: [cold] },
      { name: '  sent per host, first time', unit: 'kB', values: [sent / 1000], target: { atMost: 3000 } },
      { name: '  sent per host, later', unit: 'B', values: [sentPerHost()], target: { atMost: 0 } },
    ];
  } finally {
    await bench.dispose();
  }
}

/** The target applies to the scale model if there is one. */
function ratioMetrics(shared: readonly number[], scaled: readonly number[] | null, atMost: number): Metric[] {
  const metric: Metric = { name: '  ratio', unit: '×', values: shared };
  if (scaled === null) return [{ ...metric, target: { atMost } }];
  return [
    metric,
    { name: '  the same, each machine with its own cores', unit: '×', values: scaled, target: { atMost } },
  ];
}

/**
 * A scale model of a site: each host gets one share of this machine's CPU time, and this process, the laptop, gets four. On shared cores a
 * comparison only adds up CPU time, and hides that real hosts work in parallel. Everything slows down alike, so only ratios are meaningful.
 */
async function withOwnCores<T>(lab: Lab, work: () => Promise<T>): Promise<T> {
  const share = availableParallelism() / (lab.hosts.length + LAPTOP_CORES);
  for (const { name } of lab.hosts) await limitCpu(`${labCgroup(lab.name)}/${name}`, share);
  const group = `${labCgroup(lab.name)}/laptop`;
  await createCgroup(group);
  const laptop = await limitCpu(group, share * LAPTOP_CORES);
  const hierarchy = laptop.slice(0, -group.length);
  const memberships = readFileSync('/proc/self/cgroup', 'utf8');
  const [, original = '/'] =
    /^\d+:(?:\w+,)*cpu(?:,\w+)*:(.*)$/m.exec(memberships) ?? /^0::(.*)$/m.exec(memberships) ?? [];
  await writeFile(join(laptop, 'cgroup.procs'), String(process.pid));
  try {
    return await work();
  } finally {
    // Removing the lab kills every process in its groups.
    await writeFile(join(hierarchy, original, 'cgroup.procs'), String(process.pid));
  }
}
