import { expect, onTestFinished, test } from 'vitest';
import { createLab, removeLab } from '../lab/lab.ts';
import { cliFor, siteFor } from '../support/cli-lab.ts';
import { etcdOn } from '../support/etcd-on-host.ts';

const name = `test-five-${process.pid}`;
const dataDir = '/var/lib/rancher/rke2';
const kubectl = `${dataDir}/bin/kubectl --kubeconfig /etc/rancher/rke2/rke2.yaml`;

test.skipIf(process.getuid?.() !== 0)(
  'two of five RKE2 servers get new disks and join the same cluster again',
  async () => {
    onTestFinished(() => removeLab(name));
    const lab = await createLab({ name, servers: 5, agents: 0 });
    const cli = await cliFor(lab);
    onTestFinished(() => cli.dispose());
    const site = await siteFor(lab, cli, { distribution: 'rke2', user: 'keyed' });
    const up = async () => {
      const { code, stdout, stderr } = await cli.run(['up', site]);
      expect(code, stdout.slice(-2000) + stderr).toBe(0);
    };
    await up();
    await lab.sh('server-1', `${kubectl} create configmap orders --from-literal=count=42`);

    const rebuilt = ['server-1', 'server-4'];
    await Promise.all(rebuilt.map((host) => lab.reset(host)));
    await up();
    for (const host of rebuilt) {
      expect(await lab.sh(host, `${kubectl} get configmap orders -o jsonpath={.data.count}`)).toBe('42');
    }
    expect(await etcdOn(lab, 'server-2', dataDir).members()).toHaveLength(5);

    // With the first API frozen, the next server answers for the cluster.
    await lab.sh('server-1', 'pkill -STOP -x kube-apiserver');
    expect(await cli.run(['check', site])).toMatchObject({
      code: 0,
      stdout: expect.not.stringContaining('are unknown'),
    });
  },
);
