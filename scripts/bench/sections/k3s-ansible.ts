import { cp, mkdtemp, rename } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { CallContext } from '../../../src/main/platform/call-context.ts';
import { defaultVersions, packDistribution } from '../../../test/lab/distribution/pack.ts';
import type { Lab, LabHost } from '../../../test/lab/lab.ts';
import { resetHosts, withHosts } from '../bench-lab.ts';
import { runOnControlNode } from '../comparisons.ts';
import { ratios } from '../metrics.ts';
import { newMuster, type Workspace } from '../muster.ts';
import { alternate, type Section, waitForIdle } from '../section.ts';

/** The stand-in for K3s, installed by Muster and by k3s-ansible. That needs ansible-core 2.15 and its collections on the PATH. */
export const k3sAnsible: Section = {
  name: 'k3s-ansible',
  title: 'install of K3s on 3 servers and 2 agents, compared with k3s-ansible (needs --k3s-ansible)',
  measure: async (ctx, { directory }, options) => {
    const checkout = options.k3sAnsible;
    if (checkout === undefined) return [];
    const bundle = await packDistribution(ctx, { distribution: 'k3s', version: defaultVersions.k3s });
    const workspace = { directory, bundle, distribution: 'k3s' } as const;
    return withHosts(ctx, { servers: 3, agents: 2 }, async (lab) => {
      const onFreshHosts = (name: string, install: () => Promise<number>) => async () => {
        await resetHosts(ctx, lab);
        await waitForIdle(ctx, options);
        const seconds = await install();
        ctx.progress({ text: `${name}: ${seconds.toFixed(1)} s` });
        return seconds;
      };
      const { first, second } = await alternate(
        options.longRepeats,
        onFreshHosts('muster up', async () => {
          const muster = await newMuster(workspace, lab);
          return (await muster.run(ctx, ['up', muster.site, ...muster.accept])).seconds;
        }),
        onFreshHosts('k3s-ansible', () => installWithPeer(ctx, workspace, lab, resolve(checkout))),
      );
      return [
        { name: 'Install K3s 3 + 2', unit: 's', values: first },
        { name: '  k3s-ansible, until all nodes are Ready', unit: 's', values: second },
        { name: '  ratio', unit: '×', values: ratios(first, second), target: { atMost: 0.5 } },
      ];
    });
  },
};

/** @returns seconds. */
async function installWithPeer(
  ctx: CallContext,
  workspace: Workspace,
  lab: Lab,
  checkout: string,
): Promise<number> {
  const airgap = await mkdtemp(join(workspace.directory, 'airgap-'));
  await cp(workspace.bundle, airgap, { recursive: true });
  await rename(join(airgap, 'install.sh'), join(airgap, 'k3s-install.sh'));
  const group = (role: LabHost['role']) => ({
    hosts: Object.fromEntries(
      lab.hosts
        .filter((host) => host.role === role)
        .map(({ name, address }) => [name, { ansible_host: address }]),
    ),
  });
  const vars = {
    k3s_version: defaultVersions.k3s,
    api_endpoint: lab.host('server-1').address,
    token: crypto.randomUUID(),
    airgap_dir: airgap,
    kubeconfig: join(airgap, 'kubeconfig'),
  };
  const { seconds } = await runOnControlNode(ctx, workspace, lab, {
    argv: ['ansible-playbook', join(checkout, 'playbooks', 'site.yml')],
    inventory: JSON.stringify({
      k3s_cluster: { children: { server: group('server'), agent: group('agent') }, vars },
    }),
    env: { ANSIBLE_ROLES_PATH: join(checkout, 'roles') },
  });
  const start = performance.now();
  const count = () => lab.sh('server-1', "k3s kubectl get nodes --no-headers | grep -c ' Ready' || true");
  while (Number(await count()) < lab.hosts.length) await ctx.clock.sleep(500, ctx.signal);
  return seconds + (performance.now() - start) / 1000;
}
