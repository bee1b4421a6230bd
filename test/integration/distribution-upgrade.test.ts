import { describe, expect, onTestFinished, test } from 'vitest';
import { defaultVersions } from '../lab/distribution/pack.ts';
import { createLab, removeLab } from '../lab/lab.ts';
import { ManualCluster, until } from '../lab/manual-cluster.ts';

describe.skipIf(process.getuid?.() !== 0)(
  'upgrading the stand-in (skipped without root: hosts need it)',
  () => {
    test.each([
      ['rke2', 'v1.33.8+rke2r1'],
      ['k3s', 'v1.33.8+k3s1'],
    ] as const)(
      '%s serves the next minor version when its restart returns, and keeps its pods',
      async (distribution, old) => {
        const name = `test-upgrade-${process.pid}`;
        onTestFinished(() => removeLab(name));
        const lab = await createLab({ name, servers: 1, agents: 0 });
        const manual = new ManualCluster(lab, distribution);
        const kubectl = (words: string) => manual.kubectl('server-1', words);
        const served = async () => JSON.parse(await kubectl('get --raw /version')).gitVersion;
        await manual.startCluster(old);
        expect(await served()).toBe(old);
        await until(() => kubectl('run web --image rancher/mirrored-pause:3.6 -- serve 80'));
        const container = await until(() => lab.sh('server-1', "pgrep -fx '/workload serve 80'"));

        const next = defaultVersions[distribution];
        await manual.install('server-1', 'server', next);
        await lab.sh('server-1', `systemctl restart ${manual.unit('server')}`);
        expect(await served()).toBe(next);
        await until(async () =>
          expect((await manual.node('server-1', 'server-1')).status.nodeInfo.kubeletVersion).toBe(next),
        );
        expect(await until(() => kubectl('exec web -- /workload get http://127.0.0.1'))).toBe('web\n');
        expect(await lab.sh('server-1', "pgrep -fx '/workload serve 80'")).toBe(container);
      },
    );
  },
);
